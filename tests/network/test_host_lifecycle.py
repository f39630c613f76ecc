"""Tests: a libp2p host starts, announces its addresses, and leaves nothing behind when it ends."""

import gc
import logging
import struct
import threading
from contextlib import suppress

import pytest
import trio
import trio.testing
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.stream_muxer.yamux.yamux import FLAG_SYN, TYPE_PING, YAMUX_HEADER_FORMAT

from folkmoot.engine.transport import Connected, ListenFailed, Stream, open_host
from folkmoot.engine.transport.swarm import Libp2pNetwork
from folkmoot.engine.transport.yamux import Muxer, YamuxTimeouts
from folkmoot.support.peer_addresses import parse_address
from folkmoot_protocol.errors import Malformed

from .libp2p_hosts import (
    ECHO,
    LIMIT,
    echo,
    host_settings,
    open_files,
    open_tcp,
    request_echo,
    run_host_pair,
    run_hosts,
    wait_for_peer_event,
)

pytestmark = pytest.mark.trio


async def test_closed_hosts_leave_no_files_tasks_or_threads() -> None:
    async with run_host_pair(gossip=True):
        pass  # the first run creates what exists only once per process
    gc.collect()
    files, tasks = open_files(), trio.lowlevel.current_statistics().tasks_living
    threads = set(threading.enumerate())
    async with run_host_pair(gossip=True) as (server, client):
        assert await request_echo(client, server.peer)
        stream = await client.open(server.peer, ECHO)  # this stream is never closed
        await stream.send(b"x")
        await client.subscribe("topic", _accept_all)
        half_open = await open_tcp(server)
        assert open_files() > files
    await half_open.aclose()
    gc.collect()
    assert open_files() == files
    assert trio.lowlevel.current_statistics().tasks_living == tasks
    # An idle worker thread from an earlier test can end at any time.
    assert set(threading.enumerate()) <= threads


async def test_host_ends_quietly_under_load(caplog: pytest.LogCaptureFixture) -> None:
    """The unpatched libp2p library ends with "Nursery is closed to new arrivals", raised from any running task."""
    busy = trio.Event()

    async def flood(stream: Stream) -> None:
        busy.set()
        while True:
            await stream.send(bytes(10_000))

    for _ in range(3):
        async with run_host_pair(gossip=True) as (server, client), trio.open_nursery() as nursery:
            server.handle("/test/flood/1", flood)

            async def read() -> None:
                async with await client.open(server.peer, "/test/flood/1") as stream:
                    while await stream.receive(1 << 20):
                        await client.publish("topic", b"x")

            async def knock() -> None:
                while True:
                    await (await open_tcp(server)).aclose()

            await client.subscribe("topic", _accept_all)
            await server.subscribe("topic", _accept_all)
            for _ in range(5):
                nursery.start_soon(read)
            nursery.start_soon(knock)
            await busy.wait()
            nursery.cancel_scope.cancel()
    ours = [record for record in caplog.records if record.name == "folkmoot.host"]
    assert not [record for record in ours if record.levelno >= logging.ERROR]


@pytest.mark.slow
async def test_fault_within_the_library_does_not_stop_the_host(caplog: pytest.LogCaptureFixture) -> None:
    """In the unpatched libp2p library, an exception in any task ends the host."""
    starts: list[int] = []
    restarted = trio.Event()

    async def broken() -> None:
        starts.append(len(starts))
        if len(starts) > 2:
            restarted.set()
        raise KeyError("somewhere within")

    async with run_host_pair() as (server, client):
        manager = server._network.swarm.manager
        manager.run_task(broken)
        manager.run_daemon_task(broken)
        await restarted.wait()  # a task that must always run is started again
        assert await request_echo(client, server.peer)
    assert "A fault in libp2p" in caplog.text


async def test_connection_error_during_shutdown_is_not_raised() -> None:
    async def broken() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(trio.sleep_forever)
            try:
                await trio.sleep_forever()
            finally:
                raise ConnectionClosedError("nobody is there any more")

    async with run_host_pair() as (server, _):
        server._network.swarm.manager.run_task(broken)
        await trio.testing.wait_all_tasks_blocked()


@pytest.mark.slow
async def test_peer_that_does_not_read_does_not_delay_shutdown() -> None:
    ping = struct.pack(YAMUX_HEADER_FORMAT, 0, TYPE_PING, FLAG_SYN, 0, 1) * 5000

    async def flood(muxer: Muxer) -> None:
        with suppress(ConnectionClosedError):
            while True:  # the peer answers every ping, and no one reads the answers
                await muxer.secured_conn.write(ping)

    async with trio.open_nursery() as nursery:
        async with run_hosts(host_settings(1, write_timeout=3600)) as (server,):
            network = Libp2pNetwork(bytes([99]) * 32, YamuxTimeouts(3600, 3600, 3600))
            muxer = await network.handshake(await open_tcp(server), server.peer, lambda _: None)
            nursery.start_soon(flood, muxer)
            await trio.testing.wait_all_tasks_blocked(0.2)
        muxer.abandon()


async def test_host_notices_that_its_peer_has_stopped() -> None:
    async with run_hosts(host_settings(1)) as (server,):
        for _ in range(3):
            async with open_host(host_settings(2)) as client:
                events = server.events()
                await client.dial(server.addresses[0])
                await wait_for_peer_event(events, Connected, client.peer)
            assert (await anext(events)).peer == client.peer
            assert server.list_connected_peers() == set()


async def test_events_end_with_the_host() -> None:
    async with run_hosts(host_settings(1)) as (server,):
        events = server.events()
    assert [event async for event in events] == []
    assert [event async for event in server.events()] == []


async def test_error_inside_the_context_is_raised_unchanged() -> None:
    with pytest.raises(ZeroDivisionError):
        async with open_host(host_settings(1)):
            raise ZeroDivisionError


async def test_a_cancelled_host_ends() -> None:
    files = open_files()
    with trio.fail_after(LIMIT), trio.CancelScope() as scope:
        async with open_host(host_settings(1, gossip=True)) as server:
            server.handle(ECHO, echo)
            scope.cancel()
            await trio.Event().wait()
    assert scope.cancelled_caught
    gc.collect()
    assert open_files() <= files


async def test_port_in_use_is_reported_and_nothing_stays_open() -> None:
    """Unpatched libp2p sets SO_REUSEPORT, so a second node would silently get half of the connections."""
    async with run_hosts(host_settings(1)) as (server,):
        taken = server.addresses[0].split("/p2p/")[0]
        gc.collect()  # The garbage of earlier tests may still have open files.
        files = open_files()
        with pytest.raises(ListenFailed, match="another program uses that port, perhaps a second node"):
            async with open_host(host_settings(2, listen=("/ip4/127.0.0.1/tcp/0", taken))):
                pytest.fail("two hosts on one port")
        gc.collect()
        assert open_files() == files


@pytest.mark.parametrize(
    ("address", "problem"),
    [
        ("/ip4/192.0.2.1/tcp/0", "does not have that address"),
        ("/dns/localhost/tcp/0", "the node can only listen on an IP address"),
    ],
)
async def test_unusable_listen_address_is_reported(address: str, problem: str) -> None:
    with pytest.raises(ListenFailed, match=problem):
        async with open_host(host_settings(1, listen=(address,))):
            pytest.fail("listening there")


async def test_host_reports_an_invalid_address() -> None:
    with pytest.raises(Malformed, match="a port is a number"):
        async with open_host(host_settings(1, listen=("/ip4/127.0.0.1/tcp/http",))):
            pytest.fail("listening there")


async def test_addresses_for_others_are_sorted_by_usefulness() -> None:
    public = "/dns4/hall.example.org/tcp/4001"
    async with open_host(host_settings(1, announce=(public,))) as server:
        first, *rest = server.addresses
        assert first.startswith(public + "/p2p/12D3Koo")
        assert [parse_address(address).host for address in rest] == ["127.0.0.1"]
        assert {parse_address(address).peer for address in server.addresses} == {server.peer}


async def test_host_name_of_a_container_network_is_announced() -> None:
    """A node in a container can have a host name as its address that libp2p does not accept.

    Programs that ask for the node's addresses get the remaining ones.
    """
    async with run_hosts(host_settings(1, announce=("/dns4/my_hall/tcp/4001",)), host_settings(2)) as (server, client):
        assert server.addresses[0].startswith("/dns4/my_hall/tcp/4001/p2p/")
        assert await client.dial(server.addresses[1]) == server.peer
        server.may_see_addresses = lambda _: True
        announced = await client.fetch_addresses(server.peer)
        assert all(address.startswith("/ip4/127.0.0.1/tcp/") for address in announced)
        assert announced


async def test_host_without_a_listen_address_can_dial() -> None:
    async with run_hosts(host_settings(1), host_settings(2, listen=())) as (server, client):
        server.handle(ECHO, echo)
        assert client.addresses == []
        await client.dial(server.addresses[0])
        assert await request_echo(client, server.peer)


async def test_hosts_connect_over_ipv6() -> None:
    try:
        async with run_hosts(host_settings(1, listen=("/ip6/::1/tcp/0",)), host_settings(2)) as (server, client):
            server.handle(ECHO, echo)
            await client.dial(server.addresses[0])
            assert await request_echo(client, server.peer)
            (event,) = [await anext(server.events())]
            assert isinstance(event, Connected)
            assert event.address.startswith("/ip6/::1/tcp/")
    except ListenFailed as error:
        pytest.skip(f"no IPv6 on this machine: {error}")


async def _accept_all(publisher: bytes, data: bytes) -> bool:
    return True
