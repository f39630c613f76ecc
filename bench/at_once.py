"""Measure what it costs a teller when many members sign at the same time."""

import gc
from time import process_time
from typing import Any

from tests.support.councils.concurrent_logs import CASES, Reader, simultaneous_admissions


def run(quick: bool) -> dict[str, Any]:
    """Return `cases`, each with its `name` and `size`, and the processor seconds of a `replica` and of a `teller`."""
    plan = [(write, size) for write in CASES for size in ((4, 8) if quick else (20, 200))]
    cases = []
    for write, size in [*plan, (simultaneous_admissions, 2 if quick else 20)]:
        log = write(size)
        times = {role: _measure(Reader(*log), as_teller=role == "teller") for role in ("replica", "teller")}
        cases.append({"name": write.__name__.replace("_", " "), "size": size, **times})
    return {"cases": cases}


def _measure(reader: Reader, *, as_teller: bool) -> float:
    gc.collect()
    start = process_time()
    reader.read(as_teller=as_teller)
    return process_time() - start


def table(result: dict[str, Any]) -> str:
    """Format the result of `run`."""
    rows = [
        f"{case['name']:28}{case['size']:6}{case['replica'] * 1000:14.1f}{case['teller'] * 1000:14.1f}"
        for case in result["cases"]
    ]
    return "\n".join([f"{'':28}{'size':>6}{'replica, ms':>14}{'teller, ms':>14}", *rows])
