"""Tests of what happens to a teller (a computer that counts votes) when its owner leaves or is removed."""

from typing import Any

import pytest

from folkmoot_protocol.council.epoch.teller_owners import find_former_owner, list_owned_tellers, list_text_readers
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from tests.attacks.councils import leave
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)

ADA, BEN, CLEO = (Person(name) for name in ("Ada", "Ben", "Cleo"))
BENS, HALL = Teller("Ben"), Teller("hall")


def found_street(*tellers: Teller, **charter: Any) -> World:
    """Found a council of Ada, Ben and Cleo, each with a node. tellers: its tellers. charter: terms of its charter."""
    world = World(founder=ADA, tellers=tellers, charter=small_charter(**charter))
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    return world


def remove(world: World, who: Person) -> None:
    world.assent(CLEO, world.move(ADA, {"kind": "remove", "membership": world.council.head.persons()[who.key]}))
    assert world.epoch() is not None


def describe_ownership(world: World, node: bytes) -> tuple[str | None, bool]:
    """Return how the last owner of a node lost it, or None if no one did, and whether the node is now only a teller."""
    head, links = world.council.head, world.council.branch.links
    owner = find_former_owner(links, node)
    return None if owner is None else owner.by, node not in list_text_readers(head, links)


def test_a_teller_keeps_counting_when_its_owner_is_removed() -> None:
    world = found_street(BENS)
    ben = world.council.head.persons()[BEN.key]
    assert [teller.key for teller in list_owned_tellers(world.council.head, ben)] == [BENS.key]
    assert describe_ownership(world, BENS.node) == (None, False)
    remove(world, BEN)
    assert list_owned_tellers(world.council.head, ben) == []
    assert describe_ownership(world, BENS.node) == ("remove", True)
    assert describe_ownership(world, HALL.node) == (None, True)
    owner = find_former_owner(world.council.branch.links, BENS.node)
    assert owner is not None
    assert owner.whose == ben


def test_a_teller_that_another_member_lists_too_belongs_to_her() -> None:
    world = found_street(BENS)
    cleo = world.council.head.persons()[CLEO.key]
    possession = sign(seed("node", "Ben"), NODE_DOMAIN, node_message(cleo, BENS.node))
    world.say(CLEO, "node.enrol", {"node": BENS.node, "possession": possession, "addresses": []})
    assert world.epoch() is not None
    assert list_owned_tellers(world.council.head, world.council.head.persons()[BEN.key]) == []
    remove(world, BEN)
    assert describe_ownership(world, BENS.node) == (None, False)
    world.say(CLEO, "node.revoke", {"node": BENS.node})
    assert world.epoch() is not None
    assert describe_ownership(world, BENS.node) == ("revoke-node", True)


def appoint(world: World, people: Any, teller: Teller) -> None:
    change = {
        "profile": "1",
        "tellers": [teller.keys(world.council.id)],
        "replaces": world.council.head.tellers_digest(),
    }
    decide(world, people, {"kind": "tellers", **change})
    world.tellers = (teller,)


def test_the_teller_of_someone_who_has_left_only_counts() -> None:
    world = found_street(BENS)
    leave(world, BEN)
    assert world.epoch() is not None
    assert describe_ownership(world, BENS.node) == ("leave", True)


def test_a_teller_that_never_had_an_owner_reads_until_it_is_replaced() -> None:
    world = found_street(HALL)
    assert describe_ownership(world, HALL.node) == (None, False)
    appoint(world, (ADA, BEN, CLEO), BENS)
    assert describe_ownership(world, HALL.node) == (None, True)


@pytest.mark.parametrize("visibility", ["members", "seats"])
@pytest.mark.parametrize("is_appointed_first", [False, True])
@pytest.mark.parametrize("has_left", [False, True])
def test_a_teller_that_its_commune_no_longer_has_only_counts(
    visibility: str, is_appointed_first: bool, has_left: bool
) -> None:
    valley = found_parent(
        visibility=visibility, thresholds={"admission": ["at_least", 1, 2], "tellers": ["more_than", 1, 2]}
    )
    dale, people = found_test_commune("Dale")
    dales = dale.teller
    if is_appointed_first:
        appoint(valley, VALLEY, dales)
    seat = seat_council(valley, dale, people)
    if not is_appointed_first:
        appoint(valley, VALLEY, dales)
    assert describe_ownership(valley, dales.node) == (None, False)
    if has_left:
        decide(dale, people, {"kind": "part", "parent": valley.council.id})
    else:
        appoint(dale, people, HALL)
    deliver_epochs(valley, VALLEY[0].device_seed(), seat, epochs_from(dale, dale.council.head.number))
    assert valley.epoch() is not None
    assert [teller.node for teller in valley.council.head.tellers] == [dales.node]
    assert dales.node not in list_text_readers(valley.council.head, valley.council.branch.links)


@pytest.mark.parametrize(("owner", "is_only_counting"), [(VALLEY[0], False), (VALLEY[1], True)])
def test_only_the_founder_leaves_a_reading_teller_to_a_federation(owner: Person, is_only_counting: bool) -> None:
    valley = found_parent()
    teller = Teller(owner.name)
    appoint(valley, VALLEY, teller)
    seat_council(valley, *found_test_commune("Dale"))
    leave(valley, owner)
    assert valley.epoch() is not None
    assert describe_ownership(valley, teller.node) == ("leave", is_only_counting)
