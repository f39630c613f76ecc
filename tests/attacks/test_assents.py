"""Tests that an assent counts once, for one motion, and only while its author is a member.

Assents cannot be reused, hoarded or stolen.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.epoch.conclusion import MAX_LAPSES
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.rules import FIRST_RULES, NEWEST_RULES, Rules
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import decide

from .councils import found_with_members, leave, membership, remove, revoke

CHARTER = {"purpose": "something else"}


def amend(world: World, who: Person, **changes: Any) -> bytes:
    """Write a motion to change these fields of the council's charter, and return its id."""
    effect = {
        "kind": "charter",
        "charter": {**world.council.charter.data(), **changes},
        "replaces": world.council.charter.digest(),
    }
    return world.move(who, effect)


def get_supporters(world: World, motion: bytes) -> set[bytes]:
    """Return those who support a pending motion, as ids of current memberships."""
    return set(world.council.count(world.council.pending().motions[motion]).yes)


def second_device(world: World, who: Person) -> None:
    """Register a second device for `who`, which takes effect with the next change that the tellers sign."""
    message = enrolment_message(membership(world, who), who.key, who.device(1))
    body = {
        "membership": membership(world, who),
        "device": who.device(1),
        "grant": sign(who.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(who.device_seed(1), POSSESSION_DOMAIN, message),
    }
    world.say(who, "device.enrol", body)


# --- reused -----------------------------------------------------------------------------------


def test_a_motion_takes_effect_once() -> None:
    """A member is removed and admitted again. The same assents do not remove her a second time."""
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov")
    motion = remove(world, dov, ada, ben, cyd)
    first = world.epoch()
    assert first is not None
    assert world.council.settled[motion][0] == first.number
    readmitted = world.admit(Person("Dov", 1), ada, ben)
    world.assent(ada, motion)
    world.assent(ben, motion)
    assert motion not in world.council.pending().motions
    assert world.epoch() is None
    assert readmitted in world.council.head.members


def test_assents_do_not_count_for_a_second_motion() -> None:
    world, (ada, ben, cyd, _dov) = found_with_members("Ben", "Cyd", "Dov")
    one = amend(world, ada, purpose="one")
    two = amend(world, ben, purpose="two")
    for person in (ben, cyd):
        world.assent(person, one)
    assert get_supporters(world, two) == {membership(world, ben)}
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["charter"]
    assert world.council.charter.purpose == "one"


def test_a_removal_names_a_membership_not_a_person() -> None:
    """Two motions ask to remove a member. One succeeds, she is admitted again, and the other has no effect on her."""
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov")
    second_motion = world.move(ben, {"kind": "remove", "membership": membership(world, dov)})
    remove(world, dov, ada, ben, cyd)
    assert world.epoch() is not None
    world.admit(Person("Dov", 1), ada, ben)
    world.assent(ada, second_motion)
    world.assent(ben, second_motion)  # Where equal motions count together, the removal ended his first assent.
    world.assent(cyd, second_motion)
    world.assent(Person("Dov", 1), second_motion)  # The new membership is not the one that the motion concerns.
    record = world.epoch()
    assert record is not None
    assert record.effects[0]["kind"] == "lapse"
    assert record.effects[0]["why"] == "the membership had ended already"
    assert len(world.council.head.members) == 4


def test_an_assent_does_not_count_for_a_later_membership() -> None:
    """A member agrees to a motion, is removed, and is admitted again. Her old agreement does not count."""
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov")
    motion = amend(world, ada, **CHARTER)
    world.assent(dov, motion)
    remove(world, dov, ada, ben, cyd)
    assert world.epoch() is not None
    world.admit(Person("Dov", 1), ada, ben)
    assert get_supporters(world, motion) == {membership(world, ada)}


def test_assents_from_two_devices_count_once() -> None:
    world, (ada, ben, _cyd) = found_with_members("Ben", "Cyd")
    second_device(world, ada)
    assert world.epoch() is not None
    motion = amend(world, ada, **CHARTER)
    world.assent(ada, motion, device=1)
    world.assent(ada, motion)
    world.assent(ada, motion, device=1)
    assert get_supporters(world, motion) == {membership(world, ada)}
    assert world.epoch() is None
    world.assent(ben, motion)
    record = world.epoch()
    assert record is not None
    assert len(record.effects[0]["assents"]) == 2


def elect(world: World, number: int, *people: Person) -> ComposedEpoch | None:
    """Let these people decide on the office `Chair NUMBER`, and return the epoch that contains the decision."""
    decide(world, list(people), {"kind": "office", "office": f"Chair {number}", "members": []})
    return world.epoch()


# --- hoarded ----------------------------------------------------------------------------------


def test_assents_withheld_until_members_leave_are_too_old() -> None:
    """Two of five want a new charter. They keep the motion and their agreement to it secret until three members have
    left.
    """
    world, (ada, ben, *others) = found_with_members("Ben", "Cyd", "Dov", "Eva", durations={"motion_epochs": 3})
    old = tuple(world.council.heads())
    effect = {"kind": "charter", "charter": world.council.charter.data(), "replaces": world.council.charter.digest()}
    motion = world.draft(ada.device_seed(), "motion.move", {"effect": effect}, deps=old)
    for person in others:
        leave(world, person)
        assert world.epoch() is not None
    assert len(world.council.head.members) == 2
    # Two assents of two members would be enough if the motion were not too old.
    assert isinstance(world.insert(motion), InsertedOperation)
    hoarded = motion.operation.id
    world.assent(ben, hoarded)
    count = world.council.count(world.council.pending().motions[hoarded])
    assert len(count.yes) == count.needed
    assert world.epoch() is None  # more than three epochs have passed since the state on which it was moved
    world.say(ada, "member.absent", {})
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["absent", "lapse"]
    assert record.effects[1] == {"kind": "lapse", "why": "too old", "reason": hoarded}
    assert hoarded not in world.council.pending().motions


def test_a_motion_lapses_after_the_number_of_epochs_in_the_charter() -> None:
    for epochs, met in ((2, True), (3, False)):
        world, (ada, ben) = found_with_members("Ben", durations={"motion_epochs": 3})
        motion = amend(world, ada, **CHARTER)
        for n in range(epochs):
            assert elect(world, n, ada, ben) is not None
        world.assent(ben, motion)
        assert (world.epoch() is not None) is met


def test_one_member_cannot_make_a_motion_lapse() -> None:
    """A member who should be removed causes many changes of the council, but these do not shorten the time that the
    others have to agree.
    """
    world, (ada, ben, eve) = found_with_members("Ben", "Eve", durations={"motion_epochs": 3})
    motion = remove(world, eve, ada)
    for n in range(9):
        world.say(eve, "member.return" if n % 2 else "member.absent", {})
        assert world.epoch() is not None
    world.assent(ben, motion)
    assert world.epoch() is not None
    assert eve.key not in world.council.head.persons()


@pytest.mark.slow
@pytest.mark.versions(in_ci=[FIRST_RULES, "folkmoot/3", NEWEST_RULES])
def test_many_old_motions_lapse_over_several_epochs(rules: Rules) -> None:
    """One member writes more motions than can lapse with one signed change of the council; the rest lapse with later
    ones.
    """
    world, (ada, ben, _cyd) = found_with_members("Ben", "Cyd", durations={"motion_epochs": 1})
    for _ in range(MAX_LAPSES + 50):
        amend(world, ben, **CHARTER)
    lapsed = []
    for n in range(4):
        record = elect(world, n, ada, ben)
        assert record is not None
        lapsed.append(len(record.effects) - 1)
    # Newer rules count a motion's age in decisions, so the first election already makes the motions too old (7.7).
    assert lapsed == ([MAX_LAPSES, 50, 0, 0] if rules.decisions_in_sequence else [0, MAX_LAPSES, 50, 0])


# --- by a lost device -------------------------------------------------------------------------


def test_an_assent_by_a_device_that_was_revoked_does_not_count(rules: Rules) -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    second_device(world, ben)
    assert world.epoch() is not None
    motion = amend(world, ada, **CHARTER)
    world.assent(ben, motion, device=1)
    assert get_supporters(world, motion) == {membership(world, ada), membership(world, ben)}
    revoke(world, ben, 1)
    # The motion had passed before the device was revoked (7.6). Older rules judge it by the roll
    # before the epoch (A.2).
    record = world.epoch()
    assert record is not None
    kinds = ["charter", "revoke-device"] if rules.decisions_in_sequence else ["revoke-device", "charter"]
    assert [effect["kind"] for effect in record.effects] == kinds
    # Once the device is revoked, its assents no longer count, but those of her other device do.
    motion = amend(world, ada, purpose="third")
    gone = world.draft(ben.device_seed(1), "motion.assent", {"motion": motion})
    assert not isinstance(world.insert(gone), InsertedOperation)
    assert get_supporters(world, motion) == {membership(world, ada)}
    world.assent(cyd, motion)
    assert len(get_supporters(world, motion)) == 2


def test_a_backdated_assent_by_a_revoked_device_does_not_count(rules: Rules) -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    second_device(world, ben)
    assert world.epoch() is not None
    old = tuple(world.council.heads())
    revoke(world, ben, 1)
    assert world.epoch() is not None
    motion = amend(world, ada, **CHARTER)
    stolen = world.draft(
        ben.device_seed(1),
        "motion.move",
        {"effect": {"kind": "remove", "membership": membership(world, cyd)}},
        deps=old,
    )
    outcome = world.insert(stolen)
    assert isinstance(outcome, InsertedOperation)
    assert not outcome.kept  # It is valid on its old state, but no current member builds on it.
    world.assent(ada, stolen.operation.id)  # Now a current member builds on it.
    world.assent(cyd, motion)
    if rules.assents_need_enrolled_device:
        assert stolen.operation.id not in world.council.pending().motions
    else:
        assert get_supporters(world, stolen.operation.id) == {membership(world, ada)}
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["charter"]


def test_withdrawn_assent_does_not_count_and_only_its_author_can_withdraw_it() -> None:
    world, (ada, ben, cyd, _dov) = found_with_members("Ben", "Cyd", "Dov")  # Two assents do not decide the motion.
    motion = amend(world, ada, **CHARTER)
    assent = world.assent(ben, motion)
    world.say(cyd, "motion.withdraw", {"assent": assent}, (assent,))
    assert get_supporters(world, motion) == {membership(world, ada), membership(world, ben)}
    world.say(ben, "motion.withdraw", {"assent": assent}, (assent,))
    assert get_supporters(world, motion) == {membership(world, ada)}
    world.say(ada, "motion.withdraw", {"assent": motion}, (motion,))
    assert get_supporters(world, motion) == set()
    assert world.epoch() is None
    world.assent(ben, motion)  # someone who withdrew an assent may assent again
    assert get_supporters(world, motion) == {membership(world, ben)}


# --- restored charter -------------------------------------------------------------------------


def test_restoring_a_charter_does_not_revive_decided_motions() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    a = world.council.charter
    to_b = amend(world, ada, purpose="B")
    waiting = amend(world, ada, purpose="C")
    lapsing = amend(world, cyd, purpose="D")
    world.assent(ben, to_b)
    assert world.epoch() is not None
    assert world.council.charter.purpose == "B"
    # Moved under charter A and approved under charter B: it lapses, and that is final.
    world.assent(ada, lapsing)
    record = world.epoch()
    assert record is not None
    assert record.effects[0] == {
        "kind": "lapse",
        "why": "the charter was changed meanwhile",
        "reason": lapsing,
        "assents": sorted(record.effects[0]["assents"]),
    }
    back = amend(world, ada, purpose=a.purpose)
    world.assent(ben, back)
    assert world.epoch() is not None
    assert world.council.charter == a
    # The first motion was used and the other one has lapsed: restoring A revives neither.
    world.assent(cyd, to_b)
    world.assent(ben, lapsing)
    assert world.epoch() is None
    # A motion that was never approved still means what its supporters wanted: to change A to C.
    assert get_supporters(world, waiting) == {membership(world, ada)}
    world.assent(cyd, waiting)
    assert world.epoch() is not None
    assert world.council.charter.purpose == "C"
