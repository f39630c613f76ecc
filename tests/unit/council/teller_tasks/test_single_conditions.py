"""Tests of single conditions under which a teller accepts a ballot, keeps a key or lists a vote."""

from folkmoot_protocol.council.operations.seats import Suspend
from folkmoot_protocol.council.teller_tasks import accepting_ballots
from folkmoot_protocol.council.teller_tasks.accepting_ballots import is_roll_settled, is_text_erased
from folkmoot_protocol.council.teller_tasks.accepting_keys import KEY_SHARING_PERIOD
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import (
    KEY_RETENTION,
    compute_latest_end,
    has_conflicting_values,
    is_unopenable,
)
from folkmoot_protocol.council.voting.lost_keys import LOST_KEY_RULE
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.attacks.councils import found_with_members, new_tellers, revoke
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.councils.deciding_councils import PLAIN, V3World, cashier_effect
from tests.support.councils.four_tellers import DAY, HALLS
from tests.support.councils.roll_changes import rekey
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, default_rules
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.federation_ballots import FederationBallot
from tests.support.federations.federations import build_mandate, decide
from tests.support.harness.table_tests import for_each_row
from tests.unit.council.teller_tasks.test_opening_secret_votes import TimedReceiver, get_teller_index, open_and_vote
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

CALL = "-21 18:00 Ana calls accounts=ordinary"


def found_with_four_tellers(**durations):
    """Return a council of Ada and Ben, and the tasks of its tellers."""
    world, _ = found_with_members("Ben", halls=HALLS, durations={"discussion": 0, "notice": 0, **durations})
    return world, [TellerTasks(world.council, teller.seed, PunctualWitness()) for teller in HALLS]


def open_unanswered(world, *needs, **more):
    """Return a new ballot that no teller has seen."""
    return world.council.ballot_box.ballots[open_ballot(world, [], PLAIN, needs, **more)]


def answer(world, ballot, teller, rule=""):
    """Let a teller accept a ballot, or decline it by this rule."""
    kind, body = ("teller.decline", {"rule": rule}) if rule else ("teller.accept", {"commitment": bytes(32)})
    world.insert(world.draft(teller.seed, kind, {"ballot": ballot.id, **body}, (ballot.id,)))


def find_fault(teller, ballot, world):
    return teller._ballots._answers.fault(ballot, world.clock)


# --- accepting ------------------------------------------------------------------------------------


@for_each_row(
    "accepting, declining, is_accepted",
    [((1, 2, 3), (), True), ((1, 2), (), False), ((0,), (1,), True), ((0,), (1, 2), False)],
)
def test_a_teller_regards_a_ballot_as_running_if_it_or_a_quorum_accepted(accepting, declining, is_accepted):
    world, tellers = found_with_four_tellers()
    ballot = open_unanswered(world)
    for number in accepting:
        answer(world, ballot, HALLS[number])
    for number in declining:
        answer(world, ballot, HALLS[number], "notice")
    assert tellers[0]._ballots._answers._is_accepted(ballot) is is_accepted


def test_a_returning_teller_does_not_join_a_withdrawn_ballot():
    world, (absent, *others) = found_with_four_tellers()
    ballot = world.council.ballot_box.ballots[open_ballot(world, others, PLAIN)]
    assert absent._ballots._answers.joins(ballot, world.clock)
    world.say(world.founder, "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,))
    run_tellers(world, others, 120, "teller.certify")
    assert ballot.withdrawn()
    assert not absent._ballots._answers.joins(ballot, world.clock)


def test_a_teller_declines_ballots_from_its_vote_for_other_tellers_until_a_quorum_abandons_the_round():
    world, tellers = found_with_four_tellers()
    council = world.council
    ballot = open_ballot(world, tellers, PLAIN)
    motion = world.move(world.founder, new_tellers(council, Teller("new")).data())
    world.assent(Person("Ben"), motion)
    agreement = council.ballot_box.epoch(council.head.number).agreement
    (proposer,) = [teller for teller in tellers if teller.key == agreement.proposer(0)]
    faults = []
    for kind in ("teller.propose", "teller.prevote"):
        run_tellers(world, [proposer], 60, kind)
        faults.append(find_fault(proposer, council.ballot_box.ballots[ballot], world))
    body = {"of": council.head.digest, "instance": 0, "round": 0, "value": NIL_VALUE}
    for teller in tellers:
        if teller is not proposer:
            world.insert(world.draft(teller.seed, "teller.precommit", body, (council.branch.links[-1].operation,)))
            faults.append(find_fault(proposer, council.ballot_box.ballots[ballot], world))
    assert faults == ["", "epoch", "epoch", "epoch", ""]


def test_an_open_ballot_has_no_conflicting_lists_to_decrypt():
    street = V3World("Ben")
    ballot = street.world.council.ballot_box.ballots[street.vote(None)]
    street.end(ballot.id)
    attempt, other = ballot.current, bytes([7]) * 32
    attempt.values[other] = tuple(attempt.closes)
    attempt.agreement.precommits[1] = {other: {street.world.teller.key: [other]}}
    assert not has_conflicting_values(ballot)


def test_a_committees_ballot_is_declined_once_the_committee_has_changed():
    street = V3World("Ben", "Cyd")
    world, ids = street.world, street.ids
    committee = {"committee": "Roads", "remit": "Holes"}
    street.decide(3, {"kind": "form", **committee, "members": [ids["Ada"], ids["Ben"]]})
    street.sleep()
    ballot = open_unanswered(world, committee="Roads")
    assert find_fault(street.duty[0], ballot, world) == ""
    street.decide(3, {"kind": "dissolve", "committee": "Roads"})
    assert street.sleep() == ["dissolve"]
    assert find_fault(street.duty[0], ballot, world) == "epoch"


def test_a_ballot_that_would_adopt_an_erased_text_cannot_be_read():
    street = V3World("Ben")
    world, ben = street.world, street.people[1]
    text = world.proposal(ben)
    world.say(ben, "talk.erase", {"operation": text, "attachments": [0, 1]}, (text,))
    ballot = open_unanswered(world, text, effect={"kind": "adopt", "proposal": text, "version": text})
    assert is_text_erased(world.council, ballot)


def test_a_suspended_seat_does_not_outdate_an_endorsement():
    valley = DelegateFederation("mill", "barn", "weir")
    for index, child in enumerate(valley.below):
        child.decide({"kind": "hand-up", "parent": valley.id, "matter": "water", "handed": True})
        valley.bring(index)
    valley.enact(Suspend(valley.seats[2], True).data())
    _, version = valley.adopt(matter="water")
    ballot = valley.world.council.ballot_box.ballots[valley.ask(version)]
    assert ballot.roll.keys() == set(valley.seats[:2])
    assert ballot.accepted()


@default_rules("folkmoot/3")
def test_older_rules_decline_a_ballot_on_a_very_old_epoch(monkeypatch):
    monkeypatch.setattr(accepting_ballots, "MAX_BALLOT_EPOCHS", 2)
    street = V3World("Ben")
    ballot = open_unanswered(street.world)
    for kind, fault in (("member.absent", ""), ("member.return", "epoch")):
        street.world.say(street.people[1], kind, {})
        street.sleep()
        assert find_fault(street.duty[0], ballot, street.world) == fault


@default_rules("folkmoot/3")
def test_older_rules_decline_a_ballot_that_misses_a_renewed_mandate():
    valley = FederationBallot(until=300_000)
    ballot = open_unanswered(valley.parent)
    assert find_fault(valley.tellers[0], ballot, valley.parent) == ""
    decide(valley.child, valley.people, build_mandate(valley.child, valley.parent, valley.ben))
    valley.bring()
    assert find_fault(valley.tellers[0], ballot, valley.parent) == "epoch"


def test_the_roll_is_not_settled_while_the_office_that_opens_ballots_changes():
    street = V3World("Ben", ballots={"openers": "Cashier"})
    street.decide(2, cashier_effect(street, "Ben"))
    assert not is_roll_settled(street.world.council)


# --- keys of secret ballots -----------------------------------------------------------------------


def test_a_returning_teller_joins_running_ballots_that_share_a_key_and_keeps_it_for_them():
    lane = SecretCouncil()
    world = lane.world
    keys = lane.council.ballot_box.keys.to_name([teller.key for teller in world.tellers])
    deadline = world.clock + DAY
    first, near, far = (
        open_unanswered(world, *keys, secret=keys, deadline=deadline + later)
        for later in (0, KEY_SHARING_PERIOD, KEY_SHARING_PERIOD + 1)
    )
    for teller in world.tellers[1:]:
        answer(world, first, teller)
    tasks = lane.tellers[0]._ballots
    assert tasks._answers.joins(first, world.clock)
    assert tasks.opening._list_key_users([first.id, near.id, far.id]) == [first, near]


def test_a_loss_is_only_reported_for_an_accepted_ballot_that_could_still_be_opened():
    lane = SecretCouncil(profile="1")
    world, opening = lane.world, lane.tellers[0]._ballots.opening
    keys = lane.council.ballot_box.keys.to_name([world.teller.key])
    ballot = open_unanswered(world, *keys, secret=keys)
    assert not opening._must_report_loss(ballot, world.clock)
    answer(world, ballot, world.teller)
    assert opening._must_report_loss(ballot, world.clock)
    assert not opening._must_report_loss(ballot, compute_latest_end(ballot) + KEY_RETENTION)


@for_each_row("rules, expected", [([""], False), (["notice"], True), (["", LOST_KEY_RULE], True)])
def test_a_ballot_on_the_tellers_first_epoch_can_be_opened_unless_they_gave_it_up(rules, expected):
    lane = SecretCouncil(profile="1")
    keys = lane.council.ballot_box.keys.to_name([lane.world.teller.key])
    ballot = open_unanswered(lane.world, *keys, secret=keys)
    assert ballot.epoch == lane.council.head.replaced
    for rule in rules:
        answer(lane.world, ballot, lane.world.teller, rule)
    assert is_unopenable(lane.council, ballot, lane.world.clock) is expected


def test_no_teller_continues_to_decrypt_a_ballot_that_was_given_up():
    """Otherwise the next teller would follow at once the valid turn of a liar, who has also signed a false one."""
    lane = SecretCouncil("Ben", "Cyd", profile="4")
    world = lane.world
    ballot = open_and_vote(lane)
    lane.open(PLAIN, list(ballot.body.secret), deadline=world.clock + DAY)  # The tellers keep the keys for this one.
    lane.run(900, until="teller.unseal")
    (turn,) = ballot.votes.turns.values()
    first, second, third = (get_teller_index(lane, key) for key in ballot.votes.quorums[turn.quorum])
    valid = world.said[-1]
    rows, proof = valid.contents
    parts = (rows, Content(b"", bytes(len(proof.data))))
    liar, body = world.tellers[first], valid.operation.body
    world.insert(world.draft(liar.seed, "teller.unseal", body, contents=parts, deps=valid.operation.deps))
    for number in (first, third):
        answer(world, ballot, world.tellers[number], LOST_KEY_RULE)
    lane.run(120, second)
    assert [one.teller for one in ballot.votes.turns.values()] == [liar.key] * 2


# --- lists of votes -------------------------------------------------------------------------------


def test_an_extension_does_not_revive_the_vote_of_a_device_that_was_revoked_before_it():
    street = V3World("Ben", "Cyd")
    world = street.world
    ballot = world.council.ballot_box.ballots[street.vote(None)]
    kept, _ = (cast_in_ballot(world, ballot.id, who, "yes") for who in street.people[:2])
    revoke(world, street.people[1])
    world.clock += DAY
    teller = TellerTasks(world.council, world.teller.seed, PunctualWitness())
    run_tellers(world, [teller], 120)
    assert ballot.current.number == 1
    assert teller._ballots._time.casts(ballot, ballot.current) == [kept]


@for_each_row("delay, is_listed", [(-1, False), (0, True)])
def test_new_keys_only_end_a_vote_if_they_arrive_before_the_deadline(delay, is_listed):
    street = V3World("Ben", "Cyd")
    world, ben = street.world, street.people[1]
    ballot = world.council.ballot_box.ballots[street.vote(None)]
    vote = cast_in_ballot(world, ballot.id, ben, "yes")
    street.decide(3, rekey(world, ben, Person("Ben", 1)))
    assert street.sleep() == ["rekey"]
    receiver = TimedReceiver({world.council.branch.links[-1].operation: ballot.current.deadline + delay})
    teller = TellerTasks(world.council, world.teller.seed, receiver)
    assert (vote in teller._ballots._time.casts(ballot, ballot.current)) is is_listed


def test_a_teller_lists_no_vote_of_a_withdrawn_item():
    lines = ["0 20:05 Ana opens accounts 5", "0 20:06 Ana votes accounts yes", "0 20:07 Ana withdraws accounts"]
    ballot = AssemblyEvening([CALL, *lines]).get_ballot("accounts")
    assert [close.casts for close in ballot.current.closes.values()] == [frozenset()]


def test_a_teller_notices_that_a_device_which_appointed_a_proxy_was_revoked_during_an_extension():
    lines = ["-2 10:00 Olga@old gives Ben", "0 20:05 Ana opens accounts 5", "0 20:08 T1 sleeps", "0 20:30 T1 wakes"]
    evening = AssemblyEvening([CALL, *lines, "0 20:32 Olga loses old"], ends=False)
    teller = evening["t0"]
    ballot = teller.council.ballot_box.ballots[evening.get_ballot("accounts").id]
    assert teller.duty._ballots._time.has_new_revocation(ballot, ballot.instances[1])


@for_each_row("cut_off, witnesses", [((0,), (1, 2)), ((0, 1, 2), (0, 1, 2))])
def test_only_attending_tellers_show_what_preceded_a_decision_unless_none_attended(cut_off, witnesses):
    world, tellers = found_with_four_tellers(extensions=0)
    for number in cut_off:
        tellers[number] = TellerTasks(
            world.council, HALLS[number].seed, PunctualWitness(), check_connection=lambda deadline: False
        )
    effect = {"kind": "office", "office": "Cook", "members": [world.council.id]}
    ballot = world.council.ballot_box.ballots[open_ballot(world, tellers[:3], PLAIN, effect=effect)]
    for who in (world.founder, Person("Ben")):
        cast_in_ballot(world, ballot.id, who, "yes")
    run_tellers(world, tellers[:3], 900, "teller.certify")
    (entry,) = world.council.compose().effects
    closes, _ = world.council.ballot_box.closes_of(entry)
    assert {ballot.current.closes[id].teller for id in closes} == {HALLS[number].key for number in witnesses}
