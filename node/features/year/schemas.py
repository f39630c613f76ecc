"""The API's answer for undoing an accounting entry about money by recording one with the opposite amounts."""

from node.api.schemas.base import Answer


class UndoAnswer(Answer, frozen=True):
    """The data for undoing an accounting entry about money: the lines of a new entry with the opposite amounts."""

    entry: str
    unit: str
    lines: list[tuple[str, str, int]]
    """For each account, its kind, its name in hex, and by how much its balance rises."""
    undone: str | None
    """The id of the other entry that has already corrected the one in question. Null if there is none."""
    undoes: str | None
    """The id of the entry that the one in question corrects, or null. A correction cannot be undone, but the original
    can be recorded again.
    """
