"""Tell a council's keepers at which names they can answer, and collect the names that peers offer."""

import logging
import re
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

import trio

from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.public_dial import is_allowed_port
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.peer_addresses import is_public_address
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log: Final = logging.getLogger("folkmoot.gate")

MEET_PROTOCOL: Final = "/folkmoot/meet/1"
MAX_OFFERS: Final = 32
_MAX_FRAME_BYTES: Final = 20_000
_RETRY_SECONDS: Final = (0, 1, 2, 4, 8, 30, 120, 600)
_NAME: Final = re.compile(r"[a-z0-9.-]{1,253}(:[0-9]{1,5})?")
_DOMAIN: Final = re.compile(r"[a-z0-9.-]{0,248}")


class Offer(NamedTuple):
    """A name at which a circle is open. The lease has only the gateway's key, port and domain, and the name."""

    circle: bytes
    lease: NameLease


def encode_offers(offers: Sequence[Offer]) -> bytes:
    """Return the frame with the first 32 of these offers."""
    rows = [[circle, lease.peer, lease.port, lease.name, lease.domain] for circle, lease in offers[:MAX_OFFERS]]
    return encode(["meet", rows])


def parse_offers(data: bytes) -> list[Offer]:
    """Return the offers in a frame, without those that may not be dialled. Raise `Malformed`."""
    match decode(data, _MAX_FRAME_BYTES):
        case ["meet", [*rows]] if len(rows) <= MAX_OFFERS:
            return [offer for offer in map(_parse_offer, rows) if may_dial(offer.lease)]
    raise Malformed("meet-frame", "a frame about shared names has the wrong form.")


def _parse_offer(row: object) -> Offer:
    match row:
        case [bytes(circle), bytes(peer), int(port), str(name), str(domain)] if len(circle) == len(peer) == 32:
            return Offer(circle, NameLease(peer, port, name, domain=domain, is_meeting=True))
    raise Malformed("meet-frame", "a shared name has the wrong form.")


def may_dial(lease: NameLease) -> bool:
    """Return whether a name and its gateway are well formed, look public, and have ports that may be dialled."""
    return bool(_NAME.fullmatch(lease.name) and _DOMAIN.fullmatch(lease.domain)) and all(
        is_allowed_port(port) and is_public_address(f"/dns/{host}/tcp/{port}")
        for host, port in ((lease.host, lease.phone_port), (lease.gateway_address.host, lease.port))
    )


class OfferExchange:
    """Sends and receives offers.

    on_change: called when offers arrive, and when a connection opens or closes.
    """

    def __init__(self, host: Host, tasks: IsolatedNursery, on_change: Callable[[], None]) -> None:
        self.received: Final[dict[bytes, list[Offer]]] = {}
        """Each peer's latest offers. Those of connected strangers are included, since a roll may list them soon."""
        self._host = host
        self._tasks = tasks
        self._on_change = on_change
        self._sent: dict[bytes, list[Offer]] = {}
        host.handle(MEET_PROTOCOL, self._receive, timeout=60)
        host.watch_connections(self._handle_connection)

    def tell(self, peer: bytes, offers: list[Offer]) -> None:
        """Send offers to a connected peer in the background, unless it has them."""
        if offers != self._sent.get(peer, []):
            self._sent[peer] = offers
            self._tasks.start_isolated(self._send, peer, offers)

    def _handle_connection(self, peer: bytes, _: str) -> None:
        self._sent.pop(peer, None)  # The peer may have restarted.
        if peer in self.received and peer not in self._host.list_connected_peers() and not self._host.is_known(peer):
            del self.received[peer]
        self._on_change()

    async def _send(self, peer: bytes, offers: list[Offer]) -> None:
        for pause in _RETRY_SECONDS:
            await trio.sleep(pause)
            if self._sent.get(peer) is not offers:
                return
            try:
                async with await self._host.open(peer, MEET_PROTOCOL) as stream:
                    await stream.send(encode_offers(offers))
                    await stream.finish()
                    await stream.receive(0)
                return
            except HostError as error:  # The peer may be starting, or run an earlier release.
                log.debug("%s was not told of shared names: %s", format_node_key(peer), error)

    async def _receive(self, stream: Stream) -> None:
        try:
            self.received[stream.peer] = parse_offers(await stream.receive(_MAX_FRAME_BYTES) or b"")
        except Malformed as error:
            log.debug("%s: %s", format_node_key(stream.peer), error)
            await stream.reset()
        else:
            self._on_change()
