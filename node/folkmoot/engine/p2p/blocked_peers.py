"""Peers that this node blocks: for a while if they broke the protocol, or until a person unblocks them."""

import logging
import math
from collections import OrderedDict
from dataclasses import dataclass
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import Host
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.peers")

# A peer that violates the protocol is blocked for this long. The time doubles with each violation, up to the maximum.
_BLOCK_SECONDS: Final = 120.0
_MAX_BLOCK_SECONDS: Final = 3600.0
# Programs on this computer get shorter blocks, because they may be under development.
_LOCAL_BLOCK_SECONDS: Final = 10.0
_MAX_LOCAL_BLOCK_SECONDS: Final = 60.0
_MOST: Final = 1024


@dataclass(frozen=True, slots=True)
class BlockedPeer:
    """A peer that this node blocks.

    until: the end of the block, in ms since 1970, or None if it lasts until a person unblocks the peer.
    """

    peer: bytes
    until: int | None
    reason: str


class BlockedPeers:
    """The peers that this node blocks.

    Blocks by a person are stored on disk, those of peers that broke the protocol only in memory.
    """

    def __init__(self, host: Host, service: CouncilService, store: Store) -> None:
        self._host = host
        self._service = service
        self._store = store
        self._violations: OrderedDict[bytes, tuple[int, BlockedPeer]] = OrderedDict()
        """Peer -> how often it broke the protocol since this node started, and the block for it."""

    def restore(self) -> None:
        """Apply the stored blocks when the node starts, and delete those that have ended."""
        now = self._service.clock()
        for peer, (until, _) in self._store.load_blocked_peers().items():
            if until is None or until > now:
                self._host.block(peer, math.inf if until is None else (until - now) / 1000)
            else:
                self._store.unblock_peer(peer)

    def list_blocked(self) -> list[BlockedPeer]:
        """Return all peers that are blocked now, sorted by key."""
        now = self._service.clock()
        blocks = {peer: block for peer, (_, block) in self._violations.items() if self._host.is_blocked(peer)}
        blocks |= {
            peer: BlockedPeer(peer, until, reason)
            for peer, (until, reason) in self._store.load_blocked_peers().items()
            if until is None or until > now
        }
        return [blocks[peer] for peer in sorted(blocks)]

    def block(self, peer: bytes, seconds: float | None, reason: str) -> None:
        """Disconnect a peer, and neither dial nor answer it for `seconds`, or until `unblock` if that is None.

        reason: a sentence for the user.
        """
        until = None if seconds is None else self._service.clock() + round(seconds * 1000)
        self._store.block_peer(peer, until, reason)
        self._host.block(peer, math.inf if seconds is None else seconds)

    def unblock(self, peer: bytes) -> None:
        """Allow connections to a peer again."""
        self._store.unblock_peer(peer)
        self._violations.pop(peer, None)
        self._host.block(peer, 0)

    def handle_violation(self, peer: bytes, error: Malformed) -> None:
        """Disconnect a peer that broke the protocol, and block it for a while. The peer already knows the reason."""
        log.warning(
            "%s broke the rule %r and is blocked for a while: %s", format_node_key(peer), error.rule, error.message
        )
        if self._host.is_blocked(peer):
            return  # The data was sent before the block. Keep its end time, which a person may have set.
        count, _ = self._violations.pop(peer, (0, None))
        base, maximum = (
            (_LOCAL_BLOCK_SECONDS, _MAX_LOCAL_BLOCK_SECONDS)
            if self._host.is_local(peer)
            else (_BLOCK_SECONDS, _MAX_BLOCK_SECONDS)
        )
        seconds = min(maximum, base * 2**count)
        until = self._service.clock() + round(seconds * 1000)
        self._violations[peer] = (
            count + 1,
            BlockedPeer(peer, until, f"it broke the rule {error.rule}: {error.message}"),
        )
        while len(self._violations) > _MOST:
            self._violations.popitem(last=False)
        self._host.block(peer, seconds)
