"""Fail a browser test that does not end, so that its worker lives on, and the failure shows where it was.

Playwright has no timeout for `evaluate` or `close`, and a test that polls makes many calls that each end in time.
"""

import asyncio
import contextlib
import math
import time
from collections.abc import Coroutine, Iterator
from typing import Any
from unittest import mock

from playwright._impl._sync_base import SyncBase  # `test_idle_waits.py` notices if this changes.

__all__ = ["OutOfTime", "end_late_calls", "time_limit"]

_CLEANUP_SECONDS = 30
_end = math.inf


class OutOfTime(AssertionError):
    """A test was still calling Playwright when its time was up."""


@contextlib.contextmanager
def time_limit(seconds: float) -> Iterator[None]:
    """Give this block this much time. That has no effect outside `end_late_calls`."""
    with mock.patch(f"{__name__}._end", time.monotonic() + seconds):
        yield


@contextlib.contextmanager
def end_late_calls() -> Iterator[None]:
    """Make the call of Playwright that runs at the end of a `time_limit` raise `OutOfTime`."""
    run = SyncBase._sync

    def run_limited(target: SyncBase, call: Coroutine[Any, Any, Any]) -> Any:
        __tracebackhide__ = True
        return run(target, call if _end == math.inf else _run_until_end(call))

    with mock.patch.object(SyncBase, "_sync", run_limited):
        yield


async def _run_until_end(call: Coroutine[Any, Any, Any]) -> Any:
    global _end  # noqa: PLW0603  # One limit holds for all calls.
    loop = asyncio.get_running_loop()
    task = asyncio.current_task()
    is_late = False

    def cancel() -> None:
        nonlocal is_late, timer
        is_late = True
        task.cancel()
        timer = loop.call_later(1, cancel)  # A cancelled call waits for Playwright's driver, which may hang too.

    timer = loop.call_later(_end - time.monotonic(), cancel)
    try:
        return await call
    except asyncio.CancelledError:
        if not is_late:
            raise
        _end = time.monotonic() + _CLEANUP_SECONDS
        raise OutOfTime("The test's time is up. If it is only slow, raise PAGE_PATIENCE.") from None
    finally:
        timer.cancel()
