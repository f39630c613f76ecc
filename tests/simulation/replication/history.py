"""The state of one history: the council as it should be, and the nodes that have to reach that state."""

from collections.abc import Mapping
from random import Random

import trio

from folkmoot.errors import Refused
from tests.support.councils.small_councils import Person, Teller
from tests.support.replication.log_writing import ADA, BEN, DAN, HALL, council_of
from tests.support.replication.memory_network import HOUR, MemoryNetwork
from tests.support.replication.memory_node import MemoryNode

from .privacy import PrivacyOracle
from .violation import BrokenLaw

PATIENCE = 3 * HOUR
"""How long a node may take to catch up. With tiny caps, each lost file can delay an older one by an idle round."""


class History:
    """The council of Ada, Ben and Dan. Operations are written in `world`, and published at Ada's node or the hall.

    Ben's laptop only ever meets the hall, so that no other node can help it when the hall moves.
    """

    def __init__(self, network: MemoryNetwork, seed: int, caps: Mapping[str, int]) -> None:
        self.network = network
        self.chance = Random(seed)
        self.caps = caps
        self.members = [ADA, BEN, DAN]
        self.world = council_of(*self.members)
        self.id = self.world.council.id
        self.nodes: dict[str, MemoryNode] = {}
        """The running nodes of the teller, the members and former members, by name."""
        self.devices = 0
        """The number of further devices that Ben has had."""
        self.lost_files = 0
        self.privacy = PrivacyOracle(self.world.said)
        self._published = len(self.world.said)
        network.taps.append(self.privacy.record)

    @property
    def hall(self) -> MemoryNode:
        """The node of the current teller."""
        return self.nodes[self.world.teller.name]

    @property
    def readers(self) -> list[Person | Teller]:
        return [self.world.teller, *self.members]

    async def begin(self) -> None:
        for who in (HALL, *self.members):
            self.privacy.admit(who)
            node = await self.start(who)
            await node.submit(self.world.said)
        self.connect()

    async def start(self, who: Person | Teller) -> MemoryNode:
        """Start a node on a fast or a slow line, without connections. Raise `BrokenLaw` if it refuses its disk."""
        try:
            node = await self.network.start(who)
        except Refused as error:
            raise BrokenLaw("restart", f"{who.name} does not start: {error}") from error
        node.host.delay = self.chance.choice((0.01, 0.3))
        node.host.rate = self.chance.choice((10_000, 1_000_000))
        self.nodes[who.name] = node
        return node

    async def stop(self, who: Person | Teller) -> None:
        """Stop a node, unless it is off."""
        if who.name in self.nodes:
            await self.nodes.pop(who.name).stop()

    async def restart(self, who: Person | Teller) -> None:
        """Restart a running node, without connections. Raise `BrokenLaw` if that changes its state."""
        before = self.nodes[who.name]
        await self.stop(who)
        after = await self.start(who)
        if _list_digests(before) != _list_digests(after):
            raise BrokenLaw("restart", f"{who.name} has another state than before")

    def connect(self) -> None:
        """Connect each running node to the hall, and Cleo's also to Ada's, which invited her."""
        for node in self.nodes.values():
            if node is not self.hall:
                node.host.connect(self.hall.host)
        if "Cleo" in self.nodes:
            self.nodes["Cleo"].host.connect(self.nodes["Ada"].host)

    async def choose_writer(self) -> MemoryNode:
        """Return the hall or Ada's node, once it has caught up."""
        return await self.wait_for(self.chance.choice((self.world.teller, ADA)))

    async def publish(self, node: MemoryNode) -> None:
        """Submit what was written since the last call, at a node that has everything before it."""
        await node.submit(self.world.said[self._published :])
        self._published = len(self.world.said)

    async def wait_for(self, who: Person | Teller) -> MemoryNode:
        """Return a node once it has the whole log and every file. Raise `BrokenLaw` if that takes too long."""
        node = self.nodes[who.name]
        with trio.move_on_after(PATIENCE):
            while self.describe_lack(node) is not None:
                await node.service.changed.wait()
            return node
        raise BrokenLaw("convergence", f"{who.name} {self.describe_lack(node)}")

    def describe_lack(self, node: MemoryNode) -> str | None:
        """Return how a node differs from `world`, or None if it does not."""
        expected = self.world.council
        if node.count(self.id) != len(expected):
            return f"has {node.count(self.id)} of {len(expected)} operations"
        if node.service.councils[self.id].digest() != expected.digest():
            return "has another state"
        for envelope in self.world.said:
            if envelope.operation.kind != "comment.write":
                continue
            for index, content in enumerate(envelope.contents):
                if node.service.find_attachment(self.id, envelope.operation.id, index) != content:
                    return "lacks a file"
        return None


def _list_digests(node: MemoryNode) -> list[bytes]:
    return [council.digest() for council in node.service.councils.values()]
