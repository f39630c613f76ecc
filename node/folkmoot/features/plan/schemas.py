"""The JSON of plans. Amounts are whole hundredths: 150 means 1.5."""

from typing import Annotated, Any, Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.council.operations.plans import PlanState

PlanStep = Literal["start", "answer", "again", "withdraw", "pass", "send", "propose"]


class PlanTotals(Answer, frozen=True):
    """The figures of one or more people."""

    figures: list[tuple[int, int]]
    """For each item, what is needed and what can be provided, in hundredths."""
    people: int
    """How many people's figures are included."""


class PlanReply(Answer, frozen=True):
    """The figures of a member, or the totals that a delegate sent."""

    by: PersonAnswer
    totals: PlanTotals
    round: int
    time: int
    crossed: bool
    """Whether two devices gave different answers without knowing of each other. The one with the later date counts."""


class PlanText(Answer, frozen=True):
    """A proposal that was made from a plan."""

    proposal: str
    title: str | None
    state: PlanState
    matches: bool
    """Whether the plan's present totals were found in its text."""


class PlanParent(Answer, frozen=True):
    """A common council that asks for this council's totals."""

    council: str
    name: str
    sent: PlanReply | None
    """What our delegate sent, according to that council's log."""
    outdated: bool = False
    """Whether a later answer or a departure explains why `sent` differs from the present totals."""
    departed: list[PersonAnswer] = msgspec.field(default_factory=list)
    """The former members whose figures make up that difference."""


class CommonPlanAnswer(Answer, frozen=True):
    """A plan, as the members of one council see it."""

    plan: str
    title: str
    items: list[str]
    by: PersonAnswer | None
    """Who started it, or passed it down. Null if it has yet to be passed down to this council."""
    round: int
    """From 1 to 3."""
    until: int
    """Until when members are asked. Later answers count too."""
    state: PlanState
    """`waiting` means that a text was adopted, and the member councils have yet to endorse it."""
    totals: PlanTotals
    """The sum of `answers`."""
    answers: list[PlanReply]
    missing: list[PersonAnswer]
    """The members who have not answered in this round."""
    overall: PlanTotals | None
    """The totals of the council that started the plan. Null in that council."""
    reported: int | None
    """If `state` and `overall` are only someone's report from a higher tier: when it was made."""
    parents: list[PlanParent]
    texts: list[PlanText]


class PlanStepAsked(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A step that a member wants to take. `start` needs `title` and `items`, and all others need `plan`."""

    step: PlanStep
    plan: str = ""
    title: str = ""
    items: list[str] = []
    days: Annotated[int, msgspec.Meta(ge=1, le=365)] = 14
    """For `start` and `again`: how long members are asked."""
    figures: dict[str, tuple[str, str]] = {}
    """For `answer`: an item's name -> what is needed and what can be provided, as people type them."""
    round: Annotated[int, msgspec.Meta(ge=1)] | None = None
    """For `answer` and `again`: the round that the member saw; by default the present one."""
    age: Annotated[int, msgspec.Meta(ge=0)] = 0
    """For `answer`: how long it has waited to be sent, in ms."""
    parent: str = ""
    """For `send`: the common council, if the request is made in the council whose totals are sent."""


class PlanStepDraft(Answer, frozen=True):
    """The operation to sign for a step, in `council`. `fields` has ids and attachments as text."""

    council: str
    kind: str
    fields: dict[str, Any]
    needs: list[str]
