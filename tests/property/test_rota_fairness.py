"""Property tests: the division of a rota's shifts is as good as the best one that can be found by trying all.

If everyone can do every task, the numbers of shifts differ by at most one.
"""

from collections import Counter
from fractions import Fraction
from itertools import product
from random import Random

from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.household.rota_fairness import (
    ALL_KINDS_INDEX,
    SHIFT_UNIT,
    RotaWorker,
    ShiftDivision,
    ShiftGroup,
    divide_shifts,
)
from folkmoot_protocol.council.household.rota_schedule import OpenShift, assign_shifts
from tests.support.harness.strategies import limit_examples

_before = st.tuples(*[st.integers(-90, 90)] * (ALL_KINDS_INDEX + 1))
doers = st.lists(st.builds(RotaWorker, st.integers(1, 5), _before), min_size=1, max_size=3)


@st.composite
def crews(draw: st.DrawFn) -> tuple[list[RotaWorker], list[ShiftGroup]]:
    people = draw(doers)
    some = st.frozensets(st.integers(0, len(people) - 1))
    works = []
    for _ in range(draw(st.integers(1, 3))):
        able, count = sorted(draw(some)), draw(st.integers(1, 3))
        works.append(ShiftGroup(draw(st.integers(0, 3)), count, draw(st.integers(1, count)), tuple(able), draw(some)))
    return people, works


def compute_cost(
    people: list[RotaWorker], works: list[ShiftGroup], division: tuple[tuple[int, ...], ...]
) -> tuple[Fraction, int]:
    """Return how unfair a division of shifts is and how many wishes it ignores; lower is better.

    works: the tasks.
    division: for each task, the people who do its shifts.
    """
    total, wishes = Fraction(0), 0
    counts = Counter[tuple[int, int]]()
    for work, workers in zip(works, division, strict=True):
        for who in workers:
            counts.update([(who, work.sort), (who, ALL_KINDS_INDEX)])
            wishes += who in work.unwilling
    for who, person in enumerate(people):
        total += sum(
            Fraction((SHIFT_UNIT * counts[who, kind] + person.before[kind]) ** 2, person.part)
            for kind in range(ALL_KINDS_INDEX + 1)
        )
    return total, wishes


def list_assignments(work: ShiftGroup) -> list[tuple[int, ...]]:
    """Return every way to fill as many shifts of a task as possible, each as the sorted numbers of the people."""
    fillable = min(work.count, work.each * len(work.able))
    options = {tuple(sorted(workers)) for workers in product(work.able, repeat=fillable)}
    return sorted(workers for workers in options if all(count <= work.each for count in Counter(workers).values()))


@given(crews())
def test_division_of_shifts_has_the_lowest_cost(crew: tuple[list[RotaWorker], list[ShiftGroup]]) -> None:
    """The division of shifts has the lowest cost of all possible ones, and anyone can check this."""
    people, works = crew
    found = divide_shifts(people, works).given
    mine = tuple(tuple(sorted(Counter(some).elements())) for some in found)
    assert all(some in list_assignments(work) for some, work in zip(mine, works, strict=True))
    every = list(product(*map(list_assignments, works)))
    best = min(compute_cost(people, works, one) for one in every)
    assert compute_cost(people, works, mine) == best
    for one in every[:: 1 + len(every) // 10]:
        is_best = not ShiftDivision(people, works, [dict(Counter(some)) for some in one]).improve()
        assert is_best == (compute_cost(people, works, one) == best), "whoever has a division can check it"


@given(st.integers(1, 8), st.lists(st.integers(0, 3), min_size=1, max_size=30))
def test_if_everyone_can_do_every_task_shift_numbers_differ_by_at_most_one(people: int, sorts: list[int]) -> None:
    works = [ShiftGroup(sort, 1, 1, tuple(range(people))) for sort in sorts]
    found = divide_shifts([RotaWorker(28)] * people, works).given
    for some in (
        *[[one for one, work in zip(found, works, strict=True) if work.sort == sort] for sort in range(4)],
        found,
    ):
        counts = [sum(one.get(who, 0) for one in some) for who in range(people)]
        assert max(counts) - min(counts) <= 1


@given(st.integers(1, 5), st.lists(st.tuples(st.integers(0, 3), st.sampled_from([10, 45, 120, 180])), min_size=1))
def test_working_times_differ_by_at_most_one_shift_of_each_kind(people: int, tasks: list[tuple[int, int]]) -> None:
    works = [ShiftGroup(sort, 1, 1, tuple(range(people)), long=long) for sort, long in tasks]
    doers = [RotaWorker(1)] * people
    found = divide_shifts(doers, works)
    assert not ShiftDivision(doers, works, found.given).improve(), "whoever has it finds it good"
    given = [next(iter(some)) for some in found.given]
    every = [sum(work.long for work, who in zip(works, given, strict=True) if who == one) for one in range(people)]
    longest = [max([work.long for work in works if work.sort == sort], default=0) for sort in range(4)]
    assert max(every) - min(every) <= sum(longest)


@limit_examples(60)
@given(st.integers(2, 9), st.integers(1, 3), st.integers(7, 40), st.randoms(use_true_random=False))
def test_no_one_has_a_task_twice_a_day_and_everyone_gets_their_share(
    people: int, each: int, days: int, order: Random
) -> None:
    tasks = range(3)
    places = sorted(
        OpenShift(day, task, task) for day in range(days) for task in tasks if order.random() < 0.7 for _ in range(each)
    )
    works = [
        ShiftGroup(
            0,
            sum(one.work == task for one in places),
            len({one.day for one in places if one.work == task}),
            tuple(range(people)),
        )
        for task in tasks
    ]
    given = divide_shifts([RotaWorker(1 + who % 4) for who in range(people)], works).given
    who = assign_shifts(places, given, days)
    there = [(place, one) for place, one in zip(places, who, strict=True) if one is not None]
    assert len(set(there)) == len(there)
    assert [Counter(one for place, one in there if place.work == task) for task in tasks] == [
        Counter(some) for some in given
    ]
    assert (None in who) == (people < each)
