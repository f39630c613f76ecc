"""The test's own record of what people wrote, and the search for it in data folders and backups.

The search compares bytes. It never asks the program whether something is missing.
"""

import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from folkmoot.runtime.maintenance.backup_archive import open_archive
from tests.support.nodes.homes import PASSPHRASE

DATABASE = "folkmoot.db"
UNREADABLE = b"\xff" * 9000
"""The contents of a file that the disk has destroyed."""


class Item(NamedTuple):
    """An operation, a text or a file that someone wrote.

    council: its label.
    name: for a file, its path in the data folder.
    """

    council: str
    name: str
    data: bytes
    is_file: bool = False


class Record:
    """Everything that people wrote in one sequence."""

    def __init__(self) -> None:
        self.items: set[Item] = set()
        self._by_backup: dict[bytes, set[Item]] = {}

    def find_in_home(self, home: Path) -> set[Item]:
        """Return the items in a data folder, including operations that wait for the node's next start."""
        bundles = b"".join(file.read_bytes() for file in home.glob("folkmoot-unplaced-*.bundle"))
        return self.find_stored(home) | {item for item in self.items if item.data in bundles}

    def find_stored(self, home: Path) -> set[Item]:
        """Return the items in a data folder, without operations that still wait."""
        records = b"".join(_read_records(home))
        files = {item for item in self.items if item.is_file and (home / item.name).exists()}
        intact = {item for item in files if (home / item.name).read_bytes() == item.data}
        return intact | {item for item in self.items if not item.is_file and item.data in records}

    def find_in_backup(self, file: Path) -> set[Item]:
        """Return the items in a backup, which may be encrypted."""
        data = file.read_bytes()
        if data not in self._by_backup:
            with unpack(file) as home:
                self._by_backup[data] = self.find_in_home(home)
        return self._by_backup[data]


@contextmanager
def unpack(file: Path) -> Iterator[Path]:
    """Yield a temporary folder with the files of a backup."""
    with TemporaryDirectory() as folder, open_archive(file, PASSPHRASE.encode()) as archive:
        # Debian 12's Python has no filters for `extractall`, and later ones warn without a filter.
        for member in archive:
            path = Path(folder, member.name)
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            path.touch(mode=0o600)
            path.write_bytes(archive.extractfile(member).read())
        yield Path(folder)


def has_database(home: Path) -> bool:
    """Return whether a data folder has a database that is neither lost nor destroyed."""
    file = home / DATABASE
    return file.exists() and file.read_bytes() not in (b"", UNREADABLE)


def _read_records(home: Path) -> list[bytes]:
    if not has_database(home):
        return []
    # Opening the database itself could change its time, by which a host decides what to back up.
    with TemporaryDirectory() as folder:
        for file in home.glob(f"{DATABASE}*"):
            shutil.copy(file, folder)
        with closing(sqlite3.connect(Path(folder, DATABASE))) as database:
            return [
                data for (data,) in database.execute("select raw from operations union all select data from contents")
            ]
