"""Back up a server that hosts councils into one folder (see `host_backup_folder`).

The folder has one file for the server's own node, and one for each council. All are ordinary backups (see
`folkmoot.runtime.maintenance.backup`), so a group that leaves the host can take its file along. A council that has not
changed since the last backup keeps its file, and so does one that is lost.
"""

import contextlib
import os
import shlex
import tarfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN
from folkmoot.engine.home.backup_reminder import record_copy
from folkmoot.engine.home.config import Config, load_config
from folkmoot.engine.home.import_answers import MAX_ANSWERS
from folkmoot.engine.home.start_record import check_node_keys, read_node_key
from folkmoot.engine.storage.database import is_blank, list_founded_councils
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.hosting.lost_rooms import lacks_council
from folkmoot.runtime.hosting.room_homes import is_being_deleted
from folkmoot.runtime.hosting.room_registry import RegisteredRoom, is_room_label
from folkmoot.runtime.hosting.saved_lists import load_rooms
from folkmoot.runtime.maintenance.backup import create_backup, find_waiting_records
from folkmoot.runtime.maintenance.backup_archive import MANIFEST, open_archive
from folkmoot.runtime.maintenance.backup_encryption import HostKeys, begins_with, derive_host_keys, is_encrypted
from folkmoot.runtime.maintenance.host_backup_folder import (
    SERVER_FILE,
    SUFFIX,
    ExpiringFile,
    expire_files,
    rename_files,
)


@dataclass(frozen=True, slots=True)
class HostBackup:
    """The result of backing up a server that hosts councils.

    written, unchanged: the numbers of councils that were copied, and that had not changed.
    failed: council -> why it could not be copied.
    given_up: the lost councils that are closed, blocked or moved, and so do not count as failed.
    server_flaw: why the backup of the server's own node is not complete, although it was written.
    waiting: the patterns of the files with records that the backups leave out.
    """

    written: int
    unchanged: int
    failed: dict[str, str]
    given_up: list[str]
    expiring: list[ExpiringFile]
    server_flaw: Refused | None
    waiting: list[Path]


def back_up_host(config: Config, folder: Path, now: int, recipient: bytes | None = None) -> HostBackup:
    """Write backups of a server and the councils that it hosts to `folder`. All of them can be running.

    If a council cannot be copied, the others still are. Raise `Refused` if the server's own data folder cannot be
    copied.

    now: in ms since 1970.
    recipient: the public key to which all files are encrypted. A folder takes the same one, or none, each time.
    """
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    _check_encryption(folder, is_wanted=recipient is not None)
    keys = None if recipient is None else _derive_keys(config, recipient)
    # Back up the host first. It can find a council that its list lacks, but not one that the disk lacks.
    server_flaw = _back_up_server(config, folder, now, keys)
    rooms = load_rooms(config)
    labels = rooms.keys() | {home.name for home in _list_rooms(config)}
    rename_files(folder, labels, now)
    written = 0
    unchanged = 0
    failed = dict[str, str]()
    given_up = list[str]()
    for label in sorted(labels):
        home = config.home / "rooms" / label
        file = folder / f"{label}{SUFFIX}"
        changed_ns = _find_last_change(home)
        if _is_up_to_date(file, changed_ns, keys) and check_node_keys(Config(home)) is None:
            unchanged += 1
            continue
        if label in rooms and _is_lost(home, rooms[label]):
            if rooms[label].state != "open":
                given_up.append(label)
            elif not is_being_deleted(home) and label in load_rooms(config):
                failed[label] = _describe_loss(home, file)
            continue
        if changed_ns is None:
            continue  # No council has been founded there yet.
        try:
            # A copy in the council's own folder would count towards its space.
            create_backup(load_config(home), file, now, secret=keys, staging_home=config.home)
        except (Refused, StoreFailed) as error:
            if home.exists():  # Otherwise the council was deleted during the backup.
                failed[label] = str(error)
        else:
            os.utime(file, ns=(changed_ns, changed_ns))
            written += 1
    # An earlier file may be the only complete one until a backup succeeds.
    failing = {f"{label}{SUFFIX}" for label in failed}
    if server_flaw is not None:
        failing.add(SERVER_FILE)
    expiring = expire_files(folder, int(1000 * time.time()), failing)
    if not failed and server_flaw is None:
        record_copy(config, now)
    homes = [config, *(Config(home) for home in _list_rooms(config))]
    waiting = [pattern for one in homes if (pattern := find_waiting_records(one))]
    return HostBackup(written, unchanged, failed, given_up, expiring, server_flaw, waiting)


def _check_encryption(folder: Path, *, is_wanted: bool) -> None:
    """Raise `Refused` if the folder would end up with both encrypted and unencrypted backups."""
    if is_wanted and any(begins_with(file, MANIFEST.encode()) for file in folder.iterdir() if file.is_file()):
        raise Refused(
            "backup-other",
            f"{folder} has backups that are not encrypted, so nothing was written. Move the folder away, and type this again. Delete it once you no longer need it.",
        )
    if not is_wanted and is_encrypted(folder / SERVER_FILE):
        raise Refused(
            "backup-other",
            f"The backups in {folder} are encrypted, so nothing was written. Add --encrypt-to with their public key, or choose a new folder.",
        )


def _derive_keys(config: Config, recipient: bytes) -> HostKeys:
    if read_node_key(config.node_key_path) is None:
        return HostKeys(recipient, os.urandom(32))  # The backup itself reports the loss.
    return derive_host_keys(config.node_key_path.read_bytes(), recipient)


def _is_up_to_date(file: Path, changed_ns: int | None, keys: HostKeys | None) -> bool:
    """Return whether a council's backup has its last change, and was written with these keys."""
    with contextlib.suppress(Refused, tarfile.TarError, OSError), open_archive(file, keys):
        return file.stat().st_mtime_ns == changed_ns
    return False


def _back_up_server(config: Config, folder: Path, now: int, keys: HostKeys | None) -> Refused | None:
    """Back up the server's own node. If the file has only what is left, return why, so that the councils follow."""
    try:
        create_backup(config, folder / SERVER_FILE, now, secret=keys)
    except Refused as refused:
        if refused.rule in ("node-key-lost", "node-key-damaged"):  # Without it, the folder may be another server's.
            raise Refused(refused.rule, f"{refused.message} No council was backed up.") from refused
        if refused.rule != "backup-flawed":
            raise
        return refused
    return None


def _is_lost(home: Path, room: RegisteredRoom) -> bool:
    if not room.was_founded:
        return False
    database = Config(home).database_path
    if is_blank(database):
        return True
    stored = list_founded_councils(database)
    if stored is None:
        return False  # Copying it reports the damage.
    return lacks_council(stored, room.council)


def _describe_loss(home: Path, file: Path) -> str:
    if not file.exists():
        return f"Its data is missing, and there is no {file}. Restore another backup, or give the council up: moot gate close {home.name} --reason TEXT"
    advice = f"Stop the node, and type: moot restore {shlex.quote(str(file.parent))}"
    if any(home.glob(BUNDLE_PATTERN)):
        advice += "\nIf you have done that already, the records are added when the council next starts."
    return f"Its data is missing, so {file} stays as it is. {advice}"


def _list_rooms(config: Config) -> Iterator[Path]:
    with contextlib.suppress(FileNotFoundError):
        yield from sorted(home for home in (config.home / "rooms").iterdir() if is_room_label(home.name))


def _find_last_change(home: Path) -> int | None:
    """Return when the database, an import's answers or a receipt was last written in a data folder (ns since 1970).

    None if there is no database.
    """
    database = Config(home).database_path
    times = []
    for path in (database, database.with_name(f"{database.name}-wal")):
        with contextlib.suppress(FileNotFoundError):
            status = path.stat()
            if status.st_size:  # Taking a backup leaves an empty write-ahead log, which is not a change.
                times.append(status.st_mtime_ns)
    if not times:
        return None
    for path in (*(home / name for name in MAX_ANSWERS), *Config(home).receipts_path.glob("*/*")):
        with contextlib.suppress(FileNotFoundError):
            written_ns = path.stat().st_mtime_ns
            if written_ns <= time.time_ns():  # A wrong date in the future would hide all later changes.
                times.append(written_ns)
    return max(times)
