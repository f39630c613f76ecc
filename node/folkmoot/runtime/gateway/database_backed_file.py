"""A small file with a second copy in the node's database.

If one of the two is damaged or missing, the other one is used.
"""

import logging
import os
from pathlib import Path
from typing import Final, Generic, TypeVar

import msgspec

from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.errors import Refused
from folkmoot.support import private_files

log: Final = logging.getLogger("folkmoot.gate")

T = TypeVar("T")


class Edition(msgspec.Struct, Generic[T], frozen=True):
    """A saved value (`holds`) with a version number (`edition`) that increases at each change.

    If the copies in the file and in the database differ, the one with the higher number is used.
    """

    edition: int
    holds: T


class DatabaseBackedFile(Generic[T]):
    """A value of type `kind` that is saved twice: in the file `path`, and under the key `fact` in the database."""

    def __init__(self, path: Path, metadata: NodeMetadata, fact: str, kind: type[T]) -> None:
        """Read the value from the file `path` and from the database, and repair a copy that is damaged or outdated.

        Damaged content never raises an error.

        metadata: the database.
        fact: the value's name in the database.
        kind: the value's type.
        """
        self._path = path
        self._metadata = metadata
        self._fact = fact
        in_file = _read_file(path, kind)
        in_database = _decode(metadata.load_fact(fact), kind)
        latest = _choose_latest(in_file, in_database)
        self.is_unreadable = latest is None and os.path.lexists(path)
        """True if a file exists but neither copy can be read. The file is kept, in case it can be repaired."""
        self.value: T | None = None if latest is None else latest.holds
        self._edition = 0 if latest is None else latest.edition
        if latest is None:
            return
        if in_file != latest:
            log.warning("%s was damaged, missing or old, and was restored from the database.", path)
            try:
                private_files.set_aside(path)
                private_files.write(path, msgspec.json.encode(latest))
            except (OSError, Refused) as error:  # The database has the value, and the next start retries.
                log.warning("%s cannot be written: %s", path, error)
        if in_database != latest:
            metadata.save_fact(fact, msgspec.json.encode(latest))

    def save(self, value: T) -> None:
        """Replace the saved value.

        It is on disk when the call returns. Raises `Refused` if the file cannot be written; the old value then stays.
        """
        data = msgspec.json.encode(Edition(self._edition + 1, value))
        try:
            private_files.write(self._path, data)
        except OSError as error:
            raise Refused(
                "gate-disk", f"{self._path} cannot be written ({error.strerror}). Nothing was changed. Free some space."
            ) from error
        self._metadata.save_fact(self._fact, data)
        self._edition += 1
        self.value = value
        self.is_unreadable = False

    def delete(self) -> None:
        """Delete the value from the file and from the database."""
        self._metadata.save_fact(self._fact, None)
        self._path.unlink(missing_ok=True)
        self.value = None


def read_latest_edition(path: Path | None, metadata: NodeMetadata, fact: str, kind: type[T]) -> Edition[T] | None:
    """Return the newer copy of a `DatabaseBackedFile`, or None if neither can be read. This repairs nothing."""
    in_file = None if path is None else _read_file(path, kind)
    return _choose_latest(in_file, _decode(metadata.load_fact(fact), kind))


def _choose_latest(*copies: Edition[T] | None) -> Edition[T] | None:
    return max((copy for copy in copies if copy is not None), key=lambda copy: copy.edition, default=None)


def _read_file(path: Path, kind: type[T]) -> Edition[T] | None:
    try:
        data = private_files.read(path)
    except FileNotFoundError:
        return None
    except (OSError, Refused) as error:
        log.warning("%s", error)
        return None
    return _decode(data, kind)


def _decode(data: bytes | None, kind: type[T]) -> Edition[T] | None:
    if data is None:
        return None
    try:
        # The type argument is only known at run time.
        return msgspec.json.decode(data, type=Edition[kind])  # type: ignore[valid-type]
    except msgspec.MsgspecError:
        return None
