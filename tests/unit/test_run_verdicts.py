"""Tests that the verdict of a run depends on the code, and not on where or how the run was started."""

import sys

import pytest

from tests.support.files.source_files import ROOT
from tests.support.harness.planted_checkouts import plant, run

pytestmark = pytest.mark.slow

FAILS_ONCE = """
import pathlib, pytest

class InvariantError(AssertionError): pass

@pytest.fixture
def shared_moot(): pass

@pytest.mark.xdist_group("nodes")
def test_story():
    seen = pathlib.Path(__file__).with_suffix(".seen")
    if not seen.exists():
        seen.touch()
        raise TimeoutError("first " + "attempt")
"""


def test_plain_pytest_runs_quick_tests_in_utc_and_long_ones_only_by_name(tmp_path):
    source = "import pytest, time\ndef test_zone(): assert time.localtime(0).tm_hour == 0\n@pytest.mark.long\ndef test_long(): pass\n"
    plant(tmp_path, {"conftest.py": (ROOT / "tests/conftest.py").read_text(), "unit/test_both.py": source})
    assert "= 1 passed in" in run(tmp_path, sys.executable, "-m", "pytest").stdout
    assert "= 2 passed in" in run(tmp_path, sys.executable, "-m", "pytest", "tests/unit/test_both.py").stdout


def test_an_id_from_a_whole_run_names_the_same_test_alone(tmp_path):
    source = "import pytest\n@pytest.fixture(params=['motion'])\ndef offer(): pass\ndef test_attack(offer): pass\n"
    conftest = (ROOT / "tests/attacks/conftest.py").read_text()
    plant(tmp_path, {"attacks/__init__.py": "", "attacks/conftest.py": conftest, "attacks/test_one.py": source})
    name = run(tmp_path, sys.executable, "-m", "pytest", "-q", "--collect-only").stdout.splitlines()[0]
    assert "= 1 passed in" in run(tmp_path, sys.executable, "-m", "pytest", name).stdout


def test_stories_that_pass_in_their_second_run_are_listed(tmp_path):
    with_nodes = FAILS_ONCE.replace("test_story()", "test_story(shared_moot)")
    plant(tmp_path, {"network/test_nodes.py": FAILS_ONCE, "interop/test_program.py": with_nodes})
    done = run(tmp_path, "scripts/test", sys.executable, "-n", "2")
    assert done.returncode == 0, done.stdout
    for text in (done.stdout, (tmp_path / "build/flaky.log").read_text()):
        assert "FLAKY tests/network/test_nodes.py::test_story\n" in text
        assert "FLAKY tests/interop/test_program.py::test_story\n" in text
        assert "first attempt" in text


FAULTS = {
    "lasting": {"network/test_broken.py": "def test_broken(): assert False"},
    "unit": {"unit/test_module.py": FAILS_ONCE},
    "simulation": {"simulation/test_agreement.py": FAILS_ONCE},
    "invariant": {"network/test_disk.py": FAILS_ONCE.replace("TimeoutError", "InvariantError")},
    "many": {f"network/test_nodes_{number}.py": FAILS_ONCE for number in range(8)},
    "collection": {"network/test_unreadable.py": "raise ImportError"},
    "crash": {"network/test_worker.py": FAILS_ONCE.replace("raise T", "import os; os._exit(1); T")},
}


@pytest.mark.parametrize("fault", FAULTS)
def test_other_failures_fail_the_run(tmp_path, fault):
    plant(tmp_path, {"network/test_nodes.py": FAILS_ONCE, **FAULTS[fault]})
    done = run(tmp_path, "scripts/test", sys.executable, "-n", "1")
    assert done.returncode in (1, 2), done.stdout
    assert ("run once more" in done.stdout) == (fault == "lasting")
