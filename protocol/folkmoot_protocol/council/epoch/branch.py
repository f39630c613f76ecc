"""The chain of epochs that a node follows (its branch), and the check whether a signed epoch continues it."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

import msgspec

from ...codec import decode
from ...errors import Malformed, Refusal
from ...ids import Digest, Membership, digest
from ...light_client.epoch_link import EpochLink as ChildLink
from ...light_client.tally import Tally
from ...log.operation import MAX_PARTS
from ..charter import TELLER_PROFILES
from ..epoch_entry import EpochEntry
from ..membership.persons import Persons
from ..membership.roll import Member, Teller
from ..operations.committees import Committee
from ..operations.kinds import TellersChange
from .agenda_state import ItemResult
from .door import needs_decisions
from .effects import compose_replacement
from .record import ComposedEpoch, EpochState
from .signatures import Signatures, is_signed_by_members, is_signed_by_tellers

__all__ = ["Branch", "BranchEpoch", "EpochClaim", "read_epoch_claim"]


@dataclass(frozen=True, slots=True)
class BranchEpoch:
    """One epoch in the council's history that this node follows, with the fields that are needed to check operations
    that build on it.
    """

    number: int
    digest: Digest
    profile: str
    tellers: tuple[Teller, ...]
    members: Mapping[Membership, Member]
    effects: tuple[EpochEntry, ...]
    seats: Mapping[bytes, ChildLink]
    offices: Mapping[str, tuple[Membership, ...]]
    committees: Mapping[str, Committee]
    waiting: Mapping[bytes, str]
    """Texts and charters that were adopted but are not in force yet, by the id of the text's version or the digest of
    the charter. The value is empty, unless a text only binds other councils that let this one decide on a subject: then
    it is that subject.
    """
    stayed: Mapping[bytes, int]
    """Texts and charters in `waiting` that the reviewing council sent back for a second reading -> the number of the
    epoch that recorded this.
    """
    operation: bytes
    """The operation that carries the epoch's record. If there are several, the one with the lowest id."""
    late: Mapping[bytes, bytes] = field(default_factory=dict)
    """Decisions that were complete earlier, but that only this epoch had room to apply: the `reason` of the effect,
    which is the id of the operation that led to it -> the operation that completed the decision.
    """
    results: Mapping[tuple[bytes, int], tuple[ItemResult, ...]] = field(default_factory=dict)
    """The results on the items of each `assembly.convene`, by (call, position in its agenda)."""
    one_door: bool = False
    """Whether the rules of this epoch's charter have the door."""
    needing_decisions: frozenset[bytes] = frozenset()
    """The subjects in `waiting` on which no lead counts, such as a charter."""
    returned: frozenset[bytes] = frozenset()
    """See `EpochState.list_returned_texts`."""
    relayed: Mapping[tuple[bytes, bytes], bool] = field(default_factory=dict)
    """See `EpochState.relayed`."""
    tallies: Mapping[tuple[bytes, bytes], Tally] = field(default_factory=dict)
    """See `EpochState.tallies`. A trace needs the ids in a tally long after the table has dropped it."""

    def nodes(self) -> set[bytes]:
        """Return the keys of the nodes of all members and tellers."""
        listed = {teller.node for teller in self.tellers}
        return listed.union(*(member.nodes for member in self.members.values()))


@dataclass(frozen=True, slots=True)
class EpochClaim:
    """The contents of an operation that claims to carry an epoch: its record, parsed but not verified, and the
    signatures.
    """

    number: int
    previous: bytes
    basis: tuple[bytes, ...]
    effects: list[Any]
    data: bytes
    digest: Digest
    round: int
    signatures: Signatures


def read_epoch_claim(number: int, data: bytes, round: int, signatures: Signatures) -> EpochClaim:
    """Parse the record of an epoch, and return it with its unverified signatures.

    Raises `Malformed` if `data` is not a record, or if its number differs from `number`.

    round: the round of the tellers' agreement in which they signed.
    """
    value: Any = decode(data, MAX_PARTS)
    fields = value if isinstance(value, dict) else {}
    basis = fields.get("basis")
    previous = fields.get("previous")
    effects = fields.get("effects")
    if fields.get("version") != 1 or fields.get("number") != number:
        raise Malformed("epoch-record", "the epoch's record has another version or number than its operation says.")
    if type(previous) is not bytes or type(effects) is not list or type(basis) is not list or not basis:
        raise Malformed("epoch-record", "the epoch's record lacks its basis, its effects or the previous epoch.")
    if not all(type(item) is bytes for item in basis):
        raise Malformed("epoch-record", "the epoch's basis is not a list of ids.")
    return EpochClaim(number, previous, tuple(basis), effects, data, digest(data), round, signatures)


class Branch:
    """The history of the council that this node follows: its epochs from the founding on, with one for each number."""

    def __init__(self, founding: EpochState) -> None:
        self.head = founding
        self.persons = Persons()
        for membership, member in founding.members.items():
            self.persons.admit(0, membership, member.person)
        self.links = [self._build_link(founding, (), founding.council)]
        self.people: dict[Membership, Member] = dict(founding.members)
        """Everyone who was ever on the roll, each as of the latest epoch that listed them."""

    @staticmethod
    def _build_link(state: EpochState, effects: tuple[EpochEntry, ...], operation: bytes) -> BranchEpoch:
        return BranchEpoch(
            state.number,
            state.digest,
            state.profile,
            state.tellers,
            state.members,
            effects,
            state.seats,
            state.offices,
            state.committees,
            state.waiting(),
            state.stayed,
            operation,
            state.history.late,
            state.results,
            state.charter.behaviour.one_door,
            _list_needing_decisions(state),
            state.list_returned_texts(),
            state.relayed,
            state.tallies,
        )

    def enter(self, record: ComposedEpoch, operation: bytes) -> None:
        """Add an epoch, which becomes the latest.

        record: its record, which must follow the latest epoch.
        operation: the id of the operation in which it arrived.
        """
        self.persons.follow(record.state.number, record.effects, record.state.members)
        self.head = record.state
        self.links.append(self._build_link(record.state, record.effects, operation))
        self.people.update(record.state.members)

    def carried(self, number: int, operation: bytes) -> None:
        """Record that the epoch `number` is now kept in the operation with the id `operation`.

        Several operations can carry the same epoch, and the log keeps one of them for it.
        """
        self.links[number] = replace(self.links[number], operation=operation)

    def seats_at(self, number: int) -> Mapping[bytes, ChildLink]:
        """Return the member councils as of this council's epoch `number`.

        The keys are the ids of their applications to join. Each value is that member council's latest epoch that this
        council knew of at the time.
        """
        return self.links[number].seats

    def seats_of(self, council: bytes) -> set[bytes]:
        """Return the ids of the applications by which `council` is or was a member of this council."""
        return {id for id, member in self.people.items() if member.seat is not None and member.person == council}

    def signed(self, claim: EpochClaim) -> bool:
        """Return whether an epoch is signed by enough tellers or, if members replace the tellers, by enough members.

        Those who may sign are the tellers and members of the epoch before it. Also False if that epoch is not in this
        branch.

        claim: the epoch's record with its signatures.
        """
        if claim.number > len(self.links) or self.links[claim.number - 1].digest != claim.previous:
            return False
        link = self.links[claim.number - 1]
        if _is_member_replacement(claim):
            return is_signed_by_members(claim.digest, claim.signatures, link.members, one_door=link.one_door)
        return is_signed_by_tellers(
            claim.digest, claim.round, claim.signatures, link.tellers, TELLER_PROFILES[link.profile]
        )

    def replacement(self, claim: EpochClaim) -> ComposedEpoch | Refusal | None:
        """Return the expected record of an epoch in which the members themselves replace the tellers.

        Returns a refusal if the replacement is invalid, and None if `claim` is an ordinary epoch.

        claim: the epoch as it was received, with its signatures.
        """
        if not _is_member_replacement(claim):
            return None
        fields = {key: value for key, value in claim.effects[0].items() if key != "by"}
        try:
            effect = msgspec.convert(fields, TellersChange, strict=True, builtin_types=(bytes,))
        except msgspec.ValidationError:
            return Refusal("epoch-record", "the record's replacement of tellers is not well formed.")
        return compose_replacement(self.head, effect, claim.basis)


def _is_member_replacement(claim: EpochClaim) -> bool:
    effects = claim.effects
    return len(effects) == 1 and isinstance(effects[0], dict) and effects[0].get("by") == "members"


def _list_needing_decisions(state: EpochState) -> frozenset[bytes]:
    subjects = {subject for subject, one in state.pending.items() if needs_decisions(one.effect)}
    if state.amendment is not None:
        subjects.add(state.amendment.charter.digest())
    return frozenset(subjects)
