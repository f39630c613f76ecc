"""Run a request's long computations in a thread or in steps, so that the teller and other members go on meanwhile."""

from collections.abc import Callable, Generator
from typing import Any, Final, TypeVar, cast

import trio

_T = TypeVar("_T")

Steps = Generator[Callable[[], Any] | None, Any, _T]
"""A computation that reads a council's state. It yields None where it can pause, and uses `offload` for long parts."""

_ITEMS_PER_STEP: Final = 100
_MAX_THREADS: Final = 2
"""Each thread competes with the node for Python's global lock. With only one, a slow page would delay all long ones."""
_THREADS: Final = trio.lowlevel.RunVar[trio.CapacityLimiter | None]("long_work_threads")


async def run_long_work(work: Callable[[], _T]) -> _T:
    """Return the result of `work`, after waiting for a free thread.

    work: must read neither a council's state nor the database, which change meanwhile.
    """
    threads = _THREADS.get(None)
    if threads is None:
        threads = trio.CapacityLimiter(_MAX_THREADS)
        _THREADS.set(threads)
    return await trio.to_thread.run_sync(work, limiter=threads)


def offload(work: Callable[[], _T]) -> Steps[_T]:
    """Return the result of `work` to `yield from`. `run_steps` passes it to `run_long_work`."""
    return cast("_T", (yield work))


def pause_at(index: int) -> Steps[None]:
    """Pause now and then in a loop. index: counts its rounds."""
    if index % _ITEMS_PER_STEP == 0:
        yield None


async def run_steps(start: Callable[[], Steps[_T]], get_version: Callable[[], object]) -> _T:
    """Return the result of a computation, and let other tasks run between its steps.

    get_version: identifies the state that the steps read. If that changes, they start again, so they see only one.
    """
    while True:
        version = get_version()
        steps = start()
        result = None
        while get_version() == version:
            try:
                work = steps.send(result)
            except StopIteration as end:
                return cast("_T", end.value)
            result = None if work is None else await run_long_work(work)
            await trio.lowlevel.checkpoint()


def run_steps_at_once(steps: Steps[_T]) -> _T:
    """Return the result of a computation without pausing."""
    result = None
    while True:
        try:
            work = steps.send(result)
        except StopIteration as end:
            return cast("_T", end.value)
        result = None if work is None else work()
