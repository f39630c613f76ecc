"""The cash box stays as it was counted, whatever a treasurer records or undoes later about the time before."""

import pytest

from folkmoot.errors import Refused
from folkmoot.features.accounts.entries_command import sign_entry
from folkmoot.features.till.queries import sum_cash_box
from folkmoot.features.year.cash_counts_queries import draft_offsets, find_count_question, list_open_questions
from folkmoot.features.year.cash_opening_queries import list_missing_openings
from folkmoot.features.year.closing_queries import describe_closings
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.features.year.queries import build_closing
from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import admit_member
from tests.support.accounts.bank_files import Line
from tests.support.accounts.desks import ADA, Desk, new_desk, places, type_cash
from tests.support.accounts.treasury import Treasury
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.restored_accounts import bring_back
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.unit.features.test_cash_and_transfers import DEPOSIT, TO_BANK, find_code, read_report, record, totals
from tests.unit.features.test_last_days import Books, summarize
from tests.unit.features.test_year_duplicates import BEN, seat_two_treasurers

OLD_YEAR = [
    Line("2025-11-03", 200_00, "Fair"),
    Line("2025-11-20", -25_00, "Power"),
    Line("2025-12-10", 80_00, "Deposit"),
]
ACCOUNTS = ("--is=Fair=ours:fair", "--is=Power=ours:power", TO_BANK)


def ask(desk, **cash):
    return find_count_question(desk.world.council, Language(), **cash)


def answer(desk, entry, *, is_before=True):
    for draft in draft_offsets(desk.world.council, Language(), parse_operation_id(entry), is_before=is_before):
        sign_entry(desk, draft)
    return entry


def count(desk, day, amount):
    difference = amount - sum_cash_box(desk.world.council, "EUR", day).amount
    return answer(desk, type_cash(desk, day, difference, heading="count"))


def count_short(desk=None):
    """Return a council that took 320, and counted 290 on 10 May."""
    desk = desk or new_desk()
    type_cash(desk, "2025-04-02", 320_00)
    count(desk, "2025-05-10", 290_00)
    return desk


def merge(ada, ben):
    bring_back(ada.world, ben.world)
    ada.world.say(ada.who, "merge", {})


def remove_duplicates(desk):
    for duplicate in list_duplicates(desk.world.council, desk.service):
        assert ask(desk, entry=duplicate.id, undo=True) is None
        desk.undo(format_operation_id(duplicate.id))


@pytest.mark.parametrize("day", ["2025-05-03", "2025-05-10", "2025-08-01"])
def test_a_receipt_that_turns_up_after_the_count_is_spent_once(day):
    desk = count_short()
    assert ask(desk, day=day, unit="EUR", amount=-30_00).likely == (day == "2025-05-03")
    receipt = answer(desk, type_cash(desk, day, -30_00))
    answer(desk, receipt)
    assert (places(desk), totals(desk)) == ({"till": 290_00}, (320_00, 30_00))
    assert list_duplicates(desk.world.council, desk.service) == list_open_questions(desk.world.council) == []

    assert ask(desk, entry=parse_operation_id(receipt), undo=True) is None
    answer(desk, desk.undo(receipt))
    assert (places(desk), totals(desk)) == ({"till": 290_00}, (320_00, 30_00))


@pytest.mark.parametrize(
    ("day", "amount", "is_asked"),
    [
        ("05-21", -10_00, True),
        ("05-21", 10_00, True),
        ("05-20", 30_00, True),
        ("05-21", 30_00, False),
        ("08-01", -10_00, False),
    ],
)
def test_later_cash_is_asked_about_only_if_it_could_explain_the_count(day, amount, is_asked):
    desk = count_short()
    assert (ask(desk, day=f"2025-{day}", unit="EUR", amount=amount) is not None) == is_asked
    answer(desk, type_cash(desk, f"2025-{day}", amount), is_before=False)
    assert places(desk) == {"till": 290_00 + amount}


def test_cash_without_its_day_is_asked_about_the_latest_count_and_corrects_the_one_that_it_fits():
    desk = count_short()
    count(desk, "2025-05-20", 291_00)
    assert ask(desk, day="2025-05-25", unit="EUR", amount=-30_00).day == "2025-05-20"
    answer(desk, type_cash(desk, "2025-05-25", -30_00))
    assert (places(desk), totals(desk)) == ({"till": 291_00}, (321_00, 30_00))


def test_cash_after_the_count_of_its_day_came_before_the_next_count():
    desk = count_short()
    count(desk, "2025-06-10", 283_00)
    answer(desk, type_cash(desk, "2025-05-10", -7_00), is_before=False)
    assert (places(desk), totals(desk)) == ({"till": 283_00}, (320_00, 37_00))
    assert sum_cash_box(desk.world.council, "EUR", "2025-05-10").amount == 283_00


def test_a_receipt_that_is_typed_in_january_leaves_the_old_year_as_it_was_counted():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 320_00)
    count(desk, "2025-12-31", 290_00)
    answer(desk, type_cash(desk, "2026-01-05", -30_00))
    assert (read_report(desk).end, places(desk)) == (290_00, {"till": 290_00})
    assert sum_cash_box(desk.world.council, "EUR", "2026-01-02").amount == 290_00


def test_the_entry_that_replaces_a_counted_mistake_is_asked_about_months_later():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 320_00)
    mistake = type_cash(desk, "2025-05-03", -50_00)
    count(desk, "2025-05-10", 266_00)
    answer(desk, desk.undo(mistake))
    assert ask(desk, day="2025-12-31", unit="EUR", amount=-55_00) is not None
    assert ask(desk, day="2026-03-01", unit="EUR", amount=-55_00) is None
    answer(desk, type_cash(desk, "2025-12-31", -55_00))
    assert (places(desk), totals(desk)) == ({"till": 266_00}, (321_00, 55_00))


@pytest.mark.parametrize("is_undone_first", [True, False])
def test_a_yes_that_is_taken_back_leaves_the_box_as_the_next_count_found_it(is_undone_first):
    desk = count_short()
    receipt = answer(desk, type_cash(desk, "2025-05-12", -10_00))
    offset = format_operation_id(desk.world.council.book.entries()[-1].id)
    if is_undone_first:
        desk.undo(offset)
    count(desk, "2025-06-10", 279_00)
    wrong = receipt if is_undone_first else offset
    assert ask(desk, entry=parse_operation_id(wrong), undo=True).day == "2025-06-10"
    answer(desk, desk.undo(wrong))
    assert places(desk) == {"till": 279_00}


def test_entries_that_no_treasurer_signed_hide_no_question():
    desk = new_desk()
    admit_member(desk.world, BEN, [ADA])
    count(desk, "2026-01-08", 120_00)
    count(desk, "2025-11-03", 120_00)
    answer(desk, type_cash(desk, "2025-12-01", -30_00))
    mistake = parse_operation_id(type_cash(desk, "2026-01-09", -5_00))
    count(desk, "2026-01-10", 120_00)
    type_cash(Desk(desk.world, BEN), "2025-01-01", -900_00, mark=mistake)
    assert ask(desk, entry=mistake, undo=True) is not None
    (opening,) = list_missing_openings(desk.world.council, Language(), "2025-12-31")
    assert opening.amount == 30_00


def test_undoing_a_count_leaves_the_box_as_the_next_count_found_it():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 320_00)
    mistyped = count(desk, "2025-05-10", 29_00)
    count(desk, "2025-06-10", 290_00)
    answer(desk, type_cash(desk, "2025-05-03", -30_00))
    answer(desk, desk.undo(mistyped))
    assert (places(desk), totals(desk)) == ({"till": 290_00}, (320_00, 30_00))


def test_a_deposit_that_is_undone_and_imported_again_leaves_the_box_as_counted():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 320_00)
    record(desk, [DEPOSIT], TO_BANK)
    line = format_operation_id(desk.world.council.book.entries()[-1].id)
    count(desk, "2025-06-01", 19_00)
    answer(desk, desk.undo(line))
    assert places(desk) == {"till": 19_00}
    record(desk, [DEPOSIT], TO_BANK)
    assert (places(desk), totals(desk)) == ({"bank": 300_00, "till": 19_00}, (320_00, 1_00))


def test_an_offset_for_a_reported_count_is_dated_in_the_open_period():
    books = Books()
    desk = count_short(Desk(books.world))
    books.close("2025-12-31")
    answer(desk, type_cash(desk, "2025-05-03", -30_00))
    assert (places(desk), desk.world.council.book.entries()[-1].body.day) == ({"till": 290_00}, "2026-01-01")
    assert summarize(read_report(desk)) == (0, 320_00, 30_00, 290_00)


@pytest.mark.parametrize(("is_before", "left"), [(True, 19_00), (False, -281_00)])
def test_treasurers_are_asked_about_a_deposit_that_was_imported_while_the_other_counted(is_before, left):
    ada = Desk(seat_two_treasurers())
    type_cash(ada, "2025-04-02", 320_00)
    ben = Desk(copy_world(ada.world), BEN)
    count(ada, "2025-05-20", 19_00)
    record(ben, [DEPOSIT], TO_BANK)
    merge(ada, ben)
    (line,) = list_open_questions(ada.world.council)
    assert ask(ada, entry=line.id).likely
    ada.sign("book.sign", [format_operation_id(line.id)], entries=[line.id])
    answer(ada, format_operation_id(line.id), is_before=is_before)
    assert (places(ada), list_open_questions(ada.world.council)) == ({"bank": 300_00, "till": left}, [])


def test_two_treasurers_who_answer_while_apart_correct_the_count_once_for_each_entry():
    ada = Desk(seat_two_treasurers())
    mistake = type_cash(ada, "2025-04-01", 20_00)
    count_short(ada)
    ben = Desk(copy_world(ada.world), BEN)
    for desk, purpose in ((ada, b"seeds"), (ben, b"tea")):
        answer(desk, type_cash(desk, "2025-05-03", -15_00, ("ours", purpose)))
        answer(desk, desk.undo(mistake))
    merge(ada, ben)
    remove_duplicates(ada)
    assert (places(ada), list_open_questions(ada.world.council)) == ({"till": 290_00}, [])


@pytest.mark.parametrize(("day", "left"), [("2025-05-11", 19_00), ("2025-05-10", 319_00)])
def test_the_same_payment_asks_whether_a_count_in_between_missed_the_money(day, left):
    desk = new_desk()
    type_cash(desk, "2025-04-02", 20_00)
    type_cash(desk, "2025-05-08", 300_00)
    count(desk, "2025-05-10", 319_00)
    code = find_code(desk)
    with pytest.raises(Refused, match="left open"):
        record(desk, [DEPOSIT], "--same", code)
    record(desk, [DEPOSIT], "--same", code, f"--cash-day={code}={day}")
    assert places(desk) == {"bank": 300_00, "till": left}


@pytest.mark.parametrize("is_counted_first", [True, False])
def test_a_first_count_in_january_gives_the_old_year_its_opening_balance(is_counted_first):
    books = Books()
    desk = Desk(books.world)
    if is_counted_first:
        count(desk, "2026-01-08", 120_00)
    record(desk, OLD_YEAR, *ACCOUNTS, before=500_00)
    if not is_counted_first:
        count(desk, "2026-01-08", 120_00)
    with pytest.raises(Refused, match="less than nothing"):
        build_closing(desk.service, desk.world.council, "2025-12-31")
    (opening,) = list_missing_openings(desk.world.council, Language(), "2025-12-31")
    assert (opening.day, opening.amount) == ("2025-11-03", 200_00)
    count(desk, opening.day, opening.amount)
    assert list_missing_openings(desk.world.council, Language(), "2025-12-31") == []
    assert summarize(read_report(desk, None, None)) == (700_00, 200_00, 25_00, 875_00)
    books.close("2025-12-31")
    assert summarize(read_report(desk)) == (700_00, 200_00, 25_00, 875_00)
    assert summarize(read_report(desk, None, None)) == (875_00, 0, 0, 875_00)


@pytest.mark.parametrize("late", [-30_00, 30_00])
def test_an_opening_balance_follows_old_cash_that_turns_up_before_the_closing(late):
    desk = new_desk()
    count(desk, "2026-01-08", 120_00)
    for day, amount in (("2025-11-03", -80_00), ("2025-12-01", late)):
        answer(desk, type_cash(desk, day, amount))
        (opening,) = list_missing_openings(desk.world.council, Language(), "2025-12-31")
        answer(desk, type_cash(desk, opening.day, opening.amount, heading="count"))
    assert (read_report(desk).start, read_report(desk).end) == (200_00 - late, 120_00)
    assert totals(desk, "2026-01-01", "2026-12-31") == (0, 0)


def test_an_opening_balance_that_is_typed_after_the_closing_changes_no_report():
    books = Books()
    desk = Desk(books.world)
    count(desk, "2025-06-01", 100_00)
    books.close("2025-12-31")
    count(desk, "2025-01-01", 90_00)
    assert (summarize(read_report(desk)), places(desk)) == ((100_00, 0, 0, 100_00), {"till": 100_00})


def test_members_are_warned_of_a_closing_that_another_program_made_with_a_negative_box():
    desk = new_desk()
    type_cash(desk, "2025-04-02", -80_00)
    world = desk.world
    text = world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=("2025", "Our accounts."))
    balances = compute_balances_digest(world.council.book.closing().balances)
    world.say(ADA, "book.close", {"on": text, "balances": balances}, (text,))
    assert any("less than nothing" in line for line in describe_closings(desk.service, world.council, text))


def test_stored_entries_keep_their_totals_and_raise_no_question():
    desk = new_desk()
    type_cash(desk, "2025-04-02", 320_00)
    counted = count(desk, "2025-05-10", 220_00)
    link = {"on": parse_operation_id(counted), "needs": [counted]}
    deposit = [("place", b"bank", -100_00), ("place", b"till", 100_00)]
    line = desk.sign("book.entry", day="2025-05-08", unit="EUR", lines=deposit, mark=bytes(32), **link)
    type_cash(desk, "2025-05-10", 100_00, heading="count", mark=parse_operation_id(line), **link)

    def assert_box(amount):
        assert {one.name: one.amount for one in read_report(desk).places}["till"] == places(desk)["till"] == amount
        assert list_open_questions(desk.world.council) == []

    assert_box(220_00)
    type_cash(desk, "2025-05-03", -30_00)
    assert_box(190_00)
    type_cash(desk, "2025-05-12", 30_00, text="The count of 10 May had this receipt already")
    assert_box(220_00)


def test_the_commands_take_days_and_answers(tmp_path):
    with run_in_thread(tmp_path / "ana") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", "--reason", "few")
        ana = Treasury(node.home, tmp_path)

        def refuse(*args):
            result = node.home.moot(*args, passphrase=PASSPHRASE)
            assert result.code == 1, result.err
            return result.err

        ana.moot("till", "count", "120EUR", "--day=2026-01-08")
        ana.moot("year", "bank", ana.save("camt", OLD_YEAR, 500_00), *ACCOUNTS, "--write")
        close = ("year", "close", "2025", "--until=2025-12-31")
        assert "held €200.00" in refuse(*close)
        assert "less than nothing" in refuse(*close, "--no-opening-cash")
        ana.moot(*close, "--opening-cash")
        report = node.home.moot("year", "report", "--until=2025-12-31", "--json").json
        assert (report["start"], report["end"]) == (700_00, 875_00)

        mistake = ana.moot("till", "put", "20", "--day=2026-01-09", "--json").json["entry"]
        ana.moot("till", "count", "90", "--sure", "--day=2026-01-10")
        assert "--before-count" in refuse("year", "undo", mistake)
        # This leaves what an interruption before the offset does.
        assert "statement" not in ana.moot("year", "undo", mistake, "--after-count").err
        ana.moot("year", "undo", mistake, "--before-count")
        assert ana.places()["till"] == 90_00

        receipt = ("till", "bought", "20", "seeds", "--from-till", "--day=2026-01-09")
        assert "--before-count" in refuse(*receipt)
        ana.moot(*receipt, "--before-count")
        late = ana.moot("till", "bought", "10", "tea", "--from-till", "--day=2026-01-11", "--json")
        assert ("the answer is no" in late.err, ana.places()["till"]) == (True, 80_00)
        ana.moot("till", "yes", late.json["entry"], "--before-count")
        assert ana.places()["till"] == 90_00
