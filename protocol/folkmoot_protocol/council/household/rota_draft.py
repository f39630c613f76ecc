"""Draft shift lists, which say who does which task (such as cooking) on which day, and check existing ones.

Both use the members' availability and preferences.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from types import MappingProxyType
from typing import Any, Final, NamedTuple

from ...ids import Membership
from ..council import Council
from ..operations.annotations import parse_day
from ..operations.rota import TASK_TYPES, ShiftList, Task, TaskType
from .rota import RotaOperation, RotaPreferences
from .rota_fairness import ALL_KINDS_INDEX, SHIFT_UNIT, RotaWorker, ShiftDivision, ShiftGroup, divide_shifts
from .rota_lists import get_shift_list_period, list_active_shift_lists
from .rota_schedule import OpenShift, assign_shifts

__all__ = [
    "DEFAULT_TASK_MINUTES",
    "PromisedWork",
    "RotaDraft",
    "ShiftListIssues",
    "draft_rota",
    "find_shift_list_issues",
    "list_task_days",
    "prepare_rota_draft",
]

_PAST_PERIOD: Final = timedelta(days=182)
_MAX_SURPLUS: Final = 3 * SHIFT_UNIT
"""The largest past surplus or deficit of work that one list evens out, so no one gets months of work at once."""

_MAX_SHARE: Final = 1600
"""The highest number with which a list can state a person's share of the work."""

DEFAULT_TASK_MINUTES: Final = 120
"""The minutes that a task takes if no better value is known."""

_NO_PREFERENCES: Final = RotaPreferences()


class PromisedWork(NamedTuple):
    """How much work each member promised to do during a shift list, the plan of who does which task on which day.

    Shifts are then divided by these promises, and not by the members' usual shares or their past work.

    parts: member -> how much they promised, relative to the others.
    short: how much of the needed work no one has promised, in the same unit. Shifts for that much stay unassigned.
    long: task -> the minutes that it takes. Any other task takes `DEFAULT_TASK_MINUTES`.
    """

    parts: Mapping[Membership, int]
    short: int = 0
    long: Mapping[str, int] = MappingProxyType({})


@dataclass(frozen=True, slots=True)
class RotaDraft:
    """A computed plan of who does which task (such as cooking) on which day, which a member can propose to the council.

    people: `(member, share of the work)` for each person.
    shifts: `(day, task, person)`, as positions in the period and in the lists `tasks` and `people`. The person is None
        if no one can do it.
    """

    first: date
    days: int
    tasks: Sequence[tuple[str, TaskType]]
    people: Sequence[tuple[Membership, int]]
    shifts: Sequence[tuple[int, int, int | None]]

    def body(self, on: bytes) -> dict[str, Any]:
        """Return the body of the `rota.list` operation that proposes this plan of who does which task on which day.

        on: the id of the proposal version whose adoption puts the list into effect.
        """
        return {
            "on": on,
            "day": self.first.isoformat(),
            "days": self.days,
            "tasks": [list(task) for task in self.tasks],
            "people": [list(person) for person in self.people],
            "shifts": [
                [day, task] if assignee is None else [day, task, assignee] for day, task, assignee in self.shifts
            ],
        }


class ShiftListIssues(NamedTuple):
    """The ways in which a list of shifts conflicts with the members' current availability and preferences.

    parts: the members whose share of the work in the list differs from the share that they have offered.
    cannot: the indices of shifts whose assignee cannot do the task or never works on that weekday.
    away: the indices of shifts whose assignee is away on that day.
    twice: the indices of shifts whose assignee already has the same task on the same day.
    uneven: whether the work could be divided more evenly, or with fewer preferences ignored.
    """

    parts: list[Membership]
    cannot: list[int]
    away: list[int]
    twice: list[int]
    uneven: bool


def list_task_days(task: Task, first: date, days: int) -> Iterator[int]:
    """Yield the days on which a recurring task, such as cooking, is due within a period of `days` days.

    Each is a number from 0 (the date `first`) to `days` - 1.
    """
    since = 1 if task.since is None else parse_day(task.since).toordinal()
    for day in range(days):
        ordinal = first.toordinal() + day  # The day with the ordinal 1 was a Monday.
        if (
            (ordinal - 1) % 7 in task.days
            and ordinal >= since
            and ((ordinal - 1) // 7 - (since - 1) // 7) % task.weeks == 0
        ):
            yield day


def draft_rota(council: Council, first: date, days: int, promised: PromisedWork | None = None) -> RotaDraft:
    """Return a shift list for `days` days starting on `first`, which divides the work as fairly as possible.

    promised: the work that members promised for these days, if they were asked.
    """
    return prepare_rota_draft(council, first, days, promised)()


def prepare_rota_draft(
    council: Council, first: date, days: int, promised: PromisedWork | None = None
) -> Callable[[], RotaDraft]:
    """Read the members' availability and preferences, and return a function that drafts a shift list from them.

    The returned function can run in any thread.

    first: the first day of the list.
    days: how many days the list covers.
    promised: the work that members promised for these days, if they were asked.
    """
    tasks = council.rota.tasks()
    task_types = [(name, council.rota.sort_of(name)) for name in tasks]
    people = _list_people(council, first, days, promised)
    crew = _Crew(council, first, task_types, people, promised=promised)

    def compute_draft() -> RotaDraft:
        slots = sorted(
            (day, number)
            for number, task in enumerate(tasks.values())
            for day in list_task_days(task, first, days)
            for _ in range(task.people)
        )
        open_shifts, groups = crew.works(slots)
        counts = divide_shifts(crew.doers, groups).given if people else [{} for _ in groups]
        shifts = [
            (shift.day, shift.task, None if person == len(people) else person)
            for shift, person in zip(open_shifts, assign_shifts(open_shifts, counts, days), strict=True)
        ]
        return RotaDraft(first, days, task_types, people, shifts)

    return compute_draft


def find_shift_list_issues(
    council: Council, operation: RotaOperation, body: ShiftList, promised: PromisedWork | None = None
) -> ShiftListIssues:
    """Check a proposed or adopted shift list against the members' current availability and preferences.

    The result names shifts whose assignee is away, unable or booked twice, and says if the work is divided unfairly.

    operation, body: the operation with the list, and its body.
    promised: the work that members promised for the days of the list, if they were asked.
    """
    first, _ = get_shift_list_period(body)
    people = [(Membership(member), part) for member, part in body.people]
    crew = _Crew(council, first, body.tasks, people, operation.id, promised)
    open_shifts, groups = crew.works([(day, task) for day, task, *_ in body.shifts])
    counts = [defaultdict[int, int](int) for _ in groups]
    cannot = list[int]()
    away = list[int]()
    twice = list[int]()
    seen = set[tuple[int, ...]]()
    for number, ((day, _, group), (_, task, *assignee)) in enumerate(zip(open_shifts, body.shifts, strict=True)):
        for person in assignee:
            counts[group][person] += 1
            if crew.wish(person, task) == "no":
                cannot.append(number)
            elif crew.is_away(person, day):
                away.append(number)
            elif not crew.is_free(person, day):
                cannot.append(number)
            if (day, task, person) in seen:
                twice.append(number)
            seen.add((day, task, person))
        if not assignee and len(crew.doers) > len(people):
            counts[group][len(people)] += 1
    due = dict(_list_people(council, first, body.days, promised))
    parts = sorted(
        member for member, part in {**dict.fromkeys(due, 0), **dict(people)}.items() if due.get(member, 0) != part
    )
    is_full = all(
        sum(assigned.values()) >= min(group.count, group.each * len(group.able))
        for group, assigned in zip(groups, counts, strict=True)
    )
    uneven = not (cannot or away or twice) and (not is_full or ShiftDivision(crew.doers, groups, counts).improve())
    return ShiftListIssues(parts, cannot, away, twice, uneven)


def _list_people(
    council: Council, first: date, days: int, promised: PromisedWork | None = None
) -> list[tuple[Membership, int]]:
    """Return `(member, weight)` for everyone among whom the shifts of a list are divided.

    The weight is proportional to the work that the member `promised`. Without promises, it is the number of days on
    which the member is not away, multiplied by their workload in quarters (4 for a full share).
    """
    if promised is not None:
        promisers = council.head.members.keys() & promised.parts.keys()
        return [
            (membership, _scale_part(promised, promised.parts[membership]))
            for membership in sorted(promisers)
            if promised.parts[membership]
        ]
    preferences = council.rota.wishes()
    people = []
    for membership, member in sorted(council.head.members.items()):
        own = preferences.get(membership, _NO_PREFERENCES)
        present_days = sum(not own.is_away(first + timedelta(days=day)) for day in range(days))
        if member.seat is None and not member.absent and own.quarters and present_days:
            people.append((membership, own.quarters * present_days))
    return people


def _scale_part(promised: PromisedWork, part: int) -> int:
    """Scale `part`, an amount of work in `promised`, down to at most `_MAX_SHARE`, the most that a shift list stores.

    All amounts are reduced by the same factor and rounded up. If none exceeds the limit, `part` is returned unchanged.
    """
    largest = max([promised.short, *promised.parts.values()])
    return part if largest <= _MAX_SHARE else -(-part * _MAX_SHARE // largest)


class _Crew:
    """The people among whom the shifts of a list are divided, with their preferences and past work.

    If the members promised less work than is needed, `doers` ends with a placeholder, whose shifts stay unassigned.

    first: the first day of the list.
    people: `(member, share of the work)` for each person.
    skip: the id of the list itself, which does not count as past work.
    """

    def __init__(
        self,
        council: Council,
        first: date,
        tasks: Sequence[tuple[str, TaskType]],
        people: Sequence[tuple[Membership, int]],
        skip: bytes = b"",
        promised: PromisedWork | None = None,
    ) -> None:
        wishes = council.rota.wishes()
        surplus = {} if promised else _compute_past_surplus(council, first, skip)
        self._first = first
        self._tasks = tasks
        self._promised = promised
        self._preferences = [wishes.get(member, _NO_PREFERENCES) for member, _ in people]
        self.doers = [RotaWorker(part, surplus.get(member, (0, 0, 0, 0, 0))) for member, part in people]
        if promised and promised.short:
            self._preferences.append(_NO_PREFERENCES)
            self.doers.append(RotaWorker(_scale_part(promised, promised.short)))

    def wish(self, person: int, task: int) -> str:
        """Return what a person says about a task: `yes`, `rather not` or `no`.

        person, task: positions in the lists of people and tasks.
        """
        return self._preferences[person].can.get(self._tasks[task][0], "yes")

    def is_away(self, person: int, day: int) -> bool:
        """Return whether a member has announced an absence on a day of the shift list, and so cannot take a shift.

        person: the position in the list of people.
        day: counted from 0 on the first day.
        """
        return self._preferences[person].is_away(self._first + timedelta(days=day))

    def is_free(self, person: int, day: int) -> bool:
        """Return whether a person can have a task on a day: they are not away, and have not ruled out that weekday.

        person: the position in the list of people.
        day: counted from 0 on the first day.
        """
        return self._preferences[person].is_free(self._first + timedelta(days=day))

    def works(self, slots: Sequence[tuple[int, int]]) -> tuple[list[OpenShift], list[ShiftGroup]]:
        """Group shifts that are interchangeable, and return `(shifts with the index of their group, groups)`.

        Shifts are in one group if they have the same task and the same people are available for them.

        slots: `(day index, task index)` of each shift.
        """
        numbers: dict[tuple[int, tuple[int, ...]], int] = {}
        available = {
            day: [person for person in range(len(self.doers)) if self.is_free(person, day)] for day, _ in slots
        }
        shifts = []
        for day, task in slots:
            able = tuple(person for person in available[day] if self.wish(person, task) != "no")
            shifts.append(OpenShift(day, task, numbers.setdefault((task, able), len(numbers))))
        days: list[set[int]] = [set() for _ in numbers]
        counts = [0] * len(numbers)
        for day, _, group in shifts:
            days[group].add(day)
            counts[group] += 1
        groups = []
        for (task, able), number in numbers.items():
            task_type = TASK_TYPES.index(self._tasks[task][1])
            reluctant_people = frozenset(person for person in able if self.wish(person, task) == "rather not")
            if self._promised is None:
                length = SHIFT_UNIT
            else:
                length = self._promised.long.get(self._tasks[task][0], DEFAULT_TASK_MINUTES)
            groups.append(ShiftGroup(task_type, counts[number], len(days[number]), able, reluctant_people, length))
        return shifts, groups


def _compute_past_surplus(council: Council, first: date, skipped_list: bytes) -> dict[Membership, tuple[int, ...]]:
    """Return how many more shifts (such as cooking) than their share each member had in the half year before `first`.

    The shifts are read from the lists in force. Each member has one number for each type of task and one for all
    together, in units of `1 / SHIFT_UNIT` of a shift. It is negative if they had fewer, and at most `_MAX_SURPLUS` in
    either direction.

    skipped_list: the id of a shift list to leave out.
    """
    surplus: defaultdict[Membership, list[int]] = defaultdict(lambda: [0] * (ALL_KINDS_INDEX + 1))
    for active in list_active_shift_lists(council):
        start, end = get_shift_list_period(active.body)
        if active.operation.id == skipped_list or start >= first or end < first - _PAST_PERIOD:
            continue
        past_shifts = [
            shift
            for shift in council.rota.shifts(active.operation.id, council.head.members)
            if first - _PAST_PERIOD <= shift.day < first and active.holds(shift.day)
        ]
        for kind in range(ALL_KINDS_INDEX + 1):
            counted = [shift for shift in past_shifts if kind == ALL_KINDS_INDEX or shift.sort == TASK_TYPES[kind]]
            total = sum(part for _, part in active.body.people)
            for person, part in active.body.people:
                surplus[Membership(person)][kind] -= SHIFT_UNIT * len(counted) * part // total
            for shift in counted:
                if shift.who is not None:
                    surplus[shift.who][kind] += SHIFT_UNIT
    return {
        member: tuple(max(-_MAX_SURPLUS, min(_MAX_SURPLUS, amount)) for amount in amounts)
        for member, amounts in surplus.items()
    }
