"""The bodies (fields) of accounting operations: entries, their confirmations, and closed periods."""

from typing import Annotated, Final

import msgspec

from .annotations import Day
from .base import Body, Bytes32, Index, Time

__all__ = [
    "ACCOUNTING_KINDS",
    "AccountingBody",
    "Bill",
    "Close",
    "EntriesSeen",
    "Entry",
    "EntryLine",
    "Even",
    "Gift",
    "Mark",
    "Payment",
    "Receipt",
    "Sign",
    "Until",
]

_MAX_AMOUNT: Final = (1 << 53) - 1
Term = Annotated[str, msgspec.Meta(min_length=1, max_length=16)]
Name = Annotated[bytes, msgspec.Meta(max_length=80)]
Amount = Annotated[int, msgspec.Meta(ge=-_MAX_AMOUNT, le=_MAX_AMOUNT)]
EntryLine = tuple[Term, Name, Amount]
"""One line of an accounting entry: the account's type, its name, and the amount.

The amount is positive if the account gave, and negative if it received.
"""
Payment = tuple[Bytes32, Bytes32, Annotated[int, msgspec.Meta(ge=1, le=_MAX_AMOUNT)]]
"""A payment between two members: the membership of the giver, that of the receiver, and the amount."""
Heading = Annotated[str, msgspec.Meta(min_length=1, max_length=40)]
Files = Annotated[list[Index], msgspec.Meta(min_length=1, max_length=16)]


class Entry(Body, frozen=True, gc=False):
    """`book.entry`: an accounting entry, which states what some accounts gave and others received.

    Its author agrees to it by signing it.

    unit: the unit of all amounts, such as a currency.
    lines: `(account type, account name, amount)`. The amount is positive if the account gave.
    files: the indices of attachments with receipts.
    heading: what it is for, such as `repairs`.
    on: the id of what it belongs to, such as a vote or a bill, or of what it corrects.
    mark: the hash of a line in a bank statement, which can only be imported once.
    """

    day: Day
    unit: Term
    lines: Annotated[list[EntryLine], msgspec.Meta(min_length=2, max_length=200)]
    text: Index | None = None
    files: Files | None = None
    heading: Heading | None = None
    on: Bytes32 | None = None
    mark: Bytes32 | None = None


class Sign(Body, frozen=True, gc=False):
    """`book.sign`: a member confirms the accounting entries with these ids or, if `no` is true, disputes them."""

    entries: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=60)]
    no: bool = False


class Bill(Body, frozen=True, gc=False):
    """`book.bill`: an expense that one member paid for several people.

    Each person's share is a separate accounting entry, whose field `on` is the id of this bill.

    unit: the unit of the amount, such as a currency.
    paid: the whole amount, including the payer's own share.
    by: the member who paid.
    files: the indices of attachments with receipts.
    heading: what it is for, such as `repairs`.
    """

    day: Day
    unit: Term
    paid: Annotated[int, msgspec.Meta(ge=1, le=_MAX_AMOUNT)]
    by: Bytes32
    text: Index | None = None
    files: Files | None = None
    heading: Heading | None = None
    on: Bytes32 | None = None


class Receipt(Body, frozen=True, gc=False):
    """`book.receipt`: a member attaches receipts to an existing accounting entry or bill.

    on: the id of that entry or bill.
    files: the indices of the attachments with the receipts.
    """

    on: Bytes32
    files: Files


class Mark(Body, frozen=True, gc=False):
    """`book.mark`: records that lines of a bank statement are already in the accounts.

    marks: `(id of the accounting entry, hash of the statement's line)` for each line.
    """

    marks: Annotated[list[tuple[Bytes32, Bytes32]], msgspec.Meta(min_length=1, max_length=60)]


class Close(Body, frozen=True, gc=False):
    """`book.close`: closes an accounting period. It takes effect when the council adopts a proposal.

    on: the id of the version of that proposal.
    balances: the digest of the accounts' balances at the end of the period.
    after: the id of the `book.close` of the previous period.
    entries: the ids of accounting entries that are included in the balances even if they lack confirmation.
    """

    on: Bytes32
    balances: Bytes32
    after: Bytes32 | None = None
    entries: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=60)] | None = None


class Until(Body, frozen=True, gc=False):
    """`book.until`: the last day of a financial report. It changes no balance, and no closed period.

    The report is the version of a proposal that the same device builds directly on this operation.
    """

    day: Day


class Even(Body, frozen=True, gc=False):
    """`book.even`: a settlement plan that a member saved: the few payments that would settle all debts between members.

    unit: the currency, such as `EUR`.
    gives: `[payer, receiver, amount]` for each payment.
    """

    day: Day
    unit: Annotated[str, msgspec.Meta(pattern="^[A-Z]{3}$")]
    gives: Annotated[list[Payment], msgspec.Meta(min_length=1, max_length=60)]


class Gift(Body, frozen=True, gc=False):
    """`book.gift`: a marker for giving away hours in the time bank. It has no fields.

    An accounting entry of hours whose field `on` names this operation is a gift, and not help that someone gave. The
    accounts that go down in the entry give that many of their own hours to the accounts that go up.
    """


class EntriesSeen(Body, frozen=True, gc=False):
    """`teller.entries`: a teller states that it has received accounting entries, and has seen no objection to them.

    entries: their ids.
    at: the time of the statement by the teller's clock, ms.
    """

    entries: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=60)]
    at: Time


AccountingBody = Entry | Sign | Bill | Receipt | Mark | Close | Until | Even | Gift | EntriesSeen

ACCOUNTING_KINDS: Final[dict[str, type[AccountingBody]]] = {
    "book.entry": Entry,
    "book.sign": Sign,
    "book.bill": Bill,
    "book.receipt": Receipt,
    "book.mark": Mark,
    "book.close": Close,
    "book.until": Until,
    "book.even": Even,
    "book.gift": Gift,
    "teller.entries": EntriesSeen,
}
