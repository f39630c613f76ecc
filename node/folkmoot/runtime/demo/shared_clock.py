"""Move the clocks of several test nodes together, without skipping anything that they have to do."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from folkmoot.client.arguments import Duration, read_duration
from folkmoot.engine.home.config import Config
from folkmoot.runtime.demo.village import Home, IdleReport
from folkmoot.support.system import read_wall_clock

if TYPE_CHECKING:
    from folkmoot.runtime.demo.moved_clock import MovedClock

_FIRST_STEP_MS: Final = 1000
_GROWTH: Final = 3
_RECHECK_MS: Final = 120_000
"""After a long step, a teller looks again within this time, although nothing is due."""


class Clock:
    """The time of test nodes, which you can move forward. Pass it to `people` or `hall_at`, once or several times.

    It begins at the real time, and keeps running. Those nodes follow it, and so do `by` and the programs that use their
    data folders, also in other processes. No other node follows it, and `time.time()` stays real.
    """

    def __init__(self) -> None:
        self._nodes: list[tuple[Home, MovedClock]] = []
        self._ahead = 0  # ms

    @property
    def now(self) -> int:
        """The nodes' time, in ms since 1970."""
        return read_wall_clock() + self._ahead

    def advance(self, duration: Duration) -> None:
        """Let this time pass, such as `"4d"`, and return once the nodes have done what became due in it.

        The clock stops for them at each closing time and deadline on the way. Tellers count a little after a deadline,
        so go beyond it. A vote that is extended needs further days, as in real life.
        """
        end = self.now + 1000 * read_duration(duration, "duration")
        step = _FIRST_STEP_MS
        planned: set[int] = set()
        reports = self._wait_until_idle()
        while (now := self.now) < end:
            wakes = [wake for report in reports for wake in report.wakes if wake > now]
            planned.update(wake for wake in wakes if wake > now + _RECHECK_MS)
            target = min(end, now + step, *wakes)
            operations = [report.operations for report in reports]
            self._move(target - now)
            reports = self._wait_until_idle()
            # Nodes follow up on a deadline or an operation after short pauses, which a long step would prolong.
            if target in planned or operations != [report.operations for report in reports]:
                step = _FIRST_STEP_MS
            elif target == now + step:
                step *= _GROWTH

    @contextmanager
    def _drive(self, home: Home) -> Iterator[None]:
        """Give this clock to a node that has not started yet, until the block ends."""
        from folkmoot.runtime.demo.moved_clock import MovedClock  # It imports Trio, which most tests do not need.

        clock = MovedClock(Config(home.folder).moved_clock_path)
        clock.pass_by(self._ahead / 1000)
        self._nodes.append((home, clock))
        try:
            yield
        finally:
            self._nodes.remove((home, clock))

    def _move(self, ms: int) -> None:
        self._ahead += ms
        for _, clock in self._nodes:
            clock.pass_by(ms / 1000)

    def _wait_until_idle(self) -> list[IdleReport]:
        """Ask the running nodes in turn until none has done anything, since each can give the others work."""
        running = [home for home, _ in self._nodes if home.process is not None]
        previous = None
        while (reports := [home.wait_until_idle() for home in running]) != previous:
            previous = reports
        return reports
