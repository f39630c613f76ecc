from fractions import Fraction

import pytest

from folkmoot_protocol.counting.elections import RankedElection, Weight
from folkmoot_protocol.counting.schulze import pairwise_matrix, schulze_margins, schulze_winning
from folkmoot_protocol.counting.thresholds import at_least
from folkmoot_protocol.errors import Malformed


def ranked_election(letters: str, *ballots: tuple[Weight, str], seats: int = 1) -> RankedElection:
    """Return an election with ballots like `(5, "A=C B")`: five voters prefer A and C, which are equal, to B."""
    rankings = (
        (weight, tuple(tuple(letters.index(c) for c in tier.split("=")) for tier in ballot.split()))
        for weight, ballot in ballots
    )
    return RankedElection(tuple(letters), tuple(rankings), seats)


FORTY_FIVE = ranked_election(
    "ABCDE",
    (5, "A C B E D"),
    (5, "A D E C B"),
    (8, "B E D A C"),
    (3, "C A B E D"),
    (7, "C A E B D"),
    (2, "C B A D E"),
    (7, "D C E B A"),
    (8, "E B A D C"),
)
"""The example with 45 voters from https://en.wikipedia.org/wiki/Schulze_method"""


def test_result_matches_the_published_example_with_45_voters() -> None:
    result = schulze_winning(FORTY_FIVE)
    assert result.rule == "schulze-winning/1"
    assert result.ranking == ((4,), (0,), (2,), (1,), (3,))
    assert result.elected == (4,)
    round = result.rounds[0]
    assert round.pairwise[0] == (0, 20, 26, 30, 22)
    assert round.paths == (
        (0, 28, 28, 30, 24),
        (25, 0, 28, 33, 24),
        (25, 29, 0, 29, 24),
        (25, 28, 28, 0, 24),
        (25, 28, 28, 31, 0),
    )


def test_margins_and_winning_votes_can_differ() -> None:
    # A beats B by 6 to 5, B beats C by 9 to 7, C beats A by 4 to 0: by winning votes the
    # weakest link of the cycle is C over A, by margins A over B.
    cycle = ranked_election("ABC", (6, "A B"), (5, "B A"), (9, "B C"), (7, "C B"), (4, "C A"))
    assert pairwise_matrix(cycle) == [[0, 6, 0], [5, 0, 9], [4, 7, 0]]
    assert schulze_winning(cycle).ranking == ((0,), (1,), (2,))
    assert schulze_margins(cycle).rule == "schulze-margins/1"
    assert schulze_margins(cycle).ranking == ((1,), (2,), (0,))
    assert schulze_margins(cycle).rounds[0].paths == ((0, 1, 1), (2, 0, 2), (4, 1, 0))


def test_unranked_candidates_are_not_compared_unless_placed_last() -> None:
    election = ranked_election("ABC", (3, "A"), (2, "B A"), (1, "C"))
    assert pairwise_matrix(election) == [[0, 0, 0], [2, 0, 0], [0, 0, 0]]
    assert pairwise_matrix(election.unranked_last()) == [[0, 3, 5], [2, 0, 2], [1, 1, 0]]
    assert schulze_winning(election).ranking == ((1, 2), (0,))
    assert schulze_winning(election.unranked_last()).ranking == ((0,), (1,), (2,))


def test_withdrawn_candidates_are_neither_compared_nor_ranked() -> None:
    election = RankedElection(("Ada", "Ben", "Cleo"), ((2, ((1,), (0,), (2,))),), withdrawn=frozenset({1}))
    result = schulze_winning(election)
    assert result.ranking == ((0,), (2,))
    assert result.rounds[0].pairwise[1] == (0, 0, 0)


def test_options_that_do_not_beat_the_status_quo_are_dropped() -> None:
    # A and B have supporters, but more people would rather leave things as they are (S).
    election = ranked_election("ABS", (4, "A S B"), (3, "B S A"), (2, "S B A"))
    result = schulze_winning(election, status_quo=2)
    assert result.rounds[0].dropped == (0, 1)
    assert result.elected == (2,)
    assert result.ranking == ((2,), (1,), (0,))
    assert schulze_winning(election).elected == (2,)


def test_narrow_winner_is_dropped_under_a_higher_threshold() -> None:
    election = ranked_election("ABS", (5, "A B S"), (1, "B S A"), (3, "S B A"))
    assert schulze_winning(election, status_quo=2).elected == (0,)
    result = schulze_winning(election, status_quo=2, threshold=at_least(2, 3))
    assert result.rounds[0].dropped == (0,)
    assert result.rounds[0].threshold == at_least(2, 3)
    assert result.elected == (1,)
    assert result.ranking == ((1,), (2,), (0,))


def test_a_tie_with_the_status_quo_fails() -> None:
    assert schulze_margins(ranked_election("AS", (3, "A S"), (3, "S A")), status_quo=1).elected == (1,)


def test_invalid_settings_are_refused() -> None:
    election = RankedElection(("A", "S"), (), withdrawn=frozenset({1}))
    with pytest.raises(Malformed) as fault:
        schulze_winning(election, status_quo=1)
    assert fault.value.rule == "schulze.status-quo"
    with pytest.raises(Malformed) as fault:
        schulze_winning(election, threshold=at_least(2, 3))
    assert fault.value.rule == "schulze.threshold"


def test_several_seats_take_the_top_of_the_ranking_and_ties_are_listed() -> None:
    third = Fraction(1, 3)
    election = ranked_election("ABC", (third, "A B=C"), (third, "A C=B"), (third, "B=C A"), seats=2)
    result = schulze_winning(election, all_ties=True)
    assert result.ranking == ((0,), (1, 2))
    assert result.ties is not None
    assert result.ties.outcomes == ((0, 1), (0, 2))
