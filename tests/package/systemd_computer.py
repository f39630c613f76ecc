"""A disposable computer that a real systemd has started: a fresh Debian, in namespaces of this computer.

It has a loopback network only. What is written there stays for its next start, until the test ends.
"""

import contextlib
import ctypes
import os
import select
import shlex
import shutil
import signal
import socket
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TypeVar

import pytest

from tests.support.harness.child_processes import run_child

__all__ = ["SystemdComputer"]

_ENTER_GROUP = 'mkdir "$1"; echo $$ >"$1/cgroup.procs"; shift; exec "$@"'
_START_SCRIPT = """
set -e
cd "$0"
mount -t overlay overlay -o "lowerdir=$1,upperdir=$0/new,workdir=$0/work" all
mount -t proc proc all/proc
mount -t sysfs -o ro sysfs all/sys
mount -t cgroup2 cgroup2 all/sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs all/dev
for one in null zero full random urandom tty; do touch all/dev/$one; mount --bind /dev/$one all/dev/$one; done
mkdir all/dev/pts all/dev/shm
mount -t devpts -o newinstance,ptmxmode=666 devpts all/dev/pts
ln -s pts/ptmx all/dev/ptmx
mount -t tmpfs tmpfs all/dev/shm
touch all/started
mount --bind started all/started
exec env -i container=test NOTIFY_SOCKET=/started PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot all /sbin/init \\
  systemd.setenv=MOOT_NO_ROUTER=1
"""
_NAMESPACES = ("--mount", "--net", "--pid", "--ipc", "--uts", "--cgroup")
_CLONE_NEWNET = 0x40000000
T = TypeVar("T")


class SystemdComputer:
    """A computer whose programs systemd starts.

    folder: where it keeps what was written.
    system: the folder of its fresh system.
    """

    def __init__(self, folder: Path, system: Path) -> None:
        self._folder, self._system = folder, system
        self._group = _find_cgroup_root() / f"folkmoot-test-{os.getpid()}"
        self._init = 0
        for name in ("new", "work", "all"):
            (folder / name).mkdir(parents=True, exist_ok=True)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Start the computer, and wait until all its services have started. Cut its power when the block ends."""
        notify_path = self._folder / "started"
        notify_path.unlink(missing_ok=True)
        unshare = ["unshare", "--mount", "--net", "--pid", "--ipc", "--uts", "--cgroup", "--fork", "--kill-child"]
        start = [*unshare, "--propagation=private", "sh", "-c", _START_SCRIPT, self._folder, self._system]
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as started:
            started.bind(str(notify_path))
            with run_child(["sh", "-c", _ENTER_GROUP, "sh", self._group, *start]) as process:
                ended = os.pidfd_open(process.pid)
                while ended not in (readable := select.select([started, ended], [], [])[0]):
                    if b"READY=1" in started.recv(4096):
                        break
                os.close(ended)
                assert ended not in readable, "the computer does not start: its messages are above"
                started.close()  # systemd would wait until someone reads its next message
                self._init = int(Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text())
                try:
                    yield
                finally:
                    os.kill(self._init, signal.SIGKILL)  # everything that runs there ends with it
        for group, _, _ in os.walk(self._group, topdown=False):
            os.rmdir(group)

    def run(self, *words: str | Path, text: str | None = None) -> str:
        """Run a command there as root, which must succeed, and return its output. text: its standard input."""
        enter = ["nsenter", f"--target={self._init}", *_NAMESPACES, "--root"]
        command = [
            *enter,
            "env",
            "-i",
            "--chdir=/root",
            "HOME=/root",
            "MOOT_NO_ROUTER=1",
            "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
            *map(str, words),
        ]
        done = subprocess.run(command, capture_output=True, text=True, check=False, input=text)
        assert done.returncode == 0, f"{shlex.join(map(str, words))}: {done.stdout}{done.stderr}"
        return done.stdout

    def type(self, line: str, text: str | None = None) -> str:
        """Type a line into root's shell there, as `run` does."""
        return self.run("sh", "-c", line, text=text)

    def upload(self, package: Path) -> Path:
        """Copy a package from this computer, and return its path there."""
        shutil.copy(package, f"/proc/{self._init}/root/root/new.deb")
        return Path("/root/new.deb")

    def visit(self, work: Callable[[], T]) -> T:
        """Do something with the network of this computer, such as opening its pages, and return the result."""
        results: list[T] = []
        errors: list[BaseException] = []

        def run_in_namespace() -> None:
            try:
                with Path(f"/proc/{self._init}/ns/net").open() as namespace:
                    if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET):
                        raise OSError(ctypes.get_errno(), "cannot enter the network")
                results.append(work())
            except BaseException as error:  # noqa: BLE001  # it is raised where the caller sees it
                errors.append(error)

        thread = threading.Thread(target=run_in_namespace)
        thread.start()
        thread.join()
        if errors:
            raise errors[0]
        return results[0]


def _find_cgroup_root() -> Path:
    """Return the folder of the control groups that systemd needs."""
    mounts = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
    for _, mount_point, kind, *_ in mounts:
        if kind == "cgroup2" and os.access(mount_point, os.W_OK):
            return Path(mount_point)
    pytest.skip("systemd needs control groups (cgroup2), which this computer does not offer")
