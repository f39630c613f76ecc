"""Play a story on nodes in memory. The clock jumps whenever all tasks wait, and one seed decides everything random."""

import random
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from types import SimpleNamespace
from typing import TypeVar
from unittest.mock import patch

import trio
import trio.testing

from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Person, Teller

from .memory_host import MemoryHost, Tap
from .memory_node import MemoryNode

MINUTE = 60
HOUR = 3600

_T = TypeVar("_T")


class BudgetExceeded(AssertionError):
    """Raised if the nodes send more messages than a story allows, which suggests a loop."""


class NodeFailed(AssertionError):
    """Raised if an exception ended one of a node's tasks."""


class MemoryNetwork:
    """The nodes of one story. They are not connected until the story calls `MemoryHost.connect`."""

    def __init__(self, folder: Path, nursery: trio.Nursery, seed: int, budget: int) -> None:
        self.folder = folder
        self.nursery = nursery
        self.nodes: list[MemoryNode] = []
        """Each run of each node, including those that have stopped."""
        self.taps: list[Tap] = [self._count_message]
        self.messages = 0
        self._seed = seed
        self._budget = budget

    async def start(self, who: Person | Teller, log: Sequence[Envelope] = ()) -> MemoryNode:
        """Start a node, or start it again, and give it these operations. Raise `Refused` if it cannot load its log."""
        folder = self.folder / who.name
        folder.mkdir(parents=True, exist_ok=True)
        node = MemoryNode(folder, self.add_peer(who.name), random.Random(f"{self._seed} {who.name}"))
        self.nodes.append(node)
        node.service.load()
        await node.submit(log)
        await self.nursery.start(node.run)
        return node

    def add_peer(self, name: str) -> MemoryHost:
        """Return a bare host with the node key of this name, which sends what the story wants."""
        return MemoryHost(self.nursery, Person(name).node, self.taps)

    def _count_message(self, *_: object) -> None:
        self.messages += 1
        if self.messages > self._budget:
            self.nursery.cancel_scope.cancel()  # The sender would survive an exception.


def play(folder: Path, story: Callable[[MemoryNetwork], Awaitable[_T]], *, seed: int = 0, budget: int = 50_000) -> _T:
    """Run a story, and return its result. Raise what it raises, `BudgetExceeded` or `NodeFailed`.

    budget: the highest number of messages that all hosts together may send.
    """
    network: MemoryNetwork
    results: list[_T] = []

    async def run_story() -> None:
        nonlocal network
        async with trio.open_nursery() as nursery:
            network = MemoryNetwork(folder, nursery, seed, budget)
            results.append(await story(network))
            nursery.cancel_scope.cancel()

    with _seed_everything(seed):
        try:
            trio.run(run_story, clock=trio.testing.MockClock(autojump_threshold=0))
        except ExceptionGroup as group:
            if len(group.exceptions) > 1:
                raise
            raise group.exceptions[0] from None
        finally:
            for node in network.nodes:
                node.store.close()
    for node in network.nodes:
        if node.service.faults.latest:
            raise NodeFailed(f"a task of {node.folder.name} failed: {node.service.faults.latest}")
    if network.messages > budget:
        raise BudgetExceeded(f"the nodes sent more than {budget} messages")
    return results[0]


@contextmanager
def create_folder() -> Iterator[Path]:
    """Yield a temporary folder for `play`. It is in memory if possible, since nodes wait for each write."""
    memory = Path("/dev/shm")
    with TemporaryDirectory(dir=memory if memory.is_dir() else None) as folder:
        yield Path(folder)


@contextmanager
def _seed_everything(seed: int) -> Iterator[None]:
    """Make the order of tasks and the nodes' choices independent of the process and of the computer's speed."""

    def draw_delay(shortest: float, longest: float) -> float:
        # `Gossip` visits its queues in the order of a set, so a draw must not depend on the one before it.
        return random.Random(seed + trio.current_time()).uniform(shortest, longest)

    state = random.getstate()
    random.seed(seed)
    try:
        with (
            patch("trio._core._run._ALLOW_DETERMINISTIC_SCHEDULING", True),
            patch("trio._core._run._r", random.Random(seed)),
            patch("folkmoot.engine.councils.validation.monotonic", lambda: 0.0),
            patch("folkmoot.engine.p2p.push_queue.random", SimpleNamespace(uniform=draw_delay)),
        ):
            yield
    finally:
        random.setstate(state)
