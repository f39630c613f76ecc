"""Test helpers that write entries into a council's accounts."""

from typing import Any

from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, TRANSIT_ACCOUNT, Account
from folkmoot_protocol.council.units import MINUTES
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person, World

__all__ = [
    "ALL",
    "account",
    "account_balances",
    "confirm_entries",
    "lines_of",
    "record_bill",
    "record_settlement",
    "write_entry",
]

ALL = Account(COMMON_ACCOUNT, b"")
Whose = Person | tuple[str, str] | None
Given = tuple[Whose, int]


def account(world: World, owner: Whose) -> Account:
    """Return the account of a person, the council's own account for None, or the one with this pair
    of type and name.
    """
    if isinstance(owner, Person):
        return Account(MEMBER_ACCOUNT, membership(world, owner))
    return ALL if owner is None else Account(owner[0], owner[1].encode())


def lines_of(world: World, *amounts: Given) -> list[list[Any]]:
    """Return the lines of an accounting entry: type of the account, its name, and the amount.

    amounts: an account, as in `account`, and its amount, which is positive if the account gave and negative if it
    received.
    """
    return sorted([*account(world, owner), amount] for owner, amount in amounts)


def write_entry(
    world: World,
    who: Person,
    *amounts: Given,
    unit: str = MINUTES,
    needs: tuple[bytes, ...] = (),
    deps: tuple[bytes, ...] | None = None,
    **fields: Any,
) -> bytes:
    """Write an accounting entry as `who`, and return its id.

    amounts: the accounts and amounts, as in `lines_of`.
    needs: the operations to which the entry refers.
    deps: the operations that it builds on, by default the latest.
    fields: other fields of the entry.
    """
    body = {"day": "2027-03-01", "unit": unit, "lines": lines_of(world, *amounts), **fields}
    return world.say(who, "book.entry", body, needs, deps=deps)


def confirm_entries(
    world: World, who: Person, *entries: bytes, deps: tuple[bytes, ...] | None = None, **fields: Any
) -> bytes:
    """Confirm these accounting entries as `who`, or dispute them with `no=True`; return the operation's id.

    deps: the operations that this one builds on, by default the latest.
    fields: other fields of the operation.
    """
    return world.say(who, "book.sign", {"entries": list(entries), **fields}, entries, deps=deps)


def record_bill(
    world: World,
    who: Person,
    paid: int,
    by: Person | None = None,
    unit: str = "EUR",
    deps: tuple[bytes, ...] | None = None,
    **fields: Any,
) -> bytes:
    """Record a shared bill as `who`, and return its id.

    paid: the whole amount, which `by`, or else `who`, paid for everyone.
    deps: the operations that the entry builds on, by default the latest.
    fields: other fields of the entry.
    """
    body = {"day": "2027-03-01", "unit": unit, "paid": paid, "by": membership(world, by or who), **fields}
    return world.say(who, "book.bill", body, deps=deps)


def record_settlement(
    world: World,
    who: Person,
    *gives: tuple[Person, Person, int],
    deps: tuple[bytes, ...] | None = None,
    unit: str = "EUR",
) -> bytes:
    """Record, as `who`, the payments that settle all balances between members; return the operation's id.

    gives: the giver, the receiver, and the amount of each payment.
    deps: the operations that this one builds on, by default the latest.
    """
    payments = [[membership(world, giver), membership(world, receiver), amount] for giver, receiver, amount in gives]
    return world.say(who, "book.even", {"day": "2027-03-01", "unit": unit, "gives": payments}, deps=deps)


def account_balances(world: World, *people: Person, unit: str = MINUTES) -> dict[str, int]:
    """Return the balance of each of the council's accounts in this unit, such as minutes or euros.

    The keys are the names of `people` for their accounts, and the type and name for all others.
    """
    names = {account(world, who): who.name for who in people}
    balances = world.council.book.balances(unit)
    return {names.get(key) or _called(key): amount for key, amount in balances.items()}


def _called(account: Account) -> str:
    return account.sort if account.sort == TRANSIT_ACCOUNT else f"{account.sort} {account.name.decode()}".strip()
