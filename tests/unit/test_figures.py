"""Tests: `make figures` saves a run of the benchmarks, and the documents show that run."""

import json
import re
import subprocess

import pytest

from folkmoot_protocol.council.rules import NEWEST_RULES
from scripts.figures import SAVED_RUN, measure
from scripts.figures.documents import FIGURES, fill_figures, replace_headline, replace_tables
from scripts.figures.tables import RESULT_TABLES, describe_headline

_BENCH = """
import pathlib, sys
with open("../calls", "a") as calls:
    print(sys.argv[1], file=calls)
print('{"seconds": 0.123456}')
sys.exit(pathlib.Path("../broken-" + sys.argv[1]).exists())
"""


def test_the_tables_show_the_saved_run():
    for path, text in fill_figures().items():
        assert path.read_text() == text, "run: make docs"
    assert len(re.findall(r"(?m)^\|-", FIGURES.read_text())) == len(RESULT_TABLES) + 1, "a table is typed by hand"


def test_the_saved_run_is_complete_and_in_a_release_has_the_rules_of_new_councils():
    run = json.loads(SAVED_RUN.read_text())
    is_release = "\n## Unreleased\n" not in (FIGURES.parents[1] / "CHANGELOG.md").read_text()
    assert run["setup"]["rules"] == NEWEST_RULES or not is_release, "run: make figures"
    assert run["benchmarks"].keys() == set(measure.BENCHMARKS), "run: make figures"


@pytest.mark.parametrize("name", ["peers", "gate", "years", "secret", "old_federation"])
def test_close_comparisons_are_medians_of_several_runs(name):
    saved = json.loads(SAVED_RUN.read_text())["benchmarks"][name]
    assert saved["runs"] >= 3, f'run: make figures ARGS="{name} --runs 3"'


def test_a_table_is_replaced_and_a_missing_one_is_an_error(tmp_path):
    page = tmp_path / "page.md"
    rows = [("task", "time"), ("sync", "2 s")]
    page.write_text("Before\n\n| task | old |\n|---|---|\n| old | 1 |\n\n| other |\n")
    assert replace_tables(page, [rows]) == "Before\n\n| task | time |\n|---|---|\n| sync | 2 s |\n\n| other |\n"
    page.write_text("Before\n\n| other |\n")
    with pytest.raises(ValueError, match="exactly one table"):
        replace_tables(page, [rows])


def test_the_headline_is_replaced_and_a_missing_one_is_an_error(tmp_path):
    times = {"folkmoot": 2.04, "orbitdb": 250, "hypercore": 0.51}
    peers = {name: {"fresh": {"cpu": cpu}, "back": {"cpu": cpu}} for name, cpu in times.items()}
    headline = describe_headline({"peers": {"entries": 5000, "times": 100, **peers}})
    page = tmp_path / "page.md"
    page.write_text("Before\nIn [the benchmarks](docs/figures.md), old.\nAfter\n")
    assert replace_headline(page, headline).splitlines() == [
        "Before",
        "In [the benchmarks](docs/figures.md), syncing 5,000 signed texts takes 2 s of processor time "
        "(hypercore 510 ms, OrbitDB 250 s), and a restart 20 ms (hypercore 5.1 ms).",
        "After",
    ]
    page.write_text("Before\n")
    with pytest.raises(ValueError, match="needs a line"):
        replace_headline(page, headline)


def test_a_run_continues_after_a_failure_but_never_mixes_commits(tmp_path, monkeypatch):
    monkeypatch.setattr(measure, "BENCHMARKS", ("first", "second"))
    checkout = tmp_path / "checkout"
    (checkout / "bench").mkdir(parents=True)
    for name, text in {"bench/__init__.py": "", "bench/__main__.py": _BENCH, ".gitignore": "__pycache__"}.items():
        (checkout / name).write_text(text)

    def commit():
        git = ["git", "-c", "user.name=Ada", "-c", "user.email=ada@example.org"]
        for words in ("init", "add .", "commit --no-gpg-sign -m change"):
            subprocess.run([*git, *words.split()], cwd=checkout, check=True, capture_output=True)

    def read_saved():
        saved = json.loads((checkout / "bench/results.json").read_text())
        return {name: one["result"] for name, one in saved["benchmarks"].items()}

    commit()
    (tmp_path / "broken-first").touch()
    with pytest.raises(SystemExit, match="failed: first"):
        measure.main([], checkout)
    assert read_saved() == {"second": {"seconds": 0.1235}}
    (tmp_path / "broken-first").unlink()
    measure.main([], checkout)
    assert read_saved().keys() == {"first", "second"}
    assert (tmp_path / "calls").read_text().split() == ["first", "second", "first"]

    (checkout / "faster.py").touch()
    with pytest.raises(SystemExit, match="Commit these changes first"):
        measure.main(["first"], checkout)
    commit()
    measure.main(["first"], checkout)
    assert read_saved().keys() == {"first"}
