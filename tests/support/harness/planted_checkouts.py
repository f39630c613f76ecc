"""Run the test harness on a few planted tests, in a checkout of their own."""

import os
import shutil
import subprocess

from tests.support.files.source_files import ROOT

__all__ = ["plant", "run"]


def plant(folder, files):
    """Make a checkout whose only tests are `files`, by their paths below `tests/`."""
    (folder / "tests/__pycache__").mkdir(parents=True)
    for name in ("scripts", "tests/support", "tests/warm_moot"):
        (folder / name).symlink_to(ROOT / name)
    shutil.copy(ROOT / "pyproject.toml", folder)
    for name, source in {"__init__.py": "", **files}.items():
        path = folder / "tests" / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(source)


def run(folder, *command):
    env = {**os.environ, "TZ": "PST8", "PYTEST_ADDOPTS": "--disable-plugin-autoload -p xdist"}
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)
