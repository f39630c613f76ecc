"""Ballots that end together are applied together, so that one newcomer does not raise the majority for the next."""

import pytest

from tests.attacks.councils import leave
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person
from tests.vectors.council_histories import decide


def vote_on_two_applicants(street, gap):
    """Let three of five vote for each, in ballots whose ends are `gap` ms apart.
    Return the requests and the first end.
    """
    world, ada = street.world, street.people[0]
    requests, end = [world.request(world.invite(ada), Person(name)) for name in ("Ida", "Jo")], world.clock + DAY + HOUR
    for request, deadline in zip(requests, (end, end + gap), strict=True):
        effect = {"kind": "admit", "request": request}
        street.vote(
            street.open(ada, PLAIN, request, lasts=deadline - world.clock, effect=effect), street.people[:3], "yes"
        )
    return requests, end


@pytest.mark.parametrize(("tellers", "gap", "admitted"), [(1, 20_000, 2), (4, 20_000, 2), (1, HOUR, 1)])
def test_a_bare_majority_admits_both_applicants_if_their_ballots_end_together(tellers, gap, admitted):
    street = Street(build_setup_charter(), 5)
    if tellers == 4:
        street.choose_four_tellers()
    requests, _ = vote_on_two_applicants(street, gap)
    street.wait(2 * DAY)
    assert [one for one in requests if one in street.council.head.members] == requests[:admitted]


def test_an_admission_waits_no_longer_than_a_minute():
    street = Street(build_setup_charter(), 5)
    _, end = vote_on_two_applicants(street, 20_000)
    street.wait(end + 10_000 - street.world.clock)
    epochs, now = street.tellers[0]._epochs, street.world.clock
    assert epochs.deed(now) is None
    assert epochs.deed(now + 60_000) is not None


@pytest.mark.parametrize("case", ["counted", "never counted", "departure"])
def test_with_four_tellers_an_admission_waits_for_the_result_of_a_closed_vote(case):
    street = Street(build_setup_charter(), 9)
    street.choose_four_tellers()
    world = street.world
    ada = street.people[0]
    ballot = street.open(ada, PLAIN, effect={"kind": "office", "office": "cook", "members": [street.id(ada)]})
    street.vote(ballot, street.people[:5], "yes")
    request = world.request(world.invite(ada), Person("Ida"))
    end = street.council.ballot_box.ballots[ballot].body.deadline
    street.wait(end - world.clock - 1_000)
    world.clock = end
    decide(world, street.people, {"kind": "admit", "request": request}, (request,))

    def is_proposed(now):
        return any(teller._epochs.deed(now) is not None for teller in street.tellers)

    assert not is_proposed(world.clock)
    if case == "counted":
        street.wait(HOUR)
        assert street.holders("cook") == [street.id(ada)]
        assert request in street.council.head.members
    elif case == "never counted":
        assert not is_proposed(end + DAY - 1)
        assert is_proposed(end + DAY)
    else:
        leave(world, street.people[-1])
        assert is_proposed(world.clock)
