"""Decide which connections are accepted: limits in total and for each address, open handshakes, and blocked peers."""

from collections import Counter, OrderedDict
from collections.abc import Callable

from folkmoot.support.peer_addresses import PeerKey

_MAX_BLOCKED = 10_000


class ConnectionAdmission:
    """Counts the connections of a node, and decides whether it accepts another one.

    It has no access to the sockets: the caller passes a function that closes a connection. A connection begins with its
    handshake, in which the peer proves its key, and is then admitted. If there are too many handshakes, the oldest one
    is closed, from the address with the most of them. So hundreds of silent connections do not keep out an honest peer.
    """

    def __init__(
        self, *, most: int, most_strangers: int, most_per_address: int, most_at_door: int, clock: Callable[[], float]
    ) -> None:
        self.max_connections = most
        self._max_strangers = most_strangers
        self._max_per_address = most_per_address
        self._max_handshakes = most_at_door
        self._clock = clock
        self._handshakes: OrderedDict[object, tuple[str, Callable[[], None]]] = OrderedDict()
        self._strangers: Counter[str] = Counter()
        self._favoured = 0
        self._blocked_peers: dict[PeerKey, float] = {}

    def add_handshake(self, connection: object, address: str, close: Callable[[], None]) -> None:
        """Count a new connection from `address`, whose peer has not proved its key yet.

        connection: identifies the connection.
        close: a function that closes it, and is called if there are too many handshakes.
        """
        self._handshakes[connection] = (address, close)
        if len(self._handshakes) > self._max_handshakes:
            counts = Counter(origin for origin, _ in self._handshakes.values())
            max_count = max(counts.values())
            oldest = next(key for key, (origin, _) in self._handshakes.items() if counts[origin] == max_count)
            self._handshakes.pop(oldest)[1]()

    def remove_handshake(self, connection: object) -> None:
        """Stop counting a handshake that has finished or failed.

        connection: identifies the connection.
        """
        self._handshakes.pop(connection, None)

    def admit(self, address: str, *, favoured: bool = False, reserve: int = 0) -> bool:
        """Count a connection whose peer has proved its key. Return False if there are too many already.

        favoured: whether the peer is known, and not a stranger. Strangers have lower limits, in total and for each
            address, so that some connections are left for known peers.
        reserve: by how many connections this one may exceed the total limit.
        """
        strangers = self._strangers.total()
        if strangers + self._favoured >= self.max_connections + reserve:
            return False
        if favoured:
            self._favoured += 1
            return True
        if strangers >= self._max_strangers or self._strangers[address] >= self._max_per_address:
            return False
        self._strangers[address] += 1
        return True

    def release(self, address: str, *, favoured: bool = False) -> None:
        """Stop counting a connection that has ended.

        address, favoured: the arguments with which `admit` was called for it.
        """
        if favoured:
            self._favoured -= 1
            return
        self._strangers[address] -= 1
        if self._strangers[address] <= 0:
            del self._strangers[address]

    def block(self, peer: PeerKey, seconds: float) -> None:
        """Block `peer` for this number of seconds from now. A later block replaces an earlier one."""
        self._blocked_peers.pop(peer, None)
        if len(self._blocked_peers) >= _MAX_BLOCKED:
            # Automatic blocks are short, so they do not displace an administrator's.
            del self._blocked_peers[min(self._blocked_peers, key=self._blocked_peers.__getitem__)]
        self._blocked_peers[peer] = self._clock() + seconds

    def is_blocked(self, peer: PeerKey) -> bool:
        """Return whether `peer` is blocked now."""
        until = self._blocked_peers.get(peer)
        if until is not None and until <= self._clock():
            del self._blocked_peers[peer]
            return False
        return until is not None
