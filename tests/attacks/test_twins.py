"""Attacks with twins: motions with equal effects, whose assents count together under the newer rules."""

import pytest

from folkmoot_protocol.council.rules import Rules
from tests.attacks.councils import found_with_members, membership, revoke
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.federations.federations import build_mandate, decide, found_parent, found_test_commune
from tests.vectors.council_histories import cast_in_ballot


def test_one_member_cannot_outvote_the_others_with_twins() -> None:
    street = V3World("Ben", "Cyd")
    for _ in range(3):
        street.world.move(street.people[1], cashier_effect(street, "Ben"))
    assert street.sleep() == []


@pytest.mark.parametrize("shift", [-1000_000, 1000_000])
def test_a_member_cannot_write_the_reason_for_her_own_removal(shift: int) -> None:
    world, (ada, *others, eve) = found_with_members("Ben", "Cyd", "Dov", "Eve")
    effect = {"kind": "remove", "membership": membership(world, eve)}
    motion = world.move(ada, effect)
    world.clock += shift
    world.move(eve, effect)
    for who in others:
        world.assent(who, motion)
    world.epoch()
    assert [effect["reason"] for effect in world.council.branch.links[-1].effects] == [motion]


def test_the_last_signer_cannot_lengthen_a_mandate() -> None:
    (child, (ada, ben, cyd)), parent = found_test_commune("Mill"), found_parent()
    decide(child, [ada, ben, cyd], {"kind": "join", "parent": parent.council.id})
    child.move(ben, build_mandate(child, parent, cyd, until=child.clock + 1000_000))
    child.move(cyd, build_mandate(child, parent, cyd))
    assert child.epoch() is None


def test_a_twin_from_a_revoked_phone_does_not_count() -> None:
    world, (ada, ben, cyd, _) = found_with_members("Ben", "Cyd", "Dov")
    effect = {"kind": "office", "office": "Cashier", "members": [membership(world, ben)]}
    world.move(cyd, effect)
    revoke(world, cyd, carrier=ada)
    world.epoch()
    world.move(ada, effect)
    world.move(ben, effect)
    assert world.epoch() is None


def test_a_vote_against_an_effect_ends_the_voters_twin() -> None:
    street = V3World()
    world, (ada, ben, cyd, *_), effect = street.world, street.people, cashier_effect(street, "Ben")
    world.move(cyd, effect)
    world.move(ben, effect)
    cast_in_ballot(world, street.vote(effect), cyd, "no")
    world.move(ada, effect)
    assert street.sleep() == []


def test_a_backdated_twin_does_not_split_a_majority(rules: Rules) -> None:
    """Eve copies a motion with an earlier date, and Cyd agrees to the copy."""
    street = V3World()
    world, (ada, ben, cyd, _, eve), effect = street.world, street.people, cashier_effect(street, "Ben")
    motion = world.move(ada, effect)
    world.clock -= 1000_000
    copy = world.move(eve, effect)
    world.say(eve, "motion.withdraw", {"assent": copy}, (copy,))
    world.assent(ben, motion)
    world.assent(cyd, copy)
    street.sleep()
    assert street.holder() == ("Ben" if rules.twins_count_together else "")
