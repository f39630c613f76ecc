"""Extract earlier versions of the program from this repository's history, for tests."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from folkmoot.support.system import lock_file

_ROOT = Path(__file__).parents[3]
PREVIOUS_RELEASE = "cde513ae9"
"""The commit of 0.7.0, the only other release that is tested in one council with this program."""
PREVIOUS_RELEASE_RULES = "folkmoot/9"
"""The rules that it gives to new councils."""
RELEASE_0_6 = "625948792"
"""The commit of 0.6.0, which only writes stored data for tests."""


def extract_release(commit: str, folder: Path, *more: str) -> Path:
    """Extract the program of a commit into `folder`, and return the folder; skip the test if the commit is missing.

    more: further paths to extract.
    """
    packed = subprocess.run(
        ["git", "archive", commit, "cli.py", "node", "protocol", *more], cwd=_ROOT, capture_output=True, check=False
    )
    if packed.returncode:
        pytest.skip(f"the history of this checkout does not reach back to {commit}")
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-x", "-C", folder], input=packed.stdout, check=True)
    # As in an installation. These hide today's packages, which the environment has under the same names.
    if (public_names := folder / "node" / "top-level").exists():
        shutil.copytree(public_names, folder, dirs_exist_ok=True)
    return folder


def build_release_command(program: Path) -> list[str]:
    """Return the command that runs `moot` of the release in this folder.

    It names the file, since `-m cli` would fall back on this checkout's.
    """
    return ["env", f"PYTHONPATH={program}", sys.executable, "-P", str(program / "cli.py")]


def get_previous_release(commit: str = PREVIOUS_RELEASE) -> Path:
    """Return the folder of a release, which no test may change. They share it, so it is compiled once."""
    program = _ROOT / "build" / "releases" / commit
    program.parent.mkdir(parents=True, exist_ok=True)
    with program.with_suffix(".lock").open("wb") as lock:
        lock_file(lock, wait=True)
        if not program.exists():
            extract_release(commit, program.with_suffix(".part")).rename(program)
    return program
