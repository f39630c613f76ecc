"""Play years with the program of an earlier commit, and import their files again with today's."""

import json
import os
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
_SHARED_FILES = (
    "tests/simulation/co_op_years/**/*.py",
    "tests/support/accounts/**/*.py",
    "tests/support/harness/releases.py",
)
"""Today's files that play the years with an earlier program too."""


def _copy_with_old_names(source: Path, target: Path) -> None:
    """Copy a module, and name the program's packages in it as releases up to 0.7.0 do."""
    text = source.read_text().replace("folkmoot_protocol", "protocol").replace("folkmoot.", "node.")
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_text(text)


def run_release(commit: str, arguments: Sequence[str]) -> int:
    """Run this package's command on a commit's program, and return its exit code."""
    with tempfile.TemporaryDirectory() as folder:
        program = extract_release(commit, Path(folder), "tests", "scripts", "bench")
        for pattern in _SHARED_FILES:
            for file in ROOT.glob(pattern):
                _copy_with_old_names(file, program / file.relative_to(ROOT))
        # -P keeps this checkout behind the release on the path.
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
