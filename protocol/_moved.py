"""The import hook that leads from the former module paths and names of this library to the present ones."""

import sys  # noqa: TID251  # the import system is part of this module's job; it reads nothing else of the process
from collections.abc import Mapping, Sequence
from importlib import import_module  # noqa: TID251  # as above
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader  # noqa: TID251  # as above
from types import CodeType, ModuleType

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
            return find_alias_spec(fullname, self._prefix + MOVED[relative], RENAMED.get(relative, {}))
        if relative in RENAMED:
            spec = PathFinder.find_spec(fullname, path)
            assert spec is not None
            assert isinstance(spec.loader, SourceFileLoader)
            spec.loader = _RenamingLoader(spec.loader)
            return spec
        return None


def find_alias_spec(alias: str, name: str, renamed: Mapping[str, str]) -> ModuleSpec | None:
    """Return an import spec by which the path `alias` leads to the module `name`, or None if there is no such module.

    renamed: the former names of its contents, each with its present one.
    """
    from importlib.util import find_spec  # noqa: TID251  # as above

    real = find_spec(name)
    if real is None:
        return None
    spec = ModuleSpec(alias, _AliasLoader(real, renamed), origin=real.origin)
    spec.submodule_search_locations = real.submodule_search_locations
    return spec


class _AliasLoader(SourceFileLoader):
    """A loader that gives the one module of the spec `real` under another path, instead of a second copy."""

    def __init__(self, real: ModuleSpec, renamed: Mapping[str, str]) -> None:
        super().__init__(real.name, str(real.origin))
        self._renamed = renamed

    def exec_module(self, module: ModuleType) -> None:
        real = import_module(self.name)
        _add_former_names(real, self._renamed)
        # Whoever has made the empty module with `module_from_spec` goes on using it.
        vars(module)["__getattr__"] = lambda name: getattr(real, name)
        assert module.__spec__ is not None
        if module.__spec__.loader_state is None:  # `LazyLoader` sets this, and forbids replacing its module.
            sys.modules[module.__name__] = real

    def get_code(self, fullname: str) -> CodeType | None:
        """Return the code for `python -m`, which installed systemd units call with an old path."""
        return super().get_code(self.name)


class _RenamingLoader(SourceFileLoader):
    """A loader for a module that never moved, but whose contents were renamed. It adds the former names."""

    def __init__(self, usual: SourceFileLoader) -> None:
        super().__init__(usual.name, usual.path)
        self._usual = usual

    def exec_module(self, module: ModuleType) -> None:
        self._usual.exec_module(module)
        _add_former_names(module, RENAMED[self.name.partition(".")[2]])


def _add_former_names(module: ModuleType, renamed: Mapping[str, str]) -> None:
    for old_name, new_name in renamed.items():
        setattr(module, old_name, getattr(module, new_name))


def keep_old_paths(package: str) -> None:
    """Let programs import the modules of `package` by their former paths and names, too.

    The import hook is the first one that Python asks. Otherwise a moved package would load its modules twice.
    """
    sys.meta_path.insert(0, OldPaths(package))
