"""Verify signatures in separate processes while the node does other work.

Verification is most of the work of taking in operations, and needs nothing else from the node. So if many arrive at
once, workers (`folkmoot.engine.councils.signature_worker`) are started, each a small process. They end after a while
without work. Nothing depends on them: this process verifies whatever no worker has started, and repeats what one did
not finish.
"""

import logging
import math
import os
import sys
from collections import deque
from collections.abc import Sequence
from subprocess import PIPE
from typing import Final

import trio

from folkmoot.engine.councils import signature_worker
from folkmoot.engine.councils.signature_worker import encode_job
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.own_files import has_changed
from folkmoot.support.system import enlarge_pipe
from folkmoot_protocol import ed25519
from folkmoot_protocol.keys import OPERATION_DOMAIN
from folkmoot_protocol.log.operation import Operation, verify_signatures

log = logging.getLogger("folkmoot.examining")

JOB_SIZE: Final = 128
"""The number of operations in one job, which takes about ten milliseconds."""
# The number of operations that justifies starting a worker. Starting one takes as long as verifying 500.
_MIN_OPERATIONS: Final = 2_000
_MIN_WAITING: Final = 500  # At least this many of them have to be queued at that moment.
_MAX_JOBS_EACH: Final = 4  # A worker holds several jobs, so that it never waits for this process.
_LOOP_STEPS: Final = 2 * _MAX_JOBS_EACH + 1  # The event loop steps needed to send a worker that many jobs.
_MAX_PROCESSES: Final = 4
_PIPE_BYTES: Final = 1 << 20  # The largest pipe that Linux allows without privileges.
_LOST_MESSAGE: Final = "An examiner %s; what it had is verified again."
_WORKER_PROGRAM: Final = (
    "import sys; sys.path[:] = sys.argv[1:]; from folkmoot.engine.councils.signature_worker import main; main()"
)
_WORKER_FILES: Final = (signature_worker.__file__, ed25519.__file__)
"""A worker loads these from the disk. After an update, it might fail, or judge signatures differently."""
_VALID_ANSWERS: Final = frozenset({0, 1})


def get_default_pool_size() -> int:
    """Return how many processes may be started to verify signatures: one less than there are cores, at most four."""
    return min(
        _MAX_PROCESSES,
        len(os.sched_getaffinity(0)) - 1 if hasattr(os, "sched_getaffinity") else (os.cpu_count() or 1) - 1,
    )


class SignatureJob:
    """Operations whose signatures are to be verified together.

    `done` is set when the results are in `verdicts`, one for each operation. It is also set when a worker has given up,
    and `verdicts` is then None.
    """

    __slots__ = ("done", "operations", "verdicts")

    def __init__(self, operations: Sequence[Operation]) -> None:
        self.operations = operations
        self.done = trio.Event()
        self.verdicts: Sequence[bool] | None = None

    def settle(self, verdicts: Sequence[bool] | None) -> None:
        """Store whether each operation's signature is valid, and wake the tasks that wait for this result.

        verdicts: one value for each operation, or None if the process that verified them could not finish.
        """
        self.verdicts = verdicts
        self.done.set()


class SignaturePool:
    """A pool of worker processes that verify signatures.

    Jobs can be submitted whether or not `run` is active. If it is not, or if no process can be started,
    `wait_for_result` verifies them in this process.

    max_workers: the maximum number of workers.
    idle_seconds: the seconds without work after which a worker ends.
    patience: the seconds without an answer after which a worker is stopped.
    worth: a worker is started once this many operations are expected, or have arrived with no pause of `idle_seconds`.
    """

    def __init__(
        self,
        max_workers: int,
        idle_seconds: float = 20.0,
        patience: float = 30.0,
        faults: FaultCounter | None = None,
        *,
        worth: int = _MIN_OPERATIONS,
    ) -> None:
        self._faults = faults or FaultCounter()
        self._max_workers = max_workers
        self._idle_timeout = idle_seconds
        self._stall_timeout = patience
        self._min_operations = worth
        self._recent_count = 0  # The number of operations submitted since the last idle period.
        self._last = -math.inf
        self._nursery: IsolatedNursery | None = None
        self.waiting_jobs: deque[SignatureJob] = deque()
        """Jobs that no one has started."""
        self._jobs_changed = trio.lowlevel.ParkingLot()
        self.worker_pids: list[int] = []
        """The ids of the running processes."""
        self._is_busy = False  # Whether this process is about to do other work instead of verifying.
        self._starting = 0

    @property
    def has_workers(self) -> bool:
        """Whether there are worker processes that verify signatures while this process does something else."""
        return bool(self.worker_pids or self._starting)

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Start processes that verify signatures whenever they are needed, until cancelled."""
        try:
            async with trio.open_nursery() as nursery:
                self._nursery = IsolatedNursery(nursery, "examining", self._faults)
                task_status.started()
                await trio.sleep_forever()
        finally:
            self._nursery = None

    def submit(self, operations: Sequence[Operation]) -> SignatureJob:
        """Start a job that verifies the signatures of these operations. `wait_for_result` returns the results."""
        job = SignatureJob(operations)
        if not operations:
            job.settle(())
            return job
        self.waiting_jobs.append(job)
        now = trio.current_time()
        self._recent_count = len(operations) + (self._recent_count if now - self._last < self._idle_timeout else 0)
        self._last = now
        if sum([len(queued.operations) for queued in self.waiting_jobs]) >= _MIN_WAITING:
            self.expect_operations(self._recent_count)
        self._jobs_changed.unpark_all()
        return job

    def expect_operations(self, count: int) -> None:
        """Announce that `count` operations are to be verified soon. Starts another worker if that is worth it."""
        if (
            self._nursery is not None
            and count >= self._min_operations
            and len(self.worker_pids) + self._starting < self._max_workers
            and not any(map(has_changed, _WORKER_FILES))
        ):
            self._starting += 1
            self._nursery.start_isolated(self._run_worker)

    async def wait_for_result(self, job: SignatureJob) -> Sequence[bool]:
        """Return whether each signature is valid in a batch of operations (`job`) that was passed to `submit`.

        Until the job is done, this process verifies the oldest jobs that no worker process has started.
        """
        await trio.lowlevel.checkpoint()
        while not job.done.is_set():
            if not self.waiting_jobs:
                await job.done.wait()
                break
            oldest = self.waiting_jobs.popleft()
            oldest.settle(verify_signatures(oldest.operations))
            await trio.lowlevel.checkpoint()
        return verify_signatures(job.operations) if job.verdicts is None else job.verdicts

    async def distribute_jobs(self, *, away: bool = False) -> None:
        """Yield to the event loop so that the workers get the queued signatures to verify before this process blocks.

        away: whether this process is about to do something other than verify signatures. If False, the workers leave
            the last batches of signatures (jobs) to this process.
        """
        self._is_busy = away
        self._jobs_changed.unpark_all()
        for _ in range(_LOOP_STEPS):
            if not (self.waiting_jobs and self.worker_pids):
                break
            await trio.lowlevel.checkpoint()
        self._is_busy = False

    def drop(self, job: SignatureJob) -> None:
        """Cancel the verification of a batch of signatures (`job`) that is no longer needed, unless it has begun."""
        if job in self.waiting_jobs:
            self.waiting_jobs.remove(job)

    async def _run_worker(self) -> None:
        """Run one process that verifies signatures, from its start to its end."""
        try:
            process = await trio.lowlevel.open_process(_build_worker_command(), stdin=PIPE, stdout=PIPE)
        except OSError as error:
            log.warning("No process for checking signatures could be started (%s). The node checks them itself.", error)
            self._max_workers = 0
            return
        finally:
            self._starting -= 1
        assert process.stdin is not None
        assert process.stdout is not None
        _enlarge_pipe(process.stdin)
        _enlarge_pipe(process.stdout)
        in_flight: deque[SignatureJob] = deque()
        self.worker_pids.append(process.pid)
        try:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._read_results, process, in_flight, nursery.cancel_scope)
                await self._send_jobs(process, in_flight)
                nursery.cancel_scope.cancel()
        finally:
            for job in in_flight:
                job.settle(None)
            process.kill()
            with trio.CancelScope(shield=True):
                await process.wait()
                await process.stdin.aclose()
                await process.stdout.aclose()
            self.worker_pids.remove(process.pid)

    async def _send_jobs(self, process: trio.Process, unanswered_jobs: deque[SignatureJob]) -> None:
        """Send queued batches of signatures (jobs) to a worker process for verification, until it is idle or has ended.

        unanswered_jobs: the jobs whose results it has not returned yet. Each job that is sent is appended.
        """
        assert process.stdin is not None
        while True:
            with trio.move_on_after(self._idle_timeout) as timeout:
                while len(unanswered_jobs) >= self._get_job_limit():
                    await self._jobs_changed.park()
            if timeout.cancelled_caught and not unanswered_jobs:
                return
            if len(unanswered_jobs) < self._get_job_limit():
                job = self.waiting_jobs.popleft()
                unanswered_jobs.append(job)
                try:
                    signatures = [(op.author, op.header, op.signature) for op in job.operations]
                    await process.stdin.send_all(encode_job(OPERATION_DOMAIN, signatures))
                except trio.BrokenResourceError:
                    log.warning(_LOST_MESSAGE, "ended")
                    return

    def _get_job_limit(self) -> int:
        """Return how many batches of signatures (jobs) a worker process may have to verify at once.

        The limit falls as the queue empties, so that the last jobs are left to this process unless it is busy.
        """
        return _MAX_JOBS_EACH if self._is_busy and self.waiting_jobs else min(_MAX_JOBS_EACH, len(self.waiting_jobs))

    async def _read_results(
        self, process: trio.Process, unanswered_jobs: deque[SignatureJob], scope: trio.CancelScope
    ) -> None:
        """Read from a worker process which signatures are valid, until it ends, stalls or sends invalid data.

        unanswered_jobs: the batches of signatures that were sent to it, the oldest first. They receive the results.
        scope: cancelled at the end, which stops the worker.
        """
        assert process.stdout is not None
        received = bytearray()
        while True:
            oldest = unanswered_jobs[0] if unanswered_jobs else None
            data: bytes | bytearray = b""
            with trio.move_on_after(self._stall_timeout) as timeout:
                data = await process.stdout.receive_some(1 << 20)
            if timeout.cancelled_caught and (oldest is None or not unanswered_jobs or unanswered_jobs[0] is not oldest):
                continue
            received += data
            if not data or not self._store_results(received, unanswered_jobs):
                reason = "failed" if data else "ended"
                log.warning(_LOST_MESSAGE, "stalled" if timeout.cancelled_caught else reason)
                scope.cancel()
                return
            self._jobs_changed.unpark_all()

    def _store_results(self, received_bytes: bytearray, unanswered_jobs: deque[SignatureJob]) -> bool:
        """Store a worker process's results, one byte for each signature, in the batches (jobs) that it was to verify.

        Return False if it sent a byte other than 0 (invalid) or 1 (valid), or too many bytes.

        received_bytes: the bytes from the worker; those that were stored are removed.
        unanswered_jobs: the jobs that were sent to it, the oldest first; those that are complete are removed.
        """
        if not _VALID_ANSWERS.issuperset(received_bytes):
            return False
        while unanswered_jobs and len(received_bytes) >= (count := len(unanswered_jobs[0].operations)):
            unanswered_jobs.popleft().settle([*map(bool, received_bytes[:count])])
            del received_bytes[:count]
        return bool(unanswered_jobs or not received_bytes)


def _enlarge_pipe(pipe: object) -> None:
    """Enlarge a pipe between the node and a process that verifies signatures, so that it holds several batches of them.

    The default size holds less than two, so the two processes would take turns, which is slow.
    """
    if sys.platform != "win32":
        assert isinstance(pipe, trio.lowlevel.FdStream)
        enlarge_pipe(pipe.fileno(), _PIPE_BYTES)


def _build_worker_command() -> list[str]:
    return [sys.executable, "-I", "-c", _WORKER_PROGRAM, *filter(None, sys.path)]
