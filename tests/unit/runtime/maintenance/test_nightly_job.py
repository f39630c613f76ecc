"""Run the nightly job of the host's guide, line by line as it is printed. A folder stands for the other computer."""

import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest

from folkmoot_protocol.time_units import DAY_SECONDS
from tests.simulation.restores.computer import replace_folder
from tests.support.backups.home_scenes import (
    MILL,
    PUBLIC_KEY,
    SECRET_KEY,
    held_in,
    ids,
    ok,
    start,
    store,
    talk,
    used_host,
)
from tests.support.nodes.hosts import HostHome

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not shutil.which("rsync"), reason="rsync is not installed"),
    pytest.mark.usefixtures("preloaded_commands"),
]

GUIDE = Path(__file__).parents[4] / "docs" / "guides" / "host.md"


class Server:
    """A host with one council, whose job has run once. Its data and its own backups are in `disk`."""

    def __init__(self, root: Path) -> None:
        self.disk = root / "disk"
        self.disk.mkdir()
        self.elsewhere = root / "elsewhere"
        self.elsewhere.mkdir()
        self.folder = self.disk / "folkmoot"
        self.host, worlds = used_host(self.disk, (MILL,))
        self.world = worlds[MILL]
        self.room = self.host.path / "rooms" / MILL
        self._hours = 0
        assert self.run_night() == 0

    def run_night(self) -> int:
        """Run the job an hour after its last run, so on the same day. Return its exit code."""
        self._hours += 1
        return self.run_lines("moot gate backup")

    def run_lines(self, text: str, dated_folder: str = "") -> int:
        """Run the guide's block of commands that contains `text`, and return its exit code."""
        (block,) = (block for block in re.findall(r"(?s)```\n(.*?)```", GUIDE.read_text()) if text in block)
        block = block.replace("/var/backups", str(self.disk))
        block = block.replace("backup.example.org:", f"{self.elsewhere}/")
        block = block.replace("find ", f"find {self.elsewhere}/")
        block = block.replace("DATE-TIME", dated_folder)
        block = block.replace("PUBLIC-KEY", PUBLIC_KEY)
        block = block.replace("moot restore", f"echo {SECRET_KEY} | moot restore --passphrase-fd 0")
        # These nights can be less than a second apart, and rsync compares whole seconds by default.
        script = f"""
            rsync() {{ command rsync --modify-window=-1 "$@"; }}
            moot() {{ {shlex.quote(sys.executable)} -P -m cli "$@"; }}
            date() {{ command date -d "2027-03-01 {self._hours}:00" "$@"; }}
            {block}"""
        environment = {**os.environ, "MOOT_HOME": str(self.host.path)}
        return subprocess.run(["sh", "-c", script], env=environment, check=False).returncode

    def list_dated_folders(self) -> list[Path]:
        return sorted((self.elsewhere / "folkmoot-old").iterdir())


@pytest.mark.parametrize("mishap", ["reset", "set up anew"])
def test_a_good_copy_outlasts_the_servers_loss_and_can_be_restored(tmp_path: Path, mishap: str) -> None:
    server = Server(tmp_path)
    replace_folder(tmp_path / "snapshot", server.disk)
    store(server.room, talk(server.world, "A month of decisions."))
    assert server.run_night() == 0
    if mishap == "reset":
        replace_folder(server.disk, tmp_path / "snapshot")
    else:
        shutil.rmtree(server.disk)
        server.disk.mkdir()
        start(HostHome(server.host.path).path)
    for _ in range(2):
        assert server.run_night() == 0
    assert not ids(server.world) <= held_in(server.elsewhere / "folkmoot")
    assert server.run_lines("DATE-TIME", "2027-03-01-030000") == 0
    assert ids(server.world) <= start(server.room)


def test_the_job_fails_if_either_step_does_and_still_takes_the_other(tmp_path: Path) -> None:
    server = Server(tmp_path)
    store(server.room, talk(server.world, "While the other computer is off."))
    server.elsewhere.rename(tmp_path / "away")
    server.elsewhere.touch()  # Nothing can be copied into a file.
    assert server.run_night() != 0
    server.elsewhere.unlink()
    (tmp_path / "away").rename(server.elsewhere)
    assert ids(server.world) <= held_in(server.folder)
    store(server.room, talk(server.world, "Before a backup by hand."))
    ok(server.host.moot("gate", "backup", str(server.folder), "--encrypt-to", PUBLIC_KEY))
    shutil.rmtree(server.room)
    assert server.run_night() == 1
    assert ids(server.world) <= held_in(server.elsewhere / "folkmoot")


def test_a_deleted_file_leaves_the_other_computer_after_a_month(tmp_path: Path) -> None:
    server = Server(tmp_path)
    (server.folder / "erased").write_text("A court has ordered this to be deleted.")
    server.run_night()
    (server.folder / "erased").unlink()
    server.run_night()
    assert not (server.folder / "erased").exists()
    for days, copies in ((29, 1), (32, 0)):
        then = time.time() - days * DAY_SECONDS
        for folder in server.list_dated_folders():
            os.utime(folder, (then, then))
        assert server.run_lines("find folkmoot-old") == 0
        assert len(list(server.elsewhere.rglob("erased"))) == copies
    assert ids(server.world) <= held_in(server.elsewhere / "folkmoot")


def test_a_wrong_date_on_the_other_computer_deletes_only_the_oldest_folders(tmp_path: Path) -> None:
    server = Server(tmp_path)
    for day in range(1, 6):
        (server.elsewhere / "folkmoot-old" / f"2027-04-0{day}-030000").mkdir(parents=True)
    folders = server.list_dated_folders()
    for folder in folders:
        os.utime(folder, (0, 0))
    assert server.run_lines("find folkmoot-old") == 0
    assert server.list_dated_folders() == folders[2:]


@pytest.mark.skipif(bool(os.geteuid()), reason="only root gives files to another user")
def test_the_other_computers_account_gets_no_file_on_the_server(tmp_path: Path) -> None:
    server = Server(tmp_path)
    for path in server.elsewhere.rglob("*"):
        os.chown(path, 1000, 1000)
    server.run_night()
    assert {path.stat().st_uid for path in (server.folder, *server.folder.iterdir())} == {0}
