"""The JSON that the API returns about surveys, in which a council asks its member councils to rate statements."""

from typing import Literal

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer

SurveyVoteState = Literal["unasked", "open", "few", "ready", "sent"]


class StatementAnswer(Answer, frozen=True):
    """One statement of a survey (`words` is its text), and how much support it has in the member councils (communes).

    `lowest` is the smallest fraction of members who said yes in any commune, and `apart` is the gap between the largest
    and the smallest. Both are given as `(numerator, denominator)`.
    """

    words: str
    lowest: tuple[int, int] | None
    """The share of members who said yes in the commune where it is lowest. Null while no commune has answered."""
    apart: tuple[int, int] | None
    """The difference between the highest and the lowest share of members who said yes in a commune.

    Null while no commune has answered.
    """


class SurveyedCouncil(Answer, frozen=True):
    """The vote totals of one member council (commune) in a survey, signed by the computers that counted them."""

    seat: str
    council: str
    name: str
    ballot: str
    """The id of the ballot in which its members answered. The ballot is in that council's own log."""
    people: int
    voted: int
    signed: int
    """The number of computers that signed the result."""
    sums: list[tuple[int, int, int]]
    """The numbers of members who said no, if need be, and yes to each statement.
    Those who gave no answer count as no.
    """


class SurveyAnswer(Answer, frozen=True):
    """A survey that a council puts to its member councils (communes), with their answers. It decides nothing."""

    survey: str
    council: str
    title: str | None
    text: str | None
    by: PersonAnswer
    time: int
    until: int
    back: bool
    over: bool
    statements: list[StatementAnswer]
    councils: list[SurveyedCouncil]
    missing: list[str]
    """The names of the communes that have not sent their answers."""
    order: list[int]
    """The indexes of the statements, first the one on which all communes agree the most."""
    differ: int | None
    """The index of the statement on which communes differ the most. Null while fewer than two have answered."""


class LocalSurveyVote(Answer, frozen=True):
    """The progress of a member council (commune) in answering a survey, according to its log on this node.

    Its vote is not opened yet, still open, or counted. The totals are then ready to send, sent, or not publishable.
    """

    seat: str
    council: str
    name: str
    ballot: str | None
    state: SurveyVoteState
    """`unasked`: no one has opened the vote there. `few`: the result cannot be published,
    for example because fewer than five people voted.
    """
    reason: str | None = None
    """A sentence, or null. With `few`: why the result cannot be published. The council can vote again.
    With `sent`: what the result waits for before it counts.
    """
