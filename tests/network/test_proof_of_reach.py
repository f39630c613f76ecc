"""Tests of the evidence that a node can be reached, with real hosts on loopback. `test_reachability` has routers."""

from functools import partial

import pytest
import trio

from folkmoot.engine.p2p.call_back import CALL_PROTOCOL, CallLimits, answer_call, request_call
from folkmoot.engine.p2p.reachability import PROOF_MS, Reachability
from folkmoot.engine.transport import Host
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.peer_addresses import parse_address

from .libp2p_hosts import host_settings, run_hosts

pytestmark = pytest.mark.trio


async def test_a_proof_ends_after_a_day_and_with_a_change_of_address() -> None:
    now = [1_800_000_000_000]
    async with run_hosts(*map(host_settings, (1, 2, 3))) as (node, gate, visitor), trio.open_nursery() as nursery:
        node.announce([("mill.example.org", 443)])
        reach = Reachability(node, lambda: now[0], lambda: {gate.peer}, None, FaultCounter())
        nursery.start_soon(reach.run)
        assert reach.report().state == "gate-lost"
        await node.dial(gate.addresses[0])
        assert reach.report().state == "untried"

        noted = trio.Semaphore(0)

        def note_arrival(peer: bytes, ip: str | None) -> None:
            reach._note_arrival(peer, ip)
            noted.release()

        node.watch_arrivals(note_arrival)

        async def arrive(visitor: Host, relay: bytes | None) -> None:
            """Connect a visitor to the node as if a gate, or the node `relay`, had passed the connection on."""
            (listener,) = await trio.open_tcp_listeners(0, host="127.0.0.1")
            async with listener:
                near = await trio.open_tcp_stream(*listener.socket.getsockname())
                nursery.start_soon(node._connections.accept, await listener.accept(), relay, None if relay else "token")
            await visitor.connect_through(near, node.peer, gate.peer)
            if relay is None:  # The dialler's handshake ends before the node's.
                await noted.acquire()

        known = {gate.peer, visitor.peer}
        node.reserve_places(known.__contains__)
        await arrive(visitor, gate.peer)
        assert reach.report().state == "untried"
        # The gate proves nothing with its own key or an unknown one. A stranger counts once it is admitted.
        known.remove(visitor.peer)
        await arrive(gate, None)
        await arrive(visitor, None)
        assert reach.report().state == "untried"
        known.add(visitor.peer)
        assert reach.report()[:3] == ("reachable", "gate", now[0])
        assert node.find_direct_ip(visitor.peer) is None
        now[0] += PROOF_MS
        assert reach.report().state == "untried"
        now[0] -= 1
        assert reach.report().state == "reachable"
        node.announce([("barn.example.org", 443)])
        assert reach.report()[:3] == ("untried", "gate", None)
        nursery.cancel_scope.cancel()


async def test_a_known_peer_on_this_computer_is_not_called() -> None:
    dialled = []

    async def refuse(host: str, port: int) -> trio.SocketStream:
        dialled.append((host, port))
        await trio.lowlevel.checkpoint()
        raise OSError

    async with run_hosts(host_settings(1, connect_public=refuse), host_settings(2)) as (node, asker):
        node.reserve_places(lambda _: True)
        node.handle(CALL_PROTOCOL, partial(answer_call, node, CallLimits()))
        await asker.dial(node.addresses[0])
        assert await request_call(asker, node.peer, parse_address(asker.addresses[0]).port) is None
    assert dialled == []
