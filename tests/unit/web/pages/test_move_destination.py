"""Tests that one member cannot change where the others send a hosted council or a group."""

import re
from contextlib import asynccontextmanager
from urllib.parse import unquote

import pytest

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice
from folkmoot.views.queries.group_moves import find_planned_move, get_groups_status
from folkmoot.web.council_move import HomeComputer, MovingCouncil, format_move_text, parse_move_text
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Teller, World, public_key, seed, small_charter, wire
from tests.support.pages.page_client import open_pages
from tests.unit.features.test_groups import ADA, BEN, CYD, found_group

pytestmark = pytest.mark.trio


@asynccontextmanager
async def open_room(tmp_path, invitation="allowed"):
    """Open the pages of a hosted council of three."""
    world = World(ADA, small_charter(rules=[NEWEST_RULES]), named=True)
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    async with open_pages(tmp_path, world) as pages:
        pages.hall.room = HostedRoom("https://mill.valley.test", HostNotice("Valley"), move=invitation)
        yield pages


def prove_node(world, owner, node_seed):
    return sign(node_seed, NODE_DOMAIN, node_message(membership(world, owner), public_key(node_seed)))


async def choose(pages, who, owner=None, node_seed=None):
    """Choose the computer of `owner` for the move, with a teller's key that `who` has. Return the status."""
    owner = owner or who
    node_seed = node_seed or owner.node_seed
    proof = prove_node(pages.world, owner, node_seed)
    home = HomeComputer(public_key(node_seed).hex(), proof.hex(), [], Teller(who.name).key.hex(), "00" * 64)
    return (await pages.press(who, "/move/computer", {"text": format_move_text(home)}))[0]


async def test_a_group_goes_only_to_the_computer_that_its_card_named(tmp_path):
    asked = []

    async def follow(node, group, member):
        asked.append(node)
        return bytes(64), []

    async with open_room(tmp_path) as pages:
        pages.hall.ask_to_follow = follow
        path = f"//c/{await found_group(pages)}/groups/along"
        assert await choose(pages, BEN) == 200
        card = await pages.page(ADA)
        shown = "".join(re.findall(r'data-act="takeGroupAlong"[^>]* data-shown="(\w+)"', card))
        assert (await pages.press(ADA, f"{path}?shown={shown}", {}))[0] == 200
        assert await choose(pages, CYD) == 200
        status, reply = await pages.press(ADA, f"{path}?shown={shown}", {})
        assert (status, reply.get("rule"), asked) == (400, "tellers-changed", [BEN.node])


async def test_no_one_puts_their_own_teller_key_on_anothers_computer(tmp_path):
    async with open_room(tmp_path) as pages:
        assert await choose(pages, BEN) == 200
        assert await choose(pages, CYD, owner=BEN) == 403


async def test_groups_are_not_told_of_a_move_that_the_host_has_not_allowed(tmp_path):
    async with open_room(tmp_path, invitation="") as pages:
        assert await choose(pages, CYD) == 403
        assert find_planned_move(pages.node.service) is None


async def test_the_groups_week_begins_when_they_are_asked(tmp_path):
    async with open_room(tmp_path) as pages:
        world = pages.world
        await found_group(pages)
        laptop = seed("node", "laptop")
        assert await choose(pages, CYD, node_seed=laptop) == 200
        world.clock += 8 * DAY_MS
        assert find_planned_move(pages.node.service) is None
        asked = world.clock
        listing = {"node": public_key(laptop), "possession": prove_node(world, CYD, laptop), "addresses": []}
        world.say(CYD, "node.enrol", listing)
        world.epoch(world.clock)
        await pages.node.service.submit([wire(one) for one in world.said])
        assert find_planned_move(pages.node.service).until >= asked + 7 * DAY_MS
        assert get_groups_status(pages.hall.local).until is not None


async def test_no_link_offers_its_reader_a_computer_that_someone_else_has_asked(tmp_path):
    async with open_room(tmp_path) as pages:
        proof = prove_node(pages.world, ADA, CYD.node_seed)
        keys = format_move_text(HomeComputer(CYD.node.hex(), proof.hex(), [], Teller("Cyd").key.hex(), "00" * 64))

        async def list_offers_to_ada(who):
            """Open, as Ada, the address with which a computer answers the request of `who`."""
            (text,) = re.findall(r'bring\?council=([^"]+)', await pages.page(who, "/move"))
            address = parse_move_text(unquote(text), MovingCouncil).page
            page = await pages.page(ADA, f"{address[address.index('/move') :]}?computer={keys}")
            return re.findall(r'data-act="keepHome" data-computer="([^"]+)', page)

        assert 'data-act="keepHome"' not in await pages.page(ADA, f"/move?computer={keys}")
        assert await list_offers_to_ada(CYD) == []
        (offer,) = await list_offers_to_ada(ADA)
        status, reply = await pages.press(ADA, "/move/computer", {"text": offer})
        assert (status, reply["node"]) == (200, CYD.node.hex())


async def test_a_member_proposes_only_the_computer_that_her_page_named(tmp_path, monkeypatch):
    async with open_room(tmp_path) as pages:
        monkeypatch.setattr(type(pages.hall.local.network), "has_copy", lambda *_: True, raising=False)
        assert await choose(pages, BEN) == 200
        (path,) = re.findall(r'data-act="letCount" data-from="([^"]+)', await pages.page(ADA, "/move"))
        assert (await pages.press(ADA, f"/{path}", {}))[1]["node"] == BEN.node.hex()
        assert await choose(pages, CYD) == 200
        status, reply = await pages.press(ADA, f"/{path}", {})
        assert (status, reply.get("rule")) == (400, "tellers-changed")
