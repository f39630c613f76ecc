"""Tests of the draft of the next rota: equal shares, no tasks that someone cannot do, and no shifts during absences."""

from collections import Counter
from dataclasses import replace
from datetime import date
from typing import Any

import pytest

from folkmoot_protocol.council.household.rota_draft import (
    PromisedWork,
    RotaDraft,
    ShiftListIssues,
    draft_rota,
    find_shift_list_issues,
    list_task_days,
)
from folkmoot_protocol.council.household.rota_fairness import RotaWorker, ShiftDivision, ShiftGroup, divide_shifts
from folkmoot_protocol.council.household.rota_lists import list_shifts
from folkmoot_protocol.council.household.rota_schedule import OpenShift, assign_shifts
from folkmoot_protocol.council.operations.rota import ShiftList, Task
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))
MARCH = date(2027, 3, 1)
"""The first day of the drafted rotas, a Monday."""
NO_ISSUES = ShiftListIssues([], [], [], [], False)


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def write_rota_op(world: World, who: Person, what: str, **body: Any) -> None:
    world.say(who, f"rota.{what}", body)


def list_assignees(world: World, draft: RotaDraft) -> dict[str, list[str]]:
    """Return the people for each task in the draft of a rota, day by day."""
    names = {
        membership(world, one): one.name for one in (ADA, BEN, CYD, DOV) if one.key in world.council.head.persons()
    }
    by_task: dict[str, list[str]] = {}
    for _, task, who in draft.shifts:
        by_task.setdefault(draft.tasks[task][0], []).append("nobody" if who is None else names[draft.people[who][0]])
    return by_task


def adopt_draft(world: World, first: date, days: int, promised: PromisedWork | None = None, **changed: Any) -> bytes:
    """Let Ada propose the next rota and the others adopt it; return its id.

    first, days: the period. promised: how much work people have offered. changed: other fields.
    """
    text = world.proposal(ADA)
    body = {**draft_rota(world.council, first, days, promised).body(text), **changed}
    rota = world.say(ADA, "rota.list", body, (text,))
    motion = world.move(ADA, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    for other in (BEN, CYD):
        world.assent(other, motion)
    world.epoch()
    return rota


def test_members_keep_their_share_without_shifts_on_days_they_never_can(world: World) -> None:
    write_rota_op(world, BEN, "task", task="Cooking", days=[0, 1, 2, 3])
    before = adopt_draft(world, MARCH, 28)
    for who in (ADA, BEN, CYD, DOV):
        write_rota_op(world, who, "week", never=[1])
    assert len(find_issues(world, before).cannot) == 4
    write_rota_op(world, DOV, "week", never=[])
    draft = draft_rota(world.council, MARCH, 28)
    names = list_assignees(world, draft)["Cooking"]
    assert Counter(names) == dict.fromkeys(("Ada", "Ben", "Cyd", "Dov"), 4)
    assert {who for (day, *_), who in zip(draft.shifts, names, strict=True) if day % 7 == 1} == {"Dov"}


def find_issues(world: World, rota: bytes, promised: PromisedWork | None = None) -> ShiftListIssues:
    (found,) = [(operation, body) for operation, body in world.council.rota.lists() if operation.id == rota]
    return find_shift_list_issues(world.council, *found, promised)


def test_task_days_follow_the_weekdays_and_the_interval() -> None:
    assert list(list_task_days(Task("Bins", [3, 0]), MARCH, 10)) == [0, 3, 7]
    assert list(list_task_days(Task("Bins", [3, 0], weeks=2, since="2027-03-10"), MARCH, 28)) == [10, 21, 24]


def test_tasks_are_shared_evenly_among_those_who_can_do_them(world: World) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 1, 2, 3, 4, 5, 6])
    write_rota_op(world, ADA, "task", task="Bins", days=[3])
    write_rota_op(world, ADA, "say", task="Cooking", was="heavy")
    write_rota_op(world, ADA, "say", task="Bins", can="no")
    write_rota_op(world, BEN, "say", task="Bins", can="rather not")
    assigned = list_assignees(world, draft_rota(world.council, MARCH, 28))
    # Two divisions are equally fair, and the ids decide: the same cooking for all, or the same number of shifts.
    cooking, shifts = Counter(assigned["Cooking"]), Counter(assigned["Cooking"] + assigned["Bins"])
    assert (sorted(cooking.values()), sorted(shifts.values())) in (([7] * 4, [7, 8, 8, 9]), ([6, 7, 7, 8], [8] * 4))
    assert {who: assigned["Bins"].count(who) for who in ("Ada", "Ben")} == {"Ada": 0, "Ben": 1}, (
        "even parts come before wishes"
    )
    for day in range(25):
        assert len(set(assigned["Cooking"][day : day + 3])) == 3, "nobody cooks again at once"


def test_absent_members_get_no_shifts_and_half_timers_get_half(world: World) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 1, 2, 3, 4, 5, 6])
    write_rota_op(world, BEN, "part", away=[["2027-03-01", "2027-03-14"]])
    write_rota_op(world, CYD, "part", quarters=2)
    write_rota_op(world, DOV, "part", quarters=0)
    cooks = list_assignees(world, draft_rota(world.council, MARCH, 28))["Cooking"]
    assert "Ben" not in cooks[:14]
    assert Counter(cooks) == {"Ada": 14, "Ben": 7, "Cyd": 7}
    world.say(ADA, "member.absent", {})
    world.epoch()
    assert "Ada" not in list_assignees(world, draft_rota(world.council, MARCH, 28))["Cooking"]


def test_a_task_that_no_one_can_do_stays_open(world: World) -> None:
    assert draft_rota(world.council, MARCH, 7).shifts == []
    write_rota_op(world, ADA, "task", task="Cooking", days=[0], people=2)
    for who in (ADA, BEN, CYD):
        write_rota_op(world, who, "say", task="Cooking", can="no")
    assert list_assignees(world, draft_rota(world.council, MARCH, 7)) == {"Cooking": ["Dov", "nobody"]}
    assert find_issues(world, adopt_draft(world, MARCH, 7)) == NO_ISSUES
    assert [shift.who for shift in list_shifts(world.council)] == [membership(world, DOV), None]
    for who in (ADA, BEN, CYD, DOV):
        write_rota_op(world, who, "part", quarters=0)
    assert list_assignees(world, draft_rota(world.council, MARCH, 7)) == {"Cooking": ["nobody", "nobody"]}


def test_earlier_shortfalls_are_made_up_and_newcomers_start_even(world: World) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 1, 2, 3, 4, 5, 6])
    march = adopt_draft(world, MARCH, 28)
    mine = [shift for shift in list_shifts(world.council) if shift.who == membership(world, ADA)]
    for shift in mine[:2]:
        offer = world.say(ADA, "rota.swap", {"list": march, "shift": shift.number}, (march,))
        world.say(BEN, "rota.take", {"swap": offer}, (offer,))
    leave(world, DOV)
    world.epoch()
    eve = Person("Eve")
    world.admit(eve, ADA, BEN, CYD)
    april = draft_rota(world.council, date(2027, 3, 29), 28)
    counts = Counter(april.people[who][0] for _, _, who in april.shifts if who is not None)
    assert {one.name: counts[membership(world, one)] for one in (ADA, BEN, CYD, eve)} == {
        "Ada": 9,
        "Ben": 5,
        "Cyd": 7,
        "Eve": 7,
    }


def test_any_member_can_check_a_rota(world: World) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 1, 2, 3], people=1)
    good = adopt_draft(world, MARCH, 7)
    assert find_issues(world, good) == NO_ISSUES
    plan = draft_rota(world.council, MARCH, 7)
    people = [who for who, _ in plan.people]
    ben, cyd = people.index(membership(world, BEN)), people.index(membership(world, CYD))
    uneven = adopt_draft(world, date(2027, 4, 5), 7, shifts=[[0, 0, ben], [1, 0, ben], [2, 0, cyd], [3, 0, cyd]])
    assert find_issues(world, uneven) == NO_ISSUES._replace(uneven=True)
    left = adopt_draft(world, date(2027, 5, 3), 7, shifts=[[0, 0, ben], [1, 0, cyd], [2, 0]])
    assert find_issues(world, left) == NO_ISSUES._replace(uneven=True)
    twice = adopt_draft(world, date(2027, 6, 7), 7, shifts=[[0, 0, ben], [0, 0, ben]])
    assert find_issues(world, twice) == NO_ISSUES._replace(twice=[1])
    body = next(body for said, body in world.council.rota.lists() if said.id == good)
    his = [number for number, shift in enumerate(body.shifts) if shift[2] == ben]
    write_rota_op(world, BEN, "say", task="Cooking", can="no")
    assert find_issues(world, good) == NO_ISSUES._replace(cannot=his)
    write_rota_op(world, BEN, "say", task="Cooking", can="yes")
    write_rota_op(world, BEN, "part", away=[["2027-03-01", "2027-03-05"]])
    assert find_issues(world, good) == NO_ISSUES._replace(away=his, parts=[membership(world, BEN)])
    write_rota_op(world, BEN, "part", quarters=0, away=[])
    assert find_issues(world, good) == NO_ISSUES._replace(parts=[membership(world, BEN)])
    assert isinstance(body, ShiftList)


def test_members_get_the_hours_they_promised_and_the_rest_stays_open(world: World) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 1, 2, 3, 4, 5, 6])
    write_rota_op(world, BEN, "part", quarters=1)
    write_rota_op(world, ADA, "say", task="Cooking", was="heavy")
    adopt_draft(world, date(2027, 2, 1), 28, people=[[membership(world, ADA), 1]], shifts=[[0, 0, 0]])
    hours = {membership(world, who): number for who, number in ((ADA, 8), (BEN, 16), (CYD, 24), (DOV, 0))}
    whole = list_assignees(world, draft_rota(world.council, MARCH, 24, PromisedWork(hours)))["Cooking"]
    assert Counter(whole) == {"Ada": 4, "Ben": 8, "Cyd": 12}, "whatever they did before"
    short = PromisedWork(hours, 8)
    march = adopt_draft(world, MARCH, 28, short)
    counts = Counter(shift.who for shift in list_shifts(world.council) if shift.day >= MARCH)
    assert {who: counts[who] for who in (*hours, None)} == {
        **{who: number // 2 for who, number in hours.items()},
        None: 4,
    }
    assert find_issues(world, march, short) == NO_ISSUES
    assert find_issues(world, march, PromisedWork(hours)) == NO_ISSUES._replace(uneven=True), (
        "there is somebody for each"
    )
    assert find_issues(world, march, PromisedWork({**hours, membership(world, ADA): 9}, 8)).parts == [
        membership(world, ADA)
    ]
    many = {who: number * 1000 for who, number in hours.items()}
    assert sorted(part for _, part in draft_rota(world.council, MARCH, 28, PromisedWork(many)).people) == [
        534,
        1067,
        1600,
    ]
    assert draft_rota(world.council, MARCH, 28, PromisedWork({}, 5)).people == []


def test_equal_promises_give_equal_hours_for_tasks_of_any_length(world: World) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 2, 4])
    write_rota_op(world, ADA, "task", task="Bins", days=[0, 1, 2, 3, 4, 5])
    write_rota_op(world, DOV, "say", task="Cooking", can="no")
    hours = {membership(world, who): number for who, number in ((ADA, 6), (BEN, 6), (CYD, 6), (DOV, 3))}
    long = {"Cooking": 180, "Bins": 30}
    month = PromisedWork(hours, long=long)
    assigned = list_assignees(world, draft_rota(world.council, MARCH, 14, month))
    minutes = Counter[str]()
    for task, names in assigned.items():
        for who in names:
            minutes[who] += long[task]
    assert sorted(minutes[who] for who in ("Ada", "Ben", "Cyd")) == [390, 420, 420]
    assert minutes["Dov"] == 210, "half as many hours, and none of them at the stove"
    listed = adopt_draft(world, MARCH, 14, month)
    assert find_issues(world, listed, month) == NO_ISSUES
    assert find_issues(world, listed, PromisedWork(hours)) == NO_ISSUES._replace(uneven=True), (
        "they would be equally long"
    )


def test_a_longer_shift_is_swapped_for_a_shorter_one_if_both_members_can_do_them() -> None:
    both, hers = ShiftGroup(0, 1, 1, (0, 1), long=180), ShiftGroup(0, 1, 1, (0,), long=30)
    short = ShiftGroup(0, 1, 1, (0, 1), long=30)
    division = ShiftDivision([RotaWorker(1)] * 2, [both, hers, short], [{0: 1}, {0: 1}, {1: 1}])
    assert division.improve()
    assert [+Counter(some) for some in division.given] == [{1: 1}, {0: 1}, {0: 1}]
    assert not division.improve()
    alone = ShiftDivision([RotaWorker(1)] * 2, [both, hers, replace(short, able=(1,))], [{0: 1}, {0: 1}, {1: 1}])
    assert not alone.improve(), "the other one cannot do hers"
    other = divide_shifts([RotaWorker(1)] * 2, [both, hers, replace(short, sort=1)])
    assert [+Counter(some) for some in other.given] == [{1: 1}, {0: 1}, {0: 1}], "of another sort, too"


def test_two_shifts_on_one_day_are_swapped_with_another_member_if_possible() -> None:
    cooking = [OpenShift(0, 0, 0), OpenShift(0, 1, 1), OpenShift(1, 0, 0)]
    assert assign_shifts(cooking, [{0: 1, 1: 1}, {1: 1}], 2) == [0, 1, 1]
    assert assign_shifts(cooking, [{1: 2}, {1: 1}], 2) == [1, 1, 1], "there is nobody else"


def test_tasks_are_swapped_until_no_one_has_an_unwanted_one() -> None:
    works = [ShiftGroup(0, 1, 1, (0, 1), frozenset({who})) for who in (1, 1, 0)]
    assert [+Counter(some) for some in divide_shifts([RotaWorker(1), RotaWorker(1)], works).given] == [
        {0: 1},
        {0: 1},
        {1: 1},
    ]
