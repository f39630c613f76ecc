"""Tests of rules for ballots that only rare questions, rolls or orders of events reach."""

from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SHARES_RULES
from folkmoot_protocol.council.epoch.consent import Consent
from folkmoot_protocol.council.federation.adopted_texts import EndorsementReply
from folkmoot_protocol.council.federation.endorsement_consent import find_endorsement_fault
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.seats import ElectDelegates
from tests.attacks.councils import leave
from tests.support.assemblies.assembly_evenings import SHARED_RULES
from tests.support.councils.deciding_councils import PLAIN, V3World
from tests.support.councils.small_councils import Person, default_rules
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import make_delegate
from tests.support.harness.table_tests import for_each_row
from tests.vectors.council_histories import open_ballot

ABOVE = b"a" * 32
ELECTION = {"rule": "approval/1", "options": ["Ben", "nobody"]}


def build_election(street, options):
    """Return the effect of an election of delegates, in which Ben is the first option and nobody is each other."""
    ben = make_delegate(street.people[1], street.world.council.id, ABOVE)
    return ElectDelegates(ABOVE, [ben, *[None] * (options - 1)], 0, LATEST).data()


def test_an_election_of_delegates_needs_a_rule_for_elections_and_a_candidate_for_each_option():
    street = V3World("Ben")
    for question, options, expected in (
        (ELECTION, 2, None),
        (ELECTION, 1, "ballot-election"),
        (ELECTION, 3, "ballot-election"),
        ({**ELECTION, "rule": "equal-shares-cost/1", "settings": {"budget": 2, "costs": [1, 1]}}, 2, "ballot-election"),
    ):
        ballot = open_ballot(street.world, [], question, effect=build_election(street, options))
        refusal = street.world.council.without_effect.get(ballot)
        assert (refusal and refusal.rule) == expected, (question, options)


@default_rules("folkmoot/3")
def test_an_election_that_no_delegate_wins_gives_no_mandate():
    street = V3World("Ben")
    street.decide(2, {"kind": "join", "parent": ABOVE})
    street.sleep()
    ballot = street.vote(build_election(street, 2), **ELECTION)
    street.say(ballot, [1], [1])
    assert street.end(ballot)["kind"] == "decision"


def test_someone_who_joins_as_a_ballot_opens_has_the_default_shares():
    street = V3World("Ben", rules=[NEWEST_RULES, ASSEMBLY_RULES, SHARES_RULES], assembly=SHARED_RULES, shares=1)
    world = street.world
    newcomer = world.request(world.invite(world.founder), Person("Cyd"))
    world.assent(street.people[1], world.move(world.founder, {"kind": "admit", "request": newcomer}, (newcomer,)))
    ballot = world.council.ballot_box.ballots[street.vote(None)]
    assert newcomer not in ballot.whole
    street.end(ballot.id)
    assert ballot.list_shares()[newcomer] == 1


def test_a_withdrawal_by_the_opener_holds_after_she_has_left():
    street = V3World("Ben", "Cyd")
    world, ada = street.world, street.people[0]
    ballot = world.council.ballot_box.ballots[open_ballot(world, [], PLAIN)]
    world.say(ada, "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,))
    leave(world, ada)
    assert street.sleep() == ["leave"]
    assert ballot.called_off() == "opener"


@for_each_row("rules, can_withdraw", [("folkmoot/6", True), ("folkmoot/7", False)])
def test_only_older_rules_let_a_ballot_with_seats_be_withdrawn(rules, can_withdraw):
    with default_rules(rules):
        valley = FederationBallot()
    world = valley.parent
    withdrawal = world.say(world.founder, "ballot.withdraw", {"ballot": valley.ballot}, (valley.ballot,))
    assert (withdrawal not in world.council.without_effect) is can_withdraw
    assert bool(world.council.ballot_box.ballots[valley.ballot].list_withdrawing_rolls()) is can_withdraw


def test_an_instruction_for_half_of_a_seats_vote_casts_only_half():
    valley = FederationBallot()
    valley.instruct(split=[[1, 2, "yes"]])
    assert valley.answers()["yes"] == "1/2"


def test_only_a_usable_report_with_an_instruction_is_an_answer():
    valley = FederationBallot()
    council = valley.parent.council
    standpoints = council.ballot_box.ballots[valley.ballot].standpoints
    valley.tells()
    assert not standpoints.list_answering_seats()
    late = valley.instruct(split=YES)
    assert standpoints.list_answering_seats() == {valley.seat}
    link = council.head.seats[valley.seat]
    assert not standpoints.lack(valley.seat, link, frozenset())
    assert standpoints.lack(valley.seat, link, frozenset(), is_usable=lambda report: report != late)


def test_a_delegate_is_judged_by_the_vote_that_was_in_time():
    valley = FederationBallot()
    vote = valley.says("yes")
    valley.instruct(split=YES)
    valley.answers()
    valley.says("no", revision=1, replaces=vote)
    assert valley.parent.council.ballot_box.ballots[valley.ballot].obedience()[valley.seat].verdict == "as told"


@for_each_row("rules, notice, fault", [("folkmoot/6", 500, ""), ("folkmoot/7", 0, lapse_reasons.TOO_FEW_AGREED)])
def test_only_newer_rules_shorten_the_notice_of_a_relay_and_count_its_yeses_again(rules, notice, fault):
    valley = DelegateFederation("mill", "barn", "weir", rules=rules)
    valley.enact(valley.build_charter_change(endorsement={"threshold": ["at_least", 3, 4], "notice": 500}))
    council, parents_ballot = valley.world.council, bytes(32)
    relay = valley.ask(bytes(32), effect={"kind": "instruct", "parent": ABOVE, "ballot": parents_ballot})
    assert council.ballot_box.ballots[relay].notice == notice
    asked = frozenset(valley.seats)
    consent = Consent("ballot", dict.fromkeys(valley.seats[:2], b""), asked=asked, voted=asked)
    assert find_endorsement_fault(council.head, EndorsementReply(ABOVE, parents_ballot, True), consent) == fault
