"""Classify accounting entries that change the common fund, such as purchases, and add up the money set aside."""

from collections.abc import Iterable
from typing import Final, Literal, NamedTuple

from node.accounting.deposits import find_deposit_owner
from node.accounting.period_totals import CONTRIBUTIONS_HEADING
from node.accounting.surplus_sharing import PAY_HEADING
from protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
)
from protocol.council.accounting.units import is_money
from protocol.council.operations.accounts import Entry, EntryLine

TILL: Final = b"till"
"""The name of the account for the cash box of the common fund, whose money can be counted."""
COUNT_HEADING: Final = "count"
"""The heading of an accounting entry that corrects the balance of the cash box after its money was counted."""

MovementKind = Literal["bought", "earned", "back", "lent", "in", "out", "apart", "counted", "other"]
_MOVEMENT_KINDS: Final[dict[tuple[str, str], MovementKind]] = {
    (MEMBER_ACCOUNT, COMMON_ACCOUNT): "bought",
    (PLACE_ACCOUNT, MEMBER_ACCOUNT): "back",
    (MEMBER_ACCOUNT, PLACE_ACCOUNT): "lent",
    (COMMON_ACCOUNT, PLACE_ACCOUNT): "in",
    (PLACE_ACCOUNT, COMMON_ACCOUNT): "out",
    (COMMON_ACCOUNT, COMMON_ACCOUNT): "apart",
}
"""(Type of the account that is credited, type of the account that is debited) -> what happened."""


class FundMovement(NamedTuple):
    """The effect of an accounting entry on the common money.

    sort: what happened:
    - `bought`: a member bought something for everyone;
    - `earned`: a member is owed money for work for everyone;
    - `back`: a member got money from the till;
    - `lent`: a member put money in, which is owed to them;
    - `in`, `out`: money came into the till, or something was paid from it;
    - `apart`: money was set aside for a purpose;
    - `counted`: a count found more or less than was recorded;
    - `other`: anything else.

    amount: negative if a count found less, or if a deposit was returned.
    pot: the purpose, as the entry names it; empty if there is none.
    place: where the money is, if that is not the till.
    deposit_owner: for whom the money is kept, if it is a deposit.
    """

    sort: MovementKind
    member: bytes | None
    amount: int
    pot: str = ""
    place: str = ""
    deposit_owner: str = ""


class Pot(NamedTuple):
    """The part of the common fund that is reserved for one purpose.

    name: the purpose, such as `kitchen`.
    set_aside, spent: how much was reserved, and how much of it was spent, in the smallest coin.
    decisions: the ids of the decisions that reserved it.
    """

    name: str
    set_aside: int
    spent: int
    decisions: list[bytes]


def make_entry_lines(up: tuple[str, bytes], down: tuple[str, bytes], amount: int) -> list[EntryLine]:
    """Return the two lines of an accounting entry that moves an amount from one account to another, sorted.

    up, down: the type and the name of the account whose balance rises, and of the one whose balance falls.
    """
    return sorted([(*up, amount), (*down, -amount)])


def find_movement(body: Entry) -> FundMovement | None:
    """Return the effect of an accounting entry on the common money. None if it is not in money, or only between
    members.
    """
    if not is_money(body.unit) or all(sort == MEMBER_ACCOUNT for sort, _, _ in body.lines):
        return None
    given = sum(amount for _, _, amount in body.lines if amount > 0)
    place = next((name.decode() for sort, name, _ in body.lines if sort == PLACE_ACCOUNT and name != TILL), "")
    kept = next(
        (
            (find_deposit_owner(sort, name.decode()), amount)
            for sort, name, amount in body.lines
            if sort == HOUSEHOLD_ACCOUNT
        ),
        ("", 0),
    )
    if kept[0] and {sort for sort, _, _ in body.lines} == {HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT}:
        return FundMovement("other", None, kept[1], place=place, deposit_owner=kept[0])
    if len(body.lines) > 2:
        return FundMovement("other", None, given, place=place)
    (down, whom, _), (up, who, amount) = sorted(body.lines, key=lambda line: line[2])
    sort = _MOVEMENT_KINDS.get((up, down), "other")
    if sort == "bought" and body.heading == PAY_HEADING:
        sort = "earned"
    member = who if up == MEMBER_ACCOUNT else whom if down == MEMBER_ACCOUNT else None
    pot = (who if up == COMMON_ACCOUNT else whom if down == COMMON_ACCOUNT else b"").decode()
    if body.heading == COUNT_HEADING and sort in ("in", "out"):
        return FundMovement("counted", None, amount if sort == "in" else -amount, place=place)
    return FundMovement(sort, member, amount, pot, place)


def list_pots(entries: Iterable[Entry]) -> list[Pot]:
    """Return the money that was set aside for each purpose, sorted by name.

    entries: the accounting entries that count. If a purpose is spelled in several ways, the last one is used.
    """
    found: dict[bytes, Pot] = {}
    for body in entries:
        named = [line for line in body.lines if line[0] == COMMON_ACCOUNT and line[1]]
        one = find_movement(body) if named else None
        for sort, name, amount in named if one is not None else ():
            key = Account.of(sort, name).name
            was = found.get(key, Pot("", 0, 0, []))
            # Contributions that households are asked to make to a purpose are available for it, like money set aside.
            asked = body.heading == CONTRIBUTIONS_HEADING and all(other != PLACE_ACCOUNT for other, _, _ in body.lines)
            apart = asked or (one is not None and one.sort in ("apart", "in"))
            decisions = [body.on] if apart and body.on is not None and body.on not in was.decisions else []
            found[key] = Pot(
                name.decode(),
                was.set_aside + amount * apart,
                was.spent - amount * (not apart),
                [*was.decisions, *decisions],
            )
    return [found[key] for key in sorted(found)]
