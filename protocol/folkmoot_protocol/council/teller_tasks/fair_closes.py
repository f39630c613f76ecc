"""Find the closes whose nonces can be used for lots and ties, because no teller chose its own knowing all others.

This follows from the log and not from arrival times, on which honest tellers could disagree for ever.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from ...errors import Refusal
from ...log.dag import Dag
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt

__all__ = ["FairCloses"]


@dataclass(frozen=True, slots=True)
class FairCloses:
    """Judges the closes of one attempt to close a ballot."""

    dag: Dag
    ballot: Ballot
    instance: CloseAttempt
    _witnessed: dict[bytes, set[bytes]]
    """A cache: close -> the other tellers that have an acceptance in its past."""

    def is_required(self, round: int) -> bool:
        """Return whether tellers insist on fair closes in this round of their agreement.

        They give up after more rounds than dishonest tellers can waste, since earlier releases insist on all closes.
        """
        f = self.ballot.profile.f
        rule = self.ballot.rule
        can_draw = not isinstance(rule, Refusal) and ("seed" in rule.settings or "decider" in rule.settings)
        return f > 0 and can_draw and round < 2 * f + 4

    def select(self, ids: Iterable[bytes]) -> set[bytes]:
        """Return the largest subset of these closes in which each teller has made only one commitment, and f of the
        other closes build on it. For a dishonest teller, one of those is honest.

        ids: at most one close of each teller.
        """
        commitments: dict[bytes, set[bytes]] = {}
        for teller, commitment in self.ballot.accepts.values():
            commitments.setdefault(teller, set()).add(commitment)
        fair = {id for id in ids if len(commitments[self.instance.closes[id].teller]) == 1}
        while late := {id for id in fair if self._count_witnesses(id, fair) < self.ballot.profile.f}:
            fair -= late
        return fair

    def _count_witnesses(self, close: bytes, others: Iterable[bytes]) -> int:
        teller = self.instance.closes[close].teller
        return sum(teller in self._list_witnessed(other) for other in others)

    def _list_witnessed(self, close: bytes) -> set[bytes]:
        if close not in self._witnessed:
            rows = self.dag.rows
            own = self.instance.closes[close].teller
            tellers = {rows[id]: teller for id, (teller, _) in self.ballot.accepts.items() if teller != own}
            self._witnessed[close] = {tellers[row] for row in self.dag.past_among([rows[close]], tellers)}
        return self._witnessed[close]
