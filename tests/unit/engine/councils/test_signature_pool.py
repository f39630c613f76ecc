"""Tests of the worker processes in which a node verifies signatures.

The tests use real processes, which they start, stop and kill, and some of which give wrong answers.
"""

import os
import signal
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path

import pytest
import trio
from trio.testing import MockClock

from folkmoot.engine.councils import signature_pool as module
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.signature_pool import SignaturePool, get_default_pool_size
from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored, Rejected
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.log.operation import Envelope, Operation, decode_envelope, decode_header, verify_signatures
from tests.support.councils.small_councils import Person, World

# These tests share a thousand signed operations, so they run on one xdist worker.
pytestmark = [pytest.mark.trio, pytest.mark.xdist_group("examiners"), pytest.mark.slow]

NODE = bytes(32)
ADA = Person("Ada")


WORLD = World()
"""A small council to which tests add operations as they need them."""


def build_log(count: int) -> list[bytes]:
    """Return the operations of a small council, encoded, with this many after its founding."""
    for n in range(len(WORLD.said), count + 1):
        WORLD.say(ADA, "merge", {"n": n})
    return [envelope.encode() for envelope in WORLD.said[: count + 1]]


def break_signature(data: bytes) -> bytes:
    envelope = decode_envelope(data)
    return Envelope(decode_header(envelope.operation.header, bytes(64)), envelope.contents).encode()


def decode_operations(envelopes: list[bytes]) -> list[Operation]:
    return [decode_envelope(data).operation for data in envelopes]


def split_into_jobs(envelopes: list[bytes]) -> list[list[Operation]]:
    return [decode_operations(envelopes[begin : begin + 100]) for begin in range(0, len(envelopes), 100)]


@asynccontextmanager
async def run_pool(
    max_workers: int = 1, idle_seconds: float = 600.0, patience: float = 600.0
) -> AsyncIterator[SignaturePool]:
    pool = SignaturePool(max_workers, idle_seconds, patience, worth=500)
    async with trio.open_nursery() as nursery:
        await nursery.start(pool.run)
        yield pool
        nursery.cancel_scope.cancel()


async def wait_until(condition: Callable[[], bool]) -> None:
    with trio.fail_after(60):
        while not condition():
            await trio.lowlevel.checkpoint()


def is_alive(process: int) -> bool:
    try:
        os.kill(process, 0)
    except ProcessLookupError:
        return False
    return True


async def test_worker_gives_the_same_results_as_the_main_process() -> None:
    batch = build_log(600)
    batch[7] = break_signature(batch[7])
    async with run_pool() as pool:
        jobs = [pool.submit(part) for part in split_into_jobs(batch)]
        assert pool.has_workers
        # Waiting on `done` leaves all jobs to the worker.
        for job in jobs:
            await job.done.wait()
            assert job.verdicts == verify_signatures(job.operations)
        assert await pool.wait_for_result(jobs[0]) == [index != 7 for index in range(100)]
        assert len(pool.worker_pids) == 1


async def test_worker_does_not_import_slow_modules() -> None:
    python, *arguments = module._build_worker_command()
    # Without `-S`, installed packages could import anything at the start.
    worker = await trio.run_process([python, "-S", "-X", "importtime", *arguments], capture_stderr=True)
    imported = set(worker.stderr.decode().split())
    assert "folkmoot_protocol.ed25519" in imported
    assert imported.isdisjoint({"importlib.abc", "pathlib", "msgspec", "trio"})


async def test_an_empty_batch_of_signatures_needs_no_check() -> None:
    async with run_pool() as pool:
        assert not await pool.wait_for_result(pool.submit([]))
        assert not pool.waiting_jobs


async def test_last_job_is_left_to_the_main_process_unless_it_is_busy() -> None:
    batch = decode_operations(build_log(600))
    async with run_pool() as pool:
        await pool.submit(batch).done.wait()
        os.kill(pool.worker_pids[0], signal.SIGSTOP)  # the paused worker keeps its jobs
        jobs = [pool.submit(batch[:100]), pool.submit(batch[100:])]
        await pool.distribute_jobs()
        assert list(pool.waiting_jobs) == jobs[1:]
        await pool.distribute_jobs(away=True)
        assert not pool.waiting_jobs


async def test_a_few_operations_start_no_process() -> None:
    async with run_pool() as pool:
        job = pool.submit(decode_operations(build_log(20)))
        assert not pool.has_workers
        assert await pool.wait_for_result(job) == [True] * 21


async def test_small_batches_are_added_up_until_a_pause(autojump_clock: MockClock) -> None:
    batch = decode_operations(build_log(500))
    for pause, worth_it in ((0.5, True), (2.0, False)):
        pool = SignaturePool(1, idle_seconds=1.0, worth=1_500)
        async with trio.open_nursery() as nursery:
            await nursery.start(pool.run)
            for _ in range(3):
                assert not pool.has_workers
                job = pool.submit(batch)
                pool.drop(job)
                began = pool.has_workers
                await trio.sleep(pause)
            assert began == worth_it
            nursery.cancel_scope.cancel()


async def test_idle_worker_exits() -> None:
    async with run_pool(idle_seconds=0.0) as pool:
        job = pool.submit(decode_operations(build_log(500)))
        await wait_until(lambda: bool(pool.worker_pids))
        (pid,) = pool.worker_pids
        assert await pool.wait_for_result(job) == [True] * 501
        await wait_until(lambda: not pool.has_workers)
        assert not is_alive(pid)


async def test_dropped_jobs_are_not_verified() -> None:
    pool = SignaturePool(1)
    first, second = pool.submit(decode_operations(build_log(3))), pool.submit(decode_operations(build_log(1)))
    pool.drop(first)
    await pool.wait_for_result(second)
    assert not first.done.is_set()
    pool.drop(second)


async def test_jobs_of_a_killed_worker_are_still_verified(caplog: pytest.LogCaptureFixture) -> None:
    batch = build_log(1000)
    async with run_pool() as pool:
        first = pool.submit(decode_operations(batch[:600]))
        await first.done.wait()
        (pid,) = pool.worker_pids
        os.kill(pid, signal.SIGSTOP)
        jobs = [pool.submit(part) for part in split_into_jobs(batch)]
        # Wait until the worker has been given as many jobs as it can take.
        await wait_until(lambda: len(pool.waiting_jobs) == len(jobs) - module._MAX_JOBS_EACH)
        os.kill(pid, signal.SIGKILL)
        assert [await pool.wait_for_result(job) for job in jobs] == [verify_signatures(job.operations) for job in jobs]
        await wait_until(lambda: not is_alive(pid))
        assert "An examiner ended" in caplog.text
        # The next large batch starts a new worker.
        await wait_until(lambda: not pool.has_workers)
        again = pool.submit(decode_operations(batch))
        await again.done.wait()
        assert pid not in pool.worker_pids


@pytest.mark.parametrize(
    "program",
    [
        "sys.stdout.buffer.write(bytes([1, 2]))",
        "sys.stdout.buffer.write(bytes([1]) * 10_000)",
        "sys.stdin.close()",
        "pass",
    ],
    ids=["no answer", "more answers than questions", "no ear", "silent"],
)
async def test_misbehaving_worker_is_stopped(monkeypatch: pytest.MonkeyPatch, program: str) -> None:
    monkeypatch.setattr(module, "_WORKER_PROGRAM", f"import sys, time; {program}; sys.stdout.flush(); time.sleep(600)")
    batch = build_log(800)
    async with run_pool(patience=0.5) as pool:
        jobs = [pool.submit(part) for part in split_into_jobs(batch)]
        await wait_until(lambda: bool(pool.worker_pids))
        (pid,) = pool.worker_pids
        assert [await pool.wait_for_result(job) for job in jobs] == [verify_signatures(job.operations) for job in jobs]
        await wait_until(lambda: not is_alive(pid))


async def test_without_worker_processes_the_node_verifies_signatures_itself(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(sys, "executable", str(tmp_path / "no such program"))
    async with run_pool() as pool:
        job = pool.submit(decode_operations(build_log(600)))
        await wait_until(lambda: not pool.has_workers)
        assert await pool.wait_for_result(job) == [True] * 601
        assert "No process for checking signatures could be started" in caplog.text
        pool.submit(decode_operations(build_log(600)))
        assert not pool.has_workers


async def test_workers_exit_when_the_pool_stops() -> None:
    async with run_pool() as pool:
        job = pool.submit(decode_operations(build_log(900)))
        await wait_until(lambda: bool(pool.worker_pids))
        pids = list(pool.worker_pids)
    assert await pool.wait_for_result(job) == [True] * 901
    assert not any(map(is_alive, pids))


async def test_service_inserts_a_large_batch_in_order(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.engine.councils.batch_intake._MAX_JOB_BYTES", 1 << 15)  # many jobs of few operations
    batch = build_log(1000)
    async with run_pool(2) as pool:
        store = Store(tmp_path / "hall.db")
        service = CouncilService(store, lambda: 0, NODE, signature_pool=pool)
        wrong = [*batch[:500], break_signature(batch[500]), b"no operation", *batch[500:]]
        outcomes = await service.submit(wrong)
        assert [type(outcome) for outcome in outcomes] == [Accepted] * 500 + [Rejected] * 2 + [Accepted] * 501
        assert [o.refusal.rule for o in outcomes if isinstance(o, Rejected)] == ["signature", "cbor"]
        assert {type(outcome) for outcome in await service.submit(batch)} == {AlreadyStored}
        (council,) = service.councils.values()
        assert len(council) == len(batch)
        assert sum(len(chunk) for chunk in store.load_operation_chunks()) == len(batch)
        # Submit the operations in parts, as they would arrive from a peer.
        other = CouncilService(Store(tmp_path / "other.db"), lambda: 0, NODE, signature_pool=pool)
        results = []
        with other.open_intake() as intake:
            for begin in range(0, len(batch), 300):
                results += await intake.put(batch[begin : begin + 300])
            results += await intake.finish()
        assert [type(outcome) for outcome in results] == [Accepted] * len(batch)
        (copy,) = other.councils.values()
        assert copy.digest() == council.digest()


async def test_remaining_jobs_are_dropped_when_an_intake_ends_early(tmp_path: Path) -> None:
    batch = build_log(700)
    async with run_pool() as pool:
        service = CouncilService(Store(tmp_path / "hall.db"), lambda: 0, NODE, signature_pool=pool)
        await service.submit(batch[:1])
        with service.open_intake() as intake:
            await intake.put(batch[1:])
        assert not pool.waiting_jobs
        assert len(await service.submit(batch)) == len(batch)


async def test_large_batch_is_synced_to_disk_once_a_second_and_at_its_end(
    tmp_path: Path, mock_clock: MockClock
) -> None:
    batch = build_log(900)
    store = Store(tmp_path / "hall.db")
    service = CouncilService(store, lambda: 0, NODE)
    log = store.path.with_name(f"{store.path.name}-wal")

    def is_settled() -> bool:
        size = log.stat().st_size
        store.flush()  # writes only if some data has not been synced yet
        return log.stat().st_size == size

    await service.submit(batch[:1])
    assert is_settled()
    with service.open_intake() as intake:
        await intake.put(batch[1:300])
        assert not is_settled()
        mock_clock.jump(1.5)
        await intake.put(batch[300:600])
        assert is_settled()
        await intake.put(batch[600:700])
        assert not is_settled()
        await intake.put(batch[700:800])
    assert is_settled()
    await service.submit(batch[800:])
    assert is_settled()


async def test_default_pool_has_at_most_four_workers() -> None:
    assert 0 <= get_default_pool_size() <= 4
