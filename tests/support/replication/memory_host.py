"""A stand-in for `Host`, whose connections and streams are in memory."""

import math
from collections.abc import Awaitable, Callable
from contextlib import suppress

import trio

from folkmoot.engine.transport import Stream
from folkmoot.engine.transport.errors import NotConnected, ProtocolUnsupported, StreamError, StreamReset
from folkmoot.engine.transport.events import Connected, Disconnected, EventBus

Handler = Callable[[Stream], Awaitable[None]]
Tap = Callable[[bytes, bytes, str, bytes], None]
"""Is called with the sender, the receiver, the protocol and the bytes of a message. `StreamReset` loses the message."""

_WINDOW_BYTES = 256 * 1024


class _StreamEnd:
    """One end of a stream, with flow control."""

    other: "_StreamEnd"

    def __init__(self, host: "MemoryHost", protocol: str) -> None:
        self.host = host
        self.protocol = protocol
        self.buffer = bytearray()
        self.is_finished = False
        self.is_broken = False
        self.waiters = trio.lowlevel.ParkingLot()

    async def read(self, max_bytes: int) -> bytes:
        await trio.lowlevel.checkpoint_if_cancelled()
        while not self.buffer:
            if self.other.is_finished:
                return b""
            if self.is_broken:
                raise StreamReset("The stream was reset.")
            await self.waiters.park()
        data = bytes(self.buffer[:max_bytes])
        del self.buffer[:max_bytes]
        self.other.waiters.unpark_all()
        return data

    async def write(self, data: bytes) -> None:
        await trio.sleep(self.host.delay + len(data) / self.host.rate)
        while len(self.other.buffer) > _WINDOW_BYTES and not self.is_broken:
            await self.waiters.park()
        if self.is_broken:
            raise StreamReset("The stream was reset.")
        self.host.sent_bytes += len(data)
        self.host.sent_frames += 1
        for tap in self.host.taps:
            tap(self.host.peer, self.other.host.peer, self.protocol, data)
        self.other.buffer += data
        self.other.waiters.unpark_all()

    async def finish(self) -> None:
        self.is_finished = not self.is_broken
        self.other.waiters.unpark_all()

    async def reset(self) -> None:
        self.cut()

    def cut(self) -> None:
        for end in (self, self.other):
            end.is_broken = True
            end.waiters.unpark_all()


class MemoryHost:
    """The part of `Host` that sync and push use. Topics have subscribers, but carry no messages."""

    def __init__(self, nursery: trio.Nursery, peer: bytes, taps: list[Tap]) -> None:
        self.peer = peer
        self.taps = taps
        self.links: dict[bytes, MemoryHost] = {}
        self.handlers: dict[str, tuple[Handler, float]] = {}
        self.topics: set[str] = set()
        self.delay = 0.01
        """The seconds that it takes to open a stream or to send an empty message."""
        self.rate = math.inf
        """The bytes per second that each stream sends."""
        self.sent_bytes = 0
        self.sent_frames = 0
        self.is_known: Callable[[bytes], bool] = lambda _: False
        self._nursery = nursery
        self._served: dict[_StreamEnd, trio.CancelScope] = {}
        self._bus = EventBus()

    def connect(self, other: "MemoryHost") -> None:
        """Connect both hosts, unless they are connected."""
        for near, far in ((self, other), (other, self)):
            if far.peer not in near.links:
                near.links[far.peer] = far
                near._bus.publish(Connected(far.peer, ""))

    def cut(self, other: "MemoryHost") -> None:
        """End the connection between both hosts, if any, and reset its streams."""
        if other.peer in self.links:
            self._drop(other)
            other._drop(self)

    def cut_all(self) -> None:
        for other in list(self.links.values()):
            self.cut(other)

    def _drop(self, other: "MemoryHost") -> None:
        del self.links[other.peer]
        self._bus.publish(Disconnected(other.peer))
        for end, scope in self._served.items():
            if end.other.host is other:
                end.cut()
                scope.cancel()

    async def _serve(self, end: _StreamEnd, stream: Stream) -> None:
        handler, timeout = self.handlers[stream.protocol]
        # As in `Host`, a broken stream ends only its handler.
        with self._served[end], suppress(StreamError), trio.move_on_after(timeout):
            await handler(stream)
            await stream.finish()
            await stream.drain(1 << 20, 5)
        end.cut()
        del self._served[end]

    # The methods of `Host`

    def handle(self, protocol: str, handler: Handler, *, timeout: float = math.inf) -> None:
        self.handlers[protocol] = (handler, timeout)

    async def open(self, peer: bytes, protocol: str, **_: object) -> Stream:
        await trio.sleep(self.delay)
        other = self.links.get(peer)
        if other is None:
            raise NotConnected(peer)
        if protocol not in other.handlers:
            raise ProtocolUnsupported(peer, protocol)
        near = _StreamEnd(self, protocol)
        far = _StreamEnd(other, protocol)
        near.other = far
        far.other = near
        other._served[far] = trio.CancelScope()
        self._nursery.start_soon(other._serve, far, Stream(self.peer, protocol, far))
        return Stream(peer, protocol, near)

    def events(self):
        return self._bus.subscribe(Connected(peer, "") for peer in self.links)

    def list_connected_peers(self) -> set[bytes]:
        return set(self.links)

    def list_subscribers(self, topic: str) -> set[bytes]:
        return {peer for peer, host in self.links.items() if topic in host.topics}

    async def subscribe(self, topic: str, validator: object):
        self.topics.add(topic)
        return trio.open_memory_channel(0)[1]

    async def publish(self, topic: str, data: bytes) -> None:
        assert topic in self.topics

    def find_relay(self, peer: bytes) -> None:
        """Return None, since all connections are direct."""

    def expect_answer(self, peer: bytes) -> None:
        """Do nothing, since both hosts notice a cut at once."""
