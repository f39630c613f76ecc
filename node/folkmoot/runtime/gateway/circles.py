"""Circles: the nodes of one council that answer at one name of a gateway. These nodes are its *keepers*.

A gateway knows nothing of councils. It follows the list on which most of a circle's keepers agree.
"""

from collections.abc import Mapping, Sequence, Set
from hashlib import sha256
from typing import Final, TypeAlias

import msgspec

from folkmoot_protocol.errors import Malformed

MAX_KEEPERS: Final = 16
MAX_CIRCLES: Final = 4
"""The most circles at one name."""
SILENT_DAYS: Final = 30
"""Days of silence after which a keeper gives up a name, and a circle yields its place to a new one."""
_VOTE_DAYS: Final = 7


class Keeper(msgspec.Struct, frozen=True):
    """A node in a circle, with the hash of the list that it last sent, and the day of that, counted from 1970."""

    node: bytes
    vote: bytes = b""
    day: int = 0


Circles: TypeAlias = Mapping[str, tuple[Keeper, ...]]
"""The circles of one name, by their ids in hex."""


def derive_circle(council: bytes) -> bytes:
    """Return the id of a council's circle, which does not reveal the council's."""
    return sha256(b"folkmoot circle 1\n" + council).digest()


def parse_keepers(circle: bytes, keys: Sequence[object]) -> frozenset[bytes]:
    """Check the fields of a `share` request, and return its keepers. Raise `Malformed`."""
    keepers = frozenset(key for key in keys if isinstance(key, bytes) and len(key) == 32)
    if len(circle) != 32 or not 0 < len(keepers) == len(keys) <= MAX_KEEPERS:
        raise Malformed("gate-keepers", "the list of keepers has the wrong form.")
    return keepers


def apply_vote(circles: Circles, id: str, sender: bytes, wanted: Set[bytes], day: int, *, is_holder: bool) -> Circles:
    """Return a name's circles after a node has sent the keepers that it wants in one of them.

    is_holder: whether the name is lent to the sender, which can then open a circle, or one that has fallen silent.
    """
    keepers = {keeper.node: keeper for keeper in circles.get(id, ())}
    if sender in keepers:
        keepers = {keeper.node: keeper for keeper in _skip_silent_days(circles[id], day)}
    else:
        if not is_holder or _list_votes(circles.get(id, ()), day - SILENT_DAYS):
            return circles
        if id not in circles and len(circles) >= MAX_CIRCLES:
            circles = {other: kept for other, kept in circles.items() if _list_votes(kept, day - SILENT_DAYS)}
            if len(circles) >= MAX_CIRCLES:
                return circles
    vote = sha256(b"".join(sorted(wanted))).digest()
    keepers[sender] = Keeper(sender, vote, day)
    votes = _list_votes(list(keepers.values()), day - _VOTE_DAYS)
    nodes = wanted if 2 * votes.count(vote) > len(votes) else keepers.keys()
    return {**circles, id: tuple(keepers.get(node, Keeper(node)) for node in sorted(nodes))}


def replace_keeper(circles: Circles, old: bytes, new: bytes) -> Circles:
    """Return the circles in which the node `new` has the place and the vote of `old`."""
    replaced = {}
    for id, circle in circles.items():
        keepers = {keeper.node: keeper for keeper in circle}
        if (former := keepers.pop(old, None)) is not None:
            keepers.setdefault(new, Keeper(new, former.vote, former.day))
        replaced[id] = tuple(keepers.values())
    return replaced


def _skip_silent_days(keepers: Sequence[Keeper], day: int) -> list[Keeper]:
    """Redate the votes so that they do not age on days when no keeper was heard.

    Otherwise the first keeper to speak would decide alone after the gateway was off, or was restored from a backup.
    """
    latest = max((keeper.day for keeper in keepers if keeper.vote), default=day)
    skipped = 0 if latest == day else day - 1 - latest
    return [Keeper(keeper.node, keeper.vote, keeper.day + skipped) for keeper in keepers]


def _list_votes(keepers: Sequence[Keeper], since: int) -> list[bytes]:
    return [keeper.vote for keeper in keepers if keeper.vote and keeper.day >= since]
