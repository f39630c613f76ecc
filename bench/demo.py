"""Measure `moot demo`: how long a newcomer waits for its first proposal and for its end.

The reference is the processor time of `moot --help`. The start of a node is measured too, since the demonstration
begins with four of them. Its two ballots have real deadlines, so it also waits on the fastest computer.
"""

import resource
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from folkmoot.runtime.demo.federation_story import TITLE
from folkmoot.runtime.demo.village import DemoNetwork

__all__ = ["run", "table"]

_MOOT = (sys.executable, "-m", "cli")
_ROOT = Path(__file__).parents[1]


def run(quick: bool) -> dict[str, Any]:
    """Return seconds of processor time: `help` for the reference, and `node` for starting and stopping a new node.

    `story` has the demonstration's elapsed seconds until its first proposal and its end, and its processor time.

    quick: leave out the demonstration, so that `story` is None.
    """
    return {
        "help": median(_measure_cpu(_show_help) for _ in range(1 if quick else 7)),
        "node": _measure_cpu(_start_and_stop_node),
        "story": None if quick else _measure_story(),
    }


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""

    def format_cpu(seconds: float) -> str:
        return f"{seconds:.2f} s of processor time, {seconds / result['help']:.0f} times that of moot --help"

    lines = [f"a node starts and stops: {format_cpu(result['node'])}"]
    if (story := result["story"]) is not None:
        lines.append(f"the demonstration: {format_cpu(story['cpu'])}")
        lines.append(f"its first proposal after {story['proposal']:.1f} s, its end after {story['end']:.1f} s")
    return "\n".join(lines)


def _read_cpu() -> float:
    """Return the processor time, in seconds, of the child processes that have ended, with that of their own."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _measure_cpu(run_processes: Callable[[], None]) -> float:
    before = _read_cpu()
    run_processes()
    return _read_cpu() - before


def _show_help() -> None:
    subprocess.run([*_MOOT, "--help"], cwd=_ROOT, stdout=subprocess.DEVNULL, check=True)


def _start_and_stop_node() -> None:
    with TemporaryDirectory() as folder, closing(DemoNetwork(Path(folder))) as network:
        network.build(["Hall"])


def _measure_story() -> dict[str, float]:
    before = _read_cpu()
    start = time.monotonic()
    with subprocess.Popen([*_MOOT, "demo"], cwd=_ROOT, stdout=subprocess.PIPE, text=True) as demo:
        assert demo.stdout is not None
        mentions = [time.monotonic() - start for line in demo.stdout if TITLE in line]
    if demo.returncode:
        raise subprocess.CalledProcessError(demo.returncode, demo.args)
    return {"proposal": mentions[0], "end": time.monotonic() - start, "cpu": _read_cpu() - before}
