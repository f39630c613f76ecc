"""Each reason for which a ballot stops taking votes, on its own."""

from folkmoot.views.messages.failure_reasons import BALLOT_KEYS_LOST, BALLOT_WITHDRAWN
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_open, is_undecided, list_running, takes_votes
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import KEY_RETENTION, compute_latest_end
from tests.life.commune import MemoryService
from tests.support.councils.earlier_tellers import ChangingCouncil
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Teller
from tests.vectors.council_histories import replace_tellers


def check_phase(lane, ballot, phase, void=None):
    """Assert that every query agrees with this phase."""
    service = MemoryService(lane.world)
    asked = (service, lane.council, ballot)
    standing = find_standing(*asked)
    assert (standing.phase, standing.void) == (phase, void)
    running = [one.id for one, _ in list_running(service, lane.council)]
    assert takes_votes(*asked) == (ballot.id in running) == (phase in ("waiting", "open"))
    assert is_open(*asked) == (phase == "open")
    assert is_undecided(*asked) == (phase not in ("failed", "decided"))


def open_secret_ballot():
    lane = SecretCouncil("Ben", "Cyd", profile="1")
    return lane, lane.open(PLAIN)


def open_plain_ballot(lane=None):
    """Return a council, and a ballot that its teller has not seen yet."""
    lane = lane or SecretCouncil("Ben", "Cyd", profile="1")
    world = lane.world
    terms = {"title": 0, "epoch": lane.council.head.digest, "question": PLAIN, "deadline": world.clock + 600_000}
    return lane, lane.council.ballot_box.ballots[world.say(world.founder, "ballot.open", terms, texts=("Tea?",))]


def withdraw(lane, ballot, *people):
    for who in people:
        lane.world.say(who, "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,))


def test_voting_stops_after_overtime_although_the_teller_is_off():
    lane, ballot = open_secret_ballot()
    deadline = ballot.body.deadline
    latest_end = deadline + 3 * 86_400_000
    # An undisturbed close takes a round trip, and must cause no warning.
    for now, is_overtime in ((deadline - 1, False), (deadline + 2000, False), (latest_end - 1, True)):
        lane.world.clock = now
        check_phase(lane, ballot, "open")
        standing = find_standing(MemoryService(lane.world), lane.council, ballot)
        assert (standing.end, standing.latest_end, standing.is_overtime) == (deadline, latest_end, is_overtime)
    lane.world.clock += 1
    check_phase(lane, ballot, "counting")
    lane.world.clock = compute_latest_end(ballot) + KEY_RETENTION
    check_phase(lane, ballot, "failed", "its tellers were off for too long, and have deleted its keys")


def test_a_plain_ballot_has_no_keys_that_expire():
    lane, ballot = open_plain_ballot()
    lane.run(0)
    lane.world.clock = compute_latest_end(ballot) + KEY_RETENTION
    check_phase(lane, ballot, "counting")


def test_a_slow_clock_does_not_offer_a_vote_after_the_close():
    lane, ballot = open_secret_ballot()
    lane.run(900, until="teller.close")
    lane.world.clock = ballot.body.deadline - 1
    check_phase(lane, ballot, "counting")
    lane.run(900)
    check_phase(lane, ballot, "decided")


def test_a_ballot_waits_for_its_teller_until_it_ends_or_is_declined():
    lane, ballot = open_plain_ballot()
    world = lane.world
    check_phase(lane, ballot, "waiting")
    world.clock = ballot.body.deadline
    check_phase(lane, ballot, "failed", "too few of its tellers were there before its end")
    world.clock -= 60_000
    body = {"ballot": ballot.id, "rule": "notice"}
    world.insert(world.draft(world.teller.seed, "teller.decline", body, (ballot.id,)))
    check_phase(lane, ballot, "failed")


def test_voting_stops_once_a_majority_has_withdrawn_the_ballot():
    lane, ballot = open_plain_ballot()
    lane.run(0)
    withdraw(lane, ballot, *lane.people[1:])
    check_phase(lane, ballot, "counting")
    lane.run(60)
    check_phase(lane, ballot, "failed")

    lane, ballot = open_secret_ballot()
    withdraw(lane, ballot, *lane.people[1:])
    check_phase(lane, ballot, "failed", BALLOT_WITHDRAWN)


def test_no_vote_is_sealed_for_a_lost_key():
    lane, ballot = open_secret_ballot()
    lane.restore(0)
    lane.run(60)
    check_phase(lane, ballot, "failed", BALLOT_KEYS_LOST)


def test_no_vote_is_sealed_for_a_teller_that_the_members_replaced():
    lane, ballot = open_secret_ballot()
    replace_tellers(lane.world, lane.people, Teller("barn"))
    check_phase(lane, ballot, "failed", lapse_reasons.TELLERS_REPLACED)
    check_phase(*open_plain_ballot(lane), "waiting")


def test_under_older_rules_a_ballot_does_not_wait_for_a_teller_that_has_left():
    lane = ChangingCouncil("1", "folkmoot/6")
    lane.change_tellers(0, "1")
    ballot = lane.publish_old_copy(lane.open_in_old_copy("plain"))
    check_phase(lane, ballot, "failed", lapse_reasons.TELLERS_REPLACED)
