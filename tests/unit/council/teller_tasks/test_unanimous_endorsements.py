"""Tellers end an endorsement ten minutes after every council has said yes."""

import pytest

from protocol.council.teller_tasks.next_action import TellerTasks
from protocol.ids import format_operation_id
from tests.delegate_federations import DelegateFederation
from tests.vectors.council_histories import PunctualWitness, run_tellers

CHECK = {"council": format_operation_id(b"r" * 32), "stay": 60, "questions": 2}


def ask_for_a_week(**charter):
    """Return a federation whose tellers receive each operation when it is signed, and its endorsement ballot."""
    valley, witness = DelegateFederation("mill", "barn", **charter), PunctualWitness()
    world = valley.world
    witness.received = lambda id: next(one.operation.time for one in reversed(world.said) if one.operation.id == id)
    valley.tellers = [TellerTasks(world.council, teller.seed, witness) for teller in world.tellers]
    ballot = valley.ask(valley.adopt()[1], deadline=world.clock + 7 * 86_400_000)
    run_tellers(world, valley.tellers, 1)
    valley.answer(0, ballot, "yes")
    return valley, ballot


def is_counted_within(valley, ballot, minutes):
    run_tellers(valley.world, valley.tellers, 60 * minutes)
    return bool(valley.world.council.box.ballots[ballot].certified)


@pytest.mark.parametrize("halls", [1, 4])
def test_it_ends_ten_minutes_after_the_last_yes(halls):
    valley, ballot = ask_for_a_week(halls=halls)
    assert not is_counted_within(valley, ballot, 60)
    valley.answer(1, ballot, "yes")
    assert not is_counted_within(valley, ballot, 9)
    valley.answer(1, ballot, "yes")  # A repeated yes does not start the time again.
    assert is_counted_within(valley, ballot, 2)
    assert valley.came_of(ballot)["kind"] == "in-force"


def test_a_council_that_changes_its_mind_keeps_it_open_even_before_that_is_reported():
    valley, ballot = ask_for_a_week()
    valley.answer(1, ballot, "yes")
    valley.instruct(1, ballot, split=[[1, 1, "no"]])
    valley.bring(1)
    assert not is_counted_within(valley, ballot, 60)
    valley.tells(1, ballot)
    assert not is_counted_within(valley, ballot, 60)


@pytest.mark.parametrize("charter", [{"check": CHECK}, {"rules": "folkmoot/6"}])
def test_it_runs_to_its_deadline_with_a_reviewer_or_under_older_rules(charter):
    valley, ballot = ask_for_a_week(**charter)
    valley.answer(1, ballot, "yes")
    assert not is_counted_within(valley, ballot, 60)


def test_a_reviewer_that_is_named_meanwhile_gets_its_time():
    valley, ballot = ask_for_a_week()
    assert valley.enact(valley.build_charter_change(check=CHECK))["kind"] == "charter"
    valley.answer(1, ballot, "yes")
    assert not is_counted_within(valley, ballot, 60)
