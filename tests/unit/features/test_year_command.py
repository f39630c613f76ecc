"""Tests of `moot year`, which imports each line of a bank statement once and asks only about new payers."""

from pathlib import Path

import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.formats.parsing.dates import today
from folkmoot.views.schemas import CouncilLine
from tests.support.nodes.homes import PASSPHRASE, run_in_thread

HEAD = "Buchungstag;Name Zahlungsbeteiligter;Verwendungszweck;Betrag;Waehrung;Saldo nach Buchung\n"
MAY = (
    "03.05.2027;N. Novak;flat 07 May;50,00;EUR;150,75\n04.05.2027;Ada;May;50,00;EUR;200,75\n"
    "14.05.2027;Stadtwerke;power;-30,00;EUR;170,75\n15.05.2027;;;0,00;EUR;170,75\n"
)
JUNE = "14.05.2027;Stadtwerke;power;-30,00;EUR;170,75\n02.06.2027;N. Novak;June;50,00;EUR;220,75\n14.06.2027;Stadtwerke;power;-31,50;EUR;189,25\n"


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_only_new_payers_are_asked_about_and_each_line_is_written_once(tmp_path: Path) -> None:
    may, june = tmp_path / "may.csv", tmp_path / "june.csv"
    may.write_text(HEAD + MAY)
    june.write_text(HEAD + JUNE, encoding="cp1252")
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--reason", "few")
        asked = ana.moot("year", "bank", str(may))
        assert (asked.code, asked.err) == (0, "")
        assert asked.out.count("Whose is this?") == 3
        assert "--is 'N. Novak=home:flat 07'" in asked.out
        told = ("--is", "N. Novak=home:flat 07", "--is", "Stadtwerke=ours:power")
        first = ana.sign("year", "bank", str(may), *told, "--write").out
        assert "2027-05-03  €50.00  N. Novak: flat 07\n" in first
        assert first.count("Whose is this?") == 1
        second = ana.moot("year", "bank", str(june)).out
        assert "2027-06-02  €50.00  N. Novak: flat 07\n2027-06-14  -€31.50  Stadtwerke: power\n" in second
        assert "1 line is already in the accounts." in second
        ana.sign("year", "bank", str(june), "--write")
        for file in (may, june):
            ana.sign("year", "bank", str(file), "--write")
        ana.sign("year", "bank", str(may), "--is", "Ada=ana", "--write")
        known = "On 2027-05-14, both the bank and our accounts show €170.75.\n3 lines are already in the accounts.\n"
        assert ana.moot("year", "bank", str(may)).out == known
        (council,) = ana.client().get("/v1/councils", list[CouncilLine])
        table = b"".join(ana.client().read(f"/v1/councils/{council.council}/book/money.csv"))
        rows = [line.split(",") for line in table.decode("utf-8-sig").splitlines()[1:]]
        assert sorted(row[5] for row in rows if row[3] == "bank") == [
            "-100.75",
            "-50.00",
            "-50.00",
            "-50.00",
            "30.00",
            "31.50",
        ]
        assert {row[3] for row in rows} == {"bank", "flat 07", "power", "ana", "all of us"}
        refused = ana.moot("year", "bank", str(may), "--is", "Nobody=home:flat 1")
        assert (refused.code, refused.out) == (1, "")
        june_first = tmp_path / "homes.csv"
        june_first.write_text("home;gives\nflat 07;50\nflat 08;60,50\n")
        looked = ana.moot("year", "due", str(june_first), "--unit", "EUR", "--for", "house").out
        assert "flat 08: €60.50\n€110.50 from 2 households. Nothing has been recorded yet." in looked
        ana.sign("year", "due", str(june_first), "--unit", "EUR", "--for", "house", "--write")
        again = ana.sign("year", "due", "--gone", "flat 08", "--write")
        assert "The households have already been asked for this month's contributions" in again.err
        assert "€50.00 from 1 household. Recorded.\n" in again.out
        told = ana.moot("year", "report", "--since", "2027-05-01").out
        assert told.splitlines() == [
            "We began with €100.75 in cash and at the bank.",
            "€150.00 came in.",
            "- everything else: €50.00",
            "- contributions: €100.00",
            "€61.50 went out.",
            "- power: €61.50",
            "There is €189.25 now.",
            "- bank: €189.25",
            "This is ours to spend, once everything still due has come in:",
            "- for any purpose: €39.25",
            "- house: €160.50",
            "We owe €50.00 to 1 person or household.",
            "€60.50 is still to come from 1 person or household.",
            "€61.50 was paid without a decision being named.",
        ]
        drawn = ana.moot("year", "sample", "2", "--lot", "6 from 49").out
        assert drawn == ana.moot("year", "sample", "2", "--lot", "6 from 49").out
        assert "no receipt" in drawn
        sheet = ana.moot("year", "sheet", "2027-05").out.splitlines()
        assert sheet[:3] == ["Mill, May 2027", "We began with €100.75 in cash and at the bank.", "€100.00 came in."]
        assert "There was €170.75 at the end." in sheet
        power = next(row[8] for row in rows if row[5] == "31.50")
        assert ana.sign("year", "undo", power).out == "Undone. Now record the right details.\n"
        again = ana.moot("year", "undo", power, passphrase=PASSPHRASE)
        assert "This entry has already been undone" in again.err
        assert "€30.00 went out.\n" in ana.moot("year", "report").out
        assert ana.moot("till", "decisions").out == "€30.00 was paid without a decision being named.\n"
        ana.sign("till", "put", "20", "--household", "flat 08")
        ana.sign("till", "put", "40.50")
        due, _, payment = ana.moot("year", "settle").out.splitlines()
        assert due == "flat 08: €40.50 due"
        ana.sign("year", "settle", payment.split()[0], "--household", "flat 08")
        assert ana.moot("year", "settle").out == "No contribution is due.\n"


def test_the_banks_balance_is_shown_beside_the_books_and_a_line_can_be_split(tmp_path: Path) -> None:
    file, homes = tmp_path / "file.csv", tmp_path / "homes.csv"
    homes.write_text("home,EUR\nflat 1,50\nflat 2,60\n")
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--reason", "few")
        ana.sign("year", "due", str(homes), "--for", "house", "--write")
        # A payment that names a household is assigned to it only if the amount is exactly what it owes.
        file.write_text(
            "Date,Name,Text,Amount,Balance\n2027-03-02,Novak,flat 1,50.00,150.00\n2027-03-03,Otto,flat 2,70.00,220.00\n"
        )
        first = ana.moot("year", "bank", str(file), "--unit", "EUR").out
        assert "2027-03-02  €50.00  Novak: flat 1\nBefore these payments there was €100.00 at the bank.\n" in first
        assert "Whose is this? 2027-03-03  €70.00  Otto flat 2 Perhaps flat 2.\n" in first
        wrote = ana.sign("year", "bank", str(file), "--unit", "EUR", "--by-name", "--write").out
        assert wrote.endswith("On 2027-03-03, both the bank and our accounts show €220.00.\n")

        rows = "2027-04-02,Novak,April,50.00,270.00\n2027-04-03,Otto,April,70.00,340.00\n2027-04-05,Power,bill,-30.00,310.00\n"
        more = "2027-04-06,Sure,bill,-10.00,300.00\n2027-04-09,Tea,tea,-9.00,286.00\n"
        file.write_text("Date,Name,Text,Amount,Balance\n" + rows + more)
        shared = ("--is", "2027-04-03 Otto=home:flat 1=20 + home:flat 2", "--is", "Novak=later")
        told = ana.sign("year", "bank", str(file), "--unit", "EUR", *shared, "--write").out
        assert "2027-04-03  €70.00  Otto: flat 1 + flat 2\n" in told
        assert "our accounts show €291.00: that is €5.00 too much." in told, "the file lacks a fee of 5.00"
        assert "Novak" in ana.moot("year", "bank", str(file), "--unit", "EUR").out, "it is new until it is written down"
        assert (
            "do not add up to the payment"
            in ana.moot(
                "year", "bank", str(file), "--is", "Novak=home:flat 1=20", "--unit", "EUR", passphrase=PASSPHRASE
            ).err
        )

        file.write_text(
            "Date,Name,Text,Amount,Currency\n2027-04-20,A. Roth,van,250.00,EUR\n2027-04-21,A. Roth,tea,3.00,EUR\n"
        )
        split = ana.moot("year", "bank", str(file), "--is", "A. Roth=shares:ana + home:flat 1", passphrase=PASSPHRASE)
        assert "cannot be split" in split.err
        told = ana.sign("year", "bank", str(file), "--is", "2027-04-20 A. Roth=shares:ana", "--write").out
        assert "A. Roth: Shares of ana" in told
        assert "Whose is this? 2027-04-21" in ana.moot("year", "bank", str(file)).out
        assert "ana has €250.00 in shares." in ana.moot("till", "list").out
        assert "Capital from members’ shares: €250.00." in ana.moot("year", "report").out

        file.write_text("Date,Text,Amount\n2027-05-02,Novak,50.00\n2027-05-03,Power,-30.00\n")
        assert (
            "Choose the line that is right, such as --read-as"
            in ana.moot("year", "bank", str(file), "--unit", "EUR").out
        )
        assert "Whose is this? 2027-05-03" in ana.moot("year", "bank", str(file), "--unit", "EUR", "--read-as", "1").out
        file.write_text("Date,Text,Amount\n2027-06-02,Otto,50.00\n2027-06-03,Power,-31.00\n")
        assert "so your last answer was used again" in ana.moot("year", "bank", str(file), "--unit", "EUR").out
        assert (
            "Choose the line that is right, such as --read-as"
            in ana.moot("year", "bank", str(file), "--unit", "EUR", "--ask").out
        )


@pytest.mark.slow
def test_closing_asks_for_its_last_day_and_reports_every_currency(tmp_path: Path) -> None:
    year = today(now_ms()).year - 1
    last_day = f"{year}-12-31"
    file = tmp_path / "statement.csv"
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--reason", "few")
        for unit in ("EUR", "GBP"):
            rows = f"{year}-12-20,Novak,rent,50.00,{unit}\n{year + 1}-01-01,Novak,rent,7.00,{unit}\n"
            file.write_text("Date,Name,Description,Amount,Currency\n" + rows)
            ana.sign("year", "bank", str(file), "--place", unit, "--is", "Novak=ours:house", "--write")
        for options, advice in (
            ((), f"--until {last_day}"),
            (("--until", f"{year}-11-30"), "Nothing up to"),
            (("--until", f"{year + 2}-12-31"), "today or earlier"),
        ):
            refused = ana.moot("year", "close", "Our year", *options, passphrase=PASSPHRASE)
            assert refused.code == 1
            assert advice in refused.err
        closed = ana.sign("year", "close", "Our year", "--until", last_day, "--unit", "gbp", "--json").json
        assert (closed["until"], closed["entries"]) == (last_day, 2)
        shown = " ".join(ana.moot("show", closed["proposal"]).out.split())
        assert f"This report ends on 31 December {year}." in shown
        assert shown.index("There was £50.00 at the end.") < shown.index("There was €50.00 at the end.")
