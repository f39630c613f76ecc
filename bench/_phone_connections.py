"""The HTTP connections of one simulated phone. They cost so little that one process can play 500 phones."""

import asyncio
import gzip
import time
from collections.abc import AsyncGenerator, AsyncIterator, Mapping
from typing import Final, NamedTuple

from folkmoot.support.tls import create_unverified_context

__all__ = ["Connections", "Response"]

_IDLE_SECONDS: Final = 4
"""How long an unused connection is kept. The node closes it soon afterwards."""
_TLS: Final = create_unverified_context()


class Response(NamedTuple):
    """A response, with the names of its headers in lower case."""

    status: int
    headers: Mapping[str, str]
    body: bytes


class _Connection(NamedTuple):
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter


class Connections:
    """Sends requests to a port of this computer, and keeps cookies and connections as a browser does.

    A connection that fails raises `OSError` or `EOFError`.
    """

    def __init__(self, origin: str, cookie: str) -> None:
        self._origin = origin
        name, _, value = cookie.partition("=")
        self._cookies = {name: value}
        self._idle: list[tuple[_Connection, asyncio.TimerHandle]] = []

    async def send(self, method: str, path: str, body: bytes = b"", kind: str = "application/json") -> Response:
        """Send a request, and return the whole response."""
        connection, status, headers = await self._begin(method, path, body, kind)
        try:
            if "content-length" in headers:
                data = await connection.reader.readexactly(int(headers["content-length"]))
            else:
                data = b"".join([chunk async for chunk in _read_chunks(connection.reader)])
        except BaseException:  # also after a cancellation, so that no connection stays open
            connection.writer.close()
            raise
        self._idle.append((connection, asyncio.get_running_loop().call_later(_IDLE_SECONDS, connection.writer.close)))
        return Response(status, headers, gzip.decompress(data) if "content-encoding" in headers else data)

    async def follow(self, path: str) -> AsyncGenerator[tuple[str, str], None]:
        """Yield the name and the data of each event in a stream."""
        connection, status, _ = await self._begin("GET", path, b"", "text/plain")
        try:
            if status != 200:
                raise ConnectionRefusedError(status)
            rest = b""
            async for chunk in _read_chunks(connection.reader):
                *events, rest = (rest + chunk).split(b"\r\n\r\n")
                for event in events:
                    fields = [line.partition(": ") for line in event.decode().split("\r\n")]
                    name = "".join(value for field, _, value in fields if field == "event")
                    yield name, "\n".join(value for field, _, value in fields if field == "data")
        finally:
            connection.writer.close()

    def close(self) -> None:
        """Close the connections that are not in use."""
        while self._idle:
            connection, timer = self._idle.pop()
            timer.cancel()
            connection.writer.close()

    async def _begin(self, method: str, path: str, body: bytes, kind: str) -> tuple[_Connection, int, dict[str, str]]:
        host = self._origin.partition("://")[2]
        headers = {
            "host": host,
            "origin": self._origin,
            "cookie": "; ".join(map("=".join, self._cookies.items())),
            "sec-fetch-mode": "cors",
            "accept-encoding": "gzip",
            "clock": time.time_ns() // 1_000_000,
            "content-type": kind,
            "content-length": len(body),
        }
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        request = f"{method} {path} HTTP/1.1\r\n{lines}\r\n".encode() + body
        while self._idle:
            connection, timer = self._idle.pop()
            timer.cancel()
            if connection.writer.is_closing():
                continue
            try:
                return await self._exchange(connection, request)
            except (OSError, EOFError):  # The node has closed it meanwhile. A browser then takes another one.
                continue
        name, _, port = host.partition(":")
        if self._origin.startswith("https:"):
            streams = await asyncio.open_connection("127.0.0.1", int(port), ssl=_TLS, server_hostname=name)
        else:
            streams = await asyncio.open_connection("127.0.0.1", int(port))
        return await self._exchange(_Connection(*streams), request)

    async def _exchange(self, connection: _Connection, request: bytes) -> tuple[_Connection, int, dict[str, str]]:
        try:
            connection.writer.write(request)
            first, *lines = (await connection.reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
        except BaseException:  # also after a cancellation, so that no connection stays open
            connection.writer.close()
            raise
        headers = {}
        for line in lines:
            name, _, value = line.partition(": ")
            headers[name.lower()] = value
            if name.lower() == "set-cookie":
                cookie, _, content = value.partition(";")[0].partition("=")
                self._cookies[cookie] = content
        return connection, int(first.split()[1]), headers


async def _read_chunks(reader: asyncio.StreamReader) -> AsyncIterator[bytes]:
    while size := int(await reader.readuntil(b"\r\n"), 16):
        yield (await reader.readexactly(size + 2))[:-2]
    await reader.readuntil(b"\r\n")
