import re
import subprocess
import sys
from collections import defaultdict
from fractions import Fraction
from pathlib import Path
from shutil import which

import pytest
from hypothesis import given as drawn
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.features.accounts.entry_lines import NamedEntry
from folkmoot.features.accounts.exports import FORMATS, export_entries, get_export_format, list_table_rows
from folkmoot.formats.file_formats.accounts.column_titles import ENGLISH_TITLES
from folkmoot.formats.file_formats.accounts.expense_app_file import read_expense_file
from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets
from folkmoot.support.text_files import split_lines
from tests.support.harness.strategies import letters

from .sample_book import ALL, KITCHEN, TILL, entries_with_fund, make_entry, member_account

_POSTING = re.compile(r"  (\S(?:.*?\S)?)  (-?\d+(?:\.\d+)?) ([A-Z]{3})")


def _parse_journal(text: str) -> list[tuple[str, Fraction, str]]:
    """Return the postings of an exported journal (a text file for accounting programs).

    Check that each entry balances and uses only declared accounts.
    """
    declared = {
        line.partition("account ")[2] or line.partition(" open ")[2] for line in text.split("\n\n")[0].split("\n")
    }
    all_postings = []
    for entry in text.split("\n\n")[1:]:
        head, *postings = entry.strip().split("\n")
        if not head:
            continue
        assert re.match(r"\d{4}-\d\d-\d\d [(*]", head)
        sums = defaultdict[str, Fraction](Fraction)
        for line in postings:
            match = _POSTING.fullmatch(line)
            assert match is not None, line
            assert match[1] in declared
            all_postings.append((match[1], Fraction(match[2]), match[3]))
            sums[match[3]] += Fraction(match[2])
        assert postings
        assert not any(sums.values())
    return all_postings


def _export_and_parse(items: list[NamedEntry], form: str = ".journal") -> list[tuple[str, Fraction, str]]:
    return _parse_journal(export_entries(form, items).decode())


@pytest.mark.parametrize(
    ("form", "call"),
    [
        pytest.param(".journal", ["hledger", "check", "--strict", "ordereddates", "-f"], marks=pytest.mark.long),
        (".beancount", [f"{sys.prefix}/bin/bean-check"]),
    ],
)
def test_accounting_programs_accept_the_journal(form: str, call: list[str], tmp_path: Path) -> None:
    assert len(_export_and_parse(entries_with_fund(), form)) == 2 * len(entries_with_fund())
    if which(call[0]) is None:
        pytest.skip(f"{call[0]} is not installed")
    file = tmp_path / f"book{form}"
    file.write_bytes(export_entries(form, entries_with_fund()))
    done = subprocess.run([*call, str(file)], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@drawn(
    st.lists(st.text(letters, max_size=12), min_size=2, max_size=6, unique=True),
    st.text(letters),
    st.sampled_from([".journal", ".beancount"]),
)
def test_each_person_gets_a_separate_account_whatever_their_name(names: list[str], what: str, form: str) -> None:
    people = [member_account(name, f"key {number}") for number, name in enumerate(names)]
    items = [make_entry(number, one, ALL, number + 1, what=what) for number, one in enumerate(people)]
    theirs = {
        account: -amount for account, amount, _ in _export_and_parse(items, form) if account.startswith("Liabilities")
    }
    assert sorted(theirs.values()) == [Fraction(number + 1, 100) for number in range(len(names))]


def test_journal_separates_income_and_expenses() -> None:
    lines = _export_and_parse(
        [
            make_entry(1, TILL, KITCHEN, 30000, heading="insurance"),
            make_entry(2, KITCHEN, TILL, 900, corrected_id="e1"),
            make_entry(3, KITCHEN, TILL, 90000, heading="contributions"),
            make_entry(4, KITCHEN, TILL, 5000, what="what was in the till when we began"),
            make_entry(5, KITCHEN, member_account("Ana"), 700, heading="drinks", corrected_id="e1"),
        ]
    )
    ours = [(account, amount) for account, amount, _ in lines if not account.startswith(("Assets", "Liabilities"))]
    assert ours == [
        ("Expenses:kitchen:insurance", 300),
        ("Expenses:kitchen:insurance", -9),  # a correction of an expense is not income
        ("Income:kitchen:contributions", -900),
        ("Equity:Ours:kitchen", -50),
        ("Income:kitchen:drinks", -7),
    ]


def test_exported_cells_have_their_types_and_no_text_is_a_formula() -> None:
    items = [
        make_entry(2, member_account("Ana"), member_account("Ben"), 90, "min", what="=1+1", author="Ana"),
        make_entry(1, member_account("Cem"), ALL, 20, "min", what="shelves; two\nlines", day="2027-02-28"),
    ]
    rows = [
        ["day", "what", "heading", "account", "sort", "minutes", "hours", "written by", "entry"],
        ["2027-02-28", "shelves; two lines", "", "all of us", "all of us", "-20", "-0.33", "", "e1"],
        ["2027-02-28", "shelves; two lines", "", "Cem", "member", "20", "0.33", "", "e1"],
        ["2027-03-01", "=1+1", "", "Ben", "member", "-90", "-1.5", "Ana", "e2"],
        ["2027-03-01", "=1+1", "", "Ana", "member", "90", "1.5", "Ana", "e2"],
    ]
    ((_, sheet),) = read_sheets(export_entries(".xlsx", items))
    assert [row for _, row in sheet] == rows
    lines = split_lines(export_entries(".csv", items))
    assert lines[3] == "2027-03-01,'=1+1,,Ben,member,-90,-1.50,Ana,e2"


def test_each_currency_is_exported_with_its_decimal_places() -> None:
    items = [
        make_entry(number, member_account("Ana"), member_account("Ben"), 1200, unit)
        for number, unit in enumerate(("EUR", "JPY", "KWD"))
    ]
    lines = split_lines(export_entries(".csv", items))
    assert [line.split(",")[5:7] for line in lines[2:7:2]] == [["12.00", "EUR"], ["1200", "JPY"], ["1.200", "KWD"]]


@pytest.mark.parametrize("form", FORMATS)
def test_empty_book_can_be_exported(form: str) -> None:
    assert export_entries(form, [])


def test_file_extension_selects_the_export_format() -> None:
    assert get_export_format("a/Book.XLSX") == ".xlsx"
    with pytest.raises(Refused, match=r"end in \.xlsx"):
        get_export_format("book.pdf")


def test_a_table_for_locales_with_decimal_commas_can_be_read_back() -> None:
    """Spreadsheets with a decimal comma expect semicolons between the columns, and read 1.234
    as more than a thousand.
    """
    german = ENGLISH_TITLES._replace(point=",")
    data = export_entries(".csv", [make_entry(1, member_account("Ben"), member_account("Ada"), 1234)], german)
    rows = [line.split(";") for line in data.decode("utf-8-sig").splitlines()]
    assert sorted(row[5:7] for row in rows[1:]) == [["-12,34", "EUR"], ["12,34", "EUR"]]
    assert read_expense_file(data).balances == {"EUR": {"Ben": 1234, "Ada": -1234}}


def test_entries_that_no_one_confirmed_are_marked() -> None:
    """An exported table has the column for that only if there are such entries, so all other tables stay
    as they were.
    """
    confirmed, unconfirmed = (
        make_entry(number, member_account("Ana"), member_account("Ben"), 600, unconfirmed=number == 1)
        for number in range(2)
    )
    assert re.findall(r"2027-03-01 (!? ?)\(", export_entries(".journal", [confirmed, unconfirmed]).decode()) == [
        "",
        "! ",
    ]
    assert re.findall(r"2027-03-01 ([!*])", export_entries(".beancount", [confirmed, unconfirmed]).decode()) == [
        "*",
        "!",
    ]
    rows = list(list_table_rows([confirmed, unconfirmed]))
    assert [row[-1] for row in rows] == ["not confirmed", "", "", "not confirmed", "not confirmed"]
    assert len(rows[0]) == 1 + len(next(list_table_rows([confirmed])))
