"""A delegate acts on the pages of every tier, and the other members of her commune do not."""

import json
import re
from itertools import pairwise, product

import pytest

from folkmoot.views.queries.federation.mandate_renewal import plan_renewal
from folkmoot.web.app import build_litestar_app
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot_protocol.council.operations.seats import HandUp
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from tests.attacks.councils import membership, revoke
from tests.support.councils.small_councils import World
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.support.pages.tier_pages import create_calendar, deliver, get_path, list_forms, open_hall
from tests.vectors.council_histories import open_ballot

pytestmark = pytest.mark.trio


def get_delegate_path(child, parent):
    return f"{get_path(child)}/federation/{format_operation_id(parent.id)}/delegate"


def appoint(child, parent, *people, **terms):
    """Give a mandate by an epoch that states its time, and tell the parent."""
    world = child.world
    motion = world.move(child.people[0], build_mandate(world, parent.world, *people, **terms))
    for who in child.people[1:]:
        world.assent(who, motion)
    World.epoch(world, world.clock)
    entry = world.council.branch.links[-1].effects[0]
    assert (child.endorse(entry["subject"]) if entry["kind"] == "referred" else entry)["kind"] == "mandate"
    parent.bring(parent.below.index(child))


def build_region(*days):
    """Return Mill, Barn, their district and its region. The communes' first members have terms of so many days."""
    communes = [found_named_commune(name, 2) for name in ("Mill", "Barn")]
    district = found_federation(*communes, name="District")
    tiers = [*communes, district, found_federation(district, name="Region")]
    now = set_clocks(tiers)
    for commune, length in zip(communes, days, strict=True):
        appoint(commune, district, commune.people[0], until=now + length * DAY)
    return tiers


def get_end(child, parent):
    return child.world.council.head.mandates[parent.id].until


async def test_one_press_through_several_tiers_asks_for_the_destinations_subject(tmp_path):
    home, middle, top = tiers = build_tower(3)
    she = home.people[0]
    for child, parent, matter in ((home, middle, "lanes"), (middle, top, "railways")):
        child.enact({"kind": "hand-up", "parent": parent.id, "matter": matter, "handed": True})
        parent.bring(0)
        set_clocks(tiers)
    text = home.world.proposal(she)
    home.world.say(she, "talk.about", {"council": top.id, "on": text}, (text,))
    async with open_hall(tmp_path, tiers) as pages:
        page = await pages.page(she, f"/p/{format_operation_id(text)}")
    assert ('<option value="railways">' in page, '"lanes"' in page) == (True, False)


@pytest.mark.slow
async def test_only_the_delegate_acts_above_until_she_is_recalled_at_home(tmp_path):
    home, district, *_, top = tiers = build_tower(5)
    she, other = home.people[:2]
    # With more time, her first card would be the one for Province's own answer.
    vote = open_ballot(top.world, top.tellers, {"rule": "majority-simple/1"}, deadline=top.world.clock + DAY)
    async with open_hall(tmp_path, tiers) as pages:
        for tier in tiers[1:]:
            for who, status in ((she, 200), (other, 403)):
                assert (await pages.asks(who, get_path(tier)))[0] == status
                assert (await pages.post(who, f"{get_path(tier)}/draft", {"needs": []}))[0] == status
        assert (await pages.asks(she, get_path(top), device=5))[0] == 403, "her key for the district opens no more"
        now = await pages.page(she)
        assert f"/b/{format_operation_id(vote)}" in now
        assert "For Province, in Union." in now
        assert format_operation_id(vote) not in await pages.page(other)
        assert "You represent us in Union." in await pages.page(she, "/away")

        province = tiers[-2]
        text = province.world.proposal(province.people[0])
        province.world.say(province.people[0], "talk.about", {"council": top.id, "on": text}, (text,))
        await deliver(pages, tiers)
        assert "asks you to take this up to Union." in await pages.page(she)
        assert list_forms(await pages.page(she, f"{get_path(province)}/p/{format_operation_id(text)}"), "takeUp")

        title = pages.node.service.find_attachment(top.id, vote, 0).data.decode()
        for who in (she, other):
            box = Mailbox(home.id, "a@example.org", "en")
            mail = build_digest(pages.hall, "hall@example.org", membership(home.world, who), box)
            assert (mail is not None and title in mail[0].get_content()) == (who is she)
            assert (title in await pages.page(None, await create_calendar(pages, who, home))) == (who is she)
        calendar = await create_calendar(pages, she, district)
        assert (await pages.asks(None, calendar))[0] == 200

        recall = {"kind": "recall", "parent": district.id, "person": she.key}
        motion = home.world.move(other, recall)
        await pages.hears()
        for address in (get_delegate_path(home, district), f"/m/{format_operation_id(motion)}"):
            assert "would also stop representing District in Region." in await pages.page(other, address)
        assert "representing Province in Union." in await pages.page(she, get_delegate_path(home, district))
        assert "Start a vote" in await pages.page(other, f"/m/{format_operation_id(motion)}")
        ballot = open_ballot(home.world, home.tellers, {"rule": "majority-simple/1"}, effect=recall)
        await pages.hears()
        assert "representing District in Region." in await pages.page(other, f"/b/{format_operation_id(ballot)}")
        assert "We are voting on this now." in await pages.page(other, f"/m/{format_operation_id(motion)}")
        for who in (she, *home.people[2:]):
            home.world.assent(who, motion)
        home.world.epoch()
        district.bring(0)
        await deliver(pages, tiers)
        assert [(await pages.asks(she, get_path(tier)))[0] for tier in tiers] == [200, 403, 403, 403, 403]
        assert (await pages.asks(None, calendar))[0] == 403


async def test_communes_read_whom_they_approve_and_who_decides_above(tmp_path):
    mill, barn, district, region = tiers = build_region(200, 200)
    ballot = district.ask(
        district.decide(
            build_mandate(district.world, region.world, mill.people[0], device=7, until=get_end(mill, district))
        )["subject"]
    )
    async with open_hall(tmp_path, tiers) as pages:
        for commune, is_named in ((mill, True), (barn, False)):
            page = await pages.page(commune.people[1], f"{get_path(commune)}/question/{format_operation_id(ballot)}")
            assert ("We cannot see this person’s name" not in page) == is_named
        rules = f"/federation/{format_operation_id(region.id)}/rules"
        assert "1 of 1 member federations" in await pages.page(mill.people[0], get_path(district) + rules)


async def test_offered_term_is_valid_a_minute_later(tmp_path):
    mill, _, district, region = tiers = build_region(5, 200)
    async with open_hall(tmp_path, tiers) as pages:
        for address, action in (
            (f"{get_path(district)}/together?start=true", "foundAbove"),
            (f"{get_path(district)}/together/{format_operation_id(region.id)}", "candidate"),
            (get_delegate_path(district, region), "candidate"),
        ):
            page = await pages.page(mill.people[0], address)
            (form,) = list_forms(page, action)
            assert int(form["until"]) == get_end(mill, district)
            assert "when your term in District ends." in page
    district.world.clock += 60_000
    appoint(district, region, mill.people[0], device=6, since=int(form["since"]), until=int(form["until"]))


async def test_pages_say_that_a_chosen_delegate_waits_for_the_communes(tmp_path):
    mill, _, district, region = tiers = build_region(200, 200)
    she, end = mill.people[0], get_end(mill, district)
    subject = district.decide(build_mandate(district.world, region.world, she, device=6, until=end))["subject"]
    async with open_hall(tmp_path, tiers) as pages:
        for address in (
            f"{get_path(district)}/together/{format_operation_id(region.id)}",
            get_delegate_path(district, region),
        ):
            page = await pages.page(she, address)
            assert f'/question/{subject.hex()}">We have chosen a delegate.' in page
            assert "No one has offered" not in page


@pytest.mark.slow
@pytest.mark.parametrize(("days", "is_kept"), [(100, True), (10, False)])
async def test_substitute_shortens_a_renewal_unless_his_own_term_is_ending(tmp_path, days, is_kept):
    mill, barn, district, region = tiers = build_region(200, days)
    she = mill.people[0]
    appoint(district, region, she, barn.people[0], device=6, until=set_clocks(tiers) + 9 * DAY)
    async with open_hall(tmp_path, tiers) as pages:
        page = await pages.page(she, get_delegate_path(district, region))
        renewal = plan_renewal(pages.node.service, district.world.council, region.id, she.key)
    assert len(json.loads(list_forms(page, "renewMandate")[0]["delegates"])) == 1 + is_kept
    assert ("when the term of Barn" in page) == is_kept
    assert renewal.until == get_end(barn if is_kept else mill, district)
    assert len(district.enact(renewal.data())["delegates"]) == 1 + is_kept


@pytest.mark.slow
@pytest.mark.parametrize(("days", "can_stand_in"), [(200, True), (50, False)])
async def test_delegate_stands_in_only_if_her_own_term_is_long_enough(tmp_path, days, can_stand_in):
    mill, barn, district, region = tiers = build_region(days, 100)
    appoint(district, region, barn.people[0], device=6, until=get_end(barn, district))
    async with open_hall(tmp_path, tiers) as pages:
        assert ("I’d stand in" in await pages.page(mill.people[0], get_delegate_path(district, region))) == can_stand_in
        assert "would also stop" not in await pages.page(mill.people[0], get_delegate_path(mill, district))
        assert (await pages.asks(mill.people[0], get_path(region)))[0] == 403


@pytest.mark.slow
async def test_ending_terms_are_on_her_own_page_and_are_renewed_from_below(tmp_path):
    home, district, region, _ = tiers = build_tower(4)
    she, end = home.people[0], get_end(home, district)
    home.world.clock = end - 10 * DAY
    async with open_hall(tmp_path, tiers) as pages:
        asked = re.findall(r"You represent us in (\w+) [^<]*Would you like to carry on", await pages.page(she))
        assert set(asked) == {"District", "Region", "Province"}
        assert "you first need another term in District" in await pages.page(she, get_delegate_path(district, region))
        appoint(home, district, she, until=end + 100 * DAY)
        await deliver(pages, tiers)
        assert list_forms(await pages.page(she, get_delegate_path(district, region)), "renewMandate")
        status, plan = await pages.press(she, f"{get_path(district)}/renewal/{format_operation_id(region.id)}", {})
        assert (status, plan["until"]) == (200, end + 100 * DAY)


@pytest.mark.slow
@pytest.mark.parametrize("order", [(0, 1, 2), (2, 1, 0)])
async def test_lost_phone_is_reported_in_each_tier_until_its_key_is_replaced(tmp_path, order):
    tiers = build_tower(4)
    world, she, steps = tiers[0].world, tiers[0].people[0], list(pairwise(tiers))
    me = membership(world, she)
    keys = {name: value for name, value in she.enrolment(me, 1).items() if name != "person"}
    world.say(she, "device.enrol", {"membership": me, **keys})
    world.epoch()

    async def list_reported():
        return set(re.findall(r"The phone you lost can still represent us in (\w+)", await pages.page(she)))

    async with open_hall(tmp_path, tiers) as pages:
        assert await list_reported() == set()
        revoke(world, she, 1)
        World.epoch(world, world.clock)
        await deliver(pages, tiers)
        expected = {"District", "Region", "Province"}
        for place in order:
            assert await list_reported() == expected
            child, parent = steps[place]
            (form,) = list_forms(await pages.page(she, get_delegate_path(child, parent)), "candidate")
            assert format_did_key(she.device(5 + place)) in form["spent"]
            appoint(child, parent, she, device=15 + place, until=int(form["until"]))
            await deliver(pages, tiers)
            expected.remove(parent.world.council.charter.name)
        assert await list_reported() == set()


@pytest.mark.slow
@pytest.mark.parametrize("is_same_parent", [True, False])
async def test_one_card_asks_about_joining_and_the_delegate_there(tmp_path, is_same_parent):
    home, district, region = tiers = build_tower(3)
    coast, she = found_federation(name="Coast"), home.people[0]
    parent, end = coast if is_same_parent else region, set_clocks(tiers) + 7 * DAY
    effects = (
        {"kind": "join", "parent": coast.id},
        build_mandate(district.world, parent.world, she, device=9, until=end + DAY),
    )
    join, mandate = ballots = [district.ask(district.decide(one)["subject"], deadline=end) for one in effects]

    async def list_asked():
        forms = list_forms(await pages.page(home.people[1]), "tell")
        return {tuple(parse_operation_id(form[key]) for key in ("ballot", "also") if key in form) for form in forms}

    async with open_hall(tmp_path, tiers) as pages:
        assert await list_asked() == ({tuple(ballots)} if is_same_parent else {(join,), (mandate,)})
        assert ("counts for both questions" in await pages.page(home.people[1])) == is_same_parent
        assert "data-also" not in await pages.page(home.people[1], f"/question/{format_operation_id(join)}")
        home.world.move(
            home.people[1], {"kind": "instruct", "parent": district.id, "ballot": join, "split": [[1, 1, "yes"]]}
        )
        await pages.hears()
        assert await list_asked() == {(mandate,)}


@pytest.mark.long
async def test_no_page_shows_other_members_the_fourth_tier(tmp_path):
    """This holds even if their commune decides to join a council whose log is here, which gives it no seat there."""
    home, *_, top = tiers = build_tower(4)
    coast = found_federation(name="Coast")
    text = coast.world.proposal(coast.people[0], "Confidential title", "Confidential text")
    coast.enact({"kind": "adopt", "proposal": text, "version": text, "replaces": None, "matter": "water"}, text)
    end, question = set_clocks(tiers) + 9 * DAY, {"rule": "majority-simple/1"}
    vote = open_ballot(top.world, top.tellers, question, title="Confidential vote", deadline=end)
    draft = top.world.proposal(top.people[0], "Confidential draft", "Confidential words")
    top.world.say(top.people[0], "comment.write", {"on": draft, "text": 0}, (draft,), texts=("Confidential comment",))
    for council in (top, coast):
        home.decide({"kind": "join", "parent": council.id})
    home.decide(HandUp(coast.id, "water", True).data())
    survey = {"title": 0, "statements": ["One", "Two"], "until": end}
    top.world.say(top.people[0], "survey.ask", survey, texts=("Confidential survey",))
    ids, addresses = [format_operation_id(id) for id in (top.id, draft, vote)], set()
    for route in build_litestar_app(secure=True).routes:
        if "GET" in route.methods and route.path.startswith("/c/") and not route.path.endswith("events"):
            pattern = re.sub(r"{\w+:\w+}", "{}", re.sub(r"{\w+:int}", "0", route.path))
            for rest in product(ids, repeat=pattern.count("{}") - 1):
                addresses |= {"/" + pattern.format(format_operation_id(one.id), *rest) for one in (home, top)}
    assert len(addresses) > 200
    async with open_hall(tmp_path, [*tiers, coast]) as pages:
        assert "Confidential" in await pages.page(home.people[0], f"{get_path(top)}/p/{ids[1]}")
        answers = {address: await pages.asks(home.people[1], address) for address in sorted(addresses)}
    wrong = [address for address, (status, page) in answers.items() if status >= 500 or "Confidential" in page]
    assert not wrong, " ".join(wrong)
