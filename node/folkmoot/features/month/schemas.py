"""API response types for planning a month's chores: the hours that members promise, their shifts, and the work done."""

from typing import Literal

from folkmoot.features.rota.schemas import DidAnswer, NextShiftsAnswer
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class GivesAnswer(Answer, frozen=True):
    """How many hours one member promised to work in a month, and how many shifts the month's plan gives them."""

    who: PersonAnswer
    hours: int
    """The hours that the member promised in the ballot. 0 for people who have tasks without having promised hours."""
    times: int
    """The number of shifts that the member has in the list of shifts."""


class OthersAnswer(Answer, frozen=True):
    """The work that one member did for the whole council in a month, and that no one has confirmed yet."""

    who: PersonAnswer
    entries: list[str]
    """The ids of the accounting entries about this work, at most as many as one `book.sign` operation can confirm."""
    did: list[DidAnswer]


class MonthPlanAnswer(Answer, frozen=True):
    """A month's plan as one member sees it: the next step, the hours needed and promised, and the shifts."""

    step: Literal["tasks", "ask", "answer", "answered", "list", "agree", "agreed", "do"]
    """What comes next: list the tasks; ask how many hours everyone can give; answer that; create the list; agree
    with it; do the tasks.

    `answered`, `agreed`: this member has done that, and waits for the others.
    """
    first: str
    """The first day of the planned work, such as `2027-05-01`.

    If the month had begun before it was planned, it is a later day.
    """
    last: str
    times: list[tuple[str, int]]
    """Each task, with the number of times that it is due."""
    hours: int
    """The number of hours needed: as many as someone asked for, or according to the tasks' usual length."""
    title: str
    """The name of the plan for the month's work. By default, it is similar to that of the last plan."""
    ballot: BallotLine | None
    """The latest ballot that asks everyone for their hours."""
    gives: list[GivesAnswer]
    """How many hours each member promised, the highest number first. Empty until a list of shifts can be made from
    them.
    """
    next: NextShiftsAnswer | None
    """A draft of the list of shifts. Null once someone has proposed a list."""
    proposal: str | None
    """The id of the proposal with the list of shifts. Null until someone has proposed it."""
    done: list[DidAnswer]
    """Tasks that this member did in the last two weeks and has not recorded yet as hours for everyone."""
    written: int
    """The minutes of work for everyone that members have recorded for these days.

    Entries that do not count yet are left out.
    """
    others: list[OthersAnswer]
    """Work that other members did, and that this member can confirm."""
