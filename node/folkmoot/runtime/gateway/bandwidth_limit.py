"""Limit each group's traffic through a gateway, so that no group slows down the others.

A gateway is a public server that relays the connections between members' phones and their group's web server.
"""

from collections.abc import Callable
from typing import Final

import trio

_BURST_BYTES: Final = 32e6
"""The bytes that the phones of one hall can transfer before their speed is limited."""
_BYTES_PER_SECOND: Final = 3e6
"""Bytes per second for all phones of a hall together. A page has about a hundredth of that."""


class BandwidthLimit:
    """A token bucket that limits the traffic of one group's phones through the gateway.

    While it is empty, transfers have to wait, and so does the side that sends the data.
    """

    def __init__(self, clock: Callable[[], float] = trio.current_time) -> None:
        self._clock = clock
        self._full_at = clock()
        """The time at which the bucket would be full again if nothing more was spent."""

    def spend(self, size: int) -> float:
        """Count `size` bytes, and return how many seconds to wait before they may be sent."""
        now = self._clock()
        self._full_at = max(self._full_at, now) + size / _BYTES_PER_SECOND
        return max(0.0, self._full_at - now - _BURST_BYTES / _BYTES_PER_SECOND)
