"""Store data of the web server that is in no council's log, as JSON in a file of the node's data folder."""

from pathlib import Path
from typing import Generic, TypeVar

import msgspec

from node import private_files
from node.errors import Refused

T = TypeVar("T")


class JsonFile(Generic[T]):
    """A mapping from names to items that is stored in a JSON file. Each change is on disk when the call returns."""

    def __init__(self, path: Path, kind: type[T]) -> None:
        """Load the items from the JSON file at `path`, if it exists. Raises `Refused` if the file is damaged.

        kind: the type of the items.
        """
        self._path = path
        self._kept: dict[str, T] = {}
        if path.exists():
            try:
                self._kept = msgspec.json.decode(private_files.read(path), type=dict[str, kind])  # type: ignore[valid-type]  # known when it runs
            except msgspec.DecodeError as fault:
                raise Refused(
                    "hall-file", f"{path} is damaged ({fault}). Delete it, and set up again what it stored."
                ) from fault

    def __getitem__(self, name: str) -> T:
        return self._kept[name]

    def get(self, name: str) -> T | None:
        """Return the item with this name, or None."""
        return self._kept.get(name)

    def items(self) -> list[tuple[str, T]]:
        """Return all items with their names, the oldest first."""
        return list(self._kept.items())

    def put(self, name: str, thing: T) -> None:
        """Store an item under a name."""
        self._save({**self._kept, name: thing})

    def drop(self, *names: str) -> None:
        """Delete the items with these names, if there are any."""
        if any(name in self._kept for name in names):
            self._save({name: thing for name, thing in self._kept.items() if name not in names})

    def _save(self, kept: dict[str, T]) -> None:
        private_files.write(self._path, msgspec.json.encode(kept))
        self._kept = kept
