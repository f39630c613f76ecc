"""End members' absences automatically on the day that they chose.

A member who goes away signs a `member.return` operation in advance. This node keeps it, and submits it on that day.
"""

import logging
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Rejected
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.dag import NOT_ABSORBED
from folkmoot_protocol.log.operation import Operation, decode_envelope

log = logging.getLogger("folkmoot.returning")

_FACT_NAME: Final = "returning"
_MAX_RETURN_BYTES: Final = 4096  # A return has no fields or attachments. This leaves room for all its deps.
_CHECK_INTERVAL: Final = 60.0  # In seconds. Returns are scheduled by the day, so this is precise enough.


class ScheduledReturn(NamedTuple):
    """A signed `member.return`, which ends its author's absence, and the time at which to submit it.

    at: in ms since 1970.
    """

    at: int
    envelope: bytes

    @property
    def operation(self) -> Operation:
        """The `member.return` operation that a member signed in advance, decoded from `envelope`."""
        return decode_envelope(self.envelope).operation


def list_scheduled_returns(service: CouncilSource) -> list[ScheduledReturn]:
    """Return the signed `member.return` operations that this node will submit to end its members' absences."""
    raw = service.load_fact(_FACT_NAME)
    # Earlier programs saved a third value.
    return [] if raw is None else [ScheduledReturn(*fields[:2]) for fields in decode(raw, len(raw))]


def find_return_time(service: CouncilSource, council: Council, membership: Membership) -> int | None:
    """Return when this node will end a member's absence, in ms since 1970, or None if that is not planned.

    A scheduled return is ignored if the device that signed it has been revoked.
    """
    member = council.head.members.get(membership)
    devices = () if member is None else member.devices
    returns = [
        item
        for item in list_scheduled_returns(service)
        if item.operation.council == council.id and item.operation.author in devices
    ]
    return min((item.at for item in returns), default=None)


def schedule_return(service: CouncilService, at: int, envelope: bytes) -> None:
    """Save a signed `member.return`, which ends a member's absence, to submit it at the time `at` (ms since 1970).

    The operation is dropped if the member comes back earlier. It replaces any that the same device has scheduled in the
    same council. Raises `Malformed` if it is larger than a return needs to be.
    """
    if len(envelope) > _MAX_RETURN_BYTES:
        raise Malformed("size", f"the return has {len(envelope)} bytes, more than the {_MAX_RETURN_BYTES} allowed.")
    new = ScheduledReturn(at, envelope)
    operation = new.operation
    others = [
        item
        for item in list_scheduled_returns(service)
        if (item.operation.author, item.operation.council) != (operation.author, operation.council)
    ]
    _save_returns(service, [*others, new])


def _save_returns(service: CouncilService, returns: Sequence[ScheduledReturn]) -> None:
    service.save_fact(_FACT_NAME, encode([list(item) for item in returns]) if returns else None)


class ReturnScheduler:
    """Ends members' absences on the day that they chose, by submitting the operation that each signed in advance.

    clock: returns the time in ms since 1970.
    doubt: returns why the clock may be wrong, or None if it seems right. Nothing is submitted while it may be wrong.
    """

    def __init__(
        self, service: CouncilService, clock: Callable[[], int], doubt: Callable[[], str | None] = lambda: None
    ) -> None:
        self._service = service
        self._clock = clock
        self._doubt = doubt

    async def run(self) -> None:
        """Submit the operation that ends a member's absence whenever one is due, until cancelled."""
        while True:
            # Sleep first, so that a sync can report a member who came back while this node was off.
            await trio.sleep(_CHECK_INTERVAL)
            await self.submit_due()

    async def submit_due(self) -> None:
        """Submit the scheduled `member.return` operations that are due, which ends their authors' absences.

        The operation of a member who has come back early is deleted, even if the member has gone away again since: it
        only ends the absence for which it was signed.
        """
        scheduled = list_scheduled_returns(self._service)
        remaining = []
        for item in scheduled:
            is_absent = self._is_still_absent(item.operation)
            if is_absent is False:
                continue
            if is_absent and item.at <= self._clock() and self._doubt() is None:
                for outcome in await self._service.submit([item.envelope]):
                    if isinstance(outcome, Rejected):
                        log.warning("The return of a member was refused: %s", outcome.refusal)
            else:
                remaining.append(item)
        if remaining != scheduled:
            # Returns may have been scheduled during the submissions above.
            added = [item for item in list_scheduled_returns(self._service) if item not in scheduled]
            _save_returns(self._service, [*remaining, *added])

    def _is_still_absent(self, operation: Operation) -> bool | None:
        """Return whether the absence that a scheduled `member.return` is meant to end is still going on.

        Returns None if that absence has not begun, as far as this node knows.
        """
        council = self._service.councils.get(operation.council)
        absence_id = operation.deps[0]
        row = None if council is None else council.dag.rows.get(absence_id)
        if council is None or row is None:
            return None
        membership = council.membership_of(absence_id)
        member = None if membership is None else council.head.members.get(membership)
        is_absent = member is not None and member.absent
        epoch = council.dag.absorbed[row]
        if epoch == NOT_ABSORBED or any(act.id == absence_id for act in council.head.acts):
            # No epoch records the absence if the member was already away, or while the council is forming.
            return is_absent or None
        effects = [effect for link in council.branch.links[epoch + 1 :] for effect in link.effects]
        has_returned = any(effect["kind"] == "return" and effect["membership"] == membership for effect in effects)
        return is_absent and not has_returned
