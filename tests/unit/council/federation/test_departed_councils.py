"""Tests of version 4 of the rules in a federation: a council that has left endorses nothing and blocks nothing."""

import pytest

from tests.support.councils.changing_rolls import NIGHTS, assert_converges
from tests.support.federations.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.support.federations.federations import VALLEY, decide, submit_application
from tests.vectors.council_histories import decide as agree


def found_valley(**more: object) -> TieredWorld:
    return found_federation(
        found_commune("mill"), found_commune("barn"), found_commune("weir"), rules=["folkmoot/4"], **more
    )


def leave_federation(top: TieredWorld, index: int) -> None:
    """Let a commune decide to leave the federation, and deliver this decision.

    top: the federation.
    index: the commune's position in `top.below`.
    """
    top.below[index].decide({"kind": "part", "parent": top.id})
    top.bring(index)
    assert top.seats[index] not in top.world.council.head.members


def test_the_yes_of_a_commune_that_left_does_not_endorse() -> None:
    top = found_valley()
    _, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    leave_federation(top, 0)
    top.answer(1, ballot, "yes")
    record = top.count(ballot)
    assert (record["people"], record["voted"]) == (2, 1)
    assert top.came_of(ballot)["kind"] == "returned", "one of the two who stay is no more than half"
    assert_converges(top.world)


def test_communes_that_left_without_a_vote_block_nothing() -> None:
    top = found_valley()
    _, version = top.adopt()
    ballot = top.ask(version)
    leave_federation(top, 0)
    leave_federation(top, 2)
    top.answer(1, ballot, "yes")
    record = top.count(ballot)
    assert (record["people"], record["voted"]) == (1, 1)
    assert top.came_of(ballot)["kind"] == "in-force"
    assert_converges(top.world)


def test_a_text_is_returned_if_all_councils_that_were_asked_have_left() -> None:
    top = found_valley()
    _, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    for index in range(3):
        leave_federation(top, index)
    record = top.count(ballot)
    assert (record["people"], record["voted"]) == (0, 0)
    assert top.came_of(ballot)["kind"] == "returned"
    assert_converges(top.world)


@pytest.mark.slow
@NIGHTS
def test_a_commune_seated_before_the_ballot_is_asked(awake: bool) -> None:
    top = found_federation(found_commune("mill"), found_commune("barn"), rules=["folkmoot/4"])
    _, version = top.adopt()
    late = found_commune("weir")
    decide(late.world, late.people, {"kind": "join", "parent": top.id})
    seat = submit_application(top.world, top.world.founder, late.world)
    agree(top.world, VALLEY, {"kind": "seat", "application": seat}, (seat,))
    if awake:
        assert top.world.epoch()
    ballot = top.ask(version)
    while top.world.epoch():
        pass
    assert seat in top.world.council.ballot_box.ballots[ballot].roll
    assert top.count(ballot)["people"] == 3
    assert_converges(top.world)


def test_a_suspended_commune_is_not_asked() -> None:
    top = found_valley()
    _, version = top.adopt()
    top.decide({"kind": "suspend", "seat": top.seats[0], "suspended": True})
    ballot = top.ask(version)
    assert top.seats[0] not in top.world.council.ballot_box.ballots[ballot].roll
    assert top.count(ballot)["people"] == 2


@pytest.mark.slow
@pytest.mark.parametrize("answers", [True, False], ids=["with its yes", "without a description"])
def test_a_commune_that_returned_is_asked_as_before(answers: bool) -> None:
    top = found_valley()
    _, version = top.adopt()
    ballot = top.ask(version)
    if answers:
        top.answer(0, ballot, "yes")
    top.answer(1, ballot, "yes")
    leave_federation(top, 0)
    mill = top.below[0]
    decide(mill.world, mill.people, {"kind": "join", "parent": top.id})
    again = submit_application(top.world, top.world.founder, mill.world)
    top.decide({"kind": "seat", "application": again}, again)
    assert again in top.world.council.ballot_box.ballots[ballot].roll
    record = top.count(ballot)
    assert (record["people"], record["voted"]) == (3, 1 + answers)
    assert_converges(top.world)
