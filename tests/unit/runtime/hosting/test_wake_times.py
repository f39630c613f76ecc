"""Tests: a sleeping hosted council is started in time for the end of its votes, and at once if it was killed."""

import os
from pathlib import Path

import pytest

from folkmoot.runtime.hosting.wake_record import WakeRecord, load_wake_record, save_wake_record
from folkmoot.runtime.hosting.wake_schedule import MAX_LEAD_SECONDS, WakeSchedule

NOW = 1_800_000_000.0


def build_wake_record(after: float, later: float | None = None) -> WakeRecord:
    """Return the wake record of a sleeping room with a vote that ends `after` seconds from now.

    later: when a less urgent task is due, also in seconds from now.
    """
    return WakeRecord(running=False, count=int(1000 * (NOW + after)), later=later and int(1000 * (NOW + later)))


def test_a_room_that_planned_under_a_clock_that_was_ahead_plans_anew_once_it_is_set_back() -> None:
    schedule = WakeSchedule()
    wrong = NOW + 30 * 86_400
    missed_its_vote = WakeRecord(running=False, later=int(1000 * (wrong + 600)), planned=int(1000 * wrong))
    schedule.add_room("woke meanwhile", missed_its_vote, NOW)
    schedule.add_room("slept", WakeRecord(running=False, later=int(2000 * NOW), planned=int(1000 * NOW)), wrong)
    schedule.follow_clock(wrong)
    assert schedule.list_due(wrong) == []
    schedule.follow_clock(NOW)
    assert schedule.list_due(NOW + 60) == ["woke meanwhile"]


def test_rooms_start_one_after_the_other_when_many_votes_end_together() -> None:
    schedule = WakeSchedule()
    for number in range(100):
        schedule.add_room(f"room {number}", build_wake_record(1000), NOW)
    first = schedule.find_next_time()
    assert NOW + 1000 - MAX_LEAD_SECONDS <= first < NOW + 1000 - 60
    assert schedule.list_due(first - 1) == []
    assert len(schedule.list_due(first)) == 1
    assert len(schedule.list_due(NOW + 1000 - 15)) == 100, "all are awake before the votes end"


def test_urgent_rooms_come_first_and_others_not_too_early() -> None:
    schedule = WakeSchedule()
    schedule.add_room("a notification", WakeRecord(running=False, later=int(1000 * NOW) + 60_000), NOW)
    schedule.add_room("a vote", build_wake_record(30), NOW)
    schedule.add_room("nothing", WakeRecord(running=False), NOW)
    assert schedule.list_due(NOW + 59) == ["a vote"]
    assert schedule.list_due(NOW + 61) == ["a vote", "a notification"]
    schedule.remove_room("a vote")
    assert schedule.find_next_time() == NOW + 60
    assert schedule.list_overdue(NOW + 170) == []
    assert schedule.list_overdue(NOW + 190) == ["a notification"]


def test_a_killed_room_wakes_at_once_and_then_later_each_time() -> None:
    schedule, killed = WakeSchedule(), WakeRecord(running=True, count=int(1000 * (NOW + 5000)))
    pauses = []
    for record in (killed, None, killed, killed):
        schedule.add_room("mill", record, NOW)
        pauses.append(schedule.find_next_time() - NOW)
    assert pauses == [0, 4, 8, 16]
    for _ in range(20):
        schedule.add_room("mill", killed, NOW)
    assert 3600 >= schedule.find_next_time() - NOW > 1000
    schedule.add_room("mill", killed, NOW + 4900)
    assert schedule.find_next_time() < NOW + 5000, "a vote that ends does not wait for the pause"
    schedule.add_room("mill", build_wake_record(5000), NOW)
    schedule.add_room("mill", killed, NOW)
    assert schedule.find_next_time() == NOW


def test_damaged_linked_or_piped_wake_record_is_ignored(tmp_path: Path) -> None:
    home, other = tmp_path / "home", tmp_path / "other"
    save_wake_record(home, build_wake_record(5))
    assert load_wake_record(home) == build_wake_record(5)
    file = home / "wake.json"
    file.write_text("{")
    assert load_wake_record(home) is None
    save_wake_record(other, build_wake_record(5))
    file.unlink()
    assert load_wake_record(home) is None
    file.symlink_to(other / "wake.json")
    assert load_wake_record(home) is None
    file.unlink()
    os.mkfifo(file)
    assert load_wake_record(home) is None, "a pipe must not stop the host"
    (tmp_path / "link").symlink_to(other)
    assert load_wake_record(tmp_path / "link") is None


@pytest.mark.parametrize("seconds", [0, 100])
def test_a_vote_that_ends_soon_wakes_its_room_now(seconds: int) -> None:
    schedule = WakeSchedule()
    schedule.add_room("mill", build_wake_record(seconds), NOW + 85)
    assert schedule.list_due(NOW + 85) == ["mill"]
