"""The state of a council in one epoch (a numbered state that the tellers sign).

It includes the members, the tellers, the charter, and the motions that are still undecided.
"""

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, TypeVar

from ...ids import Digest, Membership
from ...light_client.epoch_link import EpochLink
from ...light_client.instruction import Instruction
from ...light_client.mandate import Mandate
from ...light_client.tally import Tally
from ..charter import Charter
from ..federation.adopted_texts import (
    AdoptedText,
    EndorsementReply,
    EndorsementResult,
    PendingCharter,
    PendingEffect,
    PendingText,
)
from ..federation.carried_epochs import CarriedEpochPool
from ..federation.term_limits import TermHistory
from ..membership.roll import Member, NodeListing, Program, Teller, compute_roll_digest, compute_tellers_digest
from ..operations.base import Body
from ..operations.committees import Committee
from ..operations.kinds import Effect, Elect, Found, Request
from ..operations.seats import ElectDelegates
from .agenda_state import ItemResult, ItemRound, TextHold
from .consent import BallotStart, Consent
from .decision_history import DecisionHistory

__all__ = [
    "BallotAcceptance",
    "BallotOutcome",
    "DecidedEffect",
    "Decision",
    "EffectVote",
    "EpochState",
    "GoverningOperation",
    "Invitation",
    "Motion",
    "ProposedEffect",
    "founding_state",
    "list_carriers",
]

ProposedEffect = Effect | Elect | ElectDelegates
"""What a ballot can propose: the effect of a motion, or an election whose winners are not known yet."""
DecidedEffect = Effect | EndorsementResult | EndorsementReply
"""What an epoch can apply: the effect of a motion, or the answer of the member councils."""
_E = TypeVar("_E", bound=Effect)

MAX_BALLOT_EPOCHS: Final = 256
"""The highest number of epochs for which a former teller continues a ballot.

They are counted from the epoch on which it was opened.
"""


@dataclass(frozen=True, slots=True)
class BallotOutcome:
    """The members whom a decided ballot asked, those who voted, and those who were against it.

    Under the rules `folkmoot/3` this affects other decisions: for example, a member who voted against a change no
    longer supports a motion that proposes it.

    asked: all members who were asked.
    voters: those whose votes counted.
    unwanted: the proposed change, if the count of a hidden or secret ballot revealed votes against it.
    against: the members who voted against it; in a secret ballot, all voters if more were against than for.
    kept: the election that the ballot proposed, if it failed because only options without a candidate won.
    spared: whether the ballot's text stayed readable even if its author erased it.
    """

    asked: frozenset[Membership]
    voters: frozenset[Membership]
    unwanted: ProposedEffect | None = None
    against: frozenset[Membership] = frozenset()
    kept: Elect | ElectDelegates | None = None
    spared: bool = False


class Decision(Body, frozen=True):
    """The result of a ballot, as proven by the tellers' signatures: the digest of its record, and the change of the
    council that follows from it, if any.

    opened: the number of the epoch on which the ballot was opened.
    committee: the committee whose ballot it was, or None for the council's.
    outcome: who was asked, who voted and who was against; only under the rules `folkmoot/3`.
    item: for an assembly's vote with a result, the agenda item that it decided, which can only be decided once, as (id
        of the operation that called the assembly, position in the agenda, version of the text).
    announced: the id of the operation that called the assembly, if it builds on the item's text; otherwise empty.
    round: instead of `item`, for a counted vote at an assembly that was called with `assembly.convene`.
    consent: who stands behind the result.
    asks_all: whether it was a vote of the whole council, and not a lot or a vote of a part.
    may_rescue: whether it was opened under a charter by which it can accept a rescue, and so had the longer notice.
    counts_answers: whether it was opened under rules by which the councils' answers to a question from above count.
    """

    ballot: bytes
    opened: int
    record: bytes
    effect: DecidedEffect | None = None
    committee: str | None = None
    outcome: BallotOutcome | None = None
    item: tuple[bytes, int, bytes | None] | None = None
    announced: bytes = b""
    round: ItemRound | None = None
    consent: Consent = Consent("ballot")
    asks_all: bool = False
    may_rescue: bool = False
    counts_answers: bool = False


class EffectVote(Body, frozen=True):
    """A member's public vote on a ballot's proposed change (`effect`), such as a removal, and whether it is `against`.

    Under the rules `folkmoot/3`, a member who votes against a change no longer supports a motion that proposes it.
    """

    effect: ProposedEffect
    against: bool


class BallotAcceptance(Body, frozen=True):
    """A teller's promise to count a ballot.

    opened: the epoch on which the ballot was opened.
    quorum: how many tellers have to count it.
    tellers: the keys of all tellers of that epoch.
    """

    ballot: bytes
    opened: int
    quorum: int
    tellers: tuple[bytes, ...] = ()


@dataclass(frozen=True, slots=True)
class GoverningOperation:
    """An operation that can change the council's state, such as a motion, with its author's membership and its epoch.

    epoch: the number of the latest epoch on which it builds.
    """

    id: bytes
    epoch: int
    time: int
    author: bytes
    membership: Membership | None
    body: Body
    subject: Membership | None = None
    """For an erasure or the withdrawal of a proposal, the author of the operation that it names. For a request to join,
    the id of the invitation that it uses.
    """


@dataclass(frozen=True, slots=True)
class Invitation:
    """The state of an invitation in one epoch: who invited, how often it can be used and was used, and whether it was
    withdrawn.
    """

    inviter: Membership
    uses: int
    expires: int | None
    used: int = 0
    withdrawn: bool = False
    decided: bool = False
    """Whether the only member chose this person. The council has then agreed to the admission, and no one else has to.
    """


@dataclass(frozen=True, slots=True)
class Motion:
    """A proposed change to the council, such as admitting someone, with the members' signatures in its favour.

    moved: the number of the epoch on which the motion builds.
    effect: the change.
    assents: the id of each operation by which a member supports it -> (membership, device).
    """

    id: bytes
    moved: int
    effect: Effect
    assents: Mapping[bytes, tuple[Membership, bytes]]
    withdrawn: frozenset[bytes] = frozenset()
    time: int = 0
    """The time at which it was moved, by the mover's clock, ms. The support of another council's delegate only counts
    if their mandate (the right to vote for that council) had not ended by then.
    """
    after: int = 0
    """The number of decisions that the council had made before the motion was moved, under the rules `folkmoot/3`."""
    twin_key: bytes = field(default=b"", compare=False)
    """What `compute_twin_key` returns for the effect. It may be empty under rules that count each motion alone."""

    def get_effect(self, kind: type[_E]) -> _E:
        """Return the effect with its exact type, for a caller that has selected the motion by that type."""
        assert isinstance(self.effect, kind)
        return self.effect


@dataclass(frozen=True, slots=True)
class EpochState:
    """The state of a council in one epoch. It is never changed in place."""

    council: bytes
    number: int
    digest: Digest
    charter: Charter
    profile: str
    tellers: tuple[Teller, ...]
    members: Mapping[Membership, Member]
    invitations: Mapping[bytes, Invitation] = field(default_factory=dict)
    requests: Mapping[bytes, tuple[bytes, int, Request]] = field(default_factory=dict)
    """Requests to join that were not used yet: id -> (id of the invitation, time of signing by the applicant's clock in
    ms, body).
    """
    motions: Mapping[bytes, Motion] = field(default_factory=dict)
    acts: Sequence[GoverningOperation] = ()
    decisions: Mapping[bytes, tuple[bytes, Decision]] = field(default_factory=dict)
    """Ballots whose result the tellers have signed, but that no epoch has
    applied yet: ballot -> (the id of the operation with the signed result, the decision).
    """
    decided: frozenset[bytes] = frozenset()
    """Ballots whose certificate an epoch has applied."""
    accepted: Mapping[bytes, tuple[int, int, frozenset[bytes]]] = field(default_factory=dict)
    """Undecided ballots: ballot -> (the number of the epoch on which it was opened, how many tellers it needs, the keys
    of those that promised to count it).
    """
    former: tuple[Teller, ...] = ()
    """Tellers of earlier epochs who serve until the ballots that they accepted are decided."""
    replaced: int = 0
    """The last epoch by which the members replaced the tellers. All ballots that were opened before that epoch have
    lapsed.
    """
    adopted: Mapping[bytes, AdoptedText] = field(default_factory=dict)
    referred: Mapping[bytes, PendingText] = field(default_factory=dict)
    """Adopted texts that are not in force yet, by proposal."""
    amendment: PendingCharter | None = None
    """A charter that was adopted but is not in force yet."""
    offices: Mapping[str, tuple[Membership, ...]] = field(default_factory=dict)
    """Office -> its holders, in the order in which they were chosen."""
    erased: frozenset[tuple[bytes, int]] = frozenset()
    """Attachments that the council erased: (operation, index)."""
    own_erased: frozenset[tuple[bytes, int]] = frozenset()
    """Attachments that their authors erased: (operation, index). This only has the erasures that are among the
    operations on which the state is based.
    """
    withdrawn: frozenset[bytes] = frozenset()
    """Proposals that their authors withdrew."""
    seats: Mapping[bytes, EpochLink] = field(default_factory=dict)
    """The councils that have a seat in this one: the application for the seat -> the latest epoch of that council that
    is known here.
    """
    carried: Mapping[bytes, CarriedEpochPool] = field(default_factory=dict)
    """Epochs of other councils that were copied into this log and that no epoch of this one has applied yet, by the id
    of the application with which that council asked for a seat here.
    """
    believed: Mapping[bytes, bytes] = field(default_factory=dict)
    """Other councils whose members replaced the tellers on their own, without the signatures of the earlier ones, which
    this council decided to recognize: the id of the application for that council's seat here -> the epoch by which they
    did.
    """
    turns: tuple[int, ...] = ()
    """The latest epochs by which anything was decided. The age of motions is counted in these."""
    gone: Mapping[bytes, EpochLink] = field(default_factory=dict)
    """Councils that no longer have a seat in this one: council -> its last epoch that is known here."""
    parents: frozenset[bytes] = frozenset()
    """The parent councils that this one decided to belong to."""
    mandates: Mapping[bytes, Mandate] = field(default_factory=dict)
    """Parent council -> the mandate of this council's delegates there, which is their right to vote for it."""
    rotations: Mapping[bytes, TermHistory] = field(default_factory=dict)
    """Parent council -> who has represented this council there, term by term."""
    committees: Mapping[str, Committee] = field(default_factory=dict)
    resolved: Mapping[bytes, str] = field(default_factory=dict)
    """Ballots that committees decided and the council has not overruled: ballot -> committee."""
    matters: frozenset[tuple[bytes, str]] = frozenset()
    """The subjects (matters) on which a parent council decides for this one: (parent council, matter)."""
    answered: frozenset[bytes] = frozenset()
    """The ids of the answered questions that the reviewing council asked about this council's texts."""
    stayed: Mapping[bytes, int] = field(default_factory=dict)
    """Texts that the reviewing council sent back for a second reading -> the epoch that recorded this."""
    devices_ever: frozenset[bytes] = frozenset()
    barred: frozenset[tuple[Membership, bytes]] = frozenset()
    """Devices that were revoked before their enrolment arrived, as (membership, device). They can no longer be
    enrolled.
    """
    history: DecisionHistory = field(default_factory=DecisionHistory)
    """The history that the rules `folkmoot/3` need."""
    shares: Mapping[Membership, int] = field(default_factory=dict)
    """The shares of members for whom the council has set them. `Member.shares` has those of everyone."""
    programs: Mapping[bytes, Program] = field(default_factory=dict)
    """The keys of programs -> what they may write. They do not count as members' devices."""
    items: frozenset[tuple[bytes, int, bytes | None]] = frozenset()
    """The agenda items that assemblies have decided, as (call, position in its agenda, version of the text)."""
    reserved: frozenset[bytes | str] = frozenset()
    """The proposals and offices about which an assembly made the last decision."""
    results: Mapping[tuple[bytes, int], tuple[ItemResult, ...]] = field(default_factory=dict)
    """The results on the items of each `assembly.convene`, by (call, position in its agenda)."""
    holds: Mapping[bytes, TextHold] = field(default_factory=dict)
    """The id of an `assembly.convene` -> the hold of the texts on its agenda, also before and after it."""
    pending: Mapping[bytes, PendingEffect] = field(default_factory=dict)
    """The digest of an effect that waits for the member councils -> that effect."""
    relayed: Mapping[tuple[bytes, bytes], bool] = field(default_factory=dict)
    """(parent, ballot) for each question that the member councils have answered in a relay -> whether with yes."""
    begun: Mapping[bytes, BallotStart] = field(default_factory=dict)
    """A running ballot -> its start, in the epoch before the one that absorbed its last needed acceptance."""
    leads: Mapping[tuple[bytes, bytes], Instruction] = field(default_factory=dict)
    """(parent, ballot) -> the leading answer of the members, as a light client reads it."""
    had_leads_count: bool = False
    """Whether leads counted under the rules of an earlier epoch. They still do in a ballot that was opened then."""
    tallies: Mapping[tuple[bytes, bytes], Tally] = field(default_factory=dict)
    """(parent, ballot) -> how the council's vote is shared among its members' lists, as a light client reads it."""

    @property
    def forming(self) -> bool:
        """True if the council has fewer members than its charter requires. Until it has enough, it can admit people,
        and do little else.
        """
        return len(self.members) < self.charter.size.min

    @property
    def refers(self) -> bool:
        """True if the texts that this council adopts only take effect once the councils that send delegates to it
        agree.
        """
        if self.charter.endorsement is None:
            return False
        reviewer = None if self.charter.check is None else self.charter.check.id
        return any(link.council != reviewer for link in self.seats.values())

    def in_force(self, proposal: bytes) -> AdoptedText | None:
        """Return the version of a proposal that is in force, or None."""
        pending = self.referred.get(proposal)
        return self.adopted.get(proposal) if pending is None else pending.before

    def is_version_in_force(self, version: bytes) -> bool:
        """Return whether the operation with this id is a text in force."""
        return any(text is not None and text.version == version for text in map(self.in_force, self.adopted))

    def list_voters(self) -> dict[Membership, Member]:
        """Return today's members: those with a vote, except any whom only the next epoch admits,
        who cannot sign yet.
        """
        return {who: member for who, member in self.members.items() if member.since <= self.number and member.has_vote}

    def find_start(self, ballot: bytes) -> BallotStart:
        """Return the start of a ballot, which is this epoch unless the tellers had accepted it earlier."""
        return self.begun.get(ballot) or BallotStart(self.members, self.devices_ever)

    def waiting(self) -> dict[bytes, str]:
        """Return the texts, charters and effects that were decided but are not in force yet, as id -> subject.

        The id is that of the text's version, or else the digest. The subject is empty unless the text is
        about a topic that some member councils have delegated to this council; it then binds only those councils.
        """
        texts = {self.adopted[proposal].version: self.adopted[proposal].matter for proposal in self.referred}
        texts |= dict.fromkeys(self.pending, "")
        return texts if self.amendment is None else {**texts, self.amendment.charter.digest(): ""}

    def list_returned_texts(self) -> frozenset[bytes]:
        """Return the versions that wait although the member councils were asked. No lead puts them into force."""
        return frozenset(self.adopted[proposal].version for proposal, text in self.referred.items() if text.returned)

    def roll_digest(self) -> Digest:
        """Return the SHA-256 of the roll, which is the list of the members."""
        return compute_roll_digest(self.members)

    def tellers_digest(self) -> Digest:
        """Return the SHA-256 of the tellers and of the name of their profile, which says how many must agree."""
        return compute_tellers_digest(self.profile, self.tellers)

    def persons(self) -> dict[bytes, Membership]:
        """Return the members: the key of each person -> their membership."""
        return {member.person: membership for membership, member in self.members.items()}

    def bound(self) -> frozenset[bytes]:
        """Return the keys of the tellers that still have to finish a ballot, even if others replace them.

        This applies to ballots that enough tellers accepted and that are not decided yet. Ballots that were opened more
        than `MAX_BALLOT_EPOCHS` epochs before the next one are abandoned.
        """
        oldest = max(self.replaced, self.number + 1 - MAX_BALLOT_EPOCHS)
        return frozenset[bytes]().union(
            *(
                keys
                for ballot, (opened, quorum, keys) in self.accepted.items()
                if len(keys) >= quorum and opened >= oldest and ballot not in self.decided
            )
        )

    def serving(self) -> frozenset[bytes]:
        """Return the keys of all tellers who are serving, including former ones who still finish ballots."""
        return frozenset(teller.key for teller in (*self.tellers, *self.former))

    def map_teller_nodes(self, keys: Container[bytes]) -> dict[bytes, bytes]:
        """Map those of these tellers' keys that are serving to the keys of their nodes."""
        return {teller.key: teller.node for teller in (*self.former, *self.tellers) if teller.key in keys}

    def listed(self) -> set[bytes]:
        """Return the keys of the members' and the tellers' nodes. These nodes are expected to keep the log."""
        nodes = {teller.node for teller in (*self.tellers, *self.former)}
        for member in self.members.values():
            nodes.update(member.nodes)
        return nodes

    def entitled(self) -> set[bytes]:
        """Return the keys of the nodes that may read the log.

        These are the nodes of the members and tellers and, if the charter says so, those of the member councils.
        """
        return self.listed() | self.carriers() if self.charter.visibility == "seats" else self.listed()

    def carriers(self) -> frozenset[bytes]:
        """Return the keys of the nodes that may copy the epochs of member councils into this log."""
        return list_carriers(self.seats)


def list_carriers(seats: Mapping[bytes, EpochLink]) -> frozenset[bytes]:
    """Return the keys of the nodes of all member councils (`seats`): those of their tellers and of their members."""
    return frozenset(node for link in seats.values() for node in (*link.nodes, *(node for _, node in link.tellers)))


def founding_state(
    council: bytes, body: Found, charter: Charter, device: bytes, tellers: tuple[Teller, ...]
) -> EpochState:
    """Return epoch 0 (the council's first state), in which the founder is the only member.

    council: the id of the founding operation, which is also this epoch's digest.
    body: the body of that operation.
    device: the key of the device with which the founder signed.
    """
    nodes = {} if body.node is None else {body.node: NodeListing(body.node, tuple(body.addresses or ()))}
    founder = Member(Membership(council), body.person, 0, frozenset({device}), nodes)
    return EpochState(
        council=council,
        number=0,
        digest=Digest(council),
        charter=charter,
        profile=charter.tellers,
        tellers=tellers,
        members={founder.membership: founder},
        devices_ever=frozenset({device}),
    )
