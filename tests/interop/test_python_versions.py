"""Replay the test vectors on the oldest and the newest Python that the package supports: nodes on both must agree.

A Python that is not installed comes from conda-forge, with micromamba.
"""

import os
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from scripts.libraries import PYTHONS
from tests.support.harness.repetitions import repetitions

ROOT = Path(__file__).parents[2]
TESTS = ("tests/unit/test_vectors.py", "tests/unit/secret_ballots/test_vectors.py", "tests/unit/test_text.py")
OTHER_PYTHONS = sorted({min(PYTHONS), max(PYTHONS)} - {sys.version_info.minor})
"""The versions that CI needs here. It runs `TESTS` on its own Python anyway."""
CANCEL_THREAD = """
import asyncio, runpy

check_cancelled = runpy.run_path("node/folkmoot/client/cancellation.py")["check_cancelled"]

async def cancel(task):
    task.cancel()

def work(loop, task):
    check_cancelled()
    asyncio.run_coroutine_threadsafe(cancel(task), loop).result()
    try:
        check_cancelled()
    except asyncio.CancelledError:
        print("noticed")

async def wait():
    await asyncio.to_thread(work, asyncio.get_running_loop(), asyncio.current_task())

async def main():
    await asyncio.wait([asyncio.create_task(wait())])

asyncio.run(main())
"""
"""The library reads private state of asyncio to notice a cancellation, and any version of Python may change that."""


def run(*command: str | Path, **environment: str) -> str:
    done = subprocess.run(command, cwd=ROOT, env=os.environ | environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-5000:] + done.stderr[-5000:]
    return done.stdout


def find_python(minor: int, folder: Path) -> str | Path:
    """Return the path of Python 3.`minor`, after installing it in `folder` if necessary. Skip the test without one."""
    if shutil.which("micromamba"):
        run("micromamba", "create", "--yes", "--quiet", "--prefix", folder, "-c", "conda-forge", f"python=3.{minor}")
        return folder / "bin" / "python"
    return shutil.which(f"python3.{minor}") or pytest.skip(f"needs micromamba or python3.{minor}")


def create_environment(minor: int, folder: Path) -> Path:
    """Return the Python of a new environment in `folder`, which has only pytest and the libraries of `protocol/`."""
    run(find_python(minor, folder / "conda"), "-m", "venv", folder / "venv")
    python = folder / "venv" / "bin" / "python"
    libraries = tomllib.loads((ROOT / "protocol" / "pyproject.toml").read_text())["project"]["dependencies"]
    # The pip of an older Python may not run on this one.
    run(python, "-m", "pip", "install", "--quiet", "--no-compile", *libraries, f"pytest=={pytest.__version__}")
    return python


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    "minor", repetitions([*OTHER_PYTHONS, sys.version_info.minor], quick=0, long=len(OTHER_PYTHONS))
)
def test_vectors_give_the_same_results_on_this_python(minor: int, tmp_path: Path) -> None:
    python = sys.executable if sys.version_info[:2] == (3, minor) else create_environment(minor, tmp_path)
    assert run(python, "--version").startswith(f"Python 3.{minor}.")
    assert run(python, "-c", CANCEL_THREAD) == "noticed\n"
    # The lowest limit of digits and another order of sets must not change a result either.
    run(
        python, "-m", "pytest", "--quiet", "--noconftest", "-p", "no:cacheprovider", "--basetemp", tmp_path / "tests", *TESTS,
        "-k", "not every_character",  # It needs the tables of Python 3.11, and is a long test of its own.
        PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", PYTHONINTMAXSTRDIGITS="640", PYTHONHASHSEED=str(minor), PYTEST_ADDOPTS="",
    )  # fmt: skip
