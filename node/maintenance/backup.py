"""Back up a node's data folder to one file, also while the node is running, and restore it from there.

The file is a plain tar archive that any computer can open:

    backup.json     {"format": "folkmoot backup", "version": 1, "made": ms, "files": {name: SHA-256 in hex}}
    folkmoot.db     a copy of the database as it was at one moment
    node.key, settings.toml, people/NAME.key
    gate/names.json, hall/gate.json     which names this gate lends, and the gate through which phones come; then it is version 2
    receipts/COUNCIL/NAME               copies of receipts, after all others; then it is version 3

A gate is a public server through which phones reach the web servers of groups.

The file contains the node's own keys unencrypted, so only its owner can read it. A restored node records that it was
restored: its teller asks the others what it signed since the backup was made.
"""

import contextlib
import errno
import os
import tarfile
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from hashlib import sha256
from math import inf
from pathlib import Path

import msgspec

from node import private_files
from node.councils.orphaned_operations import move_bundles
from node.errors import Refused, StoreFailed
from node.home.config import Config
from node.home.keystore import Keystore
from node.home.start_record import (
    FILE_FACT,
    RESTORE_FACT,
    check_database_present,
    check_node_keys,
    find_node_key,
    read_node_key,
)
from node.home_lock import lock_home
from node.maintenance.backup_archive import (
    ALLOWED_NAME,
    DATABASE_FILE,
    GATE_FILES,
    NODE_KEY_FILE,
    Manifest,
    choose_format_version,
    hash_file,
    is_receipt,
    make_damaged_refusal,
    read_manifest,
    unpack_archive,
    write_archive,
)
from node.maintenance.merge_databases import merge_databases
from node.maintenance.repair import REPAIR_FACT, set_aside_database
from node.storage.database import copy_database, is_unused
from node.storage.salvage import is_unsalvageable
from node.storage.store import Store
from node.tellers.clock import read_wall_clock


@dataclass(frozen=True, slots=True)
class Backup:
    """A summary of a backup file, and of what restoring it brought back.

    made: when it was created (ms since 1970).
    bytes: the size of the file.
    node: whether it has the node's keys.
    people: the names of the people whose keys it has.
    councils, operations, receipts: how many of each it contains.
    restored_operations: how many missing operations were added to the database, or None if everything was restored.
    restored_notes: how many other missing records were added: names, addresses, and the teller's signatures.
    keys: the key files that were restored.
    earlier: where the previous backup is kept, if it was made before the database was repaired and this one replaced
        it.
    """

    made: int
    bytes: int
    node: bool
    people: tuple[str, ...]
    councils: int
    operations: int
    restored_operations: int | None = None
    restored_notes: int = 0
    keys: tuple[str, ...] = ()
    earlier: Path | None = None
    receipts: int = 0

    def describe(self) -> str:
        """Return a phrase for the user that lists the contents of the backup."""
        parts = []
        if self.councils:
            councils = "1 council" if self.councils == 1 else f"{self.councils} councils"
            operations = "1 operation" if self.operations == 1 else f"{self.operations} operations"
            parts.append(f"{councils} with {operations}")
        if self.node:
            parts.append("this node's keys")
        if self.people:
            parts.append(f"the keys of {', '.join(self.people)}")
        if self.receipts:
            parts.append("1 receipt" if self.receipts == 1 else f"{self.receipts} receipts")
        return ", ".join(parts[:-1]) + " and " + parts[-1] if len(parts) > 1 else "".join(parts) or "only settings"


def create_backup(config: Config, file: Path, now: int, waits: Callable[[], None] = lambda: None) -> Backup:
    """Write a backup of a node's data folder to `file`, completely or not at all. The node may be running.

    If the backup that is there was made before the database was repaired, it is kept beside the new one, since it may
    be all that is left of the lost data. Backups to the same folder run one at a time. Otherwise the older state could
    replace the newer one.

    Raise `Refused` if there is nothing to back up, the database is damaged or lost, or `file` cannot be written or is
    not a backup of this node.

    now: in ms since 1970.
    waits: called before waiting for another backup to finish.
    """
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(OSError):  # errors about the folder are reported below
            stack.enter_context(private_files.lock_folder(file.absolute().parent, waits))
        return _write_backup(config, file, now)


def _write_backup(config: Config, file: Path, now: int) -> Backup:
    keyless, keystore = check_node_keys(config), Keystore(config.keys_dir)
    damaged = [trouble for trouble in (keyless, *keystore.list_problems()) if trouble is not None]
    if (
        gone := check_database_present(config) or (damaged[0] if damaged and os.path.exists(file) else None)
    ) is not None:
        raise gone  # an older backup in its place is worth more than a new one without the lost data
    names = [path for path in (config.node_key_path, config.settings_path) if path.exists()]
    if keyless is not None:
        names = [path for path in names if path != config.node_key_path]
    names += keystore.files()
    if not config.node_key_path.exists() and not config.database_path.exists() and not names:
        raise Refused("backup-nothing", f"There is nothing to back up in {config.home} yet.")
    found = {
        str(path.relative_to(config.home)): private_files.read(path) for path in names if path != config.settings_path
    }
    if config.settings_path.exists():
        found["settings.toml"] = config.settings_path.read_bytes()
    receipts = _list_receipts(config)
    for name in GATE_FILES:
        with contextlib.suppress(FileNotFoundError, Refused):  # what cannot be read is in the database too
            found[name] = private_files.read(config.home / name)
    digests = {name: sha256(data).hexdigest() for name, data in found.items()}
    digests |= {name: hash_file(config.home / name) for name in receipts}
    there = _check_place(config, file, digests.get(NODE_KEY_FILE))
    with _open_folder_beside(file) as folder, _detect_removed_disk(folder, file):
        copy = folder / DATABASE_FILE
        councils = operations = mended = 0
        if config.database_path.exists():
            councils, operations = copy_database(config.database_path, copy)
            with contextlib.closing(Store(copy)) as store:
                mended = int(store.load_fact(REPAIR_FACT) or b"0")
            digests[DATABASE_FILE] = hash_file(copy)
        manifest = Manifest("folkmoot backup", choose_format_version(digests), now, digests)
        earlier = _find_repair_backup_path(file, mended) if there < mended else None
        try:
            large = {DATABASE_FILE: copy} if copy.exists() else {}
            large |= {name: config.home / name for name in receipts}
            size = write_archive(folder / "new", file, manifest, found, large, earlier)
        except OSError as fault:
            raise _unwritable(file, fault) from fault
    people = _people(digests)
    return Backup(
        now, size, NODE_KEY_FILE in digests, people, councils, operations, earlier=earlier, receipts=len(receipts)
    )


def _list_receipts(config: Config) -> list[str]:
    """Return the paths of the stored copies of receipts for payments, relative to the data folder."""
    found = sorted(config.receipts_path.glob("*/*"))
    return [
        name for path in found if ALLOWED_NAME.fullmatch(name := str(path.relative_to(config.home))) and path.is_file()
    ]


def _find_repair_backup_path(file: Path, repaired_at: int) -> Path | None:
    """Return where to keep a backup from before a repair of the database, or None if one is kept there already.

    Only one is kept: if the clock was ahead at the repair, every later backup would seem to be from before it.

    file: the path of the usual backup.
    repaired_at: in ms since 1970.
    """
    place = file.with_name(f"{file.name}.before-repair-{datetime.fromtimestamp(repaired_at / 1000, UTC):%Y-%m-%d}")
    return None if place.exists() else place


def _check_place(config: Config, file: Path, node: str | None) -> float:
    """Raise `Refused` if `file` is inside the data folder, or would replace anything but a backup of this node.

    Return when the existing backup at `file` was made, in ms since 1970, or infinity if there is none or it is
    incomplete.

    node: the digest of this node's key file.
    """
    if file.resolve().is_relative_to(config.home.resolve()):
        raise Refused(
            "backup-inside",
            f"{file} is inside the data folder, and would be lost with it. Choose a file somewhere else.",
        )
    try:
        if not file.exists() or not file.stat().st_size:
            return inf
    except OSError as fault:  # its folder is closed to us
        raise _unwritable(file, fault) from fault
    made = inf
    try:
        with tarfile.open(file, "r:") as tar:
            manifest = read_manifest(tar.next(), tar, file)
        made, of_this = manifest.made, manifest.files.get(NODE_KEY_FILE) in (None, node)
    except Refused as refused:
        of_this = refused.rule == "backup-damaged"
    except (tarfile.TarError, OSError):
        of_this = False
    if not of_this:
        raise Refused(
            "backup-other", f"{file} already exists, and is not a backup of this computer's data. Choose another name."
        )
    return made


def _unwritable(file: Path, fault: OSError) -> Refused:
    if isinstance(fault, FileNotFoundError):
        words = f"There is no folder {file.absolute().parent}, so nothing was written. If it is on a USB stick, check that the stick is plugged in, and what its folder is called."
        return Refused("file", words)
    return Refused("file", f"{file} cannot be written ({fault.strerror}). Nothing was changed.")


@contextlib.contextmanager
def _open_folder_beside(file: Path) -> Iterator[Path]:
    """Create a private folder on the same disk as `file`, and delete it when the context ends."""
    with contextlib.ExitStack() as stack:
        try:
            folder = stack.enter_context(private_files.open_temporary_folder(file.absolute().parent))
        except OSError as fault:
            raise _unwritable(file, fault) from fault
        yield folder


@contextlib.contextmanager
def _detect_removed_disk(folder: Path, file: Path) -> Iterator[None]:
    """If something fails in this context because the disk of `folder` was removed, raise an error that says so."""
    try:
        yield
    except (OSError, Refused, StoreFailed) as fault:
        try:
            (folder / "there").touch()
        except OSError as gone:
            if gone.errno in (errno.ENOSPC, errno.EDQUOT):
                raise fault from None
            raise Refused(
                "backup-gone",
                f"{file} is not complete, because its disk or USB stick was removed ({gone.strerror}). Connect it again, and type this again.",
            ) from fault
        raise


def _people(names: dict[str, str]) -> tuple[str, ...]:
    return tuple(sorted(Path(name).stem for name in names if name.startswith("people/")))


def restore_backup(config: Config, file: Path) -> Backup:
    """Restore a node's data folder from the backup `file`.

    Raise `Refused`, and change nothing, if that is not possible.

    The data folder must have no council and no person's keys yet, or be the one from which the backup was made. If that
    one has lost its database, or nothing in it can be read, everything that is missing is restored. Otherwise only what
    the database lacks is restored, and missing or damaged keys.
    """
    config.prepare()
    with lock_home(config):
        unused = is_unused_home(config)
        own = not unused and (check_database_present(config) is not None or is_unsalvageable(config.database_path))
        there = (
            []
            if unused
            else [
                path
                for path in (config.database_path, config.node_key_path, *Keystore(config.keys_dir).files())
                if path.exists()
            ]
        )
        with _open_folder_beside(config.home / "restore") as folder:
            try:
                size, manifest = unpack_archive(file, folder, partial(_check_backup, config, file, there, own))
            except OSError as fault:
                if fault.errno in (errno.ENOSPC, errno.EDQUOT):
                    words = f"There is not enough space in {config.home} for what is in {file}, so nothing was changed. Free some space, and try again."
                    raise Refused("restore-room", words) from fault
                if isinstance(fault, FileNotFoundError):
                    words = f"There is no file {file}. Check its name, and whether the USB stick is plugged in."
                    raise Refused("file", words) from fault
                raise Refused("file", f"{file} cannot be read ({fault.strerror}).") from fault
            except tarfile.TarError as fault:
                raise make_damaged_refusal(file) from fault
            if there and not own:
                merged = merge_databases(folder / DATABASE_FILE, config.database_path, folder)
                move_bundles(folder, config.home)
                keys = [
                    name
                    for name in manifest.files
                    if name.endswith((".key", *GATE_FILES)) and _needs_restoring(config, name)
                ]
                gone = [name for name in manifest.files if is_receipt(name) and _needs_restoring(config, name)]
                _restore_files(config, folder, [*keys, *gone])
                people = _people(manifest.files)
                return Backup(manifest.made, size, True, people, *merged, keys=tuple(keys), receipts=len(gone))
            councils = operations = 0
            if DATABASE_FILE in manifest.files:
                store = Store(folder / DATABASE_FILE)
                try:
                    councils, operations = store.count()
                    store.save_facts(
                        {FILE_FACT: b"restored", RESTORE_FACT: b"%d %d" % (manifest.made, read_wall_clock())}
                    )
                finally:
                    store.close()
            if unused:
                _set_aside_unused_files(config)
            # Restore the database last. If this is interrupted earlier, the home does not count as one with its own
            # node.
            lacking = [name for name in manifest.files if name == DATABASE_FILE or _needs_restoring(config, name)]
            _restore_files(config, folder, sorted(lacking, key=lambda name: name == DATABASE_FILE))
    receipts = sum(map(is_receipt, manifest.files))
    people = _people(manifest.files)
    return Backup(manifest.made, size, NODE_KEY_FILE in manifest.files, people, councils, operations, receipts=receipts)


def is_unused_home(config: Config) -> bool:
    """Return whether a node has run in this data folder, but no one has ever used it, as after installing Folkmoot.

    If its database was repaired, it counts as used.
    """
    return is_unused(config.database_path, REPAIR_FACT) and not Keystore(config.keys_dir).files()


def _set_aside_unused_files(config: Config) -> None:
    """Move the files of a node that no one has used to a folder of their own, so that a backup can be restored."""
    folder = private_files.find_unused_path(config.home, "unused-*")
    private_files.create_folder(folder)
    database = config.database_path
    # Move the key first, since a home that lacks only its database counts as one that lost it.
    for path in (
        config.node_key_path,
        *(database.with_name(database.name + ending) for ending in ("-wal", "-shm", "")),
    ):
        with contextlib.suppress(FileNotFoundError):
            path.rename(folder / path.name)
    private_files.sync_folder(config.home)


def _needs_restoring(config: Config, name: str) -> bool:
    """Return whether to restore a file from the backup: it is missing, or is a damaged file of keys or host names.

    Other damaged files are not replaced, since they may be newer than the backup's.

    name: the file's path in the data folder.
    """
    path = config.home / name
    if not path.exists():
        return True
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
    node = find_node_key(config)
    of_this = DATABASE_FILE in manifest.files and (
        has_lost_database if node is None else node == read_node_key(unpacked / NODE_KEY_FILE)
    )
    if has_lost_database and not of_this:
        raise Refused(
            "restore-other",
            f"{file} is not a backup of the node whose keys are in {config.home}. Use a backup of that node, or set MOOT_HOME to an empty folder.",
        )
    if existing_files and not has_lost_database and not of_this:
        raise Refused(
            "restore-home",
            f"{config.home} already contains Folkmoot's data ({existing_files[0].name}), so nothing was changed. Move that folder away, or set MOOT_HOME to an empty one.",
        )
