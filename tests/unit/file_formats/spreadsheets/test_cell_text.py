from node.support.text_files import escape_cell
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
