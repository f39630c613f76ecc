"""Deliver parent councils' decisions, so that each council's log shows the results of the questions it answered.

Members of a council can read the log of its parent, but not of councils further up. A council's teller therefore
writes a trace (the proof of the decision) of each ballot in the parent that counted the council's vote into the
council's own log, and the tellers of its member councils do the same from there. No one has to ask for the trace, and
it is available offline.
"""

import logging
from collections.abc import Iterator
from functools import cached_property
from typing import NamedTuple

import trio

from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.federation import tracing
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.trace_legs import build_next_leg
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, TraceStep
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from folkmoot_protocol.log.operation import MAX_PARTS

log = logging.getLogger("folkmoot.bringing")


class _Trace(NamedTuple):
    """Identifies a trace that is missing in a council's log: the proof of how a council above it decided a ballot.

    council: the council whose log lacks it.
    parent: the council from whose log it is taken.
    subject: the ballot.
    """

    council: bytes
    parent: bytes
    subject: bytes


class DecisionCarrier(TellerTask[_Trace]):
    """A background task that copies proofs of higher councils' decisions (traces) into their member councils' logs.

    It does so for each council in which this node is a teller (counts votes), so that members can verify those results.
    """

    triggers = frozenset({EpochEntered, "teller.certify", "trace.bring"})  # An epoch can make this node a teller.

    @cached_property
    def _sufficient(self) -> set[bytes]:
        """The `trace.bring` operations that were found to make another one by this teller unnecessary."""
        return set()

    def _list_errands(self, council: Council) -> Iterator[_Trace]:
        """Yield the decisions of higher councils whose proofs (traces) are still missing in this council's log.

        This includes those that a former teller did not write before it was replaced, and those whose traces have not
        been checked since the start.
        """
        delivered = {ballot for id, ballot in council.fold.brought.items() if id in self._sufficient}
        for parent_id in sorted(council.head.parents & self._service.councils.keys()):
            parent = self._service.councils[parent_id]
            decided = {ballot.id for ballot in parent.ballot_box.ballots.values() if ballot.certified}
            brought = tracing.index_brought(parent).keys() - parent.head.parents  # These name addresses, not ballots.
            for ballot in sorted((decided | brought) - delivered):
                if (trace := _Trace(council.id, parent_id, ballot)) not in self._attempt_times:
                    yield trace

    async def _run_errand(self, council: Council, errand: _Trace) -> None:
        parent = self._service.councils[errand.parent]
        ballot = errand.subject
        if not self._is_delivered(council, ballot) and await self._submit_trace(council, parent, ballot):
            self._attempt_times[errand] = trio.current_time()

    def _is_delivered(self, council: Council, ballot: bytes) -> bool:
        """Return whether a council's log has a teller's valid trace of a ballot, or any by this teller."""
        load = tracing.build_operation_loader(self._service, council)
        for id in tracing.index_brought(council, ballot).get(ballot, ()):
            # If readers refuse this teller's trace, they would refuse each repetition too.
            is_own = load(id).operation.author == self._key
            if is_own or tracing.read_delivered_trace(self._service, council, id) is not None:
                self._sufficient.add(id)
                return True
        return False

    async def _submit_trace(self, child: Council, parent: Council, ballot: bytes) -> bool:
        """Write the proof (trace) of a parent's ballot into the child council's log, if the child's vote counted there.

        Returns True if trying again would be useless.
        """
        is_awaited = False
        for legs, step in tracing.list_trace_paths(self._service, parent, ballot):
            # Any council can call a commune its parent, but must not get the ids of its members' answers.
            if step.is_tally and not parent.branch.seats_of(child.id):
                continue
            counted = tracing.list_counted_operations(self._service, parent, step)
            next_leg = build_next_leg(child, tracing.build_operation_loader(self._service, child), step, counted)
            if not isinstance(next_leg, TraceLeg):
                is_awaited = is_awaited or _has_counted_vote(parent, child, step)
                continue
            *bound, _ = tracing.bind_delegate_votes(self._service, [*legs, next_leg])
            encoded = Trace(1, TRACE_FORMAT, bound, next_leg.spoken).encode()
            if len(encoded) > MAX_PARTS:  # A trace with a warning is better than none.
                encoded = Trace(1, TRACE_FORMAT, list(legs), next_leg.spoken).encode()
            if len(encoded) > MAX_PARTS:
                log.warning(
                    "The decisions of %s are too long to be delivered to %s.", parent.charter.name, child.charter.name
                )
                continue
            outcome = await self._sign_bring(child, ballot, encoded)
            if not isinstance(outcome, Accepted):
                log.error(
                    "The decisions of %s could not be delivered to its member councils: %s",
                    parent.charter.name,
                    outcome,
                )
            return not isinstance(outcome, Accepted)
        return ballot in parent.ballot_box.ballots and not is_awaited


def _has_counted_vote(parent: Council, child: Council, step: TraceStep) -> bool:
    """Return whether a vote of the child council counted in a ballot of its parent.

    step: the part of a trace (the chain of decisions down to a person's vote) that describes this ballot.
    """
    seats = parent.branch.seats_of(child.id)
    return any(seat in seats for seat, _ in step.voices.values())
