"""Read the frames of Yamux, the protocol with which libp2p carries many streams over one connection.

Ordinary data goes directly to its stream, which is faster than libp2p's own read loop.
"""

import struct
from typing import Any, Protocol

import trio
from libp2p.abc import ISecureConn
from libp2p.stream_muxer.yamux.yamux import HEADER_SIZE, TYPE_DATA, YAMUX_HEADER_FORMAT

from .libp2p_patches import MAX_WINDOW

_BODY_TIMEOUT = 60.0  # seconds to wait for a frame's data after its header


class DataReceiver(Protocol):
    """Interface for the object to which `FrameReader` passes the payload of each Yamux data frame."""

    def deliver_data(self, stream_id: int, data: bytes) -> None:
        """Append a data frame's payload to the read buffer of the stream `stream_id`, unless that stream has ended."""


class FrameReader:
    """Wraps an encrypted connection for libp2p's Yamux, and delivers ordinary data frames directly to their streams.

    Only the other frames reach libp2p's read loop. That loop is slow: it takes three locks for each frame, and for each
    lock Trio goes through all its tasks.
    """

    def __init__(self, conn: ISecureConn, receiver: DataReceiver) -> None:
        self._conn = conn
        self._receiver = receiver
        self._message = b""  # the current Noise message, which usually holds one frame
        self._at = 0
        self.last_received_at = trio.current_time()
        """The time at which data last arrived, by Trio's clock."""

    def __getattr__(self, name: str) -> Any:
        return getattr(self._conn, name)

    async def read(self, _: int) -> bytes:
        """Return the header of the next frame for libp2p to handle, such as a ping or a window update.

        Ordinary data frames that arrive before it are delivered directly to their streams.
        """
        while True:
            header = await self._next(HEADER_SIZE)
            _, kind, flags, stream_id, length = struct.unpack(YAMUX_HEADER_FORMAT, header)
            if kind != TYPE_DATA or flags or not 0 < length <= MAX_WINDOW:
                return header
            self._receiver.deliver_data(stream_id, await self.read_body(length))
            await trio.lowlevel.checkpoint()  # a peer may send thousands of small frames at once

    async def read_body(self, length: int) -> bytes:
        """Return the data of the frame whose header was read last.

        length: its size in bytes.
        """
        if self._at + length <= len(self._message):
            return await self._next(length)
        with trio.fail_after(_BODY_TIMEOUT):
            return await self._next(length)

    async def _next(self, size: int) -> bytes:
        start = self._at
        end = self._at + size
        if end <= len(self._message):
            self._at = end
            return self._message[start:end]
        data = bytearray(self._message[start:])
        while len(data) < size:
            self._message = await self._conn.read()
            self.last_received_at = trio.current_time()
            self._at = min(size - len(data), len(self._message))
            data += self._message[: self._at]
        return bytes(data)
