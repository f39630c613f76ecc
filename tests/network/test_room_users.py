"""Tests: each hosted council runs as its own Unix user, who cannot access the others or the server's own files.

They need root.
"""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
import trio

from folkmoot.runtime.hosting.privileges import become_user, is_room_user
from tests.support.councils.small_councils import World
from tests.support.nodes.hosts import HostHome, host_council
from tests.warm_moot.launcher import ROOT

MILL, LANE = "abcdefghjk", "mnpqrstuvw"
SYSTEM_PYTHON = f"/usr/bin/python3.{sys.version_info.minor}"
"""The path of Debian's Python, which every user can run. The Python of the tests may be in a private folder."""

NOBODY = 65534
CAPABILITIES = ("chown", "dac_override", "fowner", "kill", "net_bind_service", "setgid", "setuid")
"""The Linux capabilities that the systemd unit of a server with hosted councils gives to its user."""

pytestmark = [pytest.mark.long, pytest.mark.skipif(os.geteuid() != 0, reason="only root can change users")]


@contextmanager
def run_host(host: HostHome, user: int) -> Iterator[subprocess.Popen[str]]:
    """Run a server that hosts councils, with a Python that every user can read.

    user: 0 for root, or the id of a user, who gets the capabilities of the systemd unit.
    """
    libraries = next(path for path in sys.path if path.endswith("site-packages"))
    is_own_python_readable = not is_denied(NOBODY, Path(os.__file__).stat)
    if is_denied(NOBODY, (ROOT / "cli.py").stat) or is_denied(NOBODY, Path(libraries).stat):
        pytest.skip("other users cannot read this program")
    if not is_own_python_readable and not Path(SYSTEM_PYTHON).exists():
        pytest.skip("other users cannot read any Python here")
    node = subprocess.Popen(
        [
            *(_build_setpriv_prefix(user) if user else []),
            sys.executable if is_own_python_readable else SYSTEM_PYTHON,
            "-P",
            "-m",
            "folkmoot",
            "node",
            "run",
        ],
        env={
            "MOOT_HOME": str(host.path),
            "PYTHONPATH": f"{ROOT}/node:{ROOT}/protocol:{libraries}",
            "PATH": os.environ["PATH"],
        },
        stdout=subprocess.PIPE,
        text=True,
    )
    assert node.stdout is not None
    try:
        assert node.stdout.readline()
        yield node
    finally:
        node.terminate()
        node.wait()
        node.stdout.close()


def _build_setpriv_prefix(user: int) -> list[str]:
    """Return the prefix of a command that runs as another user, with the capabilities of the systemd unit."""
    rights = ",".join(f"+{one}" for one in CAPABILITIES)
    return [
        "setpriv",
        f"--reuid={user}",
        f"--regid={user}",
        "--clear-groups",
        f"--inh-caps={rights}",
        f"--ambient-caps={rights}",
    ]


@pytest.fixture
def host() -> Iterator[HostHome]:
    """A server that hosts councils, whose data folder is outside pytest's folders, which other users cannot reach."""
    folder = Path(tempfile.mkdtemp(prefix="host-"))
    folder.chmod(0o711)
    yield HostHome(folder / "host")
    shutil.rmtree(folder)


def is_denied(user: int, deed: Callable[[], object]) -> bool:
    """Return whether the function `deed` raises `PermissionError` when it runs as this user."""
    process = os.fork()
    if process == 0:
        code = 2
        with suppress(BaseException):
            become_user(user)
            code = 0
            try:
                deed()
            except PermissionError:
                code = 1
        os._exit(code)
    code = os.waitstatus_to_exitcode(os.waitpid(process, 0)[1])
    assert code < 2
    return code == 1


def read_process_status(process: int) -> dict[str, str]:
    """Return the lines of `/proc/PID/status` for a process, by name."""
    lines = Path(f"/proc/{process}/status").read_text().splitlines()
    return dict(line.split(":\t", 1) for line in lines if ":\t" in line)


@pytest.mark.parametrize("user", [0, 12_345])
def test_room_user_cannot_access_other_rooms_or_the_host(host: HostHome, user: int) -> None:
    trio.run(host_council, host, MILL, World())
    trio.run(host_council, host, LANE, World())
    (host.path / "settings.toml").chmod(0o644)
    for path in [host.path, *host.path.rglob("*")] if user else []:
        os.chown(path, user, user)
    with run_host(host, user) as gateway:
        assert [host.phone(label).ask("/")[0] for label in (MILL, LANE)] == [403, 403]
        mine, other = host.path / "rooms" / MILL, host.path / "rooms" / LANE
        users = [path.stat().st_uid for path in (mine, other, host.path)]
        assert len(set(users)) == 3
        assert is_room_user(users[0])
        rooms = [int((path / "lock").read_text()) for path in (mine, other)]
        (launcher,) = {int(read_process_status(room)["PPid"]) for room in rooms}

        database = other / "folkmoot.db"
        attempts: list[Callable[[], object]] = [
            database.read_bytes,
            lambda: os.truncate(database, 0),
            lambda: other.chmod(0),
            lambda: other.rename(mine / "taken"),
            lambda: os.listdir(other),
            lambda: os.listdir(host.path / "rooms"),
            (host.path / "gate" / "wildcard" / "certificate.key").read_bytes,
            (host.path / "gate" / "rooms.json").read_bytes,
            (host.path / "settings.toml").read_bytes,
            (host.path / "folkmoot.db").read_bytes,
            (host.path / "node.key").read_bytes,
            *(
                lambda process=process: os.kill(process, signal.SIGTERM)
                for process in (gateway.pid, launcher, rooms[1])
            ),
            lambda: os.open(f"/proc/{gateway.pid}/mem", os.O_RDONLY),
            lambda: os.setuid(0),
        ]
        assert [index for index, attempt in enumerate(attempts) if not is_denied(users[0], attempt)] == []
        assert not is_denied(users[0], (mine / "folkmoot.db").read_bytes)

        assert [read_process_status(one)["CapPrm"] for one in rooms] == ["0" * 16] * 2
        assert int(read_process_status(gateway.pid)["CapPrm"], 16) == 1 << 10, (
            "it may open port 443, and not change users"
        )
        assert [read_process_status(one)["Uid"].split() for one in (*rooms, gateway.pid)] == [
            [str(user)] * 4 for user in users
        ]
        scores = [int(Path(f"/proc/{one}/oom_score_adj").read_text()) for one in (*rooms, gateway.pid, launcher)]
        assert min(scores[:2]) > max(scores[2:]), "when memory runs out, rooms end before the host"
