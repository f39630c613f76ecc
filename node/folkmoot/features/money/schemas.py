"""API types for money that members paid for each other. Amounts are whole numbers of the currency's smallest coin."""

from typing import Literal

import msgspec

from folkmoot.features.accounts.schemas import SilenceAnswer
from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer

EntryState = Literal["counts", "waits", "no", "back", "gone"]
"""The state of an entry about money that one member gave another.

`counts`: it was confirmed; `waits`: the person who received the money has not confirmed it; `no`: they deny it; `back`:
it was withdrawn or undone; `gone`: they have left, so no one can confirm it any more.
"""


class PartAnswer(Answer, frozen=True, omit_defaults=True):
    """An amount that one member gave another, or paid for them: one entry in the accounts."""

    # The name in the API's schema, since another answer has the same class name.
    __qualname__ = "money_PartAnswer"

    entry: str
    author: PersonAnswer
    time: int
    day: str
    """The day of the payment, such as `2027-03-01`."""
    unit: str
    """The currency code, such as `EUR`."""
    amount: int
    gave: PersonAnswer
    had: PersonAnswer
    text: str | None
    """What the payment was for, as the author of the entry or of the whole bill wrote it. Null if there is no text."""
    bill: str | None
    """The id of the bill of which the entry is a share. Null if there is none."""
    paid: int | None
    """The full amount of the bill of which the entry is a share. Null if there is none."""
    state: EntryState
    """`waits`: the person who received the money has not confirmed it; `no`: they deny it; `back`: it was withdrawn
    or undone; `gone`: they have left, so no one can confirm it any more.
    """
    late_no: bool
    """True if the person who received the money denied it after confirming it. It still counts."""
    twice: bool
    """True if the same two people may have recorded the same payment twice within a few days."""
    silence: SilenceAnswer | None = None
    """How long members can object, if the entry counts without being confirmed. Left out otherwise."""
    undoes: bool = False
    """True if this only undoes an entry in which its author had recorded that they received money.

    The person who gave it is asked. Left out if false.
    """


class BillAnswer(Answer, frozen=True):
    """A cost that one member paid for several people: the payer, the total, the day, and each person's share."""

    bill: str
    author: PersonAnswer
    time: int
    day: str
    unit: str
    paid: int
    by: PersonAnswer
    text: str | None
    files: list[FileAnswer]
    own: int
    """The amount that is left for the payer. Negative if the shares add up to more than the bill."""
    parts: list[PartAnswer]


class OwedAnswer(Answer, frozen=True):
    """A debt between two members: `who` owes `whom` the `amount`, in the smallest coin of the currency `unit`."""

    who: PersonAnswer
    whom: PersonAnswer
    unit: str
    amount: int
    given: int
    """Repayments that `who` has recorded and `whom` has not confirmed yet."""
    even: str | None
    """The `book.even` operation in which members recorded this payment as one of the few that settle all debts.

    Null for debts that were added since, or if no payments were recorded.
    """


class EvenAnswer(Answer, frozen=True):
    """A recorded settlement plan: a short list of payments that clears all debts. It applies until all are made."""

    even: str
    """The id of the operation. Entries about repayments refer to it with `on`."""
    author: PersonAnswer
    time: int
    unit: str
    left: int
    """The number of payments that are still open, for all members."""


class HomeAnswer(Answer, frozen=True):
    """The total debt between a household (members who pay together) and another member or household."""

    who: list[PersonAnswer]
    whom: list[PersonAnswer]
    unit: str
    amount: int


class MonthAnswer(Answer, frozen=True):
    """The total of the bills that members shared in one month and one currency.

    A bill counts once at least one of its shares is confirmed.
    """

    month: str
    """The month, such as `2027-03`."""
    unit: str
    paid: int


class UncountedAnswer(Answer, frozen=True):
    """The total in one currency that a member has paid to or for others, in payments that still await confirmation."""

    unit: str
    amount: int


class FundDebtAnswer(Answer, frozen=True):
    """The contributions in one currency that a member still has to pay into the common fund."""

    unit: str
    amount: int
    """In the currency's smallest coin."""


class MoneyAnswer(Answer, frozen=True, omit_defaults=True):
    """One member's view of shared costs: their debts, the entries to confirm, and the latest bills and payments."""

    unit: str | None
    """The currency of amounts that do not name one. Null before the first entry."""
    owed: list[OwedAnswer]
    """The amounts that this member has to pay back, and those that others have to pay back to them."""
    evens: list[EvenAnswer]
    asked: list[PartAnswer]
    """The 20 most urgent entries about payments that this member is asked to confirm."""
    waiting: int
    """The total number of entries about payments that this member is asked to confirm."""
    bills: list[BillAnswer]
    given: list[PartAnswer]
    """Payments between two members that belong to no bill, the newest first."""
    months: list[MonthAnswer]
    coming: list[UncountedAnswer] = msgspec.field(default_factory=list)
    """The sums in each currency that this member has given others, according to entries that still have to be
    confirmed.

    Left out if there are none.
    """
    fund: list[FundDebtAnswer] = msgspec.field(default_factory=list)
    """What this member owes the common fund. Left out if that is nothing."""
    blocking: list[PartAnswer] = msgspec.field(default_factory=list)
    """Repayments to former members that a treasurer has to confirm before a new list of payments can be saved in their
    currency. At most 20. Left out if there are none.
    """


class GivenAnswer(Answer, frozen=True):
    """A transfer of `amount` from the member `who` to the member `whom`, such as a suggested repayment of debts.

    amount: in the smallest coin of the currency `unit`.
    """

    who: str
    whom: str
    unit: str
    amount: int


class SharedAnswer(Answer, frozen=True):
    """The result of parsing a typed cost and splitting it among members, so that the shares add up exactly.

    unit: the currency.
    paid: the whole cost, in the currency's smallest coin.
    parts: each member's share.
    """

    unit: str
    paid: int
    parts: list[GivenAnswer]
