"""What the members of a council answered in a ballot above it, added up as advice for their delegate."""

from typing import Any, Literal

from folkmoot.views.schemas.base import Answer

Measure = Literal["answers", "first places", "points", "median"]


class OptionTotal(Answer, frozen=True):
    """The support that one option has among the members who answered."""

    name: str
    """The option, or an answer such as `yes`."""
    total: int
    """Its support, in the unit that `AnswerTotals.measure` names."""


class AnswerTotals(Answer, frozen=True):
    """Each member's latest answer to a ballot above, added up, and compared with the delegate's vote."""

    answered: int
    """The number of members whose answer is counted."""
    measure: Measure
    """What the totals are: how many chose an option, how many ranked it first, its points, or its median grade."""
    options: list[OptionTotal]
    """The highest total comes first. Empty in a middle tier that adds up its communes' shared votes instead."""
    choice: Any
    """The vote that these answers advise, as it is signed. Null without answers, or if yes and no are tied."""
    words: str | None
    """The same vote as a voter would type it."""
    tied: bool
    """True if a tie had to be broken to find that vote."""
    of_delegates: bool = False
    """True if the council has member councils, whose delegates gave these answers."""
    bound: bool = False
    """True if an instruction, a lead or enough lists are the council's vote, and not this advice or the delegate."""
    delegate: str | None = None
    """The name of the delegate, if they have voted."""
    voted: Any = None
    """The delegate's vote, in the form of `choice`; null if there is none."""
    later: int = 0
    """The number of members who gave, changed or withdrew an answer after that vote, by the signers' clocks."""
    earlier: Any = None
    """What `choice` was when the delegate voted; null if there was none, or it is unknown."""
    differs: bool = False
    """True if the delegate had advice when they voted, and their vote is neither `earlier` nor `choice`."""
    summary: str = ""
    """The advice and the delegate's vote in sentences. Empty if there is no answer, or if `bound` is true."""
    voted_at: int | None = None
    """When the delegate signed their latest vote (ms), even if an instruction replaces it; null if there is none."""
    voted_first: bool = False
    """True if all of these answers came after that vote, by the signers' clocks."""
    unchanged: bool = False
    """True if the delegate voted first, and that vote counts although it is not `choice`."""
    can_lead: bool = False
    """True if a leading answer or a tally counts in this vote. The delegate is then not judged by these totals."""
    can_bind: bool = False
    """True while a middle tier votes on its answer, so that enough equal answers take the place of its delegate's."""
    has_options: bool = False
    """True if the vote is among options, and false if it has answers such as `yes`."""
