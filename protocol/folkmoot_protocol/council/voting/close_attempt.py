"""One attempt to close a ballot: its deadline, the tellers' closes (their lists of votes that were on time), and their
agreement on which of these to count.
"""

from dataclasses import dataclass, field
from typing import Final

from ...errors import Refusal
from ...tellers.agreement import NIL_VALUE, Agreement, AgreementMessage, MessageType
from ...tellers.ballot_close import (
    CountedCasts,
    ExtendedBallot,
    LapsedBallot,
    TellerClose,
    compute_close_value,
    determine_outcome,
)
from ...time_units import HOUR_MS
from ..charter import Durations
from ..operations.ballots import Precommit, Prevote, Propose

__all__ = ["NO_CLOSE", "NO_VOTE", "CloseAttempt"]

NO_CLOSE: Final = Refusal(
    "propose-closes", "the proposal names an operation that is not a teller's list of votes for this attempt."
)
NO_VOTE: Final = Refusal("vote-close", "the operation does not name a teller's list of votes for its attempt.")
_LONGEST_BREAK: Final = HOUR_MS
"""The time for which people at an assembly wait until its tellers are back, ms."""
_MIN_POSTPONEMENT: Final = HOUR_MS
"""The shortest limit, in ms, for how far ahead the new deadline of an extended ballot can be. Anything beyond the limit
must come from a wrong clock. For long extensions the limit is higher.
"""


@dataclass(slots=True)
class CloseAttempt:
    """One attempt by the tellers to end a ballot and agree on which votes count.

    If too few tellers were online at the deadline, the ballot can be extended, and another attempt follows.

    number: counted from 0.
    deadline: ms.
    closes: the tellers' lists of the votes that arrived on time, by id.
    secret: whether the ballot is secret.
    """

    number: int
    deadline: int
    agreement: Agreement
    durations: Durations
    closes: dict[bytes, TellerClose] = field(default_factory=dict)
    values: dict[bytes, tuple[bytes, ...]] = field(default_factory=dict)
    """A value on which the tellers can agree -> the closes (lists of votes) for which it stands, according to valid
    proposals.
    """
    _outcomes: dict[bytes, ExtendedBallot | LapsedBallot | CountedCasts] = field(default_factory=dict)
    secret: bool = field(default=False, kw_only=True)
    lasting: bool = field(default=False, kw_only=True)
    """True if votes that arrived in time count even if the tellers are rarely online (rules `folkmoot/5`)."""
    can_lapse: bool = field(default=False, kw_only=True)
    """True if a sole teller has to ask for the count even so, as at an assembly (rules `folkmoot/9`)."""
    short_extension: int | None = field(default=None, kw_only=True)
    """In an assembly, the time by which a vote is extended if its tellers were only off for a moment, seconds."""
    named: dict[bytes, int] = field(default_factory=dict, init=False)
    """A close -> the deadline of the extension that it names, ms. Unlike `deadline`, this follows from its own past."""

    def is_misdated(self, now: int) -> bool:
        """Return whether a ballot was extended to a deadline so far ahead that a teller's clock must have been wrong.

        Before version `folkmoot/5` of the rules, this is always False for a secret ballot, because its votes stay
        sealed if a teller closes it before its deadline.

        now: the correct time, ms.
        """
        longest = max(2 * self.durations.extension * 1000, _MIN_POSTPONEMENT)
        return self.number > 0 and (self.lasting or not self.secret) and self.deadline > now + longest

    def is_cut_short(self, close: TellerClose) -> bool:
        """Return whether a teller closed the ballot (published its list of votes, `close`) before the deadline.

        False if the deadline was so far ahead that it must have come from a wrong clock.
        """
        return close.at < self.deadline and not self.is_misdated(close.at)

    def closes_of(self, value: bytes) -> list[TellerClose]:
        """Return the closes (tellers' lists of votes) that a teller proposed to count, sorted by id.

        value: the hash of the closes' ids, by which the tellers name this set while they agree on it.
        """
        return [self.closes[id] for id in self.get_close_ids(value)]

    def get_close_ids(self, value: bytes) -> tuple[bytes, ...]:
        """Return the ids of the closes that a proposed value stands for."""
        return self.values[value]

    def outcome(self, value: bytes) -> ExtendedBallot | LapsedBallot | CountedCasts:
        """Return the outcome if the tellers agree on this value: an extension, a lapse, or the votes that count.

        value: the hash of a set of closes, which are the tellers' lists of votes.
        """
        if value not in self._outcomes:
            f = self.agreement.context.f
            max_extensions = self.durations.extensions
            closes = self.closes_of(value)
            extension = self._get_extension(closes, f)
            self._outcomes[value] = determine_outcome(
                closes,
                f,
                self.number,
                extension * 1000,
                max_extensions,
                secret=self.secret,
                lasting=self.lasting,
                can_lapse=self.can_lapse,
            )
        return self._outcomes[value]

    def _get_extension(self, closes: list[TellerClose], f: int) -> int:
        """Return by how many seconds a ballot is extended if too few tellers were online at its deadline.

        An assembly's ballot gets a short extension, unless more than `f` tellers closed it over an hour late, since the
        people have then gone home.

        closes: the tellers' lists of votes, each with the time at which that teller closed the ballot.
        f: how many tellers may be dishonest.
        """
        late_count = sum(close.at > self.named.get(close.id, self.deadline) + _LONGEST_BREAK for close in closes)
        return self.durations.extension if self.short_extension is None or late_count > f else self.short_extension

    def propose(self, operation: bytes, teller: bytes, body: Propose, deps: tuple[bytes, ...]) -> Refusal | None:
        """Add a teller's proposal of which closes (lists of votes) to count, or return why it has no effect.

        The proposal has to name one valid close each from at least a quorum of tellers.

        deps: the ids of the operations on which it directly builds.
        """
        closes = [self.closes.get(id) for id in body.closes]
        tellers = {close.teller for close in closes if close is not None}
        if not set(body.closes) <= set(deps) or body.closes != sorted(set(body.closes)):
            return NO_CLOSE
        if len(tellers) != len(closes) or len(tellers) < self.agreement.context.q:
            return Refusal(
                "propose-closes", "the proposal does not name one list of votes from each teller of a quorum."
            )
        value = compute_close_value(body.closes)
        message = AgreementMessage(operation, teller, "propose", body.round, value, body.valid_round, frozenset(deps))
        refusal = self.agreement.add(message)
        if refusal is None:
            self.values[value] = tuple(body.closes)
        return refusal

    def vote(
        self, operation: bytes, teller: bytes, body: Prevote | Precommit, deps: tuple[bytes, ...]
    ) -> Refusal | None:
        """Add a teller's first or final vote (prevote or precommit) in the agreement on which votes count, or return
        why it has no effect.

        deps: the ids of the operations on which the message directly builds.
        operation: the id of the teller's message.
        """
        if self.closes.keys().isdisjoint(deps):
            return NO_VOTE
        kind: MessageType = "prevote" if isinstance(body, Prevote) else "precommit"
        signature = (body.signature or b"") if isinstance(body, Precommit) else b""
        return self.agreement.add(
            AgreementMessage(operation, teller, kind, body.round, body.value, -1, frozenset(deps), signature)
        )

    def discard(self, operation: bytes) -> bool:
        """Remove a close (list of votes) or another message of a teller that the log no longer keeps.

        Return whether it belonged to this attempt to close the ballot.
        """
        if self.closes.pop(operation, None) is not None:
            self.named.pop(operation, None)
            return True
        if operation not in self.agreement.valid:
            return False
        self.agreement = self.agreement.without(operation)
        proposed = {value for votes in self.agreement.proposals.values() for value in votes}
        self.values = {value: closes for value, closes in self.values.items() if value in proposed}
        return True

    def decided(self) -> ExtendedBallot | LapsedBallot | CountedCasts | None:
        """Return what the tellers decided in this attempt to close the ballot, or None if they have not decided yet."""
        decided = self.agreement.decided
        return None if decided is None else self.outcome(decided[1])

    def extended_in(self, deps: frozenset[bytes]) -> bool:
        """Return whether the operations with the ids `deps` prove that the tellers extended the ballot's deadline."""
        return self.find_next_deadline(deps) is not None

    def find_next_deadline(self, deps: frozenset[bytes] | None = None) -> int | None:
        """Return the earliest deadline among the extensions that a quorum precommitted in one round, ms, or None.

        A quorum of dishonest tellers, such as a former sole teller, can agree on any number of values.

        deps: count only the precommits with these ids.
        """
        outcomes = []
        for votes in self.agreement.precommits.values():
            for value, voters in votes.items():
                is_counted = (deps is None or not deps.isdisjoint(ids) for ids in voters.values())
                if value != NIL_VALUE and sum(is_counted) >= self.agreement.context.q:
                    outcomes.append(self.outcome(value))
        return min((outcome.deadline for outcome in outcomes if isinstance(outcome, ExtendedBallot)), default=None)
