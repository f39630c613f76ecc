"""A member can make a teller rest, but that only delays its work briefly."""

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.ordering_budget import MAX_REST, OrderingBudget
from tests.support.councils import concurrent_logs as logs
from tests.support.councils.ballot_councils import ADA, BEN, BallotCouncil


def build_hall(tellers, **charter):
    hall = BallotCouncil(str(tellers), tellers, **charter)
    hall.tellers = [
        (teller, TellerTasks(hall.world.council, teller.seed, hall, stopwatch=lambda: hall.now))
        for teller, _ in hall.tellers
    ]
    return hall


def lengthen_log(world, length):
    """Add operations that make ordering expensive. Return the deps of one that is concurrent with all of them."""
    deps = tuple(world.council.heads())
    for _ in range(length):
        world.say(ADA, "merge", {})
    return deps


def force_orderings(hall, deps, count):
    for _ in range(count):
        hall.world.say(ADA, "member.return", {}, deps=deps)
        hall.until(hall.now)


@pytest.mark.parametrize("tellers", [1, 4])
def test_resting_tellers_wake_by_themselves_and_sign_what_was_decided(tellers):
    hall = build_hall(tellers)
    world = hall.world
    # The tellers share this log, so only one of them orders it each time.
    force_orderings(hall, lengthen_log(world, 150), 8 * tellers)
    world.move(ADA, logs.build_office(world))
    hall.until(hall.now)
    assert not world.council.head.offices
    assert all(hall.now < tasks.wake <= hall.now + MAX_REST for _, tasks in hall.tellers)
    hall.until(hall.now + MAX_REST)
    assert world.council.head.offices


def test_a_rest_is_short_however_long_the_log_is():
    budget = OrderingBudget()
    budget.owe(1_000_000)
    assert budget.find_rest(0) == 0
    budget.settle(0)
    assert [budget.find_rest(at) for at in (0, MAX_REST)] == [MAX_REST, 0]


def test_a_member_cannot_prolong_a_rest_while_a_count_is_stalled():
    hall = build_hall(4)
    world = hall.world
    ballot = world.council.ballot_box.ballots[logs.open_ballot(world, ADA)]
    hall.until(ballot.body.deadline - 1)
    hall.now += 1
    assert all(hall._act(*pair) for pair in hall.tellers)  # Each closes the ballot, and then three fall silent.
    del hall.tellers[1:]
    ((_, tasks),) = hall.tellers
    deps, resting = lengthen_log(world, 300), []
    for _ in range(6):
        world.say(ADA, "member.return", {}, deps=deps)
        logs.open_ballot(world, ADA, deps, deadline=hall.now + 60_000)
        hall.until(hall.now)
        resting.append(tasks._epochs.is_resting)
        hall.now += MAX_REST // 4
    assert resting[1]
    assert not all(resting[1:])


def test_a_rest_at_the_end_of_its_wait_does_not_make_a_teller_decline_a_ballot():
    hall = build_hall(4, durations={"notice": 60, "discussion": 0, "grace": 60})
    world = hall.world
    del hall.tellers[1:]  # No epoch comes, so the teller waits as long as it can.
    ((teller, tasks),) = hall.tellers
    logs.move_admission(world, BEN)
    deps = lengthen_log(world, 700)
    ballot = world.council.ballot_box.ballots[logs.open_ballot(world, ADA, deadline=hall.now + 63_000)]
    hall.until(hall.now)
    while not ballot.accepts and not ballot.declines:
        assert hall.now < ballot.body.deadline
        hall.now = tasks.wake - 1
        force_orderings(hall, deps, 1)
        hall.now = tasks.wake + 100  # A busy computer wakes late.
        hall.until(hall.now)
    assert teller.key not in ballot.declines
