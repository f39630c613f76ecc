"""The plan by which a founder starts a federation in one step."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.federation_margin import FederationWarning


class StartApplicant(Answer, frozen=True):
    """A council that has applied to a federation which has not started yet."""

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    people: int | None
    """The number of people that the council claims to have; null if it did not say."""
    code: str
    """The code that the council's own members see. An impostor with the same name has another."""
    application: str | None
    """The id of its application; null until that has been entered in the log."""
    chosen: bool
    """True if the plan gives it a seat."""
    rescued: bool
    """True if its members have replaced its tellers, which the start has to accept."""
    obstacle: Literal["program", "rescues"] | None
    """Why it cannot get a seat: its program is too old, or its members have replaced its tellers more than once."""
    computer: Literal["counts", "spare", "unreachable", "none"]
    """Whether its teller will count here, is offered but not needed, is offered but not connected,
    or is not offered.
    """
    is_federation: bool = False
    """True if the council has shown that it has member councils itself."""


class StartPlan(Answer, frozen=True):
    """What a founder signs to choose the tellers, seat the applicants and leave, all in one epoch."""

    applicants: list[StartApplicant]
    """The councils that have applied, whether or not they are chosen."""
    profile: str
    """The tellers' profile after the start. With `1`, this node remains the only teller."""
    unreachable: list[str]
    """The names of the councils whose tellers the plan does without, if it would have more tellers with them."""
    endorsement: bool
    """True if the member councils will have to approve what the delegates decide."""
    minimum: int
    """The lowest number of councils with which the federation can start."""
    maximum: int
    """The highest number of councils with which it can start."""
    obstacle: Literal["too-few", "too-many"] | None
    """Why it cannot start with the chosen councils."""
    decided_alone: list[str]
    """What the founder has already decided alone, in words. The member councils will be warned of it."""
    terms: str
    """A digest of the chosen councils, their codes and the tellers. Entering the applications does not change it."""
    effects: list[str]
    """The changes to move in this order before leaving, as canonical CBOR in hex.

    Until an application is in the log, its council's id stands in for it, and the node refuses the batch.
    """
    warnings: list[FederationWarning] = msgspec.field(default_factory=list)
    """Computers whose loss would end the federation, and councils that supply two tellers."""
    key_warnings: list[str] = msgspec.field(default_factory=list)
    """What to tell the founder before the start: which of the new tellers have not confirmed their keys."""


class StartAnswer(Answer, frozen=True):
    """The start of a federation, as its founder has signed it."""

    plan: StartPlan
    """What the founder has signed."""
    operation: str
    """The id under which the founder's departure was recorded."""
    effective: bool
    """True if the start is known to have taken effect."""
