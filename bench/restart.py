"""Measure the restart of a node: the states of its councils are built again from the store, with the help of the cache
from the previous start.

`first_seconds` is a start without such a cache. The raw reference reads the same rows from SQLite and hashes them, in
the same run.
"""

from functools import partial
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory
from time import perf_counter, process_time
from typing import Any

import trio

from bench._village import BenchCouncil
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store

__all__ = ["run", "table"]


def run(quick: bool) -> dict[str, Any]:
    """Return the time that a node takes to start again.

    quick: use fewer operations.

    `ratio`: the time for only reading and hashing the same rows over that for the start: 1 would be a start that costs
    nothing else. `comments`: the same for comments, each with a text. `cpu_seconds`: the CPU time in `seconds`.
    """
    count = 2_100 if quick else 100_000  # A node saves the state of a council from 2,000 operations on.
    return {**_measure(count, texts=False), "comments": _measure(count, texts=True)}


def _measure(count: int, *, texts: bool) -> dict[str, Any]:
    with TemporaryDirectory() as folder:
        path = Path(folder) / "bench.db"
        trio.run(partial(_fill, path, BenchCouncil(), count, texts=texts))
        raw, _ = _time_raw_read(path), _time_raw_read(path)
        first, _, _ = _time_start(path)
        seconds, cpu, operations = _time_start(path)
        raw = min(raw, _time_raw_read(path))
    return {
        "ratio": raw / seconds,
        "seconds": seconds,
        "first_seconds": first,
        "cpu_seconds": cpu,
        "raw_seconds": raw,
        "operations": operations,
        "operations_per_s": operations / seconds,
    }


def _time_start(path: Path) -> tuple[float, float, int]:
    """Read all councils from the database at `path`, as a starting node does. Return the seconds, the CPU seconds, and
    the number of operations.
    """
    start, cpu = perf_counter(), process_time()
    store = Store(path)
    operations = CouncilService(store, lambda: 0, bytes(32)).load()
    result = perf_counter() - start, process_time() - cpu, operations
    store.close()
    return result


async def _fill(path: Path, village: BenchCouncil, count: int, *, texts: bool = False) -> None:
    store = Store(path)
    service = CouncilService(store, lambda: 0, bytes(32))
    await service.submit([*village.founding(), *village.talk(count, texts=texts)])
    store.close()


def _time_raw_read(path: Path) -> float:
    start = perf_counter()
    store = Store(path)
    for chunk in store.load_operation_chunks():
        for saved in chunk:
            sha256(saved.raw).digest()
    store.close()
    return perf_counter() - start


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    return "\n".join(
        f"{name:21s} {part['operations']} operations in {part['seconds']:.2f} s, {part['cpu_seconds']:.2f} s of CPU,"
        f" the first time in {part['first_seconds']:.2f} s"
        f" ({part['operations_per_s']:.0f}/s); reading and hashing alone {part['raw_seconds']:.2f} s;"
        f" ratio {part['ratio']:.3f}"
        for name, part in (("plain operations", result), ("comments with a text", result["comments"]))
    )
