"""Check and submit the operations that members' own programs hand in.

An operation is refused if its program's key may not sign that kind, or if it names a date too far in the future for
calendars. Such dates are still accepted from other nodes.
"""

from collections.abc import Sequence
from functools import cache
from typing import get_args, get_type_hints

from node.calendar_time import LAST_CALENDAR_TIME
from node.councils.council_service import CouncilService
from node.councils.program_limits import find_program_limit
from node.councils.submission_result import Outcome, Rejected
from protocol.council.operations.base import Time
from protocol.council.operations.kinds import OPERATION_KINDS
from protocol.errors import Refusal
from protocol.log.operation import Operation, decode_envelope


async def submit_signed(service: CouncilService, envelope: bytes) -> Outcome:
    """Check and submit an encoded operation that a local member or their program has signed, and return the outcome.

    Raises `Malformed` if `envelope` cannot be decoded.
    """
    operation = decode_envelope(envelope).operation
    if _has_impossible_time(operation) and service.find_envelope(operation.council, operation.id) is None:
        return Rejected(operation.id, Refusal("calendar", "That date is too far in the future. Choose an earlier one."))
    allowed = find_program_limit(service, operation.author)
    if allowed is not None and operation.kind not in allowed:
        return _reject_beyond_limit(operation, allowed)
    outcome = (await service.submit([envelope]))[0]
    council = service.councils.get(operation.council)
    program = None if council is None else council.head.programs.get(operation.author)
    if isinstance(outcome, Rejected) and program is not None and operation.kind not in program.kinds:
        return _reject_beyond_limit(operation, program.kinds)
    return outcome


def _reject_beyond_limit(operation: Operation, allowed: Sequence[str]) -> Rejected:
    message = f"This program's key can only be used for: {', '.join(allowed)}."
    return Rejected(operation.id, Refusal("program-limit", message))


def _has_impossible_time(operation: Operation) -> bool:
    times = (operation.body.get(name) for name in _list_time_fields(operation.kind))
    return any(isinstance(time, int) and time > LAST_CALENDAR_TIME for time in times)


@cache
def _list_time_fields(kind: str) -> tuple[str, ...]:
    if kind not in OPERATION_KINDS:
        return ()
    hints = get_type_hints(OPERATION_KINDS[kind], include_extras=True)
    return tuple(name for name, hint in hints.items() if Time in (hint, *get_args(hint)))
