"""Track peers that exit when idle, which are the councils that servers host.

A connection restarts such a peer's process, so a node only connects if one side may have operations that the other
lacks. To detect that, it remembers how many operations each log had when the two were last in sync.
"""

import math
from collections.abc import Iterator
from typing import Final

import msgspec
import trio

from folkmoot.engine.councils.council_service import CouncilService

REST_PROTOCOL: Final = "/folkmoot/rest/1"
"""The protocol of the stream with which a peer says that it ends its process while it has nothing to do."""
_FACT_NAME: Final = "resting peers"
_HOSTS_FACT_NAME: Final = "hosts of resting peers"
_MAX_HOSTS: Final = 512
_FIRST_PAUSE: Final = 120.0
"""The time, in seconds, to wait after a connection to a resting peer before connecting again.

New operations are collected meanwhile. The time grows with each failure.
"""
_FIRST_TELLER_PAUSE: Final = 5.0
"""The base of the time, in seconds, to wait after failures before connecting to a resting peer that counts votes.

The time doubles with each failure. It is short because decisions wait for that peer.
"""
_MAX_PAUSE: Final = 6 * 3600.0


class _PeerRecord(msgspec.Struct):
    """Facts about one peer, which are saved across restarts.

    rests: whether it ends its process while it has nothing to do.
    equal: council -> the number of its operations when both nodes had the same ones.
    failures: how many connections in a row ended, or failed, before both nodes had the same operations again.
    unanswered: whether the last attempt to connect failed.
    """

    rests: bool = False
    equal: dict[str, int] = {}
    failures: int = 0
    unanswered: bool = False


_EMPTY_RECORD: Final = _PeerRecord()


class RestingPeers:
    """Tracks which peers exit when idle, as hosted councils do, and which peers are in sync with this node.

    A peer that exits when idle is said to *rest*. It is only woken if it or this node may lack operations.
    """

    def __init__(self, service: CouncilService) -> None:
        self._service = service
        saved = service.load_fact(_FACT_NAME)
        self._records = {} if saved is None else msgspec.json.decode(saved, type=dict[str, _PeerRecord])
        self._ended_at: dict[bytes, float] = {}
        """When the last connection to each peer ended, by trio's clock."""
        self._saved_hosts = service.load_fact(_HOSTS_FACT_NAME) or b"{}"
        self._hosts = msgspec.json.decode(self._saved_hosts, type=dict[str, str])
        """The server of each peer that has said that it rests. Applicants for a seat are strangers, so these count."""

    def save(self) -> None:
        """Save which peers end their process when idle, and which operations they have, for this node's next start.

        Otherwise this node would then have to wake all of them to compare logs.
        """
        for peer, record in self._records.items():
            record.failures += not record.rests and self.has_news(bytes.fromhex(peer))
        self._write()
        if (hosts := msgspec.json.encode(self._hosts)) != self._saved_hosts:
            self._service.save_fact(_HOSTS_FACT_NAME, hosts)
            self._saved_hosts = hosts

    def _write(self) -> None:
        self._service.save_fact(_FACT_NAME, msgspec.json.encode(self._records))

    def note_resting(self, peer: bytes) -> None:
        """Note that a peer ends its process while it has nothing to do."""
        if not self.is_resting(peer):
            self._records.setdefault(peer.hex(), _PeerRecord()).rests = True
            self._write()

    def note_host(self, peer: bytes, host: str) -> None:
        """Note the name of the server on which a peer says that it rests."""
        self._hosts[peer.hex()] = host
        if len(self._hosts) > _MAX_HOSTS:
            del self._hosts[next(iter(self._hosts))]

    def find_host(self, peer: bytes) -> str | None:
        """Return the name that `note_host` got for a peer, or None."""
        return self._hosts.get(peer.hex())

    def note_answer(self, peer: bytes, *, has_answered: bool) -> None:
        """Save whether the latest attempt to connect to a peer has succeeded."""
        if self.is_unanswered(peer) == has_answered:
            self._records.setdefault(peer.hex(), _PeerRecord()).unanswered = not has_answered
            self._write()

    def is_unanswered(self, peer: bytes) -> bool:
        """Return whether the latest attempt that `note_answer` got has failed, even before a restart."""
        return self._get_record(peer).unanswered

    def is_resting(self, peer: bytes) -> bool:
        """Return whether a peer ends its process while it has nothing to do."""
        return self._get_record(peer).rests

    def note_equal(self, council: bytes, peer: bytes) -> None:
        """Note that a peer has the same operations of a council as this node."""
        record = self._records.setdefault(peer.hex(), _PeerRecord())
        is_first = council.hex() not in record.equal
        record.equal[council.hex()] = len(self._service.councils[council])
        if is_first:  # Moving a council relies on this record, so it has to survive a crash.
            self._write()
        if not self.has_news(peer):
            record.failures = 0

    def note_end(self, peer: bytes) -> None:
        """Record that a connection to a peer has ended, or could not be made.

        If the peer exits when idle and is still out of sync, this counts as a failure, which delays the next attempt.
        """
        record = self._get_record(peer)
        if record.rests:
            self._ended_at[peer] = trio.current_time()
            record.failures += self.has_news(peer)

    def has_copy(self, council: bytes, peer: bytes) -> bool:
        """Return whether a peer has all operations of a council that this node has."""
        return self._get_record(peer).equal.get(council.hex()) == len(self._service.councils[council])

    def had_copy(self, council: bytes, peer: bytes) -> bool:
        """Return whether a peer and this node have ever had the same operations of a council."""
        return council.hex() in self._get_record(peer).equal

    def list_equal(self) -> Iterator[bytes]:
        """Yield the ids of the councils for which at least one peer has all operations that this node has."""
        for id, council in self._service.councils.items():
            if any(record.equal.get(id.hex()) == len(council) for record in self._records.values()):
                yield id

    def list_unequal(self, peer: bytes) -> Iterator[bytes]:
        """Yield the councils of which this node or the peer may have operations that the other one lacks."""
        equal = self._get_record(peer).equal
        for id, council in self._service.councils.items():
            if {peer, self._service.node} <= self._service.list_readers(council) and equal.get(id.hex()) != len(
                council
            ):
                yield id

    def has_news(self, peer: bytes) -> bool:
        """Return whether a connection to a peer may bring new operations to this node or to the peer."""
        is_awaited = any(peer == node for pending in self._service.list_open_joins() for node, _ in pending.nodes)
        return is_awaited or any(True for _ in self.list_unequal(peer))

    def compute_pause(self, peer: bytes) -> float:
        """Return how many seconds to wait before connecting to a peer. 0 or less means now.

        The result is infinite if the peer exits when idle, is in sync with this node, and answered last time.
        """
        record = self._get_record(peer)
        if not record.rests:
            return 0.0
        if not (record.unanswered or self.has_news(peer)):
            return math.inf
        return self._ended_at.get(peer, -math.inf) + self.compute_interval(peer) - trio.current_time()

    def compute_interval(self, peer: bytes) -> float:
        """Return the shortest time, in seconds, between two attempts to sync with a peer that exits when idle.

        This applies while either node lacks operations. It doubles with each failed attempt, up to a limit.
        """
        failures = self._get_record(peer).failures
        heads = [self._service.councils[id].head for id in self.list_unequal(peer)]
        # Former tellers finish the votes that began before they were replaced.
        if any(peer == teller.node for head in heads for teller in (*head.tellers, *head.former)):
            return min(_FIRST_TELLER_PAUSE * 2.0**failures, _MAX_PAUSE) if failures else 0.0
        return min(_FIRST_PAUSE * 2.0**failures, _MAX_PAUSE)

    def _get_record(self, peer: bytes) -> _PeerRecord:
        return self._records.get(peer.hex(), _EMPTY_RECORD)
