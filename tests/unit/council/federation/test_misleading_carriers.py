"""Tests: a federation's member withholds a commune's roll, or reports an answer that the commune has replaced."""

import pytest

from folkmoot_protocol.council.federation.epochs_to_carry import lacks_roll, list_unreported_standpoints
from folkmoot_protocol.council.federation.trace_legs import build_next_leg
from folkmoot_protocol.light_client.trace import verify_leg
from tests.attacks.councils import copy_council, membership
from tests.support.councils.small_councils import default_rules
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.false_reports import claim_counted_epoch
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)
from tests.support.federations.towers import set_clocks
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.unit.council.federation.test_epochs_to_carry import bring

YES = [[1, 1, "yes"]]
NO = [[1, 1, "no"]]
DIVIDED = [[1, 3, "yes"], [2, 3, "no"]]


def remove_one_of_four():
    parent = found_parent()
    mill, people = found_test_commune("mill", "Ann", "Bo", "Cy", "Di")
    seat = seat_council(parent, mill, people)
    decide(mill, people[:3], {"kind": "remove", "membership": membership(mill, people[3])})
    return parent, mill, people[:3], seat


def carry_without_roll(parent, mill, seat):
    epochs = epochs_from(mill, parent.council.head.seats[seat].number + 1)
    deliver_epochs(parent, parent.founder.device_seed(), seat, [(*epoch[:2], None) for epoch in epochs])


@pytest.mark.parametrize("version", ["folkmoot/1", "folkmoot/7"])
def test_an_epoch_that_was_carried_without_its_roll_is_carried_once_more(version):
    with default_rules(version):
        parent, mill, people, seat = remove_one_of_four()
    decide(mill, people, {"kind": "office", "office": "Cook", "members": []})
    carry_without_roll(parent, mill, seat)
    assert len(bring(parent, mill, seat)) == 1
    parent.epoch()
    assert parent.council.head.seats[seat].people == 3


def test_a_roll_that_comes_too_late_waits_for_the_next_epoch():
    parent, mill, people, seat = remove_one_of_four()
    carry_without_roll(parent, mill, seat)
    decide(parent, VALLEY, {"kind": "office", "office": "Cook", "members": []})
    assert bring(parent, mill, seat) == []
    decide(mill, people, {"kind": "office", "office": "Cook", "members": []})
    assert len(bring(parent, mill, seat)) == 1
    assert parent.council.coming().seats[seat].people == 3


def test_a_node_that_is_behind_misses_no_roll():
    parent, mill, people, seat = remove_one_of_four()
    behind = copy_council(mill)
    decide(mill, people, {"kind": "office", "office": "Cook", "members": []})
    carry_without_roll(parent, mill, seat)
    assert lacks_roll(parent.council, mill.council, seat)
    assert not lacks_roll(parent.council, behind, seat)


def test_an_epoch_is_not_repeated_for_a_roll_that_does_not_fit(monkeypatch):
    parent, mill, _, seat = remove_one_of_four()
    carry_without_roll(parent, mill, seat)
    monkeypatch.setattr("folkmoot_protocol.council.federation.epochs_to_carry._MAX_PART_SIZE", 100)
    assert lacks_roll(parent.council, mill.council, seat)
    assert bring(parent, mill, seat) == []


@pytest.mark.parametrize(
    ("reported", "stale", "present", "outcome"),
    [
        (None, YES, NO, "returned"),
        (None, YES, DIVIDED, "returned"),
        (NO, YES, NO, "returned"),
        (YES, NO, YES, "in-force"),
    ],
)
def test_a_replaced_answer_cannot_be_reported_at_the_last_moment(reported, stale, present, outcome):
    mill = found_commune("mill")
    top = found_federation(mill)
    set_clocks([mill, top])
    ballot = top.ask(top.adopt()[1])
    world = top.world

    def instruct(split):
        mill.decide({"kind": "instruct", "parent": top.id, "ballot": ballot, "split": split})
        top.bring(0)
        return world.council.branch.links[-1].operation

    if reported is not None:
        instruct(reported)
        top.tells(0, ballot)
    with_stale = instruct(stale)
    instruct(present)  # It arrives before any node has reported the answer before it.
    assert list(list_unreported_standpoints(world.council, world.clock)) == [(ballot, top.seats[0])]
    top.tells(0, ballot)
    assert list(list_unreported_standpoints(world.council, world.clock)) == []

    world.clock = world.council.ballot_box.ballots[ballot].body.deadline - 1100
    body = {"ballot": ballot, "seat": top.seats[0]}
    world.say(top.people[1], "seat.tell", body, deps=tuple(sorted((ballot, with_stale))))
    top.count(ballot)
    assert top.came_of(ballot)["kind"] == outcome


def test_no_leg_is_built_for_a_stranger_who_claims_to_have_counted_an_epoch():
    mill, _ = found_test_commune("mill")
    _, leg = claim_counted_epoch(CouncilChain(ChainLevel("sham")), mill.council.id)
    load = {envelope.operation.id: envelope for envelope in mill.said}.__getitem__
    assert build_next_leg(mill.council, load, verify_leg(None, leg)).rule == "trace-seat"
