"""One epoch of another council, with as much of it as its parents need, and the step to the next.

A council never copies the logs of its member councils. It stores a *link* for each: the latest epoch of the child that
it knows, with the tellers' keys. It accepts the next epoch if that follows this one and enough of those keys signed it.
So the chain of keys goes back to the founding operation.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

import msgspec

from ..codec import encode
from ..errors import Malformed, Refusal
from ..ids import Digest, digest
from ..keys import EPOCH_DOMAIN, REPLACEMENT_DOMAIN, verify
from ..tellers.signatures import Signatures, epoch_message, unpack_signatures
from ..tellers.teller_profiles import TELLER_PROFILES
from .epoch_record import EpochRecord, TellerChange, read_record
from .instruction import Instruction, apply_instruction, apply_lead
from .mandate import Mandate, read_mandate, remove_delegate
from .matters import apply_matter_change
from .reviews import TextReview, apply_review
from .roll import RollSummary
from .tally import Tally, apply_tally

__all__ = ["MAX_PARENTS", "EpochLink", "follow_epoch", "read_resumed_epochs"]

MAX_PARENTS: Final = 64
"""The highest number of parent councils that a council can have."""


@dataclass(frozen=True, slots=True)
class EpochLink:
    """A summary of one epoch (a numbered state that the tellers signed) of a council, for those without its log.

    tellers: `(key, node)` of each, sorted by key.
    roll, charter: the digests of the list of members and of the charter.
    previous: the digest of the epoch before, or empty for the founding.
    """

    council: bytes
    number: int
    digest: Digest
    previous: bytes
    roll: bytes
    charter: bytes
    profile: str
    tellers: tuple[tuple[bytes, bytes], ...]
    parents: frozenset[bytes] = frozenset()
    """The parent councils to which this council decided to belong."""
    mandates: Mapping[bytes, Mandate] = field(default_factory=dict)
    """The council's delegates in other councils, and how long they can vote there: the id of the other council -> its
    `Mandate`.
    """
    instructions: Mapping[tuple[bytes, bytes], Instruction] = field(default_factory=dict)
    """`(parent council, ballot there)` -> this council's decision how its seat votes (instruction)."""
    matters: frozenset[tuple[bytes, str]] = frozenset()
    """The subjects on which this council lets a parent council decide: `(parent council, subject)`."""
    scrutiny: Mapping[tuple[bytes, bytes], TextReview] = field(default_factory=dict)
    """`(other council, text there)` -> this council's review of the text: its questions, and whether it sent the text
    back for a second reading.
    """
    by_members: bool = False
    """True if two thirds of the members signed the epoch in place of the tellers. A parent council decides whether to
    believe that.
    """
    people: int | None = None
    """The number of people in the list of members, as stated by the council itself, or None as long as no such list was
    shown.
    """
    nodes: tuple[bytes, ...] = ()
    """The keys of the nodes in the last list of members that was shown, sorted."""
    counted: int | None = None
    """The number of the epoch whose list of members was shown last. `people` and `nodes` are as of that epoch."""
    resumes: frozenset[bytes] = frozenset()
    """The digests of the lost epochs after which a parent council may go on with this one."""
    leads: Mapping[tuple[bytes, bytes], Instruction] = field(default_factory=dict)
    """`(parent council, ballot there)` -> the leading answer of its members, if no instruction has followed it."""
    has_seats: bool = False
    """Whether the last list of members that was shown has a council. No rule depends on this."""
    tallies: Mapping[tuple[bytes, bytes], Tally] = field(default_factory=dict)
    """`(parent council, ballot there or further up)` -> how its vote is shared among its members' lists."""

    @property
    def sole(self) -> bool:
        """True if the council tolerates no dishonest teller: a single one could forge its decisions."""
        return TELLER_PROFILES[self.profile].f == 0

    def bare(self) -> "EpochLink":
        """Return a copy without the fields that come from the council's list of members: `people`, `nodes` and
        `counted`.

        That list is only sent with some epochs. Without these fields, two links for the same epoch are equal, whichever
        lists were sent.
        """
        return replace(self, people=None, nodes=(), counted=None, has_seats=False)

    def counting(self, roll: RollSummary) -> "EpochLink":
        """Return a copy with the number of the council's people and the keys of its nodes taken from `roll`.

        roll: the council's list of members. If its digest differs from the one recorded in this epoch, the link is
            returned unchanged.
        """
        if roll.digest != self.roll:
            return self
        return replace(self, people=roll.people, nodes=roll.nodes, counted=self.number, has_seats=roll.has_seats)


def follow_epoch(
    link: EpochLink, record: bytes, signatures: bytes, roll: RollSummary | None = None
) -> EpochLink | Refusal:
    """Return the council's next epoch after `link`, or why the given one is refused.

    record, signatures: the two parts of the epoch's operation.
    roll: the list of members in `link`, which is only needed if two thirds of its members signed the epoch in place of
        the tellers.
    """
    try:
        fields = read_record(record)
        round, pairs = unpack_signatures(signatures)
    except Malformed as error:
        return Refusal("seat-record", error.message)
    epoch_digest = digest(record)
    refusal = _check_order(link, fields, epoch_digest)
    if refusal is not None:
        return refusal
    by_members = fields.by_members
    signature_fault = (
        _check_member_signatures(link, fields, epoch_digest, pairs, roll)
        if by_members
        else _check_teller_signatures(link, epoch_digest, round, pairs)
    )
    if signature_fault is not None:
        return signature_fault
    tellers = _read_tellers(link, fields)
    if isinstance(tellers, Refusal):
        return tellers
    return replace(
        link,
        number=fields.number,
        digest=epoch_digest,
        previous=fields.previous,
        roll=fields.roll,
        charter=fields.charter,
        profile=tellers[0],
        tellers=tellers[1],
        parents=_read_parents(link, fields),
        mandates=_read_mandates(link, fields),
        instructions=_read_instructions(link, fields),
        matters=_read_matters(link, fields),
        scrutiny=_read_reviews(link, fields),
        by_members=by_members,
        resumes=read_resumed_epochs(fields.effects),
        leads=_read_leads(link, fields),
        tallies=_read_tallies(link, fields),
    )


def _check_order(link: EpochLink, fields: EpochRecord, epoch_digest: bytes) -> Refusal | None:
    """Return why an epoch is not the next one after `link`, or None.

    The refusal names different rules for an epoch that is too old, too new, or in conflict with a known one.

    fields: the epoch's record.
    epoch_digest: the record's digest.
    """
    if fields.council != link.council:
        return Refusal("seat-council", "the epoch belongs to another council.")
    if epoch_digest == link.digest:
        return Refusal("seat-known", "this epoch is here already.")
    if fields.number < link.number:
        return Refusal("seat-stale", f"the epoch is older than number {link.number}, which is here already.")
    if fields.number == link.number:
        return Refusal(
            "seat-conflict", f"the epoch differs from the one with the same number, {link.number}, that is here."
        )
    if fields.number > link.number + 1:
        return Refusal(
            "seat-order",
            f"epoch {fields.number} does not follow directly on epoch {link.number}. Add the epochs between them.",
        )
    if fields.previous != link.digest:
        return Refusal("seat-conflict", "the epoch follows another one than the latest one that is here.")
    return None


def _check_teller_signatures(
    link: EpochLink, epoch_digest: bytes, round: int, signatures: Signatures
) -> Refusal | None:
    keys = dict(link.tellers)
    message = epoch_message(epoch_digest, round)
    valid_count = sum(1 for key, sig in signatures if key in keys and verify(key, EPOCH_DOMAIN, message, sig))
    needed = TELLER_PROFILES[link.profile].q
    if valid_count < needed:
        return Refusal(
            "seat-signatures",
            f"{valid_count} of the tellers that are known here signed the epoch, but the required number is {needed}.",
        )
    return None


def _check_member_signatures(
    link: EpochLink, fields: EpochRecord, epoch_digest: bytes, signatures: Signatures, roll: RollSummary | None
) -> Refusal | None:
    if fields.roll != link.roll:
        return Refusal("seat-roll", "an epoch signed by members can replace the tellers, but change nothing else.")
    if roll is None or roll.digest != link.roll:
        return Refusal(
            "seat-roll",
            "the members replaced the tellers. Add the roll of the previous epoch, so that their signatures can be checked.",
        )
    signers = {
        roll.owners[key]
        for key, sig in signatures
        if key in roll.owners and verify(key, REPLACEMENT_DOMAIN, epoch_digest, sig)
    }
    if not roll.members or len(signers) * 3 < roll.members * 2:
        return Refusal("seat-signatures", f"{len(signers)} of {roll.members} members signed. Two thirds have to.")
    return None


def _read_tellers(link: EpochLink, fields: EpochRecord) -> tuple[str, tuple[tuple[bytes, bytes], ...]] | Refusal:
    """Return a council's tellers after a new epoch as `(profile, ((key, node), ...))`, or a refusal.

    The profile is a key of `TELLER_PROFILES`, and fixes how many tellers there are and how many must agree.

    link: the previous epoch, whose tellers stay unless the new one replaces them.
    fields: the record of the new epoch.
    """
    profile = link.profile
    tellers = link.tellers
    for effect in fields.effects:
        if effect.get("kind") != "tellers":
            continue
        try:
            change = msgspec.convert(effect, TellerChange, strict=True, builtin_types=(bytes,))
        except msgspec.ValidationError as error:
            return Refusal("seat-tellers", f"the epoch's change of tellers is not well formed: {error}.")
        rules = TELLER_PROFILES.get(change.profile)
        if rules is None or len({teller.key for teller in change.tellers}) != rules.n or len(change.tellers) != rules.n:
            return Refusal("seat-tellers", "the epoch's tellers do not fit their profile.")
        for teller in change.tellers:
            if not teller.proven(link.council):
                return Refusal("seat-tellers", "a new teller did not prove that it holds its key.")
        profile = change.profile
        tellers = tuple(sorted((teller.key, teller.node) for teller in change.tellers))
    if digest(encode([profile, [list(pair) for pair in tellers]])) != fields.tellers:
        return Refusal("seat-tellers", "the epoch's tellers do not match its record.")
    return profile, tellers


def read_resumed_epochs(effects: Sequence[Mapping[str, object]]) -> frozenset[bytes]:
    """Return the digests that an epoch with these effects resumes. One that changes the tellers resumes none."""
    # Otherwise a former teller could name the present ones in the very epoch that it signs.
    if any(effect.get("kind") == "tellers" for effect in effects):
        return frozenset()
    named = (effect.get("after") for effect in effects if effect.get("kind") == "resume")
    return frozenset(after for after in named if type(after) is bytes and len(after) == 32)


def _read_parents(link: EpochLink, fields: EpochRecord) -> frozenset[bytes]:
    parents = set(link.parents)
    for effect in fields.effects:
        kind = effect.get("kind")
        parent = effect.get("parent")
        if type(parent) is not bytes or len(parent) != 32:
            continue
        if kind == "join" and len(parents) < MAX_PARENTS:
            parents.add(parent)
        elif kind == "part":
            parents.discard(parent)
    return frozenset(parents)


def _read_mandates(link: EpochLink, fields: EpochRecord) -> Mapping[bytes, Mandate]:
    mandates = dict(link.mandates)
    for effect in fields.effects:
        kind = effect.get("kind")
        if kind == "mandate":
            entry = read_mandate(link.council, effect)
            if entry is not None and (entry[0] in mandates or len(mandates) < MAX_PARENTS):
                mandates[entry[0]] = entry[1]
        elif kind == "recall":
            remove_delegate(mandates, effect.get("parent"), effect.get("person"))
        elif kind == "part":
            mandates = {parent: mandate for parent, mandate in mandates.items() if parent != effect.get("parent")}
    return mandates


def _read_instructions(link: EpochLink, fields: EpochRecord) -> Mapping[tuple[bytes, bytes], Instruction]:
    instructions = link.instructions
    for effect in fields.effects:
        if effect.get("kind") == "instruct":
            instructions = apply_instruction(instructions, fields.number, effect)
    return instructions


def _read_leads(link: EpochLink, fields: EpochRecord) -> Mapping[tuple[bytes, bytes], Instruction]:
    leads = link.leads
    for effect in fields.effects:
        leads = apply_lead(leads, fields.number, effect)
    return leads


def _read_tallies(link: EpochLink, fields: EpochRecord) -> Mapping[tuple[bytes, bytes], Tally]:
    tallies = link.tallies
    for effect in fields.effects:
        tallies = apply_tally(tallies, fields.number, effect)
    return tallies


def _read_matters(link: EpochLink, fields: EpochRecord) -> frozenset[tuple[bytes, str]]:
    matters = link.matters
    for effect in fields.effects:
        if effect.get("kind") == "hand-up":
            matters = apply_matter_change(matters, effect)
        elif effect.get("kind") == "part":
            matters = frozenset(pair for pair in matters if pair[0] != effect.get("parent"))
    return matters


def _read_reviews(link: EpochLink, fields: EpochRecord) -> Mapping[tuple[bytes, bytes], TextReview]:
    reviews = link.scrutiny
    for effect in fields.effects:
        if effect.get("kind") in ("ask", "stay"):
            reviews = apply_review(reviews, effect)
    return reviews
