"""Tell open pages about a change one after the other, so that their reloads leave time for people's presses."""

from bisect import insort
from dataclasses import dataclass, field
from math import inf
from operator import attrgetter
from time import perf_counter
from typing import Any, Final

import trio

from folkmoot.api.token_auth import Send

_TURN_FACTOR: Final = 2.5
"""The length of a turn, as a multiple of the time that one page takes. The rest is left for presses and counting."""
_FREE_TURNS: Final = 2
"""How many pages may follow the first one at once after a quiet period."""
_MAX_COST: Final = 0.25  # seconds; a rare page that takes longer, such as the very first, says little about the next
_MAX_YIELDED_TURNS: Final = 4
"""For how many turns' length a page gives way to other requests. Without a limit, one visitor could stop
all updates.
"""
_CROWD: Final = 8
"""With up to this many waiting pages, each has its turn within about a second."""
_CROWDED_SECONDS: Final = 30


@dataclass(eq=False)
class _Place:
    since: float
    is_first: trio.Event = field(default_factory=trio.Event)


class ReloadTurns:
    """The queue of a node's open pages that show an older state.

    The pace follows what pages have recently cost on this computer, and not when their requests arrive, which depends
    on each phone's connection. A page that someone opens, or that fetches the result of a press, never waits here.
    The queue gives way to such requests, so it also slows down if pages take longer than expected.
    """

    def __init__(self) -> None:
        self._queue: list[_Place] = []
        self._cost = 0.02
        """The moving average of the time that a page takes, in seconds."""
        self._busy_until = float("-inf")
        """When the turns that were given so far end, on Trio's clock."""
        self._resting_until = float("-inf")
        """Until when the node is kept free after the latest page or press, on Trio's clock."""
        self._crowded_until = float("-inf")

    @property
    def is_crowded(self) -> bool:
        """Whether many pages have waited at the same time in the last half minute."""
        return trio.current_time() < self._crowded_until

    def __len__(self) -> int:
        return len(self._queue)

    async def wait(self, since: float | None = None, patience: float = inf) -> bool:
        """Return True when it is this page's turn to reload, or False if others are still ahead after `patience`.

        since: when the page first asked, on Trio's clock. It gets its place back, but holds up no one while it is away.
        """
        place = _Place(trio.current_time() if since is None else since)
        insort(self._queue, place, lo=min(1, len(self._queue)), key=attrgetter("since"))
        if len(self._queue) > _CROWD:
            self._crowded_until = trio.current_time() + _CROWDED_SECONDS
        try:
            if self._queue[0] is not place:
                with trio.move_on_after(patience):
                    await place.is_first.wait()
            if self._queue[0] is not place:
                return False
            await self._keep_pace()
            return True
        finally:
            self._queue.remove(place)
            if self._queue:
                self._queue[0].is_first.set()

    async def _keep_pace(self) -> None:
        length = _TURN_FACTOR * self._cost
        await trio.sleep_until(self._busy_until - _FREE_TURNS * length)
        with trio.move_on_after(_MAX_YIELDED_TURNS * length):
            while trio.current_time() < self._resting_until:  # noqa: ASYNC110  # The end can move.
                await trio.sleep_until(self._resting_until)
        self._busy_until = max(self._busy_until, trio.current_time()) + length

    def record_cost(self, seconds: float) -> None:
        """Take into account that a page took this long."""
        self._cost += (min(seconds, _MAX_COST) - self._cost) / 8

    def give_way(self) -> None:
        """Hold the queue for the time of one page. A press takes several requests, and the next may be on its way."""
        self._resting_until = trio.current_time() + self._cost

    def measure(self, send: Send) -> Send:
        """Wrap the `send` of a GET request that begins now, so that its cost is recorded if it returns a page."""
        started = perf_counter()

        async def send_measured(message: Any) -> None:
            if message["type"] == "http.response.start" and _is_page(message):
                self.record_cost(perf_counter() - started)
                self.give_way()
            await send(message)

        return send_measured


def _is_page(start: Any) -> bool:
    headers: dict[bytes, bytes] = dict(start["headers"])
    return start["status"] == 200 and headers.get(b"content-type", b"").startswith(b"text/html")
