"""Speed up a node's start with a cache of the comments and accounting entries in its councils' logs.

Each run of such operations is saved as a summary: packed arrays from which they are restored without being decoded.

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

from folkmoot.engine.councils import branch_choice
from folkmoot.engine.storage.store import SavedOperation, Store
from folkmoot.errors import StoreFailed
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.council.replay_summary import SUMMARY_VERSION, ReplaySummary, build_replay_summary

log = logging.getLogger("folkmoot.gists")

_MIN_OPERATIONS: Final = 64
"""The smallest number of operations for which a summary is cached. Fewer are read from the log just as fast."""
_HASH_BYTES: Final = 32


class CachedChunk:
    """The cache for one chunk of a council's log, which saves decoding its operations again when the node starts.

    Each run of consecutive comments and accounting entries has a summary: packed arrays from which it is restored.

    known_summaries: the summaries from an earlier start, or None.
    new_summaries: the list to which new summaries are added, or None to create none.
    """

    def __init__(
        self, known_summaries: Iterable[ReplaySummary] | None = None, new_summaries: list[ReplaySummary] | None = None
    ) -> None:
        self._known_summaries = iter(known_summaries or ())
        self._new_summaries = new_summaries

    def take_summary(self) -> ReplaySummary | None:
        """Return the next run of comments and accounting entries in this chunk of the log, as cached arrays.

        A council restores these operations from the arrays (their summary) without decoding them. Returns None if there
        is no summary, in which case the caller has to decode the operations.
        """
        return next(self._known_summaries, None)

    def add_summary(self, council: Council, count: int) -> None:
        """Cache the last `count` operations of a council's log as arrays, so that the next start need not decode them.

        They must be comments and accounting operations. Does nothing unless this chunk's cache is being built.
        """
        if self._new_summaries is not None:
            self._new_summaries.append(build_replay_summary(council, count))


class ReplayCache:
    """A stored cache from which a starting node restores comments and accounting entries without decoding them.

    Use each instance for a single pass over the councils' logs, from their beginning.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self._log_hashes: dict[int, bytes] = {}  # Council number -> hash of its log up to the last chunk read.
        self._chunks: Counter[int] = Counter()
        self._new_summaries: dict[str, tuple[bytes, list[ReplaySummary]]] = {}

    def open_chunk(self, council: bytes, chunk: Sequence[SavedOperation]) -> CachedChunk:
        """Return the cache from which the comments and accounting entries in a chunk of a council's log are restored.

        It is empty unless the log up to the end of the chunk is the same as when the cache was saved. Short chunks are
        not cached.

        chunk: the operations in the chunk.
        """
        number = chunk[0].council
        log_hash = self._log_hashes.get(number)
        if log_hash is None:
            choices = sorted(branch_choice.load_choices(self._store, council).items())
            # Kinds of operations and subjects that another program did not know may have a meaning here.
            known_here = sorted(OPERATION_KINDS), Council.list_subjects()
            log_hash = msgspec.msgpack.encode((SUMMARY_VERSION, sys.byteorder, known_here, choices))
        data = b"".join([part for saved in chunk for part in (saved.id, saved.raw)])
        self._log_hashes[number] = log_hash = sha256(log_hash + data).digest()
        if len(chunk) < _MIN_OPERATIONS:
            return CachedChunk()
        self._chunks[number] += 1
        name = f"gist {number} {self._chunks[number]}"
        known = _decode_summaries(self._store.load_fact(name), log_hash)
        if known is not None:
            return CachedChunk(known)
        self._new_summaries[name] = log_hash, []
        return CachedChunk(new_summaries=self._new_summaries[name][1])

    def save(self) -> None:
        """Write the comments and accounting entries that were newly cached while loading the logs to the database.

        The next start restores them from there, which is faster than decoding them. A failed write is only logged.
        """
        if not self._new_summaries or self._store.read_only:
            return
        facts = {
            name: _encode_summaries(summaries, log_hash) for name, (log_hash, summaries) in self._new_summaries.items()
        }
        try:
            self._store.save_facts(facts, wait_for_disk=False)
        except StoreFailed as error:
            # A missing cache only slows the next start. If the disk is broken, the next real write reports it.
            log.warning("The result of reading the log could not be saved: %s", error)


def _encode_summaries(summaries: Sequence[ReplaySummary], log_hash: bytes) -> bytes:
    data = msgspec.msgpack.encode(summaries)
    return sha256(log_hash + data).digest() + data


def _decode_summaries(cache_entry: bytes | None, log_hash: bytes) -> list[ReplaySummary] | None:
    """Decode the cache for a chunk of a log: a `ReplaySummary` for each run of comments and accounting entries.

    Return None if nothing is cached, or if the data is damaged or belongs to other operations.

    cache_entry: a hash followed by the encoded summaries.
    log_hash: the hash of all operations up to the end of the chunk.
    """
    if cache_entry is None or sha256(log_hash + cache_entry[_HASH_BYTES:]).digest() != cache_entry[:_HASH_BYTES]:
        return None
    return msgspec.msgpack.decode(cache_entry[_HASH_BYTES:], type=list[ReplaySummary])
