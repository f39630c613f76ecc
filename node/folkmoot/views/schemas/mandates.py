"""The API's answers about delegates, who represent a council in others, and whether they vote as it decided."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.ballots import BallotLine, SeatVote
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.outcomes import Setback


class DelegateAnswer(Answer, frozen=True):
    """A council's delegate or substitute in a parent council: their name, their keys, and their terms in a row."""

    name: str
    """The person's name."""
    person: str
    """The person's key."""
    device: str
    """The key with which the person signs in the other council, and nowhere else."""
    terms: int
    """The number of terms in a row for which the person has represented the council, including a current one."""


class MandateAnswer(Answer, frozen=True):
    """A council's delegates in one parent council, with the dates of their term and the limits on re-election."""

    council: str
    """The id of the council that is represented."""
    council_name: str
    """The council's name."""
    parent: str
    """The id of the parent council."""
    parent_name: str
    """The name of the parent council."""
    here: bool
    """True if the parent's log is on this node."""
    state: Literal["none", "running", "over"]
    """`none`: no one represents the council there. `running`: someone does.

    `over`: the delegates' term ended on time.
    """
    delegates: list[DelegateAnswer]
    """The first one votes. The others step in, in this order."""
    since: int | None
    """The time at which the term begins; null if there is no mandate."""
    until: int | None
    """The time at which the term ends; null if there is no mandate."""
    void: bool
    """True if the first delegate's key was used in the parent council before, which is not allowed.

    No one can then vote for the council until the delegate is chosen again with a new key.
    """
    heard: bool | None
    """True if the parent council's log already shows these delegates.

    Null if that log is not on this node, or if the council is no longer a member there.
    """
    limits: dict[str, Any] | None
    """The limits in the charter's field `mandates`: the longest term, the number of terms in a row,
    and recall by petition.

    Null if the charter sets no limits.
    """
    resting: list[str]
    """People who have had as many terms in a row as the charter allows, and cannot have the next one."""
    spent: list[str]
    """Keys of earlier delegates and substitutes. They cannot be used in this parent council again."""
    offers: list[str] = msgspec.field(default_factory=list)
    """The signed offers of `delegates`, if substitutes and keys can change without a new term.

    Empty if no term is running, if it is longer than the charter now allows, and before `folkmoot/9`.
    """


class MandateEndAnswer(Answer, frozen=True):
    """The end of a term for some candidates."""

    until: int
    """The requested end, or the earlier end of a mandate by which one of the candidates sits in this council."""


class VoiceAnswer(Answer, frozen=True):
    """A member council's current or former delegate or substitute: their name, keys, and the end of their term."""

    seat: str
    """The id of the member council's membership in this council."""
    council: str
    """The id of the council that is represented."""
    council_name: str
    """The council's name."""
    person: str
    """The person's key."""
    name: str
    """The person's name."""
    device: str
    """The key with which the person signs in this council."""
    until: int
    """The end of the term that the mandate names, even if it was cut short."""
    state: Literal["speaks", "steps in", "over", "ended", "void"]
    """`speaks`: the person votes for the council. `steps in`: the person is a substitute.

    `over`: the person's term ended on time. `ended`: it ended by a recall, or because others were chosen. `void`: the
    person's key was used in this council before, so the person cannot vote.
    """


class StandAnswer(Answer, frozen=True):
    """A council's vote in a ballot of its parent council: what it decided, how its delegate voted, and what counts."""

    council: str
    """The id of the council that votes."""
    council_name: str
    """The name of the council that votes."""
    parent: str
    """The id of the parent council."""
    parent_name: str
    """The name of the parent council."""
    ballot: BallotLine
    """The ballot of the parent council, or one further up for which the parent adds up its members' lists."""
    seat: SeatVote
    """The council's instruction, its delegate's vote, and which of them counts."""
    title: str | None = None
    """The title of the ballot, or of the text that it asks to endorse."""


class DelegateAssentAnswer(Answer, frozen=True):
    """A text or motion of a parent council to which a council's delegate agreed, and what became of it."""

    council: str
    """The id of the council that the delegate represents."""
    council_name: str
    """The name of that council."""
    parent: str
    """The id of the parent council."""
    parent_name: str
    """The name of the parent council."""
    question: str
    """The id of its latest ballot, or else of its motion."""
    title: str
    """The title of the text, or what the motion would do."""
    delegate: str
    """The name of the delegate who agreed."""
    time: int
    """The time at which they agreed, by their own clock."""
    changed: int
    """The time of the latest motion or ballot about it."""
    stage: str
    """While it is open: `delegates`, `voting`, `communes`, or `agreed` if something delays it.

    Afterwards: `in force`, `replaced`, `decided` (by the delegates alone), `refused` or `lapsed`.
    """
    open: bool
    """True if it has no outcome yet."""
    setback: Setback | None = None
    """Why the last attempt to decide it failed; null if none has."""


class WordAnswer(Answer, frozen=True):
    """A proposal for how a council should vote in a ballot of its parent council, and the support that it has."""

    sort: Literal["motion", "ballot"]
    """Whether `id` is that of a motion or of a ballot."""
    id: str
    """The id of the motion or the ballot that proposes the vote."""
    words: str
    """The vote that the council should cast, in words."""
    yes: int
    """The number of members who supported it."""
    needed: int
    """The number of members who have to agree to the motion, or to vote in the ballot."""
    decided: bool
    """True if the council decided to vote like this."""
    own: Literal["yes", "no", "abstain"] | None
    """The answer of the member for whom the list was requested; null if they gave none."""


class TellingAnswer(Answer, frozen=True):
    """The data that a member signs to propose or support a decision on how their council votes in a parent council.

    If enough members agree, that decision (an instruction) is the council's vote, whatever its delegate chooses.
    """

    assent: list[str]
    """The open motions for this vote with which the member has not agreed yet."""
    effect: dict[str, Any] | None
    """The change that the member proposes in a new motion if there is none for this vote, as in `MotionAnswer`."""
    back: list[str]
    """The ids of the member's agreements to motions for other votes, which `motion.withdraw` withdraws."""
    after: list[str]
    """The member's last answers. Each new operation names them in its `needs`, to show that it is later."""
    unseen: dict[str, str] = msgspec.field(default_factory=dict)
    """As in `AgreeingAnswer`."""
    implied: "TellingAnswer | None" = None
    """With a yes to the delegates' proposed answer: the steps by which the member gives that answer too."""
    own_seat: "TellingAnswer | None" = None
    """With an answer through a middle tier: the steps for the same answer, for a seat of the council's own."""


class MotionAsked(Answer, frozen=True):
    """A request for what a member has to sign in order to support a change.

    effect: the change, as canonical CBOR in base64.
    """

    membership: str
    """The id of the membership, by which operations name the member."""
    effect: bytes
    dry_run: bool = False
    """True if nothing will be signed. A new mandate is then not checked, since its offers may be stand-ins."""
