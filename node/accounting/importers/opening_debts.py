"""Turn imported balances into debts to record in the council's accounts.

Each is to be confirmed by the person who owes it.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from node.accounting.importers.expense_app_file import ImportedBalances
from node.accounting.settlement import settle_balances
from protocol.codec import encode

OPENING_DEBT_HEADING: Final = "from before"
"""The heading of accounting entries for debts from before these accounts began. They are not expenses of this
council.
"""
_ABSENT_PREFIX: Final = b"gone "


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
    asked = name.casefold().split()
    called = {one: other.casefold().split() for other, one in known.items()}
    same = [one for one, words in called.items() if words == asked]
    first = [one for one, words in called.items() if words[:1] == asked[:1] and 1 in (len(words), len(asked))]
    found = same or first
    return found[0] if len(found) == 1 else None


def list_opening_debts(
    brought: ImportedBalances, who: Mapping[str, str], marks: Collection[bytes] = ()
) -> list[OpeningDebt]:
    """Convert imported balances (`brought`) into a few debts between people that result in the same balances.

    who: name in the file -> membership, for those who are members.
    marks: the hashes of the debts that the council's accounts already have, which are left out.
    """
    found = list[OpeningDebt]()
    for unit, balances in sorted(brought.balances.items()):
        stands, names = Counter[bytes](), dict[bytes, str]()
        for name, amount in balances.items():
            key = who[name].encode() if name in who else _ABSENT_PREFIX + name.encode()
            stands[key] += amount
            names[key] = name
        for one in settle_balances(stands):
            mark = sha256(
                encode(["folkmoot brought", unit, _list_items(balances.items()), names[one.who], names[one.whom]])
            ).digest()
            if mark not in marks:
                ends = [None if key.startswith(_ABSENT_PREFIX) else key.decode() for key in (one.who, one.whom)]
                found.append(OpeningDebt(ends[0], ends[1], one.amount, unit, mark, (names[one.who], names[one.whom])))
    return found


def _list_items(items: Iterable[tuple[str, int]]) -> list[list[str | int]]:
    return [[name, amount] for name, amount in sorted(items)]
