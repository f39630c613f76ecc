"""Tests with generated files: each is read as it was written, or refused with the cause."""

import re
from datetime import date, timedelta
from random import Random

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.formats.file_formats.accounts.bank_statement import Statement
from folkmoot.formats.file_formats.accounts.expense_app_file import read_expense_file
from folkmoot.support.text_files import LineError
from folkmoot_protocol.errors import Malformed
from tests.support.accounts.bank_files import Line, format_cents, write_statement
from tests.support.files.workbooks import build_ods, build_xlsx, ods_sheet, xlsx_sheet
from tests.support.harness.repetitions import repetitions

SEEDS = repetitions(range(20), quick=1, long=0)
PAYERS = ["Maria Novak", "Otto Ohm", "René Roux", "Li"]


def draw_lines(random: Random, count: int, payers: int = 3, purposes: int = 3) -> list[Line]:
    names = random.sample(PAYERS, payers)
    texts = ["rent", "flat 07", "garden"][:purposes]
    return [
        Line(
            f"2026-05-{13 + index}",
            random.choice([1, -1]) * random.randint(1000, 500_000),
            names[index % payers],
            texts[index % purposes],
        )
        for index in range(count)
    ]


def write_file(kind: str, lines: list[Line]) -> bytes:
    if kind != "qif":
        return write_statement(kind, lines, 100_000)
    records = [f"D{line.day}\nT{format_cents(line.amount)}\nP{line.who}\nM{line.text}\n^\n" for line in lines]
    return "".join(["!Type:Bank\n", *records]).encode()


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", ["mt940", "qif", "ofx", "camt", "csv", "csv-plain"])
def test_a_cut_file_gives_no_wrong_amount(kind: str, seed: int) -> None:
    lines = draw_lines(Random(seed), 6)
    data = write_file(kind, lines)
    whole = read_bank_file(data, "EUR")
    assert read_bank_file(data.rstrip(), "EUR") == whole
    rules = set[str]()
    for lost in range(1, 130):
        try:
            statement = read_bank_file(data[:-lost], "EUR")
        except Malformed as error:
            rules.add(error.rule)
            continue
        read = [(one.day, one.amount) for one in statement.payments]
        assert read == [line[:2] for line in lines[: len(read)]], data[:-lost]
        if kind in ("mt940", "ofx", "camt"):  # These formats mark their end.
            assert statement == whole, data[:-lost]
    assert ("bank.camt" if kind == "camt" else "bank.cut") in rules


def save_table(kind: str, rows: list[str]) -> bytes:
    cells: list[list[str | float]] = [[*row.split(",")] for row in rows]
    if kind == "xlsx":
        return build_xlsx(xlsx_sheet(cells))
    if kind == "ods":
        return build_ods(ods_sheet(cells))
    return "\n".join([*rows, ""]).encode()


def read_likeliest(data: bytes) -> Statement:
    statement = read_bank_file(data, "EUR")
    return read_bank_file(data, "EUR", statement.choices[0].layout_text) if statement.choices else statement


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", ["csv", "csv-plain", "xlsx", "ods", "qif", "ofx", "mt940", "camt"])
def test_a_row_without_an_amount_is_named(kind: str, seed: int) -> None:
    random = Random(seed)
    lines = draw_lines(random, random.randint(3, 8))
    is_sheet = kind in ("xlsx", "ods")
    text = write_file("csv" if is_sheet else kind, lines).decode()
    for lost in lines:
        amount = re.search(f"-?{format_cents(abs(lost.amount), '[.,]')}", text)
        before = text[: amount.start()]
        data = save_table(kind, (before + text[amount.end() :]).splitlines())
        number = before.count("\n") + 1
        if kind == "camt":
            with pytest.raises(Malformed, match=f"{lost.day} has no amount"):
                read_likeliest(data)
        elif kind in ("ofx", "mt940"):
            with pytest.raises(LineError, match=f"Line {number}:"):
                read_likeliest(data)
        else:
            statement = read_likeliest(data)
            ((line, row),) = statement.notices.rows_without_amount
            assert line == number - (kind == "qif")
            assert lost.day in row
            assert [one.amount for one in statement.payments] == [one.amount for one in lines if one != lost]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", ["csv", "xlsx", "ods", "mt940", "camt"])
def test_a_row_that_is_missing_between_balances_is_noticed(kind: str, seed: int) -> None:
    random = Random(seed)
    is_table = kind not in ("mt940", "camt")
    for count in (3, 4, 5, 9):
        lines = draw_lines(random, count)
        lost = random.randrange(1, count - 1)
        head, *rows = write_file("csv" if is_table else kind, lines).decode().splitlines()
        if is_table:
            del rows[lost]
            rows = rows[:: random.choice([1, -1])]
        elif kind == "camt":
            del rows[2 + lost]
        else:
            del rows[2 + 2 * lost : 4 + 2 * lost]
        statement = read_likeliest(save_table(kind, [head, *rows]))
        if is_table:
            assert [row[:10] for _, row in statement.notices.gaps] == [lines[lost + 1].day]
        if count > 3 or not is_table:
            assert statement.balance.amount == 100_000 + sum(line.amount for line in lines)
            assert statement.missing == lines[lost].amount


@pytest.mark.parametrize(
    "rows",
    [
        "13,Otto,12.50,;13,Maria,-3.10,109.40;14,Li,7.25,;14,Ida,1.15,117.80",
        "13,Otto,12.50,109.40;13,Maria,-3.10,109.40;14,Li,7.25,116.65",
        "13,Otto,12.50,116.65;14,Maria,-3.10,116.65;15,Li,7.25,116.65",
        "13,Otto,12.50,112.50;14,New rates,0.00,112.50;14,Li,-7.25,105.25",
        "13,Opening balance,,100.00;13,Otto,12.50,112.50;14,Li,-7.25,105.25;14,Closing balance,,105.25",
        "13,Otto,12.50,100.00;13,Maria,-3.10,112.50;13,Li,7.25,109.40;13,Ida,1.15,116.65",
    ],
    ids=["once a day", "the day's in each row", "today's in each row", "a message", "rows for balances", "before each"],
)
def test_a_whole_table_has_no_gap_however_it_states_balances(rows: str) -> None:
    dated = [f"2026-05-{row}" for row in rows.split(";")]
    for order in (dated, dated[::-1]):
        statement = read_likeliest(save_table("csv", ["Date,Name,Amount,Balance", *order]))
        assert not any((statement.notices.gaps, statement.notices.rows_without_amount, statement.missing))


@pytest.mark.parametrize("start", [b":60F:C270501EUR1,\n", b":20:1\n:34F:EUR0,\n"])
@pytest.mark.parametrize("end", [b"", b"\n"])
def test_a_cut_amount_is_noticed_without_a_closing_balance(start: bytes, end: bytes) -> None:
    with pytest.raises(Malformed, match="cut off"):
        read_bank_file(start + b":61:270503C12" + end)


@pytest.mark.parametrize("pattern", ["%y%m%d", "%y%m%d%m%d"])
def test_mt940_keeps_every_day_of_four_years(pattern: str) -> None:
    days = [date(2024, 1, 1) + timedelta(days=offset) for offset in range(1461)]
    text = "".join(f":61:{day.strftime(pattern)}C5,NTRF\n" for day in days)
    assert [one.day for one in read_bank_file(text.encode(), "EUR").payments] == [f"{day}" for day in days]


@pytest.mark.parametrize(
    ("written", "day"), [("240230", "2024-02-29"), ("250229", "2025-02-28"), ("2502300230", "2025-02-28")]
)
def test_extra_days_of_february_become_its_last(written: str, day: str) -> None:
    assert read_bank_file(f":61:{written}C5,NTRF\n".encode(), "EUR").payments[0].day == day


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", ["csv", "csv-plain", "qif"])
def test_a_table_keeps_the_names_of_few_payers(kind: str, seed: int) -> None:
    random = Random(seed)
    for payers in (1, 2, 3):
        for purposes in (1, 2, 3):
            lines = draw_lines(random, random.randint(5, 12), payers, purposes)
            payments = read_bank_file(write_file(kind, lines), "EUR").payments
            assert [(one.who, one.text) for one in payments] == [(line.who, line.text) for line in lines]


@pytest.mark.parametrize("header", ["", "Date,Description,Amount\n"])
def test_two_payers_keep_their_names_without_a_heading_for_them(header: str) -> None:
    names = PAYERS[:2] * 3
    rows = "".join(f"2026-05-1{index},{name},50.00\n" for index, name in enumerate(names))
    assert [one.who for one in read_bank_file(f"{header}{rows}".encode(), "EUR").payments] == names


@pytest.mark.parametrize("seed", SEEDS)
def test_names_with_different_accents_are_never_merged(seed: int) -> None:
    random = Random(seed)
    for pair in (("René", "Rene"), ("Søren", "Soren"), ("Hà", "Hạ")):
        first, second = random.sample(pair, 2)
        euros = random.randint(1, 900)
        data = f"who,how much,for whom\n{first},{euros},Ada\nAda,{euros},{second}\n".encode()
        with pytest.raises(Malformed, match=f"It is unclear whether two people are called '{first}' and '{second}'"):
            read_expense_file(data, "EUR", known=["Ada", first])
        assert read_expense_file(data, "EUR", known=pair).balances == {
            "EUR": {first: euros * 100, second: -euros * 100}
        }


@pytest.mark.parametrize(
    ("first", "second"), [("René", "RENÉ."), ("Işık", "IŞIK"), ("Ali", "ALİ"), ("Jo-Ann", "jo ann")]
)
def test_capitals_and_punctuation_make_no_second_person(first: str, second: str) -> None:
    data = f"who,how much,for whom\n{first},1,Ada\n{second},2,Ada\n".encode()
    assert read_expense_file(data, "EUR").balances == {"EUR": {first: 300, "Ada": -300}}


@pytest.mark.parametrize(
    "text",
    [
        'Date,Name,Amount\n2026-05-13,Otto,"12.34"\n2026-05-14,Maria,"56.78"\n2026-05-15,Li,"50"',
        "Date,Name,Amount,Balance\n2026-05-13,Otto,12.5,112.55\n2026-05-14,Maria,1.21,113.76\n2026-05-15,Li,1.24,115",
    ],
    ids=["quoted", "no trailing zeros"],
)
def test_a_whole_table_can_end_with_a_round_amount(text: str) -> None:
    assert read_bank_file(text.encode(), "EUR") == read_bank_file(f"{text}\n".encode(), "EUR")


def test_a_table_that_only_looks_cut_is_read_after_following_the_advice() -> None:
    data = b"Date,Name,Amount\n2026-05-13,Otto,12.34\n2026-05-14,Maria,56.78\n2026-05-15,Li,50"
    with pytest.raises(Malformed, match="add an empty line"):
        read_bank_file(data, "EUR")
    assert read_bank_file(data + b"\n", "EUR").payments[-1].amount == 5000
