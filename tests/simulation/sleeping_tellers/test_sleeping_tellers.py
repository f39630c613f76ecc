"""Tests with a few simulated nights and weeks, in which no one's vote may be lost; `make simulate` plays many more."""

from collections import Counter

import pytest

from tests.simulation.simulation import InvariantViolation

from .human_hours import simulate_weeks
from .simulation import simulate_night


@pytest.mark.long
def test_no_vote_is_lost() -> None:
    outcomes = sum((simulate_night(seed) for seed in range(1, 8)), Counter[str]())
    assert outcomes["decided"] + outcomes["no quorum"] > 7  # there were enough votes that could have been lost


@pytest.mark.slow
def test_every_confirmed_vote_counts_if_computers_are_on_for_a_few_hours() -> None:
    outcomes = sum((simulate_weeks(seed) for seed in (1, 7, 9, 19)), Counter[str]())
    assert outcomes["decided"] > 7
    with pytest.raises(InvariantViolation, match="one evening a week: Ben's vote was confirmed, and is lost: lapsed"):
        simulate_weeks(0, rules="folkmoot/4")
