"""Tests of how `scripts/release` collects a release. The real packages and the site have tests of their own."""

import shutil
import subprocess
import sys
import tarfile
from hashlib import sha256
from pathlib import Path

import pytest

from tests.package.repositories import git

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("dpkg"), reason="needs dpkg")]

ROOT = Path(__file__).parents[2]
MAKEFILE = """\
docs:
\tmkdir -p build/pages && echo site >build/pages/index.html && echo current >reference.md
deb:
\tmkdir -p dist && echo deb >dist/folkmoot_0.7_$$(dpkg --print-architecture).deb
npm:
\tmkdir -p dist/npm && echo npm >dist/npm/folkmoot-0.7.tgz
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """A tiny project that is committed, and still has the files of its previous release."""
    (tmp_path / "dist/release").mkdir(parents=True)
    for name, text in {
        "Makefile": MAKEFILE,
        "pyproject.toml": '[project]\nname = "folkmoot"\nversion = "0.7"\n',
        ".gitignore": "build/\ndist/\n",
        "folkmoot.py": "",
        "reference.md": "current\n",
        "dist/folkmoot_0.6_amd64.deb": "",
        "dist/release/folkmoot-0.6.tgz": "",
    }.items():
        (tmp_path / name).write_text(text)
    git(tmp_path, "init")
    git(tmp_path, "add", ".")
    git(tmp_path, "commit", "-m", "first")
    return tmp_path


def release(project: Path) -> subprocess.CompletedProcess[str]:
    command = [ROOT / "scripts/release", sys.executable]
    return subprocess.run(command, cwd=project, capture_output=True, text=True, check=False)


def test_a_release_has_five_files_of_one_version_and_their_checksums(project: Path) -> None:
    done = release(project)
    assert done.returncode == 0, done.stderr
    folder = project / "dist/release"
    files = list(folder.glob("folkmoot*"))
    assert sorted(file.suffix for file in files) == [".deb", ".gz", ".gz", ".tgz", ".whl"]
    assert all("0.7" in file.name for file in files)
    checksums = {f"{sha256(file.read_bytes()).hexdigest()}  {file.name}" for file in files}
    assert set((folder / "SHA256SUMS").read_text().splitlines()) == checksums
    with tarfile.open(folder / "folkmoot-site-0.7.tar.gz") as site:
        assert "folkmoot-site-0.7/index.html" in site.getnames()


@pytest.mark.parametrize("name", ["folkmoot.py", "new.py", "private.txt"])
def test_a_file_that_is_not_committed_stops_a_release(project: Path, name: str) -> None:
    (project / ".git/info/exclude").write_text("private.txt\n")
    (project / name).write_text("changed")
    done = release(project)
    assert done.returncode == 1
    assert f"not committed:\n{name}\n" in done.stderr
    assert not (project / "build").exists()


@pytest.mark.parametrize(
    ("name", "text", "message"),
    [("reference.md", "old\n", "reference was out of date"), ("Makefile", f"{MAKEFILE}\tfalse\n", "npm]")],
    ids=["old reference", "failed build"],
)
def test_a_failed_step_leaves_no_release(project: Path, name: str, text: str, message: str) -> None:
    (project / name).write_text(text)
    git(project, "commit", "-am", "second")
    done = release(project)
    assert done.returncode != 0
    assert message in done.stderr
    assert not (project / "dist/release").exists()
