"""Tests of the pages of assemblies, from the invitation to the minutes, without a browser."""

import html
import re
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from folkmoot.engine.councils.count_wait import CountWait
from folkmoot.features.assembly import evening_pages, queries
from folkmoot.features.assembly.evening_pages import USUAL_MINUTES
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.assembly.assembly_file import read_assembly_file, verify_assembly
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, revoke
from tests.pages.halls import request_to_join
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import decide
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import cast_in_ballot

pytestmark = pytest.mark.trio
STATUTES = ("Meet twice a year", "special", None, None, False)
BOARD = ("The board", "schulze-winning/1", None, "board", False)


async def test_the_chair_is_told_by_when_to_open_the_first_vote(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(ADA, build_assembly_path(call))
        assert "Open the first vote before" in page
        assert 'data-act="openItems"' in page
        us.wait(181 * MINUTE)
        page = await hall.page(ADA, build_assembly_path(call))
        assert "so it cannot decide anything. Call a new assembly." in page
        assert 'data-act="openItems"' not in page
        late = us.open(call, 0)
        await hall.hears()
        assert "no vote in its first three hours" in await hall.page(ADA, f"/b/{format_operation_id(late)}")


async def test_a_member_who_joins_after_the_call_hears_of_it_on_her_first_visit(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    us.call(ROOF)
    us.wait(MINUTE)
    zoe = Person("Zoe")
    request = request_to_join(us.world, zoe)
    motion = us.world.move(ADA, {"kind": "admit", "request": request}, (request,))
    for who in (BEN, CYD):
        us.world.assent(who, motion)
    us.world.epoch(us.world.clock)
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(zoe)
        assert "Welcome, Zoe." in page
        assert "Ada has called an assembly" in page.partition('id="news" data-live>')[2]


async def test_an_assembly_goes_from_the_invitation_to_the_minutes(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF, STATUTES, BOARD)
    address = build_assembly_path(call)
    async with open_pages(tmp_path, us.world) as hall:
        page = plain_page_text(await hall.page(BEN, address))
        assert "The server had the invitation on" in page
        assert "15 days before the assembly. Required: 15 days." in page
        assert re.search("There are 1[45] whole days between the two dates", page)
        assert "A new roof More than half of the votes" in page
        assert compute_council_seal(us.world.council) in page
        assert "Meet twice a year At least 3 of 4 votes" in page
        us.reach(call)
        await hall.hears()
        assert "Open the vote" in plain_page_text(await hall.page(ADA, address))
        assert "Open the vote" not in plain_page_text(await hall.page(CYD, address))
        roof = us.open(call, 0)
        await hall.hears()
        page = plain_page_text(await hall.page(CYD, address))
        assert "1 item is open" in page
        assert "0 of 4 voted. 2 are needed." in page
        assert f'href="/c/{format_operation_id(us.world.council.id)}{address}"' in await hall.page(CYD), (
            "asked under Now"
        )
        for who, choice in ((ADA, "yes"), (BEN, "yes"), (CYD, "no")):
            cast_in_ballot(us.world, roof, who, choice)
        us.wait(3 * MINUTE)
        await hall.hears()
        page = plain_page_text(await hall.page(DOV, f"{address}/minutes"))
        assert "Approved. 2 yes, 1 no." in page
        record = read_decision(us.world.council.ballot_box.ballots[roof].final.record)
        seal = compute_seal(record["council"], record["tellers"])
        for part in ("/minutes", "/sheet", f"/letters?who={format_operation_id(us.member(DOV))}"):
            assert f"Seal, for checking our proofs: {seal}" in plain_page_text(await hall.page(DOV, address + part))
        assert "3 of 4 members took part. Needed: 2." in page, "as during the vote, and not as for other votes"
        assert "Approved. 2 yes, 1 no" in plain_page_text(await hall.page(DOV, f"{address}/wall"))
        assert "No vote is open now. 1. A new roof Approved. 2 yes, 1 no" in plain_page_text(
            await hall.page(DOV, address)
        )
        us.wait(2 * DAY)
        assert "There was no vote on this item." in plain_page_text(await hall.page(DOV, address))
        assert "Minutes of the assembly" in plain_page_text(await hall.page(DOV, "/decided"))
        assert "/assembly/new" in await hall.page(DOV, "/meet")


@pytest.mark.slow
async def test_twelve_items_are_decided_within_ninety_minutes(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    items = [*[ROOF] * 10, STATUTES, BOARD]
    call = us.call(*items)
    us.reach(call)
    end = us.world.clock + 90 * MINUTE
    for place, item in enumerate(items):
        vote = us.open(call, place, minutes=USUAL_MINUTES)
        for who in (ADA, BEN, CYD):
            cast_in_ballot(us.world, vote, who, [[0], [1]] if item is BOARD else "yes")
        while us.world.council.ballot_box.ballots[vote].final is None:
            us.wait(MINUTE)
            assert us.world.clock < end
    async with open_pages(tmp_path, us.world) as hall:
        address = build_assembly_path(call)
        minutes = plain_page_text(await hall.page(DOV, f"{address}/minutes"))
        assert "12. The board" in minutes
        assert "There was no vote on this item." not in minutes
        proof = await hall.download(DOV, f"/c/{format_operation_id(us.world.council.id)}{address}/proof")
    result = verify_assembly(read_assembly_file(proof))
    assert (len(result.votes), result.problems) == (12, ())


async def test_phones_and_the_wall_say_why_a_vote_was_extended(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    us.open(call, 0)
    us.world.clock += 4 * MINUTE
    us.wait(1000)
    async with open_pages(tmp_path, us.world) as hall:
        for part in ("", "/wall"):
            page = await hall.page(BEN, build_assembly_path(call) + part)
            assert "The counting computer was off, busy or cut off at" in plain_page_text(page)


async def test_every_page_of_a_vote_says_that_its_count_waits_for_the_gate(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    roof = us.open(call, 0)
    paths = (build_assembly_path(call), f"{build_assembly_path(call)}/wall", f"/b/{format_operation_id(roof)}")
    async with open_pages(tmp_path, us.world) as hall:
        for path in (paths[0], paths[2]):
            assert "Leave this page open, even after the end." in await hall.page(BEN, path), (
                "for a phone that is cut off"
            )
        us.world.clock += 8 * MINUTE
        assert "The result of a vote is waiting for" in plain_page_text(await hall.page(BEN))
        hall.node.service.set_count_wait_finder(lambda council, ballot: CountWait("gate", us.world.clock + MINUTE))
        hall.node.service.signal_change()
        for path in paths:
            page = plain_page_text(await hall.page(BEN, path))
            assert "The deadline has passed." in page, path
            assert "The count is waiting for the gate" in page, path
        assert "Voting is still open." in await hall.page(BEN, paths[1])
        assert "You can change your answer until the count." in plain_page_text(await hall.page(BEN, paths[2]))
        assert "The result of a vote is waiting for" not in plain_page_text(await hall.page(BEN))
        for is_cut_off in (False, True):
            hall.hall.local = replace(hall.hall.local, gate_client=SimpleNamespace(is_cut_off=is_cut_off))
            hall.node.service.signal_change()
            assert ("lost the connection to its gate" in await hall.page(ADA, paths[0])) is is_cut_off


async def test_a_proxy_answers_for_others_unless_they_vote_themselves(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    appointment = appoint_proxy(us, call, DOV, BEN)
    us.reach(call)
    roof = us.open(call, 0)
    async with open_pages(tmp_path, us.world) as hall:
        assert "Dov’s answer" in plain_page_text(await hall.page(BEN, build_assembly_path(call)))
        path = f"/b/{format_operation_id(roof)}/proxy/{format_operation_id(us.member(DOV))}"
        status, draft = await hall.press(BEN, path, {})
        assert (status, draft["revision"], draft["given"]) == (200, 0, format_operation_id(appointment))
        assert (await hall.press(CYD, path, {}))[0] == 400, "no one asked her"
        body = {"ballot": roof, "revision": 0, "choice": "no", "for": us.member(DOV)}
        us.world.say(BEN, "proxy.cast", body, (roof, appointment))
        cast_in_ballot(us.world, roof, ADA, "yes")
        await hall.hears()
        assert "2 of 4 voted." in plain_page_text(await hall.page(ADA, build_assembly_path(call)))
        us.wait(3 * MINUTE)
        await hall.hears()
        minutes = f"{build_assembly_path(call)}/minutes"
        page = plain_page_text(await hall.page(ADA, minutes))
        assert "Rejected. 1 yes, 1 no. " in page
        assert "Dov No Through Ben" in page
        left = f"{minutes}?item=0&without={format_operation_id(us.member(BEN))}"
        assert "Without Ben: 1 yes, 0 no. Approved." in plain_page_text(await hall.page(ADA, left)), (
            "his vote for Dov is left out too"
        )
        page = await hall.page(ADA, left)
        assert f'name="without" value="{format_operation_id(us.member(BEN))}" checked' in page, "he only voted for Dov"
        (link,) = re.findall(r'href="/c/\w+(/assembly/\w+/sheet[^"]*)"', page)
        sheet = plain_page_text(await hall.page(ADA, html.unescape(link)))
        assert "Without Ben: 1 yes, 0 no. Approved." in sheet
        assert "These members took part: Ada , Dov (Through Ben)" in sheet
        assert re.search(r"Ada opened the vote on \w+ \d+ \w+ 20\d\d, .*?\. It ended at \d", sheet)


@pytest.mark.parametrize(
    ("seats", "choices", "expected"),
    [
        (
            1,
            [[0], [1]],
            r"(Ben|Cyd) is elected\. Ben and Cyd were tied, so it was decided by lot\. Ben: 1, Cyd: 1, None of them: 0",
        ),
        (2, [[0], [2], [2]], r"has this role now\. Ben is elected\. Ben: 1, Cyd: 0, None of them: 2"),
    ],
)
async def test_printed_election_has_figures_and_lots_and_only_elects_people(
    tmp_path: Path, seats: int, choices: list[list[int]], expected: str
) -> None:
    us = AssemblyCouncil(version="folkmoot/5")
    call = us.call(("The board", "approval/1", None, "board", False))
    us.reach(call)
    question = {"rule": "approval/1", "options": ["Ben", "Cyd", "None"], "seats": seats}
    effect = {"kind": "elect", "office": "board", "candidates": [us.member(BEN), us.member(CYD), None]}
    vote = us.open(call, 0, question=question, effect=effect)
    for who, choice in zip((ADA, BEN, CYD), choices, strict=False):
        cast_in_ballot(us.world, vote, who, choice)
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        assert re.search(expected, plain_page_text(await hall.page(ADA, f"{build_assembly_path(call)}/sheet")))


async def test_chair_can_open_only_the_votes_on_the_agenda(tmp_path: Path) -> None:
    us = AssemblyCouncil("coop-at")
    text = us.world.proposal(BEN, "New statutes", "We meet twice a year.")
    call = us.call(ROOF, ("New statutes", "special", text, None, True), BOARD)
    us.reach(call)
    async with open_pages(tmp_path, us.world) as hall:
        asked = {"items": [0, 1, 2], "candidates": [format_operation_id(us.member(BEN))]}
        status, drafts = await hall.press(ADA, f"{build_assembly_path(call)}/openings", asked)
        assert status == 200
        bodies = [decode(bytes.fromhex(one["body"]), 1 << 16) for one in drafts]
        assert bodies[1]["effect"] == {"kind": "adopt", "proposal": text, "version": text}
        assert bodies[2]["question"] == {
            "rule": "schulze-winning/1",
            "options": ["Ben", "None of them"],
            "seats": 1,
            "settings": {"status_quo": 1},
        }
        assert bytes.fromhex(drafts[0]["title"][1]) == b"A new roof"


async def test_too_few_votes_lead_to_a_second_vote_with_a_lower_quorum(tmp_path: Path) -> None:
    us = AssemblyCouncil("coop-es")
    call = us.call(ROOF)
    us.reach(call)
    first = us.open(call, 0)
    cast_in_ballot(us.world, first, ADA, "yes")
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        page = plain_page_text(await hall.page(ADA, build_assembly_path(call)))
        assert "Too few took part, so there is no result." in page
        recount = f"{build_assembly_path(call)}/minutes?item=0&without={format_operation_id(us.member(BEN))}"
        assert "Without Ben: 1 yes, 0 no. Too few took part" in plain_page_text(await hall.page(ADA, recount))
        assert "Second vote. Needed: 2" in page
        own_page = await hall.page(ADA, f"/b/{format_operation_id(first)}")
        assert ("Nothing was decided." in own_page, "Ask once more" in own_page) == (True, False)
        (draft,) = (await hall.press(ADA, f"{build_assembly_path(call)}/openings", {"items": [0]}))[1]
        council = hall.node.service.councils[us.world.council.id]
        certificate = decode(bytes.fromhex(draft["body"]), 1 << 16)["again"]
        assert certificate in council.ballot_box.ballots[first].certificates
        assert draft["earliest"] == council.ballot_box.ballots[first].body.deadline + 30 * MINUTE
        result = build_ballot_result(hall.node.service, council, council.ballot_box.ballots[first])
        assert result is not None
        assert result.outcome == "no quorum"


async def test_late_invitation_shows_that_the_assembly_cannot_decide(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF, after=3 * DAY)
    async with open_pages(tmp_path, us.world) as hall:
        assert "This assembly can decide nothing." in plain_page_text(await hall.page(BEN, build_assembly_path(call)))
        us.world.say(ADA, "ballot.withdraw", {"ballot": call}, (call,))
        await hall.hears()
        assert "This assembly is cancelled." in plain_page_text(await hall.page(BEN, build_assembly_path(call)))


@pytest.mark.parametrize(("kind", "days"), [("coop-de", 14), ("association-de", 14), ("owners-de", 21)])
async def test_german_notice_does_not_count_the_day_of_the_invitation(kind: str, days: int) -> None:
    us = AssemblyCouncil(kind)
    for span, is_in_time in ((days, False), (days + 1, True)):
        call = us.call(ROOF, after=span * DAY + 120 * MINUTE)
        assert bool(queries.build_notice(us.world.council, us.world.council.assemblies[call]).ids) is is_in_time


async def test_letters_have_a_proxy_slip_but_no_code_from_the_hall(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(ADA, f"{build_assembly_path(call)}/letters?who={format_operation_id(us.member(DOV))}")
        assert "For Dov" in plain_page_text(page)
        assert "This person votes for me:" in plain_page_text(page)
        assert ">______ ______ ______ ______</b>" in page, "only the helper's phone knows the code"


async def test_codes_on_letters_are_needed_until_their_assembly_ends(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    dov, assembly = format_operation_id(us.member(DOV)), format_operation_id(call)
    request, letter = {"voters": [dov, format_operation_id(bytes(32))]}, f"/assembly/{assembly}/letters?who={dov}"
    async with open_pages(tmp_path, us.world) as hall:
        _, status = await hall.press(ADA, "/letter-keys", request)
        assert status == {"devices": {dov: [DOV.device().hex()]}, "assemblies": [assembly]}
        assert "Show the code" in await hall.page(ADA, letter)
        us.wait(DAY + MINUTE)
        assert (await hall.press(ADA, "/letter-keys", request))[1]["assemblies"] == []
        assert "Show the code" not in await hall.page(ADA, letter)


async def test_proof_needs_a_result_and_the_checker_page_works_offline(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    async with open_pages(tmp_path, us.world) as hall:
        assert "Save the proof" not in plain_page_text(await hall.page(ADA, f"{build_assembly_path(call)}/minutes"))
        assert 400 <= (await hall.asks(ADA, f"{build_assembly_path(call)}/proof"))[0] < 500
        assert "Choose the file" in plain_page_text(await hall.page(None, "//check"))
        page = await hall.page(None, "//check/page")
        assert "Choose the file" in page
        assert ' src="' not in page
        assert 'rel="stylesheet"' not in page


async def test_owners_vote_by_their_shares(tmp_path: Path) -> None:
    us = AssemblyCouncil("other", counts="both")
    shares = [[us.member(ADA), 700], [us.member(BEN), 200], [us.member(CYD), 99]]
    motion = us.world.move(ADA, {"kind": "shares", "shares": shares})
    for who in (BEN, CYD, DOV):
        us.world.assent(who, motion)
    us.world.epoch()
    call = us.call(ROOF)
    us.reach(call)
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(ADA, "/assembly/shares")
        assert 'value="700"' in page
        assert "All together: 1,000" in plain_page_text(page)
        (draft,) = (await hall.press(ADA, f"{build_assembly_path(call)}/openings", {"items": [0]}))[1]
        assert decode(bytes.fromhex(draft["body"]), 1 << 16)["of"] == "both"
        roof = us.open(call, 0)
        cast_in_ballot(us.world, roof, BEN, "no")
        cast_in_ballot(us.world, roof, CYD, "no")
        await hall.hears()
        page = plain_page_text(await hall.page(DOV, build_assembly_path(call)))
        assert "Needed: 500 of 1,000 shares. So far: 299." in page, "half of the members are not enough"
        cast_in_ballot(us.world, roof, ADA, "yes")
        us.wait(3 * MINUTE)
        await hall.hears()
        minutes = f"{build_assembly_path(call)}/minutes"
        page = plain_page_text(await hall.page(DOV, minutes))
        assert "Rejected. By shares: 700 yes, 299 no. By members: 1 yes, 2 no." in page
        assert "People with 999 of 1,000 shares took part. Needed: 500." in page
        page = plain_page_text(await hall.page(DOV, f"{minutes}?item=0&without={format_operation_id(us.member(BEN))}"))
        assert "Without Ben: By shares: 700 yes, 99 no. By members: 1 yes, 1 no. Rejected." in page


async def test_proxy_and_vote_from_a_revoked_phone_can_be_signed_again(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    keys = DOV.enrolment(us.member(DOV), 1)
    us.world.say(
        DOV,
        "device.enrol",
        {"membership": us.member(DOV), **{name: keys[name] for name in ("device", "grant", "possession")}},
    )
    us.world.epoch()
    call = us.call(ROOF)
    appointment = us.world.say(
        DOV, "proxy.give", {"call": call, "to": us.member(BEN), "revision": 0}, (call,), device=1
    )
    us.reach(call)
    roof = us.open(call, 0)
    us.world.say(DOV, "ballot.cast", {"ballot": roof, "revision": 0, "choice": "yes"}, (roof,), device=1)
    revoke(us.world, DOV, 1)
    us.world.epoch()
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(DOV, f"{build_assembly_path(call)}/proxy")
        assert f'data-replaces="{format_operation_id(appointment)}"' in page
        page = await hall.page(DOV, build_assembly_path(call))
        assert "0 of 4 voted." in plain_page_text(page)
        assert 'value="yes" checked' not in page, "an answer that is already ticked would not be sent"


async def test_a_member_whose_proxy_has_left_is_asked_until_she_chooses_again(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    appointments = [appoint_proxy(us, call, who, BEN) for who in (CYD, DOV)]
    warning = "The person you chose is no longer a member. No one votes for you."
    async with open_pages(tmp_path, us.world) as hall:
        assert warning not in await hall.page(DOV, "")
        leave(us.world, BEN)
        us.world.epoch()
        await hall.hears()
        assert warning not in await hall.page(ADA, "")
        for who, proxy, replaced in zip((CYD, DOV), (ADA, None), appointments, strict=True):
            assert f"{warning} Confirm that, or change it." in plain_page_text(await hall.page(who, ""))
            assert warning in await hall.page(who, f"{build_assembly_path(call)}/proxy")
            appoint_proxy(us, call, who, proxy, replaced)
            await hall.hears()
            assert warning not in await hall.page(who, "")


async def test_votes_beyond_the_limit_for_proxies_are_not_shown_as_answers(tmp_path: Path) -> None:
    us = AssemblyCouncil("coop-at")
    call = us.call(ROOF)
    appointments = {us.member(who): appoint_proxy(us, call, who, BEN) for who in (CYD, DOV)}
    us.reach(call)
    roof = us.open(call, 0)
    for owner, appointment in appointments.items():
        us.world.say(
            BEN, "proxy.cast", {"ballot": roof, "revision": 0, "choice": "no", "for": owner}, (roof, appointment)
        )
    async with open_pages(tmp_path, us.world) as hall:
        page = plain_page_text(await hall.page(BEN, build_assembly_path(call)))
        assert "1 of 4 voted." in page
        assert "Your rules let you vote for only one other person." in page
        slips = await hall.page(ADA, f"{build_assembly_path(call)}/slips")
        assert f'<option value="{format_operation_id(us.member(BEN))}" disabled>' in slips


async def test_minutes_keep_the_rules_under_which_the_assembly_was_called(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(STATUTES)
    us.reach(call)
    cast_in_ballot(us.world, us.open(call, 0), ADA, "yes")
    us.wait(3 * MINUTE)
    us.wait(2 * DAY)
    old = us.world.council.charter
    majorities = [[name, {"base": "decided", "threshold": ["at_least", 2, 3]}] for name in ("ordinary", "special")]
    charter = {**old.data(), "assembly": {**old.data()["assembly"], "notice": 30 * 86_400, "majorities": majorities}}
    decide(us.world, [ADA, BEN, CYD], {"kind": "charter", "charter": charter, "replaces": old.digest()})
    async with open_pages(tmp_path, us.world) as hall:
        page = plain_page_text(await hall.page(BEN, build_assembly_path(call)))
        assert "15 days before the assembly. Required: 15 days." in page
        assert "At least 3 of 4 votes" in page


async def test_a_second_vote_can_be_opened_on_the_next_day(tmp_path: Path) -> None:
    us = AssemblyCouncil("coop-es", second={"after": 86_400, "quorum": ["at_least", 1, 10]}, vote=600)
    call = us.call(ROOF)
    us.reach(call)
    cast_in_ballot(us.world, us.open(call, 0, minutes=11), ADA, "yes")
    us.wait(12 * MINUTE)
    us.wait(DAY)
    async with open_pages(tmp_path, us.world) as hall:
        page = plain_page_text(await hall.page(ADA, build_assembly_path(call)))
        assert "Second vote. Needed: 2" in page
        assert "How long can people vote? 10 minutes Open" in page, "shorter votes would be declined"


async def test_no_one_presets_the_chairs_of_another_members_invitation(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    us.call(ROOF, after=-2 * DAY)  # Ada names herself and Ben. No one is told of a past assembly.
    ada, ben, cyd = (format_operation_id(us.member(who)) for who in (ADA, BEN, CYD))
    chairs = re.compile(r'<option value="(bafy\w+)" selected>')
    async with open_pages(tmp_path, us.world) as hall:
        assert chairs.findall(await hall.page(CYD, "/assembly/new"))[0] == cyd
        assert chairs.findall(await hall.page(ADA, "/assembly/new")) == [ada, ben]


async def test_votes_whose_ids_end_alike_share_no_part_of_the_page(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF, STATUTES)
    us.reach(call)
    us.open(call, 0)
    us.open(call, 1)
    # A chair finds two such openings in about 2**29 tries, which are too many for a test.
    monkeypatch.setattr(evening_pages, "format_operation_id", lambda id: format_operation_id(id)[:-12] + 12 * "a")
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(CYD, build_assembly_path(call))
    assert len(set(re.findall(r'id="(\w+)" data-live data-ballots=', page))) == 2, "updates find these parts by id"
    assert len(set(re.findall(r'type="radio" name="(\w+)" value="yes"', page))) == 2


async def test_items_that_were_open_together_show_their_results_together(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(*[(title, "ordinary", None, None, False) for title in ("Roof", "Gate", "Well")])
    us.reach(call)
    for places in ((0,), (1, 2)):
        for place in places:
            vote = us.open(call, place)
            for who in (ADA, BEN):
                cast_in_ballot(us.world, vote, who, "no" if place == 1 else "yes")
            us.wait(MINUTE // 2)
        us.wait(5 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        for part in ("", "/wall"):
            top = plain_page_text(await hall.page(DOV, build_assembly_path(call) + part)).partition("Agenda")[0]
            assert re.findall(r"\d\. (\w+)\W+(Approved|Rejected)", top) == [("Gate", "Rejected"), ("Well", "Approved")]
