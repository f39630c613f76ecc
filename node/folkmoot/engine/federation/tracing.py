"""Trace a decision down through the logs on this node, to one person's vote.

Each council's part of the trace is built from its log. This node may not have the logs of councils further up. Their
parts come from the traces that `folkmoot.engine.federation.decision_delivery` has written into the logs of their member
councils.
"""

from collections.abc import Iterator, Sequence, Set
from dataclasses import dataclass, replace
from typing import NamedTuple

from msgspec import structs

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.trace_legs import LoadEnvelope, build_first_leg, build_next_leg, list_tallied
from folkmoot_protocol.council.federation.trace_seats import add_seat_epoch
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.trace import (
    MAX_TRACE,
    TRACE_FORMAT,
    Trace,
    TraceStep,
    VerifiedTrace,
    read_trace,
    verify_leg,
    verify_trace,
)
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from folkmoot_protocol.log.operation import Envelope, decode_envelope

TracePath = tuple[tuple[TraceLeg, ...], TraceStep]
"""The parts of a trace, one for each council from the top down, and the verified content of the last part.

A trace is the chain of decisions that leads from a result down to a person's vote.
"""


class DeliveredTrace(NamedTuple):
    """A valid trace in a council's log.

    ballot: the id of the ballot in the highest council.
    trace: the stored proof, which leads from that ballot down to the council's parent.
    verified: the decisions that the trace proves.
    leg: the proof of how the council voted in its parent, which extends the trace by one step.
    """

    ballot: bytes
    trace: Trace
    verified: VerifiedTrace
    leg: TraceLeg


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


def index_brought(council: Council, only: bytes | None = None) -> dict[bytes, list[bytes]]:
    """Map each ballot or parent that tellers have named in a `trace.bring` to the ids of these operations, sorted.

    Those of members are left out, since a member could bring what a former teller above has signed.

    only: the one ballot or parent to look for.
    """
    index: dict[bytes, list[bytes]] = {}
    for id, subject in sorted(item for item in council.fold.brought.items() if only in (None, item[1])):
        if council.standings.all[council.dag.standing[council.dag.rows[id]]].role == "teller":
            index.setdefault(subject, []).append(id)
    return index


def list_delivered_traces(
    service: CouncilSource, council: Council, only: bytes | None = None
) -> Iterator[DeliveredTrace]:
    """Yield the valid traces of higher councils' decisions that a council's tellers have written into its log.

    only: the id of a ballot, to verify just its traces.
    """
    for operations in index_brought(council, only).values():
        for id in operations:
            if (delivered := read_delivered_trace(service, council, id)) is not None:
                yield delivered


def read_delivered_trace(service: CouncilSource, council: Council, operation: bytes) -> DeliveredTrace | None:
    """Verify the trace in a `trace.bring`. None if it is invalid, is about another ballot,
    or did not count `council`.
    """
    load = build_operation_loader(service, council)
    try:
        trace = read_trace(load(operation).get_content("trace"))
    except Malformed:
        return None  # Nodes do not check a trace when it arrives.
    verified = verify_trace(trace)
    if isinstance(verified, Refusal):
        return None
    top = verified.steps[0].decided
    if top is None or top.ballot != council.fold.brought[operation]:
        return None
    step = verified.steps[-1]
    leg = build_next_leg(council, load, step, _list_known_operations(service, step, trace.own))
    return DeliveredTrace(top.ballot, trace, verified, leg) if isinstance(leg, TraceLeg) else None


def find_parent_decision(service: CouncilSource, ballot: bytes) -> DeliveredTrace | None:
    """Return the longest valid trace of a ballot above that was delivered to one of this node's councils, or None."""
    councils = (council for _, council in sorted(service.councils.items()))
    delivered = (one for council in councils for one in list_delivered_traces(service, council, ballot))
    return max(delivered, key=lambda one: len(one.verified.steps), default=None)


def list_trace_paths(service: CouncilSource, council: Council, ballot: bytes) -> Iterator[TracePath]:
    """Yield each chain of decisions (trace) that leads from a ballot's result down to the decision of `council`.

    Each item is `(legs, step)`. `legs` has one proof for each council, from the one that held the ballot down to
    `council`. `step` is the verified decision of `council`, from which the trace can be continued.

    ballot: the id of a ballot of `council` itself, or of a council above it.
    """
    own_ballot = council.ballot_box.ballots.get(ballot)
    first = (
        None if own_ballot is None else build_first_leg(council, build_operation_loader(service, council), own_ballot)
    )
    if isinstance(first, TraceLeg):
        step = verify_leg(None, first)
        assert isinstance(step, TraceStep), step
        yield (first,), step
    for _, trace, verified, leg in list_delivered_traces(service, council, ballot):
        if isinstance(step := verify_leg(verified.steps[-1], leg), TraceStep):
            yield (*trace.legs, leg), step


def list_counted_operations(service: CouncilSource, council: Council, step: TraceStep) -> list[Envelope]:
    """Return the votes, or signatures under a motion, that counted in one decision of a council.

    Votes of member councils are left out, as are operations that are not on this node.

    step: the verified decision, with the ids of these operations.
    """
    envelopes = (service.find_envelope(council.id, id) for id in sorted(step.voices))
    return [envelope for envelope in envelopes if envelope is not None]


def bind_delegate_votes(service: CouncilSource, legs: Sequence[TraceLeg]) -> list[TraceLeg]:
    """Return the legs of a trace with the epochs that show for which councils the delegates' votes were counted.

    Such an epoch is the parent's, so it is left out if the parent's log is not on this node.
    Invalid legs stay as they are.
    """
    bound = list(legs)
    if not any(leg.spoken for leg in legs):
        return bound
    verified = verify_trace(Trace(1, TRACE_FORMAT, list(legs), None))
    if isinstance(verified, Refusal):
        return bound
    for index, (step, below) in enumerate(zip(verified.steps, legs[1:], strict=False)):
        parent = service.councils.get(step.line.council)
        if parent is not None and below.spoken is not None:
            load = build_operation_loader(service, parent)
            bound[index] = add_seat_epoch(parent, load, legs[index], step, below.spoken)
    return bound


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


def _trace_to_person(
    service: CouncilSource, legs: Sequence[TraceLeg], person: bytes | None, included_vote: bytes | None = None
) -> Trace:
    verified = verify_trace(Trace(1, TRACE_FORMAT, list(legs), None))
    assert isinstance(verified, VerifiedTrace), verified
    start = _add_tallied_ids(service, tuple(legs), verified.steps)
    best = max(_list_ends(service, *start, person, included_vote), key=lambda end: end.worth)
    if best.own is None:  # The id of an answer can be guessed, so these only leave the council with a member's own.
        best = replace(best, legs=(*best.legs[:-1], structs.replace(best.legs[-1], counted=None)))
    bound = Trace(1, TRACE_FORMAT, bind_delegate_votes(service, best.legs), best.own)
    return bound if len(bound.encode()) <= MAX_TRACE else Trace(1, TRACE_FORMAT, list(best.legs), best.own)


def _add_tallied_ids(
    service: CouncilSource, legs: tuple[TraceLeg, ...], steps: tuple[TraceStep, ...]
) -> tuple[tuple[TraceLeg, ...], tuple[TraceStep, ...]]:
    """Return a trace that ends with a tally with the ids in that, if this node has the council's log."""
    step = steps[-1]
    council = service.councils.get(step.line.council)
    if council is None or step.word is None or not step.is_tally or legs[-1].counted is not None:
        return legs, steps
    leg = structs.replace(legs[-1], counted=list_tallied(council, step.last_number, step.word.decided))
    listed = verify_leg(steps[-2], leg)
    assert isinstance(listed, TraceStep), listed
    return (*legs[:-1], leg), (*steps[:-1], listed)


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
    memberships = set() if council is None or person is None else _list_memberships(council, person)
    own_vote = None if council is None or not memberships else _find_own_operation(service, council, step, memberships)
    yield _TraceEnd(legs, own_vote, bool(memberships))
    if own_vote is not None:
        return
    visited = {earlier.line.council for earlier in steps}
    votes = _list_known_operations(service, step, included_vote)
    for id, child in sorted(service.councils.items()):
        if id in visited:
            continue
        heard = votes if council is None else _select_votes_of(council, id, votes)
        leg = build_next_leg(child, build_operation_loader(service, child), step, heard)
        if isinstance(leg, TraceLeg) and isinstance(below := verify_leg(step, leg), TraceStep):
            yield from _list_ends(service, (*legs, leg), (*steps, below), person, None)


def _select_votes_of(parent: Council, child: bytes, votes: Sequence[Envelope]) -> list[Envelope]:
    """Return the votes, except those that the parent's log has for another member than the council `child`.

    A delegate can get mandates for one device from several councils.
    """
    voters = {None, *parent.branch.seats_of(child)}
    return [vote for vote in votes if parent.membership_of(vote.operation.id) in voters]


def _list_memberships(council: Council, person: bytes) -> set[Membership]:
    """Return every membership that a person's key has had in a council. She gets a new one when she comes back."""
    rolls = (link.members for link in council.branch.links)
    return {membership for roll in rolls for membership, member in roll.items() if member.person == person}


def _find_own_operation(
    service: CouncilSource, council: Council, step: TraceStep, memberships: Set[Membership]
) -> bytes | None:
    """Return the encoded envelope of the member's vote or assent that counted in a decision, or None.

    step: the verified decision of this council.
    """
    for id in sorted(step.voices):
        if id in council and council.membership_of(id) in memberships:
            envelope = build_operation_loader(service, council)(id)
            if envelope.operation.kind != "proxy.cast":  # That is someone else's vote.
                return envelope.bare().encode()
    return None
