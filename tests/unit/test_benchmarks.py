"""Tests that the benchmarks still run, at their smallest sizes. No times are checked."""

import json
import math
import re
import subprocess
import sys
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

from bench import book, secret, years
from bench.__main__ import list_benchmarks
from bench._asked import find_revised_proposal
from bench._village import BenchCouncil
from bench._years import Commune
from folkmoot_protocol.council.rules import NEWEST_RULES
from tests.network.lab import IS_AVAILABLE
from tests.support.harness.repetitions import covered_by, repetitions

ROOT = Path(__file__).parents[2]
TWO_AGES = ("book", "years")
"""Benchmarks that repeat one measurement for one year and for ten."""
IN_NEW_PROCESS = ("certificate", "federation", "gossip", "homes", "ingest", "phones", "rooms", "spread")
"""Benchmarks that change or multiply their process, or have real deadlines. The rest use what the tests have loaded."""
WITH_BROWSERS = ("copies", "loading", "meeting")
"""Benchmarks that start Playwright, which may already run in this process."""
WITH_PRELOADED_NODES = ("commands", "demo", "hall", "heard", "idle")
IN_CI = ("certificate", "commands", "counting")
"""Benchmarks that run in three different ways. The others repeat steps of the product that have their own tests."""
USE_PRELOADED_NODES = """
import sys
from pathlib import Path

from bench.__main__ import main
from tests.pages import halls
from tests.support.harness.clocks import Clock
from tests.warm_moot.launcher import PreloadedMoot

folder = Path(sys.argv[1])
halls.default_moot = PreloadedMoot(folder, Clock(folder / "clock"))
sys.executable = halls.default_moot.python
sys.exit(main(sys.argv[2:]))
"""


@cache
def build_commune():
    """Return the commune of a quick run of `years`, which no test may change."""
    return Commune(1, 0.001)


@pytest.mark.slow
@pytest.mark.xdist_group("years")
def test_years_gets_an_answer_from_every_page_and_every_route_of_the_api(tmp_path, monkeypatch):
    """If a new route fails here, give its placeholder a value in `bench/_asked.py`, or list it there as unused."""
    monkeypatch.setattr(years, "Commune", lambda *_: build_commune())
    result = years._create_and_measure(tmp_path / "home", 1, quick=True)
    assert {"…/p/{proposal}", "API …/proposals/{proposal}"} <= result["pages"].keys()
    assert "the first after a comment" in "".join(years._lines(result, result))
    check_result("years", {"one": result, "ten": result})


@pytest.mark.slow
@pytest.mark.xdist_group("years")
def test_the_councils_of_benchmarks_have_the_rules_of_new_councils_and_all_their_members():
    councils = [build_commune().council, BenchCouncil(3).council, secret._SimulatedCouncil(4).council]
    assert {one.charter.behaviour.version for one in councils} == {NEWEST_RULES}
    assert [len(one.head.members) for one in councils] == [45, 3, 4]


@pytest.mark.slow
@pytest.mark.xdist_group("years")
def test_the_house_rules_of_years_have_the_stated_size():
    """One more comment is on the talk that follows them."""
    council = build_commune().council
    rules = find_revised_proposal(council)
    assert len(rules.versions) == 20
    assert len(council.annotations.suggestions(*rules.versions)) == 50
    assert (
        sum(remark.time >= rules.versions[rules.id].time for remark in council.discussion.remarks.values()) == 200 + 1
    )
    assert rules.id not in council.head.adopted


@pytest.mark.slow
def test_book_opens_each_page_and_writes_each_export():
    result = book._measure(24)
    assert list(result["pages"]) == ["hours", "money", "till", "year"]
    assert len(result["files"]) == 8
    check_result("book", {"1": result, "10": result, "start": book._starts(10)})


def list_items(value):
    """Return `(key, value)` for everything in a result, at any depth. The items of a list have the key None."""
    items = (
        value.items() if isinstance(value, dict) else [(None, one) for one in value] if isinstance(value, list) else []
    )
    return [item for key, inner in items for item in [(key, inner), *list_items(inner)]]


def run_in_new_process(name, program=("-m", "bench")):
    command = [sys.executable, *program, name, "--quick", "--json"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def check_result(name, result):
    """Check that a result has the figures that its benchmark describes, and can be shown as JSON and as a table."""
    module = import_module(f"bench.{name}")
    result = json.loads(json.dumps(result))
    items = list_items(result)
    figures = [value for _, value in items if type(value) in (int, float)]
    assert any(figures)
    assert all(map(math.isfinite, figures))
    described = set(re.findall(r"`([a-z][a-z0-9_]*)`", module.run.__doc__))
    assert described <= {key for key, _ in items}, "the docstring of `run` names keys that the result lacks"
    assert re.search("[0-9]", module.table(result))


@pytest.mark.long
@pytest.mark.slow
@pytest.mark.parametrize(
    "name", repetitions([*IN_CI, *sorted({*list_benchmarks()} - {*IN_CI, *TWO_AGES})], quick=0, long=len(IN_CI))
)
def test_a_quick_run_gives_the_figures_that_the_benchmark_describes(name, request, monkeypatch):
    if name == "homes" and not IS_AVAILABLE:
        pytest.skip("needs root, ip, nft and conntrack")
    if name in IN_NEW_PROCESS:
        result = run_in_new_process(name)
    elif name in WITH_BROWSERS:
        moot = request.getfixturevalue("real_time_moot")
        result = run_in_new_process(name, ("-c", USE_PRELOADED_NODES, moot.folder))
    else:
        module = import_module(f"bench.{name}")
        monkeypatch.chdir(ROOT)
        if name in WITH_PRELOADED_NODES:
            request.getfixturevalue("preloaded_commands")
            monkeypatch.setattr("tests.pages.halls.default_moot", request.getfixturevalue("real_time_moot"))
        result = module.run(quick=True)
    check_result(name, result)


@covered_by(
    "tests/unit/test_benchmarks.py::test_book_opens_each_page_and_writes_each_export",
    "tests/unit/test_benchmarks.py::test_years_gets_an_answer_from_every_page_and_every_route_of_the_api",
)
@pytest.mark.parametrize("name", TWO_AGES)
def test_a_quick_run_gives_the_figures_for_both_ages(name):
    check_result(name, run_in_new_process(name))


@pytest.mark.slow
def test_every_benchmark_can_be_imported():
    for name in list_benchmarks():
        assert import_module(f"bench.{name}").run.__doc__, name


def test_every_benchmark_that_the_figures_name_exists():
    commands = re.findall(r'make bench ARGS=("[^"]+"|\w+)', (ROOT / "docs" / "figures.md").read_text())
    named = {word for command in commands for word in re.findall(r"(?<![-\w])[a-z_]+", command)}
    assert "ingest" in named
    assert named <= set(list_benchmarks())
