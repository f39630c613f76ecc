from fractions import Fraction

import pytest

from folkmoot_protocol.counting.elections import ScoreElection
from folkmoot_protocol.counting.majority_judgement import majority_judgement
from folkmoot_protocol.errors import Malformed


def build_election(
    *columns: str, best: int = 5, weights: tuple[int | Fraction, ...] = (), seats: int = 1
) -> ScoreElection:
    """Return an election from one string of grades per candidate, with one character per voter (`-` for no grade).

    best: the highest grade.
    weights: each voter's weight, 1 by default.
    """
    rows = zip(*columns, strict=True)
    ballots = [tuple(None if grade == "-" else int(grade) for grade in row) for row in rows]
    voter_weights = weights or (1,) * len(ballots)
    names = tuple(f"option {number}" for number in range(len(columns)))
    return ScoreElection(names, tuple(zip(voter_weights, ballots, strict=True)), best, seats)


def test_the_best_median_wins_and_not_the_best_mean() -> None:
    result = majority_judgement(build_election("33333", "55500", "22255"))
    assert result.rule == "majority-judgement/1"
    assert result.rounds[0].medians == (3, 5, 2)
    assert result.ranking == ((1,), (0,), (2,))


def test_the_lower_of_the_middle_two_is_the_median() -> None:
    assert majority_judgement(build_election("1155", "2222")).rounds[0].medians == (1, 2)


def test_equal_medians_are_separated_by_removing_median_grades() -> None:
    # Both medians are 3. The grades left after removing medians favour the first option.
    result = majority_judgement(build_election("22344", "12334"))
    assert result.rounds[0].medians == (3, 3)
    assert result.ranking == ((0,), (1,))


def test_only_identical_grades_are_tied() -> None:
    result = majority_judgement(build_election("135", "531", "134"), all_ties=True)
    assert result.ranking == ((0, 1), (2,))
    assert result.ties is not None
    assert result.ties.outcomes == ((0,), (1,))


def test_missing_grade_counts_as_the_worst() -> None:
    result = majority_judgement(build_election("5--", "111"))
    assert result.ranking == ((1,), (0,))
    assert result.rounds[0].grades[0] == (2, 0, 0, 0, 0, 1)


def test_fractional_weights_count_in_the_median() -> None:
    half = Fraction(1, 2)
    result = majority_judgement(build_election("012", "020", best=2, weights=(half, half, 2)))
    assert result.rounds[0].medians == (2, 0)
    assert result.rounds[0].cast == 3


def test_fractional_grades_are_refused() -> None:
    halves = ScoreElection(("a", "b"), ((1, (Fraction(1, 2), 1)),), 1)
    with pytest.raises(Malformed, match=r"whole grades, not 1/2\. Count them with score/1"):
        majority_judgement(halves)


def test_candidates_without_grades_are_tied() -> None:
    result = majority_judgement(ScoreElection(("Ada", "Ben"), (), 5))
    assert result.rounds[0].medians == (None, None)
    assert result.ranking == ((0, 1),)


def test_nashville_wins_the_tennessee_example_by_grades() -> None:
    # https://en.wikipedia.org/wiki/Majority_judgment: Memphis, Nashville, Chattanooga, Knoxville.
    ballots = ((42, (3, 2, 1, 0)), (26, (0, 3, 2, 2)), (15, (0, 1, 3, 2)), (17, (0, 1, 2, 3)))
    result = majority_judgement(ScoreElection(("Memphis", "Nashville", "Chattanooga", "Knoxville"), ballots, 3))
    assert result.rounds[0].medians == (0, 2, 2, 2)
    assert result.elected == (1,)
