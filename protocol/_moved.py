"""The import hook that leads from the former module paths and names of this library to the present ones."""

import sys  # noqa: TID251  # the import system is part of this module's job; it reads nothing else of the process
from collections.abc import Sequence
from importlib import import_module  # noqa: TID251  # as above
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader  # noqa: TID251  # as above
from types import ModuleType

from ._former_names import MOVED, RENAMED


class OldPaths:
    """An import hook that keeps old imports from `package` working after modules were moved or their contents renamed.

    `MOVED` and `RENAMED` list the former paths and names.
    """

    def __init__(self, package: str) -> None:
        self._prefix = f"{package}."

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return an import spec for a module that was moved, or whose contents were renamed.

        Return None for all other modules, which Python then imports as usual.

        fullname: the name of the module to import.
        path, target: not used.
        """
        if not fullname.startswith(self._prefix):
            return None
        relative = fullname.removeprefix(self._prefix)
        if relative in MOVED:
            return ModuleSpec(fullname, self)  # type: ignore[arg-type]  # `importlib.abc` is slow to import
        if relative in RENAMED:
            spec = PathFinder.find_spec(fullname, path)
            assert spec is not None
            assert isinstance(spec.loader, SourceFileLoader)
            spec.loader = _AliasLoader(fullname, spec.loader.path)
            return spec
        return None

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create the empty module."""

    def exec_module(self, module: ModuleType) -> None:
        """Import a moved module from its new path, and register it in `sys.modules` under its old path.

        module: the empty module that Python has created for the old path.
        """
        old_path = module.__name__.removeprefix(self._prefix)
        moved = import_module(self._prefix + MOVED[old_path])
        _add_aliases(moved, old_path)
        sys.modules[module.__name__] = moved


class _AliasLoader(SourceFileLoader):
    """A loader for a module that never moved, but whose contents were renamed. It adds the former names as aliases."""

    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        _add_aliases(module, module.__name__.partition(".")[2])


def _add_aliases(module: ModuleType, path: str) -> None:
    for old_name, new_name in RENAMED.get(path, {}).items():
        setattr(module, old_name, getattr(module, new_name))


def keep_old_paths(package: str) -> None:
    """Let programs import the modules of `package` by their former paths and names, too.

    The import hook is the first one that Python asks. Otherwise a moved package would load its modules twice.
    """
    sys.meta_path.insert(0, OldPaths(package))
