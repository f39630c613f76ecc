"""The rota, the plan of who does which task when: tasks, members' availability, shift lists and swaps.

The result is the same in whichever order the operations arrive.
"""

from collections.abc import Container
from dataclasses import dataclass, field
from datetime import date
from typing import Any, Final

from ...errors import Refusal
from ...ids import Membership
from ..cached_value import CachedValue
from ..discussion.proposals import Discussion
from ..discussion.subject_base import Subject
from ..operations.annotations import is_valid_date, parse_day
from ..operations.rota import ROTA_BODIES, TASK_TYPES, Part, Say, ShiftList, Swap, Take, Task, TaskType, Week

__all__ = ["Rota", "RotaBody", "RotaOperation", "RotaPreferences", "Shift"]

RotaBody = Task | Say | Part | Week | ShiftList | Swap | Take

_LAST_DAY: Final = date.max.toordinal()


@dataclass(frozen=True, slots=True)
class RotaOperation:
    """A signed operation about the rota. `time` is by its author's clock, ms."""

    id: bytes
    depth: int
    time: int
    author: Membership
    body: RotaBody


@dataclass(slots=True)
class Shift:
    """One shift in the rota: a task, such as cooking, on one day, and the member who does it.

    of: the id of the shift list to which it belongs.
    number: its position in that list.
    sort: the type of the task: `heavy`, `plain`, `pleasant` or `leading`.
    """

    of: bytes
    number: int
    day: date
    task: str
    sort: TaskType
    who: Membership | None
    """The member who does the shift, or None if no one does."""
    offer: RotaOperation | None = None
    """The operation by which the member looks for someone else to do the shift, while no one has taken it."""
    taken: tuple[RotaOperation, RotaOperation] | None = None
    """The last offer of this shift that someone took, and the operation by which they took it."""
    late: list[RotaOperation] = field(default_factory=list)
    """Operations of members who wanted to take the shift after someone else had taken it. These members are informed.
    """
    team: frozenset[Membership] = frozenset()
    """The members who do this task on this day."""
    is_second_place: bool = False
    """Whether the member has another shift of this task on this day, so that anyone else can take this one."""


@dataclass(slots=True)
class RotaPreferences:
    """A member's availability and preferences.

    quarters: how much work the member takes on, from 0 (none) to 4 (a full share).
    away: `(first day, last day)` of each absence.
    can: task -> whether they can do it: `yes`, `rather not` or `no`. Tasks that they never mentioned are left out.
    """

    quarters: int = 4
    away: tuple[tuple[date, date], ...] = ()
    can: dict[str, str] = field(default_factory=dict)
    never: frozenset[int] = frozenset()
    """The weekdays on which the member never has a task."""

    def is_away(self, day: date) -> bool:
        """Return whether `day` falls within one of the absences that the member has announced."""
        return any(first <= day <= last for first, last in self.away)

    def is_free(self, day: date) -> bool:
        """Return whether the member can have a shift on `day`: they are not away, and allow that weekday."""
        return day.weekday() not in self.never and not self.is_away(day)


class Rota(Subject[RotaBody]):
    """All operations about the rota of one council: its tasks, who does them when, and swaps."""

    sorts = ROTA_BODIES
    record = RotaOperation

    def __init__(self, discussion: Discussion) -> None:
        self._discussion = discussion
        self.operations: dict[bytes, RotaOperation] = {}
        self.changes = 0
        """A counter that grows with every change."""
        self.held: CachedValue[Any] = CachedValue()
        self.shown: CachedValue[Any] = CachedValue()
        """Cached results of `rota_lists`, which also depend on the adopted texts."""
        self._ordered: list[RotaOperation] | None = None
        # Maps a shift list to the operations that offer or take its shifts, in log order.
        self._swaps: dict[bytes, list[RotaOperation]] = {}

    def judge(
        self, body: RotaBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None
    ) -> Refusal | None:
        """Return why an operation would have no effect, or None if it is valid.

        owner: for a shift list, the author of the version of the text with which it takes effect.
        """
        match body:
            case Say(was=None, can=None) | Part(quarters=None, away=None):
                return Refusal("rota-empty", "it is empty.")
            case Task(since=since) if since is not None and not is_valid_date(since):
                return Refusal("rota-day", "that date does not exist.")
            case Part(away=away) if not all(is_valid_date(day) for days in away or () for day in days):
                return Refusal("rota-day", "that date does not exist.")
            case ShiftList():
                return self._judge_list(body, deps, author, owner)
            case Swap(list=target_id, shift=shift):
                target = self.operations.get(target_id) if target_id in deps else None
                if target is None or not isinstance(target.body, ShiftList) or shift >= len(target.body.shifts):
                    return Refusal("rota-swap", "it does not offer a shift of a list among its deps.")
            case Take(swap=target_id):
                target = self.operations.get(target_id) if target_id in deps else None
                if target is None or not isinstance(target.body, Swap):
                    return Refusal("rota-take", "it does not accept an offer among its deps.")
        return None

    def _judge_list(
        self, body: ShiftList, deps: tuple[bytes, ...], author: Membership, owner: Membership | None
    ) -> Refusal | None:
        if body.on not in deps or body.on not in self._discussion.proposal_of or owner != author:
            return Refusal("rota-on", "a list has to belong to a text among its deps by the same author.")
        if not is_valid_date(body.day) or parse_day(body.day).toordinal() + body.days - 1 > _LAST_DAY:
            return Refusal("rota-day", "that date does not exist.")
        tasks = {task for task, _ in body.tasks}
        people = {person for person, _ in body.people}
        if len(tasks) < len(body.tasks) or len(people) < len(body.people):
            return Refusal("rota-twice", "someone, or a task, is listed twice.")
        limits = (body.days, len(tasks), len(people))
        if any(index >= limit for shift in body.shifts for index, limit in zip(shift, limits, strict=False)):
            return Refusal("rota-shift", "a shift refers to a day, a task or a person that is not in the list.")
        return None

    def add(self, operation: RotaOperation) -> None:
        """Record an operation that `judge` found valid."""
        self.operations[operation.id] = operation
        self._note_change()

    def discard(self, operation: bytes) -> None:
        """Forget an operation that the log has dropped. An unknown id is ignored."""
        if self.operations.pop(operation, None) is not None:
            self._note_change()

    def _note_change(self) -> None:
        self.changes += 1
        self._ordered = None

    def _list_operations(self) -> list[RotaOperation]:
        """Return all operations in the order of the log. After a change, this also rebuilds `_swaps`."""
        if self._ordered is None:
            self._ordered = sorted(self.operations.values(), key=lambda operation: (operation.depth, operation.id))
            self._swaps = {}
            for operation in self._ordered:
                swap = self.operations.get(operation.body.swap) if isinstance(operation.body, Take) else operation
                if swap is not None and isinstance(swap.body, Swap):
                    self._swaps.setdefault(swap.body.list, []).append(operation)
        return self._ordered

    def tasks(self) -> dict[str, Task]:
        """Return the latest definition of each task by name, without ended ones."""
        latest = {
            operation.body.task: operation.body
            for operation in self._list_operations()
            if isinstance(operation.body, Task)
        }
        return {task: body for task, body in sorted(latest.items()) if body.days}

    def was(self, task: str) -> dict[Membership, TaskType]:
        """Return each member's latest rating of the task with this name."""
        return {
            operation.author: operation.body.was
            for operation in self._list_operations()
            if isinstance(operation.body, Say) and operation.body.task == task and operation.body.was is not None
        }

    def sort_of(self, task: str) -> TaskType:
        """Return the most common rating of a task, or `plain` if it has none. Ties go to the first in `TASK_TYPES`."""
        ratings = list(self.was(task).values())
        return max(TASK_TYPES, key=lambda kind: (ratings.count(kind), -TASK_TYPES.index(kind))) if ratings else "plain"

    def wishes(self) -> dict[Membership, RotaPreferences]:
        """Return the preferences of each member who has stated any."""
        preferences: dict[Membership, RotaPreferences] = {}
        for operation in self._list_operations():
            if isinstance(operation.body, Part):
                own = preferences.setdefault(operation.author, RotaPreferences())
                if operation.body.quarters is not None:
                    own.quarters = operation.body.quarters
                if operation.body.away is not None:
                    own.away = tuple((parse_day(a), parse_day(b)) for a, b in operation.body.away)
            elif isinstance(operation.body, Week):
                preferences.setdefault(operation.author, RotaPreferences()).never = frozenset(operation.body.never)
            elif isinstance(operation.body, Say) and operation.body.can is not None:
                preferences.setdefault(operation.author, RotaPreferences()).can[operation.body.task] = (
                    operation.body.can
                )
        return preferences

    def lists(self) -> list[tuple[RotaOperation, ShiftList]]:
        """Return every shift list with its operation, adopted or not, in the order of the log."""
        return [
            (operation, operation.body)
            for operation in self._list_operations()
            if isinstance(operation.body, ShiftList)
        ]

    def shifts(self, list_: bytes, roll: Container[Membership]) -> list[Shift]:
        """Return the shifts of the list in the operation `list_`, each with the person who does it after all swaps.

        roll: the present members. They can only offer their own shifts, those of people who have left, and second
            places.
        """
        plan = self.operations[list_].body
        assert isinstance(plan, ShiftList)
        first = parse_day(plan.day).toordinal()
        shifts = [
            Shift(
                list_,
                number,
                date.fromordinal(first + day),
                *plan.tasks[task],
                Membership(plan.people[assignee[0]][0]) if assignee else None,
            )
            for number, (day, task, *assignee) in enumerate(plan.shifts)
        ]
        places: dict[tuple[date, str], list[Shift]] = {}
        for shift in shifts:
            places.setdefault((shift.day, shift.task), []).append(shift)
        offered_shifts: dict[bytes, Shift] = {}
        self._list_operations()
        for operation in self._swaps.get(list_, ()):
            match operation.body:
                case Swap(shift=number):
                    shift = shifts[number]
                    if (
                        shift.who == operation.author
                        or shift.who not in roll
                        or _is_second_place(shift, places[shift.day, shift.task])
                    ):
                        offered_shifts[operation.id] = shift
                        shift.offer = shift.offer or operation
                case Take(swap=swap) if swap in offered_shifts:
                    shift = offered_shifts[swap]
                    if shift.offer is not None:
                        shift.taken = shift.offer, operation
                        shift.who = operation.author
                        shift.offer = None
                    elif shift.who != operation.author:
                        shift.late.append(operation)
                case _:
                    pass
        for group in places.values():
            team = frozenset(shift.who for shift in group if shift.who is not None)
            for shift in group:
                shift.team = team
                shift.is_second_place = _is_second_place(shift, group)
        return shifts


def _is_second_place(shift: Shift, places: list[Shift]) -> bool:
    """Return whether the member who has a shift keeps another of the `places`, the shifts of its task and day."""
    held = (place for place in places if place.who == shift.who)
    return shift.who is not None and min(held, key=_rank_place) is not shift


def _rank_place(shift: Shift) -> tuple[bool, int, bytes]:
    """Return a sort key that puts shifts on offer last, and otherwise follows the order in which they were taken."""
    is_offered = shift.offer is not None
    if shift.taken is None:
        return is_offered, 0, b""
    _, take = shift.taken
    return is_offered, take.depth, take.id
