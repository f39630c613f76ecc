"""Tests of `moot count` with real elections whose results are known.

The data are not part of the project. Where they are absent these tests are skipped.
"""

import json
from collections.abc import Callable
from decimal import Decimal
from pathlib import Path

import pytest

from folkmoot import command_line as cli
from tests.oracles.published_elections import BUDGETS, TIDEMAN, WARDS, needs_budgets, needs_tideman, needs_wards
from tests.support.harness.repetitions import repetitions

pytestmark = pytest.mark.oracle


Count = Callable[..., dict[str, object]]


def divide_files(files: list[Path]) -> list[object]:
    """Return all files as parameters of a test, of which `make test` and CI count only a few.

    `test_published_counts` counts all of them without the command.
    """
    ordered = [file for start in range(8) for file in files[start::8]]
    cases = repetitions(ordered, quick=len(files[::8]), long=1)
    return [pytest.param(file, id=file.stem, marks=case.marks) for file, case in zip(ordered, cases, strict=True)]


@pytest.fixture
def count(capsys: pytest.CaptureFixture[str]) -> Count:
    def run(file: Path, rule: str, *options: str) -> dict[str, object]:
        with pytest.raises(SystemExit) as end:
            cli.main(["count", str(file), "--rule", rule, "--json", *options])
        output = capsys.readouterr()
        assert (end.value.code, output.err) == (0, "")
        result = json.loads(output.out)
        assert isinstance(result, dict)
        return result

    return run


def load_expected(file: Path) -> dict[str, object]:
    result = json.loads(file.with_suffix(".json").read_text("utf-8"))
    assert isinstance(result, dict)
    return result


@needs_wards
@pytest.mark.parametrize("ward", divide_files(WARDS))
def test_ward_has_its_published_winners(ward: Path, count: Count) -> None:
    published, result = load_expected(ward), count(ward, "stv-scottish/1")
    assert isinstance(result["elected"], list)
    assert sorted(result["elected"]) == published["elected"]
    assert result["ties"] is None
    assert isinstance(result["rounds"], list)
    assert isinstance(published["stages"], list)
    deviations = 0
    for stage, row in zip(result["rounds"], published["stages"], strict=True):
        for votes, text in zip(stage, row, strict=True):
            assert len(votes.partition(".")[2]) == 5
            places = len(text.partition(".")[2])
            deviations += abs(Decimal(votes) - Decimal(text)) * 2 > Decimal(1).scaleb(-places)
    # One published figure lacks its last digit; `test_published_counts` names it.
    assert deviations == (1 if ward.stem == "glasgow_2017_ward11" else 0)


@needs_tideman
@pytest.mark.parametrize("unranked", ["implicit", "explicit"])
@pytest.mark.parametrize("file", divide_files(TIDEMAN))
def test_schulze_ranking_is_the_published_one(file: Path, unranked: str, count: Count, tmp_path: Path) -> None:
    text = file.read_text("utf-8")
    header = "#/Implicit Ranking: true"
    assert header in text
    copy = tmp_path / file.name
    copy.write_text(text.replace(header, header if unranked == "implicit" else "#/Implicit Ranking: false"), "utf-8")
    for method, rule in (("Winning", "schulze-winning/1"), ("Margin", "schulze-margins/1")):
        ranking = load_expected(file)[f"Schulze {method}/{unranked}"]
        assert isinstance(ranking, str)
        tiers = count(copy, rule)["ranking"]
        assert isinstance(tiers, list)
        assert [sorted(tier) for tier in tiers] == [sorted(tier.split(" = ")) for tier in ranking.split(" > ")]


@pytest.mark.slow
@needs_budgets
@pytest.mark.parametrize("utility", ["cost", "cardinality"])
@pytest.mark.parametrize("file", BUDGETS, ids=lambda path: path.stem)
def test_equal_shares_finds_every_expected_tied_outcome(file: Path, utility: str, count: Count) -> None:
    outcomes = load_expected(file)[f"equal shares, {utility} utility: every tied outcome"]
    assert isinstance(outcomes, list)
    result = count(file, f"equal-shares-{utility}/1", "--all-ties")
    assert isinstance(result["ties"], dict)
    assert result["ties"]["complete"]
    assert sorted(result["ties"]["outcomes"]) == sorted(sorted(outcome) for outcome in outcomes)
    assert isinstance(result["elected"], list)
    assert sorted(result["elected"]) in result["ties"]["outcomes"]
