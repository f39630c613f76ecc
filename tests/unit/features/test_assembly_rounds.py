"""Tests of what members and clerks see of run-offs, barred people, second calls, held texts and changed shares."""

import re
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from folkmoot.cli.actions.discussion.proposals import check_not_reserved
from folkmoot.errors import Refused
from folkmoot.views.messages.people import short_key
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.queries.ballots.ballot_states import is_open
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot.views.queries.motions.assent_operations import build_assent_plan
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.council.assembly.elections import build_election_choice, build_election_terms
from folkmoot_protocol.council.voting.certificate import read_certificate
from folkmoot_protocol.ids import format_did_key, format_operation_id
from tests.attacks.councils import leave
from tests.pages.halls import admit_member
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import decide
from tests.support.nodes.homes import Home
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text
from tests.support.pages.proof_checker import check_files
from tests.vectors.council_histories import accept_anyway, cast_in_ballot, charter_change

EVERYONE = (ADA, BEN, CYD, DOV)


def call_election(*, secret: bool = False) -> tuple[AssemblyCouncil, bytes]:
    """Begin an assembly that elects two in place of Ben, to a board of Ada and Ben, and discharges these."""
    us = AssemblyCouncil(secret=secret)
    board = [us.member(ADA), us.member(BEN)]
    decide(us.world, EVERYONE, {"kind": "office", "office": "board", "members": board})
    election = ("The board", "schulze-winning/1", None, "board", False, {"seats": 2, "ends": board[1:]})
    call = us.call(election, ("Discharge", "ordinary", None, None, False, {"barred": board}))
    us.reach(call)
    return us, call


def elect(us: AssemblyCouncil, call: bytes, candidates: list[Person], seats: int, *ticks: list[int]) -> bytes:
    """Hold a round, in which the first members tick these options."""
    vote = us.open(call, 0, candidates=candidates, seats=seats)
    for who, ticked in zip(EVERYONE, ticks, strict=False):
        cast_in_ballot(us.world, vote, who, build_election_choice(len(candidates), ticked))
    us.wait(3 * MINUTE)
    return vote


async def read(hall: PageClient, who: Person, path: str) -> str:
    await hall.hears()
    return plain_page_text(await hall.page(who, path))


async def draft(hall: PageClient, call: bytes, **request: Any) -> tuple[dict[str, Any], int]:
    """Return the fields and the earliest deadline of the opening that Ada is given to sign."""
    _, (opening,) = await hall.press(ADA, f"{build_assembly_path(call)}/openings", request)
    return decode(bytes.fromhex(opening["body"]), 1 << 16), opening["earliest"]


@pytest.mark.trio
async def test_run_off_needs_most_of_the_first_turnout_and_is_in_the_minutes(tmp_path: Path) -> None:
    us, call = call_election()
    address = build_assembly_path(call)
    elect(us, call, [BEN, CYD, DOV], 2, [1, 2], [0, 1], [1], [2])
    async with open_pages(tmp_path, us.world) as hall:
        page = await read(hall, ADA, address)
        assert "Elect 2 to the role “board”, in place of Ben. If no one is elected, Ben stays." in page
        assert "1. The board Elected so far: Cyd. One seat is still free. At least 3 people have to answer." in page
        ids = [format_operation_id(us.member(who)) for who in (BEN, CYD, DOV)]
        body, _ = await draft(hall, call, items=[0], candidates=ids, seats=2)
        assert (body["question"]["options"], body["question"]["seats"]) == (["Ben", "Dov", "None of them"], 1)
        elect(us, call, [BEN], 1, [0], [0])
        assert "too few people took part" in await read(hall, DOV, f"{address}/wall")
        elect(us, call, [DOV], 1, [0], [], [0])
        sheet = await read(hall, DOV, f"{address}/sheet")
        assert "Cyd is elected. Cyd: 3 yes" in await read(hall, DOV, "/decided"), "a run-off does not undo it"
        decide(us.world, EVERYONE, {"kind": "office", "office": "board", "members": [us.member(DOV)]})
        decided = await read(hall, DOV, "/decided")
        assert ("Cyd is elected." in decided, "Dov is elected." in decided) == (False, True)
    assert "Round 1: Cyd is elected. Cyd: 3 yes, 1 no. Dov: 2 yes, 2 no. Ben: 1 yes, 3 no." in sheet
    assert re.search(
        r"did not count: This vote has no effect.* Ben: 2 yes, 0 no\. 2 of 4 members took part\. Needed: 3", sheet
    )
    assert re.findall(r"Round \d", sheet) == ["Round 1", "Round 2"]
    assert "Round 2: Dov is elected. Dov: 2 yes, 1 no." in sheet
    assert "Cyd and Dov. No longer in this role: Ben. In this role after the election: Ada, Cyd" in sheet
    assert re.findall(r"I accept the election: (\w+)", sheet) == ["Cyd", "Dov"]


@pytest.mark.trio
async def test_candidates_with_one_name_stay_distinct_after_they_have_left(tmp_path: Path) -> None:
    us, evas = AssemblyCouncil(), [Person("Eva", 1), Person("Eva", 2)]
    for eva in evas:
        admit_member(us.world, eva, EVERYONE)
    call = us.call(("The board", "schulze-winning/1", None, "board", False))
    us.reach(call)
    labels = [f"Eva ({short_key(format_did_key(eva.key))})" for eva in evas]
    terms = build_election_terms("board", [*zip(labels, map(us.member, evas), strict=True)], 1, "None of them")
    vote = us.open(call, 0, **terms)
    for who in (ADA, BEN):
        cast_in_ballot(us.world, vote, who, build_election_choice(2, [1]))
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        assert f"{labels[1]} You" in await read(hall, evas[1], "/us")
        for eva in evas:
            leave(us.world, eva)
        us.wait(1000)
        sheet = await read(hall, DOV, f"{build_assembly_path(call)}/sheet")
    assert f"{labels[1]} is elected. {labels[1]}: 2 yes, 0 no. {labels[0]}: 0 yes, 2 no." in sheet


@pytest.mark.trio
async def test_barred_members_can_only_abstain_also_for_others(tmp_path: Path) -> None:
    us, call = call_election()
    appoint_proxy(us, call, DOV, BEN)
    appoint_proxy(us, call, ADA, CYD)
    vote = us.open(call, 1)
    async with open_pages(tmp_path, us.world) as hall:
        for who, path, answers in (
            (BEN, build_assembly_path(call), ["abstain", "abstain"]),
            (CYD, build_assembly_path(call), ["yes", "no", "abstain", "abstain"]),
            (BEN, f"/b/{format_operation_id(vote)}", ["abstain"]),
        ):
            page = await hall.page(who, path)
            assert re.findall(r'type="radio" name="\w+" value="(yes|no|abstain)"', page) == answers
        assert "You may not vote on this. Choose “Abstain” to count as present." in page
        assert 'value="abstain" required> <span>Abstain' in " ".join(page.split())
        paper = await read(hall, DOV, f"/paper/{format_operation_id(us.member(BEN))}")
        assert "to count as present. Abstain" in paper
        assert "Ada and Ben may not vote on this" in await read(hall, DOV, f"{build_assembly_path(call)}/sheet")


@pytest.mark.trio
async def test_secret_election_counts_ticks_and_a_barred_member_gets_no_secret_paper(tmp_path: Path) -> None:
    us, call = call_election(secret=True)
    keys = us.list_ballot_keys()
    vote, discharge = us.open(call, 0, candidates=[BEN, CYD, DOV], secret=keys), us.open(call, 1, secret=keys)
    async with open_pages(tmp_path, us.world) as hall:
        assert "you cannot choose “Abstain” either" in await read(hall, BEN, f"/b/{format_operation_id(discharge)}")
        paper = await read(hall, ADA, f"/paper/{format_operation_id(us.member(BEN))}")
        assert ("None of them Abstain" in paper, "Discharge" in paper) == (True, False)
        for who, choice in zip(EVERYONE, ([[1, 2], [3], [0]], [[1, 2], [3], [0]], [], [[3], [0, 1, 2]]), strict=True):
            us.cast_secretly(vote, who, choice)
        us.wait(3 * MINUTE)
        sheet = await read(hall, DOV, f"{build_assembly_path(call)}/sheet")
    assert "Cyd and Dov were tied, so it was decided by lot." in sheet
    assert "2 yes, 1 no. Ben: 0 yes, 3 no. 1 abstention. A secret vote." in sheet


@pytest.mark.slow
@pytest.mark.trio
async def test_pages_and_proofs_say_that_a_winner_who_has_left_did_not_get_the_role(tmp_path: Path) -> None:
    us, call = call_election()
    vote = us.open(call, 0, candidates=[CYD, DOV], seats=2)
    for who in (ADA, BEN):
        cast_in_ballot(us.world, vote, who, [[0, 1], [2]])
    leave(us.world, DOV)
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path / "hall", us.world) as hall:
        for path in (f"{build_assembly_path(call)}/sheet", f"/b/{format_operation_id(vote)}", "/decided"):
            assert "are elected. Dov had left by then, and did not get the role." in await read(hall, ADA, path)
    council, envelopes = us.world.council, {one.operation.id: one for one in us.world.said}
    data = build_assembly_file(
        council.assemblies[call], council.branch.links, envelopes.__getitem__, casts=True
    ).encode()
    (tmp_path / "proof").write_bytes(data)
    shown = Home(tmp_path / "clerk").moot("certificate", "verify", str(tmp_path / "proof"))
    for report in (shown.out, *check_files(tmp_path, [data])):
        assert re.search(r"does not give the role to: “?Dov”?\.", report)


@pytest.mark.trio
async def test_motion_for_newer_rules_says_what_changes_for_assemblies_and_shares(tmp_path: Path) -> None:
    us = AssemblyCouncil("owners-de", "shares", "folkmoot/5")
    rules = ["folkmoot/6", *(rule for rule in us.world.council.charter.rules if rule != "folkmoot/5")]
    motion = us.world.move(ADA, charter_change(us.world, rules=rules))
    async with open_pages(tmp_path, us.world) as hall:
        page = await read(hall, BEN, f"/m/{format_operation_id(motion)}")
    assert "a candidate needs more yes than no" in page
    assert "also need more than half of the shares" in page


@pytest.mark.slow
def test_page_and_command_say_the_same_about_a_shortened_file(tmp_path: Path) -> None:
    us, call = call_election()
    first, second = elect(us, call, [CYD, DOV], 2, [0], [0], [0, 1]), elect(us, call, [DOV], 1, [0], [0], [])
    discharge = us.open(call, 1)
    cast_in_ballot(us.world, discharge, CYD, "yes")
    us.wait(3 * MINUTE)
    council, envelopes = us.world.council, {one.operation.id: one for one in us.world.said}
    whole = build_assembly_file(council.assemblies[call], council.branch.links, envelopes.__getitem__, casts=True)

    def without(ballot: bytes) -> bytes:
        kept = [one for one in whole.certificates if read_certificate(one).fields()["ballot"] != ballot]
        return replace(whole, certificates=kept).encode()

    files = [whole.encode(), without(first), without(second), replace(whole, epochs=[]).encode()]
    doubts = ["had an earlier vote, which is not in the file", "do not finish", "does not show that"]
    expected = [[False, False, False], [True, True, False], [False, True, False], [False, True, True]]
    for data, report, found, code in zip(files, check_files(tmp_path, files), expected, (0, 1, 0, 1), strict=True):
        (tmp_path / "proof").write_bytes(data)
        shown = Home(tmp_path / "clerk").moot("certificate", "verify", str(tmp_path / "proof"))
        assert (shown.code, "read the warnings" in report) == (code, bool(code))
        for text in (report, " ".join(f"{shown.out} {shown.err}".split())):
            assert [doubt in text for doubt in doubts] == found
            assert re.search(f"(?s)barred.*{format_operation_id(us.member(ADA))}", text)
            assert re.search(r"Dov”?: [12] yes, [12] no\.", text)


@pytest.mark.trio
async def test_second_call_covers_the_other_items_unless_the_chair_declines_it(tmp_path: Path) -> None:
    us = AssemblyCouncil("coop-es")
    call = us.call(ROOF, ROOF)
    us.reach(call)
    cast_in_ballot(us.world, us.open(call, 0), ADA, "yes")
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        assert "2. A new roof Second vote. Needed: 2" in await read(hall, ADA, build_assembly_path(call))
        (second, late), (first, soon) = (
            await draft(hall, call, items=[1]),
            await draft(hall, call, items=[1], second=False),
        )
    assert ("again" in first, late - soon > 25 * MINUTE) == (False, True)
    us.wait(30 * MINUTE)
    vote = us.open(call, 1, again=second["again"])
    assert us.world.council.ballot_box.ballots[vote].accepted()


@pytest.mark.trio
async def test_no_one_is_asked_to_agree_to_a_text_that_is_held_or_was_rejected(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    motion = us.world.move(BEN, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    call, path = us.call(("Dues", "special", text, None, False)), f"/p/{format_operation_id(text)}"
    us.wait(5000)
    async with open_pages(tmp_path, us.world) as hall:
        service = hall.node.service
        council = service.councils[us.world.council.id]

        async def check(reason: str) -> None:
            page = await read(hall, CYD, path)
            assert re.search(reason, page)
            assert "I agree" not in page
            await hall.page(CYD, f"/m/{format_operation_id(motion)}")
            assert hall.headers["location"].endswith(path)
            assert re.search(reason, await read(hall, CYD, "/proposals"))
            assert "Only an assembly" in await read(hall, CYD, f"/new?about={format_operation_id(text)}")
            assert not any("motion.assent" in item.can for item in list_pending_items(service, council, None))
            with pytest.raises(Refused, match="Only an assembly"):
                build_assent_plan(service, council, text, us.member(CYD))
            with pytest.raises(Refused, match=r"assembly .* this text"):  # A terminal has its own clock.
                check_not_reserved(build_proposal_answer(service, council, council.discussion.proposals[text]))
            assert build_assent_plan(service, council, text, us.member(BEN)).given, "he can still withdraw his yes"

        await check(r"The assembly on \d+ \w+ decides on this text\.")
        us.reach(call)
        vote = us.open(call, 0)
        for who in (ADA, CYD):
            cast_in_ballot(us.world, vote, who, "no")
        us.wait(3 * MINUTE)
        await check("An assembly has voted on this text")


@pytest.mark.trio
async def test_vote_on_a_text_stays_open_if_members_agree_to_another_version(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    call = us.call(("Dues", "special", text, None, False), after=100 * DAY)  # This is too early to hold the text.
    us.reach(call)
    vote = us.open(call, 0)
    other = us.world.say(
        BEN, "proposal.amend", {"proposal": text, "replaces": text, "text": 0}, (text,), texts=("5 euros.",)
    )
    decide(us.world, EVERYONE, {"kind": "adopt", "proposal": text, "version": other}, other)
    async with open_pages(tmp_path, us.world) as hall:
        service = hall.node.service
        council = service.councils[us.world.council.id]
        assert council.head.adopted[text].version == other
        assert is_open(service, council, council.ballot_box.ballots[vote])


@pytest.mark.trio
async def test_text_of_a_cancelled_assembly_is_free_again_after_its_day(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    call, path = us.call(("Dues", "special", text, None, False)), f"/p/{format_operation_id(text)}"
    us.wait(5000)
    us.world.say(ADA, "ballot.withdraw", {"ballot": call}, (call,))
    async with open_pages(tmp_path, us.world) as hall:
        assert "That assembly is cancelled. You cannot agree to it here before" in await read(hall, CYD, path)
        us.wait(18 * DAY)
        us.wait(5000)
        assert "Yes, I agree" in await read(hall, CYD, path)


@pytest.mark.trio
async def test_older_rules_warn_of_changed_shares_and_the_minutes_name_them(tmp_path: Path) -> None:
    us = AssemblyCouncil("owners-de", "shares", "folkmoot/5")
    decide(us.world, EVERYONE, {"kind": "shares", "shares": [[us.member(CYD), 600]]})
    call = us.call(ROOF, after=23 * DAY)
    decide(us.world, [ADA, BEN, DOV], {"kind": "shares", "shares": [[us.member(CYD), 0]]})
    leave(us.world, BEN)
    us.wait(5000)
    us.reach(call)
    cast_in_ballot(us.world, us.open(call, 0, candidates=()), ADA, "yes")
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        assert "a majority of the members can change anyone’s shares" in await read(hall, ADA, "/assembly/shares")
        sheet = await read(hall, ADA, f"{build_assembly_path(call)}/sheet")
    assert "Shares of all voters: 2. Shares changed since the invitation: Ben from 1 to 0, Cyd from 600 to 0." in sheet
    assert "In the chair: Ada." in sheet, "Ben had left"


@pytest.mark.trio
async def test_members_are_asked_for_the_shares_of_a_newcomer(tmp_path: Path) -> None:
    us, eve = AssemblyCouncil("owners-de", "shares"), Person("Eve")
    decide(us.world, EVERYONE, {"kind": "shares", "shares": [[us.member(who), 250] for who in EVERYONE]})
    old = us.world.council.charter
    decide(us.world, EVERYONE, {"kind": "charter", "charter": old.data() | {"shares": 0}, "replaces": old.digest()})
    admit_member(us.world, eve, list(EVERYONE))
    async with open_pages(tmp_path, us.world) as hall:
        assert "Eve has no shares yet" in await read(hall, ADA, "")
        us.world.move(ADA, {"kind": "shares", "shares": [[us.member(eve), 0]]})
        assert "Eve has no shares yet" not in await read(hall, BEN, "")


@pytest.mark.trio
async def test_one_answer_only_goes_to_simultaneous_votes_that_ask_the_same(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(
        ("The barn", "approval/1", None, None, False),
        ("Board", "schulze-winning/1", None, "board", False, {"seats": 2}),
    )
    us.reach(call)
    candidates = [(who.name, us.member(who)) for who in (CYD, DOV)]

    def open_vote(item: int, **terms: Any) -> str:
        vote = us.open(call, item, **terms)
        if not us.world.council.ballot_box.ballots[vote].accepted():  # Several tellers can accept both.
            accept_anyway(us.world, us.tellers, vote)
        return format_operation_id(vote)

    expected = [
        [open_vote(0, question={"rule": "approval/1", "options": ["Sell", "Keep"]})],
        [open_vote(0, question={"rule": "approval/1", "options": ["Keep", "Sell"]})],
        [open_vote(1, **build_election_terms("board", candidates, 2, "No one"))],
        [open_vote(1, **build_election_terms("board", candidates, 1, label)) for label in ("No one", "Niemand")],
    ]
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(CYD, build_assembly_path(call))
    assert [form.split() for form in re.findall(r'data-ballots="([^"]+)"', page)] == expected
