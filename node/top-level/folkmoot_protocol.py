"""The name `folkmoot_protocol` in a full installation: it leads to the package `protocol` and its modules.

This is a single file, so that it shares no path with the separate library of this name.
"""

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.abc import MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType

from _folkmoot_names import check_names


class _Aliases(MetaPathFinder):
    """An import hook that answers `folkmoot_protocol.NAME` with the module `protocol.NAME` itself, not with a copy."""

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if not fullname.startswith("folkmoot_protocol."):
            return None
        from protocol._moved import find_alias_spec

        return find_alias_spec(fullname, fullname.removeprefix("folkmoot_"), {})


check_names("protocol")
sys.meta_path.insert(0, _Aliases())
sys.modules[__name__] = import_module("protocol")
