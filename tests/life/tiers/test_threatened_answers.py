"""Members hear that their answer to the region will not count while they can still act, and each remedy works."""

import pytest

from folkmoot.engine.councils.passed_questions import TIER_RULE, TIER_TITLE
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.web.notifications.email_digests import format_item_key
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import list_links, sign, sign_motion
from tests.life.predictions.claims import mark_end
from tests.life.predictions.region import map_counted_choices
from tests.life.predictions.terminal import read_commands
from tests.life.tiers.district_answers import FERRY, answer_as_delegate, answer_as_member, open_rival, open_vote
from tests.life.tiers.region import DELEGATES_PASS_ON, build_instruction, open_region
from tests.life.tiers.test_answer_windows import get_path, list_hall, read
from tests.support.councils.real_charters import DAY, HOUR

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.fixture
async def region(tmp_path):
    async with open_region(tmp_path, rules=DELEGATES_PASS_ON) as region:
        region.north = region.top.below[0]
        region.barn = region.communes[1]
        region.reader = region.barn.people[1]
        list_hall(region, region.reader)
        yield region


async def say_no(region, vote, communes=None):
    for commune in communes or region.north.below:
        for who in commune.people[1:]:
            await answer_as_member(region, who, vote, "no")
    await region.wait(HOUR)


async def bind_delegates(region):
    vote = open_vote(region.top, 8)
    await answer_as_delegate(region, region.north.term.who, vote, "yes")
    await say_no(region, vote)
    return vote


async def read_notes(region):
    (notes,) = (await region.read(region.reader)).select("#answer-notes")
    return " ".join(notes.read())


async def check_everywhere(region, vote, words):
    assert words in await read_notes(region)
    assert words in await read(region, region.reader, get_path(vote))
    assert words in await read(region, region.reader, f"/federation/{region.north.id}/delegate")
    commands = [(), ("show", FERRY, "-c", region.barn.id), ("mandate", "check")]
    said = await read_commands(region.hall, region.reader, FERRY, commands)
    assert {one.page for one in said if words in one.words} == {"moot", "moot show", "moot mandate check"}


def get_request(region, tier, member, vote):
    service = region.hall.node.service
    items = list_inbox_items(service, service.councils[tier.council.id], member)
    (item,) = (one for one in items if one.id == format_operation_id(vote))
    return item


async def count_north(region, vote):
    for _ in range(18):  # In longer steps, tellers would count a rival too late.
        await region.wait(DAY // 2)
    return map_counted_choices(region.top.council.ballot_box.ballots[vote]).get(region.north.seat)


async def test_members_leave_their_delegate_time_and_read_her_deadline_before_they_sign(region):
    for days in (5.01, 7, 10, 30):
        vote = open_vote(region.top, days)
        await region.wait()
        hers = get_request(region, region.north, region.barn.seat, vote).until
        theirs = get_request(region, region.barn, region.barn.council.head.persons()[region.reader.key], vote).until
        assert region.now < theirs <= hers - (DAY if days > 6 else 5 * HOUR)
        assert f"{mark_end(hers)}. Only then can 2 of us insist" in await read(region, region.reader, get_path(vote))


async def test_delegates_are_reminded_first_and_one_of_them_is_enough(region):
    vote = open_vote(region.top, 8)
    dock = region.communes[2]
    await say_no(region, vote, region.communes[:2])
    assert "no delegate has started" in get_request(region, region.north, region.barn.seat, vote).says
    first = get_request(region, region.north, dock.seat, vote)
    assert "no delegate has started" not in first.says
    await region.wait(2 * DAY)
    reminder = get_request(region, region.north, dock.seat, vote)
    assert "no delegate has started" in reminder.says
    assert format_item_key(reminder, region.now) != format_item_key(first, region.now), "it is not announced"
    assert not await read_notes(region)
    await region.wait(DAY // 2)
    await check_everywhere(region, vote, "Any one delegate can start")
    await answer_as_delegate(region, dock.people[0], vote, "yes")
    assert not await read_notes(region)
    await say_no(region, vote, region.communes[:2])
    assert await count_north(region, vote) == "no"
    assert not await read_notes(region)


async def test_a_recall_is_offered_while_it_cancels_the_vote_and_the_record_keeps_the_answer(region):
    vote = open_vote(region.top, 8)
    delegate = region.north.term.who
    await say_no(region, vote)
    sign(region.top, delegate, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, vote)
    await region.wait(7 * DAY)
    await check_everywhere(region, vote, "by recalling them")
    recall = {"kind": "recall", "parent": region.north.council.id, "person": delegate.key}
    await region.enact(region.get_home(delegate), recall)
    await region.wait(HOUR)
    await region.wait(HOUR)
    assert "no one can vote for it" in await read_notes(region)
    assert await count_north(region, vote) is None
    await check_everywhere(region, vote, "Our answers were not passed on")
    assert "recalling" not in await read_notes(region)


async def test_a_rival_is_named_until_the_commune_has_voted_against_it(region):
    vote = await bind_delegates(region)
    open_rival(region, vote, "no", title="The same answer")
    open_rival(region, vote, "yes", title="After the end", hours=-5)
    assert not await read_notes(region)
    rival = open_rival(region, vote, "yes")
    await check_everywhere(region, vote, "could reverse our answer to Riverland")
    assert f"This could reverse our answer to “{FERRY}”" in await read(region, region.reader)
    assert any(one.endswith(get_path(rival)) for one in list_links(await region.read(region.reader, get_path(vote))))
    plan = await region.plan(region.reader, f"/asked/{format_operation_id(vote)}/tier", choice="no")
    assert "'Routine', could reverse" in plan["binds"]
    for commune in region.north.below[:2]:
        sign_motion(commune, commune.people, build_instruction(region.north, rival, "no"))
    await region.wait(HOUR)
    assert not await read_notes(region)
    assert await count_north(region, vote) == "no"


async def test_members_learn_that_a_rival_has_won(region):
    vote = await bind_delegates(region)
    open_rival(region, vote, "yes")
    assert await count_north(region, vote) == "yes"
    await check_everywhere(region, vote, "another answer than ours")


async def test_a_second_ballot_with_the_standard_terms_is_noticed_before_anyone_votes_in_it(region):
    vote = await bind_delegates(region)
    second = open_rival(region, vote, "yes", TIER_TITLE, TIER_RULE, 36, is_supported=False)
    assert "has started a further vote" in await read_notes(region)
    assert "Insist on our answer" in await read(region, region.reader, get_path(vote))
    await say_no(region, vote)
    assert not await read_notes(region)
    assert region.north.council.ballot_box.ballots[second].obedience()[region.barn.seat].point.instruction.choices == (
        "no",
    )


async def test_a_ballot_on_only_the_other_answer_does_not_start_the_vote_on_ours(region):
    vote = open_vote(region.top, 8)
    open_rival(region, vote, "yes", TIER_TITLE, TIER_RULE, 36)
    await say_no(region, vote)
    await region.wait(3 * DAY)
    assert "Any one delegate can start" in await read_notes(region)
    open_rival(region, vote, "no", is_supported=False)
    assert "under the title “Routine”" in await read_notes(region)


async def test_a_ballot_on_our_answer_does_not_end_the_warning_if_its_terms_can_defeat_it(tmp_path):
    async with open_region(tmp_path, sizes=(5, 4, 7, 3), rules=DELEGATES_PASS_ON) as region:
        region.north = region.top.below[0]
        region.barn = region.communes[1]
        region.reader = region.barn.people[1]
        list_hall(region, region.reader)
        vote = open_vote(region.top, 6)
        await say_no(region, vote, region.communes[:2])

        async def tell(ballot, choice):
            sign_motion(region.barn, region.barn.people, build_instruction(region.north, ballot, choice))
            await region.wait(HOUR)

        await tell(open_rival(region, vote, "no", rule="consent/1", is_supported=False), "agree")
        await check_everywhere(region, vote, "Any one delegate can start the usual vote")
        plain = open_rival(region, vote, "no", title="Yes to it", is_supported=False)
        await tell(plain, "no")
        assert "we have to support it there" in await read_notes(region)
        await tell(plain, "yes")
        assert not await read_notes(region)
