"""Types for exported accounting entries, which have readable names and texts in place of ids."""

from dataclasses import dataclass
from typing import NamedTuple


class NamedAccount(NamedTuple):
    """An account in an export, with a name that people can read.

    sort: its type, such as `member` or `place` (where money is kept, such as the bank).
    key: identifies the account in signed accounting entries; for a member, it is the id of the membership.
    name: its display name; empty for the account of the whole council.
    """

    sort: str
    key: bytes
    name: str


class NamedLine(NamedTuple):
    """The amount that one account gave or received in an accounting entry.

    amount: in the smallest part of the unit, such as cents; above 0 if the account gave, below 0 if it received.
    """

    account: NamedAccount
    amount: int


@dataclass(frozen=True, slots=True)
class NamedEntry:
    """An accounting entry, with the names and texts that people read.

    unit: a currency, or the unit of minutes.
    what: the entry's text.
    heading: the category under which income and expenses are added up.
    corrected_id: the entry that it corrects, if any.
    unconfirmed: whether it counts only because no one objected.
    is_shares: whether it changes a member's shares.
    """

    id: str
    day: str
    unit: str
    lines: tuple[NamedLine, ...]
    what: str = ""
    heading: str = ""
    author: str = ""
    corrected_id: str | None = None
    unconfirmed: bool = False
    is_shares: bool = False
