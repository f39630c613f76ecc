"""Tests: when its disk becomes full or read-only, a node prints one sentence, stops safely, and loses nothing."""

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("nodes")]  # the tests share the results

ROOT = Path(__file__).parents[2]


def can_mount(path: Path) -> bool:
    """Return whether this process may mount a disk on `path` in a separate namespace."""
    if shutil.which("unshare") is None:
        return False
    command = ["unshare", "-rm", "mount", "-t", "tmpfs", "-o", "size=1m", "none", str(path)]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


@pytest.fixture(scope="module")
def seen(tmp_path_factory: pytest.TempPathFactory) -> Any:
    """Return what happened to a node on a disk that became full, and to one on a disk that became read-only."""
    place = tmp_path_factory.mktemp("disks")
    if not can_mount(place):
        pytest.skip("no disk can be mounted here")
    command = ["unshare", "-rm", sys.executable, "-m", "tests.network.full_disk", str(place)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_a_full_disk_stops_the_node_and_loses_nothing(seen: Any) -> None:
    seen = seen["full"]
    assert "you have used your share" in seen["share"], "one member does not fill the disk"
    assert seen["told"].startswith("The node stops: "), "who spoke hears why"
    assert seen["told"].endswith("the disk is full; free some space, and start again.")
    assert seen["code"] == 1
    last = seen["words"].splitlines()[-1]
    assert last.startswith("moot: ")
    assert last.endswith(
        "folkmoot.db: the disk is full; free some space, and start again. The node stopped; what was accepted before is safe."
    )
    assert "Traceback" not in seen["words"]
    assert "! disk: Only 0 MB are free on the disk" in seen["doctor"]
    assert "damaged" not in seen["stopped"], "nothing can be said of it without room"
    assert "can only be checked once there is space on the disk" in seen["stopped"]
    assert seen["faults"] == []
    # A backup to a USB stick that is too small: the node's own disk has space again.
    assert seen["onto_stick"].endswith(
        "there is not enough space for the copy; free some space there, or choose another place.\n"
    )
    # The founding, the acknowledged operations, and perhaps one that was stored but not acknowledged.
    assert seen["operations"] - seen["acknowledged"] in (1, 2)
    assert seen["backup"] == [0, ""], "what is there is saved onto another disk"


def test_a_stopped_node_is_read_on_a_full_or_read_only_disk(seen: Any) -> None:
    assert "Mill" in seen["full"]["read"]
    with_index, without_index = seen["worn"]["read"]
    assert "A bench" in with_index
    assert "A bench" in without_index


def test_backup_saves_the_data_of_a_read_only_disk(seen: Any) -> None:
    seen = seen["worn"]
    for name, (code, output) in seen["said"].items():
        assert code == 1, name
        assert "cannot be written (Read-only file system)" in output, name
        assert "moot backup FILE" in output, name
        assert "Traceback" not in output, name
    assert seen["backup"] == [0, 0]
    assert seen["same"]
