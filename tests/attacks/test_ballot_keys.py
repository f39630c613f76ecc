"""The opener of a secret ballot gains nothing by her choice of the tellers' keys."""

import pytest

from folkmoot_protocol.council.charter import SECRET_RULES
from tests.support.councils.real_charters import DAY, PLAIN
from tests.support.councils.secret_ballots import SecretCouncil


@pytest.fixture
def found(request):
    """A function that founds a council of three with this profile of tellers."""
    return lambda profile: SecretCouncil(
        "Ben", "Cyd", profile=profile, rules=[request.node.callspec.params["rules"], SECRET_RULES]
    )


def choose_keys(house):
    return house.council.ballot_box.keys.to_name([one.key for one in house.council.head.tellers])


@pytest.mark.parametrize("is_closed", [False, True])
def test_naming_a_key_in_a_distant_ballot_does_not_keep_it_alive(found, is_closed):
    house = found("1")
    ballot = house.open(PLAIN)
    (key,) = ballot.votes.keys.values()
    for who in house.people:
        house.vote(ballot, who, "yes")
    if is_closed:
        house.run(900, until="teller.close")
    house.open(PLAIN, ballot.body.secret, deadline=house.world.clock + 36_500 * DAY)
    assert key in house.keys[0].kept
    house.run(900)
    assert house.result(ballot)["voted"] == 3
    assert key not in house.keys[0].kept


def test_no_votes_are_sealed_with_the_key_of_a_distant_ballot(found):
    house = found("1")
    distant = house.open(PLAIN, deadline=house.world.clock + 36_500 * DAY)
    assert not house.open(PLAIN, distant.body.secret).accepted()
    assert house.open(PLAIN).accepted()


def test_an_opener_cannot_leave_out_a_teller(found):
    house = found("4")
    assert not house.open(PLAIN, choose_keys(house)[:3]).accepts
    earlier = house.open(PLAIN)
    assert earlier.accepted()
    house.run(900)
    assert not house.open(PLAIN, [*choose_keys(house)[:3], earlier.body.secret[3]]).accepts


@pytest.mark.parametrize("publishes_late", [False, True])
def test_a_teller_without_a_key_stops_no_secret_ballot(found, publishes_late):
    house = found("4")
    world, fourth = house.world, house.tellers.pop()
    for _ in range(2):  # These use up the keys that it has published.
        house.open(PLAIN)
    house.run(2_000)
    all_keys = choose_keys(house)
    ballots = []
    for keys in (all_keys, [id for id in all_keys if house.council.ballot_box.keys.all[id][0] != fourth.key]):
        body = {"title": 0, "epoch": house.council.head.digest, "question": PLAIN, "deadline": world.clock + DAY}
        ballots.append(world.say(house.people[0], "ballot.open", {**body, "secret": keys}, tuple(keys), texts=("?",)))
    if publishes_late:
        action = fourth.poll(world.clock)
        assert action.kind == "teller.key"
        world.insert(world.draft(fourth.seed, action.kind, action.body))
    house.run(0)
    assert all(house.council.ballot_box.ballots[id].accepted() for id in ballots)
