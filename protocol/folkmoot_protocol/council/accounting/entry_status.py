"""The status of an accounting entry: who still has to confirm it, and which of its lines count."""

from collections.abc import Callable, Collection
from typing import NamedTuple

from ...ids import Membership
from ..operations.accounts import Entry
from ..units import MINUTES
from .accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT, TRANSIT_ACCOUNT, Account
from .permissions import AccountingRights

__all__ = [
    "Confirmation",
    "EntryStatus",
    "can_confirm",
    "can_treasurer_confirm",
    "compute_entry_status",
    "is_household_credited",
    "is_recipient",
    "is_reversal",
]

Confirmation = tuple[bytes, Membership]
"""An operation that confirms an accounting entry, and the member who signed it."""
_HOUSEHOLD_CONFIRMATIONS = 2


class EntryStatus(NamedTuple):
    """The status of an accounting entry.

    missing: the accounts for which someone still has to confirm it.
    lines: the account and amount of each line that counts.
    """

    unit: str
    missing: frozenset[Account]
    lines: tuple[tuple[Account, int], ...]


def compute_entry_status(
    id: bytes,
    body: Entry,
    yes: Collection[Confirmation],
    rights: AccountingRights,
    at: int | None = None,
    *,
    ruled: bool = False,
    there: bool = False,
    back: bool = False,
    unopposed: Callable[[], bool] = lambda: False,
) -> EntryStatus:
    """Return which lines of an accounting entry count, and for which accounts someone still has to confirm it.

    Lines about places where money is kept, such as a bank account, count as soon as a treasurer has signed the entry,
    because the money has moved. Until everyone else has confirmed the entry, the same amount is recorded as in transit.

    id, body: the entry's id and fields.
    yes: the confirmations of the entry, including its author's.
    rights: who may confirm entries.
    at: the number of the epoch whose members and treasurers can confirm it, or None for the latest.
    ruled: whether the council decided that the entry counts.
    there: whether a closed period already includes the lines about places.
    back: whether the entry is a treasurer's reversal of a charge to households, which needs no second person.
    unopposed: returns whether no one objected in time, which replaces the confirmations of members.
    """
    missing = set[Account]()
    lines = []
    for kind, name, amount in body.lines:
        account = Account.of(kind, name)
        lines.append((account, amount))
        if ruled or (amount > 0 and kind != PLACE_ACCOUNT):
            continue
        needs_treasurer = kind != MEMBER_ACCOUNT and body.unit != MINUTES
        confirmers = {
            member
            for operation, member in yes
            if can_confirm(member, account, body) and rights.holds(operation, keeper=needs_treasurer, at=at)
        }
        if not confirmers and can_treasurer_confirm(account, body, rights, at):
            confirmers = {
                member
                for operation, member in yes
                if not is_recipient(member, body) and rights.holds(operation, keeper=True, at=at)
            }
        needed = 1 if back else _count_needed_confirmations(kind, body)
        if len(confirmers) < needed and not (kind == MEMBER_ACCOUNT and unopposed()):
            missing.add(account)
    if not missing:
        return EntryStatus(body.unit, frozenset(), tuple(lines))
    place_lines = [(account, amount) for account, amount in lines if account.sort == PLACE_ACCOUNT]
    if not there and any(account in missing for account, _ in place_lines):
        place_lines = []
    in_transit = -sum(amount for _, amount in place_lines)
    transit_lines = [(Account(TRANSIT_ACCOUNT, id), in_transit)] if in_transit else []
    return EntryStatus(body.unit, frozenset(missing), (*place_lines, *transit_lines))


def can_confirm(who: Membership, account: Account, body: Entry) -> bool:
    """Return whether the member `who` could confirm an accounting entry (`body`) on behalf of `account`.

    A member's account can only be confirmed by its owner. The account of the council or of a household needs someone
    whose own balance the entry does not increase. Other rights, such as being a treasurer, are checked elsewhere.
    """
    if account.sort == MEMBER_ACCOUNT:
        return account.name == who
    return account.sort == PLACE_ACCOUNT or not is_recipient(who, body)


def is_recipient(who: Membership, body: Entry) -> bool:
    """Return whether an accounting entry (`body`) credits money or hours to the account of the member `who`."""
    return any(amount > 0 and (kind, name) == (MEMBER_ACCOUNT, who) for kind, name, amount in body.lines)


def can_treasurer_confirm(account: Account, body: Entry, rights: AccountingRights, at: int | None) -> bool:
    """Return whether a treasurer can confirm an accounting entry in place of the member who owns `account`.

    This only applies to money, and once the member has left.

    body: the entry.
    rights: who may confirm entries.
    at: the number of the epoch as of which this is judged, or None for the latest.
    """
    return account.sort == MEMBER_ACCOUNT and body.unit != MINUTES and rights.away(account.name, at)


def is_reversal(body: Entry, other: Entry) -> bool:
    """Return whether two accounting entries cancel out: the same unit and lines, but each amount has the other sign."""
    return body.unit == other.unit and body.lines == [(kind, name, -amount) for kind, name, amount in other.lines]


def is_household_credited(body: Entry) -> bool:
    """Return whether an accounting entry (`body`) credits the account of any household (people who pay together)."""
    return any(kind == HOUSEHOLD_ACCOUNT and amount > 0 for kind, _, amount in body.lines)


def _count_needed_confirmations(kind: str, body: Entry) -> int:
    """Return how many people have to confirm one line of an accounting entry.

    It takes two if the entry credits a household at the expense of the council or of another household, otherwise one.

    kind: the type of the line's account.
    """
    return (
        _HOUSEHOLD_CONFIRMATIONS if kind in (COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT) and is_household_credited(body) else 1
    )
