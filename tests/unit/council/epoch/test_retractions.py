"""Tests of withdrawn assents and motions under version 3 of the rules.

Their effect depends neither on how often the tellers sign epochs nor on which rules applied before.
"""

import pytest

from tests.attacks.councils import remove, revoke
from tests.attacks.test_roll import enrol, kinds
from tests.councils_v3 import Street, cashier
from tests.small_councils import Person
from tests.vectors.council_histories import charter_change, decide


@pytest.mark.parametrize("between", [False, True])
def test_withdrawing_a_superseded_assent_changes_nothing(between: bool) -> None:
    street = Street()
    world, (ada, ben, cyd, _, eve) = street.world, street.people
    motion = world.move(ada, cashier(street, "Ben"))
    first = world.assent(ben, motion)
    world.assent(ben, motion)
    world.say(eve, "member.absent", {})
    if between:
        assert kinds(world) == ["absent"]
    world.say(ben, "motion.withdraw", {"assent": first}, (first,))
    world.assent(cyd, motion)
    kinds(world)
    assert street.holder() == "Ben"


def test_an_invitation_withdrawn_by_two_admits_no_one_after_either_withdrawal() -> None:
    street = Street()
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    invitation = world.invite(ada)
    request = world.request(invitation, Person("Ida"))
    world.say(eve, "member.absent", {})
    kinds(world)
    (old,) = world.council.heads()
    withdrawal = {"invitation": invitation.id}
    world.say(ben, "council.uninvite", withdrawal, deps=tuple(sorted({invitation.id, old})))
    world.say(eve, "member.return", {})
    kinds(world)
    last = world.say(cyd, "council.uninvite", withdrawal, deps=tuple(sorted({invitation.id, old})))
    effect = {"kind": "admit", "request": request}
    motion = last = world.say(ada, "motion.move", {"effect": effect}, deps=tuple(sorted({request, last})))
    for person in (ben, cyd, dov, eve):
        last = world.say(person, "motion.assent", {"motion": motion}, deps=tuple(sorted({motion, last})))
    assert kinds(world) == ["lapse"]


def test_a_text_withdrawn_after_adoption_under_older_rules_can_be_amended() -> None:
    street = Street(rules=["folkmoot/2"])
    world, (_, ben, cyd, *_) = street.world, street.people
    text = world.proposal(ben)
    adopt = {"kind": "adopt", "proposal": text}
    decide(world, street.people, {**adopt, "version": text}, (text,))
    assert kinds(world) == ["adopt"]
    world.say(ben, "proposal.withdraw", {"proposal": text}, (text,))
    decide(world, street.people, charter_change(world, rules=["folkmoot/3"]))
    assert kinds(world) == ["charter"]
    body = {"proposal": text, "replaces": text, "text": 0}
    version = world.say(cyd, "proposal.amend", body, (text,), texts=("more",))
    decide(world, street.people, {**adopt, "version": version, "replaces": text}, (version,))
    assert kinds(world) == ["adopt"]


def test_a_motion_under_older_rules_is_not_aged_by_earlier_epochs() -> None:
    street = Street(durations={"discussion": 0, "notice": 0, "motion_epochs": 3})
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    for name in ("Ben", "Cyd", "Dov", "Eve"):
        street.decide(5, cashier(street, name))
        kinds(world)
    decide(world, street.people, charter_change(world, rules=["folkmoot/2"]))
    kinds(world)
    motion = world.move(ada, cashier(street, "Ben"))
    world.say(eve, "member.absent", {})
    kinds(world)
    decide(world, street.people, charter_change(world, rules=["folkmoot/3"]))
    kinds(world)
    for person in (ben, cyd, dov):
        world.assent(person, motion)
    kinds(world)
    assert street.holder() == "Ben"


def test_a_committees_lapsed_decision_is_not_recorded() -> None:
    street = Street()
    world, (_, ben, cyd, *_) = street.world, street.people
    roads = {"committee": "Roads"}
    members = [street.ids["Ben"], street.ids["Cyd"]]
    decide(world, street.people, {"kind": "form", **roads, "remit": "up to 100", "members": members})
    kinds(world)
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
    street = Street()
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    kinds(world)
    removal = remove(world, eve, ada)
    assent = world.assent(ben, removal)
    revoke(world, ben, 1, carrier=ben)
    world.say(ben, "motion.withdraw", {"assent": assent}, (assent,), device=1)
    world.assent(cyd, removal)
    proposal = world.proposal(eve)
    world.say(eve, "proposal.withdraw", {"proposal": proposal}, (proposal,))
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
    decide(world, [ada, ben, cyd, dov], effect, (proposal,))
    assert kinds(world) == ["revoke-device", "remove", "adopt"]


def test_an_assent_is_not_lost_by_repeating_it_on_an_old_copy() -> None:
    street = Street()
    world, (ada, ben, cyd, *_) = street.world, street.people
    motion = world.move(ada, cashier(street, "Ben"))
    old = (motion,)
    decide(world, street.people, cashier(street, "Cyd"))
    for person in (ada, ben):
        world.assent(person, motion)  # their assents are signed after the decision for Cyd
    world.say(ada, "motion.assent", {"motion": motion}, deps=old)
    world.assent(cyd, motion)
    street.sleep()
    assert street.holder() == "Ben"
