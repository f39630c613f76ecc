"""Test of the wheel in a separate environment: `moot demo` runs from any folder, whatever files are in it."""

import json
import os
import subprocess
import sys
import sysconfig
import venv
from pathlib import Path

import pytest

from tests.package.disposable_computer import ROOT


@pytest.mark.exhaustive
@pytest.mark.slow
@pytest.mark.long
def test_the_wheel_has_all_that_the_demonstration_needs(tmp_path: Path) -> None:
    python = tmp_path / "clean" / "bin" / "python"
    pip = [sys.executable, "-m", "pip", "--disable-pip-version-check"]
    made, folder = tmp_path / "made", tmp_path / "some where"
    subprocess.run([*pip, "wheel", "-q", "--no-deps", "--no-build-isolation", "-w", made, ROOT], check=True)
    venv.create(tmp_path / "clean", with_pip=False)
    wheel = next(made.iterdir())
    subprocess.run([*pip, "--python", python, "install", "-q", "--no-deps", "--no-index", wheel], check=True)
    # The environment borrows the installed libraries, but nothing of this checkout.
    (site,) = (tmp_path / "clean" / "lib").glob("python*/site-packages")
    (site / "lent.pth").write_text(f"{sysconfig.get_path('purelib')}\n")
    folder.mkdir()
    (folder / "cli.py").write_text("raise SystemExit('this is somebody else\\'s')")
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    done = subprocess.run(
        [python.with_name("moot"), "demo", "--street", "--json"],
        cwd=folder,
        env={**environment, "MOOT_HOME": str(tmp_path / "home")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout)["decided"] is True
