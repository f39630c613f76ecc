"""Store everything that a node keeps in one file.

In this module, `raw` is an encoded envelope, which contains a signed operation. A council is given by its id (bytes),
or by the short number (int) that stands for it in rows. An epoch is a numbered state of a council, which its tellers
sign.

Operations are appended, and found by their row number. Only the councils in memory know which id has which row, since a
unique index on ids would take a fifth of the time for writing. Contents that may have to be erased are in a separate
table, and are overwritten when they are deleted.

Everything that belongs together is saved as one `StoreBatch`, in one transaction. When `save` returns, it is on disk
(WAL, synchronous=FULL), and no caller gets "accepted" before. For large amounts, the disk is only waited for at the
end: see `flush` and docs/design/network.md.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field
from functools import partial
from itertools import groupby, islice
from operator import itemgetter
from typing import Final, NamedTuple, TypeVar

import msgspec

from folkmoot.engine.storage.arrival_times import ARRIVAL_PREFIX, LAST_ROW, ArrivalTimes, format_arrival_name
from folkmoot.engine.storage.attachment_reader import AttachmentReader
from folkmoot.engine.storage.database import as_bytes, as_int, read_previous_digest
from folkmoot.engine.storage.log_hash import LogHash
from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.errors import StoreFailed
from folkmoot_protocol.log.operation import MAX_INLINE, Content

_MAX_GAP: Final = 4
_MAX_CACHED_BYTES: Final = 256  # Enough for a title or a name.
_MAX_CACHED_TEXTS: Final = 20_000
_MAX_TEXT_BYTES: Final = 16 * 1024  # Anything longer is a photograph or a document, not a comment.
_INSERT_OPERATIONS: Final = "insert into operations (row, council, id, raw) values "
_OPERATION_VALUES: Final = "(?, ?, ?, ?)"
_INSERT_CONTENTS: Final = "insert into contents (key, salt, data) values"
_ROWS_PER_STATEMENT: Final = 16  # This takes a third less time than inserting rows one by one.
_Row = TypeVar("_Row")
KEYS_PER_OPERATION: Final = 64
"""The highest number of attachments of an operation.

The key of an attachment in the tables is `row * KEYS_PER_OPERATION + index`.
"""


class SavedOperation(NamedTuple):
    """An operation as a row of the database.

    row: the row's number.
    council: the number that stands for its council in the tables.
    raw: its encoded envelope, without attachments.
    """

    row: int
    council: int
    id: bytes
    raw: bytes


class AttachmentLocation(msgspec.Struct, frozen=True, gc=False):
    """Identifies an attachment by the row of its operation, and by its index among the operation's contents."""

    row: int
    index: int

    @property
    def key(self) -> int:
        """The attachment's primary key in the database: one integer that combines `row` and `index`."""
        return self.row * KEYS_PER_OPERATION + self.index


class SavedAttachment(NamedTuple):
    """A text or file that is attached to an operation, with its place in the database.

    place: the operation's row number, and the attachment's position among that operation's attachments.
    """

    place: AttachmentLocation
    content: Content


@dataclass(slots=True)
class StoreBatch:
    """Changes that a node's database saves in one transaction, such as operations and attachments to add or delete."""

    operations: list[tuple[int, int, bytes, bytes]] = field(default_factory=list)
    """Operations to add, as rows with the fields of `SavedOperation`. Plain tuples are much faster in SQLite."""
    contents: list[tuple[AttachmentLocation, Content]] = field(default_factory=list)
    """Attachments to add: where each belongs, and its content."""
    missing: list[tuple[AttachmentLocation, int]] = field(default_factory=list)
    """Attachments that are missing on this node, with the number of their council."""
    erased: set[AttachmentLocation] = field(default_factory=set)
    rivals: list[tuple[int, bytes, bytes]] = field(default_factory=list)
    """Operations of other branches to add: the council's number, the operation's id, its envelope.

    A branch is one of several conflicting histories of a council.
    """
    dropped: list[int] = field(default_factory=list)
    """The rows of operations to delete."""
    receipts: list[tuple[bytes, int]] = field(default_factory=list)
    """The times at which operations arrived, as (id, ms since 1970), for those whose time a teller has to know.

    If an operation has a time already, that one is kept.
    """
    arrived: int | None = None
    """When `operations` reached this node (ms since 1970), which decides whether they are news."""
    _places: set[AttachmentLocation] = field(default_factory=set, init=False)
    """The places of the first `_indexed` items of `contents`. It is filled on demand, since few batches need it."""
    _indexed: int = field(default=0, init=False)

    def __bool__(self) -> bool:
        return bool(
            self.operations
            or self.contents
            or self.missing
            or self.erased
            or self.rivals
            or self.dropped
            or self.receipts
        )

    def has_attachment(self, place: AttachmentLocation) -> bool:
        """Return whether an attachment is about to be saved at this place."""
        self._places.update(added for added, _ in self.contents[self._indexed :])
        self._indexed = len(self.contents)
        return place in self._places

    def get_attachment_sizes(self, row: int) -> dict[int, int]:
        """Return the sizes of the attachments that are about to be saved with a new operation: index -> bytes.

        row: the operation's row number in the database.
        """
        if not self.operations or row < self.operations[0][0]:
            return {}
        return {place.index: len(content.data) for place, content in self.contents if place.row == row}


class Store(NodeMetadata):
    """The database of a node: the logs of its councils, the signatures of its teller, and other data."""

    def _prepare(self) -> None:
        wal = self.path.with_name(f"{self.path.name}-wal")
        # The last connection to close writes the log into the file. If there is still a log, a node was killed, or
        # ended while a backup was reading.
        self._has_erased_data = wal.exists() and wal.stat().st_size > 0
        super()._prepare()
        self._next_row = 1 + self._fetch_number("select coalesce(max(row), 0) from operations")
        self._is_unflushed = False
        self._arrival_times: ArrivalTimes | None = None
        self._short_texts: dict[int, Content] = {}  # Titles and names are cached, since pages show many.
        self._keys_by_prefix: dict[str, set[int]] = {}  # Prefix -> the keys of the contents that begin with it.

    # Logs of councils

    def load_council_numbers(self) -> dict[bytes, int]:
        """Return the number that stands for each council in the tables, by the council's id."""
        return {
            as_bytes(id): as_int(number)
            for id, number in self._fetch_all("select id, number from councils order by number")
        }

    def get_council_number(self, council: bytes) -> int:
        """Return the number that stands for a council in the tables. It is assigned at the first call."""
        self._execute("insert into councils (id) values (?) on conflict do nothing", (council,))
        return as_int(self._fetch_all("select number from councils where id = ?", (council,))[0][0])

    def save_council_number(self, council: bytes, number: int) -> None:
        """Store the short number that stands for a council's id in the tables, unless either is already in use."""
        self._execute("insert into councils (number, id) values (?, ?) on conflict do nothing", (number, council))

    def reserve_rows(self, count: int) -> range:
        """Reserve `count` row numbers in the table of operations, for new ones. The caller need not use them all."""
        first = self._next_row
        self._next_row = first + count
        return range(first, first + count)

    def save(self, batch: StoreBatch, *, wait_for_disk: bool = True) -> None:
        """Save everything in `batch`. When this returns, it is on disk; after `StoreFailed`, none of it is.

        With `wait_for_disk=False`, killing the process loses nothing, but a power cut may lose the latest changes,
        until `flush` or the next `save` that waits has returned.
        """
        self._check_place()
        with self._translate_errors(), nullcontext() if wait_for_disk else self._without_sync(), self._transaction():
            self._write(batch)
        self._update_caches(batch)
        if batch.operations and batch.arrived is not None and self._arrival_times is not None:
            self._arrival_times.add(batch.operations[0][0], batch.arrived)
        self._is_unflushed = not wait_for_disk
        if batch.erased:
            self._has_erased_data = True
            self.overwrite_erased()

    def get_arrival_times(self) -> ArrivalTimes:
        """Return when the operations reached this node. The first call reads that from the disk."""
        if self._arrival_times is None:
            self._arrival_times = ArrivalTimes(self.load_facts(ARRIVAL_PREFIX))
        return self._arrival_times

    def overwrite_erased(self) -> bool:
        """Remove erased data that is still in SQLite's write-ahead log, by emptying the log.

        Returns False while another program reads the file, for example for a backup. Then call it again later.
        """
        self._has_erased_data = self._has_erased_data and not self._checkpoint()
        return not self._has_erased_data

    def flush(self) -> None:
        """Wait until everything that was saved is on disk."""
        if self._is_unflushed:
            with self._translate_errors():
                # A commit that waits for the disk includes all earlier ones. This one changes nothing else.
                self._db.execute(f"pragma user_version={self._fetch_number('pragma user_version')}")
            self._is_unflushed = False

    def _write(self, batch: StoreBatch) -> None:
        executemany = self._db.executemany
        if batch.operations:
            grouped = len(batch.operations) // _ROWS_PER_STATEMENT * _ROWS_PER_STATEMENT
            executemany(
                _INSERT_OPERATIONS + _OPERATION_VALUES + f", {_OPERATION_VALUES}" * (_ROWS_PER_STATEMENT - 1),
                map(_flatten_operations, _split_groups(batch.operations[:grouped])),
            )
            executemany(_INSERT_OPERATIONS + _OPERATION_VALUES, batch.operations[grouped:])
        if batch.operations and batch.arrived is not None:
            # A table of their own would lock older programs out of the database.
            name = format_arrival_name(batch.operations[0][0])
            self._db.execute("delete from facts where name between ? and ?", (name, format_arrival_name(LAST_ROW)))
            self._db.execute("insert into facts (name, value) values (?, ?)", (name, b"%d" % batch.arrived))
        if batch.missing:
            executemany(
                "insert into wanted (key, council) values (?, ?) on conflict do nothing",
                [(place.key, council) for place, council in batch.missing],
            )
        if batch.contents:
            grouped = len(batch.contents) // _ROWS_PER_STATEMENT * _ROWS_PER_STATEMENT
            executemany(
                f"{_INSERT_CONTENTS} (?, ?, ?){', (?, ?, ?)' * (_ROWS_PER_STATEMENT - 1)} on conflict do nothing",
                map(_flatten_attachments, _split_groups(batch.contents[:grouped])),
            )
            executemany(
                f"{_INSERT_CONTENTS} (?, ?, ?) on conflict do nothing",
                [_flatten_attachments([attachment]) for attachment in batch.contents[grouped:]],
            )
            if self._fetch_all("select 1 from wanted limit 1"):
                executemany("delete from wanted where key = ?", [(place.key,) for place, _ in batch.contents])
        if batch.erased:
            keys = [(place.key,) for place in batch.erased]
            executemany("delete from contents where key = ?", keys)
            executemany("delete from wanted where key = ?", keys)
        if batch.rivals:
            executemany("insert into rivals (council, id, raw) values (?, ?, ?) on conflict do nothing", batch.rivals)
        if batch.receipts:
            executemany("insert into receipts (operation, at) values (?, ?) on conflict do nothing", batch.receipts)
        for row in batch.dropped:
            span = (row * KEYS_PER_OPERATION, row * KEYS_PER_OPERATION + KEYS_PER_OPERATION - 1)
            self._db.execute("delete from operations where row = ?", (row,))
            self._db.execute("delete from contents where key between ? and ?", span)
            self._db.execute("delete from wanted where key between ? and ?", span)

    def _update_caches(self, batch: StoreBatch) -> None:
        """Remove the attachments that a saved `batch` deleted from the caches of short texts and of prefix searches.

        Its new attachments are added to the cached results of `list_rows_by_prefix` if they match.
        """
        dropped = set(batch.dropped)
        deleted = {place.key for place in batch.erased}
        if dropped:
            indexed = set[int]().union(*self._keys_by_prefix.values())
            deleted |= {key for key in self._short_texts.keys() | indexed if key // KEYS_PER_OPERATION in dropped}
        for key in deleted:
            self._short_texts.pop(key, None)
        for prefix, keys in self._keys_by_prefix.items():
            keys -= deleted
            keys |= {place.key for place, content in batch.contents if _has_prefix(content.data, prefix)}

    def load_operation_chunks(self, at_once: int = 500, after: int = 0) -> Iterator[list[SavedOperation]]:
        """Yield the operations of all councils in lists of `at_once`, in the order in which they were saved.

        after: the row after which to start.
        """
        with self._translate_errors():
            cursor = self._db.execute(
                "select row, council, id, raw from operations where row > ? order by row", (after,)
            )
            while rows := list(islice(cursor, at_once)):
                yield list(map(SavedOperation._make, rows))

    def load_rows(self, council: int) -> dict[bytes, int]:
        """Return the row numbers of a council's operations, by their ids."""
        rows = self._fetch_all("select id, row from operations where council = ?", (council,))
        return {as_bytes(id): as_int(row) for id, row in rows}

    def list_attachment_ids(self, council: int) -> set[tuple[bytes, int]]:
        """Return a council's attachments on this node, as `(id of the operation, index)`."""
        query = f"select id, key from contents join operations on row = key / {KEYS_PER_OPERATION} where council = ?"
        return {(as_bytes(id), as_int(key) % KEYS_PER_OPERATION) for id, key in self._fetch_all(query, (council,))}

    def hash_logs(self, until: Mapping[int, int]) -> dict[int, LogHash]:
        """Return a hash of each council's operations and their row numbers, by the council's number.

        until: the council's number -> the last row that is included.
        """
        hashes = {council: LogHash() for council in until}
        with self._translate_errors():
            cursor = self._db.execute(
                "select row, council, id, raw from operations where row <= ? order by row", (max(until.values()),)
            )
            for council, saved in groupby(cursor, itemgetter(1)):
                if council in until:
                    hashes[council].add(one for one in saved if one[0] <= until[council])
        return hashes

    def load_raw(self, row: int) -> bytes:
        """Return the encoded signed operation (envelope) with this row number, without its attachments.

        Raises `StoreFailed` if the row does not exist.
        """
        rows = self._fetch_all("select raw from operations where row = ?", (row,))
        if not rows:
            raise self._build_loss_error()
        return as_bytes(rows[0][0])

    def load_raws(self, rows: Sequence[int]) -> list[bytes]:
        """Return the encoded signed operations (envelopes) with these row numbers, in order, without attachments."""
        raw_by_row: dict[int, bytes] = {}
        for first, last in _list_spans(rows):
            for row, raw in self._fetch_all("select row, raw from operations where row between ? and ?", (first, last)):
                raw_by_row[as_int(row)] = as_bytes(raw)
        try:
            return [raw_by_row[row] for row in rows]
        except KeyError:
            raise self._build_loss_error() from None

    def _build_loss_error(self) -> StoreFailed:
        return StoreFailed(f"{self.path} has lost an operation: another program has changed the file.")

    def find_attachment(self, place: AttachmentLocation) -> Content | None:
        """Return an attachment, or None if it is missing.

        place: the row of its operation, and its index there.
        """
        cached = self._short_texts.get(place.key)
        if cached is not None:
            return cached
        rows = self._fetch_all("select salt, data from contents where key = ?", (place.key,))
        if not rows:
            return None
        content = Content(as_bytes(rows[0][0]), as_bytes(rows[0][1]))
        if len(content.data) <= _MAX_CACHED_BYTES:
            if len(self._short_texts) == _MAX_CACHED_TEXTS:
                self._short_texts.clear()
            self._short_texts[place.key] = content
        return content

    def list_texts(self, first: int, last: int) -> list[tuple[AttachmentLocation, bytes]]:
        """Return the attachments of up to 16 KiB, such as comments, of a range of operations from all councils.

        first, last: the row numbers of the first and the last operation.
        """
        query = "select key, data from contents where key between ? and ? and length(data) <= ?"
        rows = self._fetch_all(
            query, (first * KEYS_PER_OPERATION, last * KEYS_PER_OPERATION + KEYS_PER_OPERATION - 1, _MAX_TEXT_BYTES)
        )
        return [(AttachmentLocation(*divmod(as_int(key), KEYS_PER_OPERATION)), as_bytes(data)) for key, data in rows]

    def list_rows_by_prefix(self, prefix: str) -> set[int]:
        """Return the row numbers of the operations with an attached text that begins with `prefix`.

        Leading spaces are ignored, and so are attachments of more than 16 KiB.
        """
        keys = self._keys_by_prefix.get(prefix)
        if keys is None:
            query = "select key, data from contents where length(data) <= ? and instr(data, ?)"
            rows = self._fetch_all(query, (_MAX_TEXT_BYTES, prefix.encode()))
            keys = self._keys_by_prefix[prefix] = {
                as_int(key) for key, data in rows if _has_prefix(as_bytes(data), prefix)
            }
        return {key // KEYS_PER_OPERATION for key in keys}

    def open_attachment(self, place: AttachmentLocation) -> AttachmentReader | None:
        """Return a reader that loads an attachment from the disk in pieces, or None if the attachment is missing.

        place: the row of its operation, and its index there.
        """
        rows = self._fetch_all("select salt, length(data) from contents where key = ?", (place.key,))
        if not rows:
            return None
        return AttachmentReader(
            as_bytes(rows[0][0]), as_int(rows[0][1]), partial(self._read_part, "contents", "data", place.key)
        )

    def load_small_attachments(self, rows: Sequence[int]) -> dict[int, dict[int, Content]]:
        """Return the attachments of up to 64 KiB, which can be sent with their operation: row -> index -> attachment.

        rows: the row numbers of the operations. The result can include other rows too.
        """
        attachments: dict[int, dict[int, Content]] = {}
        for first, last in _list_spans(rows):
            for key, salt, data in self._fetch_all(
                "select key, salt, data from contents where key between ? and ? and length(data) <= ?",
                (first * KEYS_PER_OPERATION, last * KEYS_PER_OPERATION + KEYS_PER_OPERATION - 1, MAX_INLINE),
            ):
                row, index = divmod(as_int(key), KEYS_PER_OPERATION)
                attachments.setdefault(row, {})[index] = Content(as_bytes(salt), as_bytes(data))
        return attachments

    def list_sizes(self, council: int) -> Iterator[tuple[int, int]]:
        """Yield the sizes of a council's operations and attachments, as `(row of the operation, bytes)`.

        Each attachment is yielded separately. The attachments of all other councils are yielded too, so the caller has
        to skip rows that it does not know.
        """
        with self._translate_errors():
            yield from self._db.execute("select row, length(raw) from operations where council = ?", (council,))
            # Selecting those of one council would take four times as long.
            yield from self._db.execute(f"select key / {KEYS_PER_OPERATION}, length(data) from contents")

    def load_attachment_sizes(self, row: int) -> dict[int, int]:
        """Return the sizes, in bytes, of an operation's attachments on this node, by index."""
        span = (row * KEYS_PER_OPERATION, row * KEYS_PER_OPERATION + KEYS_PER_OPERATION - 1)
        rows = self._fetch_all("select key, length(data) from contents where key between ? and ?", span)
        return {as_int(key) % KEYS_PER_OPERATION: as_int(size) for key, size in rows}

    def has_attachment(self, place: AttachmentLocation) -> bool:
        """Return whether an attachment is on this node.

        place: the row of its operation, and its index there.
        """
        return bool(self._fetch_all("select 1 from contents where key = ?", (place.key,)))

    def list_missing_attachments(self, council: int, limit: int, before: int | None = None) -> list[AttachmentLocation]:
        """Return up to `limit` attachments of a council that are missing on this node, the newest first.

        before: return only those of operations in earlier rows.
        """
        end = 2**63 - 1 if before is None else min(before * KEYS_PER_OPERATION, 2**63 - 1)
        return self._select_missing(council, 0, end, limit)

    def iterate_missing_attachments(self, council: int, begin: int, end: int) -> Iterator[AttachmentLocation]:
        """Yield a council's missing attachments whose `key` is in `range(begin, end)`, the newest first."""
        while places := self._select_missing(council, begin, end, limit=64):
            yield from places
            end = places[-1].key

    def _select_missing(self, council: int, begin: int, end: int, limit: int) -> list[AttachmentLocation]:
        query = "select key from wanted where council = ? and key >= ? and key < ? order by key desc limit ?"
        rows = self._fetch_all(query, (council, begin, end, limit))
        return [AttachmentLocation(*divmod(as_int(key), KEYS_PER_OPERATION)) for (key,) in rows]

    def list_rivals(self, council: int) -> list[tuple[bytes, bytes]]:
        """Return the stored operations from conflicting histories (branches) of a council, as `(id, envelope)`."""
        rows = self._fetch_all("select id, raw from rivals where council = ? order by id", (council,))
        return [(as_bytes(id), as_bytes(raw)) for id, raw in rows]

    def delete_rivals(self, council: int, ids: Sequence[bytes]) -> None:
        """Delete the copies of operations that have returned from another branch into the log."""
        if ids and not self.read_only:
            with self._translate_errors(), self._transaction():
                self._db.executemany("delete from rivals where council = ? and id = ?", [(council, id) for id in ids])
            self._has_erased_data = True
            self.overwrite_erased()

    def replace_rival(self, council: int, id: bytes, raw: bytes) -> None:
        """Overwrite the stored bytes of an operation from a conflicting history (branch) of a council.

        raw: the same operation encoded again, for example without attachments that are too large to send with it.
        """
        self._execute("update rivals set raw = ? where council = ? and id = ?", (raw, council, id))
        self._has_erased_data = True
        self.overwrite_erased()

    # Signatures of this node's teller

    def load_signed_epoch(self, council: bytes, number: int, previous: bytes = b"") -> bytes | None:
        """Return the envelope with which this node's teller signed a state of a council (epoch), or None if it has not.

        number: the epoch's number.
        previous: the digest of the epoch before it.
        """
        query = "select raw from signed_epochs where council = ? and number = ? and previous = ?"
        rows = self._fetch_all(query, (council, number, previous))
        return as_bytes(rows[0][0]) if rows else None

    def list_signed_epochs(self) -> set[tuple[bytes, int, bytes]]:
        """Return the epochs that this node's teller has signed, each as the arguments of `load_signed_epoch`."""
        rows = self._fetch_all("select council, number, previous from signed_epochs")
        return {(as_bytes(council), as_int(number), as_bytes(previous)) for council, number, previous in rows}

    def save_signed_epoch(self, council: bytes, number: int, raw: bytes) -> bytes:
        """Save a state of a council (epoch) that the teller has signed, and return the envelope to publish.

        Call this before publishing. If an envelope was saved before for the same number and previous epoch, that one is
        returned instead of `raw`, so that the teller never publishes two.
        """
        previous = read_previous_digest(raw)
        self._execute(
            "insert into signed_epochs (council, number, previous, raw) values (?, ?, ?, ?) on conflict do nothing",
            (council, number, previous, raw),
        )
        return self.load_signed_epoch(council, number, previous) or raw

    def load_receipts(self, after: int = -1) -> dict[bytes, int]:
        """Return the recorded arrival times that are later than `after` (ms since 1970), by operation id."""
        rows = self._fetch_all("select operation, at from receipts where at > ?", (after,))
        return {as_bytes(operation): as_int(at) for operation, at in rows}

    def find_receipt(self, operation: bytes) -> int | None:
        """Return the recorded arrival time of an operation (ms since 1970), or None."""
        rows = self._fetch_all("select at from receipts where operation = ?", (operation,))
        return as_int(rows[0][0]) if rows else None

    def replace_receipts(self, times: Mapping[bytes, int]) -> None:
        """Change the arrival times (ms since 1970) of those of these operations that have one."""
        with self._transaction():
            self._db.executemany(
                "update receipts set at = ? where operation = ?", [(at, id) for id, at in times.items()]
            )

    def find_latest_receipt(self) -> int:
        """Return the latest recorded arrival time (ms since 1970), or 0."""
        with self._translate_errors():
            return self._fetch_number("select coalesce(max(at), 0) from receipts")


def _has_prefix(data: bytes, prefix: str) -> bool:
    return (
        len(data) <= _MAX_TEXT_BYTES
        and prefix.encode() in data
        and data.decode("utf-8", "replace").lstrip().startswith(prefix)
    )


def _split_groups(rows: Sequence[_Row]) -> Iterator[Sequence[_Row]]:
    """Split database rows into groups of `_ROWS_PER_STATEMENT`, so that one SQL statement can insert each group."""
    return (rows[start : start + _ROWS_PER_STATEMENT] for start in range(0, len(rows), _ROWS_PER_STATEMENT))


# Python's sqlite3 accepts a bytearray directly. For bytes it first looks for an adapter, which takes longer than
# copying them and writing the row.


def _flatten_operations(rows: Sequence[tuple[int, int, bytes, bytes]]) -> list[object]:
    """Return the row number, council, id and bytes of several operations as one flat list, for one SQL `insert`."""
    return [value for row, council, id, raw in rows for value in (row, council, bytearray(id), bytearray(raw))]


def _flatten_attachments(rows: Sequence[tuple[AttachmentLocation, Content]]) -> list[object]:
    """Return the values of several attachments as one flat list, for a statement that inserts them all."""
    return [
        value
        for place, content in rows
        for value in (place.row * KEYS_PER_OPERATION + place.index, bytearray(content.salt), bytearray(content.data))
    ]


def _list_spans(rows: Sequence[int]) -> list[tuple[int, int]]:
    """Group row numbers that are close together into ranges, as (first, last).

    A few unneeded rows cost less than another query.
    """
    spans: list[tuple[int, int]] = []
    for row in sorted(rows):
        if spans and row - spans[-1][1] <= _MAX_GAP:
            spans[-1] = (spans[-1][0], row)
        else:
            spans.append((row, row))
    return spans
