"""The API's requests and answers about councils: their tellers, rules and signed states (epochs)."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.views.schemas.posts import PostAnswer


class TellerAnswer(Answer, frozen=True):
    """A teller (a node that counts votes and signs decisions): its key, who runs it, and whether it is connected."""

    key: str
    """The teller's public key."""
    peer: str
    """The id of the node that the teller runs on."""
    name: str | None
    """The name of the member who runs the teller's node; null if no member has listed it."""
    here: bool
    """True if the teller runs on this node."""
    connected: bool
    """True if the teller runs on this node, or on one that is connected to it."""
    silent: str | None
    """Why the teller signs nothing now; null if it does. Only known for this node's own teller."""
    astray: str | None
    """The problem with the clock of the teller's computer, if there is one.

    This node's own teller then takes no part in ballots, if there are others.
    """
    computer: str = ""
    """The name of the teller's computer, such as `hall.example.org` or `Ana's computer`."""
    formerly: str | None = None
    """The former administrator of the teller, if no current member lists its computer; otherwise null.

    Such a teller still counts votes.
    """
    empty: bool = False
    """True if the teller's node does not have the council's log, so that nothing takes effect through it."""
    advice: str | None = None
    """If `silent` is set: when the teller may go on, and the command for that."""
    untried: bool = False
    """True if it is not connected, but no attempt has failed: it is hosted and rests, or this node has just started."""
    founding: bool = False
    """True if it is a federation's only teller, and `formerly` names the founder, who has handed over
    to the councils.
    """
    contradicted: bool = False
    """True if the teller's node reports another key as its own, so that someone else may count in its name."""

    @property
    def is_reachable(self) -> bool:
        """Whether it is here, connected or untried."""
        return self.here or self.connected or self.untried


class CharterAnswer(Answer, frozen=True):
    """A council's current charter: the rules that it has set for itself, such as the majorities for decisions."""

    council: str
    """The council's id."""
    digest: str
    """The charter's digest."""
    charter: dict[str, Any]
    """The charter's fields, as in operations. docs/protocol.md explains each of them."""
    words: dict[str, str]
    """The threshold of each subject in words, such as `more than 1/2`."""
    reviewer: str | None
    """The name of the council that reviews adopted texts; null if none does."""
    coming: dict[str, Any] | None = None
    """The charter that is decided and waits for the tellers; null if there is none. New changes build on it."""
    other_readers: str = ""
    """Who can read the council besides its members, in sentences; empty if no one can."""
    vote_days: int | None = None
    """The days to allow for a vote, so that member federations can ask their communes; null if none are required."""


class OfficeAnswer(Answer, frozen=True):
    """An office and its holders, in the order in which they were chosen."""

    office: str
    """The name of the office."""
    members: list[PersonAnswer]
    """The members who hold it."""


class CouncilAnswer(Answer, frozen=True):
    """An overview of a council: its name, purpose, size, tellers, offices, and the state of its log on this node."""

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    purpose: str
    """The council's purpose, from its charter."""
    template: str
    """The template on which the charter is based."""
    visibility: str
    """Who may read the log, as in the charter: `members`, `seats` or `public`."""
    epoch: int
    """The number of the council's latest signed state (epoch)."""
    epoch_digest: str
    """The digest of that epoch."""
    members: int
    """The number of members. A member council counts as one."""
    smallest: int
    """The smallest number of members that the charter requires."""
    largest: int
    """The largest number of members that the charter allows."""
    forming: bool
    """True if the council has fewer members than `smallest`. It can then do little but admit members."""
    absent: int
    """The number of members who are away."""
    suspended: int
    """The number of member councils that have no vote, because they are suspended or only review texts."""
    operations: int
    """The number of operations in the council's log on this node."""
    heads: int
    """The number of operations on which no other builds yet."""
    state_digest: str
    """The digest of the council's state, for comparing nodes; empty if the request had `digest=false`."""
    profile: str
    """The number of tellers and the faults that they tolerate, such as `1`, `3-absence`, `3-liar` or `4`."""
    tellers: list[TellerAnswer]
    """The nodes that count votes and sign decisions."""
    tellers_digest: str
    """The digest that a motion for other tellers has to name.

    The digest includes tellers that members have chosen but that have not started yet.
    """
    offices: list[OfficeAnswer]
    """The offices and their holders."""
    rivals: int
    """The number of operations that arrived from other branches (contradictory histories) of the council.

    Only those count that arrived since a person here last chose to stay on the present branch.
    """
    baseless: str | None
    """A description of a change that its tellers signed without a valid reason in the log; null if there is none."""
    outdated: str | None = None
    """A warning that this node's program is too old for the rules that the council chose; null if it is not."""
    waiting: int = 0
    """The number of operations that were handed in here and wait for others that they build on."""
    lacking: int = 0
    """The number of texts and files that are needed next and have yet to arrive."""
    quorum: int = 1
    """The number of tellers that have to agree on a decision."""
    former: list[TellerAnswer] = msgspec.field(default_factory=list)
    """Former tellers. They receive the log until the ballots that they accepted are over."""
    seal: str = ""
    """The text by which strangers know that a certificate is from this council. It changes with the tellers."""
    out_of_term: list[str] = msgspec.field(default_factory=list)
    """The ballots whose results come from former tellers that were not known to count them while they served.

    The list becomes empty once the members reappoint the tellers by their signatures.
    """
    withheld: bool = False
    """Whether honest tellers put nothing into effect until then, because such a result would change who decides."""
    can_lower_minimum: bool = False
    """True if the council is forming, and its rules let a motion lower `smallest` meanwhile."""
    posts: list[PostAnswer] = msgspec.field(default_factory=list)
    """The filled posts of this federation, and then of the federations above it whose logs are on this node."""


class EffectAnswer(Answer, frozen=True):
    """One change to a council, such as a new member, in words and as data."""

    kind: str
    """The kind of change, such as `admit` or `adopt` (docs/protocol.md, 7.10)."""
    words: str
    """The change in words."""
    reason: str | None
    """The id of the operation that caused the change; null if there is none."""
    assents: list[str]
    """The ids of the agreements that decided the change, if a motion did.

    A `lead` decides nothing. It lists the answers with which it began.
    """
    details: dict[str, Any]
    """The data of the change, with ids and keys in hex."""
    fields: dict[str, Any] = msgspec.field(default_factory=dict)
    """The same data with ids and keys as everywhere else."""


class EpochAnswer(Answer, frozen=True):
    """An epoch: a numbered state of the council that its tellers signed, with the changes since the previous one."""

    number: int
    """The epoch's number. The founding is 0."""
    digest: str
    """The epoch's digest."""
    operation: str | None
    """The id of the operation that contains this state of the council; null for the first one, the founding."""
    time: int
    """The time at which this state of the council was signed, by the teller's clock."""
    effects: list[EffectAnswer]
    """The changes since the previous epoch."""


class OperationEvent(Answer, frozen=True):
    """Event `operation`: this node has added a signed operation, such as a comment or a vote, to a council's log."""

    council: str
    """The council's id."""
    operation: str
    """The operation's id."""
    kind: str
    """The kind of operation, such as `comment.write`."""
    words: str
    """What happened, in words."""
    without_effect: str | None
    """Why the operation has no effect; null if it has one."""


class EpochEvent(Answer, frozen=True):
    """Event `epoch`: the tellers have signed a new state of the council, such as one with a new member."""

    council: str
    """The council's id."""
    number: int
    """The epoch's number. The founding is 0."""
    digest: str
    """The epoch's digest."""
    effects: list[EffectAnswer]
    """The changes since the previous epoch."""


class RivalAnswer(Answer, frozen=True):
    """A signed state (epoch) that contradicts this node's history of the council.

    The tellers signed two with the same number. This node keeps the other one as evidence.
    """

    operation: str
    """The id of the operation that contains the epoch."""
    number: int
    """The epoch's number. The founding is 0."""
    digest: str
    """The epoch's digest."""


class BranchAsked(Answer, frozen=True):
    """A request to switch to another branch (conflicting history) of a council, by default at the next start."""

    digest: str | None
    """The digest of a signed state (epoch) that belongs to that branch.

    Null: stay on the present branch, and do not warn about known others.
    """
    now: bool = False
    """Switch now, not at the next start. A teller on this node signs again once it has heard from other nodes."""


class SideAnswer(Answer, frozen=True):
    """One branch of a council's history: where it diverges, how far it goes, and whose nodes follow it.

    A history has branches if the tellers signed two contradictory states with the same number.
    """

    digest: str
    """The digest of the council's first signed state (epoch) that only this branch has."""
    here: bool
    """True if this node follows this history (branch) of the council."""
    first: int
    """The number of the first epoch in which the branches differ."""
    latest: int
    """The number of the latest known epoch of this branch."""
    since: int | None
    """The time at which the first state (epoch) that only this branch has was signed, by the teller's clock.

    Null if that state is not on this node.
    """
    nodes: list[str]
    """The owners of other nodes that follow this history (branch) of the council, as far as they were reached."""


class SidesAnswer(Answer, frozen=True):
    """The conflicting histories (branches) of a council that has split, and what this node would lose by switching."""

    sides: list[SideAnswer]
    """The contradictory histories (branches) of the council. The one that this node follows comes first.

    Empty if all nodes that were reached follow the same branch.
    """
    best: str | None
    """The digest of the history (branch) to which this node should switch; null if it should stay,
    or if `undecided`.
    """
    teller: str | None
    """The administrator of the council's teller, if that is another node."""
    lost: list[EpochAnswer]
    """The council's signed states (epochs) that would be lost if this node switched to the branch `best`."""
    said: dict[str, int]
    """The name of each member -> the number of their operations that would be lost by switching to `best`."""
    undecided: bool = False
    """Whether too few members' nodes have answered to say which branch most of them follow."""


class TellerNamed(Answer, frozen=True):
    """A teller (a node that counts votes) that members want to appoint.

    key, node: the public keys of the teller and of its node, in hex.
    possession: a signature, in hex, that proves that the teller holds its secret key.
    """

    key: str
    node: str
    possession: str
    addresses: list[str]
    """The network addresses of the teller's node."""


class RecordAsked(Answer, frozen=True):
    """A request for the record that members sign to appoint new tellers without the help of the present ones.

    The record is the council's new state with these tellers.
    """

    profile: str
    """The number of tellers and the faults that they tolerate, such as `1`, `3-absence`, `3-liar` or `4`."""
    tellers: list[TellerNamed]
    """Empty to appoint the present tellers again; `profile` is then ignored."""


class RecordAnswer(Answer, frozen=True):
    """The record (new state of the council) that members sign to appoint new tellers.

    record: the encoded state, in base64.
    number, digest: its epoch number and its digest.
    """

    record: bytes
    number: int
    digest: str
    offer: str | None = None
    """The id of an open offer that has this record already. Sign that instead of making another."""
    key_warnings: list[str] = msgspec.field(default_factory=list)
    """What to tell the member before a yes to new tellers: which computers have not confirmed their keys."""


class SignatureAnswer(Answer, frozen=True):
    """A member's signature, in hex, on the record (new state of the council) that replaces the tellers."""

    member: PersonAnswer
    """The member who signed."""
    device: str
    """The key of the device that signed."""
    signature: str
    """The signature, in hex."""


class ReplacementAnswer(Answer, frozen=True):
    """A proposal to replace the tellers (the nodes that count votes) without their help, and who has signed it."""

    offer: str
    """The id of the operation that proposes the replacement."""
    by: PersonAnswer
    """The member who proposed it."""
    time: int
    """The time at which it was proposed, by that member's clock."""
    record: bytes
    """The new state of the council that members sign, in base64."""
    digest: str
    """The digest of `record`."""
    tellers: list[str]
    """The nodes of the new tellers; empty if the replacement lapsed."""
    signatures: list[SignatureAnswer]
    """The signatures so far, one for each device."""
    signed: int
    """The number of members who have signed."""
    needed: int
    """The number of signatures that are needed: two thirds of all members, including absent ones. From `folkmoot/7` on,
    it rises if that many would not include more than half of the members with a vote.
    """
    depth: int
    """The depth in the log of the operation that puts the replacement into effect."""
    state: Literal["open", "effective", "lapsed"]
    """`open`: members can sign. `effective`: the tellers were replaced. `lapsed`: it cannot take effect any more."""
    lost: list[EpochAnswer] = msgspec.field(default_factory=list)
    """The epochs that the tellers have signed since an open offer was made. A node that follows it loses them."""
    said: dict[str, int] = msgspec.field(default_factory=dict)
    """The name of each member -> the number of their operations that would be lost with these epochs."""
    key_warnings: list[str] = msgspec.field(default_factory=list)
    """What to tell the member before a yes to new tellers: which computers have not confirmed their keys."""
    key_refusal: str | None = None
    """Why no yes should be signed: a proposed teller's computer has reported another key. Otherwise null."""
