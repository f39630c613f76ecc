"""Tests that members who sign false times, and tellers whose clocks are behind, change no result."""

from contextlib import contextmanager

import pytest

from tests.attacks.councils import leave
from tests.support.nodes.teller_rooms import BARN, DAY, FORGE, HALL, HOUR, MILL, play

pytestmark = pytest.mark.slow


@contextmanager
def signing_at(world, time):
    now = world.clock
    world.clock = time
    yield
    world.clock = now


async def extend_after_two_yeses(room):
    hall = await room.add_computer(HALL)
    ballot = await room.open_ballot(HOUR)
    room.vote(ballot, "yes", *room.people[:2])
    await room.run(10)
    hall.close_lid()
    await room.run_until(ballot.body.deadline + 1000 * HOUR, HOUR)
    hall.open_lid()
    await room.run(120, 20)
    assert ballot.current.number == 1
    return hall, ballot


def test_a_departure_that_is_backdated_in_the_extension_removes_no_vote(tmp_path):
    async def story(room):
        _, ballot = await extend_after_two_yeses(room)
        room.vote(ballot, "no", room.people[2])
        with signing_at(room.world, ballot.body.deadline - 60_000):
            leave(room.world, room.people[1])
        await room.run(2 * DAY, 6 * HOUR)
        return room.result(ballot)

    assert play(tmp_path, story) == "adopted 2:1"


def test_a_postdated_operation_after_a_start_costs_no_vote_and_no_ballot(tmp_path):
    async def story(room):
        hall, ballot = await extend_after_two_yeses(room)
        hall.has_time_server = False
        await hall.stop()
        await hall.start()
        with signing_at(room.world, room.world.clock + 400_000 * DAY):
            room.world.proposal(room.people[-1])
        short = await room.open_ballot(120)
        room.vote(short, "yes", *room.people)
        votes = room.vote(ballot, "no", *room.people[2:])
        await room.run(240, 20)
        assert ballot.seen.keys().isdisjoint(votes)
        await hall.stop()
        await room.run(2 * DAY, DAY)
        await hall.start()
        room.visit(room.people[0])
        await room.run(600, 60)
        return room.result(short), room.result(ballot)

    assert play(tmp_path, story) == ("adopted 5:0", "rejected 2:3")


@pytest.mark.parametrize(("stopped_before", "set_after"), [(40, 20), (150, 120), (HOUR, 280)])
def test_a_teller_without_a_clock_battery_counts_no_late_vote(tmp_path, stopped_before, set_after):
    async def story(room):
        hall, ballot = await extend_after_two_yeses(room)
        room.vote(ballot, "no", room.people[2])
        await room.run_until(ballot.current.deadline - 1000 * stopped_before, 6 * HOUR)
        await hall.stop()
        await room.run(4 * DAY, DAY)  # The overtime ends meanwhile.
        room.vote(ballot, "no", *room.people[3:])
        hall.has_time_server = False
        hall.skew = -4000 * DAY
        await hall.start()
        await room.run(set_after, 20)
        hall.has_time_server = True
        hall.skew = 0
        await room.run(900, 60)
        return room.result(ballot)

    assert play(tmp_path, story) == "adopted 2:1"


def test_one_of_four_that_has_just_restarted_closes_while_the_others_still_wait(tmp_path):
    """Its list may be needed against a liar, and its clock may be behind."""
    halls = (HALL, BARN, MILL, FORGE)

    async def story(room):
        computers = [await room.add_computer(one, *(other.node for other in halls)) for one in halls]
        ballot = await room.open_ballot(600)
        await room.run_until(ballot.body.deadline - 20_000, 100)
        await computers[0].stop()
        await computers[0].start()
        await room.run(25)
        return sorted(close.attended for close in ballot.instances[0].closes.values())

    assert play(tmp_path, story, halls=halls) == [False, True, True, True]


def test_saying_that_no_newer_copy_exists_does_not_vouch_for_the_clock(tmp_path):
    async def story(room):
        hall = await room.add_computer(HALL)
        hall.back_up()
        await room.run(9 * HOUR, 9 * HOUR)
        await room.open_ballot(HOUR)
        await hall.stop()
        hall.has_time_server = False
        hall.skew = -9000 * HOUR
        hall.path = hall.path.with_suffix(".backup")
        await hall.start(restored=True)
        await hall.fetch()
        hall.teller.confirm_no_newer_copy(room.id)
        return hall.teller.find_silence_reason(room.id)

    assert "a clock that was behind" in play(tmp_path, story)


def test_a_stopped_teller_records_times_once_a_time_server_has_set_its_clock(tmp_path):
    async def story(room):
        hall = await room.add_computer(HALL)
        hall.back_up()
        await room.run(9 * HOUR, 9 * HOUR)
        await room.call_assembly()
        await hall.stop()
        hall.has_time_server = False
        hall.skew = -9000 * HOUR
        await hall.restore()
        hall.has_time_server = True
        hall.skew = 0
        cancellation = room.world.say(room.people[0], "ballot.withdraw", {"ballot": room.call}, (room.call,))
        arrival = room.world.clock
        await room.run_until(room.begins, HOUR)
        assert hall.teller.has_running_copy(room.id)
        assert hall.teller.received(cancellation) == arrival
        hall.teller.resume_signing(room.id)
        return room.result(await room.open_item(120))

    assert play(tmp_path, story) == "declined"
