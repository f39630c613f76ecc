"""The next days of a council: who does what, when people meet, and who is away."""

from collections import defaultdict
from collections.abc import Sequence
from datetime import date, timedelta
from typing import Final, NamedTuple

from folkmoot.engine.councils.scheduled_returns import find_return_time
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.web import hooks
from folkmoot.web.hooks import DayEntryDetail
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import Membership

DAYS: Final = 7
_ORDER: Final = ("mine", "others", "ours")
_MAX_LINES: Final = 5
_HALF_DAY_MS: Final = 43_200_000
"""Half a day in ms.

Members return in the morning, so half a day before that lies in the last day of their absence.
"""
_MAX_PEOPLE: Final = 12
"""The highest number of members for whom the home page lists everyone's shifts.

With more, it lists only the reader's own shifts, and the meetings.
"""


class DayLine(NamedTuple):
    """A line in the overview of one day, such as a shift or a meeting.

    label: the name of the event or task, such as "Cooking".
    parts: pieces of text that say who does it, or when and where.
    is_due: whether the reader still has to do it today, so that the line is highlighted.
    """

    label: str
    parts: Sequence[DayEntryDetail]
    is_due: bool = False


class Day(NamedTuple):
    """One day in a council's overview of the coming week.

    name: the weekday.
    begins, ends: when the day begins and ends, in ms since 1970.
    lines: its shifts, meetings and absences.
    """

    name: str
    begins: int
    ends: int
    lines: list[DayLine]


class _Absence(NamedTuple):
    """A period in which a member is away.

    last: the last full day of the absence.
    until: the end date that pages show, None if the member has not set one.
    """

    who: Membership
    first: date
    last: date
    until: date | None


def list_days(visit: Visit, *, short: bool = False) -> list[Day]:
    """List the next seven days with their events, such as shifts, meetings and absences, beginning with today.

    short: shorten the list for the home page. This limits the lines for each day and, in a large council, leaves out
        all absences and the events that concern only other members.
    """
    reader = get_reader(visit)
    faults = visit.service.faults
    zone = reader.language.zone
    first = today(reader.now, reader.language.zone)
    entries = hooks.list_day_entries.collect(faults, visit, first, DAYS)
    entries.sort(key=lambda entry: _ORDER.index(entry.whose))
    is_large = short and len(visit.council.head.members) > _MAX_PEOPLE
    if is_large:
        entries = [entry for entry in entries if entry.whose != "others"]
    absences = [] if is_large else _list_absences(visit, first)
    days = list[Day]()
    for day in (first + timedelta(days=number) for number in range(DAYS)):
        lines = [DayLine(entry.label, entry.parts, entry.is_due) for entry in entries if entry.day == day]
        if away := [_describe_absence(visit, absence) for absence in absences if absence.first <= day <= absence.last]:
            lines.append(DayLine(reader.language.gettext("Away"), away))
        name = capitalize(reader.language.get_weekday_name(day.weekday()), reader.language)
        begins, ends = (day_start(bound.isoformat(), zone) for bound in (day, day + timedelta(days=1)))
        days.append(Day(name, begins, ends, lines[:_MAX_LINES] if short else lines))
    return days


def _list_absences(visit: Visit, current_day: date) -> list[_Absence]:
    """List the members' current and future absences: the reader's first, then the others by name.

    This includes absences that members entered only in a feature, such as the rota.
    """
    council = visit.council
    zone = get_reader(visit).language.zone
    absent = list_absent_members(council)
    entered = defaultdict[Membership, list[tuple[date, date]]](list)
    for who, first_day, last_day in hooks.list_absences.collect(visit.service.faults, visit):
        if last_day >= current_day:
            entered[who].append((first_day, last_day))
    absences = list[_Absence]()
    for membership, member in council.head.members.items():
        periods = entered.get(membership, ())
        absences += [_Absence(membership, first, last, last) for first, last in periods]
        if membership in absent and member.seat is None and not any(first <= current_day for first, _ in periods):
            returns_at = find_return_time(visit.service, council, membership)
            last = None if returns_at is None else max(current_day, today(returns_at - _HALF_DAY_MS, zone))
            absences.append(_Absence(membership, current_day, last or date.max, last))
    return sorted(
        absences, key=lambda absence: (absence.who != visit.me, visit.names.person(absence.who).name.casefold())
    )


def _describe_absence(visit: Visit, absence: _Absence) -> DayEntryDetail:
    reader = get_reader(visit)
    language = reader.language
    is_own = absence.who == visit.me
    name, page = (language.gettext("You"), "away") if is_own else (visit.names.person(absence.who).name, "")
    if absence.until is None:
        return DayEntryDetail(name, page)
    until = language.format_near_day(absence.until.isoformat(), reader.now)
    return DayEntryDetail(language.gettext("%(name)s until %(day)s", name=name, day=until), page)
