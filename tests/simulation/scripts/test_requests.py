"""A script gets exactly what it names signed, or nothing, and the laws notice if it does not."""

import pytest

from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import repetitions

from .laws import BrokenLaw
from .planted_faults import FAULTS
from .play import play

pytestmark = pytest.mark.long


@pytest.mark.parametrize("seed", repetitions(range(20), quick=0, long=1))
def test_the_requests_in_a_random_council_keep_the_laws(tmp_path, seed):
    counts = play(tmp_path, seed)
    assert counts["signed"] > 20
    assert counts["refused"] > 20
    assert counts["corrected"] > 2


@pytest.mark.parametrize(
    ("fault", "law", "scene", "seed"),
    select_cases(
        [
            ("short options", "exact", "options", 1),
            ("morning", "exact", "hours", 0),
            ("latest version", "exact", "versions", 0),
        ],
        in_ci=[
            ("parts of names", "exact", "members", 0),
            ("only ids", "accepted", "members", 0),
            ("no quotes", "corrected", "hours", 0),
            ("signs first", "unsigned", "councils", 0),
            ("void is done", "void", "void", 0),
        ],
    ),
)
def test_the_laws_find_a_planted_fault(tmp_path, fault, law, scene, seed):
    with FAULTS[fault](), pytest.raises(BrokenLaw) as broken:
        play(tmp_path, seed, [scene])
    assert broken.value.law == law
