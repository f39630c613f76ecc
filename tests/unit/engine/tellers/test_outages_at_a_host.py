"""Tests: a hosted council extends a vote if its host has evidence of an outage, and not because the host is quiet."""

from pathlib import Path

import pytest

from node.runtime.hosting.outage_watch import OutageWatch
from tests.support.nodes.teller_rooms import DAY, HALL, HOUR, MINUTE, Room, play

OUTAGE = {-DAY: "ab", -HOUR: ""}


def is_cut_off_at_zero(events: dict[int, str | None]) -> bool:
    """events: second -> the peers from then on, one letter each, or None for a phone's visit."""
    now = 0
    peers: set[bytes] = set()
    watch = OutageWatch(lambda: now)
    watch.list_peers = lambda: peers
    for now in sorted({*events, 0}):
        event = events.get(now, "same")
        if event is None:
            watch.note_contact()
        elif event != "same":
            peers = {letter.encode() for letter in event}
        watch.tick()
    return watch.is_cut_off()


@pytest.mark.parametrize(
    ("events", "is_cut_off"),
    [
        pytest.param(OUTAGE, True, id="two lasting peers are lost at once"),
        pytest.param({**OUTAGE, -HOUR - 40: "a"}, True, id="or within moments"),
        pytest.param({**OUTAGE, -10: "a"}, True, id="phones have not tried since the return"),
        pytest.param({**OUTAGE, -40: "a"}, False, id="a peer is back"),
        pytest.param({**OUTAGE, -HOUR + 5: None}, False, id="a phone gets through"),
        pytest.param({**OUTAGE, -2 * HOUR: "a"}, False, id="one leaves after the other"),
        pytest.param({-DAY: "abc", -HOUR: "c"}, False, id="a third stays"),
        pytest.param({-DAY: "a", -HOUR: ""}, False, id="the only peer leaves"),
        pytest.param({-9 * HOUR: "ab", -HOUR: ""}, False, id="two laptops are closed"),
        pytest.param({-DAY: None}, False, id="a quiet host"),
    ],
)
def test_host_needs_evidence_of_an_outage(events: dict[int, str | None], is_cut_off: bool) -> None:
    assert is_cut_off_at_zero(events) == is_cut_off


@pytest.mark.parametrize(
    ("is_cut_off", "answers", "result"),
    [(True, "yes yes no", "rejected 2:3"), (True, "yes yes yes", "adopted 3:0"), (False, "yes yes no", "adopted 2:1")],
)
def test_outage_extends_a_vote_if_that_can_matter(tmp_path: Path, is_cut_off: bool, answers: str, result: str) -> None:
    async def story(room: Room) -> str:
        hall = await room.add_computer(HALL)
        await hall.stop()
        await hall.start()  # The test can only be replaced before the teller first works.
        hall.teller.check_connection = hall.steady.check_hosted_connection
        ballot = await room.open_ballot(2 * HOUR)
        for person, answer in zip(room.people, answers.split(), strict=False):
            room.vote(ballot, answer, person)
        hall.steady.is_host_cut_off = is_cut_off
        await room.run_until(ballot.body.deadline, HOUR)
        await room.run(MINUTE, MINUTE)
        room.vote(ballot, "no", *room.people[3:])
        await room.run(DAY, 6 * HOUR)
        return room.result(ballot)

    assert play(tmp_path, story) == result


@pytest.mark.parametrize(("is_back", "result"), [(False, "lapsed"), (True, "adopted 2:0")])
def test_assemblys_vote_lapses_if_the_outage_outlasts_its_extension(tmp_path: Path, is_back: bool, result: str) -> None:
    async def story(room: Room) -> str:
        hall = await room.add_computer(HALL)
        await hall.stop()
        await hall.start()
        hall.teller.check_connection = hall.steady.check_hosted_connection
        await room.call_assembly()
        ballot = await room.open_item(2 * MINUTE)
        room.vote(ballot, "yes", *room.people[:2])
        hall.steady.is_host_cut_off = True
        await room.run(2 * MINUTE + 20, 10)
        hall.steady.is_host_cut_off = not is_back
        await room.run(2 * MINUTE, 10)
        return room.result(ballot)

    assert play(tmp_path, story, rules="folkmoot/9") == result
