"""Store when a hosted council has something to do next, in a file of its data folder.

The host then starts its process even if no one opens its pages.
"""

import os
import stat
from collections.abc import Iterable
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.support import private_files
from folkmoot_protocol.council.council import Council

_FILE: Final = "wake.json"
_MAX_BYTES: Final = 200  # A longer file could hold a number that does not fit into a float.


class WakeRecord(msgspec.Struct, frozen=True):
    """When the process of a hosted council has to run next (ms since 1970).

    running: true from the start of its process until it has ended by itself. If it was killed, the times may be out of
        date, and the host starts it again at once.
    count: when the next vote ends. The process has to run by then, since a later start is a break in its teller's
        listening.
    later: when something else is due, such as a notification, which can wait a little.
    planned: when the process made this plan. If the clock goes back before that, the plan lacks the votes that seemed
        to be over.
    is_cut_off: whether a vote in overtime waits until the host can be reached. The process has to run from then on.
    """

    running: bool
    count: int | None = None
    later: int | None = None
    planned: int | None = None
    is_cut_off: bool = False


def find_next_end(councils: Iterable[Council], now: int) -> int | None:
    """Return when the next vote ends in one of these councils, or None if no vote is open.

    Times are in ms since 1970.
    """
    ends = (ballot.current.deadline for council in councils for ballot in council.ballot_box.running.values())
    return min((end for end in ends if end > now), default=None)


def save_wake_record(home: Path, record: WakeRecord) -> None:
    """Save when a hosted council's process has to run next, in a file of its data folder `home`.

    The file is on disk when this returns.
    """
    private_files.write(home / _FILE, msgspec.json.encode(record))


def forget_wake_record(home: Path) -> None:
    """Make the host start this council as soon as it starts itself."""
    (home / _FILE).unlink(missing_ok=True)


def load_wake_record(home: Path) -> WakeRecord | None:
    """Return when a hosted council's process has to run next, from the file in its data folder `home`.

    Return None if the file is missing or damaged. The host reads it with more rights than the council's own process
    has, so it follows no symbolic link.
    """
    try:
        folder_fd = os.open(home, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        try:
            fd = os.open(_FILE, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=folder_fd)
        finally:
            os.close(folder_fd)
    except OSError:
        return None
    try:
        status = os.fstat(fd)
        if not stat.S_ISREG(status.st_mode) or status.st_uid != home.stat().st_uid:
            return None
        return msgspec.json.decode(os.read(fd, _MAX_BYTES), type=WakeRecord)
    except (OSError, ValueError, msgspec.MsgspecError):
        return None
    finally:
        os.close(fd)
