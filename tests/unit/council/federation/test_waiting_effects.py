"""What becomes of an effect that waits for the member councils, and what those who read the epochs make of it."""

import pytest

from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from folkmoot.engine.tellers.ways import is_due_above
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.federation import waiting_effects
from folkmoot_protocol.council.federation.epochs_to_carry import find_next_carriage
from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.council.operations.seats import Join, Suspend
from folkmoot_protocol.light_client.trace import verify_leg
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import copy_council, leave, sign_new_teller
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate, submit_application, synced_light_client
from tests.support.federations.reviewed_federations import ReviewedFederation
from tests.vectors.council_histories import cast_in_ballot, open_ballot

LAND = b"l" * 32
JOIN = Join(LAND).data()


@pytest.fixture
def valley():
    """A federation of two communes. Afterwards, a node that reads its log must reach the same state."""
    valley = DelegateFederation("mill", "barn")
    yield valley
    assert comparable_state(copy_council(valley.world)) == comparable_state(valley.world.council)


def index_log(world):
    return {envelope.operation.id: envelope for envelope in world.said}


def test_a_light_client_sees_an_effect_only_once_it_is_endorsed(valley):
    world, subject = valley.world, valley.decide(JOIN)["subject"]
    assert world.council.data()["pending"] == [[subject, world.council.head.number, False]]
    assert not synced_light_client(world.council, world.said).tip.parents
    assert valley.endorse(subject)["endorsed"] == subject
    assert LAND in synced_light_client(world.council, world.said).tip.parents
    assert "pending" not in world.council.data()


def test_only_the_endorsement_of_an_instruction_is_due_in_a_parent(valley):
    council = valley.world.council
    instruct = {"kind": "instruct", "parent": LAND, "ballot": bytes(32), "split": [[1, 1, "yes"]]}
    ballots = [valley.ask(valley.decide(effect)["subject"]) for effect in (JOIN, instruct)]
    assert [is_due_above(council, council.ballot_box.ballots[id]) for id in ballots] == [False, True]


def test_a_saved_state_continues_with_what_waits(valley):
    subjects = [valley.decide(JOIN)["subject"], valley.decide(valley.build_charter_change(name="Dale"))["charter"]]
    (loaded, _), known = unpack_state(pack_state(valley.world.council, [])), len(valley.world.said)
    for subject in subjects:
        valley.endorse(subject)
    for envelope in valley.world.said[known:]:
        loaded.insert(envelope)
    assert (loaded.head.parents, loaded.charter.name) == ({LAND}, "Dale")


@pytest.mark.parametrize(("answer", "kind"), [("no", "returned"), ("yes", "lapse")])
def test_an_effect_stops_waiting_if_it_is_refused_or_impossible(valley, answer, kind):
    subject = valley.decide({"kind": "part", "parent": LAND})["subject"]
    assert valley.endorse(subject, {0: answer, 1: answer})["kind"] == kind
    assert not valley.world.council.head.waiting()


def test_an_invalid_charter_lapses_once_it_is_endorsed(valley):
    subject = valley.decide(valley.build_charter_change(name=" "))["charter"]
    assert valley.endorse(subject)["why"].startswith(lapse_reasons.CHARTER_INVALID)


def test_deciding_the_same_again_keeps_the_councils_answers(valley):
    ballot = valley.ask(valley.decide(JOIN)["subject"])
    assert valley.decide(JOIN)["why"] == lapse_reasons.SAME_DECIDED
    assert valley.hear(ballot)["kind"] == "join"


def test_a_rival_decision_ends_a_waiting_effect(valley):
    land = found_commune("land", 1)
    valley.enact(Join(land.id).data())
    first = valley.decide(build_mandate(valley.world, land.world, VALLEY[0]))["subject"]
    ballot = valley.ask(first)
    second = valley.decide(build_mandate(valley.world, land.world, VALLEY[1]))
    assert second["supersedes"] == [first]
    assert valley.hear(ballot)["kind"] == "lapse"
    assert valley.endorse(second["subject"])["kind"] == "mandate"
    renewal = valley.decide(build_mandate(valley.world, land.world, VALLEY[1], device=6))["subject"]
    assert valley.decide({"kind": "recall", "parent": land.id, "person": VALLEY[1].key})["supersedes"] == [renewal]
    assert not valley.world.council.head.pending


def test_only_so_many_effects_wait(monkeypatch, valley):
    monkeypatch.setattr(waiting_effects, "MAX_WAITING", 2)
    entries = [valley.decide(Join(bytes([number]) * 32).data()) for number in range(3)]
    assert [entry.get("why") for entry in entries] == [None, None, lapse_reasons.TOO_MANY_WAITING]


@pytest.mark.parametrize(("is_decided_first", "kind"), [(True, "admit"), (False, "lapse")])
def test_an_invitation_can_only_be_withdrawn_until_the_delegates_decide(valley, is_decided_first, kind):
    world, invitation = valley.world, valley.world.invite(VALLEY[0])
    request = world.request(invitation, Person("Eve"))
    if is_decided_first:
        valley.decide({"kind": "admit", "request": request}, request)
    world.say(VALLEY[0], "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    if not is_decided_first:
        valley.decide({"kind": "admit", "request": request}, request)
    assert valley.endorse(*world.council.head.pending)["kind"] == kind


@pytest.mark.parametrize(("answer", "kind"), [("yes", "hand-up"), ("no", "lapse")])
def test_an_endorsed_effect_about_a_parent_waits_for_the_join(valley, answer, kind):
    join = valley.decide(JOIN)["subject"]
    matter = valley.decide({"kind": "hand-up", "parent": LAND, "matter": "water", "handed": True})["subject"]
    ballot = valley.ask(matter)
    assert valley.hear(ballot)["kind"] == "endorsed"
    assert valley.endorse(matter, {})["why"] == lapse_reasons.SAME_DECIDED
    valley.endorse(join, {0: answer, 1: answer})
    assert (valley.came_of(ballot)["kind"], valley.world.council.head.pending) == (kind, {})


@pytest.mark.slow
@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_a_delegates_vote_is_traced_to_the_endorsement_of_her_mandate(valley, order):
    land = found_federation(name="The land")
    effects = [Join(land.id).data(), build_mandate(valley.world, land.world, VALLEY[1])]
    subjects = [valley.decide(effect)["subject"] for effect in effects]
    for index in order:
        valley.endorse(subjects[index])
    application = submit_application(land.world, VALLEY[0], valley.world)
    land.decide({"kind": "seat", "application": application}, application)
    ballot = open_ballot(land.world, land.tellers, {"rule": "majority-simple/1"})
    vote = land.world.say(
        VALLEY[1], "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5
    )
    for who in VALLEY:
        cast_in_ballot(land.world, ballot, who, "yes")
    land.count(ballot)
    top, log = land.world.council, index_log(land.world)
    step = verify_leg(None, build_first_leg(top, log.get, top.ballot_box.ballots[ballot]))
    step = verify_leg(step, build_next_leg(valley.world.council, index_log(valley.world).get, step, [log[vote]]))
    assert valley.world.council.ballot_box.ballots[step.decided.ballot].body.endorses == subjects[1]
    mill = valley.below[0].world
    assert verify_leg(step, build_next_leg(mill.council, index_log(mill).get, step)).line.council == mill.council.id


@pytest.mark.parametrize(("leaving", "parents"), [(1, {LAND}), (2, set())])
def test_the_councils_that_stay_decide_and_nothing_waits_for_none(valley, leaving, parents):
    ballot = valley.ask(valley.decide(JOIN)["subject"])
    valley.answer(1, ballot, "yes")
    for place in range(leaving):
        valley.below[place].decide({"kind": "part", "parent": valley.id})
        valley.bring(place)
    valley.count(ballot)
    assert (valley.world.council.head.parents, valley.world.council.head.pending) == (parents, {})


@pytest.mark.parametrize("change", [{"endorsement": None}, {"rules": ["folkmoot/6"]}])
def test_a_charter_under_which_effects_do_not_wait_returns_them(valley, change):
    subject = valley.decide(JOIN)["subject"]
    valley.enact(valley.build_charter_change(**change))
    entry = valley.world.council.branch.links[-1].effects[-1]
    assert entry == {"kind": "returned", "version": subject, "why": lapse_reasons.COUNCILS_NOT_ASKED}
    assert valley.decide(JOIN)["kind"] == "join"


def test_a_seat_is_restored_without_asking_only_if_no_council_can_be_asked(valley):
    for seat in valley.seats:
        assert valley.enact(Suspend(seat, True).data())["kind"] == "suspend"
    assert [valley.decide(Suspend(seat, False).data())["kind"] for seat in valley.seats] == ["suspend", "referred"]


def test_a_forming_federation_can_ask_its_councils():
    valley = DelegateFederation("mill", least=5)
    leave(valley.world, VALLEY[3])
    valley.world.epoch()
    assert valley.world.council.head.forming
    request = valley.world.request(valley.world.invite(VALLEY[0]), Person("Eve"))
    assert valley.enact({"kind": "admit", "request": request}, request)["kind"] == "admit"


@pytest.mark.parametrize(
    ("names", "answers", "kind"),
    [(["mill"], {}, "believe"), (["mill", "oak"], {1: "yes"}, "believe"), (["mill", "oak"], {}, "returned")],
)
def test_all_other_councils_suffice_to_believe_one_that_lost_its_teller(names, answers, kind):
    valley = DelegateFederation(*names)
    mill, parent, seat = valley.below[0].world, valley.world, valley.seats[0]
    mill.insert(sign_new_teller(mill, *valley.below[0].people))
    log = index_log(mill)
    part = Content(b"", find_next_carriage(parent.council, mill.council, seat, lambda id: log[id].parts()).epochs)
    parent.insert(parent.draft(parent.teller.seed, "seat.carry", {"seat": seat, "epochs": 0}, contents=(part,)))
    entry = valley.decide({"kind": "believe", "seat": seat, "epoch": mill.council.head.digest})
    assert valley.endorse(entry["subject"], answers)["kind"] == kind


def test_a_text_can_be_extended_to_all_councils(valley):
    valley.hand_up(0, "roads")
    proposal, text = valley.adopt(matter="roads")
    valley.endorse(text)
    valley.enact({"kind": "adopt", "proposal": proposal, "version": text, "replaces": text}, text)
    assert valley.world.council.head.in_force(proposal).matter == ""


def test_a_reviewer_cannot_hold_up_an_effect():
    valley = ReviewedFederation()
    subject = valley.top.decide(JOIN)["subject"]
    ballot = valley.ask(subject)
    valley.says("ask", subject, "Why?")
    valley.says("stay", subject, "Think again.")
    assert (valley.open_questions(subject), valley.state.stayed) == ((), {})
    assert valley.top.hear(ballot)["kind"] == "join"


@pytest.mark.parametrize(("rules", "closed_at_once"), [("folkmoot/6", 1), ("folkmoot/7", 0)])
def test_a_report_closes_its_period_once_it_is_in_force(rules, closed_at_once):
    valley = DelegateFederation("mill", rules=rules)
    world, report = valley.world, valley.world.proposal(VALLEY[0])
    close = world.say(VALLEY[0], "book.close", {"on": report, "balances": compute_balances_digest({})}, (report,))
    valley.decide({"kind": "adopt", "proposal": report, "version": report}, report)
    assert len(world.council.book.periods()) == closed_at_once
    valley.endorse(report)
    assert [period.close for period in world.council.book.periods()] == [close]


def test_an_effect_about_a_present_parent_does_not_wait_for_a_second_join(valley):
    valley.enact(JOIN)
    assert valley.decide(JOIN)["kind"] == "referred"
    assert valley.enact({"kind": "hand-up", "parent": LAND, "matter": "water", "handed": True})["kind"] == "hand-up"
