"""Tests of which nodes a teller must hear from before it signs again after an older database was restored."""

from itertools import combinations

import pytest

from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.teller_tasks.publishing_after_restore import is_recovered
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, Teller, World, small_charter


def test_only_teller_must_hear_from_half_of_the_other_nodes() -> None:
    world, people = found_with_members("Ben", "Cyd", "Dov")
    head, (ada, ben, cyd, dov) = world.council.head, people
    hall = world.teller.node
    assert not is_recovered(head, hall, [ada.node])
    assert not is_recovered(head, hall, [ada.node, hall, bytes(32)])
    assert is_recovered(head, hall, [ada.node, ben.node])
    assert is_recovered(head, hall, [cyd.node, dov.node])


def test_without_other_nodes_a_teller_is_recovered() -> None:
    world = World(founder=Person("hall"))
    assert is_recovered(world.council.head, world.teller.node, [])


@pytest.mark.parametrize(("profile", "enough"), [("3-absence", 2), ("3-liar", 2), ("4", 3), ("7", 5), ("10", 7)])
def test_one_of_several_tellers_must_hear_from_enough_others_to_include_an_honest_one(
    profile: str, enough: int
) -> None:
    n = TELLER_PROFILES[profile].n
    tellers = tuple(Teller(f"t{index}") for index in range(n))
    head = World(charter=small_charter(tellers=profile), tellers=tellers).council.head
    others = [teller.node for teller in tellers[1:]]
    members = head.entitled() - {teller.node for teller in tellers}
    own = tellers[0].node
    for heard in combinations(others, enough):
        assert is_recovered(head, own, [*heard, *members])
    for heard in combinations(others, enough - 1):
        assert not is_recovered(head, own, [*heard, *members])
    # The teller has heard from more than f other tellers of any quorum that included it, or from all other tellers.
    q, f = TELLER_PROFILES[profile].q, TELLER_PROFILES[profile].f
    assert enough + (q - 1) - (n - 1) > f or enough == n - 1
