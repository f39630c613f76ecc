"""`moot year close` guesses no doubtful last day, and keeps the years that the previous release closed."""

from pathlib import Path

import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.formats.parsing.dates import today
from tests.support.harness.releases import RELEASE_0_6
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, run_in_thread, run_previous_release

pytestmark = pytest.mark.slow
YEAR = today(now_ms()).year - 1


def found_council(home: Home) -> None:
    home.person("ana")
    charter = ("--min", "1", "--notice", "0", "--discussion", "0", "--grace", "1s")
    home.sign("council", "found", "--name", "Mill", "--reason", "few", *charter)


def import_payments(home: Home, *days: str, options: tuple[str, ...] = ()) -> None:
    file = home.path.with_name("statement.csv")
    rows = "".join(f"{day},Novak,rent,50.00,EUR\n" for day in days)
    file.write_text("Date,Name,Description,Amount,Currency\n" + rows)
    home.sign("year", "bank", str(file), "--place", "bank", "--is", "Novak=ours:house", *options, "--write")


def close_year(home: Home, title: str, *options: str) -> str | None:
    """Propose and adopt a report, and return its last day."""
    closing = home.sign("year", "close", title, *options, "--json").json
    key = ("--attached", closing["attached"]) if "attached" in closing else ()
    home.sign("assent", closing["proposal"], *key)
    assert home.moot("show", closing["proposal"], "--wait", "adopted", "--seconds", PATIENCE).code == 0
    return closing.get("until")


def assert_asks_for(home: Home, last_day: str) -> None:
    refused = home.moot("year", "close", "Our year", passphrase=PASSPHRASE)
    assert refused.code == 1
    assert f"--until {last_day}" in refused.err


def test_without_a_last_day_a_report_stays_within_a_calendar_year(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        found_council(ana)
        import_payments(ana, f"{YEAR - 1}-03-01", f"{YEAR - 1}-09-01", f"{YEAR}-03-01")
        assert_asks_for(ana, f"{YEAR - 1}-12-31")
        close_year(ana, "Spring", "--until", f"{YEAR - 1}-06-30")
        assert_asks_for(ana, f"{YEAR}-06-30")


def test_a_year_that_an_earlier_release_closed_keeps_its_totals(tmp_path: Path) -> None:
    spans = [(), *(("--since", f"{year}-01-01", "--until", f"{year}-12-31") for year in (YEAR - 1, YEAR))]

    def read_reports(home: Home) -> list[dict[str, object]]:
        return [home.moot("year", "report", *span, "--json").json for span in spans]

    with run_previous_release(tmp_path / "ana", RELEASE_0_6) as ana:
        found_council(ana)
        import_payments(ana, f"{YEAR - 1}-03-01", f"{YEAR}-01-02", options=("--before", "1000"))
        close_year(ana, "Old year")
        import_payments(ana, f"{YEAR}-12-20")
        before = read_reports(ana)
    assert [report["end"] for report in before] == [115_000, 105_000, 115_000]
    with run_in_thread(tmp_path / "ana") as node:
        assert read_reports(node.home) == before
        assert close_year(node.home, "New year") == f"{YEAR}-12-31"
        assert read_reports(node.home)[1:] == before[1:]
