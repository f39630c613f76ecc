"""Tests of the syncs from which a teller concludes that it is not cut off."""

from contextlib import closing
from pathlib import Path

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.contacts import Contacts
from folkmoot.support.clock_limits import RECENT_MS
from folkmoot_protocol.council.teller_tasks.attendance import SYNC_CHECK_INTERVAL
from folkmoot_protocol.council.teller_tasks.proposed_closes import ATTENDANCE_PERIOD

COUNCIL = b"\1" * 32
HALL = b"\2" * 32
MILL = b"\3" * 32


def test_only_a_recent_fetch_counts_and_is_requested_at_intervals(tmp_path: Path) -> None:
    now = 1_790_000_000_000
    calls: list[str] = []
    with closing(Store(tmp_path / "hall.db")) as store:
        service = CouncilService(store, lambda: now, HALL)
        contacts = Contacts(service, lambda council, peer: calls.append("request"), lambda: calls.append("wake"))
        assert contacts.has_synced(COUNCIL, {HALL, MILL})
        assert not contacts.has_synced(COUNCIL, {MILL})
        contacts.handle_answered(COUNCIL, MILL)
        assert not contacts.has_synced(COUNCIL, {MILL})
        for _ in range(2):
            contacts.handle_synced(COUNCIL, MILL)
        assert calls == ["request", "wake"]
        now += SYNC_CHECK_INTERVAL
        assert contacts.has_synced(COUNCIL, {MILL})
        assert calls == ["request", "wake", "request"]
        now += ATTENDANCE_PERIOD - SYNC_CHECK_INTERVAL
        assert not contacts.has_synced(COUNCIL, {MILL})


def test_old_syncs_are_forgotten(tmp_path: Path) -> None:
    now = 1_790_000_000_000
    with closing(Store(tmp_path / "hall.db")) as store:
        contacts = Contacts(CouncilService(store, lambda: now, HALL), lambda council, peer: None, lambda: None)
        for reader in range(20):
            now += RECENT_MS
            contacts.handle_synced(COUNCIL, MILL)
            contacts.handle_synced(COUNCIL, reader.to_bytes(32))
        assert contacts.is_recent(COUNCIL, (18).to_bytes(32))
        assert len(contacts._contact_times) == len(contacts._fetch_times) == 3
