"""Fixes for the HTTP/1.1 and HTTP/2 handling of the web server Hypercorn 0.18. Slow to import.

`apply_patches` replaces the classes that Hypercorn looks up by name for each connection.
"""

import functools
import math
from collections.abc import Awaitable, Callable
from dataclasses import replace
from time import monotonic
from typing import TYPE_CHECKING, Any, Final, cast

import h2.events
import h11
import hypercorn.protocol
import hypercorn.trio.task_group
import hypercorn.trio.tcp_server
import trio
from hypercorn.events import Closed, Event, RawData
from hypercorn.protocol.events import Event as StreamEvent
from hypercorn.protocol.events import Response
from hypercorn.protocol.h2 import H2Protocol
from hypercorn.protocol.h11 import H11Protocol
from hypercorn.trio.task_group import _handle
from hypercorn.trio.tcp_server import TCPServer
from hypercorn.typing import ConnectionState

if TYPE_CHECKING:
    from hypercorn.config import Config
    from hypercorn.trio.worker_context import TrioSingleTask, WorkerContext
    from hypercorn.typing import AppWrapper, TaskGroup

_IDLE_SECONDS: Final = 5.0
"""The number of idle seconds after which a connection is closed."""
_GRACE_TURNS: Final = 10
"""The number of event loop iterations that a late request gets before its connection is closed."""
_MAX_WRITE: Final = 1 << 18  # bytes


class _Http1(H11Protocol):
    """HTTP/1.1. Requests to switch to another protocol are answered as ordinary requests, as RFC 9110 allows.

    Hypercorn itself answers a second time if bytes follow a WebSocket request, which h11 does not allow, and invalid
    HTTP/2 settings end the connection with an exception. Clients can still use HTTP/2 by starting with it.
    """

    _head = b""

    async def _check_protocol(self, event: h11.Request) -> None:
        await super()._check_protocol(_without_upgrade(event))

    async def _create_stream(self, request: h11.Request) -> None:
        await super()._create_stream(_without_upgrade(request))

    async def stream_send(self, event: StreamEvent) -> None:
        """Send a part of a response. One that begins before the request has fully arrived ends the connection.

        Unpatched, Hypercorn closes such a connection without saying so, and the client's next request on it is lost.
        """
        if isinstance(event, Response) and self.connection.their_state is h11.SEND_BODY:
            event = replace(event, headers=[*event.headers, (b"connection", b"close")])
        await super().stream_send(event)

    async def _send_h11_event(
        self, event: h11.Data | h11.EndOfMessage | h11.InformationalResponse | h11.Response
    ) -> None:
        """Send the head of a response together with the first part of its body, as ASGI requires.

        Unpatched, Hypercorn writes the head, the body and the end separately.
        """
        try:
            data = self._head + (self.connection.send(event) or b"")
        except h11.LocalProtocolError:
            if self.connection.their_state != h11.ERROR:
                raise
            return
        self._head = data if isinstance(event, h11.Response) else b""
        if data and not self._head:
            await self.send(RawData(data=data))


def _without_upgrade(request: h11.Request) -> h11.Request:
    """Return the request without its `Upgrade` header."""
    if all(name != b"upgrade" for name, _ in request.headers):
        return request
    headers = [(name, value) for name, value in request.headers if name != b"upgrade"]
    return h11.Request(method=request.method, target=request.target, headers=headers, http_version=request.http_version)


class _Http2(H2Protocol):
    async def handle(self, event: Event) -> None:
        """Handle an event of the connection. Unpatched, a response waits for ever once the connection has ended."""
        if isinstance(event, Closed):
            self.closed = True
            for buffer in list(self.stream_buffers.values()):
                await buffer.close()
        await super().handle(event)

    async def _handle_events(self, events: list[h2.events.Event]) -> None:
        """Handle HTTP/2 events, but ignore body data for a request that was already answered.

        Unpatched, Hypercorn ends the connection with a KeyError on such data.
        """
        for event in events:
            if isinstance(event, h2.events.DataReceived) and event.stream_id not in self.streams:
                # The client needs flow-control credit for other requests on the connection.
                self.connection.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
            else:
                await super()._handle_events([event])
        await self._flush()


class _RequestQueue:
    """The ASGI events of one request, on their way to the application. Its response discards the unread body.

    Unpatched, Hypercorn waits for ever for room in the queue of a request that was refused unread. That keeps its
    memory, and stops all other requests on the connection.
    """

    def __init__(self, size: int) -> None:
        self._sender, self.receiver = trio.open_memory_channel[Any](size)
        self._is_answered = False

    async def put(self, event: Any) -> None:
        """Pass an event on to the application, and wait if the queue is full."""
        if not (self._is_answered and event.get("more_body")):
            await self._sender.send(event)

    async def respond(self, send: Callable[[Any], Awaitable[None]], message: Any) -> None:
        """Send a part of the response.

        send: not stored, since that cycle of references would keep the body until the garbage collector runs.
        """
        if not self._is_answered:
            self._is_answered = True
            queue = self.receiver.statistics()
            unread = [
                self.receiver.receive_nowait() for _ in range(queue.current_buffer_used + queue.tasks_waiting_send)
            ]
            for event in unread:
                if not event.get("more_body"):
                    self._sender.send_nowait(event)
        await send(message)


class _RequestTasks(hypercorn.trio.task_group.TaskGroup):
    async def spawn_app(
        self, app: "AppWrapper", config: "Config", scope: Any, send: Callable[[Any], Awaitable[None]]
    ) -> Callable[[Any], Awaitable[None]]:
        """Start to answer a request, as Hypercorn does, but with a `_RequestQueue`."""
        queue = _RequestQueue(config.max_app_queue_size)
        respond = functools.partial(queue.respond, send)
        threads = (trio.to_thread.run_sync, trio.from_thread.run)
        self.spawn(_handle, app, config, scope, queue.receiver.receive, respond, *threads)
        return queue.put


class _SafeStream:
    """A stream for Hypercorn that reports a connection closed during a write as broken.

    Hypercorn closes connections while a response is being written, and treats the resulting exception as a fault.
    """

    def __init__(self, stream: trio.abc.Stream) -> None:
        self._stream = stream

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)  # Hypercorn detects encryption by the stream's attributes.

    async def send_all(self, data: bytes) -> None:
        """Send all data. Raises `BrokenResourceError` also if the connection is being closed."""
        try:
            if len(data) <= _MAX_WRITE:
                await self._stream.send_all(data)
                return
            # Encrypted data is held in memory a second time until it is read, so encrypt it in parts.
            for start in range(0, len(data), _MAX_WRITE):
                await self._stream.send_all(memoryview(data)[start : start + _MAX_WRITE])
        except trio.BusyResourceError as error:
            raise trio.BrokenResourceError from error


class _IdleTimeout:
    """A timeout that closes an idle HTTP connection.

    It runs a single task for the connection's whole life, while Hypercorn's own version starts one after each response.
    It uses the computer's clock, as clients do to decide whether the connection still exists.
    """

    def __init__(self) -> None:
        self._waits = trio.CancelScope()
        self._until = math.inf
        self._begun = False

    async def restart(self, task_group: "TaskGroup", action: Callable[[], Awaitable[None]]) -> None:
        """Start the timeout, because the connection is idle now.

        action: closes the connection when the timeout expires. Only the action of the first call is used.
        """
        self._until = monotonic() + _IDLE_SECONDS
        if not self._begun:
            self._begun = True
            task_group.spawn(self._wait, action)

    async def stop(self) -> None:
        """Stop the timeout, because a request is being answered."""
        self._until = math.inf

    def end(self) -> None:
        """Cancel the timeout's background task for good, because no more requests can arrive on the connection."""
        self._waits.cancel()

    async def _wait(self, action: Callable[[], Awaitable[None]]) -> None:
        with self._waits:
            while True:
                await trio.sleep(max(0.0, min(self._until - monotonic(), _IDLE_SECONDS)))
                if monotonic() < self._until:
                    continue
                # If the node was busy for that long, a request may have arrived that it only handles now.
                expired_deadline = self._until
                for _ in range(_GRACE_TURNS):
                    await trio.lowlevel.checkpoint()
                if self._until == expired_deadline:
                    break
        if not self._waits.cancelled_caught:
            await action()


class Connection(TCPServer):
    """Hypercorn's server for one client's HTTP connection, with our own idle timeout and handling of failed writes.

    It answers requests until the connection ends or is idle for a while.
    """

    def __init__(
        self,
        app: "AppWrapper",
        config: "Config",
        context: "WorkerContext",
        stream: trio.abc.Stream,
        state: dict[str, Any],
    ) -> None:
        # Any kind of stream works, despite the annotation.
        super().__init__(app, config, context, ConnectionState(state), cast("trio.SSLStream[Any]", _SafeStream(stream)))
        self._quiet = _IdleTimeout()
        self.idle_task = cast("TrioSingleTask", self._quiet)

    async def _read_data(self) -> None:
        try:
            await super()._read_data()
        finally:
            self._quiet.end()


@functools.cache
def apply_patches() -> None:
    """Replace Hypercorn's HTTP/1.1 and HTTP/2 classes with this module's fixed ones. Further calls do nothing."""
    vars(hypercorn.protocol).update(H11Protocol=_Http1, H2Protocol=_Http2)
    vars(hypercorn.trio.tcp_server).update(TaskGroup=_RequestTasks)
