"""A clock that a test moves forward, for the nodes and commands that it has started with that clock."""

import contextlib
import mmap
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Final
from unittest import mock

import trio

_SHARED_SLEEP_SECONDS: Final = 0.1


class MovedClock(trio.abc.Clock):
    """The computer's time, plus an offset that only grows.

    A jump makes pending requests between nodes time out, so make it while they are idle.

    file: where the offset is kept. Processes with the same file share one clock, and notice a jump within a tenth of a
        second. None for a clock of this process alone.
    """

    def __init__(self, file: Path | None = None) -> None:
        self._wall = time.time_ns
        self._ahead = memoryview(bytearray(8) if file is None else _map_shared_file(file)).cast("q")  # one number, ns
        self._max_sleep = float("inf") if file is None else _SHARED_SLEEP_SECONDS
        self._nodes: list[trio.lowlevel.TrioToken] = []

    def start_clock(self) -> None:
        """Register a node that begins to use this clock."""
        self._nodes.append(trio.lowlevel.current_trio_token())

    def current_time(self) -> float:
        """Return the seconds since an arbitrary moment."""
        return time.perf_counter() + self._ahead[0] / 1e9

    def deadline_to_sleep_time(self, deadline: float) -> float:
        """Return the seconds until the deadline, or until the next check for a jump by another process."""
        return min(deadline - self.current_time(), self._max_sleep)

    def wall(self) -> int:
        """Return the time in nanoseconds since 1970."""
        return self._wall() + self._ahead[0]

    def shift(self, read: Callable[..., int], unit_ns: int = 1) -> Callable[..., int]:
        """Return a function that reads one of the system's clocks with `read`, and adds this clock's offset."""
        return lambda *args: read(*args) + self._ahead[0] // unit_ns

    def reach(self, when: int) -> None:
        """Move the clock forward to this time, in ms since 1970, and wake tasks that sleep until then.

        It never moves back.
        """
        self.pass_by(max(0, when * 1_000_000 - self.wall()) / 1e9)

    def pass_by(self, seconds: float) -> None:
        """Move the clock forward by this many seconds."""
        self._ahead[0] += round(seconds * 1e9)
        for node in self._nodes:
            with contextlib.suppress(trio.RunFinishedError):
                node.run_sync_soon(lambda: None)


def _map_shared_file(file: Path) -> mmap.mmap:
    """Map the first bytes of a file, so that all processes that map it share them; create the file if it is missing."""
    with file.open("a+b") as opened:
        if not opened.tell():  # Windows cannot resize a file that is mapped.
            opened.truncate(8)
        return mmap.mmap(opened.fileno(), 8)


@contextlib.contextmanager
def follow_clock(clock: MovedClock) -> Iterator[None]:
    """Make this whole process read the time from `clock` until the block ends. Pass it to `trio.run` too."""
    replacements: dict[str, object] = {
        "time.time_ns": clock.wall,
        "time.time": lambda: clock.wall() / 1e9,
        # A teller would take each jump for a break, and keep a vote open after its deadline.
        "folkmoot.engine.tellers.last_minute._STALL_MS": float("inf"),
        # Browsers keep the real time, and nothing confirms the date of a node that starts after a jump.
        "folkmoot.engine.tellers.member_clocks.MAX_MEMBER_OFFSET_MS": float("inf"),
        "folkmoot.engine.tellers.clock.Clock.find_unconfirmed_gap": lambda _: None,
    }
    # If only the wall clock jumped, it would seem to have been set, or the computer would seem to have slept.
    if sys.platform == "win32":
        from folkmoot.support.system import windows

        replacements["folkmoot.support.system.windows.read_uptime"] = clock.shift(windows.read_uptime, 1_000_000)
        replacements["folkmoot.support.system.windows.read_time_awake"] = clock.shift(
            windows.read_time_awake, 1_000_000
        )
    else:
        replacements["time.clock_gettime_ns"] = clock.shift(time.clock_gettime_ns)
        replacements["time.monotonic_ns"] = clock.shift(time.monotonic_ns)
    with contextlib.ExitStack() as stack:
        for name, replacement in replacements.items():
            stack.enter_context(mock.patch(name, replacement))
        yield
