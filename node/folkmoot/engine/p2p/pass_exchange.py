"""Show this node's reading passes to the nodes that have the log, and spread other nodes' passes among those."""

import logging
import math
from collections.abc import Iterator, Set
from dataclasses import dataclass
from typing import Final, Literal

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.pass_witness import PassWitness
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync import Syncer
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.engine.transport.rate_limit import KeyedRateLimiter
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.reading_pass import (
    MAX_FRAME_BYTES,
    PASSES_PER_FRAME,
    ReadingPass,
    Verdict,
    encode_frame,
    parse_frame,
)
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.peers")

PASS_PROTOCOL: Final = "/folkmoot/pass/1"  # This is no password.
_TIMEOUT_SECONDS: Final = 20.0
_FRAME_BURST: Final = 32
_FRAME_RATE: Final = 2.0  # per second and peer


@dataclass(slots=True)
class _Delivery:
    """The state of sending one council's passes over one connection. Times are trio's, in seconds.

    shown_passes: the passes of the last attempt. accepted_passes: those that need not be spread to the peer again.
    """

    delay: float
    shown_passes: frozenset[ReadingPass] = frozenset()
    accepted_passes: frozenset[ReadingPass] = frozenset()
    ended_at: float = -math.inf
    is_running: bool = False
    is_ok: bool = False


class PassExchange:
    """Both sides of `/folkmoot/pass/1`. seed: of this node's key."""

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        seed: bytes,
        connections: PeerConnections,
        syncer: Syncer,
        intervals: RetryIntervals,
    ) -> None:
        self._host = host
        self._service = service
        self._own = service.own_passes
        self._connections = connections
        self._syncer = syncer
        self._intervals = intervals
        self._witness = PassWitness(service, seed)
        self._limiter = KeyedRateLimiter(_FRAME_BURST, _FRAME_RATE, trio.current_time)
        self._deliveries: dict[tuple[bytes, bytes], _Delivery] = {}
        """By peer and council."""
        self._holders: set[tuple[bytes, bytes]] = set()
        """The councils and nodes of the valid passes at the last look, including this node's own."""
        self._contacted_at: dict[ReadingPass, float] = {}
        self._woken = trio.Event()
        host.handle(PASS_PROTOCOL, self._serve, timeout=2 * _TIMEOUT_SECONDS)

    def start(self, nursery: trio.Nursery) -> None:
        """Exchange passes until the nursery ends."""
        self._own.ask_soon = self._ask_soon
        self._host.watch_connections(lambda peer, _: self._restart(peer))
        tasks = IsolatedNursery(nursery, "peers", self._service.faults)
        tasks.keep_running(self._follow_epochs)
        tasks.keep_running(self._keep_delivering, tasks)

    async def _serve(self, stream: Stream) -> None:
        if (delay := self._limiter.reserve_turn(stream.peer, _TIMEOUT_SECONDS / 2)) is None:
            return
        await trio.sleep(delay)
        if (data := await stream.receive(MAX_FRAME_BYTES, timeout=_TIMEOUT_SECONDS)) is None:
            return
        try:
            word, shown = parse_frame(data)
            verdict, passes = self._witness.answer(stream.peer, shown if word == "show" else [])
        except Malformed as error:
            # Blocking a forger would tell it that the council is here.
            log.debug("%s showed an invalid reading pass: %s", format_node_key(stream.peer), error)
            verdict = "closed"
            passes = []
        if verdict != "closed" or any(node == stream.peer for _, node in self._holders):
            self._woken.set()
        await stream.send(encode_frame(verdict, passes))

    def _restart(self, peer: bytes) -> None:
        """Begin again after a connection has opened or closed, since the peer may be restored or upgraded."""
        self._deliveries = {key: one for key, one in self._deliveries.items() if key[0] != peer}
        self._woken.set()

    def _ask_soon(self) -> None:
        recent = trio.current_time() - self._intervals.every
        self._contacted_at = {own: at for own, at in self._contacted_at.items() if at > recent}
        self._shorten_delays()

    def _shorten_delays(self) -> None:
        for one in self._deliveries.values():
            one.delay = min(one.delay, self._intervals.every if one.is_ok else self._intervals.ask)
        self._woken.set()

    async def _follow_epochs(self) -> None:
        with self._service.subscribe(subjects={EpochEntered}) as feed:
            async for _ in feed:
                feed.drain()
                self._shorten_delays()

    async def _keep_delivering(self, tasks: IsolatedNursery) -> None:
        while True:
            self._woken = trio.Event()
            now = trio.current_time()
            self._update_holders()
            self._wake_sources()
            deadline = now + self._intervals.every if self._holders else math.inf  # No event reports an expiry.
            for peer, passes, is_own in self._list_deliveries():
                delivery = self._deliveries.setdefault((peer, passes[0].council), _Delivery(self._intervals.ask))
                if delivery.is_running or delivery.accepted_passes.issuperset(passes):
                    continue
                due = delivery.ended_at + (
                    delivery.delay if delivery.shown_passes == set(passes) else self._intervals.ask
                )
                if due > now:
                    deadline = min(deadline, due)
                else:
                    delivery.is_running = True
                    delivery.shown_passes = frozenset(passes)
                    tasks.start_isolated(self._deliver, peer, passes, delivery, is_own)
            with trio.move_on_at(deadline):
                await self._woken.wait()

    def _list_served(self) -> list[Council]:
        service = self._service
        passes = self._service.passes
        councils = service.councils.values()
        return [one for one in councils if passes.list_passes(one) and service.node in passes.list_entitled(one)]

    def _update_holders(self) -> None:
        """Retract confirmations that have ended, and let the rest of the node know if the readers have changed."""
        service = self._service
        served = self._list_served()
        for council in served:
            if self._witness.retract(council):
                self._wake_tellers(council)
                self._woken.set()  # This node may also be the witness one tier further up.
        holders: set[tuple[bytes, bytes]] = {
            (one.id, node) for one in served for node in service.passes.list_holders(one)
        }
        holders |= {(own.council, service.node) for _, own in self._own.list_current() if service.clock() <= own.until}
        if holders != self._holders:
            self._holders = holders
            self._connections.refresh_routes()
            service.signal_change()

    def _wake_tellers(self, council: Council) -> None:
        for node in {teller.node for teller in council.head.tellers} - self._host.list_connected_peers():
            if self._connections.is_resting(node):
                self._connections.contact(node)

    def _list_own(self) -> Iterator[tuple[Council, ReadingPass]]:
        """Yield what `OwnPasses.list_current` does, except for councils that have listed this node since."""
        for child, own in self._own.list_current():
            council = self._service.councils.get(own.council)
            if council is None or self._service.node not in self._service.passes.list_entitled(council):
                yield child, own

    def _wake_sources(self) -> None:
        """Wake resting witnesses from time to time. They cannot dial a node that has no public address."""
        now = trio.current_time()
        for child, own in self._list_own():
            interval = 6 * self._intervals.visit if own.until else math.inf
            if own not in self._contacted_at or now > self._contacted_at[own] + interval:
                self._contacted_at[own] = now
                self._wake_tellers(child)

    def _list_deliveries(self) -> Iterator[tuple[bytes, list[ReadingPass], bool]]:
        """Yield each connected peer with one council's passes for it, and whether these are this node's own."""
        passes = self._service.passes
        connected = self._host.list_connected_peers()
        for served in self._list_served():
            kept = passes.list_passes(served)
            yield from ((peer, kept, False) for peer in connected & passes.list_entitled(served))
        current = sorted(self._list_own(), key=lambda pair: -pair[1].until)
        for id in {own.council for _, own in current}:
            council = self._service.councils.get(id)
            peers: Set[bytes] = set() if council is None else passes.list_entitled(council)
            peers |= {node for child, own in current if own.council == id for node in child.head.listed()}
            shown = [own for _, own in current if own.council == id] + self._own.list_confirmations(id)
            yield from ((peer, shown[:PASSES_PER_FRAME], True) for peer in connected & peers)

    async def _deliver(self, peer: bytes, passes: list[ReadingPass], delivery: _Delivery, is_own: bool) -> None:
        was_ok = delivery.is_ok
        delivery.is_ok = False
        try:
            if is_own:
                delivery.is_ok = await self._show(peer, passes, was_ok=was_ok)
            elif await self._spread(peer, [one for one in passes if one not in delivery.accepted_passes]):
                delivery.accepted_passes = delivery.shown_passes
        finally:
            longest = self._intervals.ask_most
            delivery.delay = longest if delivery.is_ok else min(longest, 1.5 * delivery.delay)
            delivery.is_running = False
            delivery.ended_at = trio.current_time()
            self._woken.set()

    async def _spread(self, peer: bytes, passes: list[ReadingPass]) -> bool:
        """Send passes to another node that serves their council. Return False if they have to be sent again."""
        starts = range(0, len(passes), PASSES_PER_FRAME)
        return {await self._send(peer, passes[at : at + PASSES_PER_FRAME]) for at in starts} <= {"ok", "outdated"}

    async def _show(self, peer: bytes, passes: list[ReadingPass], *, was_ok: bool) -> bool:
        """Show this node's own passes, and fetch the log. Return False if that has to be repeated soon."""
        council = passes[0].council
        answers = self._own.answers.setdefault(council, {})
        before = answers.setdefault(peer, "asked")
        verdict = await self._send(peer, passes)
        if verdict == "ok" and not (was_ok and before == "ok"):
            report = await self._syncer.sync_now(peer, council)
            if report is None or not report.complete:
                answers[peer] = "ok" if before == "ok" else "asked"
                return False
            self._syncer.sync_soon(council, peer)  # What was written here meanwhile was not pushed.
        answers[peer] = verdict or ("wait" if before == "asked" else before)
        if answers[peer] != before:
            self._service.signal_change()
        return verdict in ("ok", "outdated") or (verdict is not None and not passes[0].until)

    async def _send(self, peer: bytes, passes: list[ReadingPass]) -> Verdict | Literal["outdated"] | None:
        """Send one frame, and return the peer's verdict, or None if there is none."""
        try:
            async with await self._host.open(peer, PASS_PROTOCOL) as stream:
                await stream.send(encode_frame("show", passes))
                data = await stream.receive(MAX_FRAME_BYTES, timeout=_TIMEOUT_SECONDS)
            if data is not None:
                word, confirmations = parse_frame(data)
                self._own.add_confirmations(passes[0].council, confirmations)
                return None if word == "show" else word
        except ProtocolUnsupported:
            return "outdated"
        except Malformed as error:
            self._connections.handle_violation(peer, error)
        except HostError as error:
            log.debug("Reading passes were not sent to %s: %s", format_node_key(peer), error)
        return None
