"""Keep a copy of the program, so that a running node never imports or reads a file of a later update.

The copy is one temporary file without a name, which the system deletes when the process ends. `own_files.py` reads it.
"""

import logging
import mmap
import os
import sys
from collections.abc import Iterator
from functools import partial
from importlib.abc import PathEntryFinder
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from pathlib import Path
from tempfile import TemporaryFile
from types import CodeType, ModuleType
from typing import Final

import folkmoot_protocol
from folkmoot.support.build import get_version
from folkmoot.support.manual import MANUAL
from folkmoot.support.own_files import CopiedFile, get_stamp, is_copied, list_own_files, load_original, use_copy

log = logging.getLogger("folkmoot")

_ROOTS: Final = (Path(__file__).parents[1], Path(folkmoot_protocol.__path__[0]), MANUAL / "spec")
_SPECIFICATION: Final = MANUAL / "protocol.md"
_SKIPPED_FOLDERS: Final = ("__pycache__", "manual")  # Of the manual, a node reads only the specification.
_FILES_PER_STEP: Final = 100
_steps: Iterator[None] | None = None
"""The remaining steps of this process's only copy. None until it is begun."""


def begin_copy() -> Iterator[None]:
    """Return an iterator that copies the program in steps of a few milliseconds. Every call returns the same one.

    If copying fails, it logs a warning and ends.
    """
    global _steps  # noqa: PLW0603  # a process has one set of modules, and so one copy
    _steps = _steps or _copy_in_steps()
    return _steps


def finish_copy() -> None:
    """Take all remaining steps at once, if a copy was begun."""
    for _ in _steps or ():
        pass


def copy_program() -> None:
    """Copy the program at once, unless this process has done so."""
    begin_copy()
    finish_copy()


def _copy_in_steps() -> Iterator[None]:
    get_version()  # It remembers its answer, whose source an update replaces too.
    try:
        yield from _write_copy()
    except OSError as error:
        log.warning("No temporary copy of the program could be made (%s). Stop the node before you update it.", error)
        return
    sys.path_hooks.insert(0, _CopiedFolder)
    for folder in list(filter(is_copied, sys.path_importer_cache)):
        del sys.path_importer_cache[folder]
    log.info("The node has made a temporary copy of its program, for use during an update.")


def _write_copy() -> Iterator[None]:
    folders, paths = _list_program()
    places: dict[str, tuple[tuple[int, ...], slice]] = {}
    with TemporaryFile(prefix="folkmoot-program-") as target:
        for number, path in enumerate(filter(os.path.isfile, paths)):
            if number % _FILES_PER_STEP == 0:
                yield
            stamp = get_stamp(os.stat(path))
            start = target.tell()
            with open(path, "rb", buffering=0) as source:
                size = target.write(source.readall())
            places[path] = stamp, slice(start, start + size)
        if os.path.abspath(__file__) not in places:
            raise FileNotFoundError(f"{__file__} is missing")
        target.flush()
        # Hosted councils inherit the mapping. It is private, so none of them can change the code of the others.
        copy = mmap.mmap(target.fileno(), 0, access=mmap.ACCESS_COPY)
    use_copy({path: CopiedFile(*place, copy) for path, place in places.items()}, folders)


def _list_program() -> tuple[dict[str, list[str]], list[str]]:
    """Return the names in each of the program's folders, and the paths of its files."""
    folders: dict[str, list[str]] = {}
    paths = [str(_SPECIFICATION)]
    for root in _ROOTS:
        for folder, inner, files in os.walk(os.path.abspath(root), followlinks=True):
            inner[:] = [name for name in inner if name not in _SKIPPED_FOLDERS]
            folders[folder] = [*inner, *files]
            paths += (os.path.join(folder, name) for name in files)
    return folders, paths


class _CopiedFolder(PathEntryFinder):
    """An import hook that finds the modules which a folder had when it was copied."""

    def __init__(self, folder: str) -> None:
        if not is_copied(folder):
            raise ImportError(path=folder)  # Python then asks its next hook.
        self._folder = folder

    def find_spec(self, fullname: str, target: ModuleType | None = None) -> ModuleSpec | None:
        stem = os.path.join(self._folder, fullname.rpartition(".")[2])
        for path in (os.path.join(stem, "__init__.py"), f"{stem}.py"):
            if is_copied(path):
                return spec_from_file_location(fullname, path, loader=_CopiedModuleLoader(fullname, path))
        return None

    def iter_modules(self, prefix: str = "") -> list[tuple[str, bool]]:
        """Return the name of each module, and whether it is a package, for `pkgutil.iter_modules`."""
        folder = Path(self._folder)
        found = {path.stem: False for path in list_own_files(folder, "*.py")}
        found |= {path.parent.name: True for path in list_own_files(folder, "*/__init__.py")}
        return [(prefix + name, found[name]) for name in sorted(found) if name != "__init__"]


class _CopiedModuleLoader(SourceFileLoader):
    """Loads a module as usual, or compiles its copy if its file has changed."""

    def get_code(self, fullname: str) -> CodeType | None:
        from_disk = partial(super().get_code, fullname)
        return load_original(self.path, from_disk, lambda source: compile(source, self.path, "exec", dont_inherit=True))
