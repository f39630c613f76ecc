"""Find the decision under which each sum was set aside or paid.

An entry names its decision in `on`. A payment that names none, but comes from a pot, uses up the money in that pot in
the order in which it was set aside. What exceeds the pot counts under the decision that filled it last.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from folkmoot.errors import Refused
from folkmoot.features.accounts.common_fund import COUNT_HEADING
from folkmoot.features.accounts.corrected_entries_queries import list_fund_entries
from folkmoot.features.accounts.opening_debts import OPENING_DEBT_HEADING
from folkmoot.views.queries.cache import cache_value
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT, Account
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import parse_operation_id


class Part(NamedTuple):
    """The amount with which an entry counts under one decision. It is negative if money came back."""

    entry: SignedEntry[Entry]
    amount: int


class Spending(NamedTuple):
    """What was paid and set aside, by proposal or ballot, in the log's order. None stands for no decision."""

    paid: dict[bytes | None, list[Part]]
    set_aside: dict[bytes | None, list[Part]]


def find_decision(council: Council, id: bytes | None) -> bytes | None:
    """Return the proposal or ballot that an id names. Versions, and votes to adopt them, count as their proposal."""
    ballot = council.ballot_box.ballots.get(id or b"")
    if ballot is None:
        return council.discussion.proposal_of.get(id or b"")
    return council.discussion.proposal_of.get(ballot.adopts or ballot.body.endorses or b"", ballot.id)


def get_decision(council: Council, id: str) -> bytes:
    """Do what `find_decision` does for an id in text form, and raise `Refused` if there is none."""
    decision = find_decision(council, parse_operation_id(id))
    if decision is None:
        raise Refused("unknown-operation", "This council has no such proposal or vote.")
    return decision


def _find_original(council: Council, entry: SignedEntry[Entry]) -> SignedEntry[Entry]:
    """Return the entry of which this one takes back all or a part, or else the entry itself."""
    other = council.book.entry(entry.body.on or b"")
    if other is None or other.body.unit != entry.body.unit:
        return entry
    opposite = [(kind, name, amount < 0) for kind, name, amount in entry.body.lines]
    return other if opposite == [(kind, name, amount > 0) for kind, name, amount in other.body.lines] else entry


def _is_payment(body: Entry) -> bool:
    return body.heading not in (COUNT_HEADING, OPENING_DEBT_HEADING) and any(
        kind in (PLACE_ACCOUNT, MEMBER_ACCOUNT) and amount > 0 for kind, _, amount in body.lines
    )


def _split_over_pot(pot: Counter[bytes | None], amount: int) -> Iterator[tuple[bytes | None, int]]:
    """Yield `(decision, part)` for an amount that leaves a pot. pot: what each decision has left in it."""
    *earlier, last = list(pot) or [None]
    for decision in earlier:
        if (part := min(amount, pot[decision])) > 0:
            amount -= part
            yield decision, part
    if amount:
        yield last, amount


def compute_spending(council: Council, entries: Iterable[SignedEntry[Entry]]) -> Spending:
    """Assign `entries` to decisions. They are in the log's order, without pairs that cancel out."""
    spending = Spending({}, {})
    pots = defaultdict[tuple[str, Account], Counter[bytes | None]](Counter)
    counted_under = dict[bytes, bytes | None]()
    for entry in entries:
        lines = [line for line in entry.body.lines if line[0] == COMMON_ACCOUNT]
        if not lines:
            continue
        original = _find_original(council, entry)
        named = find_decision(council, original.body.on) or counted_under.get(original.id)
        is_payment = _is_payment(original.body)
        is_transfer = len(lines) == len(entry.body.lines)
        for kind, name, amount in lines:
            pot = pots[entry.body.unit, Account.of(kind, name)] if name else Counter()
            if is_payment and (amount < 0) == (original is entry):
                parts = [(named, -amount)] if named or amount > 0 else list(_split_over_pot(pot, -amount))
                for decision, part in parts:
                    spending.paid.setdefault(decision, []).append(Part(entry, part))
                    counted_under[entry.id] = decision
                    if decision in pot:
                        pot[decision] -= part
            elif name and amount > 0:
                decision = named if is_transfer else None
                pot[decision] = max(pot.pop(decision, 0), 0) + amount  # This makes it the last.
                spending.set_aside.setdefault(decision, []).append(Part(entry, amount))
            elif name:
                parts = [(named, -amount)] if named and named in pot else list(_split_over_pot(pot, -amount))
                for decision, part in parts:
                    pot[decision] -= part
                    spending.set_aside.setdefault(decision, []).append(Part(entry, -part))
    return spending


get_spending = cache_value(
    lambda council: compute_spending(council, list_fund_entries(council)), lambda council: (list_fund_entries(council),)
)
"""Return a council's `Spending`. It is shared: do not change it."""
