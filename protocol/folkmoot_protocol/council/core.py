"""The core of a council: its log, its epochs and the resulting state. Pure and in memory.

The log is a hash graph of signed operations, which merge in any order. An *epoch* is a numbered state of the council:
its members, charter, tellers and adopted texts. Epoch 0 follows from the founding operation. A quorum of the tellers
signs each later one, except that the members can sign one that only replaces the tellers. An epoch's record names its
*basis*, the operations on which it builds, and every node computes the record again before it accepts the epoch.

There are three views of the state:

    head       the latest epoch
    coming()   head, with the decisions that the next epoch will confirm
    pending()  head, with the open motions and their assents

Discussions and ballots change with each operation, without waiting for an epoch. Votes are operations,
and so is the *certificate*, a ballot's result signed by a quorum of the tellers. If that result changes the council, it
appears first in `coming()`, and with the next epoch in `head`.

`insert` is the plain way to add an operation. It checks what all nodes check alike: format, signature, deps, depth and
the author's *standing* (right to write), and for an epoch the whole record. An operation that it does not refuse is:

    waiting    A dep is missing, or it is an epoch that needs newer rules. The caller has to insert it again later.
    kept       Its author still has standing, it is the chosen copy of an epoch, or a kept operation builds on it.
               The *fold* (`core_fold.py`) has applied it, or has noted in `without_effect` why not.
    absorbed   It is kept for good, because an epoch has taken it into account: it is in that epoch's basis, or in the
               past of it. An epoch that members signed absorbs nothing.
    in limbo   Nothing keeps it, so it is left out of the state. It is kept again once a kept operation builds on it.
    forgotten  `trim_limbo` has deleted it from limbo. It can be inserted again.

Two shortcuts have to give the same state: `batch_insert.py` for simple operations, and `replay_summary.py` for those
that were checked before. A new check may be needed there too.

An inserted operation stays valid for ever. Whether it has an effect depends on its own causal past alone. Nodes that
keep the same operations therefore have the same state, in whatever order these arrived.

The deps of an operation are the ids of those on which it directly builds, and its depth is 1 more than the highest
depth among them. Arguments of type `bytes` such as `operation`, `motion` and `proposal` are ids.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Literal, Self

from ..codec import encode
from ..errors import Malformed, Refusal
from ..ids import Digest, Membership, OperationId, digest
from ..log.dag import Dag
from ..log.operation import Envelope, Operation
from ..log.sorted_items import SortedItems
from .assembly.assemblies import Assembly
from .charter import Charter
from .core_fold import CoreFold
from .discussion.anchors import Anchors
from .discussion.annotations import Annotations
from .discussion.passes import Passes
from .discussion.proposals import Discussion
from .discussion.talks import Talks
from .epoch.branch import Branch, EpochClaim, read_epoch_claim
from .epoch.effects import compose_replacement
from .epoch.leading_answers import AnswerCount, is_lead_of_members
from .epoch.motions import MotionCount
from .epoch.record import ComposedEpoch, EpochState, GoverningOperation, Motion, founding_state, list_carriers
from .epoch_entry import EpochEntry
from .federation.adopted_texts import AdoptedText
from .membership.founding import read_founding
from .membership.invitations import Invitations
from .membership.log_admission import LogAdmission
from .membership.roll import build_tellers, list_departed_members, list_departures
from .membership.write_access import Standing, Standings
from .next_epoch import Succession
from .operation_outcomes import (
    AttachmentsErased,
    EpochEntered,
    InsertedOperation,
    InsertOutcome,
    KnownOperation,
    LogEvent,
    OperationAdded,
    OperationsForgotten,
    RefusedOperation,
    RivalEpoch,
    WaitingOperation,
)
from .operations.base import Body
from .operations.kinds import REQUEST_KINDS, Choose, EpochBody, Found, Invite, TellersChange, parse_body
from .state_summary import summarize_state
from .teller_tasks.base import SubjectTask
from .voting.all_ballots import BallotBox

__all__ = ["MAX_LIMBO", "CoreCouncil", "Heads"]

MAX_LIMBO = 4096
"""The highest number of operations in limbo that `trim_limbo` leaves alone."""


@dataclass(frozen=True, slots=True)
class Heads:
    """The place of a new operation in the log.

    deps: the ids of the operations on which it directly builds.
    depth: 1 more than the highest depth among them.
    epoch: the number of the latest epoch on which it builds.
    """

    deps: tuple[OperationId, ...]
    depth: int
    epoch: int


class CoreCouncil:
    """One node's copy of a council: its log of signed operations, and the state that follows from them.

    That state has everything on which nodes must agree: members, charter, discussions, ballots and seats. `insert` adds
    an operation. Those of everyday subjects are stored in the log but not interpreted; `Council` adds these subjects.

    choices: resolves forks, where the tellers signed several epochs with the same number. It maps that number
        to the digest of the epoch that a person chose. All other epochs with that number are refused.
    """

    _fold_type: ClassVar[type[CoreFold]] = CoreFold

    def __init__(self, operation: Operation, body: Found, charter: Charter, choices: Mapping[int, bytes]) -> None:
        self.id = operation.id
        self.founding = operation
        self.founded: Found = body
        self.choices = dict(choices)
        self.dag = Dag()
        self.standings = Standings()
        self.settled: dict[bytes, tuple[int, EpochEntry]] = {}
        """An operation that caused an effect, such as a motion -> (the number of the epoch, the effect in its record).
        """
        self._decided_twins: dict[bytes, bytes] = {}
        tellers = build_tellers(body.tellers)
        self.branch = Branch(founding_state(operation.id, body, charter, operation.author, tellers))
        self.charters: list[Charter] = [charter]
        """The charter of each epoch."""
        self.fold = self._fold_type(self.id, self.dag, self.standings, self.branch, self.charters)
        self._succession = Succession(self.dag, self.branch, self.fold, self.choices)
        self.invitations = Invitations(self.dag, self.standings)
        self._admission = LogAdmission(self.id, self.dag, self.standings, self.invitations, self.charters)
        founder = Membership(operation.id)
        standing = self.standings.begin(operation.author, "device", founder, 0)
        for teller in tellers:
            self.standings.begin(teller.key, "teller", None, 0)
        self.dag.add(operation, [], 0, standing.number, True)
        self.dag.absorbed[0] = 0

    @classmethod
    def found(
        cls, envelope: Envelope, *, verified: bool = False, choices: Mapping[int, bytes] | None = None
    ) -> Self | Refusal:
        """Create a council from its founding operation. Return a refusal if that operation is not valid.

        Raises `Malformed` for a body or charter that breaks the format, and `UnknownRules` for a charter whose rules
        this program lacks.

        verified: whether the signature was checked already.
        choices: the number of an epoch -> the digest of its record, if tellers signed several with this number and a
            person has chosen one.
        """
        founding = read_founding(envelope.operation, verified=verified)
        if isinstance(founding, Refusal):
            return founding
        return cls(envelope.operation, *founding, choices or {})

    @classmethod
    def list_subjects(cls) -> list[str]:
        """Return the sorted names of the subjects that this class computes. A cached state is only valid for these."""
        return sorted(subject.__name__ for subject in cls._fold_type.subject_types)

    def create_teller_tasks(self, key: bytes) -> Sequence[SubjectTask]:
        """Return new tasks that the subjects give to the teller with the public key `key`. The core's have none."""
        return ()

    # --- the present state ------------------------------------------------------------------

    @property
    def head(self) -> EpochState:
        """The council's state as of its latest epoch."""
        return self.branch.head

    @property
    def charter(self) -> Charter:
        """The rules that the council has set for itself, as of its latest epoch."""
        return self.head.charter

    @property
    def items(self) -> SortedItems:
        """The `(depth, id)` of each operation in the log, which two nodes compare to find out what each is missing."""
        return self.dag.items

    def __len__(self) -> int:
        return len(self.dag)

    def __contains__(self, operation: bytes) -> bool:
        return operation in self.dag

    def heads(self) -> list[OperationId]:
        """Return the ids of the log's newest operations, those on which no other one builds, deepest first.

        Operations in limbo are ignored.
        """
        return self.dag.heads()

    def draft(self, needs: Sequence[bytes] = ()) -> Heads | Refusal:
        """Return the fields (deps, depth, epoch) that place a new operation at the end of the log.

        The author signs them as part of the operation.

        needs: the ids of the operations that its body refers to. If one of them is not in the log, a refusal is
            returned.
        """
        for need in needs:
            if need not in self.dag:
                return Refusal("unknown-operation", "this operation is not in the council's log on this computer.")
        deps = self._choose_deps(needs)
        rows = [self.dag.rows[dep] for dep in deps]
        depth = 1 + max(self.dag.depth[row] for row in rows)
        return Heads(deps, depth, max(self.dag.epoch[row] for row in rows))

    def entitled(self, node: bytes) -> bool:
        """Return whether the node with this key may read this log now."""
        return self.charter.visibility == "public" or node in self.head.entitled()

    def entitled_at(self, number: int) -> set[bytes]:
        """Return the keys of the nodes that could read the log as of epoch `number`.

        These are the nodes of members and tellers and, if the charter says so, those of the member councils.
        """
        link = self.branch.links[number]
        return link.nodes() | (
            list_carriers(link.seats) if self.charters[number].visibility == "seats" else frozenset()
        )

    @property
    def discussion(self) -> Discussion:
        """The proposals with their versions, and comments."""
        return self.fold.discussion

    @property
    def ballot_box(self) -> BallotBox:
        """All ballots of the council, open or ended, with their votes and signed results."""
        return self.fold.ballot_box

    @property
    def assemblies(self) -> Mapping[bytes, Assembly]:
        """The members' general assemblies: the id of the operation that called each one -> the assembly."""
        return self.fold.ballot_box.assemblies.all

    @property
    def annotations(self) -> Annotations:
        """The annotations, such as who carries out a decision. They are not part of the state that nodes agree on."""
        return self.fold.annotations

    @property
    def talks(self) -> Talks:
        """The discussions that members began without a proposal."""
        return self.fold.talks

    @property
    def anchors(self) -> Anchors:
        """The operations on which members discuss the subjects of other councils."""
        return self.fold.anchors

    @property
    def passes(self) -> Passes:
        """The arguments that members pass on, and those that came from member councils."""
        return self.fold.passes

    @property
    def motions(self) -> Mapping[bytes, GoverningOperation]:
        """Every motion (a change that members decide by signing it), decided or not: its id -> the operation.

        Motions in limbo are left out.
        """
        return self.fold.motions

    @property
    def without_effect(self) -> Mapping[bytes, Refusal]:
        """The operations in the log that have no effect: the id of each -> the reason."""
        return self.fold.without_effect

    def pending(self) -> EpochState:
        """Return the latest epoch's state, together with the operations that may change the council in the next epoch.

        These include open motions and their supporters' signatures.
        """
        return self.fold.unabsorbed.method.pending()

    def membership_of(self, operation: bytes) -> Membership | None:
        """Return the membership that the author of an operation had when signing it, even if they have left since.

        For a request to join, this is the request's own id, which becomes the membership if the applicant is admitted.
        None if the author is no member, such as a teller, or if the operation is not in the log.
        """
        return self.fold.membership_of(operation)

    def time_of(self, operation: bytes) -> int:
        """Return when an operation was signed, by its author's clock, ms, or 0 if it is not here."""
        row = self.dag.rows.get(operation)
        return 0 if row is None else self.dag.time[row]

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of an operation's attachments that were erased, by their author or by a decision.

        The author cannot erase an attachment that a decision depends on, such as an adopted text.
        """
        return self.fold.erased(operation)

    def count(self, motion: Motion) -> MotionCount:
        """Return how many members support an undecided motion, and how many of the current members are needed.

        From the rules `folkmoot/6` on, this includes the assents to its twins.
        """
        return self.fold.unabsorbed.method.count(motion)

    def count_answers(self, parent: bytes, ballot: bytes) -> AnswerCount:
        """Count the members' answers to a parent's ballot. Call this only under rules in which answers lead."""
        return self.fold.unabsorbed.preview().count_answers(parent, ballot)

    def twins(self, motion: Motion) -> Sequence[Motion]:
        """Return the motions whose assents are counted for an undecided motion.

        From the rules `folkmoot/6` on, these are the open motions with an equal effect that have an assent left, which
        need not include `motion`. The first stays open longest. Under older rules it is `motion` alone.
        """
        return self.fold.unabsorbed.method.twins(motion)

    def decided_twins(self, *, with_revived: bool = False) -> dict[bytes, bytes]:
        """Map each motion whose assents ended because a twin was decided to that twin.

        with_revived: whether to include the motions that got new assents since.
        """
        found = self._decided_twins | dict(self.fold.unabsorbed.method.decided_twins())
        return {id: twin for id, twin in found.items() if with_revived or self.was_twin_decided(id)}

    def was_twin_decided(self, motion: bytes) -> bool:
        """Return whether a motion's assents ended because a twin was decided, and it got no new ones since."""
        if motion not in self._decided_twins and motion not in self.fold.unabsorbed.method.decided_twins():
            return False
        if (pending := self.pending().motions.get(motion)) is not None:
            return not self.passed(motion) and pending.assents.keys() <= pending.withdrawn
        return "assents" not in self.settled.get(motion, (0, {}))[1]

    def adopted(self, proposal: bytes) -> AdoptedText | None:
        """Return the adopted version of a proposal, or None.

        From version `folkmoot/3` of the rules on, this includes decisions that the next epoch will confirm.
        """
        return self.coming().adopted.get(proposal)

    def withdrawn(self, proposal: bytes) -> bool:
        """Return whether the author withdrew a proposal before any version of it was adopted."""
        return bool(self.discussion.proposals[proposal].withdrawn) and self.adopted(proposal) is None

    def coming(self) -> EpochState:
        """Return the council's latest state, on which new operations build.

        From version `folkmoot/3` of the rules on, it includes all decisions that the next epoch will confirm.
        """
        return self.fold.unabsorbed.method.coming()

    def coming_effects(self) -> Sequence[EpochEntry]:
        """Return the effects of the decisions that `coming` includes and no epoch has confirmed yet, in order."""
        return self.fold.unabsorbed.method.effects()

    def ended(self, motion: Motion, assent: bytes) -> Literal["decided", "voted"] | None:
        """Return why an assent to an open motion no longer counts although it was not withdrawn, or None if it counts.

        `decided`: the council made another decision on the subject. `voted`: the member voted, in a ballot, against
        what the motion proposes. Both only happen under the rules `folkmoot/3` and newer ones.

        assent: the id of the signature's operation.
        """
        ending = self.fold.unabsorbed.method.ended(motion, assent)
        withdrawers = map(self.fold.membership_of, self.fold.withdrawals.get(assent, ()))
        if ending is None or motion.assents[assent][0] in withdrawers:
            return None
        reason, cause = ending
        # In a secret ballot no one knows how the member voted, only the result.
        is_secret = any(ballot.secret and cause in ballot.certificates for ballot in self.ballot_box.ballots.values())
        return "decided" if is_secret else reason

    def passed(self, motion: bytes) -> bool:
        """Return whether a motion has enough support, and only waits for the next epoch to confirm it.

        This only happens from the rules `folkmoot/3` on. Members can then no longer withdraw their support.
        """
        return self.fold.unabsorbed.method.passed(motion)

    def gone(self) -> Mapping[bytes, frozenset[bytes]]:
        """Return which members have left or were removed: a membership -> the ids of the operations that decided it.

        From version `folkmoot/3` of the rules on, this includes decisions that the next epoch will confirm. Unlike
        `parted`, it omits member councils that left by their own decision.
        """
        return {**self.ballot_box.gone, **list_departed_members(self.coming_effects())}

    def parted(self) -> Mapping[bytes, tuple[frozenset[bytes], int]]:
        """Return who has left, or will leave with the next epoch.

        The result maps a membership to `(ids of the operations that decided it, time)`. The time is when the last of
        these was signed, by its author's clock, ms. Unlike `gone`, this looks ahead under all rules, and includes
        member councils that left by their own decision.
        """
        unabsorbed = self.fold.unabsorbed
        effects = unabsorbed.preview().effects if unabsorbed.may_decide() else ()
        return {**self.ballot_box.parted, **self._list_departures(effects)}

    def _list_departures(self, effects: Iterable[EpochEntry]) -> dict[bytes, tuple[frozenset[bytes], int]]:
        unabsorbed = self.fold.unabsorbed
        return {
            member: (causes, unabsorbed.find_last_signing_time(causes))
            for member, causes in list_departures(effects).items()
        }

    def data(self) -> dict[str, Any]:
        """Return a summary of the council's state as plain data, equal on every node that keeps the same operations.

        It covers the latest epoch, members, charter, tellers, adopted texts, open motions, discussions and ballots.
        """
        return summarize_state(self.id, self.head, self.pending(), self.discussion, self.ballot_box)

    def digest(self) -> Digest:
        """Return the SHA-256 of the state that `data` returns, by which nodes can compare theirs."""
        return digest(encode(self.data()))

    # --- the next epoch -------------------------------------------------------------------------

    def compose(self, basis: Sequence[bytes] | None = None) -> ComposedEpoch | None:
        """Return the record of the next epoch, or None if nothing would change.

        basis: the operations on which it builds, by default the newest ones in the log.
        """
        return self._succession.record(self._choose_deps() if basis is None else basis)

    def compose_replacement(self, effect: TellersChange) -> ComposedEpoch | Refusal:
        """Return the record of an epoch by which the members replace the tellers on their own, or a refusal.

        Two thirds of the members have to sign the record.

        effect: the new tellers.
        """
        return compose_replacement(self.head, effect, self._choose_deps())

    def _choose_deps(self, needs: Sequence[bytes] = ()) -> tuple[OperationId, ...]:
        """Return the deps (direct predecessors) for a new operation, chosen so that it builds on the current epoch.

        needs: the ids of the operations that its body names.
        """
        return self.dag.choose_deps(needs, self.branch.links[-1].operation)

    # --- adding operations ----------------------------------------------------------------------

    def insert(self, envelope: Envelope, *, verified: bool = False) -> InsertOutcome:
        """Validate one operation and insert it into the log.

        Return `InsertedOperation` with the events that this caused, `KnownOperation` for a duplicate,
        `WaitingOperation` if it cannot be checked yet, `RefusedOperation` if it is invalid, or `RivalEpoch` for an
        epoch that conflicts with the one stored here.

        verified: whether its signature was checked already.
        """
        operation = envelope.operation
        placed = self._admission.place(operation, verified=verified)
        if not isinstance(placed, tuple):
            return placed
        deps, epoch = placed
        standing = self._admission.standing(operation, epoch)
        if isinstance(standing, Refusal):
            return RefusedOperation(standing)
        try:
            body = parse_body(operation)
        except Malformed as error:
            if operation.kind == "council.epoch":
                return RefusedOperation(Refusal(error.rule, error.message))
            return self._insert_ordinary(envelope, deps, epoch, standing, None, Refusal(error.rule, error.message))
        if isinstance(body, EpochBody):
            return self._insert_epoch(envelope, body, deps, epoch, standing)
        return self._insert_ordinary(envelope, deps, epoch, standing, body, None)

    def foresee(self, envelope: Envelope) -> KnownOperation | WaitingOperation | RefusedOperation | Refusal | None:
        """Return why a person's operation would be rejected or have no effect if it were inserted now, or None.

        Nothing changes. The result is `KnownOperation` for a duplicate, `WaitingOperation` if it cannot be checked yet,
        `RefusedOperation` if it is invalid, and a `Refusal` if it would enter the log without having an effect.
        """
        operation = envelope.operation
        placed = self._admission.place(operation, verified=False)
        if not isinstance(placed, tuple):
            return placed
        _, epoch = placed
        # An invitation's key only gets the right to write when it is first used.
        is_request = operation.kind in REQUEST_KINDS
        standing = self._admission.uninvited(operation) if is_request else self._admission.standing(operation, epoch)
        if isinstance(standing, Refusal):
            return RefusedOperation(standing)
        try:
            body = parse_body(operation)
        except Malformed as error:
            return Refusal(error.rule, error.message)
        if body is None:
            return None  # A newer program may know this kind.
        return self.fold.judge(envelope, epoch, None if standing is None else standing.membership, body)

    def _insert_ordinary(
        self,
        envelope: Envelope,
        deps: list[int],
        epoch: int,
        standing: Standing,
        body: Body | None,
        refusal: Refusal | None,
    ) -> InsertedOperation:
        operation = envelope.operation
        row = self._add_row(operation, deps, epoch, standing)
        self.fold.settle()
        if isinstance(body, Choose) and not self.charters[epoch].chooses:
            pass  # Under this council's rules, the operation is not an invitation.
        elif isinstance(body, Invite | Choose) and standing.membership is not None:
            # The validity of a request that uses the invitation must not depend on whether the invitation is kept.
            self.invitations.invites[operation.id] = body
        if body is not None:
            refusal = self.fold.enter(row, envelope, epoch, standing, body)
        elif refusal is not None:
            self.fold.without_effect[operation.id] = refusal
        return self._build_outcome(row, OperationAdded(operation.id, operation.kind, refusal))

    def _add_row(self, operation: Operation, deps: list[int], epoch: int, standing: Standing) -> int:
        if standing.role == "invitation":
            return self.invitations.add_request(operation, deps, epoch, standing)
        return self.dag.add(operation, deps, epoch, standing.number, standing.until is None)

    def _build_outcome(self, row: int, *events: LogEvent) -> InsertedOperation:
        """Build the result of `insert` for an operation that was just added to the log, with the events that it caused.

        This takes the events that have accumulated in `fold.news`.

        row: the operation's number in the log.
        events: the events to list first, such as `OperationAdded`.
        """
        dag = self.dag
        news = self.fold.news
        if news:
            events = (*events, *news)
            news.clear()
        return InsertedOperation(row, dag.epoch[row], dag.is_kept(row), events)

    def trim_limbo(self) -> list[LogEvent]:
        """Remove all operations in limbo if there are more than `MAX_LIMBO`.

        Return a list with the event that reports this, or an empty one. A program that inserts operations from
        strangers has to call this from time to time, but never while it reads a whole log: the operation that keeps
        them may be still to come.
        """
        if len(self.dag.limbo) <= MAX_LIMBO:
            return []
        forgotten = self.dag.forget()
        self.fold.forget(forgotten)
        self.invitations.forget()
        return [OperationsForgotten(tuple(forgotten))]

    # --- epochs ---------------------------------------------------------------------------------

    def _insert_epoch(
        self, envelope: Envelope, body: EpochBody, deps: list[int], epoch: int, standing: Standing
    ) -> InsertOutcome:
        operation = envelope.operation
        claim = self._succession.read(envelope, body)
        if isinstance(claim, RefusedOperation):
            return claim
        placement = self._succession.place(claim, operation.deps)
        if isinstance(placement, RefusedOperation | RivalEpoch):
            return placement
        if placement == "copy":
            return self._insert_epoch_copy(operation, claim, deps, max(epoch, claim.number), standing)
        return self._insert_next_epoch(operation, claim, deps, standing)

    def _insert_epoch_copy(
        self, operation: Operation, claim: EpochClaim, deps: list[int], epoch: int, standing: Standing
    ) -> InsertedOperation:
        """Insert an operation that publishes an epoch which this node already has.

        Several tellers may publish the same epoch. All such copies are inserted, and the one with the lowest id stays
        in the log for good. Each other copy can be dropped once its author has lost the right to write.

        claim: the epoch's record with its signatures.
        deps: the positions in the log of the operations on which `operation` builds.
        epoch: the number of the latest earlier epoch among those operations, not of the one that it publishes.
        standing: its author's right to write.
        """
        dag = self.dag
        row = dag.add(operation, deps, epoch, standing.number, standing.until is None)
        current = self.branch.links[claim.number].operation
        if operation.id < current:
            dag.set_root(row, True)
            self.branch.carried(claim.number, operation.id)
            current_row = dag.rows[current]
            dag.set_root(current_row, self.standings.all[dag.standing[current_row]].until is None)
        self.fold.settle()
        return self._build_outcome(row, OperationAdded(operation.id, operation.kind, None))

    def _insert_next_epoch(
        self, operation: Operation, claim: EpochClaim, deps: list[int], standing: Standing
    ) -> InsertOutcome:
        # Insert the operation before checking it, and undo this if it is wrong. Its basis may bring back operations
        # from limbo, which the check needs.
        row = self.dag.add(operation, deps, claim.number, standing.number, True)
        self.fold.settle()
        outcome = self._succession.judge(claim)
        if not isinstance(outcome, ComposedEpoch):
            self.dag.undo(row)
            self.fold.settle()
            self.fold.news.clear()
            return outcome
        previous = self.head
        is_replacement = self.branch.replacement(claim) is not None
        absorbed_rows = [] if is_replacement else self.dag.gather(claim.basis)
        for absorbed_row in absorbed_rows:
            self.dag.absorbed[absorbed_row] = claim.number
        self.ballot_box.note_departures(self._list_departures(outcome.effects))
        self.branch.enter(outcome, operation.id)
        self.fold.entered(absorbed_rows)
        self.charters.append(outcome.state.charter)
        self.ballot_box.note_recorded(outcome.effects)
        self._decided_twins.update(outcome.state.history.decided_twins)
        for effect in outcome.effects:
            if "reason" in effect and not is_lead_of_members(effect):  # A lead leaves its motion open.
                self.settled[effect["reason"]] = (claim.number, effect)
            self.ballot_box.note_roll_change(effect, operation.id, previous.members)
        ended = self.standings.follow(previous, outcome.state)
        if ended:  # This is rare, and it scans the whole log.
            self.dag.end(ended, [self.dag.rows[link.operation] for link in self.branch.links])
        self.invitations.close(ended)
        self.fold.settle()
        events: list[LogEvent] = [
            OperationAdded(operation.id, operation.kind, None),
            EpochEntered(claim.number, claim.digest, outcome.effects),
        ]
        for target, index in sorted(outcome.state.erased - previous.erased):
            events.append(AttachmentsErased(target, frozenset({index})))
            events += self.fold.note_erasure(target)
        for effect in outcome.effects:
            if effect["kind"] in ("adopt", "in-force") and effect["replaces"] is not None:
                self.fold.erase(effect["replaces"])  # The replaced text is no longer protected from erasure.
            elif effect["kind"] == "lapse" and "ballot" in effect:
                self.fold.free(effect["ballot"])
        self.fold.free_announced(previous)
        return self._build_outcome(row, *events)

    def follows(self, record: bytes) -> ComposedEpoch | None:
        """Check a proposed record of the next epoch.

        Return that epoch if it is correct, or None. It has to be exactly the record that follows from the latest epoch
        and the operations that it names.
        """
        try:
            claim = self.read_record(record)
        except Malformed:
            return None
        return self._succession.follows(claim)

    def read_record(self, record: bytes) -> EpochClaim:
        """Parse the bytes that tellers are asked to sign as the next epoch.

        The result has the changes that the epoch claims to make; `follows` verifies them. Raises `Malformed` if
        `record` has the wrong format, or if its number is not the next one.
        """
        return read_epoch_claim(self.head.number + 1, record, 0, [])
