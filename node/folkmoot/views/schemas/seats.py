"""The API's descriptions of a council's member councils, its parent councils, and councils that apply to join it."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class SeatRival(Answer, frozen=True):
    """Proof that a council's tellers contradicted themselves: they signed two states (epochs) with the same number."""

    number: int
    """The number that the epochs share."""
    digests: list[str]
    """The digests of the epochs."""


class CarriageRefused(Answer, frozen=True):
    """A rejected attempt to copy a member council's signed decisions into its parent council's log.

    It says who tried, when, and which rule the copy broke.
    """

    operation: str
    """The id of the operation with the copy."""
    by: PersonAnswer
    """Who signed that operation."""
    time: int
    """The time at which it was signed, by the signer's clock."""
    rule: str
    """The rule that was broken, such as `seat-signatures` if the member council's tellers did not sign the decisions.

    docs/protocol.md lists all rules in 15.1 and 15.2.
    """
    why: str
    """The reason for the rejection, in words."""


class SeatAnswer(Answer, frozen=True):
    """A member council, according to its latest signed state (epoch) that the parent council has accepted.

    It has the council's name, size and delegates, and says whether they can vote for it now.
    """

    seat: str
    """The id of the council's membership, which is that of its application."""
    council: str
    """The council's id."""
    name: str
    """The council's name."""
    people: int | None
    """The number of people that the council claims to have, which no one here has checked.

    Null if it did not say.
    """
    epoch: int
    """The number of its latest signed state (epoch) that is accepted here."""
    since: int
    """The number of this council's signed state (epoch) in which it admitted the member council."""
    suspended: bool
    """True if the council cannot vote here for now, because it is suspended."""
    reviews: bool
    """True if the charter names the council to review what is adopted here. It then never votes."""
    delegates: list[str]
    """The names of the council's delegates. The first one votes until recalled."""
    until: int | None
    """The time at which the delegates' term ends; null if there is none."""
    speaks: bool
    """True if a delegate can vote for the council here now."""
    sole: bool
    """True if the council has only one teller, which could claim anything in its name."""
    here: bool
    """True if this node has the council's log."""
    behind: int | None
    """The number of the member council's signed states (epochs) that were not copied into this council's log yet.

    Null if this node does not have the council's log.
    """
    rivals: list[SeatRival]
    """The proofs that its tellers contradicted themselves."""
    refused: list[CarriageRefused]
    """The rejected attempts to copy its epochs into this log, the latest first."""
    replaced: list[str]
    """Signed states (epochs) in which the member council's members replaced its tellers without these signing.

    Only those that are not accepted here yet.
    """
    split: bool = False
    """True if this council follows decisions that contradict the member council's own, which then do not count here."""
    history_warning: str | None = None
    """What to check if this log has contradictory histories of that council, in words; otherwise null."""
    vote_days: int | None = None
    """If too few councils answer to endorse `replaced`, but a ballot can accept it: the days to give that ballot."""
    vote: str | None = None
    """The id of an undecided ballot on `replaced`, under rules in which a ballot can accept that; otherwise null."""


class ApplicationAnswer(Answer, frozen=True):
    """Another council's application to join this one: its name, size and letter, and the motions to admit it."""

    application: str
    """The application's id."""
    council: str
    """The council's id."""
    name: str
    """The council's name."""
    people: int | None
    """The number of people that the council claims to have; null if it did not say."""
    epoch: int
    """The number of its latest signed state (epoch) that has been verified for this application."""
    belongs: bool
    """True if the council decided to join this one. Without that decision it cannot be admitted."""
    letter: str | None
    """The letter that came with the application; null if there is none, or it was erased or is not here."""
    by: PersonAnswer
    """The member who handed in the application."""
    time: int
    """The time at which it was handed in, by that member's clock."""
    motions: list[str]
    """The open motions to admit the council."""
    replaced: list[str]
    """Signed states (epochs) in which the applying council's members replaced its tellers without these signing.

    Only those that are not accepted here yet.
    """
    lacks: list[str] | None = None
    """The rule versions in this council's charter that the applicant's nodes do not support.

    Null if this node has not been connected to any of them.
    """
    waits: str | None = None
    """The subject under which the member councils have to endorse its seat; null until the delegates have agreed."""
    had_seat: bool = False
    """True if the council had a seat here before."""
    ended_at: str | None = None
    """The digest of the epoch at which its earlier seat ended, if the application does not get beyond that epoch.

    `belongs` is then false until the council has resumed that epoch, and any new tellers are accepted here.
    """
    history_warning: str | None = None
    """What to check if this log has contradictory histories of that council, in words; otherwise null."""


class ApplicationReceipt(Answer, frozen=True):
    """What this node has found in another council's application."""

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    state: Literal["applicant", "seated", "rescued", "split"]
    """`applicant`: the council has no seat. `seated`: it has one, and there is nothing to decide. `rescued`: its
    members have replaced its tellers, which the delegates have to accept. `split`: it first has to resume a lost epoch.
    """


class ArrivedAnswer(Answer, frozen=True):
    """A council whose application to join this council has reached this node, but is not in the log yet.

    No member has presented the application to the others so far.
    """

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    people: int | None
    """The number of people that the council claims to have; null if it did not say."""
    time: int
    """The time at which the application arrived."""
    lacks: list[str] | None
    """The rule versions that the applicant's nodes do not support, as in `ApplicationAnswer`."""


class ParentAnswer(Answer, frozen=True):
    """The status of this council's membership in a parent council, such as whether it was suspended or removed."""

    council: str
    """The parent council's id."""
    name: str
    """The parent council's name."""
    here: bool
    """True if this node has the parent council's log, and receives new operations."""
    way: bool
    """True if a member has published the parent council's address for this council's nodes."""
    seat: str | None
    """This council's membership in the parent council.

    Null if it has none, or if the parent council's log is not on this node.
    """
    behind: int | None
    """The number of this council's signed states (epochs) that were not copied into the parent council's log yet.

    Null if that log is not on this node.
    """
    lost: bool
    """True if the parent council has removed this council, which has not decided to leave."""
    unbelieved: bool
    """True if this council's members replaced its tellers, and the parent has not accepted that yet.

    Decisions since then do not count there.
    """
    suspended: bool
    """True if the parent's log on this node shows that this council is suspended there."""
    reviews: bool
    """True if the parent's charter names this council to review what is adopted there. It then never votes."""
    split: bool = False
    """True if the parent follows decisions that this council has lost, and so ignores its new ones."""
    codes: list[str] | None = None
    """If `unbelieved`, the codes by which the parent's members can tell this council's new tellers from impostors."""
    unreported: bool = False
    """True if `unbelieved`, and this node has not been able to tell any of the parent's nodes since it started."""
    code: str | None = None
    """Until this council has a seat, the code by which the parent's founder tells its application
    from an impostor's.
    """
    application: str | None = None
    """How this council's application stands, in words, as the parent's nodes last reported it.

    Null if they have not, and once the parent's log on this node shows the seat.
    """
    is_admitted: bool = False
    """True if this council has a seat there, by the parent's log or by such a report."""


class RepairStep(Answer, frozen=True):
    """One of the decisions by which a council repairs its seat in a parent council."""

    words: str
    """The change in words."""
    effect: str
    """The change to propose, as canonical CBOR in hex."""
    motion: str | None
    """The motion that proposes it; null if there is none yet."""
    agree: int
    """The number of members who agree to the motion; 0 without one."""
    needed: int | None
    """The number of members who have to agree; null without a motion."""
    to_sign: bool
    """True if the member who was named can agree now."""


class RepairAnswer(Answer, frozen=True):
    """What a council has lost, and what it has to decide so that its decisions count in its parent councils again."""

    splits: list[str]
    """A sentence for each parent council in which its decisions do not count."""
    lost: list[str]
    """The lost decisions in words, as far as this node can read them."""
    steps: list[RepairStep]
    """The decisions that are still missing. A member has to sign them in this order."""
    obstacle: str | None
    """The reason why no repair is possible now."""
    needs_rules: str | None
    """The council that first has to adopt newer rules, if that is the reason."""


class SeatsAnswer(Answer, frozen=True):
    """A council's member councils, the councils that apply to join it, and its parent councils."""

    council: str
    """The council's id."""
    seats: list[SeatAnswer]
    """The member councils, in the order of their admission."""
    applications: list[ApplicationAnswer]
    """The applications of councils that could be admitted, the earliest first."""
    parents: list[ParentAnswer]
    """The councils of which this one has decided to be a member."""
    people: int
    """The number of members who are people and not councils.

    In a council of councils, these are its founders, until they leave it to the member councils.
    """
    arrived: list[ArrivedAnswer] = msgspec.field(default_factory=list)
    """Councils that apply to become members, and whose applications are not in the log yet."""
    admission_terms: list[str] = msgspec.field(default_factory=list)
    """While a council applies, what the member councils' approval of its seat takes, in words."""


class BranchLine(Answer, frozen=True):
    """A council in the tree of councils that this node knows: its name, size and delegates, and its member councils."""

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    people: int | None
    """The number of people that the council claims to represent; null if it did not say."""
    epoch: int
    """The number of its latest signed state (epoch); without its log, the latest that its parent has accepted."""
    here: bool
    """True if this node has the council's log."""
    suspended: bool
    """True if the council cannot vote in its parent council for now, because it is suspended."""
    reviews: bool
    """True if the council reviews what the parent council adopts, and never votes there."""
    delegates: list[str]
    """The names of the council's delegates in the parent council."""
    members: int
    """The number of the council's members who are people; 0 if its log is not on this node."""
    seats: "list[BranchLine]"
    """The council's member councils."""
    recorded: int | None = None
    """The number of people with which it counts in its parent's new votes; null without a parent or a number.

    It lags behind `people` until the parent's next epoch.
    """
