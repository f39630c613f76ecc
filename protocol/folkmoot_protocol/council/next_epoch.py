"""Compose a council's next epoch, and check whether an incoming epoch matches it."""

from collections.abc import Mapping, Sequence
from typing import Final, Literal

from ..errors import Malformed, Refusal
from ..ids import Digest
from ..log.dag import Dag
from ..log.operation import Envelope
from .charter import UnknownRules
from .core_fold import CoreFold
from .epoch.branch import Branch, EpochClaim, read_epoch_claim
from .epoch.record import ComposedEpoch, EpochState, GoverningOperation
from .epoch.signatures import unpack_signatures
from .operation_outcomes import RefusedOperation, RivalEpoch, WaitingOperation
from .operations.kinds import EpochBody

__all__ = ["Succession"]

_UNSIGNED: Final = RefusedOperation(
    Refusal("epoch-signatures", "the epoch is signed neither by a quorum of the tellers nor by the members.")
)


class Succession:
    """Composes a council's next epoch, and checks incoming epochs against it.

    choices: resolves forks, in which tellers signed several epochs with the same number: that number -> the digest of
        the epoch that a person has chosen to follow.
    """

    def __init__(self, dag: Dag, branch: Branch, fold: CoreFold, choices: Mapping[int, bytes]) -> None:
        self._dag = dag
        self._branch = branch
        self._fold = fold
        self._choices = choices
        self._composed: tuple[EpochState, tuple[bytes, ...], list[GoverningOperation], ComposedEpoch | None] = (
            branch.head,
            (),
            [],
            None,
        )
        """The inputs and the result of the last `record`: the latest epoch, the ids of the operations on which the
        next one builds, the new operations that can change the council, and the composed record.
        """

    def read(self, envelope: Envelope, body: EpochBody) -> EpochClaim | RefusedOperation:
        """Parse the record and the signatures of an epoch from an operation.

        Return a refusal if either is missing or malformed.
        """
        try:
            record = envelope.contents[body.record]
            signatures = envelope.contents[body.signatures]
            if record is None or signatures is None:
                return RefusedOperation(Refusal("epoch-parts", "the epoch lacks its record or its signatures."))
            return read_epoch_claim(body.number, record.data, *unpack_signatures(signatures.data))
        except Malformed as error:
            return RefusedOperation(Refusal(error.rule, error.message))

    def place(
        self, claim: EpochClaim, deps: Sequence[bytes]
    ) -> Literal["copy", "next"] | RivalEpoch | RefusedOperation:
        """Classify an incoming epoch by its place in the history.

        Return `next` if it can follow the latest one, `copy` if it is stored here already, a `RivalEpoch` if it
        conflicts with one here, or why it is refused.

        claim: the epoch's record with its signatures.
        deps: the ids of the operations on which its operation directly builds.
        """
        links = self._branch.links
        head = self._branch.head
        # The operation's deps must be exactly the basis. Former members may publish an epoch, but must not be able to
        # bring other operations into the log with it.
        if claim.basis != deps:
            return RefusedOperation(
                Refusal("epoch-basis", "the epoch's operation does not have exactly the epoch's basis as its deps.")
            )
        if claim.number < len(links) and links[claim.number].digest == claim.digest:
            return "copy" if self._branch.signed(claim) else _UNSIGNED
        chosen = self._choices.get(claim.number)
        if claim.number < len(links) or (chosen is not None and chosen != claim.digest):
            if not self._branch.signed(claim):
                return _UNSIGNED
            ours = chosen if chosen is not None else links[claim.number].digest
            return RivalEpoch(claim.number, claim.digest, Digest(ours))
        if claim.previous != head.digest or claim.number != head.number + 1:
            return RefusedOperation(Refusal("epoch-previous", "the epoch does not follow the previous one."))
        if max(self._dag.epoch[self._dag.rows[id]] for id in claim.basis) != head.number:
            return RefusedOperation(Refusal("epoch-basis", "the epoch's basis does not contain the previous epoch."))
        return "next" if self._branch.signed(claim) else _UNSIGNED

    def follows(self, claim: EpochClaim) -> ComposedEpoch | None:
        """Check a claimed next epoch. Return it if correct, otherwise None.

        It is correct if it follows from the latest epoch and the operations that it names.

        claim: the epoch's record with its signatures.
        """
        # This is as strict as an insertion, since tellers must only agree on what can be inserted.
        rows = [self._dag.rows.get(id) for id in claim.basis]
        kept = [row for row in rows if row is not None and self._dag.is_kept(row)]
        head = self._branch.head
        if len(set(kept)) != len(claim.basis) or max(self._dag.epoch[row] for row in kept) != head.number:
            return None
        outcome = self.judge(claim)
        return outcome if isinstance(outcome, ComposedEpoch) and outcome.previous == head.digest else None

    def record(self, basis: Sequence[bytes]) -> ComposedEpoch | None:
        """Compose the council's next epoch. Return None if it would have nothing to record.

        The result is cached, because a teller's own record arrives next and is compared with it.

        basis: the ids of the operations on which the epoch builds.
        """
        head = self._branch.head
        sorted_basis = tuple(sorted(basis))
        facts = self._fold.unabsorbed.fresh(basis)
        cached_head, cached_basis, cached_facts, _ = self._composed
        if cached_head is not head or cached_basis != sorted_basis or cached_facts != facts:
            self._composed = head, sorted_basis, facts, self._fold.unabsorbed.method.compose(sorted_basis)
        return self._composed[3]

    def judge(self, claim: EpochClaim) -> ComposedEpoch | WaitingOperation | RefusedOperation:
        """Recompute a claimed next epoch from the operations that it names.

        Return the epoch if its record has exactly the claimed bytes. Otherwise return why it is refused or has to wait.

        claim: the epoch's record with its signatures.
        """
        record: ComposedEpoch | Refusal | None = self._branch.replacement(claim)
        if record is None:
            try:
                record = self.record(claim.basis)
            except UnknownRules as error:
                return WaitingOperation((), str(error))
        if isinstance(record, Refusal):
            return RefusedOperation(record)
        if record is None or record.data != claim.data:
            return RefusedOperation(
                Refusal("epoch-reasons", "the epoch's effects are not exactly those that follow from its basis.")
            )
        return record
