"""Delegates who plot together can neither bind their councils, nor choose which of them are asked."""

import pytest

from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.operations.seats import Join, Suspend
from tests.attacks.councils import leave, membership, new_tellers
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate, submit_application
from tests.vectors.council_histories import open_ballot, run_tellers

pytestmark = pytest.mark.versions("folkmoot/7")

LAND = b"l" * 32
FIVE = ("mill", "barn", "forge", "ford", "oak")


def apply_for_seat(valley, name):
    commune = found_commune(name, 1)
    commune.decide(Join(valley.id).data())
    application = submit_application(valley.world, VALLEY[0], commune.world)
    return {"kind": "seat", "application": application}, application


def test_nothing_that_binds_the_councils_changes_before_they_are_asked():
    valley = DelegateFederation("mill", "barn")
    world, (_, text) = valley.world, valley.adopt()
    valley.endorse(text)
    land = found_commune("land", 1)
    valley.enact(Join(land.id).data())
    request = world.request(world.invite(VALLEY[0]), Person("The delegate himself"))
    before = world.council.data()
    plots = [
        ({"kind": "admit", "request": request}, request),
        ({"kind": "remove", "membership": valley.seats[0]},),
        (Suspend(valley.seats[1], True).data(),),
        apply_for_seat(valley, "invented"),
        ({"kind": "erase", "operation": text, "attachment": 1}, text),
        (new_tellers(world.council, Teller("their own")).data(),),
        (Join(LAND).data(),),
        ({"kind": "part", "parent": land.id},),
        ({"kind": "hand-up", "parent": land.id, "matter": "water", "handed": True},),
        (build_mandate(world, land.world, VALLEY[0]),),
    ]
    assert {valley.decide(*plot)["kind"] for plot in plots} == {"referred"}
    after = world.council.data()
    assert {key for key in {*before, *after} if before.get(key) != after.get(key)} == {"epoch", "pending", "carried"}


@pytest.mark.slow
def test_delegates_cannot_suspend_or_remove_the_councils_that_refuse():
    valley, answers = DelegateFederation(*FIVE), {0: "yes", 1: "yes", 2: "no", 3: "no", 4: "no"}
    ballot = valley.ask(valley.adopt()[1])
    suspension = valley.decide(Suspend(valley.seats[3], True).data())
    removal = valley.decide({"kind": "remove", "membership": valley.seats[4]})
    assert valley.hear(ballot, answers)["kind"] == "returned"
    assert [valley.endorse(one["subject"], answers)["kind"] for one in (suspension, removal)] == ["returned"] * 2


def test_one_of_two_councils_cannot_remove_the_other_against_its_will():
    valley = DelegateFederation("mill", "barn")
    removal = {"kind": "remove", "membership": valley.seats[1]}
    assert valley.endorse(valley.decide(removal)["subject"], {0: "yes"})["kind"] == "returned"
    assert valley.enact(removal)["kind"] == "remove"


@pytest.mark.slow
def test_two_dead_councils_of_five_cannot_block_their_suspension():
    rule, alive = {"threshold": ["at_least", 2, 3], "notice": 0}, dict.fromkeys(range(3), "yes")
    valley = DelegateFederation(*FIVE, endorsement=rule)
    _, text = valley.adopt()
    assert valley.endorse(text, alive)["kind"] == "returned"
    for seat in valley.seats[3:]:
        assert valley.endorse(valley.decide(Suspend(seat, True).data())["subject"], alive)["kind"] == "suspend"
    assert valley.endorse(text, alive)["kind"] == "in-force"


def test_delegates_cannot_seat_invented_councils_once_the_founders_have_left():
    valley = DelegateFederation("mill")
    effect, application = apply_for_seat(valley, "invented")
    for founder in VALLEY:
        leave(valley.world, founder)
    valley.world.epoch()
    valley.world.move(valley.below[0].people[0], effect, (application,), device=5)
    assert [entry["kind"] for entry in valley.world.epoch().effects] == ["referred"]


def test_after_a_first_text_only_the_seats_of_one_epoch_are_granted_without_asking():
    valley = DelegateFederation()
    valley.adopt()
    for name in ("mill", "barn"):
        effect, application = apply_for_seat(valley, name)
        motion = valley.world.move(VALLEY[0], effect, (application,))
        for founder in VALLEY[1:]:
            valley.world.assent(founder, motion)
    assert [entry["kind"] for entry in valley.world.epoch().effects] == ["seat", "seat"]
    assert valley.decide(*apply_for_seat(valley, "invented"))["kind"] == "referred"


def test_delegates_cannot_abolish_the_endorsement():
    valley = DelegateFederation("mill")
    entry = valley.decide(valley.build_charter_change(endorsement=None))
    assert valley.endorse(entry["charter"], {0: "no"})["kind"] == "returned"
    assert valley.world.council.head.refers


def test_unknown_rules_stop_nothing_until_the_councils_endorse_them():
    valley = DelegateFederation("mill")
    council, subject = (
        valley.world.council,
        valley.decide(valley.build_charter_change(rules=["folkmoot/99"]))["charter"],
    )
    valley.recall(0)
    assert valley.endorse(subject, {0: "no"})["kind"] == "returned"
    assert council.head.members[valley.seats[0]].devices == {valley.below[0].people[1].device(5)}
    valley.answer(0, valley.ask(subject), "yes")
    run_tellers(valley.world, valley.tellers, 1200, "teller.certify")
    with pytest.raises(UnknownRules):
        council.compose()


def test_a_charter_cannot_pose_as_a_waiting_effect():
    valley = DelegateFederation("mill")
    entry = valley.decide({**valley.build_charter_change(), "charter": Join(LAND).data()})
    assert entry["kind"] == "lapse"


def test_a_deeply_nested_instruction_does_not_stop_the_epochs():
    valley, choice = DelegateFederation("mill"), "yes"
    for _ in range(11):
        choice = [choice]
    entry = valley.decide({"kind": "instruct", "parent": LAND, "ballot": LAND, "allowed": [choice]})
    assert entry["why"] == "the decision is nested too deeply"


@pytest.mark.parametrize("founded_under", ["folkmoot/6", "folkmoot/7"])
def test_a_text_for_all_is_not_repealed_by_asking_the_councils_of_one_matter(founded_under):
    valley = DelegateFederation("mill", "barn", rules=founded_under)
    valley.hand_up(0, "roads")
    proposal, old = valley.adopt()
    valley.endorse(old)
    body = {"proposal": proposal, "replaces": old, "text": 0}
    text = valley.world.say(VALLEY[0], "proposal.amend", body, (old,), texts=("No stove.",))
    entry = valley.decide(
        {"kind": "adopt", "proposal": proposal, "version": text, "replaces": old, "matter": "roads"}, text
    )
    if founded_under == "folkmoot/6":
        valley.enact(valley.build_charter_change(rules=["folkmoot/7"]))
        entry = valley.endorse(text)
    assert entry["why"] == "the text in force is about another matter"
    assert valley.world.council.head.in_force(proposal).matter == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("asked", "why"),
    [(2, "too few of the present members were asked"), (3, "too few of the present members took part, or agreed")],
)
def test_an_endorsement_needs_most_of_the_councils_that_it_binds_today(asked, why):
    valley = DelegateFederation(*FIVE[:4])
    for place in range(asked):
        valley.hand_up(place, "water")
    _, text = valley.adopt(matter="water")
    ballot = valley.ask(text)
    for place in range(asked, 4):
        valley.hand_up(place, "water")
    assert valley.hear(ballot, {0: "yes", 1: "yes"})["why"] == why
    assert valley.endorse(text)["kind"] == "in-force"


def test_an_endorsement_that_was_opened_under_older_rules_passes_the_door():
    valley = DelegateFederation("mill", "barn", rules="folkmoot/6")
    deadline = valley.world.clock + 86_400_000
    valley.decide(Suspend(valley.seats[1], True).data())
    rigged = valley.ask(valley.adopt()[1], deadline=deadline)
    valley.decide(Suspend(valley.seats[1], False).data())
    fair = valley.ask(valley.adopt()[1], deadline=deadline + 86_400_000)
    valley.enact(valley.build_charter_change(rules=["folkmoot/7"]))
    assert valley.hear(rigged)["why"] == "too few of the present members were asked"
    assert valley.hear(fair)["kind"] == "in-force"


def test_an_old_yes_does_not_endorse_the_same_effect_moved_again():
    valley = DelegateFederation("mill")
    subject = valley.decide(Join(LAND).data())["subject"]
    short, old = valley.ask(subject), valley.ask(subject, deadline=valley.world.clock + 86_400_000)
    assert valley.hear(short, {0: "no"})["kind"] == "returned"
    valley.decide(Join(LAND).data())
    assert valley.hear(old)["kind"] == "lapse"
    ballot = valley.ask(subject, deadline=valley.world.clock + 86_400_000)
    assert list(valley.world.council.ballot_box.ballots[valley.ask(subject)].declines.values()) == ["asked"]
    assert valley.hear(ballot)["kind"] == "join"


def test_one_member_cannot_end_a_waiting_effect_by_a_ballot_too_short_to_answer():
    valley = DelegateFederation("mill")
    subject, ballots = valley.decide(Join(LAND).data())["subject"], valley.world.council.ballot_box.ballots
    short = valley.ask(subject, who=VALLEY[3].device_seed())
    assert list(ballots[short].declines.values()) == ["notice"]
    assert ballots[
        valley.ask(subject, who=VALLEY[3].device_seed(), deadline=valley.world.clock + 4 * 86_400_000)
    ].accepted()


def test_offices_and_lots_put_no_questions_to_the_councils():
    valley = DelegateFederation("mill")
    world, everyone = valley.world, list(valley.world.council.head.members)
    valley.decide({"kind": "office", "office": "Secretary", "members": [membership(world, VALLEY[1])]})
    lot = {"rule": "sortition/1", "options": list("abcde")}
    valley.count(
        open_ballot(world, valley.tellers, lot, effect={"kind": "elect", "office": "Jester", "candidates": everyone})
    )
    assert (world.council.head.offices.keys(), world.council.head.waiting()) == ({"Secretary", "Jester"}, {})


def test_a_motion_cannot_cancel_the_yes_that_the_councils_gave_to_a_parent():
    valley = DelegateFederation("mill")
    land = found_federation(valley, name="The land")
    _, text = land.adopt()
    ballot = land.ask(text)
    relay = {"kind": "instruct", "parent": land.id, "ballot": ballot}
    valley.hear(valley.ask(text, effect=relay))
    land.answer(0, ballot, "no")
    assert land.hear(ballot, {})["kind"] == "in-force"
