"""Provide a clock for nodes and commands under test, in one process or in several. It jumps forward when a test asks
for that.
"""

import contextlib
import mmap
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TypeVar
from unittest import mock

import trio

from tests.support.harness.busy_threads import is_any_thread_busy

__all__ = ["BLINK", "HASTE", "Clock", "use_clock"]

BLINK = 0.02  # s
HASTE = 80
"""How many times faster than real time the clock may run for a waiting test while every process is idle."""
_STEP_SECONDS = 0.4  # s
T = TypeVar("T")


class Clock(trio.abc.Clock):
    """A clock that a test can move forward. Nodes that run with it measure time with it.

    Use it for nodes that do not wait for other nodes: a jump makes pending requests time out and breaks connections.
    Processes that open it from the same `file` share one clock; they notice a jump within a tenth of a second.
    """

    def __init__(self, file: Path | None = None) -> None:
        self._wall, self._since = time.time_ns, time.clock_gettime_ns
        self._ahead = memoryview(bytearray(8) if file is None else _map_shared_file(file)).cast("q")  # one number, ns
        self._max_sleep = float("inf") if file is None else 0.1  # s
        self.blink = _STEP_SECONDS / HASTE if file is None else BLINK
        """Seconds between two calls of `hurry`; longer for processes that check only now and then for a jump."""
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

    def since_start(self, clock: int) -> int:
        """Return the time of one of the system's clocks in nanoseconds, moved forward as much as this clock.

        clock: its id, such as `time.CLOCK_BOOTTIME`.
        """
        return self._since(clock) + self._ahead[0]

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

    def reset(self) -> None:
        """Go back to the real time. No node may be running with this clock."""
        self._ahead[0] = 0

    def hurry(self, moments: int = 1) -> bool:
        """Move the clock forward by `moments` times 0.4 seconds, unless a process is working; return whether it was
        moved.

        A test that waits for something calls this once every `blink` seconds. The clock stands still during work, which
        would otherwise miss its deadlines on a slow computer.
        """
        if is_any_thread_busy():
            return False
        self.pass_by(moments * _STEP_SECONDS)
        return True

    def wait_for(self, poll: Callable[[], T | None]) -> T:
        """Call `poll` until it returns something other than None, and return that. Time passes quickly meanwhile.

        It is called again after each jump of the clock, so never while a process is still working on the answer.
        """
        with self.hurrying() as passed:
            while True:
                passed.clear()
                if (result := poll()) is not None:
                    return result
                passed.wait()

    @contextlib.contextmanager
    def hurrying(self) -> Iterator[threading.Event]:
        """Make time pass quickly in this block, for tests that wait for a deadline while nodes still talk.

        Yield an event that is set after each moment.
        """
        stop, passed = threading.Event(), threading.Event()

        def work() -> None:
            while not stop.wait(self.blink):
                if self.hurry():
                    passed.set()

        thread = threading.Thread(target=work)
        thread.start()
        try:
            yield passed
        finally:
            stop.set()
            thread.join()


def _map_shared_file(file: Path) -> mmap.mmap:
    """Map the first bytes of a file, so that all processes that map it share them; create the file if it is missing."""
    with file.open("a+b") as opened:
        opened.truncate(8)
        return mmap.mmap(opened.fileno(), 8)


@contextlib.contextmanager
def use_clock(clock: Clock | None = None) -> Iterator[Clock]:
    """Make this process read the time from `clock`, or from a new `Clock`, until the block ends."""
    clock = clock or Clock()
    patches = {
        "time_ns": clock.wall,
        "time": lambda: clock.wall() / 1e9,
        "clock_gettime_ns": clock.since_start,  # If only the wall clock jumped, it would seem to have been set.
        "monotonic_ns": lambda: clock.since_start(time.CLOCK_MONOTONIC),  # Or the computer would seem to have slept.
    }
    # A teller would take each jump for a break, and keep a vote open after its deadline.
    no_stalls = mock.patch("node.engine.tellers.last_minute._STALL_MS", float("inf"))
    # Browsers keep the real time, and nothing confirms the date of a node that starts after a jump.
    no_disputes = mock.patch("node.engine.tellers.member_clocks.MAX_MEMBER_OFFSET_MS", float("inf"))
    no_gaps = mock.patch("node.engine.tellers.clock.Clock.find_unconfirmed_gap", return_value=None)
    with no_stalls, no_disputes, no_gaps, mock.patch.multiple(time, **patches):
        yield clock
