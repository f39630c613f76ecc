"""More than half of today's members can withdraw a ballot, whomever it asks. Fewer cannot."""

import pytest

from folkmoot_protocol.council.operations import kinds
from tests.attacks.councils import copy_council, leave
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street
from tests.support.councils.small_councils import small_charter

LOT = {"rule": "sortition/1", "options": ["Oak", "Elm"]}


def found(size):
    return Street(small_charter(), size)


@pytest.mark.slow
@pytest.mark.parametrize("requests", [2, 3])
def test_a_founders_ballot_does_not_outlast_a_majority_of_later_members(rules, requests):
    street = found(1)
    ada = street.people[0]
    effect = {"kind": "office", "office": "Treasurer", "members": [street.id(ada)]}
    ballot = street.open(ada, PLAIN, lasts=3 * DAY, effect=effect)
    street.vote(ballot, [ada], "yes")
    street.grow(4)
    street.ask_to_withdraw(ballot, 2 * street.people[1 : 1 + requests])
    street.wait(4 * DAY)
    assert street.holders("Treasurer") == ([] if requests == 3 or rules.one_door else [street.id(ada)])
    assert street.council.ballot_box.ballots[ballot].called_off() == ("council" if requests == 3 else None)


@pytest.mark.parametrize("tellers", [1, 4])
def test_a_withdrawn_lot_is_never_drawn(tellers, monkeypatch):
    street = found(3)
    if tellers == 4:
        street.choose_four_tellers()
    lot = street.open(street.people[2], LOT)
    street.ask_to_withdraw(lot, street.people[:2])
    street.wait(HOUR)
    street.grow(5)  # The two are no longer a majority.
    street.start_tellers()
    street.wait(3 * DAY)
    state = street.council.ballot_box.ballots[lot]
    assert (state.current.closes, state.withdrawn()) == ({}, True)
    monkeypatch.delitem(kinds.OPERATION_KINDS, "ballot.withdraw")
    assert copy_council(street.world).digest() == street.council.digest()


def test_the_opener_of_a_lot_and_one_teller_of_four_cannot_withdraw_it():
    street = found(1)
    street.choose_four_tellers()
    lot, world = street.open(street.people[0], LOT), street.world
    street.grow(2)
    street.ask_to_withdraw(lot, street.people[:1])
    world.insert(world.draft(world.tellers[0].seed, "teller.decline", {"ballot": lot, "rule": "withdrawn"}, (lot,)))
    street.wait(2 * DAY)
    assert street.record(lot)["outcome"] == "decided"


def test_a_lot_cannot_be_withdrawn_after_its_end():
    street = found(2)
    lot = street.open(street.people[0], LOT)
    street.world.clock = end = street.council.ballot_box.ballots[lot].body.deadline
    street.witness.received = lambda operation: end
    street.ask_to_withdraw(lot, street.people)
    street.wait(HOUR)
    assert street.record(lot)["outcome"] == "decided"


def test_requests_of_former_members_do_not_count():
    street = found(4)
    lot = street.open(street.people[0], LOT)
    street.ask_to_withdraw(lot, street.people[2:])
    leave(street.world, street.people[3])
    street.wait(2 * DAY)
    assert (len(street.council.head.members), street.record(lot)["outcome"]) == (3, "decided")
