"""A question or proposal of a council above, as the members of a member council read it."""

from typing import Annotated, Literal

from msgspec import Meta, field

from folkmoot.views.schemas import CommentAnswer
from folkmoot.views.schemas.ballots import QuestionAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.endorsements import AnswerTime
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.posts import PostResult

# Another node may send these answers, so what pages compute with is checked.
_Id = Annotated[str, Meta(pattern="^b[a-z2-7]{58}$")]
_Time = Annotated[int, Meta(ge=0, le=2**45)]
_Choice = Annotated[str, Meta(pattern="^(yes|no|abstain|agree|disagree|block)$")]
_Count = Annotated[int, Meta(ge=0, le=2**32)]


class ForeignComment(Answer, frozen=True):
    """A comment or an argument in the log of a council above."""

    id: _Id
    """The id of its operation."""
    author: str
    """The author's name. For an argument, only `A member of` and the commune's name."""
    time: _Time
    """The time at which it was signed, but never later than now."""
    text: str | None
    """Null if it was erased or has not arrived."""
    erased: bool
    """True if the text was erased."""
    hidden: str | None
    """Why that council hides it, which may be empty; null if it is not hidden."""
    edited: bool = False
    """True if its author has edited the comment."""
    reply_to: str | None = None
    """The author of the comment that it answers."""


class DebateAnswer(Answer, frozen=True):
    """The latest comments of one council on a subject."""

    name: str
    """The council's name."""
    comments: list[ForeignComment]
    """The comments and suggested changes, in the order of their arrival."""
    earlier: int
    """The number of comments that are left out."""


class CommuneArguments(Answer, frozen=True):
    """What members of one commune passed on. The commune has decided only its `reasons`."""

    name: str
    """The commune's name."""
    through: str | None
    """The council through which it has a seat, if it is two tiers down."""
    reasons: list[str]
    """The reasons in its instructions."""
    arguments: list[ForeignComment]
    """The arguments that its members passed on. Their number and length are limited."""


class _Heading(Answer, frozen=True):
    """The fields that name a ballot or proposal of a council above."""

    id: _Id
    """The id of the ballot or proposal."""
    title: str | None
    """Its title; null if none is known here."""
    council: _Id
    """The id of the council above."""
    council_name: str
    """The name of the council that asks."""
    open: bool
    """True for a running ballot, and for a proposal that is undecided or being changed."""


class AskedLine(_Heading, frozen=True):
    """A ballot or proposal of a council above, in a list."""

    passed: bool = False
    """True for a yes-or-no vote that tellers pass down to this council."""
    takes_lists: bool = False
    """True for an uncounted vote whose item has a `route`."""


class TierStanding(Answer, frozen=True):
    """How an answer to a vote further up is doing in one tier."""

    council_name: str
    """The name of the tier's council."""
    state: Literal["voting", "counting", "answered", "no answer", "asks"]
    """`asks`: the vote is this council's own."""
    choice: _Choice | None = None
    """The tier's answer. While it votes, that of the reader's council, or else the best supported one."""
    agree: _Count = 0
    """How many of its `voters` give that answer so far."""
    needed: _Count = 0
    """How many have to give the same answer; 0 unless it is `voting`."""
    voters: _Count = 0
    """How many can vote in this tier; 0 unless it is `voting`."""


class PassedVote(Answer, frozen=True):
    """How to answer a yes-or-no vote that tellers pass down, and how the answer is doing."""

    parent: _Id
    """The council that this council's instruction names, together with the id of the vote."""
    choices: list[str]
    """The answers that can be given, the one in favour first."""
    by_vote: bool
    """True if the members are delegates, who vote in the tellers' ballots instead of signing an instruction."""
    bound: list[str]
    """With `by_vote`, the seats whose councils have answered, so that their delegates are not asked."""
    tiers: list[TierStanding]
    """The nearest first, as far as the logs here or the report of `reported_by` show them."""
    progress: list[str]
    """The answers at home and in these tiers, as lines for people to read."""

    @property
    def rule(self) -> str:
        """The name of a counting rule that takes the same answers."""
        is_consent = not {"agree", "disagree", "block"}.isdisjoint(self.choices)
        return "consent/1" if is_consent else "majority-simple/1"


class SuggestionBase(Answer, frozen=True):
    """The version of a text above for which members can suggest a change."""

    version: _Id
    """Its id."""
    title: str
    """Its title."""
    council_name: str
    """The name of the council that has it."""
    length: _Count
    """The number of characters at the start of the item's `text` that are its wording."""


class AnswerRoute(Answer, frozen=True):
    """How to answer a vote with options that takes tallies, from any number of tiers up."""

    parent: _Id
    """The council that an answer names, together with the id of the vote. The plan for it names any further one."""
    question: QuestionAnswer
    """The options, and how they are counted."""
    is_shared: bool
    """True if this council's vote is shared among its members' answers, as `GET .../standing/{ballot}` tells."""
    opening: bytes | None = None
    """Only between nodes: the operation that opened the ballot, against which a teller's report is checked."""


class AskedItem(_Heading, frozen=True):
    """A ballot or proposal of a council above, with what is said about it there and at home."""

    on: _Id
    """The operation of `council` that anchors and passes name."""
    text: str | None
    """The words that are decided on; null if there are none, or they are not here."""
    changes: list[str]
    """What the text changes, as lines for people to read."""
    options: list[str]
    """The ballot's options; empty for a proposal."""
    asks: bool
    """True if `id` is a ballot in which this council has a vote."""
    readers: list[str]
    """The names of the councils that get an argument, the nearest first."""
    can_pass: bool
    """True if members can pass an argument on to `council`. The rules of each council on the way have to allow it."""
    public: bool
    """True if anyone may read the log of one of the `readers`."""
    readable: bool
    """False if the debate in `council` is only for its members, or its log is not here."""
    debates: list[DebateAnswer]
    """The comments in the councils above that share their debate, the highest first."""
    arguments: list[CommuneArguments]
    """The arguments that communes passed on, by the commune's name."""
    arrived: dict[str, str]
    """The id of each comment that was passed on -> the name of the highest council that has the same words."""
    instruction: str | None
    """How this council decided to vote, in words."""
    anchor: str | None = None
    """The operation on which to comment at home; null before the first comment."""
    discussion: list[CommentAnswer] = field(default_factory=list)
    """The comments at home."""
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
    base: SuggestionBase | None = None
    """The text for which members can suggest a change; null if there is none, or several."""
    result: DecidedAnswer | None = None
    """What came of it, as in the list of decisions; null while that is not known here."""
    binds: str | None = None
    """A sentence on whether a member's answer binds anyone, and whom; null if no one can answer on this node now."""
    answer_time: AnswerTime | None = None
    """The deadline of this council's members; null whenever `binds` is."""
    through: _Id | None = None
    """The middle tier whose delegates get this commune's answer, unless the vote is `passed`; otherwise null."""
    obstacle: str | None = None
    """What keeps this commune's answer from counting two tiers up, and what helps; null if nothing is known to."""
    other_votes: list[_Id] = field(default_factory=list)
    """The middle tier's ballots that `obstacle` is about."""
    deciding_votes: list[_Id] = field(default_factory=list)
    """This council's running ballots that could decide its answer, and in which members' answers do not count."""
    passed: PassedVote | None = None
    """Null unless it is a yes-or-no vote that tellers pass down. Its `origin` can be further up than `council`."""
    advice_only: str | None = None
    """Why this council's answer to an open yes-or-no vote beyond its parent cannot bind, or why its members' lists
    do not share its vote; otherwise null."""
    extension: str | None = None
    """Why the running vote was extended, and until when; null if it was not, or its log is not here."""
    route: AnswerRoute | None = None
    """Null unless it is a vote with options that takes tallies, and this council's answers can get there."""
    post_result: PostResult | None = None
    """What an election did to its post; null for anything else, until it is final, or if its log is not here."""
