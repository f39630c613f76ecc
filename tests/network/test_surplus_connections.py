"""Of two connections to one peer, both ends keep the same one. Connections that are no longer needed are closed."""

import socket

import pytest
import trio

from folkmoot.engine.transport import Disconnected, Host, Unreachable
from folkmoot.engine.transport.dial_race import DialTarget, HandshakeTurns
from folkmoot.support.peer_addresses import parse_address

from .libp2p_hosts import ECHO, echo, host_settings, request_echo, run_hosts, wait_for_peer_event

pytestmark = pytest.mark.trio

RELAY = b"r" * 32
BRIEF = {"linger_timeout": 0.05}


async def dial_again(host: Host, other: Host) -> None:
    """Dial although there is a connection already, as happens if both dial at the same time."""
    await host._connections._dial(other.peer, HandshakeTurns(), DialTarget(parse_address(other.addresses[0])))


async def connect_relayed(nursery: trio.Nursery, host: Host, other: Host) -> None:
    near, far = (trio.SocketStream(trio.socket.from_stdlib_socket(end)) for end in socket.socketpair())
    nursery.start_soon(other.accept, far, RELAY)
    await host.connect_through(near, other.peer, RELAY)


async def wait_for_one_connection(host: Host, other: Host) -> bool:
    """Wait until two hosts have one connection, which must work; return whether `host` has dialled it."""
    ours, theirs = host._connections._connections, other._connections._connections
    while not len(ours[other.peer]) == len(theirs.get(host.peer, ())) == 1:
        await trio.testing.wait_all_tasks_blocked(0.01)
    other.handle(ECHO, echo)
    assert await request_echo(host, other.peer)
    return ours[other.peer][0].muxer.has_dialled


@pytest.fixture(autouse=True)
def ping_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.engine.transport.yamux._ANSWER_SECONDS", 0.01)


@pytest.mark.slow
@pytest.mark.parametrize("lower_first", [True, False])
async def test_connection_that_the_lower_key_dialled_stays(lower_first: bool) -> None:
    async with run_hosts(host_settings(1, **BRIEF), host_settings(2, **BRIEF)) as hosts:
        lower, higher = sorted(hosts, key=lambda host: host.peer)
        first, second = (lower, higher) if lower_first else (higher, lower)
        await dial_again(first, second)
        await dial_again(second, first)
        assert await wait_for_one_connection(lower, higher)


async def test_one_of_two_connections_that_the_same_node_dialled_stays() -> None:
    async with run_hosts(host_settings(1, **BRIEF), host_settings(2, **BRIEF)) as (one, other):
        async with trio.open_nursery() as nursery:
            for _ in range(2):
                nursery.start_soon(dial_again, one, other)
        assert await wait_for_one_connection(one, other)


@pytest.mark.slow
@pytest.mark.parametrize("relayed_first", [True, False])
async def test_direct_connection_replaces_a_relayed_one(relayed_first: bool) -> None:
    async with run_hosts(host_settings(1, **BRIEF), host_settings(2, **BRIEF)) as hosts, trio.open_nursery() as nursery:
        lower, higher = sorted(hosts, key=lambda host: host.peer)
        if relayed_first:
            await connect_relayed(nursery, lower, higher)
            assert lower.find_relay(higher.peer) == RELAY
        await higher.dial(lower.addresses[0])
        if not relayed_first:
            await connect_relayed(nursery, lower, higher)
        assert not await wait_for_one_connection(lower, higher)
        assert lower.find_relay(higher.peer) is None


@pytest.mark.slow
async def test_dead_connection_does_not_displace_a_new_one() -> None:
    """The peer has lost the direct connection without a word, and comes back through a relay."""
    impatient = host_settings(1, ping_timeout=2, **BRIEF)
    async with run_hosts(impatient, host_settings(2), host_settings(2)) as (host, before, after):
        await host.dial(before.addresses[0])
        await wait_for_one_connection(host, before)
        lost = before._connections._connections[host.peer][0].muxer
        async with lost._write_lock, trio.open_nursery() as nursery:  # Nothing more is sent on it.
            await connect_relayed(nursery, after, host)
            assert not await wait_for_one_connection(host, after)
            assert host.find_relay(after.peer) == RELAY
            nursery.cancel_scope.cancel()


async def test_only_the_node_that_dialled_hangs_up() -> None:
    async with run_hosts(*(host_settings(n, **BRIEF) for n in range(3))) as (host, caller, called):
        await caller.dial(host.addresses[0])
        await host.dial(called.addresses[0])
        await wait_for_one_connection(caller, host)
        events = host.events()
        host.hang_up(caller.peer)
        host.hang_up(called.peer)
        await wait_for_peer_event(events, Disconnected, called.peer)
        assert await request_echo(caller, host.peer)


@pytest.mark.slow
@pytest.mark.parametrize("how", ["watched", "expected"])
async def test_dead_peer_is_noticed_before_the_usual_ping(how: str) -> None:
    settings = host_settings(1, ping_interval=3600, quick_ping_interval=0.3, ping_timeout=1)
    async with run_hosts(settings, host_settings(2, ping_interval=3600)) as (host, other):
        await host.dial(other.addresses[0])
        ours = host._connections._connections[other.peer][0].muxer
        while not ours._ping_id or not ours._ping_event.is_set():  # Every connection begins with one ping.
            await trio.testing.wait_all_tasks_blocked(0.01)
        events = host.events()
        async with other._connections._connections[host.peer][0].muxer._write_lock:  # Nothing more is sent.
            await trio.testing.wait_all_tasks_blocked(0.05)
            if how == "watched":
                host.watch_closely(lambda peer: peer == other.peer)
            else:
                host.expect_answer(other.peer)
            await wait_for_peer_event(events, Disconnected, other.peer)


async def test_limit_grows_with_the_rolls_and_leaves_room_for_own_dials() -> None:
    limited = host_settings(0, max_connections=1, max_strangers=1, reserved_for_dials=1)
    async with run_hosts(limited, *(host_settings(n) for n in range(1, 4))) as (host, first, second, third):
        host.reserve_places(lambda _: True)
        await first.dial(host.addresses[0])
        with pytest.raises(Unreachable, match="refused the connection"):
            await second.dial(host.addresses[0])
        await host.dial(second.addresses[0])
        with pytest.raises(Unreachable, match="too many connections"):
            await host.dial(third.addresses[0])
        host.expect_peers(2)
        await third.dial(host.addresses[0])
