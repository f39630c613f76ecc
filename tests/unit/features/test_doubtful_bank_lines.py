"""Tests that a line of a bank statement is recorded once, or stays open as a question."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import mark_payments, read_bank_file
from folkmoot_protocol.ids import format_operation_id
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import NOVAK, OHM, POWER, WATER, bring, list_open, new_desk, places, type_cash
from tests.support.accounts.treasury import Treasury
from tests.support.nodes.homes import run_in_thread
from tests.support.nodes.shared_computer import found_mill


@pytest.fixture
def ana(tmp_path: Path) -> Iterator[Treasury]:
    """The treasurer of a council of one."""
    with run_in_thread(tmp_path / "ana") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", "--reason", "few")
        yield Treasury(node.home, tmp_path)


@pytest.fixture
def mill(tmp_path: Path) -> Iterator[Treasury]:
    """Ana, the treasurer, with Ben and Cleo."""
    with found_mill(tmp_path) as hall:
        yield Treasury(hall.home, tmp_path)


def test_a_refund_by_transfer_counts_once(mill: Treasury) -> None:
    mill.moot("till", "count", "200EUR")
    purchase = mill.moot("till", "bought", "43.10", "flour", "--json", who="cleo").json["entry"]
    mill.bring("camt", [WATER], 103100)
    mill.moot("till", "back", purchase)
    today = mill.home.moot("--as", "ana", "till", "list", "--json").json["moves"][0]["day"]
    file = mill.bring("camt", [Line(today, -4310, "Cleo Roth", "flour", "cleo")], 100000)
    assert mill.report()["end"] == 120000 - 4310
    (line,) = mill.list_open(file)
    code = line["mark"][:8]
    assert f"--same {code}" in mill.moot("year", "bank", file, "--write", "--json").err
    assert mill.moot("year", "bank", file, "--same", "x", "--write").code == 1
    assert "both the bank and our accounts show" in mill.moot("year", "bank", file, "--same", code, "--write").out
    assert mill.places() == {"till": 20000, "bank": 95690}
    assert mill.list_open(file) == []


def test_an_invoice_that_was_recorded_with_its_receipt_counts_once(ana: Treasury) -> None:
    ana.moot("till", "count", "200EUR")
    ana.bring("camt", [WATER], 103100)
    ana.moot("till", "bought", "88.20", "water", "--from-till")
    today = ana.home.moot("till", "list", "--json").json["moves"][0]["day"]
    ana.bring("camt", [Line(today, -8820, "Waterworks", "water")], 100000)
    assert ana.report()["end"] == 120000 - 8820


def test_a_payment_is_not_taken_for_the_sum_of_two_others(ana: Treasury) -> None:
    ana.bring("camt", [WATER, NOVAK, OHM], 103100)
    file = ana.bring("camt", [Line(NOVAK.day, 10000, "Pia Quist", "two months", "home:flat 03"), POWER], 110000)
    assert ana.places()["bank"] + sum(line["amount"] for line in ana.list_open(file)) == 115600


def test_the_whole_month_restores_a_skipped_payment(ana: Treasury) -> None:
    ana.bring("csv-plain", [WATER, NOVAK], 0, "--before", "1031")
    ana.bring("csv-plain", [OHM, POWER])
    ana.bring("csv", [WATER, NOVAK, OHM, POWER], 103100)
    assert ana.places() == {"bank": 105600}


@pytest.mark.parametrize(("kind", "who"), [("csv-plain", "Otto Ohm"), ("camt", "Maria Ohm")])
def test_equal_fees_on_a_divided_day_are_two_payments(ana: Treasury, kind: str, who: str) -> None:
    ana.bring(kind, [WATER, NOVAK], 103100, "--before", "1031")
    file = ana.bring(kind, [OHM._replace(who=who), POWER], 105000)
    assert ana.places()["bank"] + sum(line["amount"] for line in ana.list_open(file)) == 105600


@pytest.mark.parametrize("kind", ["csv-plain", "camt"])
def test_two_accounts_pay_the_same_fee(ana: Treasury, kind: str) -> None:
    fee = Line("2025-04-30", -590, "Valley Bank", "account fee")
    ana.bring(kind, [WATER, fee], 103100)
    lines = [Line("2025-04-15", 120, "Valley Bank", "interest"), fee]
    file = ana.bring(kind, lines, 700000, "--place", "savings", number="2002")
    report = ana.report()
    change = report["end"] - report["start"] + sum(line["amount"] for line in ana.list_open(file, "--place", "savings"))
    assert change == -3100 - 590 + 120 - 590


def test_a_shared_first_name_does_not_credit_the_wrong_household(ana: Treasury) -> None:
    berg = Line(NOVAK.day, 5000, "Maria Berg", "fee", "later")
    ana.bring("camt", [WATER, berg, NOVAK, POWER], 103100)
    file = ana.save("mt940", [WATER, berg, NOVAK, POWER], 103100)
    assert "MARIA BERG" in [line["who"] for line in ana.list_open(file)]


def test_one_cash_gift_holds_back_at_most_one_fee() -> None:
    desk = new_desk()
    type_cash(desk, "2025-05-01", 5000, text="from the summer party")
    fees = [Line("2025-05-05", 5000, f"Member {letter}", "fee", "ours:") for letter in "abcdefghijkl"]
    bring(desk, "camt", fees, 100000)
    assert places(desk)["bank"] >= 100000 + 11 * 5000


def test_cash_for_flour_does_not_hold_back_the_monthly_insurance() -> None:
    desk = new_desk()
    insurance = Line("2025-04-14", -3000, "Sure", "insurance", "ours:house")
    bring(desk, "camt", [insurance], 100000)
    type_cash(desk, "2025-05-09", -3000, ("ours", b"kitchen"), text="flour")
    bring(desk, "camt", [insurance._replace(day="2025-05-14")], 97000)
    assert places(desk)["bank"] == 94000


def test_a_skipped_payment_that_was_recorded_by_hand_is_not_added_again() -> None:
    """0.4.0 took Ohm's fee for Novak's. The treasurer typed it in, and now imports the whole quarter."""
    desk = new_desk()
    april = OHM._replace(day="2025-04-03")
    bring(desk, "csv", [april, WATER, NOVAK], 100000)
    quarter = [april, WATER, NOVAK, OHM, POWER]
    marks = [mark for _, mark in mark_payments(read_bank_file(write_statement("csv", quarter, 100000)).payments)]
    (entry,) = desk.world.council.book.marks()[marks[2]]
    desk.sign("book.mark", [format_operation_id(entry)], marks=[(entry, marks[3])])  # As 0.4.0 signs it.
    type_cash(desk, "2025-06-02", 5000, ("home", b"flat 02"))
    bring(desk, "csv", quarter, 100000)
    assert sum(places(desk).values()) == 107500


def test_a_category_for_a_day_does_not_double_a_typed_payment() -> None:
    desk = new_desk()
    bring(desk, "camt", [WATER], 103100)
    type_cash(desk, POWER.day, POWER.amount, text="power")
    bring(desk, "camt", [POWER], 100000, f"--is={POWER.day} {POWER.who}={POWER.account}")
    assert places(desk) == {"till": POWER.amount, "bank": 100000}


def test_the_same_payers_in_another_format_are_not_offered_again() -> None:
    desk = new_desk()
    bring(desk, "mt940", [WATER, NOVAK, OHM], 100000)
    assert [line.who for line in list_open(desk, "csv-plain", [NOVAK, OHM, POWER])] == [POWER.who]


def test_a_table_that_0_4_0_imported_is_not_offered_again() -> None:
    """0.4.0 read the purpose as the payer, and the stored marks depend on that."""
    desk = new_desk()
    lines = [Line(f"2025-0{month}-14", 5000, who, "rent") for month in (1, 2, 3) for who in ("Maria Novak", "Otto Ohm")]
    read = read_bank_file(write_statement("csv-plain", lines)).payments
    for payment, mark in mark_payments(one._replace(who="rent", text="") for one in read):
        entry = [("ours", b"", 5000), ("place", b"bank", -5000)]
        desk.sign("book.entry", day=payment.day, unit="EUR", lines=entry, text="rent\n", mark=mark)
    assert list_open(desk, "csv-plain", lines) == []


def test_an_invoice_that_is_paid_after_two_weeks_counts_once() -> None:
    desk = new_desk()
    bring(desk, "camt", [WATER], 103100)
    type_cash(desk, "2025-05-05", POWER.amount, text="power")
    bring(desk, "camt", [POWER], 100000)
    assert sum(places(desk).values()) == 95600


def test_a_transfer_that_was_typed_as_cash_can_be_moved_to_the_bank() -> None:
    """Leaving the line open leaves both places wrong."""
    desk = new_desk()
    type_cash(desk, "2025-04-01", 20000, heading="count")
    bring(desk, "camt", [WATER], 103100)
    type_cash(desk, POWER.day, POWER.amount, text="power")
    bring(desk, "camt", [POWER], 100000, f"--is={POWER.day} {POWER.who}=place:till")
    assert places(desk) == {"till": 20000, "bank": 95600}


@pytest.mark.parametrize(
    ("answer", "is_counted", "cash"), [("--same", False, 20000), ("--same", True, 20000), ("--another", False, 15600)]
)
def test_an_answer_leaves_the_cash_box_and_the_bank_right(answer: str, is_counted: bool, cash: int) -> None:
    desk = new_desk()
    type_cash(desk, "2025-04-01", 20000, heading="count")
    type_cash(desk, POWER.day, POWER.amount)
    if is_counted:
        type_cash(desk, "2025-05-31", -POWER.amount, heading="count")
    (line,) = list_open(desk, "camt", [POWER], 100000)
    bring(desk, "camt", [POWER], 100000, answer, line.mark)
    assert places(desk) == {"till": cash, "bank": 95600}
    assert list_open(desk, "mt940", [POWER], 100000) == []
    (following,) = list_open(desk, "camt", [POWER._replace(day="2025-05-25")], 95600)
    assert (following.like is None) == (answer == "--same"), "a cash entry stands for only one line"


@pytest.mark.parametrize("is_counted", [False, True])
def test_cash_that_is_taken_to_the_bank_leaves_the_cash_box_once(is_counted: bool) -> None:
    desk = new_desk()
    type_cash(desk, "2025-04-01", 20000, heading="count")
    if is_counted:
        type_cash(desk, "2025-05-31", -15000, heading="count")
    bring(desk, "camt", [Line("2025-05-02", 15000, "Deposit", "cash", "place:till")], 100000)
    assert places(desk) == {"till": 5000, "bank": 115000}


@pytest.mark.parametrize(
    ("found", "day", "left"), [(-15000, "02", 5000), (-15200, "02", 4800), (-200, "03", 4800), (300, "03", 5300)]
)
def test_a_count_on_the_day_of_a_deposit_takes_it_from_the_cash_box_once(found: int, day: str, left: int) -> None:
    desk = new_desk()
    type_cash(desk, "2025-04-01", 20000, heading="count")
    type_cash(desk, "2025-05-02", found, heading="count")
    deposit = [Line("2025-05-02", 15000, "Deposit", "cash", "place:till")]
    (line,) = list_open(desk, "camt", deposit, 100000)
    bring(desk, "camt", deposit, 100000, f"--cash-day={line.mark}=2025-05-{day}")
    assert places(desk) == {"till": left, "bank": 115000}


@pytest.mark.parametrize("is_counted", [False, True])
def test_a_deposit_is_not_income_because_an_old_one_was_recorded_so(is_counted: bool) -> None:
    """0.4.0 had no category for cash that is taken to the bank."""
    desk = new_desk()
    type_cash(desk, "2025-01-01", 100000, heading="count")
    if is_counted:
        type_cash(desk, "2025-02-28", -10000, heading="count")
    january, february, march = (Line(f"2025-0{month}-10", 10000, "Cash machine") for month in (1, 2, 3))
    bring(desk, "camt", [january])
    bring(desk, "camt", [february], 10000, "--is=Cash machine=place:till")
    (line,) = list_open(desk, "camt", [march], 20000)
    bring(desk, "camt", [march._replace(account="place:till")], 20000, f"--cash-day={line.mark}={march.day}")
    assert places(desk) == {"till": 80000, "bank": 30000}


def test_the_rest_of_a_divided_day_hides_no_missing_fee() -> None:
    desk = new_desk()
    bring(desk, "camt", [Line("2025-04-01", 5000, "Pia Quist", "fee", "later")], 100000)
    bring(desk, "camt", [WATER, NOVAK, OHM], 105000)
    answer = desk.compare(write_statement("camt", [WATER, NOVAK], 105000), "bank")
    assert (answer.balance, answer.book) == (106900, 101900)


def test_takings_that_were_counted_and_then_taken_to_the_bank_count_once() -> None:
    desk = new_desk()
    type_cash(desk, "2025-05-01", 15000, text="fair")
    type_cash(desk, "2025-05-02", 150, heading="count")
    deposit = Line("2025-05-04", 15000, "Deposit", "cash", "place:till")
    bring(desk, "camt", [deposit], 0, "--is=2025-05-04 Deposit=place:till")
    assert places(desk) == {"till": 15150}
    (line,) = list_open(desk, "camt", [deposit])
    bring(desk, "camt", [deposit], 0, f"--cash-day={line.mark}=2025-05-04")
    assert places(desk) == {"till": 150, "bank": 15000}


def test_only_the_answer_same_confirms_a_members_entry_and_names_it(mill: Treasury) -> None:
    mill.moot("till", "count", "200EUR")
    mill.moot("till", "put", "150", who="cleo")

    def read_claim() -> Any:
        moves = mill.home.moot("--as", "ana", "till", "list", "--json").json["moves"]
        return next(move for move in moves if move["author"]["name"] == "cleo")

    day = read_claim()["day"]
    file = mill.save("camt", [Line(day, 15000, "Deposit")])
    done = mill.moot("year", "bank", file, f"--is={day} Deposit=place:till", "--write")
    assert read_claim()["state"] == "waits"
    assert "Left open" in done.err
    (line,) = mill.list_open(file)
    assert "also confirms it" in mill.moot("year", "bank", file, "--same", line["mark"], "--write").err
    assert read_claim()["state"] == "counts"
    assert mill.places() == {"till": 20000, "bank": 15000}


def test_an_unconfirmed_transfer_that_was_undone_is_not_said_to_count_soon(mill: Treasury) -> None:
    mill.bring("camt", [Line("2025-05-04", -4310, "Cleo Roth", "flour", "cleo")], 100000)
    listing = ("--as", "ana", "till", "list")
    assert "It counts" in mill.home.moot(*listing).out
    mill.moot("year", "undo", mill.home.moot(*listing, "--json").json["moves"][0]["entry"])
    shown = mill.home.moot(*listing).out
    assert "It counts" not in shown
    assert shown.count("Part of a correction") == 2
