"""The operations that one teller has to publish about the council's next epoch.

Times such as `now` are in ms.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Final

from ...log.operation import MAX_DEPS
from ...tellers.agreement import NIL_VALUE, Agreement
from ...tellers.agreement_steps import AgreementProgress, Timeouts
from ...tellers.teller_profiles import TELLER_PROFILES
from ..core import CoreCouncil, Heads
from ..epoch.agreement import EpochAgreement
from ..epoch.decision_sequence import DecisionSequence
from ..epoch.record import ComposedEpoch, EpochState
from ..epoch.signatures import pack_signatures, sign_epoch
from ..operations.kinds import Admit
from ..voting.ballot import Ballot
from .accepting_ballots import has_teller_change
from .awaited_results import find_hold_end
from .base import TellerAction
from .lead_pause import LeadPause
from .withheld_epochs import is_withheld

__all__ = ["EpochTasks"]

ENTER_STEP: Final = 1_500
"""The interval, in ms, at which tellers publish an epoch one after the other.

With this delay, one publication is usually enough.
"""
ADMISSION_PAUSE: Final = 2_000
"""How long an epoch that admits some applicants waits for further assents to the admission of others, ms."""
_RESULTS_PAUSE: Final = 60_000
"""Ballots whose deadlines are at most this far apart end together, ms. An epoch waits as long for their results."""


@dataclass(slots=True)
class _AdmissionWait:
    """The wait of an epoch that admits someone, for further assents or results. Times are in ms."""

    number: int
    began_at: int
    assents: int = 0
    changed_at: int = 0


@dataclass(slots=True)
class EpochTasks:
    """Decides what one teller has to publish to create the council's next epoch.

    An epoch is a numbered state of the council. The teller composes it, agrees on it with the others, and signs it.

    stopwatch: as in `TellerTasks`.
    """

    council: CoreCouncil
    seed: bytes
    key: bytes
    timeouts: Timeouts
    lead_pause: LeadPause
    wake: int | None = None
    _step: AgreementProgress | None = None
    _due: ComposedEpoch | None = None
    _seen: EpochState | None = None
    """The state from which `_due`, the record of the next epoch, was composed."""
    _due_since: dict[bytes, int] = field(default_factory=dict)
    _decided_at: int | None = None
    _admitting: _AdmissionWait | None = None
    stopwatch: Callable[[], int] | None = field(default=None, kw_only=True)
    _is_withholding: bool = field(default=False, init=False)
    _counting: _AdmissionWait | None = field(default=None, init=False)
    _admissions: DecisionSequence | None = field(default=None, init=False)
    """The preview at the time when `_due` was composed, if that record only admits people."""
    is_resting: bool = field(default=False, init=False)
    """Whether the teller has used up its `OrderingBudget`. It then only answers other tellers."""

    def deed(self, now: int) -> TellerAction | None:
        """Return the operation to publish now for the next epoch, or None.

        now: the teller's clock, ms.

        Raises `UnknownRules` if a charter that is to be adopted requires rules that this program does not know.
        """
        head = self.council.head
        if self.key not in {teller.key for teller in head.tellers}:
            return None
        self.lead_pause.note_head(now)
        return self._advance_agreement(now) if len(head.tellers) > 1 else self._sign_alone(now)

    def _sign_alone(self, now: int) -> TellerAction | None:
        record = None if self.is_resting else self._compose_epoch()
        if record is None or self._is_delayed(record, now) or self._is_paused(record, now):
            return None
        if len(record.basis) > MAX_DEPS:
            return TellerAction("merge", {})
        return _build_epoch_action(
            record.number, record.data, record.basis, 0, [(self.key, sign_epoch(self.seed, record.digest))]
        )

    def _compose_epoch(self) -> ComposedEpoch | None:
        """Return the record of the council's next epoch, or None while there is nothing to decide.

        It is also None while this teller withholds the epoch. It is cached until new operations change it.

        An epoch can build directly on at most `MAX_DEPS` operations. No one must be able to keep decisions out of every
        epoch by flooding the log with more heads than that. So with too many heads, the operations that complete a
        decision are named first. If even they do not fit, the record names too many, and the heads have to be merged
        before it is published.
        """
        council = self.council
        if not council.fold.unabsorbed.method.may_be_due():
            self._seen = None
            self._is_withholding = False
            return None
        heads = council.heads()
        profile = TELLER_PROFILES[council.branch.links[-1].profile]
        # Besides the basis, a proposal names q precommits and the latest epoch. `TellerTasks` merges heads before it.
        max_heads = MAX_DEPS if profile.n == 1 else MAX_DEPS - profile.q - 1
        heads_merged = self._due is not None and len(self._due.basis) > max_heads >= len(heads)
        if heads_merged or not self._is_record_current():
            due_epoch = council.compose(heads)
            self._seen = council.pending()
            self._due = due_epoch
            if self._due is not None and len(heads) > MAX_DEPS:
                draft = council.draft(_list_reasons(self._due))
                assert isinstance(draft, Heads), "what an epoch would take is here"
                self._due = council.compose(draft.deps) or self._due
            self._is_withholding = self._due is not None and is_withheld(council, self._due)
            only_admits = self._due is not None and {effect["kind"] for effect in self._due.effects} == {"admit"}
            has_preview = council.charter.behaviour.decisions_in_sequence
            self._admissions = council.fold.unabsorbed.preview() if only_admits and has_preview else None
        return None if self._is_withholding else self._due

    def _is_record_current(self) -> bool:
        """Return whether `_due` needs no update.

        Admissions wait for further assents, most of which decide nothing. Those are left to the following epoch.
        """
        if self._due is not None and self._admissions is not None:
            preview = self.council.fold.unabsorbed.preview()
            if preview is self._admissions and preview.effects == list(self._due.effects):
                return True
        return self.council.pending() is self._seen

    def _is_paused(self, record: ComposedEpoch, now: int) -> bool:
        """Return whether the next epoch waits for the end of a pause between leads, or for a closed ballot's result."""
        end = self.lead_pause.find_end(record, now) or find_hold_end(self.council, self.key, record, now)
        if end is not None:
            self.sleep_until(end)
        return end is not None

    def _is_delayed(self, record: ComposedEpoch, now: int) -> bool:
        if self.lead_pause.has_urgent_lead(record, now):
            return False
        return self._is_awaiting_results(record, now) or self._is_awaiting_assents(record, now)

    def _is_awaiting_results(self, record: ComposedEpoch, now: int) -> bool:
        """Return whether to delay an epoch in which a ballot admits someone, because other ballots end with that one.

        In a later epoch, the door would count the newcomers against these, although they could not vote in them.
        """
        charter = self.council.charter
        ballot_box = self.council.ballot_box
        ended = [
            ballot_box.ballots[one["ballot"]] for one in record.effects if one["kind"] == "admit" and "ballot" in one
        ]
        if not ended or not charter.behaviour.one_door:
            return False
        end = ended[0].body.deadline
        others = (ballot for ballot in ballot_box.running.values() if ballot.accepted())
        if not any(abs(ballot.body.deadline - end) <= _RESULTS_PAUSE for ballot in others):
            return False
        if self._counting is None or self._counting.number != record.number:
            self._counting = _AdmissionWait(record.number, now)
        is_waiting = self._counting.began_at <= now < self._counting.began_at + _RESULTS_PAUSE
        if is_waiting:
            self.sleep_until(self._counting.began_at + _RESULTS_PAUSE)
        return is_waiting

    def _is_awaiting_assents(self, record: ComposedEpoch, now: int) -> bool:
        """Return whether to delay an epoch that admits someone, because assents to other admissions are arriving.

        The newcomers of an epoch do not count for its other admissions, but raise the majority for all later ones.

        now: the teller's clock, ms.
        """
        if self.stopwatch is None or not any(effect["kind"] == "admit" for effect in record.effects):
            return False
        if not any(request not in record.state.members for request, _ in _list_admissions(record.state)):
            return False
        at = self.stopwatch()
        assents = sum(count for _, count in _list_admissions(self.council.pending()))
        if self._admitting is None or self._admitting.number != record.number:
            self._admitting = _AdmissionWait(record.number, at)
        wait = self._admitting
        if wait.assents != assents:
            wait.assents = assents
            wait.changed_at = at
        remaining = (
            min(wait.changed_at + ADMISSION_PAUSE, wait.began_at + self.council.charter.durations.grace * 500) - at
        )
        if remaining > 0:
            self.sleep_until(now + remaining)
        return remaining > 0

    def _advance_agreement(self, now: int) -> TellerAction | None:
        council = self.council
        agreed = council.ballot_box.epoch(council.head.number)
        agreement = agreed.agreement
        if self._step is None or self._step.agreement is not agreement:
            self._step = AgreementProgress(
                self.key, agreement, self.timeouts, lambda now: None, lambda value, now: False, _list_no_deps, lambda: 0
            )
            self._due_since = {}
            self._decided_at = None
        if agreement.decided is not None:
            return self._publish_epoch(agreed, agreement.decided, now)
        if self.is_resting and self._is_idle(self._step, agreement):
            return None  # A proposal is answered at once.
        due = self._compose_epoch()
        if due is not None and self._is_paused(due, now):
            due = None  # Waiting in a round would use it up.
        reasons = set() if due is None else {effect["reason"] for effect in due.effects if "reason" in effect}
        self._due_since = {reason: self._due_since.get(reason, now) for reason in reasons}
        step = self._step
        if due is None and self._is_idle(step, agreement):
            step.reset_timers()
            return None
        ready = None if due is None or self._is_delayed(due, now) else due
        step.fresh = lambda now: (
            None if ready is None or self._is_premature(ready, now) else (ready.digest, ready.basis)
        )
        step.accepts = lambda value, now: self._is_acceptable(agreed.records[value], now)
        intent = step.poll(now)
        if step.wake is not None:
            self.sleep_until(step.wake)
        if intent is None:
            return None
        body: dict[str, Any] = {"of": agreed.of, "instance": 0, "round": intent.round}
        if intent.sort == "propose":
            body |= {"valid_round": intent.valid_round, "record": 0}
            record = agreed.records.get(intent.value) or (due.data if due is not None else b"")
            return TellerAction("teller.propose", body, intent.needs, (record,))
        body["value"] = intent.value
        if intent.sort == "precommit" and intent.value != NIL_VALUE:
            body["signature"] = sign_epoch(self.seed, intent.value, intent.round)
        return TellerAction(f"teller.{intent.sort}", body, intent.needs)

    def sleep_until(self, at: int) -> None:
        """Ask the program that runs this teller to look for its next task again at the time `at` (ms), or earlier."""
        self.wake = at if self.wake is None else min(self.wake, at)

    @staticmethod
    def _is_idle(progress: AgreementProgress, agreement: Agreement) -> bool:
        """Return whether the tellers' agreement on the council's next epoch is idle.

        It is idle if no value has the votes of a quorum, and nothing was proposed in this teller's round or later.
        Votes for nothing do not count: a liar could use up rounds with them, and each round doubles the waits.
        """
        progress.recall()
        return agreement.polka is None and all(round < progress.round for round in agreement.proposals)

    def _is_acceptable(self, record: bytes, now: int) -> bool:
        """Return whether this teller votes for the proposed `record` of the council's next epoch.

        The record has to follow from the operations on which it builds. It must not omit a decision that has been due
        for longer than the charter's grace period.

        now: the teller's clock, ms.
        """
        composed = self.council.follows(record)
        if composed is None or any("by" in effect for effect in composed.effects):
            return False  # the members' own replacement of tellers needs their signatures, not the tellers'
        # Even an epoch that omits the certificate would overtake the signatures that members are collecting against it.
        if self._is_withholding or is_withheld(self.council, composed):
            return False
        if len(composed.basis) > MAX_DEPS:
            return False  # no operation could publish it, and the tellers cannot agree a second time
        included = {effect["reason"] for effect in composed.effects if "reason" in effect}
        grace = self.council.charter.durations.grace * 1000
        if any(now - at > grace for reason, at in self._due_since.items() if reason not in included):
            return False
        return not self._is_premature(composed, now)

    def _is_premature(self, record: ComposedEpoch, now: int) -> bool:
        """Return whether a proposed epoch would replace the tellers too early for a running ballot.

        That is the case until their promises to count its votes (`teller.accept`) are recorded, since they could not
        finish the ballot otherwise. This teller waits no longer than the charter's `grace`, so that no teller can keep
        its place by accepting ballots again and again.

        record: the proposed epoch.
        now: ms.
        """
        if not has_teller_change(record.effects):
            return False
        since = min(
            self._due_since.get(effect["reason"], now) for effect in record.effects if effect["kind"] == "tellers"
        )
        until = since + self.council.charter.durations.grace * 1000
        if now > until or all(
            self._is_acceptance_included(ballot, record, now) for ballot in self.council.ballot_box.running.values()
        ):
            return False
        self.sleep_until(until + 1)
        return True

    def _is_acceptance_included(self, ballot: Ballot, record: ComposedEpoch, now: int) -> bool:
        """Return whether a proposed epoch records all tellers' promises to count a ballot's votes.

        False while fewer than a quorum of tellers have promised (`teller.accept`). But always True if the promises do
        not matter: this teller has made none, or the ballot can no longer get enough of them.

        record: the proposed epoch.
        now: ms.
        """
        accepting = {teller for teller, _ in ballot.accepts.values()}
        has_quorum = len(accepting) >= ballot.profile.q
        if self.key not in accepting or not (has_quorum or now < ballot.body.deadline) or ballot.refused():
            return True
        _, _, recorded = record.state.accepted.get(ballot.id, (0, 0, frozenset[bytes]()))
        return has_quorum and accepting <= recorded

    def _publish_epoch(
        self, epoch_agreement: EpochAgreement, decision: tuple[int, bytes], now: int
    ) -> TellerAction | None:
        round, value = decision
        agreement = epoch_agreement.agreement
        if self._decided_at is None:
            self._decided_at = now
        publish_at = self._decided_at + agreement.count_turns_before(self.key, round) * ENTER_STEP
        if now < publish_at:
            self.sleep_until(publish_at)
            return None
        claim = self.council.read_record(epoch_agreement.records[value])
        return _build_epoch_action(claim.number, claim.data, claim.basis, round, agreement.signatures(round, value))


def _list_admissions(state: EpochState) -> list[tuple[bytes, int]]:
    """Return the request and the number of assents of each motion to admit someone whose request is still unused."""
    return [
        (motion.effect.request, len(motion.assents))
        for motion in state.motions.values()
        if isinstance(motion.effect, Admit) and motion.effect.request in state.requests
    ]


def _list_reasons(record: ComposedEpoch) -> tuple[bytes, ...]:
    """Return the ids of the operations, such as motions and their signatures, behind the changes in a proposed epoch.

    There are fewer than `MAX_DEPS` ids, so that one operation can refer to
    them all. The decisions with the most supporters have priority.
    """
    chosen_ids: set[bytes] = set()
    id_groups = [{effect["reason"], *effect.get("assents", ())} for effect in record.effects if "reason" in effect]
    for group in sorted(id_groups, key=len, reverse=True):
        if len(chosen_ids | group) < MAX_DEPS:
            chosen_ids |= group
    return tuple(chosen_ids)


def _list_no_deps(value: bytes) -> tuple[bytes, ...]:
    return ()


def _build_epoch_action(
    number: int, record: bytes, basis: tuple[bytes, ...], round: int, signatures: list[tuple[bytes, bytes]]
) -> TellerAction:
    body = {"number": number, "record": 0, "signatures": 1}
    return TellerAction("council.epoch", body, basis, (record, pack_signatures(round, signatures)), alone=True)
