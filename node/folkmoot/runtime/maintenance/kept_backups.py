"""Name and find kept backups: earlier ones that were renamed instead of replaced, because they had more."""

import re
from datetime import UTC, datetime
from itertools import count
from pathlib import Path
from typing import Final, NamedTuple

# The name has the time, since copying a folder or changing its owner alters the times of its files.
_TIME_FORMAT: Final = "%Y-%m-%d-%H%M%S"
_KEPT_NAME: Final = re.compile(
    r"(?P<original>.+)\.before-(?:loss-(?P<time>\d{4}-\d\d-\d\d-\d{6})|repair-\d{4}-\d\d-\d\d)", re.ASCII
)


class KeptBackup(NamedTuple):
    """A kept backup.

    set_aside: when it was renamed, in ms since 1970.
    original: its path before that.
    """

    path: Path
    set_aside: int
    original: Path


def choose_kept_path(file: Path, now: int) -> Path:
    """Return an unused path under which to keep the backup `file`.

    now: in ms since 1970.
    """
    times = (datetime.fromtimestamp(seconds, UTC) for seconds in count(now // 1000))
    paths = (file.with_name(f"{file.name}.before-loss-{time:{_TIME_FORMAT}}") for time in times)
    return next(path for path in paths if not path.exists())


def list_kept_backups(file: Path) -> list[KeptBackup]:
    """Return the kept backups that once had the path `file`, the oldest first. `file` need not exist."""
    return [kept for kept in list_kept_backups_in(file.parent) if kept.original == file]


def list_kept_backups_in(folder: Path) -> list[KeptBackup]:
    """Return all kept backups in a folder, the oldest first."""
    found = filter(None, map(_read_kept_backup, folder.glob("*.before-*")))
    return sorted(found, key=lambda kept: (kept.set_aside, kept.path))


def _read_kept_backup(path: Path) -> KeptBackup | None:
    match = _KEPT_NAME.fullmatch(path.name)
    if match is None or not path.is_file():
        return None
    original = path.with_name(match["original"])
    if match["time"] is None:
        # Version 0.4.0 named it after the day of a repair, which can be long before. Renaming set the ctime.
        return KeptBackup(path, path.stat().st_ctime_ns // 1_000_000, original)
    try:
        time = datetime.strptime(match["time"], _TIME_FORMAT).replace(tzinfo=UTC)
    except ValueError:
        return None  # Someone else chose this name.
    return KeptBackup(path, int(time.timestamp()) * 1000, original)
