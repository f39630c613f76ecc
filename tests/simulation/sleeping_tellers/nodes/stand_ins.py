"""What surrounds a teller in a node, without sockets or an event loop. Nothing here decides about times or votes."""

import types
from collections.abc import Callable, Generator, Sequence, Set
from contextlib import nullcontext
from typing import Any

import trio
import trio.testing

from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.log.operation import Envelope, decode_envelope
from folkmoot_protocol.tellers.deferred_work import DeferredWork
from tests.support.councils.secret_ballots import MemoryKeys


class Feed:
    """A `Subscription` whose wait suspends `Teller.run`, and hands the timeout to the simulation."""

    has_news = True

    def mark_missed(self) -> None:
        self.has_news = True

    @types.coroutine
    def wait_for_events(self, timeout: float) -> Generator[float, None, list[Any]]:
        yield timeout
        return []


class _Worker:
    async def advance(self, work: DeferredWork) -> None:
        work.do()


class Service:
    """A `CouncilService` with one council, which has no rival branches and lacks no attachments."""

    def __init__(
        self, council: Council, node: bytes, clock: Callable[[], int], publish: Callable[[Envelope], bytes]
    ) -> None:
        self.councils = {council.id: council}
        self.node = node
        self.clock = clock
        self.feed = Feed()
        self.background_worker = _Worker()
        self._publish = publish

    def get_council(self, id: bytes) -> Council:
        return self.councils[id]

    def get_heads(self, council: bytes, needs: Sequence[bytes]) -> Heads:
        return self.councils[council].draft(needs)

    def list_rivals(self, council: bytes) -> list[tuple[bytes, bytes]]:
        return []

    def open_attachment(self, council: bytes, operation: bytes, index: int) -> object:
        return object()

    def set_receipt_timer(self, timer: Callable[[bytes, Sequence[bytes]], list[tuple[bytes, int]]]) -> None:
        self.receipt_timer = timer

    def set_earliest_clock(self, clock: Callable[[], int]) -> None:
        self.earliest_clock = clock

    def subscribe(self) -> nullcontext[Feed]:
        return nullcontext(self.feed)

    async def submit(self, envelopes: Sequence[bytes]) -> list[Accepted]:
        (council,) = self.councils.values()
        return [Accepted(self._publish(decode_envelope(data)), council.id, council.head.number) for data in envelopes]


class Host:
    """A network in which connected peers answer at once, unless they are stalled."""

    peers: Set[bytes] = frozenset()
    stalled_peers: Set[bytes] = frozenset()

    def list_connected_peers(self) -> Set[bytes]:
        return self.peers

    async def fetch_addresses(self, peer: bytes) -> None:
        if peer in self.stalled_peers or peer not in self.peers:
            await trio.sleep_forever()


class Nursery:
    """Collects tasks, and runs them on a clock of their own."""

    def __init__(self) -> None:
        self.tasks: list[tuple[Any, ...]] = []

    def start_soon(self, *task: Any) -> None:
        self.tasks.append(task)

    def run_tasks(self) -> None:
        while self.tasks:
            trio.run(*self.tasks.pop(0), clock=trio.testing.MockClock(autojump_threshold=0))


class KeyFile(MemoryKeys):
    """A `BallotKeyFile` whose keys follow from a seed."""

    def is_empty(self) -> bool:
        return not self.kept


class StrictFaults(FaultCounter):
    """Raises the errors that a node would only log."""

    def record_fault(self, part: str, about: str, error: Exception) -> None:
        raise error
