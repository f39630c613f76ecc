"""Run Python for Windows, which `scripts/windows/setup` has installed, and `moot` with it."""

import contextlib
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from tests.support.nodes.homes import PATIENCE, CommandResult, Home

__all__ = ["WindowsHome", "run_python", "start_python", "to_windows_path"]

ROOT = Path(__file__).parents[2]
_PYTHON = Path(sys.prefix) / "windows" / "python"
_MOOT = ("-m", "folkmoot")  # what moot.exe runs


def to_windows_path(path: Path) -> str:
    return f"Z:{path}".replace("/", "\\")


@contextlib.contextmanager
def start_python(*args: str, **environment: str) -> Iterator[subprocess.Popen[bytes]]:
    """Start Python with pipes that hold all its output, and kill it when the block ends."""
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    env = os.environ | {"PYTHONPATH": ""} | environment
    with subprocess.Popen([_PYTHON, *args], cwd=ROOT, env=env, pipesize=2**20, **pipes) as process:
        try:
            yield process
        finally:
            process.kill()


def run_python(*args: str, stdin: str = "", **environment: str) -> CommandResult:
    """Run Python until it ends, and return the result."""
    with start_python(*args, **environment) as process:
        process.stdin.write(stdin.encode())
        process.stdin.close()
        code = process.wait(2 * float(PATIENCE))
        return CommandResult(code, _read_available(process.stdout), _read_available(process.stderr))


def _read_available(pipe) -> str:
    # Under Wine, a node in the background keeps the pipes of the command that started it open.
    os.set_blocking(pipe.fileno(), False)
    return (pipe.read() or b"").decode(errors="replace")


class WindowsHome(Home):
    """A data folder whose commands and node run on Windows."""

    def moot(self, *args: str, passphrase: str | None = None, stdin: str = "") -> CommandResult:
        """Run `moot args` with this data folder, and return the result. A passphrase is piped to it."""
        if passphrase is not None:
            args, stdin = (*args, "--passphrase-fd", "0"), f"{passphrase}\r\n{stdin}"
        return run_python(*_MOOT, *args, stdin=stdin, MOOT_HOME=to_windows_path(self.path))

    @contextlib.contextmanager
    def run_node(self) -> Iterator[subprocess.Popen[bytes]]:
        """Start the node, wait until it answers, and kill it when the block ends."""
        with start_python(*_MOOT, "node", "run", MOOT_HOME=to_windows_path(self.path)) as node:
            assert node.stdout.readline().startswith(b"Node started"), _read_available(node.stderr)
            yield node
