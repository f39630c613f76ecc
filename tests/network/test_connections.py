"""Tests: which nodes connect to each other, and which do not."""

import errno
import os
from typing import Any

import pytest
import trio
import trio.testing

from folkmoot.engine.transport import (
    Connected,
    DialTarget,
    Disconnected,
    NotConnected,
    PeerRejected,
    ProtocolUnsupported,
    Unreachable,
    WrongPeer,
)
from folkmoot.engine.transport.listeners import describe_error
from folkmoot.runtime.demo.village import free_ports
from folkmoot.support.peer_addresses import parse_address, peer_id_text
from folkmoot_protocol.errors import Malformed
from tests.support.harness.clocks import use_clock

from .libp2p_hosts import (
    ECHO,
    INTRUDER,
    connect_intruder,
    echo,
    host_settings,
    open_tcp,
    request_echo,
    run_host_pair,
    run_hosts,
    send_on_stream,
    wait_for_peer_event,
)

pytestmark = pytest.mark.trio


async def test_dialled_peer_proves_its_key_and_answers() -> None:
    async with run_host_pair() as (server, client):
        assert client.list_connected_peers() == {server.peer}
        assert server.list_connected_peers() == {client.peer}
        assert await request_echo(client, server.peer, b"good evening") == b"good evening"


async def test_both_peers_can_open_streams_over_one_connection() -> None:
    async with run_host_pair() as (server, client):
        client.handle(ECHO, echo)
        assert (
            await request_echo(server, client.peer, b"from the one who was dialled") == b"from the one who was dialled"
        )


async def test_dial_fails_if_the_peer_has_another_key_than_the_address() -> None:
    async with run_hosts(host_settings(1), host_settings(2)) as (server, client):
        wrong = server.addresses[0].replace(peer_id_text(server.peer), peer_id_text(bytes(range(32))))
        with pytest.raises(WrongPeer, match="the node there is not 12D3Koo"):
            await client.dial(wrong)
        assert client.list_connected_peers() == set()


async def test_peer_can_be_dialled_again_right_after_a_failed_dial() -> None:
    """Unpatched libp2p blocks such a peer for a minute, and forever blocks an address that once had another key."""
    async with run_hosts(host_settings(1), host_settings(2), host_settings(3)) as (server, client, other):
        wrong_key = server.addresses[0].replace(peer_id_text(server.peer), peer_id_text(other.peer))
        with pytest.raises(WrongPeer):
            await client.dial(wrong_key)
        (port,) = free_ports(1)
        closed_port = f"/ip4/127.0.0.1/tcp/{port}/p2p/{peer_id_text(other.peer)}"
        with pytest.raises(Unreachable, match="no program is listening there"):
            await client.dial(closed_port)
        assert await client.dial(other.addresses[0]) == other.peer


async def test_dialling_an_invalid_address_is_refused() -> None:
    async with run_hosts(host_settings(1)) as (host,):
        with pytest.raises(Unreachable, match="own address"):
            await host.dial(host.addresses[0])
        with pytest.raises(Unreachable, match="has no PeerId"):
            await host.dial("/ip4/127.0.0.1/tcp/1")
        with pytest.raises(Malformed, match="is not a node's address"):
            await host.dial("127.0.0.1:4001")


async def test_reason_for_a_failed_dial_does_not_repeat_the_address() -> None:
    """The error is the one that trio raises when a router reports that a host is unreachable."""
    error = OSError(errno.EHOSTUNREACH, "Error connecting to ('192.0.2.1', 4747): No route to host")
    assert describe_error(error) == os.strerror(errno.EHOSTUNREACH).lower()


async def test_host_name_can_replace_an_ip_address() -> None:
    async with run_hosts(host_settings(1), host_settings(2)) as (server, client):
        address = server.addresses[0].replace("/ip4/127.0.0.1/", "/dns4/localhost/")
        assert await client.dial(address) == server.peer


async def test_dial_to_a_silent_server_times_out() -> None:
    async with run_hosts(host_settings(1)) as (host,):
        listeners = await trio.open_tcp_listeners(0, host="127.0.0.1")
        async with listeners[0]:
            port = listeners[0].socket.getsockname()[1]
            with pytest.raises(Unreachable, match="no answer within"):
                await host.dial(f"/ip4/127.0.0.1/tcp/{port}/p2p/{peer_id_text(bytes(32))}", timeout=0.05)


async def test_dial_to_a_server_that_is_not_a_node_fails() -> None:
    async def answer_http(stream: trio.SocketStream) -> None:
        await stream.send_all(b"HTTP/1.1 400 Bad Request\r\n\r\n")

    async with run_hosts(host_settings(1)) as (host,), trio.open_nursery() as nursery:
        listeners = await trio.open_tcp_listeners(0, host="127.0.0.1")
        nursery.start_soon(trio.serve_listeners, answer_http, listeners)
        port = listeners[0].socket.getsockname()[1]
        with pytest.raises(Unreachable, match="does not answer like a node"):
            await host.dial(f"/ip4/127.0.0.1/tcp/{port}/p2p/{peer_id_text(bytes(32))}")
        nursery.cancel_scope.cancel()


async def test_dialling_a_connected_peer_changes_nothing() -> None:
    async with run_host_pair() as (server, client):
        events = server.events()
        assert isinstance(await anext(events), Connected)
        async with trio.open_nursery() as nursery:
            for _ in range(5):
                nursery.start_soon(client.dial, server.addresses[0])
        await client.disconnect(server.peer)
        assert await anext(events) == Disconnected(client.peer)


async def test_many_dials_at_once_make_one_connection() -> None:
    async with run_hosts(host_settings(1), host_settings(2)) as (server, client):
        async with trio.open_nursery() as nursery:
            for _ in range(10):
                nursery.start_soon(client.dial, server.addresses[0])
        assert client.list_connected_peers() == {server.peer}
        await client.disconnect(server.peer)
        assert client.list_connected_peers() == set()


async def test_events_report_connections_and_disconnections() -> None:
    async with run_hosts(host_settings(1), host_settings(2)) as (server, client):
        events = server.events()
        await client.dial(server.addresses[0])
        first = await anext(events)
        assert isinstance(first, Connected)
        assert first.peer == client.peer
        assert first.address.startswith("/ip4/127.0.0.1/tcp/")
        assert await anext(server.events()) == first, "who listens later is told who is there"
        await client.disconnect(server.peer)
        assert await anext(events) == Disconnected(client.peer)
        assert server.list_connected_peers() == set()


async def test_opening_a_stream_without_a_connection_fails() -> None:
    async with run_hosts(host_settings(1), host_settings(2)) as (server, client):
        with pytest.raises(NotConnected):
            await client.open(server.peer, ECHO)


async def test_unsupported_protocol_is_reported() -> None:
    async with run_host_pair() as (server, client):
        with pytest.raises(ProtocolUnsupported, match="does not speak /test/other/1"):
            await client.open(server.peer, "/test/other/1")
        server.stop_handling(ECHO)
        with pytest.raises(ProtocolUnsupported):
            await client.open(server.peer, ECHO)


async def test_connection_slots_are_limited_and_freed() -> None:
    """Unpatched libp2p never frees the slot of an incoming connection, so it accepts no more after 300."""
    async with run_hosts(host_settings(1, max_connections=2), *(host_settings(n) for n in range(2, 6))) as (
        server,
        *clients,
    ):
        server.handle(ECHO, echo)
        for _ in range(3):
            for client in clients:
                events = server.events()
                assert await client.dial(server.addresses[0]) == server.peer
                await wait_for_peer_event(events, Connected, client.peer)
                assert await request_echo(client, server.peer)
                await client.disconnect(server.peer)
                await wait_for_peer_event(events, Disconnected, client.peer)
        first, second, third, _ = clients
        await first.dial(server.addresses[0])
        await second.dial(server.addresses[0])
        with pytest.raises(Unreachable, match="refused the connection"):
            await third.dial(server.addresses[0])
        assert server.list_connected_peers() == {first.peer, second.peer}


async def test_connections_per_address_are_limited() -> None:
    async with run_hosts(host_settings(1, max_connections_per_address=1), host_settings(2), host_settings(3)) as (
        server,
        one,
        two,
    ):
        await one.dial(server.addresses[0])
        await wait_for_peer_event(server.events(), Connected, one.peer)
        with pytest.raises(Unreachable):
            await two.dial(server.addresses[0])
        assert server.list_connected_peers() == {one.peer}


async def test_connections_per_peer_are_limited_and_the_newest_stays() -> None:
    async with run_hosts(host_settings(1, max_connections_per_peer=1)) as (server,), connect_intruder(server) as old:
        assert await (await send_on_stream(old, ECHO)).read(100), "the first connection works"
        async with connect_intruder(server) as new:
            await old.event_closed.wait()
            assert await (await send_on_stream(new, ECHO)).read(100), "the second one stays"
            assert server.list_connected_peers() == {INTRUDER}


async def test_trial_dial_proves_the_key_and_displaces_no_connection() -> None:
    async with run_hosts(host_settings(1, max_connections_per_peer=1), host_settings(2)) as (server, client):
        server.handle(ECHO, echo)
        await client.dial(server.addresses[0])
        target, arrived = DialTarget(parse_address(server.addresses[0]), False), trio.Event()
        async with await client.open(server.peer, ECHO) as stream:
            server.watch_arrivals(lambda *_: arrived.set())
            assert (await client.try_address(server.peer, target, 60)).is_proved
            await arrived.wait()
            await stream.send(b"still here")
            assert await stream.receive(100) == b"still here"
        assert not (await client.try_address(INTRUDER, target, 60)).is_proved


async def test_silent_connections_do_not_keep_an_honest_peer_out() -> None:
    async with run_hosts(host_settings(1, max_handshakes=8), host_settings(2)) as (server, client):
        server.handle(ECHO, echo)
        silent = [await open_tcp(server) for _ in range(50)]
        await client.dial(server.addresses[0])
        assert await request_echo(client, server.peer)
        for stream in silent[:42]:  # only the last eight may still be waiting
            while await stream.receive_some():
                pass
        for stream in silent:
            await stream.aclose()


async def test_unfinished_handshake_times_out() -> None:
    async with run_hosts(host_settings(1, handshake_timeout=0.05)) as (server,):
        stream = await open_tcp(server)
        async with stream:
            while await stream.receive_some():
                pass  # its half of the negotiation, then the end of the stream


async def test_banned_peer_is_disconnected_and_refused() -> None:
    async with run_host_pair() as (server, client):
        events = client.events()
        server.block(client.peer, 3600)
        await wait_for_peer_event(events, Disconnected, server.peer)
        assert server.is_blocked(client.peer)
        with pytest.raises(PeerRejected, match="broke the rules"):
            await server.dial(client.addresses[0])
        with pytest.raises(Unreachable, match="refused the connection"):
            await client.dial(server.addresses[0])
        assert server.list_connected_peers() == set()
        server.block(client.peer, 0)
        assert await client.dial(server.addresses[0]) == server.peer


async def test_peer_refused_during_the_handshake_is_disconnected(monkeypatch: pytest.MonkeyPatch) -> None:
    async with run_hosts(host_settings(1), host_settings(2)) as (server, client):
        register = server._connections._register

        async def register_then_block(*connection: Any) -> Any:
            registered = await register(*connection)
            server.block(client.peer, 3600)
            await trio.testing.wait_all_tasks_blocked()  # the code that disconnects the peer finds no connection
            return registered

        monkeypatch.setattr(server._connections, "_register", register_then_block)
        events = client.events()
        await client.dial(server.addresses[0])
        await wait_for_peer_event(events, Disconnected, server.peer)


async def test_ban_is_not_extended_by_a_sleeping_computer() -> None:
    with use_clock() as clock:
        async with run_host_pair() as (server, client):
            events = client.events()
            server.block(client.peer, 3600)
            await wait_for_peer_event(events, Disconnected, server.peer)
            clock.reach(clock.wall() // 1_000_000 + 3_600_001)  # trio's clock does not advance
            assert await server.dial(client.addresses[0]) == client.peer


async def test_banned_peer_gets_the_reason() -> None:
    async with run_host_pair() as (server, client):

        async def refuse(stream: object) -> None:
            assert stream
            server.block(client.peer, 60)
            await stream.send(b"too many frames")  # type: ignore[attr-defined]  # a stream

        server.handle("/test/refuse/1", refuse)
        async with await client.open(server.peer, "/test/refuse/1") as stream:
            assert await stream.receive(100) == b"too many frames"
            await stream.finish()
