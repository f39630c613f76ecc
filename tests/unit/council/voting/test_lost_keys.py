"""Tellers report lost keys, and give up a secret ballot exactly if too few are left."""

import pytest

from folkmoot_protocol.council.voting.lost_keys import (
    LOST_KEY_RULE,
    lacks_keys,
    list_awaited_key_holders,
    list_keyless_tellers,
)
from tests.support.councils.real_charters import EarlyWitness
from tests.support.councils.secret_ballots import DAY, SecretCouncil

PLAIN = {"rule": "majority-simple/1"}
pytestmark = pytest.mark.slow


def hold_vote(profile):
    lane = SecretCouncil("Ben", "Cyd", profile=profile)
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    return lane, ballot


def decline(lane, ballot, number, rule=LOST_KEY_RULE):
    body = {"ballot": ballot.id, "rule": rule}
    lane.world.insert(lane.world.draft(lane.tellers[number].seed, "teller.decline", body, (ballot.id,)))


def get_numbers(lane, keys):
    return [[teller.key for teller in lane.world.tellers].index(key) for key in keys]


def test_a_restored_sole_teller_reports_once():
    lane, ballot = hold_vote("1")
    assert not lacks_keys(ballot)
    lane.restore(0)
    lane.run(DAY)
    assert lacks_keys(ballot)
    assert len(ballot.map_declines(LOST_KEY_RULE)) == 1
    assert not ballot.certified
    assert not list_awaited_key_holders(ballot)


@pytest.mark.parametrize(("restored", "is_confirmed"), [((0,), True), ((0, 1), False)])
def test_votes_are_confirmed_only_while_they_can_be_opened(restored, is_confirmed, monkeypatch):
    # Tellers confirm only votes whose arrival has a time.
    monkeypatch.setattr("tests.support.councils.secret_ballots.PunctualWitness", EarlyWitness)
    lane = SecretCouncil("Ben", "Cyd")
    ballot = lane.open(PLAIN)
    lane.restore(*restored)
    lane.run(0)
    cast = lane.vote(ballot, lane.people[0], "yes")
    lane.run(60)
    assert len(ballot.seen.get(cast, ())) == (3 if is_confirmed else 0)


def test_one_liar_among_four_cannot_end_a_ballot():
    lane, ballot = hold_vote("4")
    decline(lane, ballot, 0)
    decline(lane, ballot, 0)
    decline(lane, ballot, 1, "key")  # An honest teller may object to the choice of keys, and then follow the others.
    assert not lacks_keys(ballot)
    lane.run(900, 1, 2, 3)
    assert lane.result(ballot)["outcome"] == "decided"


def test_a_ballot_that_was_given_up_stays_sealed_although_its_keys_exist():
    lane, ballot = hold_vote("4")
    sharing = lane.open(PLAIN, list(ballot.body.secret), deadline=lane.world.clock + 1000 * DAY)
    decline(lane, ballot, 0)
    decline(lane, ballot, 1)
    lane.run(3600)
    assert sharing.accepted()
    assert all(keys.kept.keys() & set(ballot.votes.keys.values()) for keys in lane.keys)
    assert ballot.current.agreement.decided
    assert not ballot.votes.turns


@pytest.mark.parametrize("has_closed", [False, True])
def test_an_awaited_teller_is_named_and_opens_the_votes_as_soon_as_it_is_back(has_closed):
    lane, ballot = hold_vote("4")
    first, restored, third, absent = get_numbers(lane, ballot.votes.tellers)
    lane.restore(restored)
    if has_closed:
        lane.run(900, until="teller.precommit")
    lane.run(7 * DAY, first, restored, third)
    assert get_numbers(lane, list_awaited_key_holders(ballot)) == [absent]
    lane.run(600)
    assert lane.result(ballot)["outcome"] == "decided"


@pytest.mark.parametrize(("turns", "restored", "is_lost"), [(2, 2, False), (1, 2, True), (3, 4, False)])
def test_keys_that_were_used_before_their_loss_are_not_missed(turns, restored, is_lost):
    lane, ballot = hold_vote("4")
    for _ in range(turns):
        lane.run(900, until="teller.unseal")
    lane.restore(*get_numbers(lane, ballot.votes.tellers[:restored]))
    lane.run(900)
    assert lacks_keys(ballot) == is_lost == (not ballot.certified)
    assert (ballot.votes.tellers[0] in list_keyless_tellers(ballot)) == is_lost
