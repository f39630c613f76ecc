"""Tests of which parts `.ci/run` runs, in a project whose Makefile only prints what it would do."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.package.repositories import git

ROOT = Path(__file__).parents[2]
SCRIPT = (ROOT / ".ci/run").read_text()
DIGEST = ".ci/shipping.sha256"
CHECK = """#!/bin/sh
echo "$*"
[ "$1" != "$FAILING" ] || { echo 'E   OSError: why'; echo FAILED tests/test_a.py; exit 1; }
"""
MAKEFILE = """\
.venv/.ready-test .venv/.ready-lint .venv/.ready-site .venv/windows/.ready:
lint test test-all test-windows:
\t@./check $(or $(patsubst --processor-time=build/processor-time/%.tsv,%,$(filter --processor-time=%,$(ARGS))),$@) $(ARGS)
\t@$(MEANWHILE)
"""
SHIPPING_TESTS = (
    "tests/package/test_debian_package.py",
    "tests/package/test_wheel.py",
    "tests/pages/test_docs_site.py",
    "tests/interop/test_npm_package.py",
    "tests/interop/test_python_versions.py",
    "tests/unit/plugins/test_installed_packages.py",
    "tests/unit/test_protocol_library.py",
)
SHIPPING_FILES = (
    *SHIPPING_TESTS,
    "node/folkmoot/runtime/hosting/rooms.py",
    "node/folkmoot/runtime/maintenance/systemd.py",
    "node/folkmoot/support/system/windows.py",
    "protocol/pyproject.toml",
    "pyproject.toml",
    "scripts/package/postinst",
    "tests/interop/package.mjs",
    "tests/interop/typed_program.mts",
    "tests/pages/site_questions.txt",
    "tests/windows/wine.py",
)


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


@pytest.fixture
def project(tmp_path):
    """A project whose `shipping` has never run. The variable `FAILING` names a check that fails."""
    folder = tmp_path / "project"
    write(folder / ".ci/run", SCRIPT)
    write(folder / "Makefile", MAKEFILE)
    write(folder / "check", CHECK)
    write(folder / "scripts/test-tools", '#!/bin/sh\necho tools "$*"\n')
    write(folder / "scripts/windows/types", "#!/bin/sh\n./check types\n")
    for name in SHIPPING_FILES:
        write(folder / name, name)
    return folder


def run_ci(project, *parts, **env):
    command = [project / ".ci/run", *parts]
    return subprocess.run(command, env={"PATH": os.environ["PATH"], **env}, capture_output=True, text=True, check=False)


def list_results(done):
    return re.findall(r"The part (\w+ \w+) after", done.stdout)


def find_arguments(done, part):
    (arguments,) = re.findall(rf"(?m)^{part} (.*)", done.stdout)
    return arguments


def list_paths(arguments):
    return re.findall(r" (tests\b[^.\s]*(?:\.py)?)(?!\S)", arguments)


def list_ignored(arguments):
    return re.findall(r"--ignore=(\S+)", arguments)


def test_a_whole_run_runs_each_test_and_linter_once(project):
    done = run_ci(project)
    assert (done.returncode, done.stderr) == (0, "")
    assert list_results(done) == ["first passed", "quick passed", "long passed", "shipping passed"]
    assert re.findall(r"(?m)^(lint|types|windows)\b", done.stdout) == ["types", "lint", "windows"]
    first, quick, long, shipping = (find_arguments(done, part) for part in ("first", "quick", "long", "shipping"))
    assert first.startswith("-m not exhaustive "), "`long` leaves these files out too"
    assert quick.startswith("-m not long --cov "), "no other part runs the slow tests or measures coverage"
    assert list_paths(quick) == ["tests"], "without a path, only the core is tested"
    assert "tools .venv quick" in done.stdout, "`make test` installs no browser"
    assert long.startswith("-m long and not exhaustive ")
    assert shipping.startswith("-m long and not exhaustive ")
    assert list_paths(long) == []
    assert list_paths(shipping) == list(SHIPPING_TESTS)
    assert list_ignored(quick) == list_paths(first)
    assert list_ignored(long) == [*list_paths(first), *SHIPPING_TESTS]
    assert [path for path in (*list_paths(first), *SHIPPING_FILES) if not (ROOT / path).exists()] == []


@pytest.mark.parametrize(
    ("failing", "line"),
    [("lint", "FAILED make lint"), ("types", "FAILED scripts/windows/types"), ("first", "FAILED tests/test_a.py")],
)
def test_a_whole_run_ends_if_its_first_part_fails(project, failing, line):
    done = run_ci(project, FAILING=failing)
    assert (done.returncode, list_results(done)) == (1, ["first failed"])
    summary = done.stdout.partition("The part first")[2]
    assert f"\n{line}" in summary
    assert "Left out: quick long shipping, since first failed." in summary


def test_a_failed_check_of_the_source_does_not_wait_for_the_linters(project):
    os.mkfifo(project / "endless")
    done = run_ci(project, FAILING="first", MEANWHILE="cat endless")
    assert (done.returncode, list_results(done)) == (1, ["first failed"])
    assert "FAILED make lint" not in done.stdout


def test_a_whole_run_ends_if_a_quick_test_fails(project):
    done = run_ci(project, FAILING="quick")
    assert (done.returncode, list_results(done)) == (1, ["first passed", "quick failed"])
    assert "FAILED tests/test_a.py\nE   OSError: why" in done.stdout.partition("The part quick")[2]


def test_a_whole_run_goes_on_after_a_long_test_has_failed(project):
    done = run_ci(project, FAILING="long")
    assert (done.returncode, list_results(done)[2:]) == (1, ["long failed", "shipping passed"])


@pytest.mark.parametrize("failing", ["first", "quick"])
def test_named_parts_all_run(project, failing):
    done = run_ci(project, failing, "windows", FAILING=failing)
    assert (done.returncode, list_results(done)) == (1, [f"{failing} failed", "windows passed"])


def test_three_parts_run_each_folder_of_the_long_tests_once(project):
    done = run_ci(project, "long", "pages", "network", "rest")
    long, pages, network, rest = (find_arguments(done, part) for part in ("long", "pages", "network", "rest"))
    assert list_paths(rest) == []
    assert list_paths(pages) == ["tests/pages"]
    assert list_ignored(pages) == list_ignored(network) == list_ignored(long)
    assert list_ignored(rest) == list_ignored(long) + list_paths(pages) + list_paths(network)


def test_only_the_named_parts_run_and_unknown_ones_are_refused(project):
    done = run_ci(project, "pages")
    assert (done.returncode, list_results(done)) == (0, ["pages passed"])
    done = run_ci(project, "pages", "page")
    assert (done.returncode, done.stdout) == (2, "")
    assert "quick long pages network rest" in done.stderr


@pytest.mark.slow
@pytest.mark.parametrize(("changed", "is_shipped"), [("pyproject.toml", True), ("node/folkmoot/web/app.py", False)])
def test_a_clean_checkout_runs_shipping_for_a_change_three_commits_back(project, tmp_path, changed, is_shipped):
    assert f"{DIGEST} was renewed" in run_ci(project, "shipping").stdout
    git(project, "init")
    for name in ("README.md", changed, "HACKING.md", "cli.py", "docs/index.md"):
        write(project / name, "changed")
        git(project, "add", ".")
        git(project, "commit", "-m", name)
    git(tmp_path, "clone", project, "clone")
    shutil.rmtree(tmp_path / "clone/.git")
    done = run_ci(tmp_path / "clone")
    assert done.returncode == 0
    assert ("shipping passed" in list_results(done)) == is_shipped
    assert ("such as: pyproject.toml\n" in done.stdout) == is_shipped
    assert ("Left out: shipping" in done.stdout) != is_shipped
    assert "Left out: extra" in done.stdout


def test_shipping_is_needed_for_each_changed_added_or_removed_file(project):
    run_ci(project, "shipping")
    for name in (*SHIPPING_FILES[1:], "scripts/a new file"):
        write(project / name, "changed")
    (project / SHIPPING_FILES[0]).unlink()
    write(project / "scripts/__pycache__/deb.pyc", "not a source")
    assert f"since {len(SHIPPING_FILES) + 1} of its files differ" in run_ci(project, FAILING="first").stdout


@pytest.mark.parametrize(
    "mishap",
    [
        {"FAILING": "shipping"},
        {"FAILING": "windows"},
        {"MEANWHILE": "echo === 3 passed, 2 skipped, 1 warning in 1.0s ==="},
        {"MEANWHILE": "echo 1 skipped in 0.01s"},
    ],
    ids=["failed package", "failed under Wine", "skipped tests", "skipped in a second run"],
)
def test_only_a_complete_green_shipping_renews_the_digest(project, mishap):
    assert run_ci(project, "shipping", **mishap).returncode == int("FAILING" in mishap)
    assert not (project / DIGEST).exists()
    run_ci(project, "shipping")
    assert (project / DIGEST).exists()


def test_a_file_that_is_edited_during_shipping_needs_another_run(project):
    run_ci(project, "shipping", MEANWHILE="echo edited >pyproject.toml")
    assert "such as: pyproject.toml\n" in run_ci(project, FAILING="first").stdout


def test_the_github_workflow_runs_every_part(project):
    job = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())["jobs"]["test"]
    parts = run_ci(project, "unknown").stderr.partition("The parts are:")[2].split()
    parts.remove("long")  # The three that follow it divide it.
    parts.remove("windows")  # `shipping` includes it.
    assert job["strategy"]["matrix"] == {"part": parts}
    assert job["steps"][-1] == {"run": ".ci/run ${{ matrix.part }}"}
    (micromamba,) = [step for step in job["steps"] if "micromamba" in step.get("uses", "")]
    assert "if" not in micromamba, "the parts `shipping` and `extra` need it"
