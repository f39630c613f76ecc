"""The roll, which is the list of a council's members, with their devices and nodes."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ...codec import encode
from ...ids import Digest, Membership, digest
from ..epoch_entry import EpochEntry
from ..operations.kinds import TellerKeys

__all__ = [
    "Member",
    "NodeListing",
    "Program",
    "SeatStatus",
    "Teller",
    "build_tellers",
    "compute_roll_digest",
    "compute_tellers_digest",
    "list_departed_members",
    "list_departures",
]


@dataclass(frozen=True, slots=True)
class NodeListing:
    """A member's node, with its last known addresses (multiaddrs)."""

    key: bytes
    addresses: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Program:
    """The permission for a member's own program, such as a script, to sign operations in that member's name.

    kinds: the kinds of operations that the program's key may sign.
    """

    membership: Membership
    kinds: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class SeatStatus:
    """The status of a council that is a member of this one (has a seat in it).

    number, digest: identify its latest epoch that this council knows.
    people: how many people it says that it has, or None if it showed no list of its members.
    suspended: whether its vote is suspended.
    until: the time until which its delegate can vote for it, ms, or None if it has no delegate.
    """

    number: int
    digest: bytes
    people: int | None
    suspended: bool = False
    until: int | None = None

    def speaks(self, at: int) -> bool:
        """Return whether this member council's delegate may vote or support a motion at the time `at` (ms).

        That requires that the council is not suspended, and has a delegate whose term has not ended.
        """
        return not self.suspended and self.until is not None and at <= self.until


@dataclass(frozen=True, slots=True)
class Member:
    """A member of a council, as of one epoch.

    person: the person's public key or, if the member is another council, that council's id.
    since: the number of the epoch that admitted the member.
    seat: set only if the member is another council.
    shares: the weight of the member's vote in an assembly. The digest of the list of members does not cover it.
    """

    membership: Membership
    person: bytes
    since: int
    devices: frozenset[bytes]
    nodes: Mapping[bytes, NodeListing] = field(default_factory=dict)
    absent: bool = False
    seat: SeatStatus | None = None
    shares: int = 1

    @property
    def has_vote(self) -> bool:
        """True unless this member is a person without voting shares, or a member council whose vote is suspended."""
        return self.shares > 0 if self.seat is None else not self.seat.suspended

    def with_node(self, listing: NodeListing) -> "Member":
        """Return the same member with this node added, or its addresses updated."""
        return replace(self, nodes={**self.nodes, listing.key: listing})

    def without_node(self, node: bytes) -> "Member":
        """Return a copy of this member whose `nodes` (the computers that they run) lack the one with the key `node`."""
        return replace(self, nodes={key: listing for key, listing in self.nodes.items() if key != node})

    def data(self) -> list[Any]:
        """Return the member's entry in the form from which the digest of the list of members is computed."""
        nodes = [[listing.key, list(listing.addresses)] for _, listing in sorted(self.nodes.items())]
        row = [self.membership, self.person, self.since, sorted(self.devices), nodes, self.absent]
        if self.seat is not None:
            row.append([self.seat.number, self.seat.digest, self.seat.people, self.seat.suspended, self.seat.until])
        return row


@dataclass(frozen=True, slots=True)
class Teller:
    """A teller's key, the node on which it runs, and that node's last known addresses (multiaddrs)."""

    key: bytes
    node: bytes
    addresses: tuple[str, ...] = ()


def build_tellers(keys: list[TellerKeys]) -> tuple[Teller, ...]:
    """Convert the keys and addresses of tellers into `Teller` objects, sorted by key."""
    return tuple(sorted([Teller(k.key, k.node, tuple(k.addresses or ())) for k in keys], key=lambda teller: teller.key))


def list_departed_members(effects: Iterable[EpochEntry]) -> dict[bytes, frozenset[bytes]]:
    """Map each member who leaves or is removed by `effects` to the ids of the operations that together decided that.

    effects: changes to a council, as an epoch records them.
    """
    return {
        effect["membership"]: frozenset({effect["reason"], *effect.get("assents", ())})
        for effect in effects
        if effect["kind"] in ("remove", "leave")
    }


def list_departures(effects: Iterable[EpochEntry]) -> dict[bytes, frozenset[bytes]]:
    """Map each member or member council that leaves by `effects` to the ids of the operations that decided it.

    effects: the changes, as an epoch records them.
    """
    effects = list(effects)
    seats = {
        effect["seat"]: frozenset({effect["reason"]})
        for effect in effects
        if effect["kind"] == "carried" and effect["left"]
    }
    return list_departed_members(effects) | seats


def compute_roll_digest(members: Mapping[Membership, Member]) -> Digest:
    """Return the SHA-256 of the list of members, in the order of memberships."""
    return digest(encode([member.data() for _, member in sorted(members.items())]))


def compute_tellers_digest(profile: str, tellers: tuple[Teller, ...]) -> Digest:
    """Return the SHA-256 of the tellers and of the name of their profile, which says how many must agree."""
    return digest(encode([profile, [[teller.key, teller.node] for teller in tellers]]))
