"""The page of the common fund: how much there is, who is paid back, and what was set aside."""

from datetime import date
from typing import Any, Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.features.accounts.amounts import UnclearAmount, guess_currency, list_currencies, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.corrected_entries_queries import is_in_transit
from folkmoot.features.accounts.receipt_observers import copy_receipts, has_receipts, pack_yearly_receipts
from folkmoot.features.accounts.repeats_pages import build_repeat_views
from folkmoot.features.accounts.shares_queries import sum_stakes
from folkmoot.features.till import messages
from folkmoot.features.till.contributions_queries import list_open_contributions
from folkmoot.features.till.decision_messages import describe_contribution
from folkmoot.features.till.decision_queries import format_decision_title, list_decision_choices
from folkmoot.features.till.queries import build_common_fund as ours
from folkmoot.features.till.queries import sum_cash_box, was_counted
from folkmoot.features.till.schemas import MoveAnswer
from folkmoot.features.till.spending_queries import find_decision
from folkmoot.formats.parsing.dates import today
from folkmoot.views.schemas import Accepted
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, VisitDependency
from folkmoot_protocol.ids import parse_operation_id

_MAX_SHOWN: Final = 50
_SHOWN_AT_ONCE: Final = 10
"""The number of entries about the common fund that the page shows at once. These are the latest ones."""


class AmountRequest(msgspec.Struct, frozen=True):
    """A request to parse an amount of money that someone typed on the page of the common fund.

    unit: the currency, if the amount does not name one.
    counted: whether the amount is the result of counting the fund's cash, to be compared with the recorded balance.
    day: the day of that count; None for today.
    holder: the membership whose shares the amount pays back, if it does.
    """

    amount: str
    unit: str | None
    counted: bool = False
    holder: str | None = None
    day: date | None = None


class CopyRequest(msgspec.Struct, frozen=True):
    """A treasurer's request to copy the receipts of a confirmed accounting entry from the log to a folder on this node.

    entry: the entry's id.
    """

    entry: str


class AmountResult(msgspec.Struct, frozen=True):
    """An amount of money that someone typed on the page of the common fund, after parsing.

    amount: in the smallest coin of the currency `unit`, such as 1250 for €12.50.
    more: after a count of the fund's cash, the counted amount minus the recorded balance; otherwise 0.
    words: a sentence that describes `more` to the member.
    is_first: whether the count is the opening balance.
    """

    amount: int
    unit: str
    more: int
    words: str
    is_first: bool


@get("/c/{council:str}/till", sync_to_thread=False)
def show_common_fund(
    visit: VisitDependency, decision: FromQuery[str] = "", pay: FromQuery[bool] = False
) -> Response[str]:
    """Show the common fund's page: the balances, what the reader is asked to confirm, and the latest entries.

    decision: the one that the forms name at first.
    pay: whether the form for paying in is open.
    """
    reader = get_reader(visit)
    fund = ours(visit.service, visit.council, visit.names, visit.me, _MAX_SHOWN)

    def lacks_decision(move: MoveAnswer) -> bool:
        entry = visit.council.book.entry(parse_operation_id(move.entry))
        return entry is not None and entry.body.on is None

    def is_reversible(move: MoveAnswer) -> bool:
        entry = visit.council.book.entry(parse_operation_id(move.entry))
        if move.state == "counts":
            return move.sort != "back" or bool(move.shares)
        return move.sort == "back" and entry is not None and is_in_transit(visit.council.book, entry)

    def describe_decision(move: MoveAnswer) -> str:
        entry = visit.council.book.entry(parse_operation_id(move.entry))
        if entry is None or move.sort != "bought" or not (id := find_decision(visit.council, entry.body.on)):
            return ""
        title = format_decision_title(visit.service, visit.council, visit.names, id)
        return reader.language.gettext("Recorded under: %(title)s", title=title)

    def build_row(move: MoveAnswer) -> tuple[MoveAnswer, str, str]:
        return move, messages.describe_movement(move, reader), messages.describe_entry_state(move, reader)

    return render_page(
        visit,
        "till.html",
        "us",
        it=fund,
        repeats=build_repeat_views(visit, "till"),
        keeps=visit.me in visit.council.book.keepers(),
        keepers=messages.describe_keepers(fund, reader),
        stands=[
            (
                messages.describe_balance(purse, reader),
                [(pot, messages.describe_pot(pot, purse.unit, reader)) for pot in purse.pots],
            )
            for purse in fund.stands
        ],
        held=[
            (held.name, messages.describe_held_money(held, purse.unit, reader))
            for purse in fund.stands
            for held in purse.held
        ],
        stakes=[
            (stake, messages.describe_stake(stake, purse.unit, reader.language))
            for purse in fund.stands
            for stake in purse.stakes
        ],
        pots=sorted({pot.name for purse in fund.stands for pot in purse.pots}),
        decisions=list_decision_choices(visit.service, visit.council, visit.names, decision),
        chosen=decision,
        was_counted=was_counted(visit.council),
        is_paying=pay,
        describe_decision=describe_decision,
        lacks_decision=lacks_decision,
        is_reversible=is_reversible,
        contributions=[
            (one, describe_contribution(one, reader.language))
            for one in list_open_contributions(visit.service, visit.council, visit.names, visit.me)
        ],
        asked=[build_row(move) for move in fund.asked],
        owed=[build_row(move) for move in fund.owed],
        moves=[build_row(move) for move in fund.moves],
        shown=_SHOWN_AT_ONCE,
        currencies=[] if fund.unit else list_currencies(reader.language.code),
        usual=fund.unit or guess_currency(visit.browser.headers.get("accept-language", "")),
        today=(day := today(reader.now, reader.language.zone).isoformat()),
        receipted=has_receipts(visit.hall.local.config, visit.council, day[:4]),
        not_here=reader.language.gettext(messages.LOCATION_NOTICE),
        on=lambda day: reader.language.format_calendar_day(day, reader.now),
    )


@post("/c/{council:str}/till/amount", status_code=200, sync_to_thread=False)
def parse_typed_amount(visit: VisitDependency, data: JSONBody[AmountRequest]) -> Response[Any]:
    """Parse an amount of money that a member typed on the page of the common fund. Respond with 400 if it is unclear.

    If the amount is the result of counting the fund's cash, also return its difference from the recorded balance.
    A repayment of shares above the stake also gets a 400.
    """
    language = get_reader(visit).language
    parsed = parse_amount(data.amount, data.unit)
    if isinstance(parsed, UnclearAmount):
        return Response({"rule": "amount", "message": describe_amount_error(parsed, language)}, status_code=400)
    if not parsed.amount and not data.counted:
        return Response({"rule": "amount", "message": language.gettext("Write how much it was.")}, status_code=400)
    if data.holder is not None:
        stake = sum_stakes(visit.council, parsed.unit)[parse_operation_id(data.holder)]
        if parsed.amount > stake:
            message = language.gettext(
                "That is more than their shares, which come to %(amount)s. Check the amount and the currency.",
                amount=language.money(max(stake, 0), parsed.unit),
            )
            return Response({"rule": "amount", "message": message}, status_code=400)
    box = sum_cash_box(visit.council, parsed.unit, (data.day or date.max).isoformat())
    difference = parsed.amount - box.amount if data.counted else 0
    words = messages.describe_difference(difference, parsed.unit, language)
    return Response(AmountResult(parsed.amount, parsed.unit, difference, words, box.is_first))


@post("/c/{council:str}/till/copied", status_code=200, sync_to_thread=False)
def store_receipt_copies(visit: VisitDependency, data: JSONBody[CopyRequest]) -> Accepted:
    """Save copies of an accounting entry's receipts on this computer, once a treasurer has confirmed the entry."""
    if visit.me not in visit.council.book.keepers():
        raise AccessDenied
    copy_receipts(visit.hall.local.config, visit.hall.local.service, visit.council, parse_operation_id(data.entry))
    return Accepted()


@get("/c/{council:str}/till/receipts/{year:str}", sync_to_thread=False)
def download_receipts(visit: VisitDependency, year: FromPath[str]) -> Response[bytes]:
    """Return a ZIP file with one year's receipts for the common fund. Only treasurers may download it."""
    if visit.me not in visit.council.book.keepers():
        raise AccessDenied
    data = pack_yearly_receipts(visit.hall.local.config, visit.council, year)
    headers = {"content-disposition": f'attachment; filename="receipts-{int(year)}.zip"'}
    return Response(data, media_type="application/zip", headers=headers)


ROUTES = hooks.page_routes.provide([parse_typed_amount, store_receipt_copies, download_receipts, show_common_fund])
