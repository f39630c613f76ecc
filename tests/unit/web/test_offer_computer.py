"""Tests: members offer their own computers to count, and four of them are proposed together."""

from functools import partial
from pathlib import Path

import pytest

from folkmoot.engine.federation.teller_offers import TellerOfferExchange, list_member_offers, sign_offer
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.serialization.seat_application import pack_offer
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.small_councils import Person, Teller, World, seed
from tests.support.federations.federations import found_test_commune
from tests.support.federations.seat_applicants import create_service, fail_to_send
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]

LAPTOPS = [Teller(f"laptop {number}") for number in range(3)]


def found_with_laptops(*owners: int) -> tuple[World, list[Person]]:
    """Found a council of four, in which the people with these indices list one of `LAPTOPS` each."""
    world, people = found_test_commune("mill", "Ada", "Ben", "Cyd", "Dan")
    for index, laptop in zip(owners, LAPTOPS, strict=False):
        owner = people[index]
        (membership,) = (id for id, member in world.council.head.members.items() if member.person == owner.key)
        possession = sign(seed("node", laptop.name), NODE_DOMAIN, node_message(membership, laptop.node))
        world.say(owner, "node.enrol", {"node": laptop.node, "possession": possession, "addresses": []})
    world.epoch()
    return world, people


def get_keys(computer: Teller) -> NodeKeys:
    return NodeKeys(seed("node", computer.name), computer.seed)


def open_exchange(service, computer: Teller, send=fail_to_send) -> TellerOfferExchange:
    return TellerOfferExchange(service, send, lambda _: None, partial(sign_offer, computer.seed, computer.node, []))


async def test_only_the_owner_offers_a_computer_and_the_teller_hears_of_it(tmp_path: Path) -> None:
    world, (ada, ben, *_) = found_with_laptops(1)
    laptop, hall = LAPTOPS[0], await create_service(tmp_path / "hall.db", world.teller, world)

    async def send(peer: bytes, council: bytes, data: bytes) -> bool | Refusal:
        return open_exchange(hall, world.teller).receive(world.council, data, laptop.node) or True

    async with open_pages(tmp_path, world, keys=get_keys(laptop)) as pages:
        assert "Offer this computer" not in await pages.page(ada, "/computers")
        assert ["no server has seen" in await pages.page(who, "/me?show=words") for who in (ada, ben)] == [False, True]
        page = await pages.page(ben, "/computers")
        assert ("Let only this computer count" in page, "server for counting" in page) == (True, False)
        assert "The communes are then asked" not in page
        exchange = open_exchange(pages.node.service, laptop, send)
        for button, answer in (("Offer this computer", True), ("Take the offer back", False)):
            assert button in await pages.page(ben, "/computers")
            await pages.post(ben, "/stays-on", {"stays_on": answer})
            await exchange.send_own(world.council, {world.teller.node})
            assert [offer.key for offer in list_member_offers(hall, world.council)] == [laptop.key] * answer


async def test_a_delegate_is_told_that_the_communes_have_to_approve_her_server(tmp_path, monkeypatch) -> None:
    valley = Valley(3)
    commune = valley.communes[0]
    async with open_pages(tmp_path, valley.world, keys=get_keys(commune.teller)) as pages:
        tellers = {teller.node for teller in valley.council.head.tellers}
        monkeypatch.setattr(pages.node.peer_connections, "list_connected_peers", lambda: tellers)
        page = await pages.page(commune.founder, "/computers", device=DELEGATE)
    assert "The communes are then asked" in page[page.index('id="ours"') : page.index("Use it for counting")]


@pytest.mark.parametrize(
    ("owners", "awake", "is_proposed"),
    [((1, 2, 3), 3, True), ((1, 2, 3), 2, False), ((1, 2, 2), 3, False), ((1, 2), 3, False)],
    ids=["three members", "one sleeps", "two of one member", "a stranger's"],
)
async def test_four_tellers_need_reachable_computers_of_different_members(
    tmp_path, monkeypatch, owners, awake, is_proposed
) -> None:
    world, people = found_with_laptops(*owners)
    async with open_pages(tmp_path, world, keys=get_keys(world.teller)) as pages:
        peers = {laptop.node for laptop in LAPTOPS[:awake]}
        monkeypatch.setattr(pages.node.peer_connections, "list_connected_peers", lambda: peers)
        for laptop in LAPTOPS:
            data = pack_offer(world.council.id, sign_offer(laptop.seed, laptop.node, [], world.council.id))
            open_exchange(pages.node.service, world.teller).receive(world.council, data, laptop.node)
        page = await pages.page(people[0], "/computers")
        assert ("Propose this change" in page, "Offers to help count" in page) == (is_proposed, not is_proposed)
