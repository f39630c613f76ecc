"""Back up a node's data folder to one file, also while the node is running.

The file is a plain tar archive that any computer can open:

    backup.json     {"format": "folkmoot backup", "version": 1, "made": ms, "files": {name: SHA-256 in hex}}
    folkmoot.db     a copy of the database as it was at one moment, with what imports remember (`backup_answers`)
    node.key, settings.toml, people/NAME.key
    gate/names.json, hall/gate.json     which names this gate lends, and the gate through which phones come;
                                        then it is version 2
    receipts/COUNCIL/NAME               copies of receipts, after all others; then it is version 3

A gate is a public server through which phones reach the web servers of groups.

The whole archive can be encrypted (`backup_encryption`). It contains the node's own keys, so only its
owner can read the file. `restore` reads it.
"""

import contextlib
import errno
import os
import tarfile
from collections.abc import Callable, Iterator
from hashlib import sha256
from pathlib import Path

from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN, has_waiting_records
from folkmoot.engine.home.backup_reminder import forget_flawed_backup, record_flawed_backup
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import Keystore, find_key_owner, shares_node_seed
from folkmoot.engine.home.start_record import (
    check_database_present,
    check_keys_fit,
    check_node_keys,
    find_changed_teller_key,
)
from folkmoot.engine.storage.database import copy_database
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.maintenance.backup_answers import pack_answers
from folkmoot.runtime.maintenance.backup_archive import (
    ALLOWED_NAME,
    DATABASE_FILE,
    FORMAT_VERSION,
    GATE_FILES,
    NODE_KEY_FILE,
    SETTINGS_FILE,
    Manifest,
    hash_file,
    make_unwritable_refusal,
    open_archive,
    open_folder_beside,
    read_manifest,
    read_small_file,
    write_archive,
)
from folkmoot.runtime.maintenance.backup_comparison import list_losses
from folkmoot.runtime.maintenance.backup_encryption import HostKeys, Secret, is_encrypted
from folkmoot.runtime.maintenance.backup_summary import Backup, list_people
from folkmoot.runtime.maintenance.kept_backups import choose_kept_path
from folkmoot.runtime.maintenance.repair import find_record_damage
from folkmoot.runtime.maintenance.restore import restore_backup
from folkmoot.support import private_files

__all__ = ["Backup", "create_backup", "describe_waiting_records", "find_waiting_records", "restore_backup"]


def create_backup(
    config: Config,
    file: Path,
    now: int,
    on_wait: Callable[[], None] = lambda: None,
    secret: Secret | None = None,
    staging_home: Path | None = None,
) -> Backup:
    """Write a backup of a node's data folder to `file`, completely or not at all. The node may be running.

    If the existing backup has something that the data folder lacks, it is kept beside the new one, since it may be
    all that is left of the lost data. Backups to the same folder run one at a time. Otherwise the older state could
    replace the newer one.

    Raise `Refused` if there is nothing to back up, the database is damaged or lost, or `file` cannot be written or is
    not a backup of this node. The rule `backup-flawed` means that `file` was written, with what is left of damaged
    records or without the node's keys. Changed records and lost keys never replace an earlier backup.

    now: in ms since 1970.
    on_wait: called before waiting for another backup to finish.
    secret: encrypts the file. An existing encrypted backup is replaced only if this secret opens it.
    staging_home: where the database of an encrypted backup is copied first, if not in the node's own data folder.
    """
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(OSError):  # `_write_backup` reports errors about the folder.
            stack.enter_context(private_files.lock_folder(file.absolute().parent, on_wait))
        return _write_backup(config, file, now, secret, staging_home or config.home)


def find_waiting_records(config: Config) -> Path | None:
    """Return the pattern of the files in which restored records wait, or None if none do. Backups leave them out."""
    return config.home / BUNDLE_PATTERN if has_waiting_records(config.home) else None


def describe_waiting_records(pattern: Path) -> str:
    """Tell someone who has made a backup that it lacks the files that `find_waiting_records` has found."""
    return (
        f"Records from a repair or a restore still wait in {pattern}, and backups leave these files out. "
        "The running node adds the records once it has all earlier ones. Make another backup then, and keep your older backups until then."
    )


def _write_backup(config: Config, file: Path, now: int, secret: Secret | None, staging_home: Path) -> Backup:
    key_problem = check_node_keys(config)
    keystore = Keystore(config.keys_dir)
    damaged = [problem for problem in (key_problem, *keystore.list_problems()) if problem is not None]
    flaws = [] if key_problem is None else [key_problem.message]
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
        small_files[SETTINGS_FILE] = config.settings_path.read_bytes()
    receipts = _list_receipts(config)
    for name in GATE_FILES:
        with contextlib.suppress(FileNotFoundError, Refused):  # The database has a copy of these files' data.
            small_files[name] = private_files.read(config.home / name)
    digests = {name: sha256(data).hexdigest() for name, data in small_files.items()}
    digests |= {name: hash_file(config.home / name) for name in receipts}
    _check_destination(config, file, digests, secret)
    is_replacing = file.is_file() and file.stat().st_size > 0
    with (
        open_folder_beside(file) as folder,
        _detect_removed_disk(folder, file),
        # Nothing of an encrypted backup may touch its disk unencrypted: deleted files can be recovered
        # from a USB stick.
        contextlib.nullcontext(folder)
        if secret is None
        else open_folder_beside(staging_home / DATABASE_FILE) as staging,
    ):
        copy = staging / DATABASE_FILE
        councils = operations = 0
        if config.database_path.exists():
            councils, operations = copy_database(config.database_path, copy)
            flaws += _check_copy(config, copy, file, is_replacing=is_replacing)
            if key_problem is None and (misfit := check_keys_fit(config, copy)) is not None:
                if is_replacing:
                    raise misfit
                flaws.append(misfit.message)
            if key_problem is None and NODE_KEY_FILE in digests and (changed := find_changed_teller_key(config, copy)):
                flaws.append(changed)
            pack_answers(config.home, copy)
            digests[DATABASE_FILE] = hash_file(copy)
        manifest = Manifest("folkmoot backup", FORMAT_VERSION, now, digests)
        try:
            losses = list_losses(file, secret, manifest, small_files, copy) if is_replacing else ()
        except OSError as error:
            message = f"{file} was not replaced, since it could not be unpacked in {staging.parent} for a comparison ({error.strerror}). Check the disks and their free space, or choose another name for this backup."
            raise Refused("file", message) from error
        earlier = choose_kept_path(file, now) if losses else None
        try:
            large_files = {DATABASE_FILE: copy} if copy.exists() else {}
            large_files |= {name: config.home / name for name in receipts}
            size = write_archive(folder / "new", file, manifest, small_files, large_files, earlier, secret)
        except OSError as error:
            raise make_unwritable_refusal(file, error) from error
    if flaws:
        if earlier is not None:
            flaws.append(f"The earlier backup is kept as {earlier}.")
        details = " ".join(flaws)
        record_flawed_backup(config, now)
        raise Refused("backup-flawed", f"{file} was written, but is not complete. Keep your older backups. {details}")
    forget_flawed_backup(config)
    people = tuple(name for name in list_people(digests) if find_key_owner(small_files[f"people/{name}.key"]))
    return Backup(
        now,
        size,
        NODE_KEY_FILE in digests,
        people,
        councils,
        operations,
        earlier=earlier,
        losses=losses,
        receipts=len(receipts),
    )


def _check_copy(config: Config, copy: Path, file: Path, *, is_replacing: bool) -> list[str]:
    """Return what is wrong with the copy of the database for the backup `file`, in sentences.

    Raise `Refused` if changed records would replace an earlier backup. Missing ones may, since the comparison keeps a
    backup that has them.
    """
    flaw = (
        f"Records in the copy of the database are damaged or missing. Stop the node, and type 'moot repair', with MOOT_HOME set to {config.home}. "
        "If that finds nothing, use another disk for the backup."
    )
    damage = find_record_damage(copy)
    if damage is None:
        return []
    if damage == "missing" or not is_replacing:
        return [flaw]  # The database itself cannot be checked if its disk has become read-only.
    if find_record_damage(config.database_path, running=True) == "changed":
        raise Refused(
            "store",
            f"{config.database_path} is damaged, so {file} was not replaced. Repair it with 'moot repair', or choose another name for this backup.",
        )
    raise Refused(
        "file",
        f"The database is intact, but its new copy is damaged, so {file} was not replaced. The disk of {copy.parent.parent} may be failing. Check it, or use another one.",
    )


def _list_receipts(config: Config) -> list[str]:
    """Return the paths of the stored copies of receipts for payments, relative to the data folder."""
    paths = sorted(config.receipts_path.glob("*/*"))
    return [
        name
        for path in paths
        if ALLOWED_NAME.fullmatch(name := path.relative_to(config.home).as_posix()) and path.is_file()
    ]


def _check_destination(config: Config, file: Path, digests: dict[str, str], secret: Secret | None) -> None:
    """Raise `Refused` if `file` is inside the data folder, or would replace anything but a backup of this node.

    digests: those of the files in the new backup, by name.
    """
    if file.resolve().is_relative_to(config.home.resolve()):
        raise Refused(
            "backup-inside",
            f"{file} is inside the data folder, and would be lost with it. Choose a file somewhere else.",
        )
    try:
        if not file.stat().st_size:
            return
    except (FileNotFoundError, NotADirectoryError):
        return
    except OSError as error:  # The folder is not accessible.
        raise make_unwritable_refusal(file, error) from error
    if secret is None and is_encrypted(file):
        raise Refused("backup-other", f"{file} is encrypted. To replace it, add --encrypt. Or choose another name.")
    saved_key = b""
    try:
        with open_archive(file, secret) as tar:
            manifest = read_manifest(tar.next(), tar, file)
            is_own_backup = _is_own_backup(config, digests, tar, manifest)
            if not is_own_backup and NODE_KEY_FILE in digests:
                with contextlib.suppress(Refused):  # Another node's backup is refused below, even if it is damaged.
                    saved_key = read_small_file(tar, NODE_KEY_FILE)
    except Refused as refused:
        if refused.rule == "backup-passphrase":
            message = f"{file} is encrypted with another passphrase, so it was not replaced. Enter that one, or choose another name."
            if isinstance(secret, HostKeys):
                message = f"{file} was encrypted to another key, or by another server, so it was not replaced. Use the same key as before, or choose a new folder."
            raise Refused("backup-other", message) from refused
        if refused.rule == "backup-memory":
            raise
        is_own_backup = refused.rule == "backup-damaged"
    except (tarfile.TarError, OSError):
        is_own_backup = False
    if saved_key and shares_node_seed(saved_key, private_files.read(config.node_key_path)):
        raise Refused(
            "backup-other",
            f"{config.node_key_path} differs from its copy in {file}, so that backup was not replaced. One of the two is probably damaged. "
            "If the node worked when the backup was made, stop the node, move node.key to another folder, and restore the backup. Otherwise choose another name.",
        )
    if not is_own_backup:
        raise Refused(
            "backup-other",
            f"{file} already exists, and is not a backup of this computer's data. Choose another name. If it was one, and is ruined, move it away.",
        )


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
