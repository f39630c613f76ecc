"""Folkmoot's part in the benchmark `bench.peers`, which compares it with other programs and sends it commands: two
complete nodes, each in its own process.
"""

import json
import logging
import sys
from contextlib import AsyncExitStack
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import trio

from bench._peer import keys_of, print_json
from bench._village import BenchCouncil
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.runtime.run import Node
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, node_at, settled

MOST: Final = 1_000
"""The highest number of comments that can be added one by one after the start."""


class Contender:
    """The node of a member who has a council's comments, or of another member who fetches them."""

    def __init__(self) -> None:
        self.village = BenchCouncil()
        self.node: Node
        self.open_node = AsyncExitStack()
        self.later: list[bytes] = []

    async def _start(self, home: str, member: int) -> None:
        self.node = await self.open_node.enter_async_context(
            node_at(Path(home), keys=keys_of(self.village, member), pace=RetryIntervals())
        )

    def _count_comments(self) -> int:
        council = self.node.service.councils.get(self.village.id)
        return 0 if council is None else len(council) - len(self.village.envelopes)

    async def serve(self, home: str, entries: int) -> str:
        """Create this many comments, each signed by one of ten members, and return the address of the node that serves
        them.

        home: its data folder.
        """
        comments = list(self.village.talk(entries + MOST, texts=True))
        self.later = comments[entries:]
        await self._start(home, 0)
        await self.node.service.submit([*self.village.founding(), *comments[:entries]])
        return address(self.node)

    async def more(self) -> None:
        """Add one more comment to the council."""
        await self.node.service.submit([self.later.pop(0)])

    async def open(self, home: str, server: str) -> None:
        """Start the second member's node in the folder `home`, and let it connect to the address `server`."""
        await self._start(home, 1)
        await self.node.service.fetch_council(self.village.id, [(self.village.node(0), ())])
        await self.node.peer_connections.add_peer(parse_address(server))

    async def until(self, entries: int) -> None:
        """Wait until this many comments are verified and on disk."""
        await settled(self.node, lambda: self._count_comments() >= entries)

    async def held(self) -> int:
        """Return the number of comments that this node has."""
        return self._count_comments()

    async def close(self) -> None:
        """Stop this node."""
        await self.open_node.aclose()


async def run_commands() -> None:
    """Run the benchmark's commands from standard input, one on each line."""
    contender = Contender()
    with TemporaryDirectory() as folder:
        async with node_at(Path(folder)):
            pass  # Finish lazy imports before timing starts, as the other programs do.
    async with contender.open_node:
        while line := await trio.to_thread.run_sync(sys.stdin.readline):
            command, *args = json.loads(line)
            print_json(await getattr(contender, command)(*args))


if __name__ == "__main__":
    logging.disable()
    trio.run(run_commands)
