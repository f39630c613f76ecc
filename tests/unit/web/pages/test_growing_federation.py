"""Tests of the pages of a federation that gains a commune or a tier, and of the links between its tiers."""

import json
import re

import pytest

from folkmoot.testing import settled
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.support.councils.small_councils import wire
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate, submit_application
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.support.pages.tier_pages import get_path, list_forms, open_hall
from tests.unit.web.pages.test_start_federation import LEA, build_commune, found_valley, open_valley

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def test_the_communes_read_what_a_later_seat_means(tmp_path):
    tiers = build_tower(2)
    home, district = tiers
    district.endorse(district.adopt()[1])  # Until its first text, the founders grant seats alone.
    elder = found_named_commune("Elder", 1)
    elder.decide({"kind": "join", "parent": district.id})
    application = submit_application(district.world, district.world.founder, elder.world)
    subject = district.decide({"kind": "seat", "application": application}, application)["subject"]
    ballot = district.ask(subject, deadline=set_clocks(tiers) + 7 * DAY)
    async with open_hall(tmp_path, tiers) as pages:
        assert "Let Elder join District" in read_part(await pages.page(home.people[1]), "turns")
        page = await pages.page(home.people[1], f"/question/{format_operation_id(ballot)}")
        assert "Elder gets a vote in District" in read_part(page)


async def test_the_card_about_joining_has_the_reason_and_the_code(tmp_path):
    tiers = build_tower(2)
    home, district = tiers
    coast = found_federation(name="Coast")
    world = district.world
    body = {"effect": {"kind": "join", "parent": coast.id}, "reason": 0}
    motion = world.say(district.people[0], "motion.move", body, texts=("For the river.",))
    for who in district.people[1:]:
        world.assent(who, motion)
    (joining,) = world.epoch().effects
    end = set_clocks(tiers) + 7 * DAY
    mandate = district.decide(build_mandate(world, coast.world, home.people[0], device=9, until=end + DAY))
    for entry in (joining, mandate):
        district.ask(entry["subject"], deadline=end)
    async with open_hall(tmp_path, [*tiers, coast]) as pages:
        card = read_part(await pages.page(home.people[1]), "turns")
    assert re.search("asks to join Coast.*For the river.*Code of.*counts for both questions", card), card


async def test_a_delegate_starts_a_third_tier(tmp_path):
    home, district = build_tower(2, "Lea", "Max")
    valley = found_valley()
    valley.clock = home.world.clock
    district.enact({"kind": "join", "parent": valley.council.id})
    district.enact(build_mandate(district.world, valley, LEA, device=6, until=valley.clock + 100 * DAY))
    valley.clock = set_clocks([home, district])
    dock = build_commune(valley, "Dock")
    for child in (district.world, dock):
        submit_application(valley, LEA, child)
    async with open_valley(tmp_path, valley, district.world, dock) as pages:
        await pages.node.service.submit([wire(one) for one in home.world.said])
        page = await pages.page(LEA, "/communes")
        assert "You stay only as District’s delegate." in page
        (form,) = list_forms(page, "startFederation")
        _, plan = await pages.press(LEA, "/start/plan", json.loads(form["shown"])["communes"])
        known = len(valley.said)
        for data in plan["effects"]:
            effect = decode(bytes.fromhex(data), 1 << 16)
            valley.move(LEA, effect, [effect["application"]])
        leave(valley, LEA)
        status, reply = await pages.press(LEA, "/start", encode([one.encode() for one in valley.said[known:]]))
        assert status == 200, reply
        await settled(pages.node, lambda: len(pages.node.service.councils[valley.council.id].head.seats) == 2)
        assert "We now decide in Valley too." in await pages.page(LEA, f"/{form['then']}")


async def test_links_lead_up_and_down(tmp_path):
    tiers = build_tower(2)
    home, district = tiers
    delegate = home.people[0]
    id = format_operation_id(district.id)
    async with open_hall(tmp_path, tiers) as pages:
        assert f'{id}">Go to District<' in await pages.page(delegate)
        above = await pages.page(delegate, f"{get_path(district)}/us")
        assert f'{format_operation_id(home.id)}">Go to Mill Lane<' in above
        assert "Decide with other communes" in above
        assert "Give someone a role" in await pages.page(delegate, f"{get_path(district)}/us?show=roles")
        assert f'up={id}">Propose to District<' in await pages.page(home.people[1], f"/federation/{id}")
        editor = await pages.page(home.people[1], f"/new?what=proposal&up={id}")
        assert "Propose to District" in editor
        assert "Propose and agree" not in read_part(editor)
