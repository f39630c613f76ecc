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
"""The most work that someone did too much or too little in the past and that one list evens out, so that no one has the
work of months in a week.
"""

_MAX_SHARE: Final = 1600
"""The highest number with which a list can state a person's share of the work."""

DEFAULT_TASK_MINUTES: Final = 120
"""The minutes that a task takes if no better value is known."""

_NO_PREFERENCES: Final = RotaPreferences()


class PromisedWork(NamedTuple):
    """How much work each member promised to do during a shift list, the plan of who does which task on which day.

    Shifts are then divided by these promises, and not by the members' usual shares or their past work.

    parts: member -> how much she promised, relative to the others.
    short: how much of the needed work no one has promised, in the same unit. Shifts for that much stay unassigned.
    long: task -> the minutes that it takes. Any other task takes `DEFAULT_TASK_MINUTES`.
    """

    parts: Mapping[Membership, int]
    short: int = 0
    long: Mapping[str, int] = MappingProxyType({})


@dataclass(frozen=True, slots=True)
class RotaDraft:
    """A computed plan of who does which task (such as cooking) on which day, which a member can propose to the council.

    people: each with her share of the work.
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
            "people": [list(one) for one in self.people],
            "shifts": [[day, task] if who is None else [day, task, who] for day, task, who in self.shifts],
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
    since = 1 if task.since is None else date.fromisoformat(task.since).toordinal()
    for day in range(days):
        at = first.toordinal() + day  # day 1 was a Monday
        if (at - 1) % 7 in task.days and at >= since and ((at - 1) // 7 - (since - 1) // 7) % task.weeks == 0:
            yield day


def draft_rota(council: Council, first: date, days: int, promised: PromisedWork | None = None) -> RotaDraft:
    """Return a shift list for `days` days from `first` on, which divides the work among the members as fairly as
    possible.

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
    sorts = [(name, council.rota.sort_of(name)) for name in tasks]
    people = _list_people(council, first, days, promised)
    crew = _Crew(council, first, sorts, people, promised=promised)

    def work_out() -> RotaDraft:
        slots = sorted(
            (day, number)
            for number, task in enumerate(tasks.values())
            for day in list_task_days(task, first, days)
            for _ in range(task.people)
        )
        places, works = crew.works(slots)
        given = divide_shifts(crew.doers, works).given if people else [{} for _ in works]
        shifts = [
            (place.day, place.task, None if who == len(people) else who)
            for place, who in zip(places, assign_shifts(places, given, days), strict=True)
        ]
        return RotaDraft(first, days, sorts, people, shifts)

    return work_out


def find_shift_list_issues(
    council: Council, said: RotaOperation, body: ShiftList, promised: PromisedWork | None = None
) -> ShiftListIssues:
    """Return the problems of a shift list, whether it is proposed or adopted.

    said, body: the operation with the list, and its body.
    promised: the work that members promised for the days of the list, if they were asked.
    """
    first, _ = get_shift_list_period(body)
    people = [(Membership(who), part) for who, part in body.people]
    crew = _Crew(council, first, body.tasks, people, said.id, promised)
    places, works = crew.works([(day, task) for day, task, *_ in body.shifts])
    given = [defaultdict[int, int](int) for _ in works]
    cannot, away, twice, seen = list[int](), list[int](), list[int](), set[tuple[int, ...]]()
    for number, ((day, _, work), (_, task, *who)) in enumerate(zip(places, body.shifts, strict=True)):
        for one in who:
            given[work][one] += 1
            if crew.wish(one, task) == "no":
                cannot.append(number)
            elif crew.is_away(one, day):
                away.append(number)
            elif not crew.is_free(one, day):
                cannot.append(number)
            if (day, task, one) in seen:
                twice.append(number)
            seen.add((day, task, one))
        if not who and len(crew.doers) > len(people):
            given[work][len(people)] += 1
    due = dict(_list_people(council, first, body.days, promised))
    parts = sorted(
        member for member, part in {**dict.fromkeys(due, 0), **dict(people)}.items() if due.get(member, 0) != part
    )
    full = all(
        sum(some.values()) >= min(work.count, work.each * len(work.able))
        for work, some in zip(works, given, strict=True)
    )
    uneven = not (cannot or away or twice) and (not full or ShiftDivision(crew.doers, works, given).improve())
    return ShiftListIssues(parts, cannot, away, twice, uneven)


def _list_people(
    council: Council, first: date, days: int, promised: PromisedWork | None = None
) -> list[tuple[Membership, int]]:
    """Return `(member, weight)` for everyone among whom the shifts of a list are divided.

    The weight is proportional to the work that the member `promised`. Without promises, it is the number of days on
    which she is not away, multiplied by her workload in quarters (4 for a full share).
    """
    if promised is not None:
        gives = council.head.members.keys() & promised.parts.keys()
        return [(who, _scale_part(promised, promised.parts[who])) for who in sorted(gives) if promised.parts[who]]
    wishes, found = council.rota.wishes(), []
    for who, member in sorted(council.head.members.items()):
        mine = wishes.get(who, _NO_PREFERENCES)
        here = sum(not mine.is_away(first + timedelta(days=day)) for day in range(days))
        if member.seat is None and not member.absent and mine.quarters and here:
            found.append((who, mine.quarters * here))
    return found


def _scale_part(promised: PromisedWork, part: int) -> int:
    """Scale one share of the promised work to the range that a shift list can store, up to `_MAX_SHARE`.

    If any share is larger than that, all are reduced in proportion.
    """
    most = max([promised.short, *promised.parts.values()])
    return part if most <= _MAX_SHARE else -(-part * _MAX_SHARE // most)


class _Crew:
    """The people among whom the shifts of a list are divided, with their preferences and past work.

    If the members promised less work than is needed, `doers` ends with a placeholder, whose shifts stay unassigned.

    first: the first day of the list.
    people: each member with her share of the work.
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
        wishes, before = council.rota.wishes(), {} if promised else _compute_past_surplus(council, first, skip)
        self._first, self._tasks = first, tasks
        self._promised = promised
        self._wishes = [wishes.get(member, _NO_PREFERENCES) for member, _ in people]
        self.doers = [RotaWorker(part, before.get(member, (0, 0, 0, 0, 0))) for member, part in people]
        if promised and promised.short:
            self._wishes.append(_NO_PREFERENCES)
            self.doers.append(RotaWorker(_scale_part(promised, promised.short)))

    def wish(self, who: int, task: int) -> str:
        """Return what a person says about a task: `yes`, `rather not` or `no`.

        who, task: positions in the lists of people and tasks.
        """
        return self._wishes[who].can.get(self._tasks[task][0], "yes")

    def is_away(self, who: int, day: int) -> bool:
        """Return whether a member has said that she is away on a day of the shift list, and so cannot take a shift.

        who: the position in the list of people.
        day: counted from 0 on the first day.
        """
        return self._wishes[who].is_away(self._first + timedelta(days=day))

    def is_free(self, who: int, day: int) -> bool:
        """Return whether a person can have a task on a day: she is not away, and has not ruled out that weekday.

        who: the position in the list of people.
        day: counted from 0 on the first day.
        """
        return self._wishes[who].is_free(self._first + timedelta(days=day))

    def works(self, slots: Sequence[tuple[int, int]]) -> tuple[list[OpenShift], list[ShiftGroup]]:
        """Group shifts that are interchangeable, and return `(shifts with the index of their group, groups)`.

        Shifts are in one group if they have the same task and the same people are available for them.

        slots: `(day index, task index)` of each shift.
        """
        numbers: dict[tuple[int, tuple[int, ...]], int] = {}
        here = {day: [who for who in range(len(self.doers)) if self.is_free(who, day)] for day, _ in slots}
        places = []
        for day, task in slots:
            able = tuple(who for who in here[day] if self.wish(who, task) != "no")
            places.append(OpenShift(day, task, numbers.setdefault((task, able), len(numbers))))
        days: list[set[int]] = [set() for _ in numbers]
        counts = [0] * len(numbers)
        for day, _, work in places:
            days[work].add(day)
            counts[work] += 1
        works = [
            ShiftGroup(
                TASK_TYPES.index(self._tasks[task][1]),
                counts[number],
                len(days[number]),
                able,
                frozenset(who for who in able if self.wish(who, task) == "rather not"),
                SHIFT_UNIT
                if self._promised is None
                else self._promised.long.get(self._tasks[task][0], DEFAULT_TASK_MINUTES),
            )
            for (task, able), number in numbers.items()
        ]
        return places, works


def _compute_past_surplus(council: Council, first: date, skipped_list: bytes) -> dict[Membership, tuple[int, ...]]:
    """Return how many more shifts (such as cooking) than her share each member had in the half year before `first`.

    The shifts are read from the lists in force. Each member has one number for each type of task and one for all
    together, in units of `1 / SHIFT_UNIT` of a shift. It is negative if she had fewer, and at most `_MAX_SURPLUS` in
    either direction.

    skipped_list: the id of a shift list to leave out.
    """
    found: defaultdict[Membership, list[int]] = defaultdict(lambda: [0] * (ALL_KINDS_INDEX + 1))
    for one in list_active_shift_lists(council):
        begin, end = get_shift_list_period(one.body)
        if one.said.id == skipped_list or begin >= first or end < first - _PAST_PERIOD:
            continue
        did = [
            shift
            for shift in council.rota.shifts(one.said.id, council.head.members)
            if first - _PAST_PERIOD <= shift.day < first and one.holds(shift.day)
        ]
        for sort in range(ALL_KINDS_INDEX + 1):
            counted = [shift for shift in did if sort == ALL_KINDS_INDEX or shift.sort == TASK_TYPES[sort]]
            whole = sum(part for _, part in one.body.people)
            for who, part in one.body.people:
                found[Membership(who)][sort] -= SHIFT_UNIT * len(counted) * part // whole
            for shift in counted:
                if shift.who is not None:
                    found[shift.who][sort] += SHIFT_UNIT
    return {
        member: tuple(max(-_MAX_SURPLUS, min(_MAX_SURPLUS, more)) for more in some) for member, some in found.items()
    }
