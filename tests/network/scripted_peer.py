"""A real node of a council, and a peer with another member's node key that sends whatever a test wants."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import trio

from folkmoot.engine.p2p.push_queue import PUSH_PROTOCOL
from folkmoot.engine.p2p.sync_messages import Frame, Hello, NewOperations, decode_frame, encode_frame
from folkmoot.engine.transport import Host, HostSettings, Stream, open_host
from folkmoot.runtime.run import Node
from folkmoot.testing import connected
from folkmoot_protocol.council.charter import Charter
from tests.support.councils.small_councils import Person, Teller, World, small_charter

from .councils import GUARD, HALL, all_envelopes, make_people, run_node_of, submit

__all__ = ["LIMIT", "PeerSetup", "run_scripted_peer"]

ADA, BEN = make_people(2)
LIMIT = 1 << 20


class PeerSetup:
    """Ada's real node, and a peer with Ben's node key that the test controls. Both are members of the council."""

    def __init__(self, world: World, ada: Node, ben: Host) -> None:
        self.world = world
        self.id = world.council.id
        self.ada = ada
        self.ben = ben
        self.hello = Hello(self.id, 1, 0, (self.id,))

    async def open(self, protocol: str) -> Stream:
        return await self.ben.open(self.ada.host.peer, protocol)

    async def push_for_ever(self, envelope: bytes) -> None:
        async with await self.open(PUSH_PROTOCOL) as stream:
            while True:
                await stream.send(encode_frame(NewOperations(self.id, (envelope,))))

    async def talk(self, stream: Stream, *frames: Frame | bytes) -> Frame | None:
        """Send frames to Ada's node as the simulated peer, and return its next answer; None if the stream has ended."""
        for frame in frames:
            await stream.send(frame if isinstance(frame, bytes) else encode_frame(frame))
        data = await stream.receive(LIMIT)
        return None if data is None else decode_frame(data)


@asynccontextmanager
async def run_scripted_peer(
    folder: Path, visitor: Person = BEN, teller: Teller = HALL, charter: Charter | None = None
) -> AsyncIterator[PeerSetup]:
    world = World(founder=ADA, tellers=(teller,), charter=charter or small_charter())
    world.admit(BEN, ADA)
    world.proposal(ADA)
    with trio.fail_after(GUARD):
        async with run_node_of(folder, ADA) as ada, open_host(HostSettings(visitor.node_seed)) as host:
            await submit(ada, all_envelopes(world))
            await host.dial(ada.host.addresses[0])
            await connected(ada, host.peer)
            yield PeerSetup(world, ada, host)
