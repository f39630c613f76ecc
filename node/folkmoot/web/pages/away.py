"""The page "I'm away", on which members announce an absence or their return.

They choose the last day of the absence. Features can add fields, such as for handing over shifts.
"""

from datetime import date, timedelta
from typing import Final, NamedTuple

from litestar import Response, get

from folkmoot.engine.councils.scheduled_returns import find_return_time
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.messages.members.consequences import list_absence_consequences
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.federation.mandates import list_all_seats
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.web import hooks
from folkmoot.web.delegate_roles import list_group_visits
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id

_OFFERED_DAYS: Final = 5
"""The number of days that can be chosen with one press, from tomorrow on."""
_HALF_DAY_MS: Final = 43_200_000
"""Half a day in ms.

Members return in the morning, so half a day before that lies in the last day of their absence.
"""


class _LastDay(NamedTuple):
    """An option for the last day of an absence in the form "I'm away".

    value: the ISO date.
    name: the weekday.
    date: the day without the year, such as `15 January`.
    """

    value: str
    name: str
    date: str


@get("/c/{council:str}/away", sync_to_thread=False)
def show_absence_form(visit: VisitDependency) -> Response[str]:
    """Show the form with which members say that they are away, or are back."""
    if visit.council.head.members[visit.me].seat is not None:
        raise AccessDenied
    reader = get_reader(visit)
    current_day = today(reader.now, reader.language.zone)
    returns_at = find_return_time(visit.service, visit.council, visit.me)
    represented = [parent for parent, _ in list_all_seats(visit.service, visit.council, visit.me)]
    is_absent = visit.me in list_absent_members(visit.council)
    groups = [
        group for group in list_group_visits(visit) if (group.me in list_absent_members(group.council)) is is_absent
    ]
    return render_page(
        visit,
        "away.html",
        absent=is_absent,
        groups=[format_operation_id(group.council.id) for group in groups],
        back=None if returns_at is None else returns_at - _HALF_DAY_MS,
        days=[_build_last_day(visit, current_day + timedelta(days=offset + 1)) for offset in range(_OFFERED_DAYS)],
        consequences=list_absence_consequences(visit.council, visit.names, visit.me, represented),
        fields=hooks.list_absence_fields.collect(visit.service.faults, visit),
        today=current_day.isoformat(),
    )


def _build_last_day(visit: Visit, day: date) -> _LastDay:
    language = get_reader(visit).language
    text = day.isoformat()
    name = capitalize(language.get_weekday_name(day.weekday()), language)
    return _LastDay(text, name, language.format_calendar_day(text, day_start(text, language.zone)))


ROUTES = [show_absence_form]
