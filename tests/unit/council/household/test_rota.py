"""Tests of the rota: members' task preferences, which lists of shifts are valid, and swapping shifts."""

from datetime import date
from typing import Any

import pytest

from folkmoot_protocol.council.household.rota_lists import list_active_shift_lists, list_shifts
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.rota import ROTA_KINDS
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import copy_council, found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def write_rota_op(world: World, who: Person, what: str, *needs: bytes, **body: Any) -> bytes:
    return world.say(who, f"rota.{what}", body, needs)


def write_plan(world: World, who: Person, on: bytes, *people: Person, first: str = "2027-03-01", **more: Any) -> bytes:
    """Write a rota in which these people cook, one each day, and return its id.

    who: the author. on: the text to which the rota belongs. first: the first day. more: other fields.
    """
    body: dict[str, Any] = {
        "on": on,
        "day": first,
        "days": len(people),
        "tasks": [["Cooking", "heavy"]],
        "people": [[one, 4] for one in sorted({membership(world, one) for one in people})],
    }
    members = [one for one, _ in body["people"]]
    body["shifts"] = [[day, 0, members.index(membership(world, one))] for day, one in enumerate(people)]
    return world.say(who, "rota.list", {**body, **more}, (on,))


def adopt(world: World, text: bytes, *by: Person) -> None:
    proposal = world.council.discussion.proposal_of[text]
    before = world.council.head.adopted.get(proposal)
    effect = {"kind": "adopt", "proposal": proposal, "version": text}
    motion = world.move(by[0], {**effect, **({"replaces": before.version} if before else {})}, (text,))
    for other in by[1:]:
        world.assent(other, motion)
    assert world.epoch() is not None


def cooks_by_day(world: World) -> dict[str, str | None]:
    """Return who cooks on each day of March, according to the adopted rotas."""
    names = {
        membership(world, one): one.name for one in (ADA, BEN, CYD, DOV) if one.key in world.council.head.persons()
    }
    return {str(shift.day.day): names.get(shift.who or b"") for shift in list_shifts(world.council)}


def get_broken_rule(world: World, operation: bytes) -> str:
    return world.council.without_effect[operation].rule


def test_a_tasks_last_setting_and_its_most_common_rating_are_used(world: World) -> None:
    rota = world.council.rota
    write_rota_op(world, ADA, "task", task="Cooking", days=[0, 2], people=2)
    write_rota_op(world, BEN, "task", task="Cooking", days=[0, 4])
    write_rota_op(world, BEN, "task", task="Bins", days=[3], weeks=2, since="2027-03-01")
    write_rota_op(world, CYD, "task", task="Bins", days=[])
    assert {name: task.days for name, task in rota.tasks().items()} == {"Cooking": [0, 4]}
    assert rota.sort_of("Cooking") == "plain"
    for who, was in ((ADA, "heavy"), (BEN, "plain"), (CYD, "plain"), (CYD, "heavy")):
        write_rota_op(world, who, "say", task="Cooking", was=was)
    assert rota.sort_of("Cooking") == "heavy"
    write_rota_op(world, ADA, "say", task="Cooking", was="pleasant", can="no")
    assert rota.sort_of("Cooking") == "heavy", "of equals the heavier"


def test_a_members_own_settings_are_kept_field_by_field(world: World) -> None:
    write_rota_op(world, ADA, "say", task="Cooking", can="no")
    write_rota_op(world, ADA, "part", quarters=2)
    write_rota_op(world, ADA, "part", away=[["2027-03-02", "2027-03-04"]])
    write_rota_op(world, ADA, "say", task="Cooking", can="rather not")
    write_rota_op(world, ADA, "say", task="Cooking", was="plain")
    (mine,) = world.council.rota.wishes().values()
    assert (mine.quarters, mine.can) == (2, {"Cooking": "rather not"})
    assert [day for day in range(1, 7) if mine.is_away(date(2027, 3, day))] == [2, 3, 4]


def test_an_adoption_covers_only_the_rota_that_its_supporters_had_seen(world: World) -> None:
    text = world.proposal(ADA)
    write_plan(world, ADA, text, ADA, BEN)
    write_plan(world, ADA, text, BEN, ADA, CYD)
    assert cooks_by_day(world) == {}
    adopt(world, text, ADA, BEN, CYD)
    assert cooks_by_day(world) == {"1": "Ben", "2": "Ada", "3": "Cyd"}, "the last of several"
    write_plan(world, ADA, text, ADA, ADA, ADA, ADA)
    assert cooks_by_day(world) == {"1": "Ben", "2": "Ada", "3": "Cyd"}, "nobody decided what came later"


def test_ballot_adopts_the_list_that_existed_when_it_opened(world: World) -> None:
    text = world.proposal(BEN)
    write_plan(world, BEN, text, BEN, CYD)
    hall = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    effect = {"kind": "adopt", "proposal": text, "version": text}
    ballot = open_ballot(world, hall, {"rule": "majority-simple/1"}, (text,), effect=effect, proposal=text, pins=[text])
    write_plan(world, BEN, text, CYD, BEN)
    for who in (ADA, BEN, CYD):
        cast_in_ballot(world, ballot, who, "yes")
    run_tellers(world, hall, 700)
    assert cooks_by_day(world) == {"1": "Ben", "2": "Cyd"}


@pytest.mark.usefixtures("each_version")
def test_the_rota_that_was_adopted_last_applies_on_its_days(world: World) -> None:
    march, week = world.proposal(ADA), world.proposal(BEN)
    write_plan(world, ADA, march, ADA, ADA, ADA, ADA)
    write_plan(world, BEN, week, BEN, BEN, first="2027-03-02")
    adopt(world, march, ADA, BEN, CYD)
    adopt(world, week, ADA, BEN, CYD)
    assert cooks_by_day(world) == {"1": "Ada", "2": "Ben", "3": "Ben", "4": "Ada"}
    assert [one.holds(date(2027, 3, 5)) for one in list_active_shift_lists(world.council)] == [False, False]
    other = world.say(
        BEN, "proposal.amend", {"proposal": week, "replaces": week, "text": 0}, (week,), texts=("No list.",)
    )
    adopt(world, other, ADA, BEN, CYD)
    assert cooks_by_day(world) == {"1": "Ada", "2": "Ada", "3": "Ada", "4": "Ada"}


def test_the_first_to_take_a_shift_gets_it_and_the_other_is_informed(world: World) -> None:
    text = world.proposal(ADA)
    march = write_plan(world, ADA, text, ADA, BEN)
    adopt(world, text, ADA, BEN, CYD)
    nobody = write_rota_op(world, CYD, "swap", march, list=march, shift=0)
    write_rota_op(world, CYD, "take", nobody, swap=nobody)
    assert cooks_by_day(world)["1"] == "Ada", "a shift is offered by whoever has it"
    offer, twice = (write_rota_op(world, ADA, "swap", march, list=march, shift=0) for _ in range(2))
    shift = list_shifts(world.council)[0]
    assert (shift.who, shift.offer and shift.offer.id) == (membership(world, ADA), offer)
    write_rota_op(world, CYD, "take", twice, swap=twice)
    late = write_rota_op(world, DOV, "take", offer, swap=offer)
    write_rota_op(world, CYD, "take", offer, swap=offer)
    shift = list_shifts(world.council)[0]
    assert (cooks_by_day(world)["1"], shift.offer, [one.id for one in shift.late]) == ("Cyd", None, [late])
    back = write_rota_op(world, CYD, "swap", march, list=march, shift=0)
    write_rota_op(world, CYD, "take", back, swap=back)
    assert (cooks_by_day(world)["1"], list_shifts(world.council)[0].offer) == ("Cyd", None), (
        "she does it herself after all"
    )


def test_shifts_without_a_member_can_be_taken_by_anyone(world: World) -> None:
    text = world.proposal(ADA)
    march = write_plan(world, ADA, text, BEN, CYD, shifts=[[0, 0, 0], [0, 0, 1], [1, 0]])
    adopt(world, text, ADA, BEN, CYD)
    leave(world, BEN)
    world.epoch()
    free = [shift.number for shift in list_shifts(world.council) if shift.who not in world.council.head.members]
    assert len(free) == 2
    for number in free:
        offer = write_rota_op(world, DOV, "swap", march, list=march, shift=number)
        write_rota_op(world, DOV, "take", offer, swap=offer)
    assert {shift.who for shift in list_shifts(world.council)} == {membership(world, CYD), membership(world, DOV)}


def test_invalid_rota_operations_name_the_broken_rule(world: World) -> None:
    """For each invalid operation about the rota, the council names the rule that it breaks."""
    text, other = world.proposal(ADA), world.proposal(BEN)
    march = write_plan(world, ADA, text, ADA, BEN)
    offer = write_rota_op(world, ADA, "swap", march, list=march, shift=1)
    teller = world.draft(world.teller.seed, "rota.say", {"task": "Cooking", "can": "yes"})
    world.insert(teller)
    ada = membership(world, ADA)
    for operation, rule in (
        (teller.operation.id, "voice"),
        (write_rota_op(world, ADA, "say", task="Cooking"), "rota-empty"),
        (write_rota_op(world, ADA, "part"), "rota-empty"),
        (write_rota_op(world, ADA, "part", away=[["2027-02-01", "2027-02-29"]]), "rota-day"),
        (write_rota_op(world, ADA, "task", task="Cooking", days=[0], since="2027-02-29"), "rota-day"),
        (write_plan(world, ADA, text, ADA, first="2027-02-29"), "rota-day"),
        (write_plan(world, ADA, text, ADA, BEN, first="9999-12-31"), "rota-day"),
        (write_plan(world, ADA, other, ADA), "rota-on"),
        (write_plan(world, ADA, march, ADA), "rota-on"),
        (
            world.say(ADA, "rota.list", {**world.said[-1].operation.body, "on": text}, deps=(world.council.id,)),
            "rota-on",
        ),
        (write_plan(world, ADA, text, ADA, people=[[ada, 1], [ada, 2]]), "rota-twice"),
        (write_plan(world, ADA, text, ADA, tasks=[["Bins", "plain"], ["Bins", "heavy"]]), "rota-twice"),
        (write_plan(world, ADA, text, ADA, shifts=[[1, 0, 0]]), "rota-shift"),
        (write_plan(world, ADA, text, ADA, shifts=[[0, 0, 1]]), "rota-shift"),
        (write_rota_op(world, ADA, "swap", march, list=march, shift=2), "rota-swap"),
        (write_rota_op(world, ADA, "swap", offer, list=offer, shift=0), "rota-swap"),
        (world.say(ADA, "rota.swap", {"list": march, "shift": 0}, deps=(text,)), "rota-swap"),
        (write_rota_op(world, ADA, "take", march, swap=march), "rota-take"),
        (world.say(ADA, "rota.take", {"swap": offer}, deps=(text,)), "rota-take"),
    ):
        assert get_broken_rule(world, operation) == rule
    assert write_plan(world, ADA, text, ADA, first="9999-12-31") not in world.council.without_effect


def test_dropped_entries_return_when_an_operation_refers_to_them(world: World) -> None:
    before = tuple(world.council.heads())
    leave(world, DOV)
    basis = tuple(world.council.heads())
    operation = world.say(DOV, "rota.task", {"task": "Snow", "days": [0]}, deps=before)
    assert "Snow" in world.council.rota.tasks()
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert world.council.rota.tasks() == {}
    world.say(CYD, "comment.write", {"on": operation, "text": 0}, (operation,), texts=("Yes, snow.",))
    assert "Snow" in world.council.rota.tasks()


def test_a_program_without_this_kind_has_the_same_state(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    write_rota_op(world, ADA, "task", task="Cooking", days=[0])
    write_rota_op(world, ADA, "say", task="Cooking", can="yes")
    write_rota_op(world, ADA, "part", quarters=2)
    write_rota_op(world, ADA, "week", never=[1])
    text = world.proposal(ADA)
    march = write_plan(world, ADA, text, ADA, BEN)
    offer = write_rota_op(world, ADA, "swap", march, list=march, shift=0)
    write_rota_op(world, BEN, "take", offer, swap=offer)
    adopt(world, text, ADA, BEN, CYD)
    assert {type(one.body) for one in world.council.rota.operations.values()} == set(ROTA_KINDS.values())
    for kind in ROTA_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert older.digest() == world.council.digest()
    assert (list(older.items), older.rota.operations) == (list(world.council.items), {})


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        # Ada and Ben cook together. "Ada 0" offers place 0, and "Ben take" takes the latest offer.
        ("Ada 0, Ben take", [None, BEN]),
        ("Ada 0, Ben take, Cyd 0, Cyd take", [CYD, BEN]),
        ("Ada 0, Ben take, Cyd 1, Cyd take", [None, BEN]),
        ("Ada 0, Cyd take, Ben 1, Ada take", [CYD, ADA]),
        # Release 0.7.0 let Ben take both places. Those whom it showed in the end keep them.
        ("Ada 0, Ben take, Ben 1", [BEN, None]),
        ("Ada 0, Ben take, Ben 1, Cyd take", [BEN, CYD]),
        ("Ada 0, Ben take, Cyd take", [None, BEN]),
        ("Ada 0, Ben take, Cyd take, Ben 0, Dov take", [DOV, BEN]),
    ],
)
def test_no_one_fills_two_places_of_one_shift(world: World, steps: str, expected: list[Person | None]) -> None:
    text = world.proposal(ADA)
    people = [[membership(world, who), 4] for who in (ADA, BEN)]
    march = write_plan(world, ADA, text, ADA, people=people, shifts=[[0, 0, 0], [0, 0, 1]])
    adopt(world, text, ADA, BEN, CYD)
    offer = b""
    for name, step in map(str.split, steps.split(", ")):
        if step == "take":
            write_rota_op(world, Person(name), "take", offer, swap=offer)
        else:
            offer = write_rota_op(world, Person(name), "swap", march, list=march, shift=int(step))
    assert [shift.who for shift in list_shifts(world.council)] == [who and membership(world, who) for who in expected]
