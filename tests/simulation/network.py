"""Simulate the connections between nodes: they delay and lose messages, break, and split into separate parts."""

import random
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Final

from .virtual_time import Timeline

__all__ = ["Network", "NetworkConditions"]


@dataclass(frozen=True, slots=True)
class NetworkConditions:
    """The quality of the simulated connections. delay: the shortest and the longest delay of a message, in ms.

    loss: the share of messages that are lost if no one waits for an answer. breaks: the probability that a message
    breaks its conversation.
    """

    delay: tuple[int, int] = (5, 400)
    loss: float = 0.1
    breaks: float = 0.01


CALM: Final = NetworkConditions((5, 50), 0.0, 0.0)


@dataclass(slots=True)
class Network:
    """The simulated connections between nodes, and the traffic so far."""

    timeline: Timeline
    chance: random.Random
    weather: NetworkConditions
    up: set[bytes] = field(default_factory=set)
    """The keys of the nodes that are running."""
    sides: dict[bytes, int] = field(default_factory=dict)
    """Node -> the number of the part to which it belongs, while the network is split."""
    _parted: int = 0
    messages: Counter[str] = field(default_factory=Counter)
    sizes: Counter[str] = field(default_factory=Counter)
    lost: Counter[str] = field(default_factory=Counter)

    def reaches(self, one: bytes, other: bytes) -> bool:
        """Return whether messages can pass between two nodes now."""
        return one in self.up and other in self.up and self.sides.get(one, 0) == self.sides.get(other, 0)

    def push(self, source: bytes, target: bytes, size: int, arrived: Callable[[], None]) -> None:
        """Send a message that expects no answer, so that its loss is not noticed.

        arrived: called if it arrives.
        """
        self._send("push", source, target, size, self.weather.loss, arrived, lambda: None)

    def say(
        self,
        sort: str,
        source: bytes,
        target: bytes,
        size: int,
        arrived: Callable[[], None],
        broken: Callable[[], None],
    ) -> None:
        """Send a message of a conversation. sort: its type, for the statistics.

        arrived: is called if it arrives. broken: is called if it does not, since both sides notice that.
        """
        self._send(sort, source, target, size, self.weather.breaks, arrived, broken)

    def _send(
        self,
        kind: str,
        source: bytes,
        target: bytes,
        size: int,
        risk: float,
        on_arrival: Callable[[], None],
        on_failure: Callable[[], None],
    ) -> None:
        self.messages[kind] += 1
        self.sizes[kind] += size
        is_lost = self.chance.random() < risk

        def end() -> None:
            if is_lost or not self.reaches(source, target):
                self.lost[kind] += 1
                on_failure()
            else:
                on_arrival()

        self.timeline.after(self.chance.uniform(*self.weather.delay), end)

    def cut(self, parts: int) -> None:
        """Split the simulated network into this many parts, one of which is the largest."""
        for node in sorted(self.up):
            self.sides[node] = 0 if self.chance.random() < 0.5 else self.chance.randrange(parts)

    def part(self, nodes: Sequence[bytes]) -> None:
        """Separate some nodes from all others in the simulated network."""
        self._parted += 1
        for node in nodes:
            self.sides[node] = -self._parted

    def join(self, nodes: Sequence[bytes]) -> None:
        """Reconnect some nodes to the largest part of the split network."""
        for node in nodes:
            self.sides.pop(node, None)

    def heal(self) -> None:
        """Reconnect all parts of the split network."""
        self.sides.clear()
