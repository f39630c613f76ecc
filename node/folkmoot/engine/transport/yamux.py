"""Fixes for libp2p's Yamux, which carries many streams over one connection.

They handle cancelled writes, dead peers, and peers that send more than a stream's flow-control window allows.
"""

import logging
import struct
from collections.abc import Callable
from dataclasses import dataclass
from math import inf
from typing import cast
from weakref import WeakSet

import trio
from libp2p.abc import IMuxedStream, ISecureConn
from libp2p.network.connection.exceptions import RawConnError
from libp2p.peer.id import ID
from libp2p.stream_muxer.yamux.yamux import (
    FLAG_SYN,
    HEADER_SIZE,
    MAX_MESSAGE_SIZE,
    TYPE_DATA,
    TYPE_PING,
    YAMUX_HEADER_FORMAT,
    Yamux,
    YamuxStream,
)

from .libp2p_patches import MAX_WINDOW
from .tcp_socket import acquire_lock
from .yamux_frames import FrameReader

log = logging.getLogger("folkmoot.host")

MAX_UNREAD = 8 * 1024 * 1024
"""The highest number of bytes that may wait unread on all streams of one connection together."""

MAX_UNREAD_TOTAL = 64 * 1024 * 1024
"""The highest number of bytes that may wait unread on all connections together.

Above that, the connection with the most of them is closed.
"""
_MAX_FRAME_DATA = MAX_MESSAGE_SIZE - HEADER_SIZE  # the most bytes that libp2p sends in one frame
_CHECK_THRESHOLD = 256 * 1024  # The total is only checked if one connection has more unread bytes than this.
_LISTENER_PATIENCE = 1.25  # The side that was dialled waits this many times longer, so that only one side pings.
_ANSWER_SECONDS = 3.0  # After `expect_answer`, a ping waits until the peer has been silent for this long.


@dataclass(frozen=True, slots=True)
class YamuxTimeouts:
    """Timeouts of a connection, in seconds.

    ping_interval: how long nothing may arrive before a ping is sent.
    ping_patience: how long to wait for an answer to one.
    write_patience: how long the connection may accept no data before it is closed.
    quick_ping_interval: replaces `ping_interval` while `Muxer.is_watched` returns True.
    """

    ping_interval: float
    ping_patience: float
    write_patience: float
    quick_ping_interval: float = inf


class Muxer(Yamux):
    """A Yamux multiplexer, which carries many streams over one connection.

    abandon: a function that closes the connection, which ends everything on it.
    siblings: the muxers of all connections.
    """

    def __init__(
        self,
        conn: ISecureConn,
        peer_id: ID,
        timeouts: YamuxTimeouts,
        abandon: Callable[[], None],
        siblings: "WeakSet[Muxer] | None" = None,
    ) -> None:
        super().__init__(conn, peer_id, is_initiator=conn.is_initiator, on_close=_do_nothing)
        self._frames = FrameReader(conn, self)
        self.secured_conn = cast(ISecureConn, self._frames)  # FrameReader proxies the connection.
        self.stream_buffers = _Buffers(self)
        self.abandon = abandon
        self._pace = timeouts
        self.has_dialled = conn.is_initiator
        """Whether this node opened the connection."""
        self.is_watched: Callable[[], bool] = lambda: False
        """Returns whether it is urgent to notice the loss of this connection."""
        self._expected_at = -inf
        self._expecting = trio.Event()
        self._siblings = WeakSet[Muxer]() if siblings is None else siblings
        self._siblings.add(self)

    @property
    def last_received_at(self) -> float:
        """The time at which data last arrived, by Trio's clock."""
        return self._frames.last_received_at

    def expect_answer(self) -> None:
        """Ping the peer within seconds unless data arrives, and drop the connection if it does not answer."""
        if self._expected_at < self.last_received_at:
            self._expected_at = trio.current_time()
            self._expecting.set()

    def count_unread(self) -> int:
        """Return how many received bytes the program has not read yet on this connection."""
        return sum(map(len, self.stream_buffers.values()))

    def make_room(self, size: int) -> bool:
        """Return whether this connection may keep `size` additional unread bytes.

        To make room, another connection with more unread bytes may be closed.
        """
        own_unread = self.count_unread() + size
        if own_unread > MAX_UNREAD:
            return False
        if own_unread > _CHECK_THRESHOLD:
            unread = {
                muxer: muxer.count_unread() for muxer in self._siblings if muxer is not self and not muxer.is_closed
            }
            if sum(unread.values()) + own_unread > MAX_UNREAD_TOTAL:
                fullest = max(unread, key=lambda muxer: unread[muxer], default=self)
                if unread.get(fullest, 0) <= own_unread:
                    return False
                log.info("Too much data is waiting to be read: connection to %s dropped.", fullest.peer_id)
                fullest.abandon()
        return True

    async def _write_frame(self, data: bytes) -> None:
        """Write one frame completely, or end the connection.

        Noise counts its messages. If a write is cancelled after the encryption, or half way through the socket, both
        sides have different counts, and every stream of the connection is lost. So a frame is never interrupted, and a
        connection that accepts nothing for long is given up.
        """
        scope = trio.CancelScope(deadline=trio.current_time() + self._pace.write_patience, shield=True)
        with scope:
            await acquire_lock(self._write_lock)
            try:
                await self.secured_conn.write(data)
            finally:
                self._write_lock.release()
        if scope.cancelled_caught:
            log.info("Nothing can be sent: connection to %s dropped.", self.peer_id)
            self.abandon()
            raise RawConnError("The line takes nothing.")
        await trio.lowlevel.checkpoint_if_cancelled()

    async def _measure_rtt_loop(self) -> None:
        """Ping the peer, and drop the connection if nothing at all comes back.

        libp2p does not notice a missing answer, so a peer that lost its power would stay connected.
        """
        await trio.sleep(min(0.5, self._pace.ping_interval))
        while True:
            self._ping_id = (self._ping_id + 1) & 0xFFFFFFFF
            self._ping_event = trio.Event()
            sent_at = trio.current_time()
            await self._write_frame(struct.pack(YAMUX_HEADER_FORMAT, 0, TYPE_PING, FLAG_SYN, 0, self._ping_id))
            self._ping_sent_time = trio.current_time()
            # Wait in two halves. If this process was suspended, the first half expires at once, and the second leaves
            # time to read what has arrived in the meantime.
            for _ in range(2):
                with trio.move_on_after(self._pace.ping_patience / 2):
                    await self._ping_event.wait()
            # The reply can be stuck behind a long transfer, so any received data also shows that the peer is alive.
            if not self._ping_event.is_set() and self._frames.last_received_at < sent_at:
                log.info("%s does not answer: connection dropped.", self.peer_id)
                self.abandon()
                return
            await self._wait_for_silence()

    async def _wait_for_silence(self) -> None:
        """Wait until nothing has arrived for so long that a ping is due."""
        quick_interval = min(self._pace.quick_ping_interval, self._pace.ping_interval)
        while True:
            silence = quick_interval if self.is_watched() else self._pace.ping_interval
            if self._expected_at >= self.last_received_at:
                silence = min(silence, _ANSWER_SECONDS)
            remaining = (
                self.last_received_at + silence * (1 if self.has_dialled else _LISTENER_PATIENCE) - trio.current_time()
            )
            if remaining <= 0:
                return
            self._expecting = trio.Event()
            with trio.move_on_after(min(remaining, quick_interval)):  # The answer of `is_watched` may change.
                await self._expecting.wait()

    async def _read_data_body(self, length: int) -> bytes:
        return await self._frames.read_body(length)

    def deliver_data(self, stream_id: int, data: bytes) -> None:
        """Store data that arrived for a stream, unless the stream is already over."""
        stream = self.streams.get(stream_id)
        if stream is not None:
            self.stream_buffers[stream_id].extend(data)
            stream.recv_window -= len(data)
            self.stream_events[stream_id].set()

    async def open_stream(self) -> "MuxedStream":
        return _convert_stream(await super().open_stream())

    async def accept_stream(self) -> "MuxedStream":
        return _convert_stream(await super().accept_stream())

    async def start(self) -> None:
        """Run the connection. An error in it ends this connection, not the host.

        In libp2p, a connection that ends with an error, such as an incomplete frame, continues to wait for streams. It
        would count as connected forever, and the peer would not be dialled again.
        """
        try:
            await super().start()
        finally:
            self.abandon()
            self.new_stream_send_channel.close()


class MuxedStream(YamuxStream):
    """A Yamux stream that sends fewer window updates than libp2p's, and whose writers wait without polling.

    It sends an update once half of the window is used. libp2p sends one for each read, which on a bad connection is
    half of all messages. In libp2p, a task that writes to a slow reader checks for space a hundred times a second, and
    loses the stream after 5 s. This class usually needs no lock, which saves time because Trio goes through all its
    tasks for each lock.
    """

    _turn = trio.Event()
    """An event for `wait_for_send_window`, set when the send window changes or the stream ends."""

    def __setattr__(self, name: str, value: object) -> None:
        super().__setattr__(name, value)
        if name in ("send_window", "send_closed", "closed"):
            self._turn.set()

    async def wait_for_send_window(self) -> None:
        """Wait until the peer accepts more data, or nothing can be sent any more."""
        while self.send_window <= 0 and not (self.send_closed or self.closed):
            if self._turn.is_set():
                self._turn = trio.Event()
            await self._turn.wait()

    async def write(self, data: bytes) -> None:
        """Send data to the peer, at once if it fits into one frame and the peer's flow-control window.

        Otherwise libp2p's own `write` splits it into frames. That raises `MuxedStreamError` if the stream is closed, or
        if the window stays full for 5 s.
        """
        if self.send_closed or self.closed or not 0 < len(data) <= min(self.send_window, _MAX_FRAME_DATA):
            await super().write(data)
            return
        self.send_window -= len(data)
        header = struct.pack(YAMUX_HEADER_FORMAT, 0, TYPE_DATA, 0, self.stream_id, len(data))
        await self.conn._write_frame(header + data)

    async def read(self, n: int | None = -1) -> bytes:
        """Return at most `n` bytes from the stream, and wait for data if there is none.

        If `n` is -1 or None, return all that has arrived. At the end of the stream, libp2p's own `read` takes over. It
        raises `MuxedStreamEOF` once no data is left, or `MuxedStreamReset` if the peer has reset the stream.
        """
        buffers = self.conn.stream_buffers
        events = self.conn.stream_events
        stream_id = self.stream_id
        while not (self.recv_closed or self.closed or buffers.get(stream_id)) and stream_id in events:
            await events[stream_id].wait()
            if stream_id in events:
                events[stream_id] = trio.Event()
        buffer = buffers.get(stream_id)
        if self.recv_closed or self.closed or not buffer or n is None or n < 0:
            return await super().read(n)
        data = bytes(buffer) if n >= len(buffer) else bytes(buffer[:n])
        del buffer[:n]
        await self._auto_tune_and_send_window_update()
        return data

    async def _auto_tune_and_send_window_update(self, *, bytes_read: int = 0) -> None:
        increment = self.target_recv_window - self.recv_window - len(self.conn.stream_buffers.get(self.stream_id, b""))
        if increment >= self.target_recv_window // 2:
            increment += MAX_WINDOW - self.target_recv_window  # A peer that sends this much gets a larger window.
            self.target_recv_window = MAX_WINDOW
            self.recv_window += increment
            await self.send_window_update(increment)


def _convert_stream(stream: IMuxedStream) -> MuxedStream:
    """Change the class of one of libp2p's streams to `MuxedStream`, since libp2p offers no way to choose the class."""
    assert isinstance(stream, YamuxStream)
    stream.__class__ = MuxedStream
    assert isinstance(stream, MuxedStream)
    return stream


class _Buffer(bytearray):
    """The unread data of a stream. A peer that sends too much is disconnected.

    In libp2p the window is only advice to the sender, and each of any number of streams has its own: one peer could
    fill the memory.
    """

    def __init__(self, muxer: Muxer, stream_id: int) -> None:
        super().__init__()
        self._muxer = muxer
        self._stream_id = stream_id

    def extend(self, data: bytes) -> None:  # type: ignore[override]  # only ever called with bytes
        overrun = len(data) > self._muxer.streams[self._stream_id].recv_window
        if overrun or not self._muxer.make_room(len(data)):
            log.info("%s sends faster than this node reads: connection dropped.", self._muxer.peer_id)
            self._muxer.abandon()
            raise RawConnError("The peer sends more than is read.")
        super().extend(data)


class _Buffers(dict[int, bytearray]):
    def __init__(self, muxer: Muxer) -> None:
        super().__init__()
        self._muxer = muxer

    def __setitem__(self, stream_id: int, buffer: bytearray) -> None:
        super().__setitem__(stream_id, _Buffer(self._muxer, stream_id))


async def _do_nothing() -> None:
    """Do nothing. This is the `on_close` callback of a new `Muxer` until the swarm sets its own."""
