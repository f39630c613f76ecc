"""Tests: a running node does not depend on the program's files, which an update replaces, moves and deletes."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import ProxyHandler, Request, build_opener

import pytest

from folkmoot.engine.home.config import load_config
from folkmoot.testing import hall_at
from folkmoot.views.schemas import NodeAnswer
from folkmoot.web.static_files import get_static_path
from tests.support.files.source_files import ROOT, find_files, relative_path
from tests.support.pages.local_browser import Browser

REPLACED = """
import compileall, os, pkgutil, shutil, trio
from pathlib import Path
from folkmoot.engine.councils.signature_pool import SignaturePool
from folkmoot.support.program_copy import copy_program

specification = Path("folkmoot/manual/docs/protocol.md").read_text("utf-8")
copy_program()
shutil.rmtree("folkmoot/manual/docs")
Path("folkmoot/formats/added.py").touch()
Path("folkmoot/formats/documents/minutes.html").write_text("{% newer %}")
for name in ("folkmoot/formats/file_formats/accounts/ofx.py", "folkmoot_protocol/ed25519.py"):
    # With the same size and date, Python would take the newer compiled module for that of the older text.
    before = os.stat(name)
    Path(name).write_text("raise SystemExit('newer')".ljust(before.st_size))
    os.utime(name, ns=(before.st_atime_ns, before.st_mtime_ns))
    compileall.compile_file(name, force=True, quiet=1)

import folkmoot.formats
from folkmoot.formats.documents import minutes
from folkmoot.formats.documents.specification import read_specification
from folkmoot.formats.file_formats.accounts.ofx import read_ofx

names = {module.name for module in pkgutil.iter_modules(folkmoot.formats.__path__)}
assert names & {"added", "i18n"} == {"i18n"}
assert read_specification().startswith(specification.splitlines()[0])
minutes._get_environment().get_template("minutes.html")

async def expect_backlog():
    pool = SignaturePool(1)
    async with trio.open_nursery() as nursery:
        await nursery.start(pool.run)
        pool.expect_operations(1_000_000)
        assert not pool.has_workers
        nursery.cancel_scope.cancel()

trio.run(expect_backlog)
"""
WITHOUT_SPACE = """
import resource
from folkmoot.support.program_copy import copy_program

resource.setrlimit(resource.RLIMIT_FSIZE, (1_000_000, 1_000_000))
copy_program()
from folkmoot.formats.i18n.languages import list_languages
assert "de" in list_languages()
"""
READ_THE_DISK = {
    "node/folkmoot/command_line.py",  # a command
    "node/folkmoot/features/app/pages.py",  # a developer's app
    "node/folkmoot/features/app/starter_command.py",  # a command
    "node/folkmoot/plugins/loading.py",  # at the start
    "node/folkmoot/runtime/demo/street_topics.py",  # a command
    "node/folkmoot/runtime/hosting/privileges.py",  # /proc
    "node/folkmoot/runtime/maintenance/doctor.py",  # a command
    "node/folkmoot/support/build.py",  # at the start
    "node/folkmoot/web/static_files.py",  # a library's word lists
}
"""Modules that know where the program is, but read it only at the start or in a command, or read other files."""


@pytest.fixture
def program(tmp_path: Path) -> Path:
    """A second installation of the program."""
    folder = tmp_path / "program"
    manual = folder / "folkmoot" / "manual"
    for name in ("node/folkmoot", "protocol/folkmoot_protocol", "docs/spec"):
        # Other tests write compiled files meanwhile, under temporary names that end in a number.
        shutil.copytree(
            ROOT / name,
            manual / name if name == "docs/spec" else folder / Path(name).name,
            ignore=shutil.ignore_patterns("*[0-9]"),
        )
    shutil.copy(ROOT / "docs/protocol.md", manual / "docs")
    return folder


def run_python(code: str, program: Path) -> str:
    """Run code with the program in this folder, and return its error output."""
    env = os.environ | {"PYTHONPATH": str(program)}
    done = subprocess.run(
        [sys.executable, "-c", code], cwd=program, env=env, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stderr


def fetch_in_german(address: str) -> bytes:
    request = Request(address, headers={"accept": "text/html", "accept-language": "de"})
    with build_opener(ProxyHandler({})).open(request) as response:
        return response.read()


@pytest.mark.long
def test_a_node_serves_its_first_pages_after_its_program_has_moved(
    program: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PYTHONPATH", str(program))
    with hall_at(tmp_path / "data", "ana") as hall:
        log = load_config(hall.home).log_path
        client = hall._process.client()
        while "temporary copy" not in log.read_text():
            client.get("/v1/node", NodeAnswer)
        program.rename(tmp_path / "elsewhere")
        # This path is a hash of all scripts, styles and catalogues.
        assert get_static_path() in hall.page("ana")
        assert b'lang="de"' in fetch_in_german(f"{hall.pages}/rescue")
        assert fetch_in_german(f"{hall.pages}{get_static_path()}/page.de.js")

        program.mkdir()
        (program / "folkmoot.py").write_text("raise ImportError('half installed')")
        cookie = Browser(urlsplit(hall.pages).port).fetch_pass()
        headers = {"origin": hall.pages, "content-type": "application/json", "cookie": cookie}
        for action in ("look", "backup"):
            with pytest.raises(HTTPError) as refused:
                build_opener(ProxyHandler({})).open(Request(f"{hall.pages}/keeper/{action}", b"{}", headers))
            with refused.value as response:
                assert b"the old version is still running" in response.read()
        assert "Traceback" not in log.read_text()


@pytest.mark.slow
def test_no_file_of_a_newer_version_is_used(program: Path) -> None:
    assert run_python(REPLACED, program) == ""


@pytest.mark.slow
def test_without_space_for_a_copy_the_program_warns_and_goes_on() -> None:
    assert "Stop the node before you update it." in run_python(WITHOUT_SPACE, ROOT)


def test_the_programs_files_are_read_through_its_copy() -> None:
    sources = {relative_path(path): path.read_text("utf-8") for path in find_files("node/**/*.py")}
    places = ("__file__", "__path__", "__package__", "CATALOGUES", "MANUAL", "feature_files")
    reads = re.compile(r"\.(read_text|read_bytes|r?glob|iterdir)\b|FileSystemLoader")
    found = {name for name, text in sources.items() if any(place in text for place in places) and reads.search(text)}
    assert found == READ_THE_DISK, "Use node/folkmoot/support/own_files.py."
