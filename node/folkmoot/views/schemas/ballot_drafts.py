"""The API's request and answer for planning a new ballot."""

from typing import Annotated, Any, Final, Literal

import msgspec

from folkmoot.views.schemas import Answer

SHORT_NOTICE: Final = "Too few of the counting computers are connected."
"""The first sentence of the warning about a deadline that is close to the charter's minimum."""
MOVED_DEADLINE: Final = "All votes here on this question from above have to end together."
"""The first sentence of the warning that a draft has another deadline than was asked for."""
STANDARD_WORDS: Final = "The communes' answers count in this vote, so it gets the standard title, and no text of your own. To give reasons, write a comment."
"""The warning that a draft has other words than were asked for."""
LASTING_NAMES: Final = "The names of the candidates can never be erased. Ask each of them before you start this vote."
"""The warning about an election to a post."""


class BallotAsked(Answer, frozen=True, forbid_unknown_fields=True):
    """A ballot that a member wants to open. It needs `endorses`, or a `title` with `lasts` or `deadline`."""

    membership: str
    """The member who will sign."""
    title: str = ""
    """The question.

    A federation's ballot on its answer to a yes-or-no vote above gets a standard title and no text, with a warning.
    """
    text: str | None = None
    """An explanation below the title."""
    lasts: Annotated[int, msgspec.Meta(ge=0, le=1 << 40)] | None = None
    """The time to vote, in seconds. Near the charter's minimum, up to five minutes are added to reach the tellers."""
    deadline: Annotated[int, msgspec.Meta(ge=-(1 << 53), le=1 << 53)] | None = None
    """The end, in ms since 1970, instead of `lasts`.

    A federation's ballot on its answer to a yes-or-no vote above gets the end that its tellers accept, with a warning.
    """
    options: tuple[str, ...] = ()
    """The answers to choose from; empty for yes or no."""
    rule: str | None = None
    """The counting rule; by default a simple majority, or approval if there are options."""
    seats: Annotated[int, msgspec.Meta(ge=1, le=500)] = 1
    """The number of options that win."""
    settings: dict[str, str | int] = msgspec.field(default_factory=dict)
    """The settings of the counting rule, such as `{"best": 5}` or `{"threshold": "at_least:2/3"}`."""
    adopts: str | None = None
    """The id of the exact version of a text that a yes adopts."""
    secret: bool = False
    """True for a secret ballot."""
    terms: bytes | None = None
    """Further fields of `ballot.open`, as a CBOR map. A `question` there replaces the options and the rule."""
    needs: tuple[str, ...] = ()
    """The operations to which an effect in `terms` refers."""
    endorses: str | None = None
    """The `subject` of a decision that the member councils are to endorse. The node then words the question."""
    parent: str | None = None
    """The parent council whose question is passed on. `endorses` is then the id of its ballot."""
    committee: str | None = None
    """The name of one of the member's committees, which then votes alone."""
    elect: str | None = None
    """An office that the winners get. Each option is then a member's exact name, `did:key` or membership.

    In a federation, options of the form `NAME (COMMUNE)` elect those people to a post, which gives no rights.
    """


class BallotDraft(Answer, frozen=True):
    """The `ballot.open` to sign, checked against the rules and against what tellers decline."""

    body: bytes
    """The operation's body, in CBOR. Replace its `epoch` with the `epoch_digest` of the operation's own draft."""
    texts: list[str]
    """Its attachments, in order."""
    needs: list[str]
    """The operations on which it has to build."""
    ready: bool
    """False while a change of the voters is pending, or a teller is about to ask the same. Wait, and ask again."""
    running: str | None = None
    """The ballot in which the member councils are being asked already. There is nothing to sign then."""
    warnings: list[str] = msgspec.field(default_factory=list)
    """What to tell the member before signing, such as that the ballot may not reach enough tellers in time."""
    parts: list[bytes] = msgspec.field(default_factory=list)
    """Its parts, which follow the attachments. Only an election to a post has one."""


class AnswerVotesAsked(Answer, frozen=True, forbid_unknown_fields=True):
    """A member's answer to a parent council that asks for an endorsement."""

    membership: str
    """The member who will sign."""
    answer: Literal["yes", "no", "abstain"]
    """The answer, which is also the choice in each vote."""
    skipped: tuple[str, ...] = ()
    """Ballots in which the member does not want to vote. The plan ignores them."""


class AnswerVotes(Answer, frozen=True):
    """The votes that go with an answer to a parent council. There are none unless the quorum is below half."""

    opening: BallotDraft | None
    """The ballot to open and to vote in; null if none is needed or possible."""
    ballots: list[str]
    """The open ballots for a yes in which the member's vote is missing, or differs from the answer."""


class TierAnswerAsked(Answer, frozen=True, forbid_unknown_fields=True):
    """An answer to an ordinary vote above a middle tier, from one of its delegates or from a commune's member."""

    membership: str
    """The member or seat that will sign."""
    choice: Any
    """The answer, as it would be cast in that vote."""


class VotedBallotsAnswer(Answer, frozen=True):
    """The result of a delegate's answer to a vote one tier further up."""

    ballots: list[str]
    """The ids of the ballots in which she voted."""


class TierVotes(Answer, frozen=True):
    """The votes that stand for such an answer in the middle tier's ballots, of which each answer has its own."""

    votes: dict[str, str]
    """The id of an open ballot -> `yes` or `no`. A delegate casts these, and a member moves them as instructions."""
    openings: list[tuple[Any, BallotDraft]]
    """The answers for which a delegate opens a ballot. She votes yes for her own answer, and no for the others."""
    offered: bool
    """False if this answer has no ballot and gets none, so that it only counts against the others."""
    binds: str | None = None
    """As in `AskedItem`, but for this answer."""
    ballot: str | None = None
    """The middle tier's open ballot on this answer; null if it has none yet, or tellers pass the vote down."""
    cast: str | None = None
    """The id of a vote that a delegate has already cast in these ballots, her yes if there is one; otherwise null."""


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
