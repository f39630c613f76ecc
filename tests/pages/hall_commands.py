"""Commands that a member types on the computer that serves her council's pages."""

import os
import subprocess
import sys
from contextlib import AbstractContextManager

from tests.pages.halls import RunningHall
from tests.support.harness.child_processes import run_child


def run_moot(hall: RunningHall, *arguments: str) -> AbstractContextManager[subprocess.Popen[str]]:
    """Run a command with three pipes. It reads the passphrase from stdin, and finds no browser to open."""
    argv = [sys.executable, "-m", "cli", *arguments, "--passphrase-fd", "0"]
    environment = {name: value for name, value in os.environ.items() if name not in ("DISPLAY", "BROWSER")}
    environment |= {"MOOT_HOME": str(hall.node.home), "PYTHONPATH": str(hall.node.program), "PATH": "/nowhere"}
    return run_child(argv, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
