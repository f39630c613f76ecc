"""Overtime: for how long a sole teller can take votes after a deadline, and what its close shows of that."""

from typing import Final

from ..charter import Charter

__all__ = ["ROOM_OVERTIME", "compute_late_end", "compute_overtime"]

ROOM_OVERTIME: Final = 900_000
"""The longest overtime of a vote at an assembly, ms."""
_PROMPT_CLOSE: Final = 2_000
"""How long after the deadline a close still counts as punctual, ms."""


def compute_overtime(charter: Charter, *, at_assembly: bool, is_lot: bool = False) -> int:
    """Return for how long after each of its deadlines a ballot can take votes, ms. Zero if it has no overtime."""
    durations = charter.durations
    if is_lot or charter.profile().n > 1 or not durations.extensions:
        return 0
    return ROOM_OVERTIME if at_assembly else 1000 * durations.extensions * durations.extension


def compute_late_end(deadline: int, closed_at: int, overtime: int) -> int | None:
    """Return until when a ballot may have taken votes, or None if that is its deadline or earlier. All are in ms.

    This is an upper bound. A close does not say whether its teller took late votes, and tellers of 0.7.0 took none.
    """
    if not overtime or closed_at <= deadline + _PROMPT_CLOSE:
        return None
    return min(closed_at, deadline + overtime)
