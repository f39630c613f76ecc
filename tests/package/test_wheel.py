"""Tests of Folkmoot in a separate environment, installed from the wheel that pip builds from a git URL."""

import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import venv
import zipfile
from pathlib import Path

import pytest

from scripts.links import list_linked_files
from tests.package.disposable_computer import ROOT
from tests.package.repositories import git
from tests.support.nodes.example_programs import EXAMPLES, check_delegate_app, run_program

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.xdist_group("waiting")]
PIP = [sys.executable, "-m", "pip", "--disable-pip-version-check"]
OFFLINE = ["-q", "--no-deps", "--no-build-isolation", "--no-index"]
DEMO_COMMAND = """
from pathlib import Path
from folkmoot.runtime.demo.village import Home

print(Home("Ana", Path("home")).moot_text("--version"), end="")
"""
MYPY_SETTINGS = """
[mypy]
[mypy-folkmoot.embedding,folkmoot.runtime.*,folkmoot.engine.p2p.*,libp2p.*,litestar.*]
follow_imports = skip
"""
"""The examples use no types of a running node, which are most of what mypy would read."""


@pytest.fixture(scope="module")
def repository(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A repository outside the checkout, whose only commit has what a build needs from this working tree."""
    folder = tmp_path_factory.mktemp("repository")
    for name in ("docs", "node", "protocol", "scripts"):
        shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("__pycache__"))
    for name in ("cli.py", "pyproject.toml", "LICENSE", *(page.name for page in ROOT.glob("*.md"))):
        shutil.copy(ROOT / name, folder / name)
    for command in (["init"], ["add", "."], ["commit", "-m", "all"]):
        git(folder, *command)
    return folder


def install(folder: Path, source: Path | str, *options: str) -> Path:
    """Install Folkmoot from `source` into a new environment in `folder`, and return the path of its Python."""
    venv.create(folder, with_pip=False)
    (site,) = (folder / "lib").glob("python*/site-packages")
    # The new environment uses the installed libraries, but no file of this checkout.
    (site / "lent.pth").write_text(f"{sysconfig.get_path('purelib')}\n")
    python = folder / "bin" / "python"
    subprocess.run([*PIP, "--python", python, "install", *OFFLINE, *options, "-I", source], check=True)
    return python


@pytest.fixture(scope="module")
def python(repository: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The Python of a new environment, in which the wheel is installed."""
    return install(tmp_path_factory.mktemp("wheel"), f"git+{repository.as_uri()}", "--no-compile", "--no-cache-dir")


def write_project(folder: Path) -> Path:
    """Create a user's project whose modules have the names of this repository's top level, and fail when loaded."""
    for file in ("cli.py", "node/__init__.py", "protocol/__init__.py"):
        (folder / file).parent.mkdir(parents=True, exist_ok=True)
        (folder / file).write_text("raise SystemExit('another program')")
    return folder


def check_version(python: Path, repository: Path) -> None:
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    shown = subprocess.check_output([python.with_name("moot"), "--version"], env=environment, text=True)
    assert shown.endswith(f" (commit {git(repository, 'rev-parse', 'HEAD')[:10]})\n")


def test_installation_from_a_git_url_names_its_commit(python: Path, repository: Path) -> None:
    check_version(python, repository)


def test_installed_commands_ignore_modules_in_the_current_folder(python: Path, tmp_path: Path) -> None:
    folder = write_project(tmp_path / "some where")
    for command in ([python.with_name("moot"), "--version"], [python, "-P", "-c", DEMO_COMMAND]):
        result = run_program(*command, folder=folder, home=tmp_path / "home")
        assert result.stdout.startswith("moot "), result.stderr


def test_demo_runs_from_the_installed_wheel(repository: Path, tmp_path: Path) -> None:
    """It runs from any folder, whatever files are in it."""
    subprocess.run([*PIP, "wheel", *OFFLINE, "-w", tmp_path, repository], check=True)
    (wheel,) = tmp_path.glob("*.whl")
    with zipfile.ZipFile(wheel) as archive:
        names = {name.partition("/")[0] for name in archive.namelist() if ".dist-info/" not in name}
    assert names == {"folkmoot", "folkmoot_protocol"}
    python = install(tmp_path / "clean", wheel)
    check_version(python, repository)
    folder = write_project(tmp_path / "some where")
    result = subprocess.run(
        [python.with_name("moot"), "demo", "--street", "--json"],
        cwd=folder,
        env={**os.environ, "MOOT_HOME": str(tmp_path / "home"), "PYTHONPATH": str(folder)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout)["decided"] is True


def test_help_names_the_manual_in_the_installed_wheel(python: Path, tmp_path: Path) -> None:
    (manual,) = python.parents[1].glob("lib/*/site-packages/folkmoot/manual")
    for line in ("--help", "ballot open --help", "upgrade"):
        result = run_program(python, python.with_name("moot"), *line.split(), folder=tmp_path, home=tmp_path / "home")
        pages = [Path(page) for page in re.findall(r"\S+\.md", result.stdout + result.stderr)]
        assert pages
        assert all(page.is_file() and page.is_relative_to(manual) for page in pages), pages
    for file in [*list_linked_files(ROOT / "docs/index.md"), *ROOT.glob("docs/pictures/*")]:
        assert (manual / file.relative_to(ROOT)).read_bytes() == file.read_bytes()
    code = (
        "from folkmoot.formats.documents.specification import read_specification as read; assert 'lot-seed' in read()"
    )
    assert run_program(python, "-c", code, folder=tmp_path, home=tmp_path / "home").stderr == ""


def test_ferry_example_runs_from_the_installed_wheel(python: Path, tmp_path: Path) -> None:
    result = run_program(python, EXAMPLES / "ferry.py", folder=tmp_path, home=tmp_path / "home")
    assert result.returncode == 0, result.stderr
    assert result.stdout.startswith("Verified.\n")


@pytest.mark.usefixtures("preloaded_commands")
def test_delegate_example_runs_from_the_installed_wheel(python: Path, tmp_path: Path) -> None:
    check_delegate_app(python, EXAMPLES / "delegate.py", folder=tmp_path)


def test_examples_match_the_types_of_the_installed_wheel(python: Path, tmp_path: Path) -> None:
    (tmp_path / "mypy.ini").write_text(MYPY_SETTINGS)
    result = run_program(python, "-m", "mypy", "--strict", *EXAMPLES.glob("*.py"), folder=tmp_path, home=tmp_path)
    assert result.returncode == 0, result.stdout + result.stderr
