"""Trio stream and listener classes with which a web server serves phones that connect through a gateway.

A gateway is a public server that forwards their connections.
"""

import socket
from typing import Final

import trio

from folkmoot.web.auth.code_attempt_limit import CLIENT_TOKEN_PREFIX


class PhoneConnection(trio.abc.HalfCloseableStream):
    """A stream to one phone, through a gateway.

    `socket` has the parts of a socket that the web server uses. In place of the phone's IP address it reports the
    gateway's client token, a pseudonym for that address.

    buffered: bytes that were already read from the stream, and that `receive_some` returns first.
    """

    def __init__(self, stream: trio.SocketStream, token: str, buffered: bytes) -> None:
        self.socket: Final = _PhoneSocket(f"{CLIENT_TOKEN_PREFIX}{token}", stream.socket, buffered[:1])
        self._buffered = buffered
        self._line = stream

    async def receive_some(self, max_bytes: int | None = None) -> bytes:
        """Return the next bytes from the phone. Empty at the end of the stream."""
        if not self._buffered:
            return bytes(await self._line.receive_some(max_bytes))
        await trio.lowlevel.checkpoint()
        chunk = self._buffered if max_bytes is None else self._buffered[:max_bytes]
        self._buffered = self._buffered[len(chunk) :]
        return chunk

    async def send_all(self, data: bytes | bytearray | memoryview) -> None:
        """Send all of `data` to the phone through the gateway, waiting while the send buffer is full."""
        await self._line.send_all(data)

    async def wait_send_all_might_not_block(self) -> None:
        """Wait until the connection to the phone has room in its send buffer, so that `send_all` might not block."""
        await self._line.wait_send_all_might_not_block()

    async def send_eof(self) -> None:
        """Close the sending half of the connection to the phone. Data can still be received."""
        await self._line.send_eof()

    async def aclose(self) -> None:
        """Close the connection."""
        await self._line.aclose()


class PhoneListener(trio.abc.Listener[PhoneConnection]):
    """A listener for phones that connect through a gateway. A web server uses it like one for its own port."""

    def __init__(self, incoming: trio.MemoryReceiveChannel[PhoneConnection]) -> None:
        self._incoming = incoming

    async def accept(self) -> PhoneConnection:
        """Wait for the next phone and return its connection."""
        return await self._incoming.receive()

    async def aclose(self) -> None:
        """Stop accepting phones."""
        await self._incoming.aclose()


class _PhoneSocket:
    family = socket.AF_INET

    def __init__(self, token: str, sock: trio.socket.SocketType, first_byte: bytes) -> None:
        self._token = token
        self._first_byte = first_byte
        self.shutdown = sock.shutdown

    async def recv(self, size: int, flags: int) -> bytes:
        """Peek at the first byte that the phone sent, by which the web server recognises TLS. Nothing is consumed."""
        assert flags == socket.MSG_PEEK
        await trio.lowlevel.checkpoint()
        return self._first_byte[:size]

    def getpeername(self) -> tuple[str, int]:
        return self._token, 0

    def getsockname(self) -> tuple[str, int]:
        return "gate", 0
