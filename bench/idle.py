"""Measure a node with five councils in which nothing happens, connected to another member's node.

Two real processes run on loopback. CPU is the time that the kernel counted for the process and its children, as a share
of one core. Memory is the size in RAM at the end.
"""

import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import HashingCost, Keystore
from folkmoot.views.schemas import JoinAnswer, NodeAnswer

__all__ = ["run", "table"]

COUNCILS = 5
_PASSPHRASE = "not a secret"
_SETTINGS = 'listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\n'
_MOOT = ("-P", "-m", "cli")
_ROOT = Path(__file__).parents[1]


def run(quick: bool) -> dict[str, Any]:
    """Return what an idle node uses: `cpu`: the share of one core; `memory`: bytes; `seconds`: the duration of the
    measurement.

    quick: measure for a shorter time.
    """
    with TemporaryDirectory() as folder, _node(Path(folder) / "ana") as ana, _node(Path(folder) / "ben") as ben:
        for number in range(councils := 1 if quick else COUNCILS):
            name = f"Council {number}"
            ana.moot("council", "found", "--name", name, "--min", "1", "--reason", "a benchmark")
            ticket = ana.moot("invite", "-c", name).split()[0]
            ben.moot("join", ticket)
            ana.moot("admit", "-c", name, "--wait-for", "1", signs=False)
            ana.moot("admit", "ben", "-c", name, "--wait")
        ben.moot("council", "list", "--wait", signs=False)
        client = Client(load_config(ana.home))
        assert client.get("/v1/node", NodeAnswer).connected == 1
        assert client.get("/v1/joining", list[JoinAnswer]) == []
        time.sleep(1 if quick else 15)  # Let the node finish the work from the last command.
        before, start = ana.cpu(), time.monotonic()
        time.sleep(1 if quick else 60)
        seconds = time.monotonic() - start
        return {
            "councils": councils,
            "seconds": round(seconds, 1),
            "cpu": round((ana.cpu() - before) / seconds, 5),
            "memory": ana.memory(),
        }


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    return (
        f"{result['councils']} councils, {result['seconds']:.0f} s: {result['cpu']:.2%} of one core, "
        f"{result['memory'] / 1e6:.0f} MB"
    )


class _RunningNode:
    def __init__(self, home: Path, node: "subprocess.Popen[str]") -> None:
        self.home = home
        self._node = node

    def moot(self, *args: str, signs: bool = True) -> str:
        """Run the command `moot` with these arguments for this node's data folder, and return what it printed.

        signs: whether the command signs something, and therefore needs the passphrase.
        """
        reader, writer = os.pipe()
        os.write(writer, f"{_PASSPHRASE}\n".encode())
        os.close(writer)
        options = ("--passphrase-fd", str(reader)) if signs else ()
        try:
            done = subprocess.run(
                [sys.executable, *_MOOT, *args, *options],
                env=_build_environment(self.home),
                pass_fds=[reader],
                capture_output=True,
                text=True,
                check=True,
            )
        finally:
            os.close(reader)
        return done.stdout

    def _list_proc_folders(self) -> Iterator[Path]:
        todo = [self._node.pid]
        while todo:
            folder = Path("/proc", str(todo.pop()))
            yield folder
            todo += [int(child) for task in folder.glob("task/*/children") for child in task.read_text().split()]

    def cpu(self) -> float:
        """Return the seconds that the node has used so far, in user and system mode, with its children."""
        ticks = 0
        for folder in self._list_proc_folders():
            fields = (folder / "stat").read_text().rsplit(")", 1)[1].split()
            ticks += int(fields[11]) + int(fields[12])
        return ticks / os.sysconf("SC_CLK_TCK")

    def memory(self) -> int:
        """Return the memory that the node uses, with that of its child processes, in bytes."""
        pages = sum(int((folder / "statm").read_text().split()[1]) for folder in self._list_proc_folders())
        return pages * os.sysconf("SC_PAGE_SIZE")


def _build_environment(home: Path) -> dict[str, str]:
    return {**os.environ, "MOOT_HOME": str(home), "PYTHONPATH": str(_ROOT)}


@contextmanager
def _node(home: Path) -> Iterator[_RunningNode]:
    """Create a data folder with one person, who has the folder's name, and run its node until the end of the block."""
    home.mkdir(mode=0o700)
    (home / "settings.toml").write_text(_SETTINGS)
    Keystore(home / "people", cost=HashingCost(1, 8192)).create(home.name, _PASSPHRASE.encode())
    command = [sys.executable, *_MOOT, "node", "run"]
    node = subprocess.Popen(command, env=_build_environment(home), stdout=subprocess.PIPE, text=True)
    assert node.stdout is not None
    try:
        assert node.stdout.readline().startswith("Node started")
        yield _RunningNode(home, node)
    finally:
        node.terminate()
        node.communicate()
