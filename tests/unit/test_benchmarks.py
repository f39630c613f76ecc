"""Tests that the benchmarks still run, at their smallest sizes. No times are checked."""

import gc
import json
import math
import re
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from bench import book, secret, years
from bench.__main__ import list_benchmarks
from bench._asked import find_revised_proposal
from bench._village import BenchCouncil
from bench._years import Commune
from protocol.council.rules import NEWEST_RULES
from tests.network.lab import IS_AVAILABLE

ROOT = Path(__file__).parents[2]


@pytest.fixture(autouse=True)
def collect_garbage_again():
    """Undo that the benchmarks exempt all objects from garbage collection, as a node does after its start."""
    yield
    gc.unfreeze()


@pytest.mark.slow
def test_years_gets_an_answer_from_every_page_and_every_route_of_the_api(tmp_path):
    """If a new route fails here, give its placeholder a value in `bench/_asked.py`, or list it there as unused."""
    result = years._create_and_measure(tmp_path / "home", 1, quick=True)
    assert {"…/p/{proposal}", "API …/proposals/{proposal}"} <= result["pages"].keys()
    assert "the first after a comment" in "".join(years._lines(result, result))


@pytest.mark.slow
def test_the_councils_of_benchmarks_have_the_rules_of_new_councils_and_all_their_members():
    councils = [Commune(1, 0.001).council, BenchCouncil(3).council, secret._SimulatedCouncil(4).council]
    assert {one.charter.behaviour.version for one in councils} == {NEWEST_RULES}
    assert [len(one.head.members) for one in councils] == [45, 3, 4]


@pytest.mark.slow
def test_the_house_rules_of_years_have_the_stated_size():
    """One more comment is on the talk that follows them."""
    council = Commune(1, 0.001).council
    rules = find_revised_proposal(council)
    assert len(rules.versions) == 20
    assert len(council.beside.suggestions(*rules.versions)) == 50
    assert sum(remark.time >= rules.versions[rules.id].time for remark in council.talk.remarks.values()) == 200 + 1
    assert rules.id not in council.head.adopted


@pytest.mark.slow
def test_book_opens_each_page_and_writes_each_export():
    result = book._measure(24)
    assert list(result["pages"]) == ["hours", "money", "till", "year"]
    assert len(result["files"]) == 8


def list_items(value):
    """Return `(key, value)` for everything in a result, at any depth. The items of a list have the key None."""
    items = (
        value.items() if isinstance(value, dict) else [(None, one) for one in value] if isinstance(value, list) else []
    )
    return [item for key, inner in items for item in [(key, inner), *list_items(inner)]]


@pytest.mark.long
@pytest.mark.slow  # Some wait for minutes. At the end of a run, no other test would use that time.
@pytest.mark.parametrize("name", list_benchmarks())
def test_a_quick_run_gives_the_figures_that_the_benchmark_describes(name):
    """Each runs in a process of its own, since benchmarks change the garbage collector and the cores that they use."""
    if name == "homes" and not IS_AVAILABLE:
        pytest.skip("needs root, ip, nft and conntrack")
    command = [sys.executable, "-m", "bench", name, "--quick", "--json"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    result, module = json.loads(done.stdout), import_module(f"bench.{name}")
    items = list_items(result)
    figures = [value for _, value in items if type(value) in (int, float)]
    assert any(figures)
    assert all(map(math.isfinite, figures))
    described = set(re.findall(r"`([a-z][a-z0-9_]*)`", module.run.__doc__))
    assert described <= {key for key, _ in items}, "the docstring of `run` names keys that the result lacks"
    assert re.search("[0-9]", module.table(result))


def test_every_benchmark_that_the_figures_name_exists():
    commands = re.findall(r'make bench ARGS=("[^"]+"|\w+)', (ROOT / "docs" / "figures.md").read_text())
    named = {word for command in commands for word in re.findall(r"(?<![-\w])[a-z_]+", command)}
    assert "ingest" in named
    assert named <= set(list_benchmarks())
