"""The clock of the simulations, which moves on only when everything that was due has happened."""

from collections.abc import Callable
from heapq import heappop, heappush

__all__ = ["Timeline"]


class Timeline:
    """An event queue with its own clock, in ms. Events due at the same time happen in the order of their creation."""

    def __init__(self, now: int = 0) -> None:
        self.now = now
        self._queue: list[tuple[int, int, Callable[[], None]]] = []
        self._sequence = 0

    def after(self, ms: float, action: Callable[[], None]) -> None:
        """Schedule a call of `action` in this many ms."""
        self._sequence += 1
        heappush(self._queue, (self.now + max(0, round(ms)), self._sequence, action))

    def run(self, until: int) -> None:
        """Make all calls that are due before `until`, and set the clock to that time."""
        while self._queue and self._queue[0][0] < until:
            self.now, _, action = heappop(self._queue)
            action()
        self.now = until
