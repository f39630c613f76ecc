"""Provide a clock for nodes and commands under test, in one process or in several. It jumps forward when a test asks
for that.
"""

import contextlib
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TypeVar

from folkmoot.runtime.demo.moved_clock import MovedClock, follow_clock
from tests.support.harness.busy_threads import is_any_thread_busy

__all__ = ["BLINK", "HASTE", "Clock", "use_clock"]

BLINK = 0.02  # s
HASTE = 80
"""How many times faster than real time the clock may run for a waiting test while every process is idle."""
_STEP_SECONDS = 0.4  # s
T = TypeVar("T")


class Clock(MovedClock):
    """A `MovedClock` that can also run quickly while a test waits."""

    def __init__(self, file: Path | None = None) -> None:
        super().__init__(file)
        self.blink = _STEP_SECONDS / HASTE if file is None else BLINK
        """Seconds between two calls of `hurry`; longer for processes that check only now and then for a jump."""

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


@contextlib.contextmanager
def use_clock(clock: Clock | None = None) -> Iterator[Clock]:
    """Make this process read the time from `clock`, or from a new `Clock`, until the block ends."""
    clock = clock or Clock()
    with follow_clock(clock):
        yield clock
