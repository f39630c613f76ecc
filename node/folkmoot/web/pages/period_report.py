"""The report on a period, to read or print for a general meeting."""

from datetime import date, timedelta
from typing import Final

from litestar import Response, get
from litestar.params import FromQuery
from markupsafe import Markup

from folkmoot.errors import Refused
from folkmoot.formats.documents.report_sheet import format_report_body
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.period_report import FIRST_DAY, LAST_DAY, Period, word_report
from folkmoot.views.queries.period_report import build_period_report
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import VisitDependency

_QUARTER_MONTHS: Final = 3


@get("/c/{council:str}/decided/report", sync_to_thread=False)
def show_report(
    visit: VisitDependency, since: FromQuery[date | None] = None, until: FromQuery[date | None] = None
) -> Response[str]:
    """Show the decisions of these days. Without any, it shows this quarter, or in the download everything."""
    reader = get_reader(visit)
    language = reader.language
    choices = {} if visit.is_for_download else _list_periods(today(reader.now, language.zone), language)
    period = Period(since, until) if since or until else next(iter(choices.values()), Period())
    if any(day is not None and not FIRST_DAY <= day <= LAST_DAY for day in period):
        raise Refused("period", "There is no report for these days.")
    report = build_period_report(visit.service, visit.council, *period.compute_times(language))
    sheet = word_report(report, period, language)
    body = Markup(format_report_body(sheet))
    return render_page(visit, "period_report.html", "decided", sheet=sheet, body=body, choices=choices, period=period)


def _list_periods(day: date, language: Language) -> dict[str, Period]:
    """Return the periods that the page offers on this day, by their labels."""
    quarter = _find_quarter_start(day)
    before = quarter - timedelta(days=1)
    year = date(day.year, 1, 1)
    return {
        language.gettext("This quarter"): Period(quarter),
        language.gettext("Last quarter"): Period(_find_quarter_start(before), before),
        str(day.year): Period(year, date(day.year, 12, 31)),
        str(day.year - 1): Period(date(day.year - 1, 1, 1), year - timedelta(days=1)),
    }


def _find_quarter_start(day: date) -> date:
    return date(day.year, day.month - (day.month - 1) % _QUARTER_MONTHS, 1)


ROUTES = [show_report]
