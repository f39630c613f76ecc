"""Record the commit in wheels and source archives, for `moot --version`. Hatchling runs this during a build.

If the source has no `.git`, as in a container's build, the environment variable `MOOT_COMMIT` can name the commit.
A build with an unsupported Python is refused.
"""

import os
import sys
from pathlib import Path
from runpy import run_path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

__all__ = ["CommitHook"]

_PACKAGE = "node/folkmoot"


class CommitHook(BuildHookInterface):  # type: ignore[type-arg]  # Its parameters differ between versions of Hatchling.
    """Adds the file with the commit to what is built, without writing into the source."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Add the file, unless the source already has it, or the installation is editable and can ask the checkout."""
        self._check_python()
        package = Path(self.root, _PACKAGE)
        build = run_path(str(package / "support" / "build.py"))  # Nothing is installed yet.
        self._folder = TemporaryDirectory()
        commit = build["read_commit"](package) or os.environ.get("MOOT_COMMIT")
        if commit and version != "editable" and not (package / build["COMMIT_FILE"]).exists():
            file = Path(self._folder.name) / "commit"
            file.write_text(f"{commit}\n")
            build_data["force_include"][str(file)] = f"{_PACKAGE}/{build['COMMIT_FILE']}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Delete the temporary file."""
        self._folder.cleanup()

    def _check_python(self) -> None:
        """Exit if this Python is too new. uv checks only the lower bound of `requires-python`."""
        running = ".".join(map(str, sys.version_info[:2]))
        if running not in self.metadata.core.python_constraint:
            sys.exit(f"Python {running} is too new: Folkmoot needs Python 3.11 to 3.15. With uv, use --python 3.13.")
