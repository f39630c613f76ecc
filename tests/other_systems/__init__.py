"""Imitate macOS in the processes that a test starts, by taking away what only Linux has."""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


def imitate_macos(home: Path) -> dict[str, str]:
    """Return the environment in which Python, and every Python that it starts, behaves as on macOS."""
    path = os.pathsep.join(map(str, (Path(__file__).parent, ROOT)))
    return {**os.environ, "PYTHONPATH": path, "MOOT_HOME": str(home)}


def run_moot(env: dict[str, str], *args: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Run `moot` in a new process with this environment."""
    command = [sys.executable, "-P", "-c", "import cli; cli.main()", *args]
    return subprocess.run(command, env=env, input=stdin, capture_output=True, text=True, check=False)
