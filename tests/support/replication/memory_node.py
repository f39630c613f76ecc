"""The real `Syncer`, `Gossip`, `CouncilService` and `Store` of one node, on a `MemoryHost`."""

from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from random import Random

import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored
from folkmoot.engine.p2p.gossip import Gossip
from folkmoot.engine.p2p.sync import Syncer, SyncObserver
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Envelope, select_inline_contents
from tests.support.councils.small_councils import wire

from .memory_host import MemoryHost

START_MS = 1_800_000_000_000


def read_simulated_clock() -> int:
    """Return the simulated time, in ms since 1970."""
    return START_MS + int(1000 * trio.current_time())


class MemoryNode(SyncObserver):
    """One run of a node, with the intervals of real nodes. It has no teller, and neither dials nor blocks peers."""

    def __init__(self, folder: Path, host: MemoryHost, chance: Random) -> None:
        self.key = host.peer
        self.folder = folder
        self.host = host
        self.host.is_known = self._is_known
        self.store = Store(folder / "moot.db")
        self.service = CouncilService(self.store, read_simulated_clock, self.key)
        self.syncer = Syncer(host, self.service, self, chance, faults=self.service.faults)
        self.gossip = Gossip(host, self.service, self.syncer.sync_soon, self.handle_violation, self.service.faults)
        self.violations: Counter[tuple[bytes, str]] = Counter()
        """(peer, rule) -> how often a real node would have blocked that peer for breaking that rule."""
        self.synced_sizes: list[int] = []
        """The size of the log each time that a sync was reported as complete."""
        self._scope = trio.CancelScope()

    async def run(self, task_status=trio.TASK_STATUS_IGNORED) -> None:
        with self._scope:
            async with trio.open_nursery() as nursery:
                await nursery.start(self.gossip.run)
                await nursery.start(self.syncer.run)
                self.service.observe(self.gossip)
                self.service.observe(self.syncer)
                task_status.started()

    def cancel(self) -> None:
        """Cut all connections and cancel all tasks, whatever they are doing."""
        self.host.cut_all()
        self._scope.cancel()

    async def stop(self) -> None:
        """Cancel the node, and close its database once its tasks have ended."""
        self.cancel()
        await trio.testing.wait_all_tasks_blocked()
        self.store.close()

    async def submit(self, envelopes: Sequence[Envelope]) -> None:
        """Submit valid operations as a local user, with their large attachments."""
        for outcome in await self.service.submit([wire(envelope) for envelope in envelopes]):
            assert isinstance(outcome, Accepted | AlreadyStored), outcome
        for envelope in envelopes:
            operation = envelope.operation
            inline = select_inline_contents(envelope.contents)
            for index, content in enumerate(envelope.contents):
                if content != inline[index]:
                    refusal = await self.service.add_attachment(operation.council, operation.id, index, content)
                    assert refusal is None, refusal

    def count(self, council: bytes) -> int:
        """Return how many operations of a council the node keeps; 0 if it lacks the council."""
        return len(self.service.councils.get(council, ()))

    def handle_violation(self, peer: bytes, error: Malformed) -> None:
        self.violations[peer, error.rule] += 1

    def handle_synced(self, council: bytes, peer: bytes) -> None:
        self.synced_sizes.append(self.count(council))

    def _is_known(self, peer: bytes) -> bool:
        if any(peer in dict(pending.nodes) for pending in self.service.list_open_joins()):
            return True
        return any(peer in self.service.list_readers(council) for council in self.service.councils.values())
