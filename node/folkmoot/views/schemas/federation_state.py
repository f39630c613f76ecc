"""The API's summaries of a federation: who takes part, where a question stands, and what a delegate is told."""

from typing import Literal

from folkmoot.views.schemas.ballots import SeatVote
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.outcomes import Setback


class SeatActivity(Answer, frozen=True):
    """How a member council takes part in its federation."""

    council: str
    """The member council's id."""
    until: int | None
    """The end of its delegate's term; null if no delegate is in office."""
    answered: int | None
    """When the latest ballot that it answered was opened; null if it has answered none."""
    teller: Literal["on", "off"] | None
    """Whether this node reaches the tellers that the council supplies; null if it supplies none."""


class FederationActivity(Answer, frozen=True):
    """A federation's member councils, and how many tellers it has, this node reaches, and a result needs."""

    seats: list[SeatActivity]
    """The member councils."""
    tellers: int
    """The number of the federation's tellers."""
    reached: int
    """How many of them this node reaches now."""
    needed: int
    """How many of them have to sign a result."""


class QuestionProgress(Answer, frozen=True):
    """Where a federation's question stands."""

    stage: str
    """As in `DelegateAssentAnswer`, or `answered` for a question from further up."""
    needs_communes: bool
    """True if it takes effect only once the member councils endorse it."""
    agreed: list[str]
    """The names of the members that agreed without a ballot."""
    needed: int
    """How many have to agree, in the stage `delegates`."""
    deadline: int | None
    """Until when the running ballot takes answers at the latest; null if there is none."""
    endorsement: EndorsementAnswer | None
    """The member councils' answers; null until they are asked."""
    all_answered: bool = False
    """True if everyone has answered, so that the ballot ends ten minutes after the last answer."""
    setback: Setback | None = None
    """Why the last attempt to decide it failed; null if none has."""
    late_end: int | None = None
    """As in `ResultLine`, for the ballot that has the last word."""

    @property
    def end(self) -> int | None:
        """`deadline`, under the name that other answers give it."""
        return self.deadline


class InstructionAnswer(Answer, frozen=True):
    """A council's latest decision on its vote in a ballot of its parent council."""

    ballot: str
    """The id of the parent council's ballot."""
    title: str | None
    """The ballot's title, or a label for the vote further up that it answers; null if there is none."""
    deadline: int
    """The time at which the ballot ends."""
    seat: SeatVote
    """The council's vote in that ballot, with its instruction."""
    reason: str | None
    """The reason in the decision, or else its proposer's. Null if there is none, or it was erased."""
