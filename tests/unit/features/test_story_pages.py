"""What the server shows in the long browser stories that run only before a release."""

import re
from html import unescape

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.life.account_entries import yes
from tests.life.decision_money import contribute
from tests.life.stories import commune_after
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, DOV, MINUTE, AssemblyCouncil
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.federations import decide
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.support.pages.tier_pages import get_path, open_hall
from tests.unit.features.test_decision_money import ROUND, TEXT
from tests.unit.features.test_plans import Planners
from tests.unit.web.pages.test_federation import open_first_commune
from tests.vectors.council_histories import cast_in_ballot

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def read(hall, who, path=""):
    await hall.hears()
    return plain_page_text(await hall.page(who, path))


def find_link(page, label):
    return unescape(re.search(rf'href="/c/\w+([^"#]*)[^>]*>{label}<', page)[1])


async def test_a_proxy_is_named_and_the_wall_shows_the_result(tmp_path):
    us = AssemblyCouncil()
    call = us.call(ROOF)
    path = build_assembly_path(call)
    appointment = appoint_proxy(us, call, DOV, BEN)
    async with open_pages(tmp_path, us.world) as hall:
        assert "Ben votes for you." in await read(hall, DOV, path)
        us.reach(call)
        roof = us.open(call, 0)
        body = {"ballot": roof, "revision": 0, "choice": "yes", "for": us.member(DOV)}
        us.world.say(BEN, "proxy.cast", body, (roof, appointment))
        cast_in_ballot(us.world, roof, ADA, "yes")
        us.wait(3 * MINUTE)
        assert "Approved." in await read(hall, ADA, f"{path}/wall")
        assert "One of them through someone else." in await read(hall, ADA, f"{path}/minutes")


async def test_a_node_that_missed_a_meeting_prints_the_same_minutes(tmp_path):
    world = AssemblyCouncil().world
    bench = world.proposal(ADA, "A bench", "Of larch.")
    meeting = world.say(ADA, "meet.call", {"at": world.clock})
    start = {"on": meeting, "begun": world.clock}
    path = f"/meet/{format_operation_id(meeting)}"
    world.say(ADA, "meet.hold", start, (meeting,))
    async with open_pages(tmp_path / "hall", world) as hall:
        assert (await press_gesture(hall, BEN, f"{path}/live", {"does": "lead"}))[0] == 200
        world.clock += 5 * MINUTE
        motion = world.move(ADA, {"kind": "adopt", "proposal": bench, "version": bench}, (bench,))
        for who in (BEN, DOV):
            world.assent(who, motion)
        world.epoch(world.clock)
        await hall.hears()
        world.clock += 30 * MINUTE
        world.say(BEN, "meet.hold", {**start, "ended": world.clock, "people": [2, 1]}, (meeting,))
        await hall.hears()
        world.clock += 600 * MINUTE
        written = await read(hall, ADA, f"{path}/sheet")
    assert "A bench" in written
    assert "In the room: 2 of 4. From elsewhere: 1." in written
    async with open_pages(tmp_path / "away", world) as away:
        assert await read(away, ADA, f"{path}/sheet") == written


async def test_tied_days_are_both_named(tmp_path):
    world = AssemblyCouncil().world
    body = {"title": 0, "until": world.clock + 60 * MINUTE, "answers": ["2027-03-01", "2027-03-02"], "days": True}
    ask = world.say(ADA, "quick.ask", body, texts=("When?",))
    world.say(ADA, "quick.say", {"ask": ask, "says": [[0, "yes"], [1, "yes"]]}, (ask,))
    world.say(ADA, "quick.end", {"ask": ask}, (ask,))
    async with open_pages(tmp_path, world) as hall:
        assert "1 of 4 each" in await read(hall, ADA, f"/quick/{format_operation_id(ask)}")


async def test_a_member_pays_her_pledge_from_its_vote(tmp_path):
    c = commune_after(ROUND)
    (ballot,) = c.council.ballot_box.ballots
    path = f"/b/{format_operation_id(ballot)}"
    ben = c.people["Ben"].person
    async with open_pages(tmp_path, c.world) as hall:
        form = find_link(await hall.page(ben, path), "I paid money in")
        assert re.search(r" selected[^>]*>Ben, [^<]*€2.00 due", await hall.page(ben, form))
        payment = contribute(c, "Ben", b"", 0)
        assert "It counts once a treasurer confirms it." in await read(hall, ben, form)
        yes(c, "Ada", payment, 0)
        assert "Promised €8.00 · received €2.00 €6.00 is still due." in await read(hall, ben, path)


async def test_a_payment_from_a_decision_has_that_decision_chosen(tmp_path):
    c = commune_after(TEXT)
    (text,) = map(format_operation_id, c.council.discussion.proposals)
    ada = c.people["Ada"].person
    async with open_pages(tmp_path, c.world) as hall:
        form = find_link(await hall.page(ada, f"/p/{text}"), "Record a payment")
        assert f'value="{text}" selected' in await hall.page(ada, form)


async def test_the_affected_are_ticked_and_their_committee_is_linked(tmp_path):
    us = AssemblyCouncil()
    ramp = us.world.proposal(ADA, "Ramp", "To the north gate.")
    path = f"/p/{format_operation_id(ramp)}"
    us.world.say(DOV, "talk.touch", {"on": ramp, "touched": True}, (ramp,))
    async with open_pages(tmp_path, us.world) as hall:
        form = find_link(await hall.page(ADA, path), "Let them decide this")
        assert re.findall(r'data-name="(\w+)" checked', await hall.page(ADA, form)) == ["Dov"]
        effect = {"kind": "form", "committee": "Ramp", "remit": "Ramp", "members": [us.member(DOV)]}
        decide(us.world, (ADA, BEN, DOV), effect)
        await hall.hears()
        committee = find_link(await hall.page(DOV, path), "See the committee")
        assert "Vote or elect" in await hall.page(DOV, committee)


async def test_members_see_the_gap_of_all_communes_and_then_the_adopted_plan(tmp_path):
    p = Planners(2)
    path = f"/plans/{p.id}"
    p.take("pass")
    p.answer(p.ben, 30, 20)
    p.take("send")
    p.take("again", place=1)
    async with open_hall(tmp_path / "asked", p.tiers) as hall:
        assert "You are asked again" in await read(hall, p.ben)
        assert re.search("All communes together.*10 short.*Our totals", await read(hall, p.ben, path))
    p.answer(p.ben, 30, 30)
    p.take("send")
    text = p.take("propose", place=1)
    p.adopt(text)
    p.top.endorse(text)
    async with open_hall(tmp_path / "adopted", p.tiers) as hall:
        for who, address in ((p.ben, path), (p.ada, f"{get_path(p.top)}{path}")):
            page = await read(hall, who, address)
            assert re.search("A text is in force.*Enough", page)
            assert "may differ" not in page


async def test_new_terms_and_a_reviewer_are_explained(tmp_path):
    valley = DelegateFederation("Barn", "Dock", "Hill", named=True)
    delegate = valley.below[0].people[0]
    reviewer = format_operation_id(valley.below[2].id)
    async with open_first_commune(tmp_path, valley) as hall:
        page = await hall.page(delegate, "/rules/change?rule=mandates.term&value=30")
        assert "Sitting delegates keep their present term." in page
        page = await hall.page(delegate, valley.path(f"/rules/change?rule=check.council&value=%22{reviewer}%22"))
        assert "A text waits until" in page
        assert "It has no vote." in plain_page_text(page)
