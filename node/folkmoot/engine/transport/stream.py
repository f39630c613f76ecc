"""A stream of frames to one peer: length-prefixed, and limited in size and time.

A frame is a 4-byte big-endian length and that many bytes. The prefix matters: in libp2p a reset can look like an end,
so only the length tells a whole message from half of one.
"""

import math
from collections.abc import Awaitable, Callable
from types import TracebackType
from typing import Protocol

import trio

from folkmoot.support.peer_addresses import PeerKey

from .errors import FrameRejected, MessageTooLarge, StreamError, StreamReset, StreamStalled

MAX_FRAME = 16 * 1024 * 1024
"""The size of the largest frame that can be sent, in bytes. Receivers set their own, lower limits."""

_READ_SIZE = 64 * 1024
_PATIENCE = 30.0  # seconds
_MIN_RATE = 4 * 1024  # bytes per second; longer frames get more time, since a slow connection is not misbehaviour


class Channel(Protocol):
    """The interface of the transport below a stream: ordered bytes in both directions. Failures raise `StreamReset`."""

    async def read(self, max_bytes: int) -> bytes:
        """Return between one and `max_bytes` bytes, or no bytes when the other side has finished cleanly."""

    async def write(self, data: bytes) -> None:
        """Send all of `data`. Wait if the other side cannot accept more."""

    async def finish(self) -> None:
        """Signal that no more bytes follow."""

    async def reset(self) -> None:
        """Abort both sending and receiving, without a clean end. Never raises, and does not wait for the peer."""


class Stream:
    """A two-way stream of frames with one peer, for one reader and any number of writers.

    After a `StreamError` the stream cannot be used. As a context manager, it resets the stream on exit unless both
    sides have finished.

    peer: the other node's key, proved in the handshake.
    protocol: the name of the protocol for which the stream was opened.
    """

    def __init__(self, peer: PeerKey, protocol: str, channel: Channel) -> None:
        self.peer = peer
        self.protocol = protocol
        self._channel = channel
        self._buffer = bytearray()
        self._send_lock = trio.Lock()
        self._finished = False
        self._peer_finished = False
        self._broken = False

    async def send(self, frame: bytes, *, timeout: float | None = None) -> None:
        """Send one frame. Return when it has been written, not when it has arrived.

        `timeout`: in seconds; by default 30, and one more for each 4 KiB. Raise `StreamStalled` if the peer does not
        read in that time, `StreamReset` if it has disconnected, and `MessageTooLarge` for more than `MAX_FRAME` bytes.
        """
        if len(frame) > MAX_FRAME:
            raise MessageTooLarge(len(frame), MAX_FRAME)
        await self.send_unframed(len(frame).to_bytes(4, "big") + frame, timeout=timeout)

    async def send_unframed(self, data: bytes, *, timeout: float | None = None) -> None:
        """Send bytes as they are, for one of libp2p's own protocols. `timeout` and the errors are those of `send`."""
        async with self._send_lock:
            if self._broken or self._finished:
                raise StreamReset("The stream is already closed for sending.")
            try:
                with trio.fail_after(_compute_timeout(len(data)) if timeout is None else timeout):
                    await self._channel.write(data)
            except trio.TooSlowError:
                await self.reset()
                raise StreamStalled("The peer does not take what we send.") from None
            except BaseException:  # Part of the frame may have been sent, so nothing can follow it.
                await self.reset()
                raise

    async def receive(self, limit: int, *, timeout: float | None = None) -> bytes | None:
        """Return the next frame, of at most `limit` bytes, or None if the peer has finished.

        Wait `timeout` seconds (30 by default, `math.inf` for ever) for a frame to begin. After that it must arrive at 4
        KiB/s. Raise `FrameRejected` for a longer frame or an end within one, `StreamStalled` if it takes too long, and
        `StreamReset` if the peer reset the stream.
        """
        if self._broken:
            raise StreamReset("The stream is over.")
        try:
            if not await self._fill_buffer(1, _PATIENCE if timeout is None else timeout):
                self._peer_finished = True
                return None
            is_complete = await self._fill_buffer(4, _PATIENCE)
            length = int.from_bytes(self._buffer[:4], "big")
            if is_complete and length > limit:
                raise FrameRejected(f"A frame of {length} bytes is over the limit of {limit} bytes.")
            if not (is_complete and await self._fill_buffer(4 + length, _compute_timeout(length))):
                raise FrameRejected("The stream ended within a frame.")
        except trio.TooSlowError:
            await self.reset()
            raise StreamStalled("The peer did not send in time.") from None
        except StreamError:
            await self.reset()
            raise
        with memoryview(self._buffer) as view:
            frame = bytes(view[4 : 4 + length])
        del self._buffer[: 4 + length]
        return frame

    async def finish(self) -> None:
        """Signal that no more frames follow. The peer may continue to send."""
        async with self._send_lock:
            if not (self._finished or self._broken):
                self._finished = True
                await self._channel.finish()

    async def reset(self) -> None:
        """Abort the stream, so that nothing more is sent or received. Never raises, and does not wait for the peer."""
        if not self._broken:
            self._broken = True
            await self._channel.reset()

    async def receive_rest(self, limit: int, timeout: float) -> bytes:
        """Return all bytes that the peer sends until it finishes, for protocols without frames.

        Raise `FrameRejected` for more than `limit` bytes.
        """
        data = bytes(self._buffer)
        del self._buffer[:]
        try:
            with trio.fail_after(timeout):
                while piece := await self._channel.read(_READ_SIZE):
                    data += piece
                    if len(data) > limit:
                        raise FrameRejected(f"An answer is over the limit of {limit} bytes.")
        except trio.TooSlowError:
            await self.reset()
            raise StreamStalled("The peer did not send in time.") from None
        self._peer_finished = True
        return data

    async def drain(self, limit: int, timeout: float) -> None:
        """Read and discard data until the peer finishes.

        Reset the stream if the peer sends more than `limit` bytes, or takes more than `timeout` seconds.
        """
        del self._buffer[:]
        with trio.move_on_after(timeout):
            while limit > 0 and not (self._peer_finished or self._broken):
                data = await self._channel.read(_READ_SIZE)
                limit -= len(data)
                self._peer_finished = not data
        if not self._peer_finished:
            await self.reset()

    @property
    def is_over(self) -> bool:
        """Whether nothing can be sent or received any more."""
        return self._broken or (self._peer_finished and self._finished)

    async def __aenter__(self) -> "Stream":
        return self

    async def __aexit__(
        self, exc_type: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if not self.is_over:
            await self.reset()

    async def _fill_buffer(self, size: int, timeout: float) -> bool:
        """Read until at least `size` bytes are in the buffer. Return False if the peer finished before that.

        Raise `trio.TooSlowError` after `timeout` seconds.
        """
        if len(self._buffer) >= size:
            return True  # Most frames arrive in one piece, and setting a time limit costs more than reading them.
        with trio.fail_after(timeout):
            while len(self._buffer) < size:
                data = await self._channel.read(max(_READ_SIZE, size - len(self._buffer)))
                if not data:
                    return False
                self._buffer += data
        return True


StreamHandler = Callable[[Stream], Awaitable[None]]
"""A function that serves one stream. An exception in it is logged and resets the stream, but never ends the host."""


def _compute_timeout(size: int) -> float:
    return _PATIENCE + math.ceil(size / _MIN_RATE)
