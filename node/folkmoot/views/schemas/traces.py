"""The API's answer for listing the ballots of parent councils in which this node's councils took part."""

from folkmoot.views.schemas.base import Answer


class AboveLine(Answer, frozen=True):
    """A summary of a parent (or higher) council's ballot in which a council of this node took part.

    It has the ballot's title and deadline, the council that held it, and the result in words.
    """

    ballot: str
    """The ballot's id."""
    title: str | None
    """The ballot's title; null if the proof does not have it."""
    council: str
    """The id of the council that opened the ballot."""
    name: str
    """The name with which the council that opened the ballot was founded."""
    words: str | None
    """The result of the ballot in words."""
    deadline: int
    """The deadline with which the ballot was opened."""
