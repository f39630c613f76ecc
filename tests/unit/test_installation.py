"""Tests of what an installation gets besides the code: its commit, man pages, and stand-ins for unused libraries."""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tomllib
import zipfile
from importlib.metadata import distributions, requires
from pathlib import Path

import pytest
from hatchling.builders.wheel import WheelBuilder
from packaging.markers import Marker
from packaging.requirements import Requirement
from packaging.utils import parse_wheel_filename

from folkmoot import command_line as cli
from folkmoot.engine.transport.libp2p_import import UNUSED_LIBRARIES
from folkmoot.support.build import COMMIT_FILE, read_commit
from scripts.libraries import (
    CONSTRAINTS,
    EXCLUDES,
    LAST_PYTHONS,
    PINNED,
    PYTHONS,
    list_dependencies,
    list_development_libraries,
)
from scripts.man_pages import build_man_pages
from scripts.stand_ins import EXCLUDED, STAND_INS, write_stand_ins
from tests.package.repositories import git

ROOT = Path(__file__).parents[2]
UV = Path(sys.executable).with_name("uv")
NEEDS_PYTHON = f"Folkmoot needs Python 3.{min(PYTHONS)} to 3.{max(PYTHONS)}."


@pytest.mark.slow
def test_every_installed_library_has_its_pinned_version() -> None:
    pinned, packaged = (dict(re.findall(r"(?m)^(\S+)[<=]=(\S+)", file.read_text())) for file in (CONSTRAINTS, PINNED))
    assert packaged.items() < pinned.items()
    assert "--hash" not in CONSTRAINTS.read_text(), "the package's hashes are only those of files for Linux"
    installed = list_dependencies() | list_development_libraries()
    assert {"libp2p", "pytest", "pluggy", "rich"} <= installed.keys()
    differing = {name for name, version in installed.items() if pinned.get(name) != version}
    assert differing <= STAND_INS.keys(), "to pin what is installed: python -m scripts.libraries"


def test_every_documented_installation_takes_the_pins() -> None:
    pages = [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), ROOT / ".github/workflows/ci.yml"]
    text = "\n".join(page.read_text() for page in pages)
    lines = re.findall(r"(?:uv tool|pipx?) install [^`\n]*(?:--python|excludes\.txt|stand-ins)[^`\n]*", text)
    assert {line.split()[0] for line in lines} == {"uv", "pip", "pipx"}
    assert [line for line in lines if not re.search(r"-c \S*scripts/constraints\.txt", line)] == []


def test_the_documented_pipx_line_installs_with_pip() -> None:
    """Otherwise pipx prefers uv, which has to build the folder in `tool.uv.sources`. `--only-binary` forbids that."""
    guide = (ROOT / "docs/guides/install.md").read_text()
    assert set(re.findall(r"(?m)^(.*)pipx install ", guide)) == {"PIPX_DEFAULT_BACKEND=pip "}


def test_uv_leaves_out_what_would_need_a_compiler() -> None:
    assert EXCLUDES.read_text().splitlines()[1:] == list(EXCLUDED), "run: python -m scripts.libraries"
    required = {Requirement(text).name for text in requires("libp2p")}
    assert {"coincurve", "fastecdsa", "lru-dict"} <= EXCLUDED.keys() <= required
    sources = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["uv"]["sources"]
    for name, (version, _) in STAND_INS.items():
        project = tomllib.loads((ROOT / sources[name]["path"] / "pyproject.toml").read_text())["project"]
        assert (project["name"], project["version"]) == (name, version)
        assert ("marker" in sources[name]) == (name in LAST_PYTHONS)
    for name, last in LAST_PYTHONS.items():
        for minor in PYTHONS:
            assert Marker(sources[name]["marker"]).evaluate({"python_version": f"3.{minor}"}) == (minor > last)


def test_the_metadata_names_no_path_and_asks_for_no_more_unused_libraries_than_libp2p() -> None:
    ours = set(map(Requirement, WheelBuilder(str(ROOT)).metadata.core.dependencies))
    assert [one for one in ours if one.url] == []
    unused = {one for one in ours if one.name in EXCLUDED}
    assert unused == {one for one in map(Requirement, requires("libp2p")) if EXCLUDED.get(one.name)}


def run_setup(folder: Path, minor: int | None, **environment: str) -> str:
    """Return what `scripts/setup` says on a Debian whose `python3` claims to be 3.`minor`, and creates no environment.

    minor: None if there is no Python.
    """
    for name in ("bash", "dirname", "paste"):
        (folder / name).symlink_to(shutil.which(name))
    (folder / "apt-get").symlink_to(shutil.which("false"))
    if minor is not None:
        (folder / "python3").write_text(
            f"""#!/bin/sh
            [ "$1" != --version ] || echo Python 3.{minor}.1
            [ "$1" = -c ] && exec '{sys.executable}' -S -c "import sys; sys.version_info = (3, {minor}, 1)\n$2"
            """
        )
        (folder / "python3").chmod(0o755)
    env = {"PATH": str(folder), "NO_SYSTEM_PACKAGES": "1", **environment}
    command = [ROOT / "scripts/setup", folder / "venv", "."]
    done = subprocess.run(command, env=env, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    return done.stderr


@pytest.mark.parametrize(
    ("minor", "python", "expected"),
    [
        (10, "", f"Python 3.10.1 is too old: {NEEDS_PYTHON}"),
        (16, "", f"Python 3.16.1 is too new: {NEEDS_PYTHON}"),
        (16, "python3", f"Python 3.16.1 is too new: {NEEDS_PYTHON}"),
        (15, "", "with Python 3.15.1"),
        (15, "pyton", f"pyton is missing or does not run: {NEEDS_PYTHON}"),
        (None, "", "apt-get install -y python3 python3-venv"),
    ],
)
def test_setup_says_what_is_wrong_with_python(minor: int | None, python: str, expected: str, tmp_path: Path) -> None:
    output = run_setup(tmp_path, minor, PYTHON=python)
    assert expected in output
    assert ("apt-get" in output) == (minor is None)


def test_a_build_refuses_a_python_that_is_too_new(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    builder = WheelBuilder(str(ROOT))
    allowed = builder.metadata.core.python_constraint
    assert tuple(minor for minor in range(30) if f"3.{minor}" in allowed) == PYTHONS
    hook = builder.get_build_hooks(str(tmp_path))["custom"]
    with monkeypatch.context() as patch:
        patch.setattr(sys, "version_info", (3, 16, 1, "final", 0))
        with pytest.raises(SystemExit, match=f"Python 3.16 is too new: {NEEDS_PYTHON}"):
            hook.initialize("standard", {})


def test_commit_is_read_from_every_kind_of_checkout(tmp_path: Path) -> None:
    main, linked = tmp_path / "main", tmp_path / "linked"
    git(tmp_path, "init", "main")
    package = Path("node", "folkmoot")
    assert read_commit(main / package) is read_commit(tmp_path / package) is None
    git(main, "commit", "--allow-empty", "-m", "first")
    git(main, "worktree", "add", linked)
    git(linked, "commit", "--allow-empty", "-m", "second")
    commits = [git(folder, "rev-parse", "HEAD") for folder in (main, linked)]
    for change in (["status"], ["pack-refs", "--all"], ["checkout", "--detach"]):
        git(main, *change)
        assert [read_commit(main / package), read_commit(linked / package)] == commits
    (main / package).mkdir(parents=True)
    for text, commit in ((f"{commits[1]}\n", commits[1]), ("no commit", None)):
        (main / package / COMMIT_FILE).write_text(text)
        assert read_commit(main / package) == commit


@pytest.mark.slow
def test_stand_ins_satisfy_libp2p(tmp_path: Path) -> None:
    write_stand_ins(tmp_path)
    versions = dict(parse_wheel_filename(file.name)[:2] for file in tmp_path.iterdir())
    wanted = {wish.name: wish.specifier for wish in map(Requirement, requires("libp2p"))}
    assert {name for name, version in versions.items() if version in wanted[name]} == set(STAND_INS)
    assert {name for name, (_, modules) in STAND_INS.items() if modules} <= UNUSED_LIBRARIES
    # Other programs, such as earlier releases, import all of libp2p.
    program = (
        "import libp2p; from libp2p.crypto import secp256k1; from folkmoot.engine.transport import upnp_router as router\n"
        "print(router.has_upnp_library()); secp256k1.create_new_key_pair()"
    )
    path = os.pathsep.join(map(str, tmp_path.iterdir()))
    done = subprocess.run(
        [sys.executable, "-c", program],
        env={**os.environ, "PYTHONPATH": path},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout == "False\n", done.stderr
    assert "ImportError: coincurve is only a stand-in here." in done.stderr


def write_empty_wheels(folder: Path) -> None:
    """Write a wheel with only the metadata of each installed library, except the unused ones that need a compiler.

    Hatchling's wheel also lends the installed libraries, so that uv can build with it.
    """
    for library in distributions():
        name = re.sub(r"\W", "_", library.name) + f"-{library.version}"
        if not EXCLUDED.get(library.name):
            with zipfile.ZipFile(folder / f"{name}-py3-none-any.whl", "w") as wheel:
                wheel.writestr(f"{name}.dist-info/RECORD", "")
                for file in ("METADATA", "WHEEL", "entry_points.txt"):
                    wheel.writestr(f"{name}.dist-info/{file}", library.read_text(file) or "")
                if library.name == "hatchling":
                    wheel.writestr("lent.pth", f"{sysconfig.get_path('purelib')}\n")


def write_small_clone(clone: Path) -> None:
    """Create a repository with only those files of this working tree that an installer needs."""
    patterns = ("*.md", "LICENSE", "pyproject.toml", "protocol/README.md", "node/folkmoot/support/build.py")
    for pattern in (*patterns, "scripts/*.txt", "scripts/build_hook.py", "scripts/empty-*/pyproject.toml"):
        for file in ROOT.glob(pattern):
            copy = clone / file.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
    for command in (["init"], ["add", "."], ["commit", "-m", "all"]):
        git(clone, *command)


@pytest.mark.long
@pytest.mark.skipif(not UV.exists(), reason="needs uv")
def test_the_documented_lines_install_the_pins_without_fastecdsa(tmp_path: Path) -> None:
    text = "\n".join(page.read_text() for page in [ROOT / "README.md", *ROOT.glob("docs/guides/*.md")])
    library, from_git, command = sorted(set(re.findall(r"(?m)^uv \w+ install [^`\n]*$", text)))
    assert from_git.replace("RAW/", "").replace("git+URL", ".") == command
    write_empty_wheels(tmp_path)
    clone = tmp_path / "folkmoot"
    write_small_clone(clone)
    with zipfile.ZipFile(tmp_path / "structlog-999-py3-none-any.whl", "w") as newer:
        newer.writestr("structlog-999.dist-info/METADATA", "Metadata-Version: 2.1\nName: structlog\nVersion: 999\n")
        newer.writestr("structlog-999.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
        newer.writestr("structlog-999.dist-info/RECORD", "")
    (wheel,) = tmp_path.glob("folkmoot-*.whl")
    env = {"PATH": f"{UV.parent}:{os.defpath}", "HOME": str(tmp_path), "UV_OFFLINE": "1", "UV_NO_CONFIG": "1"}

    def run(line: str) -> str:
        shutil.rmtree(tmp_path / ".local", ignore_errors=True)
        line = f"{line.replace('3.13', sys.executable)} --no-index --find-links .."
        return subprocess.run(
            ["sh", "-c", line], cwd=clone, env=env, capture_output=True, text=True, check=False
        ).stderr

    def check(line: str, unused: set[str], structlog: str, folder: str = ".local") -> None:
        output = run(line)
        assert "+ libp2p==" in output, output
        assert {name for name in EXCLUDED if f"+ {name}==" in output} == unused
        assert f"+ structlog=={structlog}" in output
        assert (tmp_path / folder / "bin" / "moot").exists()

    pinned = list_dependencies()["structlog"]
    check("uv tool install --python 3.13 .", set(EXCLUDED), "999")
    check(command, set(EXCLUDED), pinned)
    check(from_git.replace("RAW/", "").replace("URL", clone.as_uri()), set(EXCLUDED), pinned)
    check(f"{command} --excludes scripts/excludes.txt", set(), pinned)
    from_wheel = f"{command.removesuffix('.')}../{wheel.name}"
    assert re.search(r"(coincurve|fastecdsa) was not found", " ".join(run(from_wheel).split()))
    check(f"{from_wheel} --excludes scripts/excludes.txt", set(), pinned)
    check(f"uv venv --python 3.13 && {library}", set(), pinned, "folkmoot/.venv")
    assert "+ structlog==999" in run(re.sub(r"-c \S+", "--upgrade", library)), "only the pins keep it out"


@pytest.mark.slow
def test_every_command_has_a_man_page() -> None:
    pages = build_man_pages(Path("/opt/docs"))
    assert set(re.findall(r"(/\S*)?docs/\S+\.md", "".join(pages.values()))) == {"/opt/"}
    assert set(pages) == {"moot.1", *(f"moot-{name}.1" for names in cli.COMMANDS.values() for name in names)}
    assert '.SH "moot ballot cast"' in pages["moot-ballot.1"]
    assert r"\-\-json" in pages["moot-backup.1"]
    assert r".BR moot\-backup (1)," in pages["moot.1"]
    requests = {line.split()[0] for page in pages.values() for line in page.splitlines() if line[0] in ".'"}
    assert requests == {".TH", ".SH", ".SS", ".BR", ".nf", ".fi", ".na", ".nh"}, "no text is read as a request"
    assert all(page.isascii() for page in pages.values())
