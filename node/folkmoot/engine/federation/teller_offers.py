"""Exchange the offers of computers to count votes: a commune's for its parent, and a member's for their council.

A computer offers itself only after its owner has confirmed that it stays on, because two sleeping tellers of four stop
a federation. The offer travels in the commune's application, and alone once the commune has a seat. It changes nothing
by itself: tellers are chosen by a decision.
"""

from collections.abc import Awaitable, Callable, Container, Iterator
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.lost_epochs import find_followed_epoch
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.inner_seats import list_inner_seats
from folkmoot.engine.serialization.seat_application import pack_offer, read_offer
from folkmoot.support.peer_addresses import name_hosts
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import TellerKeys, teller_message
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import TELLER_DOMAIN, derive_public_key, sign
from folkmoot_protocol.light_client.epoch_link import EpochLink

_FACT_NAME: Final = "teller offers"
ENOUGH_SEATS: Final = 4
"""The number of seats from which each supplies at most one teller. Two from one seat exceed the one tolerated fault."""
_MAX_ADDRESSES: Final = 16
_REPEAT_SECONDS: Final = 600.0


class CommuneOffer(NamedTuple):
    """A verified offer by one of a commune's tellers to count the votes of a parent council too.

    seat: the commune's seat, or None while it only applies.
    shares_with: the id of another commune that already supplies a teller on the same host, or None.
    """

    council: bytes
    seat: bytes | None
    teller: TellerKeys
    shares_with: bytes | None


def get_stays_on(service: CouncilSource) -> bool | None:
    """Return whether this computer's owner says that it stays on, or None if they have not answered."""
    answer = service.load_fact(_name_answer(service))
    return None if answer is None else answer == b"yes"


def set_stays_on(service: CouncilService, stays_on: bool) -> None:
    """Save the owner's answer, which sends this computer's offers or takes them back."""
    service.save_fact(_name_answer(service), b"yes" if stays_on else b"no")
    service.seat_applications.send_soon()
    service.signal_change()


def _name_answer(service: CouncilSource) -> str:
    return f"stays on {service.node.hex()}"  # Another computer that inherits the database has to ask again.


def list_counted_communes(service: CouncilSource) -> list[Council]:
    """Return the councils that have joined a parent and have this node as a teller."""
    joined = (council for council in service.councils.values() if council.head.parents)
    return [council for council in joined if any(teller.node == service.node for teller in council.head.tellers)]


def sign_offer(teller_seed: bytes, node: bytes, addresses: list[str], parent: bytes) -> TellerKeys:
    """Return the keys with which a node can become a teller of `parent`."""
    key = derive_public_key(teller_seed)
    possession = sign(teller_seed, TELLER_DOMAIN, teller_message(parent, key, node))
    return TellerKeys(key, node, possession, addresses[:_MAX_ADDRESSES] or None)


def list_all_offers(
    service: CouncilSource, parent: Council, communes: Container[bytes] | None = None
) -> Iterator[CommuneOffer]:
    """Yield every valid offer of seated or applying councils, or of those whose ids are in `communes`."""
    for seat, link in _list_communes(service, parent):
        if communes is None or link.council in communes:
            for teller in _list_offered_tellers(service, parent.id, link):
                yield CommuneOffer(link.council, seat, teller, None)


def list_offers(
    service: CouncilSource,
    parent: Council,
    communes: Container[bytes] | None = None,
    usable_nodes: Container[bytes] = (),
) -> list[CommuneOffer]:
    """Return one offer for each seated or applying council, those of the present tellers first, and then second ones.

    Only a federation makes a second offer: from another of its seats, on another host, and below `ENOUGH_SEATS`.

    communes: the ids of the only councils to consider.
    usable_nodes: the nodes whose offers are preferred.
    """
    present = {one.key for one in parent.head.tellers}
    candidates = list(list_all_offers(service, parent, communes))
    offers: dict[bytes, CommuneOffer] = {}
    suppliers: dict[bytes | str, bytes] = {}
    doubtful = _find_doubtful_keys([offer.teller for offer in candidates])

    def rank(offer: CommuneOffer) -> tuple[bool, ...]:
        keys = offer.teller
        return keys.key in doubtful, keys.node not in usable_nodes, keys.key not in present, not offer.seat

    candidates.sort(key=rank)
    for offer in candidates:
        if offer.council in suppliers.values():
            continue
        names = _list_host_names(offer.teller)
        other = next((suppliers[name] for name in names if name in suppliers), None)
        offers[offer.council] = offer._replace(shares_with=other)
        if other is None:
            suppliers.update(dict.fromkeys(names, offer.council))
    links = [link for _, link in _list_communes(service, parent) if communes is None or link.council in communes]
    seconds: dict[bytes, CommuneOffer] = {}
    for offer in candidates if len(links) < ENOUGH_SEATS else ():
        names = _list_host_names(offer.teller)
        if offer.council in seconds or not suppliers.keys().isdisjoint(names):
            continue
        pair = {offers[offer.council].teller.node, offer.teller.node}
        inner = list_inner_seats(service, parent, next(link for link in links if link.council == offer.council))
        if pair <= set().union(*inner) and not any(pair <= nodes for nodes in inner):
            seconds[offer.council] = offer
            suppliers.update(dict.fromkeys(names, offer.council))
    return [*offers.values(), *seconds.values()]


def list_doubled_tellers(service: CouncilSource, parent: Council) -> Iterator[tuple[bytes, list[bytes]]]:
    """Yield each seat of a member federation that supplies several of a council's tellers, with their nodes."""
    counting = {teller.node for teller in parent.head.tellers}
    for seat, link in sorted(parent.head.seats.items()):
        nodes = counting & {*link.nodes, *(node for _, node in link.tellers)}
        if len(nodes) > 1 and list_inner_seats(service, parent, link):
            yield seat, sorted(nodes)


def list_member_offers(service: CouncilSource, council: Council) -> list[TellerKeys]:
    """Return the offers of the computers that a council's own members have listed."""
    offers = ((node, service.seat_applications.offers.get((council.id, node))) for node in list_member_nodes(council))
    return [offer for node, offer in offers if offer is not None and offer.node == node]


def list_member_nodes(council: Council) -> list[bytes]:
    """Return the nodes that voting members can offer. Groups and federations take their tellers from communes."""
    first = council.charters[0]
    if council.head.seats or first.chooses or first.template == "federation":
        return []
    return sorted({node for member in council.head.members.values() if member.has_vote for node in member.nodes})


def _list_communes(service: CouncilSource, parent: Council) -> list[tuple[bytes | None, EpochLink]]:
    """Return the seat and the latest trusted epoch of each commune. A rescue counts only once it is believed."""
    communes: dict[bytes, tuple[bytes | None, EpochLink]] = {
        application.link.council: (None, application.link)
        for id, application in service.seat_applications.list_all()
        if id == parent.id
    }
    communes |= {link.council: (seat, find_followed_epoch(parent, seat)) for seat, link in parent.head.seats.items()}
    return [(seat, link) for _, (seat, link) in sorted(communes.items()) if parent.id in link.parents]


def _list_offered_tellers(service: CouncilSource, parent: bytes, link: EpochLink) -> Iterator[TellerKeys]:
    application = service.seat_applications.find(parent, link.council)
    for key, node in link.tellers:
        # A file may be old, so what the node has said itself comes first.
        offer = service.seat_applications.offers.get((parent, node), None if application is None else application.offer)
        # Anyone can name the commune's node in an offer that is signed with a key of their own.
        if offer is not None and (offer.key, offer.node) == (key, node):
            yield offer


def _list_host_names(teller: TellerKeys) -> list[bytes | str]:
    """Return the keys and public hosts that identify a computer. Hosted councils make no offers."""
    return [teller.node, teller.key, *sorted(name_hosts(teller.addresses or ()))]


def _find_doubtful_keys(tellers: list[TellerKeys]) -> set[bytes]:
    """Return the keys of the tellers that claim to share a host with two others which share none with each other.

    Addresses are only claims. If such an offer came first, it would displace all the others.
    """
    names = {teller.key: set(_list_host_names(teller)) for teller in tellers}
    sharing = {key: {other for other in names if names[other] & own} for key, own in names.items()}
    return {key for key, others in sharing.items() if any(others - sharing[other] for other in others)}


class TellerOfferExchange:
    """Sends this node's offers to its councils and their parents, and keeps the offers of other nodes.

    send: (peer, parent council, data) -> whether the peer has received it, or its refusal.
    contact: starts connecting to a peer.
    sign: returns this node's offer to a parent council. None if the node cannot offer itself.
    """

    def __init__(
        self,
        service: CouncilService,
        send: Callable[[bytes, bytes, bytes], Awaitable[bool | Refusal]],
        contact: Callable[[bytes], object],
        sign: Callable[[bytes], TellerKeys] | None,
    ) -> None:
        self._service = service
        self._send = send
        self._contact = contact
        self._sign = sign
        self._last_deliveries: dict[tuple[bytes, bytes], tuple[bytes, float]] = {}
        """(peer, parent) -> what was last sent there, and when."""

    def build_own(self, parent: bytes) -> TellerKeys | None:
        """Return this node's offer to a parent council, or None without the owner's confirmation."""
        return self._sign(parent) if self._sign is not None and get_stays_on(self._service) else None

    async def send_own(self, parent: Council, connected_peers: set[bytes]) -> None:
        """Send the owner's answer to a council's nodes, if this node is a member's, or a seated commune's teller."""
        if get_stays_on(self._service) is None:
            return
        own = self._service.node
        nodes = {node for seat in parent.head.seats for _, node in find_followed_epoch(parent, seat).tellers}
        if own not in nodes and own not in list_member_nodes(parent):
            return
        data = pack_offer(parent.id, self.build_own(parent.id))
        now = trio.current_time()
        self.receive(parent, data, own)
        # Any delegate may propose new tellers, so her computer needs the offers too.
        nodes |= {teller.node for teller in parent.head.tellers} | set(filter(parent.entitled, connected_peers))
        for peer in sorted(nodes - {own}):
            sent, sent_at = self._last_deliveries.get((peer, parent.id), (b"", now))
            is_due = sent != data or now - sent_at > _REPEAT_SECONDS
            if peer not in connected_peers:
                if sent != data:
                    self._contact(peer)
            elif is_due and await self._send(peer, parent.id, data) is True:
                self._last_deliveries[peer, parent.id] = data, now

    def receive(self, parent: Council, data: bytes, peer: bytes) -> Refusal | None:
        """Save the offer in `data`, or that there is none. Refuse all but members' nodes and communes' tellers."""
        applications = self._service.seat_applications
        links = [link for _, link in _list_communes(self._service, parent)]
        links += [application.link for id, application in applications.list_all() if id == parent.id]
        nodes = {node for link in links for _, node in link.tellers}
        if self._sign is not None:  # A hosted council sleeps, so it must not be advised to become one of four.
            nodes.update(list_member_nodes(parent))
        if peer not in nodes:
            return Refusal("offer-node", "Only the computers of a council's members can offer to count for it.")
        if applications.note_offer(parent.id, peer, read_offer(data, parent.id)):
            for key in [(id, node) for id, node in applications.offers if id == parent.id and node not in nodes]:
                del applications.offers[key]
            rows = [[id, node, pack_offer(id, offer)] for (id, node), offer in applications.offers.items()]
            self._service.save_fact(_FACT_NAME, encode(rows))
        return None

    def restore(self) -> None:
        """Load the offers that were received before the node started."""
        saved = self._service.load_fact(_FACT_NAME)
        for parent, node, data in [] if saved is None else decode(saved, len(saved)):
            self._service.seat_applications.note_offer(parent, node, read_offer(data, parent))
