"""The page on which members plan a month of shared work step by step, from pledging hours to the list of shifts."""

from datetime import date, timedelta
from typing import Final

import msgspec
from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.month import messages
from folkmoot.features.month import queries as given
from folkmoot.features.rota.messages import describe_done_task, format_span
from folkmoot.formats.parsing.dates import today
from folkmoot.web import error_messages, hooks
from folkmoot.web.pages.new_ballot_or_proposal import suggest_ballot_deadlines
from folkmoot.web.pages.new_pledge_round import describe_obstacle
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency

_MONTHS_AHEAD: Final = 3
"""The number of months after the current one that can be planned."""
_MAIN_STEPS: Final = {"ask": "answer", "answered": "answer", "agreed": "agree"}
"""Maps each intermediate step of planning a month of work to the main step that it belongs to."""


@get("/c/{council:str}/month")
async def show_month(visit: VisitDependency, of: FromQuery[str] = "", again: FromQuery[bool] = False) -> Response[str]:
    """Show the page on which members plan a month of work together, with the next step.

    of: the month, such as `2027-05`; by default the one that was planned last.
    again: whether the page offers to ask everyone once more how many hours they can give.
    """
    reader = get_reader(visit)
    language = reader.language
    current_day = today(reader.now, reader.language.zone)
    try:
        plan = await given.build_month_plan(
            visit.service, visit.council, visit.names, visit.me, reader, given.parse_month(of), language.zone
        )
    except Refused as refusal:
        return render_page(
            visit, "month.html", "us", it=None, why=error_messages.describe_refusal(refusal.rule, language)
        )
    first = date.fromisoformat(plan.first)
    is_asking = plan.step == "ask" or (again and plan.step in ("list", "agree", "agreed"))
    durations = visit.council.charter.durations
    deadlines, default_deadline = suggest_ballot_deadlines(visit)
    steps = list(messages.STEPS)
    return render_page(
        visit,
        "month.html",
        "us",
        it=plan,
        step="ask" if is_asking else plan.step,
        span=format_span(plan.first, plan.last, reader),
        following=language.gettext(messages.NEXT_STEPS["ask" if is_asking else plan.step]),
        steps=[language.gettext(heading) for heading in messages.STEPS.values()],
        at=steps.index(_MAIN_STEPS.get(plan.step, plan.step)),
        hours=lambda number: messages.format_hours(number, language),
        long=lambda minutes: format_duration(minutes, language),
        about=messages.describe_tasks(plan, language),
        did=lambda task: describe_done_task(task, reader),
        others=lambda work: messages.describe_work_of_member(work, reader),
        draft_json=None if plan.next is None else msgspec.json.encode(plan.next).decode(),
        months=_list_months(visit, current_day, first),
        instead=describe_obstacle(visit) if is_asking else None,
        soon=not durations.notice,
        ends=deadlines,
        usual=default_deadline,
    )


def _list_months(visit: Visit, current_day: date, shown_month: date) -> list[tuple[str, str, bool]]:
    """Return the months that can be planned, each as (value such as `2027-05`, name, whether it is selected).

    shown_month: the first day of the month that the page shows.
    """
    language = get_reader(visit).language
    months = []
    month = (current_day + timedelta(days=1)).replace(day=1)
    for _ in range(_MONTHS_AHEAD + 1):
        months.append(
            (
                f"{month:%Y-%m}",
                language.get_month_name(month.month),
                (month.year, month.month) == (shown_month.year, shown_month.month),
            )
        )
        month = (month + timedelta(days=31)).replace(day=1)
    return months


ROUTES = hooks.page_routes.provide([show_month])
PARTS = hooks.page_parts.provide({"result of days": "month_next_steps.html"})
