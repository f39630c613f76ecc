"""Insert many operations into councils' logs, while other processes verify the signatures of the next ones."""

from collections import deque
from collections.abc import Awaitable, Callable, Container, Iterator, Sequence
from typing import Final, NamedTuple

from node.councils.decoding import IncomingOperation, decode_incoming
from node.councils.signature_pool import JOB_SIZE, SignatureJob, SignaturePool
from node.councils.submission_result import Outcome, Rejected
from node.gc_pause import paused_gc
from protocol.log.operation import Envelope

MAX_BATCH: Final = 8 * JOB_SIZE
"""The largest number of operations to insert and save at once.

With so many, a database commit costs little for each.
"""
_MAX_PENDING_JOBS: Final = 32  # jobs that can be pending while others verify them
_MAX_JOB_BYTES: Final = 256 * 1024  # in one job


class _PendingPart(NamedTuple):
    envelopes: Sequence[bytes]
    opened: list[Envelope | Rejected]
    job: SignatureJob

    def list_operations(self, valid: Sequence[bool]) -> Iterator[IncomingOperation]:
        """Yield `(decoded envelope, its bytes, whether its signature is valid)` for each operation.

        The third value can be None, which means not verified, for an operation that is not new to this node.

        valid: the result for each operation in `job`, which contains only the new ones.
        """
        signed: Sequence[bool | None] = valid
        if len(valid) < len(self.opened):
            of = dict(zip(map(id, self.job.operations), valid, strict=True))
            signed = [None if isinstance(item, Rejected) else of.get(id(item.operation)) for item in self.opened]
        return zip(self.opened, self.envelopes, signed, strict=True)


class BatchIntake:
    """Inserts many operations in the order of their submission, while their signatures are verified in other processes.

    Use it as a context manager. Everything that was accepted is on disk when `finish` returns or the context ends.
    Operations that have not been processed when the context ends are dropped.

    examining: the pool that verifies the signatures.
    held: returns the ids of a council's operations that are already on this node.
    take: inserts operations, and returns their outcomes.
    settle: waits until these operations are on disk.
    """

    def __init__(
        self,
        examining: SignaturePool,
        held: Callable[[bytes], Container[bytes]],
        take: Callable[[Sequence[IncomingOperation]], Awaitable[list[Outcome]]],
        settle: Callable[[], None],
    ) -> None:
        self._examining = examining
        self._list_known_ids = held
        self._take = take
        self._flush = settle
        self._parts: deque[_PendingPart] = deque()

    async def put(self, envelopes: Sequence[bytes]) -> list[Outcome]:
        """Submit encoded operations, which are checked, inserted and saved now or later.

        Returns the outcomes that are known by now, in the order of submission. They can belong to operations from
        earlier calls.
        """
        out: list[Outcome] = []
        for begin in range(0, len(envelopes), MAX_BATCH):
            for at in range(begin, min(begin + MAX_BATCH, len(envelopes)), JOB_SIZE):
                self._parts += map(self._start_verification, _split_by_size(envelopes[at : at + JOB_SIZE]))
            await self._examining.distribute_jobs()
            while self._parts and (
                len(self._parts) > _MAX_PENDING_JOBS
                or not self._examining.has_workers
                or self._parts[0].job.done.is_set()
            ):
                out += await self._take_next_batch()
        return out

    async def finish(self) -> list[Outcome]:
        """Wait until all submitted operations are processed and on disk.

        Returns the outcomes that `put` has not returned.
        """
        out: list[Outcome] = []
        while self._parts:
            out += await self._take_next_batch()
        self._flush()
        return out

    @paused_gc()
    def _start_verification(self, envelopes: Sequence[bytes]) -> _PendingPart:
        """Decode envelopes, and start to verify the signatures of the operations that are new to this node."""
        opened = decode_incoming(envelopes)
        first = opened[0]
        held = () if isinstance(first, Rejected) else self._list_known_ids(first.operation.council)
        new = [item.operation for item in opened if not isinstance(item, Rejected) and item.operation.id not in held]
        return _PendingPart(envelopes, opened, self._examining.submit(new))

    async def _take_next_batch(self) -> list[Outcome]:
        said: list[IncomingOperation] = []
        # Take fewer and fewer towards the end. Otherwise nothing is verified while the last thousand are added.
        most = min(MAX_BATCH, JOB_SIZE * max(1, len(self._parts) // 2)) if self._examining.has_workers else MAX_BATCH
        while self._parts and len(said) < most:
            found = await self._examining.wait_for_result(self._parts[0].job)
            said += self._parts.popleft().list_operations(found)
        await self._examining.distribute_jobs(away=True)
        return await self._take(said)

    def __enter__(self) -> "BatchIntake":
        return self

    def __exit__(self, *_: object) -> None:
        while self._parts:
            self._examining.drop(self._parts.popleft().job)
        self._flush()


def _split_by_size(envelopes: Sequence[bytes]) -> list[Sequence[bytes]]:
    """Split a list of envelopes into lists of at most `_MAX_JOB_BYTES`. A larger envelope gets a list of its own."""
    if len(envelopes) < 2 or sum(map(len, envelopes)) <= _MAX_JOB_BYTES:
        return [envelopes]
    half = len(envelopes) // 2
    return _split_by_size(envelopes[:half]) + _split_by_size(envelopes[half:])
