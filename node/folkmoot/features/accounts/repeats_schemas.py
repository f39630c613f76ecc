"""The API's types for a typed entry that may repeat an earlier one."""

from typing import Annotated, Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer

BookName = Literal["hours", "money", "till"]
_Hex = Annotated[str, msgspec.Meta(pattern=r"^(?:[0-9a-f]{2})*$")]


class TypedEntry(Answer, frozen=True):
    """An entry that is not signed yet, with the fields of `book.entry`. Names and ids are in hex."""

    day: str
    unit: str
    lines: list[tuple[str, _Hex, int]]
    heading: str | None = None
    on: _Hex | None = None
    gift: bool = False
    """True if it gives hours away."""


class EarlierEntryAnswer(Answer, frozen=True):
    """An entry that may already record the same payment or help."""

    entry: str
    author: PersonAnswer
    day: str
    unit: str
    amount: int
    """In minutes, or in the currency's smallest coin."""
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
