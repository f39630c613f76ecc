"""Read the program's own files, such as templates and catalogues, as they were when this node started.

An update replaces, moves and deletes them while the node runs, so it keeps a copy (`program_copy.py`). Commands have no
copy, and read the disk.
"""

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple, TypeVar

if TYPE_CHECKING:
    from mmap import mmap

_T = TypeVar("_T")


class CopiedFile(NamedTuple):
    """One file in the copy of the program.

    stamp: what `get_stamp` gave for the original.
    place: where its bytes are in `copy`.
    """

    stamp: tuple[int, ...]
    place: slice
    copy: "mmap"


_FILES: Final[dict[str, CopiedFile]] = {}
_FOLDERS: Final[dict[str, Sequence[str]]] = {}


def use_copy(files: Mapping[str, CopiedFile], folders: Mapping[str, Sequence[str]]) -> None:
    """Read from a copy of the program from now on. Both arguments have absolute paths as their keys.

    folders: the names of the files and folders in each folder.
    """
    _FILES.update(files)
    _FOLDERS.update(folders)


def get_stamp(status: os.stat_result) -> tuple[int, ...]:
    """Return numbers that change when a file is written or replaced."""
    return status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns


def is_copied(path: Path | str) -> bool:
    """Return whether this process has a copy of a file or folder."""
    key = os.path.abspath(path)
    return key in _FILES or key in _FOLDERS


def has_changed(path: Path | str) -> bool:
    """Return whether a file was written, replaced or removed since it was copied. False if it was never copied."""
    copied = _FILES.get(os.path.abspath(path))
    try:
        return copied is not None and copied.stamp != get_stamp(os.stat(path))
    except OSError:
        return True


def has_program_changed() -> bool:
    """Return whether any of the copied files has changed. This takes some milliseconds."""
    return any(map(has_changed, _FILES))


def load_original(path: Path | str, from_disk: Callable[[], _T], from_copy: Callable[[bytes], _T]) -> _T:
    """Return `from_disk()` while a file is unchanged, and otherwise `from_copy` of its earlier contents.

    The disk comes first, since it has compiled modules, and the copy takes up memory once it is read.
    """
    copied = _FILES.get(os.path.abspath(path))
    if copied is None:
        return from_disk()
    if not has_changed(path):
        with suppress(OSError):
            loaded = from_disk()
            if not has_changed(path):  # The update may have reached the file meanwhile.
                return loaded
    return from_copy(copied.copy[copied.place])


def read_own_bytes(path: Path) -> bytes:
    """Return the contents of one of the program's files."""
    return load_original(path, path.read_bytes, bytes)


def read_own_text(path: Path) -> str:
    """Return the text in one of the program's files, with Unix line ends."""
    return read_own_bytes(path).decode().replace("\r\n", "\n")


def list_own_files(folder: Path, pattern: str) -> list[Path]:
    """Return the sorted paths in one of the program's folders that match a pattern, such as `*.po` or `**/*.html`."""
    return sorted(_glob_copy(folder, pattern) if is_copied(folder) else folder.glob(pattern))


def _glob_copy(folder: Path, pattern: str) -> Iterator[Path]:
    names = _FOLDERS.get(os.path.abspath(folder), ())
    first, _, rest = pattern.partition("/")
    if first == "**":
        yield from _glob_copy(folder, rest)
        rest = pattern
    for name in names:
        if fnmatchcase(name, first):
            yield from _glob_copy(folder / name, rest) if rest else [folder / name]
