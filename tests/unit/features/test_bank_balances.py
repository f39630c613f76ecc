"""Tests: a file's balance keeps it out of another bank account, and shows the payments of a divided day."""

import io
import json
from hashlib import sha256
from pathlib import Path

import pytest
import trio

from folkmoot.errors import Refused
from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import ADA, NOVAK, POWER, WATER, bring, list_open, new_desk, places, type_cash
from tests.support.pages.page_client import open_pages
from tests.unit.features.test_bank_notices import pack

MARCH = [Line("2025-03-04", 500_00, "Fair"), Line("2025-03-20", -31_00, "Waterworks")]
APRIL = [Line("2025-04-01", 10_00, "Gift"), Line("2025-04-09", -9_00, "Fee")]
AUGUST = [Line("2025-08-01", 10_00, "Gift"), Line("2025-08-09", -9_00, "Fee")]
GRANT = Line("2025-05-02", 70_00, "Grant")
TICKET = Line("2025-03-04", -2_90, "Bus", "ticket")
MORNING = [Line("2025-03-01", 10_00, "Fair"), TICKET]
EVENING = [TICKET, Line("2025-03-09", 5_00, "Gift")]


@pytest.mark.parametrize("opening", [1000_00, 0])
@pytest.mark.parametrize(
    "days",
    [("04-01", "04-09"), ("01-02", "01-30"), ("01-02", "03-04"), ("01-02", "04-09")],
    ids=["later", "older", "up to the opening balance", "around"],
)
def test_a_savings_statement_changes_nothing_in_the_current_account(days: tuple[str, str], opening: int) -> None:
    desk = new_desk()
    bring(desk, "csv", MARCH, opening)
    savings = write_statement("csv", [Line(f"2025-{day}", 90_00, "Interest") for day in days], 25_000_00)
    with pytest.raises(Refused, match=r"does not fit.*If it really is 'bank', add --new-number"):
        desk.write(savings, "--is=Interest=ours:")
    assert places(desk) == {"bank": opening + 469_00}


@pytest.mark.parametrize("before", [25_000_00, 1519_00])
def test_a_line_that_equals_a_cash_payment_excuses_no_difference(before: int) -> None:
    desk = new_desk()
    bring(desk, "csv", MARCH, 1000_00)
    type_cash(desk, "2025-04-08", -50_00)
    bring(desk, "csv", [Line("2025-04-09", -50_00, "Locksmith"), Line("2025-04-12", -4000_00, "Roofer")], before)
    assert places(desk)["bank"] == 1469_00


@pytest.mark.parametrize(
    "fees",
    [
        [Line("2025-03-25", -5_00, "Bank", "fee"), Line("2025-03-31", -5_00, "Bank", "fee")],
        [Line("2025-03-01", -5_00, "Bank", "fee"), Line("2025-03-31", -85, "Bank", "postage")],
    ],
)
def test_fees_that_both_accounts_pay_prove_nothing(fees: list[Line]) -> None:
    desk = new_desk()
    bring(desk, "csv", sorted([*MARCH, *fees]), 1000_00)
    recorded = places(desk)
    bring(desk, "csv", [*fees, Line("2025-03-31", 90_00, "Interest")], 25_000_00)
    assert places(desk) == recorded


def test_statements_that_join_up_are_recorded_in_either_order() -> None:
    desk = new_desk()
    bring(desk, "csv", MARCH, 1000_00)
    bring(desk, "csv", APRIL, 1469_00)
    bring(desk, "csv", [Line("2025-02-01", 70_00, "Grant"), Line("2025-02-09", 30_00, "Sale")], 900_00)
    assert places(desk) == {"bank": 1470_00}


def test_accounts_that_are_one_cent_off_take_an_overlapping_statement_and_the_next() -> None:
    desk = new_desk()
    bring(desk, "csv-plain", MARCH, 0, "--before", "999.99")
    bring(desk, "csv-plain", APRIL)
    bring(desk, "camt", [*APRIL, GRANT], 1469_00)
    assert places(desk) == {"bank": 1539_99}
    bring(desk, "csv", AUGUST, 1540_00)
    assert places(desk) == {"bank": 1540_99}


@pytest.mark.parametrize("kind", ["camt", "csv"])
def test_a_line_that_is_left_for_later_does_not_hold_up_the_next_statement(kind: str) -> None:
    desk = new_desk()
    bring(desk, kind, [*MARCH, Line("2025-03-25", 12_00, "Unknown", account="later")], 1000_00)
    bring(desk, kind, APRIL, 1481_00)
    assert places(desk) == {"bank": 1470_00}


def test_after_a_missing_month_the_number_or_one_answer_proves_the_account() -> None:
    numbered = new_desk()
    bring(numbered, "camt", MARCH, 1000_00)
    bring(numbered, "camt", AUGUST, 1400_00)
    assert places(numbered) == {"bank": 1470_00}
    desk = new_desk()
    bring(desk, "csv", MARCH, 1000_00)
    bring(desk, "csv", AUGUST, 1400_00)
    assert places(desk) == {"bank": 1469_00}
    bring(desk, "csv", AUGUST, 1400_00, "--new-number")
    bring(desk, "csv", [GRANT._replace(day="2025-09-02")], 1401_00)
    assert places(desk) == {"bank": 1540_00}


@pytest.mark.parametrize("kinds", [("csv-plain", "csv"), ("csv", "csv"), ("mt940", "camt")])
def test_a_second_equal_payment_on_a_divided_day_counts_once(kinds: tuple[str, str]) -> None:
    desk = new_desk()
    files = [(kinds[0], MORNING, 0), (kinds[1], EVENING, 7_10)]
    for file in files:
        bring(desk, *file)
    assert places(desk) == {"bank": 9_20}
    for file in (*files, (kinds[1], [*MORNING, *EVENING], 0)):
        assert list_open(desk, *file) == []


def test_a_divided_day_loses_no_payment_if_the_later_file_comes_first() -> None:
    desk = new_desk()
    for _ in range(2):
        bring(desk, "csv", EVENING, 7_10)
        bring(desk, "csv", MORNING, 0)
        assert places(desk) == {"bank": 9_20}


@pytest.mark.parametrize(("answer", "balance"), [("--another", 6_30), ("--same", 9_20)])
def test_a_usual_amount_on_a_divided_day_stays_a_question_until_it_is_answered(answer: str, balance: int) -> None:
    desk = new_desk()
    bring(desk, "csv-plain", [TICKET._replace(day="2025-02-20"), *MORNING])
    bring(desk, "csv", EVENING, 4_20)
    (line,) = list_open(desk, "csv", EVENING, 4_20)
    bring(desk, "csv", EVENING, 4_20, answer, line.mark)
    assert places(desk) == {"bank": balance}
    assert list_open(desk, "csv", EVENING, 4_20) == []


def test_an_equal_payment_that_was_left_for_later_doubles_no_line_of_a_repeated_day() -> None:
    desk = new_desk()
    bring(desk, "csv", [Line("2025-04-01", 50_00, "Pia Quist", "fee", "later"), WATER, NOVAK], 1000_00)
    bring(desk, "csv", [NOVAK, POWER], 1019_00)
    assert places(desk) == {"bank": 975_00}
    assert list_open(desk, "csv", [NOVAK, POWER], 1019_00) == []


@pytest.mark.parametrize("kind", ["csv", "camt"])
@pytest.mark.parametrize(("before", "tickets"), [(7_10, 2), (10_00, 1)], ids=["divided", "repeated"])
def test_the_balances_in_a_zip_show_whether_a_day_is_divided(kind: str, before: int, tickets: int) -> None:
    statement = read_bank_file(pack(write_statement(kind, MORNING), write_statement(kind, EVENING, before)), "EUR")
    assert ([one.who for one in statement.payments].count("Bus"), statement.missing) == (tickets, 0)


def test_the_balances_in_a_zip_show_a_second_account() -> None:
    march = write_statement("csv", MARCH, 1000_00)
    assert len(read_bank_file(pack(march, march, write_statement("csv", APRIL, 1469_00)), "EUR").payments) == 4
    with pytest.raises(Malformed, match="one by one"):
        read_bank_file(pack(march, write_statement("csv", APRIL, 25_000_00)), "EUR")


@pytest.mark.parametrize(
    ("typed", "balance"), [("", 1470_00), ("1470", 1470_00), ("what?\n25001", 1469_00)], ids=["none", "ours", "another"]
)
def test_a_person_is_asked_for_the_balance_that_a_file_lacks(
    typed: str, balance: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    desk = new_desk()
    bring(desk, "csv-plain", MARCH, 0, "--before", "1000")
    monkeypatch.setattr("folkmoot.features.year.bank_command.is_at_terminal", lambda *_, **__: True)
    monkeypatch.setattr("sys.stdin", io.StringIO(f"{typed}\n"))
    bring(desk, "csv-plain", APRIL)
    assert places(desk) == {"bank": balance}


def test_a_script_needs_no_balance() -> None:
    desk = new_desk()
    bring(desk, "csv-plain", MARCH, 0, "--before", "1000")
    bring(desk, "csv-plain", APRIL)
    assert places(desk) == {"bank": 1470_00}


@pytest.mark.parametrize(
    "text",
    [
        "Date,Name,Amount,Balance (EUR)\n2025-06-30,Interest,12.34,25012.34\n",
        "Opening balance,25000.00\nClosing balance,25012.34\nDate,Name,Amount\n2025-06-30,Interest,12.34\n",
    ],
    ids=["beside it", "above it"],
)
def test_the_balance_of_a_single_payment_keeps_it_out_of_another_account(text: str) -> None:
    desk = new_desk()
    bring(desk, "csv", MARCH, 1000_00)
    with pytest.raises(Refused, match="does not fit"):
        desk.write(text.encode(), "--is=Interest=ours:")
    desk.write(text.encode(), "--is=Interest=ours:", "--place=savings")
    assert places(desk) == {"bank": 1469_00, "savings": 25_012_34}


def test_the_balance_before_a_single_payment_is_not_taken_for_the_one_after_it() -> None:
    data = b"Date,Name,Amount,Balance before\n2025-06-30,Interest,12.34,25000.00\n"
    assert read_bank_file(data, "EUR").balance is None


@pytest.mark.parametrize(
    "frame",
    [
        "Opening balance,100.00\nClosing balance,159.26\nDate,Name,Amount\n{}",
        "Date,Name,Amount\n2025-06-01,Opening balance,100.00\n{}2025-06-30,Closing balance,159.26\n",
    ],
    ids=["above", "in the table"],
)
def test_the_balances_around_a_table_show_that_a_row_is_missing(frame: str) -> None:
    statement = read_bank_file(frame.format("2025-06-29,Interest,12.34\n2025-06-30,Tax,-3.08\n").encode(), "EUR")
    assert (statement.balance, statement.missing) == (("2025-06-30", "EUR", 159_26), 50_00)


def test_a_divided_day_is_asked_about_if_the_accounts_already_differ() -> None:
    desk = new_desk()
    bring(desk, "csv", [Line("2025-02-25", 12_00, "Unknown", account="later"), *MORNING])
    bring(desk, "csv", EVENING, 19_10)
    (line,) = list_open(desk, "csv", EVENING, 19_10)
    bring(desk, "csv", EVENING, 19_10, "--another", line.mark)
    assert places(desk) == {"bank": 9_20}
    assert list_open(desk, "csv", EVENING, 19_10) == []


def test_a_recorded_part_of_a_day_is_not_asked_about_if_the_accounts_differ() -> None:
    desk = new_desk()
    bring(desk, "csv", [Line("2025-02-25", 12_00, "Unknown", account="later"), Line("2025-03-04", 10_00, "Fair")])
    bring(desk, "csv", [TICKET, EVENING[1]._replace(account="later")], 22_00)
    assert [line.who for line in list_open(desk, "csv", EVENING, 22_00)] == ["Gift"]


def test_a_divided_day_is_asked_about_if_a_file_fills_a_gap() -> None:
    desk = new_desk()
    bring(desk, "camt", [Line("2025-02-25", 12_00, "Sale")])
    bring(desk, "camt", EVENING, 19_10)
    bring(desk, "camt", MORNING, 12_00)
    (line,) = list_open(desk, "camt", MORNING, 12_00)
    bring(desk, "camt", MORNING, 12_00, "--another", line.mark)
    assert places(desk) == {"bank": 21_20}
    assert list_open(desk, "camt", MORNING, 12_00) == list_open(desk, "camt", EVENING, 19_10) == []


@pytest.mark.slow
@pytest.mark.trio
async def test_account_numbers_are_stored_as_0_7_0_reads_them(tmp_path: Path) -> None:
    desk = new_desk()
    bring(desk, "camt", MARCH, 1000_00)
    async with open_pages(tmp_path / "hall", desk.world) as hall:
        await hall.press(ADA, "/year/bank", encode([write_statement("camt", MARCH, 1000_00), "EUR", "bank"]))
    (file,) = await trio.Path(tmp_path).rglob("banks.json")
    key = f"{format_operation_id(desk.world.council.id)} {sha256(b'account numbers').hexdigest()[:32]}"
    ((place, number, _),) = json.loads(json.loads(await file.read_text())[key])
    assert (place, number) == ("bank", read_bank_file(write_statement("camt", MARCH)).account)
