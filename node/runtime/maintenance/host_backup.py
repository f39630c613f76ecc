"""Back up a server that hosts councils into one folder, and restore it from there.

The folder has one file for the server's own node, and one for each council. All are ordinary backups (see
`node.runtime.maintenance.backup`), so a group that leaves the host can take its file along. A council that has not
changed since the last backup keeps its file. A deleted council's file is kept for a month, in case the deletion was a
mistake.
"""

import contextlib
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from node.engine.home.backup_reminder import record_copy
from node.engine.home.config import Config, load_config
from node.errors import Refused
from node.runtime.hosting.room_registry import is_room_label
from node.runtime.maintenance.backup import create_backup, restore_backup
from protocol.time_units import DAY_SECONDS

_HOST: Final = "host"
_SUFFIX: Final = ".backup"
_DELETED_SUFFIX: Final = ".deleted"
_KEEP_DELETED_SECONDS: Final = 30 * DAY_SECONDS


@dataclass(frozen=True, slots=True)
class HostBackup:
    """The result of backing up a server that hosts councils.

    written, unchanged: the numbers of councils that were copied, and that had not changed.
    failed: council -> why it could not be copied.
    """

    written: int
    unchanged: int
    failed: dict[str, str]


def back_up_host(config: Config, folder: Path, now: int) -> HostBackup:
    """Write backups of a server and the councils that it hosts to `folder`. All of them can be running.

    If a council cannot be copied, the others still are. Raise `Refused` if the server's own data folder cannot be
    copied.

    now: in ms since 1970.
    """
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    # Back up the host first. It can find a council that its list lacks, but not one that the disk lacks.
    create_backup(config, folder / f"{_HOST}{_SUFFIX}", now)
    written = 0
    unchanged = 0
    failed = dict[str, str]()
    for home in _list_rooms(config):
        file = folder / f"{home.name}{_SUFFIX}"
        changed_ns = _find_last_change(home)
        if changed_ns is None:
            continue  # No council has been founded there yet.
        if file.exists() and file.stat().st_mtime_ns == changed_ns:
            unchanged += 1
            continue
        try:
            create_backup(load_config(home), file, now)
        except Refused as refused:
            if home.exists():  # Otherwise the council was deleted during the backup.
                failed[home.name] = refused.message
        else:
            os.utime(file, ns=(changed_ns, changed_ns))
            written += 1
    _delete_old_files(folder, {home.name for home in _list_rooms(config)})
    if not failed:
        record_copy(config, now)
    return HostBackup(written, unchanged, failed)


def restore_host(config: Config, folder: Path) -> int:
    """Restore a server and the councils that it hosts from `folder`, and return the number of councils.

    Raise `Refused` as `restore_backup` does. If a council cannot be restored, the others still are, since the next
    backup would take them for deleted. This can be repeated.
    """
    restore_backup(config, find_server_backup(folder))
    files = [file for file in sorted(folder.glob(f"*{_SUFFIX}")) if is_room_label(file.stem)]
    refusals = list[Refused]()
    for file in files:
        try:
            restore_backup(Config(config.home / "rooms" / file.stem), file)
        except Refused as refused:
            refusals.append(refused)
    if refusals:
        summary = f"Councils restored: {len(files) - len(refusals)} of {len(files)}."
        raise Refused(refusals[0].rule, "\n".join([*(refused.message for refused in refusals), summary]))
    return len(files)


def find_server_backup(folder: Path) -> Path:
    """Return the backup of the server's own node in a folder. Raise `Refused` unless `back_up_host` wrote
    the folder.
    """
    file = folder / f"{_HOST}{_SUFFIX}"
    if not file.is_file():
        raise Refused("file", f"{folder} is a folder, but not one that 'moot gate backup' wrote. Name the backup file.")
    return file


def _list_rooms(config: Config) -> Iterator[Path]:
    with contextlib.suppress(FileNotFoundError):
        yield from sorted(home for home in (config.home / "rooms").iterdir() if is_room_label(home.name))


def _find_last_change(home: Path) -> int | None:
    """Return when the database in a data folder was last written (ns since 1970), or None if there is none."""
    database = Config(home).database_path
    times = []
    for path in (database, database.with_name(f"{database.name}-wal")):
        with contextlib.suppress(FileNotFoundError):
            status = path.stat()
            if status.st_size:  # Taking a backup leaves an empty write-ahead log, which is not a change.
                times.append(status.st_mtime_ns)
    return max(times, default=None)


def _delete_old_files(folder: Path, rooms: set[str]) -> None:
    """Rename the backups of deleted councils, and delete them a month later.

    rooms: the labels of the existing councils, which are their host names without the server's domain.
    """
    for file in folder.glob(f"*{_SUFFIX}"):
        if is_room_label(file.stem) and file.stem not in rooms:
            file.replace(file.with_suffix(_DELETED_SUFFIX))  # Renaming sets the ctime, which is checked below.
    for file in folder.glob(f"*{_DELETED_SUFFIX}"):
        if is_room_label(file.stem) and time.time() - file.stat().st_ctime > _KEEP_DELETED_SECONDS:
            file.unlink()
