"""Make the connections between simulated nodes bad: they delay messages, reset streams, and split into parts."""

import random
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from folkmoot.engine.transport.errors import StreamReset
from tests.support.replication.memory_host import MemoryHost

__all__ = ["Network", "NetworkConditions"]


@dataclass(frozen=True, slots=True)
class NetworkConditions:
    """The quality of the simulated connections.

    delay: the shortest and the longest delay of a message, in ms.
    loss: the probability that a pushed message is lost, which resets its stream.
    breaks: the same for any other message.
    """

    delay: tuple[int, int] = (5, 400)
    loss: float = 0.1
    breaks: float = 0.01


CALM: Final = NetworkConditions((5, 50), 0.0, 0.0)


@dataclass(slots=True)
class Network:
    """The simulated connections between nodes, and the traffic so far by protocol."""

    chance: random.Random
    weather: NetworkConditions
    up: dict[bytes, MemoryHost] = field(default_factory=dict)
    """The hosts of the nodes that are running."""
    sides: dict[bytes, int] = field(default_factory=dict)
    """Node -> the number of the part to which it belongs, while the network is split."""
    _parted: int = 0
    messages: Counter[str] = field(default_factory=Counter)
    sizes: Counter[str] = field(default_factory=Counter)
    lost: Counter[str] = field(default_factory=Counter)

    def reaches(self, one: bytes, other: bytes) -> bool:
        """Return whether messages can pass between two nodes now."""
        return one in self.up and other in self.up and self.sides.get(one, 0) == self.sides.get(other, 0)

    def carry(self, sender: bytes, receiver: bytes, protocol: str, data: bytes) -> None:
        """Count a message, and choose the delay of its sender's next one. Raise `StreamReset` if it is lost."""
        kind = protocol.split("/")[2]
        self.messages[kind] += 1
        self.sizes[kind] += len(data)
        self.up[sender].delay = self.chance.uniform(*self.weather.delay) / 1000
        risk = self.weather.loss if kind == "push" else self.weather.breaks
        if self.chance.random() < risk:
            self.lost[kind] += 1
            raise StreamReset("The message was lost.")

    def cut(self, parts: int) -> None:
        """Split the simulated network into this many parts, one of which is the largest."""
        for node in sorted(self.up):
            self.sides[node] = 0 if self.chance.random() < 0.5 else self.chance.randrange(parts)
        self._cut_between_sides()

    def part(self, nodes: Sequence[bytes]) -> None:
        """Separate some nodes from all others in the simulated network."""
        self._parted += 1
        for node in nodes:
            self.sides[node] = -self._parted
        self._cut_between_sides()

    def join(self, nodes: Sequence[bytes]) -> None:
        """Let some nodes reach the largest part of the split network again."""
        for node in nodes:
            self.sides.pop(node, None)
        self._cut_between_sides()

    def heal(self) -> None:
        """Let all parts of the split network reach each other again."""
        self.sides.clear()

    def _cut_between_sides(self) -> None:
        for host in self.up.values():
            for other in list(host.links.values()):
                if not self.reaches(host.peer, other.peer):
                    host.cut(other)
