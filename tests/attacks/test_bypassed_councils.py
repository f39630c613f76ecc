"""Neither an old epoch, a recalled delegate nor a second ballot takes a member council's say away."""

import pytest

from folkmoot.engine.federation.endorsement_ballots import find_endorsement_ballot
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.epoch.consent import Consent
from folkmoot_protocol.council.epoch.door import find_fault
from folkmoot_protocol.council.federation.adopted_texts import EndorsementReply
from folkmoot_protocol.council.operations.seats import Instruct, Suspend
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import membership
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.real_charters import EarlyWitness
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, DelegateFederation
from tests.support.federations.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate, found_parent
from tests.vectors.council_histories import accept_anyway, cast_in_ballot, run_tellers

pytestmark = pytest.mark.versions("folkmoot/7")

LAND, QUESTION = b"l" * 32, b"q" * 32


def prepare_ballot(valley, subject=None):
    """Return a function that opens a ballot on the present epoch, and returns the rules by which it is declined."""
    world = valley.world
    body = {"title": 0, "epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}}
    deps = tuple(world.council.heads())
    if subject is not None:
        question = {"rule": "majority-qualified/1", "settings": dict(valley.question().settings)}
        body |= {"endorses": subject, "question": question}

    def publish():
        id = world.say(VALLEY[0], "ballot.open", {**body, "deadline": world.clock + 600_000}, texts=("?",), deps=deps)
        run_tellers(world, valley.tellers, 0)
        ballot = world.council.ballot_box.ballots[id]
        assert ballot.accepted() != ballot.refused()
        return list(ballot.declines.values())

    return publish


def test_tellers_decline_a_ballot_from_before_the_first_seat():
    valley = found_federation()
    without_seats = prepare_ballot(valley)
    valley.seat(found_commune("mill", 1))
    with_one_seat = prepare_ballot(valley)
    valley.seat(found_commune("barn", 1))
    assert (without_seats(), with_one_seat()) == (["epoch"], [])


def test_tellers_decline_a_ballot_from_before_a_seat_was_restored():
    valley = DelegateFederation("mill", "barn")
    valley.enact(Suspend(valley.seats[1], True).data())
    _, text = valley.adopt()
    ballot, endorsement = prepare_ballot(valley), prepare_ballot(valley, text)
    valley.enact(Suspend(valley.seats[1], False).data())
    assert ballot() == endorsement() == ["epoch"]
    assert find_endorsement_ballot(valley.world.council, text, 0) is None  # So the tellers ask again.
    assert valley.endorse(text)["kind"] == "in-force"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("share", "people", "is_enough"),
    [((3, 4), 1, False), ((2, 3), 3, False), ((2, 3), 2, True)],
    ids=["councils", "people", "neither"],
)
def test_a_council_that_was_left_out_counts_against_the_threshold(share, people, is_enough):
    communes = found_commune("mill", 2), found_commune("barn", 2), found_commune("weir", people)
    valley = found_federation(*communes, endorsement={"threshold": ["at_least", *share], "notice": 0})
    valley.enact(Suspend(valley.seats[2], True).data())
    world, (_, text) = valley.world, valley.adopt()
    publish = prepare_ballot(valley, text)
    valley.enact(Suspend(valley.seats[2], False).data())
    assert publish() == ["epoch"]
    *_, ballot = world.council.ballot_box.ballots
    accept_anyway(world, valley.tellers, ballot)
    assert valley.hear(ballot).get("why") == (None if is_enough else lapse_reasons.TOO_FEW_AGREED)
    assert world.council.head.is_version_in_force(text) == is_enough
    assert is_enough or valley.endorse(text)["kind"] == "in-force"


@pytest.mark.parametrize(("councils", "agreed", "fault"), [(2, 1, lapse_reasons.TOO_FEW_AGREED), (3, 2, "")])
def test_a_relay_needs_most_councils_even_if_the_charter_has_no_threshold_today(councils, agreed, fault):
    communes = [found_commune(name, 1) for name in ("mill", "barn", "weir")[:councils]]
    valley = TieredWorld(found_parent(), VALLEY, communes)
    state, seats = valley.world.council.head, frozenset(valley.seats)
    assert state.charter.endorsement is None
    consent = Consent("ballot", dict.fromkeys(valley.seats[:agreed], b""), asked=seats, voted=seats)
    assert find_fault(state, EndorsementReply(LAND, QUESTION, True), consent) == fault


def test_only_a_refusal_undoes_the_yes_of_a_relay():
    valley = found_federation()
    valley.enact({"kind": "join", "parent": LAND})
    valley.below = found_commune("mill", 1), found_commune("barn", 1), found_commune("weir", 2)
    valley.seats = [*map(valley.seat, valley.below)]

    def relay(answers, question=QUESTION):
        ballot = valley.ask(question, effect={"kind": "instruct", "parent": LAND, "ballot": question})
        entry = valley.hear(ballot, answers)
        return entry["why"] if entry["kind"] == "lapse" else entry["split"][0][2]

    assert relay({0: "no", 1: "yes", 2: "yes"}) == "yes"
    *_, first = valley.world.council.ballot_box.ballots.values()
    assert relay({}) == relay({0: "no"}) == lapse_reasons.COUNCILS_ANSWERED
    assert find_endorsement_ballot(valley.world.council, QUESTION, 0, Instruct(LAND, QUESTION)) is first
    assert relay({}, b"o" * 32) == "no"
    assert relay({2: "no"}) == "no"  # One council of three, but half of the people.


def test_a_running_relay_counts_after_the_charter_has_dropped_endorsements():
    valley = DelegateFederation("mill")
    valley.enact({"kind": "join", "parent": LAND})
    effect = {"kind": "instruct", "parent": LAND, "ballot": QUESTION}
    relay = valley.ask(QUESTION, effect=effect, deadline=valley.world.clock + 3_600_000)
    valley.enact(valley.build_charter_change(endorsement=None))
    assert valley.world.council.charter.endorsement is None
    assert valley.hear(relay)["split"] == [[1, 1, "yes"]]


def test_tellers_decline_an_endorsement_from_before_a_council_handed_its_matter_up():
    valley = DelegateFederation("mill", "barn", "weir")
    valley.hand_up(0, "water")
    _, text = valley.adopt(matter="water")
    too_old = prepare_ballot(valley, text)
    valley.hand_up(1, "water")
    recent = prepare_ballot(valley, text)
    valley.hand_up(2, "roads")
    assert (too_old(), recent()) == (["epoch"], [])


@pytest.mark.parametrize("is_recalled", [False, True])
def test_a_recalled_delegate_does_not_sign_for_her_seat(is_recalled):
    valley = DelegateFederation("mill", "barn", endorsement=None)
    world = valley.world
    ballot = valley.open_vote(effect={"kind": "remove", "membership": membership(world, VALLEY[3])})
    valley.adopt()
    valley.vote(0, ballot, "yes")
    valley.vote(1, ballot, "yes")
    for who in VALLEY[:2]:
        cast_in_ballot(world, ballot, who, "yes")
    unseen, known = copy_world(world), len(world.said)
    if is_recalled:
        valley.recall(0)
        valley.bring(0)
    run_tellers(unseen, [TellerTasks(unseen.council, world.teller.seed, EarlyWitness())], 10**6, "teller.certify")
    for envelope in unseen.said[known:]:
        world.insert(envelope)
    world.epoch()
    assert valley.came_of(ballot).get("why") == (lapse_reasons.TOO_FEW_AGREED if is_recalled else None)


def test_a_seat_keeps_its_shares_when_its_epochs_are_carried():
    majority = {"base": "cast", "threshold": ["more_than", 1, 2], "of": "shares"}
    assembly = {"notice": 0, "vote": 60, "quorum": ["at_least", 1, 2], "of": "heads", "proxies": 0}
    rules = ["folkmoot/7", "folkmoot/assembly/1", "folkmoot/shares/1"]
    world = found_parent(rules=rules, assembly={**assembly, "majorities": [["usual", majority]]}, shares=1)
    mill = found_commune("mill", 1)
    valley = TieredWorld(world, VALLEY, [mill])
    (seat,) = valley.seats
    valley.decide({"kind": "shares", "shares": [[seat, 100]]})
    mill.decide(build_mandate(mill.world, world, mill.people[0]))
    valley.bring(0)
    motion = world.move(VALLEY[0], {"kind": "remove", "membership": seat})
    for who in VALLEY[1:]:
        world.assent(who, motion)
    world.epoch()
    assert world.council.head.members[seat].shares == 100


def test_only_another_relay_replaces_the_answer_of_the_member_councils():
    valley = DelegateFederation("mill")
    valley.enact({"kind": "join", "parent": LAND})
    relay = {"kind": "instruct", "parent": LAND, "ballot": QUESTION}

    def instruct_alone(question):
        ballot = valley.open_vote(effect={**relay, "ballot": question, "split": [[1, 1, "yes"]]})
        for who in VALLEY:
            cast_in_ballot(valley.world, ballot, who, "yes")
        valley.count(ballot)
        return valley.came_of(ballot)

    for answer in ("no", "yes"):
        assert valley.hear(valley.ask(QUESTION, effect=relay), {0: answer})["split"] == [[1, 1, answer]]
    assert instruct_alone(QUESTION)["why"] == lapse_reasons.COUNCILS_ANSWERED
    assert instruct_alone(b"o" * 32)["alone"]


@pytest.mark.parametrize(("version", "age"), [("folkmoot/6", 1), ("folkmoot/7", 0)])
def test_a_delegate_cannot_age_motions_by_asking_in_vain(version, age):
    valley = DelegateFederation("mill", rules=version)
    council, (_, text) = valley.world.council, valley.adopt()
    before = council.head.history.count
    ballot = valley.ask(text, who=valley.below[0].people[0].device_seed(DELEGATE_DEVICE))
    assert valley.hear(ballot, {})["kind"] == "returned"
    assert council.head.history.count - before == age
