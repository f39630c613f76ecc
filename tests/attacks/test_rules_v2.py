"""Tests of version 2 of the council's rules: if all members but one are absent, that member cannot decide about the
others.
"""

import pytest

from protocol.council.charter import FIRST_RULES, FLOOR_RULES
from protocol.council.epoch.motions import FLOORED_MATTERS
from tests.small_councils import Person, World
from tests.vectors.rules_v2 import effects_needing_minimum

from .councils import found_with_members, leave, membership

RULES_V2 = [FLOOR_RULES]


def mark_absent(world: World, *people: Person) -> None:
    for person in people:
        world.say(person, "member.absent", {})
    world.epoch()


def sign_due_effects(world: World) -> list[str]:
    record = world.epoch()
    return [] if record is None else sorted(effect["kind"] for effect in record.effects)


def test_a_lone_active_member_cannot_admit_fake_members() -> None:
    """Ada is the only active member of five.

    She tries to admit five people whom she invented, which would give her a majority.
    """
    for rules, done in ((FIRST_RULES, ["admit"] * 5), (FLOOR_RULES, [])):
        world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva", rules=[rules])
        mark_absent(world, *others)
        puppets = [Person(f"puppet {number}") for number in range(5)]
        invitation = world.invite(ada, uses=5)
        for puppet in puppets:
            request = world.request(invitation, puppet)
            world.move(ada, {"kind": "admit", "request": request}, (request,))
        assert sign_due_effects(world) == done
        assert len(world.council.head.members) == 5 + len(done)


@pytest.mark.parametrize("matter", sorted(FLOORED_MATTERS))
def test_each_matter_waits_for_more_than_half_of_the_whole_roll(matter: str) -> None:
    world, (ada, ben, cyd, dov, eva) = found_with_members("Ben", "Cyd", "Dov", "Eva", rules=RULES_V2)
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
    world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva", rules=RULES_V2)
    mark_absent(world, *others)
    proposal = world.proposal(ada)
    world.move(ada, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.move(ada, {"kind": "office", "office": "Chair", "members": [membership(world, ada)]})
    assert sign_due_effects(world) == ["adopt", "office"]


def test_two_people_cannot_remove_each_other() -> None:
    world, (ada, ben) = found_with_members("Ben", rules=RULES_V2)
    for one, other in ((ada, ben), (ben, ada)):
        world.move(one, {"kind": "remove", "membership": membership(world, other)})
    assert sign_due_effects(world) == []
    leave(world, ben)
    assert sign_due_effects(world) == ["leave"]


def test_a_low_admission_threshold_refers_to_the_whole_roll() -> None:
    thresholds = {"admission": ["at_least", 2, 5]}
    world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva", thresholds=thresholds, rules=RULES_V2)
    mark_absent(world, *others)
    effect, needs = effects_needing_minimum(world, others[0])["admission"]
    motion = world.move(ada, effect, needs)
    assert sign_due_effects(world) == []
    world.assent(others[0], motion)
    assert sign_due_effects(world) == ["admit"]


def test_a_lone_founder_can_admit_people() -> None:
    world = found_with_members(rules=RULES_V2)[0]
    invitation = world.invite(world.founder, uses=3)
    for number in range(3):
        request = world.request(invitation, Person(f"neighbour {number}"))
        world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    assert sign_due_effects(world) == ["admit"] * 3
