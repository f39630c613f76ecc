"""Tell peers that did not answer from those that were not tried.

A hosted council is not connected while it rests, and no peer is just after a start. Neither is an outage.
"""

import math
from collections.abc import Iterable
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.peer_routes import PeerRoutes
from folkmoot.engine.p2p.resting_peers import RestingPeers
from folkmoot.engine.transport import Host

CHECK_SECONDS: Final = 60.0
"""The shortest time between a contact with a resting peer and the next check, which starts its process."""


class PeerContacts:
    """Records how attempts to connect end, and decides which resting peers are due for a check."""

    def __init__(self, host: Host, service: CouncilService, routes: PeerRoutes, resting_peers: RestingPeers) -> None:
        self._host = host
        self._service = service
        self._routes = routes
        self._resting_peers = resting_peers
        self._peers_being_checked: set[bytes] = set()

    def list_untried(self) -> set[bytes]:
        """Return the unconnected peers that answered last time, and that rest or are being dialled
        for the first time.
        """
        untried: set[bytes] = set()
        for peer, route in self._routes.items():
            if route.seen is None:
                continue
            is_first_dial = route.dialling and route.tried_at == -math.inf
            if not (self._resting_peers.is_resting(peer) or is_first_dial):
                continue
            if self._resting_peers.is_unanswered(peer) or self._host.is_blocked(peer):
                continue
            untried.add(peer)
        return untried - self._host.list_connected_peers()

    def list_awaited(self) -> set[bytes]:
        """Return the untried peers that are being dialled."""
        return {
            peer
            for peer in self.list_untried()
            if peer in self._peers_being_checked or not self._resting_peers.is_resting(peer)
        }

    def begin_checks(self, peers: Iterable[bytes], seconds: float) -> set[bytes]:
        """Return the resting peers that have failed, or were not seen for `seconds`. Each needs a `note_outcome`."""
        due = {
            peer
            for peer in (self._routes.keys() & peers) - self._peers_being_checked - self._host.list_connected_peers()
            if self._resting_peers.is_resting(peer) and not self._host.is_blocked(peer) and self._is_due(peer, seconds)
        }
        self._peers_being_checked |= due
        return due

    def _is_due(self, peer: bytes, seconds: float) -> bool:
        route = self._routes[peer]
        if trio.current_time() < route.tried_at + CHECK_SECONDS:
            return False
        return (
            self._resting_peers.is_unanswered(peer) or abs(self._service.clock() - (route.seen or 0)) >= 1000 * seconds
        )

    def note_outcome(self, peer: bytes, *, has_answered: bool) -> None:
        """Record that a peer has connected, or that an attempt has failed. Open pages learn what is new."""
        route = self._routes.get_or_add(peer)
        was_awaited = route.tried_at == -math.inf or peer in self._peers_being_checked
        route.tried_at = trio.current_time()
        self._peers_being_checked.discard(peer)
        was_unanswered = self._resting_peers.is_unanswered(peer)
        # Members' laptops come and go all day, and no warning depends on one of them.
        if route.seen is None or not (was_unanswered or self._resting_peers.is_resting(peer) or self._is_teller(peer)):
            return
        if was_unanswered == has_answered or (was_awaited and has_answered):
            self._service.signal_change()
            self._resting_peers.note_answer(peer, has_answered=has_answered)

    def _is_teller(self, peer: bytes) -> bool:
        return any(peer == one.node for council in self._service.councils.values() for one in council.head.tellers)
