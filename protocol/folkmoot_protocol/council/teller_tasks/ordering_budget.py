"""Limit how often a teller orders the log between two epochs.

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
_CAPACITY: Final = 100
"""The number of operations that a teller can order without a rest."""


@dataclass(slots=True)
class OrderingBudget:
    """A token bucket of operations that may be ordered. It starts full."""

    _empty_at: int | None = None
    _owed: int = 0

    def owe(self, operations: int) -> None:
        """Record that so many operations were ordered. They only count once they are settled."""
        self._owed += operations

    def settle(self, at: int) -> None:
        """Take what is owed out of the bucket. Call this when all work is done, so that no rest interrupts it."""
        full = at - _CAPACITY * _REFILL_TIME
        start = full if self._empty_at is None else max(self._empty_at, full)
        self._empty_at = min(start + self._owed * _REFILL_TIME, at + MAX_REST)
        self._owed = 0

    def find_rest(self, at: int) -> int:
        """Return how long the teller still rests at the time `at`, or 0."""
        return 0 if self._empty_at is None else max(0, self._empty_at - at)
