"""Mount a disk that becomes read-only, like a worn memory card, and run a node on it.

`full_disk` runs this in its own mount namespace.
"""

import os
import signal
import subprocess
from pathlib import Path
from typing import Any

from folkmoot.client import process_of
from tests.network.killed_nodes import start_node
from tests.support.nodes.homes import Home
from tests.warm_moot import PreloadedMoot

__all__ = ["run_on_worn_disk"]


def run_on_worn_disk(card: Path, other: Path, moot: PreloadedMoot) -> dict[str, Any]:
    """Mount a disk on `card`, run a node there, kill it, and make the disk read-only. other: a folder on another disk.

    Return the output of several commands there, and what a backup contains that was made on this disk.
    """
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m,mode=700", "none", str(card)], check=True)
    home = Home(card / "home")
    home.person("ana")
    with start_node(home, moot) as node:
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        home.sign("propose", "A bench", "--text", "of oak")
        before = home.moot("council", "show", "--json").json["state_digest"]
        process = process_of(home.config)
        assert process is not None
        os.kill(process, signal.SIGKILL)
        node.wait()
    subprocess.run(["mount", "-o", "remount,ro", str(card)], check=True)
    results = {name: home.moot(*name.split()) for name in ("node run", "node start", "doctor", "repair")}
    backup = home.moot("backup", str(other / "home.backup"))
    new_home = Home(other / "home")
    restored = new_home.moot("restore", str(other / "home.backup"))
    with start_node(new_home, moot):
        after = new_home.moot("council", "show", "--json").json["state_digest"]
    read = [home.moot("show")]
    subprocess.run(["mount", "-o", "remount,rw", str(card)], check=True)
    Path(f"{home.config.database_path}-shm").unlink()  # A copy of the folder may lack this index.
    subprocess.run(["mount", "-o", "remount,ro", str(card)], check=True)
    read.append(home.moot("show"))
    return {
        "read": [done.out + done.err for done in read],
        "said": {name: [done.code, done.out + done.err] for name, done in results.items()},
        "backup": [backup.code, restored.code],
        "same": before == after,
    }
