"""Tests that histories keep the laws of replication, and that the laws find planted faults."""

import pytest

from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import repetitions

from .__main__ import main
from .episodes import EPISODES
from .planted_faults import FAULTS
from .play import draw_episodes, play_history
from .violation import BrokenLaw

pytestmark = pytest.mark.long

SEEDS = (0, 3, 4)
FURTHER_SEEDS = (1, 2, 5, 6, 7)
SHORT_BUDGET = 1500


def find_broken_law(episodes, laws):
    """Return the first seed with which these episodes break one of `laws`. Not every seed crosses every cap."""
    for seed in range(12):
        try:
            play_history(seed, episodes, budget=SHORT_BUDGET)
        except BrokenLaw as error:
            if error.law in laws:
                return seed
    pytest.fail(f"None of these laws was broken: {laws}")


@pytest.mark.parametrize("seed", repetitions([*SEEDS, *FURTHER_SEEDS], quick=0, long=len(SEEDS)))
def test_a_history_keeps_all_laws(seed):
    play_history(seed)


def test_these_histories_have_every_episode():
    assert {name for seed in SEEDS for name in draw_episodes(seed)} == set(EPISODES)


def test_a_seed_always_gives_the_same_messages():
    first = []
    second = []
    play_history(0, trace=first.append)
    play_history(0, trace=second.append)
    assert len(first) > 100
    assert first == second


def test_a_history_ends_when_its_budget_is_spent():
    with pytest.raises(BrokenLaw, match=r"^budget"):
        play_history(0, budget=50)


@pytest.mark.parametrize(
    ("fault", "episodes", "law"),
    select_cases(
        [
            ("insert trims", ["laptop", "revoked chains"], "convergence|budget"),
            ("sources read", ["moved hall"], "privacy"),
            ("sources read", ["false source"], "privacy"),
        ],
        in_ci=[
            ("insert trims", ["group ticket"], "export"),
            ("insert trims", ["deleted keeper"], "restart"),
            ("former members read", ["removal"], "privacy"),
            ("latest epochs only", ["moved hall"], "convergence"),
            ("useful bytes count", ["moved hall"], "blocks"),
            ("lost files hurry", ["lost files"], "silence"),
        ],
    ),
)
def test_a_law_finds_a_planted_fault(fault, episodes, law):
    with FAULTS[fault]():
        seed = find_broken_law(episodes, law.split("|"))
    play_history(seed, episodes, budget=SHORT_BUDGET)  # Without the fault, the same history keeps all laws.


def test_the_search_counts_broken_laws(capsys):
    seed = next(seed for seed in range(100) if draw_episodes(seed)[0] == "deleted keeper")
    assert main(["--first", str(seed), "--histories", "1", "--fault", "nothing trims"]) == 1
    assert "broken laws: limbo 1" in capsys.readouterr().out
    assert main(["--histories", "1"]) == 0
    assert "1 of 1 histories kept all laws" in capsys.readouterr().out
