"""Ask the nodes that are proposed or appointed as tellers for their teller keys, and answer that question.

The question names no council, and the node that is asked gets no place among this node's peers.
"""

import logging
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import EventSubject
from folkmoot.engine.councils.proposed_tellers import list_proposed_tellers
from folkmoot.engine.p2p.dial_schedule import compute_optional_delay
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.engine.transport.events import Connected
from folkmoot.engine.transport.rate_limit import RateLimiter
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.ids import format_node_key, format_operation_id

log = logging.getLogger("folkmoot.peers")

TELLER_KEY_PROTOCOL: Final = "/folkmoot/teller-key/1"
_KEY_BYTES: Final = 32
_ANSWER_SECONDS: Final = 10.0
_DRAFT_SECONDS: Final = 5.0
"""The longest time for which a person who is about to sign waits for the answers."""
_FIRST_DELAY: Final = 2.0
_SCAN_PAUSE: Final = 0.25  # A download brings thousands of events.
_DIAL_BURST: Final = 20
_DIALS_PER_SECOND: Final = 0.1
_TRIGGERS: Final[frozenset[EventSubject]] = frozenset({EpochEntered, "motion.move", "ballot.open", "replacement.offer"})


class _Question(NamedTuple):
    """A node to ask. The addresses are part of it, so that a proposal with false ones does not delay an honest one.

    addresses: those that a proposal names. None if the node is only asked while it is connected anyway.
    """

    node: bytes
    addresses: tuple[str, ...] | None


@dataclass(slots=True)
class _Retry:
    """When to ask next, by trio's clock, and for how many seconds to wait if that fails."""

    due: float = field(default_factory=trio.current_time)
    delay: float = _FIRST_DELAY
    is_running: bool = False
    has_reconnected: bool = False


class TellerKeyExchange:
    """Fills `CouncilService.teller_keys`, and tells any peer this node's own teller key.

    interval: the seconds between checks for questions that have to be repeated.
    """

    def __init__(self, host: Host, service: CouncilService, connections: PeerConnections, interval: float) -> None:
        self._host = host
        self._service = service
        self._connections = connections
        self._interval = interval
        self._questions: dict[_Question, _Retry] = {}
        self._settled: set[bytes] = set()
        """The nodes that have answered on their latest connection, or have turned out to lack the protocol."""
        self._dial_limit = RateLimiter(_DIAL_BURST, _DIALS_PER_SECOND, trio.current_time)
        self._woken = trio.Event()
        self._tasks: IsolatedNursery
        host.handle(TELLER_KEY_PROTOCOL, self._answer, timeout=_ANSWER_SECONDS)

    def start(self, nursery: trio.Nursery) -> None:
        """Start the background tasks. The `PeerConnections` must be running."""
        self._tasks = IsolatedNursery(nursery, "peers", self._service.faults)
        self._service.teller_keys.fetch = self._ask_for_draft
        self._tasks.keep_running(self._follow_logs)
        self._tasks.keep_running(self._follow_connections)
        self._tasks.keep_running(self._keep_asking)

    async def _answer(self, stream: Stream) -> None:
        if self._service.teller is not None:
            await stream.send(self._service.teller)

    async def _follow_logs(self) -> None:
        with self._service.subscribe(subjects=_TRIGGERS) as feed:
            self._update_questions()
            async for _ in feed:
                feed.drain()
                self._update_questions()
                await trio.sleep(_SCAN_PAUSE)

    def _update_questions(self) -> None:
        service = self._service
        questions: list[_Question] = []
        for council in service.councils.values():
            questions += [
                _Question(one.node, None) for one in council.head.tellers if self._is_in_doubt(one.node, one.key)
            ]
            with self._tasks.isolate(f"the tellers proposed in {format_operation_id(council.id)}"):
                for teller in list_proposed_tellers(service, council):
                    if self._is_in_doubt(teller.node, teller.key):
                        # The members of a public council that this node only follows cannot make it dial.
                        may_dial = service.node in service.list_readers(council)
                        questions.append(_Question(teller.node, tuple(teller.addresses or ()) if may_dial else None))
        self._questions = {question: self._questions.get(question) or _Retry() for question in questions}
        self._woken.set()

    def _is_in_doubt(self, node: bytes, key: bytes) -> bool:
        return node != self._service.node and self._service.teller_keys.find(node) != key

    async def _follow_connections(self) -> None:
        async for event in self._host.events():
            if isinstance(event, Connected):
                self._settled.discard(event.peer)  # It may have been upgraded.
                for question, retry in self._questions.items():
                    if question.node == event.peer:
                        retry.has_reconnected = True
                        self._woken.set()

    async def _keep_asking(self) -> None:
        while True:
            self._woken = trio.Event()
            self._start_due_questions()
            with trio.move_on_after(self._interval):
                await self._woken.wait()

    def _start_due_questions(self) -> None:
        """Start the questions that are due, the longest waiting first, and only one at a time for each node."""
        connected = self._host.list_connected_peers()
        skipped = self._settled | {question.node for question, retry in self._questions.items() if retry.is_running}
        for question, retry in sorted(self._questions.items(), key=lambda item: item[1].due):
            is_due = retry.due <= trio.current_time() or (retry.has_reconnected and question.node in connected)
            if question.node in skipped or not is_due:
                continue
            if question.node in connected or self._reserve_dial(question):
                skipped.add(question.node)
                retry.is_running = True
                retry.has_reconnected = False
                retry.due = trio.current_time() + retry.delay
                retry.delay = compute_optional_delay(retry.delay, len(self._questions))
                self._tasks.start_isolated(self._ask_in_background, question, retry)

    def _reserve_dial(self, question: _Question) -> bool:
        """Return whether a node may be dialled now. One that has ever answered is not, since that may wake it."""
        if question.addresses is None or self._service.teller_keys.find(question.node) is not None:
            return False
        return self._dial_limit.reserve_turn(0) is not None

    async def _ask_in_background(self, question: _Question, retry: _Retry) -> None:
        try:
            await self._ask(question, "proposal")
        finally:
            retry.is_running = False
            self._woken.set()

    async def _ask_for_draft(self, tellers: Sequence[TellerKeys], is_typed: bool) -> None:
        connected = self._host.list_connected_peers()
        with trio.move_on_after(_DRAFT_SECONDS):
            async with trio.open_nursery() as nursery:
                tasks = IsolatedNursery(nursery, "peers", self._service.faults)
                for teller in tellers:
                    question = _Question(teller.node, tuple(teller.addresses or ()))
                    if not self._is_in_doubt(teller.node, teller.key):
                        continue
                    if is_typed or teller.node in connected or self._reserve_dial(question):
                        tasks.start_isolated(self._ask, question, "proposal" if is_typed else "claimed")

    async def _ask(self, question: _Question, source: str) -> None:
        """Ask one node, and save its answer. source: one of `ADDRESS_SOURCES`, for the question's addresses."""
        node = question.node
        try:
            async with self._connections.visit(node, source, question.addresses or ()):
                key = await fetch_teller_key(self._host, node)
        except ProtocolUnsupported:
            self._settled.add(node)
        except HostError as error:
            log.debug("%s did not name its teller key: %s", format_node_key(node), error)
        else:
            self._settled.add(node)
            if key is not None:
                self._service.teller_keys.note(node, key)


async def fetch_teller_key(host: Host, peer: bytes) -> bytes | None:
    """Return a connected peer's teller key, or None if its answer is no key. Raise what `Host.open` and `Stream` do."""
    async with await host.open(peer, TELLER_KEY_PROTOCOL, timeout=_ANSWER_SECONDS) as stream:
        key = await stream.receive(_KEY_BYTES, timeout=_ANSWER_SECONDS)
    return key if key is not None and len(key) == _KEY_BYTES else None
