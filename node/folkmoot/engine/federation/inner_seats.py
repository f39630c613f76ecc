"""Read which seats a member council has itself, from the rolls that it has shown to its parent."""

from collections.abc import Iterator
from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.serialization.seat_application import read_application
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, digest
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.log.operation import MAX_PARTS

InnerSeats = list[frozenset[bytes]]

_CACHE: Final = WeakKeyDictionary[Council, dict[bytes, tuple[tuple[bytes, int | None], InnerSeats]]]()
"""Parent -> seated council -> its epoch and that of its last shown roll, with the result for them."""


def list_inner_seats(service: CouncilSource, parent: Council, link: EpochLink) -> InnerSeats:
    """Return the nodes of each seat in a seated or applying council, as of `link`.

    Empty for a commune, or if no roll was shown.
    """
    cache = _CACHE.setdefault(parent, {})
    version = (link.digest, link.counted)
    if link.council in cache and cache[link.council][0] == version:
        return cache[link.council][1]
    roll = next(_list_rolls(service, parent, link), None)
    rows = [] if roll is None else decode(roll, MAX_PARTS)  # As in `Member.data`, and checked when they arrived.
    seats = [frozenset(key for key, _ in nodes) for _, _, _, _, nodes, _, *seat in rows if any(seat)]
    if any(one.council == link.council for one in parent.head.seats.values()):  # Anyone can apply.
        cache[link.council] = version, seats
    return seats


def has_seats(service: CouncilSource, council: Council, seat: Membership) -> bool:
    """Return whether a member council has shown this one that it is a federation itself."""
    link = council.head.seats.get(seat)
    return link is not None and bool(list_inner_seats(service, council, link))


def _list_rolls(service: CouncilSource, parent: Council, link: EpochLink) -> Iterator[bytes]:
    """Yield the encoded rolls that a council has shown up to `link`, the latest first."""
    if (application := service.seat_applications.find(parent.id, link.council)) is not None:
        for part in reversed(read_application(application.file_data).epochs):
            yield from _select_rolls(part, link.roll)
    for id, carried in reversed(parent.fold.seats.carried.items()):
        for shown in reversed(carried.links) if carried.links[0].council == link.council else ():
            if shown.digest in carried.shown and shown.number <= link.number:
                envelope = service.find_envelope(parent.id, id)
                assert envelope is not None  # The fold only has operations that are kept.
                yield from _select_rolls(envelope.get_content("epochs"), shown.roll)


def _select_rolls(epochs: bytes, roll_digest: bytes) -> Iterator[bytes]:
    return (roll for _, _, roll in decode(epochs, MAX_PARTS) if roll is not None and digest(roll) == roll_digest)
