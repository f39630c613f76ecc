"""Tests of importing a household's earlier accounts with `moot`: they are previewed and then imported once.

The accounts can also be exported to a file.
"""

from pathlib import Path

import pytest

from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets
from tests.support.nodes.homes import two_members

HELPED = "who helped;whom;hours\nAna;Benny;3\nBenny;Ana;0,5\nZoe;Ana;1\n"


@pytest.mark.slow
def test_imported_hours_are_confirmed_by_the_people_who_owe_them(tmp_path: Path) -> None:
    file, saved = tmp_path / "our hours.csv", tmp_path / "book.xlsx"
    file.write_text(HELPED, encoding="utf-16")
    with two_members(tmp_path) as (ana, ben):
        refused = ana.moot("hours", "bring", str(file))
        assert refused.code == 1
        assert "No member is called Benny, Zoe." in refused.err
        args = ("hours", "bring", str(file), "--who", "Benny=ben", "--gone", "Zoe")
        preview = ana.moot(*args)
        assert preview.err == ""
        assert preview.out.splitlines() == [
            "Benny owes Ana 1 hour and 30 minutes.",
            "Benny owes Zoe 1 hour. One of them is not in this council, so settle this between yourselves.",
            "Nothing has been recorded yet. If this is correct, add --write.",
        ]
        assert ana.moot("hours", "list", "--json").json["entries"] == []
        assert "Everyone who owes something will be asked" in ana.sign(*args, "--write").out
        assert "Benny owes Ana" not in ana.sign(*args, "--write").out, "the same file twice writes nothing twice"
        (entry,) = ana.moot("hours", "list", "--json").json["entries"]
        assert (entry["minutes"], entry["had"]["name"], entry["text"]) == (90, "ben", "imported from our hours.csv")
        assert ben.moot("show", entry["entry"], "--wait", "here").code == 0
        ben.sign("hours", "yes", entry["entry"])
        assert ben.moot("hours", "export", str(saved)).code == 0
        ((_, rows),) = read_sheets(saved.read_bytes())
        assert sorted(row[3:7] for _, row in rows[1:]) == [
            ["ana", "member", "90", "1.5"],
            ["ben", "member", "-90", "-1.5"],
        ]
        assert ben.moot("hours", "export", str(saved)).code == 1, "a file that is there stays"
        assert ben.moot("hours", "export", "book.pdf").code == 1
