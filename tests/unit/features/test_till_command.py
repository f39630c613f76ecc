"""Tests of `moot till`, the common fund, on two nodes: one member buys something.

The other repays it, counts the cash and keeps the receipts.
"""

from pathlib import Path
from zipfile import ZipFile

import pytest

from tests.support.nodes.homes import PATIENCE, Home, two_members


def run_till(home: Home, *args: str) -> str:
    result = home.moot("till", *args)
    assert (result.code, result.err) == (0, "")
    return result.out


def wait_for_entry(home: Home, entry: str) -> None:
    assert home.moot("show", entry, "--wait", "here", "--seconds", PATIENCE).code == 0


def run_refused(home: Home, *args: str) -> str:
    result = home.moot("till", *args, passphrase="correct horse")
    assert (result.code, result.out) == (1, "")
    return result.err


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_a_purchase_is_repaid_and_its_receipt_kept(tmp_path: Path) -> None:
    paper = tmp_path / "receipt.jpg"
    paper.write_bytes(b"\xff\xd8\xff\xda\x00\x02 what flour costs\xff\xd9")  # has the start and end markers of a JPEG
    with two_members(tmp_path) as (ana, ben):
        assert ana.sign("till", "count", "85 EUR").out == "You counted the money: €85.00 more than recorded.\n"
        bought = ("till", "bought", "12.34EUR", "flour", "--for", "kitchen", "--receipt", str(paper), "--json")
        flour = ben.sign(*bought).json["entry"]
        wait_for_entry(ana, flour)
        listed = run_till(ana, "list")
        assert (
            "There is €85.00 in the common fund.\nUntil we choose a treasurer, our money is looked after by you.\n"
            in listed
        )
        assert "ben bought something for kitchen: €12.34. 'flour' Is this correct?\n  moot till back " in listed
        assert "ben recorded something in the common fund. Is this correct?\n  moot till list" in ana.moot().out
        assert "has no receipts" in ana.moot("till", "receipts", str(tmp_path / "none.zip")).err

        back = ana.sign("till", "back", flour, "--json").json["entry"]
        assert "There is nothing to pay back" in run_refused(ana, "back", flour)
        wait_for_entry(ben, back)
        assert ben.sign("till", "yes", back).out == "The common fund paid you €12.34.\n"
        ana.moot("till", "receipts", str(tmp_path / "year.zip"))
        with ZipFile(tmp_path / "year.zip") as year:
            assert [year.read(name) for name in year.namelist()] == [paper.read_bytes()]

        differs = run_refused(ana, "count", "70")
        assert "That is €2.66 less than recorded here." in differs
        assert ana.sign("till", "count", "70", "--sure").out.startswith("You counted the money: €2.66 less")
        assert ana.sign("till", "count", "70,00").out == "This matches what is recorded here.\n"
        assert ana.sign("till", "bought", "5", "tape", "--from-till").out == "Paid from the common fund: €5.00.\n"
        assert ana.sign("till", "put", "10").out == "You paid €10.00 into the common fund.\n"
        assert ana.sign("till", "apart", "20", "seeds").out == "Set aside for seeds: €20.00.\n"
        assert "There is €75.00 in the common fund." in run_till(ana, "list")

        (dues := tmp_path / "dues.csv").write_text("ana,30\n")
        ana.sign("year", "due", str(dues), "--unit", "EUR", "--write")
        for other_income in (["31"], ["5", "cake sale"]):
            assert "your contribution is still due" in ana.sign("till", "put", *other_income).err
        assert "contribution" not in ana.sign("till", "put", "30", "--gift").err
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr("folkmoot.features.till.command.is_at_terminal", lambda *_, **__: True)
            declined = ana.sign("till", "put", "30", "cake stall", stdin="n\n").err
        assert declined.index("Is this your contribution?") < declined.index("your contribution is still due")
        for payment in (["10"], ["20", "the rest"]):
            paid = ana.sign("till", "put", *payment)
            assert "Recorded as a contribution from ana. To record general income, use --gift." in paid.err
            assert ("Warning: this counts as your contribution" in paid.err) == ("the rest" in payment)
            assert paid.out == f"€{payment[0]}.00 from ana to cash box.\n"
        assert ana.moot("year", "settle").out == "No contribution is due.\n"
