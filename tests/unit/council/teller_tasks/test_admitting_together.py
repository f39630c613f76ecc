"""Tests: an epoch that admits someone waits for assents to other admissions."""

import pytest

from folkmoot_protocol.council.teller_tasks.epochs import ADMISSION_PAUSE
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.support.councils.ballot_councils import ADA, BEN, CYD, BallotCouncil
from tests.support.councils.small_councils import Person


def prepare_admissions(count: int, tellers: int = 1) -> tuple[BallotCouncil, list[bytes]]:
    """Return a council of three, and motions to admit `count` applicants, which each lack one assent."""
    hall = BallotCouncil(str(tellers), tellers)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    world = hall.world
    hall.tellers = [
        (teller, TellerTasks(world.council, teller.seed, hall, stopwatch=lambda: hall.now))
        for teller, _ in hall.tellers
    ]
    requests = [world.request(world.invite(ADA), Person(f"Guest {number}")) for number in range(count)]
    return hall, [world.move(ADA, {"kind": "admit", "request": request}, (request,)) for request in requests]


@pytest.mark.parametrize("tellers", [1, 4])
def test_assents_that_arrive_one_by_one_admit_everyone_in_one_epoch(tellers: int) -> None:
    hall, motions = prepare_admissions(4, tellers)
    before = hall.world.council.head.number
    for motion in motions:
        hall.until(hall.now + 1_500)
        hall.world.assent(BEN, motion)
    hall.until(hall.now)  # No admission is open any more, so there is no further wait.
    assert (hall.world.council.head.number, len(hall.world.council.head.members)) == (before + 1, 7)


def test_admission_takes_effect_after_a_pause_without_assents() -> None:
    hall, motions = prepare_admissions(2)
    hall.world.assent(BEN, motions[0])
    hall.until(hall.now + ADMISSION_PAUSE - 1)
    assert len(hall.world.council.head.members) == 3
    hall.until(hall.now + 1)
    assert len(hall.world.council.head.members) == 4


def test_further_assents_delay_an_admission_by_half_of_the_grace_period_at_most() -> None:
    hall, motions = prepare_admissions(7)
    for motion in motions[:5]:
        assert len(hall.world.council.head.members) == 3
        hall.world.assent(BEN, motion)
        hall.until(hall.now + hall.world.council.charter.durations.grace * 100)
    assert len(hall.world.council.head.members) == 8
