"""Tests of twins: motions with equal effects, whose assents count together."""

import sys
from collections.abc import Callable
from random import Random
from types import FrameType

import pytest

from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.epoch.twins import compute_twin_key
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange
from folkmoot_protocol.log.causal_order import CausalOrder
from tests.attacks.councils import copy_council
from tests.support.councils.small_councils import seed
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, office_effect
from tests.vectors.twin_rules import STORIES, found_five, move_apart, twin_rules_vector, twin_seats_vector


@pytest.mark.slow
@pytest.mark.parametrize("tellers", [3, 4])
def test_twins_are_decided_alike_with_several_tellers(tellers: int) -> None:
    cases = found_five(tellers=tellers)
    for story in STORIES:
        story(cases)
    assert copy_council(cases).digest() == cases.council.digest()


@pytest.mark.slow
@pytest.mark.parametrize("build", [twin_rules_vector, twin_seats_vector])
def test_each_rule_about_twins_has_the_expected_epoch(build: Callable[[], object]) -> None:
    assert build()  # Each step asserts its effects.


def test_tellers_are_twins_in_any_order_but_only_with_equal_addresses() -> None:
    def compute_key(*tellers: tuple[str, list[str] | None]) -> bytes:
        keys = [TellerKeys(seed(name), seed(name), bytes(64), addresses) for name, addresses in tellers]
        return compute_twin_key(TellersChange("3-absence", keys, bytes(32)))

    assert compute_key(("hall", None), ("barn", ["/a"])) == compute_key(("barn", ["/a"]), ("hall", None))
    assert compute_key(("hall", None), ("barn", ["/a"])) != compute_key(("hall", None), ("barn", ["/b"]))


def test_each_twin_shows_the_common_count_before_and_after_a_restart() -> None:
    cases = found_five()
    council, effect = cases.council, office_effect("Cook", cases.membership(ADA))
    withdrawn = cases.move(EVA, effect)
    cases.say(EVA, "motion.withdraw", {"assent": withdrawn}, (withdrawn,))
    cases.expect("an epoch absorbs the withdrawal")
    first, second = move_apart(cases, effect, BEN, CYD)
    cases.expect("an epoch absorbs the twins")
    for copy in (council, unpack_state(pack_state(council, []))[0]):
        for motion in copy.pending().motions.values():
            assert copy.count(motion).assents == tuple(sorted([first, second]))
            assert [twin.id for twin in copy.twins(motion)] == [first, second]

    last = cases.assent(DAN, first)
    count = council.count(council.pending().motions[first])
    assert (council.passed(first), count.met, count.assents) == (True, True, tuple(sorted([first, second, last])))
    assert council.decided_twins() == {second: first}
    assert (council.was_twin_decided(first), council.was_twin_decided(second)) == (False, True)
    cases.epoch()
    assert unpack_state(pack_state(council, []))[0].decided_twins() == {second: first}


def test_a_twin_with_new_assents_is_a_motion_of_its_own_again() -> None:
    cases = found_five()
    first, second, third = move_apart(cases, office_effect("Cook", cases.membership(ADA)), BEN, CYD, DAN)
    cases.epoch()
    for who in (ADA, BEN, EVA):
        cases.assent(who, third)
        assert cases.council.decided_twins() == {second: first}
    cases.expect("the twin is decided", "office")
    assert cases.council.decided_twins() == {second: first}


@pytest.mark.parametrize("rules", ["folkmoot/1", "folkmoot/5"])
def test_older_rules_have_no_twins(rules: str) -> None:
    cases = found_five(rules)
    move_apart(cases, office_effect("Cook", cases.membership(ADA)), BEN, CYD, DAN)
    council = cases.council
    for motion in council.pending().motions.values():
        assert (council.twins(motion), len(council.count(motion).yes)) == ([motion], 1)
    assert (council.compose(), council.decided_twins()) == (None, {})


def test_older_rules_judge_each_motion_against_a_rival_decision_alone() -> None:
    cases = found_five("folkmoot/5")
    before, effect = cases.base, office_effect("Cook", cases.membership(EVA))
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD)
    cases.epoch()
    (motion,) = move_apart(cases, effect, EVA, base=before)
    cases.assent(CYD, motion)
    cases.assent(DAN, motion)
    cases.expect("the mover did not know of the decision")
    cases.assent(EVA, motion)
    cases.expect("she agrees again", "office")


@pytest.mark.parametrize("rules", ["folkmoot/5", "folkmoot/6"])
@pytest.mark.parametrize(
    ("late_supporters", "shown"),
    [((), [(2, 4), (3, 4)]), ((DAN,), [(2, 5), (3, 5), (4, 5)]), ((DAN, EVA), [(2, 5), (3, 5), (4, 5)])],
)
def test_the_count_says_how_many_override_a_decision_that_supporters_missed(rules, late_supporters, shown) -> None:
    cases = found_five(rules)
    before = cases.base
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD, *late_supporters)
    cases.epoch()
    (motion,) = move_apart(cases, office_effect("Cook", cases.membership(EVA)), EVA, base=before)
    cases.say(DAN, "motion.assent", {"motion": motion}, deps=(motion,))
    for who, figures in zip((ADA, BEN, CYD), shown, strict=False):
        count = cases.council.count(cases.council.pending().motions[motion])
        assert (len(count.yes), count.needed, count.idle) == (*figures, False)
        assert count.unaware == count.yes - count.done == {cases.membership(DAN), cases.membership(EVA)}
        cases.assent(who, motion)
    assert cases.council.passed(motion)


def test_a_count_leaves_out_unaware_supporters_if_even_all_members_are_too_few() -> None:
    cases = found_five()
    before = cases.base
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD, DAN, EVA)
    cases.epoch()
    motion, *_ = move_apart(cases, office_effect("Cook", cases.membership(EVA)), CYD, DAN, EVA, base=before)
    for agreed, who in enumerate((ADA, BEN, CYD)):
        count = cases.council.count(cases.council.pending().motions[motion])
        assert (len(count.yes), count.needed, len(count.unaware)) == (agreed, 3, 3)
        cases.assent(who, motion)
    cases.expect("three knew of the decision", "office")


def test_a_count_is_the_usual_one_if_its_supporters_knew_of_the_decision() -> None:
    cases = found_five()
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD, DAN, EVA)
    cases.epoch()
    motion = cases.decide(office_effect("Cook", cases.membership(EVA)), DAN, EVA)
    count = cases.council.count(cases.council.pending().motions[motion])
    assert (len(count.yes), count.needed, count.unaware) == (2, 3, frozenset())


def test_a_late_assent_by_a_removed_member_does_not_strengthen_a_decision() -> None:
    cases = found_five("folkmoot/3")
    supporters = {cases.membership(who) for who in (ADA, BEN, CYD, DAN)}
    motion = cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD, DAN)
    cases.decide({"kind": "remove", "membership": cases.membership(EVA)}, ADA, BEN, CYD, DAN)
    cases.assent(EVA, motion)
    cases.expect("both are decided", "office", "remove")
    assert [one.people for one in cases.council.head.history.settled.values() if one.motion == motion] == [supporters]


def test_twins_keep_their_assents_while_their_rules_are_unknown() -> None:
    cases = found_five()
    move_apart(cases, cases.amend(rules=["folkmoot/99"]), ADA, BEN, CYD, DAN)
    with pytest.raises(UnknownRules):
        cases.council.compose()
    assert [len(cases.council.count(motion).yes) for motion in cases.council.pending().motions.values()] == [4] * 4


def count_calls(cases: RuleCases) -> int:
    """Return how many functions are called to compute the next epoch, and the count of every open motion."""
    calls = 0

    def note_call(frame: FrameType, event: str, argument: object) -> None:
        nonlocal calls
        calls += 1

    previous = sys.getprofile()
    sys.setprofile(note_call)
    try:
        assert cases.council.compose(cases.council.heads()) is None
        for motion in cases.council.pending().motions.values():
            cases.council.count(motion)
    finally:
        sys.setprofile(previous)
    return calls


def test_a_flood_of_twins_costs_no_more_than_its_size() -> None:
    """The twins have a majority, but none of them knew of a rival decision, so each is counted twice and fails."""
    cases = found_five()
    before, effect = cases.base, office_effect("Cook", cases.membership(EVA))
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD)
    cases.epoch()
    costs = []
    for more in (30, 90):
        move_apart(cases, effect, *[CYD, DAN, EVA] * (more // 3), base=before)
        costs.append(count_calls(cases))
    assert costs[1] < 4.4 * costs[0]


def test_a_chain_of_twins_costs_no_more_than_its_length() -> None:
    cases = found_five()
    last, effect = cases.base, office_effect("Cook", cases.membership(EVA))
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, CYD)
    cases.epoch()
    move_apart(cases, effect, CYD, DAN, base=last)
    costs = []
    for more in (30, 90):
        for _ in range(more):
            (last,) = move_apart(cases, effect, EVA, base=last)
        costs.append(count_calls(cases))
    assert costs[1] < 4.4 * costs[0]


def test_remembered_ancestors_are_those_that_a_search_finds() -> None:
    cases, chance = found_five(), Random(6)
    dag, effect, ids = cases.council.dag, office_effect("Cook", cases.membership(EVA)), [cases.base]
    for step in range(30):
        ids.append(cases.move(EVA, effect, deps=tuple(sorted({*chance.choices(ids[-8:], k=3)}))))
        if step == 15:
            cases.expect("an epoch absorbs half of them")
            ids.append(cases.base)
    order = CausalOrder(dag, dag.gather(cases.council.heads()), lambda row: None)
    pairs = [(later, earlier) for later in reversed(ids) for earlier in ids]
    assert [order.follows(*pair) for pair in pairs] == [order.knows(*pair) for pair in pairs]


def test_an_assent_to_a_motion_that_is_too_old_does_not_count_for_its_twins() -> None:
    cases = found_five()
    effect = office_effect("Gardener", cases.membership(ADA))
    old = cases.move(EVA, effect)
    cases.decide(cases.amend(durations={"motion_epochs": 1}), ADA, BEN, CYD, DAN)
    new = cases.move(ADA, effect)
    cases.assent(DAN, old)
    cases.assent(BEN, new)
    while cases.epoch():
        pass
    assert not cases.council.head.offices
