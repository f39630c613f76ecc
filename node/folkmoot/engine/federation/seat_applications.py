"""Send a council's application to become a member of a parent council, and receive such applications.

A council applies once it has decided to join and has chosen a delegate. The parent's nodes keep the application until
one of its members enters it in the log, which only members can do. It is resent from time to time, in case these nodes
have lost it. A rescued council reports its new teller in the same way.
"""

import logging
import re
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from typing import Final, Literal

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import EventSubject
from folkmoot.engine.councils.seat_applications import ReceivedApplication, has_left, was_rescued
from folkmoot.engine.federation.parent_councils import list_parent_nodes
from folkmoot.engine.federation.teller_offers import TellerOfferExchange
from folkmoot.engine.federation.unreported_replacements import read_rescue
from folkmoot.engine.serialization.seat_application import (
    is_offer_alone,
    pack_application,
    pack_offer,
    read_application,
    read_offer,
)
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool, ShownRoll, unpack_epochs
from folkmoot_protocol.council.federation.epochs_to_carry import ApplicationParts, build_seat_application
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import format_node_key, format_operation_id
from folkmoot_protocol.light_client.epoch_link import EpochLink, follow_epoch
from folkmoot_protocol.light_client.founding import read_founding_link
from folkmoot_protocol.log.operation import decode_envelope

log = logging.getLogger("folkmoot.applying")

MAX_BYTES: Final = 600 * 1024
"""The largest application that is sent automatically, in bytes. People have to bring larger ones as a file."""
_RETRY_INTERVAL: Final = 600.0
"""The time, in seconds, after which an application is sent again to the same node."""
_TRIGGERS: Final[frozenset[EventSubject]] = frozenset({EpochEntered, "comment.write", "trace.bring"})
"""Events after which a council may have to apply for a seat (a council's place in another council).

It may have decided to join a parent council, or have learned its address.
"""
_FACT_NAME: Final = "seat applications"
_MAX_SAVED_BYTES: Final = 4 << 20
"""The largest total size, in bytes, of the received applications that are saved for the next start.

Older ones are left out.
"""
_CLOSED_REFUSAL: Final = Refusal("closed", "This node does not exchange data about that council with you.")
_SPLIT_DIGEST: Final = re.compile("[0-9a-f]{64}$")

_Send = Callable[[bytes, bytes, bytes], Awaitable[bool | Refusal]]


def build_application(service: CouncilService, council: Council) -> ApplicationParts:
    """Build a council's application to become a member of a parent council.

    It consists of the parts of the council's log that prove its founding and its decisions.
    """
    founding = service.find_envelope(council.id, council.id)
    assert founding is not None  # Every council's log begins with its founding.
    return build_seat_application(council, founding, partial(service.get_epoch_parts, council.id))


def _list_nodes(link: EpochLink) -> set[bytes]:
    return {*link.nodes, *(node for _, node in link.tellers)}


def _require_link(step: EpochLink | Refusal) -> EpochLink:
    if isinstance(step, Refusal):
        raise Malformed(step.rule, step.message)
    return step


def verify_application(
    service: CouncilService, parent: Council, data: bytes, peer: bytes | None = None
) -> ReceivedApplication:
    """Verify another council's application to become a member of `parent`.

    Raises `Malformed` with the reason if it is invalid.

    data: the application, as a file.
    peer: the node that sent it, which has to belong to one of the two councils.
        None if a member of `parent` submits it.
    """
    application = read_application(data)
    founding = decode_envelope(application.founding)
    link = _require_link(read_founding_link(founding))
    links: dict[bytes, tuple[EpochLink, bytes]] = {link.digest: (link, b"")}
    shown_rolls: dict[bytes, ShownRoll] = {}
    for record, signatures, roll in (epoch for part in application.epochs for epoch in unpack_epochs(part)):
        link = _require_link(follow_epoch(link, record, signatures, roll))
        if roll is not None and roll.digest == link.roll:
            link = link.counting(roll)
            shown_rolls[link.digest] = ShownRoll(roll.people, roll.nodes)
        links[link.digest] = link, b""
    if parent.id not in link.parents:
        raise Malformed("seat-early", "That council has not decided to join this one yet, so it cannot get a seat.")
    is_own = peer in _list_nodes(link)
    if peer is not None and not is_own and peer not in parent.head.entitled():
        raise Malformed("seat-node", "Only a council's own nodes can submit its application.")
    offer = read_offer(data, parent.id)
    if offer is not None and is_own and peer != offer.node:
        raise Malformed("offer-node", "A node can offer only itself as a teller.")
    name = founding.operation.body["charter"].get("name")
    return ReceivedApplication(
        link, collapse_spaces(str(name or ""))[:80], data, service.clock(), CarriedEpochPool(links, shown_rolls), offer
    )


def keep_application(
    service: CouncilService, parent: Council, application: ReceivedApplication
) -> Literal["applicant", "seated", "rescued", "split"]:
    """Save a verified application and act on it, whether it came from a node, a page or a command.

    Return the state of its council, as `ApplicationReceipt` describes it.
    """
    child = application.link.council
    applications = service.seat_applications
    seat = next((seat for seat, link in parent.head.seats.items() if link.council == child), b"")
    rescue = read_rescue(parent, seat, application.file_data)
    if rescue is not None and rescue.goal is None:
        applications.note_split(parent.id, child, rescue.tip)
        return "split"
    applications.add(parent.id, application, is_rescue=rescue is not None)
    _save_applications(service)
    applications.carry_soon(parent.id)
    applications.send_soon()
    if rescue is not None:
        return "rescued"
    return "seated" if seat else "applicant"


def _save_applications(service: CouncilService) -> None:
    """Save the latest received applications, since the process of a hosted council ends several times a day."""
    rows = []
    size = 0
    for parent, application in service.seat_applications.list_all():
        size += len(application.file_data)
        if size <= _MAX_SAVED_BYTES:
            rows.append([parent, application.file_data, application.time])
    service.save_fact(_FACT_NAME, encode(rows))


class SeatApplicationExchange:
    """Sends the applications by which this node's councils ask to join parent councils, and receives those of others.

    send: (peer, parent council, application) -> whether the peer has received it, or its refusal.
    list_connected_peers: returns the connected peers.
    get_change_event: returns an event that is set when they change.
    every: seconds between checks.
    contact: connects to a peer that may have ended its process because it had nothing to do.
    on_application: called with a council that has received a valid application.
    sign_offer: returns this node's offer to count for a parent council. None if the node cannot offer itself.
    """

    def __init__(
        self,
        service: CouncilService,
        send: _Send,
        list_connected_peers: Callable[[], set[bytes]],
        get_change_event: Callable[[], trio.Event],
        every: float,
        faults: FaultCounter | None = None,
        contact: Callable[[bytes], object] = lambda _: None,
        on_application: Callable[[bytes], None] = lambda _: None,
        sign_offer: Callable[[bytes], TellerKeys] | None = None,
    ) -> None:
        self._offers = TellerOfferExchange(service, send, contact, sign_offer)
        service.seat_applications.carry_soon = on_application
        self._service = service
        self._send = send
        self._contact = contact
        self._list_connected_peers = list_connected_peers
        self._get_change_event = get_change_event
        self._woken = trio.Event()
        self._interval = every
        self._faults = faults or FaultCounter()
        self._last_deliveries: dict[tuple[bytes, bytes, bytes], tuple[bytes, float]] = {}
        """(peer, parent, child) -> the latest epoch and offer that were sent there, and when."""

    async def run(self) -> None:
        """Send the applications of this node's councils to the parent councils that they want to join, until cancelled.

        A council applies once it has decided to join and has chosen a delegate. Until it is admitted, the application
        is sent again with each new epoch of that council, or after ten minutes.
        """
        self._restore()
        self._offers.restore()
        self._service.seat_applications.send_soon = self._wake
        with self._service.subscribe(subjects=_TRIGGERS) as feed:
            async with trio.open_nursery() as nursery:
                tasks = IsolatedNursery(nursery, "carrying", self._faults)
                tasks.keep_running(self._watch_connections)
                tasks.keep_running(self._run_errands)
                async for _ in feed:
                    feed.drain()
                    self._woken.set()
                nursery.cancel_scope.cancel()

    def _wake(self) -> None:
        self._woken.set()

    def _restore(self) -> None:
        """Reload and verify the saved applications by which other councils asked to join this node's councils."""
        saved = self._service.load_fact(_FACT_NAME)
        for parent, data, time in [] if saved is None else decode(saved, 2 * _MAX_SAVED_BYTES):
            if (council := self._service.councils.get(parent)) is not None:
                with self._faults.isolate("carrying", f"a saved application to {format_operation_id(parent)}"):
                    application = verify_application(self._service, council, data)
                    self._service.seat_applications.add(parent, application._replace(time=time))
                    self._service.seat_applications.carry_soon(parent)

    async def _watch_connections(self) -> None:
        while True:
            await self._get_change_event().wait()
            self._woken.set()

    async def _run_errands(self) -> None:
        while True:
            self._woken = trio.Event()
            self._forget_dropped()
            for child, parent in self._list_due():
                with self._faults.isolate("carrying", f"an application to {format_operation_id(parent)}"):
                    await self._send_application(child, parent)
            for council in list(self._service.councils.values()):
                with self._faults.isolate("carrying", f"the applications to {format_operation_id(council.id)}"):
                    await self._pass_on(council)
                with self._faults.isolate("carrying", f"an offer to {format_operation_id(council.id)}"):
                    await self._offers.send_own(council, self._list_connected_peers())
            with trio.move_on_after(self._interval):
                await self._woken.wait()

    def _forget_dropped(self) -> None:
        """Forget where applications that are no longer kept were sent, since strangers can submit any number."""
        for peer, parent, child in list(self._last_deliveries):
            if child not in self._service.councils and self._service.seat_applications.find(parent, child) is None:
                del self._last_deliveries[peer, parent, child]

    def _list_due(self) -> Iterator[tuple[Council, bytes]]:
        """Yield `(council, parent id)` for each council that should now apply to become a member of a parent council.

        Such a council has this node as a teller, has decided to join the parent, and has a delegate for it or was
        rescued. It was never a member there, has left since, or this node lacks the parent's log, as after a rescue.
        """
        for child in list(self._service.councils.values()):
            is_teller = any(teller.node == self._service.node for teller in child.head.tellers)
            for parent in sorted(child.head.parents) if is_teller else ():
                parent_council = self._service.councils.get(parent)
                if parent not in child.head.mandates and not was_rescued(child, parent):
                    continue
                if (
                    parent_council is None
                    or not parent_council.branch.seats_of(child.id)
                    or has_left(parent_council, child.id)
                ):
                    yield child, parent

    async def _send_application(self, child: Council, parent: bytes) -> None:
        parent_council = self._service.councils.get(parent)
        nodes = list_parent_nodes(self._service, child, parent)
        connected = self._list_connected_peers()
        if parent_council is not None:
            nodes |= {teller.node for teller in parent_council.head.tellers}
        peers = nodes & connected
        offer = self._offers.build_own(parent)
        now = trio.current_time()
        digest = child.head.digest + pack_offer(parent, offer)
        for peer in nodes - connected - {self._service.node}:
            if (peer, parent, child.id) not in self._last_deliveries:
                self._contact(peer)
        own_node = {self._service.node} if parent_council is not None else set()
        due_peers = [peer for peer in sorted(peers | own_node) if self._is_due((peer, parent, child.id), digest, now)]
        if not due_peers:
            return
        data = pack_application(build_application(self._service, child), {parent: offer})
        for peer in due_peers if len(data) <= MAX_BYTES else []:
            self._last_deliveries[peer, parent, child.id] = digest, now
            if peer == self._service.node:
                self.receive_application(parent, data, peer)
            elif (answer := await self._send(peer, parent, data)) is True:
                self._service.seat_applications.note_delivery(parent, child.id)
                log.info("%s has asked %s for a seat.", child.charter.name, format_node_key(peer))
            else:
                del self._last_deliveries[peer, parent, child.id]
                if (
                    isinstance(answer, Refusal)
                    and answer.rule == "seat-split"
                    and (tip := _SPLIT_DIGEST.search(answer.message))
                ):
                    self._service.seat_applications.note_split(parent, child.id, bytes.fromhex(tip[0]))

    async def _pass_on(self, parent: Council) -> None:
        """Send the waiting applications to the parent's tellers, of which an old invitation may name only one."""
        for application in self._service.seat_applications.list_waiting(parent):
            link = application.link
            data = application.file_data
            now = trio.current_time()
            if link.council in self._service.councils and self._service.node in dict(link.tellers).values():
                continue  # This node sends it as its own.
            for peer in sorted({teller.node for teller in parent.head.tellers} & self._list_connected_peers()):
                key = peer, parent.id, link.council
                is_due = len(data) <= MAX_BYTES and self._is_due(key, link.digest, now)
                # A refusal is an answer too: sending it again at once would change nothing.
                if is_due and await self._send(peer, parent.id, data) is not False:
                    self._last_deliveries[key] = link.digest, now

    def _is_due(self, key: tuple[bytes, bytes, bytes], digest: bytes, now: float) -> bool:
        sent_digest, sent_at = self._last_deliveries.get(key, (b"", 0.0))
        return sent_digest != digest or now - sent_at > _RETRY_INTERVAL

    def receive_application(self, council: bytes, data: bytes, peer: bytes) -> Refusal | None:
        """Verify and save another council's application to become a member of `council`.

        Returns None, or why it is refused.

        data: the application, as a file.
        peer: the node that sent it.
        """
        parent = self._service.councils.get(council)
        if parent is None or not parent.entitled(self._service.node):
            return _CLOSED_REFUSAL
        try:
            if is_offer_alone(data):
                return self._offers.receive(parent, data, peer)
            application = verify_application(self._service, parent, data, peer)
        except Malformed as error:
            return Refusal(error.rule, error.message)
        link = application.link
        applications = self._service.seat_applications
        is_own = peer in _list_nodes(link)
        known = applications.find(council, link.council)
        if not is_own and known is not None and known.link.number >= link.number:
            return None  # A copy that was passed on must not replace what the applicant has sent since.
        if keep_application(self._service, parent, application) == "split":
            tip = applications.find_split(council, link.council) or b""
            return Refusal("seat-split", f"The seat follows an epoch that this history lacks: {tip.hex()}")
        if is_own:
            self._offers.receive(parent, data, peer)
        return None
