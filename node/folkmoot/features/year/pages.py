"""The page of the yearly accounts: income, spending, where the money is, and which periods the council has closed.

Treasurers also see what they have to do next.
"""

from datetime import date
from typing import NamedTuple

from litestar import Response, get, post
from litestar.params import FromPath, FromQuery
from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import guess_currency, list_currencies
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.period_totals import get_month_bounds
from folkmoot.features.accounts.schemas import ClosingAnswer, CountQuestion, EntryDraft, MissingOpening, YearAnswer
from folkmoot.features.till.decision_messages import describe_contribution
from folkmoot.features.till.messages import describe_keepers
from folkmoot.features.till.queries import build_common_fund
from folkmoot.features.year.cash_counts_queries import (
    build_open_questions,
    describe_open_entry,
    draft_offsets,
    find_count_question,
)
from folkmoot.features.year.cash_opening_queries import list_missing_openings
from folkmoot.features.year.drafts_queries import draft_assignment, draft_request, list_loose_payments
from folkmoot.features.year.messages import format_full_day, format_proposal_text, format_report
from folkmoot.features.year.pledges_queries import get_next_contributions, list_pledges, list_waiting_households
from folkmoot.features.year.queries import (
    build_closing,
    build_reversal,
    find_request_to_repeat,
    get_period_sums,
    list_months,
)
from folkmoot.features.year.schemas import UndoAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web import error_messages, hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class _Report(NamedTuple):
    """A period's income and spending in one currency (`unit`), as lines of text to display.

    overview: the same lines, beginning with the money that there is.
    """

    unit: str
    lines: list[str]
    overview: list[str]


class _Draft(NamedTuple):
    """The report that a treasurer can propose.

    title: the suggested title.
    text: empty if no report can end on `last_day`. `problem` then says why.
    lacks_opening: whether an opening balance of the cash box may solve that problem.
    """

    last_day: str
    title: str
    text: str = ""
    problem: str = ""
    lacks_opening: bool = False


@get("/c/{council:str}/year", sync_to_thread=False)
def show_year(visit: VisitDependency, until: FromQuery[str] = "", title: FromQuery[str] = "") -> Response[str]:
    """Show the yearly accounts: income, spending, and where the money is.

    Treasurers can also ask households for contributions and propose to close the year.

    until, title: the last day and the title of the report that a treasurer wants to propose.
    """
    reader = get_reader(visit)
    book = visit.council.book
    language = reader.language
    current_day = today(reader.now, reader.language.zone)
    reports = _build_reports(visit, None, None)
    day = current_day.isoformat()
    closing = build_closing(visit.service, visit.council, None, current_day)
    keeps = visit.me in book.keepers()
    due = get_next_contributions(visit.council, visit.names)
    unit = find_usual_currency(visit.council)
    waiting = list_waiting_households(visit.council, visit.names, current_day)
    to_repeat = find_request_to_repeat(visit.council, current_day) if waiting else None

    def amount(value: int) -> str:
        return language.money(value, unit) if unit else language.number(value)

    return render_page(
        visit,
        "year.html",
        "us",
        told=reports,
        it=closing,
        draft=_draft_report(visit, until or closing.year_end or day, current_day)
        if keeps and closing.entries
        else None,
        count_questions=_list_count_questions(visit) if keeps else [],
        typed_title=title,
        is_day_chosen=bool(until),
        keeps=keeps,
        due=due,
        waiting=waiting,
        before=None if to_repeat is None else format_operation_id(to_repeat.id),
        asked=[
            (household.name, language.money(household.amount, due.unit or ""))
            for household in due.homes
            if household not in waiting
        ],
        towards=due.towards,
        promised=[
            (pledge, amount(sum(amount for _, amount in pledge.homes)))
            for pledge in (
                list_pledges(visit.service, visit.council, visit.names, unit) if visit.me in book.keepers() else []
            )
        ],
        loose=list(list_loose_payments(visit.service, visit.council, visit.names))
        if visit.me in book.keepers()
        else [],
        describe_contribution=describe_contribution,
        amount=amount,
        unit=unit,
        currencies=[] if unit else list_currencies(language.code),
        usual=unit or guess_currency(visit.browser.headers.get("accept-language", "")),
        total=language.money(sum(household.amount for household in waiting), due.unit) if due.unit else "",
        today=day,
    )


def _list_count_questions(visit: Visit) -> list[tuple[str, str, CountQuestion]]:
    """Return the id, the description and the question for each entry that may have come before a count."""
    language = get_reader(visit).language
    return [
        (format_operation_id(entry.id), describe_open_entry(visit.service, visit.council, entry, language), question)
        for entry, question in build_open_questions(visit.council, language)
    ]


def _draft_report(visit: Visit, last_day: str, current_day: date) -> _Draft:
    language = get_reader(visit).language
    try:
        closing = build_closing(visit.service, visit.council, last_day, current_day)
    except Refused as refusal:
        problem = error_messages.describe_refusal(refusal.rule, language)
        if refusal.rule != "year-cash":
            return _Draft("", "", problem=problem)
        if list_missing_openings(visit.council, language, last_day):
            problem = language.gettext("The cash box would have less than nothing on this day.")
            return _Draft(last_day, "", problem=problem, lacks_opening=True)
        return _Draft(last_day, "", problem=problem)
    title = language.gettext("Our accounts up to %(day)s", day=format_full_day(last_day, language))
    if not closing.entries:
        problem = language.gettext("There is nothing to report up to this day. Choose a later one.")
        return _Draft(last_day, title, problem=problem)
    return _Draft(last_day, title, format_proposal_text(_sum_periods(visit, None, last_day), language))


def _sum_periods(visit: Visit, since: str | None, until: str | None) -> list[YearAnswer]:
    units = filter(is_money, visit.council.book.units())
    return [get_period_sums(visit.service, visit.council, visit.names, unit, since, until) for unit in units]


def _build_reports(visit: Visit, since: str | None, until: str | None) -> list[_Report]:
    language = get_reader(visit).language
    return [
        _Report(
            period.unit,
            format_report(period, language).split("\n"),
            format_report(period, language, balance_first=True).split("\n"),
        )
        for period in _sum_periods(visit, since, until)
    ]


@get("/c/{council:str}/year/sheet", sync_to_thread=False)
def show_month_sheet(visit: VisitDependency, month: FromQuery[str] = "") -> Response[str]:
    """Show the accounts of one month on one sheet of paper, for the wall or a folder."""
    reader = get_reader(visit)
    language = reader.language
    current_day = today(reader.now, reader.language.zone)
    recorded_months = list_months(visit.council)
    last_month = get_month_bounds(None, current_day)[0][:7]
    # Default to the latest past month with entries. A council that started this month sees this month.
    latest = next((value for value in recorded_months if value <= last_month), min(recorded_months, default=None))
    first, last = get_month_bounds(month if month in recorded_months else latest, current_day)
    return render_page(
        visit,
        "month_sheet.html",
        "us",
        told=_build_reports(visit, first, last),
        month=language.format_month_of_day(first),
        chosen=first[:7],
        months=[
            (value, language.format_month_of_day(f"{value}-01"))
            for value in sorted({*recorded_months, first[:7]}, reverse=True)
        ],
        keepers=describe_keepers(
            build_common_fund(visit.service, visit.council, visit.names, visit.me, 0),
            Reader(reader.now, None, language),
        ),
    )


@post("/c/{council:str}/year/undo/{entry:str}", status_code=200, sync_to_thread=False)
def get_reversal(visit: VisitDependency, entry: FromPath[str]) -> UndoAnswer:
    """Return the amounts that would cancel an accounting entry, for the person who wants to undo it.

    `waits_for` and `surplus` name no one but that person.
    """
    answer = build_reversal(visit.council, parse_operation_id(entry))
    me = format_operation_id(visit.me)
    answer = replace(answer, surplus={id: [me] for id, asked in answer.surplus.items() if me in asked})
    if answer.waits_for is None:
        return answer
    return replace(answer, waits_for=[who for who in answer.waits_for if who == me])


@post("/c/{council:str}/year/closing", status_code=200, sync_to_thread=False)
def get_closing(visit: VisitDependency) -> ClosingAnswer:
    """Return the data that a member has to sign (as a `book.close` operation) to close the accounts up to now."""
    return build_closing(visit.service, visit.council)


@post("/c/{council:str}/year/ask/{ballot:str}", status_code=200, sync_to_thread=False)
def get_request_draft(
    visit: VisitDependency, ballot: FromPath[str], months: FromQuery[int], unit: FromQuery[str], need: FromQuery[int]
) -> list[EntryDraft]:
    """Return the entry that asks for what was pledged. The arguments are those of `draft_request`."""
    reader = get_reader(visit)
    day = today(reader.now, reader.language.zone).isoformat()
    return draft_request(visit.service, visit.council, ballot, day, months, unit, need)


@post("/c/{council:str}/year/assign/{entry:str}", status_code=200, sync_to_thread=False)
def get_assignment_drafts(
    visit: VisitDependency, entry: FromPath[str], on: FromQuery[str], household: FromQuery[str | None] = None
) -> list[EntryDraft]:
    """Return the entries that assign a payment. The arguments are those of `draft_assignment`."""
    return draft_assignment(visit.service, visit.council, entry, on, household)


@post("/c/{council:str}/year/counted", status_code=200, sync_to_thread=False)
def get_count_question(
    visit: VisitDependency,
    day: FromQuery[date] = date.max,
    unit: FromQuery[str] = "",
    amount: FromQuery[int] = 0,
    entry: FromQuery[str | None] = None,
    undo: FromQuery[bool] = False,
) -> list[CountQuestion]:
    """Return the question of `find_count_question`, if there is one and the reader is a treasurer."""
    if visit.me not in visit.council.book.keepers():
        return []
    id = None if entry is None else parse_operation_id(entry)
    language = get_reader(visit).language
    question = find_count_question(
        visit.council, language, day=day.isoformat(), unit=unit, amount=amount, entry=id, undo=undo
    )
    return [] if question is None else [question]


@post("/c/{council:str}/year/offsets/{entry:str}", status_code=200, sync_to_thread=False)
def get_offset_drafts(visit: VisitDependency, entry: FromPath[str], before: FromQuery[bool]) -> list[EntryDraft]:
    """Return the entries that the answer to that question calls for."""
    return draft_offsets(visit.council, get_reader(visit).language, parse_operation_id(entry), is_before=before)


@post("/c/{council:str}/year/opening", status_code=200, sync_to_thread=False)
def get_missing_openings(visit: VisitDependency, until: FromQuery[date]) -> list[MissingOpening]:
    """Return the opening balances that the cash box may lack in a first report that ends on `until`."""
    return list_missing_openings(visit.council, get_reader(visit).language, until.isoformat())


@hooks.find_effect_link.implement
def find_effect_link(visit: Visit, version: bytes) -> tuple[str, str] | None:
    """Return a link to the yearly accounts as (label, path) if a proposal closes an accounting period, otherwise None.

    version: the id of a version of the proposal.
    """
    return (
        (get_reader(visit).language.gettext("Yearly accounts"), "year") if visit.council.book.closes(version) else None
    )


ROUTES = hooks.page_routes.provide(
    [
        show_year,
        show_month_sheet,
        get_closing,
        get_reversal,
        get_request_draft,
        get_assignment_drafts,
        get_count_question,
        get_offset_drafts,
        get_missing_openings,
    ]
)
