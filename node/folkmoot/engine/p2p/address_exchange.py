"""Exchange address records with peers, so that nodes find each other again after their addresses have changed.

    known [[key, counter] ...]   ->   on each new connection, and when the two nodes share more nodes than before
                                 <-   records [record ...]: those that are newer, and later each change

Both sides do both. Each batch of frames has a stream of its own, and the receiver confirms it by closing that stream.
A node's record only passes between two nodes that may read a council that lists it.
"""

import logging
import math
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.address_book import AddressBook
from folkmoot.engine.p2p.address_record import (
    MAX_FRAME_BYTES,
    MAX_KNOWN,
    RECORDS_PER_FRAME,
    AddressRecord,
    encode_known,
    encode_records,
    parse_frame,
    parse_record,
    select_public_addresses,
)
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.engine.transport.rate_limit import KeyedRateLimiter
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.peers")

WHERE_PROTOCOL: Final = "/folkmoot/where/1"
_MAX_FRAMES: Final = 1 + MAX_KNOWN // RECORDS_PER_FRAME  # on one stream
_FRAME_BURST: Final = 4 * _MAX_FRAMES
_FRAME_RATE: Final = 2.0  # per second and peer; each frame can cost 64 signature checks
_MAX_STREAMS: Final = 4  # per peer; each can hold a frame in memory
_RETRY_SECONDS: Final = 30.0


@dataclass(slots=True)
class _Partner:
    """The state of the exchange with one connected peer."""

    counters: dict[bytes, int] | None = None
    """The counters of the records that it has, or None until it has sent them."""
    asked_about: set[bytes] = field(default_factory=set)
    """The nodes whose records the two shared when this node last sent its own counters."""
    woken: trio.Event = field(default_factory=trio.Event)
    scope: trio.CancelScope = field(default_factory=trio.CancelScope)


class AddressExchange:
    """Sends and receives address records.

    on_addresses: called with another node's key and the addresses that may be dialled, whenever its record changes.
    on_violation: called when a peer violates the protocol.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        book: AddressBook,
        on_addresses: Callable[[bytes, tuple[str, ...]], None],
        on_violation: Callable[[bytes, Malformed], None],
        faults: FaultCounter | None = None,
    ) -> None:
        self._book = book
        self._host = host
        self._service = service
        self._faults = faults
        self._handle_addresses = on_addresses
        self._handle_violation = on_violation
        self._partners: dict[bytes, _Partner] = {}
        self._incoming_stream_counts: Counter[bytes] = Counter()
        self._limiter = KeyedRateLimiter(_FRAME_BURST, _FRAME_RATE, trio.current_time)
        self._rolls: dict[bytes, tuple[object, set[bytes]]] = {}
        """Council -> its latest epoch, and the nodes that it lists."""
        self._offered = trio.CancelScope()
        """Cancelled to make the book look at new records or rolls."""
        self._is_stopped = False
        self._tasks: IsolatedNursery

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Exchange records with all peers until cancelled."""
        async with trio.open_nursery() as nursery:
            self._tasks = tasks = IsolatedNursery(nursery, "peers", self._faults)
            self._host.may_see_addresses = self._may_see_addresses
            self._host.handle(WHERE_PROTOCOL, self._receive, timeout=120)
            self._host.watch_connections(lambda peer, _: self._restart_exchange(peer))
            for peer in self._host.list_connected_peers():
                self._restart_exchange(peer)
            for node in self._book.records:
                self._report(node)
            tasks.keep_running(self._keep_book_current)
            tasks.keep_running(self._follow_epochs)
            task_status.started()
            try:
                await trio.sleep_forever()
            finally:
                self._is_stopped = True

    def _list_rolls(self) -> list[tuple[set[bytes], frozenset[bytes]]]:
        """Return the nodes that each council lists and those that may read it, if this node is one of the latter."""
        for id, council in self._service.councils.items():
            if id not in self._rolls or self._rolls[id][0] is not council.head:
                self._rolls[id] = (council.head, council.head.listed())
        for id in self._rolls.keys() - self._service.councils.keys():
            del self._rolls[id]
        rolls = ((self._rolls[id][1], self._service.list_readers(one)) for id, one in self._service.councils.items())
        return [(listed, readers) for listed, readers in rolls if self._host.peer in readers]

    def _list_shared_nodes(self, peer: bytes) -> set[bytes]:
        """Return the nodes whose records may pass between this node and a peer."""
        return set[bytes]().union(*(listed for listed, entitled in self._list_rolls() if peer in entitled))

    def _may_see_addresses(self, peer: bytes) -> bool:
        """Return whether a peer shares a council with this node, or both count for member councils of one."""
        if any(peer in entitled for _, entitled in self._list_rolls()):
            return True
        for council in self._service.councils.values():
            member_tellers = {node for link in council.head.seats.values() for _, node in link.tellers}
            if {peer, self._host.peer} <= member_tellers:
                return True
        return False

    def _report(self, node: bytes) -> None:
        if node != self._host.peer:
            record = self._book.records.get(node)
            with self._tasks.isolate(f"the addresses of {format_node_key(node)}"):
                self._handle_addresses(node, select_public_addresses(() if record is None else record.addresses))

    async def _keep_book_current(self) -> None:
        while True:
            own_addresses = [text.partition("/p2p/")[0] for text in self._host.addresses]
            changed = self._book.update(
                own_addresses, set[bytes]().union(*(listed for listed, _ in self._list_rolls()))
            )
            for node in changed:
                self._report(node)
                if node in self._partners and node in self._book.records:
                    self._tasks.start_isolated(self._warn_copies, self._book.records[node])
            if changed:
                self._wake_all()
            with trio.CancelScope(deadline=self._book.deadline) as self._offered:
                await self._host.addresses_changed.wait()

    async def _warn_copies(self, record: AddressRecord) -> None:
        """Send a peer its own new record on both of its connections, if it has two.

        They may lead to two computers with the same key, of which the one that did not sign it would not notice.
        """
        try:
            for spare in (True, False):
                await self._send(record.node, [encode_records([record])], spare=spare)
        except HostError as error:
            log.debug("%s has no second connection that works: %s", format_node_key(record.node), error)

    async def _send(self, peer: bytes, frames: list[bytes], *, spare: bool = False) -> None:
        """Send frames on a new stream, and wait until the peer has read them. Raise `HostError` if that fails."""
        async with await self._host.open(peer, WHERE_PROTOCOL, spare=spare) as stream:
            for frame in frames:
                await stream.send(frame)
            await stream.finish()
            await stream.receive(0)

    async def _follow_epochs(self) -> None:
        with self._service.subscribe(subjects={EpochEntered, "council.found"}) as feed:
            self._handle_new_rolls()
            async for _ in feed:
                feed.drain()
                self._handle_new_rolls()

    def _handle_new_rolls(self) -> None:
        self._offered.cancel()
        self._wake_all()

    def _wake_all(self) -> None:
        for partner in self._partners.values():
            partner.woken.set()

    def _restart_exchange(self, peer: bytes) -> None:
        """Begin again after a connection to a peer has opened or closed, since frames on a dead one were lost."""
        old = self._partners.pop(peer, None)
        if old is not None:
            old.scope.cancel()
        if peer in self._host.list_connected_peers() and not self._is_stopped:
            partner = self._partners[peer] = _Partner(None if old is None else old.counters)
            self._tasks.keep_running(self._keep_informed, peer, partner, within=partner.scope)

    async def _keep_informed(self, peer: bytes, partner: _Partner) -> None:
        while True:
            partner.woken = trio.Event()
            pause = math.inf
            known_before = partner.counters
            try:
                await self._send_news(peer, partner)
            except ProtocolUnsupported:
                # It runs an earlier release, or is still starting, in which case its counters arrive soon.
                if partner.counters is known_before:
                    partner.counters = None
                while partner.counters is None:
                    await partner.woken.wait()
                    partner.woken = trio.Event()
                continue
            except HostError as error:
                log.debug("Addresses were not sent to %s: %s", format_node_key(peer), error)
                pause = _RETRY_SECONDS
            with trio.move_on_after(pause):
                await partner.woken.wait()

    async def _send_news(self, peer: bytes, partner: _Partner) -> None:
        """Send a peer this node's counters if they are due, and the records that it lacks."""
        shared = self._list_shared_nodes(peer)
        counters = partner.counters
        records = [record for node, record in self._book.records.items() if node in shared]
        newer = [] if counters is None else [r for r in records if r.counter > counters.get(r.node, -1)]
        if len(newer) > MAX_KNOWN:
            newer = newer[:MAX_KNOWN]
            partner.woken.set()
        frames = [encode_records(newer[at : at + RECORDS_PER_FRAME]) for at in range(0, len(newer), RECORDS_PER_FRAME)]
        if not shared <= partner.asked_about:
            frames.insert(0, encode_known({record.node: record.counter for record in records}))
        if frames:
            await self._send(peer, frames)
        partner.asked_about = shared
        if counters is not None:  # If the peer has sent other counters meanwhile, these are no longer used.
            counters.update((record.node, record.counter) for record in newer)

    async def _receive(self, stream: Stream) -> None:
        peer = stream.peer
        self._incoming_stream_counts[peer] += 1
        try:
            for _ in range(_MAX_FRAMES):
                delay = self._limiter.reserve_turn(peer, _RETRY_SECONDS)
                if delay is None or self._incoming_stream_counts[peer] > _MAX_STREAMS:
                    await stream.reset()
                    return
                await trio.sleep(delay)
                if (data := await stream.receive(MAX_FRAME_BYTES)) is None:
                    return
                if (partner := self._partners.get(peer)) is not None:
                    self._take_frame(peer, partner, parse_frame(data))
        except Malformed as error:
            self._handle_violation(peer, error)
        finally:
            self._incoming_stream_counts[peer] -= 1
            if not self._incoming_stream_counts[peer]:
                del self._incoming_stream_counts[peer]

    def _take_frame(self, peer: bytes, partner: _Partner, frame: dict[bytes, int] | list[bytes]) -> None:
        if isinstance(frame, dict):
            # Keep a stranger's counters too: a roll that it already has may be about to arrive here.
            partner.counters = frame
            partner.woken.set()
        elif shared := self._list_shared_nodes(peer):
            for record in [parse_record(data) for data in frame]:
                if record.node in shared:
                    self._book.offer(record)
                    if partner.counters is not None:
                        partner.counters[record.node] = max(record.counter, partner.counters.get(record.node, 0))
            self._offered.cancel()
