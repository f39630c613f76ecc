"""Trace a decision down through the logs on this node, to one person's vote.

Each council's part of the trace is built from its log. This node may not have the logs of councils further up. Their
parts come from the traces that `node.engine.federation.decision_delivery` has written into the logs of their member
councils.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from node.engine.councils.visitor_view import CouncilSource
from node.errors import Refused
from protocol.council.council import Council
from protocol.council.federation.trace_legs import LoadEnvelope, build_first_leg, build_next_leg
from protocol.council.voting.ballot import Ballot
from protocol.errors import Malformed, Refusal
from protocol.ids import Membership
from protocol.light_client.trace import (
    TRACE_FORMAT,
    Trace,
    TraceStep,
    VerifiedTrace,
    read_trace,
    verify_leg,
    verify_trace,
)
from protocol.light_client.trace_leg import TraceLeg
from protocol.log.operation import Envelope, decode_envelope

TracePath = tuple[tuple[TraceLeg, ...], TraceStep]
"""The parts of a trace, one for each council from the top down, and the verified content of the last part.

A trace is the chain of decisions that leads from a result down to a person's vote.
"""


@dataclass(frozen=True, slots=True)
class _TraceEnd:
    """One way to trace a decision down through the councils whose logs are on this node, towards a person's vote.

    legs: the parts of the trace, one for each council.
    own: the envelope of the person's own vote or signature under a motion, or None if the trace does not reach it.
    member: whether the person is a member of the last council.
    """

    legs: tuple[TraceLeg, ...]
    own: bytes | None
    member: bool

    @property
    def worth(self) -> tuple[bool, bool, int]:
        """A sort key that is greater the closer this chain of decisions (trace) gets to the person's own vote."""
        return self.own is not None, self.member, len(self.legs)


def trace_decision(service: CouncilSource, council: Council, ballot: Ballot, person: bytes | None) -> Trace:
    """Trace a ballot's result down to a person's own vote, or as far as the logs on this node go.

    Raises `Refused` if the ballot has no certified result.

    person: the person's key, or None for no one in particular.
    """
    leg = build_first_leg(council, build_operation_loader(service, council), ballot)
    if isinstance(leg, Refusal):
        raise Refused(leg.rule, f"There is nothing to trace yet: {leg.message}")
    return _trace_to_person(service, [leg], person)


def extend_trace(service: CouncilSource, trace: Trace, person: bytes | None) -> Trace:
    """Continue a trace downwards, through the member councils whose logs are on this node, towards a person's vote.

    A trace proves how a ballot's result followed from the decisions of member councils. Raises `Refused` if it is not
    valid.

    person: the key of the person whose vote it should reach, or None.
    """
    verified = verify_trace(trace)
    if isinstance(verified, Refusal):
        raise Refused(verified.rule, f"This trace is not valid, so it proves nothing: {verified.message}")
    longer = _trace_to_person(service, trace.legs, person, trace.own)
    return longer if trace.own is None or len(longer.legs) > len(trace.legs) else trace


def list_delivered_traces(
    service: CouncilSource, council: Council
) -> Iterator[tuple[bytes, Trace, VerifiedTrace, TraceLeg]]:
    """Yield the valid proofs (traces) of higher councils' decisions that are stored in a council's log.

    Each item is `(ballot, trace, verified, leg)`:

    ballot: the id of the ballot in the highest council.
    trace: the stored proof, which leads from that ballot down to the parent of `council`.
    verified: the decisions that the trace proves.
    leg: the proof of how `council` voted in its parent, which extends the trace by one step.
    """
    for id, ballot in sorted(council.fold.brought.items()):
        try:
            trace = read_trace(build_operation_loader(service, council)(id).get_content("trace"))
        except Malformed:
            continue  # Any member can write a trace, so it may be invalid.
        verified = verify_trace(trace)
        top = verified.steps[0].decided if isinstance(verified, VerifiedTrace) else None
        if isinstance(verified, VerifiedTrace) and top is not None and top.ballot == ballot:
            step = verified.steps[-1]
            leg = build_next_leg(
                council,
                build_operation_loader(service, council),
                step,
                _list_known_operations(service, step, trace.own),
            )
            if isinstance(leg, TraceLeg):
                yield ballot, trace, verified, leg


def list_parent_decisions(service: CouncilSource) -> dict[bytes, tuple[Trace, VerifiedTrace]]:
    """Return the decisions of parent councils that were delivered to this node's councils.

    They are given as ballot -> (the longest trace, what it proves). A trace is the chain of decisions that leads from a
    result down to a person's vote.
    """
    decisions: dict[bytes, tuple[Trace, VerifiedTrace]] = {}
    for _, council in sorted(service.councils.items()):
        for ballot, trace, verified, _ in list_delivered_traces(service, council):
            if ballot not in decisions or len(decisions[ballot][1].steps) < len(verified.steps):
                decisions[ballot] = trace, verified
    return decisions


def list_trace_paths(service: CouncilSource, council: Council, ballot: bytes) -> Iterator[TracePath]:
    """Yield each chain of decisions (trace) that leads from a ballot's result down to the decision of `council`.

    Each item is `(legs, step)`. `legs` has one proof for each council, from the one that held the ballot down to
    `council`. `step` is the verified decision of `council`, from which the trace can be continued.

    ballot: the id of a ballot of `council` itself, or of a council above it.
    """
    own_ballot = council.box.ballots.get(ballot)
    first = (
        None if own_ballot is None else build_first_leg(council, build_operation_loader(service, council), own_ballot)
    )
    if isinstance(first, TraceLeg):
        yield (first,), _follow_leg(None, first)
    for top, trace, verified, leg in list_delivered_traces(service, council):
        if top == ballot:
            yield (*trace.legs, leg), _follow_leg(verified.steps[-1], leg)


def list_counted_operations(service: CouncilSource, council: Council, step: TraceStep) -> list[Envelope]:
    """Return the votes, or signatures under a motion, that counted in one decision of a council.

    Votes of member councils are left out, as are operations that are not on this node.

    step: the verified decision, with the ids of these operations.
    """
    envelopes = (service.find_envelope(council.id, id) for id in sorted(step.voices))
    return [envelope for envelope in envelopes if envelope is not None]


def build_operation_loader(service: CouncilSource, council: Council) -> LoadEnvelope:
    """Return a function that returns a council's operation, given its id. The operation has to be on this node."""

    def load(id: bytes) -> Envelope:
        envelope = service.find_envelope(council.id, id)
        assert envelope is not None, "what a decision rests on is kept"
        return envelope

    return load


def _list_known_operations(service: CouncilSource, step: TraceStep, included_vote: bytes | None) -> list[Envelope]:
    """Return the envelopes of the votes that counted in a council's decision and are on this node.

    step: the part of a trace (the chain of decisions down to a person's vote) that describes the decision.
    included_vote: the envelope of a vote that came with the trace, or None.
    """
    council = service.councils.get(step.line.council)
    known = [] if council is None else list_counted_operations(service, council, step)
    included = [] if included_vote is None else [decode_envelope(included_vote)]
    return [*known, *(envelope for envelope in included if envelope.operation.id in step.voices)]


def _follow_leg(above: TraceStep | None, leg: TraceLeg) -> TraceStep:
    step = verify_leg(above, leg)
    assert isinstance(step, TraceStep), step
    return step


def _trace_to_person(
    service: CouncilSource, legs: Sequence[TraceLeg], person: bytes | None, included_vote: bytes | None = None
) -> Trace:
    verified = verify_trace(Trace(1, TRACE_FORMAT, list(legs), None))
    assert isinstance(verified, VerifiedTrace), verified
    best = max(_list_ends(service, tuple(legs), verified.steps, person, included_vote), key=lambda end: end.worth)
    return Trace(1, TRACE_FORMAT, list(best.legs), best.own)


def _list_ends(
    service: CouncilSource,
    legs: tuple[TraceLeg, ...],
    steps: tuple[TraceStep, ...],
    person: bytes | None,
    included_vote: bytes | None,
) -> Iterator[_TraceEnd]:
    """Yield a partial trace, and then each longer one that the logs of member councils on this node allow.

    A trace is the chain of decisions from a ballot's result down towards one person's vote.

    legs: the trace so far, with one proof for each council from the top down.
    steps: the verified decision of each of these councils.
    person: the key of the person whose vote the trace should reach.
    included_vote: the envelope of a vote that came with the trace, or None.
    """
    step = steps[-1]
    council = service.councils.get(step.line.council)
    member = None if council is None or person is None else _find_membership(council, person)
    own_vote = None if council is None or member is None else _find_own_operation(service, council, step, member)
    yield _TraceEnd(legs, own_vote, member is not None)
    if own_vote is not None:
        return
    visited = {earlier.line.council for earlier in steps}
    votes = _list_known_operations(service, step, included_vote)
    for id, child in sorted(service.councils.items()):
        leg = None if id in visited else build_next_leg(child, build_operation_loader(service, child), step, votes)
        if isinstance(leg, TraceLeg):
            yield from _list_ends(service, (*legs, leg), (*steps, _follow_leg(step, leg)), person, None)


def _find_membership(council: Council, person: bytes) -> Membership | None:
    """Return a person's current or latest membership in a council, or None if they never had one."""
    for link in reversed(council.branch.links):
        for membership, member in link.members.items():
            if member.person == person:
                return membership
    return None


def _find_own_operation(service: CouncilSource, council: Council, step: TraceStep, member: Membership) -> bytes | None:
    """Return the encoded envelope of the member's vote or assent that counted in a decision, or None.

    step: the verified decision of this council.
    """
    for id in sorted(step.voices):
        if id in council and council.membership_of(id) == member:
            envelope = build_operation_loader(service, council)(id)
            if envelope.operation.kind != "proxy.cast":  # That is someone else's vote.
                return envelope.bare().encode()
    return None
