"""The certified result of a ballot: which certificates are valid, which one holds, and what follows from it.

Dishonest tellers can certify several results. Once an epoch has recorded one, the others are ignored.
"""

from collections.abc import Mapping
from typing import Any

from ...errors import Refusal
from ...ids import Membership
from ...keys import DECISION_DOMAIN, verify
from ...tellers.ballot_close import CountedCasts, ExtendedBallot
from ..cached_value import CachedValue
from ..federation.adopted_texts import EndorsementReply, EndorsementResult
from ..federation.seat_votes import InstructionCompliance
from ..operations.ballot_effects import read_effect
from ..operations.ballots import Certify
from ..operations.kinds import Effect
from .ballot_closing import BallotClosing
from .close_attempt import CloseAttempt
from .decision_record import (
    VerifiedDecision,
    build_anonymous_casts,
    decision_message,
    find_due_effect,
    lacks_shares,
    read_decision,
)
from .endorsement import find_due_endorsement

__all__ = ["BallotResult"]


class BallotResult(BallotClosing):
    """A ballot with its certificates. It keeps `final` up to date."""

    def __init__(self, *terms: Any, again: bool = False, keys: Mapping[bytes, bytes] | None = None) -> None:
        super().__init__(*terms, again=again, keys=keys)
        self.certificates: dict[bytes, tuple[int, VerifiedDecision]] = {}
        """The operation that published a certificate -> (the number of the attempt to close the ballot, the decision
        that the certificate proves).
        """
        self._recorded: bytes | None = None
        self._recorded_attempt = -1
        self._discarded = 0  # how many operations were discarded
        self._obedience: CachedValue[dict[Membership, InstructionCompliance]] = CachedValue()

    # --- certificates -----------------------------------------------------------------------------

    def judge_certificate(
        self, body: Certify, record: bytes, signatures: list[tuple[bytes, bytes]], deps: tuple[bytes, ...]
    ) -> Refusal | None:
        """Return why an operation does not prove this ballot's result, or None if it does.

        body: the operation's body.
        record: the result.
        signatures: the tellers' keys, each with its signature of the record.
        deps: the ids of the operations on which this one directly builds.
        """
        instance = self.find_instance(body.instance)
        # Count only the values that the record names, since a dishonest teller can propose any number of values.
        candidates = [] if instance is None else [(instance, value) for value in instance.values if value in record]
        values = [value for attempt, value in candidates if self.record(attempt, value) == record]
        if instance is None or not values:
            return Refusal("certify-record", "the record does not follow from the tellers' lists of votes.")
        voters = instance.agreement.precommits.get(body.round, {}).get(values[0], {})
        if sum(1 for ids in voters.values() if not set(ids).isdisjoint(deps)) < self.profile.q:
            return Refusal("certify-deps", "the certificate does not name a quorum of precommits of its round.")
        if not self.signed(record, body.round, signatures):
            return Refusal("certify-signatures", "the certificate is not signed by a quorum of the tellers.")
        if isinstance(instance.outcome(values[0]), ExtendedBallot) or self.sealed(instance, values[0]):
            return Refusal("certify-extended", "nothing is decided yet, so there is nothing to certify.")
        return None

    def signed(self, record: bytes, round: int, signatures: list[tuple[bytes, bytes]]) -> bool:
        """Return whether a quorum of the tellers signed the ballot's encoded result (`record`), and no one else did.

        round: the round of the tellers' agreement in which they signed.
        signatures: pairs of a teller's key and its signature.
        """
        message = decision_message(record, round)
        all_valid = all(
            key in self.tellers and verify(key, DECISION_DOMAIN, message, signature) for key, signature in signatures
        )
        return all_valid and len(signatures) >= self.profile.q

    def add_certificate(self, instance: int, certified: VerifiedDecision) -> None:
        """Store a result that the tellers have signed (`certified`).

        instance: the number of the attempt to close the ballot that produced the result.
        """
        self.certificates[certified.operation] = (instance, certified)
        self._update_final()

    def note_recorded(self, certificate: bytes) -> None:
        """Keep to the result in this operation, which an epoch has recorded, and drop the boxes of hidden votes."""
        self._recorded_attempt, decision = self.certificates[certificate]
        self._recorded = decision.record
        self._update_final()
        self.boxes.clear()

    @property
    def is_recorded(self) -> bool:
        """Whether an epoch has recorded a result. Until then, the log can drop every certificate."""
        return self._recorded is not None

    def discard(self, operation: bytes) -> None:
        """Also remove a certificate."""
        super().discard(operation)
        self._discarded += 1
        if self.certificates.pop(operation, None) is not None:
            self._update_final()

    def _update_final(self) -> None:
        decisions = self.certified
        self.final = decisions[max(decisions)] if decisions else None

    # --- which result holds -----------------------------------------------------------------------

    @property
    def certified(self) -> dict[int, VerifiedDecision]:
        """The results that the tellers have signed, by the number of the attempt to close the ballot.

        If several operations publish the result of one attempt, the one with the lowest id is used. Once an epoch has
        recorded a result, others are left out, since former tellers can sign more.
        """
        ordered = (entry for _, entry in sorted(self.certificates.items(), reverse=True))
        return {instance: proof for instance, proof in ordered if self._recorded in (None, proof.record)}

    def list_results(self) -> list[tuple[int, VerifiedDecision]]:
        """Return each attempt's certificate with the lowest id, recorded or not, for the state digest."""
        return sorted(dict(entry for _, entry in sorted(self.certificates.items(), reverse=True)).items())

    @property
    def current(self) -> CloseAttempt:
        """The tellers' latest attempt to end the voting and agree on which votes count.

        There is one attempt for the original deadline, and another for each extension. Once an epoch has recorded a
        result, it is that result's attempt, since former tellers can sign further extensions.
        """
        return self.instances[self._recorded_attempt]

    @property
    def attempts(self) -> list[CloseAttempt]:
        """The attempts up to `current`. Unlike `instances`, these leave out extensions beyond a recorded result."""
        return self.instances[: self.current.number + 1]

    # --- what follows from it ---------------------------------------------------------------------

    def listed(self) -> frozenset[bytes] | None:
        """Return the ids of the votes that were on time, including member councils' decisions on how to vote.

        Returns None until the tellers have signed a result, or if the ballot lapsed.
        """
        if self.final is None:
            return None
        record = read_decision(self.final.record)
        outcome = self.instances[record["instance"]].outcome(record["value"])
        return outcome.casts if isinstance(outcome, CountedCasts) else None

    def choices(self, certified: VerifiedDecision) -> list[Any] | None:
        """Return the decrypted choices of a secret ballot, or None if no votes were decrypted.

        Their order does not reveal who chose what.

        certified: the result with the tellers' signatures.
        """
        if self.votes is None or not certified.turn:
            return None
        record = read_decision(certified.record)
        casts = self.counted(self.instances[record["instance"]], record["value"])
        votes = self.votes.opened(certified.turn, [cast.id for cast in casts])
        return None if votes is None else [self.decode_choice(vote) for vote in votes]

    def lacks_shares(self, certified: VerifiedDecision) -> bool:
        """Return whether the ballot's effect needs a majority of shares that those in favour do not hold."""
        record = read_decision(certified.record)
        effect = read_effect(self.body.effect)
        instance = self.instances[record["instance"]]
        casts = self.counted(instance, record["value"])
        terms = self.terms(instance, record["value"])
        if self.votes is None:
            return lacks_shares(terms, effect, casts, None)
        return lacks_shares(
            terms, effect, build_anonymous_casts(self.choices(certified) or ()), [cast.voter for cast in casts]
        )

    def effect(self, certified: VerifiedDecision) -> Effect | EndorsementResult | EndorsementReply | None:
        """Return the change in the council, such as an admission, that the ballot's signed result causes, or None.

        certified: that result.
        """
        record = read_decision(certified.record)
        instance = self.instances[record["instance"]]
        casts = self.counted(instance, record["value"])
        terms = self.terms(instance, record["value"])
        if self.votes is not None:
            choices = build_anonymous_casts(self.choices(certified) or ())
            return find_due_effect(terms, record, choices, [cast.voter for cast in casts])
        if self.endorsing:
            return find_due_endorsement(terms, record, [self.standpoints.point(cast.id) for cast in casts])
        return find_due_effect(terms, record, casts)

    def obedience(self) -> dict[Membership, InstructionCompliance]:
        """Map each member council to a comparison of its delegate's vote with the council's instruction.

        An instruction is a council's decision on how to vote. Councils with neither an instruction nor a delegate are
        left out. Once the tellers have signed the result, only votes and instructions that were on time are compared.

        The comparisons are cached until a vote, a report or the result changes, so callers can ask
        for one seat at a time.
        """
        # Votes and reports are only removed by `discard`, so between its calls their numbers identify them.
        inputs = (self._discarded, len(self.casts), len(self.standpoints.told), self.final)
        return self._obedience.of(inputs, self._compare_with_instructions).copy()

    def _compare_with_instructions(self) -> dict[Membership, InstructionCompliance]:
        listed = self.listed()
        casts = [cast for cast in self.casts.values() if listed is None or cast.id in listed]
        return self.standpoints.obedience(casts, self.body.question, listed)
