"""Tests: a hosted council that cannot start does not end its host."""

import errno
import os
import socket
from pathlib import Path

import msgspec
import pytest

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice
from folkmoot.runtime.hosting.messages import MAX_MESSAGE_BYTES, RoomEnded, StartRoom, create_socket_pair
from folkmoot.runtime.hosting.room_certificate import RoomCertificate
from folkmoot.runtime.hosting.room_homes import RoomHomes
from folkmoot.runtime.hosting.room_launcher import RoomLauncher
from folkmoot.runtime.hosting.wake_record import WakeRecord, load_wake_record, save_wake_record
from folkmoot.runtime.hosting.wake_schedule import WakeSchedule
from tests.support.nodes.hosted_rooms import MILL


def test_the_launcher_reports_a_failed_fork_and_goes_on(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail_to_fork() -> int:
        raise OSError(errno.ENOMEM, os.strerror(errno.ENOMEM))

    monkeypatch.setattr("folkmoot.runtime.hosting.privileges.list_capabilities", set)  # as for an ordinary user
    monkeypatch.setattr(os, "fork", fail_to_fork)
    (tmp_path / "rooms" / MILL).mkdir(parents=True)
    start = StartRoom(MILL, HostedRoom(f"https://{MILL}.valley.test", HostNotice("Valley")), 0, 0)
    gateway, requests = create_socket_pair()
    ours, theirs = create_socket_pair()
    with gateway, requests, ours, theirs:
        launcher = RoomLauncher(requests, RoomHomes(tmp_path), RoomCertificate(tmp_path))
        socket.send_fds(gateway, [msgspec.json.encode(start)], [theirs.fileno()])
        assert launcher._handle_request()
        assert msgspec.json.decode(gateway.recv(MAX_MESSAGE_BYTES), type=RoomEnded) == RoomEnded(MILL, None)


def test_a_room_that_has_failed_for_months_is_still_tried_every_hour() -> None:
    schedule = WakeSchedule()
    for _ in range(90 * 24):
        schedule.add_room(MILL, WakeRecord(running=True), 0)
    assert schedule.find_next_time() == 3600


def test_a_folder_in_place_of_the_wake_record_is_ignored(tmp_path: Path) -> None:
    (tmp_path / "wake.json").mkdir()
    assert load_wake_record(tmp_path) is None


def test_a_room_with_an_absurd_wake_time_starts_at_once(tmp_path: Path) -> None:
    save_wake_record(tmp_path / MILL, WakeRecord(running=False, count=10**400))
    schedule = WakeSchedule()
    schedule.add_room(MILL, load_wake_record(tmp_path / MILL), 0)
    assert schedule.list_due(0) == [MILL]


@pytest.mark.parametrize("vote_end", [None, 1, 1_010_000])
def test_a_room_that_cannot_write_is_not_started_without_pause(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, vote_end: int | None
) -> None:
    monkeypatch.setattr("folkmoot.runtime.hosting.privileges.list_capabilities", set)
    monkeypatch.setattr(os, "waitpid", lambda *_: (7, 1 << 8))  # The real one would reap other tests' processes.
    save_wake_record(tmp_path / "rooms" / MILL, WakeRecord(running=False, count=vote_end, later=1))
    schedule = WakeSchedule()
    gateway, requests = create_socket_pair()
    with gateway, requests:
        launcher = RoomLauncher(requests, RoomHomes(tmp_path), RoomCertificate(tmp_path))
        for _ in range(2):
            launcher._running[7] = MILL
            launcher._reap()
            schedule.add_room(MILL, msgspec.json.decode(gateway.recv(MAX_MESSAGE_BYTES), type=RoomEnded).wake, 1000)
    assert schedule.find_next_time() == 1004
