"""Run libp2p hosts and hostile peers for the network tests."""

import os
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any, Protocol

import trio
from libp2p.stream_muxer.yamux.yamux import YamuxStream
from nacl.signing import SigningKey

from folkmoot.engine.transport import Connected, Disconnected, EventStream, Host, HostSettings, Stream, open_host
from folkmoot.engine.transport.swarm import Libp2pNetwork
from folkmoot.engine.transport.yamux import Muxer, YamuxTimeouts
from folkmoot.support.peer_addresses import PeerKey, parse_address

LIMIT = 120.0
"""The time in seconds after which a test fails because it is stuck; nothing else depends on it."""

INTRUDER = bytes(SigningKey(bytes([99]) * 32).verify_key)
"""The public key of the test's own peer, which connects to the node under test through the function
`connect_intruder`.
"""

ECHO = "/test/echo/1"
LOOPBACK = ("/ip4/127.0.0.1/tcp/0",)


def host_settings(name: int, **changes: Any) -> HostSettings:
    """Return the settings of a host on loopback; the same `name` gives the same key."""
    return HostSettings(bytes([name]) * 32, **{"listen": LOOPBACK, **changes})


@asynccontextmanager
async def run_hosts(*wanted: HostSettings, limit: float = LIMIT) -> AsyncIterator[list[Host]]:
    """Run libp2p hosts with these settings until the block ends, with a time limit for the whole test in seconds."""
    with trio.fail_after(limit):
        async with AsyncExitStack() as stack:
            yield [await stack.enter_async_context(open_host(each)) for each in wanted]


@asynccontextmanager
async def run_host_pair(**changes: Any) -> AsyncIterator[tuple[Host, Host]]:
    """Run two libp2p hosts: the first serves `ECHO`, and the second has connected to it.

    changes: settings of the first host.
    """
    async with run_hosts(host_settings(1, **changes), host_settings(2)) as (server, client):
        server.handle(ECHO, echo)
        await client.dial(server.addresses[0])
        await wait_for_peer_event(server.events(), Connected, client.peer)
        yield server, client


async def echo(stream: Stream) -> None:
    """Send back every frame that arrives on a stream."""
    while (frame := await stream.receive(1 << 20)) is not None:
        await stream.send(frame)


async def request_echo(host: Host, peer: PeerKey, frame: bytes = b"are you there?") -> bytes | None:
    """Send one frame to a peer that sends back every frame, and return the answer."""
    async with await host.open(peer, ECHO) as stream:
        await stream.send(frame)
        answer = await stream.receive(1 << 20)
        await stream.finish()
        assert await stream.receive(1) is None
        return answer


async def wait_for_peer_event(events: EventStream, kind: type[Connected] | type[Disconnected], peer: PeerKey) -> None:
    """Wait until a host connects to this peer or disconnects from it; fail if the host ends first.

    kind: the type of the event.
    """
    async for event in events:
        if isinstance(event, kind) and event.peer == peer:
            return
    raise AssertionError(f"no {kind.__name__} before the end")


class RemoteHost(Protocol):
    """A libp2p host of which only the addresses and the public key are known."""

    @property
    def addresses(self) -> Sequence[str]: ...

    @property
    def peer(self) -> PeerKey: ...


async def open_tcp(host: RemoteHost) -> trio.SocketStream:
    """Open a plain TCP connection to a libp2p host."""
    address = parse_address(host.addresses[0])
    return await trio.open_tcp_stream(address.host, address.port)


@asynccontextmanager
async def connect_intruder(host: RemoteHost, name: int = 99) -> AsyncIterator[Muxer]:
    """Connect a peer that completes the handshake with `host`, and can then send anything, unlike a real node."""
    socket = await open_tcp(host)
    network = Libp2pNetwork(bytes([name]) * 32, YamuxTimeouts(3600, 3600, 3600))
    muxer = await network.handshake(socket, host.peer, lambda _: None)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(muxer.start)
        await muxer.event_started.wait()
        try:
            yield muxer
        finally:
            muxer.abandon()
            nursery.cancel_scope.cancel()


async def send_on_stream(muxer: Muxer, protocol: str, data: bytes = b"") -> YamuxStream:
    """Open a stream as an `connect_intruder`, for a protocol that it does not negotiate first, and send bytes on it."""
    stream = await muxer.open_stream()
    await stream.write(encode_multistream("/multistream/1.0.0") + encode_multistream(protocol) + data)
    return stream


def encode_multistream(text: str) -> bytes:
    """Encode one message of multistream-select, which negotiates the protocol of a stream."""
    return bytes([len(text) + 1]) + text.encode() + b"\n"


def open_files() -> set[str]:
    """Return what the open file descriptors of this process refer to: the names of sockets and the paths of files."""
    targets = set()
    for number in os.listdir("/proc/self/fd"):
        try:
            targets.add(os.readlink(f"/proc/self/fd/{number}"))
        except FileNotFoundError:
            continue  # the descriptor of the listing itself
    return targets
