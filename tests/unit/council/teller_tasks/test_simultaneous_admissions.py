"""Ballots that end together are applied together, so that one newcomer does not raise the majority for the next."""

import pytest

from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person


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
