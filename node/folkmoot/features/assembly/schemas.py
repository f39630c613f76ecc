"""The API's types for general assemblies and their minutes."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class AssemblyLine(Answer, frozen=True):
    """A general assembly in short."""

    assembly: str
    """The id of its invitation."""
    begins: int
    stage: Literal["called", "on", "held", "cancelled"]
    """`called`: it is still to come. `on`: it can decide now. `held`: it is over."""
    votes: list[str]
    """The ids of its votes."""


class AssemblyItemAnswer(Answer, frozen=True):
    """One agenda item in the minutes of an assembly."""

    title: str | None
    words: list[str]
    """How it was to be decided, each vote on it, and the texts that were voted on, in paragraphs."""
    winners: list[str]
    """The names of the members who took office."""
    changes: tuple[str, ...] = ()
    """The title and the rows of each effect that its votes had, as lines."""


class AssemblyMinutesAnswer(Answer, frozen=True):
    """The minutes of a general assembly. They say who took part in each vote, but not how anyone voted."""

    line: AssemblyLine
    headline: str
    """When it was to begin and, if it could not decide anything or is unconfirmed, that."""
    words: list[str]
    """The place, the notice, the chairs, the attendance, and when voting began and ended, in paragraphs."""
    items: list[AssemblyItemAnswer]
    seals: list[str]
    """The seals of its proof. There are several if the tellers changed during the assembly."""
    unconfirmed: str | None = None
    """The same as `headline` if the tellers' confirmation may only be missing on this node. Otherwise null."""
