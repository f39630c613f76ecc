"""A client of the local API for programs that outlive the node: it waits until the node is back, and goes on."""

import logging
import time
from collections.abc import Callable, Generator
from contextlib import closing
from functools import partial
from typing import Any, Final, TypeVar

from node.client.connection import Client, Event
from node.errors import Refused
from node.home.config import Config

log = logging.getLogger("folkmoot.program")

T = TypeVar("T")
NODE_IS_DOWN: Final = frozenset({"no-node", "node-starting", "node-stopped", "node-silent", "store", "answer"})
"""The rules of refusals that end when the node runs again."""
_FIRST_PAUSE: Final = 0.05  # seconds
_LONGEST_PAUSE: Final = 1.0


class ReconnectingClient(Client):
    """A `Client` that repeats requests until the node answers. Use it only for requests that are safe to repeat.

    wait: whether to wait for a node that is not running. None means only while a stream from `follow` is open.
    """

    def __init__(self, config: Config, wait: bool | None) -> None:
        self._wait = wait
        self._open_streams = 0
        super().__init__(config)

    def follow(self, council: str, cursor: str | None) -> Generator[Event, None, None]:
        """Yield a council's events, without `alive`. Each new connection begins with `ready`.

        cursor: where to begin, or None for the brief stream.
        """
        self._open_streams += 1
        try:
            while True:
                events, event = self._repeat(partial(self._open_stream, council, cursor))
                with closing(events):
                    try:
                        while True:
                            cursor = event.cursor
                            if event.name != "alive":
                                yield event
                            event = next(events)
                    except (Refused, TimeoutError):
                        if not self._should_wait():
                            raise
                time.sleep(_FIRST_PAUSE)
        finally:
            self._open_streams -= 1

    def _open_stream(self, council: str, cursor: str | None) -> tuple[Generator[Event, None, None], Event]:
        events = self.events(council, brief=cursor is None, cursor=cursor)
        return events, next(events)

    def _should_wait(self) -> bool:
        return self._open_streams > 0 if self._wait is None else self._wait

    def _request_json(self, *args: Any, **options: Any) -> Any:
        return self._repeat(partial(super()._request_json, *args, **options))

    def _find_node(self) -> None:
        self._repeat(super()._find_node)

    def _repeat(self, attempt: Callable[[], T]) -> T:
        """Return the result of `attempt`, and call it again for as long as the node is down.

        A client that does not wait tries twice, since the node may have started again on another port.
        """
        pause, first_error = 0.0, None
        while True:
            try:
                if first_error is not None:
                    super()._find_node()
                return attempt()
            except Refused as error:
                if error.rule not in NODE_IS_DOWN:
                    raise
                if not self._should_wait() and (first_error is not None or error.rule == "node-silent"):
                    raise first_error or error from None
                first_error = first_error or error
            except TimeoutError:
                if not self._should_wait():
                    raise
            if pause == _FIRST_PAUSE:
                log.warning("The node of %s is not running. Waiting for it.", self._config.home)
            time.sleep(pause)
            pause = min(2 * pause or _FIRST_PAUSE, _LONGEST_PAUSE)

    def _build_no_node_error(self) -> Refused:
        if self._should_wait():  # The usual error probes the node's lock, which could keep the node from starting.
            return Refused("no-node", "Folkmoot is not running here.")
        return super()._build_no_node_error()
