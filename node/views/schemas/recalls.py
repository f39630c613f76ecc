"""The API's request and answer for planning the recall of a delegate."""

from node.views.schemas import Answer
from node.views.schemas.ballot_drafts import BallotDraft


class RecallAsked(Answer, frozen=True, forbid_unknown_fields=True):
    """A recall that a member wants."""

    membership: str
    """The member who will sign."""
    parent: str
    """The id of the common council."""
    person: str
    """The `did:key` of the delegate or substitute."""
    reason: str | None = None
    """The text of a new ballot."""


class Successor(Answer, frozen=True):
    """Someone whom an open motion would make the delegate instead."""

    name: str
    """The person's name."""
    motion: str
    """The id of that motion."""
    running: str | None
    """The id of a running ballot on it, or null."""
    by_vote: bool
    """True if that ballot is running, or if the member can open one that needs fewer people than the motion."""


class RecallPlan(Answer, frozen=True):
    """How a member supports a recall: by a yes in a ballot or by a motion, never both."""

    by_vote: bool
    """True if a ballot is running, or if the member can open one that needs fewer people than a motion."""
    running: str | None
    """The id of the ballot in which to vote, or null."""
    has_voted: bool
    """True if the member's vote in it is yes."""
    opening: BallotDraft | None
    """The ballot to open; null if one is running, or if the member cannot open one."""
    ends: int
    """When a new ballot would end, in ms since 1970."""
    vote_needs: int
    """How many have to take part in a ballot."""
    motion_needs: int
    """How many have to agree to a motion."""
    successors: list[Successor]
    """Those who are proposed in place of the sitting delegate. Empty for a substitute."""
