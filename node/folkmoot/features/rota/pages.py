"""The pages of the rota: who does what and when, the tasks, and a draft of the next list of shifts."""

from datetime import date, timedelta
from typing import Final

import msgspec
from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.errors import Refused
from folkmoot.features.rota import messages
from folkmoot.features.rota import queries as given
from folkmoot.features.rota.messages import describe_done_task
from folkmoot.features.rota.queries import find_planned_title
from folkmoot.features.rota.queries import list_done_tasks as done
from folkmoot.features.rota.schemas import RotaAnswer, ShiftAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web import error_messages, hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import format_operation_id

_DAYS_SHOWN: Final = 28
"""The number of days on the page and on the printed sheet."""
_MAX_OWN_SHIFTS: Final = 4
"""The number of the reader's next shifts that are visible at once."""
_WEEK: Final = 7
"""The number of days of the rota that are visible at once."""
_WEEK_CHOICES: Final = (1, 2, 4, 8, given.MAX_WEEKS)
_DEFAULT_WEEKS: Final = 4


@get("/c/{council:str}/rota", sync_to_thread=False)
def show_rota(visit: VisitDependency) -> Response[str]:
    """Show who does which task in the next weeks, and the reader's own shifts above that."""
    reader = get_reader(visit)
    rota = given.build_rota(visit.service, visit.council, visit.names, visit.me, reader.language.zone)
    day = today(reader.now, reader.language.zone)
    until = (day + timedelta(days=_DAYS_SHOWN)).isoformat()
    shown = [shift for shift in rota.shifts if shift.day < until]
    wanted = {
        (format_operation_id(shift.of), shift.number)
        for shift in given.list_shifts_to_take(visit.council, visit.me, day)
    }
    own = [shift for shift in rota.shifts if _is_assigned_to(shift, reader.me)]
    return render_page(
        visit,
        "rota.html",
        "us",
        it=rota,
        headline=messages.describe_next_turn(own, day, reader),
        own=own,
        soon=_MAX_OWN_SHIFTS,
        wanted=[shift for shift in rota.shifts if (shift.of, shift.number) in wanted and not shift.finished],
        late=[shift for shift in rota.shifts if shift.late],
        instead=[shift for shift in rota.shifts if shift.instead and shift.who],
        days=messages.group_shifts_by_day(shown, reader),
        week=_WEEK,
        columns=sorted({shift.task for shift in shown}),
        proposed=[
            (
                proposed,
                messages.format_span(proposed.first, proposed.last, reader),
                [messages.describe_fault(fault, reader) for fault in proposed.faults],
            )
            for proposed in rota.proposed
        ],
        dated=lambda day: reader.language.format_weekday_date(day, reader.now),
        done=done(visit.service, visit.council, visit.me, day),
        did=lambda task: describe_done_task(task, reader),
        today=day.isoformat(),
        planned=find_planned_title(visit.service, visit.council, day),
        gone=_list_shifts_while_away(rota, reader.me),
    )


def _list_shifts_while_away(rota: RotaAnswer, me: str | None) -> list[ShiftAnswer]:
    """Return the reader's shifts on days on which they are away, if they have not looked for a replacement yet."""
    mine = [shift for shift in rota.shifts if _is_assigned_to(shift, me) and shift.offer is None]
    return [
        shift for shift in mine if not shift.finished and any(first <= shift.day <= last for first, last in rota.away)
    ]


def _is_assigned_to(shift: ShiftAnswer, me: str | None) -> bool:
    return shift.who is not None and shift.who.membership == me


@get("/c/{council:str}/rota/tasks", sync_to_thread=False)
def show_tasks(visit: VisitDependency) -> Response[str]:
    """Show the rota's recurring tasks, how hard each is, and how much of the work the signed-in member takes on."""
    reader = get_reader(visit)
    rota = given.build_rota(visit.service, visit.council, visit.names, visit.me, reader.language.zone)
    language = reader.language
    return render_page(
        visit,
        "rota_tasks.html",
        "us",
        it=rota,
        often=lambda task: messages.describe_schedule(task, language),
        sorts=[(kind, language.gettext(label)) for kind, label in messages.TASK_KINDS.items()],
        can=[(can, language.gettext(label)) for can, label in messages.ABILITY_TEXTS.items()],
        parts=[(quarters, language.gettext(label)) for quarters, label in messages.WORKLOADS.items()],
        today=today(reader.now, language.zone).isoformat(),
        span=lambda away: messages.format_span(away[0], away[1], reader),
        gone=_list_shifts_while_away(rota, reader.me),
    )


@get("/c/{council:str}/rota/next")
async def show_next_list(
    visit: VisitDependency, weeks: FromQuery[int] = _DEFAULT_WEEKS, day: FromQuery[date | None] = None
) -> Response[str]:
    """Show a draft of the next list of shifts, as it would be proposed.

    weeks: how many weeks it covers.
    day: its first day; by default the first day that no list covers yet.
    """
    reader = get_reader(visit)
    current_day = today(reader.now, reader.language.zone)
    default_start = given.find_next_start(visit.council, reader.now, reader.language.zone)
    first = default_start if day is None or day < current_day else day
    try:
        draft = await given.draft_next_shifts(visit.council, visit.names, first, weeks, reader)
    except Refused as refusal:
        return render_page(
            visit, "rota_next.html", "us", it=None, why=error_messages.describe_refusal(refusal.rule, reader.language)
        )
    return render_page(
        visit,
        "rota_next.html",
        "us",
        it=draft,
        draft_json=msgspec.json.encode(draft).decode(),
        weeks=draft.days // 7,
        choice=_WEEK_CHOICES,
        first=first.isoformat(),
        starts=_list_starts(default_start, first, reader),
        begins=messages.describe_first_shifts(draft, visit.names, reader),
        parts=messages.describe_shift_counts(draft.people, draft.shifts, visit.names, reader),
    )


def _list_starts(default: date, selected: date, reader: Reader) -> list[tuple[str, str]]:
    """Return the choices for the first day of the next list of shifts, each as (ISO date, label).

    These are the default day, the Monday after it, and the day that is selected now.
    """
    monday = default + timedelta(days=_WEEK - default.weekday())
    days = (day.isoformat() for day in sorted({default, monday, selected}))
    return [(day, reader.language.format_weekday_date(day, reader.now)) for day in days]


ROUTES = hooks.page_routes.provide([show_rota, show_tasks, show_next_list])
