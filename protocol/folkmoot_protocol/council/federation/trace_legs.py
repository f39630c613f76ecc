"""Build one council's part (leg) of a trace from its log. A trace is a file that proves how a decision at the top
follows from the votes below.

The argument `load` is a function that returns an operation of the council by its id.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from msgspec import structs

from ...codec import encode
from ...errors import Refusal
from ...ids import digest
from ...light_client.trace import TraceStep
from ...light_client.trace_leg import TracedBallot, TraceLeg
from ...log.operation import Envelope
from ...tellers.signatures import pack_signatures
from ..core import CoreCouncil
from ..epoch_entry import EpochEntry
from ..operations.ballots import OpenBallot
from ..operations.kinds import parse_body
from ..voting.ballot import Ballot
from ..voting.decision_record import read_decision

__all__ = ["LoadEnvelope", "build_first_leg", "build_next_leg", "list_tallied"]

LoadEnvelope = Callable[[bytes], Envelope]
"""A function that returns an operation of the council's log by its id."""
Found = tuple[int, EpochEntry]
"""The number of an epoch, and one of the effects (changes in the council) that its record describes."""


def build_first_leg(council: CoreCouncil, load: LoadEnvelope, ballot: Ballot) -> TraceLeg | Refusal:
    """Return the first part of a trace (the proof of how a decision follows from votes): a ballot's result.

    Returns a refusal if the tellers have not signed a result yet.

    load: returns an operation of the council by its id.
    """
    if not ballot.certified:
        return Refusal("trace-certified", "the vote has no certified result yet, so there is no decision to trace.")
    return _build_leg(council, load, set(), set(), ballot=ballot)


def build_next_leg(
    council: CoreCouncil, load: LoadEnvelope, above: TraceStep, heard: Iterable[Envelope] = ()
) -> TraceLeg | Refusal:
    """Return a member council's part of a trace, a file that proves how a decision follows from votes.

    The part proves how `council` decided to vote in its parent council, or that its delegate had the right to vote
    there. Return a refusal if the council did not contribute to the parent's decision.

    load: returns an operation of the council by its id.
    above: the verified decision of the parent council.
    heard: the votes, or signatures under a motion, that counted in the parent, as far as this node has them.
    """
    instruction = None if above.decided is None and not above.is_tally else _find_instruction(council, above)
    if instruction is not None:
        (number, effect), last = instruction
        leg = _build_effect_leg(council, load, effect, {last}, set(range(number, last)), None)
        return structs.replace(leg, counted=list_tallied(council, last, effect))
    for envelope in heard:
        author = envelope.operation.author
        for number, effect in _list_effects(council, "mandate", above.line.council):
            if effect["kind"] == "mandate" and author in {delegate["device"] for delegate in effect["delegates"]}:
                return _build_effect_leg(council, load, effect, {number}, set(), envelope)
    return Refusal("trace-seat", "this council did not contribute to the decision of its parent council.")


def _find_instruction(council: CoreCouncil, parent_step: TraceStep) -> tuple[Found, int] | None:
    """Return the council's instruction, lead or tally that counted in its parent's ballot, or None if none did.

    It comes with the number of this council's epoch from which the parent read it.

    parent_step: the verified decision of the parent council.
    """
    links = council.branch.links
    numbers = range(len(links)) if parent_step.is_tally else [number for _, number in parent_step.voices.values()]
    for number in numbers:
        if number >= len(links):
            continue
        counted = parent_step.find_counted_entry(council.id, number, links[number].digest)
        if counted is None:
            continue
        kind, ballot = counted
        instructions = [
            (epoch, effect)
            for epoch, effect in _list_effects(council, kind, parent_step.line.council)
            if epoch <= number and effect["ballot"] == ballot
        ]
        # Any council's tellers can sign a result that lists one of our epochs.
        if instructions and instructions[0][1].keys() & {"split", "choice", "parts"}:
            return instructions[0], number
    return None


def list_tallied(council: CoreCouncil, number: int, entry: Mapping[str, Any]) -> list[bytes] | None:
    """List the ids of what is in a tally. None for another entry, or unless the council's epoch `number` has it."""
    links = council.branch.links
    if entry["kind"] != "tally" or number >= len(links):
        return None
    tally = links[number].tallies.get((entry["parent"], entry["ballot"]))
    ids = [] if tally is None else list(tally.counted)
    return ids if digest(encode(ids)) == entry.get("counted") else None


def _list_effects(council: CoreCouncil, kind: str, parent: bytes) -> list[Found]:
    """Return the council's decisions of one kind about a parent, as `(epoch number, effect)`, the latest first.

    kind: the kind of the effects, such as `mandate`.
    parent: the id of the parent council.
    """
    return [
        (link.number, effect)
        for link in reversed(council.branch.links)
        for effect in reversed(link.effects)
        if effect["kind"] == kind and effect["parent"] == parent
    ]


def _build_effect_leg(
    council: CoreCouncil,
    load: LoadEnvelope,
    effect: EpochEntry,
    signed_epochs: set[int],
    unsigned_epochs: set[int],
    delegate_vote: Envelope | None,
) -> TraceLeg:
    """Return the part of a trace that proves one change.

    The council decided the change by a ballot, or by a motion, whose supporters are named in its epoch.

    load: returns an operation of the council by its id.
    effect: the change, such as the appointment of a delegate, as the epoch records it.
    signed_epochs, unsigned_epochs: the numbers of the epochs to include with and without their signatures.
    delegate_vote: the vote of the council's delegate if that counted in the parent council, otherwise None.
    """
    ballots = [
        ballot
        for ballot in council.ballot_box.ballots.values()
        if effect.get("record") in [digest(proof.record) for proof in ballot.certified.values()]
    ]
    return _build_leg(
        council,
        load,
        signed_epochs,
        unsigned_epochs,
        ballot=ballots[0] if ballots else None,
        delegate_vote=delegate_vote,
    )


def _build_leg(
    council: CoreCouncil,
    load: LoadEnvelope,
    signed_epochs: set[int],
    unsigned_epochs: set[int],
    *,
    ballot: Ballot | None,
    delegate_vote: Envelope | None = None,
) -> TraceLeg:
    """Return one council's part of a trace, a file that proves how a decision follows from votes.

    load: returns an operation of the council by its id.
    signed_epochs, unsigned_epochs: the numbers of the council's epochs to include with and without their signatures.
        Epochs that changed the tellers are always included.
    ballot: the ballot by which the council decided, or None for a motion.
    delegate_vote: the vote of the council's delegate, if that counted in the parent council.
    """
    links = council.branch.links
    last = max([*signed_epochs, 0 if ballot is None else ballot.epoch])
    rolls: dict[int, bytes] = {}
    for link in links[: last + 1]:
        for effect in link.effects:
            if effect["kind"] == "tellers":
                signed_epochs = signed_epochs | {link.number}
                if effect.get("by") == "members":
                    members = links[link.number - 1].members
                    rolls[link.number] = encode([member.data() for _, member in sorted(members.items())])
                    signed_epochs = signed_epochs | {link.number - 1} - {0}
    epochs: list[tuple[bytes, bytes, bytes | None]] = []
    for number in sorted(signed_epochs | unsigned_epochs):
        envelope = load(links[number].operation)
        record = envelope.get_content("record")
        signatures = envelope.get_content("signatures")
        epochs.append((record, signatures if number in signed_epochs else b"", rolls.get(number)))
    return TraceLeg(
        load(council.id).bare().encode(),
        epochs,
        None if delegate_vote is None else delegate_vote.bare().encode(),
        None if ballot is None else _build_traced_ballot(ballot, load),
    )


def _build_traced_ballot(ballot: Ballot, load: LoadEnvelope) -> TracedBallot:
    number, certified = max(ballot.certified.items())
    counted = ballot.counted(ballot.instances[number], read_decision(certified.record)["value"])
    opening = load(ballot.id)
    body = parse_body(opening.operation)
    assert isinstance(body, OpenBallot)
    return TracedBallot(
        certified.record,
        pack_signatures(certified.round, list(certified.signatures)),
        [(cast.id, cast.voter, cast.revision) for cast in counted],
        opening.bare(body.title).encode(),
    )
