"""Run a node whose disk becomes full, and one whose disk becomes read-only because it is worn.

`test_full_disk` runs this in its own mount namespace. It prints what happened on each disk, as a JSON object.
"""

import contextlib
import json
import subprocess
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

from folkmoot.cli.actions.signing import Signer
from folkmoot.engine.serialization.log_export import check_log
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from tests.network.killed_nodes import signer_of, start_node, write_until_stopped
from tests.network.read_only_disk import run_on_worn_disk
from tests.support.nodes.homes import Home
from tests.warm_moot import PreloadedMoot, start_preloaded_moot


def fill_disk(ballast: Path) -> None:
    """Extend a file until its disk is full."""
    with contextlib.suppress(OSError), ballast.open("ab", buffering=0) as file:
        while True:
            file.write(bytes(512))


def erase_until_stopped(signer: Signer, acknowledged: list[str]) -> str:
    """Erase comments, which a member may do on a full disk, and add the new ids to theirs. Return the refusal."""
    try:
        for comment in list(acknowledged):
            acknowledged.append(signer.sign("talk.erase", operation=comment, attachments=[0]))
    except Refused as refused:
        return refused.message
    raise AssertionError("The node has not stopped.")


def run_on_full_disk(mount_point: Path, moot: PreloadedMoot) -> dict[str, Any]:
    """Mount a disk of 4 MB on `mount_point`, run a node there, and fill the disk.

    Return what the node acknowledged, how it ended, and what its database contains once there is space again.

    moot: the command to use.
    """
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m,mode=700", "none", str(mount_point)], check=True)
    home = Home(mount_point / "home")
    home.person("ana")
    ballast = mount_point / "ballast"
    with start_node(home, moot) as node:
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        signer = signer_of(home, "ana")
        ballast.write_bytes(bytes(1_500_000))
        acknowledged, share_refusal = write_until_stopped(signer)
        fill_disk(ballast)
        refusal = erase_until_stopped(signer, acknowledged)
        _, stderr = node.communicate()
        code = node.returncode
        doctor = home.moot("doctor").out
    ballast.unlink()
    with start_node(home, moot):
        log = mount_point / "log"
        exported = home.moot("export", str(log))
    assert exported.code == 0, exported.err
    stick = mount_point / "stick"
    stick.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k,mode=700", "none", str(stick)], check=True)
    onto_stick = home.moot("backup", str(stick / "mill.backup")).err
    with log.open("rb") as file:
        checked = check_log(file)
    with closing(Store(home.config.database_path)):
        pass  # like a stopped node, which leaves no other files next to the database
    fill_disk(ballast)
    read = home.moot("council", "show")
    stopped = home.moot("doctor").out
    backup = home.moot("backup", str(mount_point.with_name("home.backup")))
    return {
        "acknowledged": len(acknowledged),
        "onto_stick": onto_stick,
        "share": share_refusal,
        "told": refusal,
        "code": code,
        "words": stderr,
        "doctor": doctor,
        "stopped": stopped,
        "read": read.out + read.err,
        "backup": [backup.code, backup.err],
        "operations": checked.operations,
        "faults": checked.faults,
    }


def main(folder: Path) -> None:
    """Mount the full disk and the read-only disk in `folder`, test a node on each, and print the results."""
    disk, card, other, own = (folder / name for name in ("disk", "card", "other", "warm"))
    for path in (disk, card, other, own):
        path.mkdir()
    with start_preloaded_moot(own) as moot:
        print(json.dumps({"full": run_on_full_disk(disk, moot), "worn": run_on_worn_disk(card, other, moot)}))  # noqa: T201  # the test reads it


if __name__ == "__main__":
    main(Path(sys.argv[1]))
