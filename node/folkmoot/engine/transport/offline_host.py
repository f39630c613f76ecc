"""A host for a node that connects to no one. It does not load libp2p."""

from collections.abc import Sequence

from folkmoot.support.peer_addresses import PeerKey

from .host import Host
from .listeners import list_advertised_addresses


class OfflineHost(Host):
    """Answers questions about this node's connections, of which there are none. It cannot dial or serve.

    peer: this node's own key.
    announce: the addresses in its settings at which others could reach it.
    """

    def __init__(self, peer: PeerKey, announce: Sequence[str]) -> None:
        self.peer = peer
        self._addresses = list_advertised_addresses((), announce)

    def list_connected_peers(self) -> set[PeerKey]:
        """Return no peers."""
        return set()

    def list_direct_peers(self) -> set[PeerKey]:
        """Return no peers."""
        return set()

    def find_relay(self, peer: PeerKey) -> PeerKey | None:
        """Return None, since no connection is relayed."""
        return None

    def is_blocked(self, peer: PeerKey) -> bool:
        """Return False, since stored blocks only apply once the node runs."""
        return False

    def block(self, peer: PeerKey, seconds: float) -> None:
        """Do nothing, since no peer can connect."""

    async def disconnect(self, peer: PeerKey) -> None:
        """Do nothing, since no peer is connected."""
