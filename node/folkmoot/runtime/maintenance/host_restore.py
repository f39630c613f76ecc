"""Restore a server and the councils that it hosts from the folder that `back_up_host` wrote."""

import tarfile
from collections.abc import Callable, Iterator, Set
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_record import FILE_FACT, RESTORE_FACT, is_database_restored
from folkmoot.engine.storage.database import is_blank
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.runtime.hosting.saved_lists import SavedLists, load_rooms
from folkmoot.runtime.hosting.wake_record import forget_wake_record
from folkmoot.runtime.maintenance.backup_archive import DATABASE_FILE, open_folder_beside, unpack_archive
from folkmoot.runtime.maintenance.backup_encryption import make_damaged_refusal
from folkmoot.runtime.maintenance.host_backup_folder import DELETED_SUFFIX, SUFFIX, find_server_backup, list_room_files
from folkmoot.runtime.maintenance.kept_backups import list_kept_backups
from folkmoot.runtime.maintenance.restore import restore_backup
from folkmoot.runtime.startup.home_lock import lock_home
from folkmoot.support.system import read_wall_clock


@dataclass(frozen=True, slots=True)
class HostRestore:
    """The result of restoring a server that hosts councils.

    councils: the number of those that were restored.
    refusals: for each of the others, why it was not.
    """

    councils: int
    refusals: list[Refused]


def restore_host(
    config: Config, folder: Path, report: Callable[[str], None] = lambda _: None, key: bytes | None = None
) -> HostRestore:
    """Restore a server and its councils from `folder`, with its kept backups. This can be repeated.

    Raise `Refused` if the server's own node cannot be restored. If a council cannot, the others still are.

    report: gets a sentence about each kept backup, each closed or blocked council, and whatever was not restored.
    key: the text of the secret key, if the backups are encrypted.
    """
    server_file = find_server_backup(folder)
    _restore_file(config, server_file, key, report)
    _add_kept_backups(config, server_file, key, report)
    with lock_home(config):
        files = list_room_files(folder, SUFFIX)
        _list_deleted_again(config, server_file, key, files.keys())
        rooms = load_rooms(config)
        for label, file in list_room_files(folder, DELETED_SUFFIX).items():
            if label in rooms:
                files.setdefault(label, file)
            elif label not in files:
                report(
                    f"{file} was not restored, since its council is not on the server's list. If you want it back, rename it to {label}{SUFFIX}, and restore again."
                )
        for label, room in rooms.items():
            if label in files:
                continue
            if kept := list_kept_backups(folder / f"{label}{SUFFIX}"):
                files[label] = kept[-1].path
            elif room.was_founded:
                report(f"{folder} has no backup of {label}.")
        refusals = list[Refused]()
        for label, file in files.items():
            home = Config(config.home / "rooms" / label)
            try:
                _check_same_history(home, file, key)
                has_added = _restore_file(home, file, key, report)
            except Refused as refused:
                refusals.append(refused)
                has_added = False
            has_added |= _add_kept_backups(home, folder / f"{label}{SUFFIX}", key, report)
            if has_added:
                forget_wake_record(home.home)  # The added records may have votes that end earlier.
                with closing(Store(config.database_path)) as store:
                    store.save_fact(FILE_FACT, b"restored")
    for sentence in describe_closed_rooms(config):
        report(sentence)
    return HostRestore(len(files) - len(refusals), refusals)


def describe_closed_rooms(config: Config) -> Iterator[str]:
    """Announce the deletion of each closed or blocked council, since a restore may have undone its reopening."""
    for label, room in load_rooms(config).items():
        if room.state != "open" and not room.moved:
            day = datetime.fromtimestamp(room.closed_until, UTC)
            yield f"{label} is {room.state}, and will be deleted on or after {day:%Y-%m-%d}. To keep it, start the node, and first type: moot gate reopen {label}"


def needs_confirmation(config: Config) -> bool:
    """Return whether the database says that the councils will wait for `moot gate restored` at the next start."""
    with closing(Store(config.database_path, read_only=True)) as store:
        return is_database_restored(config, store)


def _restore_file(config: Config, file: Path, key: bytes | None, report: Callable[[str], None]) -> bool:
    """Restore one backup, and return whether it had records that the data folder lacked."""
    result = restore_backup(config, file, key)
    if result.restored_operations and config.home.parent.name == "rooms":
        # The council was behind its backup, so it may lack still later decisions, and has to wait for its members.
        with closing(Store(config.database_path)) as store:
            store.save_facts({FILE_FACT: b"restored", RESTORE_FACT: b"%d %d" % (result.made, read_wall_clock())})
    if result.differing:
        report(
            f"These files in {config.home} differ from those in {file}, and were not replaced: {', '.join(result.differing)}. If one of them is damaged or wrong here, move it to another folder, and restore again."
        )
    return result.restored_operations != 0


def _add_kept_backups(config: Config, file: Path, key: bytes | None, report: Callable[[str], None]) -> bool:
    """Add what only the kept backups of `file` have, and return whether there were records among it."""
    has_added = False
    for kept in reversed(list_kept_backups(file)):
        try:
            _check_same_history(config, kept.path, key)
            has_added |= _restore_file(config, kept.path, key, report)
        except (Refused, StoreFailed) as error:
            report(f"{kept.path} was not restored. {error}")
        else:
            report(f"Also restored {kept.path}.")
    return has_added


def _check_same_history(config: Config, file: Path, key: bytes | None) -> None:
    if _has_other_decisions(config, file, key):
        raise Refused(
            "restore-other",
            f"A council has made other decisions here than in {file}, and restoring that file would give it two histories. Copy the file to another folder if the members want it.",
        )


def _has_other_decisions(config: Config, file: Path, key: bytes | None) -> bool:
    """Return whether the teller has signed one epoch in the data folder, and another in its place in the backup."""
    if is_blank(config.database_path):
        return False
    try:
        with closing(Store(config.database_path, read_only=True)) as store, _open_database(config, file, key) as saved:
            shared = saved.list_signed_epochs() & store.list_signed_epochs()
            return any(saved.load_signed_epoch(*place) != store.load_signed_epoch(*place) for place in shared)
    except (Refused, StoreFailed):
        return False  # Restoring replaces a database that cannot be read, or says what is wrong.


def _list_deleted_again(config: Config, server_file: Path, key: bytes | None, labels: Set[str]) -> None:
    """Put councils that were deleted since the backup on the list again, so that blocked and moved ones stay closed."""
    missing = labels - load_rooms(config).keys()
    if not missing:
        return
    with _open_database(config, server_file, key) as saved, closing(Store(config.database_path)) as store:
        registry = RoomRegistry(config.home / "gate" / "rooms.json", store)
        for label, room in SavedLists(saved).rooms.holds.items():
            if label in missing:
                registry.insert_room(label, room)


@contextmanager
def _open_database(config: Config, file: Path, key: bytes | None) -> Iterator[Store]:
    with open_folder_beside(config.database_path) as folder:
        try:
            unpack_archive(file, folder, lambda folder, manifest: None, key)
        except tarfile.TarError as error:
            raise make_damaged_refusal(file) from error
        except OSError as error:
            raise Refused("file", f"{file} cannot be unpacked ({error.strerror}).") from error
        with closing(Store(folder / DATABASE_FILE)) as store:
            yield store
