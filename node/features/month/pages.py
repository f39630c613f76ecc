"""The page on which members plan a month of shared work step by step, from pledging hours to the list of shifts."""

from datetime import date, timedelta
from typing import Final

import msgspec
from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages.amounts import format_duration
from node.errors import Refused
from node.features.month import messages
from node.features.month import queries as given
from node.features.rota.messages import format_span
from node.parsing.dates import today
from node.web import error_messages
from node.web.pages.new_ballot_or_proposal import suggest_deadlines
from node.web.pages.new_pledge_round import describe_obstacle
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency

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
    language, here = reader.language, today(reader.now, reader.language.zone)
    try:
        it = await given.build_month_plan(
            visit.service, visit.council, visit.names, visit.me, reader, given.parse_month(of), language.zone
        )
    except Refused as refusal:
        return render_page(
            visit, "month.html", "us", it=None, why=error_messages.describe_refusal(refusal.rule, language)
        )
    first = date.fromisoformat(it.first)
    asks = it.step == "ask" or (again and it.step in ("list", "agree", "agreed"))
    durations = visit.council.charter.durations
    ends, usual = suggest_deadlines(reader.now, durations.notice, language.zone)
    steps = list(messages.STEPS)
    return render_page(
        visit,
        "month.html",
        "us",
        it=it,
        step="ask" if asks else it.step,
        span=format_span(it.first, it.last, reader),
        following=language.gettext(messages.NEXT_STEPS["ask" if asks else it.step]),
        steps=[language.gettext(one) for one in messages.STEPS.values()],
        at=steps.index(_MAIN_STEPS.get(it.step, it.step)),
        hours=lambda number: messages.format_hours(number, language),
        long=lambda minutes: format_duration(minutes, language),
        about=messages.describe_tasks(it, language),
        did=lambda one: messages.describe_done_task(one, reader),
        others=lambda one: messages.describe_work_of_member(one, reader),
        said=None if it.next is None else msgspec.json.encode(it.next).decode(),
        months=_list_months(visit, here, first),
        instead=describe_obstacle(visit) if asks else None,
        soon=not durations.notice,
        ends=ends,
        usual=usual,
    )


def _list_months(visit: Visit, current_day: date, shown_month: date) -> list[tuple[str, str, bool]]:
    """Return the months that can be planned, each as (value such as `2027-05`, name, whether it is selected).

    shown_month: the first day of the month that the page shows.
    """
    language, found = get_reader(visit).language, []
    at = (current_day + timedelta(days=1)).replace(day=1)
    for _ in range(_MONTHS_AHEAD + 1):
        found.append(
            (
                f"{at:%Y-%m}",
                language.get_month_name(at.month),
                (at.year, at.month) == (shown_month.year, shown_month.month),
            )
        )
        at = (at + timedelta(days=31)).replace(day=1)
    return found


ROUTES = [show_month]
