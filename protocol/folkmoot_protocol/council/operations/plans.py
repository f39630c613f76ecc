"""The bodies (fields) of postings about plans, in which members say what they need and what they can provide."""

from typing import Annotated, Final, Literal

import msgspec

from .base import Body, Bytes32, Index, PostingBody, Time

__all__ = [
    "LAST_ROUND",
    "MAX_ITEMS",
    "MAX_PEOPLE",
    "MAX_TOTAL",
    "PLAN_KINDS",
    "PlanAgain",
    "PlanEnd",
    "PlanOpen",
    "PlanPass",
    "PlanSay",
    "PlanState",
]

LAST_ROUND: Final = 3
MAX_ITEMS: Final = 20
MAX_PEOPLE: Final = 10**10
MAX_TOTAL: Final = 10**15
"""The largest amount, in hundredths. JavaScript and spreadsheets still read it exactly."""
PlanState = Literal["open", "proposed", "rejected", "waiting", "in force", "withdrawn"]
_Amount = Annotated[int, msgspec.Meta(ge=0, le=MAX_TOTAL)]
_Figures = Annotated[list[tuple[_Amount, _Amount]], msgspec.Meta(min_length=1, max_length=MAX_ITEMS)]
_People = Annotated[int, msgspec.Meta(ge=0, le=MAX_PEOPLE)]
_Round = Annotated[int, msgspec.Meta(ge=1, le=LAST_ROUND)]


class PlanOpen(PostingBody, frozen=True):
    """`plan.open`: starts a plan. names: its items, one per line. until: how long members are asked."""

    title: Index
    names: Index
    until: Time


class PlanSay(PostingBody, frozen=True):
    """`plan.say`: a member's figures, or the totals of a seat's council. They replace the earlier ones.

    figures: what is needed and what can be provided of each item, in hundredths.
    at: when she answered, which is before the signature if her phone was offline.
    people: how many people's figures a seat's totals include.
    """

    plan: Bytes32
    round: _Round
    figures: _Figures
    at: Time
    people: _People = 1


class PlanAgain(PostingBody, frozen=True):
    """`plan.again`: the author of a plan asks everyone again."""

    plan: Bytes32
    round: _Round
    until: Time


class PlanEnd(PostingBody, frozen=True):
    """`plan.end`: the author of a plan withdraws it."""

    plan: Bytes32


class PlanPass(PostingBody, frozen=True):
    """`plan.pass`: repeats a plan of a council above, with its progress and its totals at the top.

    origin: the id of its `plan.open`, a space, and the digest of its words. It is the same in every tier.
    """

    origin: Annotated[str, msgspec.Meta(min_length=1, max_length=128)]
    title: Index
    names: Index
    round: _Round
    until: Time
    state: PlanState
    figures: _Figures
    people: _People


PLAN_KINDS: Final[dict[str, type[Body]]] = {
    "plan.open": PlanOpen,
    "plan.say": PlanSay,
    "plan.again": PlanAgain,
    "plan.end": PlanEnd,
    "plan.pass": PlanPass,
}
