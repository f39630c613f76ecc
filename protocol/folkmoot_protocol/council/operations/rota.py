"""The bodies (fields) of operations about the rota: tasks, how hard they are, who does them when, and swaps."""

from typing import Annotated, Final, Literal

import msgspec

from .annotations import Day
from .base import Body, Bytes32

__all__ = [
    "MAX_LIST_DAYS",
    "ROTA_BODIES",
    "ROTA_KINDS",
    "TASK_TYPES",
    "Part",
    "Say",
    "ShiftList",
    "Swap",
    "Take",
    "Task",
    "Week",
]

TaskType = Literal["heavy", "plain", "pleasant", "leading"]
TASK_TYPES: Final[tuple[TaskType, ...]] = ("heavy", "plain", "pleasant", "leading")
"""The types of a task. `leading` means that it lets a member decide, teach or speak for the others."""
MAX_LIST_DAYS: Final = 400
"""The longest period of a `rota.list`."""

Called = Annotated[str, msgspec.Meta(min_length=1, max_length=60)]
"""A task's name, which is also its only id: members who use the same name mean the same task."""
Place = Annotated[int, msgspec.Meta(ge=0, le=4000)]


class Task(Body, frozen=True):
    """`rota.task`: defines or changes a recurring task, such as cooking.

    task: its name.
    days: the weekdays on which it is done (0 is Monday). An empty list ends the task.
    people: how many people it needs.
    weeks: the interval in weeks, counted from the week of `since`.
    """

    task: Called
    days: Annotated[list[Annotated[int, msgspec.Meta(ge=0, le=6)]], msgspec.Meta(max_length=7)]
    people: Annotated[int, msgspec.Meta(ge=1, le=10)] = 1
    weeks: Annotated[int, msgspec.Meta(ge=1, le=8)] = 1
    since: Day | None = None


class Say(Body, frozen=True):
    """`rota.say`: a member's opinion of a recurring task, such as cooking.

    task: the task's name.
    was: how she rates the work: `heavy`, `plain`, `pleasant` or `leading` (deciding, teaching or representing others).
    can: whether she can do it: `yes`, `rather not` or `no`.
    """

    task: Called
    was: TaskType | None = None
    can: Literal["yes", "rather not", "no"] | None = None


class Part(Body, frozen=True):
    """`rota.part`: how much of the rota's work a member does, and when she is away.

    quarters: her share, from 0 (none) to 4 (a full share).
    away: `[first day, last day]` of each absence.
    """

    quarters: Annotated[int, msgspec.Meta(ge=0, le=4)] | None = None
    away: Annotated[list[tuple[Day, Day]], msgspec.Meta(max_length=20)] | None = None


class Week(Body, frozen=True):
    """`rota.week`: the weekdays on which a member wants no shifts. Her share of the work stays the same.

    never: those weekdays (0 is Monday). An empty list allows all days.
    """

    never: Annotated[list[Annotated[int, msgspec.Meta(ge=0, le=6)]], msgspec.Meta(max_length=7)]


class ShiftList(Body, frozen=True):
    """`rota.list`: a plan of who does which task on which day. It takes effect when the council adopts a proposal.

    on: the id of the version of that proposal.
    day, days: the first day of the plan, and its length in days.
    tasks: `(name, type)` of each task, where the type is, for example, `heavy`.
    people: `(membership, share of the work relative to the others)` of each person.
    shifts: `[day, task, person]`, as indices into the period, `tasks` and `people`. A shift without a person is not
        assigned yet.
    """

    on: Bytes32
    day: Day
    days: Annotated[int, msgspec.Meta(ge=1, le=MAX_LIST_DAYS)]
    tasks: Annotated[list[tuple[Called, TaskType]], msgspec.Meta(min_length=1, max_length=100)]
    people: Annotated[
        list[tuple[Bytes32, Annotated[int, msgspec.Meta(ge=1, le=1600)]]], msgspec.Meta(min_length=1, max_length=200)
    ]
    shifts: Annotated[
        list[Annotated[list[Place], msgspec.Meta(min_length=2, max_length=3)]],
        msgspec.Meta(min_length=1, max_length=4000),
    ]


class Swap(Body, frozen=True):
    """`rota.swap`: a member offers one of her shifts for someone else to take. Anyone can offer an unassigned shift.

    list: the id of the shift list.
    shift: the shift's position in that list.
    """

    list: Bytes32
    shift: Place


class Take(Body, frozen=True):
    """`rota.take`: the author takes over a shift that another member offered, or withdraws her own offer.

    swap: the id of the offer, a `rota.swap` operation.
    """

    swap: Bytes32


ROTA_KINDS: Final[dict[str, type[Body]]] = {
    "rota.task": Task,
    "rota.say": Say,
    "rota.part": Part,
    "rota.week": Week,
    "rota.list": ShiftList,
    "rota.swap": Swap,
    "rota.take": Take,
}

ROTA_BODIES: Final = (Task, Say, Part, Week, ShiftList, Swap, Take)
