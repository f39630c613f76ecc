"""The API's type for a comment or reply."""

from folkmoot.views.schemas.annotations import FoldingAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class CommentAnswer(Answer, frozen=True):
    """A comment or reply: its author, time, text and nesting level, and whether it was edited or erased.

    on: the id of the operation that it comments on.
    """

    comment: str
    """The comment's id."""
    on: str
    level: int
    """0 for a comment on the proposal or a motion, 1 for a reply to it, and so on."""
    author: PersonAnswer
    """The member who wrote it."""
    time: int
    """The time at which it was written, by its author's clock."""
    text: str | None
    """The comment; null if it was erased or has not arrived on this node yet."""
    erased: bool
    """True if the text was erased."""
    folding: FoldingAnswer | None = None
    """The members' opinions on hiding it; null if no one gave one."""
    edited: int | None = None
    """The time at which its author last edited it; null if `text` is what the comment first said."""
    to_earlier: bool = False
    """True if it replies to what another comment said before that was edited."""
