"""Tests of what happens to a teller (a computer that counts votes) when its owner leaves or is removed."""

from typing import Any

from protocol.council.epoch.teller_owners import find_former_owner, is_only_counting, list_owned_tellers
from protocol.council.operations.kinds import node_message
from protocol.keys import NODE_DOMAIN, sign
from tests.attacks.councils import leave
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter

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
    return None if owner is None else owner.by, is_only_counting(head, links, node)


def test_a_teller_keeps_counting_when_its_owner_is_removed() -> None:
    world = found_street(BENS)
    ben = world.council.head.persons()[BEN.key]
    assert [teller.key for teller in list_owned_tellers(world.council.head, ben)] == [BENS.key]
    assert describe_ownership(world, BENS.node) == (None, False)
    remove(world, BEN)
    assert list_owned_tellers(world.council.head, ben) == []
    assert describe_ownership(world, BENS.node) == ("remove", True)
    assert describe_ownership(world, HALL.node) == (None, False)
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


def test_a_departing_owner_can_leave_the_teller_to_the_others() -> None:
    world = found_street(BENS)
    leave(world, BEN)
    assert world.epoch() is not None
    assert describe_ownership(world, BENS.node) == ("leave", False)


def test_a_public_council_can_be_read_by_former_members() -> None:
    world = found_street(BENS, visibility="public")
    remove(world, BEN)
    assert describe_ownership(world, BENS.node) == ("remove", False)
