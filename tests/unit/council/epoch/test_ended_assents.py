"""Tests of version 3 of the council's rules: which earlier assents and votes a decision ends, and which it keeps."""

from collections.abc import Callable
from functools import partial

import pytest

from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.epoch.effect_subjects import list_subjects
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.council.operations.seats import Believe, Instruct, Mandated, Recall, Suspend
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.mandate import Delegate
from tests.attacks.councils import copy_council, found_with_members, leave, membership, remove, revoke
from tests.attacks.test_epochs import add_rules_version
from tests.support.councils.deciding_councils import CASHIER, PLAIN, V3World, cashier_effect
from tests.support.councils.roll_changes import enrol, sign_due_changes
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.support.harness.step_counter import count_instructions
from tests.vectors.council_histories import (
    cast_in_ballot,
    charter_change,
    decide,
    open_ballot,
    replace_tellers,
    run_tellers,
)


@pytest.fixture(autouse=True)
def in_turn(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tests.attacks.councils.small_charter", partial(small_charter, rules=["folkmoot/3"]))


@pytest.fixture
def street(in_turn: None) -> V3World:
    return V3World()


def test_a_backdated_assent_from_a_revoked_phone_does_not_count(street: V3World) -> None:
    """A thief has Ben's phone and assents to a motion with it, without knowledge of the phone's revocation.

    The assent therefore comes before the revocation in the order of operations.
    """
    world, (ada, ben, cyd, _, eve) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    sign_due_changes(world)
    motion = remove(world, eve, ada, cyd)
    for word in "one", "two", "three":
        world.say(ada, "comment.write", {"on": motion, "text": 0}, (motion,), texts=(word,))
    revoke(world, ben, 0, carrier=ada)
    world.say(ben, "motion.assent", {"motion": motion}, deps=(motion,))
    assert sign_due_changes(world) == ["revoke-device"]


def test_a_decision_stays_valid_after_a_supporters_phone_is_lost(street: V3World) -> None:
    world, (ada, ben, cyd, _, eve) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    sign_due_changes(world)
    remove(world, eve, ada, cyd, ben)
    revoke(world, ben, 0, carrier=ada)
    assert sign_due_changes(world) == ["remove", "revoke-device"]


def test_a_founder_admits_a_dozen_at_once() -> None:
    world, (ada,) = found_with_members()
    invitation = world.invite(ada, uses=12)
    for number in range(12):
        request = world.request(invitation, Person(f"neighbour {number}"))
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    assert sign_due_changes(world) == ["admit"] * 12


def test_newcomers_count_for_motions_other_than_admissions() -> None:
    """The founder cannot change the charter before the new members can vote, although there are enough
    members by then.
    """
    world, (ada,) = found_with_members(size={"min": 3, "max": 24, "reason": "few"})
    world.move(ada, charter_change(world, purpose="mine"))
    invitation = world.invite(ada, uses=2)
    for name in "Ben", "Cyd":
        request = world.request(invitation, Person(name))
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    assert sign_due_changes(world) == ["admit", "admit"]
    assert sign_due_changes(world) == []


def test_rejecting_one_candidate_keeps_the_assents_for_another(street: V3World) -> None:
    world, people = street.world, street.people
    motion = world.move(people[0], cashier_effect(street, "Cyd"))
    ballot = street.vote(cashier_effect(street, "Ben"))
    street.say(ballot, "no", "no", "no", "no")
    assert street.end(ballot)["kind"] == "decision"
    world.assent(people[1], motion)
    world.assent(people[2], motion)
    assert sign_due_changes(world) == ["office"]


def test_a_vote_without_a_quorum_only_ends_its_voters_earlier_assents(street: V3World) -> None:
    world, (ada, ben, cyd, dov, _) = street.world, street.people
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    motion = world.move(ada, effect)
    world.assent(ben, motion)
    ballot = street.vote(effect)
    street.say(ballot, "no")
    assert street.end(ballot)["kind"] == "decision"
    world.assent(cyd, motion)
    assert sign_due_changes(world) == []  # Ada has voted no since her assent.
    world.assent(dov, motion)
    assert sign_due_changes(world) == ["remove"]


def test_a_motion_that_passes_during_a_vote_ends_it(street: V3World) -> None:
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    ballot = street.vote(cashier_effect(street, "Eve"))
    street.say(ballot, "yes", "yes", "yes")
    decide(street.world, street.people, cashier_effect(street, "Cyd"))
    decide(street.world, street.people[:4], effect)
    assert sign_due_changes(street.world) == ["office", "remove"]
    assert street.end(ballot)["why"] == "it was decided otherwise meanwhile"


def test_an_invitation_withdrawn_during_a_vote_admits_no_one_else(street: V3World) -> None:
    world, (ada, *_, eve) = street.world, street.people
    invitation = world.invite(ada, uses=2)
    requests = [world.request(invitation, Person(name)) for name in ("Fay", "Gil")]
    ballot = street.vote({"kind": "admit", "request": requests[0]}, requests[0])
    street.say(ballot, "yes", "yes", "yes", "yes")
    world.say(eve, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    assert street.end(ballot)["kind"] == "admit"
    decide(world, street.people, {"kind": "admit", "request": requests[1]}, (requests[1],))
    assert sign_due_changes(world) == ["lapse"]


def test_an_author_can_erase_a_rejected_text(street: V3World) -> None:
    world, ben = street.world, street.people[1]
    proposal = world.proposal(ben)
    ballot = street.vote({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    street.say(ballot, "no", "no", "no", "no")
    world.say(ben, "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
    assert world.council.erased(proposal) == set()
    street.end(ballot)
    assert world.council.erased(proposal) == {1}


def test_decisions_that_exceed_an_epoch_wait_in_order(street: V3World) -> None:
    world, people = street.world, street.people
    for number in range(100):
        decide(world, people[:3], {"kind": "office", "office": f"Task {number}", "members": [street.ids["Ben"]]})
    decide(world, people[:3], {"kind": "office", "office": "Task 99", "members": []})
    first, second = sign_due_changes(world), sign_due_changes(world)
    assert (len(first), len(second), sign_due_changes(world)) == (96, 5, [])
    assert len(world.council.head.offices) == 99


def test_older_rules_take_over_decisions_that_wait_for_an_epoch(street: V3World) -> None:
    world, people = street.world, street.people
    decide(world, people, charter_change(world, rules=["folkmoot/2"]))
    for number in range(100):
        decide(world, people[:3], {"kind": "office", "office": f"Task {number}", "members": [street.ids["Ben"]]})
    leave(world, people[4])
    while sign_due_changes(world):
        pass
    assert len(world.council.head.offices) == 100
    assert len(world.council.head.members) == 4
    people = people[:4]
    decide(world, people, charter_change(world, rules=["folkmoot/3"]))
    assert sign_due_changes(world) == ["charter"]
    ballot = street.vote(None, **PLAIN)
    assert ballot in world.council.ballot_box.ballots
    assert membership(world, people[0])


def test_an_assent_with_old_deps_does_not_precede_the_votes_that_ended_the_others(street: V3World) -> None:
    world, (ada, ben, cyd, *_) = street.world, street.people
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    motion = world.move(ada, effect)
    world.assent(ben, motion)
    ballot = street.vote(effect)
    street.say(ballot, "no", "no", "no", "no")
    world.say(cyd, "motion.assent", {"motion": motion}, deps=(motion,))
    assert sign_due_changes(world) == []
    assert street.end(ballot)["kind"] == "decision"
    assert street.ids["Eve"] in world.council.head.members


def test_an_assent_with_old_deps_does_not_precede_a_withdrawal(street: V3World) -> None:
    world, (ada, ben, cyd, *_) = street.world, street.people
    motion = world.move(ada, {"kind": "remove", "membership": street.ids["Eve"]})
    assent = world.assent(ben, motion)
    world.say(ben, "motion.withdraw", {"assent": assent}, (assent,))
    world.say(cyd, "motion.assent", {"motion": motion}, deps=(motion,))
    assert sign_due_changes(world) == []


def test_an_assent_on_an_old_branch_does_not_undo_what_all_decided_since(street: V3World) -> None:
    """Ben lacks one assent to become cashier. Then everyone chooses Cyd, and an old assent for Ben arrives."""
    world, people = street.world, street.people
    motion = world.move(people[0], cashier_effect(street, "Ben"))
    world.assent(people[1], motion)
    decide(world, people, cashier_effect(street, "Cyd"))
    world.say(people[3], "motion.assent", {"motion": motion}, deps=(motion,))
    sign_due_changes(world)
    assert world.council.head.offices["Cashier"] == (street.ids["Cyd"],)


def test_a_duplicate_certificate_has_no_effect(street: V3World) -> None:
    world = street.world
    ballot = street.vote(cashier_effect(street, "Ben"))
    street.say(ballot, "yes", "yes", "yes", "yes")
    assert street.end(ballot)["kind"] == "office"
    (certified,) = world.council.ballot_box.ballots[ballot].certified.values()
    (first,) = [envelope for envelope in world.said if envelope.operation.id == certified.operation]
    operation = first.operation
    again = world.draft(world.teller.seed, operation.kind, operation.body, contents=first.contents, deps=operation.deps)
    assert isinstance(world.insert(again), InsertedOperation)
    assert sign_due_changes(world) == []


def test_a_yes_vote_keeps_the_earlier_assent(street: V3World) -> None:
    world, (ada, ben, cyd, *_) = street.world, street.people
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    motion = world.move(ada, effect)
    world.assent(ben, motion)
    ballot = street.vote(effect)
    street.say(ballot, "yes", "yes")
    world.assent(cyd, motion)
    assert sign_due_changes(world) == ["remove"]


# --- councils of nine members -----------------------------------------------------------------------------

OTHERS = ("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus", "Hal", "Ida")


def found_council_of_nine(**charter: object) -> V3World:
    """Return a council of nine members, of whom five must agree to fill an office, and six to remove someone.

    charter: terms of its charter.
    """
    return V3World(*OTHERS, **charter)


def open_election(street: V3World) -> bytes:
    """Open a ballot that elects Ben or Cyd as cashier, and return its id."""
    effect = {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], street.ids["Cyd"]]}
    return street.vote(effect, **CASHIER)


@pytest.mark.parametrize("meanwhile", [("Ida",), (), ("Ben",)], ids=["a stopgap", "a dismissal", "who has it anyway"])
def test_a_smaller_motion_does_not_end_a_larger_vote(meanwhile: tuple[str, ...]) -> None:
    street = found_council_of_nine()
    street.decide(9, cashier_effect(street, "Ben"))
    street.sleep()
    ballot = open_election(street)
    street.say(ballot, *[[1]] * 8)
    street.decide(5, cashier_effect(street, *meanwhile))
    street.sleep()
    assert street.holder() == " ".join(meanwhile)
    assert street.end(ballot)["kind"] == "office"
    assert street.holder() == "Cyd"


def test_a_quicker_vote_does_not_end_a_larger_one() -> None:
    street = found_council_of_nine()
    ballot = open_election(street)
    street.say(ballot, *[[1]] * 8)
    quick = street.world.clock + 120_000
    only = {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], None]}
    question = {"rule": "approval/1", "options": ["Ben", "nobody"]}
    terms = {"epoch": street.world.council.head.digest, "question": question, "deadline": quick, "effect": only}
    second = street.world.say(street.people[4], "ballot.open", {"title": 0, **terms}, texts=("Ben?",))
    for person in street.people[4:]:
        cast_in_ballot(street.world, second, person, [0])
    run_tellers(street.world, street.duty, 200)
    assert street.holder() == "Ben"
    street.end(ballot)
    assert street.holder() == "Cyd"


@pytest.mark.parametrize("heard", [False, True], ids=["alone", "and somebody writes on top of it"])
@pytest.mark.parametrize("awake", [False, True])
def test_a_late_assent_from_an_offline_phone_undoes_nothing(awake: bool, heard: bool) -> None:
    """Four members assent to Ben as cashier, then eight to Cyd.

    Then the fifth assent to Ben arrives from a phone that had been offline.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people
    motion = street.decide(4, cashier_effect(street, "Ben"))
    old = tuple(world.council.heads())
    if not awake and heard:  # Both groups were offline, so their order is unknown.
        late = world.say(people[4], "motion.assent", {"motion": motion}, deps=old)
        world.say(people[5], "comment.write", {"on": motion, "text": 0}, deps=(late,), texts=("Good.",))
        later = world.say(people[0], "motion.move", {"effect": cashier_effect(street, "Cyd")}, deps=old)
        for person in [*people[1:4], *people[6:]]:
            world.say(person, "motion.assent", {"motion": later}, deps=(later,))
    else:
        street.decide(8, cashier_effect(street, "Cyd"))
        if awake:
            street.sleep()
        late = world.say(people[8], "motion.assent", {"motion": motion}, deps=old)
        if heard:
            world.say(people[7], "comment.write", {"on": motion, "text": 0}, deps=(late,), texts=("Good.",))
    street.sleep()
    assert street.holder() == "Cyd"


@pytest.mark.parametrize("first", ["Ben", "Cyd"])
def test_the_larger_of_two_disconnected_groups_decides(first: str) -> None:
    """Five members choose Ben as cashier and seven choose Cyd, on the two sides of a lost connection.

    The teller receives one side first.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people
    old = tuple(world.council.heads())
    tips: dict[str, bytes] = {}
    for name, side in (("Ben", people[:5]), ("Cyd", people[2:])):
        motion = world.say(side[0], "motion.move", {"effect": cashier_effect(street, name)}, deps=old)
        tip = motion
        for person in side[1:]:
            tip = world.say(person, "motion.assent", {"motion": motion}, deps=tuple(sorted({motion, tip})))
        tips[name] = tip
    record = world.council.compose((tips[first],))
    assert record is not None
    assert isinstance(world.insert(world.teller.seal(world.council, record)), InsertedOperation)
    assert street.holder() == first
    street.sleep()
    assert street.holder() == "Cyd"


def test_acts_beyond_one_members_limit_wait_for_the_next_epoch(street: V3World) -> None:
    world, eve = street.world, street.people[4]
    for _ in range(9):
        world.say(eve, "member.absent", {})
        world.say(eve, "member.return", {})
        world.say(eve, "member.return", {})
    assert len(sign_due_changes(world)) == 16
    assert sign_due_changes(world) == ["absent", "return"]


def test_supporters_of_an_overtaken_motion_have_to_assent_again() -> None:
    street = found_council_of_nine()
    world, people = street.world, street.people
    motion = street.decide(4, cashier_effect(street, "Ben"))
    street.decide(9, cashier_effect(street, "Cyd"))
    world.assent(people[4], motion)
    assert street.sleep() == ["office"]
    for person in people[:3]:
        world.assent(person, motion)
    assert street.sleep() == []
    world.assent(people[3], motion)  # the fifth assent that was signed after the decision for Cyd
    street.sleep()
    assert street.holder() == "Ben"


def test_a_few_no_votes_do_not_cancel_other_members_assents() -> None:
    street = found_council_of_nine()
    world, people = street.world, street.people
    motion = street.decide(4, cashier_effect(street, "Ben"))
    ballot = street.vote(cashier_effect(street, "Ben"))
    for person in people[5:8]:
        cast_in_ballot(world, ballot, person, "no")
    assert street.end(ballot)["kind"] == "decision"
    world.assent(people[4], motion)
    assert street.sleep() == ["office"]


@pytest.mark.parametrize(
    "others",
    [
        lambda street: [street.world.say(person, "member.absent", {}) for person in street.people[6:]],
        lambda street: [leave(street.world, person) for person in street.people[6:]],
        lambda street: decide(street.world, street.people, charter_change(street.world, thresholds=EASY)),
    ],
    ids=["holidays", "leaving", "an easier charter"],
)
def test_only_an_assent_makes_a_motion_due(others: Callable[[V3World], object]) -> None:
    """Four members support a motion for weeks, and it needs five. Even if fewer members remain, or fewer are enough, it
    takes another assent.

    others: what changes the number.
    """
    street = found_council_of_nine()
    motion = street.decide(4, cashier_effect(street, "Ben"))
    others(street)
    assert "office" not in street.sleep()
    assert street.world.council.count(street.world.council.pending().motions[motion]).idle
    street.world.assent(street.people[0], motion)  # She repeats her earlier assent.
    assert street.sleep() == ["office"]


EASY = {
    "admission": ["more_than", 1, 2],
    "adoption": ["at_least", 1, 3],
    "charter": ["at_least", 2, 3],
    "erasure": ["more_than", 1, 2],
    "rekey": ["at_least", 2, 3],
    "removal": ["at_least", 2, 3],
    "tellers": ["at_least", 2, 3],
}


def test_one_member_cannot_delay_the_others() -> None:
    street = found_council_of_nine()
    world, eve = street.world, street.people[4]
    for _ in range(60):
        world.say(eve, "member.absent", {})
        world.say(eve, "member.return", {})
    others = [person for person in street.people if person is not eve]
    world.say(others[-1], "member.absent", {})
    remove(world, eve, *others[:6])
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects][-2:] == ["absent", "remove"]
    assert world.epoch() is None  # Her remaining acts were dropped with her membership.


@pytest.mark.slow
def test_repeated_assents_of_one_member_take_linear_time() -> None:
    def count_steps(many: int) -> int:
        street = V3World()
        motion = street.world.move(street.people[0], cashier_effect(street, "Ben"))
        for _ in range(many):
            street.world.assent(street.people[0], motion)
        with count_instructions() as taken:
            assert copy_council(street.world).compose() is None
        return taken.steps

    few, many = count_steps(20), count_steps(160)
    assert many < few * 10


def test_a_motion_continues_without_its_mover() -> None:
    street = found_council_of_nine()
    world, eve = street.world, street.people[4]
    others = [person for person in street.people if person is not eve]
    remove(world, eve, *others[:6])
    motion = world.move(eve, cashier_effect(street, "Ben"))
    for person in others:
        world.assent(person, motion)
    assert street.sleep() == ["remove", "office"]


def test_the_last_answer_counts_although_it_was_given_offline(street: V3World) -> None:
    """Ben assents to a removal on his laptop, then votes no on a phone that has not received the assent."""
    world, (ada, ben, cyd, *_) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    sign_due_changes(world)
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    ballot = street.vote(effect)
    old = tuple(world.council.heads())
    motion = world.move(ada, effect)
    world.assent(ben, motion)
    world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, deps=(ballot, *old), device=1)
    world.assent(cyd, motion)
    assert sign_due_changes(world) == []


def test_a_decision_is_not_undone_by_an_assent_withdrawn_on_old_deps(street: V3World) -> None:
    world, (ada, ben, cyd, dov, _) = street.world, street.people
    motion = world.move(ada, cashier_effect(street, "Ben"))
    assent = world.assent(ben, motion)
    world.assent(cyd, motion)
    world.say(dov, "comment.write", {"on": motion, "text": 0}, (motion,), texts=("So be it.",))
    world.say(ben, "motion.withdraw", {"assent": assent}, deps=(assent,))
    assert sign_due_changes(world) == ["office"]


def test_a_backdated_withdrawal_does_not_undo_an_adoption(street: V3World) -> None:
    world, ben = street.world, street.people[1]
    proposal = world.proposal(ben)
    old = tuple(world.council.heads())
    decide(world, street.people, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.say(ben, "proposal.withdraw", {"proposal": proposal}, deps=old)
    adopted = world.council.adopted(proposal)  # It is adopted, although no epoch records that yet.
    assert adopted is not None
    assert adopted.version == proposal
    assert not world.council.withdrawn(proposal)
    assert sign_due_changes(world) == ["adopt"]


@pytest.mark.parametrize(("choice", "after"), [("no", []), ("abstain", ["remove"])])
def test_a_hidden_vote_against_an_effect_ends_earlier_assents(street: V3World, choice: str, after: list[str]) -> None:
    """In a hidden vote, members reject a change to which they had assented before. Until the ballot ended, no one could
    see who was against it.
    """
    world, people = street.world, street.people
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    motion = world.move(people[0], effect)
    world.assent(people[1], motion)
    ballot = open_ballot(world, street.duty, PLAIN, effect=effect, hidden=True)
    for person in people:
        street.hide(ballot, person, choice)
    assert street.end(ballot)["kind"] == "decision"
    world.assent(people[2], motion)
    assert sign_due_changes(world) == after


def test_a_distant_deadline_does_not_keep_an_erased_text(street: V3World) -> None:
    """Ben's text mentions his neighbour's illness. A vote on it that ends in ten years does not prevent its erasure."""
    world, ben = street.world, street.people[1]
    for years, kept in ((0, set()), (10, {1})):
        proposal = world.proposal(ben, str(years))
        terms = {"epoch": world.council.head.digest, "question": PLAIN, "title": 0, "pins": [proposal]}
        effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
        deadline = world.clock + 600_000 + years * 365 * 86_400_000
        body = {**terms, "deadline": deadline, "effect": effect}
        world.say(street.people[0], "ballot.open", body, (proposal,), texts=("Shall we?",))
        run_tellers(world, street.duty, 0, "teller.accept")
        world.say(ben, "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
        assert world.council.erased(proposal) == kept


# --- classes, tellers and unknown rules ----------------------------------------------------------------------


def test_an_empty_class_has_no_say(street: V3World) -> None:
    """In this council, each class of members has to agree. The last owner has left, so the tenants decide alone."""
    world = street.world
    owners = [format_operation_id(street.ids["Eve"])]
    classes = {"by": "each", "of": [{"name": "Owners", "members": owners}, {"name": "Tenants"}]}
    decide(
        world,
        street.people,
        charter_change(world, ballots={**world.council.charter.data()["ballots"], "classes": classes}),
    )
    leave(world, street.people[4])
    street.sleep()
    ballot = street.vote(cashier_effect(street, "Ben"))
    street.say(ballot, "yes", "yes", "yes")
    assert street.end(ballot)["kind"] == "office"
    assert [name for name, *_ in street.record(ballot)["classes"]] == ["Tenants"]


def test_a_vote_lapses_if_the_members_replace_its_tellers(street: V3World) -> None:
    world = street.world
    ballot = street.vote(cashier_effect(street, "Ben"))
    street.say(ballot, "yes", "yes", "yes")
    run_tellers(world, street.duty, 900, "teller.certify")
    world.tellers = (Teller("barn"),)
    replace_tellers(world, street.people, *world.tellers)
    record = world.epoch()
    assert record is not None
    assert record.effects[0]["why"] == "the members replaced the tellers after it was opened"


@pytest.mark.parametrize("by_vote", [False, True])
def test_a_charter_with_unknown_rules_waits_with_all_later_decisions(
    street: V3World, monkeypatch: pytest.MonkeyPatch, by_vote: bool
) -> None:
    world = street.world
    effect = charter_change(world, rules=["folkmoot/3", "folkmoot/99"])
    if by_vote:
        ballot = street.vote(effect)
        street.say(ballot, *["yes"] * 5)
        with pytest.raises(UnknownRules):
            run_tellers(world, street.duty, 900)
    else:
        decide(world, street.people, effect)
    motion = street.decide(3, cashier_effect(street, "Ben"))
    with pytest.raises(UnknownRules, match="folkmoot/99"):
        world.council.compose()
    assert motion not in world.council.pending().motions  # It comes after the change to unknown rules.
    add_rules_version(monkeypatch)
    assert street.sleep() == ["charter", "office"]


def test_an_ended_assent_reports_why_it_ended(street: V3World) -> None:
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    bens = street.decide(2, cashier_effect(street, "Ben"))
    taken = world.assent(cyd, bens)
    assert world.council.passed(bens)
    assert world.council.count(world.council.pending().motions[bens]).met  # it is due, and waits for the epoch
    eves = world.move(eve, cashier_effect(street, "Eve"))
    yes = world.assent(dov, eves)
    world.epoch()
    world.say(dov, "motion.withdraw", {"assent": yes}, (yes,))
    street.decide(3, cashier_effect(street, "Cyd"))
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    removal = world.move(ada, effect)
    street.say(street.vote(effect), "no")
    pending = world.council.pending().motions
    ended = {id: world.council.ended(pending[motion], id) for motion, id in ((eves, eves), (removal, removal))}
    assert ended == {eves: "decided", removal: "voted"}
    assert world.council.ended(pending[eves], yes) is None, "Dov withdrew it before that decision"
    assert taken not in pending
    fresh = world.move(ben, cashier_effect(street, "Ben"))
    assert world.council.ended(world.council.pending().motions[fresh], fresh) is None


def test_the_subjects_of_effects_are_listed() -> None:
    parent, one = bytes([7]) * 32, bytes([8]) * 32
    delegate = Delegate(one, one, bytes(64), bytes(64))
    assert list_subjects(Recall(parent, one)) == {("delegate", parent, one)}
    assert list_subjects(Mandated(parent, [delegate], 0, 1)) == {("delegates", parent), ("delegate", parent, one)}
    assert list_subjects(Believe(one, parent)) == {("believed", one)}
    assert list_subjects(Instruct(parent, one)) == {("instruction", parent, one)}
    assert list_subjects(Suspend(one, True)) == list_subjects(Suspend(one, False)) == {("seat", one)}
    assert list_subjects(Remove(one)) == frozenset()


def test_a_motion_that_waited_for_members_is_decided_once_they_join() -> None:
    street = V3World("Ben", size={"min": 3, "max": 24, "reason": "few"})
    world, (ada, ben) = street.world, street.people
    motion = street.decide(2, cashier_effect(street, "Ben"))
    assert sign_due_changes(world) == []
    assert world.council.count(world.council.pending().motions[motion]).met
    request = world.request(world.invite(ada), Person("Cyd"))
    decide(world, [ada, ben], {"kind": "admit", "request": request}, (request,))
    assert sign_due_changes(world) == ["admit", "office"]
