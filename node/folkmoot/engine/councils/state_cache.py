"""Keep a council's state in a file beside the database, so that the next start only reads what is new in the log.

The file is a pickle of the state in memory, so there is no second format that could differ from the first. It is valid
for the program that wrote it and for exactly the log from which it was made. Otherwise, or if it is damaged, it is
ignored, and the log is read from the beginning. It has no attachments, so it cannot keep a text that was erased.
"""

import logging
import pickle
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack
from functools import cache
from hashlib import file_digest, sha256
from importlib.metadata import version
from io import BufferedReader, BytesIO
from pathlib import Path
from typing import Any, Final, NamedTuple

import folkmoot_protocol
from folkmoot.engine.councils import branch_choice
from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot.engine.storage.log_hash import LogHash
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.own_files import list_own_files, read_own_bytes
from folkmoot.support.system import IS_WINDOWS, get_user
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS

log = logging.getLogger("folkmoot.states")

FOLDER: Final = "states"
"""The folder beside the database that contains the cached states. Each file is named by its council's number there."""
_MIN_OPERATIONS: Final = 50
"""The state is saved only if it has at least this many operations that its file lacks. Fewer are read quickly."""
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
    log_hash: covers these operations.
    """

    council: Council
    rows: Sequence[int]
    log_hash: LogHash

    def fill(self, stored: StoredCouncil) -> None:
        """Tell the new `StoredCouncil` of this state which operations it has."""
        stored.rows.extend(self.rows)
        stored.log_hash = self.log_hash
        stored.cached_count = len(self.rows)


def load_states(store: Store) -> Iterator[tuple[int, CachedState]]:
    """Yield each council's state that is cached in a file, as `(council's number in the store, state)`.

    Files that are damaged, from another version of this program, or made from another log are skipped.
    """
    _hash_rules()  # By the time that a state is saved, an update may have replaced the code.
    with ExitStack() as stack:
        files: dict[int, BufferedReader] = {}
        last_rows: dict[int, int] = {}
        for council, number in store.load_council_numbers().items():
            path = _get_state_path(store, number)
            try:
                file = stack.enter_context(path.open("rb"))  # It stays open, since another process may replace it.
                last_row = _read_last_row(file, _hash_program(council, branch_choice.load_choices(store, council)))
            except FileNotFoundError:
                continue
            except OSError as error:
                log.warning("The saved state is not used, and the log is read from the beginning: %s: %s", path, error)
                continue
            if last_row is not None:
                files[number] = file
                last_rows[number] = last_row
        for number, log_hash in store.hash_logs(last_rows).items() if last_rows else ():
            state = _load_state(files[number], log_hash)
            if state is not None:
                yield number, state


def save_state(store: Store, stored: StoredCouncil) -> None:
    """Cache a council's state in a file for the next start, unless too few operations are new to make that worthwhile.

    It does not read the database. A process that only reads leaves another user's folder alone. A failure is logged.
    """
    if len(stored.rows) - stored.cached_count < _MIN_OPERATIONS:
        return
    try:
        owner = store.path.stat().st_uid  # This also keeps a data folder that was deleted from being created again.
        if IS_WINDOWS or owner == get_user() or not store.read_only:
            _write_state(_get_state_path(store, stored.number), stored)
            stored.cached_count = len(stored.rows)
    except (OSError, Refused) as error:
        # A missing cache only slows the next start. If the disk is broken, the next real write reports it.
        level = logging.INFO if store.read_only else logging.WARNING
        log.log(level, "The state could not be saved for the next start: %s", error)
    except _PICKLE_ERRORS:
        log.exception("Because of an error in this program, the state could not be saved for the next start.")


def _write_state(path: Path, stored: StoredCouncil) -> None:
    private_files.remove_unfinished_writes(path)
    council = stored.council
    council.items.snapshot()  # This sorts and sums the ids. Otherwise the first sync of each start would.
    # A choice in the store may be newer than the state.
    head = _hash_program(council.id, council.choices) + stored.rows[-1].to_bytes(_ROW_BYTES, "big")
    data = head + stored.log_hash.compute_digest() + pack_state(council, stored.rows)
    private_files.write(path, sha256(data).digest() + data)


def _get_state_path(store: Store, number: int) -> Path:
    return store.path.parent / FOLDER / str(number)


def _read_last_row(file: BufferedReader, program_hash: bytes) -> int | None:
    """Return the last database row that a file covers, or None if the file is damaged or from another program."""
    file_hash = file.read(_HASH_BYTES)
    if file.read(_HASH_BYTES) != program_hash:
        log.info("%s is from another version of this program. The log is read from the beginning.", file.name)
        return None
    file.seek(_HASH_BYTES)  # The file is read twice, so that it is never in memory as a whole.
    if file_digest(file, sha256).digest() != file_hash:
        log.warning("%s is damaged. The log is read from the beginning.", file.name)
        return None
    file.seek(2 * _HASH_BYTES)
    return int.from_bytes(file.read(_ROW_BYTES), "big")


def _load_state(file: BufferedReader, log_hash: LogHash) -> CachedState | None:
    """Read the rest of a file after `_read_last_row`. Return None if it was not made from the log with this hash."""
    try:
        if file.read(_HASH_BYTES) == log_hash.compute_digest():
            council, rows = _StateUnpickler(file).load()
            return CachedState(council, rows, log_hash)
        log.warning("%s belongs to another log. The log is read from the beginning.", file.name)
    except _PICKLE_ERRORS:  # A broken cache must not make the log unreadable.
        log.exception("This program has an error at %s. The log is read from the beginning.", file.name)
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
        found = super().find_class(module, name) if module.startswith("folkmoot_protocol.") else None
        if not str(getattr(found, "__module__", "")).startswith("folkmoot_protocol."):
            raise pickle.UnpicklingError(f"a council has no {module}.{name}")
        return found


def _get_method(owner: object, name: str) -> object:
    """Return `getattr(owner, name)`, with which unpickling restores a bound method in a council's cached state.

    Raises `UnpicklingError` unless the owner's class is from `protocol`, or the method is in `_ALLOWED_METHODS`.
    """
    if not type(owner).__module__.startswith("folkmoot_protocol.") and (type(owner), name) not in _ALLOWED_METHODS:
        raise pickle.UnpicklingError(f"a council uses no {name} of {type(owner)}")
    return getattr(owner, name)


_PICKLE_ERRORS: Final = (pickle.PickleError, AttributeError, TypeError, RecursionError)
"""The exceptions that Python raises for types that cannot be pickled."""
_ALLOWED_METHODS: Final = {(dict, "get"), (list, "__getitem__")}


def _hash_program(council: bytes, choices: Mapping[int, bytes]) -> bytes:
    """Return a hash of the inputs, other than the log, that determine whether a council's cached state is valid.

    These are the code that interprets the log, the subjects that it computes, and the branch that the user chose.
    """
    inputs = council, sorted(OPERATION_KINDS), Council.list_subjects(), sorted(choices.items())
    return sha256(_hash_rules() + repr(inputs).encode()).digest()


@cache
def _hash_rules() -> bytes:
    """Return a hash of everything that determines how a log is interpreted: `protocol/`, Python and some libraries."""
    folder = Path(folkmoot_protocol.__path__[0])
    # Pickles of Python's own types stay the same within a minor version, and no result of `protocol/` depends on
    # Python. So a security update or another build of it does not cost a check of the whole log.
    python = sys.implementation.name, sys.version_info[:2]
    hasher = sha256(repr((python, sys.byteorder, *map(version, _LIBRARIES))).encode())
    for path in list_own_files(folder, "**/*.py"):
        source = read_own_bytes(path)
        hasher.update(f"{path.relative_to(folder)}\0{len(source)}\0".encode() + source)
    return hasher.digest()
