"""The page about shared costs.

It has debts, what the reader is asked to confirm, and a short list of payments that clears all debts.
"""

from collections.abc import Iterable, Sequence
from typing import Any, Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody

from node.accounting.amounts import UnclearAmount, guess_currency, list_currencies, parse_amount
from node.accounting.bill_splitting import split_bill
from node.accounting.settlement import Transfer
from node.api.messages.amounts import describe_amount_error
from node.api.messages.reader_context import Reader
from node.api.queries.corrected_entries import list_corrected_entries
from node.api.schemas import Accepted, PersonAnswer
from node.features.money import messages
from node.features.money import queries as paid
from node.features.money.debts_queries import (
    group_debts_by_currency,
    list_household_debts,
    list_payments_to_record,
    parse_households,
)
from node.features.money.schemas import BillAnswer, GivenAnswer, PartAnswer, SharedAnswer
from node.parsing.dates import today
from node.web.rendering import get_reader, render_page
from node.web.visits import MEMBER_SUFFIX_LENGTH, Visit, VisitDependency
from protocol.ids import Membership, format_operation_id, parse_operation_id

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

    gives: the payments, encoded as the page sends them back to record the plan; empty if there are too many to record.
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
    stood = group_debts_by_currency(visit.council)
    found = paid.build_money(visit.service, visit.council, visit.names, visit.me, _MAX_SHOWN, stood)
    kept = visit.hall.get_households(visit.browser)
    apart, day = messages.list_later_debts(found), today(reader.now, reader.language.zone).isoformat()
    bills = [_build_bill_view(visit, one, reader) for one in found.bills]
    given = [_build_entry_view(visit, one, reader) for one in found.given]
    return render_page(
        visit,
        "money.html",
        "us",
        it=found,
        evens=[messages.describe_recorded_payments(one, reader) for one in found.evens],
        owed=[(one, messages.describe_debt(one, reader)) for one in found.owed if one not in apart],
        since=reader.language.gettext(messages.LATER_DEBTS_HEADING),
        apart=[(one, messages.describe_debt(one, reader)) for one in apart],
        asked=[
            (one, messages.describe_entry(one, reader), messages.describe_objection(one, reader)) for one in found.asked
        ],
        coming=messages.describe_coming_amounts(found, reader),
        few=_build_settlements(visit, reader),
        homes=[
            messages.describe_household_debt(one, reader)
            for one in list_household_debts(visit.council, visit.names, visit.me, kept)
        ],
        named=lambda some: _format_people(some, reader),
        together=[[visit.names.person(one) for one in some] for some in parse_households(visit.council, kept)],
        spent=messages.describe_spending(found.months, day[:7], reader.language),
        written=sorted([*bills, *given], key=lambda one: (one.it.day, one.it.time), reverse=True)[:_MAX_SHOWN],
        members=visit.people,
        currencies=[] if found.unit else list_currencies(reader.language.code),
        money=reader.language.money,
        usual=found.unit or guess_currency(visit.browser.headers.get("accept-language", "")),
        today=day,
        draft=what[:_MAX_TEXT],
        no_bank=reader.language.gettext(messages.NOT_A_BANK),
        on=lambda day: reader.language.format_calendar_day(day, reader.now),
    )


def _build_bill_view(visit: Visit, one: BillAnswer, reader: Reader) -> _EntryView:
    shares, still = messages.describe_shares(one, reader), messages.describe_bill_state(one, reader)
    given, refutable = _join_undoable_entries(one.parts, reader), _join_refutable_entries(visit, one.parts, reader)
    return _EntryView(
        one,
        messages.describe_bill(one, reader),
        shares,
        still,
        *_list_answerable_entries(visit, one.parts),
        given or refutable,
        bool(refutable),
    )


def _build_entry_view(visit: Visit, one: PartAnswer, reader: Reader) -> _EntryView:
    refutable = _join_refutable_entries(visit, [one], reader)
    given = refutable or _join_undoable_entries([one], reader)
    return _EntryView(
        one,
        messages.describe_entry(one, reader),
        "",
        [messages.describe_entry_state(one, reader)],
        *_list_answerable_entries(visit, [one]),
        given,
        bool(refutable),
    )


def _list_answerable_entries(visit: Visit, parts: Sequence[PartAnswer]) -> tuple[list[str], list[str]]:
    """Return the ids of the payments in `parts` that do not count and that the reader can act on, in two lists.

    The first has those that the reader can undo. The second has those that the reader denied, and can still confirm.
    """
    mine = {one.entry: visit.get_actions(one.entry) for one in parts if one.state != "counts"}
    return (
        [entry for entry, deeds in mine.items() if "book.entry" in deeds.undoable],
        [one.entry for one in parts if one.state == "no" and "book.sign" in mine[one.entry].allowed],
    )


def _join_refutable_entries(visit: Visit, parts: Sequence[PartAnswer], reader: Reader) -> str:
    """Return the ids, separated by spaces, of the payments to the reader that count but that she can still dispute.

    These are payments that she recorded herself, or that count only because no one objected. If she reverses one, the
    payer is asked to agree.
    """
    corrected = list_corrected_entries(visit.council)
    return " ".join(
        one.entry
        for one in parts
        if one.state == "counts"
        and one.had.membership == reader.me
        and (one.author == one.had or one.silence is not None)
        and parse_operation_id(one.entry) not in corrected
    )


def _join_undoable_entries(parts: Sequence[PartAnswer], reader: Reader) -> str:
    """Return the ids, separated by spaces, of the valid payments that the reader made.

    The reader can reverse these without anyone's consent, since no one else loses anything by that.
    """
    return " ".join(one.entry for one in parts if one.state == "counts" and one.gave.membership == reader.me)


def _format_people(people: Sequence[PersonAnswer], reader: Reader) -> str:
    """Format people's names as a list, with the reader at the end."""
    language = reader.language
    you = [language.gettext("you")] if any(one.membership == reader.me for one in people) else []
    return language.format_list([*(one.name for one in people if one.membership != reader.me), *you])


def _build_settlements(visit: Visit, reader: Reader) -> list[_SettlementView]:
    """Build the view of each settlement plan that members could record now, one for each currency.

    Of a long plan, only the first payments are listed, starting with the reader's own.
    """
    return [
        _SettlementView(
            unit,
            "" if len(some) > _MAX_PAYMENTS else _encode_payments(some),
            [
                _describe_payment(visit, one, unit, reader)
                for one in sorted(some, key=lambda one: visit.me not in one[:2])[:_MAX_PAYMENTS]
            ],
            len(some[_MAX_PAYMENTS:]),
        )
        for unit, some in list_payments_to_record(visit.council).items()
    ]


def _encode_payments(some: Iterable[Transfer]) -> str:
    return " ".join(f"{format_operation_id(one.who)} {format_operation_id(one.whom)} {one.amount}" for one in some)


def _describe_payment(visit: Visit, one: Transfer, unit: str, reader: Reader) -> str:
    gives, gets = (visit.names.person(Membership(name)) for name in one[:2])
    return messages.describe_payment(gives, gets, reader.language.money(one.amount, unit), reader)


@post("/c/{council:str}/money/homes", status_code=200, sync_to_thread=False)
def set_household(visit: VisitDependency, data: JSONBody[HouseholdRequest]) -> Response[Accepted]:
    """Group some members into one household, or split them up again, when debts are shown in this browser.

    The grouping is stored in a cookie, so other members do not see it.
    """
    named = frozenset(one for one in visit.council.head.members if format_operation_id(one) in data.people)
    kept = visit.hall.get_households(visit.browser)
    here = [one - named for one in parse_households(visit.council, kept)]
    # Keep the households of other councils, since a membership belongs to only one.
    others = [one for one in kept.split("-") if one and not parse_households(visit.council, one)]
    ends = [
        ".".join(sorted(format_operation_id(one)[-MEMBER_SUFFIX_LENGTH:] for one in some))
        for some in (*here, *([] if data.apart else [named]))
        if len(some) > 1
    ]
    answer = Response(Accepted())
    answer.cookies.append(visit.hall.build_households_cookie("-".join([*others, *ends][-_MAX_HOUSEHOLDS:])))
    return answer


@post("/c/{council:str}/money/few", status_code=200, sync_to_thread=False)
def list_recordable_payments(visit: VisitDependency) -> dict[str, str]:
    """Map each currency to the settlement plan (payments that clear all debts) that can be recorded now.

    A plan is one string with the payer's id, the payee's id and the amount of each payment, separated by spaces. The
    page compares it with the plan that it has shown before it records it.
    """
    return {unit: _encode_payments(some) for unit, some in list_payments_to_record(visit.council).items()}


@post("/c/{council:str}/money/shared", status_code=200, sync_to_thread=False)
def split_typed_amount(visit: VisitDependency, data: JSONBody[SplitRequest]) -> Response[Any]:
    """Parse an amount that the signed-in member paid, and split it equally among the members in `data.people`.

    The response has what each of the others owes the payer, or an error message. Nothing is recorded.
    """
    language, me = get_reader(visit).language, format_operation_id(visit.me)
    amount = parse_amount(data.amount, data.unit)
    if isinstance(amount, UnclearAmount):
        return Response({"rule": "amount", "message": describe_amount_error(amount, language)}, status_code=400)
    whole, unit = amount
    members = {format_operation_id(one) for one in visit.council.head.members}
    people = members & set(data.people)
    parts = {who: part for who, part in split_bill(whole, me, people).items() if part and who != me} if people else {}
    if not parts:
        why = language.gettext("Choose who shares the cost, and enter the amount.")
        return Response({"rule": "people", "message": why}, status_code=400)
    given = [GivenAnswer(who=me, whom=who, unit=unit, amount=part) for who, part in parts.items()]
    return Response(SharedAnswer(unit=unit, paid=whole, parts=given))


ROUTES = [list_recordable_payments, show_money, set_household, split_typed_amount]
