"""The fold: the state that results from the operations in a council's log. Each is checked from its own causal past.

An operation is checked when the log first keeps it. If the log does not have to keep it any more, it goes to *limbo*
and is removed from the state. It returns as soon as an author who may write refers to it. So the state is a function of
the set of kept operations.
"""

from collections.abc import Callable, Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, ClassVar, Final

from ..errors import Refusal
from ..ids import Membership, OperationId
from ..log.dag import Dag
from ..log.operation import ContentRef, Envelope, Operation
from .charter import Charter
from .discussion.anchors import Anchors
from .discussion.annotations import Annotations
from .discussion.edit_erasures import EditErasures
from .discussion.erasures import Erasures
from .discussion.name_erasures import NameErasures
from .discussion.passes import Passes
from .discussion.proposals import Discussion
from .discussion.subject_base import BulkSubject, Subject
from .discussion.talks import Talks
from .discussion.validity import ValidityChecker
from .epoch.agenda_state import AgendaNotice
from .epoch.branch import Branch
from .epoch.record import GOVERNING_BODIES, BallotAcceptance, Decision, EffectVote, EpochState, GoverningOperation
from .epoch_entry import EpochEntry
from .federation.adopted_texts import AdoptedText
from .federation.carried_epochs import SeatBook, SeatOperation
from .membership.write_access import Standing, Standings
from .operation_outcomes import AttachmentsErased, LogEvent
from .operations.annotations import EditComment, NameFiles, Suggest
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
    Withdraw,
    WithdrawProposal,
)
from .operations.seats import Apply, Bring, Carry, Recall
from .operations.talks import Pass
from .unabsorbed_operations import UnabsorbedOperations
from .voting.all_ballots import REQUESTS_TO_TELLERS, BallotBox, BallotOperation, CouncilLookup
from .voting.consequences import find_proposed_text

__all__ = ["CoreFold"]

_BALLOT_BODIES: Final = (*BALLOT_BODIES, *ASSEMBLY_KINDS.values())
_Intake = GoverningOperation | Refusal
"""A checked operation, whose body may be replaced by what it proves, such as a decision, or why it has no effect."""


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
    attached: bytes = b""
    """The hashes of its attachments, joined."""


def _get_effect(motion: GoverningOperation) -> Effect:
    assert isinstance(motion.body, Move)
    effect: Effect = motion.body.effect
    return effect


def _build_ballot_operation(operation: _LimboOperation, deps: tuple[bytes, ...]) -> BallotOperation:
    fact = operation.fact
    facts = (fact.id, fact.epoch, fact.time, fact.author, fact.membership, fact.body)
    return BallotOperation(*facts, deps, operation.parts, operation.contents)


class CoreFold:
    """Builds a council's discussions, motions and ballots by applying the operations in its log one by one.

    It also records why an operation has no effect. A subclass adds subjects: it lists their classes in `subject_types`,
    and passes an instance of each to `_register`.

    charters: the charter of each epoch, by its number. This list grows.
    """

    subject_types: ClassVar[tuple[type[Subject[Any] | BulkSubject], ...]] = (Talks, Annotations, Anchors)

    def __init__(
        self, council: bytes, dag: Dag, standings: Standings, branch: Branch, charters: Sequence[Charter]
    ) -> None:
        self._dag = dag
        self._standings = standings
        self._branch = branch
        self.discussion = Discussion()
        self.without_effect: dict[bytes, Refusal] = {}
        self.motions: dict[bytes, GoverningOperation] = {}
        """Every motion among the kept operations, decided or not."""
        self.seats = SeatBook(branch.seats_at, charters)
        self._validity = ValidityChecker(
            self.discussion, self.seats, self.motions, self._is_request, charters.__getitem__
        )
        lookup = CouncilLookup(
            link=branch.links.__getitem__,
            charter=charters.__getitem__,
            version_of=self.discussion.proposal_of.get,
            past_holds=self._past_holds,
            past_meets=self._past_meets,
            judge_effect=self._validity.judge_effect,
            assented=self._find_recall_supporter,
            serving=self._list_serving_tellers,
            persons=branch.persons,
            search_past=self._past_among,
            search_tellers_past=dag.builds_on_incrementally,
        )
        self.ballot_box = BallotBox(council, lookup)
        self._erasures = Erasures(
            dag, branch, self.discussion, self.ballot_box, self._get_adopted_texts, self.membership_of
        )
        self.talks = Talks()
        self.annotations = Annotations(self.discussion, self.ballot_box, talks=self.talks)
        self.edit_erasures = EditErasures(self.discussion, self.annotations, self._erasures.erased)
        self.name_erasures = NameErasures(
            branch, self.discussion, self.talks, self.ballot_box, self.annotations, self._erasures.erased
        )
        self.anchors = Anchors()
        self.passes = Passes(self.discussion, branch, charters, self._erasures.erased)
        self.annotations.hideable.append(self.passes)
        self._subjects: list[Subject[Any]] = []
        self._subject_of: dict[type[Body], Subject[Any]] = {}
        self.bulk_subjects: list[BulkSubject] = []
        self._bulk_subject_of: dict[type[Body], BulkSubject] = {}
        self._register(self.talks, self.annotations, self.anchors)
        # Maps a motion to every assent that it ever had, with the assent's author.
        self._assents: dict[bytes, dict[bytes, Membership]] = {}
        self.withdrawals: dict[bytes, set[bytes]] = {}
        """An assent -> the operations that withdraw it. An epoch only records that it has ended, not how."""
        self.replacing: set[bytes] = set()
        """The operations by which members offered and signed a replacement of the tellers."""
        self._petitions: dict[bytes, bytes] = {}  # Maps an assent to a recall to its motion.
        self.brought: dict[bytes, bytes] = {}
        """Files that prove decisions of councils above this one (traces): the operation that published one -> the
        ballot in the highest council.
        """
        self.news: list[LogEvent] = []
        """Further events that an insertion caused. The caller that reports them clears the list."""
        self.unabsorbed = UnabsorbedOperations(dag, standings, branch)
        self._limbo: dict[int, _LimboOperation] = {}
        # The applied operations about ballots, seats, replacements and subjects, in case they go to limbo later.
        self._removable: dict[int, _LimboOperation] = {}

    def _register(self, *subjects: Subject[Any] | BulkSubject) -> None:
        for subject in subjects:
            assert type(subject) in self.subject_types, "caches would not notice this subject"
            if isinstance(subject, BulkSubject):
                self.bulk_subjects.append(subject)
                self._bulk_subject_of |= dict.fromkeys(subject.kinds.values(), subject)
            else:
                self._subjects.append(subject)
                self._subject_of |= dict.fromkeys(subject.sorts, subject)

    def list_assents(self, motion: bytes) -> list[bytes]:
        """Return the operations by which members ever supported a motion, including the motion itself."""
        return list(self._assents.get(motion, ()))

    def _get_assents(self, effect: EpochEntry) -> Mapping[bytes, Membership]:
        """Map each assent that was ever given to a decided motion, even a withdrawn one, from its id to its author.

        This includes the assents to those of its twins to which one of the effect's `assents` was given.

        effect: the decision, as an epoch records it.
        """
        dag = self._dag
        found = dict(self._assents[effect["reason"]])
        for assent in effect["assents"]:
            for motion in () if assent in found else (assent, *(dag.ids[dep] for dep in dag.deps(dag.rows[assent]))):
                if assent in self._assents.get(motion, ()):
                    found |= self._assents[motion]
        return found

    def entered(self, rows: Iterable[int]) -> None:
        """Stop treating operations as pending, because a new epoch has them.

        This also clears the cached previews of the next epoch, and notifies the subjects.

        rows: the operations that the new epoch includes, by their numbers in the log.
        """
        for row in rows:
            self.unabsorbed.pop(row)
            self._removable.pop(row, None)
        self.unabsorbed.clear_previews()
        for subject in self._subjects:
            subject.note_epoch()
        self.news += self.passes.note_epoch(lambda id: self._dag.rows[id] not in self._removable)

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

        The author cannot erase an attachment that a decision depends on, such as an adopted text. An edit or a
        suggestion is erased with its base, names with their files, and a text or receipt in the accounts with a copy.
        """
        derived = self.edit_erasures.erased(operation) | self.name_erasures.erased(operation)
        for subject in self.bulk_subjects:
            derived |= subject.erasures.erased(operation)
        return self._erasures.erased(operation) | self.passes.erased(operation) | derived

    def list_derived_erasures(self) -> list[AttachmentsErased]:
        """Return the events that delete all edits, suggestions, names and copies of what is erased."""
        copies = [event for subject in self.bulk_subjects for event in subject.erasures.list_all()]
        return self.edit_erasures.list_all() + self.name_erasures.list_all() + copies

    def _get_adopted_texts(self) -> Mapping[bytes, AdoptedText]:
        return self.unabsorbed.preview().adopted if self.unabsorbed.may_decide() else self._branch.head.adopted

    def _list_serving_tellers(self) -> frozenset[bytes]:
        return self._branch.head.serving()

    def _past_holds(self, deps: Sequence[bytes], wanted_ids: Sequence[bytes]) -> bool:
        rows = self._dag.rows
        return self._dag.past_holds([rows[dep] for dep in deps], [rows[id] for id in wanted_ids])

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
        epoch: the number of the latest epoch on which it builds.
        standing: its author's right to write.
        """
        operation = envelope.operation
        if type(body) is Comment and standing.membership is not None and self._dag.is_kept(row):
            # Most operations are comments, so they take this shortcut, which has the same result as `_apply`.
            return self._add_comment(operation, standing.membership, body)
        held_operation = self._build_held_operation(envelope, epoch, standing.membership, body)
        if self._dag.is_kept(row):
            return self._apply(row, held_operation)
        self._limbo[row] = held_operation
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
        contents = operation.contents if isinstance(body, CallAssembly | OpenItem | Pass) else ()
        attached = b"".join([content.hash for content in operation.contents])
        return _LimboOperation(fact, operation.depth, operation.deps, parts, contents, attached)

    def judge(self, envelope: Envelope, epoch: int, membership: Membership | None, body: Body) -> Refusal | None:
        """Return why an operation would have no effect if it arrived now, or None. Not for operations by tellers.

        epoch: the number of the latest epoch on which it builds.
        membership: its author's membership.
        """
        operation = self._build_held_operation(envelope, epoch, membership, body)
        fact = operation.fact
        deps = envelope.operation.deps
        if isinstance(body, _BALLOT_BODIES):
            return self.ballot_box.judge(_build_ballot_operation(operation, deps))
        if isinstance(body, Apply | Carry):
            carried = self.seats.judge(SeatOperation(fact.id, epoch, membership, body, deps, operation.parts))
            return carried if isinstance(carried, Refusal) else None
        if isinstance(body, Pass):
            return self.passes.judge(fact, deps, operation.contents)
        subject = self._subject_of.get(type(body))
        if subject is not None:
            return self._judge_for_subject(subject, fact, deps)
        if (bulk := self._bulk_subject_of.get(type(body))) is not None:
            return bulk.judge(body, deps, membership, epoch)
        return self._validity.judge(fact, deps)

    def _add_comment(self, operation: Operation, author: Membership, body: Comment) -> Refusal | None:
        refusal = self.discussion.judge(body, operation.deps, author, None)
        if refusal is None:
            self.discussion.add(operation.id, operation.depth, operation.time, author, body)
        else:
            self.without_effect[operation.id] = refusal
        return refusal

    def _find_recall_supporter(self, operation: bytes) -> tuple[Effect, Membership] | None:
        """Return `(proposed change, author)` for an operation that may support the recall of a delegate.

        That is any motion, whatever it proposes, or a signature under a motion to recall a delegate. Return None for
        any other operation, and if the author is not a member.
        """
        motion = self.motions.get(self._petitions.get(operation, operation))
        member = self.membership_of(operation)
        return None if motion is None or member is None else (_get_effect(motion), member)

    def _is_request(self, operation: bytes) -> bool:
        return self._standings.all[self._dag.standing[self._dag.rows[operation]]].role == "invitation"

    def _apply(self, row: int, operation: _LimboOperation) -> Refusal | None:
        """Validate an operation, and add it to the part of the council's state that it concerns, such as the ballots.

        If it has no effect, record and return the reason, otherwise return None. The log must be keeping the operation.

        row: its number in the log.
        """
        fact = operation.fact
        if isinstance(fact.body, ReplacementOffer | ReplacementSign):
            self.replacing.add(fact.id)
            self._removable[row] = replace(operation, parts={})
        if operation.deps is not None:
            take_in = self._INTAKES.get(type(fact.body), CoreFold._take_in_other)
            result = take_in(self, row, operation, operation.deps)
            if isinstance(result, Refusal):
                self.without_effect[fact.id] = result
                return result
            fact = result
        body = fact.body
        # Repeated erasures of one text must not go through all its edits again.
        is_repeated = isinstance(body, Erasure) and self.edit_erasures.has_erased_text(body.operation)
        if isinstance(body, GOVERNING_BODIES):
            self._add_governing(row, fact)
        elif isinstance(body, Bring):
            self.brought[fact.id] = body.ballot
            self._removable[row] = replace(operation, parts={})
        if (bulk := self._bulk_subject_of.get(type(body))) is not None:
            author = Membership(fact.author) if fact.membership is None else fact.membership
            bulk.add(fact.id, operation.depth, fact.time, author, body, operation.attached)
        elif fact.membership is not None:
            self.discussion.add(fact.id, operation.depth, fact.time, fact.membership, body)
        if isinstance(body, Erasure):
            self.erase(body.operation, with_edits=not is_repeated)
        elif (bulk or isinstance(body, EditComment | Suggest | NameFiles)) and (indices := self.erased(fact.id)):
            self.news.append(AttachmentsErased(fact.id, indices))
        return None

    def _take_in_ballot(self, row: int, operation: _LimboOperation, deps: tuple[bytes, ...]) -> _Intake:
        result = self.ballot_box.take_in(_build_ballot_operation(operation, deps))
        if isinstance(result, Refusal):
            if result in REQUESTS_TO_TELLERS:
                self._removable[row] = operation
            return result
        self._removable[row] = operation
        if not isinstance(result, Decision | BallotAcceptance | EffectVote | AgendaNotice):
            return operation.fact
        if isinstance(result, Decision):
            self.erase(result.ballot)  # A withdrawn ballot's erasure can take effect now.
            self.free(result.ballot)
        return replace(operation.fact, body=result)

    def _take_in_seat(self, row: int, operation: _LimboOperation, deps: tuple[bytes, ...]) -> _Intake:
        fact = operation.fact
        assert isinstance(fact.body, Apply | Carry)
        carried = self.seats.take_in(
            SeatOperation(fact.id, fact.epoch, fact.membership, fact.body, deps, operation.parts)
        )
        self._removable[row] = operation  # A refused one leaves a warning, which has to return with it.
        if isinstance(carried, Refusal):
            return carried
        return replace(fact, body=carried)

    def _take_in_pass(self, row: int, operation: _LimboOperation, deps: tuple[bytes, ...]) -> _Intake:
        refusal = self.passes.take_in(operation.fact, operation.depth, deps, operation.contents)
        self.news += self.passes.note_change(operation.fact.id)
        if refusal is not None:
            return refusal
        self._removable[row] = replace(operation, parts={})
        return operation.fact

    def _take_in_other(self, row: int, operation: _LimboOperation, deps: tuple[bytes, ...]) -> _Intake:
        fact = operation.fact
        if (subject := self._subject_of.get(type(fact.body))) is not None:
            refusal = self._judge_for_subject(subject, fact, deps)
            if refusal is None:
                subject.add(
                    subject.record(fact.id, operation.depth, fact.time, fact.membership or fact.author, fact.body)
                )
                self._removable[row] = replace(operation, parts={})
        elif (bulk := self._bulk_subject_of.get(type(fact.body))) is not None:
            refusal = bulk.judge(fact.body, deps, fact.membership, fact.epoch)
        else:
            refusal = self._validity.judge(fact, deps)
        return fact if refusal is None else refusal

    _INTAKES: ClassVar[Mapping[type, Callable[..., _Intake]]] = {
        **dict.fromkeys(_BALLOT_BODIES, _take_in_ballot),
        Apply: _take_in_seat,
        Carry: _take_in_seat,
        Pass: _take_in_pass,
    }
    """The class of a body -> the method that checks such an operation, and hands it to its part of the state."""

    def _add_governing(self, row: int, fact: GoverningOperation) -> None:
        """Keep an operation for the next epoch, and index it if it is about a motion."""
        body = fact.body
        self.unabsorbed.add(row, fact)
        if isinstance(body, Move):
            motion = fact.id
            self.motions[motion] = fact
        elif isinstance(body, Assent):
            motion = body.motion
            if isinstance(_get_effect(self.motions[motion]), Recall):
                self._petitions[fact.id] = motion
        else:
            if isinstance(body, Withdraw):
                self.withdrawals.setdefault(body.assent, set()).add(fact.id)
            self.ballot_box.note(fact.id, body, fact.time)
            return
        assert fact.membership is not None  # A teller's motion or assent has no effect.
        self._assents.setdefault(motion, {})[fact.id] = fact.membership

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

    def erase(self, operation: bytes, *, with_edits: bool = True) -> None:
        """Queue an event that tells the node to delete the stored bytes of an operation's erased attachments."""
        self.news += self._erasures.told(operation)
        self.news += self.note_erasure(operation, with_edits=with_edits)

    def note_erasure(self, operation: bytes, *, with_edits: bool = True) -> list[AttachmentsErased]:
        """Note that an operation's attachments may be erased. Return the events that delete what goes with them."""
        events = self.name_erasures.list_of(operation) + self.passes.note_change(operation)
        for subject in self.bulk_subjects:
            events += subject.erasures.note_change(operation)
        return events + self.edit_erasures.list_of(operation) if with_edits else events

    def free(self, ballot: bytes) -> None:
        """Tell the node to delete the text that a ballot voted on, if its author erased it and no decision needs it.

        ballot: the ballot's id.
        """
        version = find_proposed_text(self.ballot_box.ballots[ballot])
        if version is not None:
            self.erase(version)

    def free_announced(self, before: EpochState) -> None:
        """Tell the node to delete texts that their authors erased, and that were only kept for an assembly's agenda.

        before: the previous epoch. Texts that it needed and the latest one does not are deleted.
        """
        for version in self._erasures.list_released_versions(before):
            self.erase(version)

    def _unapply(self, row: int) -> None:
        """Remove the operation in the log's row `row` from the state, because the log no longer keeps it.

        This never happens to operations that an epoch includes. The law in
        `tests/support/councils/undone_operations.py` fails if a table that `_apply` fills is missing here,
        or in the `discard` of one of the fold's parts.
        """
        operation = self._dag.ids[row]
        dag = self._dag
        fact = self.unabsorbed.pop(row)
        self.motions.pop(operation, None)
        self.brought.pop(operation, None)
        self.replacing.discard(operation)
        self._petitions.pop(operation, None)
        if fact is not None and isinstance(fact.body, Move | Assent):
            self._assents[fact.body.motion if isinstance(fact.body, Assent) else operation].pop(operation)
        elif fact is not None and isinstance(fact.body, Withdraw):
            self.withdrawals[fact.body.assent].remove(operation)
        body = self._removable[row].fact.body if row in self._removable else None
        self.ballot_box.discard(operation, getattr(body, "ballot", getattr(body, "of", b"")))
        self.seats.discard(operation)
        self.passes.discard(operation)
        for subject in self._subjects:
            subject.discard(operation)
        taken = [bulk.take(operation) for bulk in self.bulk_subjects]
        if row in self._removable:
            self._limbo[row] = self._removable.pop(row)
            return
        in_bulk = next(filter(None, taken), None)
        removed = in_bulk[:4] if in_bulk else self.discussion.take(operation, None if fact is None else fact.body)
        if fact is not None and isinstance(fact.body, Erasure):
            for bulk in self.bulk_subjects:
                bulk.erasures.note_change(fact.body.operation)
        if fact is None and removed is not None:
            author = self._standings.all[dag.standing[row]]
            _, time, membership, removed_body = removed
            fact = GoverningOperation(operation, dag.epoch[row], time, author.key, membership, removed_body)
        if fact is not None:
            self._limbo[row] = _LimboOperation(fact, dag.depth[row], None, attached=in_bulk[4] if in_bulk else b"")

    def settle(self) -> None:
        """Undo the effects of operations that the log has stopped keeping, and apply those that it keeps again.

        The log keeps an operation as long as someone with the right to write signed it or refers to it. The others are
        set aside (in limbo).
        """
        dag = self._dag
        if not dag.changed:
            return
        self.unabsorbed.clear_previews()
        rows = sorted(dag.changed, key=lambda row: (dag.depth[row], dag.ids[row]))
        dag.changed.clear()
        for row in rows:
            if dag.is_kept(row):
                operation = self._limbo.pop(row, None)
                if operation is not None:
                    self._apply(row, operation)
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
