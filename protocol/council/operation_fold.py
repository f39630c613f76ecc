"""The fold: the state that results from the operations in a council's log. Each is checked from its own causal past.

An operation is checked when the log first keeps it. If the log does not have to keep it any more, it goes to *limbo*
and is removed from the state. It returns as soon as an author who may write refers to it. So the state is a function of
the set of kept operations.
"""

from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from ..errors import Refusal
from ..ids import Membership, OperationId
from ..log.causal_order import CausalOrder
from ..log.dag import Dag
from ..log.operation import ContentRef, Envelope, Operation
from .accounting.book import Book
from .accounting.closed_periods import ClosedPeriods
from .accounting.intake import Intake
from .accounting.permissions import AccountingRights
from .accounting.signed_entry import SignedEntry
from .charter import Charter
from .discussion.annotations import Annotations
from .discussion.erasures import Erasures
from .discussion.proposals import Discussion
from .discussion.subject_base import Subject
from .discussion.talks import Talks
from .discussion.validity import ValidityChecker
from .epoch.branch import Branch
from .epoch.known_at_decision import Precedence
from .epoch.record import (
    GOVERNING_BODIES,
    BallotAcceptance,
    Decision,
    EffectVote,
    EpochState,
    GoverningOperation,
    absorb_operations,
)
from .epoch.transition_v3 import DecisionSequence, is_retraction
from .federation.carried_epochs import CarriedEpochs, SeatBook, SeatOperation
from .household.archives import Archives
from .household.idea_questions import IdeaQuestions
from .household.lists import Lists
from .household.meetings import Meetings
from .household.orders import Orders
from .household.postings import Postings
from .household.quick_questions import QuickQuestions
from .household.rota import Rota
from .household.signups import Signups
from .household.surveys import Surveys
from .membership.write_access import Standing, Standings
from .operation_outcomes import LogEvent
from .operations.accounts import ACCOUNTING_BODIES, AccountingBody
from .operations.assemblies import ASSEMBLY_KINDS, CallAssembly, OpenItem
from .operations.ballots import BALLOT_BODIES
from .operations.base import Body
from .operations.kinds import (
    Assent,
    Comment,
    Effect,
    Erasure,
    Move,
    ReplacementOffer,
    ReplacementSign,
    Request,
    WithdrawProposal,
)
from .operations.seats import Apply, Bring, Carry, Recall
from .voting.all_ballots import BallotBox, BallotOperation, CouncilLookup
from .voting.consequences import find_proposed_text

__all__ = ["OperationFold"]

_BALLOT_BODIES: Final = (*BALLOT_BODIES, *ASSEMBLY_KINDS.values())


@dataclass(frozen=True, slots=True)
class _LimboOperation:
    """An operation that the log does not have to keep for now (it is in limbo), with everything that is needed to add
    it to the state again, if an author with the right to write refers to it.
    """

    fact: GoverningOperation
    depth: int
    deps: tuple[bytes, ...] | None
    """The operations on which it builds, or None if it was checked before and had an effect."""
    parts: Mapping[int, bytes] = field(default_factory=dict)
    contents: tuple[ContentRef, ...] = ()


@dataclass(frozen=True, slots=True)
class _PendingState:
    """The cached result of applying all kept operations, with the numbers that tell whether it is still up to date.

    rows: the number of operations in the log when it was computed.
    settled: a depth in the log. New operations that are deeper, and cannot change the council, do not affect the
        result.
    course: the decisions that the next signed state (epoch) would apply.
    pending: the state of the latest epoch, together with the later operations.
    """

    rows: int
    settled: int
    course: DecisionSequence
    pending: EpochState


def _get_effect(motion: GoverningOperation) -> Effect:
    assert isinstance(motion.body, Move)
    effect: Effect = motion.body.effect
    return effect


def _convert_accounting_operation(
    operation: SignedEntry[AccountingBody] | None,
) -> tuple[int, int, Membership, Body] | None:
    """Return an accounting operation as `(depth in the log, time, author, body)`, or None if `operation` is None.

    `Discussion.take` returns other operations in this form, so `OperationFold._unapply` can treat both alike when it
    takes an operation out of the council's state.
    """
    return None if operation is None else (operation.depth, operation.time, operation.author, operation.body)


def _build_ballot_operation(held: _LimboOperation, deps: tuple[bytes, ...]) -> BallotOperation:
    fact = held.fact
    facts = (fact.id, fact.epoch, fact.time, fact.author, fact.membership, fact.body)
    return BallotOperation(*facts, deps, held.parts, held.contents)


class OperationFold:
    """Builds a council's discussions, motions, ballots and accounts by applying the operations in its log one by one.

    It also records why an operation has no effect.

    charters: the charter of each epoch (a numbered, signed state of the council), by its number. This list grows.
    """

    def __init__(
        self, council: bytes, dag: Dag, standings: Standings, branch: Branch, charters: Sequence[Charter]
    ) -> None:
        self._dag = dag
        self._standings = standings
        self._branch = branch
        self.talk = Discussion()
        self.without_effect: dict[bytes, Refusal] = {}
        self.motions: dict[bytes, GoverningOperation] = {}
        """Every motion among the kept operations, decided or not."""
        self.seats = SeatBook(branch.seats_at)
        self._validity = ValidityChecker(self.talk, self.seats, self.motions, self._is_request, charters.__getitem__)
        lookup = CouncilLookup(
            branch.links.__getitem__,
            charters.__getitem__,
            self.talk.proposal_of.get,
            self._past_holds,
            self._past_meets,
            self._validity.judge_effect,
            self._find_recall_supporter,
            self._list_serving_tellers,
            branch.persons,
            self._past_among,
        )
        self.box = BallotBox(council, lookup)
        self._erasures = Erasures(dag, branch, self.talk, self.box, self._get_coming_state, self.membership_of)
        self.rota = Rota(self.talk)
        self.orders = Orders()
        self.quick = QuickQuestions()
        self.ideas = IdeaQuestions()
        self.lists = Lists()
        self.archives = Archives()
        self.surveys = Surveys()
        self.signups = Signups(dag, branch)
        self.postings = Postings()
        self.meetings = Meetings(self._get_members_at)
        self.talks = Talks()
        self.beside = Annotations(self.talk, self.box, self.meetings, self.talks)
        self._subjects: tuple[Subject[Any], ...] = (
            self.rota,
            self.orders,
            self.quick,
            self.ideas,
            self.lists,
            self.archives,
            self.surveys,
            self.signups,
            self.postings,
            self.meetings,
            self.talks,
            self.beside,
        )
        self._subject_of: dict[type[Body], Subject[Any]] = {
            body_type: subject for subject in self._subjects for body_type in subject.sorts
        }
        # Maps a motion to every assent that it ever had, with the assent's author.
        self._assents: dict[bytes, dict[bytes, Membership]] = {}
        # This must not be a lambda, because the council is pickled for the next start.
        precedence = Precedence(dag, branch, charters, self._get_assents, self.box.closes_of)
        rights = AccountingRights(dag, standings, branch, charters, precedence)
        self.intake = Intake(rights, Book(rights, ClosedPeriods(dag, branch, rights)))
        self.replacing: set[bytes] = set()
        """The operations by which members offered and signed a replacement of the tellers."""
        self._petitions: dict[bytes, bytes] = {}  # Maps an assent to a recall to its motion.
        self.brought: dict[bytes, bytes] = {}
        """Files that prove decisions of councils above this one (traces): the operation that published one -> the
        ballot in the highest council.
        """
        self.news: list[LogEvent] = []
        """Further events that an insertion caused. The caller that reports them clears the list."""
        # The governing operations that the log keeps and that no epoch has absorbed yet.
        self._unabsorbed: dict[int, GoverningOperation] = {}
        self._limbo: dict[int, _LimboOperation] = {}
        # The applied operations about ballots, seats and subjects, in case they go to limbo later.
        self._removable: dict[int, _LimboOperation] = {}
        self._pending: EpochState | None = None
        self._outlook: _PendingState | None = None

    def _get_assents(self, motion: bytes) -> Mapping[bytes, Membership]:
        """Map each signature (assent) that ever supported a motion, even a withdrawn one, from its id to its author."""
        return self._assents[motion]

    def __getstate__(self) -> dict[str, object]:
        """Return the attributes to pickle, without the two cached previews of the council's next state."""
        return {**self.__dict__, "_pending": None, "_outlook": None}

    def pending(self) -> EpochState:
        """Return the council's latest signed state (epoch), with newer operations, such as motions, recorded in it."""
        if self._branch.head.charter.in_turn:
            return self.outlook().pending
        if self._pending is None:
            rows = sorted(self._unabsorbed, key=lambda row: (self._dag.depth[row], self._dag.ids[row]))
            self._pending = absorb_operations(self._branch.head, [self._unabsorbed[row] for row in rows])
        return self._pending

    def outlook(self) -> _PendingState:
        """Return a preview of the council's next signed state (epoch), from the latest one and all operations since.

        The result has the latest state together with these operations, and the decisions that they imply. Only for
        version `folkmoot/3` of the rules and later.

        It is cached until an operation arrives that can change the council, or any other whose depth in the log is at
        most `result.settled`, since even a comment can change the order in which members learned of other operations.
        """
        cached, dag = self._outlook, self._dag
        if cached is None or any(depth <= cached.settled for depth in dag.depth[cached.rows :]):
            sequence, settled = self._build_sequence(dag.heads())
            pending = replace(absorb_operations(self._branch.head, self.fresh(dag.heads())), motions=sequence.motions())
            cached = _PendingState(len(dag.ids), settled, sequence, pending)
        elif cached.rows != len(dag.ids):
            cached = replace(cached, rows=len(dag.ids))
        self._outlook = None if cached.course.unknown else cached
        return cached

    def course(self, basis: Iterable[bytes]) -> DecisionSequence:
        """Return the decisions that the council's next signed state (epoch) would apply, in their order.

        This is for version `folkmoot/3` of the rules and newer.

        basis: the ids of the operations on which the epoch builds.
        """
        ids = set(basis)
        return self.outlook().course if ids == set(self._dag.heads()) else self._build_sequence(ids)[0]

    def _build_sequence(self, basis: Iterable[bytes]) -> tuple[DecisionSequence, int]:
        causal_order = CausalOrder(self._dag, self._dag.gather(basis), self._find_author, self._is_retraction_row)
        rows = [row for row in causal_order.order() if row in self._unabsorbed]
        return DecisionSequence(
            self._branch.head, [self._unabsorbed[row] for row in rows], causal_order
        ), causal_order.settled(rows)

    def _is_retraction_row(self, row: int) -> bool:
        fact = self._unabsorbed.get(row)
        return fact is not None and is_retraction(fact)

    def _find_author(self, row: int) -> Membership | None:
        standing = self._standings.all[self._dag.standing[row]]
        return standing.membership if standing.role == "device" else None

    def fresh(self, basis: Iterable[bytes]) -> list[GoverningOperation]:
        """Return the motions and other operations that can change the council, but are in no signed state (epoch) yet.

        basis: the ids of the operations on which the next epoch would build. Only these and their ancestors count.
        """
        return [self._unabsorbed[row] for row in self._dag.gather(basis) if row in self._unabsorbed]

    def absorbed(self, basis: Iterable[bytes]) -> EpochState:
        """Return the council's latest signed state (epoch), with newer motions and the like recorded but not applied.

        basis: the ids of the operations on which the next epoch builds. Only these and their ancestors are considered.
        """
        return absorb_operations(self._branch.head, self.fresh(basis))

    def said_at(self, operations: Iterable[bytes]) -> int:
        """Return when the last of these operations was signed, in ms by its author's clock.

        Operations that an epoch (a signed state of the council) includes are ignored. Return 0 if no others are left.
        """
        facts = (self._unabsorbed.get(self._dag.rows.get(id, -1)) for id in operations)
        return max((fact.time for fact in facts if fact is not None), default=0)

    def entered(self, rows: Iterable[int]) -> None:
        """Stop treating operations as pending, because a new epoch (a numbered, signed state of the council) has them.

        This also clears the cached previews of the next epoch, and lets the sign-up lists check for new tellers.

        rows: the operations that the new epoch includes, by their numbers in the log.
        """
        for row in rows:
            self._unabsorbed.pop(row, None)
            self._removable.pop(row, None)
        self._pending = self._outlook = None
        self.signups.note_epoch()

    def membership_of(self, operation: bytes) -> Membership | None:
        """Return the membership that the author of an operation had when signing it. None for a teller's operation.

        For a request to join, this is the request's own id, which becomes the membership if the applicant is admitted.
        """
        row = self._dag.rows.get(operation)
        if row is None:
            return None
        standing = self._standings.all[self._dag.standing[row]]
        # The id of a request to join becomes the applicant's membership id.
        return Membership(operation) if standing.role == "invitation" else standing.membership

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of an operation's attachments that were erased, by their author or by a decision.

        The author cannot erase an attachment that a decision depends on, such as an adopted text.
        """
        return self._erasures.erased(operation)

    def _get_coming_state(self) -> EpochState:
        return self.outlook().course.state()

    def _list_serving_tellers(self) -> frozenset[bytes]:
        return self._branch.head.serving()

    def _get_members_at(self, deps: Sequence[bytes]) -> Collection[Membership]:
        """Return the members of the council as of the operations `deps`, on which another one directly builds."""
        dag = self._dag
        return self._branch.links[max(dag.epoch[dag.rows[dep]] for dep in deps)].members

    def _past_holds(self, deps: Sequence[bytes], wanted: Sequence[bytes]) -> bool:
        rows = self._dag.rows
        return self._dag.past_holds([rows[dep] for dep in deps], [rows[id] for id in wanted])

    def _past_meets(self, deps: Sequence[bytes], candidates: Container[bytes], since: bytes) -> bool:
        rows = self._dag.rows
        return self._dag.past_meets([rows[dep] for dep in deps], candidates, self._dag.depth[rows[since]])

    def _past_among(self, deps: Sequence[bytes], candidates: Collection[bytes]) -> set[bytes]:
        dag = self._dag
        return {
            dag.ids[row] for row in dag.past_among([dag.rows[dep] for dep in deps], {dag.rows[id] for id in candidates})
        }

    def enter(self, row: int, envelope: Envelope, epoch: int, standing: Standing, body: Body) -> Refusal | None:
        """Add a new operation to the state, or put it aside if the log does not have to keep it (limbo).

        Return why it has no effect, as far as that is known, or None.

        row: its number in the log.
        epoch: the number of the latest epoch (a numbered, signed state of the council) on which it builds.
        standing: its author's right to write.
        """
        operation = envelope.operation
        if type(body) is Comment and standing.membership is not None and self._dag.is_kept(row):
            # Most operations are comments, so they take this shortcut, which has the same result as `_apply`.
            return self._add_comment(operation, standing.membership, body)
        held = self._build_held_operation(envelope, epoch, standing.membership, body)
        if self._dag.is_kept(row):
            return self._apply(row, held)
        self._limbo[row] = held
        return None

    def _build_held_operation(
        self, envelope: Envelope, epoch: int, membership: Membership | None, body: Body
    ) -> _LimboOperation:
        operation = envelope.operation
        parts = {
            index: content.data
            for index, content in enumerate(envelope.contents)
            if content is not None and not content.salt
        }
        subject: Membership | None = None
        if isinstance(body, Erasure):
            subject = self.membership_of(body.operation)
        elif isinstance(body, WithdrawProposal):
            subject = self.membership_of(body.proposal)
        elif isinstance(body, Request) and body.proven(operation.deps[0]):
            subject = Membership(operation.deps[0])
        fact = GoverningOperation(operation.id, epoch, operation.time, operation.author, membership, body, subject)
        contents = operation.contents if isinstance(body, CallAssembly | OpenItem) else ()
        return _LimboOperation(fact, operation.depth, operation.deps, parts, contents)

    def judge(self, envelope: Envelope, epoch: int, membership: Membership | None, body: Body) -> Refusal | None:
        """Return why an operation would have no effect if it arrived now, or None. Not for operations by tellers.

        epoch: the number of the latest epoch (a numbered, signed state of the council) on which it builds.
        membership: its author's membership.
        """
        held = self._build_held_operation(envelope, epoch, membership, body)
        fact, deps = held.fact, envelope.operation.deps
        if isinstance(body, _BALLOT_BODIES):
            return self.box.judge(_build_ballot_operation(held, deps))
        if isinstance(body, Apply | Carry):
            carried = self.seats.judge(SeatOperation(fact.id, epoch, membership, body, deps, held.parts))
            return carried if isinstance(carried, Refusal) else None
        subject = self._subject_of.get(type(body))
        if subject is not None:
            return self._judge_for_subject(subject, fact, deps)
        if isinstance(body, ACCOUNTING_BODIES):
            return self.intake.judge(body, deps, membership, epoch)
        return self._validity.judge(fact, deps)

    def _add_comment(self, operation: Operation, author: Membership, body: Comment) -> Refusal | None:
        refusal = self.talk.judge(body, operation.deps, author, None)
        if refusal is None:
            self.talk.add(operation.id, operation.depth, operation.time, author, body)
        else:
            self.without_effect[operation.id] = refusal
        return refusal

    def _find_recall_supporter(self, operation: bytes) -> tuple[Effect, Membership] | None:
        """Return `(proposed change, author)` for an operation that may support the recall of a delegate.

        That is any motion, whatever it proposes, or a signature under a motion to recall a delegate. Return None for
        any other operation, and if the author is not a member.
        """
        motion, member = self.motions.get(self._petitions.get(operation, operation)), self.membership_of(operation)
        return None if motion is None or member is None else (_get_effect(motion), member)

    def _is_request(self, operation: bytes) -> bool:
        return self._standings.all[self._dag.standing[self._dag.rows[operation]]].role == "invitation"

    def _apply(self, row: int, held: _LimboOperation) -> Refusal | None:
        """Validate an operation, and add it to the part of the council's state that it concerns, such as the ballots.

        If it has no effect, record and return the reason, otherwise return None. The log must be keeping the operation.

        row: its number in the log.
        held: the operation.
        """
        fact = held.fact
        if isinstance(fact.body, ReplacementOffer | ReplacementSign):
            self.replacing.add(fact.id)
        if held.deps is not None:
            if isinstance(fact.body, _BALLOT_BODIES):
                result = self.box.take_in(_build_ballot_operation(held, held.deps))
                refusal = result if isinstance(result, Refusal) else None
                if refusal is None:
                    self._removable[row] = held
                if isinstance(result, Decision | BallotAcceptance | EffectVote):
                    fact = replace(fact, body=result)
                if isinstance(result, Decision):
                    self.erase(result.ballot)  # A withdrawn ballot's erasure can take effect now.
                    self.free(result.ballot)
            elif isinstance(fact.body, Apply | Carry):
                carried = self.seats.take_in(
                    SeatOperation(fact.id, fact.epoch, fact.membership, fact.body, held.deps, held.parts)
                )
                refusal = carried if isinstance(carried, Refusal) else None
                if isinstance(carried, CarriedEpochs):
                    self._removable[row] = held
                    fact = replace(fact, body=carried)
            elif (subject := self._subject_of.get(type(fact.body))) is not None:
                refusal = self._add_to_subject(subject, fact, held.depth, held.deps)
                if refusal is None:
                    self._removable[row] = replace(held, parts={})
            elif isinstance(fact.body, ACCOUNTING_BODIES):
                refusal = self.intake.judge(fact.body, held.deps, fact.membership, fact.epoch)
            else:
                refusal = self._validity.judge(fact, held.deps)
            if refusal is not None:
                self.without_effect[fact.id] = refusal
                return refusal
        if isinstance(fact.body, Bring):
            self.brought[fact.id] = fact.body.ballot
            self._removable[row] = replace(held, parts={})
        if isinstance(fact.body, GOVERNING_BODIES):
            self._unabsorbed[row] = fact
            self._pending = self._outlook = None
            if isinstance(fact.body, Move | Assent) and fact.membership is not None:
                motion = fact.body.motion if isinstance(fact.body, Assent) else fact.id
                self._assents.setdefault(motion, {})[fact.id] = fact.membership
            if isinstance(fact.body, Move):
                self.motions[fact.id] = fact
            elif isinstance(fact.body, Assent):
                if isinstance(_get_effect(self.motions[fact.body.motion]), Recall):
                    self._petitions[fact.id] = fact.body.motion
            else:
                self.box.note(fact.id, fact.body, fact.time)
        if isinstance(fact.body, ACCOUNTING_BODIES):
            author = Membership(fact.author) if fact.membership is None else fact.membership
            self.intake.add(SignedEntry(fact.id, held.depth, fact.time, author, fact.body))
        elif fact.membership is not None:
            self.talk.add(fact.id, held.depth, fact.time, fact.membership, fact.body)
        if isinstance(fact.body, Erasure):
            self.erase(fact.body.operation)
        return None

    def _add_to_subject(
        self, subject: Subject[Any], fact: GoverningOperation, depth: int, deps: tuple[bytes, ...]
    ) -> Refusal | None:
        refusal = self._judge_for_subject(subject, fact, deps)
        if refusal is None:
            subject.add(subject.record(fact.id, depth, fact.time, fact.membership or fact.author, fact.body))
        return refusal

    def _judge_for_subject(
        self, subject: Subject[Any], fact: GoverningOperation, deps: tuple[bytes, ...]
    ) -> Refusal | None:
        if isinstance(fact.body, subject.teller_sorts):
            if fact.membership is not None:
                return Refusal("teller-only", "only tellers can sign this.")
        elif fact.membership is None:
            return Refusal("voice", "a teller's key cannot sign what members say and decide.")
        owner = self.membership_of(getattr(fact.body, "on", b""))
        return subject.judge(fact.body, deps, fact.membership or Membership(fact.author), owner)

    def erase(self, operation: bytes) -> None:
        """Queue an event that tells the node to delete the stored bytes of an operation's erased attachments."""
        self.news += self._erasures.told(operation)

    def free(self, ballot: bytes) -> None:
        """Tell the node to delete the text that a ballot voted on, if its author erased it and no decision needs it.

        ballot: the ballot's id.
        """
        version = find_proposed_text(self.box.ballots[ballot])
        if version is not None:
            self.erase(version)

    def free_announced(self, before: EpochState) -> None:
        """Tell the node to delete texts that their authors erased, and that were only kept for an assembly's agenda.

        before: the council's previous signed state (epoch). Texts that it needed and the latest one does not are
            deleted.
        """
        for version in self._erasures.list_released_versions(before):
            self.erase(version)

    def _unapply(self, row: int) -> None:
        """Remove the operation in the log's row `row` from the state, because the log no longer keeps it.

        This never happens to operations that an epoch (a numbered, signed state of the council) includes.
        """
        operation, dag = self._dag.ids[row], self._dag
        fact = self._unabsorbed.pop(row, None)
        self._pending = self._outlook = None
        self.motions.pop(operation, None)
        self.brought.pop(operation, None)
        self.replacing.discard(operation)
        self._petitions.pop(operation, None)
        if fact is not None and isinstance(fact.body, Move | Assent):
            self._assents[fact.body.motion if isinstance(fact.body, Assent) else operation].pop(operation)
        body = self._removable[row].fact.body if row in self._removable else None
        self.box.discard(operation, getattr(body, "ballot", getattr(body, "of", b"")))
        self.seats.discard(operation)
        for subject in self._subjects:
            subject.discard(operation)
        accounting = self.intake.discard(operation)
        if row in self._removable:
            self._limbo[row] = self._removable.pop(row)
            return
        removed = _convert_accounting_operation(accounting) or self.talk.take(
            operation, None if fact is None else fact.body
        )
        if fact is None and removed is not None:
            author = self._standings.all[dag.standing[row]]
            fact = GoverningOperation(operation, dag.epoch[row], removed[1], author.key, removed[2], removed[3])
        if fact is not None:
            self._limbo[row] = _LimboOperation(fact, dag.depth[row], None)

    def settle(self) -> None:
        """Undo the effects of operations that the log has stopped keeping, and apply those that it keeps again.

        The log keeps an operation as long as someone with the right to write signed it or refers to it. The others are
        set aside (in limbo).
        """
        dag = self._dag
        if not dag.changed:
            return
        self._outlook = None
        rows = sorted(dag.changed, key=lambda row: (dag.depth[row], dag.ids[row]))
        dag.changed.clear()
        for row in rows:
            if dag.is_kept(row):
                held = self._limbo.pop(row, None)
                if held is not None:
                    self._apply(row, held)
        for row in reversed(rows):
            if not dag.is_kept(row) and row not in self._limbo:
                self._unapply(row)

    def forget(self, operations: Iterable[OperationId]) -> None:
        """Discard the operations in limbo, after the log has deleted them.

        An operation is in limbo if no one with the right to write signed it or refers to it.

        operations: the ids of the deleted operations.
        """
        self._limbo.clear()
        for operation in operations:
            self.without_effect.pop(operation, None)
