"""Read the councils of a node: their state in memory, and their logs on disk."""

from bisect import bisect_right
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from types import MappingProxyType

from folkmoot.engine.councils import branch_choice, state_cache, verified_votes
from folkmoot.engine.councils.replay import ReportProgress, replay
from folkmoot.engine.councils.stored_council import AttachmentCursor, MissingAttachment, StoredCouncil
from folkmoot.engine.storage.arrival_times import ArrivalTimes
from folkmoot.engine.storage.attachment_reader import AttachmentReader
from folkmoot.engine.storage.metadata import SavedPeer
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import OperationId, format_operation_id
from folkmoot_protocol.log.operation import Content, Envelope


class CouncilReader:
    """Reads the councils in a node's database. `CouncilService` extends it with methods that change them."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._stored: dict[bytes, StoredCouncil] = {}
        self._councils: dict[bytes, Council] = {}

    def load_councils(self, report: ReportProgress | None = None) -> int:
        """Load all councils from the store, and return the number of their operations.

        Raises `Refused` if the saved data is inconsistent.

        report: called repeatedly while the logs are read.
        """
        return self._load_councils(report=report)

    def _load_councils(self, only: Collection[bytes] | None = None, report: ReportProgress | None = None) -> int:
        abandoned = replay(self._store, self._stored, self._add_council, only, report)
        for council, stored in self._stored.items():
            if only is not None and council not in only:
                continue
            if stored.council.choices:
                branch_choice.move_to_rivals(stored, abandoned.get(council, ()), self._store)
                branch_choice.restore_from_rivals(stored, self._store)
            state_cache.save_state(self._store, stored)
        return sum(len(stored.council.dag.ids) for stored in self._stored.values())

    def _add_council(self, council: Council, number: int) -> StoredCouncil:
        stored = self._stored[council.id] = StoredCouncil(self._store, council, number)
        self._councils[council.id] = council
        verified_votes.load_verified_votes(self._store, council)
        return stored

    @property
    def councils(self) -> Mapping[bytes, Council]:
        """The councils on this node, by id. This is a read-only view that changes with them."""
        return MappingProxyType(self._councils)

    def get_council(self, council: bytes) -> Council:
        """Return the council with this id. Raises `Refused` if it is not on this node."""
        state = self._councils.get(council)
        if state is None:
            raise Refused("unknown-council", f"This node does not have the council {format_operation_id(council)}.")
        return state

    def get_heads(self, council: bytes, needs: Sequence[bytes] = ()) -> Heads:
        """Return the position of a new operation in a council's log: its dependencies, its depth and its epoch.

        The depth is 1 more than the highest among these operations. The epoch is the latest one on which it builds.
        Raises `Refused` if the council or one of `needs` is missing on this node.

        needs: the ids of operations that the new one has to build on.
        """
        heads = self.get_council(council).draft(needs)
        if isinstance(heads, Refusal):
            raise Refused(heads.rule, heads.message)
        return heads

    def find_envelope(self, council: bytes, operation: bytes) -> Envelope | None:
        """Return an operation with the attachments that are on this node and fit into its envelope, or None.

        None means that the operation itself is missing.
        """
        stored = self._stored.get(council)
        return None if stored is None else stored.find_envelope(operation)

    def get_rows(self, council: bytes) -> Sequence[int]:
        """Return the database row of each operation of a council, in the order of `dag.ids`. The rows ascend.

        Unlike a position in the log, a row stays the same when the node restarts.
        """
        return self._stored[council].rows

    def get_arrival_times(self) -> ArrivalTimes:
        """Return when the rows of `get_rows` reached this node."""
        return self._store.get_arrival_times()

    def count_until_row(self, council: bytes, row: int) -> int:
        """Return the position in a council's log of the first operation that was saved after the database row `row`."""
        return bisect_right(self.get_rows(council), row)

    def get_epoch_parts(self, council: bytes, operation: bytes) -> tuple[bytes, bytes]:
        """Return the encoded record of an epoch and its encoded signatures.

        operation: the id of the operation that contains the epoch. It has to be on this node.
        """
        envelope = self._stored[council].find_envelope(operation)
        assert envelope is not None, "an epoch that is held has an operation that is kept"
        return envelope.get_content("record"), envelope.get_content("signatures")

    def load_envelopes(self, council: bytes, operations: Sequence[bytes], *, with_texts: bool = True) -> list[bytes]:
        """Return the encoded envelopes of those operations that are on this node, in the given order.

        with_texts: whether to include small attachments, which contain what members wrote.
        """
        return self._stored[council].load_envelopes(operations, with_texts=with_texts)

    def list_envelopes(self, council: bytes) -> Iterator[Envelope]:
        """Yield all stored operations of a council with their small attachments, in `(depth, id)` order."""
        return self._stored[council].list_envelopes()

    def find_attachment(self, council: bytes, operation: bytes, index: int) -> Content | None:
        """Return an attachment, or None if it has not arrived or was erased."""
        stored = self._stored.get(council)
        return None if stored is None else stored.find_attachment(operation, index)

    def list_operations_by_prefix(self, council: bytes, prefix: str) -> list[OperationId]:
        """Return the ids of operations with a small attachment that begins with `prefix`, ignoring leading spaces.

        The result is cached, so the texts are only read once.
        """
        stored = self._stored.get(council)
        return [] if stored is None else stored.list_operations_by_prefix(prefix)

    def list_texts(self, council: bytes, begin: int, end: int) -> Iterator[tuple[OperationId, int, bytes]]:
        """Yield the small attachments in a part of a council's log, as (operation id, index of the attachment, bytes).

        begin, end: the range of positions in the log. This is much faster than reading the attachments one by one.
        """
        stored = self._stored.get(council)
        return iter(()) if stored is None else stored.list_texts(begin, end)

    def open_attachment(self, council: bytes, operation: bytes, index: int) -> AttachmentReader | None:
        """Return a reader that loads an attachment from the disk in pieces, or None if the attachment is missing."""
        stored = self._stored.get(council)
        return None if stored is None else stored.open_attachment(operation, index)

    def get_author_free_bytes(self, council: bytes, author: bytes) -> float:
        """Return how many more bytes the owner of a device may attach in a council under its charter.

        author: the key of the device.
        """
        quota = self._stored[council].quota
        return max(quota.get_guaranteed_bytes(), quota.get_author_free_bytes(author))

    def list_missing_attachments(
        self, council: bytes, limit: int = 256, *, cursor: AttachmentCursor | None = None
    ) -> list[MissingAttachment]:
        """Return up to `limit` attachments of a council that this node should still fetch, the newest first.

        Erased attachments are left out, and so are those of members who have used up their storage.

        cursor: if given, the second half of the list continues there, and moves it on. Attachments that no node has
            then hide no older ones.
        """
        return self._stored[council].list_missing_attachments(limit, cursor)

    def select_incomplete(self, council: bytes, operations: Iterable[bytes]) -> set[bytes]:
        """Return those of these operations that are here, and have an attachment that this node should still fetch."""
        return self._stored[council].select_incomplete(operations)

    def list_absent_attachments(
        self, council: bytes, before: int, limit: int
    ) -> tuple[list[tuple[bytes, int]], int | None]:
        """Return a page of the missing attachments that were not erased, as `(operation, index)`, the newest first.

        The second result is the value of `before` for the next page, or None after the last. The first page has 0.
        """
        return self._stored[council].list_absent_attachments(before, limit)

    def list_rivals(self, council: bytes) -> list[tuple[bytes, bytes]]:
        """Return the stored operations of a council that belong to its other branches: `(operation id, envelope)`.

        A branch is one of several conflicting histories of a council.
        """
        stored = self._stored[council]
        return [(id, raw) for id, raw in self._store.list_rivals(stored.number) if id not in stored.council]

    def count_new_rivals(self, council: bytes) -> int:
        """Count the operations of other branches that were seen since the user last decided to stay on this one.

        A branch is one of several conflicting histories of a council.
        """
        known = branch_choice.load_seen_rivals(self._store, council)
        return sum(id not in known for id, _ in self.list_rivals(council))

    # Data that is local to this node

    def petnames(self) -> dict[bytes, str]:
        """Return the names that local users gave to other people, by person key."""
        return self._store.petnames()

    def load_fact(self, name: str) -> bytes | None:
        """Return the value that `CouncilService.save_fact` saved under a name, or None."""
        return self._store.load_fact(name)

    def peers(self) -> list[SavedPeer]:
        """Return all other nodes that this node knows."""
        return self._store.load_peers()

    def get_data_folder(self) -> Path:
        """Return the folder that has the store, which is the node's home."""
        return self._store.path.parent

    def disk_bytes(self) -> int:
        """Return the size of the store on disk, in bytes."""
        return self._store.size()

    def get_content_bytes(self) -> int:
        """Return the size of the stored data, in bytes, without the free space that deleted data has left behind."""
        return self._store.get_content_bytes()
