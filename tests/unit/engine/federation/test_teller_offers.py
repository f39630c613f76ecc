"""Tests: a commune's computer offers to count for the parent once its owner says that it stays on."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation.seat_applications import SeatApplicationExchange, build_application, verify_application
from folkmoot.engine.federation.teller_offers import list_offers, set_stays_on, sign_offer
from folkmoot.engine.serialization.seat_application import pack_application, pack_offer, read_application, read_offer
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.errors import Refusal
from tests.support.councils.small_councils import Teller, World
from tests.support.federations.federations import (
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)
from tests.support.federations.seat_applicants import ABOVE, build_applicant, create_service, fail_to_send, submit_logs

pytestmark = pytest.mark.trio

STRANGER = Teller("stranger")


def build_offer(teller: Teller, parent: World, *addresses: str) -> TellerKeys:
    return sign_offer(teller.seed, teller.node, list(addresses), parent.council.id)


def list_keys(service: CouncilService, parent: World) -> list[bytes]:
    offers = list_offers(service, service.get_council(parent.council.id))
    return [offer.teller.key for offer in offers if offer.shares_with is None]


def receive(service: CouncilService, parent: World, data: bytes, sender: Teller) -> Refusal | None:
    exchange = SeatApplicationExchange(service, fail_to_send, set, trio.Event, 60)
    return exchange.receive_application(parent.council.id, data, sender.node)


@asynccontextmanager
async def run_exchange(exchange: SeatApplicationExchange) -> AsyncIterator[None]:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(exchange.run)
        await trio.testing.wait_all_tasks_blocked()
        yield
        nursery.cancel_scope.cancel()


@pytest.mark.parametrize("is_seated", [False, True])
async def test_the_offer_follows_the_owners_answer_and_survives_a_restart(tmp_path: Path, is_seated: bool) -> None:
    if is_seated:
        parent, (child, people) = found_parent(), found_test_commune("mill")
        seat_council(parent, child, people)
    else:
        parent, child, people = build_applicant()
        decide(child, people, build_mandate(child, parent, people[1]))
    below = await create_service(tmp_path / "below.db", child.teller, child, *[parent] * is_seated)
    above = await create_service(tmp_path / "above.db", ABOVE, parent)

    async def send(peer: bytes, council: bytes, data: bytes) -> bool | Refusal:
        return receive(above, parent, data, child.teller) or True

    sign = partial(sign_offer, child.teller.seed, child.teller.node, [])
    sender = SeatApplicationExchange(below, send, lambda: {ABOVE.node}, trio.Event, 3600, sign_offer=sign)
    async with run_exchange(sender):
        assert list_keys(above, parent) == []
        for answer in (True, False, True):
            set_stays_on(below, answer)
            await trio.testing.wait_all_tasks_blocked()
            assert list_keys(above, parent) == [child.teller.key] * answer
    above.seat_applications.offers.clear()
    async with run_exchange(SeatApplicationExchange(above, fail_to_send, set, trio.Event, 60)):
        assert list_keys(above, parent) == [child.teller.key]


async def test_a_file_offers_only_the_communes_own_teller(tmp_path: Path) -> None:
    parent, child, _ = build_applicant()
    service = await create_service(tmp_path / "node.db", ABOVE, parent, child)
    id, teller = parent.council.id, child.teller
    parts = build_application(service, service.get_council(child.council.id))

    def bring(offer: TellerKeys) -> list[bytes]:
        data = pack_application(parts, {id: offer})
        assert read_application(data) == parts
        service.seat_applications.add(id, verify_application(service, service.get_council(id), data))
        return list_keys(service, parent)

    assert bring(sign_offer(STRANGER.seed, teller.node, [], id)) == []
    assert bring(sign_offer(teller.seed, STRANGER.node, [], id)) == []
    assert bring(build_offer(teller, child)) == [], "it is signed for another council"
    assert bring(build_offer(teller, parent)) == [teller.key]
    assert receive(service, parent, pack_application(parts), teller) is None
    assert bring(build_offer(teller, parent)) == [], "an old file does not undo the node's own word"


@pytest.mark.parametrize("offers", [1, [], {"00": None}, {"00": {"key": "text"}}])
async def test_a_malformed_offer_counts_as_none(offers: object) -> None:
    assert read_offer(encode(decode(pack_offer(b"\0", None), 100) | {"offers": offers}), b"\0") is None


async def test_an_offer_ends_when_the_commune_changes_its_teller(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    seat = seat_council(parent, child, people)
    service = await create_service(tmp_path / "node.db", ABOVE, parent)
    data = pack_offer(parent.council.id, build_offer(child.teller, parent))
    refusal = receive(service, parent, data, STRANGER)
    assert refusal is not None
    assert refusal.rule == "offer-node"
    assert receive(service, parent, data, child.teller) is None
    assert list_keys(service, parent) == [child.teller.key]
    change = {"tellers": [STRANGER.keys(child.council.id)], "replaces": child.council.head.tellers_digest()}
    decide(child, people, {"kind": "tellers", "profile": "1", **change})
    deliver_epochs(parent, ABOVE.seed, seat, epochs_from(child, child.council.head.number))
    await submit_logs(service, parent)
    assert list_keys(service, parent) == []


@pytest.mark.parametrize(
    ("hosts", "expected"),
    [
        (["/dns/hall.example.org"] * 2, 1),
        (["/ip4/192.168.1.2"] * 2, 2),
        (["/dns/mill.gate.example.org", "/dns/barn.gate.example.org"], 2),
    ],
)
async def test_communes_on_one_host_supply_one_teller(tmp_path: Path, hosts: list[str], expected: int) -> None:
    parent, communes = found_parent(), [found_test_commune(name) for name in ("mill", "barn")]
    for child, people in communes:
        seat_council(parent, child, people)
    service = await create_service(tmp_path / "node.db", ABOVE, parent)
    for port, (host, (child, _)) in enumerate(zip(hosts, communes, strict=True), start=4001):
        offer = build_offer(child.teller, parent, f"{host}/tcp/{port}")
        receive(service, parent, pack_offer(parent.council.id, offer), child.teller)
    assert len(list_keys(service, parent)) == expected
    for child, _ in communes:
        (alone,) = list_offers(service, parent.council, {child.council.id})
        assert alone.shares_with is None
