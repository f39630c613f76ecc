"""Tests of how long a run waits for a test that hangs, and of how it measures and saves processor time."""

import os
import re
import sys

import pytest

from tests.support.harness.planted_checkouts import plant, run

pytestmark = pytest.mark.slow

HURRIED_TIMER = """
import faulthandler, threading
from tests.support.harness.hang_limit import *

start, timer = faulthandler.dump_traceback_later, {}
faulthandler.dump_traceback_later = lambda seconds, **options: timer.update(seconds=seconds, options=options)
faulthandler.cancel_dump_traceback_later = timer.clear

def hang():
    print(f"The limit is {timer['seconds']} s.", file=open(timer["options"]["file"], "w", closefd=False), flush=True)
    start(0.001, **timer["options"])
    threading.Event().wait()
"""
"""A `conftest.py` whose `hang` makes the running timer end at once. A short limit would also end a busy computer."""
IMPORTS = "import pathlib, pytest\nfrom tests.conftest import hang\n"
HANGS = {
    "collection": "hang()",
    "test": "def test_it(): hang()",
    "teardown after a failure": "@pytest.fixture\ndef node():\n    yield\n    hang()\ndef test_it(node): assert False",
}
HANG_IN_ONE_WORKER = """
import os
if os.environ["PYTEST_XDIST_WORKER"] == "gw1":
    pathlib.Path("collected").read_text()
    hang()
def test_it(): pass
"""
REPORT_COLLECTION = """
def pytest_xdist_node_collection_finished():
    open("collected", "w").close()
"""
LATE_FAILURE = """
@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(call):
    call.duration = 450
    return (yield)
"""
COSTLY_TEST = """
import subprocess, sys

WORK = "import sys, time\\nwhile time.process_time() < 0.3: pass\\nprint(flush=True)\\nsys.stdin.read()"
running = []

def test_replaced_functions(monkeypatch):
    monkeypatch.setattr("os.listdir", None)

def test_children():
    subprocess.run([sys.executable, "-c", WORK], stdin=subprocess.DEVNULL, check=True)
    running.append(subprocess.Popen([sys.executable, "-c", WORK], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
    running[0].stdout.readline()
"""
MEASURE = ("-p", "tests.support.harness.processor_time", "--processor-time=build/seconds.tsv")


def run_until_hang(folder, source, conftest=HURRIED_TIMER):
    """Run a story that hangs, and return the seconds for which the run would have waited."""
    plant(folder, {"conftest.py": conftest, "network/test_story.py": IMPORTS + source})
    done = run(folder, "scripts/test", sys.executable, "-n", "0")
    assert done.returncode == 1
    assert re.search(r"(?s)Timeout .* in hang\n.*test_story\.py", done.stderr), done.stdout + done.stderr
    return float(re.search(r"The limit is (\S+) s", done.stderr)[1])


@pytest.mark.parametrize("place", HANGS)
def test_a_hang_ends_the_run_within_ten_minutes_and_shows_where_it_is(tmp_path, place):
    assert run_until_hang(tmp_path, HANGS[place]) <= 600


def test_a_run_fails_if_only_one_worker_hangs_during_collection(tmp_path):
    """The other worker finishes first, and tells this one by a named pipe."""
    os.mkfifo(tmp_path / "collected")
    plant(
        tmp_path, {"conftest.py": HURRIED_TIMER + REPORT_COLLECTION, "unit/test_one.py": IMPORTS + HANG_IN_ONE_WORKER}
    )
    done = run(tmp_path, "scripts/test", sys.executable, "-n", "2")
    assert "no tests ran" in done.stdout
    assert done.returncode == 1


def test_workers_share_the_compilation_of_files_whose_assertions_still_show_values(tmp_path, monkeypatch):
    """pytest only lists the files beside the one that it runs, so it is the workers that compile them."""
    monkeypatch.delenv("PYTHONDONTWRITEBYTECODE", raising=False)
    files = {f"unit/test_{number}.py": "def test_it(): assert 1 + 1 == 3" for number in range(8)}
    conftest = "from tests.support.harness.shared_compilation import *"
    plant(tmp_path, {"conftest.py": conftest, "unit/test_unreadable.py": "def", **files})
    done = run(tmp_path, "scripts/test", sys.executable, "-n", "2", "tests/unit/test_0.py")
    assert "assert (1 + 1) == 3" in done.stdout
    assert len(list(tmp_path.glob("tests/unit/__pycache__/*.pyc"))) == len(files)


def test_a_mark_gives_a_test_longer(tmp_path):
    assert run_until_hang(tmp_path, f"@pytest.mark.hang_limit(1800)\n{HANGS['test']}") == 1800


def test_a_second_run_gets_only_the_time_that_the_first_has_left(tmp_path):
    source = "def test_it():\n    seen = pathlib.Path('seen')\n    assert seen.exists() or seen.touch()\n    hang()"
    assert run_until_hang(tmp_path, source, f"import pytest\n{HURRIED_TIMER}{LATE_FAILURE}") == 150


@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
def test_a_file_is_charged_for_its_ended_and_its_running_children(tmp_path):
    plant(tmp_path, {"unit/test_costly.py": COSTLY_TEST})
    done = run(tmp_path, "scripts/test", sys.executable, "-n", "1", *MEASURE)
    assert done.returncode == 0, done.stdout
    file, seconds = (tmp_path / "build/seconds.tsv").read_text().split()
    assert file == "tests/unit/test_costly.py"
    assert float(seconds) > 0.5, "each child has worked for 0.3 s of processor time, however fast the computer is"


def test_an_unfinished_run_saves_no_processor_time(tmp_path):
    plant(tmp_path, {"unit/test_two.py": "def test_a(): assert False\ndef test_b(): pass"})
    run(tmp_path, "scripts/test", sys.executable, "-n", "0", "--exitfirst", *MEASURE)
    assert not (tmp_path / "build/seconds.tsv").exists()
    run(tmp_path, "scripts/test", sys.executable, "-n", "0", *MEASURE)
    assert (tmp_path / "build/seconds.tsv").exists()
