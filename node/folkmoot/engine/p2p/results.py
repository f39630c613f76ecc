"""Fetch from tellers what the councils above have decided, so that no page has to wait for it."""

import logging
from collections.abc import Callable, Iterable
from typing import Final, Protocol

import trio

from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.transport import Host, HostError, Stream
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest, format_node_key

log = logging.getLogger("folkmoot.above")

RESULTS_PROTOCOL: Final = "/folkmoot/results/1"
MAX_REPORT: Final = 2 * 1024 * 1024
_MAX_REQUEST: Final = 128
_TIMEOUT_SECONDS: Final = 20.0


class Reports(Protocol):
    """The contents of reports, which are JSON. below: whether one is for the members of a council's member councils."""

    def list_wanted(self) -> Iterable[tuple[Council, bool]]:
        """List `(council, below)` for the reports that this node needs."""

    def load(self, council: Council, teller: bytes, *, below: bool) -> bytes | None:
        """Return a teller's stored report, or None if it has to be fetched again."""

    def save(self, council: Council, teller: bytes, data: bytes, *, below: bool) -> None:
        """Store a report, or raise `Malformed`."""

    def write(self, id: bytes, peer: bytes, *, below: bool) -> bytes | None:
        """Return the report for a peer, or None if it may not have it."""


def encode_request(council: bytes, below: bool, known_digest: bytes | None) -> bytes:
    """Return the frame that asks for the results above `council`.

    known_digest: the digest of the report that is here.
    """
    return encode(["results", council, below, known_digest])


def decode_request(data: bytes) -> tuple[bytes, bool, bytes | None]:
    """Return the arguments of `encode_request`. Raise `Malformed` for any other frame."""
    match decode(data, _MAX_REQUEST):
        case ["results", bytes() as council, bool() as below, bytes() | None as known] if len(council) == 32 and (
            known is None or len(known) == 32
        ):
            return council, below, known
    raise Malformed("results-frame", "the peer sent something other than a request for results.")


class ResultExchange:
    """Both sides of `/folkmoot/results/1`. contact: starts connecting to a peer."""

    def __init__(
        self,
        host: Host,
        reports: Reports,
        intervals: RetryIntervals,
        contact: Callable[[bytes], object],
        on_violation: Callable[[bytes, Malformed], None],
    ) -> None:
        self._host = host
        self._reports = reports
        self._intervals = intervals
        self._contact = contact
        self._on_violation = on_violation
        self._contact_times = dict[bytes, float]()
        """A council's id -> when one of its tellers was last connected or dialled."""
        host.handle(RESULTS_PROTOCOL, self._serve, timeout=3 * _TIMEOUT_SECONDS)

    async def run(self) -> None:
        """Ask the tellers at intervals, and whenever a peer connects, until cancelled."""
        while True:
            changed = self._host.peers_changed
            await self.fetch()
            with trio.move_on_after(self._intervals.every):
                await changed.wait()
                await trio.sleep(self._intervals.again)  # The logs come first, and peers often connect together.

    async def fetch(self) -> None:
        """Ask the connected tellers for the reports that this node needs. If there are none, dial them now and then."""
        for council, below in list(self._reports.list_wanted()):
            tellers = {one.node for one in council.head.tellers} - {self._host.peer}
            connected = tellers & self._host.list_connected_peers()
            now = trio.current_time()
            if connected or now >= self._contact_times.setdefault(council.id, now) + self._intervals.visit:
                self._contact_times[council.id] = now
                for peer in () if connected else tellers:
                    self._contact(peer)
            for peer in sorted(connected):
                await self._ask(peer, council, below=below)

    async def _ask(self, peer: bytes, council: Council, *, below: bool) -> None:
        held = self._reports.load(council, peer, below=below)
        try:
            with trio.fail_after(_TIMEOUT_SECONDS):
                async with await self._host.open(peer, RESULTS_PROTOCOL) as stream:
                    await stream.send(encode_request(council.id, below, None if held is None else digest(held)))
                    data = await stream.receive(MAX_REPORT)
            if data is not None:
                self._reports.save(council, peer, data, below=below)
        except (HostError, Malformed, trio.TooSlowError) as error:
            log.debug("%s did not report the results above: %r", format_node_key(peer), error)

    async def _serve(self, stream: Stream) -> None:
        if (data := await stream.receive(_MAX_REQUEST, timeout=_TIMEOUT_SECONDS)) is None:
            return
        try:
            council, below, known = decode_request(data)
        except Malformed as error:
            self._on_violation(stream.peer, error)
            return
        report = self._reports.write(council, stream.peer, below=below)
        if report is not None and digest(report) != known:
            await stream.send(report)
