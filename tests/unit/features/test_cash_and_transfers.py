"""Money that moves between the cash box and the bank accounts is in one place at a time, and is no income."""

import io
from contextlib import nullcontext
from unittest.mock import patch

import pytest

from folkmoot.errors import Refused
from folkmoot.features.year import bank_command
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.features.year.queries import get_period_sums
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import Desk, list_open, new_desk, places, type_cash
from tests.support.accounts.treasury import Treasury
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.restored_accounts import bring_back
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.unit.features.test_last_days import Books, summarize
from tests.unit.features.test_year_duplicates import BEN, seat_two_treasurers

TO_BANK = "--is=Deposit=place:till"
SAVINGS = ("--place=savings", "--new-place")
DEPOSIT = Line("2025-05-12", 30000, "Deposit")


def record(desk, lines, *options, before=0, kind="camt", number="1001"):
    desk.write(write_statement(kind, lines, before, number), *options)


def find_code(desk, line=DEPOSIT):
    (found,) = list_open(desk, "camt", [line])
    return found.mark[:8]


def read_report(desk, since="2025-01-01", until="2025-12-31"):
    council = desk.world.council
    return get_period_sums(desk.service, council, PeopleNames(desk.service, council), "EUR", since, until)


def totals(desk, *period):
    report = read_report(desk, *period)
    return sum(row.amount for row in report.came), sum(row.amount for row in report.went)


def list_ids(desk):
    return [format_operation_id(entry.id) for entry in desk.world.council.book.entries()]


def count_without_deposit(day="2025-05-10"):
    """Return a council whose takings were 320, and whose count missed the 300 for the bank and one more euro."""
    desk = new_desk()
    type_cash(desk, "2025-04-02", 32000)
    type_cash(desk, day, -30100, heading="count")
    return desk


def record_deposit(desk):
    record(desk, [DEPOSIT], TO_BANK, f"--cash-day={find_code(desk)}=2025-05-09")


def assert_deposited(desk):
    assert (places(desk), totals(desk)) == ({"bank": 30000, "till": 1900}, (32000, 100))
    assert list_duplicates(desk.world.council, desk.service) == []


@pytest.mark.parametrize(("left", "arrived"), [("2025-05-20", "2025-06-03"), ("2025-12-30", "2026-01-02")])
def test_a_named_transfer_is_neither_income_nor_spending(left, arrived):
    desk = new_desk()
    lines = [Line("2025-05-13", 100000, "Fair"), Line(left, -70000, "Mill")]
    record(desk, lines, "--is=Fair=ours:fair", "--is=Mill=place:moving")
    assert (places(desk), totals(desk)) == ({"bank": 30000, "moving": 70000}, (100000, 0))
    record(desk, [Line(arrived, 70000, "Mill e.V.")], *SAVINGS, "--is=Mill e.V.=place:moving", number="2002")
    record(desk, lines, "--place=bank")
    assert places(desk) == {"bank": 30000, "savings": 70000}
    assert (totals(desk), totals(desk, "2026-01-01", "2026-12-31")) == ((100000, 0), (0, 0))


def test_equal_amounts_in_two_accounts_are_no_transfer():
    desk = new_desk()
    record(desk, [Line("2025-05-13", 500000, "City")], "--is=City=ours:roof")
    roofer = [Line("2025-05-16", -500000, "Roofer")]
    record(desk, roofer, *SAVINGS, "--is=Roofer=ours:roof", before=900000, number="2002")
    assert totals(desk) == (500000, 500000)


def test_a_script_has_to_say_whether_a_count_missed_a_deposit(capsys):
    desk = count_without_deposit()
    with pytest.raises(Refused, match="left open"):
        record(desk, [DEPOSIT], TO_BANK)
    assert f"--cash-day {find_code(desk)}=DAY" in capsys.readouterr().err
    assert places(desk) == {"till": 1900}
    record_deposit(desk)
    assert_deposited(desk)
    assert {row.name: row.amount for row in read_report(desk, None, "2025-05-11").places} == {
        "moving": 30000,
        "till": 1900,
    }


def test_a_deposit_is_in_one_place_at_the_end_of_a_year_whose_next_count_missed_it():
    desk = count_without_deposit("2026-01-03")
    record(desk, [DEPOSIT._replace(day="2025-12-29")], TO_BANK)
    assert {row.name: row.amount for row in read_report(desk).places} == {"bank": 30000, "till": 2000}
    assert (totals(desk), totals(desk, "2026-01-01", "2026-12-31")) == ((32000, 0), (0, 100))


def test_a_deposit_that_the_first_count_missed_is_no_income():
    desk = new_desk()
    type_cash(desk, "2025-06-01", 2000, heading="count")
    record(desk, [DEPOSIT], TO_BANK)
    assert (places(desk), totals(desk)) == ({"bank": 30000, "till": 2000}, (0, 0))


def test_the_cash_in_a_split_payment_leaves_the_box_once():
    desk = count_without_deposit("2025-05-20")
    record(desk, [DEPOSIT._replace(amount=35000)], "--is=Deposit=place:till=300 + ours:gifts")
    assert (places(desk), totals(desk)) == ({"bank": 35000, "till": 1900}, (37000, 100))


@pytest.mark.parametrize("day", ["", "9 May", "2025-02-30", "2024-05-09", "2025-05-01", "2025-05-13"])
def test_an_impossible_day_is_refused_before_anything_is_signed(day):
    desk = count_without_deposit()
    with pytest.raises(Refused) as refused:
        record(desk, [DEPOSIT], TO_BANK, f"--cash-day={find_code(desk)}={day}", before=500)
    assert (refused.value.rule, places(desk)) == ("bank-cash-day", {"till": 1900})


@pytest.mark.parametrize(
    ("options", "typed", "left"),
    [([TO_BANK], "1\n", 1900), ([TO_BANK], "2\n", -28100), ([TO_BANK], "\n", None), ([], "cash\n1\n", 1900)],
)
def test_a_terminal_asks_when_the_cash_moved(options, typed, left):
    desk = new_desk()
    type_cash(desk, "2025-04-02", 2000)
    type_cash(desk, "2025-05-08", 30000)
    type_cash(desk, "2025-05-10", -30100, heading="count")
    with patch.object(bank_command, "is_at_terminal", return_value=True), patch("sys.stdin", io.StringIO(typed)):
        record(desk, [DEPOSIT], *options)
    assert places(desk) == ({"till": 1900} if left is None else {"bank": 30000, "till": left})


def test_a_deposit_is_never_the_same_payment_as_the_takings():
    desk = new_desk()
    type_cash(desk, "2025-05-08", 30000)
    with pytest.raises(Refused, match="never the same payment"):
        record(desk, [DEPOSIT], TO_BANK, "--same", find_code(desk))
    record(desk, [DEPOSIT], TO_BANK)
    assert (places(desk), totals(desk)) == ({"bank": 30000}, (30000, 0))


@pytest.mark.parametrize("sign", [1, -1])
@pytest.mark.parametrize(("answer", "times"), [("--same", 1), ("--another", 2)])
def test_cash_that_was_also_typed_is_asked_about(answer, times, sign):
    desk = new_desk()
    type_cash(desk, "2025-04-01", 70000, heading="count")
    type_cash(desk, "2025-05-09", -30000 * sign, text="to or from the bank")
    line = DEPOSIT._replace(amount=30000 * sign)
    with pytest.raises(Refused, match="left open"):
        record(desk, [line], TO_BANK)
    record(desk, [line], TO_BANK, answer, find_code(desk, line))
    assert places(desk) == {"bank": line.amount, "till": 70000 - times * line.amount}
    assert sum(totals(desk)) == (times - 1) * 30000


@pytest.mark.parametrize(("kind", "options"), [("camt", [TO_BANK]), ("mt940", [])])
def test_any_later_import_finishes_an_interrupted_one(kind, options):
    desk = count_without_deposit()
    sign = desk.sign

    def sign_only_lines(*args, **fields):
        if fields.get("heading") == "count":
            raise ConnectionError
        return sign(*args, **fields)

    with patch.object(desk, "sign", sign_only_lines), pytest.raises(ConnectionError):
        record_deposit(desk)
    assert places(desk) == {"bank": 30000, "moving": -30000, "till": 1900}
    with pytest.raises(Refused, match="no new payments") if options else nullcontext():
        record(desk, [DEPOSIT], *options, kind=kind)
    assert_deposited(desk)
    record(desk, [DEPOSIT])
    assert_deposited(desk)


@pytest.mark.parametrize("position", [-2, -1], ids=["line", "offset"])
def test_a_line_and_its_offset_are_undone_together(position):
    desk = count_without_deposit()
    record_deposit(desk)
    type_cash(desk, "2025-05-11", 5, heading="count")
    desk.undo(list_ids(desk)[position - 1])
    assert (places(desk), totals(desk)) == ({"till": 1905}, (32005, 30100))
    record_deposit(desk)
    assert (places(desk), totals(desk)) == ({"bank": 30000, "till": 1905}, (32005, 100))


def test_a_count_did_not_miss_a_deposit_that_was_undone_afterwards():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 32000)
    record(desk, [DEPOSIT], TO_BANK)
    type_cash(desk, "2025-06-01", -100, heading="count")
    desk.undo(list_ids(desk)[1])
    record(desk, [DEPOSIT], TO_BANK)
    assert_deposited(desk)


def test_undoing_a_count_leaves_nothing_on_its_way():
    desk = count_without_deposit()
    record_deposit(desk)
    desk.undo(list_ids(desk)[1])
    record(desk, [DEPOSIT], TO_BANK)
    assert (places(desk), totals(desk)) == ({"bank": 30000, "till": 2000}, (32000, 0))


def test_an_import_finishes_an_undo_of_the_line_alone():
    """0.6.0 does not know that the entries belong together."""
    desk = count_without_deposit()
    record_deposit(desk)
    line = desk.world.council.book.entries()[-2]
    lines = [(kind, name, -amount) for kind, name, amount in line.body.lines]
    desk.sign("book.entry", [format_operation_id(line.id)], day="2025-06-01", unit="EUR", lines=lines, on=line.id)
    record(desk, [DEPOSIT])
    assert places(desk) == {"till": 1900}


def test_a_second_offset_is_a_duplicate_whose_undo_keeps_the_line():
    desk = count_without_deposit()
    record_deposit(desk)
    body = desk.world.council.book.entries()[-1].body
    fields = {name: getattr(body, name) for name in ("day", "unit", "lines", "heading", "on", "mark")}
    desk.sign("book.entry", [format_operation_id(body.on)], **fields)
    (duplicate,) = list_duplicates(desk.world.council)
    desk.undo(format_operation_id(duplicate.id))
    assert_deposited(desk)


def test_a_transfer_that_was_typed_as_cash_and_missed_by_a_count_is_income_once():
    desk = new_desk()
    type_cash(desk, "2025-12-28", 5000, text="Maria Novak")
    type_cash(desk, "2025-12-31", -5000, heading="count")
    fee = Line("2026-01-02", 5000, "Maria Novak")
    record(desk, [fee], "--same", find_code(desk, fee))
    assert (places(desk), totals(desk), totals(desk, "2026-01-01", "2026-12-31")) == ({"bank": 5000}, (5000, 0), (0, 0))


def test_a_deposit_that_0_6_0_booked_against_a_count_keeps_its_totals():
    desk = count_without_deposit("2025-05-20")
    (line,) = list_open(desk, "camt", [DEPOSIT])
    lines = [("ours", b"", 30000), ("place", b"bank", -30000)]
    desk.sign("book.entry", day=line.day, unit="EUR", lines=lines, heading="count", mark=bytes.fromhex(line.mark))
    record(desk, [DEPOSIT])
    assert len(list_ids(desk)) == 3
    assert_deposited(desk)


def test_the_commands_record_and_undo_a_cash_entry_with_its_line(tmp_path):
    with run_in_thread(tmp_path / "ana") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", "--reason", "few")
        ana = Treasury(node.home, tmp_path)
        ana.moot("till", "count", "200EUR")
        entry = ana.moot("till", "put", "50", "--json").json["entry"]
        today = node.home.moot("till", "list", "--json").json["moves"][0]["day"]
        file = ana.save("camt", [Line(today, 5000, "Maria Novak")])
        ana.moot("year", "bank", file, "--same", ana.list_open(file)[0]["mark"], "--write")
        assert ana.places() == {"till": 20000, "bank": 5000}
        assert "Import that statement again" in ana.moot("year", "undo", entry).err
        assert ana.places() == {"till": 20000}

        ana.moot("till", "count", "150", "--sure")
        day = f"--cash-day={ana.list_open(file)[0]['mark']}={today}"
        ana.moot("year", "bank", file, "--is=Maria Novak=place:till", day, "--write")
        assert ana.places() == {"till": 15000, "bank": 5000}

        options = ("--place=Moving", "--new-place", "--is=Maria Novak=ours:", "--write")
        refused = node.home.moot("year", "bank", str(file), *options, passphrase=PASSPHRASE)
        assert (refused.code, "another name" in refused.err) == (1, True)


def test_a_line_that_was_imported_twice_is_removed_with_its_own_offset():
    desk = count_without_deposit()
    record_deposit(desk)
    body = desk.world.council.book.entries()[-2].body
    fields = {name: getattr(body, name) for name in ("day", "unit", "lines", "on", "mark")}
    desk.sign("book.entry", [format_operation_id(body.on)], **fields)
    record(desk, [DEPOSIT])
    assert places(desk) == {"bank": 60000, "till": 1900}
    (duplicate,) = list_duplicates(desk.world.council)
    desk.undo(format_operation_id(duplicate.id))
    assert_deposited(desk)


def test_two_equal_deposits_that_were_both_typed_leave_the_box_once_each():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 62000)
    type_cash(desk, "2025-05-05", -30000, text="to the bank")
    type_cash(desk, "2025-05-12", -30000, text="to the bank")
    lines = [DEPOSIT._replace(day="2025-05-09"), DEPOSIT._replace(day="2025-05-13")]
    record(desk, lines, TO_BANK, *(f"--same={line.mark}" for line in list_open(desk, "camt", lines)))
    assert (places(desk), totals(desk)) == ({"bank": 60000, "till": 2000}, (62000, 0))


def test_a_count_did_not_miss_a_deposit_that_was_typed_and_then_undone():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 32000)
    typed = type_cash(desk, "2025-05-09", -30000, text="to the bank")
    type_cash(desk, "2025-05-20", -100, heading="count")
    desk.undo(typed)
    record(desk, [DEPOSIT], TO_BANK)
    assert_deposited(desk)


def test_a_count_missed_a_deposit_beside_an_equal_expense_that_was_corrected():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 62000)
    typed = type_cash(desk, "2025-05-09", -30000)
    type_cash(desk, "2025-05-20", -30100, heading="count")
    desk.undo(typed)
    type_cash(desk, "2025-05-09", -30000, ("ours", b"roof"))
    record(desk, [DEPOSIT], TO_BANK, "--another", find_code(desk))
    assert (places(desk), totals(desk)) == ({"bank": 30000, "till": 1900}, (62000, 30100))


def test_a_count_missed_a_deposit_after_an_equal_one_that_was_typed():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 62000)
    type_cash(desk, "2025-05-09", -30000)
    type_cash(desk, "2025-05-20", -30100, heading="count")
    record(desk, [DEPOSIT], TO_BANK, "--same", find_code(desk))
    record(desk, [DEPOSIT, DEPOSIT._replace(day="2025-05-16")], TO_BANK)
    assert (places(desk), totals(desk)) == ({"bank": 60000, "till": 1900}, (62000, 100))


def test_a_count_did_not_miss_a_deposit_that_is_imported_again_in_another_format():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 32000)
    record(desk, [DEPOSIT], TO_BANK)
    type_cash(desk, "2025-06-01", -100, heading="count")
    desk.undo(list_ids(desk)[1])
    record(desk, [DEPOSIT._replace(text="counter 2")], TO_BANK, kind="mt940")
    assert_deposited(desk)


def test_undoing_a_transfer_that_was_typed_as_cash_leaves_the_box_as_counted():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 2000)
    typed = type_cash(desk, "2025-05-04", 5000, text="Maria Novak")
    count = type_cash(desk, "2025-05-20", -5100, heading="count")
    fee = Line("2025-05-05", 5000, "Maria Novak")
    record(desk, [fee], "--same", find_code(desk, fee))
    desk.undo(typed)
    assert (places(desk), totals(desk)) == ({"till": 1900}, (2000, 100))
    record(desk, [fee], "--is=Maria Novak=ours:gifts")
    assert (places(desk), totals(desk)) == ({"bank": 5000, "till": 1900}, (7000, 100))
    desk.undo(count)
    assert (places(desk), totals(desk)) == ({"bank": 5000, "till": 2000}, (7000, 0))


@pytest.mark.parametrize("kind", ["camt", "mt940"])
@pytest.mark.parametrize("is_typed", [False, True])
def test_a_deposit_that_two_treasurers_imported_apart_counts_once(is_typed, kind):
    ada = Desk(seat_two_treasurers())
    type_cash(ada, "2025-04-02", 32000)
    if is_typed:
        type_cash(ada, "2025-05-09", -30000)
    type_cash(ada, "2025-05-20", -100 if is_typed else -30100, heading="count")
    ben = Desk(copy_world(ada.world), BEN)
    for desk, own in ((ada, "camt"), (ben, kind)):
        same = [f"--same={line.mark}" for line in list_open(desk, own, [DEPOSIT]) if is_typed]
        record(desk, [DEPOSIT], TO_BANK, *same, kind=own)
    bring_back(ada.world, ben.world)
    ada.world.say(ada.who, "merge", {})
    for duplicate in list_duplicates(ada.world.council, ada.service):
        ada.undo(format_operation_id(duplicate.id))
    record(ada, [DEPOSIT])
    assert places(ada) == {"bank": 30000, "till": 1900}
    assert list_duplicates(ada.world.council, ada.service) == []


@pytest.mark.parametrize("booked", ["2025-12-29", "2026-01-02"])
def test_a_deposit_that_is_imported_after_the_closing_corrects_its_count_in_the_next_report(booked):
    books = Books()
    desk = Desk(books.world)
    type_cash(desk, "2025-04-02", 32000)
    type_cash(desk, "2025-12-31", -30100, heading="count")
    books.close("2025-12-31")
    type_cash(desk, "2026-01-20", -700)
    line = DEPOSIT._replace(day=booked)
    record(desk, [line], TO_BANK, f"--cash-day={find_code(desk, line)}=2025-12-29")
    assert places(desk) == {"bank": 30000, "till": 1200}
    assert summarize(read_report(desk)) == (0, 32000, 30100, 1900)
    assert summarize(read_report(desk, None, None)) == (1900, 30000, 700, 31200)
