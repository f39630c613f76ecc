"""A real `ssh-agent` on a socket of the test's own."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from folkmoot.engine.home import ssh_agent

needs_agent = pytest.mark.skipif(shutil.which("ssh-agent") is None, reason="ssh-agent is not installed")


class Agent:
    """A running agent, and a folder for its keys."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def create_key(self, name: str, *add_options: str, kind: str = "ed25519") -> str:
        """Create a key that only the agent has, with `name` as its comment. Return the path of its public key."""
        path = self.folder / name
        subprocess.run(["ssh-keygen", "-q", "-t", kind, "-N", "", "-C", name, "-f", path], check=True)
        self.run_ssh_add(*add_options, str(path))
        path.unlink()
        return f"{path}.pub"

    def run_ssh_add(self, *args: str) -> str:
        """Run `ssh-add`, which gets the same password whenever it asks for one. Return its output."""
        environment = {
            "PATH": os.environ["PATH"],
            "SSH_AUTH_SOCK": str(self.folder / "socket"),
            "SSH_ASKPASS_REQUIRE": "force",
        }
        (askpass := self.folder / "askpass").write_text("#!/bin/sh\necho password\n")
        askpass.chmod(0o700)
        environment["SSH_ASKPASS"] = str(askpass)
        return subprocess.run(["ssh-add", *args], env=environment, check=True, capture_output=True, text=True).stdout


@contextmanager
def imitate_card(max_bytes: int) -> Iterator[None]:
    """Answer this process's longer requests to the agent with SSH_AGENT_FAILURE, as the agent of a small card does."""
    ask = ssh_agent._ask_agent
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ssh_agent, "_ask_agent", lambda data, wait: ask(data, wait) if len(data) <= max_bytes else b"\5")
        yield


@contextmanager
def run_agent(monkeypatch: pytest.MonkeyPatch) -> Iterator[Agent]:
    """Start an agent whose user denies every confirmation, and name it in `SSH_AUTH_SOCK`."""
    # The path of a socket has to be short.
    with tempfile.TemporaryDirectory(prefix="agent-") as folder:
        environment = {"PATH": os.environ["PATH"], "SSH_ASKPASS": "false", "SSH_ASKPASS_REQUIRE": "force"}
        command = ["ssh-agent", "-D", "-s", "-a", f"{folder}/socket"]
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
            try:
                assert process.stdout is not None
                assert process.stdout.readline().startswith(b"SSH_AUTH_SOCK=")  # It listens before it prints this.
                monkeypatch.setenv("SSH_AUTH_SOCK", f"{folder}/socket")
                yield Agent(Path(folder))
            finally:
                process.terminate()
