"""No vote is sealed for earlier tellers, unless they accepted its ballot in their term."""

import pytest

from folkmoot.errors import Refused
from folkmoot.views.messages.failure_reasons import BALLOT_OUT_OF_TERM
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import build_ballot_answer, build_vote_draft
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.teller_tasks.earlier_tellers import is_out_of_term
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.secret_ballots.elliptic_curve_group import decode_point, multiply_point, subtract_points
from folkmoot_protocol.tellers.secret_votes import decode_secret_choice
from tests.attacks.councils import found_with_members, membership
from tests.life.commune import MemoryService
from tests.support.councils.earlier_tellers import ChangingCouncil
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.small_councils import Teller
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, replace_tellers, run_tellers

DAY_SECONDS = 86_400


def get_standing(lane, ballot):
    return find_standing(MemoryService(lane.world), lane.council, ballot)


def draft_vote(lane, ballot):
    voter = membership(lane.world, lane.people[1])
    return build_vote_draft(MemoryService(lane.world), lane.council, ballot, voter, "no")


def get_entry(lane, ballot):
    (entry,) = [one for link in lane.council.branch.links for one in link.effects if one.get("ballot") == ballot.id]
    return entry


@pytest.mark.parametrize("accepting", [0, 1])
@pytest.mark.parametrize("version", ["folkmoot/4", "folkmoot/6", "folkmoot/7"])
def test_a_secret_ballot_for_the_former_sole_teller_takes_no_votes(version, accepting):
    lane = ChangingCouncil("1", version)
    lane.change_tellers(1, "4")
    ballot = lane.publish_old_copy(lane.open_in_old_copy(accepting=accepting))

    standing = get_standing(lane, ballot)
    assert (standing.phase, standing.void) == ("failed", BALLOT_OUT_OF_TERM)
    with pytest.raises(Refused, match="earlier counting computers"):
        draft_vote(lane, ballot)

    # This is what the refusal prevents: one teller of four reads a vote alone.
    ((a, b),) = ballot.votes.inputs(0, [lane.vote(ballot, lane.people[1], "no")])[0]
    (key,) = ballot.votes.keys.values()
    point = subtract_points(b, multiply_point(lane.keys[0].secret(key), a))
    assert decode_secret_choice(ballot.body.question, decode_point(point)) == "no"


def test_a_hidden_vote_is_not_sealed_for_a_replaced_teller():
    lane = ChangingCouncil("4")
    lane.change_tellers(3, "4")
    ballot = lane.publish_old_copy(lane.open_in_old_copy("hidden"))
    assert get_standing(lane, ballot).never_opened
    with pytest.raises(Refused, match="earlier counting computers"):
        draft_vote(lane, ballot)


def test_honest_tellers_do_not_follow_one_liar_into_a_ballot_of_an_earlier_profile():
    """With four tellers, one may lie. With the earlier three, none could, so one acceptance made the others join."""
    lane = ChangingCouncil("3-absence")
    lane.change_tellers(3, "4")
    ballot = lane.publish_old_copy(lane.open_in_old_copy(accepting=1))
    lane.run(600, 1, 2)
    assert not ballot.accepted(), f"it runs, and {ballot.profile.q} tellers can read its votes"


def test_a_ballot_that_half_of_the_earlier_tellers_accepted_can_be_asked_again_at_once():
    """Too few decline it, and no one joins. Unless it counts as refused, it holds up its agenda item or endorsement."""
    lane = ChangingCouncil("4")
    lane.change_tellers(3, "4")
    ballot = lane.publish_old_copy(lane.open_in_old_copy("plain", accepting=2))
    lane.run(600)
    assert not ballot.declined()
    assert ballot.refused()

    ballot.get_head = None  # as when it is read from a certificate, which names no later tellers
    assert not ballot.refused()


def test_the_same_tellers_with_another_quorum_are_earlier_tellers():
    lane = ChangingCouncil("3-absence")
    lane.change_tellers(3, "3-liar")
    assert get_standing(lane, lane.publish_old_copy(lane.open_in_old_copy(accepting=2))).void == BALLOT_OUT_OF_TERM


def test_a_ballot_takes_votes_while_the_present_tellers_are_off():
    lane = ChangingCouncil("4")
    ballot = lane.publish_old_copy(lane.open_in_old_copy())
    assert get_standing(lane, ballot).phase == "waiting"
    assert draft_vote(lane, ballot).secret is not None


@pytest.mark.parametrize("version", ["folkmoot/6", "folkmoot/7"])
@pytest.mark.parametrize(("before", "kept", "after"), [("1", 1, "4"), ("1", 0, "1"), ("4", 3, "4"), ("4", 1, "1")])
def test_a_secret_ballot_that_began_before_the_tellers_changed_is_counted(version, before, kept, after):
    lane = ChangingCouncil(before, version)
    ballot = lane.open(PLAIN)
    for who in lane.people[:2]:
        lane.vote(ballot, who, "yes")
    lane.change_tellers(kept, after)
    lane.run(60)
    assert {one.key for one in lane.council.head.tellers} != set(ballot.tellers)
    assert get_standing(lane, ballot).phase == "open"

    for who in lane.people[2:]:
        lane.vote(ballot, who, "no")
    lane.run(3600)
    assert read_decision(ballot.final.record)["voted"] == 4
    assert get_entry(lane, ballot)["kind"] == "decision"
    assert not is_out_of_term(lane.council, ballot), "a late voter must not be told to ask again"


def test_under_older_rules_a_ballot_that_crosses_an_exchange_of_tellers_stays_open():
    """Its result counts there. If it were void, only the members on older nodes could vote in it."""
    lane = ChangingCouncil("4", "folkmoot/6")
    id = lane.open_in_old_copy()
    cut_off = [
        TellerTasks(lane.old.council, lane.first_tellers[at].seed, PunctualWitness(), keys=lane.keys[at])
        for at in (0, 1)
    ]
    run_tellers(lane.old, cut_off, 0)
    lane.change_tellers(3, "4")
    ballot = lane.publish_old_copy(id)
    lane.run(60)
    assert get_standing(lane, ballot).phase == "open"

    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(2 * DAY_SECONDS)
    assert get_entry(lane, ballot)["kind"] == "decision"


def test_a_ballot_with_a_result_stays_out_of_term_and_its_lapse_does_not_blame_the_members():
    lane = ChangingCouncil("1")
    lane.change_tellers(1, "4")
    id = lane.open_in_old_copy("plain")
    former = [TellerTasks(lane.old.council, lane.first_tellers[0].seed, PunctualWitness())]
    run_tellers(lane.old, former, 20)
    for who in lane.people:
        cast_in_ballot(lane.old, id, who, "yes")
    run_tellers(lane.old, former, 2 * DAY_SECONDS, "teller.certify")
    lane.world.clock = lane.old.clock
    ballot = lane.publish_old_copy(id)
    # Otherwise the former teller could sign a result to make servers pass on the votes that phones have queued.
    assert is_out_of_term(lane.council, ballot)
    lane.world.epoch()
    assert is_out_of_term(lane.council, ballot)

    assert get_entry(lane, ballot)["why"] == lapse_reasons.TELLERS_REPLACED
    answer = build_ballot_answer(MemoryService(lane.world), lane.council, ballot)
    assert answer.result.lapsed == BALLOT_OUT_OF_TERM


def test_a_ballot_ends_if_one_teller_was_off_and_the_members_replace_another():
    lost, *staying, late = halls = tuple(map(Teller, ("hall", "barn", "mill", "forge")))
    world, people = found_with_members("Ben", "Cyd", halls=halls, durations={"discussion": 0, "notice": 0})

    def start(*tellers):
        return [TellerTasks(world.council, teller.seed, PunctualWitness()) for teller in tellers]

    ballot = world.council.ballot_box.ballots[open_ballot(world, start(lost, *staying), PLAIN)]
    for person in people:
        cast_in_ballot(world, ballot.id, person, "yes")
    world.tellers = (*staying, late, Teller("inn"))
    replace_tellers(world, people, *world.tellers, profile="4")
    run_tellers(world, start(*world.tellers), 7 * DAY_SECONDS)

    answer = build_ballot_answer(MemoryService(world), world.council, ballot)
    assert (answer.void or answer.result.lapsed) == lapse_reasons.TELLERS_REPLACED
