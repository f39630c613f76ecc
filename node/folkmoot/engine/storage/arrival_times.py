"""When each operation reached this node, by its own clock.

These times only decide what is news. Whether a vote counts depends on the tellers' receipts, which are kept apart.
"""

from array import array
from bisect import bisect_left, bisect_right
from collections.abc import Mapping
from typing import Final

ARRIVAL_PREFIX: Final = "arrived:"
LAST_ROW: Final = 2**63 - 1


def format_arrival_name(row: int) -> str:
    """Return the name of the fact with the time of the batch that begins at `row`. Names sort as their rows do."""
    return f"{ARRIVAL_PREFIX}{row:019}"


class ArrivalTimes:
    """The first database row and the time (ms) of each batch of operations. Both ascend."""

    def __init__(self, facts: Mapping[str, bytes]) -> None:
        self._rows = array("q")
        self._times = array("q")
        for name, time in sorted(facts.items()):
            row = name.removeprefix(ARRIVAL_PREFIX)
            # A repair copies facts unchecked, so a damaged one would stay for good.
            if row.isdecimal() and time.isdigit() and max(int(row), int(time)) <= LAST_ROW:
                self.add(int(row), int(time))

    def add(self, row: int, time: int) -> None:
        """Record that the operations from `row` on arrived at `time`."""
        kept = bisect_left(self._rows, row)  # The rows of deleted operations can be used again.
        earlier = bisect_left(self._times, time)
        if earlier < kept:  # If the clock was set back, what it dated later is here by now.
            kept = earlier
            row = self._rows[earlier]
        del self._rows[kept:]
        del self._times[kept:]
        self._rows.append(row)
        self._times.append(time)

    def get_time(self, row: int) -> int:
        """Return when a row arrived, or 0 if that was before any time was recorded."""
        index = bisect_right(self._rows, row)
        return self._times[index - 1] if index else 0

    def find_first_row(self, after: int) -> int:
        """Return the first row that arrived after a time, or `LAST_ROW` if none did."""
        index = bisect_right(self._times, after)
        return self._rows[index] if index < len(self._rows) else LAST_ROW
