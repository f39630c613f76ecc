"""Start one request at a time for each visitor, so that a vote waits for few of her pages, and not for all of them.

Trio runs every ready task before it looks at the network again, and a vote needs many such rounds. A visitor therefore
also rests between two turns if her request was slow, or if she sends several at once.
"""

import re
from collections import defaultdict
from collections.abc import AsyncIterator, Hashable
from contextlib import asynccontextmanager, nullcontext
from dataclasses import dataclass, field
from typing import Any, Final

import trio
from litestar.utils.path import normalize_path

from folkmoot.api.token_auth import Application, Receive, Scope, Send

_MAX_TURN_SECONDS: Final = 0.25
"""After this time the visitor's next request begins anyway, since the first may only be waiting for another node."""
_MAX_REST_SECONDS: Final = 0.25
_READING_METHODS: Final = ("GET", "HEAD")
_FILES: Final = re.compile(r"/static/.*|/worker\.js|/c/[^/]+/operations/[^/]+/contents/\d+")


def needs_turn(scope: Scope) -> bool:
    """Return whether a request may build a page or a draft. Files, signing in, joining and sending a vote do not."""
    path = normalize_path(scope["path"])  # The router ignores repeated slashes.
    if _FILES.fullmatch(path):
        return False
    return scope["method"] in _READING_METHODS or path.startswith("/c/")


@dataclass
class _Turn:
    began: float = field(default_factory=trio.current_time)
    ended: trio.Event = field(default_factory=trio.Event)


class _Queue:
    """The requests of one visitor. Times are on Trio's clock."""

    def __init__(self) -> None:
        self._next_in_line = trio.Lock()
        self._latest: _Turn | None = None
        self._resting_until = float("-inf")

    @property
    def is_awaited(self) -> bool:
        """Whether a request is waiting for its turn."""
        return self._next_in_line.locked()

    async def take_turn(self) -> _Turn:
        """Wait until the earlier requests have had their turns, and the rest after them is over."""
        async with self._next_in_line:
            if self._latest is not None and not self._latest.ended.is_set():
                with trio.move_on_after(_MAX_TURN_SECONDS):
                    await self._latest.ended.wait()
            while trio.current_time() < self._resting_until:  # noqa: ASYNC110  # The end can move.
                await trio.sleep_until(self._resting_until)
            self._latest = _Turn()
            return self._latest

    def end_turn(self, turn: _Turn | None) -> None:
        """Let the next request begin, if need be after a rest. Do nothing unless `turn` is running."""
        if turn is None or turn.ended.is_set():
            return
        turn.ended.set()
        now = trio.current_time()
        length = now - turn.began
        if length > _MAX_TURN_SECONDS or self.is_awaited:
            self._resting_until = max(self._resting_until, now + min(length, _MAX_REST_SECONDS))


class VisitorTurns:
    """A queue for each visitor. Nothing is refused or interrupted."""

    def __init__(self) -> None:
        self._queues: defaultdict[Hashable, _Queue] = defaultdict(_Queue)

    async def serve(self, app: Application, scope: Scope, receive: Receive, send: Send, visitor: Hashable) -> None:
        """Let `app` answer a request in its turn.

        A request with a body joins the queue when `app` has read all of it, and a turn ends when the response begins.
        So uploads, streams and downloads hold no turn. A page is not built if its visitor leaves while it waits.

        visitor: names the queue. Queues are kept, so strangers must not be able to choose this.
        """
        queue = self._queues[visitor]
        turn: _Turn | None = None

        async def receive_in_turn() -> Any:
            nonlocal turn
            message = await receive()
            if turn is None and message["type"] == "http.request" and not message.get("more_body"):
                turn = await queue.take_turn()
            return message

        async def send_after_turn(message: Any) -> None:
            queue.end_turn(turn)
            await send(message)

        try:
            if scope["method"] in _READING_METHODS:
                has_left = trio.Event()
                async with _cancel_on_disconnect(receive, has_left) if queue.is_awaited else nullcontext():
                    turn = await queue.take_turn()
                if has_left.is_set():
                    return
            await app(scope, receive_in_turn, send_after_turn)
        finally:
            queue.end_turn(turn)


@asynccontextmanager
async def _cancel_on_disconnect(receive: Receive, has_left: trio.Event) -> AsyncIterator[None]:
    """End the block and set `has_left` if the client gives up, so that abandoned requests do not pile up."""

    async def watch() -> None:
        while (await receive())["type"] != "http.disconnect":
            pass
        has_left.set()
        nursery.cancel_scope.cancel()

    async with trio.open_nursery() as nursery:
        nursery.start_soon(watch)
        yield
        nursery.cancel_scope.cancel()
