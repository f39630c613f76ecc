"""Sync a hosted council's log with its peers before the council's process exits.

A council has peers if it sends a delegate to a parent council, is itself the parent of other councils, or if members
keep its log on computers of their own.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from folkmoot.engine.p2p import group_move
from folkmoot.engine.p2p.resting_peers import REST_PROTOCOL
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL, SyncReport
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.events import Connected
from folkmoot.runtime.run import Node
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.membership.roll import Teller
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

_SETTLE_SECONDS: Final = 3.0
"""The process keeps running for this many seconds after it has stored something new.

It may then write more, such as a decision for another council.
"""
_CONTACT_SECONDS: Final = 20.0
"""The time, in seconds, in which other computers have to answer. After that, the process ends and tries again later."""
_MAX_SYNC_SECONDS: Final = 300.0
"""The time, in seconds, for which the process keeps running during a data transfer that brings nothing new."""
_SYNC_INTERVAL_SECONDS: Final = 6 * 3600.0
"""The time, in seconds, after which the process connects to other computers even if there is nothing new.

A computer with an older version of the program cannot connect to a hosted council by itself.
"""


class PeerExchange:
    """Exchanges a hosted council's operations with other computers, and decides when its process may end."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._connections = node.peer_connections

    async def run(self) -> None:
        """Tell each peer that connects that this hosted council's process exits whenever it is idle.

        Since a connection restarts the process, the peer then only connects if there may be operations to exchange. Run
        until cancelled.
        """
        for council in self._connections.resting.list_equal():
            self._node.carrier.handle_synced(council)  # This process already has the latest operations.
        async for event in self._node.host.events():
            if isinstance(event, Connected):
                try:
                    async with await self._node.host.open(event.peer, REST_PROTOCOL) as stream:
                        await stream.finish()
                except HostError:
                    continue  # The peer is gone, or runs an older version that cannot connect to this node anyway.

    async def hand_over(self, council: Council, teller: Teller) -> bool:
        """Sync a council with the teller that has replaced this server.

        Return whether that teller has stored the decision to replace this server. From then on it refuses to sync,
        since this server is no longer one of the council's nodes.
        """
        had_copy = self._connections.resting.had_copy(council.id, teller.node)
        report = await self._sync(council, teller)
        return report is not None and (report.complete or (had_copy and report.refused == CLOSED_REFUSAL))

    async def hand_over_group(self, group: Council, teller: Teller) -> bool:
        """Sync a subgroup of the hosted council with the computer to which the council has moved.

        Return whether the move can be completed: the sync succeeded, or that computer does not want the subgroup. If it
        is off or the sync is cut off, the move waits, since this server may have the only copy.

        group: the subgroup, which is a council of its own.
        teller: that computer.
        """
        had_copy = self._connections.resting.had_copy(group.id, teller.node)
        report = await self._sync(group, teller)
        if report is None or report.refused is None:
            return report is not None and report.complete
        return report.refused == CLOSED_REFUSAL or (not had_copy and report.refused.rule != "later")

    async def _sync(self, council: Council, teller: Teller) -> SyncReport | None:
        """Connect to a teller and sync a council with it. Return None if it cannot be reached, or disconnects."""
        if not await self._connect(teller.node, teller.addresses):
            return None
        report = await self._node.syncer.sync_now(teller.node, council.id)
        return report if teller.node in self._node.host.list_connected_peers() else None

    async def ask_to_follow(self, node: bytes, group: bytes, membership: bytes) -> group_move.ListingProof | None:
        """Ask the computer to which the hosted council is moving to fetch the log of one of its subgroups too.

        Return the proof with which a member can add that computer to the subgroup as their node, or None if the
        computer is off or refuses.

        node: the key of that computer's node.
        group: the id of the subgroup, which is a council of its own.
        membership: the id of that member's membership.
        """
        if not await self._connect(node, ()):
            return None
        try:
            return await group_move.ask_to_follow(self._node.host, node, group, membership)
        except HostError:
            return None

    async def _connect(self, node: bytes, addresses: Sequence[str]) -> bool:
        """Connect to a computer that takes over the hosted council from this server. Return whether that worked.

        The connection is tried through this server's gateway first, and then directly.

        node: the key of that computer's node.
        addresses: its direct addresses, as multiaddrs without PeerId.
        """
        host = self._node.host
        for address in (*self._connections.list_own_addresses(), *addresses):
            if node in host.list_connected_peers():
                return True
            with suppress(HostError, Malformed):
                await host.dial(f"{address}/p2p/{format_node_key(node)}")
        return node in host.list_connected_peers()

    def is_busy(self, idle_seconds: float) -> bool:
        """Return whether this hosted council's process has to keep running in order to sync with other computers.

        As a side effect, this contacts the computers that may be out of sync.

        idle_seconds: the seconds since a new operation was last stored here.
        """
        if idle_seconds < _SETTLE_SECONDS:
            return True
        if self._node.syncer.is_active:
            return idle_seconds < _MAX_SYNC_SECONDS
        return idle_seconds < _CONTACT_SECONDS and self._contact_all()

    def _contact_all(self) -> bool:
        """Start a sync with, or connect to, each computer whose operations may differ from this hosted council's.

        Return whether any of them is connected or may still answer.
        """
        connected = self._node.host.list_connected_peers()
        waiting = False
        for peer in self._connections.list_unequal_peers():
            if peer in connected:
                waiting = True
                for council in self._connections.resting.list_unequal(peer):
                    self._node.syncer.sync_soon(council, peer)
            else:
                waiting |= self._connections.contact(peer)
        return waiting

    def plan(self, now: int) -> int | None:
        """Return when this hosted council next has to sync with its peers (ms since 1970), or None if it has no peers.

        That is in six hours, or sooner if a peer may be out of sync. This also saves which operations the peers have,
        for the next start of the council's process.
        """
        resting = self._connections.resting
        resting.save()
        intervals = [resting.compute_interval(peer) for peer in self._connections.list_unequal_peers()]
        if not (intervals or self._connections.has_wanted_peers()):
            return None
        return now + round(1000 * min([_SYNC_INTERVAL_SECONDS, *(max(interval, 60.0) for interval in intervals)]))
