"""Decide what is news: whatever reached this node, or fell due, after its reader's mark.

A mark is the time at which the reader last looked, by this node's clock. An item is matched with the operation that
caused it by its date, so the items of plug-ins need nothing more. All times are in ms.
"""

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from functools import cached_property
from typing import Final

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.time_units import DAY_MS

_FIRST_SYNC_MS: Final = DAY_MS
"""For how long after a council reached this node its past still arrives without being news."""
LONGEST_DELAY_MS: Final = 365 * DAY_MS
"""What arrives later than this is no news, so that a node that catches up does not announce years."""
_REPORTED_FACT: Final = "arrivals of reported outcomes"
_MAX_REPORTED: Final = 200


def get_arrival(service: CouncilSource, council: Council, operation: bytes) -> int:
    """Return when an operation reached this node. For the first sync, or without a record, return its date."""
    arrivals = service.get_arrival_times()
    rows = service.get_rows(council.id)
    date = council.time_of(operation)
    fetched = arrivals.get_time(rows[0])
    arrived = arrivals.get_time(rows[council.dag.rows[operation]])
    if not arrived or (date <= fetched and arrived <= fetched + _FIRST_SYNC_MS):
        return date
    return arrived


def get_notice_start(service: CouncilSource, council: Council, operation: bytes) -> int:
    """Return from when a notice of a past event lasts: the operation's arrival, or its date if that is a year older."""
    arrived = get_arrival(service, council, operation)
    date = council.time_of(operation)
    return date if arrived - date > LONGEST_DELAY_MS else arrived


def find_last_arrived(service: CouncilSource, council: Council, operations: Iterable[bytes]) -> bytes:
    """Return the operation that completes a notice which needs all of `operations`."""
    return max(operations, key=lambda id: (get_arrival(service, council, id), council.time_of(id)))


def save_reported_arrivals(service: CouncilService, outcomes: Iterable[tuple[bytes, int]]) -> None:
    """Record that outcomes, each `(ballot, date)`, have just arrived in a report. Their first arrival counts."""
    known = _load_reported_arrivals(service)
    if new := set(outcomes) - {(ballot, date) for ballot, date, _ in known}:
        known += [(ballot, date, service.clock()) for ballot, date in sorted(new, key=lambda one: one[1])]
        service.save_fact(_REPORTED_FACT, msgspec.msgpack.encode(known[-_MAX_REPORTED:]))


def _load_reported_arrivals(service: CouncilSource) -> list[tuple[bytes, int, int]]:
    stored = service.load_fact(_REPORTED_FACT)
    try:
        return [] if stored is None else msgspec.msgpack.decode(stored, type=list[tuple[bytes, int, int]])
    except msgspec.DecodeError:  # A repair copies facts unchecked, so a damaged one would stay for good.
        return []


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
        self._reported = self._map_reported() if mark else {}
        oldest = min([mark + 1, *self._reported, *(min(dates) for dates, _ in self._arrived if dates)]) - 1
        self.start = min(mark, max(oldest, mark - LONGEST_DELAY_MS, 0))
        """The date after which to search for news."""

    def is_new(self, date: int, opened: int | None = None, *, falls_due: bool = False) -> bool:
        """Return whether an item with this date is news.

        opened: when the reader last opened the item's own page.
        falls_due: as in `get_time`.
        """
        mark = self._mark if opened is None else max(self._mark, opened)
        return self.get_time(date, falls_due=falls_due) > mark

    def get_time(self, date: int, *, falls_due: bool = False) -> int:
        """Return when an item with this date became news. An arrival before the mark may be ignored.

        falls_due: whether the item can begin with a time instead of an operation. It is then never news before its
            date, or a member could hide it by signing something with that date in advance.
        """
        times = [self._arrivals.get_time(rows[date]) for rows in self._row_by_date if date in rows]
        if date in self._reported:
            times.append(self._reported[date])
        if falls_due and date <= self._now:
            return max([date, *times])
        if times or date <= self._mark:
            return max(times, default=date)
        return self._arrivals.get_time(self._row_by_early_date.get(date, 0)) or date

    def _map_reported(self) -> dict[int, int]:
        """Map the dates of the outcomes that came only in a report to their arrival, if either is after the mark."""
        councils = self._service.councils.values()
        return {
            date: arrived
            for ballot, date, arrived in _load_reported_arrivals(self._service)
            if max(date, arrived) > self._mark and not any(ballot in council.ballot_box.ballots for council in councils)
        }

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
    def _row_by_early_date(self) -> dict[int, int]:
        """The last row with each date after the mark, of those that were here by then."""
        mark = self._mark
        end = self._arrivals.find_first_row(mark)
        postdated = list[tuple[int, int]]()
        for council in self._service.councils.values():
            rows = self._service.get_rows(council.id)
            dates = council.dag.time[: bisect_left(rows, end) if mark else 0]
            if max(dates, default=0) > mark:
                postdated += [(date, row) for date, row in zip(dates, rows, strict=False) if date > mark]
        return dict(sorted(postdated))
