"""Tell which yearly report an accounting entry belongs to, and on which day it counts there.

A closing makes its whole past in the log final. Its report has only the part up to its *last day*, and leaves the rest
to the next report. A report without a last day has all of it. Days are texts such as `2027-12-31`.
"""

from collections.abc import Container, Iterable, Mapping
from datetime import UTC, date, timedelta
from itertools import product
from typing import Final, NamedTuple

from folkmoot.features.accounts.corrected_entries_queries import find_reversed_entry
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.period_totals import get_month_bounds
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.formats.parsing.dates import today
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.closed_periods import ClosedPeriod
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry, Until

_DECEMBER: Final = "12"
_ONE_DAY: Final = timedelta(days=1)


class AdoptedReports(NamedTuple):
    """What the adopted reports have covered.

    numbers: the id of each reported entry -> the position of its report.
    first_days: the first day of each report, and then that of the next one. Empty until a report has had a last day.
    last_days: the last day of each report, or None if it has none.
    deferred: the entries that a closing has made final, but that were too late for its report.
    end: the day up to which the reports reach. Empty if there are none.
    """

    numbers: Mapping[bytes, int]
    first_days: list[str]
    last_days: list[str | None]
    deferred: frozenset[bytes]
    end: str

    @property
    def last_day(self) -> str | None:
        """The last day of the latest report, if there is one and it has one."""
        return self.last_days[-1] if self.last_days else None

    def is_undated(self, id: bytes) -> bool:
        """Return whether an entry is in an adopted report that has no last day."""
        return id in self.numbers and self.last_days[self.numbers[id]] is None

    def count_dated_before(self, id: bytes) -> int:
        """Count the adopted reports with a last day that came before the report of the entry `id`."""
        return sum(day is not None for day in self.last_days[: self.numbers.get(id)])

    def fit_day(self, id: bytes, day: str) -> str:
        """Return the day nearest to `day` that lies within the report of the entry `id`."""
        number = self.numbers.get(id)
        if number is None:
            return max(day, self.first_days[-1])
        day = max(day, self.first_days[number])
        return min(day, self.last_days[number] or day)


def find_last_day(council: Council, version: bytes) -> str | None:
    """Return the day of the last `book.until` on which a version directly builds, from the same device, or None.

    The version's id thus fixes the day. No one can add, change or erase it while members read the text.
    """
    dag = council.dag
    row = dag.rows[version]
    own = [dag.ids[dep] for dep in dag.deps(row) if dag.standing[dep] == dag.standing[row]]
    marks = sorted(council.fold.intake.among(own), key=get_log_position, reverse=True)
    return next((mark.body.day for mark in marks if isinstance(mark.body, Until)), None)


@cached_by_book
def list_adopted_reports(council: Council) -> AdoptedReports:
    """Assign the entries of the closed periods to their reports."""
    numbers = dict[bytes, int]()
    first_days = [""]
    last_days = list[str | None]()
    final = set[bytes]()
    deferred = set[bytes]()
    end = ""
    for number, period in enumerate(council.book.periods()):
        last_day = find_last_day(council, period.version)
        proposed = today(council.time_of(period.version), UTC)
        added = (period.entries | period.there) - final
        final |= added
        deferred |= added
        days = map_report_days(council, deferred, final, numbers)
        covered = {id for id, day in days.items() if last_day is None or day <= last_day}
        numbers.update(dict.fromkeys(covered, number))
        deferred -= covered
        last_days.append(last_day)
        first_days.append(max(first_days[-1], _find_next_day(last_day, proposed)))
        end = last_day or min(proposed.isoformat(), max([end, *days.values()]))
    return AdoptedReports(numbers, first_days, last_days, frozenset(deferred), end)


def _find_next_day(last_day: str | None, proposed: date) -> str:
    """Return the day after a report's last day. Empty if it has none, or one that had not begun in any time zone."""
    if last_day is None or date.fromisoformat(last_day) - proposed > _ONE_DAY:
        return ""
    return (min(date.fromisoformat(last_day), date.max - _ONE_DAY) + _ONE_DAY).isoformat()


def collect_final_entries(council: Council, period: ClosedPeriod) -> set[bytes]:
    """Return the entries that are in the balances at the end of a period that would be closed next."""
    reports = list_adopted_reports(council)
    # A closing books twins under the id that stands in its own past, which need not be the one that is shown here.
    shown = filter(None, map(council.book.entry, period.entries | period.there))
    return {entry.id for entry in shown} | reports.deferred | reports.numbers.keys()


def map_report_days(
    council: Council, ids: Iterable[bytes], present: Container[bytes], reported: Container[bytes]
) -> dict[bytes, str]:
    """Map each of the entries `ids` to the earliest last day with which the next report has it.

    An undo follows the entry that it undoes, whenever it was signed. If that was reported, its day is empty.

    present: all entries that are in the balances.
    reported: those of earlier reports.
    """
    undone = map_undone_entries(council, present)
    entries = {id: council.book.entry(undone.get(id, id)) for id in ids}
    return {id: "" if entry.id in reported else entry.body.day for id, entry in entries.items() if entry is not None}


def map_counting_days(council: Council, written: Mapping[bytes, str]) -> dict[bytes, str]:
    """Map entries to the days on which they count in the totals of a span of days.

    An undo counts on the day of the entry that it undoes. No entry counts outside its report, so whatever came too late
    for a year counts on the first day of the next one. Reports without a last day keep the days that were written.

    written: the entries in the balances, with their own days.
    """
    reports = list_adopted_reports(council)
    days = dict(written)
    for undo, original in map_undone_entries(council, written).items():
        if not (reports.is_undated(undo) or reports.is_undated(original)):
            days[undo] = written[original]
    return {id: reports.fit_day(id, day) for id, day in days.items()}


def map_days_of_next_report(council: Council, written: Mapping[bytes, str], until: str | None) -> dict[bytes, str]:
    """Map entries to their days in a report that follows the adopted ones. Late entries keep their earlier days.

    written: the entries in the balances, with their own days.
    until: the report's last day, or None for no limit.
    """
    reports = list_adopted_reports(council)
    days = map_counting_days(council, written)
    if until is not None and until >= reports.end:
        # The report begins with all that was reported, even if it has a mistyped year.
        days = {id: min(day, until) for id, day in days.items()}
    undone = map_undone_entries(council, written)
    for id in written.keys() - reports.numbers.keys():
        source = undone.get(id, id)
        days[id] = days[source] if source in reports.numbers else written[source]
    return days


def map_undone_entries(council: Council, present: Container[bytes]) -> dict[bytes, bytes]:
    """Map each undo to the entry that it undoes, among the entries `present`.

    No entry is in two pairs. So each pair adds up to nothing, and cannot carry money into another year.
    """
    undone = dict[bytes, bytes]()
    paired = set[bytes]()
    for pair in _find_opposite_pair(council):
        undo, original = pair
        if undo in present and original in present and paired.isdisjoint(pair):
            undone[undo] = original
            paired.update(pair)
    return undone


@cached_by_entry
def _find_opposite_pair(book: Book, entry: SignedEntry[Entry]) -> tuple[bytes, bytes] | None:
    original = find_reversed_entry(book, entry)
    return None if original is None else (entry.id, original.id)


def find_year_end(reports: AdoptedReports, first: str, day: date) -> str | None:
    """Return the last day of the first year that has entries but no report, or None if it has not ended before `day`.

    A business year ends with the month with which the latest report ended. Until that month has passed again, the
    report may have been one for a part of a calendar year, so December ends a year too. A report that claims to end in
    the future is ignored.

    first: the earliest day of the entries that no report has.
    """
    end = reports.end if reports.end <= day.isoformat() else ""
    months = [_DECEMBER]
    if end == reports.last_day and get_month_bounds(end[:7], day)[1] == end:
        months.insert(0, end[5:7])
    first = max(first, end) or day.isoformat()
    for month, year in product(months, range(int(first[:4]), day.year + 1)):
        _, year_end = get_month_bounds(f"{year:04}-{month}", day)
        if first <= year_end < day.isoformat() and year_end != end:
            return year_end
    return None
