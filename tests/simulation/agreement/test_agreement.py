"""Search all states of the tellers' agreement, and check that the search finds each planted fault."""

from dataclasses import replace

import pytest

from folkmoot.support.gc_pause import paused_gc
from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import repetitions

from .liveness import check_active_liars, check_silent_liars
from .rounds import GOOD, Model, Violation
from .safety import check_safety
from .variants import build_variant, edit_rules, edit_steps
from .walks import check_walks

pytestmark = pytest.mark.long

TWO, UNACCEPTABLE, SILENT = "two values are decided", "an unacceptable value", "although the liars are silent"
FAULTS = {
    "a quorum of two": (lambda: replace(build_variant(), q=2), 1, TWO),
    "two liars": (lambda: replace(build_variant(), liars=2), 1, TWO),
    "new proposals ignore the lock": (
        lambda: edit_steps(" and (self.lock is None or self.lock[1] == value)", ""),
        2,
        TWO,
    ),
    "any old polka opens the lock": (lambda: edit_steps("self.lock[0] <= valid_round", "True"), 3, TWO),
    "the lock never moves": (lambda: edit_steps(" or message.round > self.lock[0]", ""), 3, TWO),
    "a restart forgets the step": (lambda: edit_steps("step = step\n", "step = PROPOSE\n"), 1, "contradicts itself"),
    "proposals are not examined": (lambda: edit_steps("self.accepts(value, now) and ", ""), 1, UNACCEPTABLE),
    "a repeated value needs no polka": (lambda: edit_rules("len(polka) < self.context.q", "False"), 2, UNACCEPTABLE),
    "two precommits decide": (
        lambda: edit_rules("len(votes) <", "len(votes) + (message.sort == 'precommit') <"),
        2,
        TWO,
    ),
    "the lock never opens": (lambda: edit_steps("self.lock[0] <= valid_round or ", ""), 2, "can repeat for ever"),
    "no time limit for proposals": (lambda: edit_steps("self._is_timed_out(PROPOSE, now)", "False"), 0, SILENT),
    "precommits for nothing end a round at once": (
        lambda: edit_steps(
            "self._is_timed_out(PRECOMMIT, now)",
            "len(agreement.precommits[self.round].get(NIL_VALUE, ())) >= 3 or self._is_timed_out(PRECOMMIT, now)",
        ),
        0,
        "can repeat for ever",
    ),
}
"""A planted fault -> how to plant it, how many rounds pass before the network heals, and what has to be found."""
IN_CI = ("a restart forgets the step", "no time limit for proposals")
"""One fault of safety, and one of progress."""


@pytest.fixture(autouse=True)
def without_garbage_collection():
    with paused_gc():
        yield


@pytest.mark.parametrize(
    ("profile", "states", "rounds"),
    select_cases([("3-absence", 2796, 2)], in_ci=[("4", 3728, 3), ("3-liar", 186, None)]),
)
def test_tellers_decide_one_acceptable_value_once_the_network_heals(profile, states, rounds):
    """states: how many there are between rounds, so that the search cannot shrink unnoticed.

    rounds: how many a decision takes at most, or None if it needs the liar.
    """
    model = Model(build_variant(profile))
    pasts = check_safety(model)
    assert len(pasts) == states
    assert {tuple(past.decided) for past in pasts.values()} == {(), *((value,) for value in GOOD)}
    assert check_walks(model, pasts, 100) > 10
    if rounds is not None:
        assert check_silent_liars(model, pasts) == rounds
        assert check_active_liars(model, pasts) == rounds


def check_everything(model, rounds):
    pasts = check_safety(model, rounds)
    check_silent_liars(model, pasts)
    check_active_liars(model, pasts)


@pytest.mark.parametrize("fault", repetitions(dict.fromkeys([*IN_CI, *FAULTS]), quick=0, long=len(IN_CI)))
def test_a_planted_fault_is_found(fault):
    plant, rounds, finding = FAULTS[fault]
    with pytest.raises(Violation, match=finding):
        check_everything(Model(plant()), rounds)
