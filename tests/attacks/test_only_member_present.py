"""Tests that, from `folkmoot/2` on, the only member who is not absent cannot decide about the others."""

import pytest

from folkmoot_protocol.council.epoch.motions import FLOORED_MATTERS
from folkmoot_protocol.council.rules import RULES_BY_VERSION, Rules
from tests.support.councils.small_councils import Person, World
from tests.vectors.rules_v2 import effects_needing_minimum

from .councils import found_with_members, leave, membership

pytestmark = pytest.mark.versions(*(name for name, rules in RULES_BY_VERSION.items() if rules.minimum_of_all_members))


def mark_absent(world: World, *people: Person) -> None:
    for person in people:
        world.say(person, "member.absent", {})
    world.epoch()


def sign_due_effects(world: World) -> list[str]:
    record = world.epoch()
    return [] if record is None else sorted(effect["kind"] for effect in record.effects)


@pytest.mark.versions(*RULES_BY_VERSION)
def test_a_lone_active_member_cannot_admit_fake_members(rules: Rules) -> None:
    """Ada is the only active member of five.

    She tries to admit five people whom she invented, which would give her a majority.
    """
    world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva")
    mark_absent(world, *others)
    invitation = world.invite(ada, uses=5)
    for number in range(5):
        request = world.request(invitation, Person(f"puppet {number}"))
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    done = [] if rules.minimum_of_all_members else ["admit"] * 5
    assert sign_due_effects(world) == done
    assert len(world.council.head.members) == 5 + len(done)


@pytest.mark.parametrize("matter", sorted(FLOORED_MATTERS))
def test_each_matter_waits_for_more_than_half_of_the_whole_roll(matter: str) -> None:
    world, (ada, ben, cyd, dov, eva) = found_with_members("Ben", "Cyd", "Dov", "Eva")
    mark_absent(world, ben, cyd, dov, eva)
    effect, needs = effects_needing_minimum(world, eva)[matter]
    motion = world.move(ada, effect, needs)
    assert sign_due_effects(world) == []
    world.assent(ben, motion)
    assert sign_due_effects(world) == []
    standing = world.council.count(world.council.pending().motions[motion])
    assert (len(standing.yes), standing.of, standing.needed, standing.met) == (2, 5, 3, False)
    world.assent(cyd, motion)  # Her assent counts although she is absent.
    assert sign_due_effects(world) == [effect["kind"]]


def test_texts_and_offices_can_be_decided_while_people_are_away() -> None:
    world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva")
    mark_absent(world, *others)
    proposal = world.proposal(ada)
    world.move(ada, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.move(ada, {"kind": "office", "office": "Chair", "members": [membership(world, ada)]})
    assert sign_due_effects(world) == ["adopt", "office"]


def test_two_people_cannot_remove_each_other() -> None:
    world, (ada, ben) = found_with_members("Ben")
    for one, other in ((ada, ben), (ben, ada)):
        world.move(one, {"kind": "remove", "membership": membership(world, other)})
    assert sign_due_effects(world) == []
    leave(world, ben)
    assert sign_due_effects(world) == ["leave"]


def test_a_low_admission_threshold_refers_to_the_whole_roll() -> None:
    thresholds = {"admission": ["at_least", 2, 5]}
    world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva", thresholds=thresholds)
    mark_absent(world, *others)
    effect, needs = effects_needing_minimum(world, others[0])["admission"]
    motion = world.move(ada, effect, needs)
    assert sign_due_effects(world) == []
    world.assent(others[0], motion)
    assert sign_due_effects(world) == ["admit"]


def test_a_lone_founder_can_admit_people() -> None:
    world = found_with_members()[0]
    invitation = world.invite(world.founder, uses=3)
    for number in range(3):
        request = world.request(invitation, Person(f"neighbour {number}"))
        world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    assert sign_due_effects(world) == ["admit"] * 3
