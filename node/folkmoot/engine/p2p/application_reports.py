"""Ask a federation's nodes how a council's application for a seat stands (docs/protocol.md, 11.16).

An applicant cannot read the federation's log until it has its seat, so it would never learn of a refusal.
"""

import logging
from collections.abc import Callable
from typing import Final

import msgspec
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.seat_applications import ApplicationReport
from folkmoot.engine.transport import Host, HostError, Stream
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.applying")

APPLIED_PROTOCOL: Final = "/folkmoot/applied/1"
_MAX_FRAME: Final = 256
_TIMEOUT_SECONDS: Final = 8.0
_CONTACT_SECONDS: Final = 6 * 3600.0
"""How often a node that is not connected is called, since it may have ended its process for lack of work."""
_ADMITTED_SECONDS: Final = 3600.0
"""How often a node asks after its council was admitted. It may never get the parent's log."""
_FACT_NAME: Final = "application reports"

BuildReport = Callable[[Council, bytes, bytes], ApplicationReport | None]
"""(parent, id of the applicant, node that asks) -> the report, or None if there is none for that node."""


def encode_request(parent: bytes, child: bytes) -> bytes:
    """Return the frame that asks how the application of `child` to `parent` stands."""
    return encode(["applied", parent, child])


def decode_request(data: bytes) -> tuple[bytes, bytes]:
    """Return the arguments of `encode_request`. Raise `Malformed` for any other frame."""
    match decode(data, _MAX_FRAME):
        case ["applied", bytes() as parent, bytes() as child] if len(parent) == len(child) == 32:
            return parent, child
    raise Malformed("applied-frame", "the peer sent something other than a question about an application.")


def decode_report(data: bytes) -> ApplicationReport:
    """Parse the reply to a request. Raise `Malformed` if it is invalid."""
    try:
        return msgspec.convert(decode(data, _MAX_FRAME), ApplicationReport)
    except msgspec.ValidationError as error:
        raise Malformed("applied-frame", "the peer sent an invalid report on an application.") from error


class ApplicationReports:
    """Keeps `SeatApplications.reports` up to date for this node's councils, and answers other applicants.

    list_nodes: (council, id of its parent) -> the keys of the parent's nodes.
    every: seconds between checks.
    contact: connects to a peer.
    """

    def __init__(
        self,
        service: CouncilService,
        host: Host,
        build: BuildReport,
        list_nodes: Callable[[Council, bytes], set[bytes]],
        every: float,
        contact: Callable[[bytes], object],
    ) -> None:
        self._service = service
        self._host = host
        self._build = build
        self._list_nodes = list_nodes
        self._interval = every
        self._contact = contact
        self._contacted: dict[bytes, float] = {}
        self._quiet_until: dict[tuple[bytes, bytes], float] = {}

    async def answer(self, stream: Stream) -> None:
        """Reply to one request. A peer for which there is no report gets no frame."""
        if (data := await stream.receive(_MAX_FRAME, timeout=_TIMEOUT_SECONDS)) is None:
            return
        if (report := self._build_own(*decode_request(data), stream.peer)) is not None:
            await stream.send(encode(msgspec.to_builtins(report)))

    async def run(self) -> None:
        """Ask about each application until the parent's log shows the seat. Run until cancelled."""
        service = self._service
        saved = service.load_fact(_FACT_NAME)
        for parent, child, data, time in [] if saved is None else decode(saved, len(saved)):
            service.seat_applications.note_report(parent, child, decode_report(data), time)
        while True:
            changed = self._host.peers_changed
            for child in list(service.councils.values()):
                for parent in sorted(child.head.parents):
                    await self.update(parent, child)
            with trio.move_on_after(self._interval):
                await changed.wait()

    async def update(self, parent: bytes, child: Council) -> None:
        """Ask once about the application of `child`. The last report stays if no node has one."""
        service = self._service
        here = service.councils.get(parent)
        key = parent, child.id
        known = service.seat_applications.reports.get(key)
        time = service.clock()
        report: ApplicationReport | None
        if here is not None and any(link.council == child.id for link in here.head.seats.values()):
            report = None if known is None else ApplicationReport("admitted", here.head.number)
        elif here is not None and known and known.report.stage == "admitted" and here.branch.seats_of(child.id):
            report = None  # That seat has ended.
        elif (
            trio.current_time() < self._quiet_until.get(key, 0.0)
            or (report := await self._fetch(parent, child)) is None
        ):
            return
        elif report.stage == "admitted":
            self._quiet_until[key] = trio.current_time() + _ADMITTED_SECONDS
            if known is None:
                time = 0  # The seat may be years old, so this is no news.
        if service.seat_applications.note_report(parent, child.id, report, time):
            rows = [
                [*ids, encode(msgspec.to_builtins(one.report)), one.time]
                for ids, one in service.seat_applications.reports.items()
            ]
            service.save_fact(_FACT_NAME, encode(rows))

    async def _fetch(self, parent: bytes, child: Council) -> ApplicationReport | None:
        """Return the report from the latest epoch among the nodes that can be reached, including this one."""
        nodes = self._list_nodes(child, parent) - {self._service.node}
        connected = self._host.list_connected_peers()
        for node in nodes - connected:
            if trio.current_time() - self._contacted.setdefault(node, trio.current_time()) > _CONTACT_SECONDS:
                del self._contacted[node]
                self._contact(node)
        reports = [await self._ask(peer, parent, child.id) for peer in sorted(nodes & connected)]
        reports.append(self._build_own(parent, child.id, self._service.node))
        return max(filter(None, reports), key=lambda one: (one.epoch, one.until or 0), default=None)

    def _build_own(self, parent: bytes, child: bytes, peer: bytes) -> ApplicationReport | None:
        council = self._service.councils.get(parent)
        if council is None or not council.entitled(self._service.node):
            return None
        return self._build(council, child, peer)

    async def _ask(self, peer: bytes, parent: bytes, child: bytes) -> ApplicationReport | None:
        try:
            with trio.fail_after(_TIMEOUT_SECONDS):
                async with await self._host.open(peer, APPLIED_PROTOCOL) as stream:
                    await stream.send(encode_request(parent, child))
                    data = await stream.receive(_MAX_FRAME)
            return None if data is None else decode_report(data)
        except (HostError, Malformed, trio.TooSlowError) as error:
            log.debug("%s did not answer about an application: %r", format_node_key(peer), error)
            return None
