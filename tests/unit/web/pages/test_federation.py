"""Tests of the pages of a federation and of our delegate there."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import msgspec
import pytest

from folkmoot.formats.parsing.office_elections import build_ticked_question
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.related_items import list_related_items
from folkmoot.web.components.federation.picture_labels import omit_shared_words
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.operations.seats import Recall
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE
from tests.support.councils.small_councils import Person, small_charter, wire
from tests.support.federations.delegate_federations import DelegateFederation, read_part
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.federations import VALLEY, build_mandate
from tests.support.pages.page_client import PageClient, open_pages
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]
DAY = 86_400_000


async def copy_logs(hall: PageClient, *councils: TieredWorld) -> None:
    for council in councils:
        await hall.node.service.submit([wire(one) for one in council.world.said])


@asynccontextmanager
async def open_first_commune(home: Path, valley: DelegateFederation) -> AsyncIterator[PageClient]:
    world = valley.below[0].world
    world.clock = max(world.clock, valley.world.clock)
    async with open_pages(home, world) as hall:
        await copy_logs(hall, valley)
        yield hall


def get_path(federation: TieredWorld, page: str = "") -> str:
    return f"/federation/{format_operation_id(federation.id)}{page}"


def build_ending_term(**charter: Any) -> DelegateFederation:
    """Return a federation in which the term of Barn's delegate ends in ten days. charter: changes to Barn's."""
    valley = DelegateFederation("Barn", "Dock", named=True)
    barn = valley.below[0]
    now = barn.world.clock
    barn.decide(build_mandate(barn.world, valley.world, *barn.people, since=now - DAY, until=now + 10 * DAY))
    if charter:
        assert barn.decide(barn.build_charter_change(**charter))["kind"] == "charter"
    valley.bring(0)
    return valley


async def test_members_and_delegates_reach_the_page_from_us_and_from_old_addresses(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", named=True)
    valley.open_vote()
    delegate, member = valley.below[0].people
    async with open_first_commune(tmp_path, valley) as hall:
        for who, place, old, words in (
            (member, "", f"/above/{format_operation_id(valley.id)}", "Barn 1 is our delegate"),
            (delegate, valley.path(""), "/delegates", "You are our delegate"),
        ):
            assert f'{get_path(valley)}"><span class="face commune"' in await hall.page(who, f"{place}/us")
            await hall.page(who, place + old)
            assert hall.headers["location"].endswith(get_path(valley))
            page = await hall.page(who, place + get_path(valley))
            assert "2 communes · 4 people" in page
            assert words in read_part(page, "glance")
            assert "2 of us" in read_part(page, "glance")
            assert "A ferry? The delegates vote" in read_part(page, "questions")
        for path in (valley.path(get_path(valley)), get_path(valley.below[1]), get_path(valley.below[1], "/delegate")):
            assert (await hall.asks(member, path))[0] == 403


async def test_shared_host_shows_what_a_separate_computer_would(tmp_path: Path) -> None:
    valley, top = DelegateFederation("Barn", "Dock", "Hill", named=True), found_federation(name="Riverland")
    barn, dock, hill = valley.below
    top.seats, top.below = [top.seat(valley)], [valley]
    valley.enact(build_mandate(valley.world, top.world, dock.people[0], device=7))
    top.bring(0)
    valley.vote(1, valley.open_vote(), "no")
    asked = valley.ask(valley.adopt()[1])
    dock.world.move(dock.people[1], {"kind": "instruct", "parent": valley.id, "ballot": asked, "split": [[1, 1, "no"]]})
    valley.instruct(2, asked, split=[[1, 1, "yes"]])
    valley.recall(2)
    paths = [get_path(valley), get_path(valley, "/delegate")]
    paths += [valley.path(one) for one in (get_path(valley), get_path(top), get_path(top, "/delegate"))]
    async with open_first_commune(tmp_path, valley) as hall:

        async def read_pages() -> list[str]:
            pages = [await hall.page(barn.people[0], path) for path in paths]
            return [page[page.index('<nav class="bar"') : page.index("</main>")] for page in pages]

        await copy_logs(hall, top)
        separate = await read_pages()
        await copy_logs(hall, dock, hill)
        assert {dock.id, hill.id} <= hall.node.service.councils.keys()
        assert await read_pages() == separate
    assert "The delegate of The valley is from Dock" in separate[0]
    assert not re.search("(Dock|Hill) [12]", "".join(separate))


async def test_record_has_assents_and_votes_under_the_name_of_whoever_signed(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", named=True)
    world, (delegate, member) = valley.world, valley.below[0].people
    text = world.proposal(VALLEY[0])
    motion = world.move(VALLEY[0], {"kind": "adopt", "proposal": text, "version": text, "replaces": None}, (text,))
    ferry = valley.open_vote()
    valley.vote(0, ferry, "yes")
    valley.answer(0, ferry, "no")
    valley.count(ferry)
    async with open_first_commune(tmp_path, valley) as hall:

        async def read_record() -> str:
            await copy_logs(hall, valley.below[0], valley)
            return read_part(await hall.page(member, get_path(valley, "/delegate")), "record")

        assert "agreed" not in await read_record()
        world.assent(delegate, motion, device=5)
        record = await read_record()
        assert "Heat the hall not yet agreed" in record
        assert "A ferry? Our instruction prevails. No Yes Our answer arrived there after Barn 1 had voted" in record
        for who in VALLEY[1:]:
            world.assent(who, motion)
        world.epoch()
        valley.recall(0)
        valley.bring(0)
        record = await read_record()
        assert record.startswith("What Barn 2 did")
        assert "agreed That was Barn 1." in record
        assert "Yes That was Barn 1." in record


@pytest.mark.parametrize("successor", ["", "No "])
async def test_record_keeps_the_vote_that_a_recall_cancelled(tmp_path: Path, successor: str) -> None:
    valley = DelegateFederation("Barn", "Dock", named=True)
    ferry, member = valley.open_vote(), valley.below[0].people[1]
    valley.vote(0, ferry, "yes")
    valley.answer(0, ferry, "no")
    valley.recall(0)
    valley.deliver(0, ferry)
    if successor:
        valley.world.say(member, "ballot.cast", {"ballot": ferry, "revision": 0, "choice": "no"}, (ferry,), device=5)
    expected = (
        f"A ferry? Our instruction prevails. No {successor or '– '}"
        "Barn 1 voted: Yes. Barn 1’s vote was cancelled by a recall"
    )
    async with open_first_commune(tmp_path, valley) as hall:
        assert expected in read_part(await hall.page(member, get_path(valley, "/delegate")), "record")
        status, closed = await hall.asks(valley.below[0].people[0], f"//c/{format_operation_id(valley.id)}")
        assert status == 403
        assert "You were recalled, so you no longer represent Barn in" in closed
        valley.count(ferry)
        await copy_logs(hall, valley)
        assert expected in read_part(await hall.page(member, get_path(valley, "/delegate")), "record")


async def test_commune_is_quiet_after_three_missed_questions_until_it_is_heard(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", "Elm", named=True)
    async with valley.pages(tmp_path) as hall:
        for number in range(4):
            ballot = valley.open_vote(f"Question {number}")
            valley.vote(0, ballot, "yes")
            valley.answer(1, ballot, "no")
            if number == 3:
                valley.vote(2, ballot, "no")
            valley.count(ballot)
            valley.world.clock += 12 * 86_400_000  # Being quiet also takes a month.
            await hall.hears()
            quiet = re.findall("No word from ([^<]+)", await hall.page(VALLEY[0], get_path(valley)))
            assert quiet == (["Elm"] if number == 2 else [])


async def test_delegate_steps_down_only_while_she_agrees_to_her_own_motion(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", named=True)
    world, (delegate, member) = valley.below[0].world, valley.below[0].people
    title = "Let Barn 1 step down as our delegate in The valley"
    async with open_first_commune(tmp_path, valley) as hall:
        for who, label in ((delegate, "Step down"), (member, "Propose to recall Barn 1")):
            assert label in await hall.page(who, get_path(valley, "/delegate"))
        motion = world.move(delegate, Recall(valley.id, delegate.key).data())
        path = f"/m/{format_operation_id(motion)}"
        await hall.hears()
        assert title in await hall.page(member)
        world.say(delegate, "motion.withdraw", {"assent": motion}, (motion,))
        await hall.hears()
        assert "Recall Barn 1 from The valley" in await hall.page(member, path)
        for who in (delegate, member):
            world.assent(who, motion)
        world.epoch()
        await hall.hears()
        assert f"Decided: {title}" in await hall.page(member, path)


@pytest.mark.parametrize("kind", ["elect", "office", "form"])
async def test_communes_instruct_in_a_vote_that_fills_a_role_or_committee(tmp_path: Path, kind: str) -> None:
    valley = DelegateFederation("Barn", "Dock", "Elm", named=True)
    (delegate, member), (barn, dock, _) = valley.below[0].people, valley.seats
    question, ours, theirs = {"rule": "majority-simple/1"}, "yes", "no"
    effect = {"kind": "office", "office": "treasurer", "members": [dock]}
    if kind == "form":
        effect = {"kind": "form", "committee": "Ferry", "remit": "The timetable.", "members": [dock]}
    elif kind == "elect":
        question = msgspec.to_builtins(build_ticked_question(["Barn", "Dock"], 1, 7, for_command=False))
        effect = {"kind": "elect", "office": "treasurer", "candidates": [barn, dock, None]}
        ours, theirs = [[1], [2], [0]], [[0], [2], [1]]
    ballot = open_ballot(valley.world, valley.tellers, question, effect=effect)
    async with open_first_commune(tmp_path, valley) as hall:
        for form in ("/new", "/tasks", "/committee"):
            assert 'data-name="Dock"' in await hall.page(delegate, valley.path(form))
        page = await hall.page(member, f"/question/{format_operation_id(ballot)}")
        assert re.search("(If this vote passes|Elect 1 person as).*Dock", read_part(page))
        assert ("it gets our whole vote" if kind == "elect" else "Commune by commune") in page
        assert "whoever is elected" not in read_part(page)
        assert "In force" not in page, "the result needs no endorsement"
        for place in range(3):
            valley.vote(place, ballot, theirs)
            valley.instruct(place, ballot, split=[[1, 1, ours]])
            valley.deliver(place, ballot)
        cast_in_ballot(valley.world, ballot, VALLEY[0], ours)
        valley.count(ballot)
        await copy_logs(hall, valley)
        roles = await hall.page(delegate, valley.path("/us?show=roles"))
        assert "Dock" in read_part(roles, "committees" if kind == "form" else "roles")


@pytest.mark.parametrize("recalls", [False, True])
async def test_ballot_renews_or_recalls_and_the_seat_keeps_a_voice(tmp_path: Path, recalls: bool) -> None:
    valley = build_ending_term()
    barn, parent = valley.below[0], format_operation_id(valley.id)
    world, who = barn.world, barn.people[recalls]
    path = f"/recall/{parent}/{format_did_key(barn.people[0].key)}/vote" if recalls else f"/renewal/{parent}/vote"
    async with open_first_commune(tmp_path, valley) as hall:
        page = await hall.page(who, get_path(valley, "/delegate"))
        assert ("Start a vote" in page, "Put it to a vote" in page) == (True, not recalls)
        _, plan = await hall.press(who, path, {})
        body = decode(bytes.fromhex(plan["body"]), MAX_ENVELOPE)
        assert body["deadline"] == world.clock + 5 * DAY
        ballot = world.say(who, "ballot.open", body, texts=tuple(plan["texts"]))
        run_tellers(world, barn.tellers, 0)
        await hall.hears()
        assert (await hall.press(who, path, {}))[1]["running"] == format_operation_id(ballot)
    for voter in barn.people:
        world.say(voter, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,))
    run_tellers(world, barn.tellers, 0)
    world.clock = body["deadline"] - 60_000
    run_tellers(world, barn.tellers, 1200)
    valley.bring(0)
    seat = valley.world.council.head.members[valley.seats[0]]
    assert seat.devices == {who.device(5)}
    assert (seat.seat.until > world.clock + 100 * DAY) is not recalls


async def test_renewal_after_a_recall_is_warned_of_and_can_be_repaired(tmp_path: Path) -> None:
    valley = build_ending_term()
    barn, path = valley.below[0], get_path(valley, "/delegate")
    world, (delegate, substitute) = barn.world, barn.people
    third = Person("Barn 3")  # With her, the renewal has more support than the recall, and so does not lapse.
    world.admit(third, delegate, substitute)
    async with open_first_commune(tmp_path, valley) as hall:
        assert "also voting on another term" not in await hall.page(substitute, path)
        _, plan = await hall.press(delegate, f"/renewal/{format_operation_id(valley.id)}/vote", {})
        body = decode(bytes.fromhex(plan["body"]), MAX_ENVELOPE)
        ballot = world.say(delegate, "ballot.open", body, texts=tuple(plan["texts"]))
        vote, yes = f"/b/{format_operation_id(ballot)}", {"ballot": ballot, "revision": 0, "choice": "yes"}
        run_tellers(world, barn.tellers, 0)
        world.say(delegate, "ballot.cast", yes, (ballot,))
        await hall.hears()
        assert "also voting on another term for Barn 1" in await hall.page(substitute, path)
        assert "was recalled" not in await hall.page(substitute, vote)
        council = hall.node.service.councils[world.council.id]
        for who in (delegate, substitute):  # Commands print these warnings before they sign a recall.
            recall, names = effect_data(Recall(valley.id, who.key).data()), PeopleNames(hall.node.service, council)
            related = list_related_items(hall.node.service, council, names, recall, by_vote=False)
            assert any("without a delegate" in one.words for one in related) is (who == delegate)

        valley.recall(0)
        valley.bring(0)
        await copy_logs(hall, barn)
        for who in barn.people:
            assert read_part(await hall.page(who, vote)).count("Barn 1 was recalled or replaced") == 1

        for who in (substitute, third):
            world.say(who, "ballot.cast", yes, (ballot,))
        run_tellers(world, barn.tellers, 0)
        world.clock = body["deadline"] - 60_000
        run_tellers(world, barn.tellers, 1200)
        valley.bring(0)
        assert not valley.world.council.head.members[valley.seats[0]].devices
        await copy_logs(hall, barn, valley)
        page = await hall.page(substitute, path)
        assert "We chose Barn 1 with a key that is not accepted there." in page
        assert "I’d like to represent us" in page
        # The substitute's key is retired too, so a second recall would not help.
        assert "takes over straight away" not in page
        assert format_did_key(substitute.device(5)) in re.findall('data-spent="([^"]*)', page)[0]
    barn.decide(build_mandate(world, valley.world, substitute, device=6))
    valley.bring(0)
    assert valley.world.council.head.members[valley.seats[0]].devices == {substitute.device(6)}


async def test_renewal_gets_no_ballot_where_members_could_not_start_one_on_a_recall(tmp_path: Path) -> None:
    valley = build_ending_term(ballots={**small_charter().data()["ballots"], "supporters": 2})
    async with open_first_commune(tmp_path, valley) as hall:
        page = await hall.page(valley.below[0].people[0], get_path(valley, "/delegate"))
    assert "renewMandate" in page
    assert 'value="vote"' not in page


async def test_ballots_are_planned_under_a_stricter_charter(tmp_path: Path) -> None:
    charter = small_charter().data()
    valley = build_ending_term(
        thresholds={**charter["thresholds"], "adoption": ["at_least", 2, 3]},
        durations={**charter["durations"], "notice": 14 * 86_400},
    )
    delegate, parent = valley.below[0].people[0], format_operation_id(valley.id)
    async with open_first_commune(tmp_path, valley) as hall:
        for path in (f"/renewal/{parent}/vote", f"/recall/{parent}/{format_did_key(delegate.key)}/vote"):
            status, plan = await hall.press(delegate, path, {})
            assert status == 200, plan
            assert decode(bytes.fromhex(plan["body"]), MAX_ENVELOPE)["deadline"] > hall.world.clock + 14 * DAY


async def test_only_the_sitting_delegate_reuses_her_consent(tmp_path: Path) -> None:
    valley = build_ending_term()
    barn, renewal = valley.below[0], f"/renewal/{format_operation_id(valley.id)}"
    first, second = barn.people
    async with open_first_commune(tmp_path, valley) as hall:
        assert [(await hall.press(who, renewal, {}))[0] for who in barn.people] == [200, 400]
        # She is replaced, and then appointed again with the key that the federation has retired.
        for delegate in (second, first):
            barn.decide(build_mandate(barn.world, valley.world, delegate, until=barn.world.clock + DAY))
            valley.bring(0)
            await copy_logs(hall, barn, valley)
            assert (await hall.press(first, renewal, {}))[0] == 400
            page = await hall.page(first, get_path(valley, "/delegate"))
            assert "renewMandate" not in page
            assert "I’d like to represent us" in page
            assert format_did_key(first.device(5)) in re.findall('data-spent="([^"]*)', page)[0]


async def test_long_names_that_begin_alike_keep_what_tells_them_apart() -> None:
    names = ["Housing Cooperative North", "Housing Cooperative South", "Mill Row", "Mill Street"]
    assert omit_shared_words(names) == ["…North", "…South", *names[2:]]
