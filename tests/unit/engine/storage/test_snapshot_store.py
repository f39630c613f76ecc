"""Reading a database in place, beside other readers and a node that starts. These tests also run on Windows."""

import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.storage.database import StoreChanged
from folkmoot.engine.storage.snapshot_store import SnapshotStore
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import NeedsWriting

WRITE = """
import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1], isolation_level=None, timeout=0)
db.execute("replace into facts values ('word', ?)", (sys.argv[2].encode(),))
if sys.argv[3] == "stopped":
    db.execute("pragma wal_checkpoint(TRUNCATE)")
    db.close()
os._exit(0)
"""


def write(path, word, end):
    """Save a word in another process, which waits for no lock, and is then `stopped` or `killed`."""
    subprocess.run([sys.executable, "-S", "-c", WRITE, path, word, end], check=True)


def read_files(path):
    return {file.name: file.read_bytes() for file in path.parent.iterdir()}


@pytest.fixture
def path(tmp_path):
    folder = tmp_path / ("Mühle #1 %41 &'ش" + ("" if sys.platform == "win32" else "?mode=rw"))
    folder.mkdir()
    Store(folder / "folkmoot.db").close()
    return folder / "folkmoot.db"


@pytest.mark.parametrize("end", ["stopped", "killed"])
def test_two_readers_change_no_file_and_keep_their_notes_apart(path, end):
    write(path, "old", end)
    before = read_files(path)
    with closing(SnapshotStore(path)) as first, closing(SnapshotStore(path)) as second:
        first.save_fact("word", None)
        first.save_facts({"other": b"note"})
        first.set_petname(b"key", "Ana")
        assert (first.load_fact("word"), first.load_fact("other"), first.petnames()) == (None, b"note", {b"key": "Ana"})
        assert (second.load_fact("word"), second.petnames()) == (b"old", {})
        with pytest.raises(NeedsWriting):
            first.save(StoreBatch(dropped=[1]))
        with pytest.raises(NeedsWriting):
            first.replace_rival(1, b"id", b"raw")
    assert read_files(path) == before


@pytest.mark.parametrize(("end", "next_end"), [("stopped", "killed"), ("killed", "killed"), ("killed", "stopped")])
def test_a_writer_and_a_reader_do_not_disturb_each_other(path, end, next_end):
    write(path, "old", end)
    with closing(SnapshotStore(path)) as store:
        write(path, "new", next_end)
        assert store.load_fact("word") == b"old"
    with closing(Store(path)) as store:
        assert store.load_fact("word") == b"new"


def test_nothing_is_read_from_a_file_that_changed_without_a_lock(path):
    with closing(SnapshotStore(path)) as store:
        write(path, "new" * 2000, "stopped")
        with pytest.raises(StoreChanged):
            store.load_fact("word")


def test_a_log_without_its_index_is_read(path):
    write(path, "old", "killed")
    Path(f"{path}-shm").unlink()
    before = read_files(path)
    with closing(SnapshotStore(path)) as store:
        assert store.load_fact("word") == b"old"
    assert read_files(path).items() >= before.items()


@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no limit on the size of a process's files.")
def test_a_log_without_its_index_is_read_on_a_full_disk(path):
    import resource

    write(path, "old", "killed")
    Path(f"{path}-shm").unlink()
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1024, limits[1]))
    try:
        with closing(SnapshotStore(path)) as store:
            assert store.load_fact("word") == b"old"
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)


def test_the_log_of_an_emptied_file_is_kept_for_a_repair(path):
    write(path, "old", "killed")
    path.write_bytes(b"")
    before = read_files(path)
    with pytest.raises(NeedsWriting):
        SnapshotStore(path)
    assert read_files(path) == before
