"""Tests: when nodes connect to a peer whose process ends while it has nothing to do."""

import math
from pathlib import Path

import pytest

from node.p2p.resting_peers import RestingPeers
from node.testing import node_at
from tests.network.councils import keys_of, submit
from tests.support.councils.small_councils import Person, Teller, World, wire

pytestmark = pytest.mark.trio
ADA, BEN = Person("Ada"), Person("Ben")


async def test_a_resting_peer_is_woken_only_for_something_new(tmp_path: Path) -> None:
    world = World(tellers=(Teller("room"),))
    peer = world.teller.node
    async with node_at(tmp_path / "ada", keys=keys_of(ADA)) as node:
        await submit(node, [wire(one) for one in world.said])
        peers = RestingPeers(node.service)
        assert peers.compute_pause(peer) == 0, "most peers do not rest"
        peers.note_resting(peer)
        assert peers.compute_pause(peer) < 0, "it is unknown what the peer has"
        peers.note_equal(world.council.id, peer)
        peers.note_end(peer)
        assert peers.compute_pause(peer) == math.inf

        submitted = len(world.said)
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("A boat?",))
        await submit(node, [wire(one) for one in world.said[submitted:]])
        assert peers.compute_pause(peer) <= 0, "it counts the votes, so it is woken at once"
        pauses = []
        for _ in range(14):  # it does not answer
            peers.note_end(peer)
            pauses.append(round(peers.compute_pause(peer)))
        assert pauses == [*(10 * 2**number for number in range(12)), 6 * 3600, 6 * 3600]

        peers.save()
        assert list(RestingPeers(node.service).list_unequal(peer)) == [world.council.id]
        peers.note_equal(world.council.id, peer)
        peers.save()
        assert RestingPeers(node.service).compute_pause(peer) == math.inf


async def test_resting_peer_that_is_not_a_teller_is_woken_after_a_delay(tmp_path: Path) -> None:
    world = World()
    world.admit(BEN, ADA)
    async with node_at(tmp_path / "hall", keys=keys_of(world.teller)) as node:
        await submit(node, [wire(one) for one in world.said])
        peers = RestingPeers(node.service)
        peers.note_resting(BEN.node)
        peers.note_equal(world.council.id, BEN.node)
        peers.note_end(BEN.node)
        submitted = len(world.said)
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("A boat?",))
        await submit(node, [wire(one) for one in world.said[submitted:]])
        assert 60 < peers.compute_pause(BEN.node) <= 120
