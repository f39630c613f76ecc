"""Limit how often a teller orders the log without finding anything to publish.

A concurrent operation can change the order of all operations since the latest epoch. A teller that has used up its
budget rests briefly, and then orders everything that has arrived in one go. Times are in ms, by the teller's stopwatch.
"""

from dataclasses import dataclass
from typing import Final

__all__ = ["MAX_REST", "OrderingBudget"]

MAX_REST: Final = 1_000
"""The longest rest, which is well below the time for which tellers wait for a proposal."""
_REFILL_TIME: Final = 2
"""The time in which the budget regains one operation."""
_CAPACITY: Final = 1_000
"""The number of operations that a teller can order without a rest."""


@dataclass(slots=True)
class OrderingBudget:
    """A token bucket of operations that may be ordered. It starts full."""

    _empty_at: int | None = None

    def spend(self, operations: int, at: int) -> None:
        """Record that so many operations were ordered at the time `at`."""
        full = at - _CAPACITY * _REFILL_TIME
        start = full if self._empty_at is None else max(self._empty_at, full)
        self._empty_at = min(start + operations * _REFILL_TIME, at + MAX_REST)

    def find_rest(self, at: int) -> int:
        """Return how long the teller still rests at the time `at`, or 0."""
        return 0 if self._empty_at is None else max(0, self._empty_at - at)
