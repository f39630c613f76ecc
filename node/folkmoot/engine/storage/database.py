"""Open the SQLite file of a node, define its tables, and translate its errors.

Only this module and `folkmoot.engine.storage.salvage`, which reads damaged files, import sqlite3.
"""

import math
import os
import shutil
import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Final

from folkmoot.errors import NeedsUpdate, NeedsWriting, Refused, StoreFailed
from folkmoot.support import private_files
from folkmoot.support.system import IS_WINDOWS, read_mode
from folkmoot_protocol.council.epoch.branch import read_epoch_claim
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import decode_envelope

_APPLICATION_ID: Final = 0x464D_4F54  # "FMOT" in the header identifies our files, also to the `file` command.
_WAL_HEADER_BYTES: Final = 32
_BUSY_TIMEOUT: Final = 2000
"""The longest time to wait for another program that locks the file, in ms."""
_WRITE_ERRORS: Final = (
    sqlite3.SQLITE_IOERR_WRITE,
    sqlite3.SQLITE_IOERR_FSYNC,
    sqlite3.SQLITE_IOERR_DIR_FSYNC,
    sqlite3.SQLITE_IOERR_TRUNCATE,
)
_ACCESS_ERRORS: Final = (
    sqlite3.SQLITE_FULL,
    sqlite3.SQLITE_IOERR,
    sqlite3.SQLITE_BUSY,
    sqlite3.SQLITE_LOCKED,
    sqlite3.SQLITE_READONLY,
    sqlite3.SQLITE_PERM,
    sqlite3.SQLITE_CANTOPEN,
)
"""The errors that say nothing about a file's content."""
_SCHEMA: Final = (
    """
    create table facts (name text primary key, value blob not null) without rowid;
    create table councils (number integer primary key, id blob not null unique);
    create table operations (row integer primary key, council integer not null, id blob not null, raw blob not null);
    create table contents (key integer primary key, salt blob not null, data blob not null);
    create table wanted (key integer primary key, council integer not null);
    create table rivals (council integer not null, id blob not null, raw blob not null, primary key (council, id)) without rowid;
    create table signed_epochs (council blob not null, number integer not null, raw blob not null, primary key (council, number)) without rowid;
    create table receipts (operation blob primary key, at integer not null) without rowid;
    create table peers (node blob primary key, addresses blob not null, source text not null, seen integer) without rowid;
    create table kept_away (node blob primary key, until integer, reason text not null) without rowid;
    create table petnames (person blob primary key, name text not null) without rowid;
    create table pending (request blob primary key, council blob not null, raw blob not null, nodes blob not null, state text not null, message text not null) without rowid;
    """,
    # On each branch of a council, a teller signs a different epoch with the same number.
    """
    alter table signed_epochs rename to signed_before;
    create table signed_epochs (council blob not null, number integer not null, previous blob not null, raw blob not null, primary key (council, number, previous)) without rowid;
    insert into signed_epochs select council, number, previous_of(raw), raw from signed_before;
    drop table signed_before;
    """,
)
"""SQL scripts that create the tables, one for each version of the schema.

A database of version k has run the first k of them.
"""


class StoreGone(StoreFailed):
    """The file was moved or deleted while the node was running, so its content is not available any more."""


class StoreChanged(Refused):
    """The file changed while it was read without a lock, so what was read may be wrong."""


class InPlaceReader:
    """Opens a database for reading, also on a full or read-only disk. See https://sqlite.org/wal.html, section 5."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._unlocked_file_versions: dict[Path, tuple[int, int, int]] = {}

    def connect(self) -> sqlite3.Connection:
        """Return a connection that cannot write, and lets a node start. Read from it within `detect_change`."""
        path = self._path
        wal = Path(f"{self._path.resolve()}-wal")
        # The file comes first, so that a log which is moved into it just now counts as a change.
        versions = {file: _read_version(file) for file in (path, wal)}
        if versions[wal][0] <= _WAL_HEADER_BYTES or not versions[path][0]:
            # This ignores the log and creates no files. Otherwise SQLite would delete the log of an empty file.
            self._unlocked_file_versions = {path: versions[path]}
            return connect_read_only(path, "&immutable=1")
        with suppress(sqlite3.OperationalError):  # The log's index (-shm) may be missing.
            return self._open("&readonly_shm=1")
        if os.access(wal.parent, os.W_OK):
            try:
                return self._open("")
            except sqlite3.OperationalError:  # On a full disk, this has created the index, but could not fill it.
                return self._open("&readonly_shm=1")
        # This keeps the index in memory. In a writable folder, closing could delete the log of a starting node.
        self._unlocked_file_versions = versions
        return self._open("&vfs=win32-none" if IS_WINDOWS else "&vfs=unix-none", "EXCLUSIVE")

    def _open(self, options: str, locking_mode: str = "NORMAL") -> sqlite3.Connection:
        db = connect_read_only(self._path, options)
        try:
            db.execute(f"pragma locking_mode={locking_mode}")
            db.execute("pragma user_version").fetchall()  # Only the first read opens the log.
        except sqlite3.Error:
            db.close()
            raise
        return db

    def check_unchanged(self) -> None:
        """Raise `StoreChanged` if a file that is read without a lock has changed since `connect`."""
        if any(_read_version(file) != version for file, version in self._unlocked_file_versions.items()):
            raise StoreChanged("home-busy", f"{self._path} changed while this command was reading it. Try again.")

    @contextmanager
    def detect_change(self) -> Iterator[None]:
        """Call `check_unchanged` when the context ends, also after an error, since a change can look like damage."""
        try:
            yield
        except Exception:  # A changed file can cause any error, also in decoding.
            self.check_unchanged()
            raise
        self.check_unchanged()


def _read_version(file: Path) -> tuple[int, int, int]:
    """Return a file's size, inode and time of the last write, or zeros if it is missing."""
    try:
        status = file.stat()
    except FileNotFoundError:
        return 0, 0, 0
    return status.st_size, status.st_ino, status.st_mtime_ns


class Database:
    """The SQLite file at `path`, which is created if it does not exist. Raises `Refused` if it cannot be used.

    All methods raise `StoreFailed` if the disk fails. Do not use it from several threads at once.

    read_only: the file belongs to another program, which may be running; it is only read.
    reader: opens the file, if it is only read.
    """

    def __init__(self, path: Path, *, read_only: bool = False, reader: InPlaceReader | None = None) -> None:
        self.path = path
        self.read_only = read_only
        self._in_place = reader
        try:
            if read_only:
                self._db = connect_read_only(path) if reader is None else reader.connect()
            else:
                self._db = sqlite3.connect(path, isolation_level=None, check_same_thread=False)
        except sqlite3.Error as error:
            raise build_open_error(path, error) from error
        try:
            self._prepare()
        except sqlite3.Error as error:
            self._db.close()
            raise Refused("store", f"{path} cannot be used: {_describe_error(error)}.") from error
        except (Refused, StoreFailed):
            self._db.close()
            raise
        self._file_status = path.stat()

    def _prepare(self) -> None:
        db = self._db
        db.execute(f"pragma busy_timeout={_BUSY_TIMEOUT}")
        if self.read_only:
            db.execute("begin")  # Read everything from one snapshot.
        application = self._fetch_number("pragma application_id")
        version = self._fetch_number("pragma user_version")
        is_empty = not self._fetch_number("select count(*) from sqlite_master")
        if application != _APPLICATION_ID and not is_empty:
            raise Refused("store", f"{self.path} belongs to another program. Move it to another folder.")
        _check_version(self.path, version)
        if self.read_only:
            if version < len(_SCHEMA):
                raise NeedsWriting(
                    "store",
                    f"{self.path} is from an older version, and is updated when its node starts. Start the node first.",
                )
            return
        if read_mode(self.path) & 0o777 != 0o600:  # Otherwise keep its ctime, which helps to detect copies.
            self.path.chmod(0o600)
        db.execute("pragma journal_mode=WAL")
        db.execute("pragma synchronous=FULL")
        db.execute("pragma fullfsync=ON")  # Only macOS needs this: see `folkmoot.support.system.sync_file`.
        # Checkpoint every 16 MB, so that a large import is written back in few steps.
        db.execute("pragma wal_autocheckpoint=4000")
        db.execute("pragma secure_delete=ON")
        db.create_function("previous_of", 1, read_previous_digest, deterministic=True)
        for step in range(version, len(_SCHEMA)):
            db.executescript(
                f"begin; {_SCHEMA[step]} pragma application_id={_APPLICATION_ID}; pragma user_version={step + 1}; commit;"
            )

    def get_content_bytes(self) -> int:
        """Return the size of the stored data, in bytes, without the free space that deleted data has left behind."""
        with self._translate_errors():
            pages = self._fetch_number("pragma page_count") - self._fetch_number("pragma freelist_count")
            return pages * self._fetch_number("pragma page_size")

    def _check_place(self) -> None:
        """Raise `StoreGone` if the file was deleted or replaced.

        SQLite would continue to write to the deleted file, and all of that would be lost.
        """
        try:
            if os.path.samestat(self._file_status, self.path.stat()):
                return
            problem = "was replaced by another file"
            advice = "restart the node, and it continues with that one"
        except OSError:
            problem = "was moved away or deleted"
            advice = "put it back, or set MOOT_HOME to the folder where it is now, and restart the node"
        raise StoreGone(f"{self.path} {problem} while the node was running, so nothing more is saved: {advice}.")

    def check_unchanged(self) -> None:
        """Raise `StoreChanged` if the file is read without a lock, and has changed. Any thread may call this."""
        if self._in_place is not None:
            self._in_place.check_unchanged()

    def close(self) -> None:
        """Close the file. Saved data is safe even if this is not called."""
        self._db.close()

    def prepare_move(self) -> None:
        """Put all data into the file itself, so that it can be moved or copied without its write-ahead log.

        Closing tries that too, but reports no error, and leaves a half-written file if the disk is full.
        """
        if not self._checkpoint():
            raise StoreFailed(f"{self.path}: another program is using it; stop that program first.")

    def _checkpoint(self) -> bool:
        """Move the content of the write-ahead log into the database, and empty the log.

        Returns False at once if the database is being read.
        """
        with self._translate_errors():
            self._db.execute("pragma busy_timeout=0")
            try:
                ((busy, _, _),) = self._db.execute("pragma wal_checkpoint(TRUNCATE)").fetchall()
            except sqlite3.OperationalError as error:
                if _get_error_code(error) not in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
                    raise
                return False  # This process itself is reading.
            finally:
                self._db.execute(f"pragma busy_timeout={_BUSY_TIMEOUT}")
        return not busy

    def _fetch_number(self, query: str, values: Sequence[object] = ()) -> int:
        number = self._db.execute(query, values).fetchone()[0]
        assert isinstance(number, int)
        return number

    def _fetch_all(self, query: str, values: Sequence[object] = ()) -> list[tuple[object, ...]]:
        with self._translate_errors():
            return self._db.execute(query, values).fetchall()

    def _read_part(self, table: str, column: str, row: int, offset: int, size: int) -> bytes | None:
        """Return `size` bytes of a value, from `offset` on, without loading the rest. None if there is no such row."""
        with self._translate_errors():
            # Opened for each read, since an open reader would prevent erased data from being overwritten.
            if not self._db.execute(f"select 1 from {table} where rowid = ?", (row,)).fetchone():
                return None
            with self._db.blobopen(table, column, row, readonly=True) as blob:
                blob.seek(offset)
                return blob.read(size)

    def _execute(self, query: str, values: Sequence[object]) -> None:
        """Run one statement as a separate transaction."""
        with self._translate_errors():
            self._db.execute(query, values)

    @contextmanager
    def _translate_errors(self) -> Iterator[None]:
        """Raise errors of SQLite as `StoreFailed` with an explanation."""
        with translate_errors(self.path):
            yield

    @contextmanager
    def _without_sync(self) -> Iterator[None]:
        """Save changes within this context without waiting for the disk.

        Killing the process loses nothing. A power cut may lose changes, the latest first, until a later change waits
        for the disk.
        """
        self._db.execute("pragma synchronous=NORMAL")
        try:
            yield
        finally:
            self._db.execute("pragma synchronous=FULL")

    @contextmanager
    def _transaction(self) -> Iterator[None]:
        """Apply all changes within this context, or none of them."""
        db = self._db
        db.execute("begin immediate")
        try:
            yield
            db.execute("commit")
        except BaseException:
            if db.in_transaction:
                db.execute("rollback")
            raise

    def count(self) -> tuple[int, int]:
        """Return the number of councils, and the number of operations of all of them together."""
        ((councils, operations),) = self._fetch_all(
            "select (select count(*) from councils), (select count(*) from operations)"
        )
        return as_int(councils), as_int(operations)

    def measure_free(self) -> float:
        """Return the free space on the database's disk, in bytes. Infinity if its folder was moved or deleted."""
        try:
            return shutil.disk_usage(self.path.parent).free
        except FileNotFoundError:
            return math.inf

    def size(self) -> int:
        """Return the size on disk in bytes, including the write-ahead log."""
        return sum(
            file.stat().st_size for file in (self.path, self.path.with_name(self.path.name + "-wal")) if file.exists()
        )


@contextmanager
def translate_errors(path: Path) -> Iterator[None]:
    """Convert SQLite's exceptions within this context to `StoreFailed`, with an explanation.

    path: the database's file, which the explanation names.
    """
    try:
        yield
    except sqlite3.Error as error:
        raise StoreFailed(f"{path}: {_describe_error(error)}.") from error


def build_open_error(path: Path, error: sqlite3.Error) -> Refused:
    """Build the error that tells the user that SQLite cannot open the file `path`, and to check its permissions.

    error: SQLite's exception.
    """
    if _get_error_code(error) in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB):
        return Refused("store", f"{path} cannot be used: {_describe_error(error)}.")
    if path.is_file() and not os.access(path, os.R_OK | os.W_OK):
        return private_files.build_access_error(path)
    return Refused("store", f"{path} cannot be opened ({error}). Check the folder and its permissions.")


def check_examinable(db: sqlite3.Connection, path: Path) -> None:
    """Raise `Refused` if a database could seem damaged although it is intact.

    That is so if a newer version wrote it, or if SQLite cannot begin to read it, as on a full disk.

    db: a connection to the file `path`.
    """
    try:
        (application,) = db.execute("pragma application_id").fetchone()
        (version,) = db.execute("pragma user_version").fetchone()
    except sqlite3.DatabaseError as error:
        if _get_error_code(error) in _ACCESS_ERRORS:
            raise Refused("store", f"{path} cannot be checked: {_describe_error(error)}.") from error
        return  # It really is damaged.
    if application == _APPLICATION_ID:  # Otherwise the header is damaged, and its version means nothing.
        _check_version(path, version)


def _check_version(path: Path, version: int) -> None:
    if version > len(_SCHEMA):
        raise NeedsUpdate("store", f"{path} was written by a newer version of Folkmoot. Install that version again.")


def is_blank(path: Path) -> bool:
    """Return whether there is no file at `path`, or a database without any tables. Changes nothing."""
    if not path.exists() or not path.stat().st_size:
        return True  # Opening it would delete the write-ahead log, which may contain all the data.
    try:
        with closing(connect_read_only(path)) as db:
            return not db.execute("select count(*) from sqlite_master").fetchone()[0]
    except sqlite3.Error:
        return False  # The error is reported when the database is opened.


def list_founded_councils(path: Path) -> list[bytes] | None:
    """Return the ids of the councils whose first operation is in a database, or None if it cannot be read."""
    try:
        with closing(connect_read_only(path)) as db:
            # A repair keeps the row of a council whose first operation is lost.
            rows = db.execute("select id from councils where exists (select 1 from operations where id = councils.id)")
            return [id for (id,) in rows]
    except sqlite3.Error:
        return None


def is_unused(path: Path, loss_fact: str) -> bool:
    """Return whether the database at `path` never had a council, nor a request to join one. Its node may be running.

    False if there is no database, or if it cannot be read.

    loss_fact: the name of a stored flag which says that councils may have been lost. A database that has it counts as
        used.
    """
    if is_blank(path):
        return False
    try:
        with closing(connect_read_only(path)) as db:
            cursor = db.execute(
                "select exists (select 1 from councils) or exists (select 1 from pending)"
                " or exists (select 1 from signed_epochs) or exists (select 1 from facts where name = ?)",
                (loss_fact,),
            )
            return not cursor.fetchone()[0]
    except sqlite3.Error:
        return False  # The file is damaged, or belongs to another program.


def copy_database(path: Path, target: Path) -> tuple[int, int]:
    """Copy a node's database in its present state to the new file `target`. The node may be running.

    Returns how many councils and operations the copy has. Raises `Refused` if the file is damaged or another program's,
    or if the copy cannot be written.
    """
    if path.is_file() and not os.access(path, os.R_OK):
        raise private_files.build_access_error(path)
    try:
        try:
            _vacuum(connect_read_only(path), target)
        except sqlite3.OperationalError as error:
            if _get_error_code(error) not in (sqlite3.SQLITE_IOERR, sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_READONLY):
                raise
            target.unlink(missing_ok=True)
            _vacuum_unwritable(path, target)
    except sqlite3.Error as error:
        # Only the copy is written, so these errors are about the target's disk.
        if _get_error_code(error) == sqlite3.SQLITE_FULL:
            reason = "there is not enough space for the copy; free some space there, or choose another place"
        elif _get_extended_code(error) in _WRITE_ERRORS:
            reason = "the disk for the copy is full or failing; choose another place"
        else:
            reason = _describe_error(error)
        raise Refused("store", f"{path} cannot be copied: {reason}.") from error
    copy = Database(target)
    try:
        copy.prepare_move()  # Opening it may have migrated its schema.
        return copy.count()
    finally:
        copy.close()


def _vacuum(db: sqlite3.Connection, target: Path) -> None:
    with closing(db):
        db.execute(f"pragma busy_timeout={_BUSY_TIMEOUT}")
        db.execute("vacuum into ?", (str(target),))


def _vacuum_unwritable(path: Path, target: Path) -> None:
    """Copy a database from a full or read-only disk, where SQLite cannot create the files for its locks."""
    reader = InPlaceReader(path)
    try:
        db = reader.connect()
    except sqlite3.OperationalError:  # Its log has no index, and there is no room for one.
        source = _copy_with_log(path, target)
        _vacuum(connect_read_only(source), target)
        source.unlink()
    else:
        with reader.detect_change():
            _vacuum(db, target)


def connect_read_only(path: Path, options: str = "") -> sqlite3.Connection:
    """Return a connection to the SQLite file at `path` that changes nothing in it.

    With an ordinary connection, the last one that is closed writes the write-ahead log into the file. If the node had
    ended meanwhile, its next start would then take the changed file for a restored copy.

    options: more parameters for SQLite's URI, each after an `&`.
    """
    uri = path.absolute().as_uri()
    if not uri.startswith("file:///"):  # SQLite accepts a network share of Windows only as a part of the path.
        uri = uri.replace("file://", "file:////", 1)
    return sqlite3.connect(f"{uri}?mode=ro{options}", uri=True, isolation_level=None, check_same_thread=False)


def _copy_with_log(path: Path, target: Path) -> Path:
    """Copy a database file and its write-ahead log, byte by byte, to a place beside `target`.

    Return the copy's path.
    """
    source = target.with_name(f"{target.name}.source")
    try:
        for suffix in ("", "-wal"):
            with suppress(FileNotFoundError):
                shutil.copyfile(f"{path}{suffix}", f"{source}{suffix}")
    except OSError as error:
        raise Refused("store", f"{path} cannot be copied ({error.strerror}).") from error
    return source


def read_previous_digest(raw: object) -> bytes:
    """Return the digest by which an epoch refers to the one before it.

    Return empty bytes if it cannot be read.

    raw: the encoded envelope with which a teller signed the epoch, as it is in the database.
    """
    if not isinstance(raw, bytes):
        return b""  # The row is damaged.
    try:
        envelope = decode_envelope(raw)
        return read_epoch_claim(int(envelope.operation.body["number"]), envelope.get_content("record"), 0, []).previous
    except (Malformed, KeyError, IndexError, ValueError, TypeError):
        return b""


def as_bytes(value: object) -> bytes:
    """Return the value of a column that always contains bytes, with that type."""
    assert isinstance(value, bytes)
    return value


def as_int(value: object) -> int:
    """Return the value of a column that always contains a whole number, with that type."""
    assert isinstance(value, int)
    return value


def _get_error_code(error: sqlite3.Error) -> int:
    return _get_extended_code(error) & 0xFF


def _get_extended_code(error: sqlite3.Error) -> int:
    return int(getattr(error, "sqlite_errorcode", 0))


def _describe_error(error: sqlite3.Error) -> str:
    code = _get_error_code(error)
    if code == sqlite3.SQLITE_FULL:
        return "the disk is full; free some space, and start again"
    if code in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB):
        return "the file is damaged; repair it with 'moot repair'"
    if _get_extended_code(error) == sqlite3.SQLITE_IOERR_SHMSIZE:  # The index of the write-ahead log cannot grow.
        return "the disk seems to be full; free some space, and start again"
    if code == sqlite3.SQLITE_IOERR:
        return "its disk is failing; save the data to another one with 'moot backup FILE'"
    if code in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
        return "another program is using it; stop that program first"
    if code in (sqlite3.SQLITE_READONLY, sqlite3.SQLITE_PERM, sqlite3.SQLITE_CANTOPEN):
        return "it cannot be written; check the folder and its permissions"
    return f"{error}"
