"""The JSON that the API returns about the rota, the plan of who does which recurring task on which day."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer

TaskSort = Literal["heavy", "plain", "pleasant", "leading"]


class TaskAnswer(Answer, frozen=True):
    """A recurring task on the rota, such as cooking: when it is done, by how many people, and how hard it is."""

    task: str
    days: list[int]
    """The weekdays on which the task is done. 0 is Monday."""
    people: int
    weeks: int
    """The interval in weeks: 1 for a task that is done every week."""
    since: str | None
    """A day such as `2027-03-01`. Intervals of several weeks are counted from its week on."""
    sort: TaskSort
    """How hard the task is, according to most members.

    `leading`: someone decides, teaches or represents others in it.
    """
    was: TaskSort | None
    """How hard the task is, according to the member who asks. Null if they have not said so."""
    can: Literal["yes", "rather not", "no"]
    """Whether the member who asks can do the task, as they said."""


class ShiftAnswer(Answer, frozen=True, omit_defaults=True):
    """One person's turn at a task on the rota: the day, the task, who has it, and whether they seek a replacement."""

    of: str
    """The id of the operation `rota.list` that contains the shift."""
    number: int
    """The index of the shift in the list of shifts that contains it."""
    day: str
    task: str
    who: PersonAnswer | None
    """The person who has the shift. Null if no one has it, or if the person has left."""
    offer: str | None
    """The operation `rota.swap` with which someone looks for a replacement."""
    late: bool
    """True if the member who asks wanted to take the shift, but someone else was first."""
    instead: bool
    """True if the member who asks looked for a replacement for this shift, and someone else has taken it."""
    finished: bool = False
    """True if the hours of this shift are recorded, so that it needs no replacement. Otherwise it is left out."""


class FaultAnswer(Answer, frozen=True):
    """A problem with a plan of who does which task on which day (a list of shifts for the rota).

    kind: `cannot`, `away` or `twice` if a shift is assigned to someone who cannot do the task, is away that day, or has
        the task already; `part` if someone is left out, or their workload differs from what they offered; `uneven` if
        the work could be spread more evenly, or more wishes could be met.
    """

    kind: Literal["cannot", "away", "twice", "part", "uneven"]
    who: PersonAnswer | None
    day: str | None
    task: str | None


class ListAnswer(Answer, frozen=True):
    """A proposed plan of who does which task from the day `first` to `last`, which the council has not decided yet."""

    id: str
    proposal: str
    by: PersonAnswer
    first: str
    last: str
    faults: list[FaultAnswer]


class RotaAnswer(Answer, frozen=True, omit_defaults=True):
    """A council's rota (who does which task on which day), with the workload and absences of the member who asks."""

    tasks: list[TaskAnswer]
    shifts: list[ShiftAnswer]
    """The shifts from today on, by day, from the lists of shifts in force."""
    done: list[ShiftAnswer]
    """Tasks that this member did in the last two weeks and has not recorded yet as hours for everyone."""
    quarters: int
    """The share of the shifts that this member does, in quarters of the usual share. 4 is the usual one."""
    away: list[tuple[str, str]]
    """The periods in which this member is away, without past ones."""
    proposed: list[ListAnswer]
    next: str
    """The day on which the next list of shifts starts: the one after the last list, but not today in the second half of
    the day.
    """
    never: list[int] = msgspec.field(default_factory=list)
    """Weekdays on which this member is never available. 0 is Monday. Left out if there are none."""


class NextShiftsAnswer(Answer, frozen=True):
    """A draft of the rota's next list of shifts, which a member can propose to the council.

    Everyone has an equal share of the work, and no one has tasks that they cannot do.

    The fields are those of the operation `rota.list`.
    """

    day: str
    days: int
    tasks: list[tuple[str, TaskSort]]
    people: list[tuple[str, int]]
    """The memberships, each with their share of the shifts relative to the others."""
    shifts: list[list[int]]
    title: str
    """The title of a proposal with this list of shifts, in the requested language. `text` is its text."""
    text: str


class DidAnswer(Answer, frozen=True):
    """A task on the rota that a member has done: its name, the day, and how many minutes it usually takes."""

    day: str
    task: str
    minutes: int
    """The time that the task usually takes, in minutes."""
