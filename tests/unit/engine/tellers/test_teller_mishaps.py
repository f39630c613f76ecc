"""Tests that changes of tellers, outages, restores and wrong clocks lose no timely vote, and admit no late one."""

from pathlib import Path

import pytest

from tests.attacks.councils import membership, revoke
from tests.support.nodes.teller_rooms import BARN, DAY, HALL, HOUR, MINUTE, Room, is_confirmed, play

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("event", ["nothing", "another teller", "a clock in doubt"])
def test_confirmed_proxy_votes_count(tmp_path: Path, event: str) -> None:
    async def story(room: Room) -> str:
        ada, ben, cyd, dov, eve = room.people
        hall = await room.add_computer(HALL)
        await room.add_computer(BARN)  # It keeps a copy.
        await room.call_assembly()
        if event == "a clock in doubt":
            hall.has_time_server = False
            hall.skew = -1000 * HOUR
        appointments = [(owner, room.appoint(owner, cyd)) for owner in (dov, eve)]
        await room.run(MINUTE)
        hall.has_time_server = True
        hall.skew = 0
        if event == "another teller":
            await room.choose_tellers(BARN)
        ballot = await room.open_item(2 * MINUTE)
        votes = room.vote(ballot, "yes", ada, ben) + room.vote(ballot, "no", cyd)
        votes += [room.vote_for(ballot, "no", cyd, *appointment) for appointment in appointments]
        await room.run(20)
        assert all(is_confirmed(ballot, vote) for vote in votes)
        await room.run(5 * MINUTE)
        return room.result(ballot)

    assert play(tmp_path, story) == "rejected 2:3"


@pytest.mark.parametrize("has_new_teller", [False, True])
def test_a_cancelled_assembly_decides_nothing(tmp_path: Path, has_new_teller: bool) -> None:
    async def story(room: Room) -> str:
        ada, ben = room.people[:2]
        await room.add_computer(HALL)
        await room.add_computer(BARN)
        await room.call_assembly()
        room.world.say(ada, "ballot.withdraw", {"ballot": room.call}, (room.call,))
        await room.run(MINUTE)
        if has_new_teller:
            await room.choose_tellers(BARN)
        ballot = await room.open_item(2 * MINUTE)
        room.vote(ballot, "yes", ada, ben)
        await room.run(5 * MINUTE)
        return room.result(ballot)

    assert play(tmp_path, story) == "declined"


@pytest.mark.parametrize("back_after", [20, 70], ids=["back 20 s after the end", "back 70 s after the end"])
@pytest.mark.parametrize("event", ["lid", "power cut"])
def test_votes_that_waited_on_phones_count(tmp_path: Path, event: str, back_after: int) -> None:
    async def story(room: Room) -> str:
        hall = await room.add_computer(HALL)
        await room.call_assembly()
        ballot = await room.open_item(2 * MINUTE)
        room.vote(ballot, "yes", *room.people[:2])
        await room.run(15)
        hall.close_lid() if event == "lid" else await hall.stop()
        room.vote(ballot, "no", *room.people[2:])
        await room.run_until(ballot.body.deadline + 1000 * back_after)
        hall.open_lid() if event == "lid" else await hall.start(cut_off=True)
        await room.run(9 * MINUTE, 20)
        return room.result(ballot)

    assert play(tmp_path, story) == "rejected 2:3"


@pytest.mark.parametrize("ahead", [0, 3 * MINUTE])
def test_a_former_tellers_clock_does_not_stop_its_successor(tmp_path: Path, ahead: int) -> None:
    async def story(room: Room) -> list[str]:
        hall = await room.add_computer(HALL, BARN.node)
        hall.has_time_server = False
        hall.skew = 1000 * ahead
        await room.add_computer(BARN)
        earlier = await room.open_ballot(HOUR)
        room.vote(earlier, "yes", *room.people)
        await room.choose_tellers(BARN)
        later = await room.open_ballot(HOUR)
        room.vote(later, "no", *room.people)
        await room.run(3 * DAY, HOUR)
        return [room.result(earlier), room.result(later)]

    assert play(tmp_path, story) == ["adopted 5:0", "rejected 0:5"]


@pytest.mark.parametrize("is_restored", [False, True])
def test_a_confirmed_vote_outlasts_a_revocation_in_the_extension(tmp_path: Path, is_restored: bool) -> None:
    async def story(room: Room) -> str:
        ada, ben, cyd, dov, eve = room.people
        hall = await room.add_computer(HALL)
        ballot = await room.open_ballot(HOUR)
        hall.back_up()
        votes = room.vote(ballot, "yes", ada, ben, cyd) + room.vote(ballot, "no", dov, eve)
        await room.run(20)
        assert all(is_confirmed(ballot, vote) for vote in votes)
        await hall.stop()
        await room.run(2 * HOUR, HOUR)
        await (hall.restore() if is_restored else hall.start(cut_off=True))
        await room.run(2 * MINUTE)
        revoke(room.world, cyd, carrier=ada)
        await room.run(2 * DAY, HOUR)
        return room.result(ballot)

    assert play(tmp_path, story) == "adopted 3:2"


def test_a_teller_that_is_appointed_again_knows_the_proxies_of_the_meantime(tmp_path: Path) -> None:
    async def story(room: Room) -> str:
        ada, ben, cyd, dov, eve = room.people
        await room.add_computer(HALL)
        await room.add_computer(BARN)
        await room.choose_tellers(BARN)
        await room.call_assembly()
        appointments = [(owner, room.appoint(owner, cyd)) for owner in (dov, eve)]
        await room.run(10)
        await room.choose_tellers(HALL)
        ballot = await room.open_item(2 * MINUTE)
        votes = room.vote(ballot, "yes", ada, ben) + room.vote(ballot, "no", cyd)
        votes += [room.vote_for(ballot, "no", cyd, *appointment) for appointment in appointments]
        await room.run(10)
        assert all(is_confirmed(ballot, vote) for vote in votes)
        await room.run(5 * MINUTE, 20)
        return room.result(ballot)

    assert play(tmp_path, story) == "rejected 2:3"


@pytest.mark.parametrize("has_new_teller", [False, True])
def test_a_removal_that_was_begun_under_another_teller_ends_the_members_vote(
    tmp_path: Path, has_new_teller: bool
) -> None:
    async def story(room: Room) -> str:
        ada, ben, cyd, dov, eve = room.people
        world = room.world
        await room.add_computer(HALL)
        await room.add_computer(BARN)
        motion = world.move(ada, {"kind": "remove", "membership": membership(world, eve)})
        world.assent(ben, motion)
        await room.run(10)
        if has_new_teller:
            await room.choose_tellers(BARN)
        ballot = await room.open_ballot(HOUR)
        room.vote(ballot, "yes", ada, ben, eve)
        room.vote(ballot, "no", cyd, dov)
        for person in (cyd, dov):
            world.assent(person, motion)
        await room.run(10)
        assert eve.key not in world.council.head.persons()
        await room.run_until(ballot.body.deadline, 10 * MINUTE)
        await room.run(MINUTE, 20)
        return room.result(ballot)

    assert play(tmp_path, story) == "rejected 2:2"


@pytest.mark.parametrize("has_new_teller", [False, True])
def test_a_teller_appointed_after_the_start_respects_a_cancellation(tmp_path: Path, has_new_teller: bool) -> None:
    async def story(room: Room) -> str:
        await room.add_computer(HALL)
        await room.add_computer(BARN)
        await room.call_assembly()
        room.world.say(room.people[0], "ballot.withdraw", {"ballot": room.call}, (room.call,))
        await room.run_until(room.begins, HOUR)
        if has_new_teller:
            await room.choose_tellers(BARN)
        ballot = await room.open_item(2 * MINUTE)
        room.vote(ballot, "yes", *room.people[:2])
        await room.run(5 * MINUTE, 20)
        return room.result(ballot)

    assert play(tmp_path, story) == "declined"


@pytest.mark.parametrize(("back_before", "retry_after"), [(15, 25), (60, 25)])
def test_phones_get_their_next_try_after_an_outage(tmp_path: Path, back_before: int, retry_after: int) -> None:
    """A phone that keeps a vote tries again at intervals of up to 30 seconds."""

    async def story(room: Room) -> tuple[str, bool]:
        hall = await room.add_computer(HALL)
        await room.call_assembly()
        ballot = await room.open_item(3 * MINUTE)
        room.vote(ballot, "yes", *room.people[:2])
        await room.run(15)
        hall.close_lid()
        await room.run_until(ballot.body.deadline - 1000 * back_before)
        hall.open_lid()
        await room.run(retry_after)
        room.vote(ballot, "no", *room.people[2:])
        await room.run(9 * MINUTE, 20)
        return room.result(ballot), ballot.current.number > 0

    assert play(tmp_path, story) == ("rejected 2:3", back_before < retry_after)


@pytest.mark.parametrize("wrong", ["the former teller's", "the successor's"])
def test_a_former_sole_teller_finishes_its_ballot_although_the_clocks_differ(tmp_path: Path, wrong: str) -> None:
    async def story(room: Room) -> str:
        hall = await room.add_computer(HALL, BARN.node)
        barn = await room.add_computer(BARN)
        computer = barn if wrong == "the successor's" else hall
        computer.has_time_server = False
        computer.skew = 3000 * MINUTE
        ballot = await room.open_ballot(HOUR)
        votes = room.vote(ballot, "yes", *room.people)
        await room.run(10)
        assert all(is_confirmed(ballot, vote) for vote in votes)
        await room.choose_tellers(BARN)
        await room.run(3 * DAY, 3 * HOUR)
        return room.result(ballot)

    assert play(tmp_path, story) == "adopted 5:0"


def test_a_restored_teller_whose_clock_is_behind_its_own_signatures_counts_no_late_vote(tmp_path: Path) -> None:
    """No time server sets the clock. The teller may stop, or extend the ballot for everyone."""

    async def story(room: Room) -> tuple[str, int]:
        hall = await room.add_computer(HALL)
        hall.back_up()
        await room.run(9 * HOUR, 3 * HOUR)
        ballot = await room.open_ballot(3 * HOUR)
        room.vote(ballot, "yes", *room.people[:2])
        room.vote(ballot, "no", room.people[2])
        await room.run(HOUR, 30 * MINUTE)
        await hall.stop()
        hall.has_time_server = False
        hall.skew = -10_000 * HOUR
        await hall.restore()
        await room.run_until(ballot.body.deadline + 5000 * HOUR, HOUR)
        room.vote(ballot, "no", *room.people[3:])
        await room.run_until(ballot.body.deadline - hall.skew, HOUR)
        await room.run(MINUTE, 20)
        return room.result(ballot), ballot.current.number

    assert play(tmp_path, story) != ("rejected 2:3", 0)


def test_a_running_copy_is_noticed_after_a_restore_with_a_clock_that_is_behind(tmp_path: Path) -> None:
    async def story(room: Room) -> bool:
        original = await room.add_computer(HALL)
        original.back_up()
        await room.run(9 * HOUR, 3 * HOUR)
        await room.open_ballot(3 * HOUR)
        copy = type(original)(room, HALL, set())
        copy.has_time_server = False
        copy.skew = -9000 * HOUR
        await copy.restore()
        copy.has_time_server = True
        copy.skew = 0
        await room.run(5 * MINUTE, MINUTE)
        await room.open_ballot(3 * HOUR)
        await copy.fetch()
        return copy.teller.has_running_copy(room.id)

    assert play(tmp_path, story)
