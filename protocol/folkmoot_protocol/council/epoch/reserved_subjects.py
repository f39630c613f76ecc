"""Enforce that only a general assembly can change a text or an office that one has decided on, or is about to."""

from dataclasses import replace
from typing import Literal

from .. import lapse_reasons
from ..operations.kinds import Adopt, Office
from .record import EpochState, LapsedEffect
from .state import DecidedEffect

__all__ = ["is_text_reserved", "list_holding_calls", "reserve_for_assemblies"]


def list_holding_calls(state: EpochState, proposal: bytes) -> list[bytes]:
    """Return the ids of the calls whose agenda holds a proposal, so that only an assembly can adopt it for now."""
    if state.charter.assembly is None or not state.charter.behaviour.assemblies_convened:
        return []
    return sorted(call for call, hold in state.holds.items() if hold.held and proposal in hold.proposals)


def is_text_reserved(state: EpochState, proposal: bytes) -> bool:
    """Return whether only an assembly can adopt a proposal, because one has adopted or rejected a version of it."""
    return proposal in state.reserved and state.charter.assembly is not None


def reserve_for_assemblies(
    state: EpochState, effect: DecidedEffect, by: Literal["assembly", "ballot", "motion"], opened: int | None = None
) -> EpochState:
    """Update `state.reserved`, the texts and offices that only an assembly can change, after a decision.

    Returns the new state. An assembly's decision on a text or an office reserves it.

    Raises `LapsedEffect` if a ballot or motion decided something that only an assembly can.

    effect: the change that was decided.
    by: how it was decided.
    opened: for a ballot, the number of the epoch on which it was opened. Holds that began later do not apply to it.
    """
    if not isinstance(effect, Adopt | Office):
        return state
    subject = effect.proposal if isinstance(effect, Adopt) else effect.office
    if by == "assembly":
        return replace(state, reserved=state.reserved | {subject})
    calls = list_holding_calls(state, effect.proposal) if isinstance(effect, Adopt) else []
    if any(opened is None or opened >= (state.holds[call].epoch or 0) for call in calls):
        raise LapsedEffect(lapse_reasons.RESERVED_FOR_ASSEMBLY)
    if subject not in state.reserved:
        return state
    is_protected = isinstance(effect, Adopt) or (by == "ballot" and bool(state.offices.get(effect.office)))
    if is_protected and state.charter.assembly is not None:
        raise LapsedEffect(lapse_reasons.RESERVED_FOR_ASSEMBLY)
    return replace(state, reserved=state.reserved - {subject})
