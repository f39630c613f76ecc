"""Committees: how an epoch changes them and records their decisions.

A committee decides only within its remit. Its decisions are recorded, but change neither the members nor the rules of
the council, which can overrule them.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Final

from ...ids import Membership, digest
from .. import lapse_reasons
from ..epoch_entry import EpochEntry
from ..operations.committees import Committee, Dissolve, Form, Overrule, Reform, find_committee_lapse_reason
from .record import EpochState, LapsedEffect

__all__ = ["COMMITTEE_HANDLERS", "apply_committee_decision"]

Step = tuple[EpochState, EpochEntry]


def _filter_members(state: EpochState, members: list[bytes]) -> tuple[Membership, ...]:
    current = tuple(Membership(member) for member in members if member in state.members)
    if not current:
        raise LapsedEffect(lapse_reasons.CHOSEN_MEMBERS_LEFT)
    return current


def _apply_form(state: EpochState, number: int, effect: Form) -> Step:
    if effect.committee in state.committees:
        raise LapsedEffect(lapse_reasons.COMMITTEE_EXISTS)
    committee = Committee(effect.remit, _filter_members(state, effect.members), number)
    remit = digest(committee.remit.encode())
    members = list(committee.members)
    record: EpochEntry = {"kind": "form", "committee": effect.committee, "remit": remit, "members": members}
    return replace(state, committees={**state.committees, effect.committee: committee}), record


def _apply_reform(state: EpochState, number: int, effect: Reform) -> Step:
    committee = state.committees.get(effect.committee)
    if committee is None:
        raise LapsedEffect(lapse_reasons.NO_SUCH_COMMITTEE)
    if effect.members is not None:
        committee = replace(committee, members=_filter_members(state, effect.members))
    if effect.remit is not None and effect.remit != committee.remit:
        committee = replace(committee, remit=effect.remit, since=number)
    remit = digest(committee.remit.encode())
    members = list(committee.members)
    record: EpochEntry = {"kind": "reform", "committee": effect.committee, "remit": remit, "members": members}
    return replace(state, committees={**state.committees, effect.committee: committee}), record


def _apply_dissolve(state: EpochState, number: int, effect: Dissolve) -> Step:
    if effect.committee not in state.committees:
        raise LapsedEffect(lapse_reasons.NO_SUCH_COMMITTEE)
    rest = {name: committee for name, committee in state.committees.items() if name != effect.committee}
    return replace(state, committees=rest), {"kind": "dissolve", "committee": effect.committee}


def _apply_overrule(state: EpochState, number: int, effect: Overrule) -> Step:
    if effect.ballot not in state.resolved:
        raise LapsedEffect(lapse_reasons.NOTHING_TO_OVERRULE)
    committee = state.resolved[effect.ballot]
    rest = {ballot: name for ballot, name in state.resolved.items() if ballot != effect.ballot}
    return replace(state, resolved=rest), {"kind": "overrule", "decided": effect.ballot, "committee": committee}


def apply_committee_decision(state: EpochState, ballot: bytes, committee: str, opened: int) -> Step:
    """Record a committee's decision, whose result the tellers have signed, in the council's state.

    Return the new state, and the decision's item in the epoch's record, `{"kind": "decision", "committee": name}`.
    Raises `LapsedEffect` if the ballot is void, for example because the committee was dissolved.

    ballot: the id of the committee's ballot.
    committee: the committee's name.
    opened: the number of the epoch on which the ballot was opened.
    """
    reason = find_committee_lapse_reason(state.committees, committee, opened)
    if reason is not None:
        raise LapsedEffect(reason)
    return replace(state, resolved={**state.resolved, ballot: committee}), {"kind": "decision", "committee": committee}


COMMITTEE_HANDLERS: Final[dict[type, Callable[..., Step]]] = {
    Form: _apply_form,
    Reform: _apply_reform,
    Dissolve: _apply_dissolve,
    Overrule: _apply_overrule,
}
"""The class of each decision's effect that forms, changes, dissolves or overrules a committee -> the function that
applies it to the council's state.
"""
