"""Decide when to sync, and with whom: on connecting, from time to time, and when something is missing.

Gossip is fast but may lose operations, and sync finds those. A sync covers one council and one peer:

    greet      Both sides name their latest epochs. A side that does not know the other, but is behind it, first gets
               the epochs that list it. `CouncilService.may_read` decides who gets the log. A removed node only gets it
               up to its removal.
    compare    Negentropy finds the ids that only one side has. A node without the log asks for all of it instead.
    exchange   The missing operations go both ways, each after those on which it builds.
    attach     The side that began asks for attachments that it lacks.

`sync_initiator.py` and `sync_responder.py` take these steps. For each connected peer, a council is here:

    idle       Nothing is scheduled.
    due        The peer has just connected or been listed, has sent an operation whose deps are missing, or was drawn
               for a regular round. Rounds become rarer while nothing new arrives.
    running    There is one scheduled sync at a time with each peer, and strangers get only some of the slots.
               If it is cut off, or the answer is `later`, it is due again soon.

The regular round also trims the limbo, between syncs.
"""

import logging
import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from math import inf
from typing import Final, Protocol

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import MissedEvents
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.councils.stored_council import AttachmentCursor
from folkmoot.engine.p2p.council_download import CouncilDownloads
from folkmoot.engine.p2p.deferred_requests import DeferredRequests
from folkmoot.engine.p2p.gossip import format_topic
from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL, answer_join_request
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync_initiator import AttachmentKey, SyncInitiator
from folkmoot.engine.p2p.sync_messages import MAX_EPOCHS, RefusalFrame, encode_frame
from folkmoot.engine.p2p.sync_responder import SyncResponder
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL, PeerProgress, SyncReport, describe_missing_protocol
from folkmoot.engine.p2p.sync_slots import SyncSlots
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.engine.transport.events import Connected, Disconnected
from folkmoot.support.clock_limits import MAX_OFFSET_MS, RECENT_MS
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key, format_operation_id

log = logging.getLogger("folkmoot.sync")

_MAX_OWN_SESSIONS: Final = 16
"""The highest number of syncs started by this node that run at the same time."""
_MAX_SESSIONS_PER_PEER: Final = 4
"""The highest number of syncs started by one peer that run at the same time."""
_MAX_SESSIONS: Final = 64
"""The highest number of syncs started by all peers together that run at the same time."""
_MAX_JOIN_REQUESTS: Final = 64
"""The highest number of requests to join, which strangers send, that are handled at the same time."""
_MAX_JOINS_PER_PEER: Final = 16
"""The same for one peer. Several people can join from one computer."""
_MAX_STRANGERS_SESSIONS: Final = 4
"""The highest number of further syncs that this node starts with strangers, who read public councils."""
_CLOCK_PEERS: Final = 7
"""The number of peers, apart from tellers, with which a member's node compares its clock if one of them differs."""
_CLOCK_INTERVAL: Final = 0.7 * RECENT_MS / 1000
"""The seconds between such comparisons. The next one comes before the results expire."""
BUSY: Final = RefusalFrame(
    "later", "Your node is already exchanging data with this one. Ask again when it has finished."
)
CROWDED: Final = RefusalFrame("later", "Too many nodes are asking that one at the moment. Ask again soon.")


class SyncObserver(Protocol):
    """Callbacks for the outcomes of log syncs with peers, such as success, a protocol violation or a clock offset."""

    def handle_violation(self, peer: bytes, error: Malformed) -> None:
        """Called when a peer has violated the sync protocol."""

    def handle_version_mismatch(self, peer: bytes, reason: str) -> None:
        """Called when a peer turns out to run an incompatible program.

        reason: an explanation for the user.
        """

    def handle_clock_offset(self, peer: bytes, offset_ms: int) -> None:
        """Called when a peer's clock is found to be at least `offset_ms` ahead of ours (negative if it is behind)."""

    def handle_known_rules(self, peer: bytes, rules: tuple[str, ...]) -> None:
        """Called with the versions of the protocol rules that a peer supports, such as `folkmoot/5`."""

    def handle_synced(self, council: bytes, peer: bytes) -> None:
        """Called after a sync that this node started, when it has all of the peer's operations of the council."""

    def handle_answered(self, council: bytes, peer: bytes) -> None:
        """Called after the successful end of a sync that the peer started."""

    def handle_equal(self, council: bytes, peer: bytes) -> None:
        """Called when a peer is found to have the same operations of a council as this node."""


@dataclass(slots=True)
class _PeerState:
    """The schedule of log syncs with one connected peer, the syncs that are running, and what earlier ones found.

    due_times: council -> when to sync it with this peer, by trio's clock.
    """

    scope: trio.CancelScope
    due_times: dict[bytes, float] = field(default_factory=dict)
    incoming_syncs: set[bytes] = field(default_factory=set)
    """Councils for which the peer has started a sync that is still running."""
    changed: trio.Event = field(default_factory=trio.Event)
    shared_epochs: dict[bytes, int] = field(default_factory=dict)
    """Council -> the number of the last epoch that both nodes had when they last synced it."""
    offered_councils: set[bytes] = field(default_factory=set)
    """Councils whose founding operation was sent to the peer."""
    outgoing_syncs: set[bytes] = field(default_factory=set)
    """Councils for which this node has started a sync with the peer that is still running."""
    incomplete: set[bytes] = field(default_factory=set)
    """Councils in `outgoing_syncs` that received an operation during the sync, but not its dependencies."""
    fruitless_councils: set[bytes] = field(default_factory=set)
    """Councils for which a sync with the peer did not bring missing dependencies.

    This node refuses them, or cannot check them. The peer is not asked again until something new is saved in the
    council.
    """
    progress: PeerProgress = field(default_factory=PeerProgress)
    searched_councils: set[bytes] = field(default_factory=set)
    """Councils that the peer refused, whichever epochs the greeting named."""
    unsupported: bool = False
    clock_differs: bool = False
    """Whether the peer's clock was far from this node's at the last sync."""
    synced_at: dict[bytes, int] = field(default_factory=dict)
    """Council -> the end of the last complete sync, whoever started it, in ms since 1970, so that sleep counts."""

    def schedule(self, council: bytes, at: float) -> None:
        if at < self.due_times.get(council, at + 1):
            self.due_times[council] = at
            self.changed.set()


def _is_deciding(council: Council, now: int) -> bool:
    """Return whether an epoch is proposed, or a ballot is unanswered, near its deadline or past it. now: ms."""
    epoch = council.ballot_box.epochs.get(council.head.digest)
    if epoch is not None and epoch.agreement.proposals:
        return True
    for ballot in council.ballot_box.running.values():
        if ballot.refused() or ballot.epoch < council.head.replaced:
            continue
        if not ballot.accepted() or ballot.current.deadline <= now + RECENT_MS:
            return True
    return False


def _is_turned_away(report: SyncReport | None) -> bool:
    """Return whether a peer answered a greeting with nothing but `closed`."""
    if report is None or report.has_sent_epochs or report.received or report.known_rules is not None:
        return False
    return report.refused is not None and report.refused.rule == "closed"


class Syncer:
    """Keeps the councils of this node in sync with its peers.

    observer: is notified of the outcome of each sync.
    rng: the random source that varies the times of syncs.
    """

    PEERS_PER_ROUND: Final = 3
    """The number of peers with which each council is synced in a regular round."""
    QUIET_ROUNDS: Final = 16
    """The number of regular rounds in which a council without news is synced at least once."""
    TELLER_ROUNDS: Final = 8
    """The pause between the syncs of two idle tellers, in rounds. It leaves time for retries within `RECENT_MS`."""

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        observer: SyncObserver,
        rng: random.Random,
        intervals: RetryIntervals | None = None,
        faults: FaultCounter | None = None,
    ) -> None:
        self._faults = faults or FaultCounter()
        self._host = host
        self._service = service
        self._observer = observer
        self._chance = rng
        self._intervals = intervals or RetryIntervals()
        self._peers: dict[bytes, _PeerState] = {}
        self._limiter = trio.CapacityLimiter(_MAX_OWN_SESSIONS)
        self._slots = SyncSlots(self._is_known, _MAX_SESSIONS, _MAX_SESSIONS_PER_PEER)
        self._strangers_limiter = trio.CapacityLimiter(_MAX_STRANGERS_SESSIONS)
        self._joining_peers: list[bytes] = []
        self._first_downloads: set[bytes] = set()
        self._partial_attachments: dict[AttachmentKey, bytes] = {}
        self._quiet_rounds: dict[bytes, int] = {}
        """Council -> rounds since something new was saved there."""
        self._clocks_compared_at: dict[bytes, float] = {}
        """Council -> when `_compare_clocks` last asked its peers, by trio's clock."""
        self._listed_peers: dict[bytes, set[bytes]] = {}
        """Council -> the peers to ask about it when its roll was last checked."""
        self._deferred_requests: DeferredRequests
        self._nursery: IsolatedNursery
        self._downloads: CouncilDownloads

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Exchange missing operations with peers, on connecting and periodically, and answer their sync requests.

        This runs until cancelled. Raise `StoreFailed` if the disk fails.
        """
        async with trio.open_nursery() as nursery:
            self._nursery = tasks = IsolatedNursery(nursery, "sync", self._faults)
            self._downloads = CouncilDownloads(
                self._host,
                self._service,
                tasks,
                self._chance,
                self._intervals,
                self.sync_now,
                self._observer.handle_violation,
            )
            self._deferred_requests = DeferredRequests(self._host, tasks)
            for id in self._service.councils:  # A hosted council's process can end before its second round.
                with tasks.isolate(f"the council {format_operation_id(id)}"):
                    self._service.trim_limbo(id, at_once=True)
            self._host.handle(SYNC_PROTOCOL, self._serve)
            self._host.handle(JOIN_PROTOCOL, self._receive, timeout=60)
            tasks.keep_running(self._follow_connections)
            tasks.keep_running(self._run_rounds)
            self._listed_peers = {id: self._list_peers_of(council) for id, council in self._service.councils.items()}
            tasks.keep_running(self._follow_rolls)
            for pending in self._service.list_open_joins():
                self.handle_pending_join(pending)
            task_status.started()

    @property
    def is_active(self) -> bool:
        """Whether a council is being synced with any peer."""
        return bool(self._slots) or any(peer.outgoing_syncs for peer in self._peers.values())

    def is_syncing(self, council: bytes) -> bool:
        """Return whether this council is being synced with a peer that is not a stranger."""
        return any(
            (council in state.incoming_syncs or council in state.outgoing_syncs) and self._is_known(peer)
            for peer, state in self._peers.items()
        )

    def sync_soon(self, council: bytes, peer: bytes) -> None:
        """Schedule an immediate sync of a council with a connected peer."""
        if peer in self._peers:
            self._peers[peer].schedule(council, trio.current_time())

    def resync(self, council: bytes, peer: bytes | None) -> None:
        """Schedule an immediate sync of a council with a connected peer, or with all of them if `peer` is None.

        The cached record of how much of the log both sides already have is discarded first.
        """
        loaded = self._service.councils.get(council)
        for target in sorted(self._list_peers_of(loaded)) if loaded is not None and peer is None else [peer]:
            if target in self._peers:
                self._peers[target].shared_epochs.pop(council, None)
                self.sync_soon(council, target)

    # Events that trigger a sync

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Handle new operations: sync their councils more often for a while, to check whether they arrived everywhere.

        Gossip sends the operations themselves. Requests to join that waited for one of them are handled again.
        """
        self._deferred_requests.handle_saved(arrivals)
        self._downloads.handle_saved(arrivals)
        for council in {arrival.council for arrival in arrivals}:
            self._quiet_rounds.pop(council, None)
            for peer in self._peers.values():
                peer.fruitless_councils.discard(council)

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        """Fetch the missing operations on which a new one builds.

        source: the peer that sent the new one. If this is None or not connected, ask some other peers.
        """
        if source in self._peers:
            peer_state = self._peers[source]
            if council in peer_state.outgoing_syncs:
                peer_state.incomplete.add(council)
            elif council not in peer_state.fruitless_councils:
                self.sync_soon(council, source)
            return
        for peer in self._sample_peers(council):
            self.sync_soon(council, peer)

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        """Sync the council in the next round, since more attachments may be there to fetch."""
        self._quiet_rounds.pop(council, None)

    def handle_pending_join(self, pending_join: PendingJoin) -> None:
        """Start downloading the log of a council that this node wants to join, from the nodes in its invitation.

        The nodes are asked again until the log has arrived.
        """
        self._downloads.start_download(pending_join)

    def _list_peers_of(self, council: Council) -> set[bytes]:
        """Return the connected peers with which to sync a council.

        These are the nodes that may read its log, if this node may too; the subscribers of its topic, if it is public;
        and the nodes from which it is being fetched.
        """
        peers = set[bytes]()
        if self._service.may_read(council, self._service.node):
            peers |= self._service.list_partners(council)
        if council.charter.visibility == "public":
            peers |= self._host.list_subscribers(format_topic(council.id))
        followed = self._service.list_councils_to_fetch().get(council.id)
        if followed is not None:
            peers |= {node for node, _ in followed.nodes}
        return peers & self._peers.keys()

    def _sample_peers(self, council: bytes) -> list[bytes]:
        """Return some random peers of a council. A teller's include a member's node, to show that it is not cut off."""
        loaded = self._service.councils.get(council)
        if loaded is None:
            return []
        peers = self._list_peers_of(loaded)
        tellers = {teller.node for teller in loaded.head.tellers}
        sample = self._sample(peers, self.PEERS_PER_ROUND)
        if self._service.node in tellers:
            members = (peers & loaded.head.entitled()) - tellers
            members.difference_update(self._service.peer_branches.list_refusing_peers(council))
            if members.isdisjoint(sample):
                sample += self._sample(members, 1)
        return sample

    def _sample(self, peers: set[bytes], count: int) -> list[bytes]:
        return self._chance.sample(sorted(peers), min(count, len(peers)))

    def _note_clock(self, council: bytes, peer: bytes, offset_ms: int) -> None:
        if not self._is_known(peer):
            return  # A public council can have any number of readers, whose clocks prove nothing.
        self._observer.handle_clock_offset(peer, offset_ms)
        if peer_state := self._peers.get(peer):
            peer_state.clock_differs = abs(offset_ms) > MAX_OFFSET_MS
            if peer_state.clock_differs and council in self._service.councils:
                self._compare_clocks(council)

    def _compare_clocks(self, council: bytes) -> None:
        """Sync with the tellers and several others from time to time, as long as some peer's clock differs.

        An idle member's node has only one or two recent contacts, which cannot show whose clock is wrong.
        """
        loaded = self._service.councils[council]
        now = trio.current_time()
        if now < self._clocks_compared_at.get(council, -inf) + _CLOCK_INTERVAL:
            return
        differing = {peer for peer, peer_state in self._peers.items() if peer_state.clock_differs}
        tellers = {teller.node for teller in loaded.head.tellers}
        if not differing or self._service.node in tellers:
            return
        peers = self._list_peers_of(loaded)
        if differing & peers:
            self._clocks_compared_at[council] = now
            for peer in (*sorted(peers & tellers), *self._sample(peers - tellers, _CLOCK_PEERS)):
                self.sync_soon(council, peer)

    async def _follow_connections(self) -> None:
        async for event in self._host.events():
            with self._nursery.isolate(f"news of {format_node_key(event.peer)}"):
                match event:
                    case Connected(peer, _):
                        self._add_peer(peer)
                    case Disconnected(peer):
                        self._remove_peer(peer)
                    case _:
                        pass

    def _remove_peer(self, peer: bytes) -> None:
        peer_state = self._peers.pop(peer, None)
        if peer_state is not None:
            peer_state.scope.cancel()
            self._service.discard_waiting_from(peer)
            if not self._host.is_known(peer):
                self._service.peer_branches.forget_peer(peer)

    def _add_peer(self, peer: bytes) -> None:
        if peer in self._peers:
            return
        peer_state = self._peers[peer] = _PeerState(trio.CancelScope())
        due_at = trio.current_time()
        if peer < self._service.node:
            due_at += self._intervals.courtesy * (0.5 + self._chance.random())
        for id, council in sorted(self._service.councils.items()):
            if peer in self._list_peers_of(council):
                peer_state.schedule(id, due_at)
        for id, followed in self._service.list_councils_to_fetch().items():
            if peer in {node for node, _ in followed.nodes}:
                peer_state.schedule(id, due_at)
        self._downloads.retry_now(peer=peer)
        self._nursery.keep_running(self._sync_with_peer, peer, peer_state, within=peer_state.scope)

    async def _run_rounds(self) -> None:
        while True:
            await trio.sleep(self._intervals.every * (0.5 + self._chance.random()))
            for council in sorted(self._service.councils):
                with self._nursery.isolate(f"the council {format_operation_id(council)}"):
                    for peer in self._choose_round(council):
                        self.sync_soon(council, peer)
                    self._compare_clocks(council)
                    if not self.is_syncing(council):  # What keeps an operation may be still to come.
                        self._service.trim_limbo(council)

    def _choose_round(self, council: bytes) -> list[bytes]:
        """Return the peers with which to sync a council in this round of periodic syncs.

        While there are no new operations, a sample of peers is only asked in rounds 1, 2, 4 ... and then in every 16th,
        because each sync costs a phone data. After the 16th, a member's node asks only one peer.
        """
        rounds = self._quiet_rounds[council] = self._quiet_rounds.get(council, 0) + 1
        loaded = self._service.councils[council]
        tellers = {teller.node for teller in loaded.head.tellers}
        is_teller = self._service.node in tellers
        is_early = rounds <= self.QUIET_ROUNDS
        peers: list[bytes] = []
        if is_early and not rounds & (rounds - 1):
            peers = self._sample_peers(council)
        elif not rounds % self.QUIET_ROUNDS:
            peers = self._sample_peers(council)[: None if is_teller else 1]
        if is_teller:
            is_busy = is_early or _is_deciding(loaded, self._service.clock())
            others = sorted((tellers & self._list_peers_of(loaded)).difference(peers))
            peers += [peer for peer in others if is_busy or self._is_contact_due(council, self._peers[peer])]
        return peers

    def _is_contact_due(self, council: bytes, teller: _PeerState) -> bool:
        """Return whether to sync with another teller although the council is idle. Tellers rely on recent contact."""
        seconds = (self._service.clock() - teller.synced_at.get(council, -inf)) / 1000
        return teller.clock_differs or not 0 <= seconds < self.TELLER_ROUNDS * self._intervals.every

    async def _follow_rolls(self) -> None:
        """Sync with each peer that a council adds to its list of members' nodes (roll), even if already connected."""
        with self._service.subscribe(subjects={EpochEntered}) as feed:
            self._update_rolls(self._service.councils)
            async for first in feed:
                events = [first, *feed.drain()]
                changed = {item.council for item in events if not isinstance(item, MissedEvents)}
                self._update_rolls(
                    self._service.councils if any(isinstance(item, MissedEvents) for item in events) else changed
                )

    def _update_rolls(self, changed_councils: Iterable[bytes]) -> None:
        for id in sorted(changed_councils):
            with self._nursery.isolate(f"the council {format_operation_id(id)}"):
                peers = self._list_peers_of(self._service.councils[id])
                for peer in sorted(peers - self._listed_peers.get(id, set())):
                    self.sync_soon(id, peer)
                self._listed_peers[id] = peers
                self._downloads.retry_now(council=id)

    # Sync sessions

    async def _sync_with_peer(self, peer: bytes, peer_state: _PeerState) -> None:
        """Sync councils with one connected peer, one at a time, each at its time in `peer_state.due_times`."""
        while not peer_state.unsupported:
            peer_state.changed = trio.Event()
            due = sorted((at, council) for council, at in peer_state.due_times.items())
            now = trio.current_time()
            if not due or due[0][0] > now:
                with trio.move_on_at(due[0][0] if due else now + 3600):
                    await peer_state.changed.wait()
                continue
            council = due[0][1]
            del peer_state.due_times[council]
            if council in peer_state.incoming_syncs:
                peer_state.schedule(council, now + self._intervals.again)
            elif self._is_worth_asking(peer, council):
                # If this fails, a later round tries again. The peer's other councils continue.
                with self._nursery.isolate(f"a sync with {format_node_key(peer)}"):
                    await self.sync_now(peer, council)

    def _is_worth_asking(self, peer: bytes, council: bytes) -> bool:
        """Return whether a scheduled sync of a council with a peer is still needed.

        It is if the peer is still one of the council's sync partners or, for a council that is not on this node, if the
        council is still to be fetched.
        """
        loaded = self._service.councils.get(council)
        if loaded is None:
            return council in self._service.list_councils_to_fetch()
        return peer in self._list_peers_of(loaded)

    async def sync_now(self, peer: bytes, council: bytes) -> SyncReport | None:
        """Exchange a council's missing operations with a peer now, and return a report of what was sent and received.

        Return None if that is not possible, for example because the peer is not connected.
        """
        if peer in self._host.list_connected_peers():
            self._add_peer(peer)  # The `Connected` event may not have arrived yet.
        peer_state = self._peers.get(peer)
        if peer_state is None or peer_state.unsupported:
            return None
        async with self._limiter if self._host.is_known(peer) else self._strangers_limiter:
            report = await self._ask(peer, peer_state, council)
            if council in peer_state.searched_councils or not _is_turned_away(report):
                return report
            return await self._greet_with_earlier_epochs(peer, peer_state, council, report)

    async def _greet_with_earlier_epochs(
        self, peer: bytes, peer_state: _PeerState, council: bytes, report: SyncReport | None
    ) -> SyncReport | None:
        """Try again after the refusal in `report`, and return the last report.

        A listed peer that does not know this node yet only listens if the greeting names its own latest epoch.
        """
        loaded = self._service.councils.get(council)
        if loaded is None or not {peer, self._service.node} <= self._service.list_readers(loaded):
            return report
        step = MAX_EPOCHS - 1
        for until in range(loaded.head.number - step, 0, -step):
            report = await self._ask(peer, peer_state, council, until)
            if not _is_turned_away(report):
                break
            if until <= step:
                peer_state.searched_councils.add(council)
        return report

    async def _ask(
        self, peer: bytes, peer_state: _PeerState, council: bytes, until: int | None = None
    ) -> SyncReport | None:
        count_before = len(self._service.councils.get(council, ()))
        peer_state.progress.cursors.setdefault(council, AttachmentCursor(self._chance.random()))
        peer_state.outgoing_syncs.add(council)
        try:
            async with await self._host.open(peer, SYNC_PROTOCOL) as stream:
                session = SyncInitiator(
                    self._service, stream, self._first_downloads, self._partial_attachments, peer_state.progress
                )
                report = await session.run(council, peer_state.shared_epochs.get(council, 0), until)
                await stream.finish()
        except ProtocolUnsupported:
            peer_state.unsupported = True
            self._observer.handle_version_mismatch(peer, describe_missing_protocol(peer, SYNC_PROTOCOL))
            return None
        except Malformed as error:
            self._observer.handle_violation(peer, error)
            return None
        except HostError as error:
            log.info("A sync with %s was cut off: %s", format_node_key(peer), error)
            if peer not in self._host.list_connected_peers():
                self._remove_peer(peer)
            peer_state.schedule(council, trio.current_time() + self._intervals.again)
            return None
        finally:
            peer_state.outgoing_syncs.discard(council)
            was_incomplete = council in peer_state.incomplete
            peer_state.incomplete.discard(council)
        if was_incomplete and council not in peer_state.fruitless_councils:
            peer_state.schedule(council, trio.current_time())  # The peer may have received the dependency since.
        if was_incomplete and len(self._service.councils.get(council, ())) == count_before:
            peer_state.fruitless_councils.add(council)  # Ask once more, and then leave it to a later round.
        self._note_equality(peer, council, count_before, report)
        self._handle_report(peer, peer_state, council, report)
        if report.refused is not None and report.refused.rule == "closed":
            self._service.peer_branches.note_refusal(council, peer)
            await self._offer_founding(peer, peer_state, council)
        return report

    def _note_equality(self, peer: bytes, council: bytes, count_before: int, report: SyncReport) -> None:
        """Notify the observer that a peer has the same operations of a council as this node, if a sync has shown that.

        The sync must be complete, and no operations may have arrived here during it.

        count_before: how many operations of the council this node had when the sync began.
        """
        if not self._is_known(peer):
            return  # The observer saves this for good, and a public council can have any number of readers.
        if report.complete and not report.received and len(self._service.councils.get(council, ())) == count_before > 0:
            self._observer.handle_equal(council, peer)

    async def _offer_founding(self, peer: bytes, peer_state: _PeerState, council: bytes) -> None:
        """Send a council's founding operation to a peer that is one of its first tellers, and may not have it yet."""
        loaded = self._service.councils.get(council)
        if (
            loaded is None
            or council in peer_state.offered_councils
            or peer not in {t.node for t in loaded.founded.tellers}
        ):
            return
        peer_state.offered_councils.add(council)
        (founding,) = self._service.load_envelopes(council, [council])
        refusal = await self._downloads.send_operation(peer, founding)
        if refusal is None:
            peer_state.schedule(council, trio.current_time())
        elif refusal.rule == "later":
            peer_state.offered_councils.discard(council)
            peer_state.schedule(council, trio.current_time() + self._intervals.every)

    def _handle_report(self, peer: bytes, peer_state: _PeerState, council: bytes, report: SyncReport) -> None:
        if report.clock_offset is not None:
            self._note_clock(council, peer, report.clock_offset)
        if report.known_rules is not None:
            self._observer.handle_known_rules(peer, report.known_rules)
        peer_state.shared_epochs[council] = report.shared_epoch
        if report.complete:
            peer_state.synced_at[council] = self._service.clock()
            self._observer.handle_synced(council, peer)
            loaded = self._service.councils.get(council)
            is_readable = loaded is not None and self._service.may_read(loaded, self._service.node)
            for pending in self._service.list_open_joins():
                # A peer that is also waiting has provided nothing, and one that no one named may have held some back.
                is_source = not report.is_peer_empty and (not pending.nodes or peer in dict(pending.nodes))
                if pending.council == council and not pending.raw and is_source and is_readable:
                    self._service.settle_join(pending.request, "admitted")
        elif report.refused is not None and report.refused.rule == "later":
            peer_state.schedule(council, trio.current_time() + self._intervals.again * (0.5 + self._chance.random()))
        elif report.refused is not None and report.refused.rule == "version":
            peer_state.unsupported = True
            self._observer.handle_version_mismatch(peer, report.refused.message)
        if report.received or report.sent or report.contents:
            log.info(
                "Sync with %s: received %d operations and %d attachments, sent %d.",
                format_node_key(peer),
                report.received,
                report.contents,
                report.sent,
            )

    def _is_known(self, peer: bytes) -> bool:
        return self._host.is_known(peer)  # The node sets this later.

    async def _serve(self, stream: Stream) -> None:
        if (slot := self._slots.take(stream.peer)) is None:
            await stream.send(encode_frame(BUSY))
            return
        try:
            with slot.scope:
                await self._respond_to_sync(stream)
        finally:
            self._slots.release(slot)
        if slot.scope.cancelled_caught:
            await stream.reset()  # The peer would take an orderly end in the middle for a violation.

    async def _respond_to_sync(self, stream: Stream) -> None:
        peer_state = self._peers.get(stream.peer)
        answering = set[bytes]() if peer_state is None else peer_state.incoming_syncs
        count_before = 0

        def on_start(council: bytes) -> None:
            nonlocal count_before
            answering.add(council)
            count_before = len(self._service.councils.get(council, ()))

        progress = None if peer_state is None else peer_state.progress
        session = SyncResponder(self._service, stream, self._first_downloads, on_start, progress)
        try:
            report = await session.run()
        except Malformed as error:
            self._observer.handle_violation(stream.peer, error)
            return
        finally:
            answering.discard(session.council)
        if report.clock_offset is not None:
            self._note_clock(session.council, stream.peer, report.clock_offset)
        if report.known_rules is not None:
            self._observer.handle_known_rules(stream.peer, report.known_rules)
        self._note_equality(stream.peer, session.council, count_before, report)
        if report.complete:
            self._observer.handle_answered(session.council, stream.peer)
        has_council = session.council in self._service.councils  # If not, both sides are waiting for the council.
        if report.is_peer_empty or not has_council:
            self._downloads.resend_requests(stream.peer, session.council)
        if peer_state is not None and report.complete and has_council:
            peer_state.synced_at[session.council] = self._service.clock()
        now = trio.current_time()
        if (
            peer_state is not None
            and report.complete
            and has_council
            and peer_state.due_times.get(session.council, 0) > now
        ):
            # The peer's sync made ours unnecessary, except for attachments, which only the initiator receives.
            del peer_state.due_times[session.council]
            if self._service.list_missing_attachments(session.council, 1):
                peer_state.schedule(session.council, now)

    async def _receive(self, stream: Stream) -> None:
        if (
            len(self._joining_peers) >= _MAX_JOIN_REQUESTS
            or self._joining_peers.count(stream.peer) >= _MAX_JOINS_PER_PEER
        ):
            await stream.send(encode_frame(CROWDED))
            return
        self._joining_peers.append(stream.peer)
        try:
            await answer_join_request(self._service, stream, self._deferred_requests.add)
        except Malformed as error:
            self._observer.handle_violation(stream.peer, error)
        finally:
            self._joining_peers.remove(stream.peer)
