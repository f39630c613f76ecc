"""A trace: a file that proves how a top council's decision follows from the councils below, down to one's own vote.

Anyone can verify it. It has one part (`TraceLeg`) for each council. Each part is linked to the one above it, where the
ballot counted either this council's decision on how to vote, or its delegate's vote. So a trace can be split between
any two councils, and assembled from the parts that each of them wrote.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from fractions import Fraction
from typing import Annotated, Any, Final

import msgspec

from ..codec import decode, encode
from ..errors import Malformed, Refusal
from ..ids import digest
from ..log.operation import Envelope, Operation, decode_envelope
from .epoch_link import EpochLink
from .instruction import (
    AnswerBallot,
    Instruction,
    apply_instruction,
    apply_lead,
    compute_standpoint_id,
    read_answer_ballot,
)
from .mandate import read_mandate
from .tally import Tally, apply_tally
from .trace_leg import TracedBallot, TracedCouncil, TracedDecision, TraceLeg, read_traced_ballot, read_traced_council

__all__ = [
    "MAX_LEGS",
    "MAX_TRACE",
    "TRACE_FORMAT",
    "SeatAnswer",
    "Trace",
    "TraceStep",
    "VerifiedTrace",
    "read_trace",
    "verify_leg",
    "verify_trace",
]

MAX_TRACE: Final = 1024 * 1024
MAX_LEGS: Final = 16
TRACE_FORMAT: Final = "folkmoot trace"
_VOTE_KINDS: Final = {"ballot.cast", "motion.assent", "motion.move"}
_TABLE_READERS: Final[Mapping[str, Callable[..., Mapping[tuple[bytes, bytes], Instruction | Tally]]]] = {
    "instruct": apply_instruction,
    "lead": apply_lead,
    "tally": apply_tally,
}
"""Each kind of entry that can be a council's vote -> the function that reads an effect into the table of these."""


class Trace(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The contents of a trace file, which proves how a council's decision follows from the votes in the councils below
    it.

    legs: the part of each council, from the top down.
    own: the signed operation with one's own vote in the last council, or with one's support for a motion there.
    """

    version: int
    sort: str
    legs: Annotated[list[TraceLeg], msgspec.Meta(min_length=1, max_length=MAX_LEGS)]
    own: bytes | None

    def encode(self) -> bytes:
        """Return the canonical bytes of this trace, as they are written to a file."""
        return encode(_convert_tuples(msgspec.to_builtins(self, builtin_types=(bytes,))))


def _convert_tuples(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _convert_tuples(item) for key, item in value.items()}
    return [_convert_tuples(item) for item in value] if isinstance(value, list | tuple) else value


def read_trace(data: bytes) -> Trace:
    """Decode a trace without verifying it.

    Raises `Malformed` if the bytes are not a trace.
    """
    value = decode(data, MAX_TRACE)
    if not isinstance(value, dict) or value.get("sort") != TRACE_FORMAT:
        raise Malformed("trace", "this is not a trace.")
    if value.get("version") != 1:
        raise Malformed("trace-version", "the trace has a version that this program does not support.")
    try:
        return msgspec.convert(value, Trace, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("trace", f"this is not a trace: {error}.") from error


@dataclass(frozen=True, slots=True)
class SeatAnswer:
    """How a member council voted in its parent council, according to a verified trace file.

    parts: `(share of its weight, choice)` for each part of its vote. It is empty if the council supported a motion.
    number: the number of the member council's epoch that contains `decided`.
    delegate: the key of the delegate who made the choice, or None if the council itself did.
    decided: the entry in that epoch's record that says how the council votes, or who its delegate is.
    is_bound: whether the trace proves that the parent counted this vote for this council. If not, the delegate may have
        cast it for another council, or for herself, with the same device.
    answer: the council's own answer to a question further up, if `parts` follows from it. The parent then voted on
        giving an answer to that question, and `parts` is a yes or no to that.
    """

    parts: tuple[tuple[Fraction, Any], ...]
    number: int
    delegate: bytes | None
    decided: Mapping[str, Any]
    is_bound: bool = True
    answer: str | None = None


@dataclass(frozen=True, slots=True)
class TraceStep:
    """One council's verified decision in a trace, which is a file that proves how a decision follows from votes.

    The first step is the highest council, and each further step is a member council of the one before.

    line: the council's id, and the epochs from which its tellers are known.
    word: how it voted in the council of the previous step, or None in the first step.
    shown, decided, opening: the ballot, its result, and the operation that opened it; None for a motion.
    signed: how many tellers signed the result; 0 for a motion.
    voices: the id of each vote, or signature under a motion, that counted -> `(voter, revision)`.
    """

    line: TracedCouncil
    word: SeatAnswer | None
    shown: TracedBallot | None
    decided: TracedDecision | None
    opening: Envelope | None
    signed: int
    voices: Mapping[bytes, tuple[bytes, int]]

    @property
    def deciding_link(self) -> EpochLink:
        """The epoch whose tellers signed the ballot's result, or the epoch that applied the motion."""
        if self.decided is not None:
            return self.line.at(self.decided.epoch)
        assert self.word is not None
        return self.line.at(self.word.number - 1)

    @property
    def last_number(self) -> int:
        """The number of the last epoch on which this decision rests. Anyone can add later ones to a trace."""
        opened = 0 if self.decided is None else self.decided.epoch
        if self.word is None:
            return opened
        if self.word.delegate is None:
            return self.line.links[-1].number  # The parent counted this very epoch.
        return max(opened, self.word.number)

    @property
    def history(self) -> tuple[EpochLink, ...]:
        """The signed epochs on which this decision rests, from the founding on."""
        return tuple(link for link in self.line.links if link.number <= self.last_number)

    @property
    def answering(self) -> AnswerBallot | None:
        """What the ballot would answer further up, or None unless it gives an instruction."""
        return None if self.opening is None else read_answer_ballot(self.opening.operation.body.get("effect"))

    @property
    def is_tally(self) -> bool:
        """Whether the council's vote was its tally. `voices` then has no voters."""
        return self.word is not None and self.word.decided.get("kind") == "tally"

    def find_list(self, motion: Operation) -> Any:
        """Return the list that a `motion.move` gives as an answer, or None unless this council's tally has it."""
        if self.word is None or not self.is_tally or motion.kind != "motion.move":
            return None
        tally = self.word.decided
        match motion.body.get("effect"):
            case {"kind": "instruct", "parent": parent, "ballot": ballot, "split": [[a, b, choice]]}:
                is_answer = (parent, ballot) == (tally["parent"], tally["ballot"]) and encode(a) == encode(b)
                if is_answer and encode(choice) in {encode(one) for _, one in self.word.parts}:
                    return choice
        return None

    def find_counted_entry(self, child: bytes, number: int, epoch: bytes) -> tuple[str, bytes] | None:
        """Return the kind of entry by which an epoch of the council `child` counted here, and the ballot that it names.

        None if no instruction, lead or tally of that epoch counted.
        """
        for kind in _TABLE_READERS:
            for seat, question, ballot in self._list_possible_votes(child, number):
                id = compute_standpoint_id(seat, epoch, question, is_lead=kind == "lead", is_tally=kind == "tally")
                if self.voices.get(id) == ((b"", 0) if self.is_tally else (seat, number)):
                    return kind, ballot
        return None

    def _list_possible_votes(self, child: bytes, number: int) -> list[tuple[bytes, bytes, bytes]]:
        """List the seat and the question in the id of each vote that `child` may have here, and the ballot it is on."""
        if self.word is not None and self.is_tally:
            return [(child, b"", self.word.decided["ballot"])]
        seats = [seat for seat, revision in self.voices.values() if revision == number]
        votes = [] if self.decided is None else [(seat, b"", self.decided.ballot) for seat in seats]
        if (answering := self.answering) is not None:
            votes += [(seat, answering.question, answering.question) for seat in seats]
        return votes

    def shows_seat(self, seat: bytes, child: bytes) -> bool:
        """Return whether an epoch on which this decision rests says that `seat` belongs to the council `child`."""
        epochs = (epoch.fields for epoch in self.line.epochs if epoch.fields.number <= self.last_number)
        return any(
            effect.get("kind") in ("seat", "carried") and (effect.get("seat"), effect.get("child")) == (seat, child)
            for epoch in epochs
            for effect in epoch.effects
        )


@dataclass(frozen=True, slots=True)
class VerifiedTrace:
    """The result of verifying a trace, which is a file that proves how a decision follows from votes.

    steps: the decision of each council, from the top down.
    own: the person's vote, or signature under a motion, with which the trace ends, or None if it has none.
    own_list: the list that `own` adds to a tally, or None. An assent only names the motion that has its list.
    """

    steps: tuple[TraceStep, ...]
    own: Operation | None
    own_list: Any = None


def verify_trace(trace: Trace) -> VerifiedTrace | Refusal:
    """Verify a trace. Return what it proves, or a refusal.

    This checks every signature, and that each decision counted the vote of the next council. It needs no network and no
    node.
    """
    steps: list[TraceStep] = []
    for leg in trace.legs:
        step = verify_leg(steps[-1] if steps else None, leg)
        if isinstance(step, Refusal):
            return step
        steps.append(step)
    if trace.own is None:
        return VerifiedTrace(tuple(steps), None)
    own = _read_counted_vote(trace.own, steps[-1])
    return own if isinstance(own, Refusal) else VerifiedTrace(tuple(steps), own, steps[-1].find_list(own))


def verify_leg(above: TraceStep | None, leg: TraceLeg) -> TraceStep | Refusal:
    """Verify one council's part (`leg`) of a trace, a file that proves how a decision follows from votes.

    This includes that the parent council counted this council's vote. Return what the council decided, or a refusal.

    above: the verified decision of the parent council, or None for the first council in the trace, which must have
        decided by a ballot.
    """
    council = read_traced_council(leg)
    if isinstance(council, Refusal):
        return council
    answer: SeatAnswer | Refusal | None = None
    if leg.spoken is not None:
        answer = _read_delegate_vote(above, council, leg.spoken)
    elif above is not None:
        answer = _read_instruction(above, council)
    if isinstance(answer, Refusal):
        return answer
    if answer is not None and answer.decided.get("kind") == "tally":
        return _verify_tally(council, answer, leg)
    if leg.counted is not None:
        return Refusal("trace-tally", "the trace lists what is in a tally, but no tally counted.")
    if leg.ballot is None:
        assents = None if answer is None else answer.decided.get("assents")
        if not isinstance(assents, list):
            return Refusal("trace-ballot", "the trace lacks the ballot in which a council decided.")
        return TraceStep(council, answer, None, None, None, 0, {id: (b"", 0) for id in assents if type(id) is bytes})
    verified = read_traced_ballot(council, leg.ballot)
    if isinstance(verified, Refusal):
        return verified
    if answer is not None and answer.decided.get("record") != digest(leg.ballot.record):
        return Refusal("trace-ballot", "the council's decision does not come from the ballot in the trace.")
    voices = {id: (voter, revision) for id, voter, revision in leg.ballot.counted}
    return TraceStep(council, answer, leg.ballot, *verified, voices)


def _verify_tally(council: TracedCouncil, answer: SeatAnswer, leg: TraceLeg) -> TraceStep | Refusal:
    is_listed = leg.counted is None or digest(encode(leg.counted)) == answer.decided.get("counted")
    if leg.ballot is not None or not is_listed:
        return Refusal("trace-tally", "the votes in the trace are not those of the council's tally.")
    return TraceStep(council, answer, None, None, None, 0, dict.fromkeys(leg.counted or (), (b"", 0)))


def _read_instruction(parent_step: TraceStep, council: TracedCouncil) -> SeatAnswer | Refusal:
    """Return the instruction, lead or tally by which `council` voted in its parent's ballot, according to a trace.

    A trace is a file that proves how a decision follows from votes. Return a refusal if it does not prove this vote.

    parent_step: the verified decision of the parent council.
    """
    if (parent_step.decided is None and not parent_step.is_tally) or not council.epochs:
        return Refusal("trace-seat", "the trace does not contain the council's instruction to its seat.")
    last = council.epochs[-1]
    number = last.fields.number
    counted = parent_step.find_counted_entry(council.council, number, last.digest)
    if counted is None:
        return Refusal("trace-seat", "the parent council's ballot did not count this council's instruction.")
    kind, ballot = counted
    key = parent_step.line.council, ballot
    table: Mapping[tuple[bytes, bytes], Instruction | Tally] = {}
    source_effect: dict[str, Any] = {}
    for epoch in council.epochs:
        for effect in epoch.fields.effects:
            if effect.get("kind") in (kind, "instruct"):
                before = table.get(key)
                table = _TABLE_READERS[kind](table, epoch.fields.number, effect)
                source_effect = source_effect if table.get(key) is before else effect
    row = table.get(key)
    instruction = row.build_instruction() if isinstance(row, Tally) else row
    answering = parent_step.answering
    answer = None
    if instruction is not None and answering is not None and ballot == answering.question:
        answer = instruction.word
        instruction = answering.convert(instruction)
    if instruction is None or not instruction.split:
        return Refusal("trace-seat", "the council gave its seat no instruction for the parent council's ballot.")
    if (
        sum(1 for epoch in council.epochs if epoch.fields.number >= instruction.number)
        != number - instruction.number + 1
    ):
        return Refusal(
            "trace-epochs", "the trace lacks epochs in which the council could have changed its instruction."
        )
    return SeatAnswer(instruction.split, instruction.number, None, source_effect, answer=answer)


def _read_delegate_vote(parent_step: TraceStep | None, council: TracedCouncil, envelope: bytes) -> SeatAnswer | Refusal:
    """Verify a delegate's vote in the parent council, and her right to vote for `council`.

    Return how she voted, or a refusal.

    parent_step: the verified decision of the parent council, or None if there is none in the trace.
    envelope: the signed operation with her vote.
    """
    if parent_step is None:
        return Refusal(
            "trace-seat", "the trace begins with a delegate's vote, and lacks the ballot in which it was cast."
        )
    vote = _read_counted_vote(envelope, parent_step)
    if isinstance(vote, Refusal):
        return vote
    voter, _ = parent_step.voices[vote.id]
    # The record of a motion lists its assents, but not whose they were.
    is_bound = parent_step.decided is not None and parent_step.shows_seat(voter, council.council)
    for epoch in reversed(council.epochs):
        for effect in epoch.fields.effects:
            mandate = read_mandate(council.council, effect) if effect.get("kind") == "mandate" else None
            if mandate is not None and mandate[0] == parent_step.line.council:
                for person, device in mandate[1].delegates:
                    if device == vote.author:
                        return SeatAnswer(_read_parts(vote, parent_step), epoch.fields.number, person, effect, is_bound)
    return Refusal(
        "trace-mandate", "the trace does not contain a mandate of the delegate who voted in the parent council."
    )


def _read_parts(vote: Operation, step: TraceStep) -> tuple[tuple[Fraction, Any], ...]:
    """Return a delegate's vote, which counted in `step`, as the `parts` of a `SeatAnswer`."""
    if step.is_tally:
        return ((Fraction(1), step.find_list(vote)),)
    return ((Fraction(1), vote.body.get("choice")),) if vote.kind == "ballot.cast" else ()


def _read_counted_vote(envelope: bytes, step: TraceStep) -> Operation | Refusal:
    """Decode the signed operation with which a member voted in a ballot or supported a motion.

    Return a refusal if it is invalid, or did not count in the verified decision `step`.
    """
    try:
        vote = decode_envelope(envelope).operation
    except Malformed as error:
        return Refusal(error.rule, error.message)
    # A dishonest teller could list a vote that was cast in another ballot.
    ballot = None if step.decided is None else step.decided.ballot
    is_counted = vote.id in step.voices and vote.body.get("ballot") == ballot
    if step.is_tally and vote.kind != "motion.assent":
        is_counted = is_counted and step.find_list(vote) is not None
    if not is_counted or vote.kind not in _VOTE_KINDS or not vote.signed():
        return Refusal("trace-voice", "the vote at the end of the trace was not counted.")
    return vote
