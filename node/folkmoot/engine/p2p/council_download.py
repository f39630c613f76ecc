"""Fetch councils that are not on this node yet.

Requests to join are sent to the nodes that the ticket names. These nodes are asked for the council until it arrives. A
parent council is also fetched from any other connected node that has it.
"""

import logging
import math
import random
from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL, process_join_request, send_join_request
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync_messages import RefusalFrame
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL, LATER_REFUSAL, SyncReport, describe_missing_protocol
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key, format_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.time_units import DAY_MS

log = logging.getLogger("folkmoot.sync")

_MAX_INTERVAL: Final = 600.0
"""The longest time, in seconds, between attempts to fetch a council for which there is no request to join."""
_RETRY_RULES: Final = ("closed", "later", "version", "ticket-crowded")
"""Rules whose refusals are temporary, so the request is sent again to the same node."""
_REPORTED_RULES: Final = ("version", "ticket-crowded")
"""The rules in `_RETRY_RULES` whose refusals are shown to the user."""
_UNCERTAIN_RULES: Final = ("ticket-used", "ticket-withdrawn", "member", "device-ended")
"""Rules whose refusals depend on how much of the council's log the answering node has.

A node that is behind, or on another branch, may answer differently later. All other refusals follow from the request
and the invitation alone, which no one changes.
"""
_MAX_RETRY_TIME: Final = 7 * DAY_MS
"""The time, in ms, for which a refused request is sent again, if it was refused under a rule in `_UNCERTAIN_RULES`."""
_UNLISTED_MESSAGE: Final = "one of its nodes was reached, but no member has added this node yet"
_UNKNOWN_TICKET_MESSAGE: Final = "one of its nodes was reached, but does not know the invitation yet: the person who made it has to connect once, or make a new one"


@dataclass(slots=True)
class _Download:
    """The state of the attempts to fetch one council. `woken` is set when there is a reason to ask again at once."""

    woken: trio.Event = field(default_factory=trio.Event)
    is_renewed: bool = False
    """Whether a local user has asked for the council again, and is waiting for an answer."""
    offers: dict[bytes, float] = field(default_factory=dict)
    """Peers that have tried to sync the council, and so may have it -> when they were last asked in return."""


def list_child_nodes(service: CouncilService, pending_join: PendingJoin) -> set[bytes]:
    """Return the nodes of the councils here that belong to the one which `pending_join` fetches;
    empty if it is no parent.
    """
    heads = [] if pending_join.raw else [council.head for council in service.councils.values()]
    return {node for head in heads if pending_join.council in head.parents for node in head.listed()}


class CouncilDownloads:
    """Fetches councils that are not on this node yet.

    nursery: the nursery that runs the tasks.
    rng: the random source that varies the delays.
    intervals: the delays between attempts.
    sync: syncs a council with a peer, and returns the report, or None if that was not possible.
    on_violation: called when a peer violates the protocol.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        nursery: IsolatedNursery,
        rng: random.Random,
        intervals: RetryIntervals,
        sync: Callable[[bytes, bytes], Awaitable[SyncReport | None]],
        on_violation: Callable[[bytes, Malformed], None],
    ) -> None:
        self._host = host
        self._service = service
        self._nursery = nursery
        self._chance = rng
        self._intervals = intervals
        self._sync = sync
        self._handle_violation = on_violation
        self._downloads: dict[bytes, _Download] = {}
        """`PendingJoin.request` -> the state of the attempt to fetch its council."""
        self._running_requests: set[tuple[bytes, bytes]] = set()
        """`(PendingJoin.request, peer)` for each peer that is being asked for a council now."""

    def start_download(self, pending_join: PendingJoin) -> None:
        """Ask the nodes that an invitation names repeatedly, until the council is on this node.

        If this has already started, ask them again at once.
        """
        download = self._downloads.get(pending_join.request)
        if download is not None:
            download.is_renewed = True
            download.woken.set()
        else:
            self._downloads[pending_join.request] = _Download()
            self._nursery.keep_running(self._download, pending_join.request)

    def retry_now(self, *, peer: bytes | None = None, council: bytes | None = None) -> None:
        """Send some of the open requests to join again at once.

        peer: send the requests that this peer may answer, because it has just connected.
        council: send the requests to this council, because it has a new epoch.
        """
        for pending in self._service.list_open_joins():
            is_affected = pending.council == council or any(node == peer for node, _ in pending.nodes)
            is_affected = (is_affected and bool(pending.raw)) or peer in list_child_nodes(self._service, pending)
            if is_affected and pending.request in self._downloads:
                self._downloads[pending.request].woken.set()

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Send requests to join again if the invitation that they name has just arrived at this node."""
        if self._downloads:
            new_ids = {bytes(arrival.id) for arrival in arrivals}
            for pending in self._service.list_open_joins():
                if pending.raw and not new_ids.isdisjoint(decode_envelope(pending.raw).operation.deps):
                    self._nursery.start_isolated(self._send_request, pending)

    def resend_requests(self, peer: bytes, council: bytes) -> None:
        """Resend this node's undelivered requests to join a council, after `peer` has tried to sync that council.

        The peer may have received the invitation by now. Only requests whose invitation names the peer are sent.

        Only a parent council is asked for in return, and not each time: two nodes that wait for the same council would
        ask each other forever.
        """
        for pending in self._service.list_open_joins():
            if pending.council == council and list_child_nodes(self._service, pending):
                self._accept_offer(pending, peer)
            is_undelivered = pending.council == council and pending.raw and pending.state != "delivered"
            if is_undelivered and any(node == peer for node, _ in pending.nodes):
                self._nursery.start_isolated(self._send_request, pending)

    def _accept_offer(self, pending_join: PendingJoin, peer: bytes) -> None:
        download = self._downloads.get(pending_join.request)
        now = trio.current_time()
        if download is not None and now >= download.offers.get(peer, -math.inf) + self._intervals.every:
            connected = self._host.list_connected_peers()
            download.offers = {other: at for other, at in download.offers.items() if other in connected} | {peer: now}
            self._start_asking(pending_join, peer)

    def _start_asking(self, pending_join: PendingJoin, peer: bytes) -> None:
        """Ask a peer for a council in the background, so that a slow peer does not delay the others."""
        if (pending_join.request, peer) not in self._running_requests:
            self._running_requests.add((pending_join.request, peer))
            self._nursery.start_isolated(self._ask_in_background, pending_join, peer)

    async def _send_request(self, pending_join: PendingJoin) -> None:
        """Send a request to join to all connected nodes that its ticket names.

        If the council is on this node, which happens when another local user has joined it, handle the request here
        too.
        """
        peers = self._list_reachable(pending_join)
        council = self._service.councils.get(pending_join.council)
        if council is not None and council.entitled(self._service.node):
            peers = [self._service.node, *peers]
        # Include nodes that already have it, so that they can say that the ticket is no longer valid.
        await self._send_to(peers, pending_join)

    def _list_reachable(self, pending_join: PendingJoin) -> list[bytes]:
        connected = self._host.list_connected_peers()
        return [peer for peer, _ in pending_join.nodes if peer in connected]

    async def _download(self, request_id: bytes) -> None:
        """Keep sending a request to join to the nodes that its invitation names, and ask them for the council.

        This ends when the council is here or the request has failed for good. A council that can be fetched without a
        request is only fetched.
        """
        delay = self._intervals.ask
        download = self._downloads[request_id]
        last_ok = 0  # When the request was last seen unrefused, in ms, or 0 if never since this start.
        while (pending := self._find_open(request_id)) is not None:
            if pending.state != "refused":
                last_ok = self._service.clock()
            elif self._service.clock() - (last_ok or _get_request_time(pending)) > _MAX_RETRY_TIME:
                self._service.settle_join(request_id, "refused", pending.message, for_good=True)
                break
            with self._nursery.isolate(f"a request to join {format_operation_id(pending.council)}"):
                if pending.raw:
                    await self._send_request(pending)
                    # The person who made the ticket may be about to connect, and older versions do not notify us.
                    if pending.message != _UNKNOWN_TICKET_MESSAGE and self._is_ticket_unknown(request_id):
                        delay = self._intervals.ask
            # Other peers are not asked, so that they do not learn which councils this node belongs to.
            others = (
                list_child_nodes(self._service, pending) | download.offers.keys()
            ) & self._host.list_connected_peers()
            for peer in [*self._list_reachable(pending), *sorted(others)]:
                self._start_asking(pending, peer)
            with trio.move_on_after(delay * (0.5 + self._chance.random())) as pause:
                await download.woken.wait()
            if pause.cancelled_caught:
                # If only a new epoch there can admit us, the connected peers tell us about it.
                delay = min(self._intervals.ask_most if pending.raw else _MAX_INTERVAL, delay * 1.5)
                continue
            # If a connection keeps breaking, each new one is a reason to ask, but not as often as at first.
            delay = self._intervals.ask if download.is_renewed else min(delay, self._intervals.every)
            download.woken = trio.Event()
            download.is_renewed = False
        del self._downloads[request_id]  # An error skips this, because the task is then restarted.

    async def _ask_in_background(self, pending_join: PendingJoin, peer: bytes) -> None:
        try:
            await self._ask_for(pending_join, peer)
        finally:
            self._running_requests.discard((pending_join.request, peer))

    async def _ask_for(self, pending_join: PendingJoin, peer: bytes) -> None:
        """Try to download the log of the council that `pending_join` wants to join from `peer`, by syncing with it.

        Do nothing if the request to join was granted or has failed for good.
        """
        if self._find_open(pending_join.request) is not None:
            report = await self._sync(peer, pending_join.council)
            is_closed = report is not None and report.refused == CLOSED_REFUSAL and peer in dict(pending_join.nodes)
            # Another node may have provided it in the meantime.
            if is_closed and not pending_join.raw and self._find_open(pending_join.request) is not None:
                self._service.settle_join(pending_join.request, pending_join.state, _UNLISTED_MESSAGE)

    def _is_ticket_unknown(self, request: bytes) -> bool:
        """Return whether a node answered that it does not know the invitation that this request to join uses."""
        pending = self._find_open(request)
        return pending is not None and pending.message == _UNKNOWN_TICKET_MESSAGE

    def _find_open(self, request: bytes) -> PendingJoin | None:
        """Return the open request to join with this id, or None if it was granted or has failed for good."""
        return next((pending for pending in self._service.list_open_joins() if pending.request == request), None)

    async def _send_to(self, peers: Iterable[bytes], pending_join: PendingJoin) -> None:
        """Send a request to join to these nodes, and save whether it is now delivered, refused or still waiting."""
        replies: list[RefusalFrame | None] = []
        for peer in peers:
            reply = await self.send_operation(peer, pending_join.raw)
            if (current := self._find_open(pending_join.request)) is None:
                return
            pending_join = current  # The request may have been resent and accepted in the meantime.
            if reply is None and None not in replies and pending_join.state != "delivered":
                log.info(
                    "The request to join %s was delivered to %s.",
                    format_operation_id(pending_join.council),
                    format_node_key(peer),
                )
            replies.append(reply)
        is_accepted = None in replies
        refusals = [refusal for refusal in replies if refusal is not None]
        lasting = [refusal for refusal in refusals if refusal.rule not in _RETRY_RULES]
        if lasting and not is_accepted:  # If any node accepted it, those that refused may just be behind.
            refusal = next((refusal for refusal in lasting if refusal.rule not in _UNCERTAIN_RULES), lasting[-1])
            self._service.settle_join(
                pending_join.request, "refused", refusal.message, for_good=refusal.rule not in _UNCERTAIN_RULES
            )
            return
        state = "delivered" if is_accepted else pending_join.state
        if state == "refused" or all(refusal is not None and refusal.rule == "later" for refusal in replies):
            return  # The previous answer still applies.
        message = next((refusal.message for refusal in reversed(refusals) if refusal.rule in _REPORTED_RULES), "")
        if CLOSED_REFUSAL in refusals and state == "waiting":
            message = message or _UNKNOWN_TICKET_MESSAGE
        self._service.settle_join(pending_join.request, state, message)

    async def send_operation(self, peer: bytes, envelope: bytes) -> RefusalFrame | None:
        """Send a request to join, or a founding operation, to a peer that may not have its council yet.

        Return the peer's refusal, or None if it has stored the operation.
        """
        try:
            if peer == self._service.node:
                answer = await process_join_request(self._service, envelope, peer)
                return answer if isinstance(answer, RefusalFrame) else None
            return await send_join_request(self._host, peer, envelope)
        except Malformed as error:
            self._handle_violation(peer, error)
            return CLOSED_REFUSAL
        except ProtocolUnsupported:
            return RefusalFrame("version", describe_missing_protocol(peer, JOIN_PROTOCOL))
        except HostError as error:
            log.info("%s could not be reached: %s", format_node_key(peer), error)
            return LATER_REFUSAL


def _get_request_time(pending_join: PendingJoin) -> int:
    """Return when a request to join was signed, in ms since 1970."""
    return decode_envelope(pending_join.raw).operation.time
