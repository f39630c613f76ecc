"""A simulated computer, which starts and crashes a `MemoryNode`, dials its peers, and submits what people write."""

import shutil
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from typing import TYPE_CHECKING, Final

import trio

from folkmoot.engine.councils.operation_observers import OperationObserver, StoredOperation
from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Person, Teller
from tests.support.replication.memory_node import MemoryNode

from .teller import run_teller

if TYPE_CHECKING:
    from .simulation import Simulation

__all__ = ["COMMIT", "Backup", "Node", "Ticket"]

COMMIT: Final = (2, 60)
"""The shortest and the longest time from signing an operation until the node saves it, in ms."""
_DIAL_SECONDS: Final = 10


@dataclass(frozen=True, slots=True)
class Ticket:
    """An invitation to a council, which can be fetched from `nodes`.

    request: the encoded request to join it, if any.
    """

    nodes: tuple[bytes, ...]
    request: bytes | None = None


@dataclass(frozen=True, slots=True)
class Backup:
    """A copy of a node's folder, and of its `Node.received` at that time."""

    folder: Path
    received: dict[bytes, int]


class Node(OperationObserver):
    """A computer with a node of the simulated council, and perhaps a teller."""

    def __init__(self, simulation: "Simulation", name: str, key: bytes, teller: Teller | None = None) -> None:
        self.simulation = simulation
        self.name = name
        self.key = key
        self.teller = teller
        self.engine: MemoryNode | None = None
        """The real code, while it runs."""
        self.received: dict[bytes, int] = {}
        """Operation -> when it was saved here, in ms."""
        self.writing = 0
        """The number of operations that people have signed here, and that are not saved yet."""
        self._tickets: list[Ticket] = []
        self._backup_to_restore: Backup | None = None
        self._switched_on = trio.Event()
        self._tasks: trio.Nursery

    @property
    def up(self) -> bool:
        return self.engine is not None

    @property
    def council(self) -> Council | None:
        """The council as the running node has it, or None."""
        return None if self.engine is None else self.engine.service.councils.get(self.simulation.council)

    async def run(self, log: Sequence[Envelope]) -> None:
        """Run the node from each `start` until the next `crash`. It begins with the operations in `log`."""
        while True:
            await self._switched_on.wait()
            engine = await self.simulation.memory.start(Person(self.name), log)
            async with trio.open_nursery() as self._tasks:
                self._attach(engine)
            await engine.stop()
            if self._backup_to_restore is not None:
                shutil.rmtree(engine.folder)
                self._backup_to_restore.folder.rename(engine.folder)
                self._backup_to_restore = None

    def _attach(self, engine: MemoryNode) -> None:
        self.engine = engine
        self.simulation.network.up[self.key] = engine.host
        engine.service.observe(self)
        self._tasks.start_soon(self._keep_dialling, engine)
        if self.teller is not None:
            self._tasks.start_soon(run_teller, self.teller, engine.service, self.council, self.received)

    def start(self) -> None:
        """Start the node, unless it is running."""
        self._switched_on.set()

    def crash(self) -> int:
        """Stop the running node at once. Return the number of people's operations that were not saved yet."""
        lost = self.writing
        self.writing = 0
        self._switched_on = trio.Event()
        self._tasks.cancel_scope.cancel()
        self.engine.cancel()
        self.engine = None
        del self.simulation.network.up[self.key]
        return lost

    def back_up(self) -> Backup:
        """Copy the running node's folder."""
        folder = self.engine.folder.with_name(f"{self.name} at {self.simulation.timeline.now}")
        shutil.copytree(self.engine.folder, folder)
        return Backup(folder, dict(self.received))

    def restore(self, backup: Backup) -> set[bytes]:
        """Replace the folder of a node that has just crashed. Return the operations that it loses."""
        lost = self.received.keys() - backup.received.keys()
        self.received = backup.received
        self._backup_to_restore = backup
        return lost

    def take(self, envelope: Envelope, then: Callable[[], None] = lambda: None) -> None:
        """Submit a person's operation to the running node, and call `then` when the node has acknowledged it."""
        self.writing += 1
        self._tasks.start_soon(self._submit, envelope, then)

    async def _submit(self, envelope: Envelope, then: Callable[[], None]) -> None:
        await trio.sleep(self.simulation.chance.uniform(*COMMIT) / 1000)
        await trio.lowlevel.checkpoint_if_cancelled()  # A crash may have been due at the same moment.
        self.writing -= 1
        (outcome,) = self.engine.service.submit_at_once([envelope])
        if isinstance(outcome, Accepted | AlreadyStored):
            then()
        else:
            self.simulation.complain(f"{self.name} did not take in {envelope.operation.kind}: {outcome}")

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        for arrival in arrivals:
            self.received[arrival.id] = self.simulation.timeline.now

    def follow(self, ticket: Ticket) -> None:
        """Give the node a ticket before it next dials."""
        self._tickets.append(ticket)

    async def _keep_dialling(self, engine: MemoryNode) -> None:
        while True:
            while self._tickets:
                await self._use_ticket(engine, self._tickets[0])
                del self._tickets[0]
            for peer in self._choose_peers(engine):
                engine.host.connect(self.simulation.network.up[peer])
            await trio.sleep(_DIAL_SECONDS)

    async def _use_ticket(self, engine: MemoryNode, ticket: Ticket) -> None:
        nodes = [(node, ()) for node in ticket.nodes]
        if ticket.request is None:
            await engine.service.fetch_council(self.simulation.council, nodes)
        else:
            await engine.service.request_join(ticket.request, nodes)

    def _choose_peers(self, engine: MemoryNode) -> list[bytes]:
        """Return the reachable nodes of open tickets, the tellers and a few neighbours. A teller dials all nodes."""
        network = self.simulation.network
        reachable = {peer for peer in network.up if peer != self.key and network.reaches(self.key, peer)}
        wanted = {node for pending in engine.service.list_open_joins() for node, _ in pending.nodes}
        if self.council is not None:
            head = self.council.head
            tellers = {teller.node for teller in head.tellers}
            neighbours = sorted(head.listed() & reachable, key=lambda peer: sha256(self.key + peer).digest())
            if self.key not in tellers:
                del neighbours[self.simulation.setting.friends :]
            wanted.update(tellers, neighbours)
        return sorted(wanted & reachable)
