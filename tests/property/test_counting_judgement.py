"""Property tests that compare majority judgement with its definition: take one median grade after the other."""

from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.counting.elections import ScoreElection
from folkmoot_protocol.counting.majority_judgement import majority_judgement

from .election_strategies import score_elections


def list_medians(election: ScoreElection, candidate: int) -> tuple[int, ...]:
    """Return a candidate's grades in the order in which majority judgement removes them, one median after another."""
    left = sorted(int(grades[candidate] or 0) for weight, grades in election.ballots for _ in range(int(weight)))
    taken: list[int] = []
    while left:
        taken.append(left.pop((len(left) - 1) // 2))
    return tuple(taken)


@given(election=score_elections(weight=st.integers(0, 4)))
def test_ranking_matches_repeated_removal_of_medians(election: ScoreElection) -> None:
    keys = [list_medians(election, candidate) for candidate in range(len(election.candidates))]
    expected = [[c for c, own in enumerate(keys) if own == key] for key in sorted(set(keys), reverse=True)]
    result = majority_judgement(election)
    assert [list(tier) for tier in result.ranking] == expected
    assert result.rounds[0].medians == tuple(key[0] if key else None for key in keys)
