"""A question or proposal of a council above, as the members of a member council read it."""

from typing import Annotated

from msgspec import Meta, field

from node.views.schemas import CommentAnswer
from node.views.schemas.base import Answer
from node.views.schemas.endorsements import AnswerTime
from node.views.schemas.news import DecidedAnswer

# Another node may send these answers, so what pages compute with is checked.
_Id = Annotated[str, Meta(pattern="^b[a-z2-7]{58}$")]
_Time = Annotated[int, Meta(ge=0, le=2**45)]


class ForeignComment(Answer, frozen=True):
    """A comment or an argument in the log of a council above."""

    id: _Id
    author: str
    time: _Time
    text: str | None
    """Null if it was erased or has not arrived."""
    erased: bool
    hidden: str | None
    """Why that council hides it, which may be empty; null if it is not hidden."""
    edited: bool = False
    reply_to: str | None = None
    """The author of the comment that it answers."""


class DebateAnswer(Answer, frozen=True):
    """The latest comments of one council on a subject."""

    name: str
    comments: list[ForeignComment]
    earlier: int
    """The number of comments that are left out."""


class CommuneArguments(Answer, frozen=True):
    """What members of one commune passed on. The commune has decided only its `reasons`."""

    name: str
    through: str | None
    """The council through which it has a seat, if it is two tiers down."""
    reasons: list[str]
    """The reasons in its instructions."""
    arguments: list[ForeignComment]


class _Heading(Answer, frozen=True):
    """The fields that name a ballot or proposal of a council above."""

    id: _Id
    title: str | None
    council: _Id
    council_name: str
    open: bool
    """True for a running ballot, and for a proposal that is undecided or being changed."""


class AskedLine(_Heading, frozen=True):
    """A ballot or proposal of a council above, in a list."""


class AskedItem(_Heading, frozen=True):
    """A ballot or proposal of a council above, with what is said about it there and at home."""

    on: _Id
    """The operation of `council` that anchors and passes name."""
    text: str | None
    changes: list[str]
    """What the text changes, as lines for people to read."""
    options: list[str]
    asks: bool
    """True if `id` is a ballot in which this council has a vote."""
    readers: list[str]
    """The names of the councils that get an argument, the nearest first."""
    can_pass: bool
    public: bool
    """True if anyone may read the log of one of the `readers`."""
    readable: bool
    """False if the debate in `council` is only for its members, or its log is not here."""
    debates: list[DebateAnswer]
    arguments: list[CommuneArguments]
    arrived: dict[str, str]
    """The id of each comment that was passed on -> the name of the highest council that has the same words."""
    instruction: str | None
    """How this council decided to vote, in words."""
    anchor: str | None = None
    """The operation on which to comment at home; null before the first comment."""
    discussion: list[CommentAnswer] = field(default_factory=list)
    reported_by: str | None = None
    """The computer that supplied all but the discussion at home, unchecked; null if it is from logs on this node."""
    aliases: list[_Id] = field(default_factory=list)
    """Other operations of `council` by which anchors at home name the same subject."""
    origin: str | None = None
    """As in `EndorsementAnswer`. That council can be further up than `council`."""
    caution: str | None = None
    """As in `EndorsementAnswer`."""
    missing: str | None = None
    """As in `EndorsementAnswer`."""
    version: str | None = None
    """For a proposal, the version whose words are in `text`; otherwise null."""
    result: DecidedAnswer | None = None
    """What came of it, as in the list of decisions; null while that is not known here."""
    binds: str | None = None
    """A sentence on whether a member's answer binds anyone, and whom; null if no one can answer on this node now."""
    answer_time: AnswerTime | None = None
    """The deadline of this council's members; null whenever `binds` is."""
    obstacle: str | None = None
    """What keeps this commune's answer from counting two tiers up, and what helps; null if nothing is known to."""
    other_votes: list[_Id] = field(default_factory=list)
    """The middle tier's ballots that `obstacle` is about."""
    deciding_votes: list[_Id] = field(default_factory=list)
    """This council's running ballots that could decide its answer, and in which members' answers do not count."""
