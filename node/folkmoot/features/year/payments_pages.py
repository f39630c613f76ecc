"""The page of a single payment with its receipts and comments, and random samples for checking the accounts."""

from typing import Final

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.schemas import SampledAnswer
from folkmoot.features.till.decision_queries import format_decision_title, list_decision_choices
from folkmoot.features.till.messages import describe_movement, describe_payment
from folkmoot.features.till.payments_queries import get_payment
from folkmoot.features.till.queries import find_fund_entry, list_receipts
from folkmoot.features.till.spending_queries import find_decision
from folkmoot.features.year.drafts_queries import can_assign
from folkmoot.features.year.queries import draw_sample, list_months
from folkmoot.formats.parsing.dates import today
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_SAMPLE_SIZES: Final = (10, 20, 40)
"""The sample sizes to choose from, so that no one has to type a number."""


@hooks.show_entry.implement
def show_entry(visit: Visit, id: bytes) -> Response[str] | None:
    """Show the page of one payment, or return None if `id` is not that of an accounting entry about money."""
    entry = visit.council.book.entry(id)
    if entry is None or not is_money(entry.body.unit):
        return None
    id = entry.id  # The address can name a twin.
    payment = get_payment(visit.service, visit.council, visit.names, id)
    council = visit.council
    decision = find_decision(council, entry.body.on)
    can_name = visit.me in council.book.keepers() and can_assign(council, entry, "out")
    return render_page(
        visit,
        "payment.html",
        "us",
        it=payment,
        words=_describe_payment(visit, payment),
        author=visit.names.person(entry.author),
        receipts=list_receipts(visit.service, visit.council, id),
        counts=visit.council.book.counts(id),
        is_undone=id in list_corrected_entries(council),
        decision=decision
        and (
            f"{'b' if decision in council.ballot_box.ballots else 'p'}/{format_operation_id(decision)}",
            format_decision_title(visit.service, council, visit.names, decision),
        ),
        decisions=list_decision_choices(visit.service, council, visit.names) if can_name else [],
        comments=[
            one
            for twin in council.book.list_twins(id)
            for one in list_comments(visit.service, council, visit.names, twin)
        ],
        on=get_reader(visit).language.format_calendar_day(payment.day, get_reader(visit).now),
    )


@get("/c/{council:str}/year/sample", sync_to_thread=False)
def show_sample(
    visit: VisitDependency,
    lot: FromQuery[str] = "",
    year: FromQuery[str] = "",
    unit: FromQuery[str] = "",
    count: FromQuery[int] = 20,
) -> Response[str]:
    """Show a random sample of payments, for people who audit the accounts.

    lot: the random seed, any text. The same text selects the same payments on every computer.
    year, unit: the year and the currency of the payments. By default, the latest year that has ended.
    count: the approximate size of the sample.
    """
    reader = get_reader(visit)
    book = visit.council.book
    units = [code for code in book.units() if is_money(code)]
    years = sorted({month[:4] for month in list_months(visit.council)}, reverse=True)
    this_year = today(reader.now, reader.language.zone).isoformat()[:4]
    last_ended = next((one for one in years if one < this_year), this_year)
    chosen_year = year if year in years else last_ended
    currency = unit if unit in units else next(iter(units), "")
    sample = (
        draw_sample(
            visit.service,
            visit.council,
            visit.names,
            currency,
            f"{chosen_year}-01-01",
            min(max(1, count), _SAMPLE_SIZES[-1]),
            lot,
            f"{chosen_year}-12-31",
        )
        if lot.strip()
        else []
    )
    return render_page(
        visit,
        "audit_sample.html",
        "us",
        lot=lot,
        year=chosen_year,
        years=years,
        unit=currency,
        units=units,
        count=count,
        counts=_SAMPLE_SIZES,
        found=[(payment, _describe_payment(visit, payment)) for payment in sample],
        left=sum(not payment.remarks for payment in sample),
        on=lambda day: reader.language.format_calendar_day(day, reader.now),
    )


def _describe_payment(visit: Visit, payment: SampledAnswer) -> str:
    """Name the accounts, or use the common fund's own sentence for cash that concerns no single member."""
    # By its accounts, an expense goes "to all of us", which reads as if the members had received the money.
    listed = find_fund_entry(visit.service, visit.council, visit.names, parse_operation_id(payment.entry))
    if listed is not None and listed.who is None and not listed.gave:
        return describe_movement(listed, get_reader(visit))
    return describe_payment(payment, get_reader(visit).language)


ROUTES = hooks.page_routes.provide([show_sample])
