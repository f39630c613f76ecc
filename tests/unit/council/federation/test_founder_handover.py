"""Tests: the founders of a federation leave it to its member councils."""

from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.support.councils.small_councils import Person, World, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)


def leave(world: World, who: Person) -> None:
    """Let a member end her own membership."""
    membership = world.council.head.persons()[who.key]
    world.say(who, "member.leave", {"grant": sign(who.seed, LEAVE_DOMAIN, leave_message(world.council.id, membership))})
    world.epoch()


def test_a_federation_decides_after_its_founders_have_left() -> None:
    valley = found_parent(least=2)
    communes = [found_test_commune(name) for name in ("mill", "barn", "forge")]
    seats = [seat_council(valley, child, people) for child, people in communes]
    child, people = communes[0]
    decide(child, people, build_mandate(child, valley, people[1]))
    deliver_epochs(
        valley, seed("node", "mill 0"), seats[0], epochs_from(child, valley.council.head.seats[seats[0]].number + 1)
    )
    assert valley.epoch() is not None
    for who in VALLEY:
        leave(valley, who)
    assert valley.council.head.members.keys() == set(seats)
    assert not valley.council.head.forming

    # Two of three seats are needed and only one has a delegate, so the motion waits for a second delegate.
    effect = {"kind": "office", "office": "Clerk", "members": [seats[0]]}
    motion = valley.say(people[1], "motion.move", {"effect": effect}, device=5)
    assert valley.epoch() is None
    barn, others = communes[1]
    decide(barn, others, build_mandate(barn, valley, others[0]))
    deliver_epochs(
        valley, seed("node", "barn 0"), seats[1], epochs_from(barn, valley.council.head.seats[seats[1]].number + 1)
    )
    assert valley.epoch() is not None
    valley.say(others[0], "motion.assent", {"motion": motion}, (motion,), device=5)
    assert valley.epoch() is not None
    assert valley.council.head.offices == {"Clerk": (seats[0],)}
