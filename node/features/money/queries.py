"""Payments between members as the API shows them: confirmed ones, unconfirmed ones, and the resulting debts."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from functools import cache, partial
from typing import Final, NamedTuple

from node.accounting.amounts import find_usual_currency
from node.accounting.derived_values import cached_by_entry
from node.accounting.settlement import Transfer, count_for_fixed
from node.api.messages.attachments import attachment_text, list_attached_files
from node.api.messages.people import PeopleNames
from node.api.queries.cache import cached_by_book
from node.api.queries.corrected_entries import find_reversed_entry, list_corrected_entries
from node.api.queries.silent_entries import find_silence
from node.councils.council_service import CouncilService
from node.features.money.debts_queries import (
    CurrencyDebts,
    MemberEntry,
    group_debts_by_currency,
    list_entries_with_state,
    list_member_entries,
)
from node.features.money.schemas import (
    BillAnswer,
    EntryState,
    EvenAnswer,
    MoneyAnswer,
    MonthAnswer,
    OwedAnswer,
    PartAnswer,
    UncountedAnswer,
)
from protocol.council.accounting.book import Book, SignedEntry
from protocol.council.council import Council
from protocol.council.operations.accounts import Bill, Entry
from protocol.ids import Membership, format_operation_id

_MAX_DAYS_APART: Final = 3
"""The maximum number of days between two entries that may be about the same payment."""
_MAX_ASKED: Final = 20
"""The maximum number of entries about payments that a page asks someone to confirm at a time, since anyone can record
any number.
"""


def build_money(
    service: CouncilService,
    council: Council,
    names: PeopleNames,
    me: Membership,
    most: int | None = None,
    stood: Mapping[str, CurrencyDebts] | None = None,
) -> MoneyAnswer:
    """Return the shared costs as the membership `me` sees them.

    most: the maximum number of bills to list, and separately of other entries.
    stood: the result of `group_debts_by_currency`, if the caller has it already.
    """
    stood = group_debts_by_currency(council) if stood is None else stood
    reader, known, waits = (
        _AnswerBuilder(service, council, names),
        _summarize_book(council),
        list_entries_to_confirm(council, me),
    )
    return MoneyAnswer(
        unit=find_usual_currency(council, me),
        owed=[one for unit, stand in stood.items() for one in reader.list_debts(unit, stand, me)],
        evens=[reader.build_recorded_payments(unit, stand) for unit, stand in stood.items() if stand.owed.fixed],
        asked=[reader.build_part(one) for one in list_member_entries(waits[: -_MAX_ASKED - 1 : -1])],
        waiting=len(waits),
        bills=[reader.build_bill(entry) for entry in known.bills[::-1][:most]],
        given=[reader.build_part(one) for one in known.single[::-1][:most]],
        months=known.months,
        coming=_sum_coming(council, me),
    )


def _sum_coming(council: Council, me: Membership) -> list[UncountedAnswer]:
    """Return, for each currency, the total that `me` has paid to or for others in entries that await confirmation."""
    sums = Counter[str]()
    for one in list_member_entries(council.book.waiting()):
        if one.given.who == me and _get_entry_state(council, one) == "waits":
            sums[one.entry.body.unit] += one.given.amount
    return [UncountedAnswer(unit=unit, amount=amount) for unit, amount in sorted(sums.items())]


def list_entries_to_confirm(council: Council, me: Membership) -> list[SignedEntry[Entry]]:
    """Return the payments between members that `me` is asked to confirm, as accounting entries, the oldest first.

    These record money given to `me` or, if `me` is a treasurer, to a member who has left. Payments that `me` has denied
    are left out.
    """
    return [one.entry for one in list_member_entries(council.book.asked(me))]


def _get_entry_state(council: Council, one: MemberEntry) -> EntryState:
    if council.book.counts(list_corrected_entries(council).get(one.entry.id, b"")):
        return "back"
    if council.book.counts(one.entry.id):
        return "counts"
    no = council.book.said(one.entry.id, no=True)
    if one.entry.author in no:
        return "back"
    if Membership(one.given.whom) in no:
        return "no"
    return "waits" if one.given.whom in council.head.members else "gone"


class _BookSummary(NamedTuple):
    """Indexes and monthly totals, computed from all of a council's accounting entries about shared costs.

    single: the entries that belong to no bill.
    alike: the entries by (one person, the other person, amount), to find payments that were recorded twice.
    given_back: the unconfirmed repayments by (currency, payer, payee).
    """

    bills: list[SignedEntry[Bill]]
    single: list[MemberEntry]
    alike: dict[tuple[bytes, bytes, int], list[MemberEntry]]
    given_back: dict[tuple[str, bytes, bytes], list[Transfer]]
    months: list[MonthAnswer]


@cached_by_book
def _summarize_book(council: Council) -> _BookSummary:
    others, book = frozenset(list_corrected_entries(council).values()), council.book
    # A corrected entry shows that itself, once the correction counts.
    every = [one for one, counts in list_entries_with_state(council) if not counts or one.entry.id not in others]
    waits = list_member_entries(book.waiting())
    alike: dict[tuple[bytes, bytes, int], list[MemberEntry]] = {one.given[:3]: [] for one in waits}
    for one in every:
        if one.given[:3] in alike:
            alike[one.given[:3]].append(one)
    given_back = defaultdict[tuple[str, bytes, bytes], list[Transfer]](list)
    for one in waits:
        if one.entry.id not in others and book.bill_of(one.entry) is None and _get_entry_state(council, one) == "waits":
            given_back[one.entry.body.unit, one.given.who, one.given.whom].append(one.given)
    bills = book.bills()
    return _BookSummary(
        bills, [one for one in every if not one.given.is_bill_share], alike, given_back, _sum_months(council, bills)
    )


def _sum_months(council: Council, bills: Iterable[SignedEntry[Bill]]) -> list[MonthAnswer]:
    """Return the total of the bills (expenses shared by several people) for each month and currency, the latest first.

    A bill is included in full once at least one person's share of it is in the balances, usually because that person
    has confirmed it. Repayments are not included.
    """
    wrong, sums = list_corrected_entries(council), Counter[tuple[str, str]]()
    paid = {bill for bill, part in _list_confirmed_parts(council) if part not in wrong}
    for bill in bills:
        if bill.id in paid:
            sums[bill.body.day[:7], bill.body.unit] += bill.body.paid
    return [
        MonthAnswer(month=month, unit=unit, paid=paid) for (month, unit), paid in sorted(sums.items(), reverse=True)
    ]


@cached_by_entry
def _list_confirmed_parts(book: Book, entry: SignedEntry[Entry]) -> tuple[bytes, bytes] | None:
    """Return (bill id, entry id) if an accounting entry is one person's share of a bill and is in the balances.

    It usually is once that person has confirmed it. Return None for all other entries.

    The decorator turns this into a function that takes a council, and returns these pairs for all of its entries.
    """
    bill = book.bill_of(entry)
    return (bill.id, entry.id) if bill is not None and book.counts(entry.id) else None


class _AnswerBuilder:
    """Converts accounting entries about money between members into API types."""

    def __init__(self, service: CouncilService, council: Council, names: PeopleNames) -> None:
        self._service, self._council, self._names, self._book = service, council, names, council.book
        self._text = cache(partial(attachment_text, service, council))  # a bill's text is needed for each of its shares
        self._known = _summarize_book(council)

    def list_debts(self, unit: str, debts: CurrencyDebts, me: Membership) -> Iterator[OwedAnswer]:
        """Yield what `me` and others owe each other, with the part that was repaid but is not confirmed yet.

        The payments of a recorded settlement plan come first.

        debts: those in the currency `unit`.
        """
        (pairs, fixed), even = debts.owed, debts.recorded_payments
        for some, kept in ((fixed, True), (pairs, False)):
            for pair, amount in some.items():
                if me in pair:
                    given = self._split_given_back(unit, pair, fixed.get(pair, 0), pairs.get(pair, 0))
                    yield OwedAnswer(
                        who=self._names.person(pair[0]),
                        whom=self._names.person(pair[1]),
                        unit=unit,
                        amount=amount,
                        given=given[0] if kept else given[1],
                        even=format_operation_id(even.id) if kept and even is not None else None,
                    )

    def _split_given_back(
        self, unit: str, pair: tuple[bytes, bytes], planned_debt: int, other_debt: int
    ) -> tuple[int, int]:
        """Split the unconfirmed repayments from one member to another between the settlement plan and other debts.

        Return two amounts: how much goes towards their payment in the recorded plan, and how much towards other debts.

        unit: the currency.
        pair: the payer and the payee.
        planned_debt: how much of the planned payment is still open.
        other_debt: how much the payer owes the payee apart from that.
        """
        for_fixed = for_other = 0
        for one in self._known.given_back.get((unit, *pair), ()):
            counts = count_for_fixed(one, planned_debt - for_fixed, other_debt - for_other)
            for_fixed += counts
            for_other += one.amount - counts
        return for_fixed, for_other

    def build_recorded_payments(self, unit: str, debts: CurrencyDebts) -> EvenAnswer:
        """Summarize a settlement plan for the API: who recorded it, when, and how many of its payments are still open.

        A settlement plan is a short list of payments that settle all debts between members.

        debts: the debts in the currency `unit`, which must have such a plan.
        """
        even = debts.recorded_payments
        assert even is not None
        return EvenAnswer(
            even=format_operation_id(even.id),
            author=self._names.person(even.author),
            time=even.time,
            unit=unit,
            left=len(debts.owed.fixed),
        )

    def build_part(self, one: MemberEntry) -> PartAnswer:
        written, state, bill = one.entry, _get_entry_state(self._council, one), self._book.bill_of(one.entry)
        said = written if bill is None else bill
        return PartAnswer(
            entry=format_operation_id(written.id),
            author=self._names.person(written.author),
            time=written.time,
            day=written.body.day,
            unit=written.body.unit,
            amount=one.given.amount,
            gave=self._names.person(one.given.who),
            had=self._names.person(one.given.whom),
            text=self._text(said.id, said.body.text),
            bill=None if bill is None else format_operation_id(bill.id),
            paid=None if bill is None else bill.body.paid,
            state=state,
            late_no=state == "counts" and one.given.whom in self._book.said(written.id, no=True),
            twice=state == "waits"
            and any(self._is_possible_duplicate(one, other) for other in self._known.alike.get(one.given[:3], ())),
            silence=find_silence(self._book, written.id) if state in ("counts", "waits") else None,
            undoes=find_reversed_entry(self._book, written) is not None,
        )

    def build_bill(self, written: SignedEntry[Bill]) -> BillAnswer:
        body = written.body
        shared = sorted(
            map(self.build_part, list_member_entries(self._book.parts(written))),
            key=lambda one: one.had.name.casefold(),
        )
        return BillAnswer(
            bill=format_operation_id(written.id),
            author=self._names.person(written.author),
            time=written.time,
            day=body.day,
            unit=body.unit,
            paid=body.paid,
            by=self._names.person(body.by),
            text=self._text(written.id, body.text),
            files=list_attached_files(self._service, self._council, written.id, body.files or ()),
            own=body.paid - sum(one.amount for one in shared if one.state != "back"),
            parts=shared,
        )

    def _is_possible_duplicate(self, one: MemberEntry, other: MemberEntry) -> bool:
        """Return whether two accounting entries with the same payer, payee and amount may record the same payment.

        They may if their dates are at most `_MAX_DAYS_APART` days apart, unless they are shares of one bill or `other`
        was withdrawn or reversed.
        """
        first, second = one.entry.body, other.entry.body
        one_bill = self._book.bill_of(one.entry) is not None and first.on == second.on
        if one.entry.id == other.entry.id or one_bill or _get_entry_state(self._council, other) == "back":
            return False
        return abs((date.fromisoformat(first.day) - date.fromisoformat(second.day)).days) <= _MAX_DAYS_APART
