"""A commune with seats in a district and in its region instructs both."""

import pytest

from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.busy.phones import sign, sign_motion
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.passed_votes import open_answer_ballots
from tests.life.tiers.region import LISTS_ARE_ADVICE, build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.federations import build_application

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def answer(region, who, vote, choice):
    """Sign what a phone does, and return the parents whose seats got the answer."""
    home, told = region.get_home(who), []
    plan = await region.plan(who, f"/asked/{format_operation_id(vote)}", choice=choice)
    for steps in filter(None, (plan["own_seat"], plan)):
        for assent in map(parse_operation_id, steps["back"]):
            sign(home, who, "motion.withdraw", {"assent": assent}, assent)
        for motion in map(parse_operation_id, steps["assent"]):
            sign(home, who, "motion.assent", {"motion": motion}, motion)
        if steps["effect"]:
            parent = next(one for one in home.list_above() if one.council.id.hex() == steps["effect"]["parent"])
            sign(home, who, "motion.move", {"effect": build_instruction(parent, vote, choice)})
            told.append(parent.name)
    return told


async def seat_in_region(region, barn):
    """Give a commune of North its own seat in Riverland, and return that."""
    top = region.top
    await region.enact(barn, {"kind": "join", "parent": top.council.id})
    form, mover = build_application(barn.world), top.list_acting()[0]
    key = mover.device_seed(top.get_device(mover))
    application = top.world.draft(key, "seat.apply", form["body"], contents=form["contents"])
    top.world.insert(application)
    seat = application.operation.id
    top.second_seats[seat] = barn
    sign_motion(top, top.list_acting(), {"kind": "seat", "application": seat}, seat)
    await region.wait()
    for district in top.below:
        (relay,) = district.council.ballot_box.running
        for commune in district.below:
            sign_motion(commune, commune.people, build_instruction(district, relay, "yes"))
    await region.wait(15 * DAY)
    assert seat in top.council.head.seats
    return seat


async def test_one_answer_instructs_both_seats_and_a_late_one_the_communes_own(tmp_path):
    async with open_region(tmp_path, rules=LISTS_ARE_ADVICE) as region:
        top, north, barn = region.top, region.top.below[0], region.communes[1]
        seat = await seat_in_region(region, barn)
        plain = open_vote(top, 14)
        options = open_vote(top, 14, {"rule": "approval/1", "options": ["Battery", "Van"]})
        late = open_vote(top, 14)
        await open_answer_ballots(region)
        await region.wait(HOUR)
        service = region.hall.node.service
        me = barn.council.head.persons()[barn.people[1].key]
        items = list_inbox_items(service, service.councils[barn.council.id], me)
        asked = [parse_operation_id(one.id) for one in items if one.kind == "instruct"]
        assert sorted(asked) == sorted([plain, options, late])
        for vote, first, choice in ((plain, "yes", "no"), (options, [0], [1])):
            page = await region.read(barn.people[1], f"/question/{format_operation_id(vote)}")
            assert "You give the same answer for both." in " ".join(page.read())
            assert await answer(region, barn.people[1], vote, first) == ["Riverland", "North"]
            for who in barn.people[1:]:
                await answer(region, who, vote, choice)
            await region.wait()
            told = [own_instruction(barn.council, one.council.id, vote) for one in (north, top)]
            assert [list(one.choices) for one in told] == [[choice], [choice]]

        await region.wait(top.council.ballot_box.ballots[late].body.deadline - top.world.clock - HOUR)
        assert await answer(region, barn.people[1], late, "yes") == ["Riverland"]
        await answer(region, barn.people[2], late, "yes")
        await region.wait()
        await region.wait(DAY)
        for vote, choice in ((plain, "no"), (options, [1]), (late, "yes")):
            counted = find_counted_votes(top.council.ballot_box.ballots[vote]).values()
            assert [one.choice for one in counted if one.voter == seat] == [choice]
