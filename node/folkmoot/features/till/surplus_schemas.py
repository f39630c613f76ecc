"""API types for dividing surplus money among members, by how long they worked and how hard the work was."""

from typing import Literal

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class HeavyAnswer(Answer, frozen=True):
    """A ballot in which members rated how hard each task is, to weight their hours when a surplus is shared."""

    ballot: str
    title: str | None
    marks: dict[str, int]
    """Each task with its median rating."""


class DoneAnswer(Answer, frozen=True):
    """A task, such as cooking, and the minutes of work for the council on it that other members have confirmed."""

    task: str
    minutes: int


class EarnedAnswer(Answer, frozen=True):
    """The amount that one member gets when surplus money is divided by work, and the minutes that they worked."""

    who: PersonAnswer
    minutes: int
    """The minutes that the member worked on tasks with a rating."""
    amount: int


class ShareAnswer(Answer, frozen=True):
    """A draft proposal for dividing surplus money among the members: each person's share, and the proposal's text."""

    unit: str
    amount: int
    parts: list[EarnedAnswer]
    without: list[DoneAnswer]
    """Work on tasks without a rating in that vote, which does not count."""
    left: list[str]
    """People who worked and have left since."""
    title: str
    text: str


class PaidAnswer(Answer, frozen=True):
    """One person's share of the surplus money that the council has decided to pay out, and whether it was paid."""

    who: PersonAnswer
    amount: int
    entry: str | None
    """The id of the accounting entry with their share. Null if a treasurer has not recorded it yet."""
    state: Literal["open", "waits", "owed", "given", "done"]
    """`waits`: another treasurer has to confirm it, since no one can pay themselves; `owed`: the money was not paid
    yet; `given`: they have not confirmed that they received it.
    """


class AgreedAnswer(Answer, frozen=True):
    """An adopted proposal that divides the council's surplus money among members, and the state of each payment."""

    version: str
    proposal: str
    title: str | None
    unit: str
    until: str | None
    """The last day whose hours the text covers. Null if it names none."""
    parts: list[PaidAnswer]


class EffortAnswer(Answer, frozen=True):
    """The data for dividing surplus money: the members' work, votes on how hard each task is, and earlier payouts."""

    done: list[DoneAnswer]
    """Work for everyone by task, starting with the most minutes."""
    votes: list[HeavyAnswer]
    """Votes that have ended and rate a task that was done, the latest first."""
    since: str
    """The first day whose hours were not shared out yet. Before the first time, it is the first day of this year."""
    agreed: list[AgreedAnswer]
    """The adopted texts, the latest first."""
