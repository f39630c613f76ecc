"""Count a ballot: from a set of the tellers' closes (their lists of votes) to the record that they sign.

The record follows from the closes alone, so it is the same on every node, whether or not the tellers agreed on them.
"""

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from ...tellers.ballot_close import CastVote, CountedCasts
from ...tellers.secret_votes import decode_secret_choice
from .ballot_votes import BallotVotes
from .close_attempt import CloseAttempt
from .decision_record import encode_decision_record, read_decision

__all__ = ["BallotCount"]


class BallotCount(BallotVotes):
    """A ballot that can be counted for any proposed set of closes. Each count is cached."""

    def __init__(self, *terms: Any, again: bool = False, keys: Mapping[bytes, bytes] | None = None) -> None:
        super().__init__(*terms, again=again, keys=keys)
        self.opened: dict[bytes, object] = {}
        """A vote in a hidden ballot -> the choice that a teller opened and that matches the vote's commitment."""
        self._counted: dict[tuple[int, bytes], list[CastVote]] = {}
        self._records: dict[tuple[int, bytes, bytes], bytes] = {}

    def counted(self, instance: CloseAttempt, value: bytes) -> list[CastVote]:
        """Return the one vote that counts for each voter, sorted by voter.

        Each teller publishes a list of the votes that reached it on time (its close), and the tellers agree on which of
        these lists to use. The votes are chosen from those lists.

        instance: the attempt to close the ballot.
        value: the hash of the agreed lists.
        """
        key = (instance.number, value)
        if key not in self._counted:
            outcome = instance.outcome(value)
            listed = outcome.casts if isinstance(outcome, CountedCasts) else frozenset()
            holds = None if self.votes is None else self.votes.holds
            casts = self.choose(listed, self.terms(instance, value).roll, holds)
            if self.body.hidden:
                casts = [replace(cast, choice=self.opened[cast.id]) for cast in casts]
            self._counted[key] = casts
        return self._counted[key]

    def count_signers(self, casts: Collection[CastVote]) -> int:
        """Return how many people signed `casts`, which has one vote for each voter. This is simply `len(casts)`.

        `ItemBallot` overrides this, because at an assembly one person can vote for several.
        """
        return len(casts)

    def decode_choice(self, vote: bytes | None) -> Any:
        """Return the choice that is counted for a decrypted vote of a secret ballot."""
        return decode_secret_choice(self.body.question, vote)

    def record(self, instance: CloseAttempt, value: bytes, turn: bytes = b"") -> bytes:
        """Count the votes, and return the encoded result for the tellers to sign. It is the same on every node.

        instance: the attempt to close the ballot.
        value: the hash of the agreed closes (tellers' lists of votes).
        turn: for a secret ballot, the operation by which a quorum finished opening the votes. Without it the record
            says that the votes are sealed.
        """
        key = (instance.number, value, turn)
        if key not in self._records:
            casts = self.counted(instance, value)
            votes = self.votes.opened(turn, [cast.id for cast in casts]) if turn and self.votes is not None else None
            outcome = instance.outcome(value)
            closes = instance.closes_of(value)
            terms = self.terms(instance, value)
            self._records[key] = encode_decision_record(
                terms,
                instance.number,
                value,
                closes,
                outcome,
                casts,
                votes,
                self.count_signers(casts),
                self.decode_choice,
            )
        return self._records[key]

    def sealed(self, instance: CloseAttempt, value: bytes) -> bool:
        """Return whether this is a secret ballot whose votes the tellers have to decrypt to get a result.

        instance: the attempt to close the ballot.
        value: the hash of the agreed closes (tellers' lists of votes).
        """
        return self.secret and read_decision(self.record(instance, value))["outcome"] == "sealed"
