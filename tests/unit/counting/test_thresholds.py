from fractions import Fraction

import pytest

from folkmoot_protocol.counting.thresholds import HALF, Threshold, at_least, more_than
from folkmoot_protocol.errors import Malformed


def test_at_least_includes_the_boundary_and_more_than_excludes_it() -> None:
    assert at_least(2, 3).met(2, 3)
    assert not more_than(2, 3).met(2, 3)
    assert more_than(2, 3).met(67, 100)
    assert not at_least(2, 3).met(66, 100)
    assert at_least(1, 1).met(5, 5)


def test_fractions_are_compared_exactly() -> None:
    assert at_least(1, 3).met(Fraction(1, 3), 1)
    assert not at_least(1, 3).met(Fraction(333_333_333, 1_000_000_000), 1)


def test_zero_votes_never_meet_a_threshold() -> None:
    assert not at_least(1, 10).met(0, 0)
    assert not HALF.met(0, 0)


@pytest.mark.parametrize(("numerator", "denominator"), [(0, 3), (-1, 3), (4, 3), (1, 0), (1, -2)])
def test_share_that_is_not_positive_or_exceeds_one_is_refused(numerator: int, denominator: int) -> None:
    with pytest.raises(Malformed) as fault:
        at_least(numerator, denominator)
    assert fault.value.rule == "threshold.share"


def test_a_threshold_above_all_members_is_refused() -> None:
    with pytest.raises(Malformed) as fault:
        more_than(3, 3)
    assert fault.value.rule == "threshold.impossible"


def test_threshold_is_formatted_in_lowest_terms() -> None:
    assert str(at_least(4, 6)) == "at least 2/3"
    assert str(more_than(1, 2)) == "more than 1/2"
    assert Threshold(Fraction(1, 2), strict=True) == HALF
