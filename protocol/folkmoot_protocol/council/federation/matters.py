"""Matters: the subjects on which a council lets a parent council decide for it (`HandUp`).

A parent's text about a matter only binds the councils that have delegated that matter.
"""

from dataclasses import replace
from typing import Final

from .. import lapse_reasons
from ..epoch.record import EpochState, LapsedEffect
from ..epoch_entry import EpochEntry
from ..operations.seats import HandUp

__all__ = ["MAX_MATTERS", "apply_hand_up", "list_bound_seats"]

MAX_MATTERS: Final = 64
"""The highest number of subjects on which a council can let one parent council decide."""


def apply_hand_up(state: EpochState, number: int, effect: HandUp) -> tuple[EpochState, EpochEntry]:
    """Delegate a subject (matter) to a parent council, which then decides on it, or take it back.

    Return the new state, and the change's entry for the signed record of epoch `number`. Taking back a subject that was
    not delegated is allowed, so that there is a signed record of it.
    """
    if effect.parent not in state.parents:
        raise LapsedEffect(lapse_reasons.NOT_A_PARENT)
    key = (effect.parent, effect.matter)
    record: EpochEntry = {"kind": "hand-up", "parent": effect.parent, "matter": effect.matter, "handed": effect.handed}
    if not effect.handed:
        return replace(state, matters=state.matters - {key}), record
    if key in state.matters:
        raise LapsedEffect(lapse_reasons.MATTER_HANDED_UP)
    if sum(1 for parent, _ in state.matters if parent == effect.parent) == MAX_MATTERS:
        raise LapsedEffect(lapse_reasons.TOO_MANY_MATTERS)
    return replace(state, matters=state.matters | {key}), record


def list_bound_seats(state: EpochState, matter: str) -> frozenset[bytes]:
    """Return the seats of the councils that have delegated a subject (`matter`) to this one.

    A text about that subject binds only these councils. An empty `matter` stands for all seats.
    """
    key = (state.council, matter)
    return frozenset(seat for seat, link in state.seats.items() if not matter or key in link.matters)
