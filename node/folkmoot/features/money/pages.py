"""The page about shared costs.

It has debts, what the reader is asked to confirm, and a short list of payments that clears all debts.
"""

from collections.abc import Iterable, Sequence
from typing import Any, Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody

from folkmoot.features.accounts.amounts import UnclearAmount, guess_currency, list_currencies, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.bill_splitting import split_bill
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.repeats_pages import build_repeat_views
from folkmoot.features.accounts.settlement import Transfer
from folkmoot.features.money import messages
from folkmoot.features.money import queries as paid
from folkmoot.features.money.debts_queries import (
    group_debts_by_currency,
    list_household_debts,
    list_new_settlements,
    list_payments_to_record,
    parse_households,
)
from folkmoot.features.money.schemas import BillAnswer, GivenAnswer, PartAnswer, SharedAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas import Accepted, PersonAnswer
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import MEMBER_SUFFIX_LENGTH, Visit, VisitDependency
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_MAX_SHOWN: Final = 50
_MAX_TEXT: Final = 200
"""The longest description of a cost that the form accepts, in characters."""
_MAX_PAYMENTS: Final = 60
"""The maximum number of payments to settle all debts that can be recorded together."""
_MAX_HOUSEHOLDS: Final = 40
"""The maximum number of households that a browser stores."""


class SplitRequest(msgspec.Struct, frozen=True):
    """The input for splitting a cost, as someone typed it.

    unit: the currency if the amount does not include one.
    people: the memberships that share the cost.
    """

    amount: str
    unit: str | None
    people: list[str]


class _EntryView(NamedTuple):
    """A bill or payment, with the sentences that the page shows about it and the entries that its buttons act on.

    words: what it was.
    shares: who owes how much.
    waits: why some of it does not count yet.
    mine: the ids of entries that the reader can undo by denying them.
    refused: the ids of entries that the reader has denied, and can still confirm.
    given: the ids of entries that count, which the reader can undo with a reversal.
    asks: whether someone else has to agree to that reversal.
    """

    it: BillAnswer | PartAnswer
    words: str
    shares: str
    waits: list[str]
    mine: list[str]
    refused: list[str]
    given: str
    asks: bool = False


class HouseholdRequest(msgspec.Struct, frozen=True):
    """A request to treat some members as one household, in this browser only.

    people: their membership ids.
    apart: true to split the household up again.
    """

    people: list[str]
    apart: bool = False


class _SettlementView(NamedTuple):
    """A settlement plan as the page shows it: a short list of payments that clears all debts in one currency.

    gives: the payments, encoded as the page sends them back to record the plan; empty if it cannot be recorded.
    words: the payments as sentences.
    more: how many payments `words` leaves out.
    """

    unit: str
    gives: str
    words: list[str]
    more: int


@get("/c/{council:str}/money", sync_to_thread=False)
def show_money(visit: VisitDependency, what: FromQuery[str] = "") -> Response[str]:
    """Show the page about shared costs.

    what: the initial description of a new cost.
    """
    reader = get_reader(visit)
    debts = group_debts_by_currency(visit.council)
    money = paid.build_money(visit.service, visit.council, visit.names, visit.me, _MAX_SHOWN, debts)
    households = visit.hall.cookies.get_households(visit.browser)
    later_debts = messages.list_later_debts(money)
    day = today(reader.now, reader.language.zone).isoformat()
    bills = [_build_bill_view(visit, bill, reader) for bill in money.bills]
    payments = [_build_entry_view(visit, entry, reader) for entry in money.given]
    return render_page(
        visit,
        "money.html",
        "us",
        it=money,
        repeats=build_repeat_views(visit, "money"),
        evens=[messages.describe_recorded_payments(plan, reader) for plan in money.evens],
        owed=[(debt, messages.describe_debt(debt, reader)) for debt in money.owed if debt not in later_debts],
        repaid=lambda debt: messages.describe_waiting_repayment(debt, reader),
        since=reader.language.gettext(messages.LATER_DEBTS_HEADING),
        apart=[(debt, messages.describe_debt(debt, reader)) for debt in later_debts],
        asked=[
            (entry, messages.describe_entry(entry, reader), messages.describe_objection(entry, reader))
            for entry in money.asked
        ],
        coming=messages.describe_coming_amounts(paid.sum_coming_claims(visit.council, visit.me), reader),
        few=_build_settlements(visit, reader),
        blocking=[(entry.unit, messages.describe_blocking_repayment(entry, reader)) for entry in money.blocking],
        homes=[
            messages.describe_household_debt(debt, reader)
            for debt in list_household_debts(visit.council, visit.names, visit.me, households)
        ],
        named=lambda people: _format_people(people, reader),
        together=[
            [visit.names.person(member) for member in people] for people in parse_households(visit.council, households)
        ],
        spent=messages.describe_spending(money.months, day[:7], reader.language),
        written=sorted([*bills, *payments], key=lambda view: (view.it.day, view.it.time), reverse=True)[:_MAX_SHOWN],
        members=visit.people,
        currencies=[] if money.unit else list_currencies(reader.language.code),
        money=reader.language.money,
        usual=money.unit or guess_currency(visit.browser.headers.get("accept-language", "")),
        today=day,
        draft=what[:_MAX_TEXT],
        no_bank=reader.language.gettext(messages.NOT_A_BANK),
        on=lambda day: reader.language.format_calendar_day(day, reader.now),
    )


def _build_bill_view(visit: Visit, bill: BillAnswer, reader: Reader) -> _EntryView:
    shares = messages.describe_shares(bill, reader, is_brief=True)
    state = messages.describe_bill_state(bill, reader)
    undoable = _join_undoable_entries(bill.parts, reader)
    refutable = _join_refutable_entries(visit, bill.parts, reader)
    return _EntryView(
        bill,
        messages.describe_bill(bill, reader),
        shares,
        state,
        *_list_answerable_entries(visit, bill.parts),
        undoable or refutable,
        bool(refutable),
    )


def _build_entry_view(visit: Visit, entry: PartAnswer, reader: Reader) -> _EntryView:
    refutable = _join_refutable_entries(visit, [entry], reader)
    reversible = refutable or _join_undoable_entries([entry], reader)
    return _EntryView(
        entry,
        messages.describe_entry(entry, reader),
        "",
        [messages.describe_entry_state(entry, reader)],
        *_list_answerable_entries(visit, [entry]),
        reversible,
        bool(refutable),
    )


def _list_answerable_entries(visit: Visit, parts: Sequence[PartAnswer]) -> tuple[list[str], list[str]]:
    """Return the ids of the payments in `parts` that do not count and that the reader can act on, in two lists.

    The first has those that the reader can undo. The second has those that the reader denied, and can still confirm.
    """
    by_entry = {part.entry: visit.get_actions(part.entry) for part in parts if part.state != "counts"}
    undoable = [entry for entry, actions in by_entry.items() if "book.entry" in actions.undoable]
    denied = [part.entry for part in parts if part.state == "no"]
    confirmable = [entry for entry in denied if "book.sign" in by_entry[entry].allowed]
    return undoable, confirmable


def _join_refutable_entries(visit: Visit, parts: Sequence[PartAnswer], reader: Reader) -> str:
    """Return the ids, separated by spaces, of the payments to the reader that count but can still be disputed.

    These are payments that the reader recorded, or that count only because no one objected. If the reader reverses one,
    the payer is asked to agree.
    """
    corrected = list_corrected_entries(visit.council)
    return " ".join(
        part.entry
        for part in parts
        if part.state == "counts"
        and part.had.membership == reader.me
        and (part.author == part.had or part.silence is not None)
        and parse_operation_id(part.entry) not in corrected
    )


def _join_undoable_entries(parts: Sequence[PartAnswer], reader: Reader) -> str:
    """Return the ids, separated by spaces, of the valid payments that the reader made.

    The reader can reverse these without anyone's consent, since no one else loses anything by that.
    """
    return " ".join(part.entry for part in parts if part.state == "counts" and part.gave.membership == reader.me)


def _format_people(people: Sequence[PersonAnswer], reader: Reader) -> str:
    """Format people's names as a list, with the reader at the end."""
    language = reader.language
    you = [language.gettext("you")] if any(person.membership == reader.me for person in people) else []
    return language.format_list([*(person.name for person in people if person.membership != reader.me), *you])


def _build_settlements(visit: Visit, reader: Reader) -> list[_SettlementView]:
    """Build the view of each suggested settlement plan, one for each currency.

    Of a long plan, only the first payments are listed, starting with the reader's own.
    """
    settlements: list[_SettlementView] = []
    recordable = list_payments_to_record(visit.council)
    for unit, payments in list_new_settlements(visit.council).items():
        listed = sorted(payments, key=lambda payment: visit.me not in payment[:2])[:_MAX_PAYMENTS]
        omitted = len(payments) - len(listed)
        settlement = _SettlementView(
            unit=unit,
            gives="" if omitted or unit not in recordable else _encode_payments(payments),
            words=[_describe_payment(visit, payment, unit, reader) for payment in listed],
            more=omitted,
        )
        settlements.append(settlement)
    return settlements


def _encode_payments(payments: Iterable[Transfer]) -> str:
    return " ".join(
        f"{format_operation_id(payment.who)} {format_operation_id(payment.whom)} {payment.amount}"
        for payment in payments
    )


def _describe_payment(visit: Visit, payment: Transfer, unit: str, reader: Reader) -> str:
    payer, payee = (visit.names.person(Membership(name)) for name in payment[:2])
    return messages.describe_payment(payer, payee, reader.language.money(payment.amount, unit), reader)


@post("/c/{council:str}/money/homes", status_code=200, sync_to_thread=False)
def set_household(visit: VisitDependency, data: JSONBody[HouseholdRequest]) -> Response[Accepted]:
    """Group some members into one household, or split them up again, when debts are shown in this browser.

    The grouping is stored in a cookie, so other members do not see it.
    """
    selected = frozenset(member for member in visit.council.head.members if format_operation_id(member) in data.people)
    cookie = visit.hall.cookies.get_households(visit.browser)
    households = [household - selected for household in parse_households(visit.council, cookie)]
    if not data.apart:
        households.append(selected)
    # Keep the households of other councils, since a membership belongs to only one.
    others = [item for item in cookie.split("-") if item and not parse_households(visit.council, item)]
    encoded = [
        ".".join(sorted(format_operation_id(member)[-MEMBER_SUFFIX_LENGTH:] for member in members))
        for members in households
        if len(members) > 1
    ]
    response = Response(Accepted())
    response.cookies.append(
        visit.hall.cookies.build_households_cookie("-".join([*others, *encoded][-_MAX_HOUSEHOLDS:]))
    )
    return response


@post("/c/{council:str}/money/few", status_code=200, sync_to_thread=False)
def list_recordable_payments(visit: VisitDependency) -> dict[str, str]:
    """Map each currency to the settlement plan (payments that clear all debts) that can be recorded now.

    A plan is one string with the payer's id, the payee's id and the amount of each payment, separated by spaces. The
    page compares it with the plan that it has shown before it records it.
    """
    return {unit: _encode_payments(payments) for unit, payments in list_payments_to_record(visit.council).items()}


@post("/c/{council:str}/money/shared", status_code=200, sync_to_thread=False)
def split_typed_amount(visit: VisitDependency, data: JSONBody[SplitRequest]) -> Response[Any]:
    """Parse an amount that the signed-in member paid, and split it equally among the members in `data.people`.

    The response has what each of the others owes the payer, or an error message. Nothing is recorded.
    """
    language = get_reader(visit).language
    me = format_operation_id(visit.me)
    amount = parse_amount(data.amount, data.unit)
    if isinstance(amount, UnclearAmount):
        return Response({"rule": "amount", "message": describe_amount_error(amount, language)}, status_code=400)
    total, unit = amount
    members = {format_operation_id(member) for member in visit.council.head.members}
    people = members & set(data.people)
    parts = {member: part for member, part in split_bill(total, me, people).items() if part and member != me}
    if not parts:
        message = language.gettext("Choose who shares the cost, and enter the amount.")
        return Response({"rule": "people", "message": message}, status_code=400)
    shares = [GivenAnswer(who=me, whom=member, unit=unit, amount=part) for member, part in parts.items()]
    return Response(SharedAnswer(unit=unit, paid=total, parts=shares))


ROUTES = hooks.page_routes.provide([list_recordable_payments, show_money, set_household, split_typed_amount])
