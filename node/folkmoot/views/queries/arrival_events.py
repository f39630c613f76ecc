"""Derive the events `operation`, `ballot` and `epoch` from a council's log, so that a client can resume at
any of them.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.cursors import Place, format_cursor, is_in_log
from folkmoot.views.messages.effects import build_effects
from folkmoot.views.messages.operations import describe_operation
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballots import build_ballot_line
from folkmoot.views.queries.ballots.withdrawals import find_shown_refusal
from folkmoot.views.schemas import Answer, EpochEvent, OperationEvent
from folkmoot.views.schemas.ballots import BallotEvent
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Operation

_STEPS: Final = {"operation": 1, "ballot": 2, "epoch": 3}
"""The number of each event among those of one operation. Stored cursors contain it."""


class ArrivalReader:
    """Reads the events of one council, in the order in which its operations arrived.

    cursor: the cursor after the last event that was read.
    """

    def __init__(self, service: CouncilService, council: Council, place: Place) -> None:
        self.council = council
        self.cursor = format_cursor(council, place)
        self._service = service
        self._position = place.operations - bool(place.step)
        self._step = place.step
        is_at_end = self._position == len(council.dag.ids)
        self._epoch = council.head.number if is_at_end else max(council.dag.epoch[: self._position], default=0)

    def read_events(self) -> Iterator[tuple[str, Answer]]:
        """Yield the name and data of each new event. Stop early if the council is loaded from the disk again."""
        council = self.council
        while self._position < len(council.dag.ids) and self._service.councils.get(council.id) is council:
            self._service.disk.check()  # After a failure, the log in memory may have operations that were not saved.
            events = [event for event in self._build_events(self._position) if _STEPS[event[0]] > self._step]
            self._epoch = max(self._epoch, council.dag.epoch[self._position])
            self._position = self._position + 1
            self._step = 0
            for event in events:
                step = 0 if event is events[-1] else _STEPS[event[0]]
                self.cursor = format_cursor(council, Place(self._position, step))
                yield event

    def _build_events(self, position: int) -> Iterator[tuple[str, Answer]]:
        service = self._service
        council = self.council
        id = council.dag.ids[position]
        id_text = format_operation_id(council.id)
        envelope = service.find_envelope(council.id, id) if is_in_log(council, position) else None
        if envelope is not None:
            kind = envelope.operation.kind
            refusal = find_shown_refusal(council, id)
            words = kind
            ballot_event = None
            reason = None if refusal is None else refusal.message
            # A client that resumes would meet the same fault each time, and never get past this operation.
            with service.faults.isolate("arrivals", "the description of an event"):
                words = describe_operation(service, council, id, kind)
                ballot_event = _build_ballot_event(service, council, envelope.operation) if refusal is None else None
            yield (
                "operation",
                OperationEvent(
                    council=id_text, operation=format_operation_id(id), kind=kind, words=words, without_effect=reason
                ),
            )
            if ballot_event is not None:
                yield "ballot", ballot_event
        # The first operation of each epoch is the one that brought it, since all others build on such an operation.
        if (number := council.dag.epoch[position]) > self._epoch:
            link = council.branch.links[number]
            effects = build_effects(service, council, PeopleNames(service, council), link.effects)
            yield "epoch", EpochEvent(council=id_text, number=number, digest=link.digest.hex(), effects=effects)


def _build_ballot_event(service: CouncilService, council: Council, operation: Operation) -> BallotEvent | None:
    """Return an extra event if an operation with an effect has opened a ballot or certified its result, else None."""
    id = operation.id
    kind = operation.kind
    ballots = council.ballot_box.ballots
    names = PeopleNames(service, council)
    if kind in ("ballot.open", "assembly.open") and id in ballots:
        line = build_ballot_line(service, council, names, ballots[id])
        text = f"{line.opener.name} opened the vote '{line.title or 'without a title'}'"
        return BallotEvent(council=format_operation_id(council.id), what="opened", words=text, ballot=line)
    ballot = ballots.get(operation.body["ballot"]) if kind == "teller.certify" else None
    # Several tellers may send the same certificate. Only the first one is reported.
    if ballot is not None and next(iter(ballot.certificates), None) == id:
        line = build_ballot_line(service, council, names, ballot)
        text = f"the vote '{line.title or 'without a title'}': {line.words}"
        return BallotEvent(council=format_operation_id(council.id), what="result", words=text, ballot=line)
    return None
