"""Tests with generated files: each is read as it was written, or refused with the cause."""

from datetime import date, timedelta
from random import Random

import pytest

from node.formats.file_formats.accounts.bank_file import read_bank_file
from node.formats.file_formats.accounts.expense_app_file import read_expense_file
from protocol.errors import Malformed
from tests.support.accounts.bank_files import Line, format_cents, write_statement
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
