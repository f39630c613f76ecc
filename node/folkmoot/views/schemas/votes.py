"""The API's requests and answers about votes: one voter's vote, and the data that their program needs to cast it."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas import Answer, PersonAnswer
from folkmoot.views.schemas.fates import Fate


class CastAnswer(Answer, frozen=True):
    """One vote in a ballot: the choice (unless hidden), its time and reason, and whether it was received and counts."""

    cast: str
    """The vote's id."""
    time: int
    """The time at which the vote was cast, by the voter's clock."""
    revision: int
    """The number of times that the voter had changed the vote before: 0 for the first one."""
    choice: Any
    """The choice, as in the operation; null while it is hidden."""
    words: str | None
    """The choice in words; null while it is hidden."""
    reason: str | None
    """The reason that the voter gave, or null."""
    seen: int
    """The number of tellers that have confirmed that they received the vote on time."""
    counted: bool | None
    """True if the vote counts; null until the ballot has a result."""
    stands: str
    """The state of the vote in words, such as `received by 3 of 4 tellers on time`, or why it does not count."""
    lost: bool = False
    """True if the vote will not count, because its device was revoked since, or its voter has left."""
    left: bool = False
    """True if the voter has left the council."""
    device: str = ""
    """The key of the device that signed the vote."""
    paper: PersonAnswer | None = None
    """The person who typed in the vote from paper, with the voter present; null for other votes."""
    proxy: PersonAnswer | None = None
    """The member who cast the vote for the voter at an assembly; null for other votes. Such a vote is only listed once
    it was counted.
    """
    fate: Fate | None = None
    """What has become of the voter's last answer, which may be another vote than this one. See `LastAnswer`."""


class EquivocationAnswer(Answer, frozen=True):
    """Proof that a voter or a teller signed two contradictory things."""

    who: str
    """The voter's name, or `teller` and a short form of its key."""
    key: str
    """The key that signed the two contradictory things: a device's or a teller's."""
    what: Literal["cast", "close", "agreement"]
    """What was signed twice: a vote, a teller's list of timely votes, or a step of the tellers' agreement."""
    words: str
    """What happened and what follows from it, in words."""
    operations: list[str]
    """The ids of the contradictory operations."""


class CastAsked(Answer, frozen=True):
    """A request to check that a member may vote in a ballot now, and for the data needed to sign the vote.

    membership: the id of the member's membership.
    choice: the choice to validate, if any. Leave it out if votes are hidden or secret.
    answer: instead of `choice`, a choice for the node to convert: text such as `Oak > Ash`, a list of options' names
        (best first in a ranking), or an object of names and scores. Names have to be whole. Sign the `choice` of the
        response.
    """

    membership: str
    choice: Any = None
    answer: Any = None


class SealingAnswer(Answer, frozen=True):
    """The keys and the format with which a voter's own program encrypts (seals) a secret vote.

    The unencrypted choice never leaves that program (docs/protocol.md, 17.4).
    """

    keys: list[str]
    """The public keys for which the vote is encrypted, in hex: one for each group of tellers
    that can open it together.
    """
    context: str
    """The ballot and the voter, in hex, to which the vote's proof is bound."""
    sort: Literal["question", "approvals", "grades", "rankings", "budget"]
    """The format in which the choice is encoded."""
    answers: list[str]
    """The fixed answers of the question, such as `yes`, in the order of their numbers; empty if it has options."""
    options: int
    """The number of options."""


class SecrecyAnswer(Answer, frozen=True):
    """Whether a council can open a secret ballot now, and who could read the votes."""

    on: bool
    """True if the charter allows secret ballots."""
    ready: bool
    """True if a secret ballot can be opened now.

    The charter has to allow it, and enough tellers must have published a key.
    """
    keys: list[str]
    """The ids that the operation `ballot.open` has to contain in its field `secret`, and in its `deps`."""
    words: list[str]
    """The text that voters would read: who could read the votes, and what is visible anyway."""
    openers: list[str] = msgspec.field(default_factory=list)
    """The administrators of the computers that would open a secret ballot's votes, as in `BallotAnswer`."""
    needed: int = 0
    """The number of computers in `openers` that are needed to open the votes."""


class CastDraft(Answer, frozen=True):
    """The data that a voter's program needs to sign a vote: which earlier vote it replaces, and how to encrypt it.

    revision: the number of this vote among the voter's votes in the ballot, from 0.
    replaces: the id of the earlier vote; null if there is none.
    hidden: whether votes are hidden until the ballot closes.
    """

    revision: int
    replaces: str | None
    needs: list[str]
    """The ids that the operation refers to or has to follow, to be sent as `needs` of `DraftAsked`."""
    hidden: bool
    tellers: list[str]
    """The keys of the tellers for whom a hidden choice is encrypted."""
    secret: SealingAnswer | None = None
    """The data for sealing the choice in a secret ballot; null in others."""
    against_instruction: bool = False
    """True if the voter is a delegate, and their council's instruction leaves the choice in the request
    without effect.
    """
    ticks_only: bool = False
    """True in an election at an assembly, where a vote says yes or no to each candidate, or abstains.

    Any other ranking has no effect. In a secret ballot, it counts as an abstention.
    """
    choice: Any = None
    """The request's `choice` or `answer` in the form that is signed; null if it had neither."""
    key_warnings: list[str] = msgspec.field(default_factory=list)
    """What to tell the member before a yes to new tellers: which computers have not confirmed their keys."""
    implied: bytes | None = None
    """With an open yes to an answer that can lead: that answer as an effect in CBOR, which the voter supports too."""
    key_refusal: str | None = None
    """Why no yes should be signed, or null.

    A proposed teller's computer has reported another key, or the vote would undo a later recall or replacement.
    """
    refusal_rule: str | None = None
    """The rule that goes with `key_refusal`: `teller-key-false` or `motion-lapsed`. Otherwise null."""
