"""Install earlier versions of the program from this repository's history, and run their commands in tests."""

import fcntl
import os
import shutil
import subprocess
import sys
from contextlib import AbstractContextManager
from pathlib import Path
from threading import Event
from typing import Any

import pytest

from protocol.ids import format_operation_id
from tests.support.councils.small_councils import World
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, CommandResult, Home
from tests.support.nodes.node_processes import ROOT, NodeProcess
from tests.warm_moot import PreloadedMoot, start_preloaded_moot

from .councils import GUARD

__all__ = [
    "FIRST",
    "LAST",
    "SECOND",
    "VERSION_0_2_0",
    "WAIT",
    "WITHOUT_DOOR",
    "WITHOUT_FEDERATION_RULES",
    "WITHOUT_PASSES",
    "WITHOUT_SUGGESTIONS",
    "WITHOUT_VOTE_RETRIES",
    "Installation",
    "Releases",
    "extract_release",
    "found_mill",
    "preload_release",
    "wait_for_agreement",
    "wait_until_in_sync",
]

WAIT = ("--wait", "--seconds", PATIENCE)
LAST = {"9f56899": "folkmoot/1", "3744216": "folkmoot/2"}
"""Commit -> the newest version of the council's rules that its program supports. Each is the last commit for that
version.
"""
FIRST, SECOND = LAST
WITHOUT_SUGGESTIONS = "510cb3dd"
"""The commit of a program that supports `folkmoot/5`, but knows no suggestions, likes or talks."""
WITHOUT_DOOR = "6ac6de82"
"""The commit of a program whose newest rules are `folkmoot/6`."""
WITHOUT_OUTBOX = "5c5c4252"
"""The commit of a program whose pages queue an operation only after a request has failed."""
WITHOUT_VOTE_RETRIES = "389b21de"
"""The commit of a program whose pages send queued votes only when they load or reconnect."""
WITHOUT_PASSES = WITHOUT_VOTE_RETRIES
"""The same program, which also lacks reading passes."""
WITHOUT_FEDERATION_RULES = "ef33d5db8"
"""The commit of a program whose newest rules are `folkmoot/7`."""
VERSION_0_2_0 = "c23724834"
"""The commit of a program of version 0.2.0."""


def extract_release(commit: str, folder: Path, *more: str) -> Path:
    """Extract the program of a commit into `folder`, and return the folder; skip the test if the commit is missing.

    more: further paths to extract.
    """
    packed = subprocess.run(
        ["git", "archive", commit, "cli.py", "node", "protocol", *more], cwd=ROOT, capture_output=True, check=False
    )
    if packed.returncode:
        pytest.skip(f"the history of this checkout does not reach back to {commit}")
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-x", "-C", folder], input=packed.stdout, check=True)
    return folder


class Releases:
    """Earlier programs in a folder that tests and workers share, so that each is compiled once."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def get(self, commit: str) -> Path:
        """Return the folder of a commit's program, which no test may change."""
        program = self._folder / f"release-{commit}"
        with program.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not program.exists():
                extract_release(commit, program)
        return program

    def preload(self, commit: str, folder: Path, beside: PreloadedMoot) -> AbstractContextManager[PreloadedMoot]:
        """Do what `preload_release` does, with the compiled modules of the shared program."""
        starting = preload_release(commit, folder, beside)
        for name in ("node", "protocol"):
            package = folder / "program" / name
            shutil.rmtree(package)
            package.symlink_to(self.get(commit) / name)
        return starting


def preload_release(commit: str, folder: Path, beside: PreloadedMoot) -> AbstractContextManager[PreloadedMoot]:
    """Start the preloaded `moot` of a commit in `folder`, with the same clock as `beside`."""
    program = extract_release(commit, folder / "program", ":(glob)tests/*.py", "tests/warm_moot")
    (folder / "clock").symlink_to(beside.folder / "clock")
    return start_preloaded_moot(folder, program)


class Installation:
    """One person at her own computer, on which a certain version of the program is installed.

    program: its folder.
    warm: a preloaded `moot`, which she uses while her program is the current one.
    earlier: one that she uses otherwise.
    """

    def __init__(
        self,
        path: Path,
        name: str,
        program: Path | str,
        warm: PreloadedMoot | None = None,
        earlier: PreloadedMoot | None = None,
    ) -> None:
        self.earlier = earlier
        self.home, self.name, self.program, self.warm = Home(path), name, program, warm
        settings = path / "settings.toml"
        settings.write_text(settings.read_text().replace("hall_port = 0\n", ""))  # the first program has no hall
        self.home.person(name)

    def moot(self, *words: str, sign: bool = False) -> CommandResult:
        """Run `moot words` on this person's computer. sign: whether the command signs something."""
        warm = self.warm if self.program == ROOT else self.earlier
        moot = [warm.moot] if warm else [sys.executable, "-m", "cli"]
        done = subprocess.run(
            [*moot, *words, *(["--passphrase-fd", "0"] if sign else [])],
            env={**os.environ, "MOOT_HOME": str(self.home.path), "PYTHONPATH": str(self.program)},
            cwd=self.home.path,
            input=f"{PASSPHRASE}\n" if sign else "",
            capture_output=True,
            text=True,
            check=False,
        )
        return CommandResult(done.returncode, done.stdout, done.stderr)

    def do(self, *words: str) -> CommandResult:
        """Run a `moot` command that signs nothing; it must succeed."""
        done = self.moot(*words)
        assert done.code == 0, (words, done)
        return done

    def sign(self, *words: str) -> CommandResult:
        """Run a `moot` command that signs; it must succeed."""
        done = self.moot(*words, sign=True)
        assert done.code == 0, (words, done)
        return done

    def meet(self, other: "Installation") -> None:
        """Tell this person's node the current address of the other one's node, since its port changes
        with each start.
        """
        status = other.do("node", "status", "--json").json
        address = status["addresses"][0].partition("/p2p/")[0]
        self.do("node", "peers", "add", f"{address}/p2p/{status['peer']}")

    def council(self) -> Any:
        """Return the only council that this node has, as `moot council show` prints it in JSON."""
        return self.do("council", "show", "--json").json


def found_mill(ana: Installation, *options: str, uses: int = 1) -> str:
    """Let Ana found a council named Mill, and return an invitation code with which `uses` people can join.

    options: of `moot council found`.
    """
    quick = ("--notice", "0", "--discussion", "0", "--grace", "1s")
    ana.sign("council", "found", "--name", "Mill", "--min", "2", "--reason", "few", *quick, *options)
    ticket: str = ana.sign("invite", "--uses", str(uses), "--json").json["ticket"]
    return ticket


def wait_until_in_sync(*households: Installation) -> None:
    """Wait until the nodes of these people have the same state of their council."""
    for _ in range(600):
        states = {one.council()["state_digest"] for one in households}
        if len(states) == 1:
            return
    raise AssertionError([one.council() for one in households])


def wait_for_agreement(world: World, epoch: int, *nodes: NodeProcess) -> int:
    """Wait until all nodes have reached this epoch and hold the same operations; return the number of operations."""
    timer, states = Event(), []
    for _ in range(10 * GUARD):
        states = [node.ask("GET", f"/v1/councils/{format_operation_id(world.council.id)}") for node in nodes]
        # The digest leaves out operations without effect.
        held = {(state["state_digest"], state["operations"]) for state in states}
        if all(state["epoch"] == epoch for state in states) and len(held) == 1:
            operations = states[0]["operations"]
            assert isinstance(operations, int)
            return operations
        timer.wait(0.1)
    raise AssertionError(f"they do not agree: {states}")
