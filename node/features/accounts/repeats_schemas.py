"""The API's response type for a typed entry that may repeat an earlier one."""

from typing import Literal

from node.views.schemas.base import Answer
from node.views.schemas.people import PersonAnswer

BookName = Literal["hours", "money", "till"]


class EarlierEntryAnswer(Answer, frozen=True):
    """An entry that may already record the same payment or help."""

    entry: str
    author: PersonAnswer
    day: str
    text: str | None
    bank: bool
    """True if it is a payment into or out of a bank account."""


class RepeatAnswer(Answer, frozen=True):
    """A typed entry that may repeat an earlier one, and how its author can undo it."""

    entry: str
    """The id of the entry, or of its bill if every share repeats an entry."""
    book: BookName
    """Where it is listed: in the time bank, the shared costs or the common fund."""
    day: str
    unit: str
    amount: int
    """In minutes, or in the currency's smallest coin."""
    text: str | None
    earlier: EarlierEntryAnswer
    withdraw: list[str]
    """The entries that do not count yet, which the author withdraws with `book.sign`."""
    reverse: list[str]
    """The entries that have changed a balance, and that the author can undo with an opposite entry."""
