"""Calculate what members owe each other, from the recorded settlement plan and the entries added since.

A settlement plan is a short list of payments that clears all debts.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple
from weakref import WeakKeyDictionary

from node.accounting.derived_values import cached_by_entry
from node.accounting.settlement import (
    Debts,
    TallyCache,
    Transfer,
    compute_debts,
    list_fewest_payments,
    merge_household_debts,
    sum_balances,
)
from node.api.messages.people import PeopleNames
from node.api.queries.cache import cached_by_book
from node.api.queries.corrected_entries import list_cancelled_entries, list_corrected_entries
from node.api.queries.returning_members import list_returned_members
from node.api.schemas.people import PersonAnswer
from node.features.money.schemas import GivenAnswer, HomeAnswer
from protocol.council.accounting.accounts import MEMBER_ACCOUNT
from protocol.council.accounting.book import Book, SignedEntry
from protocol.council.accounting.units import is_money
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry, Even
from protocol.ids import Membership, format_operation_id


class MemberEntry(NamedTuple):
    """An accounting entry about money that one member gave another.

    entry: as it was signed.
    given: who gave how much to whom.
    """

    entry: SignedEntry[Entry]
    given: Transfer


class CurrencyDebts(NamedTuple):
    """The debts in one currency.

    owed: who owes whom.
    recorded_payments: the operation that recorded a settlement plan (a short list of payments that clears all debts),
        if any.
    returned: the ids of repayments to former members, which count although no one can confirm them any more.
    gone: the former members among the debtors and creditors.
    """

    owed: Debts
    recorded_payments: SignedEntry[Even] | None
    returned: frozenset[bytes] = frozenset()
    gone: frozenset[bytes] = frozenset()


def list_member_entries(entries: Iterable[SignedEntry[Entry]]) -> list[MemberEntry]:
    """Select the accounting entries that record money passing from one member to another."""
    return [MemberEntry(entry, given) for entry in entries if (given := _find_transfer(entry.body)) is not None]


def _find_transfer(body: Entry) -> Transfer | None:
    if not is_money(body.unit) or [sort for sort, _, _ in body.lines] != [MEMBER_ACCOUNT, MEMBER_ACCOUNT]:
        return None
    (_, whom, _), (_, who, amount) = sorted(body.lines, key=lambda line: line[2])
    return Transfer(who, whom, amount, is_unassigned=body.on is None)


@cached_by_entry
def list_entries_with_state(book: Book, entry: SignedEntry[Entry]) -> tuple[MemberEntry, bool] | None:
    """Return (entry, whether it counts) if an entry is about money between two members, otherwise None.

    The decorator turns this into a function that takes a council, and returns the list for all of its entries.
    """
    given = _find_transfer(entry.body)
    if given is None:
        return None
    return MemberEntry(entry, given._replace(is_bill_share=book.bill_of(entry) is not None)), book.counts(entry.id)


@cached_by_book
def group_debts_by_currency(council: Council) -> dict[str, CurrencyDebts]:
    """Return who owes whom in each currency, by currency code."""
    every, members = defaultdict[str, list[tuple[MemberEntry, bool]]](list), council.head.members
    back = list_returned_members(council)
    for part, true in list_entries_with_state(council):
        who, whom = (back.get(one, one) for one in (part.given.who, part.given.whom))
        mine = part._replace(given=part.given._replace(who=who, whom=whom)) if back else part
        if who != whom:
            every[part.entry.body.unit].append((mine, true))
    tallies = defaultdict(TallyCache) if back else _DEBT_TALLIES.setdefault(council, defaultdict(TallyCache))
    found = {}
    for unit, all in sorted(every.items()):
        some, counts = [part for part, _ in all], [part for part, counts in all if counts]
        even, before = _find_recorded_payments(council, unit, some)
        if even is not None:
            counts = _drop_undone_entries(council, counts, before)
        payments = [] if even is None else _list_payments(council, even)
        stand = CurrencyDebts(_compute_owed(counts, payments, before, tallies[unit]), even)
        returned = list(
            _list_repayments_to_former_members(council, [part for part, counts in all if not counts], stand.owed)
        )
        if returned:
            ids = frozenset(one.entry.id for one in returned)
            stand = CurrencyDebts(_compute_owed([*counts, *returned], payments, before, tallies[unit]), even, ids)
        people = {one.given.who for one in some} | {one.given.whom for one in some}
        found[unit] = stand._replace(gone=frozenset(people - members.keys()))
    return found


def list_debts(council: Council) -> Iterator[tuple[Membership, Membership, str, int]]:
    """Yield all debts: debtor, creditor, currency code, and the amount in its smallest coin."""
    for unit, stand in group_debts_by_currency(council).items():
        for some in (stand.owed.pairs, stand.owed.fixed):
            for (who, whom), amount in some.items():
                yield Membership(who), Membership(whom), unit, amount


@cached_by_book
def list_debts_by_member(council: Council) -> dict[Membership, list[tuple[Membership, Membership, str, int]]]:
    """Map each member to the debts that they owe or are owed, each as (debtor, creditor, currency code, amount)."""
    found = defaultdict[Membership, list[tuple[Membership, Membership, str, int]]](list)
    for one in list_debts(council):
        found[one[0]].append(one)
        found[one[1]].append(one)
    return dict(found)


_DEBT_TALLIES: "WeakKeyDictionary[Council, defaultdict[str, TallyCache]]" = WeakKeyDictionary()
"""Cached sums of nearly all entries about money between members, by council and currency."""


def _compute_owed(
    entries: Sequence[MemberEntry], payments: Sequence[Transfer], settled_ids: frozenset[bytes], tallies: TallyCache
) -> Debts:
    """Return who owes whom in one currency.

    entries: the valid entries about money between members.
    payments: the recorded settlement plan, which cleared all debts at the time; empty if there is none.
    settled_ids: the ids of the entries that this plan covers.
    tallies: the cached sums of the entries.
    """
    if not payments:
        return compute_debts([one.given for one in entries], tallies=tallies)
    return compute_debts(
        [one.given for one in entries if one.entry.id in settled_ids],
        payments,
        [one.given for one in entries if one.entry.id not in settled_ids],
    )


def _drop_undone_entries(
    council: Council, entries: Sequence[MemberEntry], settled_ids: frozenset[bytes]
) -> list[MemberEntry]:
    """Return `entries` without those that were both added and reversed after the settlement plan was recorded.

    Their reversals are left out too, so that neither changes the plan.

    entries: the valid entries about money between members.
    settled_ids: the ids of the entries that the plan covers.
    """
    since = {one.entry.id for one in entries} - settled_ids
    undone = list_cancelled_entries(list_corrected_entries(council), since)
    return [one for one in entries if one.entry.id not in undone]


def _list_repayments_to_former_members(
    council: Council, unconfirmed: Iterable[MemberEntry], debts: Debts
) -> Iterator[MemberEntry]:
    """Yield the unconfirmed repayments to former members that count anyway, up to the amount that was owed.

    A former member cannot confirm anything, so the payer's own entry is enough.

    unconfirmed: the entries that do not count otherwise.
    debts: the debts without these repayments.
    """
    left, members = Counter(debts.pairs) + Counter(debts.fixed), council.head.members
    for one in unconfirmed:
        given, id = one.given, one.entry.id
        gone = given.whom not in members and one.entry.author == given.who and not given.is_bill_share
        if not gone or council.book.said(id, no=True):
            continue
        if 0 < given.amount <= left[given.who, given.whom]:
            left[given.who, given.whom] -= given.amount
            yield one


def list_settlement_payments(council: Council, *, recordable: bool = False) -> list[GivenAnswer]:
    """Return a short list of payments that clears all debts, for all currencies.

    recordable: include only currencies for which members could record this list now, as in `list_payments_to_record`.
    """
    return [
        GivenAnswer(who=format_operation_id(one.who), whom=format_operation_id(one.whom), unit=unit, amount=one.amount)
        for unit, payments in (list_payments_to_record if recordable else _compute_settlements)(council).items()
        for one in payments
    ]


@cached_by_book
def _compute_settlements(council: Council) -> dict[str, list[Transfer]]:
    return {
        unit: list_fewest_payments(stand.owed, stand.gone) for unit, stand in group_debts_by_currency(council).items()
    }


@cached_by_book
def list_payments_to_record(council: Council) -> dict[str, list[Transfer]]:
    """Map each currency to the settlement plan (payments that clear all debts) that members could record now.

    A currency is left out if its plan is a single payment, or if an already recorded plan covers all its debts.
    """
    stood = group_debts_by_currency(council)
    return {
        unit: some for unit, some in _compute_settlements(council).items() if len(some) > 1 and stood[unit].owed.pairs
    }


def parse_households(council: Council, text: str) -> list[frozenset[Membership]]:
    """Parse a list of households (members who pay together) into sets of memberships.

    text: the last characters of each membership id, with `.` between members and `-` between households, such as
        `abcd.efgh-ijkl.mnop`.
    """
    members = {format_operation_id(one): one for one in council.head.members}
    found = []
    for home in text.split("-"):
        ends = tuple(filter(None, home.split(".")))
        people = frozenset(one for name, one in members.items() if name.endswith(ends))
        if len(people) > 1:
            found.append(people)
    return found


def list_household_debts(council: Council, names: PeopleNames, me: Membership, text: str) -> list[HomeAnswer]:
    """Return the debts between the household of the member `me` and people outside it, summed by household.

    text: which members form households, in the form that `parse_households` reads. If there are no households, the
        result is empty.
    """
    found = parse_households(council, text)
    return [
        HomeAnswer(who=_build_people(names, who), whom=_build_people(names, whom), unit=unit, amount=amount)
        for unit, stand in (group_debts_by_currency(council).items() if found else ())
        for (who, whom), amount in merge_household_debts(stand.owed, found).items()
        if me in who or me in whom
    ]


def _build_people(names: PeopleNames, some: Iterable[bytes]) -> list[PersonAnswer]:
    return sorted((names.person(Membership(one)) for one in some), key=lambda one: one.name.casefold())


def _find_recorded_payments(
    council: Council, unit: str, entries: Sequence[MemberEntry]
) -> tuple[SignedEntry[Even] | None, frozenset[bytes]]:
    """Return the latest valid settlement plan in the currency `unit`, and the ids of the entries that it covers.

    A plan is a list of payments that clears all debts. One that would leave a debt is ignored: it was made up, or
    another entry came in between. If no plan is valid, return None and an empty set.

    entries: the entries about money between members in this currency.
    """
    for even in reversed(council.book.evens()):
        if even.body.unit == unit:
            before = council.book.settled(even)
            if not any(
                sum_balances(
                    [*_list_payments(council, even), *(one.given for one in entries if one.entry.id in before)]
                ).values()
            ):
                return even, before
    return None, frozenset()


def _list_payments(council: Council, plan: SignedEntry[Even]) -> list[Transfer]:
    """Return the payments of a settlement plan, a recorded list of payments that clears all debts.

    Members who left and rejoined appear under their current membership.
    """
    back = list_returned_members(council)
    return [Transfer(back.get(who, who), back.get(whom, whom), amount) for who, whom, amount in plan.body.gives]
