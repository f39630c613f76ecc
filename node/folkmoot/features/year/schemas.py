"""The API's answers for treasurers who request contributions, or undo or replace an entry."""

import msgspec

from folkmoot.features.till.schemas import ContributionAnswer
from folkmoot.views.schemas.base import Answer


class UndoAnswer(Answer, frozen=True, omit_defaults=True):
    """The data for undoing an accounting entry about money: the lines of a new entry with the opposite amounts."""

    entry: str
    unit: str
    lines: list[tuple[str, str, int]]
    """For each account, its kind, its name in hex, and by how much its balance rises."""
    undone: str | None
    """The id of the other entry that has already corrected the one in question. Null if there is none."""
    undoes: str | None
    """The id of the entry that the one in question corrects, or null. A correction cannot be undone, but the original
    can be recorded again.
    """
    waits_for: list[str] | None = None
    """The membership ids of those who can confirm the entry in `undone`. Left out unless the correction still waits."""
    surplus: dict[str, list[str]] = msgspec.field(default_factory=dict)
    """The ids of up to 20 other waiting reversals, each with the membership ids of those who can confirm it. Reject
    them when you undo the entry, or it may be undone twice. Left out if there are none.
    """
    linked: list[str] = msgspec.field(default_factory=list)
    """The ids of the entries that a bank import or the correction of a count has tied to this one. Undo them first, in
    this order, and ignore their own `linked`. Left out if there are none.
    """
    reimport: bool = False
    """True if a bank statement has to be imported again after those are undone. Left out if false."""


class LoosePayment(Answer, frozen=True):
    """Money that was recorded as general income, and may have been meant for a contribution that is still due."""

    entry: str
    day: str
    unit: str
    amount: int
    author: str
    """The name of the member who recorded it."""
    text: str | None
    contributions: list[ContributionAnswer]
    """What it may settle, the most likely first."""


class NewEntriesAnswer(Answer, frozen=True):
    """What a command has added to the accounts."""

    entries: list[str]
    """The ids of the new entries."""


class UnsettledAnswer(Answer, frozen=True):
    """The contributions that are due, and the payments that may settle them."""

    contributions: list[ContributionAnswer]
    payments: list[LoosePayment]
