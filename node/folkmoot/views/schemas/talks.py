"""The API's answers about talks: discussions without a proposal."""

from folkmoot.views.schemas.annotations import FoldingAnswer
from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.comments import CommentAnswer
from folkmoot.views.schemas.people import PersonAnswer


class TalkLine(Answer, frozen=True):
    """A summary of a talk for lists. A talk is a discussion that has no deadline and decides nothing."""

    talk: str
    title: str | None
    """Null if it has not arrived on this node yet."""
    author: PersonAnswer
    time: int
    comments: int
    hidden: bool
    """True if more members want to hide it than to show it."""


class TalkAnswer(Answer, frozen=True):
    """A talk in full: its title, text, attached files and comments."""

    talk: str
    council: str
    title: str | None
    """Null if it was erased or has not arrived on this node yet."""
    author: PersonAnswer
    time: int
    text: str | None
    """Null if there is none, or if it was erased or has not arrived on this node yet."""
    erased: bool
    """True if its title or its text was erased."""
    files: list[FileAnswer]
    comments: list[CommentAnswer]
    """A flat list in reading order: each comment is followed by its replies."""
    folding: FoldingAnswer | None
    """The members' opinions on hiding it; null if no one gave one."""
