"""Install plug-ins for a test, into a folder of its own."""

import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Final

import pytest

from folkmoot.plugins.loading import load_plugins

__all__ = ["ROOT", "SEED_LIBRARY", "install_with_pip", "use_plugins", "write_guide_example", "write_plugin"]

ROOT: Final = Path(__file__).parents[3]
SEED_LIBRARY: Final = ROOT / "docs" / "examples" / "seed-library"


def install_with_pip(target: Path, *projects: Path) -> None:
    """Build projects and install them into the folder `target`, without a network."""
    options = ["--quiet", "--no-index", "--no-build-isolation", "--no-cache-dir", "--disable-pip-version-check"]
    command = [sys.executable, "-m", "pip", "install", *options, "--target", target, *projects]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def write_plugin(target: Path, name: str, source: str, templates: Mapping[str, str] = {}) -> None:
    """Write the files that pip would install for a package whose `__init__.py` is `source`. This is much faster."""
    files = {
        f"{name}/__init__.py": source,
        f"{name}-1.0.dist-info/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n",
        f"{name}-1.0.dist-info/entry_points.txt": f"[folkmoot.plugins]\n{name} = {name}:plugin\n",
        **{f"{name}/templates/{file}": text for file, text in templates.items()},
    }
    for path, text in files.items():
        (target / path).parent.mkdir(parents=True, exist_ok=True)
        (target / path).write_text(text)


def write_guide_example(folder: Path) -> None:
    """Save the files that the guide to plug-ins shows. The first line of each names it."""
    guide = (ROOT / "docs" / "guides" / "plugins.md").read_text()
    for path, text in re.findall(r"(?ms)^```\w+\n(?:#|<!--) ([\w./]+)[^\n]*\n(.*?)^```", guide):
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)


@contextmanager
def use_plugins(target: Path) -> Iterator[None]:
    """Let the nodes in this process load the plug-ins in a folder, and forget these afterwards."""
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(target)
        load_plugins.cache_clear()
        try:
            yield
        finally:
            load_plugins.cache_clear()
            for package in target.iterdir():
                sys.modules.pop(package.name, None)
