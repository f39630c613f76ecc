"""Record each start of a node, to detect a database or keys that were lost or replaced with a copy."""

import logging
from collections.abc import Iterable
from contextlib import closing
from enum import Enum, auto
from pathlib import Path
from typing import Final

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.database import is_blank
from folkmoot.engine.storage.salvage import SalvageReader, is_unsalvageable
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.system import read_change_stamp
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.time_units import DAY_MS

log = logging.getLogger("folkmoot")

_SHUTDOWN_FILE: Final = "left"
_RUNNING: Final = b"running"
_STARTS_NAME: Final = "starts"
_NODE_FACT: Final = "node"
"""The name under which the database stores the public key of the node that uses it."""
_KEYS_FACT: Final = "keys"
"""The name under which the database stores the public keys of that node and of its teller, one after the other."""
FILE_FACT: Final = "file"
"""The name under which the database stores the inode of its own file. If that differs, the file was replaced."""

RESTORE_FACT: Final = "came back"
"""The name under which the database stores that a backup was restored.

The value has two times in ms since 1970, separated by a space: when the backup was made, and when it was restored.
"""
_RECENT_RESTORE: Final = 7 * DAY_MS


class ShutdownKind(Enum):
    """How the node's last run ended: normally, by being killed, or with its database replaced or changed afterwards."""

    ENDED = auto()
    """The node ended normally, and the database has not changed since. Also used if no end was recorded yet."""
    CUT_OFF = auto()
    """The node was killed, or this is a snapshot that was taken while it was running."""
    COPIED = auto()
    """The database file was replaced, or changed by another program."""


class ShutdownRecord:
    """A file that records how the last run of the node ended, and the state in which it left the database.

    Create it before opening the database, which may write to it. While a node runs, the file says so. At its end it
    records the database's inode and ctime. Restoring a copy, in whatever way, also restores an old record, and ordinary
    programs cannot set a ctime.
    """

    def __init__(self, config: Config) -> None:
        self._config = config
        self._path = config.home / _SHUTDOWN_FILE
        try:
            fields = self._path.read_bytes().split() if self._path.is_file() else []
        except PermissionError as error:
            raise private_files.build_access_error(self._path) from error
        # Releases up to 0.7.0 stored a number of starts before these two fields.
        if not fields or fields[-2:] == self._get_file_identity():
            self._found = ShutdownKind.ENDED
        else:
            self._found = ShutdownKind.CUT_OFF if fields == [_RUNNING] else ShutdownKind.COPIED
        # The database may change from here on. Signs of a copy are kept until they are recorded elsewhere.
        self._is_handled = self._found is ShutdownKind.ENDED
        if self._is_handled:
            self._mark_running()

    def classify(self, config: Config, store: Store) -> ShutdownKind:
        """Return whether the node's last run ended normally, was killed, or had its database replaced afterwards.

        Call this after opening the database.
        """
        if is_database_restored(config, store):
            return ShutdownKind.COPIED
        return self._found

    def mark_handled(self) -> None:
        """Record that the node has dealt with a crash or a replaced database, so the next start does not report it."""
        if not self._is_handled:
            self._is_handled = True
            self._mark_running()

    def _mark_running(self) -> None:
        private_files.write(self._path, _RUNNING)

    def record_shutdown(self) -> None:
        """Record the state of the database file, after closing it.

        The next start compares the file with this record, to detect that it was replaced or changed.
        """
        if not self._is_handled:
            return
        try:
            private_files.give_to_owner(self._config.database_path)  # This changes its ctime, so it comes first.
            private_files.write(self._path, b" ".join(self._get_file_identity()))
        except (OSError, Refused) as error:
            # The file was removed, or the disk is full. The next start will then find no normal shutdown.
            log.warning("The state of the database at shutdown could not be saved: %s", error)

    def _get_file_identity(self) -> list[bytes]:
        return [_get_inode(self._config), b"%d" % read_change_stamp(self._config.database_path)]


def check_database_present(config: Config) -> Refused | None:
    """Return the error to show if there are a node's keys but no database, or None if nothing is missing.

    The database is created before the keys, so a new data folder never looks like this.
    """
    path = config.database_path
    has_run = config.node_key_path.exists() or (config.home / _STARTS_NAME).exists()
    if not has_run or not is_blank(path):
        return None
    return Refused(
        "store-lost",
        f"{path} {'is empty' if path.exists() else 'is missing'}, although Folkmoot has run here before. To save what is left of it: moot repair. To restore a backup: moot restore FILE. Only if you have no backup, create an empty one, and copy your councils from other members' computers: moot repair --anew",
    )


def check_node_keys(config: Config) -> Refused | None:
    """Return the error to show if the node has run before and its keys are missing or damaged, otherwise None."""
    path = config.node_key_path
    if not path.exists():
        return _build_lost_keys_error(f"{path} is missing") if (config.home / _STARTS_NAME).exists() else None
    try:
        NodeKeys.load_or_create(path)
    except Refused as refused:
        return refused if refused.rule == "node-key-damaged" else None
    return None


def check_keys_fit(config: Config, copy: Path) -> Refused | None:
    """Return the error to show if a copy of the node's database was written with other keys than it has, or None."""
    with closing(SalvageReader(copy)) as reader:
        saved = reader.read_fact(_NODE_FACT)
    if saved is None or saved == read_node_key(config.node_key_path):
        return None
    problem = "belongs to another node" if config.node_key_path.exists() else "is missing"
    return _build_lost_keys_error(f"{config.node_key_path} {problem}")


def record_teller_key(store: Store, node: bytes, key: bytes, councils: Iterable[Council]) -> None:
    """Save which key for counting this node should have: `key`, unless its councils know it only by another."""
    named = {teller.key for council in councils for teller in council.head.tellers if teller.node == node}
    expected = node + (key if key in named or not named else min(named))
    if store.load_fact(_KEYS_FACT) != expected:
        store.save_fact(_KEYS_FACT, expected)


def find_changed_teller_key(config: Config, copy: Path) -> str | None:
    """Return what to tell the administrator if a copy of the database expects another key for counting, or None."""
    with closing(SalvageReader(copy)) as reader:
        saved = reader.read_fact(_KEYS_FACT) or b""
    keys = NodeKeys.load_or_create(config.node_key_path)
    node = derive_public_key(keys.host_seed)
    if not saved.startswith(node) or saved == node + derive_public_key(keys.teller_seed):
        return None
    return f"{config.node_key_path} has a changed key for counting. Stop the node, move that file to another folder, and restore an older backup."


def _build_lost_keys_error(problem: str) -> Refused:
    return Refused(
        "node-key-lost",
        f"{problem}, although Folkmoot has run here before. Restore its keys from a backup with 'moot restore FILE'. Without one, 'moot repair --anew' turns this into a new node, which your councils have to add again.",
    )


def load_node_keys(config: Config, store: Store) -> NodeKeys:
    """Return the node's keys, which are created at its first start.

    Raises `Refused` if they were lost, or belong to another node.
    """
    if (problem := check_node_keys(config)) is not None:
        raise problem
    keys = NodeKeys.load_or_create(config.node_key_path)
    if store.load_fact(_NODE_FACT) not in (None, derive_public_key(keys.host_seed)):
        raise _build_lost_keys_error(f"{config.node_key_path} belongs to another node")
    return keys


def read_node_key(path: Path) -> bytes | None:
    """Return the public key of the node whose keys are in a file, or None if the file is missing or damaged."""
    try:
        return derive_public_key(NodeKeys.load_or_create(path).host_seed) if path.exists() else None
    except Refused as refused:
        if refused.rule != "node-key-damaged":
            raise
        return None


def find_node_key(config: Config) -> bytes | None:
    """Return the public key of the node that ran in a data folder, even if its key file was lost.

    Returns None if it is unknown.
    """
    saved = None
    if not is_blank(config.database_path) and not is_unsalvageable(config.database_path):
        with closing(Store(config.database_path)) as store:
            saved = store.load_fact(_NODE_FACT)
    return saved or read_node_key(config.node_key_path)


def renew_node_keys(config: Config) -> bool:
    """Create new keys for a node whose keys were lost or damaged. Return False, and change nothing, if they were not.

    A damaged key file is kept under another name.
    """
    with closing(Store(config.database_path)) as store:
        try:
            load_node_keys(config, store)
        except Refused as refused:
            if refused.rule not in ("node-key-lost", "node-key-damaged"):
                raise
        else:
            return False
        private_files.set_aside(config.node_key_path)
        NodeKeys.load_or_create(config.node_key_path)
        store.save_fact(_NODE_FACT, None)
    return True


def is_database_restored(config: Config, store: Store) -> bool:
    """Return whether the database may lack what this node has signed, because it was lost or replaced with a copy.

    The database and a file beside it both count the starts, which shows a database that is older than that file. If the
    whole data folder was restored or moved, the database has another inode than before.
    """
    in_store, in_file = _count_starts(config, store)
    return in_file > in_store or store.load_fact(FILE_FACT) not in (None, _get_inode(config))


def record_start(config: Config, store: Store, node: bytes) -> None:
    """Count a start of the node, both in the database and in a file beside it.

    Also save the node's public key (`node`) and the database's inode. Later starts use these to detect a database or
    keys that were replaced.

    After this call, `is_database_restored` no longer reports a restored database. The teller therefore has to
    record first whether the database was restored.
    """
    starts = max(_count_starts(config, store)) + 1
    # Write the database first. If this is interrupted, it has the higher number, which is not taken for a restore.
    store.save_facts({FILE_FACT: _get_inode(config), _NODE_FACT: node, _STARTS_NAME: b"%d" % starts})
    private_files.write(config.home / _STARTS_NAME, b"%d" % starts)


def read_backup_time(fact: bytes | None, now: int) -> int | None:
    """If this node was restored from a backup in the last week, return when that backup was made, otherwise None.

    Times are in ms since 1970.

    fact: the value that the database stores under the name `RESTORE_FACT`.
    """
    backup_time, _, restore_time = (fact or b"").partition(b" ")
    return int(backup_time) if restore_time and now - int(restore_time) < _RECENT_RESTORE else None


def _count_starts(config: Config, store: Store) -> tuple[int, int]:
    """Return the node's number of starts twice: as the database records it, and as a separate counter file does."""
    return int(store.load_fact(_STARTS_NAME) or b"0"), _read_start_count(config)


def _read_start_count(config: Config) -> int:
    try:
        return int((config.home / _STARTS_NAME).read_bytes())
    except PermissionError as error:
        raise private_files.build_access_error(config.home / _STARTS_NAME) from error
    except (FileNotFoundError, IsADirectoryError, ValueError):
        return 0


def _get_inode(config: Config) -> bytes:
    return b"%d" % config.database_path.stat().st_ino
