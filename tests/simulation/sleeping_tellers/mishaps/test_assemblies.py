"""An outage at an assembly costs a repetition and changes no outcome."""

from dataclasses import replace

import pytest

from . import planted_faults as faults
from .laws import check
from .story import HOUR, MINUTE, SECOND, Outage, Story
from .test_outages import cast_by_phone

pytestmark = pytest.mark.long

CUT = Outage("t0", "no gate", 20 * MINUTE, HOUR)
NO_GATE = Story(
    "assembly", cast_by_phone("yes yes", "no no no", 25 * MINUTE), outages=(CUT,), phones_at="t0", has_gate=True
)
SETTLED = replace(NO_GATE, acts=cast_by_phone("yes " * 5))
WALKOUT = replace(NO_GATE, acts=cast_by_phone("yes yes no no no"), walkouts=("Cyd", "Dov", "Eve"))
LAPTOP = replace(NO_GATE, outages=(), has_gate=False, has_steady_peer=True, laptop_off_at=28 * MINUTE)


def miss_both_ends(how, back):
    """Return a story whose teller is back until it has extended the vote. Three noes wait from then on."""
    second = Outage("t0", how, 70 * SECOND, back, SECOND // 2)
    noes = cast_by_phone("yes yes", "no no no", 80 * SECOND)[2:]
    first = Outage("t0", "sleep", 20 * MINUTE, 5 * MINUTE, acts=noes, then=second)
    return replace(NO_GATE, acts=cast_by_phone("yes yes"), outages=(first,))


FAULTS = [
    (faults.count_an_assembly_on_giving_up, NO_GATE, ["rejected 2:3"], "same"),
    (faults.count_an_assembly_on_giving_up, miss_both_ends("sleep", 20 * MINUTE), ["rejected 2:3"], "same"),
    (faults.let_a_settled_vote_lapse, SETTLED, [], "repeat"),
    (faults.let_a_laptop_void_every_repetition, LAPTOP, ["rejected 2:3"], "repeat"),
    (faults.forget_the_votes_before_a_lapse, WALKOUT, ["lapsed", "lapsed"], "undo"),
]
EXCEPTIONS = [("arrives after the latest end", replace(NO_GATE, acts=cast_by_phone("yes " * 5, "no", 25 * MINUTE)))]


@pytest.mark.parametrize(("plant", "story", "results", "law"), FAULTS, ids=[plant.__name__ for plant, *_ in FAULTS])
def test_a_law_finds_a_planted_fault(plant, story, results, law, monkeypatch):
    verdict = check(story)
    assert (verdict.name, verdict.diary.repetitions) == ("repeated" if results else "held", results), verdict.details
    plant(monkeypatch)
    assert check(story).name == law


def test_a_laptop_costs_no_repetition_while_the_gate_answers():
    assert check(replace(LAPTOP, has_gate=True)).name == "held"
