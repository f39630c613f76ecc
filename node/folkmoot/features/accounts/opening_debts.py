"""Turn imported balances into debts to record in the council's accounts.

Each is to be confirmed by the person who owes it.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from folkmoot.features.accounts.settlement import settle_balances
from folkmoot.formats.file_formats.accounts.expense_app_file import ImportedBalances
from folkmoot_protocol.codec import encode

OPENING_DEBT_HEADING: Final = "from before"
"""The heading of accounting entries for debts that predate a council's accounts. They are not its expenses."""
_ABSENT_PREFIX: Final = b"gone "
RecordedDebt = tuple[str, str, str, int, str]
"""The mark in hex digits, debtor, creditor, amount and unit of an entry."""


class OpeningDebt(NamedTuple):
    """An imported debt that `who` owed `whom` before the council began to keep its accounts in Folkmoot.

    who, whom: a membership, or None for someone who is not a member.
    names: their names in the imported file.
    mark: a hash that is the same each time the same file is imported.
    """

    who: str | None
    whom: str | None
    amount: int
    unit: str
    mark: bytes
    names: tuple[str, str]


def find_member_by_name(name: str, known: Mapping[str, str]) -> str | None:
    """Return the membership id of the member called `name`, or None if no member or several members match.

    A match of the full name takes precedence over a match of the first name.

    known: each member's name -> their membership id.
    """
    wanted = name.casefold().split()
    name_words = {member: full_name.casefold().split() for full_name, member in known.items()}
    exact = [member for member, words in name_words.items() if words == wanted]
    by_first_name = [
        member for member, words in name_words.items() if words[:1] == wanted[:1] and 1 in (len(words), len(wanted))
    ]
    matches = exact or by_first_name
    return matches[0] if len(matches) == 1 else None


def list_opening_debts(
    imported: ImportedBalances, memberships: Mapping[str, str], marks: Collection[bytes] = ()
) -> list[OpeningDebt]:
    """Convert imported balances into a few debts between people that result in the same balances.

    memberships: name in the file -> membership, for those who are members.
    marks: the hashes of the debts that the council's accounts already have, which are left out.
    """
    debts = list[OpeningDebt]()
    for unit, balances in sorted(imported.balances.items()):
        totals = Counter[bytes]()
        names = dict[bytes, str]()
        for name, amount in balances.items():
            key = memberships[name].encode() if name in memberships else _ABSENT_PREFIX + name.encode()
            totals[key] += amount
            names[key] = name
        for debt in settle_balances(totals):
            mark = sha256(
                encode(["folkmoot brought", unit, _list_items(balances.items()), names[debt.who], names[debt.whom]])
            ).digest()
            if mark not in marks:
                parties = [None if key.startswith(_ABSENT_PREFIX) else key.decode() for key in (debt.who, debt.whom)]
                debts.append(
                    OpeningDebt(parties[0], parties[1], debt.amount, unit, mark, (names[debt.who], names[debt.whom]))
                )
    return debts


def list_new_debts(
    imported: ImportedBalances,
    memberships: Mapping[str, str],
    marks: Iterable[str],
    recorded: Iterable[RecordedDebt] | None,
) -> list[OpeningDebt]:
    """Return those of `list_opening_debts` that are not `recorded` with the same people and amount.

    The `marks` alone decide if one of the two is not a member, or if the node is too old to list what is recorded.
    """
    skipped = {bytes.fromhex(mark) for mark in marks}
    if recorded is not None:
        known = set(recorded)
        for debt in list_opening_debts(imported, memberships):
            if debt.who and debt.whom and (debt.mark.hex(), debt.who, debt.whom, debt.amount, debt.unit) not in known:
                skipped.discard(debt.mark)
    return list_opening_debts(imported, memberships, skipped)


def _list_items(items: Iterable[tuple[str, int]]) -> list[list[str | int]]:
    return [[name, amount] for name, amount in sorted(items)]
