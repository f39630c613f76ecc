"""Nodes ask the computers that are proposed or appointed as tellers for their keys."""

import pytest
import trio

from node.engine.p2p.peer_routes import strip_peer_id
from node.engine.p2p.teller_keys import TELLER_KEY_PROTOCOL
from node.testing import address, settled
from protocol.council.operations.kinds import TellerKeys, TellersChange, teller_message
from protocol.keys import TELLER_DOMAIN, sign
from protocol.log.operation import Content
from tests.network.councils import GUARD, HALL, all_envelopes, connect_pairs, run_node_of, submit
from tests.support.councils.small_councils import Teller
from tests.support.pages.signing_scenes import BEN, CLEO, DAY, Commune

pytestmark = [pytest.mark.slow, pytest.mark.trio]
DESK = Teller("desk")
CHEAT = Teller("Cleo's key")


def build_false_change(world, desk):
    """Return the change that appoints the running node `desk` with Cleo's key."""
    proof = sign(CHEAT.seed, TELLER_DOMAIN, teller_message(world.council.id, CHEAT.key, DESK.node))
    teller = TellerKeys(CHEAT.key, DESK.node, proof, [strip_peer_id(address(desk))])
    return TellersChange("1", [teller], world.council.head.tellers_digest())


def propose(world, change, way):
    if way == "motion":
        world.move(CLEO, change.data())
    elif way == "ballot":
        body = {"title": 0, "question": {"rule": "majority-simple/1"}, "deadline": world.clock + 7 * DAY}
        body |= {"effect": change.data(), "epoch": world.council.head.digest}
        world.say(CLEO, "ballot.open", body, texts=("Another computer?",))
    else:
        for record in (b"no record", world.council.compose_replacement(change).data):
            parts = (Content(b"", record),)
            world.insert(world.draft(CLEO.device_seed(), "replacement.offer", {"record": 0}, contents=parts))


async def wait_for_key(node, teller):
    with trio.fail_after(GUARD):
        await settled(node, lambda: node.service.teller_keys.find(teller.node) is not None)
    assert node.service.teller_keys.find(teller.node) == teller.key


@pytest.mark.parametrize("way", ["motion", "ballot", "signatures"])
async def test_a_proposed_stranger_is_asked_and_gains_nothing_by_it(tmp_path, way):
    world = Commune()
    async with run_node_of(tmp_path, DESK) as desk, run_node_of(tmp_path, HALL, clock=lambda: world.clock) as hall:
        await submit(hall, all_envelopes(world))
        propose(world, build_false_change(world, desk), way)
        await submit(hall, all_envelopes(world))
        await wait_for_key(hall, DESK)
        assert not hall.service.may_read(hall.service.get_council(world.council.id), DESK.node)
        assert not hall.service.seat_applications.offers
        assert DESK.node not in {peer.node for peer in hall.service.peers()}
        assert not hall.service.faults.counts["peers"]


async def test_an_appointed_teller_is_asked_when_it_connects_and_the_answer_outlasts_a_restart(tmp_path):
    async with run_node_of(tmp_path, BEN) as ben:
        await submit(ben, all_envelopes(Commune()))
        async with run_node_of(tmp_path, HALL) as hall:
            await connect_pairs((hall, ben))
            await wait_for_key(ben, HALL)
    async with run_node_of(tmp_path, BEN) as ben:
        assert ben.service.teller_keys.find(HALL.node) == HALL.key


async def test_a_private_address_in_a_draft_is_dialled_only_if_the_administrator_typed_it(tmp_path):
    async with run_node_of(tmp_path, DESK) as desk, run_node_of(tmp_path, HALL) as hall:
        tellers = build_false_change(Commune(), desk).tellers
        await hall.service.teller_keys.ask(tellers)
        assert hall.service.teller_keys.find(DESK.node) is None
        assert not desk.host.list_connected_peers()
        await hall.service.teller_keys.ask(tellers, is_typed=True)
        assert hall.service.teller_keys.find(DESK.node) == DESK.key


async def test_another_node_at_the_proposed_address_cannot_answer(tmp_path):
    async with run_node_of(tmp_path, CHEAT) as cheat, run_node_of(tmp_path, HALL) as hall:
        await hall.service.teller_keys.ask(build_false_change(Commune(), cheat).tellers, is_typed=True)
        assert hall.service.teller_keys.find(DESK.node) is None


@pytest.mark.parametrize("answer", [None, bytes(31), bytes(33)], ids=["older release", "short", "long"])
async def test_a_node_without_a_valid_answer_stays_unconfirmed(tmp_path, answer):
    async with run_node_of(tmp_path, DESK) as desk, run_node_of(tmp_path, HALL) as hall:
        desk.host.stop_handling(TELLER_KEY_PROTOCOL)
        if answer is not None:
            desk.host.handle(TELLER_KEY_PROTOCOL, lambda stream: stream.send(answer))
        await hall.service.teller_keys.ask(build_false_change(Commune(), desk).tellers, is_typed=True)
        assert hall.service.teller_keys.find(DESK.node) is None
        assert not hall.host.is_blocked(DESK.node)
        assert not hall.service.faults.counts["peers"]
