"""Decide what is news: whatever reached this node, or fell due, after its reader's mark.

A mark is the time at which the reader last looked, by this node's clock. An item is matched with the operation that
caused it by its date, so the items of plug-ins need nothing more. All times are in ms.
"""

from bisect import bisect_left
from typing import Final

from node.engine.councils.visitor_view import CouncilSource
from protocol.council.council import Council
from protocol.time_units import DAY_MS

_FIRST_SYNC_MS: Final = DAY_MS
"""For how long after a council reached this node its past still arrives without being news."""
_LONGEST_DELAY_MS: Final = 365 * DAY_MS
"""How far before the mark a search may begin, since authors choose their dates."""


class NewsTimes:
    """What is new after `mark` in the councils that a reader can see. With a mark of 0, dates alone decide."""

    def __init__(self, service: CouncilSource, mark: int) -> None:
        self._service = service
        self._mark = mark
        self._now = service.clock()
        self._arrivals = service.get_arrival_times()
        self._row_by_date = [self._map_arrived(council) for council in service.councils.values() if mark]
        oldest = min((min(dates) - 1 for dates in self._row_by_date if dates), default=mark)
        self.start = min(mark, max(oldest, mark - _LONGEST_DELAY_MS, 0))
        """The date after which to search for news."""

    def is_new(self, date: int, opened: int = 0) -> bool:
        """Return whether an item with this date is news.

        opened: when the reader last opened the item's own page.
        """
        return self.get_time(date) > max(self._mark, opened)

    def get_time(self, date: int) -> int:
        """Return when an item with this date became news. An arrival before the mark may be ignored."""
        if date > self._now:
            return self._find_early_arrival(date) or date
        # Never before its date, or a member could hide what falls due by signing something with that date in advance.
        return max([date, *(self._arrivals.get_time(rows[date]) for rows in self._row_by_date if date in rows)])

    def _map_arrived(self, council: Council) -> dict[int, int]:
        """Map the dates of the operations that arrived after the mark to their rows, without the first sync."""
        rows = self._service.get_rows(council.id)
        dates = council.dag.time
        fetched = self._arrivals.get_time(rows[0])
        first = bisect_left(rows, self._arrivals.find_first_row(self._mark))
        synced = bisect_left(rows, self._arrivals.find_first_row(fetched + _FIRST_SYNC_MS), first)
        arrived = {dates[index]: rows[index] for index in range(first, synced) if dates[index] > fetched}
        arrived.update(zip(dates[synced:], rows[synced:], strict=False))
        return arrived

    def _find_early_arrival(self, date: int) -> int:
        """Return when the last operation with a date in the future arrived, or 0."""
        row = 0
        for council in self._service.councils.values():
            if date in council.dag.time:
                from_end = council.dag.time[::-1].index(date)
                row = max(row, self._service.get_rows(council.id)[-1 - from_end])
        return self._arrivals.get_time(row)
