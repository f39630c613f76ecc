"""Restore a node's data folder from a backup (see `folkmoot.runtime.maintenance.backup`).

A restored node records that it was restored: its teller asks the others what it signed since the backup was made.
"""

import contextlib
import errno
import tarfile
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

import msgspec

from folkmoot.engine.councils.council_reader import CouncilReader
from folkmoot.engine.councils.orphaned_operations import move_bundles
from folkmoot.engine.councils.replay import ReportProgress
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.home.replace_home import serves_other_groups
from folkmoot.engine.home.start_record import (
    FILE_FACT,
    RESTORE_FACT,
    check_database_present,
    find_node_key,
    read_node_key,
)
from folkmoot.engine.storage.database import is_unused
from folkmoot.engine.storage.salvage import is_unsalvageable
from folkmoot.engine.storage.snapshot_store import SnapshotStore
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.hosting.surviving_list import keep_names_ended, keep_rooms_closed
from folkmoot.runtime.maintenance.backup_answers import unpack_answers
from folkmoot.runtime.maintenance.backup_archive import (
    DATABASE_FILE,
    GATE_FILES,
    NODE_KEY_FILE,
    Manifest,
    hash_file,
    is_receipt,
    open_folder_beside,
    unpack_archive,
)
from folkmoot.runtime.maintenance.backup_encryption import make_damaged_refusal
from folkmoot.runtime.maintenance.backup_summary import Backup, list_people
from folkmoot.runtime.maintenance.lost_records import find_lost_records
from folkmoot.runtime.maintenance.merge_databases import merge_databases
from folkmoot.runtime.maintenance.repair import REPAIR_FACT, find_record_damage, set_aside_database
from folkmoot.runtime.startup.home_lock import lock_home
from folkmoot.support import private_files
from folkmoot.support.system import read_wall_clock


def restore_backup(config: Config, file: Path, passphrase: bytes | None = None) -> Backup:
    """Restore a node's data folder from the backup `file`.

    Raise `Refused`, and change nothing, if that is not possible.

    The data folder must have no council and no person's keys yet, or be the one from which the backup was made. If that
    one has lost its database, or nothing in it can be read, everything that is missing is restored. Otherwise only what
    the database lacks is restored, and missing or damaged files. A file that merely differs is reported, since either
    version may be the damaged one. A backup without a node also adds its keys to a data folder that is in use.

    passphrase: needed if the file is encrypted. If it is encrypted to a public key, the text of the secret key.
    """
    config.prepare()
    with lock_home(config):
        unused = is_unused_home(config)
        has_lost_database = not unused and (
            check_database_present(config) is not None or is_unsalvageable(config.database_path)
        )
        existing_files = (
            []
            if unused
            else [
                path
                for path in (config.database_path, config.node_key_path, *Keystore(config.keys_dir).files())
                if path.exists()
            ]
        )
        with open_folder_beside(config.home / "restore") as folder:
            check = partial(_check_backup, config, file, existing_files, has_lost_database)
            size, manifest = _unpack_backup(config, file, folder, check, passphrase)
            summary = Backup(manifest.made, size, NODE_KEY_FILE in manifest.files, list_people(manifest.files), 0, 0)
            if not _has_node(manifest):
                return _restore_without_node(config, file, folder, manifest, summary, existing_files)
            if existing_files and not has_lost_database:
                return _merge_node(config, folder, manifest, summary)
            return _restore_node(config, folder, manifest, summary, unused)


def cache_restored_states(config: Config, report: ReportProgress) -> None:
    """Read the logs of a restored data folder, so that the next command or start need not. The database is unchanged.

    report: called repeatedly while the logs are read.
    """
    # The restore itself has succeeded. If a log cannot be read, the next command or start says why.
    with contextlib.suppress(Refused, StoreFailed), contextlib.closing(SnapshotStore(config.database_path)) as store:
        CouncilReader(store).load_councils(report)


def _has_node(manifest: Manifest) -> bool:
    return NODE_KEY_FILE in manifest.files or DATABASE_FILE in manifest.files


def _restore_without_node(
    config: Config, file: Path, unpacked: Path, manifest: Manifest, summary: Backup, existing_files: Sequence[Path]
) -> Backup:
    """Restore a backup from before a node's first start. A node in the data folder stays as it is."""
    missing, differing = _compare_files(config, unpacked, manifest)
    if set(summary.people).isdisjoint(path.stem for path in Keystore(config.keys_dir).files()):
        _check_server_keeps_keys(config, file, unpacked)
        if existing_files:  # The settings may be another computer's.
            missing = [name for name in missing if name.endswith(".key")]
    if existing_files and not missing and not differing:
        raise _make_used_refusal(config, existing_files)
    _restore_files(config, unpacked, missing)
    summary = replace(summary, differing=differing)
    return _add_restored_files(replace(summary, restored_operations=0), missing) if existing_files else summary


def _merge_node(config: Config, unpacked: Path, manifest: Manifest, summary: Backup) -> Backup:
    """Restore what the node in the data folder lacks. Raise `Refused` if its database needs a repair first."""
    if find_record_damage(config.database_path) == "changed":
        # A damaged record would count as present. The folder is named, since a host has one for each council.
        message = f"{config.database_path} is damaged. Repair it with 'moot repair', then restore again. For the repair, set MOOT_HOME to {config.home}."
        raise Refused("restore-damaged", message)
    _mark_lost_attachments(unpacked / DATABASE_FILE, config.database_path)
    merged = merge_databases(unpacked / DATABASE_FILE, config.database_path, unpacked)
    move_bundles(unpacked, config.home)
    missing, differing = _compare_files(config, unpacked, manifest)
    missing += unpack_answers(config.home, unpacked / DATABASE_FILE)
    if missing:
        config.database_path.touch()  # A host's backup skips a council whose database has the same time as before.
    _restore_files(config, unpacked, missing)
    return replace(
        _add_restored_files(summary, missing),
        councils=merged.councils,
        operations=merged.operations,
        restored_operations=merged.restored_operations,
        restored_notes=merged.restored_notes,
        differing=differing,
    )


def _mark_lost_attachments(older: Path, newer: Path) -> None:
    """Record which attachments have vanished from the database `newer`, so that merging brings them back."""
    with contextlib.closing(Store(older)) as older_store, contextlib.closing(Store(newer)) as newer_store:
        if lost := find_lost_records(older_store, newer_store).attachments:
            newer_store.save(StoreBatch(missing=lost))


def _add_restored_files(summary: Backup, names: Sequence[str]) -> Backup:
    keys = tuple(name for name in names if name.endswith((".key", *GATE_FILES)))
    other_files = tuple(name for name in names if name not in keys and not is_receipt(name))
    return replace(summary, keys=keys, other_files=other_files, receipts=sum(map(is_receipt, names)))


def _restore_node(config: Config, unpacked: Path, manifest: Manifest, summary: Backup, unused: bool) -> Backup:
    """Restore a whole node into a data folder that has no database, or an unreadable or unused one."""
    last_files = list[str]()
    if DATABASE_FILE in manifest.files:
        last_files += unpack_answers(config.home, unpacked / DATABASE_FILE)
        with contextlib.closing(Store(unpacked / DATABASE_FILE)) as store:
            councils, operations = store.count()
            store.save_facts({FILE_FACT: b"restored", RESTORE_FACT: b"%d %d" % (manifest.made, read_wall_clock())})
            keep_rooms_closed(store, config.home)
            keep_names_ended(store, config.home)
            store.prepare_move()
        summary = replace(summary, councils=councils, operations=operations)
        # If the restore is interrupted before the database, the data folder does not yet count as having a node.
        last_files.append(DATABASE_FILE)
    if unused:
        _set_aside_unused_files(config)
    missing, differing = _compare_files(config, unpacked, manifest)
    _restore_files(config, unpacked, [*missing, *last_files])
    return replace(summary, receipts=sum(map(is_receipt, manifest.files)), differing=differing)


def _compare_files(config: Config, unpacked: Path, manifest: Manifest) -> tuple[list[str], tuple[str, ...]]:
    """Return the backup's files that have to be restored, and those that merely differ. The database is in neither."""
    missing = []
    differing = []
    for name, digest in manifest.files.items():
        if name == DATABASE_FILE:
            continue
        if _needs_restoring(config, unpacked, name):
            missing.append(name)
        # Of a gate's file and its copy in the database, the node takes the later edition.
        elif name not in GATE_FILES and hash_file(config.home / name) != digest:
            differing.append(name)
    return missing, tuple(differing)


def verify_backup(config: Config, file: Path, passphrase: bytes | None = None) -> None:
    """Raise `Refused` if the backup `file` could not be restored into an unused data folder. The node may be running.

    passphrase: needed if the file is encrypted. If it is encrypted to a public key, the text of the secret key.
    """
    with open_folder_beside(config.home / "restore") as folder:
        _, manifest = _unpack_backup(config, file, folder, lambda folder, manifest: None, passphrase)
        _check_server_keeps_keys(config, file, folder)
        if DATABASE_FILE in manifest.files:
            Store(folder / DATABASE_FILE).close()  # This refuses the database of a newer version.


def _unpack_backup(
    config: Config, file: Path, folder: Path, check: Callable[[Path, Manifest], None], passphrase: bytes | None
) -> tuple[int, Manifest]:
    """Call `unpack_archive`, and raise `Refused` with the cause if a file cannot be read or written."""
    try:
        return unpack_archive(file, folder, check, passphrase)
    except OSError as error:
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            message = f"There is not enough space in {config.home} for what is in {file}, so nothing was changed. Free some space, and try again."
            raise Refused("restore-room", message) from error
        if isinstance(error, FileNotFoundError):
            message = f"There is no file {file}. Check its name, and whether the USB stick is plugged in."
            raise Refused("file", message) from error
        raise Refused("file", f"{file} cannot be read ({error.strerror}).") from error
    except tarfile.TarError as error:
        raise make_damaged_refusal(file) from error


def is_unused_home(config: Config) -> bool:
    """Return whether a node has run in this data folder, but no one has ever used it, as after installing Folkmoot.

    If its database was repaired, or it serves other groups, it counts as used.
    """
    if serves_other_groups(config):
        return False
    return is_unused(config.database_path, REPAIR_FACT) and not Keystore(config.keys_dir).files()


def _check_server_keeps_keys(config: Config, file: Path, unpacked: Path) -> None:
    """Raise `Refused` if another node's backup would replace a gateway or a host, which has no council of its own.

    unpacked: the folder with the files of the backup `file`.
    """
    if not serves_other_groups(config):
        return
    key = read_node_key(unpacked / NODE_KEY_FILE)
    if key is None or key != (read_node_key(config.node_key_path) or find_node_key(config)):
        raise Refused(
            "restore-home",
            f"Other groups use the server in {config.home}, and {file} is not its backup, so nothing was changed. Set MOOT_HOME to the folder that you want to restore.",
        )


def _set_aside_unused_files(config: Config) -> None:
    """Move the files of a node that no one has used to a folder of their own, so that a backup can be restored."""
    folder = private_files.find_unused_path(config.home, "unused-*")
    private_files.create_folder(folder)
    database = config.database_path
    # Move the key first, since a data folder with a key but no database counts as having lost its database.
    for path in (
        config.node_key_path,
        *(database.with_name(database.name + ending) for ending in ("-wal", "-shm", "")),
    ):
        with contextlib.suppress(FileNotFoundError):
            path.rename(folder / path.name)
    private_files.sync_folder(config.home)


def _needs_restoring(config: Config, unpacked: Path, name: str) -> bool:
    """Return whether to restore a file: it is missing, an empty receipt, or an unreadable file of keys or host names.

    Other damaged files are not replaced, since they may be newer than the backup's.

    name: the file's path in the data folder.
    """
    path = config.home / name
    if not path.is_file():
        return True
    if is_receipt(name):
        return path.stat().st_size == 0 and (unpacked / name).stat().st_size > 0
    if name in GATE_FILES:
        try:
            msgspec.json.decode(path.read_bytes())
        except (OSError, msgspec.MsgspecError):
            return True
    if name == NODE_KEY_FILE:
        return read_node_key(path) is None or read_node_key(path) != find_node_key(config)
    if name.endswith(".key"):
        try:
            Keystore(config.keys_dir).person(path.stem)
        except Refused as refused:
            return refused.rule == "key-damaged"
    return False


def _restore_files(config: Config, folder: Path, names: Sequence[str]) -> None:
    """Move files of a backup from `folder` to the data folder. Existing files there are kept under other names."""
    for name in names:
        if name == DATABASE_FILE:
            set_aside_database(config.database_path)
        else:
            private_files.set_aside(config.home / name)
        private_files.create_folder((config.home / name).parent)
        (folder / name).replace(config.home / name)
        private_files.sync_folder((config.home / name).parent)
    private_files.sync_folder(config.home)


def _check_backup(
    config: Config,
    file: Path,
    existing_files: Sequence[Path],
    has_lost_database: bool,
    unpacked: Path,
    manifest: Manifest,
) -> None:
    """Raise `Refused` if the backup `file` is not from this node, and the data folder already has a node's data.

    existing_files: the files with a node's data that are already in the data folder.
    has_lost_database: whether the data folder has a node's keys but has lost its database.
    unpacked: the folder with the backup's small files, such as the node's key.
    manifest: the backup's list of files.
    """
    if not _has_node(manifest) and not has_lost_database:
        return
    node_key = find_node_key(config)
    is_own_backup = DATABASE_FILE in manifest.files and (
        has_lost_database if node_key is None else node_key == read_node_key(unpacked / NODE_KEY_FILE)
    )
    if has_lost_database and not is_own_backup:
        raise Refused(
            "restore-other",
            f"{file} is not a backup of the node whose keys are in {config.home}. Use a backup of that node, or set MOOT_HOME to an empty folder.",
        )
    if existing_files and not has_lost_database and not is_own_backup:
        _check_server_keeps_keys(config, file, unpacked)
        raise _make_used_refusal(config, existing_files)


def _make_used_refusal(config: Config, existing_files: Sequence[Path]) -> Refused:
    return Refused(
        "restore-home",
        f"{config.home} already contains Folkmoot's data ({existing_files[0].name}), so nothing was changed. Move that folder away, or set MOOT_HOME to an empty one.",
    )
