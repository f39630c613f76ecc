"""Make one attempt to connect to a peer directly, at all its known addresses."""

import logging
from collections.abc import Callable, Sequence
from dataclasses import replace

from folkmoot.engine.p2p.dial_schedule import PeerRoute
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import DialTarget, Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.public_dial import is_allowed_port
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.peer_addresses import is_public_address, parse_address
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.peers")


class PeerDialler:
    """Dials the addresses of peers. Its caller decides which peers are dialled, and when.

    clock: returns the time in ms since 1970.
    nursery: where faults are recorded.
    """

    def __init__(self, host: Host, store: Store, clock: Callable[[], int], nursery: IsolatedNursery) -> None:
        self._host = host
        self._store = store
        self._clock = clock
        self._nursery = nursery

    async def dial(self, peer: bytes, route: PeerRoute) -> bool:
        """Try to connect to a peer without a relay, and return whether that worked. A relayed connection is replaced.

        route: the peer's addresses. Its `last_error` gets the reason of a failure.
        """
        targets = list_dial_targets(peer, route, self._host.addresses)
        if not targets:
            return False
        with self._nursery.isolate(f"the addresses of {format_node_key(peer)}") as result:
            try:
                winner = await self._host.dial_any(peer, targets)
            except HostError as error:
                route.last_error = str(error)
                log.debug("%s", error)
            else:
                if winner is not None:
                    route.reached_at = str(replace(winner.address, peer=None))
                # A saved address may later lead to a private network, so one that the peer chose is not saved.
                address = None if winner is None or winner.must_be_public else route.reached_at
                self._store.save_peer_seen(peer, self._clock(), address)
                return True
        if result.fault is not None:
            route.last_error = (
                "It cannot be reached because of an error in this program. The node's log has the details."
            )
        return False


def list_dial_targets(peer: bytes, route: PeerRoute, own_addresses: Sequence[str]) -> list[DialTarget]:
    """Return the addresses at which to dial a peer: those in this computer's network, then public ones, then the rest.

    own_addresses: this node's multiaddrs.
    """
    addresses = route.list_addresses()
    if not addresses:
        return []
    own = [parse_address(text) for text in own_addresses]
    own_sockets = {(address.host, address.port) for address in own if address.kind.startswith("ip")}
    own_networks = {address.host.rpartition(".")[0] for address in own if address.kind == "ip4"}
    claimed = route.list_claimed_addresses()
    typed = {text for source in ("settings", "person", "roll", "ticket") for text in route.addresses.get(source, ())}
    ranked = []
    for text in addresses:
        try:
            address = replace(parse_address(text), peer=peer)
        except Malformed as error:  # Older versions saved invalid addresses.
            route.last_error = str(error)
            continue
        if (address.host, address.port) in own_sockets:
            continue  # This would dial ourselves: routers everywhere assign the same local addresses.
        if not is_allowed_port(address.port) and text not in typed:
            route.last_error = f"The port of {text} usually belongs to another service. To connect anyway, type: moot node peers add {address}"
            continue
        is_near = text in route.addresses.get("mdns", ()) or address.host.rpartition(".")[0] in own_networks
        if is_near:
            rank = 0
        elif is_public_address(text):
            rank = 1
        else:
            rank = 2
        ranked.append((rank, DialTarget(address, text in claimed)))
    return [target for _, target in sorted(ranked, key=lambda pair: pair[0])]
