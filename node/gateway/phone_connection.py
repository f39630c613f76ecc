"""A phone's connection that reaches this web server through a gateway."""

import socket
from typing import Final

import trio

from node.web.auth.code_attempt_limit import CLIENT_TOKEN_PREFIX


class PhoneConnection(trio.abc.HalfCloseableStream):
    """A stream to one phone, through a gateway.

    `socket` has the parts of a socket that the web server uses. In place of the phone's IP address it reports the
    gateway's client token, a pseudonym for that address.

    ahead: bytes that were already read from the stream, and that `receive_some` returns first.
    """

    def __init__(self, line: trio.SocketStream, mark: str, ahead: bytes) -> None:
        self.socket: Final = _PhoneSocket(f"{CLIENT_TOKEN_PREFIX}{mark}", line.socket, ahead[:1])
        self._ahead = ahead
        self._line = line

    async def receive_some(self, max_bytes: int | None = None) -> bytes:
        """Return the next bytes from the phone. Empty at the end of the stream."""
        if not self._ahead:
            return bytes(await self._line.receive_some(max_bytes))
        await trio.lowlevel.checkpoint()
        piece = self._ahead if max_bytes is None else self._ahead[:max_bytes]
        self._ahead = self._ahead[len(piece) :]
        return piece

    async def send_all(self, data: bytes | memoryview) -> None:
        """Send all of `data`."""
        await self._line.send_all(data)

    async def wait_send_all_might_not_block(self) -> None:
        """Wait until there is room to send."""
        await self._line.wait_send_all_might_not_block()

    async def send_eof(self) -> None:
        """Signal that no more data follows."""
        await self._line.send_eof()

    async def aclose(self) -> None:
        """Close the connection."""
        await self._line.aclose()


class PhoneListener(trio.abc.Listener[PhoneConnection]):
    """A listener for phones that connect through a gateway. A web server uses it like one for its own port."""

    def __init__(self, coming: trio.MemoryReceiveChannel[PhoneConnection]) -> None:
        self._coming = coming

    async def accept(self) -> PhoneConnection:
        """Wait for the next phone and return its connection."""
        return await self._coming.receive()

    async def aclose(self) -> None:
        """Stop accepting phones."""
        await self._coming.aclose()


class _PhoneSocket:
    family = socket.AF_INET

    def __init__(self, mark: str, line: trio.socket.SocketType, first: bytes) -> None:
        self._mark = mark
        self._first = first
        self.shutdown = line.shutdown

    async def recv(self, size: int, flags: int) -> bytes:
        """Peek at the first byte that the phone sent, by which the web server recognises TLS. Nothing is consumed."""
        assert flags == socket.MSG_PEEK
        await trio.lowlevel.checkpoint()
        return self._first[:size]

    def getpeername(self) -> tuple[str, int]:
        return self._mark, 0

    def getsockname(self) -> tuple[str, int]:
        return "gate", 0
