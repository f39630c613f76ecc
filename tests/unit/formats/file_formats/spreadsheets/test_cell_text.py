import csv

from folkmoot.engine.serialization.votes_export import format_votes
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows
from folkmoot.support.csv_files import escape_cell, write_csv
from folkmoot.support.text_files import split_lines
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from tests.support.harness.table_tests import for_each_row


@for_each_row(
    ("said", "shown"),
    [
        ("flour, 25 kg", "flour, 25 kg"),
        ("=1+1", "'=1+1"),
        ("\t=1+1", "'=1+1"),
        ("-5", "'-5"),
        ("＠SUM(A1)", "'＠SUM(A1)"),
        ("flour;=1+1", "flour;'=1+1"),
        ("two\nlines", "two lines"),
        ("", ""),
    ],
)
def test_no_text_becomes_a_formula(said: str, shown: str) -> None:
    assert escape_cell(said) == shown


@for_each_row(("point",), [(".",), (",",)])
def test_a_table_has_no_formula_for_either_separator_and_is_read_back(point: str) -> None:
    texts = ["Milch,=1+1,Brot", "Milch;@A1", 'a,"=1+1', 'a;"=1+1', "+5% rent", "'-x", "'90s", "5,- €"]
    rows = [["day", "text"], *(["Monday", text] for text in texts)]
    lines = split_lines(write_csv(rows, point))
    for separator in ",;":
        cells = [cell for line in lines for cell in next(csv.reader([line], delimiter=separator))]
        assert [cell for cell in cells if cell.startswith(tuple("=+-@"))] == []
    assert [cells for _, cells in parse_rows(lines)] == rows


def test_saved_votes_have_a_byte_order_mark_except_for_scripts() -> None:
    vote = ".csv", "Rent", BallotQuestion("approval/1", ["Müller", "+5% rent"], 1, {}), [[1]]
    assert format_votes(*vote) == "\ufeffMüller,'+5% rent\r\n,yes\r\n"
    assert format_votes(*vote, for_script=True) == "Müller,'+5% rent\n,yes\n"
