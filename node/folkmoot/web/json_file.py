"""Store data of the web server that is in no council's log, as JSON in a file of the node's data folder."""

from pathlib import Path
from typing import Generic, TypeVar

import msgspec

from folkmoot.errors import Refused
from folkmoot.support import private_files

T = TypeVar("T")


class JsonFile(Generic[T]):
    """A dictionary that the web server keeps in a JSON file, such as its invitation codes or push subscriptions.

    The keys are strings, and all values have one type. Each change is on disk when the call returns.
    """

    def __init__(self, path: Path, kind: type[T]) -> None:
        """Load the items from the JSON file at `path`, if it exists. Raises `Refused` if the file is damaged.

        kind: the type of the items.
        """
        self._path = path
        self._items: dict[str, T] = {}
        if path.exists():
            try:
                self._items = msgspec.json.decode(private_files.read(path), type=dict[str, kind])  # type: ignore[valid-type]  # only known at run time
            except msgspec.DecodeError as error:
                raise Refused(
                    "hall-file", f"{path} is damaged ({error}). Delete it, and then set up its contents again."
                ) from error

    def __getitem__(self, name: str) -> T:
        return self._items[name]

    def get(self, name: str) -> T | None:
        """Return the value that this JSON file stores under the key `name`, or None if there is none."""
        return self._items.get(name)

    def items(self) -> list[tuple[str, T]]:
        """Return all `(key, value)` pairs of this JSON file, in the order in which the keys were added."""
        return list(self._items.items())

    def put(self, name: str, value: T) -> None:
        """Store `value` under the key `name`, replacing any earlier one, and rewrite the JSON file."""
        self._save({**self._items, name: value})

    def drop(self, *names: str) -> None:
        """Delete these keys and their values from the JSON file. Keys that it does not have are ignored."""
        if any(name in self._items for name in names):
            self._save({name: value for name, value in self._items.items() if name not in names})

    def _save(self, items: dict[str, T]) -> None:
        private_files.write(self._path, msgspec.json.encode(items))
        self._items = items
