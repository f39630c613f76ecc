"""Cursors: places in the order in which a council's operations arrived on this node.

A cursor has the number of operations that came before it, and a hash of their ids in that order. So it is valid exactly
if the log still begins with these operations, whatever has happened to the database since, and nothing has to be stored
for it. Operations that wait for missing ones are not in the log yet, and erasing a text leaves its operation there.
"""

import re
from collections.abc import Iterable, Iterator
from hashlib import sha256
from typing import TYPE_CHECKING, Final, NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.errors import Refused
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from hashlib import _Hash

START: Final = "start"
"""The cursor before the first operation."""
NOW: Final = "now"
"""The cursor after the operations that are here at the moment."""

_PART: Final = re.compile(r"([0-9a-f]{12})-([0-9]{1,12})-([0-9a-f]{24})(?:-([1-9]))?")
_IDS_PER_STATE: Final = 256
_HASH_STATES: "WeakKeyDictionary[Council, list[_Hash]]" = WeakKeyDictionary()
"""The state of the hash after every `_IDS_PER_STATE` operations of a council."""


class Place(NamedTuple):
    """How far a reader has come in one council.

    operations: how many operations it has seen.
    step: the number of the last event that it has seen of the last of them, or 0 if it has seen all.
    """

    operations: int
    step: int = 0


def format_cursor(council: Council, place: Place) -> str:
    """Return the cursor for a place in a council. Join those of several councils with dots."""
    text = f"{_get_tag(council)}-{place.operations}-{_hash_ids(council, place.operations)}"
    return f"{text}-{place.step}" if place.step else text


def parse_cursor(cursor: str, councils: Iterable[Council]) -> dict[bytes, Place]:
    """Return the place that a cursor names in each of `councils`, by their ids.

    A council that it does not mention is read from the beginning. Raise `Malformed` if the text is not a cursor, and
    `Refused` if it is not valid for these councils on this node.
    """
    by_tag = {_get_tag(council): council for council in councils}
    places = {council.id: Place(len(council.dag.ids) if cursor == NOW else 0) for council in by_tag.values()}
    for part in () if cursor in (START, NOW) else cursor.split("."):
        match = _PART.fullmatch(part)
        if match is None:
            raise Malformed("cursor", "This is not a cursor. Send one that the node gave you, or 'start' or 'now'.")
        council = by_tag.pop(match[1], None)
        count = int(match[2])
        if council is None or count > len(council.dag.ids) or _hash_ids(council, count) != match[3]:
            raise Refused(
                "cursor-invalid",
                "This cursor does not match the log on this node. The data was restored, repaired or replaced, or the cursor is from another node or council. Read again from 'start'.",
            )
        places[council.id] = Place(count, int(match[4] or 0) if count else 0)
    return {bytes(id): place for id, place in places.items()}


def is_in_log(council: Council, position: int) -> bool:
    """Return whether the operation that arrived at a position is still there, and has not been forgotten since."""
    return council.dag.rows.get(council.dag.ids[position]) == position


def list_arrivals(council: Council, start: int, end: int) -> Iterator[bytes]:
    """Yield the ids of the operations that arrived at the positions from `start` up to `end`, except forgotten ones."""
    ids = council.dag.ids
    return (ids[position] for position in range(start, min(end, len(ids))) if is_in_log(council, position))


def _get_tag(council: Council) -> str:
    return council.id[:6].hex()


def _hash_ids(council: Council, count: int) -> str:
    """Return a hash of the ids of a council's first `count` operations."""
    states = _HASH_STATES.setdefault(council, [sha256()])
    ids = council.dag.ids
    whole = count // _IDS_PER_STATE
    while len(states) <= whole:
        state = states[-1].copy()
        start = (len(states) - 1) * _IDS_PER_STATE
        state.update(b"".join(ids[start : start + _IDS_PER_STATE]))
        states.append(state)
    state = states[whole].copy()
    state.update(b"".join(ids[whole * _IDS_PER_STATE : count]))
    return state.hexdigest()[:24]
