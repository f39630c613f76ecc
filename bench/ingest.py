"""Measure how fast a node takes operations in: it decodes them, checks their format, hashes, signatures, places in the
log and authors' rights, updates the council's state, and saves them in SQLite on disk.

They are submitted to the node as usual, 6,000 at a time as in a long sync, and committed with synchronous=FULL:
everything in one process on one core, and with an additional process that verifies signatures (the examiner) on two.
The raw reference is PyNaCl's verification of the same signatures on one core, alternating with the batches in the same
run. CPU times are more reliable than the clock if other programs run on this machine. The benefit of a second core
depends on the machine and its load, so if two cores are used, the raw verification uses two as well. The limit is the
time that the libraries need in addition to the signatures, for CBOR, types, hashes and rows.
"""

import gc
import os
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import contextmanager, nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory
from time import perf_counter, process_time
from typing import Any
from unittest.mock import patch

import trio

from bench._libraries import CpuTimes, format_budget, read_alone, split_into_batches
from bench._peer import cpu_seconds
from bench._village import BenchCouncil, time_verification
from folkmoot.engine.councils import signature_pool
from folkmoot.engine.councils.batch_intake import MAX_BATCH
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.signature_pool import SignaturePool
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.storage.store import AttachmentLocation, Store, StoreBatch
from folkmoot.support.gc_pause import paused_gc
from folkmoot_protocol.log.batch_decoding import decode_envelopes
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope, verify_signatures

__all__ = ["run", "table"]

BATCH = 6_000
LIBRARIES = ("cbor", "hashes", "types", "rows")


def run(quick: bool) -> dict[str, Any]:
    """Return the time for taking operations in, compared with verifying their signatures.

    quick: use fewer operations.

    `ratio`: the time in which PyNaCl alone verifies the signatures over that for taking the operations in, for
    operations without attachments on one core. `two_cores`: the same with an additional process that verifies
    signatures on a second core. `comments`: the same for comments, each with a text.

    `cpu`: the CPU seconds of this process, of the additional one, and of PyNaCl alone. `cpu_ratio`: those of PyNaCl
    over the sum of the others. `both`: how much faster two processes verify on two cores than one on one, 2.0 at best.
    `of_both`: the ratio to these two together, which is the same on every machine. `limit`: what `cpu_ratio` would be
    if only the libraries did any work.

    `budget`: the microseconds of CPU time for one operation on one core. `verification` and the `LIBRARIES` are what
    cannot be left out; `format` are this project's checks of the data, and `council` is all the rest: the council's
    rules, the space on the disk, and the node's other work.
    """
    warm_up, counted = (100, 500) if quick else (BATCH, 4 * BATCH)
    village = BenchCouncil()
    plain = list(village.talk(BATCH + counted))
    return {
        **_measure(village, plain[: warm_up + counted], 1, warm_up),
        "two_cores": _measure(village, plain, 2, BATCH),  # A small batch would start no second process.
        "comments": _measure(village, list(village.talk(warm_up + counted, texts=True)), 1, warm_up),
    }


def _measure(village: BenchCouncil, encoded: list[bytes], cores: int, warm_up: int) -> dict[str, Any]:
    helper = ProcessPoolExecutor(1) if cores > 1 else nullcontext()
    with TemporaryDirectory() as folder, _limit_cores(cores), helper as pool:
        if pool is not None:
            pool.submit(int).result()  # wait until it has started
        times = trio.run(_ingest, Path(folder), village.founding(), encoded, warm_up, pool)
    counted, ratio = len(encoded) - warm_up, times["verifying"] / times["seconds"]
    both = 2 * times["verifying"] / times["verifying_both"] if cores > 1 else 1.0
    cpu = {"node": times["node"], "examiner": times["examiner"], "verification": times["verifying_cpu"]}
    return {
        "ratio": ratio,
        "cpu_ratio": cpu["verification"] / (cpu["node"] + cpu["examiner"]),
        "limit": cpu["verification"] / (cpu["verification"] + sum(times[part] for part in LIBRARIES)),
        "ingest_per_s": counted / times["seconds"],
        "verify_per_s": counted / times["verifying"],
        "operations": counted,
        "bytes": sum(map(len, encoded)) / len(encoded),
        "cores": cores,
        "cpu": cpu,
        **({"both": both, "of_both": ratio / both} if cores > 1 else {"budget": _split_cpu_time(times, counted)}),
    }


def _split_cpu_time(times: dict[str, float], counted: int) -> dict[str, float]:
    """Return the microseconds of CPU time for one operation, by the kind of work.

    times: the CPU seconds for all of them, by the kind of work.
    counted: the number of operations.
    """
    parts = {"verification": times["signatures"], **{part: times[part] for part in LIBRARIES}}
    parts["format"] = times["reading"] - sum(times[part] for part in LIBRARIES if part != "rows")
    parts["council"] = times["node"] - sum(parts.values())
    return {part: seconds / counted * 1e6 for part, seconds in parts.items()}


@contextmanager
def _limit_cores(cores: int) -> Iterator[None]:
    """Limit this process, and those that it starts, to this many cores, if there are enough."""
    before = os.sched_getaffinity(0)
    os.sched_setaffinity(0, sorted(before)[-cores:])
    try:
        yield
    finally:
        os.sched_setaffinity(0, before)


@paused_gc()
def _alone(said: list[bytes], rows: Store, laps: CpuTimes) -> None:
    """Do the work that every implementation needs in addition to verification, and then the checks of the format. Add
    the times to `laps`.

    said: the operations in encoded form.
    rows: a database to which the libraries' results are saved.
    """
    for start in range(0, len(said), MAX_BATCH):
        laps.begin()
        read = [item for job in split_into_batches(said[start : start + MAX_BATCH]) for item in read_alone(job, laps)]
        batch, row_numbers = StoreBatch(), rows.reserve_rows(len(read))
        for row, (id, header, signature, contents) in zip(row_numbers, read, strict=True):
            batch.operations.append((row, 1, id, header + signature))
            batch.contents += [
                (AttachmentLocation(row, index), Content(*content)) for index, content in enumerate(contents)
            ]
        laps.begin()
        rows.save(batch)
        laps.end("rows")
    for job in split_into_batches(said):
        laps.begin()
        decode_envelopes(job)
        laps.end("reading")


def _verify(encoded: list[bytes]) -> float:
    return time_verification([decode_envelope(data) for data in encoded])


async def _ingest(
    folder: Path, founding: list[bytes], encoded: list[bytes], warm_up: int, pool: ProcessPoolExecutor | None
) -> dict[str, float]:
    """Return the seconds for taking everything in, and for verifying the same signatures.

    The two alternate, so that a busy machine slows both. The first batch, during which the examiner (the process that
    verifies signatures) starts, is not counted. With `pool`, a process for the second core, there is one examiner,
    and the signatures are also verified on both cores.

    folder: where the database is created.
    founding: the operations that founded the council.
    encoded: the operations to ingest.
    warm_up: how many of them are in the first batch.
    """
    cores = 1 if pool is None else 2
    store = Store(folder / "bench.db")
    examiners = SignaturePool(cores - 1, idle_seconds=600.0)
    service = CouncilService(store, lambda: 0, bytes(32), signature_pool=examiners)
    times = dict.fromkeys(("seconds", "node", "verifying", "verifying_cpu", "verifying_both"), 0.0)
    rows, laps = Store(folder / "rows.db"), CpuTimes()

    def verify(envelopes: list[Envelope]) -> None:
        start, cpu = perf_counter(), process_time()
        time_verification(envelopes)
        times["verifying"] += perf_counter() - start
        times["verifying_cpu"] += process_time() - cpu

    async with trio.open_nursery() as nursery:
        await nursery.start(examiners.run)
        await service.submit(founding)
        await service.submit(encoded[:warm_up])
        gc.freeze()  # like a node after its start
        before = sum(map(cpu_seconds, examiners.worker_pids))
        for begin in range(warm_up, len(encoded), BATCH):
            batch = encoded[begin : begin + BATCH]
            envelopes = [decode_envelope(data) for data in batch]
            _alone(batch, rows, laps)
            verify(envelopes[: len(batch) // 2])
            if pool is not None:
                other = pool.submit(_verify, batch)
                times["verifying_both"] += max(_verify(batch), other.result())
            start, cpu = perf_counter(), process_time()
            with patch.object(signature_pool, "verify_signatures", laps.timed("signatures", verify_signatures)):
                outcomes = await service.submit(batch)
            times["seconds"] += perf_counter() - start
            times["node"] += process_time() - cpu
            verify(envelopes[len(batch) // 2 :])  # Half before and half after, to even out changes in load.
            assert all(type(outcome) is Accepted for outcome in outcomes)
        assert len(examiners.worker_pids) == cores - 1
        times["examiner"] = sum(map(cpu_seconds, examiners.worker_pids)) - before
        nursery.cancel_scope.cancel()
    store.close()
    rows.close()
    return {**times, **laps}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = []
    parts = {"plain operations": result, "two cores": result["two_cores"], "comments with a text": result["comments"]}
    for name, part in parts.items():
        lines.append(
            f"{name:22s} {part['ingest_per_s']:8.0f}/s   raw verification {part['verify_per_s']:8.0f}/s"
            f"   ratio {part['ratio']:.3f}, of CPU time {part['cpu_ratio']:.3f} of {part['limit']:.3f} at most   ({part['operations']} of {part['bytes']:.0f} bytes)"
            + (
                f"   both cores verify {part['both']:.2f} times as fast as one: {part['of_both']:.3f} of that"
                if "both" in part
                else ""
            )
        )
        if "budget" in part:
            lines.append(f"{'':22s} {format_budget(part['budget'])}")
    return "\n".join(lines)
