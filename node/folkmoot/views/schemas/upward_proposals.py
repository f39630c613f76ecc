"""The API's answers about texts that members propose to a parent council."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class LatestCopy(Answer, frozen=True):
    """The highest copy of a text that a delegate has taken up, with any amendments on the way."""

    version: str
    """The id of its present wording."""
    council_name: str
    """The name of the council that has it."""
    is_passing: bool
    """True if that council has asked its own delegate to take it further."""
    amended_in: str | None
    """The name of the last council in which the wording was changed; null if it is unchanged."""
    withdrawn: bool
    """True if it was withdrawn there."""
    same_title: str | None = None
    """If this node lacks the next log, the id of a later question from further up with the same title; otherwise null.

    Nothing proves that it is about this text.
    """
    withdrawn_at: int | None = None
    """When it was withdrawn there; otherwise null."""
    used_in: str | None = None
    """For a suggestion, the id of a version there that has its changes; null if members can read none."""


class UpwardProposalAnswer(Answer, frozen=True):
    """A text of a council, and whether its delegate has taken it up to a parent council."""

    council: str
    """The id of the council in which the text was written."""
    council_name: str
    """That council's name."""
    parent: str
    """The id of the parent council to which it goes first."""
    parent_name: str
    """The parent council's name."""
    proposal: str
    """The id of the proposal in `council`."""
    version: str
    """The id of the exact version that is to be copied."""
    title: str | None
    """Its title; null if that has not arrived."""
    by: PersonAnswer | None
    """The member who asks the delegate to take it up; null if no one does."""
    time: int
    """When that member asked, or 0."""
    state: Literal["waiting", "taken up", "unknown"]
    """`taken up`: `copy` has a delegate's agreement, was put to a vote, or was adopted. If `parent` is not the
    `destination`, the next delegate has been asked instead.

    `unknown`: this node lacks the parent's log, or a part of the text.
    """
    copy: str | None
    """The id of the delegate's proposal in `parent` that has the same title, text and files; null if there is none."""
    changed: str | None
    """The id of a proposal in `parent` that began as a copy, but has other words now; null if there is a `copy`."""
    destination: str = ""
    """The id of the council that is to decide: `parent`, or one above it."""
    destination_name: str = ""
    """That council's name."""
    reached: str = ""
    """The name of the highest council that has the text, as far as the logs on this node show."""
    arrived: str | None = None
    """The id of the copy in `destination` once it is taken up there; otherwise null."""
    last_copy: LatestCopy | None = None
    """What has become of the text, as far as the logs on this node show; null if it has not been taken up."""
    withdrawn_at: int | None = None
    """When its author withdrew the text in `council`, which does not withdraw a copy; otherwise null."""
    has_left: bool = False
    """True if a council on the way has left the next. The other fields say how far the text had come by then."""
    amends: str | None = None
    """If it is a suggestion for a text of `destination`, the id of the version that it would change; otherwise null.

    Its copy there is then a suggestion, to which no one agrees.
    """

    @property
    def awaits_delegate(self) -> bool:
        """Whether the delegate is asked to take it up. One who has amended or withdrawn her copy has answered."""
        return self.state == "waiting" and self.last_copy is None


class DestinationAnswer(Answer, frozen=True):
    """A council above, to which members can propose a text."""

    council: str
    """Its id."""
    name: str
    """Its name."""


class UpwardPlanAnswer(Answer, frozen=True):
    """What a member needs in order to propose a text to a parent council, or a delegate to take it up."""

    status: UpwardProposalAnswer
    """The text, and how far it has come."""
    is_delegate: bool
    """True if the member is the council's delegate in the parent."""
    parts: list[tuple[str, int]]
    """The title, the text and each file, as the id of an operation and the index of its attachment."""
    copied_parts: list[tuple[str, int]]
    """The same for the copy, if there is one."""
    files: list[FileAnswer]
    """The attached files."""
    matters: list[str] = msgspec.field(default_factory=list)
    """The subjects that were handed over to the parent, if it is the destination and the member is the delegate."""
    matter: str = ""
    """The subject that was asked for, as `matters` spells it; empty for none."""
    changes_title: bool = False
    """True if it is a suggestion whose title differs from that of the version that it would change."""
    reason: str | None = None
    """For a suggestion, the reason that goes up with it, without its author's name; null if there is none."""
