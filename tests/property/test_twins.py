"""Property tests of twins: the result follows the rule as it is written, whenever epochs are made and however
operations arrive.
"""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.councils.operation_delivery import build_replica, comparable_state
from tests.support.harness.repetitions import repetitions
from tests.support.harness.strategies import limit_examples
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, office_effect
from tests.vectors.twin_rules import found_five

PEOPLE = (ADA, BEN, CYD, DAN, EVA)
ACTS = st.sampled_from(["move", "move", "assent", "assent", "withdraw"])
STEPS = st.lists(st.tuples(ACTS, st.integers(0, 4), st.integers(0, 9), st.booleans()), min_size=10, max_size=30)
TELLERS = pytest.mark.parametrize("tellers", repetitions([1, 4, 3], quick=1, long=1))


@pytest.mark.slow
@TELLERS
@limit_examples(25)
@given(steps=STEPS)
def test_three_people_who_want_the_same_decide_it(tellers: int, steps: list[tuple[str, int, int, bool]]) -> None:
    """It makes no difference which of the equal motions they sign, how these are dated, or when epochs are made."""
    cases = found_five(tellers=tellers)
    wishes = [office_effect("Cook", cases.membership(who)) for who in (ADA, BEN)]
    motions: list[tuple[bytes, int]] = []
    given_assents: dict[int, tuple[bytes, bytes, int]] = {}
    supporters: list[set[int]] = [set(), set()]
    decided = []
    for act, who, number, makes_epoch in steps:
        council = cases.council
        motions = [(id, wish) for id, wish in motions if id not in council.settled and not council.passed(id)]
        if act == "withdraw":
            assent, motion, wish = given_assents.pop(who, (b"", b"", 0))
            if (motion, wish) in motions:
                cases.say(PEOPLE[who], "motion.withdraw", {"assent": assent}, (assent,))
                supporters[wish].discard(who)
            continue
        if act == "move" or not motions:
            cases.clock += (number - 5) * 3000
            wish = number % 2
            assent = motion = cases.move(PEOPLE[who], wishes[wish])
            motions.append((motion, wish))
        else:
            motion, wish = motions[number % len(motions)]
            assent = cases.assent(PEOPLE[who], motion)
        given_assents[who] = assent, motion, wish
        supporters[wish].add(who)
        if len(supporters[wish]) == 3:
            decided.append(wishes[wish]["members"])
            supporters = [set(), set()]
        if makes_epoch:
            cases.epoch()
    cases.epoch()
    effects = [effect for link in cases.council.branch.links for effect in link.effects]
    assert [effect["members"] for effect in effects if effect["kind"] == "office"] == decided


@pytest.mark.slow
@TELLERS
@limit_examples(15)
@given(steps=STEPS, chance=st.randoms(use_true_random=False))
def test_nodes_agree_on_twins_in_any_order(
    tellers: int, steps: list[tuple[str, int, int, bool]], chance: Random
) -> None:
    """Each operation builds on a random earlier one, so many of them do not know of each other or of decisions."""
    cases = found_five(tellers=tellers)
    wishes = [office_effect("Cook", cases.membership(who)) for who in (ADA, BEN)]
    known, motions, assents = [cases.base], list[bytes](), list[bytes]()
    for act, who, number, makes_epoch in steps:
        if act == "move" or not motions:
            motions.append(cases.move(PEOPLE[who], wishes[number % 2], deps=(chance.choice(known),)))
            assents.append(motions[-1])
        else:
            target = chance.choice(motions if act == "assent" else assents)
            body = {"motion" if act == "assent" else "assent": target}
            deps = tuple(sorted({target, chance.choice(known)}))
            assents.append(cases.say(PEOPLE[who], f"motion.{act}", body, deps=deps))
        if makes_epoch:
            cases.epoch()
        known += [assents[-1], cases.base]
    shuffled = chance.sample(cases.said[1:], len(cases.said) - 1)
    assert comparable_state(build_replica(cases.said[0], shuffled)) == comparable_state(cases.council)
