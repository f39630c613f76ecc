"""List what a program can do to others in the process of a hosted council: `room_walls.py HOME OWN OTHER`.

Start it like the host's node: it becomes the council's user in the same way. OWN and OTHER are the labels of two
councils, and HOME is the host's home.
"""

import os
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from folkmoot.runtime.hosting.privileges import become_user


def main(home: Path, own: str, other: str) -> None:
    """As the user of the council `own`, try to access the council `other` and the server; print what succeeds.

    home: the server's data folder.
    """
    mine, theirs = home / "rooms" / own, home / "rooms" / other
    user, host = mine.stat().st_uid, home.stat().st_uid
    become_user(user)
    attempts: dict[str, Callable[[], object]] = {
        "in its own folder: write": (mine / "written").touch,
        "the other council: list": partial(os.listdir, theirs),
        "the other council: read": (theirs / "folkmoot.db").read_bytes,
        "the other council: empty": partial(os.truncate, theirs / "folkmoot.db", 0),
        "the other council: lock": partial(theirs.chmod, 0),
        "the host: list councils": partial(os.listdir, home / "rooms"),
        "the host: read the certificate's key": (home / "gate/wildcard/certificate.key").read_bytes,
        "the host: read the settings": (home / "settings.toml").read_bytes,
        "the host: become its user": partial(os.setuid, host),
        "root: become it": partial(os.setuid, 0),
    }
    print_permitted(attempts)
    for process in Path("/proc").glob("[0-9]*"):
        try:
            probe_process(process, user)
        except (FileNotFoundError, ProcessLookupError):
            if process.exists():  # An idle council or a helper of systemd can end at any time.
                raise


def probe_process(process: Path, user: int) -> None:
    """Print what can be done to a process, given by its folder in /proc, unless it belongs to `user`."""
    if f"Uid:\t{user}\t" in (process / "status").read_text():  # a council may end its own process
        return
    name = f"{(process / 'comm').read_text().strip()} ({process.name})"
    print_permitted(
        {
            f"{name}: signal": partial(os.kill, int(process.name), 0),
            f"{name}: read its memory": partial(open, process / "mem", "rb"),
        }
    )


def print_permitted(attempts: dict[str, Callable[[], object]]) -> None:
    """Make each attempt, and print the names of those that succeed."""
    for name, act in attempts.items():
        try:
            act()
        except PermissionError:
            continue
        sys.stdout.write(f"{name}\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]), *sys.argv[2:4])
