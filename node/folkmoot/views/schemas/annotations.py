"""API response types for the notes that members add to proposals, decisions and comments.

They say that a proposal strongly affects a member, summarize its pros and cons, name who carries out a decision, or ask
to hide a comment.
"""

from typing import Literal

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class HideAnswer(Answer, frozen=True):
    """A member's latest request to hide a comment or to show it, with their reason and the time."""

    member: PersonAnswer
    """The member who made the statement."""
    hidden: bool
    """True if the member wants the comment hidden, false if shown."""
    reason: str | None
    """The reason that the member gave, or null."""
    time: int
    """The time of the statement, by the member's clock."""


class FoldingAnswer(Answer, frozen=True):
    """The members' requests to hide or show a comment. A hidden comment is collapsed until a reader expands it."""

    folded: bool
    """True if more members want the comment hidden than shown."""
    appeal: bool
    """True if the comment's author asks to have it shown."""
    words: list[HideAnswer]
    """The members' statements, in the order in which they were made. The author's own does not count."""


class SummaryAnswer(Answer, frozen=True):
    """A member's written summary of the reasons for and against a proposal, with its id, author and time."""

    summary: str
    author: PersonAnswer
    time: int
    text: str | None


class TouchAnswer(Answer, frozen=True):
    """A member's statement that a proposed text or a vote strongly affects them."""

    touch: str
    """The id of the statement, to which comments and the operations `talk.hide` and `talk.erase` refer."""
    on: str
    """The version or the ballot that the statement is about."""
    member: PersonAnswer
    """The member who made the statement."""
    time: int
    """The time of the statement, by the member's clock."""
    text: str | None
    """The way in which the text or vote affects the member, and what would help.

    Null if nothing was written, or if the text was erased or has not arrived on this node yet.
    """
    earlier: bool
    """True if the statement was about an earlier version than the one that is decided now."""
    folding: FoldingAnswer | None = None
    """The members' opinions on hiding this statement; null if no one gave one."""


class UndertakingAnswer(Answer, frozen=True):
    """The members who have taken on the work that follows from a decision, with its due date and their latest report.

    Days are text, such as `2027-03-01`.
    """

    people: list[PersonAnswer]
    """The members who said that they are carrying out the decision."""
    by: str | None
    """The day by which the work is to be done, such as `2027-03-01`; null if no one chose one."""
    again: str | None
    """The day on which the decision is looked at again."""
    stands: Literal["going", "stuck", "done"] | None
    """The progress, according to the latest report; null if there is none."""
    text: str | None
    """The latest report on the progress; null if there is none."""
    teller: PersonAnswer | None
    """The member who wrote the latest report."""
    word: str | None
    """The id of the operation with the latest report."""
