"""Read a node's database that may be damaged, row by row.

SQLite stops at the first unreadable page. This module returns everything that can still be reached: it reads rows in
order until one fails, then tries one number after another until reading works again. Only it and
`folkmoot.engine.storage.database` use SQLite.
"""

import shutil
import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from pathlib import Path
from typing import Any, Final

from folkmoot.engine.storage.database import (
    build_open_error,
    check_examinable,
    connect_read_only,
    is_blank,
    read_previous_digest,
    translate_errors,
)
from folkmoot.errors import Refused

UNCHECKED_TABLES: Final = (
    "facts", "signed_epochs", "receipts", "peers", "kept_away", "petnames", "pending", "councils",
)  # fmt: skip
"""The tables whose rows are copied as they are, because they contain nothing by which they could be verified."""
_MIN_ROW_BYTES: Final = 128
"""The smallest size of an operation's row in bytes.

With it, the size of the file limits how high a row's number can be. An attachment's key can be `_KEYS_PER_OPERATION`
times as high.
"""
_KEYS_PER_OPERATION: Final = 64
_MAX_STEP: Final = 4096
"""The largest step when skipping row numbers that cannot be read."""
_PAGE_BYTES: Final = 4096
_LOG_SUFFIX: Final = "-wal"


def copy_lone_log(path: Path, folder: Path) -> Path | None:
    """Copy a write-ahead log whose database is missing or empty into `folder`, so that SQLite can read it.

    SQLite deletes a log without a database, so a database of one empty page is created beside the copy. Return the path
    of that database, or None if there is no such log.

    path: the path of the missing or empty database.
    """
    wal = path.with_name(path.name + _LOG_SUFFIX)
    if (path.exists() and path.stat().st_size) or not wal.exists() or not wal.stat().st_size:
        return None
    stub = folder / "log.db"
    stub.write_bytes(bytes(_PAGE_BYTES))
    shutil.copyfile(wal, folder / (stub.name + _LOG_SUFFIX))
    return stub


def is_unsalvageable(path: Path) -> bool:
    """Return whether the database at `path` is damaged, and has no operation that can be read.

    A repair refuses such a database, also one that never had a council.
    """
    if is_blank(path):
        return False  # The write-ahead log may contain all the data.
    with suppress(sqlite3.Error), closing(connect_read_only(path)) as db:
        has_operation = db.execute("select 1 from operations limit 1").fetchone() is not None
        if has_operation or db.execute("pragma integrity_check(1)").fetchone() == ("ok",):
            return False
    with closing(SalvageReader(path)) as reader:
        return next(reader.list_operations(), None) is None


class SalvageReader:
    """Reads a damaged database without changing it. `damage` describes in sentences what could not be read.

    Raises `Refused` if access is denied, the disk is too full to open the file, or a newer version wrote it.

    running: whether a node may be using the file, or may end while it is read.
    """

    def __init__(self, path: Path, *, running: bool = False) -> None:
        self.damage: list[str] = []
        self._path = path
        try:
            source = path if path.exists() else ":memory:"
            self._db = connect_read_only(path) if running else sqlite3.connect(source, isolation_level=None)
        except sqlite3.Error as error:
            raise build_open_error(path, error) from error
        self._db.execute("pragma query_only=on")
        self._db.execute("pragma cell_size_check=on")
        # Without this, SQLite refuses a file that is shorter than its header says.
        self._db.execute("pragma writable_schema=on")
        try:
            check_examinable(self._db, path)
        except Refused:
            self._db.close()
            raise
        try:
            report = [str(message) for (message,) in self._db.execute("pragma integrity_check(5)")]
        except sqlite3.DatabaseError as error:
            report = [str(error)]
        if report != ["ok"]:
            self.damage.append("some of its pages are missing or invalid")
            # The details from SQLite are for experts.
            self.damage += [line for message in report for line in message.splitlines() if "***" not in line]
        try:
            self._readable = self._db.execute("select count(*) from sqlite_master").fetchone() != (0,)
        except sqlite3.DatabaseError:
            self._readable = False  # Not even the list of tables can be read.
        if not self._readable and not self.damage:
            self.damage.append("it is empty")

    def close(self) -> None:
        """Close the file."""
        self._db.close()

    def list_operations(self) -> Iterator[tuple[int, int, bytes, bytes]]:
        """Yield each operation as (row, number of its council, id, encoded envelope without attachments)."""
        for row in self._list_numbered_rows("operations", "row", "row, council, id, raw"):
            if type(row[1]) is int and type(row[2]) is bytes and type(row[3]) is bytes:
                yield row[0], row[1], row[2], row[3]
            else:
                self._note_damage("operations")

    def list_attachments(self) -> Iterator[tuple[int, bytes, bytes]]:
        """Yield each attachment as (key in the table, salt, bytes)."""
        for row in self._list_numbered_rows("contents", "key", "key, salt, data"):
            if type(row[1]) is bytes and type(row[2]) is bytes:
                yield row[0], row[1], row[2]
            else:
                self._note_damage("contents")

    def list_attachments_of(self, row: int) -> Iterator[tuple[int, bytes, bytes]]:
        """Yield the attachments of the operation in a row, as (index, salt, bytes)."""
        first = row * _KEYS_PER_OPERATION
        query = "select key - ?, salt, data from contents where key >= ? and key < ? order by key"
        try:
            for index, salt, data in self._db.execute(query, (first, first, first + _KEYS_PER_OPERATION)):
                if type(salt) is bytes and type(data) is bytes:
                    yield index, salt, data
                else:
                    self._note_damage("contents")
        except sqlite3.DatabaseError:
            self._note_damage("contents")

    def list_rivals(self) -> Iterator[tuple[int, bytes, bytes]]:
        """Yield the operations from councils' conflicting histories (branches), as (council number, id, envelope)."""
        for row in self._list_rows("rivals", ["council", "id", "raw"]):
            if type(row[0]) is int and type(row[1]) is bytes and type(row[2]) is bytes:
                yield row[0], row[1], row[2]

    def read_council_ids(self) -> dict[int, bytes]:
        """Return the id of each council, by its number."""
        return dict(self._list_rows("councils", ["number", "id"]))

    def read_fact(self, name: str) -> bytes | None:
        """Return the stored value with this name, or None if there is none, or it cannot be read."""
        return next((value for one, value in self._list_rows("facts", ["name", "value"]) if one == name), None)

    def copy_tables(self, target: Path, tables: Sequence[str] = UNCHECKED_TABLES) -> int:
        """Copy the rows of `tables` that are missing in the database at `target`, all of them or none.

        Returns the number of copied rows. Raises `StoreFailed` if the disk does not accept them.
        """
        with translate_errors(target), closing(sqlite3.connect(target, isolation_level=None)) as db:
            db.execute("begin immediate")  # One transaction syncs the disk once, not for each row.
            for table in tables:
                target_columns = [str(row[1]) for row in db.execute(f"pragma table_info({table})")]
                source_columns = set(self._list_columns(table))
                shared = [column for column in target_columns if column in source_columns]
                if not shared:
                    continue
                placeholders = ", ".join("?" * len(shared))
                rows = self._list_rows(table, shared)
                if table == "signed_epochs" and "previous" not in source_columns:  # An older version wrote the file.
                    rows = [(*row, read_previous_digest(row[shared.index("raw")])) for row in rows]
                    shared.append("previous")
                    placeholders += ", ?"
                # A row that violates a constraint of the new table was damaged.
                db.executemany(f"insert or ignore into {table} ({', '.join(shared)}) values ({placeholders})", rows)
            db.execute("commit")
            return db.total_changes

    def _list_columns(self, table: str) -> list[str]:
        try:
            return [str(row[1]) for row in self._db.execute(f"pragma table_info({table})")]
        except sqlite3.DatabaseError:
            self._note_damage(table)
            return []

    def _note_damage(self, table: str) -> None:
        message = f"rows of the table {table} cannot be read"
        if message not in self.damage:
            self.damage.append(message)

    def _list_rows(self, table: str, columns: list[str]) -> list[tuple[Any, ...]]:
        """Return the rows of a small table. If an error stops the forward scan, also scan it backwards."""
        rows: dict[tuple[Any, ...], None] = {}
        for order in ("asc", "desc") if self._readable else ():
            try:
                for row in self._db.execute(f"select {', '.join(columns)} from {table} order by 1 {order}"):
                    rows[row] = None
                return list(rows)
            except sqlite3.DatabaseError:
                self._note_damage(table)
        return list(rows)

    def _list_numbered_rows(self, table: str, key: str, columns: str) -> Iterator[tuple[Any, ...]]:
        """Yield the readable rows of a table with a numeric key.

        columns: the ones to return, separated by commas.
        """
        if not self._readable:
            return
        last = -1
        while True:
            try:
                for row in self._db.execute(f"select {columns} from {table} where {key} > ? order by {key}", (last,)):
                    last = row[0]
                    yield row
                return
            except sqlite3.DatabaseError:
                self._note_damage(table)
            readable = self._find_readable_row(table, key, last + 1)
            if readable is None:
                return
            last = readable - 1

    def _find_readable_row(self, table: str, key: str, damaged_row: int) -> int | None:
        """Return the first row number above `damaged_row` from which rows can be read again, or None."""
        max_key = _KEYS_PER_OPERATION * self._path.stat().st_size // _MIN_ROW_BYTES
        stride = 1
        probe = damaged_row + 1
        while not self._is_readable(table, key, probe):
            if probe > max_key:
                return None
            probe += stride
            stride = min(2 * stride, _MAX_STEP)
        for earlier in range(max(damaged_row + 1, probe - stride), probe):
            if self._is_readable(table, key, earlier):
                return earlier
        return probe

    def _is_readable(self, table: str, key: str, number: int) -> bool:
        """Return whether the first row whose key is at least `number` can be read, or there is no such row."""
        try:
            self._db.execute(f"select * from {table} where {key} >= ? order by {key} limit 1", (number,)).fetchall()
        except sqlite3.DatabaseError:
            return False
        return True
