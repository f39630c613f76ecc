"""Parse a member council's roll (its list of members) from the canonical bytes over which its digest is computed.

The member council shows its roll to its parent council when needed. The parent never stores it.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated, Any, Final

import msgspec

from ..codec import decode
from ..errors import Malformed
from ..ids import Digest, digest
from ..log.operation import MAX_PARTS
from .epoch_record import Bytes32

__all__ = ["MAX_PEOPLE", "RollSummary", "read_roll"]

MAX_PEOPLE: Final = 10_000_000_000
"""The highest number of people that a council can claim, which is more than there are.

Sums of such claims have the same limit.
"""


class _Row(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    membership: Bytes32
    person: Bytes32
    since: Annotated[int, msgspec.Meta(ge=0)]
    devices: list[Bytes32]
    nodes: list[tuple[Bytes32, list[str]]]
    absent: bool
    seat: tuple[int, Bytes32, int | None, bool, int | None] | None = None


@dataclass(frozen=True, slots=True)
class RollSummary:
    """The facts about a council's list of members that a parent council needs.

    members: the number of rows: people, and seats of other councils.
    people: the number of people, where a seat counts for as many as its council states, and for none while it is
        suspended.
    owners: device -> membership of its owner.
    nodes: the keys of the listed nodes, sorted.
    has_seats: whether any member is a council.
    """

    digest: Digest
    members: int
    people: int
    owners: Mapping[bytes, bytes]
    nodes: tuple[bytes, ...]
    has_seats: bool = False


def read_roll(data: bytes) -> RollSummary:
    """Parse a council's list of members (roll), and return the facts that a parent council needs.

    These are its digest, the numbers of members and of people they stand for, each device's owner, and the nodes' keys.

    The bytes encode `[[membership, person, since, devices, nodes, absent] ...]`. Raises `Malformed` if they are not a
    valid roll.
    """
    value: Any = decode(data, MAX_PARTS)
    try:
        rows = msgspec.convert(value, list[_Row], strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("seat-roll", f"this is not a council's roll: {error}.") from error
    if [row.membership for row in rows] != sorted({row.membership for row in rows}):
        raise Malformed("seat-roll", "the roll is not sorted by membership, or lists one twice.")
    if any(row.seat is not None and not 0 <= (row.seat[2] or 0) <= MAX_PEOPLE for row in rows):
        raise Malformed("seat-roll", "the roll has an impossible number of people.")
    owners = {device: row.membership for row in rows for device in row.devices}
    nodes = {key for row in rows for key, _ in row.nodes}
    people = sum(1 if row.seat is None else _count_seat_people(row.seat) for row in rows)
    has_seats = any(row.seat is not None for row in rows)
    return RollSummary(digest(data), len(rows), min(people, MAX_PEOPLE), owners, tuple(sorted(nodes)), has_seats)


def _count_seat_people(seat: tuple[int, bytes, int | None, bool, int | None]) -> int:
    """Return how many people a member council stands for, from its entry (`seat`) in the list of members.

    It is 0 while the seat is suspended, or if its council did not state a number.
    """
    _, _, people, suspended, _ = seat
    return 0 if suspended else people or 0
