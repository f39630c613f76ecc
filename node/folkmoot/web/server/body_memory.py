"""Bound the memory that the bodies of all requests to a hall take together.

Small bodies are read at once, and the oldest gives way, so that no one can keep others out by sending slowly. Large
ones take turns instead, since a room full of phones would otherwise keep ending each other's uploads.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any, Final

import trio

from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.web.server.request_guard import send_too_busy

MAX_SMALL_BYTES: Final = 1 << 20
_SMALL_TOTAL: Final = 64 << 20
"""Enough for 60 phones that each send the largest request of a rescue."""
_LARGE_TOTAL: Final = 96 << 20
"""Enough for the largest archive and the largest attachment, so that no member can take all of it."""
_REQUEST_OVERHEAD: Final = 32 << 10
_PART_OVERHEAD: Final = 64
"""About the bytes that Python needs to hold a part of a body, however short it is."""
_WAIT_SECONDS: Final = 120.0
_RESPONSE_SECONDS: Final = 600.0
"""The time in which a client has to take the response to a large body, which is in memory until then."""


@dataclass(eq=False)
class _Request:
    """waits: how many of its tasks wait for the client. Only then can it be ended without interrupting its work."""

    cancel_scope: trio.CancelScope = field(default_factory=trio.CancelScope)
    waits: int = 0
    has_responded: bool = False

    @contextmanager
    def wait_for_client(self) -> Iterator[None]:
        """Let the request give way during the block."""
        self.waits += 1
        try:
            yield
        finally:
            self.waits -= 1


class SmallBodies:
    """Memory that requests share. If it runs out, the oldest that waits for its client ends with status 503."""

    def __init__(self) -> None:
        self._sizes: dict[_Request, int] = {}
        self._total = 0

    async def serve(self, app: Application, scope: Scope, receive: Receive, send: Send) -> None:
        """Let `app` answer a request. What it reads counts until the client has taken the response."""
        request = _Request()

        async def receive_counted() -> Any:
            with request.wait_for_client():
                message = await receive()
                self._count(request, len(message.get("body", b"")) + _PART_OVERHEAD)
            await trio.lowlevel.checkpoint_if_cancelled()
            return message

        async def send_response(message: Any) -> None:
            request.has_responded = True
            with request.wait_for_client():
                await send(message)

        try:
            with request.cancel_scope:
                self._count(request, _REQUEST_OVERHEAD + sum(len(name + value) for name, value in scope["headers"]))
                await app(scope, receive_counted, send_response)
        finally:
            self._total -= self._sizes.pop(request, 0)
        if request.cancel_scope.cancelled_caught and not request.has_responded:
            await send_too_busy(scope, send)

    def _count(self, request: _Request, size: int) -> None:
        self._sizes[request] = self._sizes.get(request, 0) + size
        self._total += size
        while self._total > _SMALL_TOTAL and (oldest := next((one for one in self._sizes if one.waits), None)):
            self._total -= self._sizes.pop(oldest)
            oldest.cancel_scope.cancel()


class LargeBodies:
    """Memory that requests reserve before they are read. One that finds no room for two minutes gets status 503."""

    def __init__(self) -> None:
        self._free = _LARGE_TOTAL
        self._freed = trio.lowlevel.ParkingLot()

    async def serve(self, app: Application, scope: Scope, receive: Receive, send: Send, size: int) -> None:
        """Let `app` answer a request as soon as there is room for `size` bytes."""
        with trio.move_on_after(_WAIT_SECONDS):
            while size > self._free:
                await self._freed.park()
        if size > self._free:
            await send_too_busy(scope, send)
            return
        cancel_scope = trio.CancelScope()

        async def send_in_time(message: Any) -> None:
            cancel_scope.deadline = min(cancel_scope.deadline, trio.current_time() + _RESPONSE_SECONDS)
            await send(message)

        self._free -= size
        try:
            with cancel_scope:
                await app(scope, receive, send_in_time)
        finally:
            self._free += size
            self._freed.unpark_all()
