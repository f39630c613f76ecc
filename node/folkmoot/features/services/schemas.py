"""The API's types for commissioned services."""

from typing import Annotated, Literal

import msgspec

from folkmoot.views.schemas import Answer
from folkmoot.views.schemas.people import PersonAnswer

ServiceStep = Literal["draw", "drawing", "appoint", "no committee", "wait", "assess", "grading", "graded", "ended"]


class PromiseAnswer(Answer, frozen=True):
    """A promise of a service, with its grades."""

    promise: str
    """Its words in the adopted text."""
    grade: int | None
    """The median from 0 to 5, the lower of the middle two; null if no one has graded it."""
    graded: int
    """How many people have graded it."""


class ServiceTermsAnswer(Answer, frozen=True):
    """The terms in one adopted version of a text, and their assessment."""

    version: str
    """The version's id."""
    provider: str
    """Who provides the service."""
    amount: int
    """All that may be paid, including earlier periods, in the currency's smallest coin."""
    unit: str
    """The currency's code."""
    review: str
    """The day from which it is assessed, such as `2027-03-01`."""
    committee: str
    """The name of the committee that assesses it."""
    lot: int
    """How many people are drawn by lot for that committee, or 0."""
    promises: list[PromiseAnswer]
    """The promises, in the order of the text."""
    asked: int
    """How many people could vote in `ballots`."""
    ballots: list[str]
    """The counted votes from which the grades come. Each person's first grade for a promise counts."""


class ServiceAnswer(Answer, frozen=True):
    """A service that the council has commissioned."""

    proposal: str
    """The id of its text."""
    title: str | None
    """The title in force; null if it is not available."""
    terms: ServiceTermsAnswer | None
    """The terms in force; null if the text in force has none that can be read."""
    earlier: list[ServiceTermsAnswer]
    """Earlier terms that were graded, the latest first."""
    step: ServiceStep | None
    """What comes next; null without `terms`."""
    running: str | None
    """The id of the vote or the draw that is under way, or null."""
    assessors: list[PersonAnswer]
    """The members of the committee, or those who were drawn for it."""
    waiting: list[PersonAnswer]
    """The assessors who have no counted vote yet."""
    warnings: list[str]
    """A sentence if assessors seem to do the work themselves."""


class ServiceAsked(Answer, frozen=True, forbid_unknown_fields=True):
    """The terms to propose. With `proposal`, whatever is left out stays as it is."""

    proposal: str | None = None
    """The id of the service whose text is to be replaced; null for a new one."""
    action: Literal["change", "renew", "end"] = "change"
    """With `proposal`: `renew` adds another period and its amount, and `end` ends the service."""
    provider: str | None = None
    """Who provides it: members, a committee, or someone outside."""
    amount: str | None = None
    """The total as people type it, such as `1,200.00 EUR`."""
    promises: list[str] | None = None
    """One to five promises."""
    review: str | None = None
    """The review date, such as `2027-03-01`."""
    committee: str | None = None
    """The name of the committee that assesses it."""
    lot: Annotated[int, msgspec.Meta(ge=0, le=99)] | None = None
    """How many assessors to draw by lot, instead of `committee`."""
    language: str = "en"
    """The language of a new text."""


class ServiceDraft(Answer, frozen=True):
    """The text to sign as `proposal.open` or `proposal.amend`."""

    text: str
    """The whole text."""
    replaces: str | None
    """The id of the version that it replaces; null for a new service."""
    warnings: list[str]
    """A sentence if assessors seem to do the work themselves."""


class ServiceVoteAsked(Answer, frozen=True, forbid_unknown_fields=True):
    """A member's wish to start the assessment of a service, or the draw of its assessors."""

    membership: str
    """The member who will sign."""
    lasts: Annotated[int, msgspec.Meta(ge=0, le=1 << 40)]
    """The time until it ends, in seconds: at most 30 days more than the charter's minimum."""
    step: Literal["assess", "draw"] = "assess"
    """Which of the two to start."""
