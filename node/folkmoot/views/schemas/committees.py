"""API response types for committees (members who may decide a subject for the council) and their decisions.

`ComingAnswer` has a council's offices and committees as they will be once pending decisions take effect.
"""

from typing import Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.councils import OfficeAnswer
from folkmoot.views.schemas.people import PersonAnswer


class CommitteeDecision(Answer, frozen=True):
    """A decision that a committee made by a ballot, and whether it stands, was set aside by the council, or lapsed."""

    ballot: str
    """The ballot's id."""
    title: str | None
    """The ballot's title; null if it was erased or has not arrived on this node yet."""
    epoch: int
    """The number of the council's signed state (epoch) in which the decision took effect or was found to have none."""
    state: Literal["stands", "set aside", "lapsed"]
    """Whether the decision stands, was set aside by the council, or lapsed."""
    words: str
    """The decision, or why it has no effect, in a sentence."""


class CommitteeElection(Answer, frozen=True):
    """A committee's latest standing election for a role. It gives the winners no rights."""

    ballot: str
    """The ballot's id."""
    committee: str
    """The name of the committee that voted."""
    role: str
    """What follows the first colon of the ballot's title, or else the whole title."""
    winners: list[str]
    """The winning options, as the opener named them; empty if no candidate won."""
    members: list[PersonAnswer]
    """The present members who have those names."""


class CommitteeAnswer(Answer, frozen=True):
    """A committee that decides one subject for the council: its name, remit, members and past decisions."""

    committee: str
    """The committee's name."""
    remit: str
    """The decisions that the committee may take; empty if it was dissolved."""
    members: list[PersonAnswer]
    """The committee's members; empty if it was dissolved."""
    since: int | None
    """The number of the epoch (the council's signed state) since which the committee may take these decisions.

    Null if the committee was dissolved.
    """
    dissolved: bool
    """True if the committee no longer exists."""
    decisions: list[CommitteeDecision]
    """The committee's decisions, the latest first."""
    elections: list[CommitteeElection] = msgspec.field(default_factory=list)
    """Whom it has elected, by role; empty if it was dissolved."""


class ComingAnswer(Answer, frozen=True):
    """A council's offices, committees and other settings, as they will be once all pending decisions have taken effect.

    New changes have to build on this state.
    """

    offices: list[OfficeAnswer]
    """The offices, with their holders."""
    committees: list[CommitteeAnswer]
    """The committees. Their lists of decisions and elections are empty here."""
    matters: list[tuple[str, str]]
    """The subjects on which parent councils may decide, each as the parent council's id and the subject."""
    suspended: list[str]
    """The memberships of member councils that cannot vote for now."""
    away: list[str]
    """The members who say that they are away."""
