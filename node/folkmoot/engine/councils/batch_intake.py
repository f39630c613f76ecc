"""Insert many operations into councils' logs, while other processes verify the signatures of the next ones."""

from collections import deque
from collections.abc import Awaitable, Callable, Container, Iterator, Sequence
from typing import Final, NamedTuple

from folkmoot.engine.councils.decoding import IncomingOperation, decode_incoming
from folkmoot.engine.councils.signature_pool import JOB_SIZE, SignatureJob, SignaturePool
from folkmoot.engine.councils.submission_result import Outcome, Rejected
from folkmoot.support.gc_pause import paused_gc
from folkmoot_protocol.log.operation import Envelope

MAX_BATCH: Final = 8 * JOB_SIZE
"""The largest number of operations to insert and save at once.

At this size, the cost of a database commit per operation is small.
"""
_MAX_PENDING_JOBS: Final = 32  # The most jobs that may wait for the worker processes.
_MAX_JOB_BYTES: Final = 256 * 1024  # The size limit of one verification job.


class _PendingPart(NamedTuple):
    envelopes: Sequence[bytes]
    decoded_envelopes: list[Envelope | Rejected]
    job: SignatureJob

    def list_operations(self, valid: Sequence[bool]) -> Iterator[IncomingOperation]:
        """Yield `(decoded envelope, its bytes, whether its signature is valid)` for each operation.

        The third value can be None, which means not verified, for an operation that is not new to this node.

        valid: the result for each operation in `job`, which contains only the new ones.
        """
        validity: Sequence[bool | None] = valid
        if len(valid) < len(self.decoded_envelopes):
            by_id = dict(zip(map(id, self.job.operations), valid, strict=True))
            validity = [
                None if isinstance(item, Rejected) else by_id.get(id(item.operation)) for item in self.decoded_envelopes
            ]
        return zip(self.decoded_envelopes, self.envelopes, validity, strict=True)


class BatchIntake:
    """Inserts many operations in the order of their submission, while their signatures are verified in other processes.

    Use it as a context manager. Everything that was accepted is on disk when `finish` returns or the context ends.
    Operations that have not been processed when the context ends are dropped.

    pool: the pool that verifies the signatures.
    list_known_ids: returns the ids of a council's operations that are already on this node.
    insert: inserts operations, and returns their outcomes.
    flush: waits until these operations are on disk.
    """

    def __init__(
        self,
        pool: SignaturePool,
        list_known_ids: Callable[[bytes], Container[bytes]],
        insert: Callable[[Sequence[IncomingOperation]], Awaitable[list[Outcome]]],
        flush: Callable[[], None],
    ) -> None:
        self._signature_pool = pool
        self._list_known_ids = list_known_ids
        self._take = insert
        self._flush = flush
        self._parts: deque[_PendingPart] = deque()

    async def put(self, envelopes: Sequence[bytes]) -> list[Outcome]:
        """Submit encoded operations, which are checked, inserted and saved now or later.

        Returns the outcomes that are known by now, in the order of submission. They can belong to operations from
        earlier calls.
        """
        outcomes: list[Outcome] = []
        for start in range(0, len(envelopes), MAX_BATCH):
            for offset in range(start, min(start + MAX_BATCH, len(envelopes)), JOB_SIZE):
                self._parts += map(self._start_verification, _split_by_size(envelopes[offset : offset + JOB_SIZE]))
            await self._signature_pool.distribute_jobs()
            while self._parts and (
                len(self._parts) > _MAX_PENDING_JOBS
                or not self._signature_pool.has_workers
                or self._parts[0].job.done.is_set()
            ):
                outcomes += await self._take_next_batch()
        return outcomes

    async def finish(self) -> list[Outcome]:
        """Wait until all submitted operations are processed and on disk.

        Returns the outcomes that `put` has not returned.
        """
        outcomes: list[Outcome] = []
        while self._parts:
            outcomes += await self._take_next_batch()
        self._flush()
        return outcomes

    @paused_gc()
    def _start_verification(self, envelopes: Sequence[bytes]) -> _PendingPart:
        """Decode envelopes, and start to verify the signatures of the operations that are new to this node."""
        decoded = decode_incoming(envelopes)
        first = decoded[0]
        known_ids = () if isinstance(first, Rejected) else self._list_known_ids(first.operation.council)
        new = [item.operation for item in decoded if isinstance(item, Envelope) and item.operation.id not in known_ids]
        return _PendingPart(envelopes, decoded, self._signature_pool.submit(new))

    async def _take_next_batch(self) -> list[Outcome]:
        batch: list[IncomingOperation] = []
        # Batches shrink towards the end. Otherwise the workers would be idle while the last thousand are inserted.
        limit = (
            min(MAX_BATCH, JOB_SIZE * max(1, len(self._parts) // 2)) if self._signature_pool.has_workers else MAX_BATCH
        )
        while self._parts and len(batch) < limit:
            valid = await self._signature_pool.wait_for_result(self._parts[0].job)
            batch += self._parts.popleft().list_operations(valid)
        await self._signature_pool.distribute_jobs(away=True)
        return await self._take(batch)

    def __enter__(self) -> "BatchIntake":
        return self

    def __exit__(self, *_: object) -> None:
        while self._parts:
            self._signature_pool.drop(self._parts.popleft().job)
        self._flush()


def _split_by_size(envelopes: Sequence[bytes]) -> list[Sequence[bytes]]:
    """Split a list of envelopes into lists of at most `_MAX_JOB_BYTES`. A larger envelope gets a list of its own."""
    if len(envelopes) < 2 or sum(map(len, envelopes)) <= _MAX_JOB_BYTES:
        return [envelopes]
    half = len(envelopes) // 2
    return _split_by_size(envelopes[:half]) + _split_by_size(envelopes[half:])
