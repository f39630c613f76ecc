"""One council's part of a trace: what it decided, and the keys that prove it.

Nothing here relies on a node's claim. The council's id is the hash of its founding operation, which names its first
tellers. Epochs that changed the tellers pass this trust on. The tellers who served when the ballot was opened signed
the ballot's record, and that record has the digest of the list of votes that counted.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Any, Final, Literal

import msgspec

from ..codec import decode, encode
from ..errors import Malformed, Refusal
from ..ids import Digest, digest
from ..keys import DECISION_DOMAIN, verify
from ..log.operation import MAX_PARTS, Envelope, decode_envelope
from ..tellers.signatures import epoch_message, unpack_signatures
from ..tellers.teller_profiles import TELLER_PROFILES
from ..text import join_lines, quote, replace_unprintable
from .epoch_link import EpochLink, follow_epoch
from .epoch_record import Bytes32, EpochRecord, read_record
from .founding import read_founding_link
from .roll import read_roll

__all__ = [
    "MAX_EPOCHS",
    "TraceLeg",
    "TracedBallot",
    "TracedCouncil",
    "TracedDecision",
    "TracedEpoch",
    "read_signed_decision",
    "read_traced_ballot",
    "read_traced_council",
]

MAX_EPOCHS: Final = 256
"""The highest number of one council's epochs that a trace can include. A trace is a file that proves how a decision
follows from votes.
"""
MAX_VOTERS: Final = 500
_MAX_NAME_LENGTH: Final = 80
Number = Annotated[int, msgspec.Meta(ge=0)]


class TracedBallot(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A ballot with its signed result, as part of a file that proves how a decision follows from votes.

    signatures: the tellers' signatures of `record`, the result, packed as `pack_signatures` returns them.
    counted: `(vote's id, voter, revision)` of each vote that counted, sorted by voter. The record has the digest of
        this list.
    opening: the signed operation `ballot.open`, with its title if people are to read it.
    """

    record: bytes
    signatures: bytes
    counted: Annotated[list[tuple[Bytes32, Bytes32, Number]], msgspec.Meta(max_length=MAX_VOTERS)]
    opening: bytes


class TraceLeg(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """One council's part of a trace, a file that proves how a decision follows from votes.

    founding: the council's signed founding operation.
    epochs: the council's epochs, as `(record, signatures, list of members or None)`. An epoch without signatures is
        proven by the next one, which contains its digest.
    spoken: the signed operation with the delegate's vote in the parent council, or None if the council instructed its
        seat or the trace begins here.
    ballot: the council's own ballot, or None if a motion decided.
    counted: if its tally counted, the ids of what is in that. None if the trace goes no further.
    """

    founding: bytes
    epochs: Annotated[list[tuple[bytes, bytes, bytes | None]], msgspec.Meta(max_length=MAX_EPOCHS)]
    spoken: bytes | None
    ballot: TracedBallot | None
    counted: Annotated[list[Bytes32], msgspec.Meta(max_length=MAX_VOTERS)] | None = None


class TracedDecision(msgspec.Struct, frozen=True):
    """The fields of a ballot's signed result that are needed to verify a trace, which proves how the result follows
    from votes. Other fields are ignored here.

    epoch: the number of the epoch on which the ballot was opened.
    tellers, counted: the digests of the tellers' keys and of the list of votes that counted.
    people, voted: how many members were asked, and how many voted.
    """

    version: Literal[1]
    council: Bytes32
    epoch: Number
    tellers: Bytes32
    ballot: Bytes32
    counted: Bytes32
    people: Number
    voted: Number
    outcome: Literal["decided", "no quorum", "lapsed"]


@dataclass(frozen=True, slots=True)
class TracedEpoch:
    """An epoch from a trace file, after it was verified: the digest of its record, and the decoded record (`fields`). A
    trace proves how a decision follows from votes.
    """

    digest: bytes
    fields: EpochRecord


@dataclass(frozen=True, slots=True)
class TracedCouncil:
    """The verified history of one council, as read from a trace.

    name: the name under which the council was founded.
    links: summaries of its known epochs, sorted by number. There may be gaps.
    epochs: the full records of the epochs that the trace contains.
    """

    name: str
    links: tuple[EpochLink, ...]
    epochs: tuple[TracedEpoch, ...]

    @property
    def council(self) -> bytes:
        """The council's id."""
        return self.links[0].council

    def at(self, number: int) -> EpochLink:
        """Return the council's latest known epoch whose number is at most `number`.

        It has the same tellers as epoch `number`, unless the trace omits a change of tellers.
        """
        return [link for link in self.links if link.number <= number][-1]


def read_traced_council(leg: TraceLeg) -> TracedCouncil | Refusal:
    """Verify the council's history in one part (`leg`) of a trace, and return it, or why it is refused.

    A trace is a file that proves how a decision follows from votes. Each epoch has to be proven, by its own signatures
    or by a later epoch that is signed.
    """
    try:
        founding = decode_envelope(leg.founding)
        link = read_founding_link(founding)
        if isinstance(link, Refusal):
            return link
        links = [link.bare()]
        epochs: list[TracedEpoch] = []
        unproven: list[TracedEpoch] = []
        for record, signatures, roll in leg.epochs:
            epoch = TracedEpoch(digest(record), read_record(record))
            previous = unproven[-1] if unproven else None
            if previous is not None and not _is_next_epoch(previous, epoch):
                return Refusal("trace-epochs", "an epoch in the trace is not signed, and no later one confirms it.")
            if previous is None and not signatures and not _may_follow(links[-1], epoch.fields):
                return Refusal("trace-epochs", "an epoch in the trace does not follow the one before it.")
            unproven.append(epoch)
            if signatures:
                summary = None if roll is None else read_roll(roll)
                next_link = follow_epoch(_advance_link(links[-1], epoch.fields), record, signatures, summary)
                if isinstance(next_link, Refusal):
                    return next_link
                links.append(next_link)
                epochs.extend(unproven)
                unproven.clear()
    except Malformed as error:
        return Refusal(error.rule, error.message)
    if unproven:
        return Refusal("trace-epochs", "the last epoch in the trace is not signed.")
    return TracedCouncil(_read_name(founding), tuple(links), tuple(epochs))


def _is_next_epoch(previous_epoch: TracedEpoch, epoch: TracedEpoch) -> bool:
    return epoch.fields.previous == previous_epoch.digest and epoch.fields.number == previous_epoch.fields.number + 1


def _may_follow(link: EpochLink, record: EpochRecord) -> bool:
    """Return whether `record` is the epoch after `link`, or a later one.

    Otherwise a repeated epoch, or one of a history that was lost, could fill a gap after an instruction.
    """
    if record.number == link.number + 1:
        return record.previous == link.digest
    return record.number > link.number


def _advance_link(link: EpochLink, record: EpochRecord) -> EpochLink:
    """Skip the epochs that a proof file omits: return `link` renumbered to just before `record`.

    This assumes that the omitted epochs did not change the tellers. If they did, `follow_epoch` notices, since it still
    requires these tellers' signatures, and that the record names them or their successors.

    If `record` is one in which the members replaced the tellers, `link` is returned unchanged: checking it takes the
    list of members from the epoch before, so that epoch cannot be omitted.
    """
    if record.number <= link.number + 1 or record.by_members:
        return link
    return replace(link, number=record.number - 1, digest=Digest(record.previous))


def _read_name(founding: Envelope) -> str:
    """Return the name under which the council was founded, on one line. It may have another name by now."""
    name = founding.operation.body["charter"].get("name", "")
    return join_lines(replace_unprintable(name if isinstance(name, str) else quote(name), " "))[:_MAX_NAME_LENGTH]


def read_traced_ballot(line: TracedCouncil, shown: TracedBallot) -> tuple[TracedDecision, Envelope, int] | Refusal:
    """Verify a ballot in a trace (a proof file): the tellers' signatures, and that it lists the votes they counted.

    Return `(decision, opening operation, number of tellers that signed)`, or a refusal.

    line: the council and its known history.
    shown: the ballot as the trace contains it.
    """
    verified = read_signed_decision(line, shown.record, shown.signatures, shown.opening)
    if (
        not isinstance(verified, Refusal)
        and digest(encode([list(row) for row in shown.counted])) != verified[0].counted
    ):
        return Refusal("trace-counted", "the listed votes are not those that the tellers counted.")
    return verified


def read_signed_decision(
    line: TracedCouncil, record: bytes, signatures: bytes, opened: bytes
) -> tuple[TracedDecision, Envelope, int] | Refusal:
    """Verify a ballot's signed result.

    Return `(decision, opening operation, number of tellers that signed)`, or a refusal.

    line: the council and its known history.
    record: the decision's record.
    signatures: those of the tellers.
    opened: the signed operation `ballot.open`.
    """
    try:
        value: Any = decode(record, MAX_PARTS)
        fields = msgspec.convert(value, TracedDecision, strict=True, builtin_types=(bytes,))
        round, pairs = unpack_signatures(signatures)
        opening = decode_envelope(opened)
    except msgspec.ValidationError as error:
        return Refusal("trace-decision", f"this is not the record of a decision: {error}.")
    except Malformed as error:
        return Refusal(error.rule, error.message)
    link = line.at(fields.epoch)
    keys = [key for key, _ in link.tellers]
    if fields.council != line.council or fields.tellers != digest(encode([link.profile, keys])):
        return Refusal(
            "trace-tellers", "according to the trace, the tellers that signed the decision were not the council's."
        )
    message = epoch_message(digest(record), round)
    valid_count = sum(1 for key, sig in pairs if key in keys and verify(key, DECISION_DOMAIN, message, sig))
    if valid_count < TELLER_PROFILES[link.profile].q:
        return Refusal(
            "trace-signatures",
            f"{valid_count} tellers signed the decision, but the required number is {TELLER_PROFILES[link.profile].q}.",
        )
    if opening.operation.id != fields.ballot or not opening.operation.signed():
        return Refusal("trace-opening", "the ballot in the trace is not the one that was decided.")
    return fields, opening, valid_count
