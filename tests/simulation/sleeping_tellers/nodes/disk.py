"""The database of a simulated teller. It has everything but the log, which its `Computer` keeps."""

from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from folkmoot.engine.storage.database import copy_database
from folkmoot.engine.storage.store import Store

_MEMORY = Path("/dev/shm")


def _create_folder() -> TemporaryDirectory[str]:
    return TemporaryDirectory(prefix="moot-teller-", dir=_MEMORY if _MEMORY.is_dir() else None)


@cache
def _build_empty_image() -> bytes:
    with _create_folder() as folder:
        path = Path(folder, "node.db")
        Store(path).close()
        return path.read_bytes()


class Disk:
    """A real `Store` in a temporary folder.

    image: a result of `read_image`, or None for an empty database.
    """

    def __init__(self, image: bytes | None = None) -> None:
        self._folder = _create_folder()
        path = Path(self._folder.name, "node.db")
        path.write_bytes(image or _build_empty_image())
        self.store = Store(path)

    def read_image(self) -> bytes:
        copy = self.store.path.with_name("copy.db")
        copy.unlink(missing_ok=True)
        copy_database(self.store.path, copy)
        return copy.read_bytes()

    def close(self) -> None:
        self.store.close()
        self._folder.cleanup()
