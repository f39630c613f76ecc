"""Match what households paid with the contributions that they were asked for.

A household has one account. Money that it pays settles the pledge round that the entry names, else a request for
exactly that amount, else the oldest request. What is left over settles its next request. So a household's open
contributions always add up to the debt on its account.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.corrected_entries_queries import list_fund_entries
from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.derived_values import cached_sum
from folkmoot.features.till.schemas import ContributionAnswer
from folkmoot.views.messages.people import PeopleNames, normalize_appearance
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot_protocol.council.accounting.accounts import HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT, Account, normalize_name
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import Membership, format_operation_id

_MAX_NAME: Final = 40
"""The longest name of an account, in characters."""
_MAX_NAME_BYTES: Final = 80


def shorten_account_name(name: str) -> str:
    """Return as much of a name as an account can have."""
    return name[:_MAX_NAME].encode()[:_MAX_NAME_BYTES].decode(errors="ignore").strip()


def get_household_name(names: PeopleNames, member: Membership) -> str:
    """Return the name of the household that is asked for a member's pledge."""
    return shorten_account_name(names.person(member).name)


def is_single_request(body: Entry) -> bool:
    """Return whether a request for contributions is not repeated monthly: it has a mark, as what happens once does."""
    return body.mark is not None


def moves_money(body: Entry) -> bool:
    """Return whether an entry changes what is in a cash box or at a bank."""
    return any(kind == PLACE_ACCOUNT for kind, _, _ in body.lines)


class Credit(NamedTuple):
    """All or part of what an entry credits to a household."""

    entry: SignedEntry[Entry]
    amount: int


@dataclass(slots=True)
class Charge:
    """What one entry asked of one household.

    ballot: the pledge round from which it follows, if any.
    previous: the household's charge before this one.
    """

    entry: SignedEntry[Entry]
    household: str
    ballot: bytes | None
    due: int
    previous: "Charge | None" = field(repr=False, compare=False)
    credits: list[Credit] = field(default_factory=list)


class _Household:
    def __init__(self) -> None:
        self.charges: list[Charge] = []
        self._open: list[Charge] = []
        self._spare: list[Credit] = []
        self._monthly_ballot: bytes | None = None

    def add(self, entry: SignedEntry[Entry], name: str, amount: int) -> None:
        body = entry.body
        if amount > 0:
            self._spare.append(Credit(entry, amount))
        elif not moves_money(body):
            if body.on is not None and not is_single_request(body):
                self._monthly_ballot = body.on
            self._charge(entry, name, body.on or self._monthly_ballot, -amount)
            self._open.append(self.charges[-1])
        else:
            self._refund(entry, name, -amount)
        while self._spare and self._open:
            self._settle(self._spare.pop(0))

    def _charge(self, entry: SignedEntry[Entry], name: str, ballot: bytes | None, amount: int) -> None:
        self.charges.append(Charge(entry, name, ballot, amount, self.charges[-1] if self.charges else None))

    def _settle(self, credit: Credit) -> None:
        named = credit.entry.body.on
        charge = min(
            self._open, key=lambda one: (named not in (one.ballot or b"", one.entry.id), one.due != credit.amount)
        )
        part = min(charge.due, credit.amount)
        charge.credits.append(Credit(credit.entry, part))
        charge.due -= part
        if not charge.due:
            self._open.remove(charge)
        if part < credit.amount:
            self._spare.insert(0, Credit(credit.entry, credit.amount - part))

    def _refund(self, entry: SignedEntry[Entry], name: str, amount: int) -> None:
        """Take money that went back to the household from what it overpaid, then from its latest contributions."""
        while amount and self._spare:
            last = self._spare.pop()
            if last.amount > amount:
                self._spare.append(Credit(last.entry, last.amount - amount))
            amount -= min(amount, last.amount)
        for charge in reversed(self.charges):
            if part := min(amount, sum(credit.amount for credit in charge.credits)):
                charge.credits.append(Credit(entry, -part))
                charge.due += part
                amount -= part
        if amount:
            self._charge(entry, name, None, amount)
        self._open = [charge for charge in self.charges if charge.due]


@cached_sum(list_fund_entries)
def group_charges(entries: list[SignedEntry[Entry]]) -> dict[bytes | None, list[Charge]]:
    """Map each pledge round to its charges, and None to all others. Call it as `group_charges(council)`."""
    households = defaultdict[tuple[str, Account], _Household](_Household)
    for entry in entries:
        for kind, name, amount in entry.body.lines:
            if kind == HOUSEHOLD_ACCOUNT and not find_deposit_owner(kind, name.decode()):
                households[entry.body.unit, Account.of(kind, name)].add(entry, name.decode(), amount)
    groups = dict[bytes | None, list[Charge]]()
    for household in households.values():
        for charge in household.charges:
            groups.setdefault(charge.ballot, []).append(charge)
    return groups


@cached_sum(group_charges)
def _group_open_charges(groups: dict[bytes | None, list[Charge]]) -> list[list[Charge]]:
    """Return the unpaid charges by round and household, the oldest first."""
    unpaid = defaultdict[tuple[object, ...], list[Charge]](list)
    for ballot, charges in groups.items():
        for charge in charges:
            if charge.due:
                unpaid[ballot, charge.entry.body.unit, normalize_name(charge.household)].append(charge)
    return sorted(unpaid.values(), key=lambda charges: (charges[0].entry.depth, charges[0].household))


class Debtors:
    """Finds the member whom a charge asks: the one who had the household's name then, and no one who joined later."""

    def __init__(self, council: Council, names: PeopleNames) -> None:
        self._council = council
        self._names = names

    @cached_property
    def _bearers(self) -> dict[str, set[Membership]]:
        """Maps normalized names to the present and former members who can have been shown under them."""
        people = self._council.branch.people
        own_names = {id: self._names.own_name(id) for id in people}
        counts = Counter(normalize_appearance(name or "") for name in own_names.values())
        bearers = defaultdict[str, set[Membership]](set)
        for id, own in own_names.items():
            has_namesake = own is not None and counts[normalize_appearance(own)] > 1
            distinct = self._names.list_distinct_names(people[id]) if has_namesake else []
            for name in filter(None, (own, self._names.person(id).name, *distinct)):
                bearers[normalize_name(shorten_account_name(name))].add(id)
        return dict(bearers)

    def find(self, charge: Charge) -> Membership | None:
        """Return her latest membership. Among namesakes, the household stays with whoever had it before."""
        bearers = self._bearers.get(normalize_name(charge.household), set())
        earlier: Charge | None = charge
        while earlier is not None and bearers:
            dag = self._council.dag
            bearers = bearers & self._council.branch.links[dag.epoch[dag.rows[earlier.entry.id]]].members.keys()
            if len(bearers) == 1:
                (member,) = bearers
                return list_returned_members(self._council).get(member, member)
            earlier = earlier.previous
        return None

    def map_households(self) -> dict[str, Membership]:
        """Map households to the member whom the latest charge asked that asked any."""
        charges = (charge for group in group_charges(self._council).values() for charge in group)
        members = dict[str, Membership]()
        for charge in sorted(charges, key=lambda charge: -charge.entry.depth):
            if charge.household not in members and (member := self.find(charge)) is not None:
                members[charge.household] = member
        return members


def list_open_contributions(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership | None = None
) -> list[ContributionAnswer]:
    """List what households still have to pay: those of the member `me` first, then the oldest."""
    groups = _group_open_charges(council)
    waiting = Counter[tuple[bytes | None, str]]()
    for entry in council.book.waiting() if groups else ():
        for kind, name, amount in entry.body.lines:
            if kind == HOUSEHOLD_ACCOUNT and amount > 0 and not council.book.list_responders(entry.id, no=True):
                waiting[entry.body.on, normalize_name(name.decode())] += amount
    debtors = Debtors(council, names)
    answers = []
    for charges in groups:
        first = charges[0]
        ballot = council.ballot_box.ballots.get(first.ballot or b"")
        household = normalize_name(first.household)
        on = first.entry.id if ballot is None else ballot.id
        is_secret = ballot is not None and bool(ballot.secret)
        answers.append(
            ContributionAnswer(
                household=first.household,
                on=format_operation_id(on),
                title=None if ballot is None else find_ballot_title(service, council, ballot),
                unit=first.entry.body.unit,
                due=sum(charge.due for charge in charges),
                waiting=waiting[on, household],
                secret=is_secret,
                own=me is not None and not is_secret and debtors.find(charges[-1]) == me,
            )
        )
    return sorted(answers, key=lambda one: (not one.own, one.waiting >= one.due))


class FundDebt(NamedTuple):
    """All contributions in one currency that a household still has to pay.

    who: the member who was asked. None if there is none, if she has left, or if the round was secret.
    request: of the entries that asked for a part of it, the last to reach this node.
    """

    who: Membership | None
    unit: str
    amount: int
    request: SignedEntry[Entry]


def list_fund_debts(council: Council, names: PeopleNames) -> list[FundDebt]:
    """List what each member owes the common fund. Payments count once a treasurer has confirmed them."""
    groups = _group_open_charges(council)
    if not groups:
        return []
    debtors = Debtors(council, names)
    by_debtor = defaultdict[tuple[Membership | None, str], list[Charge]](list)
    for charge in chain.from_iterable(groups):
        ballot = council.ballot_box.ballots.get(charge.ballot or b"")
        who = None if ballot is not None and ballot.secret else debtors.find(charge)
        by_debtor[who if who in council.head.members else None, charge.entry.body.unit].append(charge)
    rows = council.dag.rows
    return [
        FundDebt(who, unit, sum(one.due for one in charges), max(charges, key=lambda one: rows[one.entry.id]).entry)
        for (who, unit), charges in by_debtor.items()
    ]
