"""Verify the turns of a secret ballot for one teller, and find the tellers that lied in them (17.3).

Honest tellers work out from these turns who is next, and wait for each other for ever if they disagree. So who is a
liar, and which positions are taken, must not depend on the order in which the turns arrived.
"""

from collections import Counter
from collections.abc import Mapping
from typing import Final

from ...secret_ballots.opening_turns import TurnPosition
from ...tellers.deferred_work import DeferredWork
from ...tellers.secret_votes import OpeningTurn, SecretVotes
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt

__all__ = ["CheckedTurns"]

_MAX_REPEATS: Final = 2
"""How many turns of one teller in one quorum are verified. An honest teller takes one, and more than these make a liar.
"""


class CheckedTurns:
    """The turns for one agreed value, as far as `verify` has checked them."""

    def __init__(self, ballot: Ballot, votes: SecretVotes, instance: CloseAttempt, value: bytes) -> None:
        self.ballot = ballot
        self.votes = votes
        self.instance = instance
        self.value = value
        self.casts = [cast.id for cast in ballot.counted(instance, value)]
        self.liars: set[bytes] = set()
        """The tellers that took an invalid turn, or too many."""
        self.turns: dict[TurnPosition, bytes] = {}
        """The first valid turn in each position. A liar's only counts if a teller that is no liar built on it."""
        self.arrived_at: dict[TurnPosition, int] = {}
        """When each position of `turns` was taken, ms."""
        self._valid_turns: list[OpeningTurn] = []

    def verify(self, arrivals: Mapping[bytes, int]) -> DeferredWork | None:
        """Verify the turns, or return a computation that is needed first. After running it, start with a new object.

        arrivals: the id of each turn -> when this teller first saw it, ms.
        """
        repeats = Counter[tuple[bytes, int]]()
        for id in sorted(arrivals, key=lambda id: (arrivals[id], id)):
            turn = self.votes.turns[id]
            repeats[turn.teller, turn.quorum] += 1
            if repeats[turn.teller, turn.quorum] > _MAX_REPEATS:
                self.liars.add(turn.teller)
                continue
            work = self.votes.unopened(id, self.casts)
            if work is not None:
                return work
            if self.votes.checked[id]:
                self._valid_turns.append(turn)
            else:
                self.liars.add(turn.teller)
        for turn in self._valid_turns:
            if turn.teller not in self.liars:
                self._note_chain(turn, arrivals[turn.id])
        return None

    def _note_chain(self, turn: OpeningTurn, arrived_at: int) -> None:
        for step in self.votes.chain(turn.id):
            self.turns.setdefault((step.quorum, step.place), step.id)
            self.arrived_at.setdefault((step.quorum, step.place), arrived_at)

    def find_last_turn(self) -> bytes | None:
        """Return the first valid turn that completes a quorum, even if it is a liar's. None if there is none."""
        return next((turn.id for turn in self._valid_turns if turn.place + 1 == self.votes.q), None)

    def is_complete(self) -> bool:
        """Return whether a teller that is no liar has completed a quorum, so that every honest teller can sign."""
        return any(place + 1 == self.votes.q for _, place in self.turns)

    def find_abandoned_turn_before(self, teller: bytes) -> OpeningTurn | None:
        """Return a valid turn that this teller has yet to continue, and that is a liar's or leads to one, or None.

        A teller of an earlier release may not know the liar. It waits for the next turn, and otherwise avoids every
        quorum with this teller.
        """
        done = {turn.quorum for turn in self.votes.turns.values() if turn.teller == teller}
        for turn in self._valid_turns:
            following = self.votes.quorums[turn.quorum][turn.place + 1 :]
            involves_liar = not self.liars.isdisjoint((turn.teller, *following))
            if involves_liar and following[:1] == (teller,) and turn.quorum not in done:
                return turn
        return None
