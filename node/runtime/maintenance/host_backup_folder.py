"""The files in a host's backup folder, and when they are deleted.

host.backup             the server's own node, with its list of councils
LABEL.backup            one council
LABEL.deleted           a council that has left the list. It stays for a month, in case that was a mistake.
NAME.backup.before-*    an earlier backup that had more (see `kept_backups`). It stays for a month too.
"""

import os
import time
from collections.abc import Set
from pathlib import Path
from typing import Final, NamedTuple

from node.errors import Refused
from node.runtime.hosting.room_registry import is_room_label
from node.runtime.maintenance.kept_backups import choose_kept_path, list_kept_backups_in
from protocol.time_units import DAY_MS

SERVER_FILE: Final = "host.backup"
SUFFIX: Final = ".backup"
DELETED_SUFFIX: Final = ".deleted"
_KEEP_MS: Final = 30 * DAY_MS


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
            os.utime(file, (time.time(), time.time()))  # A network disk sets the ctime by its own clock.
            file.rename(file.with_suffix(DELETED_SUFFIX))


def expire_files(folder: Path, now: int, failing: Set[str] = frozenset()) -> list[ExpiringFile]:
    """Delete the files whose month is over at `now` (ms since 1970), and return those whose month is running.

    failing: the names of the files whose backup has just failed. Their kept files begin another month instead.
    """
    deleted = dict[str, ExpiringFile]()
    for label, file in list_room_files(folder, DELETED_SUFFIX).items():
        status = file.stat()
        deleted[label] = ExpiringFile(file, int(1000 * max(status.st_ctime, status.st_mtime)) + _KEEP_MS)
    files = list[ExpiringFile]()
    for kept in list_kept_backups_in(folder):
        label = kept.original.name.removesuffix(SUFFIX)
        if kept.original.name != SERVER_FILE and not is_room_label(label):
            continue  # It belongs to another command's backup.
        path = kept.path
        until = kept.set_aside + _KEEP_MS
        has_no_end = ".before-repair-" in path.name  # Version 0.4.0 announced none.
        if has_no_end or (until < now and kept.original.name in failing):
            path = path.rename(choose_kept_path(kept.original, now))
            until = now + _KEEP_MS
        if label in deleted:
            until = min(until, deleted[label].until)
        files.append(ExpiringFile(path, until))
    files += deleted.values()
    for expiring in files:
        if expiring.until < now:
            expiring.path.unlink()
    return [expiring for expiring in files if expiring.until >= now]
