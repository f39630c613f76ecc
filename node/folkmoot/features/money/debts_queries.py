"""Calculate what members owe each other, from the recorded settlement plan and the entries added since.

A settlement plan is a short list of payments that clears all debts.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.features.accounts.corrected_entries_queries import list_cancelled_entries, list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.accounts.settlement import (
    Debts,
    TallyCache,
    Transfer,
    compute_debts,
    list_fewest_payments,
    merge_household_debts,
    sum_balances,
)
from folkmoot.features.money.schemas import GivenAnswer, HomeAnswer
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry, Even
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import Membership, format_operation_id

_MAX_PLANS: Final = 20
"""How many of each member's latest settlement plans in a currency are considered, since each is costly to check."""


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
    return [MemberEntry(entry, transfer) for entry in entries if (transfer := _find_transfer(entry.body)) is not None]


def _find_transfer(body: Entry) -> Transfer | None:
    if not is_money(body.unit) or [kind for kind, _, _ in body.lines] != [MEMBER_ACCOUNT, MEMBER_ACCOUNT]:
        return None
    (_, payee, _), (_, payer, amount) = sorted(body.lines, key=lambda line: line[2])
    return Transfer(payer, payee, amount, is_unassigned=body.on is None)


@cached_by_entry
def list_entries_with_state(book: Book, entry: SignedEntry[Entry]) -> tuple[MemberEntry, bool] | None:
    """Return (entry, whether it counts) if an entry is about money between two members, otherwise None.

    The decorator turns this into a function that takes a council, and returns the list for all of its entries.
    """
    transfer = _find_transfer(entry.body)
    if transfer is None:
        return None
    return MemberEntry(entry, transfer._replace(is_bill_share=book.bill_of(entry) is not None)), book.counts(entry.id)


@cached_by_book
def group_debts_by_currency(council: Council) -> dict[str, CurrencyDebts]:
    """Return who owes whom in each currency, by currency code."""
    by_unit = defaultdict[str, list[tuple[MemberEntry, bool]]](list)
    members = council.head.members
    rejoined = list_returned_members(council)
    for item, is_counted in list_entries_with_state(council):
        payer, payee = (rejoined.get(id, id) for id in (item.given.who, item.given.whom))
        remapped = item._replace(given=item.given._replace(who=payer, whom=payee)) if rejoined else item
        if payer != payee:
            by_unit[item.entry.body.unit].append((remapped, is_counted))
    tallies = defaultdict(TallyCache) if rejoined else _DEBT_TALLIES.setdefault(council, defaultdict(TallyCache))
    plans = _group_latest_plans(council)
    result = {}
    for unit, rows in sorted(by_unit.items()):
        entries = [item for item, _ in rows]
        counted = [item for item, is_counted in rows if is_counted]
        plan, settled_ids = _find_recorded_payments(council, plans.get(unit, []), entries)
        counted = _drop_undone_entries(council, counted, settled_ids)
        payments = [] if plan is None else _list_payments(council, plan)
        debts = CurrencyDebts(_compute_owed(counted, payments, settled_ids, tallies[unit]), plan)
        repayments = list(
            _list_repayments_to_former_members(
                council, [item for item, is_counted in rows if not is_counted], debts.owed
            )
        )
        if repayments:
            ids = frozenset(item.entry.id for item in repayments)
            debts = CurrencyDebts(
                _compute_owed([*counted, *repayments], payments, settled_ids, tallies[unit]), plan, ids
            )
        people = {item.given.who for item in entries} | {item.given.whom for item in entries}
        result[unit] = debts._replace(gone=frozenset(people - members.keys()))
    return result


def list_debts(council: Council) -> Iterator[tuple[Membership, Membership, str, int]]:
    """Yield all debts: debtor, creditor, currency code, and the amount in its smallest coin."""
    for unit, debts in group_debts_by_currency(council).items():
        for amounts in (debts.owed.pairs, debts.owed.fixed):
            for (debtor, creditor), amount in amounts.items():
                yield Membership(debtor), Membership(creditor), unit, amount


@cached_by_book
def list_debts_by_member(council: Council) -> dict[Membership, list[tuple[Membership, Membership, str, int]]]:
    """Map each member to the debts that they owe or are owed, each as (debtor, creditor, currency code, amount)."""
    by_member = defaultdict[Membership, list[tuple[Membership, Membership, str, int]]](list)
    for debt in list_debts(council):
        by_member[debt[0]].append(debt)
        by_member[debt[1]].append(debt)
    return dict(by_member)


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
        return compute_debts([item.given for item in entries], tallies=tallies)
    return compute_debts(
        [item.given for item in entries if item.entry.id in settled_ids],
        payments,
        [item.given for item in entries if item.entry.id not in settled_ids],
    )


def _drop_undone_entries(
    council: Council, entries: Sequence[MemberEntry], settled_ids: frozenset[bytes]
) -> list[MemberEntry]:
    """Return `entries` without those that were both added and reversed after the settlement plan was recorded.

    Their reversals are left out too, so that neither changes the plan, or closes a circle of debts for good.

    entries: the valid entries about money between members.
    settled_ids: the ids of the entries that the plan covers; none if there is no plan.
    """
    later_ids = {item.entry.id for item in entries} - settled_ids
    undone = list_cancelled_entries(list_corrected_entries(council), later_ids)
    return [item for item in entries if item.entry.id not in undone]


def _list_repayments_to_former_members(
    council: Council, unconfirmed: Iterable[MemberEntry], debts: Debts
) -> Iterator[MemberEntry]:
    """Yield the unconfirmed repayments to former members that count anyway, up to the amount that was owed.

    A former member cannot confirm anything, so the payer's own entry is enough.

    unconfirmed: the entries that do not count otherwise.
    debts: the debts without these repayments.
    """
    remaining = Counter(debts.pairs) + Counter(debts.fixed)
    members = council.head.members
    for item in unconfirmed:
        transfer = item.given
        id = item.entry.id
        is_repayment = transfer.whom not in members and item.entry.author == transfer.who and not transfer.is_bill_share
        if not is_repayment or council.book.list_responders(id, no=True):
            continue
        if 0 < transfer.amount <= remaining[transfer.who, transfer.whom]:
            remaining[transfer.who, transfer.whom] -= transfer.amount
            yield item


def list_settlement_payments(council: Council, *, recordable: bool = False) -> list[GivenAnswer]:
    """Return a short list of payments that clears all debts, for all currencies.

    recordable: include only currencies for which members could record this list now, as in `list_payments_to_record`.
    """
    return [
        GivenAnswer(
            who=format_operation_id(payment.who),
            whom=format_operation_id(payment.whom),
            unit=unit,
            amount=payment.amount,
        )
        for unit, payments in (list_payments_to_record if recordable else _compute_settlements)(council).items()
        for payment in payments
    ]


@cached_by_book
def _compute_settlements(council: Council) -> dict[str, list[Transfer]]:
    return {
        unit: list_fewest_payments(debts.owed, debts.gone) for unit, debts in group_debts_by_currency(council).items()
    }


@cached_by_book
def list_payments_to_record(council: Council) -> dict[str, list[Transfer]]:
    """Map each currency to the settlement plan (payments that clear all debts) that members could record now.

    A plan covers only confirmed entries, so it would be ignored while a repayment to a former member is unconfirmed.
    """
    debts = group_debts_by_currency(council)
    return {unit: payments for unit, payments in list_new_settlements(council).items() if not debts[unit].returned}


def list_blocking_repayments(council: Council) -> list[MemberEntry]:
    """Return the repayments to former members that have to be confirmed before a new settlement plan is recorded."""
    debts = group_debts_by_currency(council)
    ids = {
        id
        for unit, one in debts.items()
        if one.returned and unit in list_new_settlements(council)
        for id in one.returned
    }
    return list_member_entries(entry for entry in council.book.waiting() if entry.id in ids) if ids else []


@cached_by_book
def list_new_settlements(council: Council) -> dict[str, list[Transfer]]:
    """Map each currency to the settlement plan that is worth suggesting.

    A currency is left out if its plan is a single payment, or if an already recorded plan covers all its debts.
    """
    debts = group_debts_by_currency(council)
    return {
        unit: payments
        for unit, payments in _compute_settlements(council).items()
        if len(payments) > 1 and debts[unit].owed.pairs
    }


def parse_households(council: Council, text: str) -> list[frozenset[Membership]]:
    """Parse a list of households (members who pay together) into sets of memberships.

    text: the last characters of each membership id, with `.` between members and `-` between households, such as
        `abcd.efgh-ijkl.mnop`.
    """
    members = {format_operation_id(member): member for member in council.head.members}
    households = []
    for household in text.split("-"):
        suffixes = tuple(filter(None, household.split(".")))
        people = frozenset(member for name, member in members.items() if name.endswith(suffixes))
        if len(people) > 1:
            households.append(people)
    return households


def list_household_debts(council: Council, names: PeopleNames, me: Membership, text: str) -> list[HomeAnswer]:
    """Return the debts between the household of the member `me` and people outside it, summed by household.

    text: which members form households, in the form that `parse_households` reads. If there are no households, the
        result is empty.
    """
    households = parse_households(council, text)
    if not households:
        return []
    answers: list[HomeAnswer] = []
    for unit, debts in group_debts_by_currency(council).items():
        for (debtors, creditors), amount in merge_household_debts(debts.owed, households).items():
            if me in debtors or me in creditors:
                who = _build_people(names, debtors)
                whom = _build_people(names, creditors)
                answers.append(HomeAnswer(who=who, whom=whom, unit=unit, amount=amount))
    return answers


def _build_people(names: PeopleNames, members: Iterable[bytes]) -> list[PersonAnswer]:
    return sorted((names.person(Membership(member)) for member in members), key=lambda person: person.name.casefold())


@dataclass
class _Plan:
    """A settlement plan with its cached checks. Each reads all entries, and one unpaid debt can link years of plans.

    rejoined: the returned members for which the results hold.
    clears: whether it clears all debts; None until it is checked.
    settled_ids: the entries between members that it covers.
    exceeds: (the id of the plan before it, the entries undone in between) -> whether it asks too much.
    """

    signed: SignedEntry[Even]
    rejoined: Mapping[bytes, Membership]
    clears: bool | None = None
    settled_ids: frozenset[bytes] = frozenset()
    exceeds: dict[tuple[bytes | None, frozenset[bytes]], bool] = field(default_factory=dict)


_PLANS: "WeakKeyDictionary[Council, dict[bytes, _Plan]]" = WeakKeyDictionary()


def _group_latest_plans(council: Council) -> dict[str, list[_Plan]]:
    """Return the plans to consider in each currency, the latest first, and forget the checks of all others."""
    rejoined = list_returned_members(council)
    known = {id: plan for id, plan in _PLANS.get(council, {}).items() if plan.rejoined == rejoined}
    counts = Counter[tuple[bytes, str]]()
    by_unit = defaultdict[str, list[_Plan]](list)
    for signed in reversed(council.book.evens()):
        unit = signed.body.unit
        counts[signed.author, unit] += 1
        if counts[signed.author, unit] <= _MAX_PLANS:
            by_unit[unit].append(known.get(signed.id) or _Plan(signed, rejoined))
    _PLANS[council] = {plan.signed.id: plan for plans in by_unit.values() for plan in plans}
    return by_unit


def _find_recorded_payments(
    council: Council, plans: Sequence[_Plan], entries: Sequence[MemberEntry]
) -> tuple[SignedEntry[Even] | None, frozenset[bytes]]:
    """Return the latest valid settlement plan in one currency, and the ids of the entries that it covers.

    A plan is a list of payments that clears all debts. One that would leave a debt is ignored: it was made up, or
    another entry came in between. So is one that makes someone pay more than they owed. If no plan is valid, return
    None and an empty set.

    plans, entries: the plans, the latest first, and the entries about money between members in this currency.
    """
    valid: SignedEntry[Even] | None = None
    valid_ids = frozenset[bytes]()
    corrected = list_corrected_entries(council)
    correction_ids = {*corrected, *corrected.values()}
    for candidate in reversed(list(_list_candidate_plans(council, plans, entries))):
        plan = candidate.signed
        settled_ids = candidate.settled_ids
        payments = _list_payments(council, plan)
        if _passes_money_on(payments):
            undone = list_cancelled_entries(corrected, (correction_ids & settled_ids) - valid_ids)
            key = (None if valid is None else valid.id, frozenset(undone))
            if key not in candidate.exceeds:
                covered = [item for item in entries if item.entry.id in settled_ids]
                earlier = [] if valid is None else _list_payments(council, valid)
                candidate.exceeds = {key: _exceeds_debts(council, payments, covered, earlier, valid_ids)}
            if candidate.exceeds[key]:
                continue
        valid = plan
        valid_ids = settled_ids
    return valid, valid_ids


def _list_candidate_plans(council: Council, plans: Sequence[_Plan], entries: Sequence[MemberEntry]) -> Iterator[_Plan]:
    """Yield the plans that clear all debts, the latest first, back to one that is valid whatever came before it."""
    for plan in plans:
        payments = _list_payments(council, plan.signed)
        if plan.clears is None:
            plan.settled_ids = council.book.settled(plan.signed, frozenset(item.entry.id for item in entries))
            covered = [item.given for item in entries if item.entry.id in plan.settled_ids]
            plan.clears = not any(sum_balances([*payments, *covered]).values())
        if plan.clears:
            yield plan
            if not _passes_money_on(payments):
                return


def _passes_money_on(payments: Sequence[Transfer]) -> bool:
    """Return whether someone both pays and receives, and so pays more than their net debt."""
    return not {payment.who for payment in payments}.isdisjoint(payment.whom for payment in payments)


def _exceeds_debts(
    council: Council,
    payments: Sequence[Transfer],
    covered: Sequence[MemberEntry],
    earlier: Sequence[Transfer],
    earlier_ids: frozenset[bytes],
) -> bool:
    """Return whether a plan's `payments` make someone pay more than they owed by the entries in `covered`.

    earlier, earlier_ids: the payments of the plan that applied until then, and the ids of the entries that it covers.
    """
    debts = _compute_owed(_drop_undone_entries(council, covered, earlier_ids), earlier, earlier_ids, TallyCache())
    excess = Counter[bytes]()
    for payment in payments:
        excess[payment.who] += payment.amount
    for (debtor, _), amount in (*debts.pairs.items(), *debts.fixed.items()):
        excess[debtor] -= amount
    return any(amount > 0 for amount in excess.values())


def _list_payments(council: Council, plan: SignedEntry[Even]) -> list[Transfer]:
    """Return the payments of a settlement plan, a recorded list of payments that clears all debts.

    Members who left and rejoined appear under their current membership.
    """
    rejoined = list_returned_members(council)
    return [
        Transfer(rejoined.get(payer, payer), rejoined.get(payee, payee), amount)
        for payer, payee, amount in plan.body.gives
    ]
