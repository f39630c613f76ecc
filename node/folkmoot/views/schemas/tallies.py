"""The API's answers about a vote that is shared among the lists of a council's members (`folkmoot/10`)."""

from msgspec import field

from folkmoot.views.schemas.answer_totals import Measure
from folkmoot.views.schemas.base import Answer


class SharedTotal(Answer, frozen=True):
    """The support that one option has in a shared vote."""

    name: str
    """The option."""
    total: float
    """Its support, in the unit that `SharedVote.measure` names, rounded to two decimals."""


class SharedVote(Answer, frozen=True):
    """A member council's vote that is shared among its members' answers. It has no single answer."""

    number: int
    """The number of those answers, as the council itself claims it."""
    of_councils: bool
    """True for a federation. `number` then counts its member councils, and each has one vote in `options`."""
    measure: Measure | None = None
    """What the totals in `options` are, as in `AnswerTotals`; null in an election."""
    options: list[SharedTotal] = field(default_factory=list)
    """The total of each option, the highest first. Empty in an election, which only shows its overall result."""


class OurShare(Answer, frozen=True):
    """How a council shared its own vote in a ballot above that has ended."""

    number: int
    """The number of answers among which it was shared."""
    of_councils: bool
    """True for a federation, in which `number` counts its member councils."""
    is_counted: bool | None
    """Whether that vote is in the result; null if the logs on this node cannot show it."""
