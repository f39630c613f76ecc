"""One teller's part in agreeing on which closes end a ballot, and in publishing the certificate.

Times such as `now` are in ms.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from ...keys import DECISION_DOMAIN, sign
from ...tellers.agreement import NIL_VALUE
from ...tellers.agreement_steps import AgreementProgress, Timeouts
from ...tellers.ballot_close import compute_close_value
from ...tellers.deferred_work import DeferredWork
from ..core import CoreCouncil
from ..epoch.signatures import pack_signatures
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt
from ..voting.decision_record import decision_message
from ..voting.precomputed_proofs import find_unproven_votes
from .base import TellerAction, TellerEnvironment
from .fair_closes import FairCloses
from .opening_secret_votes import CERTIFY_STEP
from .proposed_closes import CloseStatus, select_closes
from .slow_proposals import wait_for_slow_proposal
from .votes_in_time import VotesInTime

__all__ = ["CloseAgreements", "CloseProgress"]


@dataclass(slots=True)
class CloseProgress:
    """One teller's progress in an attempt to end a ballot, in which the tellers have to agree on which votes count.

    step: the teller's round and step in that agreement.
    """

    step: AgreementProgress
    witnessed: dict[bytes, set[bytes]] = field(default_factory=dict)
    """The cache of `FairCloses`."""
    quorum_at: int | None = None
    """The time at which this teller first had the closes (lists of votes) of a quorum of tellers, ms."""
    whole_at: int | None = None
    """The time at which this teller first had the closes (lists of votes) of all tellers, ms."""
    decided_at: int | None = None


@dataclass(slots=True)
class CloseAgreements:
    """The agreements in which one teller takes part, one for each attempt to end a ballot.

    seed, key: the teller's private seed and public key.
    sleep_until: asks for another call at the given time.
    runs: (ballot, number of the attempt) -> the progress so far. It is updated in place.
    """

    council: CoreCouncil
    seed: bytes
    key: bytes
    surroundings: TellerEnvironment
    timeouts: Timeouts
    votes_in_time: VotesInTime
    sleep_until: Callable[[int], None]
    runs: dict[tuple[bytes, int], CloseProgress]

    def forget_ended(self) -> None:
        """Drop the progress in ballots that have ended."""
        for key in [key for key in self.runs if key[0] not in self.council.ballot_box.running]:
            del self.runs[key]

    def vote(self, ballot: Ballot, instance: CloseAttempt, now: int) -> TellerAction | DeferredWork | None:
        """Return this teller's next proposal, prevote or precommit, or None. It needs the closes of a quorum."""
        best = select_closes(instance)
        if len(best) < ballot.profile.q:
            return None
        progress = self._get_progress(ballot, instance)
        if progress.quorum_at is None:
            progress.quorum_at = now
        if progress.whole_at is None and len(best) == ballot.profile.n:
            progress.whole_at = now
        deadline = self.votes_in_time.end(ballot, instance, now)
        step = progress.step
        fair = FairCloses(self.council.dag, ballot, instance, progress.witnessed)
        arrived = self._list_arrivals(instance, progress.quorum_at)[ballot.profile.q - 1]
        unchecked = CloseStatus(
            ballot, instance, deadline, best, progress.quorum_at, progress.whole_at, arrived=arrived
        ).avoid_partial(now)

        def get_status() -> CloseStatus:  # `poll` can begin another round.
            return unchecked.prefer_fair(fair) if fair.is_required(step.round) else unchecked

        def propose_closes(now: int) -> tuple[bytes, tuple[bytes, ...]] | None:
            status = get_status()
            if now < status.ripe():
                step.sleep_until(status.ripe())
                return None
            closes = tuple(sorted(status.best.values()))
            return compute_close_value(closes), closes

        step.fresh = propose_closes
        step.ripe = lambda: max(get_status().ripe(), wait_for_slow_proposal(step, self.surroundings, now))
        step.accepts = lambda value, now: not get_status().has_objection(value, now, self.surroundings.received)
        intent = step.poll(now)
        if step.wake is not None:
            self.sleep_until(step.wake)
        if intent is None:
            return None
        body: dict[str, Any] = {"of": ballot.id, "instance": instance.number, "round": intent.round}
        if intent.sort == "propose":
            closes = instance.values.get(intent.value) or tuple(sorted(get_status().best.values()))
            body |= {"valid_round": intent.valid_round, "closes": list(closes)}
            return TellerAction("teller.propose", body, (*closes, *intent.needs))
        body["value"] = intent.value
        if intent.sort == "precommit" and intent.value != NIL_VALUE:
            work = find_unproven_votes(ballot, instance, intent.value)
            if work is not None:
                return work
            record = ballot.record(instance, intent.value)
            body["signature"] = sign(self.seed, DECISION_DOMAIN, decision_message(record, intent.round))
        return TellerAction(f"teller.{intent.sort}", body, (best.get(self.key) or min(best.values()), *intent.needs))

    def _list_arrivals(self, instance: CloseAttempt, default: int) -> list[int]:
        """Return when the first close of each teller arrived, ms, in ascending order."""
        first: dict[bytes, int] = {}
        for id, close in instance.closes.items():
            at = self.surroundings.received(id) or default
            first[close.teller] = min(at, first.get(close.teller, at))
        return sorted(first.values())

    def certify(self, ballot: Ballot, instance: CloseAttempt, now: int) -> TellerAction | None:
        """Return the certificate of a decided agreement, or None until it is this teller's turn to publish it."""
        agreement = instance.agreement
        progress = self._get_progress(ballot, instance)
        assert agreement.decided is not None
        round, value = agreement.decided
        if progress.decided_at is None:
            progress.decided_at = now
        publish_at = progress.decided_at + agreement.count_turns_before(self.key, round) * CERTIFY_STEP
        if now < publish_at:
            self.sleep_until(publish_at)
            return None
        body = {"ballot": ballot.id, "instance": instance.number, "round": round, "record": 0, "signatures": 1}
        parts = (ballot.record(instance, value), pack_signatures(round, agreement.signatures(round, value)))
        return TellerAction("teller.certify", body, agreement.quorum(agreement.precommits, round, value), parts)

    def _get_progress(self, ballot: Ballot, instance: CloseAttempt) -> CloseProgress:
        key = (ballot.id, instance.number)
        # Dropping a message replaces the agreement with a copy.
        if key not in self.runs or self.runs[key].step.agreement is not instance.agreement:
            step = AgreementProgress(
                self.key,
                instance.agreement,
                self.timeouts,
                lambda now: None,
                lambda value, now: False,
                instance.get_close_ids,
                lambda: 0,
            )
            self.runs[key] = CloseProgress(step)
        return self.runs[key]
