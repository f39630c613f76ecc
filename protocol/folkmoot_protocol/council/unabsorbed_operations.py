"""The governing operations that no epoch has absorbed yet, and the two ways of computing the next epoch from them.

Under the oldest rules, everything is decided at once when an epoch is composed. Under the later ones, decisions take
effect one by one, in the order in which they became known, and the epoch only confirms them. `EpochMethod` is the
interface of both, and `UnabsorbedOperations.method` selects one.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Literal, Protocol

from ..ids import Membership
from ..log.causal_order import CausalOrder, GrowingOrder
from ..log.dag import Dag
from .epoch.branch import Branch
from .epoch.decision_sequence import DecisionSequence, is_retraction
from .epoch.motions import MotionCount, count_assents
from .epoch.record import ComposedEpoch, EpochState, GoverningOperation, Motion, absorb_operations
from .epoch.signer_tally import SignerTally
from .epoch.transition import compose_epoch
from .epoch_entry import EpochEntry
from .membership.write_access import Standings

__all__ = ["EpochMethod", "EpochPreview", "UnabsorbedOperations"]

_Ending = tuple[Literal["decided", "voted"], bytes]


@dataclass(frozen=True, slots=True)
class EpochPreview:
    """The cached result of applying all kept operations, with the numbers that tell whether it is still up to date.

    rows: the number of operations in the log when it was computed.
    settled: a depth in the log. New operations that are deeper, and cannot change the council, do not affect the
        result.
    course: the decisions that the next epoch would apply.
    pending: the state of the latest epoch, together with the later operations.
    """

    rows: int
    settled: int
    course: DecisionSequence
    pending: EpochState


@dataclass(slots=True)
class _Preview:
    """The decisions that follow from the first `rows` operations of the log. `pending` is computed on demand."""

    rows: int
    order: GrowingOrder
    sequence: DecisionSequence
    pending: EpochState | None = None


class EpochMethod(Protocol):
    """A way of computing the next epoch, and of telling what is decided before the tellers sign it."""

    def compose(self, basis: Sequence[bytes]) -> ComposedEpoch | None:
        """Return the epoch that builds on the operations `basis`, or None if it would have nothing to record.

        Raises `UnknownRules` if it adopts a charter whose rules this program lacks.
        """

    def may_be_due(self) -> bool:
        """Return False if an epoch on all heads certainly has nothing to record. This is cheaper than `compose`."""

    def pending(self) -> EpochState:
        """Return the latest epoch's state with the later operations recorded in it, but not applied."""

    def coming(self) -> EpochState:
        """Return the latest epoch's state with the decisions that have taken effect since."""

    def effects(self) -> Sequence[EpochEntry]:
        """Return the effects of these decisions, in order."""

    def passed(self, motion: bytes) -> bool:
        """Return whether a motion is decided, and only waits for the next epoch."""

    def ended(self, motion: Motion, assent: bytes) -> _Ending | None:
        """Return why an assent that was not withdrawn no longer counts, and the id of the cause. None if it counts."""

    def count(self, motion: Motion) -> MotionCount:
        """Return how many members support a motion that no epoch has decided, and how many are needed."""

    def twins(self, motion: Motion) -> Sequence[Motion]:
        """Return the motions whose assents count for a motion that no epoch has decided."""

    def decided_twins(self) -> Mapping[bytes, bytes]:
        """Return the motions whose assents ended since the latest epoch because a twin was decided -> that twin."""


class UnabsorbedOperations:
    """The governing operations that the log keeps and no epoch has absorbed, with cached previews of the next epoch."""

    def __init__(self, dag: Dag, standings: Standings, branch: Branch) -> None:
        self._dag = dag
        self._standings = standings
        self._branch = branch
        self._facts: dict[int, GoverningOperation] = {}  # By their rows in the log.
        self._recorded: EpochState | None = None
        self._preview: _Preview | None = None
        self._tally: SignerTally | None = None
        self.ordered_count = 0
        """How many operations were ordered for previews and epochs, counting repeats. It measures work, not state."""

    def __getstate__(self) -> dict[str, object]:
        """Return the attributes to pickle, without the previews."""
        return {**self.__dict__, "_recorded": None, "_preview": None, "_tally": None, "ordered_count": 0}

    @property
    def method(self) -> EpochMethod:
        """The way of computing the next epoch that the charter in force prescribes."""
        head = self._branch.head
        return _InSequence(head, self) if head.charter.behaviour.decisions_in_sequence else _AllAtOnce(head, self)

    def add(self, row: int, fact: GoverningOperation) -> None:
        """Add the operation in the log's row `row`."""
        self._facts[row] = fact
        self._recorded = None
        if self._tally is not None:
            self._tally.add(fact)
        if self._preview is not None and row < self._preview.rows:
            self._preview = None

    def pop(self, row: int) -> GoverningOperation | None:
        """Remove and return the operation in the log's row `row`, or return None if it is not among these."""
        self.clear_previews()
        return self._facts.pop(row, None)

    def clear_previews(self) -> None:
        """Discard the cached previews, because there is a new epoch or the log keeps other operations."""
        self._recorded = self._preview = self._tally = None

    def may_decide(self) -> bool:
        """Return False if the operations decide nothing, in whichever order. This needs no preview."""
        if self._tally is None:
            self._tally = SignerTally(self._branch.head, self._facts.values())
        return self._tally.may_decide

    def fresh(self, basis: Iterable[bytes]) -> list[GoverningOperation]:
        """Return those of the operations that are among the ids `basis` or their ancestors."""
        return [self._facts[row] for row in self._dag.gather(basis) if row in self._facts]

    def absorbed(self, basis: Iterable[bytes]) -> EpochState:
        """Return the latest epoch's state with `fresh(basis)` recorded in it, but not applied."""
        return absorb_operations(self._branch.head, self.fresh(basis))

    def recorded(self) -> EpochState:
        """Return the latest epoch's state with all of the operations recorded in it, but not applied. It is cached."""
        if self._recorded is None:
            rows = sorted(self._facts, key=lambda row: (self._dag.depth[row], self._dag.ids[row]))
            self._recorded = absorb_operations(self._branch.head, [self._facts[row] for row in rows])
        return self._recorded

    def find_last_signing_time(self, operations: Iterable[bytes]) -> int:
        """Return when the last of these operations was signed, in ms by its author's clock.

        Absorbed operations are ignored. Return 0 if no others are left.
        """
        facts = (self._facts.get(self._dag.rows.get(id, -1)) for id in operations)
        return max((fact.time for fact in facts if fact is not None), default=0)

    def preview_epoch(self) -> EpochPreview:
        """Return a preview of the next epoch in which decisions take effect one by one.

        It is cached until an operation arrives that can change the council, or any other whose depth in the log is at
        most `result.settled`, since even a comment can change the order in which members learned of other operations.
        """
        preview = self._update_preview()
        if preview.pending is None:
            preview.pending = replace(self.absorbed(self._dag.heads()), motions=preview.sequence.motions())
        return EpochPreview(preview.rows, preview.order.settled, preview.sequence, preview.pending)

    def preview(self) -> DecisionSequence:
        """Return the `course` of `preview_epoch` alone. Later calls may extend the same object."""
        return self._update_preview().sequence

    def course(self, basis: Iterable[bytes]) -> DecisionSequence:
        """Return the decisions that an epoch which builds on the operations `basis` would apply one by one."""
        ids = set(basis)
        if ids == set(self._dag.heads()) and not (sequence := self.preview()).is_due:
            return sequence
        return self._build_sequence(ids)[0]  # What tellers sign never depends on the history of a cache.

    def _update_preview(self) -> _Preview:
        preview = self._preview
        dag = self._dag
        if preview is not None and preview.rows == len(dag.ids):
            return preview
        self._preview = None
        if preview is None or not self._extend_preview(preview):
            order = GrowingOrder(dag, self._find_author, self._is_retraction_row) if preview is None else preview.order
            sequence, order.settled = self._build_sequence(dag.heads())
            preview = _Preview(len(dag.ids), order, sequence)
        self._preview = None if preview.sequence.unknown else preview
        return preview

    def _extend_preview(self, preview: _Preview) -> bool:
        """Add the log's new operations to a preview. Return False if its decisions have to be computed again."""
        dag = self._dag
        order = preview.order
        rows = range(preview.rows, len(dag.ids))
        preview.rows = len(dag.ids)
        facts = [self._facts[row] for row in rows if row in self._facts]
        is_affected = bool(facts) or any(dag.depth[row] <= order.settled for row in rows)
        come_last = [order.add(row, is_watched=row in self._facts) for row in rows if dag.is_kept(row)]
        if not is_affected:
            return True
        preview.pending = None
        return all(come_last) and preview.sequence.extend(facts)

    def _build_sequence(self, basis: Iterable[bytes]) -> tuple[DecisionSequence, int]:
        causal_order = CausalOrder(self._dag, self._dag.gather(basis), self._find_author, self._is_retraction_row)
        ordered = causal_order.order()
        self.ordered_count += len(ordered)
        rows = [row for row in ordered if row in self._facts]
        sequence = DecisionSequence(self._branch.head, [self._facts[row] for row in rows], causal_order)
        return sequence, causal_order.settled(rows)

    def _is_retraction_row(self, row: int) -> bool:
        fact = self._facts.get(row)
        return fact is not None and is_retraction(fact)

    def _find_author(self, row: int) -> Membership | None:
        standing = self._standings.all[self._dag.standing[row]]
        return standing.membership if standing.role == "device" else None


@dataclass(slots=True)
class _AllAtOnce:
    """The `EpochMethod` in which nothing is decided before an epoch records it (`epoch/transition.py`)."""

    head: EpochState
    operations: UnabsorbedOperations

    def compose(self, basis: Sequence[bytes]) -> ComposedEpoch | None:
        return compose_epoch(self.head, self.operations.absorbed(basis), basis)

    def may_be_due(self) -> bool:
        return True

    def pending(self) -> EpochState:
        return self.operations.recorded()

    def coming(self) -> EpochState:
        return self.head

    def effects(self) -> Sequence[EpochEntry]:
        return ()

    def passed(self, motion: bytes) -> bool:
        return False

    def ended(self, motion: Motion, assent: bytes) -> _Ending | None:
        return None

    def count(self, motion: Motion) -> MotionCount:
        return count_assents(self.head, motion)

    def twins(self, motion: Motion) -> Sequence[Motion]:
        return [motion]

    def decided_twins(self) -> Mapping[bytes, bytes]:
        return {}


@dataclass(slots=True)
class _InSequence:
    """The `EpochMethod` in which decisions take effect one by one (`epoch/decision_sequence.py`)."""

    head: EpochState
    operations: UnabsorbedOperations

    def compose(self, basis: Sequence[bytes]) -> ComposedEpoch | None:
        return self.operations.course(basis).record(basis)

    def may_be_due(self) -> bool:
        return self.operations.may_decide() and self.operations.preview().is_due

    def pending(self) -> EpochState:
        return self.operations.preview_epoch().pending

    def coming(self) -> EpochState:
        return self.operations.preview().state()

    def effects(self) -> Sequence[EpochEntry]:
        return self.operations.preview().effects if self.operations.may_decide() else ()

    def passed(self, motion: bytes) -> bool:
        return self.operations.preview().passed(motion)

    def ended(self, motion: Motion, assent: bytes) -> _Ending | None:
        return self.operations.preview().ended(motion, assent)

    def twins(self, motion: Motion) -> Sequence[Motion]:
        return self.operations.preview().count(motion)[0]

    def decided_twins(self) -> Mapping[bytes, bytes]:
        return self.operations.preview().decided_twins

    def count(self, motion: Motion) -> MotionCount:
        _, tally = self.operations.preview().count(motion)
        if motion.id not in self.pending().motions:
            return tally
        if not self.passed(motion.id):
            return replace(tally, met=tally.met and self.head.forming)
        # If someone has left since the last epoch, the motion passed with fewer assents than that epoch would require.
        return replace(tally, met=True, needed=min(tally.needed, len(tally.yes)), lacks_shares=False)
