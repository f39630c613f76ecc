"""Notice that a host has lost its connection, from the nodes that stay connected to it, such as halls at its gate.

Silence alone shows nothing, since a small host can have no visitor for days. Nor does the loss of one node, or of one
after another. `LastMinute` decides what an outage means for a ballot.
"""

import math
from collections.abc import Callable, Set
from typing import Final

import trio

_LASTING_SECONDS: Final = 12 * 3600.0
"""How long a node has to be connected for its loss to be evidence. A laptop in daily use stays below this."""
_TOGETHER_SECONDS: Final = 120.0
"""The time in which the connections that one outage has broken are found to be dead."""
_MIN_LOSSES: Final = 2
_RETRY_SECONDS: Final = 30.0
"""The longest pause of a phone that tries to send a vote (`vote_queue.js`)."""


class OutageWatch:
    """An outage begins when the host loses all its peers, and two lasting ones together. Any connection ends it.

    run_clock: a clock, in seconds, that cannot be set.
    """

    def __init__(self, run_clock: Callable[[], float] = trio.current_time) -> None:
        self.list_peers: Callable[[], Set[bytes]] = frozenset
        """Returns the nodes that are connected to the host's own node."""
        self._run_clock = run_clock
        self._connected_since: dict[bytes, float] = {}
        self._losses: list[float] = []  # When lasting peers were lost, since the last sign of a connection.
        self._cut_off_until = -math.inf

    def tick(self) -> None:
        """Compare the connected peers with those of the last call."""
        now = self._run_clock()
        previous = self._connected_since
        self._connected_since = {peer: previous.get(peer, now) for peer in self.list_peers()}
        lost = previous.keys() - self._connected_since.keys()
        self._losses = [at for at in self._losses if now - at <= _TOGETHER_SECONDS]
        self._losses += [now for peer in lost if now - previous[peer] >= _LASTING_SECONDS]
        if self._connected_since.keys() - previous.keys():
            self.note_contact()
        elif not self._connected_since and len(self._losses) >= _MIN_LOSSES:
            self._cut_off_until = math.inf

    def note_contact(self) -> None:
        """Record that a phone or a node has just reached the host."""
        self._losses.clear()
        self._cut_off_until = min(self._cut_off_until, self._run_clock() + _RETRY_SECONDS)

    def is_cut_off(self) -> bool:
        """Return whether there is an outage, or one has ended so recently that not every phone has tried again."""
        return self._run_clock() < self._cut_off_until
