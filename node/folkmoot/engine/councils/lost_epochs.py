"""Find the epochs of a council that its parent follows, but that its own log lacks, as after restoring a backup.

The parent has their records, but not the operations under them. So they can be read, but not inserted.
"""

from collections.abc import Container, Iterator, Mapping
from typing import Any, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool, unpack_epochs
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.epoch_record import read_record


class LostEpochs(NamedTuple):
    """Consecutive epochs of a council that only its parent's log has.

    links: the epochs, the oldest first. The first one follows an epoch that the council has.
    is_split: whether the council has signed others in their place. Otherwise they continue its chain, and may still
        arrive.
    """

    parent: Council
    seat: bytes
    links: tuple[EpochLink, ...]
    is_split: bool

    @property
    def tip(self) -> EpochLink:
        """The last lost epoch."""
        return self.links[-1]

    @property
    def given_up_fact(self) -> str:
        """The name of the fact that a teller's node saves when its administrator goes on without these epochs."""
        return f"teller-without:{self.tip.digest.hex()}"


def find_followed_epoch(parent: Council, seat: bytes) -> EpochLink:
    """Return the epoch at which a seat will be after the parent's next epoch."""
    applied = parent.head.seats[seat]
    steps = parent.pending().carried.get(seat, CarriedEpochPool()).onwards(applied, parent.head.believed.get(seat))
    return steps[-1][0] if steps else applied


def index_carried_epochs(parent: Council, child: bytes) -> dict[bytes, EpochLink]:
    """Return all epochs of the council `child` in a parent's log, by digest."""
    carried = parent.fold.seats.carried.values()
    return {link.digest: link for one in carried if one.links[0].council == child for link in one.links}


def walk_back(
    links: Mapping[bytes, EpochLink], start: bytes, known_digests: Container[bytes] = ()
) -> Iterator[EpochLink]:
    """Yield the epoch with the digest `start` and its ancestors in `links`, and stop before the first known one."""
    while start in links and start not in known_digests:
        yield links[start]
        start = links[start].previous


def find_lost_epochs(parent: Council, child: Council, last_digest: bytes | None = None) -> LostEpochs | None:
    """Return the epochs of `child` that `parent` follows and `child` lacks. None if there are none, or without a seat.

    last_digest: the digest of the epoch with which they end, if that is not the one that the parent follows.
    """
    seat = next((seat for seat, link in parent.head.seats.items() if link.council == child.id), None)
    if seat is None:
        return None
    own = child.branch.links
    if last_digest is None:
        tip = find_followed_epoch(parent, seat)
        if tip.number < len(own) and own[tip.number].digest == tip.digest:
            return None
        last_digest = tip.digest
    links = tuple(walk_back(index_carried_epochs(parent, child.id), last_digest, {link.digest for link in own}))[::-1]
    return LostEpochs(parent, seat, links, links[0].number < len(own)) if links else None


def list_lost_epochs(service: CouncilSource, child: Council) -> list[LostEpochs]:
    """List a council's lost epochs for each council on this node in which it has a seat.

    That includes councils which it only joined in a lost epoch.
    """
    found = (find_lost_epochs(parent, child) for _, parent in sorted(service.councils.items()))
    return [lost for lost in found if lost is not None]


def load_lost_effects(service: CouncilSource, lost_epochs: LostEpochs) -> list[dict[str, Any]]:
    """Return the entries of the lost epochs' records, in order. The tellers signed them,
    but no node has checked them.
    """
    records = dict.fromkeys((link.digest for link in lost_epochs.links), b"")
    for id, carried in lost_epochs.parent.fold.seats.carried.items():
        if any(records.get(link.digest) == b"" for link in carried.links):
            envelope = service.find_envelope(lost_epochs.parent.id, id)
            assert envelope is not None  # The fold only has operations that are kept.
            records |= {digest(record): record for record, _, _ in unpack_epochs(envelope.get_content("epochs"))}
    return [effect for link in lost_epochs.links for effect in read_record(records[link.digest]).effects]
