"""Classify accounting entries that change the common fund, such as purchases, and add up the money set aside."""

from collections.abc import Iterable
from typing import Final, Literal, NamedTuple

from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING
from folkmoot.features.accounts.surplus_sharing import PAY_HEADING
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
    is_between_members,
)
from folkmoot_protocol.council.accounting.accounts import COUNT_HEADING as COUNT_HEADING
from folkmoot_protocol.council.accounting.accounts import TILL as TILL
from folkmoot_protocol.council.operations.accounts import Entry, EntryLine
from folkmoot_protocol.council.units import is_money

MOVING: Final = b"moving"
"""The name of the account for money that has left one of the council's own places, and not yet reached another."""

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


def make_entry_lines(credited: tuple[str, bytes], debited: tuple[str, bytes], amount: int) -> list[EntryLine]:
    """Return the two lines of an accounting entry that moves an amount from one account to another, sorted.

    credited, debited: the type and the name of the account whose balance rises, and of the one whose balance falls.
    """
    return sorted([(*credited, amount), (*debited, -amount)])


def find_movement(body: Entry) -> FundMovement | None:
    """Classify an accounting entry's effect on the shared money, such as a purchase, with its amount and member.

    Return None if the entry is not in money, or is between two members. One among more members is `other`, because the
    page of shared costs cannot show it.
    """
    if not is_money(body.unit) or is_between_members(body):
        return None
    total = sum(amount for _, _, amount in body.lines if amount > 0)
    places = [name for kind, name, _ in body.lines if kind == PLACE_ACCOUNT]
    place = next((name.decode() for name in places if name not in (TILL, MOVING)), "")
    deposit = next(
        (
            (find_deposit_owner(kind, name.decode()), amount)
            for kind, name, amount in body.lines
            if kind == HOUSEHOLD_ACCOUNT
        ),
        ("", 0),
    )
    if deposit[0] and {kind for kind, _, _ in body.lines} == {HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT}:
        amount = deposit[1] if len(body.lines) == 2 else total
        return FundMovement("other", None, amount, place=place, deposit_owner=deposit[0])
    if len(body.lines) > 2:
        return FundMovement("other", None, total, place=place)
    (debit_kind, debit_name, _), (credit_kind, credit_name, amount) = sorted(body.lines, key=lambda line: line[2])
    kind = _MOVEMENT_KINDS.get((credit_kind, debit_kind), "other")
    if kind == "bought" and body.heading == PAY_HEADING:
        kind = "earned"
    # If both accounts are of the same kind, the credited one is used.
    names_by_kind = {debit_kind: debit_name, credit_kind: credit_name}
    member = names_by_kind.get(MEMBER_ACCOUNT)
    pot = names_by_kind.get(COMMON_ACCOUNT, b"").decode()
    if body.heading == COUNT_HEADING and kind in ("in", "out"):
        if body.mark is not None:  # This bank payment explains what an earlier count found.
            return FundMovement("other", None, amount, place=place)
        return FundMovement("counted", None, amount if kind == "in" else -amount, place=place)
    return FundMovement(kind, member, amount, pot, place)


def list_pots(entries: Iterable[Entry]) -> list[Pot]:
    """Return the money that was set aside for each purpose, sorted by name.

    entries: the accounting entries that count. If a purpose is spelled in several ways, the last one is used.
    """
    pots: dict[bytes, Pot] = {}
    for body in entries:
        pot_lines = [line for line in body.lines if line[0] == COMMON_ACCOUNT and line[1]]
        movement = find_movement(body) if pot_lines else None
        for kind, name, amount in pot_lines if movement is not None else ():
            key = Account.of(kind, name).name
            pot = pots.get(key, Pot("", 0, 0, []))
            # Contributions that households are asked to make to a purpose are available for it, like money set aside.
            is_contribution = body.heading == CONTRIBUTIONS_HEADING and all(
                other != PLACE_ACCOUNT for other, _, _ in body.lines
            )
            is_set_aside = is_contribution or (movement is not None and movement.sort in ("apart", "in"))
            decisions = [body.on] if is_set_aside and body.on is not None and body.on not in pot.decisions else []
            pots[key] = Pot(
                name.decode(),
                pot.set_aside + amount * is_set_aside,
                pot.spent - amount * (not is_set_aside),
                [*pot.decisions, *decisions],
            )
    return [pots[key] for key in sorted(pots)]
