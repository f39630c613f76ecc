"""API types for quick questions, which are polls that decide nothing."""

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice


class ChoiceAnswer(Answer, frozen=True):
    """One option of a quick question (an informal poll), with the members who said yes, "if need be" or no to it."""

    answer: str
    """The text of the answer, or a time such as `2027-03-01 19:00`. Empty if the question is answered with yes or no.
    """
    yes: list[PersonAnswer]
    if_need_be: list[PersonAnswer]
    no: list[PersonAnswer]
    mine: AnswerChoice | None
    """The reader's own response."""


class QuickAnswer(Answer, frozen=True):
    """A quick question (an informal poll that decides nothing) with the members' responses so far."""

    ask: str
    title: str | None
    by: PersonAnswer
    time: int
    until: int
    """The time at which the question ends, or at which its author ended it early."""
    days: bool
    several: bool
    """True if people respond to every answer, as for days. Otherwise everyone chooses one."""
    of_people: bool
    """True if the question is about members: their names are answers, or part of a yes-or-no question.

    No answer is then shown as the best.
    """
    back: bool
    """True if the author has withdrawn the question. Its title and all responses are then hidden."""
    choices: list[ChoiceAnswer]
    people: int
    """The number of people who are asked to answer, without those who are away and have not answered."""
    missing: list[PersonAnswer]
    """The members who have not answered yet. If there are none, the question ends early."""
    said: int | None
    """The time of the reader's last response."""
    over: bool
