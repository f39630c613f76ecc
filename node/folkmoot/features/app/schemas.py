"""API types for the entries (title, text, data and files) that members post through an app, and comments on them.

An app is an HTML file that is attached to a proposal and runs in members' browsers.
"""

from typing import Any

from folkmoot.views.schemas.base import Answer


class AppRemarkAnswer(Answer, frozen=True):
    """The author, time and text of a comment on an entry in an app (an HTML page that is attached to a proposal)."""

    id: str
    author: str
    member: str
    time: int
    text: str | None


class AppEntryAnswer(Answer, frozen=True):
    """A member's post in an app (an HTML page attached to a proposal): its title, text, data, files and comments.

    member: the author's membership id.
    time: when it was posted, in ms by the author's clock.
    """

    id: str
    version: str
    """The version of the proposal to which the app was attached when the entry was posted."""
    word: str
    author: str
    member: str
    time: int
    title: str | None
    """The title of what the member posted. Null if it was erased, or has not arrived yet."""
    text: str | None
    erased: bool
    """True if the title of the entry was erased. This is the same on every node."""
    folded: bool
    """True if the entry is hidden, because members asked for that."""
    data: dict[str, Any]
    files: list[int]
    """The indexes of the entry's attached files, such as pictures, that have arrived on this node."""
    attachments: list[int]
    """The indexes of all texts and files of the entry that were not erased.

    The operation `talk.erase` names them to erase it.
    """
    comments: list[AppRemarkAnswer]
