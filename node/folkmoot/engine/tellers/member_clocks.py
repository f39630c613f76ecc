"""Compare a teller's clock with those of the members' phones and nodes.

Each member has one voice in each of her councils, whatever the number of her devices: her latest report. Councils are
judged apart, since one person can found a council and invent its members.
"""

from bisect import bisect_left, bisect_right
from typing import Final, NamedTuple

import msgspec

from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.clock import Clock
from folkmoot.support.clock_limits import MAX_MEMBER_OFFSET_MS, MAX_OFFSET_MS, MEMBER_CLOCK_LIFETIME_MS
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import HOUR_MS

_FACT_PREFIX: Final = "member-clocks:"
_MIN_MEMBERS: Final = 2
_MAX_TIME_MS: Final = 1 << 50  # Later times could overflow when they are stored.
_SAVE_INTERVAL_MS: Final = 60_000  # One member must not wear out the disk.


class _Report(NamedTuple):
    """What a member's clock showed when the uptime was 0, and the uptime at which she was heard, in ms."""

    origin: int
    heard: int


class _Evidence(msgspec.Struct):
    """What the members of one council have reported. It is stored, since a hosted council's process often rests.

    origin: what this computer's clock showed when the uptime was 0, as of the last saving.
    disputed_since: the uptime since which most members have said that this clock is ahead.
    """

    origin: int
    reports: dict[Membership, _Report] = {}
    disputed_since: int | None = None


class MemberClocks:
    """The members' clocks. They are kept relative to the uptime, so correcting this computer's clock ends a dispute."""

    def __init__(self, clock: Clock, store: Store) -> None:
        self._clock = clock
        self._store = store
        self._evidence: dict[bytes, _Evidence] = {}
        self._sorted: dict[bytes, tuple[tuple[bytes, int], list[int]]] = {}  # A cache: pages ask very often.
        self._confirmed_at: int | None = None

    def note_time(self, council: bytes, member: Membership, time: int) -> None:
        """Record that a member's clock shows `time` now, in ms since 1970. Ignored while this clock is confirmed."""
        if not 0 <= time < _MAX_TIME_MS or self._is_confirmed():
            return
        uptime = self._clock.read_uptime()
        reports = self._get_evidence(council).reports
        report = _Report(time - uptime, uptime)
        last = reports.get(member)
        if last is None or abs(report.origin - last.origin) > MAX_OFFSET_MS or uptime - last.heard > HOUR_MS:
            reports[member] = report
            self._sorted.pop(council, None)
            if last is None or uptime - last.heard >= _SAVE_INTERVAL_MS:
                self._save(council, wait_for_disk=False)

    def find_offset(self, council: Council) -> int | None:
        """Return how far the clocks of most members who were heard, and of at least two, are ahead of ours, in ms.

        Negative if they are behind. None if there is no such majority, or if this clock is confirmed.
        """
        origins = self._list_origins(council)
        needed = max(_MIN_MEMBERS, len(origins) // 2 + 1)
        if len(origins) < needed:
            return None
        own = self._read_origin()
        offset = min(0, origins[needed - 1] - own) or max(0, origins[-needed] - own)
        return offset if abs(offset) > MAX_MEMBER_OFFSET_MS and not self._is_confirmed() else None

    def has_agreed(self, council: Council) -> bool:
        """Return whether the clocks of most members who were heard agree with ours."""
        origins = self._list_origins(council)
        own = self._read_origin()
        agreeing = bisect_right(origins, own + MAX_MEMBER_OFFSET_MS) - bisect_left(origins, own - MAX_MEMBER_OFFSET_MS)
        return 2 * agreeing > len(origins)

    def review_dispute(self, council: Council) -> None:
        """Record since when most members have said that this clock is ahead.

        Only call this when the teller looks for work, or they could reset that time without letting a vote end.
        """
        evidence = self._get_evidence(council.id)
        uptime = self._clock.read_uptime()
        is_disputed = (self.find_offset(council) or 0) < 0
        if is_disputed != (evidence.disputed_since is not None):
            evidence.disputed_since = uptime if is_disputed else None
            self._save(council.id)

    def find_time_ahead(self, council: Council) -> int | None:
        """Return how far most members say that this clock is ahead, in ms.

        None if they do not say so, or have done so for too long.
        """
        offset = self.find_offset(council) or 0
        if offset >= 0:
            return None
        since = self._get_evidence(council.id).disputed_since
        return -offset if since is None or self._clock.read_uptime() - since < MEMBER_CLOCK_LIFETIME_MS else None

    def confirm(self, councils: list[bytes]) -> None:
        """Forget the reports, and ignore new ones for a while, because a person has confirmed this clock."""
        self._confirmed_at = self._clock.read_uptime()
        self._evidence.clear()
        self._sorted.clear()
        for fact in (_FACT_PREFIX + council.hex() for council in councils):
            if self._store.load_fact(fact) is not None:
                self._store.save_fact(fact, None)

    def _is_confirmed(self) -> bool:
        at = self._confirmed_at
        is_recent = at is not None and self._clock.read_uptime() - at < MEMBER_CLOCK_LIFETIME_MS
        return is_recent or self._clock.is_simulated or self._clock.is_synchronised()

    def _read_origin(self) -> int:
        return self._clock() - self._clock.read_uptime()

    def _list_origins(self, council: Council) -> list[int]:
        """Return the origins of the clocks of the current members who were heard recently, sorted."""
        uptime = self._clock.read_uptime()
        key = (council.head.digest, uptime // HOUR_MS)
        cached = self._sorted.get(council.id)
        if cached is None or cached[0] != key:
            evidence = self._get_evidence(council.id)
            evidence.reports = {
                member: report
                for member, report in evidence.reports.items()
                if member in council.head.members and uptime - report.heard < MEMBER_CLOCK_LIFETIME_MS
            }
            cached = (key, sorted(report.origin for report in evidence.reports.values()))
            self._sorted[council.id] = cached
        return cached[1]

    def _get_evidence(self, council: bytes) -> _Evidence:
        if council not in self._evidence:
            self._evidence[council] = self._load(council)
        return self._evidence[council]

    def _load(self, council: bytes) -> _Evidence:
        """Return the stored evidence, as far as it still applies.

        If the computer has restarted or its clock was set, earlier agreement says nothing. A contradiction stands,
        unless the clock has gone back since, or now agrees.
        """
        origin = self._read_origin()
        stored = self._store.load_fact(_FACT_PREFIX + council.hex())
        evidence = _Evidence(origin) if stored is None else msgspec.msgpack.decode(stored, type=_Evidence)
        shift = origin - evidence.origin
        if abs(shift) <= MAX_OFFSET_MS:
            return evidence
        uptime = self._clock.read_uptime()
        reports = {
            member: _Report(report.origin + shift, report.heard - shift)
            for member, report in evidence.reports.items()
            if min(abs(report.origin - evidence.origin), abs(report.origin - origin)) > MAX_MEMBER_OFFSET_MS
            and report.heard - shift <= uptime
        }
        since = evidence.disputed_since
        return _Evidence(origin, reports, None if since is None else since - shift)

    def _save(self, council: bytes, *, wait_for_disk: bool = True) -> None:
        evidence = self._evidence[council]
        evidence.origin = self._read_origin()
        fact = msgspec.msgpack.encode(evidence)
        self._store.save_facts({_FACT_PREFIX + council.hex(): fact}, wait_for_disk=wait_for_disk)
