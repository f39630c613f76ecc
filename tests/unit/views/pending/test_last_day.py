"""On the last day of a vote above, a delegate and her members learn that their advice would be lost."""

import re
from typing import Any, NamedTuple

import pytest

from folkmoot.views.pending.unclear_assents import list_assent_notes
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import all_envelopes, submit
from tests.support.councils.real_charters import HOUR, PLAIN
from tests.support.federations.advising_communes import DELEGATE, TITLE, AdvisingCommune
from tests.support.federations.busy_communes import AskedCommunes
from tests.support.federations.delegate_federations import read_part
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import cast_in_ballot

pytestmark = [pytest.mark.trio, pytest.mark.slow]


class Kind(NamedTuple):
    """A question, the early answer, the later answer, and the words for the later one."""

    question: dict[str, Any]
    early: Any
    later: Any
    words: str


MONEY = {"budget": 9000, "costs": [4000, 6000, 1000]}
KINDS = {
    "yes or no": Kind(PLAIN, "yes", "no", "No"),
    "budget": Kind(
        {"rule": "equal-shares-cost/1", "options": ["Battery", "Van", "Meters"], "settings": MONEY},
        [[1, 1]],
        [[0, 1], [2, 1]],
        "Battery and Meters",
    ),
    "election": Kind(
        {"rule": "schulze-winning/1", "options": ["Gus", "Ida", "No one"], "settings": {"status_quo": 2}},
        [[0], [2], [1]],
        [[1], [2], [0]],
        "Ida",
    ),
}
YES_OR_NO = KINDS["yes or no"]
each_kind = pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)


async def overtake(scene, kind=YES_OR_NO):
    """Let the delegate follow the only answer, and then four members give another."""
    await scene.answer([0], kind.early)
    scene.vote(kind.early)
    await scene.answer(range(1, 5), kind.later)


def read_section(page, id):
    return read_part(page, id) if f'id="{id}"' in page else ""


async def read_request(scene, place=DELEGATE):
    """Return what *Now* asks of a member. Empty unless that includes the vote."""
    requests = read_section(await scene.read(place), "turns")
    return requests if TITLE in requests else ""


async def read_note(scene, place=1):
    """Return a member's note on *Now*, after checking that a terminal gets one too."""
    note = read_section(await scene.read(place), "answer-notes")
    service = scene.hall.node.service
    me = scene.world.council.head.persons()[scene.people[place].key]
    assert [one.title for one in list_assent_notes(service, service.councils[scene.home.id], me)] == [TITLE][
        : len(note)
    ]
    return note


@each_kind
async def test_delegate_is_asked_again_and_those_who_answered_are_told(tmp_path, kind):
    scene = AdvisingCommune(kind.question)
    async with scene.serve(tmp_path):
        await overtake(scene, kind)
        scene.run_until(143.9)
        assert (await read_request(scene), await read_note(scene)) == ("", "")
        scene.run_until(144.1)  # Nothing new is signed, so cached items have to expire.
        request = await read_request(scene)
        note = await read_note(scene)
        assert f"5 of us answered. Our advice: {kind.words}" in request
        assert "You can vote again" in request
        assert f"/b/{scene.id}/again" in await scene.read(DELEGATE)
        assert "to change that vote in Valley until" in note
        assert "did not follow" not in note
        assert (await read_request(scene, 1), await read_note(scene, 7), await read_note(scene, DELEGATE)) == ("",) * 3
        scene.vote(kind.later)
        assert (await read_request(scene), await read_note(scene)) == ("", "")
    assert scene.count() == kind.later


@each_kind
async def test_same_vote_again_ends_the_request(tmp_path, kind):
    scene = AdvisingCommune(kind.question, hours=20, ballots={"quorum": ["at_least", 1, 2]})
    async with scene.serve(tmp_path):
        await overtake(scene, kind)
        assert await read_request(scene)
        scene.vote(kind.early)
        await scene.answer([5], kind.later)
        assert not await read_request(scene)
        assert "did not follow our advice" in await read_note(scene)


async def test_vote_in_another_spelling_follows_the_advice(tmp_path):
    budget = KINDS["budget"]
    scene = AdvisingCommune(budget.question, hours=20)
    scene.vote([[0, 1], [2, 7]])
    async with scene.serve(tmp_path):
        await scene.answer(range(3), budget.later)
        assert (await read_request(scene), await read_note(scene)) == ("", "")


async def test_delegate_is_asked_again_whenever_the_advice_turns_against_her(tmp_path):
    scene = AdvisingCommune(hours=20)
    async with scene.serve(tmp_path):
        await overtake(scene)
        scene.vote("no")
        await scene.answer([5, 6, 7], "yes")
        assert (await read_request(scene), await read_note(scene)) == ("", "")  # A tie is no advice.
        await scene.answer([1], "yes")
        assert "Our advice: Yes" in await read_request(scene)


@pytest.mark.parametrize(
    ("has_delegate", "words"),
    [(True, "We have not seen a vote from"), (False, "We only have a vote in Valley if 7 of us")],
)
async def test_missing_vote_is_noted_until_the_end(tmp_path, has_delegate, words):
    scene = AdvisingCommune(has_delegate=has_delegate)
    async with scene.serve(tmp_path):
        await scene.answer(range(4), "no")
        assert not await read_note(scene)
        scene.run_until(167)
        assert words in await read_note(scene)
        scene.world.clock = scene.end + 1
        assert words in await read_note(scene), "in overtime"
        scene.world.clock += 72 * HOUR
        assert not await read_note(scene)


@pytest.mark.parametrize("terms", [{"split": [(1, 1, "no")]}, {"split": [], "allowed": ["yes", "abstain"]}])
async def test_no_one_is_troubled_if_an_instruction_binds(tmp_path, terms):
    scene = AdvisingCommune(hours=20)
    async with scene.serve(tmp_path):
        await overtake(scene)
        instruction = scene.world.move(scene.people[0], Instruct(scene.valley.id, scene.question, **terms).data())
        for person in scene.people[5:11]:
            scene.world.assent(person, instruction)
        scene.run_until(5)
        assert not await read_request(scene)
        assert "You can ask" not in await read_note(scene)


async def test_delegate_gets_one_notification_and_members_get_none(tmp_path):
    scene = AdvisingCommune()
    announced = dict.fromkeys((DELEGATE, 1), ())

    async def list_notified(hour):
        scene.run_until(hour)
        await scene.sync()
        hall = scene.hall.hall
        notified = []
        for place, known in announced.items():
            device = scene.people[place].device(0)
            message = build_push_message(hall, device, known, scene.end, hall.load_language("en"))
            if any(scene.id[-12:] in name for name in message.names if name not in known):
                notified.append((place, message.today))
            if message.words:  # Cedar is also asked to approve a text.
                announced[place] = message.names
        return notified

    async with scene.serve(tmp_path):
        await overtake(scene)
        await list_notified(143)
        notified = [await list_notified(hour) for hour in (143.9, 144, 144.1, 150)]
        await scene.answer([5], "no")
        notified += [await list_notified(hour) for hour in (152, 167)]
        assert notified == [[], [], [(DELEGATE, True)], [], [], []]


async def test_extension_gives_the_delegate_another_last_day(tmp_path):
    scene = AdvisingCommune(hours=20)
    async with scene.serve(tmp_path):
        await overtake(scene)
        scene.world.clock = scene.top.clock = scene.end + 2 * HOUR  # The teller is off at the deadline.
        assert "until the count" in await read_note(scene)
        scene.run_until(22.5)
        assert scene.top.council.ballot_box.ballots[scene.question].current.number == 1
        assert "You can vote again" in await read_request(scene)
        assert "to change that vote" in await read_note(scene)
        scene.vote("no")
        assert (await read_request(scene), await read_note(scene)) == ("", "")


async def test_federations_own_node_learns_nothing_of_the_advice(tmp_path):
    scene = AdvisingCommune(hours=20)
    async with scene.serve(tmp_path / "cedar"):
        await overtake(scene)
    async with open_pages(tmp_path / "valley", scene.top) as valley:
        now = await valley.page(scene.people[DELEGATE], device=5)
        assert "Our advice" not in now
        await submit(valley.node, all_envelopes(scene.world))
        assert "Our advice: No" in await valley.page(scene.people[DELEGATE], device=5)


class TestVoteAtHome:
    @each_kind
    async def test_question_leads_to_it_while_it_runs(self, tmp_path, kind):
        scene = AdvisingCommune(kind.question)
        ballot = scene.open("Our answer?", effect=scene.build_answer(kind.early))
        link = f"/b/{format_operation_id(ballot)}"
        async with scene.serve(tmp_path):
            await scene.answer([3], kind.later)
            page = await scene.read(3, f"/question/{scene.id}")
            assert link in page
            assert "What you say here does not count in it." in page
            assert not scene.world.council.ballot_box.ballots[ballot].casts
            assert "too late" not in await scene.read(3, link)
            scene.run_until(133)
            assert link not in await scene.read(3, f"/question/{scene.id}")

    async def test_it_binds_with_fewer_than_half(self):
        scene = AdvisingCommune(size=30)
        scene.vote("yes")
        ballot = scene.open("Say no?", effect=scene.build_answer("no"))
        for person, choice in zip(scene.people, ["yes"] * 4 + ["no"] * 2, strict=False):
            cast_in_ballot(scene.world, ballot, person, choice)
        assert scene.count() == "no"

    async def test_more_than_half_bind_without_it(self, tmp_path):
        scene = AdvisingCommune()
        scene.vote("yes")
        async with scene.serve(tmp_path):
            await scene.answer(range(7), "no")
            await scene.answer(range(7, 11), "yes")
        assert scene.count() == "no"

    async def test_members_are_told_if_it_ends_too_late(self, tmp_path):
        scene = AdvisingCommune()
        scene.vote("yes")
        ballot = scene.open("Say no?", effect=scene.build_answer("no"), deadline=scene.end + 24 * HOUR)
        link = f"/b/{format_operation_id(ballot)}"
        for person in scene.people[:4]:
            cast_in_ballot(scene.world, ballot, person, "yes")
        scene.run_until(2)
        async with scene.serve(tmp_path):
            assert link not in await scene.read(5, f"/question/{scene.id}")
            for path in ("", link):
                assert read_part(await scene.read(5, path)).count("This vote is set to end after that") == 1
            assert scene.count() == "yes"
            for path in ("", link):
                assert read_part(await scene.read(5, path)).count("Valley no longer takes our answer") == 1

    async def test_votes_on_an_approval_are_treated_alike(self, tmp_path):
        scene = AskedCommunes(12)
        scene.open()  # An answer is also a vote in this one.
        against = scene.open("Say no?", effect=scene.build_answer("no"))
        late = scene.open("Say yes?", deadline=scene.deadline + 48 * HOUR)
        scene.run_until(1)
        async with open_pages(tmp_path, scene.home.world) as hall:
            await submit(hall.node, all_envelopes(scene.valley.world))
            page = await hall.page(scene.home.people[0], f"/question/{scene.id}")
            warned = re.findall(r'does not count in it\.</b> <a href="[^"]*/b/(\w+)"', page)
            assert warned == [format_operation_id(against)]
            assert "which is too late" in await hall.page(scene.home.people[0], f"/b/{format_operation_id(late)}")
