"""A client of the local API for programs that outlive the node: it waits until the node is back, and goes on."""

import http.client
import logging
import os
import time
from collections.abc import Callable, Generator, Iterator
from contextlib import closing, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from math import inf
from typing import Any, Final, TypeVar

from folkmoot.client.cancellation import InterruptibleConnection, check_cancelled, pace_attempts
from folkmoot.client.connection import HOST, Client, Event
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.run_files import IGNORED_HEADER
from folkmoot.errors import Refused
from folkmoot.support.manual import locate_pages

log = logging.getLogger("folkmoot.program")

T = TypeVar("T")
NODE_IS_DOWN: Final = frozenset({"no-node", "node-starting", "node-stopped", "node-silent", "store", "answer"})
"""The rules of refusals that end when the node runs again."""
_GRACE_SECONDS: Final = 5.0
"""How long a busy node may still take to answer after a deadline, or to confirm a write after a cancellation."""
_patient_until: Final = ContextVar("patient_until", default=-inf)
_deadline: Final = ContextVar("deadline", default=inf)


@contextmanager
def limit_requests(patient_until: float, deadline: float) -> Iterator[None]:
    """Set how long this thread's requests wait for a stopped node. Both times are those of `time.monotonic()`.

    patient_until: until then they wait, unless their client never does.
    deadline: after that, they raise `TimeoutError` instead of waiting.
    """
    patient = _patient_until.set(max(patient_until, _patient_until.get()))
    limited = _deadline.set(deadline)
    try:
        yield
    finally:
        _patient_until.reset(patient)
        _deadline.reset(limited)


@dataclass(slots=True)
class _Lifetime:
    """Whether a client is closed. It has no lock, on which a signal handler or a forked process could block."""

    parent: "_Lifetime | None"
    is_closed: bool = False

    def check(self) -> None:
        if self.is_closed:
            raise Refused("program-closed", "This program was closed. What it has already sent still stands.")
        if self.parent is not None:
            self.parent.check()

    def check_silence(self, method: str, seconds: float) -> None:
        if method == "GET" or seconds >= _GRACE_SECONDS:
            self.check()
            check_cancelled()
        if seconds >= _GRACE_SECONDS and time.monotonic() >= _deadline.get():
            raise TimeoutError


class ReconnectingClient(Client):
    """A `Client` that repeats requests until the node answers. Use it only for requests that are safe to repeat.

    wait: whether to wait for a node that is not running. None means only while a stream from `follow` is open, or as
        `limit_requests` says.
    """

    def __init__(self, config: Config, wait: bool | None) -> None:
        self._wait = wait
        self._lifetime = _Lifetime(None)
        self._streams: list[int] = []  # For each open stream, the id of the process that reads it.
        self._ignored: set[str] = set()  # A loop would repeat its warning.
        super().__init__(config)

    def branch(self) -> "ReconnectingClient":
        """Return a client that waits whenever this one does and is closed with it, but can also be closed alone."""
        other = ReconnectingClient(self._config, self._wait)
        other._lifetime.parent = self._lifetime
        other._streams = self._streams
        other._access = self._access
        return other

    def close(self) -> None:
        """Make waiting and later calls, in all threads, raise `Refused` with the rule `program-closed`."""
        self._lifetime.is_closed = True
        while connection := self._pop_idle_connection():
            connection.close()

    def check_running(self) -> None:
        """Raise an exception if this client is closed, or if the calling thread is cancelled."""
        self._lifetime.check()
        check_cancelled()

    def follow(self, council: str, cursor: str | None, *, alive: bool = False) -> Generator[Event, None, None]:
        """Yield a council's events. Each new connection begins with `ready`.

        cursor: where to begin, or None for the brief stream.
        alive: whether to yield the `alive` events of quiet periods too.
        """
        self._streams.append(process := os.getpid())
        try:
            for _ in pace_attempts():
                events, event = self._repeat(partial(self._open_stream, council, cursor))
                with closing(events):
                    try:
                        while process == os.getpid():
                            self.check_running()
                            cursor = event.cursor
                            if alive or event.name != "alive":
                                yield event
                            event = next(events)
                    except (Refused, TimeoutError):
                        self._lifetime.check()
                        if process == os.getpid() and not self._should_wait():
                            raise
                if process != os.getpid():  # A forked process continues on a connection of its own.
                    self._streams.append(process := os.getpid())
        finally:
            self._streams.remove(process)

    def wait(self, council: str | None, look: Callable[[], T | None], seconds: float | None) -> T:
        """Call `look` until its result is not None, and return that. Raise `TimeoutError` after `seconds`."""
        for _ in pace_attempts(inf if seconds is None else time.monotonic() + seconds):
            self._lifetime.check()
            if (result := look()) is not None:
                return result
        raise TimeoutError

    def download(self, path: str) -> bytes:
        """Return the whole body of the answer to `GET path`."""
        self._lifetime.check()
        return self._repeat(lambda: b"".join(self.read(path)))

    def _open_stream(self, council: str, cursor: str | None) -> tuple[Generator[Event, None, None], Event]:
        events = self.events(council, brief=cursor is None, cursor=cursor)
        return events, next(events)

    def _should_wait(self) -> bool:
        if self._wait is not None:
            return self._wait
        return os.getpid() in self._streams or time.monotonic() < _patient_until.get()

    def _request_json(self, method: str, *args: Any, **options: Any) -> Any:
        if method != "PUT":  # An operation that is in the log still gets its large attachments.
            self._lifetime.check()
        return self._repeat(partial(super()._request_json, method, *args, **options))

    def _new_connection(self, timeout: float) -> http.client.HTTPConnection:
        super()._find_node()  # If the node has stopped, another user may have its port, and must not get the token.
        return InterruptibleConnection(HOST, self.port, timeout=timeout)

    def _ask(
        self, connection: http.client.HTTPConnection, method: str, *args: Any, **options: Any
    ) -> http.client.HTTPResponse:
        assert isinstance(connection, InterruptibleConnection)
        connection.watch(partial(self._lifetime.check_silence, method))
        response = super()._ask(connection, method, *args, **options)
        names = response.getheader(IGNORED_HEADER)
        if names is not None and names not in self._ignored:
            self._ignored.add(names)
            advice = locate_pages("The parameters of each path are listed in docs/reference/api.md.")
            log.warning("The node ignored parameters that this path does not have: %s. %s", names, advice)
        return response

    def _find_node(self) -> None:
        """Leave this to each new connection, since the node may not run yet."""

    def _repeat(self, attempt: Callable[[], T]) -> T:
        """Return the result of `attempt`, and call it again for as long as the node is down.

        A client that does not wait tries twice, since the node may have started again on another port.
        """
        first_error = None
        for number in pace_attempts():
            is_silent = True
            try:
                if number:
                    self._lifetime.check()
                return attempt()
            except Refused as error:
                if error.rule not in NODE_IS_DOWN:
                    raise
                first_error = first_error or error
                is_silent = error.rule == "node-silent"
            except TimeoutError:
                if not self._should_wait():
                    raise
            if not (number or is_silent):
                continue
            if time.monotonic() >= _deadline.get() and (is_silent or self._should_wait()):
                break
            if first_error is not None and not self._should_wait():
                raise first_error
            if number == 1:
                log.warning("The node of %s is not running. Waiting for it.", self._config.home)
        raise TimeoutError("The node is not running, or does not answer. What was signed still stands.")
