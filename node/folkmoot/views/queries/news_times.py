"""Decide what is news: whatever reached this node, or fell due, after its reader's mark.

A mark is the time at which the reader last looked, by this node's clock. An item is matched with the operation that
caused it by its date, so the items of plug-ins need nothing more. All times are in ms.
"""

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from functools import cached_property
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.time_units import DAY_MS

_FIRST_SYNC_MS: Final = DAY_MS
"""For how long after a council reached this node its past still arrives without being news."""
_LONGEST_DELAY_MS: Final = 365 * DAY_MS
"""How far before the mark a search may begin, since authors choose their dates."""


def get_arrival(service: CouncilSource, council: Council, operation: bytes) -> int:
    """Return when an operation reached this node. For the first sync, or without a record, return its date."""
    arrivals = service.get_arrival_times()
    rows = service.get_rows(council.id)
    date = council.time_of(operation)
    fetched = arrivals.get_time(rows[0])
    arrived = arrivals.get_time(rows[council.dag.rows[operation]])
    if not arrived or (date <= fetched and arrived <= fetched + _FIRST_SYNC_MS):
        return date
    return arrived if date > service.clock() else max(date, arrived)


def find_last_arrived(service: CouncilSource, council: Council, operations: Iterable[bytes]) -> bytes:
    """Return the operation that completes a notice which needs all of `operations`."""
    return max(operations, key=lambda id: (get_arrival(service, council, id), council.time_of(id)))


class NewsTimes:
    """What is new after `mark` in the councils that a reader can see. With a mark of 0, dates alone decide.

    Its cost grows with the operations since the mark, so share one among all items of a request.
    """

    def __init__(self, service: CouncilSource, mark: int) -> None:
        self._service = service
        self._mark = mark
        self._now = service.clock()
        self._arrivals = service.get_arrival_times()
        self._arrived = [self._list_arrived(council) for council in service.councils.values()] if mark else []
        oldest = min((min(dates) - 1 for dates, _ in self._arrived if dates), default=mark)
        self.start = min(mark, max(oldest, mark - _LONGEST_DELAY_MS, 0))
        """The date after which to search for news."""

    def is_new(self, date: int, opened: int | None = None) -> bool:
        """Return whether an item with this date is news.

        opened: when the reader last opened the item's own page.
        """
        mark = self._mark if opened is None else max(self._mark, opened)
        return mark < date <= self._now or self.get_time(date) > mark

    def get_time(self, date: int) -> int:
        """Return when an item with this date became news. An arrival before the mark may be ignored."""
        if date > self._now:
            return self._arrivals.get_time(self._row_by_future_date.get(date, 0)) or date
        # Never before its date, or a member could hide what falls due by signing something with that date in advance.
        return max([date, *(self._arrivals.get_time(rows[date]) for rows in self._row_by_date if date in rows)])

    def _list_arrived(self, council: Council) -> tuple[Sequence[int], Sequence[int]]:
        """Return the dates and the rows of the operations that arrived after the mark, without the first sync."""
        rows = self._service.get_rows(council.id)
        dates = council.dag.time
        fetched = self._arrivals.get_time(rows[0])
        first = bisect_left(rows, self._arrivals.find_first_row(self._mark))
        synced = bisect_left(rows, self._arrivals.find_first_row(fetched + _FIRST_SYNC_MS), first)
        early = [index for index in range(first, synced) if dates[index] > fetched]
        if not early:
            return dates[synced:], rows[synced:]
        return [*(dates[index] for index in early), *dates[synced:]], [
            *(rows[index] for index in early),
            *rows[synced:],
        ]

    @cached_property
    def _row_by_date(self) -> list[dict[int, int]]:
        return [dict(zip(dates, rows, strict=False)) for dates, rows in self._arrived if dates]

    @cached_property
    def _row_by_future_date(self) -> dict[int, int]:
        """The last row with each date that is still to come."""
        now = self._now
        postdated = [
            (date, row)
            for council in self._service.councils.values()
            for date, row in zip(council.dag.time, self._service.get_rows(council.id), strict=False)
            if date > now
        ]
        return dict(sorted(postdated))
