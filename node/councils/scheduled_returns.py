"""End members' absences automatically on the day that they chose.

A member who goes away signs a `member.return` operation in advance. This node keeps it, and submits it on that day.
"""

import logging
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

import trio

from node.councils.council_service import CouncilService
from node.councils.submission_result import Rejected
from protocol.codec import decode, encode
from protocol.council.council import Council
from protocol.ids import Membership
from protocol.log.dag import NOT_ABSORBED
from protocol.log.operation import Operation, decode_envelope

log = logging.getLogger("folkmoot.returning")

_FACT_NAME: Final = "returning"
_MAX_BYTES: Final = 1 << 20
_CHECK_INTERVAL: Final = 60.0  # seconds between checks, which is enough for days


class ScheduledReturn(NamedTuple):
    """A signed `member.return`, which ends its author's absence, and the time at which to submit it.

    at: in ms since 1970.
    """

    at: int
    envelope: bytes

    @property
    def operation(self) -> Operation:
        """The `member.return` operation that a member signed in advance to end her absence, decoded from `envelope`."""
        return decode_envelope(self.envelope).operation


def list_scheduled_returns(service: CouncilService) -> list[ScheduledReturn]:
    """Return the signed `member.return` operations that this node will submit to end its members' absences."""
    noted = service.load_fact(_FACT_NAME)
    # Earlier programs saved a third value.
    return [] if noted is None else [ScheduledReturn(*one[:2]) for one in decode(noted, _MAX_BYTES)]


def find_return_time(service: CouncilService, council: Council, who: Membership) -> int | None:
    """Return when this node will end the absence of the member `who`, in ms since 1970, or None if that is not planned.

    A scheduled return is ignored if the device that signed it has been revoked.
    """
    member = council.head.members.get(who)
    devices = () if member is None else member.devices
    said = [
        one
        for one in list_scheduled_returns(service)
        if one.operation.council == council.id and one.operation.author in devices
    ]
    return min((one.at for one in said), default=None)


def schedule_return(service: CouncilService, at: int, envelope: bytes) -> None:
    """Save a signed `member.return`, which ends a member's absence, to submit it at the time `at` (ms since 1970).

    The operation is dropped if the member comes back earlier. It replaces any that the same device has scheduled in the
    same council.
    """
    new = ScheduledReturn(at, envelope)
    said = new.operation
    others = [
        one
        for one in list_scheduled_returns(service)
        if (one.operation.author, one.operation.council) != (said.author, said.council)
    ]
    _save_returns(service, [*others, new])


def _save_returns(service: CouncilService, all_of_them: Sequence[ScheduledReturn]) -> None:
    service.save_fact(_FACT_NAME, encode([list(one) for one in all_of_them]) if all_of_them else None)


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
            # Sleep first: others may know that the member came back while this node was off.
            await trio.sleep(_CHECK_INTERVAL)
            await self.submit_due()

    async def submit_due(self) -> None:
        """Submit the scheduled `member.return` operations that are due, which ends their authors' absences.

        The operation of a member who has come back early is deleted, even if the member has gone away again since: it
        only ends the absence for which it was signed.
        """
        before = list_scheduled_returns(self._service)
        rest = []
        for one in before:
            away = self._is_still_absent(one.operation)
            if away is False:
                continue
            if away and one.at <= self._clock() and self._doubt() is None:
                for outcome in await self._service.submit([one.envelope]):
                    if isinstance(outcome, Rejected):
                        log.warning("The return of a member was refused: %s", outcome.refusal)
            else:
                rest.append(one)
        if rest != before:
            came = [one for one in list_scheduled_returns(self._service) if one not in before]  # added meanwhile
            _save_returns(self._service, [*rest, *came])

    def _is_still_absent(self, operation: Operation) -> bool | None:
        """Return whether the member who signed this scheduled `member.return` is still in the absence that it is meant
        to end.

        Returns None if that absence has not begun, as far as this node knows.
        """
        council = self._service.councils.get(operation.council)
        left = operation.deps[0]
        row = None if council is None else council.dag.rows.get(left)
        if council is None or row is None:
            return None
        membership = council.membership_of(left)
        member = None if membership is None else council.head.members.get(membership)
        away = member is not None and member.absent
        taken = council.dag.absorbed[row]
        if taken == NOT_ABSORBED or any(act.id == left for act in council.head.acts):
            # A member who was away already creates no epoch; in a council that is forming, absences wait.
            return away or None
        effects = [effect for link in council.branch.links[taken + 1 :] for effect in link.effects]
        back = any(effect["kind"] == "return" and effect["membership"] == membership for effect in effects)
        return away and not back
