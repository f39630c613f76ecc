"""Tests of `make mutants`, on a small project of their own."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.mutation.__main__ import ROOT, list_audited_files

SOURCE = """
def admit(age, name):
    if age < 18 or not name:
        raise ValueError
    return True


def count_up(number):
    while True:
        if number == 3:
            return number
        number += 1


def greet(name):
    if name is None:
        return ""
    return name
"""
TESTS = """
import pytest
from gate import admit, count_up, greet

seen = []

def test_child():
    with pytest.raises(ValueError):
        admit(5, "Ada")

def test_counting():
    seen.append(count_up(0))

def test_always_fails():
    admit(18, "")

def test_fails_alone():
    greet(None)
    assert seen
"""
PROGRAM = f"""
import sys
from pathlib import Path
sys.path.append({str(ROOT)!r})
import pytest
from tests.mutation import runner
from tests.mutation.mutants import Switchboard
from tests.mutation.results import Results, summarize

runner._LIMIT_SECONDS = 0.3
switchboard = Switchboard(Path.cwd(), ["gate.py"])
switchboard.install()
results = Results(Path("results.jsonl"))
chosen = range(len(switchboard.mutants))
# With 0 seconds, each mutant gets one test, which has to count although it takes longer.
assert not pytest.main(["-qq"], plugins=[runner.MutationRunner(switchboard, results, chosen, 0, print)])
print(summarize(switchboard.mutants, chosen, results))
"""


def run_mutants(folder: Path) -> list[str]:
    run = subprocess.run(
        [sys.executable, "-c", PROGRAM],
        cwd=folder,
        env={"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout.splitlines()


@pytest.mark.slow
def test_only_a_test_that_passes_without_the_mutant_kills_it(tmp_path: Path) -> None:
    (tmp_path / "gate.py").write_text(SOURCE)
    (tmp_path / "test_gate.py").write_text(TESTS)
    lines = run_mutants(tmp_path)
    assert "Left out, since it fails or is skipped without a mutant: test_gate.py::test_always_fails" in lines
    assert [line for line in lines if line.startswith(("killed", "survived:", "undecided:"))] == [
        "survived: gate.py admit: `age < 18` has <=",
        "killed: gate.py admit: `age < 18` is False",
        "survived: gate.py admit: `not name` is False",
        "killed: gate.py count_up: `number == 3` is False",
        "undecided: gate.py greet: `name is None` is False",
    ]
    assert lines[-1].split() == ["2", "2", "1", "0", "in", "all"]
    assert (tmp_path / "gate.py").read_text() == SOURCE

    (tmp_path / "test_more.py").write_text("from gate import admit\ndef test_adult(): admit(18, 'Ben')")
    lines = run_mutants(tmp_path)
    assert [line for line in lines if line.startswith(("Control", "killed"))] == [
        "Control run: test_more.py",
        "killed: gate.py admit: `age < 18` has <=",
    ]
    assert lines[-1].split() == ["3", "1", "1", "0", "in", "all"]


def test_the_files_come_from_the_auditors_page() -> None:
    files = list_audited_files()
    assert {"protocol/folkmoot_protocol/council/epoch/door.py", "node/folkmoot/engine/tellers/teller.py"} <= set(files)
    assert [file for file in files if not (ROOT / file).is_file()] == []
