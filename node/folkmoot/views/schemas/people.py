"""The API's types for people's names, council members, and warnings before a change such as leaving a council."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.base import Answer


class PersonAnswer(Answer, frozen=True):
    """A person's display name and identifiers.

    name: the name to show: `petname`, or else `own_name`, or else a short form of the person's key.
    petname: the name that this node's user gave the person.
    own_name: the name that the person chose.
    """

    name: str
    person: str | None
    """The person's key; null if only a device's key is known."""
    membership: str | None
    """The id of the person's membership; null if none is known."""
    petname: str | None
    own_name: str | None


class MemberAnswer(Answer, frozen=True):
    """A current member of a council, with their devices and nodes."""

    name: str
    """The name to show: `petname`, or else `own_name`, or else a short form of the person's key."""
    person: str
    """The person's key."""
    membership: str
    """The id of the membership, by which operations name the member."""
    petname: str | None
    """The name that this node's user gave the member, or null."""
    own_name: str | None
    """The name that the member chose, or null."""
    since: int
    """The number of the council's signed state (epoch) with which the member joined."""
    absent: bool
    """True if the member is away."""
    devices: list[str]
    """The keys of the devices that sign for the member."""
    nodes: list[str]
    """The ids of the nodes that the member has listed."""
    sits: bool = False
    """True if the member is a council. `person` is then the council's id."""
    suspended: bool = False
    """True if the member is a council that is suspended. It is then not asked, and counts for no quorum."""
    programs: dict[str, list[str]] = msgspec.field(default_factory=dict)
    """The keys of the member's programs, each with the kinds of operations that it may write."""
    has_vote: bool = True
    """False for a person without shares, and for a council that is suspended."""


class ConsequenceAnswer(Answer, frozen=True):
    """A warning, such as that too few members would be left to decide, as a code and in words.

    A member sees it before they leave, announce an absence, remove someone, or withdraw something.
    """

    kind: Literal["counts", "few", "class", "openers", "vote", "goes-on", "beside", "quorum", "unheard", "between"]
    """`counts`: a computer without an administrator would go on counting.

    `few`: too few members would be left to decide. `class`: a class would have no members. `openers`: no one could open
    a ballot. `vote`: a running ballot would have no effect. `goes-on`: a running ballot would continue anyway.
    `beside`: a ballot or a motion about the same thing is open. `quorum`: too few members can vote, or be drawn,
    or a vote needs fewer than a motion.
    `unheard`: running votes, or texts that the member agrees to, would lose their vote. `between`: what is unsettled
    between the member who leaves and the others.
    """
    words: str
    """The warning in words."""


class IntentAsked(Answer, frozen=True):
    """A request for the warnings that a member should see before proposing a change.

    effect: the change as plain data, in the format of `MotionAnswer.effect`.
    by_vote: True if a ballot is to decide on it, False if a motion is.
    by_lot: True if that ballot draws lots.
    """

    effect: dict[str, Any] | None = None
    by_vote: bool = False
    by_lot: bool | msgspec.UnsetType = msgspec.UNSET


class PetnameAsked(Answer, frozen=True):
    """A request to set a petname: the name that this node's user gives a person.

    name: the new name, or null to remove it.
    """

    name: str | None
