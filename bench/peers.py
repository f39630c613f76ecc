"""Measure Folkmoot compared with other software that replicates data: hypercore, automerge-repo and OrbitDB.

Each does the same work. One process has the entries, each a text of about 75 letters that was written and signed
separately (automerge-repo signs nothing). A replica in a second process starts with an empty folder, connects over
127.0.0.1, and is done when it has all entries, checked and on disk (`fresh`). It receives one more entry while it is
connected (`live`). Then it is offline a hundred times while one entry is written, starts from its folder and catches up
(`back`). There is only one replica, since hypercore opens no copied folder.

In the same run, `bench._bare` does only the work that every program needs that signs and sends like Folkmoot.

The others are used as their own documentation shows, without bootstrap nodes, DHT, relays and gateways. On the first
run, they are installed from npm into a folder of the virtual environment (about 800 MB), with the version of Node that
hypercore needs. A quick run installs nothing, and leaves them out unless they are installed already.
"""

import json
import shutil
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from select import select
from subprocess import PIPE, Popen
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any, Final

from bench._peer import cpu_seconds

__all__ = ["ONLY_BY_NAME", "run", "table"]

ONLY_BY_NAME: Final = True
PROGRAMS: Final = Path(__file__).parent / "_peers"
INSTALLED: Final = Path(sys.prefix) / "bench-peers"
_NODE: Final = INSTALLED / "node_modules/.bin/node"
PATIENCE: Final = 900.0  # seconds for one answer; OrbitDB does not guarantee that heads arrive
OTHERS: Final = ("hypercore", "automerge", "orbitdb")
_PACKAGES: Final = {
    "hypercore": "hypercore",
    "automerge": "@automerge/automerge-repo",
    "orbitdb": "@orbitdb/core",
    "node": "node",
}
MEASURES: Final = {"fresh": "a fresh replica", "live": "one entry more", "back": "back after one entry"}


def run(quick: bool) -> dict[str, Any]:
    """Return `seconds` and `cpu`, the CPU seconds of both processes, for each program and each kind of sync.

    quick: use fewer entries.

    `ratio` and `cpu_ratio`: how many times as long as Folkmoot each of the others took. `limit`: what `cpu_ratio` would
    be if Folkmoot did nothing but connect, send and verify; `bare` is the time for that. `missing`: the programs that
    were left out. `versions`: the installed versions of the others, and of Node.js.
    """
    entries, times = (20, 1) if quick else (5_000, 100)
    others = () if quick and not _NODE.exists() else OTHERS
    if not quick:
        _install()
    timings = {
        "folkmoot": _measure([sys.executable, "-m", "bench._folkmoot"], entries, times),
        "bare": _measure([sys.executable, "-m", "bench._bare", str(entries)], entries, times),
    }
    for name in others:
        timings[name] = _measure([str(_NODE), str(INSTALLED / f"{name}.mjs")], entries, times)
    ours, bare = timings["folkmoot"], timings["bare"]
    return {
        "entries": entries,
        "times": times,
        "missing": [name for name in OTHERS if name not in others],
        "versions": {name: _read_version(package) for name, package in _PACKAGES.items() if others},
        **timings,
        **{
            ratio: {
                name: {measure: timings[name][measure][unit] / base[measure][unit] for measure in MEASURES}
                for name in others
            }
            for ratio, unit, base in (("ratio", "seconds", ours), ("cpu_ratio", "cpu", ours), ("limit", "cpu", bare))
        },
    }


def _read_version(package: str) -> str:
    return str(json.loads((INSTALLED / "node_modules" / package / "package.json").read_text())["version"])


def _install() -> None:
    """Copy the programs to compare into their folder, and install the packages that they use. npm only fetches missing
    ones.
    """
    shutil.copytree(PROGRAMS, INSTALLED, dirs_exist_ok=True)  # Node looks for packages beside the file
    npm = ["npm", "install", "--no-audit", "--no-fund", "--no-package-lock", "--loglevel=error"]
    subprocess.run(npm, cwd=INSTALLED, stdout=sys.stderr, check=True)


class _Program:
    """The process of one of the programs to compare, which runs one command after the other."""

    def __init__(self, process: Popen[str]) -> None:
        self._process = process

    def __call__(self, command: str, *args: object) -> Any:
        """Send a command with its arguments to the process, and return the answer."""
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._process.stdin.write(json.dumps([command, *args]) + "\n")
        self._process.stdin.flush()
        if not select([self._process.stdout], [], [], PATIENCE)[0]:
            raise TimeoutError(f"{self._process.args!r}: no answer to {command!r} in {PATIENCE:.0f} s.")
        return json.loads(self._process.stdout.readline())

    def cpu(self) -> float:
        """Return the CPU seconds of the process and its children, including those that have ended."""
        tasks = Path(f"/proc/{self._process.pid}/task")
        children = " ".join(path.read_text() for path in tasks.glob("*/children")).split()
        return cpu_seconds(self._process.pid, ended=True) + sum(map(cpu_seconds, map(int, children)))


@contextmanager
def _run_program(args: Sequence[str]) -> Iterator[_Program]:
    with Popen(args, stdin=PIPE, stdout=PIPE, text=True) as process:
        try:
            yield _Program(process)
        finally:
            process.kill()


def _measure(args: Sequence[str], entries: int, times: int) -> dict[str, dict[str, float]]:
    timings = {name: {"seconds": 0.0, "cpu": 0.0} for name in MEASURES}
    with TemporaryDirectory() as folder, _run_program(args) as holder, _run_program(args) as replica:

        @contextmanager
        def timed(name: str) -> Iterator[None]:
            start, cpu = perf_counter(), holder.cpu() + replica.cpu()
            yield
            timings[name]["seconds"] += perf_counter() - start
            timings[name]["cpu"] += holder.cpu() + replica.cpu() - cpu

        address, home = holder("serve", f"{folder}/holder", entries), f"{folder}/replica"
        with timed("fresh"):
            replica("open", home, address)
            replica("until", entries)
        with timed("live"):
            holder("more")
            replica("until", entries + 1)
        assert replica("held") == entries + 1
        replica("close")
        for number in range(entries + 2, entries + 2 + times):
            holder("more")
            with timed("back"):
                replica("open", home, address)
                replica("until", number)
            if number == entries + 1 + times:
                assert replica("held") == number
            replica("close")
    return timings


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = [
        f"{result['entries']:,} entries; back {result['times']} times. 'at most': how many times Folkmoot's CPU time it would be",
        "if Folkmoot did nothing but connect, send and verify, as 'bare' does.",
    ]
    for measure, label in MEASURES.items():
        lines.append(f"{label:22s} seconds      CPU   times Folkmoot's    CPU   at most")
        for name in ("folkmoot", "bare", *result["ratio"]):
            timing = result[name][measure]
            line = f"  {name:20s} {timing['seconds']:7.2f}  {timing['cpu']:7.2f}"
            if name in OTHERS:
                ratio, cpu, limit = (result[kind][name][measure] for kind in ("ratio", "cpu_ratio", "limit"))
                line += f"   {ratio:16.2f} {cpu:6.2f}   {limit:7.2f}"
            lines.append(line)
    if result["missing"]:
        lines.append(f"Not installed: {', '.join(result['missing'])}. A run without --quick installs them.")
    return "\n".join(lines)
