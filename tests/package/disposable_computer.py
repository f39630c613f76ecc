"""Create a disposable copy of this computer for tests, in which installs, writes and processes stay isolated.

It can contain another system, such as a newer Debian, which uses the same network. The package is then installed in
that system, and the browser stays outside it.
"""

import contextlib
import os
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support.harness.child_processes import run_child

__all__ = ["Computer", "create_computer"]

ROOT = Path(__file__).parents[2]
_SETUP_SCRIPT = """
set -e
mount -t tmpfs none "$0"
mkdir "$0/new" "$0/work" "$0/all"
mount -t overlay overlay -o "lowerdir=/,upperdir=$0/new,workdir=$0/work" "$0/all"
mount --rbind /dev "$0/all/dev"
mount -t proc proc "$0/all/proc"
mount -t tmpfs none "$0/all/run"
for place in "$@"; do mkdir -p "$0/all$place"; mount --bind "$place" "$0/all$place"; done
chroot "$0/all" %s -c '
import fcntl, socket, struct
with socket.socket() as one:
    fcntl.ioctl(one, 0x8914, struct.pack("16sh", b"lo", 1))  # SIOCSIFFLAGS: up
'
%s
# Only from within, or whoever is quick still finds this computer itself.
exec chroot "$0/all" sh -c "echo there; exec sleep infinity"
"""
_OTHER_SYSTEM_SCRIPT = """
mkdir "$0/other" "$0/between" "$0/all/system"
mount -t overlay overlay -o "lowerdir=%s,upperdir=$0/other,workdir=$0/between" "$0/all/system"
for place in /dev /proc /run "$@"; do mkdir -p "$0/all/system$place"; mount --rbind "$0/all$place" "$0/all/system$place"; done
"""


class Computer:
    """An isolated copy of this computer with only a loopback network, on which commands run as any user."""

    def __init__(self, process: int, other: bool = False) -> None:
        self._inside = ["nsenter", f"--target={process}", "--mount", "--pid", "--root", "--wd"]
        self._system = ["chroot", "/system"] if other else []

    def run(self, *words: str | Path, user: str = "", line: bool = False, copy: bool = False, **how: Any) -> str:
        """Run a command on the copy, which must succeed, and return its output.

        user: the user who runs it, by default root.
        line: use this computer's network, to install Debian packages.
        copy: run it outside the other system, if there is one.
        how: more arguments of `subprocess.run`.
        """
        command = self.words(*words, user=user, line=line, copy=copy)
        done = subprocess.run(command, capture_output=True, text=True, check=False, **how)
        assert done.returncode == 0, f"{shlex.join(map(str, words))}: {done.stdout}{done.stderr}"
        return done.stdout

    def words(self, *words: str | Path, user: str = "", line: bool = False, copy: bool = False) -> list[str]:
        """Return the command that runs these words on the isolated copy. The arguments are those of `run`."""
        as_user = ["runuser", "-u", user, "--"] if user else []
        return [
            *self._inside,
            *([] if line else ["--net"]),
            *([] if copy else self._system),
            *as_user,
            *map(str, words),
        ]


@contextlib.contextmanager
def create_computer(folder: Path, system: Path | None = None) -> Iterator[Computer]:
    """Create an isolated copy of this computer until the block ends, which can read `folder`. This needs root.

    system: the folder of another system, in which the package is installed.
    """
    if (
        os.geteuid()
        or subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "true"], check=False).returncode
    ):
        pytest.skip("only root can install a package, and apart from this computer's own files")
    (folder / "copy").mkdir()
    # Other disks are not part of the copy.
    disks = [
        str(path) for path in (ROOT, Path(sys.base_prefix), folder) if path.stat().st_dev != Path("/").stat().st_dev
    ]
    unshare = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--propagation=private"]
    script = _SETUP_SCRIPT % (shlex.quote(sys.executable), "" if system is None else _OTHER_SYSTEM_SCRIPT % system)
    shared = [] if system is None else [str(path) for path in (ROOT, folder) if str(path) not in disks]
    command = [*unshare, "sh", "-c", script, str(folder / "copy"), *disks, *shared]
    with run_child(command, stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout is not None
            assert process.stdout.readline() == "there\n"
            children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
            yield Computer(int(children[0]), other=system is not None)
        finally:
            process.kill()  # the process ignores other signals; everything that runs there ends with it
