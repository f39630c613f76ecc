"""Connect one council with its operations on disk.

The council numbers its operations in the order in which they were inserted, the store in the order of saving across all
councils. This module translates between the two.
"""

from array import array
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain
from operator import attrgetter
from typing import Final

from folkmoot.engine.councils.storage_quota import StorageQuota
from folkmoot.engine.storage.attachment_reader import AttachmentReader
from folkmoot.engine.storage.log_hash import LogHash
from folkmoot.engine.storage.store import AttachmentLocation, SavedAttachment, SavedOperation, Store, StoreBatch
from folkmoot_protocol.codec import encode_bytes_head
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import OperationId
from folkmoot_protocol.log.operation import (
    ATTACHMENT,
    MAX_CONTENTS,
    MAX_INLINE,
    Content,
    ContentRef,
    Envelope,
    decode_envelope,
    select_inline_contents,
    verify_content,
)

OVER_QUOTA: Final = Refusal("storage", "its author has used all the space that the charter gives each member.")
_MAX_KEY: Final = 2**63 - 1
_MAX_MISSING: Final = 100_000  # The most missing attachments to scan for ones that fit the quota.


@dataclass(frozen=True, slots=True)
class MissingAttachment:
    """An attachment that is missing on this node.

    index: its position among the operation's contents.
    reference: its signed hash and size.
    """

    operation: OperationId
    index: int
    reference: ContentRef


@dataclass(slots=True)
class AttachmentCursor:
    """How far one peer has been asked for a council's older missing attachments.

    start: where in the log to begin, from 0 to below 1. If it is random, short connections cover the whole log too.
    key: that of the last `AttachmentLocation` that was examined.
    """

    start: float
    key: int | None = None


# CBOR: the first byte of a list of fewer than 24 items, and null.
_CBOR_LIST: Final = 0x80
_SHORT_LIST: Final = 24
_get_sort: Final = attrgetter("sort")
_CBOR_NULL: Final = b"\xf6"
_EMPTY_CONTENTS: Final = [bytes((_CBOR_LIST + count,)) + _CBOR_NULL * count for count in range(_SHORT_LIST)]


def _find_contents(raw: bytes) -> int:
    """Return the offset of the list of contents in an encoded envelope, which has to be valid.

    raw: the envelope.
    """
    # 0x83, then the header as a byte string of at least 24 bytes, then 0x58 0x40 and the signature.
    return 69 + raw[2] if raw[1] == 0x58 else 70 + int.from_bytes(raw[2:4], "big")


def may_lack_contents(envelope: bytes) -> bool:
    """Return False if a valid encoded envelope certainly has all its contents, without decoding it."""
    return envelope.find(_CBOR_NULL, _find_contents(envelope)) >= 0


class StoredCouncil:
    """A council, together with the rows of its operations in the store.

    `number` is the council's number in the store. Changes are added to a `StoreBatch`, which the caller saves.
    """

    def __init__(self, store: Store, council: Council, number: int) -> None:
        self.council = council
        self.number = number
        self._store = store
        self.quota = StorageQuota(council, self._list_sizes, store.size, store.measure_free)
        self.rows = array("q")
        """The row of each operation in the store, in the order in which the council numbers its operations."""
        self.log_hash = LogHash()
        """Covers the operations from which the state was made, as they were read or written. The disk may differ."""
        self.cached_count = 0
        """How many of the operations the state's cache on disk includes."""

    def add_loaded(self, row: int, operations: Sequence[SavedOperation]) -> None:
        """Record that consecutive operations from the store were inserted into the council's log, from `row` on."""
        self._set_rows(row, [saved.row for saved in operations])
        self.log_hash.add(operations)

    def _set_rows(self, row: int, store_rows: Sequence[int]) -> None:
        """Record in which database rows some consecutive operations of the council's log are stored.

        row: the first operation's position in the log.
        store_rows: the database row number of each operation.
        """
        self.rows[row:] = array("q", store_rows)

    def _find_row(self, operation: bytes) -> int | None:
        row = self.council.dag.rows.get(operation)
        return None if row is None else self.rows[row]

    # Reading

    def find_envelope(self, operation: bytes) -> Envelope | None:
        """Load an operation by its id, with its small attachments. Returns None if this node does not have it.

        Attachments that have not arrived, or are too large for an envelope, are left out.
        """
        store_row = self._find_row(operation)
        return None if store_row is None else self._load_envelope(store_row)

    def load_envelopes(self, operations: Sequence[bytes], *, with_texts: bool = True) -> list[bytes]:
        """Return the encoded envelopes of those operations that are on this node, in the given order.

        with_texts: whether to include their small attachments.
        """
        store_rows = self.rows
        rows = [store_rows[row] for row in map(self.council.dag.rows.get, operations) if row is not None]
        raws = self._store.load_raws(rows)
        if not with_texts:
            return raws
        offsets = list(map(_find_contents, raws))
        with_contents = [
            store_row for store_row, raw, offset in zip(rows, raws, offsets, strict=True) if raw[offset] != _CBOR_LIST
        ]
        if not with_contents:
            return raws
        small = self._store.load_small_attachments(with_contents)
        return [
            raw if raw[offset] == _CBOR_LIST else _insert_attachments(raw, offset, small.get(store_row, {}))
            for store_row, raw, offset in zip(rows, raws, offsets, strict=True)
        ]

    def list_envelopes(self) -> Iterator[Envelope]:
        """Yield all stored operations with their small attachments, in the log's topological `(depth, id)` order."""
        for row in self.council.dag.kept_rows():
            yield self._load_envelope(self.rows[row])

    def _load_envelope(self, store_row: int) -> Envelope:
        return _build_envelope(
            self._store.load_raw(store_row), self._store.load_small_attachments([store_row]).get(store_row, {})
        )

    def find_attachment(self, operation: bytes, index: int) -> Content | None:
        """Return an attachment, or None if it is missing."""
        place = self._find_place(operation, index)
        return None if place is None else self._store.find_attachment(place)

    def list_operations_by_prefix(self, prefix: str) -> list[OperationId]:
        """Return the ids of operations with a small attachment that begins with `prefix`, ignoring leading spaces.

        Only operations of this council are included.
        """
        positions = {row: bisect_left(self.rows, row) for row in self._store.list_rows_by_prefix(prefix)}
        count = len(self.rows)
        ids = self.council.dag.ids
        return [ids[index] for row, index in positions.items() if index < count and self.rows[index] == row]

    def list_texts(self, begin: int, end: int) -> Iterator[tuple[OperationId, int, bytes]]:
        """Yield the small attachments in a part of the council's log, as (operation id, index, bytes).

        begin, end: the range of positions in the log. index: the attachment's position among the operation's contents.
        """
        ids = dict(zip(self.rows[begin:end], self.council.dag.ids[begin:end], strict=True))
        for place, data in self._store.list_texts(min(ids), max(ids)) if ids else ():
            if place.row in ids:
                yield ids[place.row], place.index, data

    def open_attachment(self, operation: bytes, index: int) -> AttachmentReader | None:
        """Return a reader that loads an attachment from the disk in pieces, or None if the attachment is missing."""
        place = self._find_place(operation, index)
        return None if place is None else self._store.open_attachment(place)

    def _find_place(self, operation: bytes, index: int) -> AttachmentLocation | None:
        """Return where the store keeps an attachment, or None if the operation is missing or the index is out of range.

        The index may be any number, since it can come from a request.
        """
        store_row = self._find_row(operation)
        return None if store_row is None or not 0 <= index < MAX_CONTENTS else AttachmentLocation(store_row, index)

    def list_missing_attachments(self, limit: int, cursor: AttachmentCursor | None = None) -> list[MissingAttachment]:
        """As `CouncilReader.list_missing_attachments`."""
        newest_count = limit if cursor is None else (limit + 1) // 2
        newest, end = self._select_fitting(self._iterate_missing(0, _MAX_KEY), newest_count)
        if cursor is None or end is None:
            return newest
        if cursor.key is None:
            cursor.key = AttachmentLocation(self.rows[int(cursor.start * len(self.rows))] + 1, 0).key
        middle = min(cursor.key, end)
        places = chain(self._iterate_missing(0, middle), self._iterate_missing(middle, end))
        older, cursor.key = self._select_fitting(places, limit - len(newest))
        return newest + older

    def select_incomplete(self, operations: Iterable[bytes]) -> set[bytes]:
        """As `CouncilReader.select_incomplete`."""
        incomplete: set[bytes] = set()
        newest = self._store.list_missing_attachments(self.number, 1)
        for operation in operations if newest else ():
            store_row = self._find_row(operation)
            if store_row is None or store_row > newest[0].row:
                continue
            begin = AttachmentLocation(store_row, 0).key
            fitting, _ = self._select_fitting(self._iterate_missing(begin, begin + MAX_CONTENTS), 1)
            if fitting:
                incomplete.add(operation)
        return incomplete

    def _iterate_missing(self, begin: int, end: int) -> Iterator[AttachmentLocation]:
        return self._store.iterate_missing_attachments(self.number, begin, end)

    def _select_fitting(
        self, places: Iterator[AttachmentLocation], limit: int
    ) -> tuple[list[MissingAttachment], int | None]:
        """Return up to `limit` attachments that fit the quota, and the last key examined. None if `places` ran out."""
        missing: list[MissingAttachment] = []
        examined = 0
        for count, place in enumerate(places, 1):
            row = bisect_left(self.rows, place.row)
            free_bytes = self.quota.get_free_bytes(row)
            if free_bytes > 0:  # Attachments that exceed a quota must not keep others from being fetched.
                examined += 1
                reference = decode_envelope(self._store.load_raw(place.row)).operation.contents[place.index]
                if reference.size <= free_bytes:
                    missing.append(MissingAttachment(self.council.dag.ids[row], place.index, reference))
            if len(missing) >= limit or examined >= 4 * limit or count >= _MAX_MISSING:
                return missing, place.key
        return missing, None

    def list_absent_attachments(self, before: int, limit: int) -> tuple[list[tuple[bytes, int]], int | None]:
        """As `CouncilReader.list_absent_attachments`. `limit` must exceed the number of an operation's contents."""
        places = self._store.list_missing_attachments(self.number, limit, before or None)
        absent = [(bytes(self.council.dag.ids[bisect_left(self.rows, place.row)]), place.index) for place in places]
        # The page may have ended among the attachments of one operation.
        return absent, places[-1].row + 1 if len(places) == limit else None

    # Writing

    def add_operations(
        self, envelopes: Sequence[tuple[Envelope, bytes]], row: int, batch: StoreBatch, *, is_local: bool = False
    ) -> bool:
        """Add new operations with their contents to `batch`. Returns whether an attachment still has to be fetched.

        envelopes: the operations, as `(envelope, canonical bytes)`.
        row: the first one's position in the council's log.
        is_local: whether a local user submitted them; then the council's limit for attachments was checked before.
            Otherwise, attachments of authors who exceed it are left out.
        """
        first = len(batch.operations)
        must_fetch = self._add_to_batch(envelopes, row, batch, is_local=is_local)
        self.log_hash.add(batch.operations[first:])
        return must_fetch

    def _add_to_batch(
        self, envelopes: Sequence[tuple[Envelope, bytes]], row: int, batch: StoreBatch, *, is_local: bool
    ) -> bool:
        store_rows = self._store.reserve_rows(len(envelopes))
        self.quota.begin(row)
        self._set_rows(row, store_rows)
        if not any(envelope.contents for envelope, _ in envelopes):
            number = self.number
            batch.operations += [
                (store_row, number, envelope.operation.id, data)
                for store_row, (envelope, data) in zip(store_rows, envelopes, strict=True)
            ]
            self.quota.add_all(row, [len(data) for _, data in envelopes])
            return False
        is_within_quota = self.quota.can_store(row, [len(data) for _, data in envelopes])
        if (is_within_quota or is_local) and self._save_complete(envelopes, row, store_rows, batch):
            return False
        incomplete = [
            self._save_operation(envelope, data, position, store_row, batch, is_local)
            for position, store_row, (envelope, data) in zip(
                range(row, row + len(envelopes)), store_rows, envelopes, strict=True
            )
        ]
        return any(incomplete)

    def _save_complete(
        self, envelopes: Sequence[tuple[Envelope, bytes]], row: int, store_rows: range, batch: StoreBatch
    ) -> bool:
        """Add operations to `batch` if all their attachments are here, which is the usual case, and return True.

        Otherwise add nothing, and return False. The caller has checked that there is room.

        envelopes: each with its bytes.
        row: the first operation's position in the council's log.
        store_rows: the operations' rows in the store.
        """
        number = self.number
        operations = []
        attached = []
        sizes = []
        for store_row, (envelope, data) in zip(store_rows, envelopes, strict=True):
            operation = envelope.operation
            contents = envelope.contents
            index = size = 0
            for content in contents:
                if content is None or not content.salt:
                    return False
                attached.append((AttachmentLocation(store_row, index), content))
                size += len(content.data)
                index += 1  # `enumerate` takes longer than the rest of this loop
            if index:
                if index >= _SHORT_LIST:
                    return False
                header_size = len(operation.header)
                data = data[: header_size + (69 if header_size < 256 else 70)] + _EMPTY_CONTENTS[index]
            sizes.append(size + len(data))
            operations.append((store_row, number, operation.id, data))
        batch.operations += operations
        batch.contents += attached
        self.quota.add_all(row, sizes)
        return True

    def _save_operation(
        self, envelope: Envelope, data: bytes, row: int, store_row: int, batch: StoreBatch, is_local: bool
    ) -> bool:
        """Save an operation and its contents. Returns whether an attachment has to be fetched.

        row: its position in the council's log.
        store_row: its row in the store.
        is_local: whether a local user submitted it.
        """
        operation = envelope.operation
        contents = envelope.contents
        stripped = _strip_attachments(envelope, data) if contents else data
        batch.operations.append((store_row, self.number, operation.id, stripped))
        must_fetch = False
        free_bytes = initial_free_bytes = self.quota.get_free_bytes(row) if contents else 0
        # Only a copy of something else can be erased on arrival, and `apply_deletions` follows in the same batch.
        for index, (reference, content) in enumerate(zip(operation.contents, contents, strict=True)):
            if reference.sort != ATTACHMENT:
                continue
            if content is None or (not is_local and reference.size > free_bytes):
                batch.missing.append((AttachmentLocation(store_row, index), self.number))
                must_fetch |= reference.size <= free_bytes
            else:
                free_bytes -= reference.size
                batch.contents.append(SavedAttachment(AttachmentLocation(store_row, index), content))
        self.quota.add(row, len(stripped) + initial_free_bytes - free_bytes)
        return must_fetch

    def fill_attachments(self, envelope: Envelope, batch: StoreBatch) -> frozenset[int]:
        """Save the attachments in an envelope that this node lacked, although it had the operation.

        Returns their indexes.
        """
        operation = envelope.operation.id
        store_row = self._find_row(operation)
        if store_row is None:
            return frozenset()
        filled = set()
        for index, content in enumerate(envelope.contents):
            if content is None or not content.salt:
                continue
            place = AttachmentLocation(store_row, index)
            if self._store.has_attachment(place) or batch.has_attachment(place):
                continue  # A second copy must not count against the author's quota again.
            if index not in self.council.erased(operation) and self._can_store(operation, len(content.data)):
                batch.contents.append(SavedAttachment(place, content))
                filled.add(index)
        return frozenset(filled)

    def add_attachment(self, operation: bytes, index: int, content: Content, batch: StoreBatch) -> Refusal | None:
        """Save an attachment that arrived separately from its operation. Returns None, or the reason for refusing it.

        It is refused, for example, if it does not match the signed hash, or was erased.
        """
        store_row = self._find_row(operation)
        if store_row is None:
            return Refusal("unknown-operation", "this node does not have that operation.")
        references = decode_envelope(self._store.load_raw(store_row)).operation.contents
        if not 0 <= index < len(references) or references[index].sort != ATTACHMENT:
            return Refusal("unknown-content", "the operation has no such attachment.")
        if index in self.council.erased(operation):
            return Refusal("erased", "that attachment was deleted, and cannot be added again.")
        try:
            verify_content(content.data, content.salt, references[index])
        except Malformed as error:
            return Refusal(error.rule, error.message)
        if self._store.has_attachment(AttachmentLocation(store_row, index)):
            return None  # The sender missed the confirmation, and sent the attachment again.
        if not self._can_store(operation, len(content.data)):
            return OVER_QUOTA
        batch.contents.append(SavedAttachment(AttachmentLocation(store_row, index), content))
        return None

    def _can_store(self, operation: bytes, size: int) -> bool:
        """Return whether `size` more bytes of attachments fit into the storage quota of an operation's author.

        If they do, add them to what the author has used.
        """
        row = self.council.dag.rows[operation]
        if size > self.quota.get_free_bytes(row):
            return False
        self.quota.add(row, size)
        return True

    def _list_sizes(self) -> Iterator[tuple[int, int]]:
        rows = {store_row: row for row, store_row in enumerate(self.rows)}
        for store_row, size in self._store.list_sizes(self.number):
            if store_row in rows:
                yield rows[store_row], size

    def apply_deletions(self, events: Sequence[operation_outcomes.LogEvent], batch: StoreBatch) -> None:
        """Add to `batch` the deletion of the attachments and operations that `events` report as erased or forgotten.

        An operation is forgotten when it is removed from the log because no one needs it any more.
        """
        for event in events:
            if isinstance(event, operation_outcomes.AttachmentsErased):
                store_row = self._find_row(event.operation)
                if store_row is not None:
                    erased = {AttachmentLocation(store_row, index) for index in event.indices} - batch.erased
                    sizes = self._store.load_attachment_sizes(store_row) | batch.get_attachment_sizes(store_row)
                    freed = sum(
                        [size for index, size in sizes.items() if AttachmentLocation(store_row, index) in erased]
                    )
                    self.quota.free(self.council.dag.rows[event.operation], freed)
                    batch.erased |= erased
            elif isinstance(event, operation_outcomes.OperationsForgotten):
                forgotten = set(event.operations)
                self.quota.reset()
                batch.dropped += [self.rows[row] for row, id in enumerate(self.council.dag.ids) if id in forgotten]


def _build_envelope(raw: bytes, small: dict[int, Content]) -> Envelope:
    """Return the envelope that is encoded in `raw`, with the small attachments that are stored separately.

    small: the attachments by index.
    """
    bare = decode_envelope(raw)
    contents = [small.get(index, content) for index, content in enumerate(bare.contents)]
    return Envelope(bare.operation, select_inline_contents(contents))


def _insert_attachments(raw: bytes, offset: int, small: dict[int, Content]) -> bytes:
    """Return an encoded envelope with the small attachments that are stored separately.

    offset: the offset of the list of contents in `raw`.
    small: the attachments by index.
    """
    count = raw[offset] - _CBOR_LIST
    if not 0 < count < _SHORT_LIST or raw[offset + 1 :] != _CBOR_NULL * count:
        return _build_envelope(raw, small).encode()  # The fast path only handles short lists of attachments.
    free_bytes = MAX_INLINE
    pieces = [raw[: offset + 1]]
    for index in range(count):
        content = small.get(index)
        if content is None or len(content.data) > free_bytes:
            pieces.append(_CBOR_NULL)
        else:
            free_bytes -= len(content.data)
            pieces += (b"\x82\x50", content.salt, encode_bytes_head(len(content.data)), content.data)
    return b"".join(pieces)


def _strip_attachments(envelope: Envelope, data: bytes) -> bytes:
    """Return an envelope's bytes without the attachments. Contents that are not attachments remain."""
    count = len(envelope.contents)
    if count < _SHORT_LIST and not any(map(_get_sort, envelope.operation.contents)):  # All contents are attachments.
        return data[: _find_contents(data)] + _EMPTY_CONTENTS[count]
    parts = tuple([None if content is None or content.salt else content for content in envelope.contents])
    return Envelope(envelope.operation, parts).encode()
