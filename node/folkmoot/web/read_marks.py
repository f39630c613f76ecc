"""How far a browser has read each discussion, for its cookie.

Positions are rows of the node's database, which count operations in the order of their arrival. So a comment that
arrives late is new, whenever it was written. Only the browser stores them, so that the web server has no list of who
reads what.
"""

import re
from collections.abc import Mapping
from hashlib import sha256
from typing import Final, NamedTuple

_MAX_DISCUSSIONS: Final = 60
_KEY_LENGTH: Final = 8
_NUMBER: Final = "[0-9a-f]{1,12}"
_COOKIE: Final = re.compile(
    rf"({_NUMBER})-([0-9a-f]{{12}})-({_NUMBER})-({_NUMBER})((?:\.[0-9a-f]{{{_KEY_LENGTH}}}{_NUMBER}){{0,{_MAX_DISCUSSIONS}}})"
)


class Position(NamedTuple):
    """An operation's row, and the beginning of its id in hex. A restored node may have another operation there."""

    row: int
    check: str


class ReadMarks(NamedTuple):
    """The contents of the cookie.

    top: the latest operation when the cookie was written, at `time` (ms).
    floor: the row up to which all discussions count as read: where the browser started, or the last dropped entry.
    rows: the key of a discussion (`get_discussion_key`) -> the row up to which it was shown, the oldest entry first.
    """

    top: Position
    time: int
    floor: int
    rows: Mapping[str, int]

    def get_row(self, *keys: str) -> int:
        """Return the row after which comments are new: the highest that any of these keys has."""
        return max(self.floor, *(self.rows.get(key, 0) for key in keys))

    def mark_read(self, key: str, top: Position, now: int) -> "ReadMarks":
        """Return the marks with one discussion read up to `top`. If there are too many, the oldest is dropped."""
        entries = [*((other, row) for other, row in self.rows.items() if other != key), (key, top.row)]
        floor = max([self.floor, *(row for _, row in entries[:-_MAX_DISCUSSIONS])])
        return ReadMarks(max(self.top, top), now, floor, dict(entries[-_MAX_DISCUSSIONS:]))


def build_position(row: int, operation: bytes) -> Position:
    """Return the position of an operation that is stored in `row`."""
    return Position(row, operation[:6].hex())


def get_discussion_key(member: bytes, subject: bytes = b"") -> str:
    """Return a short hash for a discussion, or for all. It depends on the reader, since people share computers."""
    return sha256(member + subject).hexdigest()[:_KEY_LENGTH]


def parse_read_marks(cookie: str) -> ReadMarks | None:
    """Parse the cookie. None if it is empty or damaged."""
    match = _COOKIE.fullmatch(cookie)
    if match is None:
        return None
    row, check, time, floor, entries = match.groups()
    rows = {entry[:_KEY_LENGTH]: int(entry[_KEY_LENGTH:], 16) for entry in entries.split(".")[1:]}
    return ReadMarks(Position(int(row, 16), check), int(time, 16), int(floor, 16), rows)


def format_read_marks(marks: ReadMarks) -> str:
    """Return the value of the cookie, which has less than 1,500 bytes."""
    entries = "".join(f".{key}{row:x}" for key, row in marks.rows.items())
    return f"{marks.top.row:x}-{marks.top.check}-{marks.time:x}-{marks.floor:x}{entries}"
