"""Tests of a computer's clock that is wrong by hours, or jumps: the node reports it in a sentence, and its teller
waits.
"""

import struct
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers import clock as clocks
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.teller import Teller
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot_protocol.ids import format_node_key
from tests.support.councils.small_councils import Person, World

HOUR = 3_600_000
NOON = 1_790_000_000_000


@dataclass
class Computer:
    """A computer whose clock the test sets."""

    store: Store
    since_start: int = 0
    set_to: int = NOON
    time_server: bool | None = False

    def clock(self) -> Clock:
        return Clock(self.store, self.now, lambda: self.since_start, lambda: self.time_server)

    def now(self) -> int:
        return self.set_to

    def pass_by(self, ms: int) -> None:
        self.since_start += ms
        self.set_to += ms


@pytest.fixture
def computer(tmp_path: Path) -> Computer:
    return Computer(Store(tmp_path / "store.db"))


def test_steadily_advancing_clock_is_trusted(computer: Computer) -> None:
    clock = computer.clock()
    for _ in range(100):
        computer.pass_by(5 * HOUR)
        assert clock.find_doubt() is None
        clock.save_time()
    assert clock() == NOON + 500 * HOUR


def test_clock_set_back_is_doubted_until_it_catches_up(computer: Computer) -> None:
    clock = computer.clock()
    computer.pass_by(HOUR)
    clock.save_time()
    computer.set_to -= 3 * HOUR
    assert "went back from" in (clock.find_doubt() or "")
    computer.pass_by(3 * HOUR)
    assert clock.find_doubt() is None


def test_small_backward_correction_is_trusted(computer: Computer) -> None:
    clock = computer.clock()
    computer.set_to -= 60_000
    assert clock.find_doubt() is None


def test_start_in_the_past_is_doubted_until_synchronised(computer: Computer) -> None:
    """A computer without a battery starts with a clock in 1970, or at the time when it was switched off."""
    clock = computer.clock()
    computer.pass_by(HOUR)
    clock.save_time()
    computer.since_start, computer.set_to = 0, 1000
    again = computer.clock()
    assert "1970" in (again.find_doubt() or "")
    # The doubt ends as soon as a time server is reached.
    computer.set_to, computer.time_server = NOON + 9 * HOUR, True
    assert again.find_doubt() is None


def test_correction_after_a_start_in_the_future_is_trusted_once_synchronised(computer: Computer) -> None:
    """Another operating system set the computer's clock to local time; a time server corrects this a moment later."""
    computer.set_to += 2 * HOUR
    clock = computer.clock()
    computer.set_to -= 2 * HOUR
    assert "went back from" in (clock.find_doubt() or "")
    computer.time_server = True
    assert clock.find_doubt() is None
    clock.save_time()
    # The time server is no longer reachable, but the time that it confirmed is remembered.
    computer.time_server = False
    assert clock.find_doubt() is None
    assert computer.clock().find_doubt() is None


@pytest.mark.parametrize("restarted", [False, True])
def test_a_wrong_date_of_one_start_is_forgotten_when_it_is_corrected(computer: Computer, restarted: bool) -> None:
    clock = computer.clock()
    computer.pass_by(HOUR)
    clock.save_time()
    computer.set_to += 365 * 24 * HOUR
    wrong = computer.clock()
    assert wrong.get_certain_time() == NOON + HOUR
    computer.pass_by(HOUR)
    wrong.save_time()
    assert computer.clock().get_certain_time() == NOON + HOUR, "starting again shortly afterwards confirms nothing"
    ahead = computer.set_to
    computer.set_to = 1000
    assert "1970" in (wrong.find_doubt() or ""), "a date before the previous run is no correction"
    computer.set_to = ahead
    computer.set_to -= 365 * 24 * HOUR
    right = computer.clock() if restarted else wrong
    assert right.find_doubt() is None
    assert right.get_certain_time() == computer.set_to
    computer.set_to -= 3 * HOUR
    assert "went back from" in (right.find_doubt() or ""), "it was later here before the wrong start"


def test_a_date_far_ahead_is_certain_after_a_day_or_if_someone_confirms_it(computer: Computer) -> None:
    computer.clock()
    for confirm in ("day", "person", "time server", "next start"):
        before = computer.set_to
        computer.pass_by(40 * 24 * HOUR)  # off for a long time
        clock = computer.clock()
        assert clock.get_certain_time() == before, confirm
        if confirm == "day":
            computer.pass_by(24 * HOUR)
        elif confirm == "person":
            clock.accept_time()
        elif confirm == "time server":
            computer.time_server = True
            assert clock.get_certain_time() == computer.set_to
            computer.time_server = False
        else:
            first = computer.set_to
            computer.pass_by(7 * 24 * HOUR)
            assert computer.clock().get_certain_time() == first
            break
        clock.save_time()
        assert clock.get_certain_time() == computer.set_to, confirm
        assert computer.clock().get_certain_time() == computer.set_to, confirm


def test_a_council_that_was_idle_doubts_a_jump_that_its_host_saw(computer: Computer, tmp_path: Path) -> None:
    host = computer.clock()
    assert host.find_time_without_jump() is None
    computer.set_to += 5 * HOUR
    room = Clock(Store(tmp_path / "room.db"), computer.now, lambda: computer.since_start, lambda: False)
    assert host.find_time_without_jump() == NOON
    room.note_jump(NOON)
    assert "jumped ahead by 5 hours to " in (room.find_doubt() or "")
    computer.set_to -= 5 * HOUR
    assert room.find_doubt() is None


def test_forward_jump_is_trusted_only_with_a_time_server(computer: Computer) -> None:
    clock = computer.clock()
    computer.set_to += 5 * HOUR
    assert "jumped ahead by 5 hours to " in (clock.find_doubt() or "")
    assert clock.get_certain_time() == NOON
    clock.save_time()
    computer.set_to -= 5 * HOUR
    assert clock.find_doubt() is None  # the doubtful time was not saved
    computer.set_to += 5 * HOUR
    computer.time_server = True
    assert clock.find_doubt() is None
    computer.time_server = False  # offline again
    assert clock.find_doubt() is None


def test_a_run_that_saves_no_time_counts_as_downtime(computer: Computer) -> None:
    assert computer.clock().downtime == 0
    computer.pass_by(HOUR)
    Clock(computer.store, computer.now, computer.now, lambda: False, saves=False)
    assert computer.clock().downtime == HOUR


def test_a_person_confirms_the_clock(computer: Computer) -> None:
    clock = computer.clock()
    computer.set_to += 24 * HOUR
    clock.accept_time()
    assert clock.find_doubt() is None
    computer.set_to -= 24 * HOUR
    assert clock.find_doubt() is not None
    clock.accept_time()
    assert clock.find_doubt() is None
    assert computer.clock().find_doubt() is None


def test_the_teller_waits_while_the_clock_is_in_doubt(computer: Computer) -> None:
    world = World()
    service = CouncilService(computer.store, computer.now, world.teller.node, world.teller.key)
    clock = computer.clock()
    teller = Teller(service, computer.store, world.teller.seed, clock=clock)
    assert teller.find_silence_reason(world.council.id) is None
    assert teller._sleep() == 20  # wakes often, as a time server may be reachable only briefly
    computer.set_to -= 5 * HOUR
    assert (teller.find_silence_reason(world.council.id) or "").startswith(
        "the teller has stopped, because this computer's clock"
    )
    assert teller._sleep() == 20
    teller.resume_signing(world.council.id)
    assert teller.find_silence_reason(world.council.id) is None


def test_pages_say_whom_a_vote_waits_for(computer: Computer) -> None:
    """Pages blame this teller's clock only if the vote cannot be counted without this teller."""
    world = World()
    service = CouncilService(computer.store, computer.now, world.teller.node, world.teller.key)
    teller = Teller(service, computer.store, world.teller.seed, clock=computer.clock())
    others = [Person("Ben").node, Person("Cleo").node]
    local: Any = SimpleNamespace(
        service=service,
        teller=teller,
        network=SimpleNamespace(list_connected_peers=lambda: {*others}, list_untried_peers=set),
    )
    three = [format_node_key(node) for node in (world.teller.node, *others)]
    assert get_counting_status(local, world.council) == (False, False)
    computer.set_to += 5 * HOUR
    assert get_counting_status(local, world.council) == (False, True)
    assert get_counting_status(local, world.council, three, 2) == (False, False)
    assert get_counting_status(local, world.council, three, 3) == (False, True)
    others.clear()
    assert get_counting_status(local, world.council, three, 2) == (True, False)
    teller.resume_signing(world.council.id)
    assert get_counting_status(local, world.council) == (False, False)


@pytest.mark.parametrize(
    ("returned", "errors", "heard"),
    [
        (0, (20_000, 412), True),
        (5, (20_000, 412), True),
        (0, (20_016, 412), True),
        (0, (20_000, 16), True),
        (0, (16, 16), False),
        (0, (5_016, 16), False),
        (5, (16_000_000, 16_000_000), False),
        (-1, (0, 0), None),
    ],
)
def test_the_clock_is_synchronised_once_a_time_server_was_reached(
    monkeypatch: pytest.MonkeyPatch, returned: int, errors: tuple[int, int], heard: bool | None
) -> None:
    """With Windows installed, the hardware clock has local time, and the kernel reports `TIME_ERROR` (5) even in sync.

    NTPsec starts with errors of 16 microseconds, and the kernel adds 500 to the maximum in each second.

    returned, errors: the result, and the maximum and the estimated error, from `adjtimex`.
    heard: the expected result of `is_clock_synchronised`.
    """

    def adjtimex(timex: Any) -> int:
        assert not timex.raw.strip(b"\0"), "it sets nothing"
        struct.pack_into("@Illll", timex, 0, 0, 0, 0, *errors)
        return returned

    monkeypatch.setattr(clocks.ctypes, "CDLL", lambda _: SimpleNamespace(adjtimex=adjtimex))
    assert clocks.is_clock_synchronised() is heard


def test_the_computers_clocks_are_read() -> None:
    assert clocks.read_wall_clock() > NOON - 10 * 365 * 24 * HOUR
    assert clocks.read_steady_clock() > 0
    assert clocks.is_clock_synchronised() in (True, False, None)
