"""Tests: a sole teller that knows of a broken line certifies nothing at an assembly that waiting votes could reverse.

The vote lapses instead. Its repetition gives no one a second try against the votes that had arrived.
"""

from functools import partial

import pytest

from tests.support.nodes import teller_rooms
from tests.support.nodes.teller_rooms import DAY, HALL, HOUR, MINUTE

GATE = bytes([1]) * 32
play = partial(teller_rooms.play, others="Ben Cyd Dov Eve Fay Gus", rules="folkmoot/9")


async def start_hall(room, gate="old"):
    """Start the teller, and wait for the assembly. gate: `old`, `new` or None. Ben's laptop is always on."""
    hall = await room.add_computer(HALL, room.people[1].node, *[GATE] * (gate == "old"))
    hall.use_gate({GATE} if gate else set())
    await room.run(12 * HOUR, 12 * HOUR)
    await room.call_assembly()
    await room.run_until(room.begins, 10 * MINUTE)
    if gate == "new":
        await hall.host.switch(GATE, on=True)
        await room.run(MINUTE, 30)
    return hall


async def hold_vote(room, answers, seconds=2 * MINUTE):
    """Open a vote on the item. answers: a letter for each of the first members: `y`, `n`, or `-` for none."""
    room.begins = room.world.clock
    ballot = await room.open_item(seconds)
    note_phones(room)
    for person, answer in zip(room.people, answers, strict=False):
        if answer != "-":
            room.vote(ballot, "yes" if answer == "y" else "no", person)
    await room.run(20, 20)
    return ballot


def note_phones(room):
    """Let pages come through the gate, if it is there."""
    (hall,) = room.computers
    if GATE in hall.host.peers:
        hall.last_minute.note_phone()


async def switch(hall, peers, *, on):
    for peer in list(peers):
        await hall.host.switch(peer, on=on)


async def wait_for_result(room, ballot):
    for _ in range(45):
        if room.result(ballot) == "open":
            await room.run(MINUTE, MINUTE)
    return room.result(ballot)


@pytest.mark.parametrize("gate", ["old", "new", None])
def test_forty_minutes_without_a_line_adopt_nothing_and_the_repetition_counts(tmp_path, gate):
    async def story(room):
        hall = await start_hall(room, gate)
        ballot = await hold_vote(room, "yy")
        peers = set(hall.host.peers)
        await switch(hall, peers, on=False)
        await room.run(40 * MINUTE, MINUTE)
        await switch(hall, peers, on=True)
        room.vote(ballot, "no", *room.people[2:5])
        await room.run(MINUTE, 30)
        return room.result(ballot), await wait_for_result(room, await hold_vote(room, "yynnn"))

    assert play(tmp_path, story) == ("lapsed", "rejected 2:3")


@pytest.mark.parametrize(
    ("rules", "answers", "result"),
    [("folkmoot/9", "yyyy", "adopted 4:0"), ("folkmoot/9", "yyy", "lapsed"), ("folkmoot/8", "yyy", "adopted 3:0")],
)
def test_vote_lapses_only_if_the_missing_voters_could_decide_and_the_rules_allow_it(tmp_path, rules, answers, result):
    async def story(room):
        hall = await start_hall(room)
        ballot = await hold_vote(room, answers)
        await switch(hall, hall.host.peers, on=False)
        return await wait_for_result(room, ballot)

    assert play(tmp_path, story, rules=rules) == result


def test_new_gate_is_waited_for(tmp_path):
    async def story(room):
        hall = await start_hall(room, "new")
        ballot = await hold_vote(room, "yy")
        await switch(hall, [GATE], on=False)
        await room.run(8 * MINUTE, 30)
        await switch(hall, [GATE], on=True)
        await room.run(25)
        room.vote(ballot, "no", *room.people[2:5])
        return await wait_for_result(room, ballot)

    assert play(tmp_path, story) == "rejected 2:3"


@pytest.mark.parametrize("mishap", ["the gate stays away", "the computer stops again"])
def test_restart_adopts_nothing_that_waiting_votes_could_reverse(tmp_path, mishap):
    async def story(room):
        hall = await start_hall(room)
        ballot = await hold_vote(room, "yy")
        await hall.stop()
        await room.run(5 * MINUTE, MINUTE)
        if mishap == "the gate stays away":
            hall.peers = hall.peers - {GATE}
        await hall.start()
        hall.use_gate({GATE})
        if mishap == "the computer stops again":
            while len(ballot.instances) == 1:
                await room.run(5)
            await hall.stop()
            await room.run(20 * MINUTE, 10 * MINUTE)
            await hall.start()
        return await wait_for_result(room, ballot)

    assert play(tmp_path, story) == "lapsed"


@pytest.mark.parametrize(("gate", "lapses"), [("old", 0), (None, 1)])
def test_member_who_keeps_closing_her_laptop_forces_one_repetition_at_most(tmp_path, gate, lapses):
    async def story(room):
        hall = await start_hall(room, gate)
        results = []
        while len(results) < 3 and "adopted 2:0" not in results:
            await switch(hall, [room.people[1].node], on=True)
            await room.run(30 * MINUTE, 10 * MINUTE)
            ballot = await hold_vote(room, "yy")
            await switch(hall, [room.people[1].node], on=False)
            results.append(await wait_for_result(room, ballot))
        return results

    assert play(tmp_path, story) == ["lapsed"] * lapses + ["adopted 2:0"]


@pytest.mark.parametrize("is_assembly", [True, False])
def test_teller_that_sleeps_through_both_deadlines_for_hours_still_counts(tmp_path, is_assembly):
    async def story(room):
        hall = await start_hall(room)
        ballot = await (room.open_item if is_assembly else room.open_ballot)(2 * MINUTE)
        room.vote(ballot, "yes", *room.people[:2])
        room.vote(ballot, "no", room.people[2])
        room.vote(ballot, "abstain", room.people[3])
        await room.run(20, 20)
        for hours in (10, 30):
            hall.close_lid()
            await room.run(hours * HOUR, DAY)
            hall.open_lid()
            await room.run(15 * MINUTE, 5 * MINUTE)
        return room.result(ballot)

    assert play(tmp_path, story) == "adopted 2:1"


def break_and_repeat(folder, first, *repetitions, gate="old", pause=0):
    """Break the line for good after the first votes have arrived. Return the result of each repetition."""

    async def story(room):
        hall = await start_hall(room, gate)
        ballot = await hold_vote(room, first)
        await switch(hall, [GATE if gate else room.people[1].node], on=False)
        assert await wait_for_result(room, ballot) == "lapsed"
        await room.run(pause, HOUR)
        return [await wait_for_result(room, await hold_vote(room, answers)) for answers in repetitions]

    return play(folder, story)


@pytest.mark.parametrize("how", [{}, {"gate": None}, {"pause": 5 * HOUR}], ids=str)
def test_broken_line_turns_no_defeat_into_an_adoption_even_after_a_second_lapse(tmp_path, how):
    results = break_and_repeat(tmp_path, "yynnn", "yy", "yy", "yynnn", **how)
    assert results == ["lapsed", "lapsed", "rejected 2:3"]


@pytest.mark.parametrize(
    ("first", "again", "result"),
    [
        pytest.param("nnyyy", "nn", "lapsed", id="the winners are missing"),
        pytest.param("yy", "yy", "adopted 2:0", id="the line stays broken"),
        pytest.param("yyyn-n", "yyy", "adopted 3:0", id="the losers walk out"),
        pytest.param("yynnn", "yyyy", "adopted 4:0", id="people change their minds"),
        pytest.param("yynnn", "yy---yy", "adopted 4:0", id="the waiting votes arrive"),
    ],
)
def test_repetition_counts_if_the_earlier_votes_could_not_change_it(tmp_path, first, again, result):
    assert break_and_repeat(tmp_path, first, again) == [result]


@pytest.mark.parametrize(("away", "result"), [(MINUTE, "adopted 2:1"), (DAY, "lapsed")])
def test_extension_of_a_day_lapses_only_if_the_gate_missed_all_of_it(tmp_path, away, result):
    async def story(room):
        hall = await start_hall(room)
        ballot = await hold_vote(room, "yyn")
        hall.close_lid()
        await room.run(10 * HOUR, DAY)
        hall.open_lid()
        await room.run(5 * MINUTE if away < DAY else 0, MINUTE)
        await room.run_until(max(room.world.clock, ballot.current.deadline - 1000 * away), HOUR)
        await switch(hall, [GATE], on=False)
        await room.run_until(ballot.current.deadline, HOUR)
        return await wait_for_result(room, ballot)

    assert play(tmp_path, story) == result


def test_one_laptop_cannot_void_a_vote_that_is_too_long_to_repeat(tmp_path):
    async def story(room):
        hall = await start_hall(room, None)
        ballot = await hold_vote(room, "yny", DAY - 10 * MINUTE)
        await room.run_until(ballot.body.deadline - 60_000, HOUR)
        await switch(hall, [room.people[1].node], on=False)
        return await wait_for_result(room, ballot)

    assert play(tmp_path, story) == "adopted 2:1"
