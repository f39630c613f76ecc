"""Back up a node's data folder to one file, also while the node is running, and restore it from there.

The file is a plain tar archive that any computer can open:

    backup.json     {"format": "folkmoot backup", "version": 1, "made": ms, "files": {name: SHA-256 in hex}}
    folkmoot.db     a copy of the database as it was at one moment
    node.key, settings.toml, people/NAME.key
    gate/names.json, hall/gate.json     which names this gate lends, and the gate through which phones come;
                                        then it is version 2
    receipts/COUNCIL/NAME               copies of receipts, after all others; then it is version 3

A gate is a public server through which phones reach the web servers of groups.

With a passphrase, the whole archive is encrypted (`backup_encryption`). It contains the node's own keys, so only its
owner can read the file. A restored node records that it was restored: its teller asks the others what it signed since
the backup was made.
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

from node.engine.councils.orphaned_operations import move_bundles
from node.engine.home.config import Config
from node.engine.home.keystore import Keystore, find_key_owner
from node.engine.home.replace_home import serves_other_groups
from node.engine.home.start_record import (
    FILE_FACT,
    RESTORE_FACT,
    check_database_present,
    check_node_keys,
    find_node_key,
    read_node_key,
)
from node.engine.storage.database import copy_database, is_unused
from node.engine.storage.salvage import is_unsalvageable
from node.engine.storage.store import Store
from node.errors import Refused, StoreFailed
from node.runtime.maintenance.backup_archive import (
    ALLOWED_NAME,
    DATABASE_FILE,
    GATE_FILES,
    NODE_KEY_FILE,
    Manifest,
    choose_format_version,
    hash_file,
    is_receipt,
    open_archive,
    read_manifest,
    read_small_file,
    unpack_archive,
    write_archive,
)
from node.runtime.maintenance.backup_encryption import is_encrypted, make_damaged_refusal
from node.runtime.maintenance.merge_databases import merge_databases
from node.runtime.maintenance.repair import REPAIR_FACT, has_changed_records, set_aside_database
from node.runtime.startup.home_lock import lock_home
from node.support import private_files
from node.support.system import read_wall_clock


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
        """Describe the backup's contents in a phrase such as `1 council with 40 operations and this node's keys`."""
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


def create_backup(
    config: Config, file: Path, now: int, on_wait: Callable[[], None] = lambda: None, passphrase: bytes | None = None
) -> Backup:
    """Write a backup of a node's data folder to `file`, completely or not at all. The node may be running.

    If the existing backup was made before the database was repaired, it is kept beside the new one, since it may be
    all that is left of the lost data. Backups to the same folder run one at a time. Otherwise the older state could
    replace the newer one.

    Raise `Refused` if there is nothing to back up, the database is damaged or lost, or `file` cannot be written or is
    not a backup of this node.

    now: in ms since 1970.
    on_wait: called before waiting for another backup to finish.
    passphrase: encrypts the file. An existing encrypted backup is replaced only if this passphrase opens it.
    """
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(OSError):  # `_write_backup` reports errors about the folder.
            stack.enter_context(private_files.lock_folder(file.absolute().parent, on_wait))
        return _write_backup(config, file, now, passphrase)


def _write_backup(config: Config, file: Path, now: int, passphrase: bytes | None) -> Backup:
    key_problem = check_node_keys(config)
    keystore = Keystore(config.keys_dir)
    damaged = [problem for problem in (key_problem, *keystore.list_problems()) if problem is not None]
    # An existing backup is worth more than a new one that lacks the lost data.
    if (refusal := check_database_present(config)) is not None:
        raise refusal
    if damaged and os.path.exists(file):
        raise damaged[0]
    paths = [path for path in (config.node_key_path, config.settings_path) if path.exists()]
    if key_problem is not None:
        paths = [path for path in paths if path != config.node_key_path]
    paths += keystore.files()
    if not config.node_key_path.exists() and not config.database_path.exists() and not paths:
        raise Refused("backup-nothing", f"There is nothing to back up in {config.home} yet.")
    small_files = {
        path.relative_to(config.home).as_posix(): private_files.read(path)
        for path in paths
        if path != config.settings_path
    }
    if config.settings_path.exists():
        small_files["settings.toml"] = config.settings_path.read_bytes()
    receipts = _list_receipts(config)
    for name in GATE_FILES:
        with contextlib.suppress(FileNotFoundError, Refused):  # The database has a copy of these files' data.
            small_files[name] = private_files.read(config.home / name)
    digests = {name: sha256(data).hexdigest() for name, data in small_files.items()}
    digests |= {name: hash_file(config.home / name) for name in receipts}
    previous_made = _check_destination(config, file, digests, passphrase)
    with (
        _open_folder_beside(file) as folder,
        _detect_removed_disk(folder, file),
        # Nothing of an encrypted backup may touch its disk unencrypted: deleted files can be recovered
        # from a USB stick.
        contextlib.nullcontext(folder) if passphrase is None else _open_folder_beside(config.database_path) as staging,
    ):
        copy = staging / DATABASE_FILE
        councils = operations = repaired_at = 0
        if config.database_path.exists():
            councils, operations = copy_database(config.database_path, copy)
            if previous_made != inf and has_changed_records(copy):
                raise Refused(
                    "store",
                    f"{config.database_path} is damaged, so {file} was not replaced. Repair it with 'moot repair', or choose another name for this backup.",
                )
            with contextlib.closing(Store(copy)) as store:
                repaired_at = int(store.load_fact(REPAIR_FACT) or b"0")
            digests[DATABASE_FILE] = hash_file(copy)
        manifest = Manifest("folkmoot backup", choose_format_version(digests), now, digests)
        earlier = _find_repair_backup_path(file, repaired_at) if previous_made < repaired_at else None
        try:
            large_files = {DATABASE_FILE: copy} if copy.exists() else {}
            large_files |= {name: config.home / name for name in receipts}
            size = write_archive(folder / "new", file, manifest, small_files, large_files, earlier, passphrase)
        except OSError as error:
            raise _make_unwritable_refusal(file, error) from error
    people = _list_people(digests)
    return Backup(
        now, size, NODE_KEY_FILE in digests, people, councils, operations, earlier=earlier, receipts=len(receipts)
    )


def _list_receipts(config: Config) -> list[str]:
    """Return the paths of the stored copies of receipts for payments, relative to the data folder."""
    paths = sorted(config.receipts_path.glob("*/*"))
    return [
        name
        for path in paths
        if ALLOWED_NAME.fullmatch(name := path.relative_to(config.home).as_posix()) and path.is_file()
    ]


def _find_repair_backup_path(file: Path, repaired_at: int) -> Path | None:
    """Return where to keep a backup from before a repair of the database, or None if one is kept there already.

    Only one is kept: if the clock was ahead at the repair, every later backup would seem to be from before it.

    file: the path of the usual backup.
    repaired_at: in ms since 1970.
    """
    path = file.with_name(f"{file.name}.before-repair-{datetime.fromtimestamp(repaired_at / 1000, UTC):%Y-%m-%d}")
    return None if path.exists() else path


def _check_destination(config: Config, file: Path, digests: dict[str, str], passphrase: bytes | None) -> float:
    """Raise `Refused` if `file` is inside the data folder, or would replace anything but a backup of this node.

    Return when the existing backup at `file` was made, in ms since 1970, or infinity if there is none or it is
    incomplete.

    digests: those of the files in the new backup, by name.
    """
    if file.resolve().is_relative_to(config.home.resolve()):
        raise Refused(
            "backup-inside",
            f"{file} is inside the data folder, and would be lost with it. Choose a file somewhere else.",
        )
    try:
        if not file.stat().st_size:
            return inf
    except (FileNotFoundError, NotADirectoryError):
        return inf
    except OSError as error:  # The folder is not accessible.
        raise _make_unwritable_refusal(file, error) from error
    if passphrase is None and is_encrypted(file):
        raise Refused("backup-other", f"{file} is encrypted. To replace it, add --encrypt. Or choose another name.")
    made = inf
    try:
        with open_archive(file, passphrase) as tar:
            manifest = read_manifest(tar.next(), tar, file)
            is_own_backup = _is_own_backup(config, digests, tar, manifest)
        made = manifest.made
    except Refused as refused:
        if refused.rule == "backup-passphrase":
            message = f"{file} is encrypted with another passphrase, so it was not replaced. Enter that one, or choose another name."
            raise Refused("backup-other", message) from refused
        if refused.rule == "backup-memory":
            raise
        is_own_backup = refused.rule == "backup-damaged"
    except (tarfile.TarError, OSError):
        is_own_backup = False
    if not is_own_backup:
        raise Refused(
            "backup-other", f"{file} already exists, and is not a backup of this computer's data. Choose another name."
        )
    return made


def _is_own_backup(config: Config, digests: dict[str, str], tar: tarfile.TarFile, manifest: Manifest) -> bool:
    """Return whether a backup has this node's key or, if it has no node's, only those of people who have keys here."""
    if NODE_KEY_FILE in manifest.files:
        return manifest.files[NODE_KEY_FILE] == digests.get(NODE_KEY_FILE)
    # Two people can give their keys one name, and a new passphrase changes the file of one key.
    people = {one.person for one in Keystore(config.keys_dir).people()}
    return all(
        digest == digests.get(name) or find_key_owner(read_small_file(tar, name)) in people
        for name, digest in manifest.files.items()
        if name.startswith("people/")
    )


def _make_unwritable_refusal(file: Path, error: OSError) -> Refused:
    if isinstance(error, FileNotFoundError):
        message = f"There is no folder {file.absolute().parent}, so nothing was written. If it is on a USB stick, check that the stick is plugged in, and what its folder is called."
        return Refused("file", message)
    return Refused("file", f"{file} cannot be written ({error.strerror}). Nothing was changed.")


@contextlib.contextmanager
def _open_folder_beside(file: Path) -> Iterator[Path]:
    """Create a private folder on the same disk as `file`, and delete it when the context ends."""
    with contextlib.ExitStack() as stack:
        try:
            folder = stack.enter_context(private_files.open_temporary_folder(file.absolute().parent))
        except OSError as error:
            raise _make_unwritable_refusal(file, error) from error
        yield folder


@contextlib.contextmanager
def _detect_removed_disk(folder: Path, file: Path) -> Iterator[None]:
    """If something fails in this context because the disk of `folder` was removed, raise an error that says so."""
    try:
        yield
    except (OSError, Refused, StoreFailed) as error:
        try:
            (folder / "there").touch()
        except OSError as probe_error:
            if probe_error.errno in (errno.ENOSPC, errno.EDQUOT):
                raise error from None
            raise Refused(
                "backup-gone",
                f"{file} is not complete, because its disk or USB stick was removed ({probe_error.strerror}). Connect it again, and type this again.",
            ) from error
        raise


def _list_people(names: dict[str, str]) -> tuple[str, ...]:
    return tuple(sorted(Path(name).stem for name in names if name.startswith("people/")))


def restore_backup(config: Config, file: Path, passphrase: bytes | None = None) -> Backup:
    """Restore a node's data folder from the backup `file`.

    Raise `Refused`, and change nothing, if that is not possible.

    The data folder must have no council and no person's keys yet, or be the one from which the backup was made. If that
    one has lost its database, or nothing in it can be read, everything that is missing is restored. Otherwise only what
    the database lacks is restored, and missing or damaged keys.

    passphrase: needed if the file is encrypted.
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
        with _open_folder_beside(config.home / "restore") as folder:
            check = partial(_check_backup, config, file, existing_files, has_lost_database)
            size, manifest = _unpack_backup(config, file, folder, check, passphrase)
            if unused:
                _check_server_keeps_keys(config, file, folder)
            if existing_files and not has_lost_database:
                merged = merge_databases(folder / DATABASE_FILE, config.database_path, folder)
                move_bundles(folder, config.home)
                keys = [
                    name
                    for name in manifest.files
                    if name.endswith((".key", *GATE_FILES)) and _needs_restoring(config, name)
                ]
                receipt_names = [name for name in manifest.files if is_receipt(name) and _needs_restoring(config, name)]
                _restore_files(config, folder, [*keys, *receipt_names])
                people = _list_people(manifest.files)
                return Backup(manifest.made, size, True, people, *merged, keys=tuple(keys), receipts=len(receipt_names))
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
            # Restore the database last. If the restore is interrupted before that, the data folder does not yet count
            # as having a node of its own.
            missing = [name for name in manifest.files if name == DATABASE_FILE or _needs_restoring(config, name)]
            _restore_files(config, folder, sorted(missing, key=lambda name: name == DATABASE_FILE))
    receipts = sum(map(is_receipt, manifest.files))
    people = _list_people(manifest.files)
    return Backup(manifest.made, size, NODE_KEY_FILE in manifest.files, people, councils, operations, receipts=receipts)


def verify_backup(config: Config, file: Path, passphrase: bytes | None = None) -> None:
    """Raise `Refused` if the backup `file` could not be restored into an unused data folder. The node may be running.

    passphrase: needed if the file is encrypted.
    """
    with _open_folder_beside(config.home / "restore") as folder:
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

    If its database was repaired, it counts as used.
    """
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
        raise Refused(
            "restore-home",
            f"{config.home} already contains Folkmoot's data ({existing_files[0].name}), so nothing was changed. Move that folder away, or set MOOT_HOME to an empty one.",
        )
