"""A teller ends no vote by a clock that most members contradict, and a few members cannot stop it for ever."""

import pytest

from folkmoot.engine.tellers.member_clocks import MemberClocks
from folkmoot.views.pending.registry import get_member_actions
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, membership, revoke
from tests.support.councils.small_councils import Person
from tests.support.nodes.teller_rooms import DAY, HALL, HOUR, MINUTE, play

YEAR_MS = 365_000 * DAY


async def open_without_time_server(room, seconds=7 * DAY):
    hall = await room.add_computer(HALL)
    hall.has_time_server = False
    return hall, await room.open_ballot(seconds)


async def restart(hall, ahead):
    await hall.stop()
    hall.skew = 1000 * ahead
    await hall.start()


def vote(room, ballot, choice, *people):
    room.visit(*people)
    room.vote(ballot, choice, *people)


def find_reason(room):
    return room.computers[0].teller.find_silence_reason(room.id) or ""


def vote_under_a_wrong_clock(tmp_path, ahead, lasting):
    """Return the result of 2:1 on the first day and 0:2 on the last. lasting: None if no one corrects the clock."""

    async def story(room):
        hall, ballot = await open_without_time_server(room)
        room.visit(*room.people)  # That they agreed before the start says nothing afterwards.
        await restart(hall, ahead)
        await room.run(10 * MINUTE, MINUTE)
        vote(room, ballot, "yes", *room.people[:2])
        vote(room, ballot, "no", room.people[2])
        if lasting is not None:
            await room.run(lasting, 2 * HOUR)
            hall.skew = 0
            hall.has_time_server = True
        if hall.skew and hall.now() < ballot.body.deadline:
            await room.run_until(ballot.body.deadline - hall.skew, 2 * HOUR)
        await room.run_until(ballot.body.deadline - 1000 * HOUR, 2 * HOUR)
        if room.result(ballot) == "open":
            vote(room, ballot, "no", *room.people[3:])
        await room.run(3 * DAY if lasting else 10 * DAY, 2 * HOUR)
        return room.result(ballot)

    return play(tmp_path, story)


@pytest.mark.parametrize(
    ("ahead", "lasting"), [(30 * DAY, 30 * HOUR), (3 * DAY, 6 * DAY), (30 * DAY, None), (20 * HOUR, None)]
)
def test_votes_on_the_last_day_count_after_a_start_with_the_clock_ahead(tmp_path, ahead, lasting):
    assert vote_under_a_wrong_clock(tmp_path, ahead, lasting) == "rejected 2:3"


@pytest.mark.parametrize(("ahead", "result"), [(3 * DAY, "rejected 2:3"), (20 * HOUR, "adopted 2:1")])
def test_without_phones_only_a_lead_of_over_a_day_is_noticed(tmp_path, monkeypatch, ahead, result):
    monkeypatch.setattr(MemberClocks, "note_time", lambda *_: None)
    assert vote_under_a_wrong_clock(tmp_path, ahead, None) == result


@pytest.mark.parametrize(("wrong", "right", "is_held"), [(1, 0, False), (2, 0, True), (2, 1, True), (2, 2, False)])
def test_a_hold_needs_most_members_who_were_heard_and_at_least_two(tmp_path, wrong, right, is_held):
    async def story(room):
        _, ballot = await open_without_time_server(room, 3 * DAY)
        room.vote(ballot, "yes", *room.people[:3])
        room.visit(*room.people[wrong : wrong + right])
        for skew in (-YEAR_MS, -2 * YEAR_MS, -3 * YEAR_MS):  # Each of them has three phones.
            room.visit(*room.people[:wrong], skew=skew)
        await room.run_until(ballot.body.deadline, DAY)
        assert room.result(ballot) == ("open" if is_held else "adopted 3:0")
        assert ("ahead of those of most members" in find_reason(room)) == is_held

    play(tmp_path, story)


def test_a_members_nodes_and_phones_are_one_voice_and_strangers_have_none(tmp_path):
    async def story(room):
        hall, _ = await open_without_time_server(room)
        ada, ben = room.people[:2]
        hall.teller.handle_clock_offset(ada.node, -YEAR_MS)
        room.visit(ada, skew=-YEAR_MS)
        hall.teller.handle_clock_offset(Person("Zoe").node, -YEAR_MS)
        hall.teller.handle_member_clock(room.id, bytes(32), 0)
        assert not find_reason(room)
        room.visit(ben, skew=-YEAR_MS)
        assert find_reason(room)
        hall.teller.handle_clock_offset(ada.node, 0)
        assert not find_reason(room)

    play(tmp_path, story)


@pytest.mark.parametrize("end", ["person", "time server", "age", "patience"])
def test_wrong_phones_do_not_hold_a_count_for_ever(tmp_path, end):
    async def story(room):
        hall, ballot = await open_without_time_server(room, 3 * DAY)
        room.visit(*room.people[:2], skew=-YEAR_MS)
        room.vote(ballot, "yes", *room.people[:3])
        await restart(hall, 0)
        await room.run(4 * DAY, DAY)
        assert room.result(ballot) == "open"
        if end == "person":
            hall.teller.resume_signing(room.id)
        hall.has_time_server = end == "time server"
        for _ in range(2 if end in ("person", "time server") else 12):
            if end != "age":
                room.visit(*room.people[:2], skew=-YEAR_MS)
            await room.run(DAY, 12 * HOUR)
        assert room.result(ballot) == "adopted 3:0"

    play(tmp_path, story)


@pytest.mark.parametrize(("ahead", "phones"), [(11 * MINUTE, 0), (0, -11 * MINUTE), (0, -2 * HOUR)])
def test_a_small_lead_only_holds_a_close_while_the_members_call_it_early(tmp_path, ahead, phones):
    async def story(room):
        hall, _ = await open_without_time_server(room)
        await restart(hall, ahead)
        room.visit(*room.people[:2], skew=1000 * phones)
        assert "ahead of those of most members" in hall.teller.describe_clock_offset()
        ballot = await room.open_ballot(2 * DAY)
        assert ballot.accepted()
        room.vote(ballot, "yes", *room.people[:2])
        await room.run_until(ballot.body.deadline + 1000 * (-phones - MINUTE), DAY)
        assert not ballot.instances[0].closes
        assert "ahead of those of most members" in find_reason(room)
        room.vote(ballot, "no", *room.people[2:])
        await room.run(30 * HOUR, HOUR)
        assert room.result(ballot) == "rejected 2:3"

    play(tmp_path, story)


@pytest.mark.parametrize("ahead", [5 * HOUR, 3 * DAY])
@pytest.mark.parametrize("cancel", [leave, revoke])
def test_a_departure_or_a_revocation_during_a_hold_is_as_timely_as_a_vote(tmp_path, ahead, cancel):
    async def story(room):
        hall, ballot = await open_without_time_server(room, 2 * DAY)
        await restart(hall, ahead)
        room.visit(*room.people)
        await room.run(45 * HOUR, 15 * HOUR)
        room.vote(ballot, "yes", *room.people[:3])
        room.vote(ballot, "no", *room.people[3:])
        room.world.clock += hall.skew  # Phones sign with the server's time.
        cancel(room.world, room.people[2])
        room.world.clock -= hall.skew
        await room.run(16 * DAY, 12 * HOUR)
        assert room.result(ballot) == "rejected 2:2"

    play(tmp_path, story)


def test_members_can_vote_at_a_held_teller_and_correcting_its_clock_ends_the_hold(tmp_path):
    async def story(room):
        hall, ballot = await open_without_time_server(room, 2 * DAY)
        await restart(hall, 6 * DAY)  # By this clock, the overtime has ended too.
        about = (
            hall.service.get_council(room.id),
            format_operation_id(ballot.id),
            membership(room.world, room.people[1]),
        )
        assert not get_member_actions(hall.service, *about)[0]
        room.visit(*room.people[:2])
        assert get_member_actions(hall.service, *about)[0]
        assert "is 6 days ahead" in find_reason(room)
        assert hall.teller.is_waiting_for_administrator(room.id)
        assert hall.service.earliest_clock() == room.world.clock
        hall.skew = 0
        assert not find_reason(room)

    play(tmp_path, story)


@pytest.mark.parametrize("witness", ["phone", "time server", None])
def test_after_days_off_a_close_waits_for_the_date_at_most_as_long_again(tmp_path, witness):
    async def story(room):
        hall, ballot = await open_without_time_server(room, 3 * DAY)
        room.vote(ballot, "yes", *room.people[:3])
        await room.run(MINUTE, MINUTE)
        await hall.stop()
        await room.run(4 * DAY, DAY)
        await hall.start()
        await room.run(HOUR, HOUR)
        await restart(hall, 0)
        await room.run(2 * DAY, DAY)
        assert not ballot.instances[0].closes
        assert "has confirmed the date" in find_reason(room)
        if witness == "phone":
            room.visit(room.people[0])
        hall.has_time_server = witness == "time server"
        await room.run(25 * HOUR if witness else 3 * DAY, HOUR)
        assert room.result(ballot) == "adopted 3:0"

    play(tmp_path, story)


def test_days_off_delay_no_later_deadline_once_a_phone_has_agreed(tmp_path):
    async def story(room):
        hall, ballot = await open_without_time_server(room)
        await hall.stop()
        await room.run(3 * DAY, DAY)
        await hall.start()
        vote(room, ballot, "yes", *room.people[:3])
        await room.run_until(ballot.body.deadline, DAY)
        assert room.result(ballot) == "adopted 3:0"

    play(tmp_path, story)


def test_a_clock_that_is_behind_warns_at_once_and_stops_nothing(tmp_path):
    async def story(room):
        hall, _ = await open_without_time_server(room)
        room.visit(room.people[0], skew=5000 * HOUR)
        assert hall.teller.describe_clock_offset() is None
        room.visit(room.people[1], skew=5000 * HOUR)
        assert "is 5 hours behind those of most members" in hall.teller.describe_clock_offset()
        assert not find_reason(room)

    play(tmp_path, story)
