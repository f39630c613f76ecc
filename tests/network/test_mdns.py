"""Tests: nodes on the same local network find each other without a configured address."""

import asyncio
import gc
import secrets
import socket
import threading
from typing import Any

import pytest
import trio
from zeroconf import Zeroconf
from zeroconf._dns import DNSPointer
from zeroconf._protocol.incoming import DNSIncoming
from zeroconf._protocol.outgoing import DNSOutgoing

from folkmoot.engine.transport import Discovered, Host, HostSettings

from .libp2p_hosts import LIMIT, LOOPBACK, host_settings, open_files, run_hosts

pytestmark = pytest.mark.trio

HERE = ("127.0.0.1",)


def build_mdns_settings() -> HostSettings:
    """Return host settings with a unique key, since other tests search the local network at the same time."""
    return HostSettings(secrets.token_bytes(32), listen=LOOPBACK, mdns=True, mdns_interfaces=HERE)


def list_threads() -> set[threading.Thread]:
    """Return the running threads, except those that trio keeps for reuse."""
    return {thread for thread in threading.enumerate() if "Trio" not in thread.name}


def has_loopback_multicast() -> bool:
    """Return whether this computer receives its own multicast messages on loopback, as these tests need."""
    group = socket.inet_aton("224.0.0.251") + socket.inet_aton("127.0.0.1")
    with (
        socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as receive,
        socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as send,
    ):
        try:
            receive.bind(("", 0))
            receive.settimeout(1)
            receive.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
            send.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton("127.0.0.1"))
            send.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 1)
            send.sendto(b"x", ("224.0.0.251", receive.getsockname()[1]))
            return receive.recv(10) == b"x"
        except OSError:
            return False


async def wait_for_discovery(host: Host, other: Host) -> Discovered:
    async for event in host.events():
        if isinstance(event, Discovered) and event.peer == other.peer:
            return event
    raise AssertionError("the host ended")


@pytest.mark.slow
@pytest.mark.skipif(not has_loopback_multicast(), reason="this machine has no multicast on loopback")
async def test_two_nodes_discover_each_other_without_connecting() -> None:
    async with run_hosts(host_settings(1)):
        pass  # the first run creates what exists only once per process
    files, before = open_files(), list_threads()
    async with run_hosts(build_mdns_settings(), build_mdns_settings()) as (first, second):
        event = await wait_for_discovery(first, second)
        assert event.addresses == tuple(second.addresses)
        assert (await wait_for_discovery(second, first)).peer == first.peer
        assert first.list_connected_peers() == set(), "whom to dial is for others to decide"
        assert await first.dial(event.addresses[0]) == second.peer
    with trio.fail_after(LIMIT):
        while list_threads() - before:  # a worker thread may still be finishing a call that was abandoned
            await trio.lowlevel.checkpoint()
    gc.collect()
    assert open_files() <= files  # The collection may also close what earlier tests have left open.


@pytest.mark.skipif(not has_loopback_multicast(), reason="this machine has no multicast on loopback")
async def test_a_node_that_ends_at_once_does_not_wait_for_the_search() -> None:
    for _ in range(3):
        async with run_hosts(build_mdns_settings()) as (host,):
            assert host.list_connected_peers() == set()


@pytest.mark.slow
@pytest.mark.skipif(not has_loopback_multicast(), reason="this machine has no multicast on loopback")
async def test_nodes_find_each_other_within_an_asyncio_event_loop() -> None:
    """Playwright leaves a stalled asyncio loop in the tests' thread, so the search must not depend on asyncio."""
    loop, previous = asyncio.new_event_loop(), asyncio._get_running_loop()
    asyncio._set_running_loop(loop)
    try:
        async with run_hosts(build_mdns_settings(), build_mdns_settings()) as (first, second):
            assert (await wait_for_discovery(first, second)).peer == second.peer
    finally:
        asyncio._set_running_loop(previous)  # restore the loop that other tests' browser uses
        loop.close()


async def test_machine_without_the_configured_interface_still_runs(caplog: pytest.LogCaptureFixture) -> None:
    async with run_hosts(host_settings(1, mdns=True, mdns_interfaces=("192.0.2.1",)), host_settings(2)) as (
        server,
        client,
    ):
        assert await client.dial(server.addresses[0]) == server.peer
    assert "No search on the local network: this machine is not 192.0.2.1." in caplog.text


@pytest.mark.slow
@pytest.mark.skipif(not has_loopback_multicast(), reason="this machine has no multicast on loopback")
async def test_invalid_answers_do_not_end_the_search(monkeypatch: pytest.MonkeyPatch) -> None:
    """Anyone on the local network can send invalid mDNS answers; here they are injected behind the socket."""
    instances: list[Zeroconf] = []

    class Kept(Zeroconf):
        def __init__(self, *args: Any, **more: Any) -> None:
            super().__init__(*args, **more)
            instances.append(self)

    monkeypatch.setattr("folkmoot.engine.transport.mdns.Zeroconf", Kept)
    names = (
        "a._folkmoot._udp.example.",
        "._folkmoot._udp.local.",
        "ä b._folkmoot._udp.local.",
        "_folkmoot._udp.local.",
    )
    async with run_hosts(build_mdns_settings()) as (first,):
        while not instances:
            await trio.lowlevel.checkpoint()
        response = DNSOutgoing(0x8400)
        for name in names:
            response.add_answer_at_time(DNSPointer("_folkmoot._udp.local.", 12, 1, 4500, name), 0)
        (packet,) = response.packets()
        loop = instances[0].loop
        assert loop is not None
        loop.call_soon_threadsafe(instances[0].record_manager.async_updates_from_response, DNSIncoming(packet))
        async with run_hosts(build_mdns_settings()) as (second,):
            assert (await wait_for_discovery(first, second)).addresses == tuple(second.addresses)
        assert not first._nursery.faults.counts
