"""The few who founded a council cannot decide for the many who joined later, even if the teller lies."""

import pytest

from folkmoot.engine.councils.founding_rules import build_usual_charter
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES, SECRET_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.votes_in_time import VotesInTime
from folkmoot_protocol.council.voting.roll_changes import RollChanges
from tests.attacks.councils import copy_council, leave, membership, revoke
from tests.support.councils.changing_rolls import readmit
from tests.support.councils.former_tellers import BARN, LAST_WITHOUT_DOOR, GrownStreet, copy_world
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.real_charters import (
    DAY,
    FOUR_TELLERS,
    HOUR,
    PLAIN,
    Street,
    build_adoption,
    build_hosted_charter,
)
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.vectors.chosen_people import choose, sign_acceptance
from tests.vectors.council_histories import _enrol, charter_change, decide, run_tellers

pytestmark = pytest.mark.versions(NEWEST_RULES)


def found_with_lying_teller(early):
    """Return a council of six whose first teller still serves, and keeps a copy from when there were `early`."""
    return GrownStreet((None,), NEWEST_RULES, early)


@pytest.mark.parametrize(
    ("early", "voters", "why"),
    [(3, 3, lapse_reasons.TOO_FEW_ASKED), (4, 3, lapse_reasons.TOO_FEW_AGREED), (4, 4, None)],
)
def test_a_sole_teller_changes_the_charter_only_with_more_than_half_of_todays_members(early, voters, why):
    street = found_with_lying_teller(early)
    ballot = street.forge(charter_change(street.world, name="Ada's Street"), voters=voters)
    street.wait(HOUR)
    assert (street.council.charter.name == "Ada's Street") is (voters > 3)
    assert street.entry(ballot).get("why") == why
    assert comparable_state(copy_council(street.world)) == comparable_state(street.council)


def test_an_old_copy_does_not_get_round_a_higher_quorum():
    street = found_with_lying_teller(6)
    ballots = {**street.council.charter.data()["ballots"], "quorum": ["at_least", 5, 6]}
    street.agree(charter_change(street.world, ballots=ballots))
    ballot = street.forge({"kind": "office", "office": "Cook", "members": [street.council.id]}, voters=4)
    street.wait(HOUR)
    assert street.entry(ballot)["why"] == lapse_reasons.TOO_FEW_AGREED


def test_of_a_founders_ballots_only_the_end_of_the_first_day_outlasts_the_arrival_of_the_members():
    street = Street(build_hosted_charter())
    ada, usual = street.people[0], build_usual_charter(street.council.charter)
    request = street.world.request(street.world.invite(ada), Person("Invented"))
    first_day = street.open(ada, PLAIN, effect=charter_change(street.world, **usual))
    admission = street.open(ada, PLAIN, request, lasts=3 * DAY, effect={"kind": "admit", "request": request})
    question = street.open(ada, PLAIN, lasts=3 * DAY)
    for ballot in (first_day, admission, question):
        street.vote(ballot, [ada], "yes")
    street.grow(4)
    street.wait(4 * DAY)
    assert street.council.charter.data() == usual
    assert request not in street.council.head.members
    assert [street.entry(one)["why"] for one in (admission, question)] == [lapse_reasons.TOO_FEW_ASKED] * 2


def test_a_replaced_teller_counts_no_new_ballot_even_among_the_same_members():
    street = GrownStreet((BARN,), NEWEST_RULES, 6)
    ballot = street.forge(street.build_removal(), voters=5)
    street.wait(HOUR)
    assert len(street.council.head.members) == 6
    assert street.entry(ballot)["why"] == lapse_reasons.TELLERS_REPLACED


@pytest.mark.parametrize("founded", ["folkmoot/2", LAST_WITHOUT_DOOR])
def test_only_the_present_tellers_acceptances_outlast_the_upgrade(founded):
    street = GrownStreet((BARN,), founded, 6)
    cook, jester = ({"kind": "office", "office": name, "members": [street.council.id]} for name in ("Cook", "Jester"))
    planted = street.open_in_old_copy(jester)
    street.take_in(street.old)
    honest = street.open(street.people[0], PLAIN, effect=cook)
    street.agree(charter_change(street.world, rules=[NEWEST_RULES]))
    street.vote(honest, street.people[:4], "yes")
    street.certify_in_old_copy(planted, street.people[:4])
    street.take_in(street.old)
    street.wait(2 * DAY)
    assert street.council.head.offices.keys() == {"Cook"}


@pytest.mark.parametrize("is_revoked", [False, True])
def test_a_discarded_phone_does_not_complete_the_majority(is_revoked):
    street = found_with_lying_teller(6)
    if is_revoked:
        revoke(street.world, street.people[3])
        street.wait(HOUR)
    street.forge(street.build_removal(), voters=4)
    street.wait(HOUR)
    assert len(street.council.head.members) == (6 if is_revoked else 5)


@pytest.mark.parametrize("device", [0, 1], ids=["enrolled before", "enrolled during"])
def test_the_loser_of_a_secret_ballot_cannot_undo_it_by_revoking_her_phone(device):
    council = SecretCouncil("Ben", "Cyd", "Dov", profile="1", rules=[NEWEST_RULES, SECRET_RULES])
    world, (*winners, loser) = council.world, council.people
    ballot = council.open(PLAIN, effect={"kind": "remove", "membership": membership(world, loser)})
    _enrol(world, loser, 1)
    council.run(30)
    for who in winners:
        council.vote(ballot, who, "yes")
    council.vote(ballot, loser, "no", device=device)
    council.run(900, until="teller.close")
    revoke(world, loser, device)
    council.run(900)
    assert dict(council.result(ballot)["result"]["rounds"][0]["answers"]) == {"yes": 3, "no": 1, "abstain": 0}
    assert loser.key not in world.council.head.persons()


def test_a_loser_who_left_and_returned_cannot_undo_a_secret_ballot_by_revoking_her_phone():
    council = SecretCouncil("Ben", "Cyd", "Dov", profile="1", rules=[NEWEST_RULES, SECRET_RULES])
    world, (*winners, loser) = council.world, council.people
    ballot = council.open(PLAIN, effect=charter_change(world, purpose="to grow"))
    leave(world, loser)
    world.epoch()
    readmit(world, loser, 1, *winners, invitation=world.invite(winners[0]))
    world.epoch()
    for who in winners:
        council.vote(ballot, who, "yes")
    council.vote(ballot, loser, "no", device=1)
    council.run(900, until="teller.close")
    revoke(world, loser, 1, carrier=winners[0])
    council.run(900)
    assert dict(council.result(ballot)["result"]["rounds"][0]["answers"]) == {"yes": 3, "no": 1, "abstain": 0}
    assert world.council.charter.purpose == "to grow"


@pytest.mark.parametrize("version", [LAST_WITHOUT_DOOR, NEWEST_RULES])
def test_someone_who_leaves_a_group_of_two_cannot_choose_members_for_the_other(version):
    world, ben, puppet = World(charter=small_charter(rules=[version, GROUP_RULES])), Person("Ben"), Person("Puppet")
    world.admit(ben, world.founder)
    leave(world, ben)
    world.insert(sign_acceptance(world, choose(world, ben, puppet, (world.said[-1].operation.id,)), puppet))
    world.epoch()
    assert (puppet.key in world.council.head.persons()) is (version == LAST_WITHOUT_DOOR)


# --- the limits that the threat model names ---------------------------------------------------------


def test_a_lying_sole_teller_can_count_former_members_for_an_everyday_decision(monkeypatch):
    street = found_with_lying_teller(6)
    staying, gone = street.people[:3], street.people[3:]
    text = street.world.proposal(gone[0], "Dues", "Those who left get their dues back.")
    ballot = street.open(gone[0], PLAIN, text, effect=build_adoption(text))
    street.vote(ballot, gone, "yes")
    for who in gone:
        leave(street.world, who)
    street.vote(ballot, staying[:2], "no")
    with monkeypatch.context() as lie:
        lie.setattr(RollChanges, "gone", lambda self, members: set())
        lie.setattr(VotesInTime, "_build_vote_check", lambda self, *terms: lambda cast: True)
        street.wait(2 * DAY)
    assert text in copy_council(street.world).head.adopted


def test_an_honest_ballot_lapses_if_its_acceptances_arrive_after_a_change_of_tellers():
    street = GrownStreet(FOUR_TELLERS, NEWEST_RULES)
    street.tellers = []
    ballot = street.open(street.people[0], PLAIN, effect=street.build_removal())
    slow = copy_world(street.world)
    run_tellers(slow, [TellerTasks(slow.council, one.seed, street.witness) for one in FOUR_TELLERS[:3]], 20)
    street.choose_tellers(*FOUR_TELLERS[:3], Teller("inn"))
    street.take_in(slow)
    street.vote(ballot, street.people, "yes")
    street.wait(2 * DAY)
    assert street.entry(ballot)["why"] == lapse_reasons.TELLERS_REPLACED


@pytest.mark.parametrize("is_withdrawn", [False, True])
def test_someone_whom_the_founder_chose_alone_joins_later_unless_a_member_withdraws_that(is_withdrawn):
    world = World(charter=small_charter(rules=[NEWEST_RULES, GROUP_RULES]))
    ben, invented = Person("Ben"), Person("Invented")
    first, second = (choose(world, world.founder, who, (world.council.id,)) for who in (ben, invented))
    world.insert(sign_acceptance(world, first, ben))
    world.epoch()
    if is_withdrawn:
        world.say(ben, "council.uninvite", {"invitation": second}, (second,))
    text = world.proposal(ben)
    decide(world, [ben, world.founder], build_adoption(text), (text,))
    world.epoch()
    world.insert(sign_acceptance(world, second, invented))
    world.epoch()
    assert (invented.key in world.council.head.persons()) is not is_withdrawn
