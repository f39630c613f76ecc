"""What is said about a commune's size and its delegate stays true when members leave, and after a vote has ended."""

import pytest

from folkmoot.views.queries.federation.answer_totals import get_answer_totals
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.federation.seats import list_council_tree
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.support.councils.small_councils import World, default_rules
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.leads import WITHOUT_LEADS
from tests.support.federations.towers import set_clocks
from tests.support.nodes.homes import open_service
from tests.unit.engine.federation.test_answer_totals import APPROVAL, Vote


def leave(world, person):
    message = leave_message(world.council.id, world.council.head.persons()[person.key])
    world.say(person, "member.leave", {"grant": sign(person.seed, LEAVE_DOMAIN, message)})
    assert World.epoch(world, world.clock)


def read_seat(service, parent, ballot, seat):
    council = service.councils[parent.council.id]
    return build_seat_vote(service, council, council.ballot_box.ballots[ballot], seat)


@pytest.mark.parametrize("rules", [NEWEST_RULES, WITHOUT_LEADS])
@pytest.mark.parametrize(
    ("is_instructed", "said", "verdict"),
    [(True, "yes", "as told"), (True, "no", "differs"), (False, "no", "free"), (False, None, "silent")],
)
def test_a_finished_vote_keeps_its_verdict_and_the_members_at_its_end(tmp_path, rules, is_instructed, said, verdict):
    with default_rules(rules):
        sitting = FederationBallot()
    members = len(sitting.people)
    if is_instructed:
        sitting.instruct(split=YES)
    if said is not None:
        sitting.says(said)
    sitting.answers()
    sitting.child.clock = sitting.parent.clock + 1000
    leave(sitting.child, sitting.people[2])
    with open_service(tmp_path, sitting.parent, sitting.child) as service:
        vote = read_seat(service, sitting.parent, sitting.ballot, sitting.seat)
    assert (vote.verdict, vote.people, vote.wishes) == (verdict, members, [])


def test_a_delegate_is_not_called_silent_where_her_commune_has_endorsed(tmp_path):
    sizes = (3, 4, 5)
    communes = [found_commune(f"commune {size}", size) for size in sizes]
    valley = found_federation(*communes)
    ballot = valley.ask(valley.adopt()[1])
    valley.hear(ballot, {0: "yes", 1: "no"})
    with open_service(tmp_path, valley.world, *(one.world for one in communes)) as service:
        votes = [read_seat(service, valley.world, ballot, seat) for seat in valley.seats]
    assert [vote.verdict for vote in votes] == ["as told", "as told", "silent"]
    assert tuple(vote.people for vote in votes) == sizes


def test_a_federations_people_are_the_sum_of_its_rows_before_it_records_a_departure(tmp_path):
    mill, barn = found_commune("mill", 4), found_commune("barn", 5)
    valley = found_federation(mill, barn)
    leave(mill.world, mill.people[3])
    with open_service(tmp_path, valley.world, mill.world, barn.world) as service:
        (top,) = list_council_tree(service)
    assert sorted((line.people, line.recorded) for line in top.seats) == [(3, 4), (5, 5)]
    assert top.people == top.members + 3 + 5


@pytest.mark.parametrize("withdrawals", [0, 1])
def test_leaving_is_no_change_of_an_answer_but_withdrawing_is(tmp_path, withdrawals):
    vote = Vote(APPROVAL, rules=WITHOUT_LEADS)
    assents = [vote.answer(place, [choice]) for place, choice in ((1, 0), (2, 0), (3, 1), (4, 2))]
    vote.cast([0])
    set_clocks(vote.tiers)
    for place in (1, 2):
        leave(vote.world, vote.people[place])
    if withdrawals:
        vote.withdraw(4, assents[3])
    with open_service(tmp_path, vote.top.world, vote.world) as service:
        totals = get_answer_totals(service, service.councils[vote.home.id], vote.id)
    assert (totals.answered, totals.later, totals.differs) == (2 - withdrawals, withdrawals, False)
    assert ("changed after that vote" in totals.summary) == bool(withdrawals)
    assert totals.summary.endswith("Until then, our advice was: Battery.")
