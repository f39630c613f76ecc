"""Keep a council's state in a file beside the database, so that the next start only reads what is new in the log.

The file is a pickle of the state in memory, so there is no second format that could differ from the first. It is valid
for the program that wrote it and for exactly the log from which it was made. Otherwise, or if it is damaged, it is
ignored, and the log is read from the beginning.
"""

import logging
import pickle
import sys
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from hashlib import file_digest, sha256
from importlib.metadata import version
from io import BytesIO
from pathlib import Path
from typing import Any, Final, NamedTuple, cast

import protocol
from node.engine.councils import branch_choice
from node.engine.councils.stored_council import StoredCouncil
from node.engine.storage.snapshot_store import SnapshotStore
from node.engine.storage.store import Store
from node.errors import Refused
from node.support import private_files
from node.support.own_files import list_own_files, read_own_bytes
from protocol.council.council import Council
from protocol.council.operations.kinds import OPERATION_KINDS

log = logging.getLogger("folkmoot.states")

FOLDER: Final = "states"
"""The folder beside the database that contains the cached states. Each file is named by its council's number there."""
_MIN_OPERATIONS: Final = 2000
"""The state is saved only if at least this many operations were read at the start. Reading fewer is just as fast."""
_MIN_FRACTION: Final = 16
"""The state is saved only if at least 1/16 of the log was read at the start.

Saving the state takes about as long as reading that part.
"""
_HASH_BYTES: Final = 32
_ROW_BYTES: Final = 8
_LIBRARIES: Final = ("cbor2", "msgspec", "sortedcontainers")
_ALLOWED_TYPES: Final = {
    ("array", "_array_reconstructor"),
    ("array", "array"),
    ("builtins", "bytearray"),
    ("builtins", "frozenset"),
    ("builtins", "range"),
    ("builtins", "set"),
    ("collections", "Counter"),
    ("collections", "defaultdict"),
    ("datetime", "date"),
    ("fractions", "Fraction"),
    ("functools", "partial"),
    ("msgspec._core", "UNSET"),
    ("msgspec._utils", "rebuild"),  # Used for structs with keyword-only fields.
    ("sortedcontainers.sortedlist", "SortedList"),
}
"""The types from outside `protocol/` that the state of a council contains. Loading a state creates no others."""


class CachedState(NamedTuple):
    """A council's state from a file, as it was after reading the log up to a certain operation.

    rows: for each operation of the council, the number of its row in the node's database.
    last: the last of these numbers.
    """

    council: Council
    rows: Sequence[int]
    last: int


def load_states(store: Store) -> Iterator[tuple[int, CachedState]]:
    """Yield each council's state that an earlier start cached in a file, as `(council's number in the store, state)`.

    Files that are damaged, from another version of this program, or made from another log are skipped.
    """
    heads: dict[int, tuple[Path, int]] = {}
    for council, number in store.load_council_numbers().items():
        path = _get_state_path(store, number)
        try:
            with path.open("rb") as file:
                file.read(_HASH_BYTES)  # The file's own hash is checked later.
                program = file.read(_HASH_BYTES)
                row = file.read(_ROW_BYTES)
        except FileNotFoundError:
            continue
        except OSError as error:
            log.warning("The saved state is not used, and the log is read from the beginning: %s: %s", path, error)
            continue
        if program != _hash_program(store, council):
            log.info("%s is from another version of this program. The log is read from the beginning.", path)
        else:  # A truncated file fails the hash check later.
            heads[number] = path, int.from_bytes(row, "big")
    log_hashes = store.compute_digests({number: last for number, (_, last) in heads.items()}) if heads else {}
    for number, (path, last_row) in heads.items():
        state = _load_state(path, log_hashes[number])
        if state is not None:
            yield number, CachedState(*state, last_row)


def save_state(store: Store, stored: StoredCouncil, read_count: int) -> None:
    """Cache a council's state in a file for the next start, unless too few operations are new to make that worthwhile.

    stored: the council, with the database rows of its operations.
    read_count: how many operations had to be read from the log at this start.
    """
    if isinstance(store, SnapshotStore):
        return
    if read_count < max(_MIN_OPERATIONS, len(stored.council.dag.ids) // _MIN_FRACTION):
        return
    stored.council.items.snapshot()  # This sorts and sums the ids. Otherwise the first sync of each start would.
    try:
        state = pack_state(stored.council, stored.rows)
    except _PICKLE_ERRORS:
        log.exception("Because of an error in this program, the state could not be saved for the next start.")
        return
    last = max(stored.rows)
    log_hash = store.compute_digests({stored.number: last})[stored.number]
    data = _hash_program(store, stored.council.id) + last.to_bytes(_ROW_BYTES, "big") + log_hash + state
    try:
        private_files.write(_get_state_path(store, stored.number), sha256(data).digest() + data)
    except (OSError, Refused) as error:
        # A missing cache only slows the next start. If the disk is broken, the next real write reports it.
        log.warning("The state could not be saved for the next start: %s", error)


def _get_state_path(store: Store, number: int) -> Path:
    return store.path.parent / FOLDER / str(number)


def _load_state(path: Path, log_hash: bytes) -> tuple[Council, Sequence[int]] | None:
    """Return a council and the database row numbers of its operations from the file in which they are cached.

    None if the file is damaged, or was not made from the log with the hash `log_hash`.
    """
    with path.open("rb") as file:  # The file is read twice, so that it is never in memory as a whole.
        is_whole = file.read(_HASH_BYTES) == file_digest(file, sha256).digest()
        file.seek(2 * _HASH_BYTES + _ROW_BYTES)
        if not is_whole:
            log.warning("%s is damaged. The log is read from the beginning.", path)
        elif file.read(_HASH_BYTES) != log_hash:
            log.warning("%s belongs to another log. The log is read from the beginning.", path)
        else:
            try:
                return cast("tuple[Council, Sequence[int]]", _StateUnpickler(file).load())
            except _PICKLE_ERRORS:  # A broken cache must not make the log unreadable.
                log.exception("This program has an error at %s. The log is read from the beginning.", path)
    return None


def pack_state(council: Council, rows: Sequence[int]) -> bytes:
    """Pickle a council's in-memory state together with `rows`, the database row number of each of its operations."""
    return pickle.dumps((council, rows), pickle.HIGHEST_PROTOCOL)


def unpack_state(data: bytes | memoryview) -> tuple[Council, Sequence[int]]:
    """Unpickle what `pack_state` encoded: the council, and the database row number of each of its operations."""
    state: tuple[Council, Sequence[int]] = _StateUnpickler(BytesIO(data)).load()
    return state


class _StateUnpickler(pickle.Unpickler):
    """An unpickler that creates only the types which a council contains."""

    def find_class(self, module: str, name: str) -> Any:
        if module == "builtins" and name == "getattr":
            return _get_method
        if (module, name) in _ALLOWED_TYPES:
            return super().find_class(module, name)
        # A name can also lead to something that the module has imported.
        found = super().find_class(module, name) if module.startswith("protocol.") else None
        if not str(getattr(found, "__module__", "")).startswith("protocol."):
            raise pickle.UnpicklingError(f"a council has no {module}.{name}")
        return found


def _get_method(owner: object, name: str) -> object:
    """Return `getattr(owner, name)`, with which unpickling restores a bound method in a council's cached state.

    Raises `UnpicklingError` unless the owner's class is from `protocol`, or the method is in `_ALLOWED_METHODS`.
    """
    if not type(owner).__module__.startswith("protocol.") and (type(owner), name) not in _ALLOWED_METHODS:
        raise pickle.UnpicklingError(f"a council uses no {name} of {type(owner)}")
    return getattr(owner, name)


_PICKLE_ERRORS: Final = (pickle.PickleError, AttributeError, TypeError)
"""The exceptions that Python raises for types that cannot be pickled."""
_ALLOWED_METHODS: Final = {(dict, "get"), (list, "__getitem__")}


def _hash_program(store: Store, council: bytes) -> bytes:
    """Return a hash of the inputs, other than the log, that determine whether a council's cached state is valid.

    These are the code that interprets the log, the subjects that it computes, and the branch that the user chose.
    """
    choices: Mapping[int, bytes] = branch_choice.load_choices(store, council)
    inputs = council, sorted(OPERATION_KINDS), Council.list_subjects(), sorted(choices.items())
    return sha256(_hash_rules() + repr(inputs).encode()).digest()


@cache
def _hash_rules() -> bytes:
    """Return a hash of everything that determines how a log is interpreted: `protocol/`, Python and some libraries."""
    folder = Path(protocol.__path__[0])
    # Pickles of Python's own types stay the same within a minor version, and no result of `protocol/` depends on
    # Python. So a security update or another build of it does not cost a check of the whole log.
    python = sys.implementation.name, sys.version_info[:2]
    hasher = sha256(repr((python, sys.byteorder, *map(version, _LIBRARIES))).encode())
    for path in list_own_files(folder, "**/*.py"):
        source = read_own_bytes(path)
        hasher.update(f"{path.relative_to(folder)}\0{len(source)}\0".encode() + source)
    return hasher.digest()
