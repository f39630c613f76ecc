"""Tests of the API's server: what its connections can do to the node."""

import gc
import http.client
import os
import weakref
from contextlib import AsyncExitStack, closing
from functools import partial
from pathlib import Path
from typing import Final

import pytest
import trio
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import ConnectionTerminated, StreamEnded
from trio.testing import wait_all_tasks_blocked

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.api.server import HOST, open_listener, serve
from folkmoot.api.token_auth import Receive, Scope, Send
from folkmoot.embedding import run_node
from folkmoot.support.isolated_tasks import FaultCounter
from tests.support.harness.clocks import Clock
from tests.support.nodes.homes import SETTINGS

pytestmark = pytest.mark.trio


@pytest.fixture
def quick(clock: Clock, monkeypatch: pytest.MonkeyPatch) -> Clock:
    """Make the server use the test's clock for its timeouts of idle connections, too."""
    monkeypatch.setattr("folkmoot.api.hypercorn_patches.monotonic", clock.current_time)
    return clock


_LARGE_BODY_BYTES: Final = 1 << 26  # more than the socket buffers hold


@pytest.mark.slow
async def test_a_client_that_does_not_read_cannot_delay_the_shutdown() -> None:
    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        assert scope["type"] == "http"
        await send({"type": "http.response.start", "status": 200, "headers": []})
        await send({"type": "http.response.body", "body": bytes(_LARGE_BODY_BYTES)})

    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, app, open_listener(0))
        reader = await trio.open_tcp_stream(HOST, port)
        await reader.send_all(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        received = len(await reader.receive_some(1))
        await wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
        with trio.CancelScope(shield=True):
            # A server that waited for the client would send the whole body now.
            async for piece in reader:
                received += len(piece)
    await reader.aclose()
    assert received < _LARGE_BODY_BYTES


async def _refuse_request(scope: Scope, receive: Receive, send: Send) -> None:
    """Answer a request before it has arrived completely, as the API does without a token."""
    assert scope["type"] == "http"
    await send({"type": "http.response.start", "status": 401, "headers": [(b"content-length", b"2")]})
    await send({"type": "http.response.body", "body": b"no"})


async def test_response_is_sent_at_once_and_connection_stays_open_until_idle(quick: Clock) -> None:
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, _refuse_request, open_listener(0))
        async with await trio.open_tcp_stream(HOST, port) as stream:
            for _ in range(3):
                await stream.send_all(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
                answer = await stream.receive_some(1 << 16)
                assert (answer[:12], answer[-6:]) == (b"HTTP/1.1 401", b"\r\n\r\nno")
                await wait_all_tasks_blocked()
                quick.pass_by(4)
            quick.pass_by(4)
            assert await stream.receive_some(1) == b""
        nursery.cancel_scope.cancel()


async def test_a_response_before_the_body_says_that_the_connection_ends() -> None:
    def post_twice(port: int) -> list[int]:
        statuses = []
        with closing(http.client.HTTPConnection(HOST, port)) as connection:
            for _ in range(2):
                connection.request("POST", "/", headers={"content-length": "4"})  # The body is late.
                response = connection.getresponse()
                response.read()
                statuses.append(response.status)
        return statuses

    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, _refuse_request, open_listener(0))
        assert await trio.to_thread.run_sync(post_twice, port) == [401, 401]
        nursery.cancel_scope.cancel()


async def test_requests_sent_to_a_busy_node_are_answered(quick: Clock) -> None:
    """A busy node may read a request seconds after the connection began, as when 250 phones connect at once."""
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, _refuse_request, open_listener(0))
        for _ in range(20):
            async with await trio.open_tcp_stream(HOST, port) as stream:
                await wait_all_tasks_blocked()
                os.write(stream.socket.fileno(), b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
                quick.pass_by(6)
                assert (await stream.receive_some(12)) == b"HTTP/1.1 401"
        nursery.cancel_scope.cancel()


async def _wait_for_disconnect(scope: Scope, receive: Receive, send: Send) -> None:
    """Send no answer to a request, and wait until the client disconnects."""
    while (await receive())["type"] != "http.disconnect":
        pass


@pytest.mark.parametrize(
    "said",
    [
        b"",
        b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n",
        b"GET / HTTP",
        b"\x16\x03\x01",
        b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\xff",
    ],
)
async def test_a_closed_connection_makes_room_for_the_next(said: bytes) -> None:
    limits = ConnectionLimits(1, 1)
    async with trio.open_nursery() as nursery:
        port = await nursery.start(partial(serve, _wait_for_disconnect, open_listener(0), limits=limits))
        async with await trio.open_tcp_stream(HOST, port) as stream:
            await stream.send_all(said)
            await stream.send_eof()
            async for _ in stream:
                pass
        await wait_all_tasks_blocked()
        with limits.reserve_slot(HOST) as free:
            assert free
        nursery.cancel_scope.cancel()


async def test_a_websocket_request_gets_an_ordinary_answer() -> None:
    faults = FaultCounter()
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, _refuse_request, open_listener(0), faults)
        for trailing in (b"", b"\x81\x05hello", b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"):
            async with await trio.open_tcp_stream(HOST, port) as stream:
                await stream.send_all(
                    b"GET /v1/node HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                    b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n" + trailing
                )
                assert (await stream.receive_some(12)) == b"HTTP/1.1 401"
        nursery.cancel_scope.cancel()
    assert not faults.counts


async def test_a_request_body_that_continues_after_the_response_does_not_break_the_http2_connection() -> None:
    faults = FaultCounter()
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, _refuse_request, open_listener(0), faults)
        async with await trio.open_tcp_stream(HOST, port) as stream:
            client = H2Connection(H2Configuration(header_encoding="utf-8"))
            client.initiate_connection()
            for number in (1, 3, 5):
                headers = [(":method", "POST"), (":path", "/"), (":scheme", "http"), (":authority", "localhost")]
                client.send_headers(number, headers)
                await stream.send_all(client.data_to_send())
                answered = False
                while not answered:
                    for event in client.receive_data(await stream.receive_some(1 << 16)):
                        assert not isinstance(event, ConnectionTerminated)
                        answered |= isinstance(event, StreamEnded) and event.stream_id == number
                for _ in range(5):
                    client.send_data(number, bytes(1000))
                await stream.send_all(client.data_to_send())
        nursery.cancel_scope.cancel()
    assert not faults.counts


async def test_an_error_caused_by_a_connection_ends_only_that_one(monkeypatch: pytest.MonkeyPatch) -> None:
    async def fail(*_: object) -> None:
        raise KeyError("a stream")

    faults = FaultCounter()
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, _refuse_request, open_listener(0), faults)
        with monkeypatch.context() as broken:
            broken.setattr("hypercorn.protocol.ProtocolWrapper.handle", fail)
            async with await trio.open_tcp_stream(HOST, port) as stream:
                await stream.send_all(b"x")
                assert await stream.receive_some(1) == b""
        async with await trio.open_tcp_stream(HOST, port) as stream:
            await stream.send_all(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
            assert (await stream.receive_some(12)) == b"HTTP/1.1 401"
        nursery.cancel_scope.cancel()
    assert faults.counts == {"api": 1}


async def test_a_body_that_is_refused_unread_does_not_stop_its_connection() -> None:
    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        await wait_all_tasks_blocked()  # The parts of the body fill the queue.
        await send({"type": "http.response.start", "status": 403, "headers": []})
        await send({"type": "http.response.body", "body": b"no"})

    client = H2Connection()
    client.initiate_connection()
    headers = [(":method", "POST"), (":path", "/"), (":scheme", "http"), (":authority", "localhost")]
    client.send_headers(1, headers)
    for _ in range(30):
        client.send_data(1, b"part")
    client.send_headers(3, headers, end_stream=True)
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, app, open_listener(0))
        async with await trio.open_tcp_stream(HOST, port) as stream:
            await stream.send_all(client.data_to_send())
            ended = set()
            with trio.fail_after(60):
                while ended != {1, 3}:
                    events = client.receive_data(await stream.receive_some())
                    ended |= {event.stream_id for event in events if isinstance(event, StreamEnded)}
        nursery.cancel_scope.cancel()


async def test_what_a_request_holds_is_freed_without_the_garbage_collector() -> None:
    held = weakref.WeakSet()

    class Body:
        pass

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        held.add(scope["state"].setdefault("body", Body()))
        await send({"type": "http.response.start", "status": 200, "headers": []})
        await send({"type": "http.response.body", "body": b"yes"})

    gc.disable()
    try:
        async with trio.open_nursery() as nursery:
            port = await nursery.start(serve, app, open_listener(0))
            async with await trio.open_tcp_stream(HOST, port) as stream:
                await stream.send_all(b"GET / HTTP/1.1\r\nhost: localhost\r\n\r\n")
                assert b"200" in await stream.receive_some()
                await wait_all_tasks_blocked()
                assert not held
            nursery.cancel_scope.cancel()
    finally:
        gc.enable()


async def test_a_request_ends_when_its_http2_connection_breaks() -> None:
    ended = trio.Event()

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        assert (await receive())["type"] == "http.disconnect"
        await wait_all_tasks_blocked()
        await send({"type": "http.response.start", "status": 400, "headers": []})
        await send({"type": "http.response.body", "body": b"no"})
        ended.set()

    client = H2Connection()
    client.initiate_connection()
    client.send_headers(1, [(":method", "PUT"), (":path", "/"), (":scheme", "http"), (":authority", "localhost")])
    async with trio.open_nursery() as nursery:
        port = await nursery.start(serve, app, open_listener(0))
        async with await trio.open_tcp_stream(HOST, port) as stream:
            await stream.send_all(client.data_to_send())
            await stream.send_eof()
            with trio.fail_after(60):
                await ended.wait()
        nursery.cancel_scope.cancel()


@pytest.mark.slow
async def test_the_api_limits_connections_without_the_token(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.runtime.run._API_CONNECTIONS", 1, raising=False)
    monkeypatch.setattr("folkmoot.api.hypercorn_patches.monotonic", lambda: 0.0)  # No connection ends for being idle.
    (tmp_path / "settings.toml").write_text(SETTINGS)
    async with run_node(tmp_path) as node, AsyncExitStack() as stack:

        async def is_answered(path: str, authorization: str) -> bool:
            port = int(node.api.rpartition(":")[2])
            stream = await stack.enter_async_context(await trio.open_tcp_stream(HOST, port))
            request = f"GET {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: {authorization}\r\n\r\n"
            try:
                await stream.send_all(request.encode())
                return bool(await stream.receive_some())
            except trio.BrokenResourceError:
                return False

        for _ in range(3):
            assert await is_answered("/v1/councils", node.headers["authorization"])
        assert await is_answered("/health", "none")
        assert not await is_answered("/health", "none")
