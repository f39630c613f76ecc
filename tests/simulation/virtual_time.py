"""Schedule the events of a simulation on Trio's simulated clock."""

from collections.abc import Callable

import trio

from tests.support.replication.memory_node import read_simulated_clock

__all__ = ["Timeline"]


class Timeline:
    """Calls functions at simulated times, in ms."""

    def __init__(self, nursery: trio.Nursery) -> None:
        self._nursery = nursery

    @property
    def now(self) -> int:
        return read_simulated_clock()

    def after(self, ms: float, action: Callable[[], None]) -> None:
        """Schedule a call of `action` in this many ms."""

        async def call() -> None:
            await trio.sleep(ms / 1000)
            action()

        self._nursery.start_soon(call)
