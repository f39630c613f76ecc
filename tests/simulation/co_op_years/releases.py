"""Play years with the program of an earlier commit, and import their files again with today's."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from folkmoot_protocol.log.operation import decode_envelope
from tests.support.harness.releases import extract_release
from tests.support.nodes.node_processes import ROOT

from .co_op import CoOp
from .history import History, invent_history
from .years import import_again

VERSION_0_4_0 = "d522c3468"


def run_release(commit: str, arguments: Sequence[str]) -> int:
    """Run this package's command on a commit's program, and return its exit code."""
    with tempfile.TemporaryDirectory() as folder:
        program = extract_release(commit, Path(folder), "tests", "scripts", "bench")
        for package in ("tests/simulation/co_op_years", "tests/support/accounts"):
            shutil.copytree(ROOT / package, program / package, dirs_exist_ok=True)
        shutil.copy(ROOT / "tests/support/harness/releases.py", program / "tests/support/harness")
        # -P keeps this checkout off the path.
        command = [sys.executable, "-P", "-m", __package__, *arguments]
        return subprocess.run(command, env=os.environ | {"PYTHONPATH": folder}, check=False).returncode


def save_book(folder: Path, seed: int, history: History, co_op: CoOp) -> None:
    """Save a year's log. Treasurers who wrote the same log share one file."""
    folder.mkdir(parents=True, exist_ok=True)
    book = {"seed": seed, "habits": sorted(history.habits), "log": co_op.export_log()}
    (folder / f"{seed}-{co_op.world.said[-1].operation.id.hex()[:8]}.json").write_text(json.dumps(book))


def check_book(file: Path) -> dict[str, str]:
    """Import a saved year's files again, and return the broken laws."""
    # Earlier releases also load this module, and lack this name.
    from tests.support.councils.small_councils import default_rules

    book = json.loads(file.read_text())
    founding = decode_envelope(bytes.fromhex(book["log"][0])).operation
    with default_rules(founding.body["charter"]["rules"][-1]):
        co_op = CoOp({})
    co_op.load_log(book["log"])
    return dict(import_again(invent_history(book["seed"], book["habits"]), co_op))
