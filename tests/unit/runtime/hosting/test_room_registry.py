"""Tests of what a server records about its hosted councils: enough to close and delete them, and nothing about the
people.
"""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.clock import Clock
from folkmoot.errors import Refused
from folkmoot.runtime.hosting.administration import list_expired_rooms
from folkmoot.runtime.hosting.room_registry import RoomRegistry, is_room_label

DAY = 86_400


class Home:
    """The data folder of a server with hosted councils, with a clock that the test sets."""

    def __init__(self, path: Path, store: Store) -> None:
        self.file, self.store, self.now = path / "gate" / "rooms.json", store, 20_000 * DAY + 1_000.0

    def rooms(self) -> RoomRegistry:
        """Read the list of hosted councils as the server does when it starts."""
        return RoomRegistry(self.file, self.store, lambda: self.now)


@pytest.fixture
def home(tmp_path: Path) -> Iterator[Home]:
    tmp_path.chmod(0o700)
    with closing(Store(tmp_path / "folkmoot.db")) as store:
        yield Home(tmp_path, store)


def test_room_has_a_random_label_and_its_last_use_is_rounded_to_days(home: Home) -> None:
    rooms = home.rooms()
    labels = [rooms.choose_label() for _ in range(20)]
    assert len(set(labels)) == 20
    assert all(map(is_room_label, labels))
    assert not any(map(is_room_label, ("", "www", "../../abcd", "abcdefghj1", "abcdefghjkm")))
    first, second = labels[:2]
    rooms.add_room(first, 0)
    rooms.add_room(second, 70_001)
    home.now += 3 * DAY
    rooms.record_use(first, 12, int(home.now))
    rooms.record_use(first, 2, int(home.now) - DAY)  # an older report that arrives late
    assert list(home.rooms().by_label) == [first, second]
    known = home.rooms().by_label[first]
    assert (known.people, known.since, known.used) == (2, 20_000 * DAY + 1_000, 20_003 * DAY)
    assert home.rooms().by_label[second].user == 70_001


def test_closed_and_blocked_rooms_are_reopened(home: Home) -> None:
    rooms, label = home.rooms(), home.rooms().choose_label()
    rooms.add_room(label, 0)
    before = rooms.by_label[label]
    rooms.close_room(label, "Spam.", 5)
    rooms.block_room(label, "A court asked for it.", 7)
    room = home.rooms().by_label[label]
    assert (room.closed, room.closed_until, room.blocked) == ("Spam.", 7, "A court asked for it.")
    rooms.reopen_room(label)
    assert home.rooms().by_label[label] == before
    rooms.remove_room(label)
    assert not home.rooms().by_label
    with pytest.raises(Refused, match="moot gate list"):
        rooms.close_room(label, "Spam.", 5)


def change_room(home: Home, label: str, step: str) -> None:
    rooms = home.rooms()
    steps = {
        "found": lambda: rooms.record_use(label, 1, 0),
        "rescue": lambda: rooms.record_council(label, "hash", is_rescue=True),
        "allow": lambda: rooms.allow_move(label, "invitation"),
        "move": lambda: rooms.record_move(label),
        "close": lambda: rooms.close_room(label, "Spam.", int(home.now) + 30 * DAY),
        "block": lambda: rooms.block_room(label, "A court.", int(home.now) + 180 * DAY),
        "reopen": lambda: rooms.reopen_room(label),
    }
    steps[step]()


COMMANDS = ("close", "block", "reopen")
OUTCOMES = {
    "": ("closed", "blocked", "open"),
    "found": ("closed", "blocked", "open"),
    "rescue": ("closed", "blocked", "open"),
    "allow": ("closed", "blocked", "open"),
    "close": ("closed", "blocked", "open"),
    "block": ("refused", "blocked", "open"),
    "close block": ("refused", "blocked", "open"),
    "move": ("refused", "refused", "refused"),
    "close move": ("refused", "refused", "moved"),
    "block move": ("refused", "refused", "moved"),
}
"""What has happened to a council -> its state after each of `COMMANDS`."""


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("history", OUTCOMES)
def test_each_command_works_or_changes_nothing_in_every_state(home: Home, history: str, command: str) -> None:
    label = "abcdefghjk"
    home.rooms().add_room(label, 0)
    for step in history.split():
        change_room(home, label, step)
    expected = OUTCOMES[history][COMMANDS.index(command)]
    if expected == "refused":
        before = home.rooms().by_label[label]
        with pytest.raises(Refused, match=f"moot gate .* {label}"):
            change_room(home, label, command)
        assert home.rooms().by_label[label] == before
        return
    change_room(home, label, command)
    rooms = home.rooms()
    assert rooms.by_label[label].state == expected
    assert (label in rooms.list_lonely()) == (expected == "open")
    assert rooms.count_places() == (expected != "blocked")


@pytest.mark.parametrize(("days", "is_expired"), [(179, False), (181, True)])
def test_a_move_does_not_shorten_a_block(home: Home, days: int, is_expired: bool) -> None:
    home.rooms().add_room("abcdefghjk", 0)
    for step in ("block", "move"):
        change_room(home, "abcdefghjk", step)
    clock = Clock(home.store, lambda: round(1000 * (home.now + days * DAY)), lambda: 0, lambda: False)
    clock.accept_time()
    assert bool(list_expired_rooms(home.rooms(), clock)) == is_expired


def test_a_reopened_council_does_not_count_as_unused(home: Home) -> None:
    home.rooms().add_room("abcdefghjk", 0)
    home.now += 300 * DAY
    change_room(home, "abcdefghjk", "block")
    home.now += 100 * DAY
    change_room(home, "abcdefghjk", "reopen")
    assert home.rooms().by_label["abcdefghjk"].used == 20_400 * DAY


def test_damaged_registry_opens_no_room(home: Home) -> None:
    home.rooms().add_room("abcdefghjk", 0)
    home.file.write_bytes(b"{")
    assert list(home.rooms().by_label) == ["abcdefghjk"], "the database has it too"
    home.file.write_bytes(b"{")
    home.store.save_fact("rooms", None)
    rooms = home.rooms()
    assert "moot restore" in rooms.error
    with pytest.raises(Refused, match="damaged"):
        rooms.add_room("abcdefghjm", 0)


@pytest.mark.parametrize("restarts", [False, True], ids=["while it runs", "at a start"])
def test_clock_that_jumps_ahead_deletes_no_room_until_it_is_confirmed(home: Home, restarts: bool) -> None:
    def start_clock() -> Clock:
        return Clock(home.store, lambda: round(1000 * home.now), lambda: 0, lambda: False)

    rooms, clock = home.rooms(), start_clock()
    blocked, moved, used = "abcdefghjk", "mnpqrstuvw", "kjhgfedcba"
    for label in (blocked, moved, used):
        rooms.add_room(label, 0)
    rooms.block_room(blocked, "A court asked for it.", round(home.now) + 180 * DAY)
    rooms.record_move(moved)
    before = clock()
    home.now += 365 * DAY
    if restarts:
        clock = start_clock()
    assert clock.get_certain_time() == before
    assert list_expired_rooms(rooms, clock) == []
    clock.accept_time()
    assert sorted(list_expired_rooms(rooms, clock)) == [blocked, moved]
