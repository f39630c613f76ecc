"""Extract earlier versions of the program from this repository's history, for tests."""

import subprocess
from pathlib import Path

import pytest

from folkmoot.support.system import lock_file

_ROOT = Path(__file__).parents[3]
PREVIOUS_RELEASE = "cde513ae9"
"""The commit of 0.7.0, the only other release that is tested in one council with this program."""
PREVIOUS_RELEASE_RULES = "folkmoot/9"
"""The rules that it gives to new councils."""
RELEASE_0_6 = "625948792"
"""The commit of the last release that can found a council under retired rules. Tests of stored data use it too."""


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
    return folder


def get_previous_release(commit: str = PREVIOUS_RELEASE) -> Path:
    """Return the folder of a release, which no test may change. They share it, so it is compiled once."""
    program = _ROOT / "build" / "releases" / commit
    program.parent.mkdir(parents=True, exist_ok=True)
    with program.with_suffix(".lock").open("wb") as lock:
        lock_file(lock, wait=True)
        if not program.exists():
            extract_release(commit, program.with_suffix(".part")).rename(program)
    return program
