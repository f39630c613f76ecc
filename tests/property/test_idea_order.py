"""Property tests of the order in which a page shows ideas: nearly everyone likes one of those shown first.

A few friends cannot push their own idea to the top.
"""

from fractions import Fraction
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.ideas.order import compute_resistance, count_exclusive_likes, order_ideas, weigh_objections
from folkmoot_protocol.ids import Membership
from tests.property.idea_groups import Marks, random_answers
from tests.support.harness.strategies import orders

WORDS = ("yes", "if need be", "no")
PEOPLE = [Membership(bytes([who])) for who in range(40)]


def build_marks(rows: list[list[int]]) -> Marks:
    """Return the answers of a group to an idea question: idea -> member -> mark.

    rows: for each idea, the answer of each person as a number; 3 is no answer.
    """
    return {
        bytes([idea]): {who: WORDS[choice] for who, choice in zip(PEOPLE, row, strict=False) if choice < 3}
        for idea, row in enumerate(rows)
    }


def get_respondents(marks: Marks) -> set[Membership]:
    return {who for answers in marks.values() for who in answers}


def measure_unserved_group(marks: Marks) -> int:
    """Return the size of the largest group of people who like the same idea, but none of those shown first."""
    shown = order_ideas(marks, get_respondents(marks)).shown
    served = {who for idea in shown for who, mark in marks[idea].items() if mark == "yes"}
    return max(sum(mark == "yes" and who not in served for who, mark in answers.items()) for answers in marks.values())


@given(st.integers(1, 26).flatmap(lambda people: st.lists(st.lists(st.integers(0, 3), min_size=people, max_size=people), min_size=1, max_size=14)), orders)  # fmt: skip
def test_the_order_depends_only_on_the_marks(rows: list[list[int]], order: Random) -> None:
    marks = build_marks(rows)
    shown, more = order_ideas(marks, get_respondents(marks))
    shuffled = order.sample(sorted(marks), len(marks))
    again = {idea: dict(order.sample(sorted(marks[idea].items()), len(marks[idea]))) for idea in shuffled}
    assert order_ideas(again, get_respondents(marks)) == (shown, more)
    assert sorted([*shown, *more]) == sorted(marks)
    assert len(shown) == (len(marks) if len(marks) <= 7 else 5)
    count, objections = len(get_respondents(marks)), weigh_objections(marks)
    for ids in (shown, more):
        rank = [
            (3 * len(marks[idea]) < count, compute_resistance(marks[idea], count, objections), idea) for idea in ids
        ]
        assert rank == sorted(rank)
    alone = count_exclusive_likes(marks, shown)
    assert alone == {
        idea: sum(
            mark == "yes" and all(marks[other].get(who) != "yes" for other in shown if other != idea)
            for who, mark in marks[idea].items()
        )
        for idea in shown
    }


@pytest.mark.slow
@given(orders)
def test_more_than_a_fifth_who_like_the_same_idea_like_one_of_those_shown(order: Random) -> None:
    """Search for a counterexample by changing one answer at a time, unless that shrinks the largest unserved group.

    An unserved group consists of people who like the same idea, but none of those that the page shows first.
    """
    people, ideas = order.randint(4, 26), order.randint(8, 12)
    rows = [[order.choice((0, 2, 2, 2)) for _ in range(people)] for _ in range(ideas)]
    largest = Fraction(0)
    for _ in range(100):
        row, who = order.choice(rows), order.randrange(people)
        before, row[who] = row[who], order.randrange(3)
        left_out = measure_unserved_group(build_marks(rows))
        assert left_out < 2 or 5 * left_out <= people
        if Fraction(left_out, people) < largest:
            row[who] = before
        else:
            largest = Fraction(left_out, people)


def test_exactly_a_fifth_can_be_left_out() -> None:
    """Each of five groups of two people likes an idea of its own. Everyone accepts another idea, which takes one of the
    places that the page shows first.

    So one of the five groups likes none of the ideas there.
    """
    camps = [[0 if who // 2 == camp else 2 for who in range(10)] for camp in range(5)]
    unloved = [[2] * 10, [2] * 10]
    assert measure_unserved_group(build_marks([[1] * 10, *camps, *unloved])) == 2


@given(st.integers(0, 1 << 20))
def test_one_more_like_never_increases_resistance(seed: int) -> None:
    order = Random(seed)
    marks = random_answers(12, 9, order)
    idea, count = order.choice(sorted(marks)), len(get_respondents(marks))
    liked = {**marks[idea], Membership(b"friend"): "yes"}
    assert compute_resistance(liked, count) <= compute_resistance(marks[idea], count)


@given(st.integers(0, 1 << 20), st.integers(5, 20))
def test_few_friends_never_put_an_idea_first_that_no_one_else_has_seen(seed: int, ideas: int) -> None:
    """Eight of forty like only their own idea, and reject all others."""
    order = Random(seed)
    marks = {idea: dict(said) for idea, said in random_answers(40, ideas, order).items()}
    friends = order.sample(PEOPLE, 8)
    for said in marks.values():
        said |= dict.fromkeys(friends, "no")
    new = bytes([255]) * 32
    marks[new] = dict.fromkeys(friends, "yes")
    assert order_ideas(marks, get_respondents(marks)).shown[0] != new


@pytest.mark.slow
def test_rejecting_everything_else_rarely_puts_a_known_idea_first() -> None:
    """Eight of forty push the middle one of twelve ideas. If each "no" counted twice,
    they would succeed in most groups.
    """
    pushed = []
    for seed in range(40):
        marks = {idea: dict(said) for idea, said in random_answers(40, 12, Random(seed)).items()}
        ranked = [idea for ids in order_ideas(marks, get_respondents(marks)) for idea in ids]
        ranked.sort(key=lambda idea: compute_resistance(marks[idea], len(get_respondents(marks))))
        friends = Random(seed).sample(PEOPLE, 8)
        for idea, said in marks.items():
            said |= dict.fromkeys(friends, "yes" if idea == ranked[6] else "no")
        pushed.append(order_ideas(marks, get_respondents(marks)).shown[0] == ranked[6])
    assert sum(pushed) <= 16, sum(pushed)
