"""End a test's wait for a page once its browsers and nodes have nothing left to do, and show what the page said.

Only time in which none of the test's processes is running or waiting for a processor counts, so load cannot end a wait.
"""

import asyncio
import contextlib
import re
import threading
from collections.abc import Callable, Coroutine, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock

from playwright._impl._sync_base import EventInfo, SyncBase  # `test_idle_waits.py` notices if these change.
from playwright.sync_api import Error, Frame, Locator, LocatorAssertions, Page, PageAssertions

from tests.support.harness.busy_threads import is_any_thread_busy, list_own_processes

__all__ = ["NETWORK_LIMIT", "READ_PAGE", "NothingLeftToDo", "fail_idle_waits", "idle_limit", "watch"]

READ_PAGE = "() => `${location.href}\\n${document.body?.innerText.replace(/\\n+/g, '\\n').slice(0, 4000)}`"
_STEP = 0.2  # seconds between two looks at the processes
_FIRST_STEPS = 4
"""Most waits end within this many steps, and are not worth a look."""
_LONE_LIMIT = 15.0
"""The idle seconds after which a wait ends. A teller confirms votes every ten, and a page reconnects after five."""
NETWORK_LIMIT = 45.0
"""The same while a test runs several nodes. What one of them has missed, it fetches within half a minute."""
_own_limit: float | None = None


class NothingLeftToDo(AssertionError):  # The name is the first thing that a developer reads.
    """What a test waits for has not happened, and nothing is working on it."""

    def __init__(self, awaited: object, page_text: str) -> None:
        super().__init__(
            f"Browsers and nodes were idle while the test waited for {awaited}.\n"
            "If it waits for a longer timer, use `idle_limit`.\n"
            f"The page said: {page_text}"
        )


@dataclass(eq=False)
class Wait:
    """A call that waits for a page. Another thread counts its steps, and calls `end` if too many were idle."""

    end: Callable[[], object]
    steps: int = 0
    idle_steps: int = 0
    is_hopeless: bool = False


_waits: set[Wait] = set()


@contextlib.contextmanager
def idle_limit(seconds: float) -> Iterator[None]:
    """Let each wait in this block or decorated test be idle for this long, since it waits for a real timer."""
    with mock.patch(f"{__name__}._own_limit", seconds):
        yield


@contextlib.contextmanager
def watch(end: Callable[[], object] = lambda: None) -> Iterator[Wait]:
    """Count the idle time during this block. It stays zero outside `fail_idle_waits`."""
    wait = Wait(end)
    _waits.add(wait)
    try:
        yield wait
    finally:
        _waits.remove(wait)


@contextlib.contextmanager
def fail_idle_waits() -> Iterator[None]:
    """Make Playwright's calls on a page raise `NothingLeftToDo`, instead of waiting for their timeout."""
    run, get_value, stop = SyncBase._sync, EventInfo.value.fget, threading.Event()

    def run_watched(target: SyncBase, call: Coroutine[Any, Any, Any]) -> Any:
        __tracebackhide__ = True
        subject = _find_subject(target)
        if subject is None:
            return run(target, call)
        is_done, result = run(target, _run_until_idle(call))
        if not is_done:
            raise NothingLeftToDo(subject, run(target, _read_page(subject)))
        return result

    def get_value_watched(event: EventInfo[Any]) -> Any:
        __tracebackhide__ = True
        if not event.is_done():
            try:
                run_watched(event._sync_base, asyncio.wait([event._future]))
            finally:
                event._cancel()
        return get_value(event)

    counter = threading.Thread(target=_count_idle_steps, args=(stop,), daemon=True)
    with (
        mock.patch.object(SyncBase, "_sync", run_watched),
        mock.patch.object(EventInfo, "value", property(get_value_watched)),
    ):
        counter.start()
        try:
            yield
        finally:
            stop.set()
            counter.join()


def _find_subject(target: SyncBase) -> Any:
    """Return Playwright's inner page, frame or locator that a call concerns, or None if it concerns no page."""
    if isinstance(target, LocatorAssertions):
        return target._impl_obj._actual_locator
    if isinstance(target, PageAssertions):
        return target._impl_obj._actual_page
    return target._impl_obj if isinstance(target, Page | Frame | Locator) else None


async def _run_until_idle(call: Coroutine[Any, Any, Any]) -> tuple[bool, Any]:
    """Return whether the call has ended by itself, and its result."""
    loop, task = asyncio.get_running_loop(), asyncio.current_task()
    with watch(lambda: loop.call_soon_threadsafe(task.cancel)) as wait:
        try:
            return True, await call
        except asyncio.CancelledError:
            if not wait.is_hopeless:
                raise
            return False, None


async def _read_page(subject: Any) -> str:
    frame = getattr(subject, "_frame", subject)
    try:
        return await asyncio.wait_for(frame.evaluate(READ_PAGE), 30)
    except (Error, TimeoutError) as error:  # A page whose request is held back, or that shows a dialog, cannot answer.
        return f"{frame.url}\n(It could not be read: {error!r})"


def _count_idle_steps(stop: threading.Event) -> None:
    while not stop.wait(_STEP):
        waits = [wait for wait in _waits.copy() if not wait.is_hopeless]
        for wait in waits:
            wait.steps += 1
        slow = [wait for wait in waits if wait.steps > _FIRST_STEPS]
        if not slow or is_any_thread_busy() or is_any_thread_busy(processes := list(list_own_processes())):
            continue
        limit = _own_limit or (NETWORK_LIMIT if sum(map(_is_node, processes)) > 1 else _LONE_LIMIT)
        for wait in slow:
            wait.idle_steps += 1
            if wait.idle_steps * _STEP >= limit:
                wait.is_hopeless = True
                wait.end()


def _is_node(process: int) -> bool:
    try:
        return re.search(rb"node\W+run", Path(f"/proc/{process}/cmdline").read_bytes()) is not None
    except OSError:  # It has ended.
        return False
