"""Tests of withdrawn assents and motions under version 3 of the rules.

Their effect depends neither on how often the tellers sign epochs nor on which rules applied before.
"""

import pytest

from tests.attacks.councils import remove, revoke
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.councils.roll_changes import enrol, sign_due_changes
from tests.support.councils.small_councils import Person
from tests.vectors.council_histories import charter_change, decide


@pytest.mark.parametrize("between", [False, True])
def test_withdrawing_a_superseded_assent_changes_nothing(between: bool) -> None:
    street = V3World()
    world, (ada, ben, cyd, _, eve) = street.world, street.people
    motion = world.move(ada, cashier_effect(street, "Ben"))
    first = world.assent(ben, motion)
    world.assent(ben, motion)
    world.say(eve, "member.absent", {})
    if between:
        assert sign_due_changes(world) == ["absent"]
    world.say(ben, "motion.withdraw", {"assent": first}, (first,))
    world.assent(cyd, motion)
    sign_due_changes(world)
    assert street.holder() == "Ben"


def test_naming_someone_elses_assent_withdraws_nothing() -> None:
    street = V3World()
    world, (ada, ben, cyd, *_) = street.world, street.people
    motion = world.move(ada, cashier_effect(street, "Ben"))
    bens = world.assent(ben, motion)
    world.say(ada, "motion.withdraw", {"assent": bens}, (bens,))
    world.assent(cyd, motion)
    sign_due_changes(world)
    assert street.holder() == "Ben"


def test_an_invitation_withdrawn_by_two_admits_no_one_after_either_withdrawal() -> None:
    street = V3World(rules=["folkmoot/6"])
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    invitation = world.invite(ada)
    request = world.request(invitation, Person("Ida"))
    world.say(eve, "member.absent", {})
    sign_due_changes(world)
    (old,) = world.council.heads()
    withdrawal = {"invitation": invitation.id}
    world.say(ben, "council.uninvite", withdrawal, deps=tuple(sorted({invitation.id, old})))
    world.say(eve, "member.return", {})
    sign_due_changes(world)
    last = world.say(cyd, "council.uninvite", withdrawal, deps=tuple(sorted({invitation.id, old})))
    effect = {"kind": "admit", "request": request}
    motion = last = world.say(ada, "motion.move", {"effect": effect}, deps=tuple(sorted({request, last})))
    for person in (ben, cyd, dov, eve):
        last = world.say(person, "motion.assent", {"motion": motion}, deps=tuple(sorted({motion, last})))
    assert sign_due_changes(world) == ["lapse"]


def test_a_text_withdrawn_after_adoption_under_older_rules_can_be_amended() -> None:
    street = V3World(rules=["folkmoot/2"])
    world, (_, ben, cyd, *_) = street.world, street.people
    text = world.proposal(ben)
    adopt = {"kind": "adopt", "proposal": text}
    decide(world, street.people, {**adopt, "version": text}, (text,))
    assert sign_due_changes(world) == ["adopt"]
    world.say(ben, "proposal.withdraw", {"proposal": text}, (text,))
    decide(world, street.people, charter_change(world, rules=["folkmoot/3"]))
    assert sign_due_changes(world) == ["charter"]
    body = {"proposal": text, "replaces": text, "text": 0}
    version = world.say(cyd, "proposal.amend", body, (text,), texts=("more",))
    decide(world, street.people, {**adopt, "version": version, "replaces": text}, (version,))
    assert sign_due_changes(world) == ["adopt"]


def test_a_motion_under_older_rules_is_not_aged_by_earlier_epochs() -> None:
    street = V3World(durations={"discussion": 0, "notice": 0, "motion_epochs": 3})
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    for name in ("Ben", "Cyd", "Dov", "Eve"):
        street.decide(5, cashier_effect(street, name))
        sign_due_changes(world)
    decide(world, street.people, charter_change(world, rules=["folkmoot/2"]))
    sign_due_changes(world)
    motion = world.move(ada, cashier_effect(street, "Ben"))
    world.say(eve, "member.absent", {})
    sign_due_changes(world)
    decide(world, street.people, charter_change(world, rules=["folkmoot/3"]))
    sign_due_changes(world)
    for person in (ben, cyd, dov):
        world.assent(person, motion)
    sign_due_changes(world)
    assert street.holder() == "Ben"


def test_a_committees_lapsed_decision_is_not_recorded() -> None:
    street = V3World()
    world, (_, ben, cyd, *_) = street.world, street.people
    roads = {"committee": "Roads"}
    members = [street.ids["Ben"], street.ids["Cyd"]]
    decide(world, street.people, {"kind": "form", **roads, "remit": "up to 100", "members": members})
    sign_due_changes(world)
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    body = {**terms, **roads, "deadline": world.clock + 600_000}
    asked = world.say(ben, "ballot.open", body, texts=("Shall we?",))
    street.tell_accepted()
    for person in (ben, cyd):
        world.say(person, "ballot.cast", {"ballot": asked, "revision": 0, "choice": "yes"}, (asked,))
    decide(world, street.people, {"kind": "reform", **roads, "members": [street.ids["Dov"]]})
    assert street.end(asked)["kind"] == "lapse"
    assert not world.council.head.resolved


def test_a_stolen_phone_and_a_removed_member_withdraw_nothing() -> None:
    """The result is the same as if the tellers had signed the loss of the phone and the removal at once.

    Then neither the thief nor the removed member could have signed anything any more.
    """
    street = V3World()
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    sign_due_changes(world)
    removal = remove(world, eve, ada)
    assent = world.assent(ben, removal)
    revoke(world, ben, 1, carrier=ben)
    world.say(ben, "motion.withdraw", {"assent": assent}, (assent,), device=1)
    world.assent(cyd, removal)
    world.assent(dov, removal)
    proposal = world.proposal(eve)
    world.say(eve, "proposal.withdraw", {"proposal": proposal}, (proposal,))
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
    decide(world, [ada, ben, cyd, dov], effect, (proposal,))
    assert sign_due_changes(world) == ["revoke-device", "remove", "adopt"]


def test_an_assent_is_not_lost_by_repeating_it_on_an_old_copy() -> None:
    street = V3World()
    world, (ada, ben, cyd, *_) = street.world, street.people
    motion = world.move(ada, cashier_effect(street, "Ben"))
    old = (motion,)
    decide(world, street.people, cashier_effect(street, "Cyd"))
    for person in (ada, ben):
        world.assent(person, motion)  # their assents are signed after the decision for Cyd
    world.say(ada, "motion.assent", {"motion": motion}, deps=old)
    world.assent(cyd, motion)
    street.sleep()
    assert street.holder() == "Ben"
