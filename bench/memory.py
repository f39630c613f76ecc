"""Measure how much memory a node needs for each operation that it stores on disk.

The resident memory of a process is compared before and after the councils are built from the store. The raw reference,
in a separate process in the same run, is a plain dictionary from the same ids to row numbers, which every program needs
that looks up operations by id.
"""

import json
import sys
from pathlib import Path
from subprocess import run as run_process
from tempfile import TemporaryDirectory
from typing import Any

import trio

from bench._village import BenchCouncil
from bench.restart import _fill
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store

__all__ = ["run", "table"]


def run(quick: bool) -> dict[str, Any]:
    """Return the memory for each operation.

    quick: use fewer operations.

    `ratio`: the bytes for each operation over those for each entry of a plain dictionary from ids to numbers.
    `disk_per_operation`: its bytes in the database.
    """
    count = 2_500 if quick else 100_000
    with TemporaryDirectory() as folder:
        path = Path(folder) / "bench.db"
        trio.run(_fill, path, BenchCouncil(), count)
        disk = sum(file.stat().st_size for file in Path(folder).iterdir())
        ours, raw = _measure("councils", path), _measure("dictionary", path)
    return {
        "ratio": ours["bytes"] / raw["bytes"],
        "bytes_per_operation": ours["bytes"],
        "disk_per_operation": disk / ours["operations"],
        "raw_bytes_per_id": raw["bytes"],
        "operations": ours["operations"],
        "resident_mb": ours["resident"] / 1e6,
    }


def _measure(mode: str, path: Path) -> dict[str, float]:
    done = run_process([sys.executable, "-m", "bench.memory", mode, str(path)], capture_output=True, check=True)
    result = json.loads(done.stdout)
    assert isinstance(result, dict)
    return result


def _read_resident_bytes() -> int:
    """Return the resident memory of this process, in bytes."""
    return int(Path("/proc/self/statm").read_text().split()[1]) * 4096


def _measure_growth(mode: str, path: Path) -> dict[str, float]:
    store = Store(path)
    before = _read_resident_bytes()
    if mode == "councils":
        service = CouncilService(store, lambda: 0, bytes(32))
        count = service.load()
        for council in service.councils.values():
            assert len(council.items) == count
    else:
        rows = {saved.id: saved.row for chunk in store.load_operation_chunks() for saved in chunk}
        count = len(rows)
    after = _read_resident_bytes()
    return {"bytes": (after - before) / count, "operations": count, "resident": after}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    return (
        f"{result['bytes_per_operation']:.0f} bytes an operation, a plain dictionary of ids {result['raw_bytes_per_id']:.0f};"
        f" ratio {result['ratio']:.2f}   ({result['operations']} operations, {result['resident_mb']:.0f} MB resident)"
        f"; {result['disk_per_operation']:.0f} bytes an operation on disk"
    )


if __name__ == "__main__":
    print(json.dumps(_measure_growth(sys.argv[1], Path(sys.argv[2]))))
