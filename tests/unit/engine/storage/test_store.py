import re
import shutil
import sqlite3
import subprocess
import sys
import tracemalloc
from contextlib import closing
from hashlib import sha256
from pathlib import Path
from random import randbytes
from shutil import which

import pytest

from folkmoot.engine.councils.attachment_items import pack_attachment
from folkmoot.engine.storage.database import StoreGone, read_previous_digest
from folkmoot.engine.storage.metadata import PendingJoin, SavedPeer
from folkmoot.engine.storage.salvage import SalvageReader
from folkmoot.engine.storage.store import AttachmentLocation, SavedAttachment, SavedOperation, Store, StoreBatch
from folkmoot.errors import Refused, StoreFailed
from folkmoot_protocol.log.bundle import pack_content
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import Person, World

COUNCIL = b"c" * 32
SALT = b"s" * 16


@pytest.fixture
def store(tmp_path: Path) -> Store:
    return Store(tmp_path / "folkmoot.db")


def reopen_store(store: Store) -> Store:
    """Close a database's store and open it again, as a restarted node does."""
    store.close()
    return Store(store.path)


def make_operations(store: Store, count: int) -> list[SavedOperation]:
    council = store.get_council_number(COUNCIL)
    return [SavedOperation(row, council, b"%032d" % row, b"raw %d" % row) for row in store.reserve_rows(count)]


def test_operations_are_loaded_in_the_order_of_saving(store: Store) -> None:
    saved = make_operations(store, 7)
    store.save(StoreBatch(operations=[*saved[:4]]))
    store.save(StoreBatch(operations=[*saved[4:]]))
    store = reopen_store(store)
    assert list(store.load_operation_chunks(at_once=3)) == [saved[:3], saved[3:6], saved[6:]]
    assert store.load_raw(saved[5].row) == saved[5].raw
    assert store.reserve_rows(2)[0] == saved[-1].row + 1
    assert store.load_council_numbers() == {COUNCIL: saved[0].council}


@pytest.mark.parametrize("change", ["row = 0", "council = 3", "id = x'00'", "raw = x'0002'", "raw = 7"])
def test_digest_covers_every_column_of_its_council_up_to_the_last_row(store: Store, change: str) -> None:
    rows = [(row, council, b"id", b"\x00\x01") for row, council in enumerate((1, 2, 1, 3, 2), 1)]
    store.save(StoreBatch(operations=rows))

    def compute_digests(until: dict[int, int]) -> dict[int, bytes]:
        return {council: log_hash.compute_digest() for council, log_hash in store.hash_logs(until).items()}

    before = compute_digests({1: 1}) | compute_digests({2: 5})
    assert compute_digests({1: 1, 2: 5}) == before
    with closing(sqlite3.connect(store.path, isolation_level=None)) as db:
        db.execute(f"update operations set {change} where row = 2")
    after = compute_digests({1: 1, 2: 5})
    assert after[1] == before[1]
    assert after[2] != before[2]


def test_loading_a_missing_row_raises_an_error(store: Store) -> None:
    with pytest.raises(StoreFailed, match="another program has changed the file"):
        store.load_raw(99)


def test_saving_to_a_replaced_or_deleted_file_fails(store: Store) -> None:
    """The database file is replaced while the node runs.

    SQLite would continue without an error, and everything would be lost when the process ends.
    """
    first, second = make_operations(store, 2)
    store.save(StoreBatch(operations=[first]))
    copy = store.path.with_name("copy")
    shutil.copy(store.path, copy)
    copy.replace(store.path)
    with pytest.raises(StoreGone, match="was replaced by another file while the node was running"):
        store.save(StoreBatch(operations=[second]))
    store.path.unlink()
    with pytest.raises(StoreGone, match="was moved away or deleted while the node was running"):
        store.save(StoreBatch(operations=[second]))


def test_a_batch_is_saved_whole_or_not_at_all(store: Store) -> None:
    first, second = make_operations(store, 2)
    store.save(StoreBatch(operations=[first]))
    with pytest.raises(StoreFailed):
        store.save(
            StoreBatch(
                operations=[second, first], contents=[SavedAttachment(AttachmentLocation(2, 0), Content(SALT, b"x"))]
            )
        )
    assert [*store.load_operation_chunks()] == [[first]]
    assert store.find_attachment(AttachmentLocation(2, 0)) is None
    store.save(StoreBatch(operations=[second]))
    assert [*reopen_store(store).load_operation_chunks()] == [[first, second]]


def test_power_cut_loses_only_the_last_unsynced_operations(store: Store, tmp_path: Path) -> None:
    saved = make_operations(store, 40)
    log = store.path.with_name(f"{store.path.name}-wal")
    store.save(StoreBatch(operations=[*saved[:10]]))
    safe = log.stat().st_size
    for at in range(10, 40, 10):
        store.save(StoreBatch(operations=[*saved[at : at + 10]]), wait_for_disk=False)
    written = log.read_bytes()
    counts = set()
    for size in (*range(safe, len(written), 512), len(written)):
        cut = tmp_path / f"{size}.db"
        cut.write_bytes(store.path.read_bytes())
        cut.with_name(f"{cut.name}-wal").write_bytes(written[:size])
        recovered = Store(cut)
        kept = [operation for chunk in recovered.load_operation_chunks() for operation in chunk]
        recovered.close()
        assert kept == saved[: len(kept)]
        counts.add(len(kept))
    assert counts == {10, 20, 30, 40}


@pytest.mark.long
@pytest.mark.skipif(
    which("strace") is None, reason="there is no strace here, which shows whether the disk is waited for"
)
def test_flush_syncs_deferred_saves_once(tmp_path: Path) -> None:
    program = f"""
import os
from pathlib import Path
from folkmoot.engine.storage.store import Store, StoreBatch
store = Store(Path({str(tmp_path / "folkmoot.db")!r}))
number = store.get_council_number(b"c" * 32)
for row in range(1, 5):
    os.write(2, b"save ")
    store.save(StoreBatch(operations=[(row, number, b"%032d" % row, b"raw")]), wait_for_disk=row == 1)
for _ in range(2):
    os.write(2, b"settle ")
    store.flush()
os.write(2, b"end ")
"""
    command = ["strace", "-f", "-e", "trace=write,fsync,fdatasync", sys.executable, "-c", program]
    done = subprocess.run(command, stderr=subprocess.PIPE, text=True, check=True)
    traced = re.findall(r'write\(2, "(save|settle|end) "|f(?:data)?(sync)\(', done.stderr)
    steps = " ".join(step or sync for step, sync in traced)
    assert steps[steps.index("save") :].startswith("save sync save save save settle sync settle end"), steps


def test_attachments_are_listed_as_missing_until_saved_or_erased(store: Store) -> None:
    council = store.get_council_number(COUNCIL)
    places = [AttachmentLocation(1, 0), AttachmentLocation(1, 63), AttachmentLocation(2, 0)]
    store.save(StoreBatch(missing=[(place, council) for place in places]))
    assert store.list_missing_attachments(council, 10) == places[::-1]
    assert store.list_missing_attachments(council, 1) == [places[2]]
    assert store.list_missing_attachments(council + 1, 10) == []
    store.save(StoreBatch(contents=[SavedAttachment(places[1], Content(SALT, b"text"))]))
    assert store.list_missing_attachments(council, 10) == [places[2], places[0]]
    assert store.find_attachment(places[1]) == Content(SALT, b"text")
    assert store.has_attachment(places[1])
    store.save(StoreBatch(erased={*places}))
    assert store.list_missing_attachments(council, 10) == []
    assert not store.has_attachment(places[1])


def test_small_contents_are_those_that_fit_into_an_envelope(store: Store) -> None:
    small, large = Content(SALT, b"x" * 65_536), Content(SALT, b"x" * 65_537)
    places = {(5, 0): small, (5, 1): large, (5, 63): small, (6, 0): small, (30, 2): small}
    store.save(
        StoreBatch(contents=[SavedAttachment(AttachmentLocation(*place), content) for place, content in places.items()])
    )
    assert store.load_small_attachments([5]) == {5: {0: small, 63: small}}
    assert store.load_small_attachments([30, 5, 4]) == {5: {0: small, 63: small}, 30: {2: small}}
    assert store.load_small_attachments([5, 7])[5] == {0: small, 63: small}
    assert store.find_attachment(AttachmentLocation(5, 1)) == large


@pytest.mark.slow
def test_a_large_content_is_packed_without_all_of_it_in_memory(store: Store) -> None:
    place, whole = AttachmentLocation(make_operations(store, 1)[0].row, 2), Content(SALT, randbytes(14 << 20))
    store.save(StoreBatch(contents=[SavedAttachment(place, whole)]))
    file = store.open_attachment(place)
    assert file is not None
    packed = sha256()
    tracemalloc.start()
    try:
        for piece in pack_attachment(2, file):
            packed.update(piece)
        assert tracemalloc.get_traced_memory()[1] < 2 << 20
    finally:
        tracemalloc.stop()
    assert packed.digest() == sha256(pack_content(2, whole)).digest()
    pieces = file.read_chunks()
    next(pieces)
    store.save(StoreBatch(erased={place}))
    with pytest.raises(Refused, match="deleted while"):
        list(pieces)
    assert store.open_attachment(place) is None


def test_rows_are_read_in_the_order_asked_for(store: Store) -> None:
    saved = make_operations(store, 60)
    store.save(StoreBatch(operations=[*saved]))
    wanted = [saved[place] for place in (40, 3, 4, 5, 9, 59, 0)]
    assert store.load_raws([each.row for each in wanted]) == [each.raw for each in wanted]
    assert store.load_raws([]) == []
    with pytest.raises(StoreFailed, match="another program has changed the file"):
        store.load_raws([saved[0].row, 999])


def test_erased_data_is_nowhere_in_the_files(store: Store) -> None:
    secret = b"what was said in anger and is taken back" * 40
    store.save(StoreBatch(contents=[SavedAttachment(AttachmentLocation(1, 0), Content(b"z" * 16, secret))]))
    files = [store.path, store.path.with_name(store.path.name + "-wal")]
    assert any(secret[:30] in file.read_bytes() for file in files)
    store.save(StoreBatch(erased={AttachmentLocation(1, 0)}))
    for file in files:
        data = file.read_bytes()
        assert secret[:30] not in data
        assert b"z" * 16 not in data


def test_dropping_a_row_deletes_its_attachments(store: Store) -> None:
    first, second = make_operations(store, 2)
    council = first.council
    store.save(
        StoreBatch(
            operations=[first, second],
            contents=[
                SavedAttachment(AttachmentLocation(first.row, 0), Content(SALT, b"a")),
                SavedAttachment(AttachmentLocation(second.row, 0), Content(SALT, b"b")),
            ],
            missing=[(AttachmentLocation(first.row, 1), council), (AttachmentLocation(second.row, 1), council)],
        )
    )
    store.save(StoreBatch(dropped=[first.row]))
    assert [*store.load_operation_chunks()] == [[second]]
    assert not store.has_attachment(AttachmentLocation(first.row, 0))
    assert store.has_attachment(AttachmentLocation(second.row, 0))
    assert store.list_missing_attachments(council, 9) == [AttachmentLocation(second.row, 1)]


def test_data_erased_during_a_backup_is_gone_after_it(store: Store) -> None:
    secret = b"the words that she took back " * 200
    (operation,) = make_operations(store, 1)
    place = AttachmentLocation(operation.row, 0)
    store.save(StoreBatch(operations=[operation], contents=[SavedAttachment(place, Content(SALT, secret))]))
    log = store.path.with_name(store.path.name + "-wal")
    with closing(sqlite3.connect(store.path, isolation_level=None)) as backup:
        backup.execute("begin")
        backup.execute("select count(*) from contents").fetchone()
        store.save(StoreBatch(erased={place}))
        assert not store.overwrite_erased()
        assert secret[:29] in store.path.read_bytes() + log.read_bytes()
        backup.execute("commit")
    assert store.overwrite_erased()
    assert secret[:29] not in store.path.read_bytes() + log.read_bytes()


def test_signed_epochs_with_one_number_are_stored_per_branch(store: Store, tmp_path: Path) -> None:
    ada, ben = Person("Ada"), Person("Ben")
    signed = []
    for away in (ada, ben):
        world = World(ada)
        world.admit(ben, ada)
        for kind in ("member.absent", "member.return"):
            world.say(away, kind, {})
            world.epoch()
        signed.append(world.said[-1].encode())
    assert read_previous_digest(signed[0]) != read_previous_digest(signed[1])
    for raw in signed:
        assert store.save_signed_epoch(COUNCIL, 3, raw) == raw
        assert store.load_signed_epoch(COUNCIL, 3, read_previous_digest(raw)) == raw
    # An epoch that an earlier program signed is found again, even if that program's own file was damaged.
    store.close()
    with closing(sqlite3.connect(store.path)) as db:
        db.executescript(
            "drop table signed_epochs; create table signed_epochs (council blob, number integer, raw blob,"
            " primary key (council, number)); pragma user_version=1"
        )
        db.execute("insert into signed_epochs values (?, 3, ?)", (COUNCIL, signed[0]))
        db.commit()
    fresh = tmp_path / "fresh.db"
    Store(fresh).close()
    with closing(SalvageReader(store.path)) as reader:
        reader.copy_tables(fresh, ["signed_epochs"])
    for path in (fresh, store.path):
        with closing(Store(path)) as reopened:
            assert reopened.load_signed_epoch(COUNCIL, 3, read_previous_digest(signed[0])) == signed[0]


def test_a_teller_signs_the_first_record_stored_for_an_epoch(store: Store) -> None:
    assert store.load_signed_epoch(COUNCIL, 1) is None
    assert store.save_signed_epoch(COUNCIL, 1, b"first") == b"first"
    assert store.save_signed_epoch(COUNCIL, 1, b"second") == b"first"
    store = reopen_store(store)
    assert store.save_signed_epoch(COUNCIL, 1, b"second") == b"first"
    assert store.load_signed_epoch(COUNCIL, 1) == b"first"
    assert store.save_signed_epoch(COUNCIL, 2, b"second") == b"second"
    assert store.save_signed_epoch(b"d" * 32, 1, b"second") == b"second"


def test_rivals_are_kept_once(store: Store) -> None:
    number = store.get_council_number(COUNCIL)
    for _ in range(2):
        store.save(StoreBatch(rivals=[(number, b"r" * 32, b"evidence")]))
    assert store.list_rivals(number) == [(b"r" * 32, b"evidence")]


def test_peers_are_remembered(store: Store) -> None:
    store.remember_peer(b"k" * 32, ("/ip4/10.0.0.1/tcp/1",), "ticket")
    store.remember_peer(b"k" * 32, ("/ip4/10.0.0.2/tcp/1",), "enrolment")
    store.save_peer_seen(b"k" * 32, 5)
    assert reopen_store(store).load_peers() == [SavedPeer(b"k" * 32, ("/ip4/10.0.0.2/tcp/1",), "enrolment", 5)]


def test_a_peers_last_address_is_kept_unless_a_person_gave_others(store: Store) -> None:
    met, named = b"m" * 32, b"n" * 32
    store.remember_peer(named, ("/dns/hall/tcp/1",), "person")
    for peer in (met, named):
        store.save_peer_seen(peer, 1, "/ip4/10.0.0.1/tcp/1")
        store.save_peer_seen(peer, 2)
    assert store.load_peers() == [
        SavedPeer(met, ("/ip4/10.0.0.1/tcp/1",), "met", 2),
        SavedPeer(named, ("/dns/hall/tcp/1",), "person", 2),
    ]
    store.save_peer_seen(met, 3, "/ip4/10.0.0.9/tcp/1")
    assert store.load_peers()[0].addresses == ("/ip4/10.0.0.9/tcp/1",)


def test_peers_are_forgotten(store: Store) -> None:
    store.remember_peer(b"k" * 32, (), "ticket")
    store.forget_peer(b"k" * 32)
    assert store.load_peers() == []


def test_latest_block_of_each_peer_survives_a_restart(store: Store) -> None:
    """Blocked peers are stored in the database with the end of the block and the reason; the latest ones count."""
    store.block_peer(b"k" * 32, None, "asked")
    store.block_peer(b"l" * 32, 7, "broke a rule")
    store.block_peer(b"k" * 32, 9, "asked again")
    assert reopen_store(store).load_blocked_peers() == {b"k" * 32: (9, "asked again"), b"l" * 32: (7, "broke a rule")}


def test_unblocked_peer_is_no_longer_listed(store: Store) -> None:
    store.block_peer(b"k" * 32, None, "asked")
    store.unblock_peer(b"k" * 32)
    assert store.load_blocked_peers() == {}


def test_petnames_are_stored_and_removed(store: Store) -> None:
    store.set_petname(b"p" * 32, "Ann")
    store.set_petname(b"p" * 32, "Anna")
    store.set_petname(b"q" * 32, "Ben")
    store.set_petname(b"q" * 32, None)
    assert reopen_store(store).petnames() == {b"p" * 32: "Anna"}


def test_requests_to_join_are_kept_until_dropped(store: Store) -> None:
    pending = PendingJoin(b"r" * 32, COUNCIL, b"raw", ((b"k" * 32, ("/ip4/10.0.0.1/tcp/1",)),), "waiting", "")
    store.save_pending_join(pending)
    store = reopen_store(store)
    assert store.load_pending_joins() == [pending]
    later = pending._replace(state="refused", message="The ticket is used up.")
    store.save_pending_join(later)
    assert store.load_pending_joins() == [later]
    store.delete_pending_join(later.request)
    assert store.load_pending_joins() == []


def test_facts_are_stored_and_removed(store: Store) -> None:
    assert store.load_fact("a") is None
    store.save_fact("a", b"1")
    store.save_fact("a", b"2")
    store.save_fact("b", b"1")
    store.save_fact("b", None)
    store = reopen_store(store)
    assert (store.load_fact("a"), store.load_fact("b")) == (b"2", None)


def test_only_its_owner_may_read_the_file(store: Store) -> None:
    assert store.path.stat().st_mode & 0o777 == 0o600


def test_the_size_counts_the_log_too(store: Store) -> None:
    before = store.size()
    store.save(StoreBatch(contents=[SavedAttachment(AttachmentLocation(1, 0), Content(SALT, b"x" * 100_000))]))
    assert store.size() > before + 100_000


def test_an_empty_batch_is_false() -> None:
    assert not StoreBatch()
    assert StoreBatch(dropped=[1])


def test_a_foreign_database_is_left_alone(tmp_path: Path) -> None:
    path = tmp_path / "other.db"
    db = sqlite3.connect(path)
    db.execute("create table theirs (x)")
    db.close()
    before = path.read_bytes()
    with pytest.raises(Refused, match="another program"):
        Store(path)
    assert path.read_bytes() == before


def test_a_newer_store_is_left_alone(store: Store) -> None:
    store.close()
    db = sqlite3.connect(store.path)
    db.execute("pragma user_version=99")
    db.close()
    with pytest.raises(Refused, match="newer version of Folkmoot"):
        Store(store.path)


def test_file_that_is_not_a_database_is_refused(tmp_path: Path) -> None:
    path = tmp_path / "folkmoot.db"
    path.write_bytes(b"not a database, but long enough to be looked at" * 100)
    with pytest.raises(Refused, match="is damaged"):
        Store(path)


def test_missing_folder_is_refused(tmp_path: Path) -> None:
    with pytest.raises(Refused, match="cannot be opened"):
        Store(tmp_path / "missing" / "folkmoot.db")


def test_a_full_disk_is_reported_and_loses_nothing(store: Store) -> None:
    (first,) = make_operations(store, 1)
    store.save(StoreBatch(operations=[first]))
    # SQLite's own limit simulates a full disk: the same error code, the same path.
    store._db.execute("pragma max_page_count=1")
    with pytest.raises(StoreFailed, match="the disk is full"):
        store.save(StoreBatch(contents=[SavedAttachment(AttachmentLocation(1, 0), Content(SALT, b"x" * 5_000_000))]))
    assert [*reopen_store(store).load_operation_chunks()] == [[first]]
