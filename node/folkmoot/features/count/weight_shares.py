"""Count weights that are fractions of a vote by a rule whose quota is in whole votes.

If the only weights are 0.70, 0.10 and 0.20, a quota of one whole vote would require all of them. Such an election is
counted in millionths, and its stages are converted back to votes.
"""

from __future__ import annotations

from dataclasses import replace

from folkmoot_protocol.counting.elections import RankedElection, Result
from folkmoot_protocol.counting.stv import Stage

PARTS_PER_VOTE = 1_000_000
"""The number of parts that a vote is divided into if all weights are below one vote."""


def has_only_fractions(election: RankedElection) -> bool:
    """Return whether every ranking cast in an election weighs less than one vote, and at least one weighs above 0."""
    heaviest = max((weight for weight, _ in election.ballots), default=1)
    return 0 < heaviest < 1


def scale_weights(election: RankedElection) -> RankedElection:
    """Return a copy of an election in which each voter's weight is in millionths of a vote: 0.7 becomes 700000.

    This lets a rule whose quota is a whole number count weights that are fractions of a vote.
    """
    return replace(election, ballots=tuple((weight * PARTS_PER_VOTE, ranking) for weight, ranking in election.ballots))


def to_votes(result: Result[Stage]) -> Result[Stage]:
    """Convert the tallies and quotas in an election's result from millionths of a vote back to votes.

    This undoes `scale_weights` after the count.
    """
    return replace(result, rounds=tuple(map(_scale_stage, result.rounds)))


def _scale_stage(stage: Stage) -> Stage:
    return replace(
        stage,
        transfers=tuple((candidate, votes // PARTS_PER_VOTE) for candidate, votes in stage.transfers),
        votes=tuple(votes // PARTS_PER_VOTE for votes in stage.votes),
        exhausted=stage.exhausted // PARTS_PER_VOTE,
        lost=stage.lost // PARTS_PER_VOTE,
        quota=stage.quota // PARTS_PER_VOTE,
    )
