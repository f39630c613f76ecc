"""API types for the common fund. Amounts are whole numbers of the currency's smallest coin."""

from typing import Literal

import msgspec

from folkmoot.features.accounts.schemas import SilenceAnswer
from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class ReceiptAnswer(Answer, frozen=True):
    """A file with the receipt for an accounting entry, and the id of the operation that it is attached to.

    That is the entry itself, or a later operation that added the receipt.
    """

    operation: str
    file: FileAnswer


class DecisionNamed(Answer, frozen=True):
    """The id and title of the decision (an adopted proposal or a ballot) that set money aside for a purpose."""

    id: str
    title: str | None


class MoveAnswer(Answer, frozen=True, kw_only=True, omit_defaults=True):
    """An accounting entry about the common fund (the council's shared money), such as a purchase or a contribution."""

    entry: str
    author: PersonAnswer
    time: int
    day: str
    unit: str
    sort: Literal["bought", "earned", "back", "lent", "in", "out", "apart", "counted", "other"]
    """`bought`: `who` bought something for everyone; `earned`: `who` is paid for work, as agreed; `back`: the fund
    paid money to `who`; `lent`: `who` lent money to the fund; `in`, `out`: money was paid into the fund or from it;
    `apart`: money was set aside; `counted`: a count found this much more than recorded; `other`: something else.
    """
    amount: int
    """The amount, in the smallest coin. Negative if a count found less than recorded."""
    who: PersonAnswer | None
    pot: str
    """The purpose of the money, such as `kitchen`. Empty if it is for everyone."""
    gave: list[str]
    had: list[str]
    """The accounts that gave and received the money, if `sort` does not imply them, as at the bank.

    Otherwise empty.
    """
    due: bool
    """True if households were asked for this money. In that case, no money has moved."""
    held: str = ""
    """The person or household that the money is held for, such as `flat 07` for its deposit.

    `amount` is then negative if it was returned. Left out if the money is ours.
    """
    shares: Literal["payment", "correction"] | None = None
    """Whether the entry is a payment for the shares of `who`, in either direction, or undoes one.

    `sort` is then `lent` if the stake rises, and `back` if it falls. Left out for other entries.
    """
    text: str | None
    receipts: list[ReceiptAnswer]
    state: Literal["counts", "waits", "no", "back"]
    """`waits`: a treasurer, or the person who received money, has not confirmed it; `no`: one of them denies it;
    `back`: its author has undone it.
    """
    silence: SilenceAnswer | None = None
    """How long members can object, if the entry counts without being confirmed. Left out otherwise."""
    undone: bool = False
    """True if the entry was corrected, or corrects another one. Left out if false."""
    cancelled: bool = False
    """True if the entry is unconfirmed, and a reversal that counts has already undone it. Left out if false."""
    twice: bool = False
    """True if the entry has to be confirmed, and another one may record the same payment. Left out if false."""
    given_back: Literal["owed", "given", "done"] | None
    """The state of the payment to the person, if they bought or earned something and the entry counts.

    `given`: they have not confirmed that yet.
    """


class PotAnswer(Answer, frozen=True):
    """A purpose, such as `kitchen`, with the council's money that was set aside for it and the part that is spent."""

    name: str
    apart: int
    spent: int
    decisions: list[DecisionNamed]
    """The decisions that set it aside."""


class HeldAnswer(Answer, frozen=True):
    """Money that the common fund holds on someone's behalf, such as a deposit, and must not spend."""

    name: str
    amount: int


class StakeAnswer(Answer, frozen=True):
    """The shares of a present or former member, in one currency."""

    who: PersonAnswer
    amount: int
    """What they paid in, minus what the fund paid back, even if they have not confirmed receiving it.

    Negative if the fund paid back too much.
    """


class PlaceAnswer(Answer, frozen=True):
    """The part of the council's shared money that is kept in one place other than the cash box, such as a bank account.

    name: the place's name in the accounting entries, such as `bank`.
    """

    name: str
    amount: int


class PurseAnswer(Answer, frozen=True, omit_defaults=True):
    """The council's shared money in one currency: how much there is, where it is kept, and what is set aside."""

    unit: str
    there: int
    """The amount that has to be in the cash box."""
    on_way: int
    """Money that was paid out, and that its recipients have not confirmed yet."""
    pots: list[PotAnswer]
    held: list[HeldAnswer] = msgspec.field(default_factory=list)
    """Money in the fund and at the bank that belongs to others, such as deposits. Left out if there is none."""
    places: list[PlaceAnswer] = msgspec.field(default_factory=list)
    """Money in other places, such as the bank. Left out if there is none."""
    stakes: list[StakeAnswer] = msgspec.field(default_factory=list)
    """The members' shares, sorted by name. Left out if there are none."""
    denied: int = 0
    """The part of `on_way` that was disputed or withdrawn, and has not been undone. Left out if there is none."""


class CashAnswer(Answer, frozen=True):
    """What a count of the cash box on a certain day is compared with."""

    amount: int
    """The amount that has to be in the cash box after the entries of that day."""
    is_first: bool
    """True if no cash is recorded up to that day, so that the count is the opening balance."""


class TillAnswer(Answer, frozen=True):
    """The common fund (the council's shared money) as one member sees it: its treasurers, balances and payments.

    The latest accounting entries come first.
    """

    unit: str | None
    """The currency of the latest entry. Null before the first one."""
    keepers: list[PersonAnswer]
    """The treasurers. Empty if the last one has left."""
    chosen: bool
    """True if the treasurers were chosen. Until then, the founder of the council is the treasurer."""
    stands: list[PurseAnswer]
    asked: list[MoveAnswer]
    """The 20 most urgent entries about the common fund that this member is asked to confirm."""
    waiting: int
    """The total number of entries about the common fund that this member is asked to confirm."""
    owed: list[MoveAnswer]
    """Things that people bought or did for everyone, and have not been paid for."""
    moves: list[MoveAnswer]
    without: int
    """The number of payments without a receipt."""


class ContributionAnswer(Answer, frozen=True):
    """What a household still has to pay, for one pledge round or for its other contributions."""

    household: str
    on: str
    """The pledge round, or else the oldest unpaid request. A payment names it in its field `on`."""
    title: str | None
    """The title of the pledge round."""
    unit: str
    due: int
    waiting: int
    """The payments for it that no treasurer has confirmed yet. They are not subtracted from `due`."""
    secret: bool
    """True if the round was secret. `household` then stands for everyone."""
    own: bool
    """True if the household has the name of the member who asks."""


class DecisionSums(Answer, frozen=True):
    """The money of a decision in one currency."""

    unit: str
    allocated: int | None
    """A budget's winning costs, a service's amount, or the money set aside. Null if there is none of these."""
    paid: int
    """Confirmed payments and purchases, whether or not the buyers have been paid back."""
    promised: int | None
    """The result of a pledge round, once a treasurer has asked for it. Otherwise null."""
    received: int
    due: int
    """What households were asked for, and have not paid."""

    @property
    def excess(self) -> int:
        """How much more was paid than allocated."""
        return 0 if self.allocated is None else max(0, self.paid - self.allocated)


class DecisionEntry(Answer, frozen=True):
    """An accounting entry that counts under a decision."""

    entry: str
    sort: Literal["paid", "apart", "received"]
    day: str
    unit: str
    amount: int
    """The part that counts under this decision. Negative if money went back."""
    text: str | None
    """What was paid for, or the household from which the money was received."""


class DecisionMoney(Answer, frozen=True):
    """The money of a ballot, or of a proposal with all its versions."""

    id: str
    sort: Literal["proposal", "ballot"]
    title: str
    sums: list[DecisionSums]
    entries: list[DecisionEntry]
    """The latest first, without those that were undone, and without the payments for a secret round."""
    count: int
    """The length of `entries` if it is not cut short."""


class UnitSum(Answer, frozen=True):
    """An amount with its currency."""

    unit: str
    amount: int


class SpendingAnswer(Answer, frozen=True):
    """The sums of the decisions that have accounting entries, without the entries."""

    decisions: list[DecisionMoney]
    undecided: list[UnitSum]
    """The total that was paid without naming something that the council decided."""
