"""Let a thread that waits for the node notice that its program wants it to stop."""

import http.client
import inspect
import os
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import count
from math import inf
from typing import Any, Final

_SHORTEST_PAUSE: Final = 0.03  # seconds
_LONGEST_PAUSE: Final = 0.5


def pace_attempts(deadline: float = inf) -> Iterator[int]:
    """Yield 0 at once, then 1, 2 and so on after growing pauses. Raise what `check_cancelled` raises.

    deadline: the `time.monotonic()` after which no further pause begins.
    """
    start = time.monotonic()
    for number in count():
        yield number
        if (now := time.monotonic()) >= deadline:
            return
        time.sleep(min(max((now - start) / 8, _SHORTEST_PAUSE), _LONGEST_PAUSE, deadline - now))
        check_cancelled()


def check_cancelled() -> None:
    """Raise the exception of Trio or asyncio if the task that awaits this thread was cancelled.

    Raise `SystemExit`, which ends a thread silently, if Ctrl+C has ended the main thread.
    """
    main = threading.main_thread()
    if threading.current_thread() is main:
        return
    if from_thread := getattr(sys.modules.get("trio"), "from_thread", None):
        with suppress(RuntimeError):  # This is not one of Trio's threads.
            from_thread.check_cancelled()
    if "asyncio" in sys.modules and _is_asyncio_future_cancelled():
        raise sys.modules["asyncio"].CancelledError
    if isinstance(getattr(sys, "last_value", None), KeyboardInterrupt) and not main.is_alive():
        raise SystemExit


def _is_asyncio_future_cancelled() -> bool:
    # asyncio has no public way to ask this. Its future is only known to a callback of the executor's work item.
    # If a version of Python arranges that differently, the answer is no, and `close` still ends the wait.
    frame = inspect.currentframe()
    while frame is not None and frame.f_code.co_qualname != "_WorkItem.run":
        frame = frame.f_back
    future = None if frame is None else getattr(frame.f_locals.get("self"), "future", None)
    for callback in getattr(future, "_done_callbacks", ()):
        if inspect.isfunction(callback) and callback.__module__ == "asyncio.futures":
            awaited = inspect.getclosurevars(callback).nonlocals.get("destination")
            return awaited is not None and bool(awaited.cancelled())
    return False


class InterruptibleConnection(http.client.HTTPConnection):
    """A connection on which a read can be given up. In a forked process, it reads as if it were broken."""

    def watch(self, check: Callable[[float], None]) -> None:
        """Call `check` with the seconds of silence while nothing arrives. It raises an exception to end the read."""
        self._check = check
        if isinstance(self.sock, _WatchedSocket):
            self.sock.check = check

    def connect(self) -> None:
        """Open the socket. Call `watch` first."""
        super().connect()
        watched = _WatchedSocket(fileno=self.sock.detach())
        watched.settimeout(self.timeout)
        watched.check = self._check
        watched.process = os.getpid()
        self.sock = watched


class _WatchedSocket(socket.socket):
    """Reads in slices of time. That has to happen here, since a buffered file is unusable after its first timeout."""

    check: Callable[[float], None]
    process: int

    def recv_into(self, *args: Any, **options: Any) -> int:
        if self.process != os.getpid():
            raise ConnectionResetError
        timeout = self.gettimeout()
        start = time.monotonic()
        self.settimeout(min(_LONGEST_PAUSE, timeout or inf))
        try:
            while True:
                try:
                    return super().recv_into(*args, **options)
                except TimeoutError:
                    if time.monotonic() - start >= (timeout or inf):
                        raise
                self.check(time.monotonic() - start)
        finally:
            self.settimeout(timeout)
