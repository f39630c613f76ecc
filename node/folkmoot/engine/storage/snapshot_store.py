"""Read a stopped node's database where it is, without changing it or keeping the node from starting."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from folkmoot.engine.storage.database import InPlaceReader
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import NeedsWriting, Refused

_SMALL_TABLES: Final = ("councils", "peers", "kept_away", "petnames", "pending")


class SnapshotStore(Store):
    """A database as it was when it was opened. What a node notes beside its logs is only kept in memory.

    Raises `NeedsWriting` if the format is older, or a log would change. Each read may raise `StoreChanged`.
    """

    def __init__(self, path: Path) -> None:
        self._reader = InPlaceReader(path)
        self._facts: dict[str, bytes | None] = {}
        try:
            super().__init__(path, read_only=True, reader=self._reader)
        except Refused:
            self.check_unchanged()
            raise

    def _prepare(self) -> None:
        self._db.execute("pragma temp_store=MEMORY")
        super()._prepare()
        for table in _SMALL_TABLES:  # A temporary table hides the stored one of the same name.
            for (definition,) in self._fetch_all("select sql from sqlite_master where name = ?", (table,)):
                self._db.execute(str(definition).replace("CREATE TABLE", "CREATE TEMP TABLE", 1))
            self._db.execute(f"insert into temp.{table} select * from main.{table}")

    @contextmanager
    def _translate_errors(self) -> Iterator[None]:
        with self._reader.detect_change(), super()._translate_errors():
            yield

    def load_fact(self, name: str) -> bytes | None:
        """Return the value with this name, from memory if it was changed, or None."""
        return self._facts[name] if name in self._facts else super().load_fact(name)

    def save_fact(self, name: str, value: bytes | None) -> None:
        """Keep a value in memory. None hides the stored one."""
        self._facts[name] = value

    def save_facts(self, facts: Mapping[str, bytes], *, wait_for_disk: bool = True) -> None:
        """Keep several values in memory."""
        self._facts.update(facts)

    def save(self, batch: StoreBatch, *, wait_for_disk: bool = True) -> None:
        """Raise `NeedsWriting`. Loading gets here if the node ended while it was moving to another branch."""
        raise self._build_write_error()

    def replace_rival(self, council: int, id: bytes, raw: bytes) -> None:
        """Raise `NeedsWriting`. Loading gets here if an older version stored another branch."""
        raise self._build_write_error()

    def _build_write_error(self) -> NeedsWriting:
        return NeedsWriting("store", f"{self.path} has to be updated by its node. Start it: moot node start")
