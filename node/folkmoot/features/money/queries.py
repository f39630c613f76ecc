"""Payments between members as the API shows them: confirmed ones, unconfirmed ones, and the resulting debts."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cache, partial
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.corrected_entries_queries import is_first_reversal, list_corrected_entries
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.accounts.repeats_queries import has_equal_entry
from folkmoot.features.accounts.settlement import Transfer, count_for_fixed
from folkmoot.features.accounts.silent_entries_queries import find_silence, select_most_urgent
from folkmoot.features.money.debts_queries import (
    CurrencyDebts,
    MemberEntry,
    group_debts_by_currency,
    list_blocking_repayments,
    list_debts_by_member,
    list_entries_with_state,
    list_member_entries,
)
from folkmoot.features.money.schemas import (
    BillAnswer,
    EntryState,
    EvenAnswer,
    FundDebtAnswer,
    MoneyAnswer,
    MonthAnswer,
    OwedAnswer,
    PartAnswer,
    UncountedAnswer,
)
from folkmoot.features.till.contributions_queries import list_fund_debts
from folkmoot.views.messages.discussion.attachments import attachment_text, list_attached_files
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Bill, Entry
from folkmoot_protocol.ids import Membership, format_operation_id

_MAX_TO_CONFIRM: Final = 20
"""The maximum number of entries about payments that a page asks someone to confirm at a time, since anyone can record
any number.
"""


def build_money(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    me: Membership,
    limit: int | None = None,
    debts_by_currency: Mapping[str, CurrencyDebts] | None = None,
) -> MoneyAnswer:
    """Build the overview of shared expenses for the member `me`.

    It has what `me` owes and is owed, the payments that `me` has to confirm, the latest bills and other payments, and
    monthly totals.

    limit: the maximum number of bills to list, and separately of other entries.
    debts_by_currency: the result of `group_debts_by_currency`, if the caller has it already.
    """
    debts_by_currency = group_debts_by_currency(council) if debts_by_currency is None else debts_by_currency
    builder = _AnswerBuilder(service, council, names)
    summary = _summarize_book(council)
    to_confirm = list_entries_to_confirm(council, me)
    shown = select_most_urgent(council.book, to_confirm, _MAX_TO_CONFIRM)
    return MoneyAnswer(
        unit=find_usual_currency(council, me),
        owed=[debt for unit, debts in debts_by_currency.items() for debt in builder.list_debts(unit, debts, me)],
        evens=[
            builder.build_recorded_payments(unit, debts)
            for unit, debts in debts_by_currency.items()
            if debts.owed.fixed
        ],
        asked=[builder.build_part(entry) for entry in list_member_entries(reversed(shown))],
        waiting=len(to_confirm),
        bills=[builder.build_bill(entry) for entry in summary.bills[::-1][:limit]],
        given=[builder.build_part(entry) for entry in summary.single[::-1][:limit]],
        months=summary.months,
        coming=_sum_unconfirmed_payments(council, me),
        fund=[FundDebtAnswer(debt.unit, debt.amount) for debt in list_fund_debts(council, names) if debt.who == me],
        blocking=[builder.build_part(entry) for entry in list_blocking_repayments(council)[:_MAX_TO_CONFIRM]],
    )


def _sum_unconfirmed_payments(council: Council, me: Membership) -> list[UncountedAnswer]:
    """Return, for each currency, the total that `me` has paid to or for others in entries that await confirmation."""
    return _sum_by_currency(_map_unconfirmed_payments(council, me))


def sum_coming_claims(council: Council, me: Membership) -> list[UncountedAnswer]:
    """Return, for each currency, what others will owe `me` for unconfirmed payments, beyond what `me` owes them."""
    claims = _map_unconfirmed_payments(council, me)
    for debtor, creditor, unit, amount in list_debts_by_member(council).get(me, ()):
        if debtor == me:
            claims[unit, creditor] -= amount
    return _sum_by_currency(+claims)


def _map_unconfirmed_payments(council: Council, me: Membership) -> Counter[tuple[str, bytes]]:
    """Return what `me` has paid in entries that await confirmation, by currency and recipient."""
    sums = Counter[tuple[str, bytes]]()
    for item in list_member_entries(council.book.waiting()):
        if item.given.who == me and _get_entry_state(council, item) == "waits":
            sums[item.entry.body.unit, item.given.whom] += item.given.amount
    return sums


def _sum_by_currency(amounts: Mapping[tuple[str, bytes], int]) -> list[UncountedAnswer]:
    sums = Counter[str]()
    for (unit, _), amount in amounts.items():
        sums[unit] += amount
    return [UncountedAnswer(unit=unit, amount=amount) for unit, amount in sorted(sums.items())]


def sum_waiting_repayments(council: Council, unit: str, payer: bytes, payee: bytes) -> int:
    """Return what one member has paid back to another, who has not confirmed it yet."""
    return sum(one.amount for one in _summarize_book(council).given_back.get((unit, payer, payee), ()))


def list_entries_to_confirm(council: Council, me: Membership) -> list[SignedEntry[Entry]]:
    """Return the payments between members that `me` is asked to confirm, as accounting entries, the oldest first.

    These record money given to `me` or, if `me` is a treasurer, to a member who has left. Payments that `me` has denied
    are left out.
    """
    return [one.entry for one in list_member_entries(council.book.asked(me))]


def _get_entry_state(council: Council, item: MemberEntry) -> EntryState:
    if council.book.counts(list_corrected_entries(council).get(item.entry.id, b"")):
        return "back"
    if council.book.counts(item.entry.id):
        return "counts"
    denied_by = council.book.list_responders(item.entry.id, no=True)
    if item.entry.author in denied_by:
        return "back"
    if Membership(item.given.whom) in denied_by:
        return "no"
    return "waits" if item.given.whom in council.head.members else "gone"


class _BookSummary(NamedTuple):
    """Indexes and monthly totals, computed from all of a council's accounting entries about shared costs.

    single: the entries that belong to no bill.
    given_back: the unconfirmed repayments by (currency, payer, payee).
    """

    bills: list[SignedEntry[Bill]]
    single: list[MemberEntry]
    given_back: dict[tuple[str, bytes, bytes], list[Transfer]]
    months: list[MonthAnswer]


@cached_by_book
def _summarize_book(council: Council) -> _BookSummary:
    corrections = frozenset(list_corrected_entries(council).values())
    book = council.book
    # A correction that counts is not listed, because the state of the corrected entry already shows it.
    entries = [
        item for item, counts in list_entries_with_state(council) if not counts or item.entry.id not in corrections
    ]
    unconfirmed = list_member_entries(book.waiting())
    repayments = defaultdict[tuple[str, bytes, bytes], list[Transfer]](list)
    for item in unconfirmed:
        if (
            item.entry.id not in corrections
            and book.bill_of(item.entry) is None
            and _get_entry_state(council, item) == "waits"
        ):
            repayments[item.entry.body.unit, item.given.who, item.given.whom].append(item.given)
    bills = book.bills()
    return _BookSummary(
        bills, [item for item in entries if not item.given.is_bill_share], repayments, _sum_months(council, bills)
    )


def _sum_months(council: Council, bills: Iterable[SignedEntry[Bill]]) -> list[MonthAnswer]:
    """Return the total of the bills (expenses shared by several people) for each month and currency, the latest first.

    A bill is included in full once at least one person's share of it is in the balances, usually because that person
    has confirmed it. Repayments are not included.
    """
    corrected = list_corrected_entries(council)
    sums = Counter[tuple[str, str]]()
    paid = {bill for bill, part in _list_confirmed_parts(council) if part not in corrected}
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
    """Builds the API's descriptions of shared bills, payments, debts and settlement plans from a council's accounts."""

    def __init__(self, service: CouncilSource, council: Council, names: PeopleNames) -> None:
        self._service = service
        self._council = council
        self._names = names
        self._book = council.book
        self._text = cache(partial(attachment_text, service, council))  # Each share of a bill needs the bill's text.
        self._known = _summarize_book(council)

    def list_debts(self, unit: str, debts: CurrencyDebts, me: Membership) -> Iterator[OwedAnswer]:
        """Yield what `me` and others owe each other, with the part that was repaid but is not confirmed yet.

        The payments of a recorded settlement plan come first.

        debts: those in the currency `unit`.
        """
        unplanned, planned = debts.owed
        plan = debts.recorded_payments
        for amounts, is_planned in ((planned, True), (unplanned, False)):
            for pair, amount in amounts.items():
                if me in pair:
                    repaid = self._split_repayments(unit, pair, planned.get(pair, 0), unplanned.get(pair, 0))
                    yield OwedAnswer(
                        who=self._names.person(pair[0]),
                        whom=self._names.person(pair[1]),
                        unit=unit,
                        amount=amount,
                        given=repaid[0] if is_planned else repaid[1],
                        even=format_operation_id(plan.id) if is_planned and plan is not None else None,
                    )

    def _split_repayments(
        self, unit: str, pair: tuple[bytes, bytes], planned_debt: int, other_debt: int
    ) -> tuple[int, int]:
        """Split the unconfirmed repayments from one member to another between the settlement plan and other debts.

        Return two amounts: how much goes towards their payment in the recorded plan, and how much towards other debts.

        unit: the currency.
        pair: the payer and the payee.
        planned_debt: how much of the planned payment is still open.
        other_debt: how much the payer owes the payee apart from that.
        """
        for_plan = for_other = 0
        for repayment in self._known.given_back.get((unit, *pair), ()):
            plan_part = count_for_fixed(repayment, planned_debt - for_plan, other_debt - for_other)
            for_plan += plan_part
            for_other += repayment.amount - plan_part
        return for_plan, for_other

    def build_recorded_payments(self, unit: str, debts: CurrencyDebts) -> EvenAnswer:
        """Summarize a settlement plan for the API: who recorded it, when, and how many of its payments are still open.

        A settlement plan is a short list of payments that settle all debts between members.

        debts: the debts in the currency `unit`, which must have such a plan.
        """
        plan = debts.recorded_payments
        assert plan is not None
        return EvenAnswer(
            even=format_operation_id(plan.id),
            author=self._names.person(plan.author),
            time=plan.time,
            unit=unit,
            left=len(debts.owed.fixed),
        )

    def build_part(self, item: MemberEntry) -> PartAnswer:
        entry = item.entry
        state = _get_entry_state(self._council, item)
        bill = self._book.bill_of(item.entry)
        text_source = entry if bill is None else bill
        return PartAnswer(
            entry=format_operation_id(entry.id),
            author=self._names.person(entry.author),
            time=entry.time,
            day=entry.body.day,
            unit=entry.body.unit,
            amount=item.given.amount,
            gave=self._names.person(item.given.who),
            had=self._names.person(item.given.whom),
            text=self._text(text_source.id, text_source.body.text),
            bill=None if bill is None else format_operation_id(bill.id),
            paid=None if bill is None else bill.body.paid,
            state=state,
            late_no=state == "counts" and item.given.whom in self._book.list_objectors(entry.id),
            twice=state == "waits" and has_equal_entry(self._council, entry),
            silence=find_silence(self._book, entry.id) if state in ("counts", "waits") else None,
            undoes=is_first_reversal(self._council, entry),
        )

    def build_bill(self, bill: SignedEntry[Bill]) -> BillAnswer:
        body = bill.body
        shares = sorted(
            map(self.build_part, list_member_entries(self._book.parts(bill))),
            key=lambda share: share.had.name.casefold(),
        )
        return BillAnswer(
            bill=format_operation_id(bill.id),
            author=self._names.person(bill.author),
            time=bill.time,
            day=body.day,
            unit=body.unit,
            paid=body.paid,
            by=self._names.person(body.by),
            text=self._text(bill.id, body.text),
            files=list_attached_files(self._service, self._council, bill.id, body.files or ()),
            own=body.paid - sum(share.amount for share in shares if share.state != "back"),
            parts=shares,
        )
