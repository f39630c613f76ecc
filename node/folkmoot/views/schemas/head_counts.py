"""The API's answers about who stands behind a federation's result. Numbers of people are the communes' own claims."""

from typing import Literal

from msgspec import field

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.tallies import SharedVote


class HeadLine(Answer, frozen=True):
    """How many member councils, and how many of their people, stand behind a federation's result."""

    answer: Literal["yes", "no"] | None
    """The answer that the figures are about: `no` if it was refused and a council said no, otherwise `yes`.

    Null for a vote among options. The figures are then about all answers that counted.
    """
    councils: int
    """The number of member councils that gave that answer with their whole vote."""
    asked: int
    """The number of member councils that were asked."""
    by_delegates: int
    """For how many of `councils` the delegates decided alone. They count no people."""
    behind: int | None
    """At least so many people gave that answer themselves; null if no figure has arrived."""
    people: int
    """The number of people in all councils that were asked. Someone who is in two of them counts twice."""
    unknown: int
    """The number of people in the communes that gave that answer but sent no figure, and in the rows' `unknown`."""
    split: int = 0
    """The number of councils that split their vote between answers, if `answer` is not null."""
    of_federations: bool = False
    """True if all councils that were asked have member councils themselves."""
    opposed: int = 0
    """The number of councils that gave the opposite answer with their whole vote, if `answer` is not null."""
    offered: str | None = None
    """In a middle tier's ballot on one answer to a vote above, that answer in words; otherwise null.

    The figures are then about those who gave this answer, whether it won or not.
    """
    shared: int = 0
    """For how many of `councils` the vote was shared among their members' answers."""


class HeadRow(Answer, frozen=True):
    """The answer that counted for one member council, whose answer it was, and how many people gave it."""

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    answer: str | None
    """The answer in words; null if none counted, or the vote was secret."""
    source: Literal["decision", "lead", "shared", "delegate", "secret", "none"]
    """Whose answer it was.

    `decision`: the council decided it. `lead`: it led among the members. `delegate`: the delegate chose it, or the
    delegates of a federation that did not ask its communes. `secret`: the vote was secret. `none`: no vote counted.
    `shared`: the vote was shared among the members' answers, and `answer` says only that.
    """
    behind: int | None
    """At least so many of its people gave that answer themselves, and never all; null without a figure.

    For a commune's shared vote, it is the number of answers, which can be all.
    """
    people: int
    """The number of people that the council claimed to have."""
    unknown: int = 0
    """For a federation, the number of people in its communes that gave that answer, but sent no figure.

    It includes all of its communes with fewer than ten members, whatever they answered.
    """
    is_federation: bool = False
    """True if the council has shown that it has member councils itself."""
    councils: "list[HeadRow]" = field(default_factory=list)
    """A federation's own member councils, if its log is on this node and it shares its debate with the reader."""
    shared: SharedVote | None = None
    """If `source` is `shared`, among how many answers, and their totals; otherwise null."""
    too_few_answered: bool = False
    """True if `source` is `none`, and this node knows that members answered, but too few gave the same answer."""


class HeadCounts(Answer, frozen=True):
    """Who stands behind a federation's result, in all and for each member council."""

    total: HeadLine
    """The figures of all councils together."""
    councils: list[HeadRow]
    """All councils that were asked, by name."""
