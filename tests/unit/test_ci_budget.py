"""Tests that CI's tests stay within their budget of processor time, which is estimated without a clock."""

import sys
from pathlib import Path

import pytest

from scripts.ci_costs import Cost, count_functions, estimate_seconds, main, read_table, renew_table

ROOT = Path(__file__).parents[2]
MAX_CORE_MINUTES = 80.0
"""The budget, in the units of `tests/costs.tsv`. Raise it only in a commit of its own, which says why."""
TABLE = {
    "tests/pages/test_votes.py": Cost(60, 10),
    "tests/pages/test_joining.py": Cost(45, 5),
    "tests/pages/test_repeated.py": Cost(0, 0),
    "tests/unit/log/test_dag.py": Cost(3, 12),
}


def test_the_tests_fit_the_budget():
    minutes = sum(estimate_seconds(read_table(ROOT), count_functions(ROOT)).values()) / 60
    assert minutes <= MAX_CORE_MINUTES, "see 'The budget' in docs/testing.md"


@pytest.mark.parametrize(
    ("file", "functions", "seconds"),
    [
        ("tests/pages/test_votes.py", 13, 78),
        ("tests/pages/test_votes.py", 0, 0),
        ("tests/pages/test_new.py", 2, 14),
        ("tests/pages/test_repeated.py", 1, 7),
        ("tests/unit/new/test_new.py", 8, 2),
        ("tests/new/test_new.py", 5, 20),
    ],
)
def test_a_function_costs_the_average_of_its_file_or_its_nearest_folder(file, functions, seconds):
    assert estimate_seconds(TABLE, {file: functions}) == {file: seconds}


@pytest.mark.parametrize("slowness", [1, 2])
def test_a_renewed_table_shows_slower_and_larger_files_whatever_the_speed_of_the_computer(slowness):
    table = {**TABLE, "tests/life/test_life.py": Cost(20, 4)}
    expected = {
        "tests/pages/test_votes.py": Cost(200, 10),
        "tests/pages/test_joining.py": Cost(45, 5),
        "tests/pages/test_repeated.py": Cost(0, 0),
        "tests/unit/log/test_dag.py": Cost(3, 12),
        "tests/life/test_life.py": Cost(90, 6),
        "tests/package/test_shipping.py": Cost(0, 2),
    }
    counts = {file: cost.functions for file, cost in expected.items()}
    measured = {file: slowness * cost.seconds for file, cost in expected.items() if cost.seconds}
    assert renew_table(table, counts, measured) == expected


def test_the_table_is_renewed_only_from_all_parts_of_an_ordinary_run(tmp_path, monkeypatch, capsys):
    source = "def test_a(): ...\n@{}('a')\ndef test_b(): ...\nclass TestC:\n    async def test_c(self): ...\n"
    (tmp_path / "tests/unit").mkdir(parents=True)
    (tmp_path / "tests/unit/test_one.py").write_text(source.format("covered_by"))
    folder = tmp_path / "build/processor-time"
    folder.mkdir(parents=True)
    for part, seconds in {"first": 1, "quick": 20, "extra": 300}.items():
        (folder / f"{part}.tsv").write_text(f"tests/unit/test_one.py\t{seconds}\n")
    monkeypatch.setattr(sys, "argv", ["ci_costs"])
    main(tmp_path)
    assert "321.0 s 100%  tests/unit/\n" in capsys.readouterr().out
    monkeypatch.setattr(sys, "argv", ["ci_costs", "--renew"])
    with pytest.raises(SystemExit, match="1"):
        main(tmp_path)
    assert "did not finish long." in capsys.readouterr().err
    assert read_table(tmp_path) == {}
    (folder / "long.tsv").write_text("tests/unit/test_one.py\t4.5\n")
    main(tmp_path)
    assert read_table(tmp_path) == {"tests/unit/test_one.py": Cost(25.5, 2)}
