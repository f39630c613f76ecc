"""A small file with a second copy in the node's database.

If one of the two is damaged or missing, the other one is used.
"""

import logging
import os
from pathlib import Path
from typing import Final, Generic, TypeVar

import msgspec

from node import private_files
from node.errors import Refused
from node.storage.metadata import NodeMetadata

log: Final = logging.getLogger("folkmoot.gate")

T = TypeVar("T")


class _Edition(msgspec.Struct, Generic[T], frozen=True):
    """A saved value (`holds`) with a version number (`edition`) that increases at each change.

    If the copies in the file and in the database differ, the one with the higher number is used.
    """

    edition: int
    holds: T


class DatabaseBackedFile(Generic[T]):
    """A value of type `kind` that is saved twice: in the file `path`, and under the key `fact` in the database."""

    def __init__(self, path: Path, notes: NodeMetadata, fact: str, kind: type[T]) -> None:
        """Read the value from the file `path` and from the database, and repair a copy that is damaged or outdated.

        Damaged content never raises an error.

        notes: the database.
        fact: the value's name in the database.
        kind: the value's type.
        """
        self._path, self._notes, self._fact, self._kind = path, notes, fact, kind
        written, noted = self._read_file(), self._decode(notes.load_fact(fact))
        found = max(filter(None, (written, noted)), key=lambda one: one.edition, default=None)
        self.is_unreadable = found is None and os.path.lexists(path)
        """True if a file exists but neither copy can be read. The file is kept, in case it can be repaired."""
        self.value: T | None = None if found is None else found.holds
        self._edition = 0 if found is None else found.edition
        if found is None:
            return
        if written != found:
            log.warning("%s was damaged, missing or old, and was restored from the database.", path)
            try:
                private_files.set_aside(path)
                private_files.write(path, msgspec.json.encode(found))
            except (OSError, Refused) as fault:  # the database has it; the next start tries again
                log.warning("%s cannot be written: %s", path, fault)
        if noted != found:
            notes.save_fact(fact, msgspec.json.encode(found))

    def save(self, thing: T) -> None:
        """Replace the value with `thing`.

        It is on disk when the call returns. Raises `Refused` if the file cannot be written; the old value then stays.
        """
        data = msgspec.json.encode(_Edition(self._edition + 1, thing))
        try:
            private_files.write(self._path, data)
        except OSError as fault:
            raise Refused(
                "gate-disk", f"{self._path} cannot be written ({fault.strerror}). Nothing was changed. Free some space."
            ) from fault
        self._notes.save_fact(self._fact, data)
        self._edition += 1
        self.value = thing
        self.is_unreadable = False

    def delete(self) -> None:
        """Delete the value from the file and from the database."""
        self._notes.save_fact(self._fact, None)
        self._path.unlink(missing_ok=True)
        self.value = None

    def _read_file(self) -> "_Edition[T] | None":
        try:
            data = private_files.read(self._path)
        except FileNotFoundError:
            return None
        except (OSError, Refused) as fault:
            log.warning("%s", fault)
            return None
        return self._decode(data)

    def _decode(self, data: bytes | None) -> "_Edition[T] | None":
        if data is None:
            return None
        try:
            return msgspec.json.decode(data, type=_Edition[self._kind])  # type: ignore[name-defined]  # known when it runs
        except msgspec.MsgspecError:
            return None
