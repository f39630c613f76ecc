"""The files in a host's backup folder, and when they are deleted.

host.backup             the server's own node, with its list of councils
LABEL.backup            one council
LABEL.deleted           a council that has left the list. It stays for a month, in case that was a mistake.
NAME.backup.before-*    an earlier backup that had more (see `kept_backups`). It stays for a month too.
ages.json               how much of its month each of these files has had

A month is counted from one backup to the next, not read from a date, since the clock can be wrong at any of them.
"""

import logging
import os
import time
from collections.abc import Set
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from folkmoot.errors import Refused
from folkmoot.runtime.hosting.room_registry import is_room_label
from folkmoot.runtime.maintenance.kept_backups import choose_kept_path, list_kept_backups_in
from folkmoot.support import private_files
from folkmoot_protocol.time_units import DAY_MS

log: Final = logging.getLogger("folkmoot.hosting")

SERVER_FILE: Final = "host.backup"
SUFFIX: Final = ".backup"
DELETED_SUFFIX: Final = ".deleted"
_KEEP_MS: Final = 30 * DAY_MS
_AGES_FILE: Final = "ages.json"
_LONGEST_STEP_MS: Final = 7 * DAY_MS
"""The most by which a file ages between two backups, since a longer pause may be a wrong date.

A clock that goes back takes as much away again, so that one which is often wrong does not add up weeks.
"""


class _Ages(msgspec.Struct, frozen=True):
    """The time of the last backup (ms since 1970), and how old each expiring file was then (ms)."""

    at: int
    files: dict[str, int]


class ExpiringFile(NamedTuple):
    """A file that the first backup after `until` (ms since 1970) deletes."""

    path: Path
    until: int


def find_server_backup(folder: Path) -> Path:
    """Return the backup of the server's own node. Raise `Refused` unless `back_up_host` wrote the folder."""
    file = folder / SERVER_FILE
    if not file.is_file():
        raise Refused("file", f"{folder} is a folder, but not one that 'moot gate backup' wrote. Name the backup file.")
    return file


def list_room_files(folder: Path, suffix: str) -> dict[str, Path]:
    """Return the councils' files with this suffix, by label."""
    return {file.stem: file for file in sorted(folder.glob(f"*{suffix}")) if is_room_label(file.stem)}


def rename_files(folder: Path, rooms: Set[str], now: int) -> None:
    """Mark the backups of councils that are not among the labels `rooms` as deleted, and undo that for the others.

    now: in ms since 1970.
    """
    for label, file in list_room_files(folder, DELETED_SUFFIX).items():
        current = file.with_suffix(SUFFIX)
        if current.exists():
            file.rename(choose_kept_path(current, now))
        elif label in rooms:
            file.rename(current)
    for label, file in list_room_files(folder, SUFFIX).items():
        if label not in rooms:
            os.utime(file, (time.time(), time.time()))  # This tells it from an earlier deletion's file.
            file.rename(file.with_suffix(DELETED_SUFFIX))


def expire_files(folder: Path, now: int, failing: Set[str] = frozenset()) -> list[ExpiringFile]:
    """Delete the files whose month is over at `now` (ms since 1970), and return those whose month is running.

    failing: the names of the files whose backup has just failed. Their kept files begin another month instead.
    """
    last = _load_ages(folder) or _Ages(now, {})
    step = max(-_LONGEST_STEP_MS, min(now - last.at, _LONGEST_STEP_MS))

    def count_age(file: Path) -> int:
        age = last.files.get(_identify(file))
        return 0 if age is None else max(0, age + step)

    deleted = {label: (file, count_age(file)) for label, file in list_room_files(folder, DELETED_SUFFIX).items()}
    ages = dict[Path, int]()
    for kept in list_kept_backups_in(folder):
        label = kept.original.name.removesuffix(SUFFIX)
        if kept.original.name != SERVER_FILE and not is_room_label(label):
            continue  # It belongs to another command's backup.
        age = count_age(kept.path)
        if age > _KEEP_MS and kept.original.name in failing:
            age = 0
        if label in deleted:
            age = max(age, deleted[label][1])
        ages[kept.path] = age
    ages.update(deleted.values())
    for file, age in ages.items():
        if age > _KEEP_MS:
            file.unlink(missing_ok=True)
    running = {file: age for file, age in ages.items() if age <= _KEEP_MS}
    _save_ages(folder, _Ages(now, {_identify(file): age for file, age in running.items()}))
    return [ExpiringFile(file, now + _KEEP_MS - age) for file, age in running.items()]


def _identify(file: Path) -> str:
    """Return the key of a file's age. A council that was brought back and deleted again gets a new one."""
    return f"{file.name} {int(file.stat().st_mtime)}" if file.suffix == DELETED_SUFFIX else file.name


def _load_ages(folder: Path) -> _Ages | None:
    """Return the saved ages, or None if they are missing or damaged. Every file then begins a new month."""
    try:
        return msgspec.json.decode((folder / _AGES_FILE).read_bytes(), type=_Ages)
    except (OSError, msgspec.MsgspecError):
        return None


def _save_ages(folder: Path, ages: _Ages) -> None:
    path = folder / _AGES_FILE
    try:
        if ages.files:
            private_files.write(path, msgspec.json.encode(ages))
        else:
            path.unlink(missing_ok=True)
    except (OSError, Refused) as error:  # The report of the backup itself matters more.
        log.warning("%s cannot be written, so old backups stay longer than announced: %s", path, error)
