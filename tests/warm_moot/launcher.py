"""Start the process that has imported all modules of `moot`, and the small programs that send commands to it."""

import contextlib
import marshal
import os
import socket
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from tests.support.harness.clocks import Clock

__all__ = ["Command", "PreloadedMoot", "start_preloaded_moot"]

ROOT = Path(__file__).resolve().parents[2]
CLIENT_SCRIPT = Path(__file__).with_name("client.py")


@dataclass(frozen=True)
class PreloadedMoot:
    """A folder with a program `moot` that starts at once, to put into PATH.

    Every process started with it uses the clock `clock`, which the test can move forward.
    """

    folder: Path
    clock: Clock
    is_real_time: bool = False
    """Whether tests share it without resetting its clock, so that none may move that."""

    @property
    def moot(self) -> str:
        """The path of the `moot` that starts at once, for tests that start it themselves."""
        return str(self.folder / "moot")

    @property
    def python(self) -> str:
        """The path of the program that replaces `sys.executable` when a command of this process starts a node."""
        return str(self.folder / "python")

    def begin(self, words: Sequence[str], terminal: int, folder: Path, environment: Mapping[str, str]) -> "Command":
        """Run `moot` with these arguments in a terminal, in a third of the time that the client script needs.

        terminal: the terminal's file descriptor.
        folder: the working folder of the command.
        """
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(str(self.folder / "socket"))
        variables = {os.fsencode(name): os.fsencode(value) for name, value in environment.items()}
        request = marshal.dumps((list(words), str(folder), variables, [0, 1, 2]))
        socket.send_fds(connection, [len(request).to_bytes(4, "big")], [terminal] * 3)
        connection.sendall(request)
        return Command(connection)


@dataclass(frozen=True)
class Command:
    """A running command of the preloaded `moot`."""

    line: socket.socket

    def wait(self) -> int:
        """Wait until the command ends; return its exit code."""
        with self.line:
            reply = self.line.recv(1)
        return reply[0] if reply else 1


@contextlib.contextmanager
def start_preloaded_moot(folder: Path, program: Path | None = None) -> Iterator[PreloadedMoot]:
    """Start the preloaded `moot` process, and on exit stop it with every command and node that it started.

    program: the PYTHONPATH of that process; None to inherit it.
    """
    clock = Clock(folder / "clock")
    # Without site-packages (-IS), Python starts in 10 ms.
    script = f"#!{sys.executable} -IS\n{CLIENT_SCRIPT.read_text()}"
    for name in ("moot", "python"):
        client = folder / name
        client.write_text(script.replace("PLACE", str(folder)).replace("PYTHON", sys.executable))
        client.chmod(0o700)
    command = [sys.executable, "-P", "-m", "tests.warm_moot.server", str(folder)]
    env = None if program is None else {**os.environ, "PYTHONPATH": str(program)}
    with subprocess.Popen(command, cwd=ROOT, env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout is not None
        assert server.stdout.readline() == b"warm\n"
        yield PreloadedMoot(folder, clock)
        # The process ends when the other end of its stdin is closed, however the tests end.
