"""Tests: when nodes connect to a peer whose process ends while it has nothing to do."""

import math
from pathlib import Path

import pytest

from folkmoot.engine.p2p.resting_peers import RestingPeers
from folkmoot.runtime.demo.village import free_ports
from folkmoot.support.peer_addresses import name_hosts
from folkmoot.testing import node_at
from folkmoot.views.messages.tellers.tellers import describe_unreachable_tellers
from folkmoot.views.queries.councils import build_council_for_node
from folkmoot.views.queries.tellers.teller_silence import (
    SILENCE_MS,
    find_silence_start,
    get_last_seen,
    wait_for_tellers,
)
from folkmoot.web.components.tellers.counting_status import get_counting_status
from tests.network.councils import keys_of, submit
from tests.support.councils.small_councils import Person, Teller, World, wire
from tests.support.pages.page_client import open_pages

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


async def test_only_a_failed_attempt_makes_a_teller_unreachable_and_a_restart_keeps_it(tmp_path: Path) -> None:
    world, (port,) = World(tellers=(Teller("room"),)), free_ports(1)
    peer, id = world.teller.node, world.council.id
    async with node_at(tmp_path, keys=keys_of(ADA)) as node:
        network = node.peer_connections
        network.resting.note_resting(peer)
        await submit(node, [wire(one) for one in world.said])
        network.resting.note_equal(id, peer)
        network.resting.note_host(BEN.node, "valley.example")
        network.resting.save()
        node.store.save_peer_seen(peer, world.clock, f"/ip4/127.0.0.1/tcp/{port}")

    world.clock += 3_600_000
    async with open_pages(tmp_path, world, keys=keys_of(ADA), is_empty=True) as pages:
        local, council = pages.hall.local, pages.node.service.councils[id]
        assert local.network.list_hosts(BEN.node) == {"valley.example"}
        assert get_last_seen(local, council) == {peer: None}
        assert not local.network.list_awaited_peers(), "within a day, only a check wakes it"
        assert not get_counting_status(local, council).lacks_tellers
        assert describe_unreachable_tellers(build_council_for_node(local, council)) is None

        world.clock += SILENCE_MS
        assert find_silence_start(local, council) is None
        assert local.network.list_awaited_peers() == {peer}
        await wait_for_tellers(local, council)
        assert get_counting_status(local, council).lacks_tellers
        assert "cannot be reached" in describe_unreachable_tellers(build_council_for_node(local, council))
        assert not local.network._keeper.contacts.begin_checks([peer], 0), "it was tried within a minute"

    async with open_pages(tmp_path, world, keys=keys_of(ADA), is_empty=True) as pages:
        resting = RestingPeers(pages.node.service)
        assert find_silence_start(pages.hall.local, council) == world.clock - SILENCE_MS - 3_600_000
        assert resting.compute_pause(peer) <= 0, "it is tried again without news"


@pytest.mark.parametrize(
    ("address", "rests", "hosts"),
    [
        ("/dns/mill.Valley.example", True, {"valley.example"}),
        ("/dns/mill.valley.example", False, {"mill.valley.example"}),
        ("/dns/valley.example", True, {"valley.example"}),
        ("/ip4/93.184.216.34", True, {"93.184.216.34"}),
        ("/ip4/192.168.1.2", False, set()),
        ("nonsense", True, set()),
    ],
)
async def test_only_a_hosted_council_is_named_after_its_server(address: str, rests: bool, hosts: set[str]) -> None:
    assert name_hosts([f"{address}/tcp/443"], rests=rests) == hosts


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
