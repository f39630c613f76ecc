"""Determine which shift lists (plans of who does which task when) are in force.

A list takes effect when its proposal is adopted. On days that several lists cover, the latest one applies.
"""

from dataclasses import dataclass, field, replace
from datetime import date, timedelta

from ..council import Council
from ..operations.annotations import parse_day
from ..operations.rota import ShiftList
from ..riders import list_deciding_operations
from .rota import RotaOperation, Shift

__all__ = ["ActiveShiftList", "get_shift_list_period", "list_active_shift_lists", "list_shifts"]


@dataclass(frozen=True, slots=True)
class ActiveShiftList:
    """A list of who does which task when, in force because the council adopted the proposal that it came with.

    operation, body: the `rota.list` operation, and its fields.
    epoch: the number of the epoch that adopted the proposal.
    first, last: the first and the last day that the list covers.
    """

    operation: RotaOperation
    body: ShiftList
    epoch: int
    first: date
    last: date
    instead: list[tuple[date, date]] = field(default_factory=list)
    """The periods in which a list that was adopted later is in force instead."""

    def holds(self, day: date) -> bool:
        """Return whether this shift list applies on a day: it covers the day, and no list adopted later does."""
        return self.first <= day <= self.last and not any(first <= day <= last for first, last in self.instead)


def get_shift_list_period(body: ShiftList) -> tuple[date, date]:
    """Return the first and the last day that a list of shifts covers."""
    first = parse_day(body.day)
    return first, first + timedelta(days=body.days - 1)


def list_active_shift_lists(council: Council) -> list[ActiveShiftList]:
    """Return the shift lists in force, in the order in which they were adopted. Do not change the result.

    Each list is attached to a proposal, and is in force while that proposal is. The list must have existed before the
    decision (see `list_deciding_operations`). If a proposal has several such lists, the last one counts.
    """
    lists: list[ActiveShiftList] = council.rota.held.of(
        (council.head, council.rota.changes), lambda: _find_active_shift_lists(council)
    )
    return lists


def _find_active_shift_lists(council: Council) -> list[ActiveShiftList]:
    head = council.head
    by_version = dict[bytes, ActiveShiftList]()
    for operation, body in council.rota.lists():
        proposal = council.discussion.proposal_of[body.on]
        text = head.in_force(proposal)
        if text is None or text.version != body.on:
            continue
        effects = council.branch.links[text.epoch].effects
        adopted = (active for active in effects if active["kind"] == "adopt" and active["version"] == body.on)
        rules = council.charters[text.epoch - 1].behaviour
        decisions = (list_deciding_operations(effect, rules, council.ballot_box.ballots) for effect in adopted)
        if any(all(council.dag.builds_on(id, [operation.id]) for id in deciding) for deciding in decisions):
            by_version[body.on] = ActiveShiftList(operation, body, text.epoch, *get_shift_list_period(body))
    ordered = sorted(
        by_version.values(),
        key=lambda effect: (
            effect.epoch,
            _get_adoption_index(council, effect),
            effect.operation.depth,
            effect.operation.id,
        ),
    )
    for number, item in enumerate(ordered):
        overlapping = (
            later for later in ordered[number + 1 :] if later.first <= item.last and item.first <= later.last
        )
        item.instead.extend((later.first, later.last) for later in overlapping)
    return ordered


def _get_adoption_index(council: Council, shift_list: ActiveShiftList) -> int:
    """Return the position of a shift list's adoption among the decisions that the same epoch records.

    From version `folkmoot/4` of the rules on, decisions are in the order in which they were made. Before that, the
    result is always 0.
    """
    if not council.charters[shift_list.epoch - 1].behaviour.adoptions_apply_in_order:
        return 0
    effects = council.branch.links[shift_list.epoch].effects
    return next((index for index, effect in enumerate(effects) if effect.get("version") == shift_list.body.on), 0)


def list_shifts(council: Council) -> list[Shift]:
    """Return all shifts (one person's task on one day) from the council's adopted shift lists in force, day by day.

    A member's second place in one task on one day is listed as free. The result is cached, so do not change it.
    """
    shifts: list[Shift] = council.rota.shown.of((council.head, council.rota.changes), lambda: _collect_shifts(council))
    return shifts


def _collect_shifts(council: Council) -> list[Shift]:
    shifts = [
        replace(shift, who=None) if shift.is_second_place else shift
        for active in list_active_shift_lists(council)
        for shift in council.rota.shifts(active.operation.id, council.head.members)
        if active.holds(shift.day)
    ]
    return sorted(shifts, key=lambda shift: (shift.day, shift.task, shift.of, shift.number))
