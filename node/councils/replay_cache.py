"""Cache summaries of discussions in the log, so that a node does not read all of them at each start.

The log is read in chunks. Each is identified by a hash of everything in one council up to its end, so a summary is only
valid if nothing in or before the chunk has changed. If it is invalid or damaged, the chunk is read normally, and a new
summary is saved.
"""

import logging
import sys
from collections import Counter
from collections.abc import Iterable, Sequence
from hashlib import sha256
from typing import Final

import msgspec

from node.councils import branch_choice
from node.errors import StoreFailed
from node.storage.store import SavedOperation, Store
from protocol.council.council import Council
from protocol.council.operations.kinds import OPERATION_KINDS
from protocol.council.replay_summary import SUMMARY_VERSION, ReplaySummary, build_replay_summary

log = logging.getLogger("folkmoot.gists")

_MIN_OPERATIONS: Final = 64
"""The smallest number of operations for which a summary is cached. Fewer are read from the log just as fast."""
_HASH_BYTES: Final = 32


class CachedChunk:
    """The cache for one chunk of a council's log, which saves decoding its operations again when the node starts.

    It has one summary for each run of consecutive comments and accounting entries.

    known: the summaries from an earlier start, or None.
    fresh: the list to which new summaries are added, or None to create none.
    """

    def __init__(self, known: Iterable[ReplaySummary] | None = None, fresh: list[ReplaySummary] | None = None) -> None:
        self._known = iter(known or ())
        self._fresh = fresh

    def take_summary(self) -> ReplaySummary | None:
        """Return the cached summary of the next run of comments and accounting entries in this chunk of the log.

        Returns None if there is none, in which case the caller has to decode the operations.
        """
        return next(self._known, None)

    def add_summary(self, council: Council, count: int) -> None:
        """Summarize the last `count` operations of a council for the cache, unless this chunk is not cached."""
        if self._fresh is not None:
            self._fresh.append(build_replay_summary(council, count))


class ReplayCache:
    """A cache that speeds up loading the councils' logs at startup, by summarizing comments and accounting entries.

    Use each instance for a single pass over the logs, from their beginning.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self._past: dict[int, bytes] = {}  # council's number -> hash of everything that was read of it
        self._chunks: Counter[int] = Counter()
        self._fresh: dict[str, tuple[bytes, list[ReplaySummary]]] = {}

    def open_chunk(self, council: bytes, some: Sequence[SavedOperation]) -> CachedChunk:
        """Return the cached summaries for a chunk of a council's log.

        They are only found if the chunk has the same operations at each start.

        some: the operations in the chunk.
        """
        number = some[0].council
        past = self._past.get(number)
        if past is None:
            chosen = sorted(branch_choice.load_choices(self._store, council).items())
            # Kinds of operations that an older program did not know may have a meaning now.
            past = msgspec.msgpack.encode((SUMMARY_VERSION, sys.byteorder, sorted(OPERATION_KINDS), chosen))
        said = b"".join([part for saved in some for part in (saved.id, saved.raw)])
        self._past[number] = past = sha256(past + said).digest()
        if len(some) < _MIN_OPERATIONS:
            return CachedChunk()
        self._chunks[number] += 1
        name = f"gist {number} {self._chunks[number]}"
        known = _decode_summaries(self._store.load_fact(name), past)
        if known is not None:
            return CachedChunk(known)
        self._fresh[name] = past, []
        return CachedChunk(fresh=self._fresh[name][1])

    def save(self) -> None:
        """Write the summaries that were created while the logs were loaded to the database, for the next start."""
        if not self._fresh or self._store.read_only:
            return
        facts = {name: _encode_summaries(gists, past) for name, (past, gists) in self._fresh.items()}
        try:
            self._store.save_facts(facts, wait_for_disk=False)
        except StoreFailed as failed:
            # Without them, only the next start takes longer. Important data will fail on the same disk anyway.
            log.warning("The result of reading the log could not be saved: %s", failed)


def _encode_summaries(gists: Sequence[ReplaySummary], past: bytes) -> bytes:
    data = msgspec.msgpack.encode(gists)
    return sha256(past + data).digest() + data


def _decode_summaries(saved: bytes | None, log_hash: bytes) -> list[ReplaySummary] | None:
    """Decode the cached summaries of a chunk.

    Return None if there are none, or they are damaged or belong to other operations.

    saved: a hash followed by the encoded summaries.
    log_hash: the hash of all operations up to the end of the chunk.
    """
    if saved is None or sha256(log_hash + saved[_HASH_BYTES:]).digest() != saved[:_HASH_BYTES]:
        return None
    return msgspec.msgpack.decode(saved[_HASH_BYTES:], type=list[ReplaySummary])
