"""Limit how many new councils can be created on a hosting server from one IP address in an hour."""

import time
from collections import Counter
from collections.abc import Callable
from typing import Final

from folkmoot.errors import Refused
from folkmoot_protocol.time_units import HOUR_SECONDS

_MAX_STARTS: Final = 20
"""The maximum number of councils that can be started in an hour from one connection.

Several groups at a meeting may share one.
"""


class StartLimit:
    """Limits how many new councils each client can create on a hosting server in an hour.

    A client is identified by its IP address, or by the pseudonym (client token) that a gateway sends in its place.
    """

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._steady = clock
        self._window_start = clock()
        self._counts: Counter[str] = Counter()

    def count_start(self, client: str) -> None:
        """Record that a client starts a council. Raise `Refused` if it has reached its limit for this hour."""
        now = self._steady()
        if now - self._window_start >= HOUR_SECONDS:
            self._window_start = now
            self._counts.clear()
        if self._counts[client] >= _MAX_STARTS:
            raise Refused("host-often", "Too many councils were started from this connection. Try again in an hour.")
        self._counts[client] += 1
