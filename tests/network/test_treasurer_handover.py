"""Test of a treasurer's year: contributions, the bank's files, a report that closes the year, and a successor."""

from pathlib import Path
from typing import TypeVar

import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.features.accounts.schemas import ClosingAnswer, YearAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.maintenance import HeadsAnswer
from tests.support.nodes.homes import PATIENCE, Home, two_members

pytestmark = [pytest.mark.long]

T = TypeVar("T")
HEAD = "Buchungstag;Name Zahlungsbeteiligter;Verwendungszweck;Betrag;Waehrung\n"
HOMES = ("flat 01", "flat 02", "flat 03")


def build_bank_file(month: int) -> str:
    """Return a bank's file with the payments of a month and of the month before it, as people often download them."""
    rows = []
    for number in (month - 1, month):
        if number:
            rows += [f"03.{number:02}.2026;P. {home[-1]};{home} month {number};50,00;EUR" for home in HOMES]
            rows.append(f"14.{number:02}.2026;Sure Insurance;policy;-{30 + number},00;EUR")
    return HEAD + "\n".join(rows) + "\n"


def query_council(home: Home, answer: type[T], path: str) -> T:
    (council,) = home.client().get("/v1/councils", list[CouncilLine])
    return home.client().get(f"/v1/councils/{council.council}/{path}", answer)


def test_treasurer_imports_payments_closes_the_year_and_hands_over(tmp_path: Path) -> None:
    homes, file = tmp_path / "homes.csv", tmp_path / "bank.csv"
    homes.write_text("".join(f"{home};50\n" for home in HOMES))
    with two_members(tmp_path, "--min", "2", "--notice", "0", "--discussion", "0", "--grace", "1s") as (ana, ben):
        ana.sign("year", "due", str(homes), "--unit", "EUR", "--for", "house", "--write")
        for month in range(1, 5):
            file.write_text(build_bank_file(month), encoding="cp1252")
            assignment = ("--is", "Sure Insurance=ours:house", "--encoding", "cp1252") if month == 1 else ()
            assert "Whose is this?" not in ana.sign("year", "bank", str(file), *assignment, "--write").out
            if month > 1:
                ana.sign("year", "due", "--write")
        sums = query_council(ana, YearAnswer, "year")
        assert (sums.start, sums.end, sums.owed, sums.owing) == (0, 4 * 15000 - 13000, 0, 0)

        closed = ana.sign("year", "close", "Spring 2027", "--until", today(now_ms()).isoformat(), "--json").json
        assert closed["entries"] == 4 + 4 * 4
        ana.sign("assent", closed["proposal"], "--attached", closed["attached"])
        assert ben.moot("show", closed["proposal"], "--wait", "moved", "--seconds", PATIENCE).code == 0
        ben.sign("assent", closed["proposal"], "--attached", closed["attached"], "--wait", "--seconds", PATIENCE)
        assert ana.moot("show", closed["proposal"], "--wait", "adopted", "--seconds", PATIENCE).code == 0
        (period,) = query_council(ana, ClosingAnswer, "year/closing").closed
        assert (period.title, period.entries) == ("Spring 2027", 20)
        assert query_council(ana, YearAnswer, "year").start == sums.end, "what is told next begins where that has ended"

        office = ana.sign("motion", "office", "treasurer", "ben", "--json").json["motion"]
        assert ben.moot("show", office, "--wait", "moved", "--seconds", PATIENCE).code == 0
        ben.sign("assent", office, "--wait", "--seconds", PATIENCE)
        file.write_text(build_bank_file(5).replace("P. 1;flat 01 month 5", "P. 1;May"))
        forgotten = ana.sign("year", "bank", str(file), "--write").out
        assert "P. 1: flat 01" in forgotten, "the bank's name for a payer is remembered"
        assert query_council(ana, YearAnswer, "year").end == sums.end, (
            "what the last treasurer still brings waits for the next one's yes"
        )
        heads = query_council(ana, HeadsAnswer, "heads")
        ben.client().wait(None, lambda: query_council(ben, HeadsAnswer, "heads") == heads or None, int(PATIENCE))
        output = ben.sign("year", "bank", str(file), "--write").out
        assert "8 lines are already in the accounts." in output, "four of April, and the four that wait for a yes"
        assert query_council(ben, YearAnswer, "year").end == sums.end + 15000 - 3500
