"""Tests: libp2p and Hypercorn still have the faults that Folkmoot patches.

If one fails after an upgrade, remove the test, its patch and its row in docs/audit.md.
"""

import inspect
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from importlib.metadata import version
from typing import Any

import h11
import hypercorn.protocol
import libp2p.io.utils
import libp2p.network.connection.swarm_connection
import libp2p.utils.varint
import pytest
import trio
from h2.connection import H2Connection
from hypercorn.app_wrappers import ASGIWrapper
from hypercorn.config import Config
from hypercorn.protocol.h2 import H2Protocol
from hypercorn.protocol.h11 import H11Protocol
from hypercorn.trio.tcp_server import TCPServer
from hypercorn.trio.worker_context import WorkerContext
from libp2p.io.exceptions import IncompleteReadError
from trio.testing import wait_all_tasks_blocked

from scripts.audit_reference import AUDIT
from tests.unit.engine.transport.test_libp2p_patches import ChunkedConnection

_GET = b"GET / HTTP/1.1\r\nHost: localhost\r\n"
_HEAD = {"type": "http.response.start", "status": 401, "headers": []}


def test_the_guide_names_the_installed_versions() -> None:
    hypercorn_series = version("hypercorn").rpartition(".")[0]
    assert f"py-libp2p {version('libp2p')} and Hypercorn {hypercorn_series}." in AUDIT.read_text("utf-8")


@pytest.mark.trio
async def test_libp2p_gives_up_on_many_pieces() -> None:
    with pytest.raises(IncompleteReadError):
        await libp2p.io.utils.read_exactly(ChunkedConnection(*[b"a"] * 200), 200)


@pytest.mark.trio
async def test_libp2p_reads_a_line_of_any_length() -> None:
    line = bytes(1 << 23) + b"\n"
    length = [bytes([byte]) for byte in libp2p.utils.varint.encode_uvarint(len(line))]
    assert len(await libp2p.utils.varint.read_delim(ChunkedConnection(*length, line))) == 1 << 23


def test_libp2p_uses_the_root_logger() -> None:
    assert re.search(r"\blogging\.(debug|warning)\(", inspect.getsource(libp2p.network.connection.swarm_connection))


@pytest.fixture
def unpatched(monkeypatch: pytest.MonkeyPatch) -> None:
    """Undo the patches that an earlier test's server has applied to this process."""
    monkeypatch.setattr(hypercorn.protocol, "H11Protocol", H11Protocol)
    monkeypatch.setattr(hypercorn.protocol, "H2Protocol", H2Protocol)


def create_server(app: Any, stream: Any) -> TCPServer:
    return TCPServer(ASGIWrapper(app), Config(), WorkerContext(None), {}, stream)


@asynccontextmanager
async def connect(app: Any) -> AsyncIterator[tuple[trio.SocketStream, trio.SocketStream]]:
    """Serve one connection with Hypercorn's own classes, and yield the client's and the server's end of it."""
    client, server = map(trio.SocketStream, trio.socket.socketpair())
    async with client, server, trio.open_nursery() as nursery:
        nursery.start_soon(create_server(app, server).run)
        yield client, server
        await wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()


async def refuse(scope: Any, receive: Any, send: Any) -> None:
    await send(_HEAD)
    await send({"type": "http.response.body"})


@pytest.mark.trio
@pytest.mark.usefixtures("unpatched")
async def test_hypercorn_fails_on_bytes_after_an_upgrade() -> None:
    upgrade = b"Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: a\r\n"

    async def app(scope: Any, receive: Any, send: Any) -> None:
        await send({"type": "websocket.http.response.start", "status": 401, "headers": []})
        await send({"type": "websocket.http.response.body", "more_body": True})
        await receive()
        await receive()

    with pytest.RaisesGroup(h11.LocalProtocolError, flatten_subgroups=True):
        async with connect(app) as (client, _):
            await client.send_all(_GET + upgrade + b"\r\n")
            await client.receive_some()
            await client.send_all(b"more")


@pytest.mark.trio
@pytest.mark.usefixtures("unpatched")
async def test_hypercorn_sends_the_head_alone() -> None:
    async def app(scope: Any, receive: Any, send: Any) -> None:
        await send(_HEAD)
        await wait_all_tasks_blocked()
        await send({"type": "http.response.body", "body": b"body"})

    async with connect(app) as (client, _):
        await client.send_all(_GET + b"\r\n")
        assert b"body" not in await client.receive_some()


@pytest.mark.trio
@pytest.mark.usefixtures("unpatched")
async def test_hypercorn_fails_on_late_http2_data() -> None:
    http2 = H2Connection()
    http2.initiate_connection()
    http2.send_headers(1, [(":method", "POST"), (":path", "/"), (":scheme", "http"), (":authority", "localhost")])
    with pytest.RaisesGroup(KeyError, flatten_subgroups=True):
        async with connect(refuse) as (client, _):
            await client.send_all(http2.data_to_send())
            await wait_all_tasks_blocked()
            http2.send_data(1, b"late")
            await client.send_all(http2.data_to_send())


@pytest.mark.trio
@pytest.mark.usefixtures("unpatched")
async def test_hypercorn_fails_on_a_busy_connection() -> None:
    errors = []

    async def app(scope: Any, receive: Any, send: Any) -> None:
        try:
            await refuse(scope, receive, send)
        except trio.BusyResourceError as error:
            errors.append(error)
            await trio.sleep_forever()

    async with connect(app) as (client, server), trio.open_nursery() as nursery:
        nursery.start_soon(server.send_all, bytes(1 << 24))  # more than the socket's buffers hold
        await wait_all_tasks_blocked()
        await client.send_all(_GET + b"\r\n")
        await wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert errors
