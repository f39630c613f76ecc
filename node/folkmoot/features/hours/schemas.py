"""The API's response types for the time bank: records of hours that members worked for each other, and balances."""

from folkmoot.features.accounts.schemas import SilenceAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class AlikeAnswer(Answer, frozen=True):
    """A possible duplicate of a time bank entry: another entry about the same people, dated within a few days of it."""

    entry: str
    author: PersonAnswer
    """The author of that other entry: the member who is asked to confirm the one in question, or the author of both."""
    day: str
    minutes: int


class EntryAnswer(Answer, frozen=True, kw_only=True, omit_defaults=True):
    """A time bank record: who helped whom, on which day, for how many minutes, and who has yet to confirm it."""

    entry: str
    """The id of the operation, which comments, `book.sign` and `talk.erase` refer to."""
    author: PersonAnswer
    time: int
    day: str
    """The day of the help, such as `2027-03-01`."""
    minutes: int
    gave: PersonAnswer
    had: PersonAnswer | None
    """The person who was helped. Null if the work was for everyone."""
    text: str | None
    on: str | None
    """The id of the operation to which this entry about hours belongs, or null.

    Only the program that signed the entry knows how the two are related: the entry may be a gift rather than help.
    """
    gift: bool
    """True if `gave` received time from `had` as a gift, and not as help. `gave` then has less time to give back."""
    undoes: bool
    """True if this entry undoes an earlier one between the same two people.

    If it was signed by the person who received the time, the one who gave it has to agree.
    """
    undone: bool
    """True if another entry has undone this one."""
    waits: PersonAnswer | None
    """The person who still has to confirm the entry about hours. Null if there is none."""
    left: bool
    """True if the person in `waits` has left the council, so that no one can confirm the entry any more."""
    anybody: bool
    """True if any member who did not do the work can confirm it."""
    no: list[PersonAnswer]
    """The members who deny it. If the author is among them, they withdrew it. It still counts if it did before."""
    silence: SilenceAnswer | None = None
    """How long members can object, if the entry counts without being confirmed. Left out otherwise."""
    alike: AlikeAnswer | None
    """Another entry that may be about the same help. Null unless the member who asks still has to confirm this one."""
    remarks: int
    """The number of comments on it, including answers to them."""


class SeveralAnswer(Answer, frozen=True):
    """A batch of one author's unconfirmed records of hours worked, which another member can confirm in one step.

    It has their ids and their total minutes. Records that do not fit into the batch appear in a later response.
    """

    author: PersonAnswer
    entries: list[str]
    """The ids of the entries about hours by one author in `HoursAnswer.asked`, the newest first.

    Only those are included, so that no one confirms what they have not read.
    """
    minutes: int
    """The minutes of all entries in `entries` together."""
    gave: list[PersonAnswer]


class HoursAnswer(Answer, frozen=True):
    """One member's time bank balance (minutes of help given minus received), and all members' records, newest first."""

    balance: int
    """The minutes that the member gave minus those that they received. Negative if they gave less.

    Entries that do not count yet are left out.
    """
    denied: int
    """The minutes in `balance` that the member received according to entries that count, but that the member has denied
    since.
    """
    asked: list[EntryAnswer]
    """The 20 most urgent entries about hours that the member is asked to confirm."""
    waiting: int
    """The total number of entries about hours that the member is asked to confirm."""
    several: list[SeveralAnswer]
    """The entries in `asked`, grouped by author, if there are several by one. The author with the most comes first."""
    entries: list[EntryAnswer]
    newer: int
    """The number of entries about hours that only a newer version of the program can read."""
