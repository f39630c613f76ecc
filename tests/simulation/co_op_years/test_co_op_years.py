"""Each payment of a year counts once, or the treasurer is told that it was left open."""

import pytest

from folkmoot.features.year.bank_book_queries import BankBook
from folkmoot_protocol.council.accounting.book import Book
from tests.support.accounts.bank_files import Line
from tests.support.accounts.desks import places
from tests.support.councils.small_councils import default_rules
from tests.support.harness.case_selection import select_cases
from tests.support.harness.releases import PREVIOUS_RELEASE
from tests.support.harness.repetitions import covered_by, repetitions

from . import planted_faults
from .closings import play_year_end
from .co_op import CoOp
from .first_closings import NewCoOp, play_first_year
from .first_years import FIRST_HABITS, FirstYear, Upload, draw_first_habits
from .history import HABITS, Download, draw_habits, invent_history
from .releases import VERSION_0_4_0, check_book, run_release
from .restores import Restores
from .stored_books import check_figures
from .treasurers import TREASURERS, Treasurer
from .year_ends import YearEnd
from .years import import_again, play_year

pytestmark = pytest.mark.long


def play_with_all(seed, habits):
    history = invent_history(seed, habits)
    comparisons = {}
    outcomes = {manner: play_year(history, manner, CoOp(comparisons)) for manner in TREASURERS}
    assert {manner: outcome.broken for manner, outcome in outcomes.items() if outcome.broken} == {}
    return outcomes


@covered_by("tests/simulation/co_op_years/test_co_op_years.py::test_a_year_with_every_habit_keeps_the_laws")
@pytest.mark.parametrize("seed", range(1, 41))
def test_a_year_keeps_the_laws(seed):
    play_with_all(seed, draw_habits(seed))


def test_a_year_with_every_habit_keeps_the_laws():
    outcomes = play_with_all(1, HABITS)
    assert outcomes["truthful"].questions
    assert outcomes["defaults"].left_open
    assert outcomes["script"].left_open


def test_an_orderly_year_matches_the_bank_after_each_file():
    outcomes = play_with_all(0, ())
    assert outcomes["defaults"].matches == 16


@pytest.mark.parametrize("habits", ["fee", "divided fee"])
def test_a_script_needs_no_answers_where_the_banks_balance_decides(habits):
    outcome = play_year(invent_history(0, habits.split()), "script", CoOp({}))
    assert (outcome.broken, outcome.error) == ({}, 0)


@pytest.mark.parametrize(
    ("fault", "manner", "habits", "law"),
    select_cases(
        [
            (planted_faults.leave_transfers_in_the_cash_box, "truthful", "typed", "right"),
            (planted_faults.keep_stderr_empty, "script", "refunds", "told"),
        ],
        in_ci=[
            (planted_faults.overlook_cash_entries, "defaults", "refunds", "told"),
            (planted_faults.confuse_two_households, "truthful", "", "right"),
            (planted_faults.keep_the_later_opening_balance, "truthful", "backwards", "opening"),
            (planted_faults.count_open_lines_as_recorded, "defaults", "refunds", "match"),
            (planted_faults.forget_payers, "truthful", "", "orderly"),
        ],
    ),
)
def test_a_law_finds_a_planted_fault(fault, manner, habits, law):
    with fault():
        outcome = play_year(invent_history(0, habits.split()), manner, CoOp({}))
    assert law in outcome.broken


@pytest.mark.parametrize("seed", repetitions(range(40), quick=0, long=1))
def test_a_year_that_is_closed_in_february_equals_its_books(seed):
    assert play_year_end(YearEnd(seed, draw_habits(seed) if seed else HABITS)).broken == {}


@pytest.mark.parametrize(
    ("fault", "law"),
    select_cases(
        [
            (planted_faults.forget_second_entries, "right"),
            (planted_faults.report_transfers, "closed"),
            (planted_faults.skip_the_first_day_of_a_period, "halves"),
            (planted_faults.ignore_the_last_day, "next"),
        ],
        in_ci=[(planted_faults.take_the_banks_day_for_the_cash, "totals")],
    ),
)
def test_a_law_of_the_years_end_finds_a_planted_fault(fault, law):
    with fault():
        assert law in play_year_end(YearEnd(1, ())).broken


@pytest.mark.parametrize("seed", repetitions(range(40), quick=0, long=1))
def test_a_first_year_that_is_closed_in_january_equals_its_books(seed):
    assert play_first_year(FirstYear(seed, draw_first_habits(seed) if seed else FIRST_HABITS)).broken == {}


def test_an_answer_from_the_preview_is_accepted_although_the_typed_balance_settles_its_line():
    truth = FirstYear(0, ())
    co_op = NewCoOp(truth)
    fee = Line("2025-11-26", -590, "Valley Bank", "account fee")
    gift = Line("2025-11-27", 1000, "Solar club", "gift")
    uploads = [
        ("bank", (fee._replace(day="2025-10-27"), fee), 9000),
        ("savings", (gift._replace(day="2025-10-01"),), 0),
    ]
    for place, lines, before in [*uploads, ("savings", (fee, gift), 1000)]:
        download = Download("", place, "csv-plain", lines, before)
        co_op.knowledge.upload = Upload("", download, place)
        Treasurer("truthful", co_op).import_file(download)
    assert places(co_op) == {"bank": 7820, "savings": 1410}


@pytest.mark.parametrize(
    ("fault", "seed", "habit", "law"),
    select_cases(
        [
            (planted_faults.ask_nothing_about_counts, 0, "receipts", "counted"),
            (planted_faults.ask_nothing_about_counts, 0, "mistakes", "counted"),
            (planted_faults.let_silence_confirm_repeats, 0, "both sides", "once"),
            (planted_faults.ask_nothing_about_repeats, 0, "both sides", "once"),
            (planted_faults.let_every_balance_fit, 2, "wrong file", "own account"),
        ],
        in_ci=[(planted_faults.lose_the_opening_cash, 0, "", "closed")],
    ),
)
def test_a_law_of_the_first_year_finds_a_planted_fault(fault, seed, habit, law):
    with fault():
        assert law in play_first_year(FirstYear(seed, [habit])).broken


@covered_by("tests/unit/features/test_cash_counts.py::test_stored_entries_keep_their_totals_and_raise_no_question")
@pytest.mark.parametrize(
    ("arguments", "changed"),
    [
        (["--year-ends", "--years=1"], set()),
        (["--first-years", "--years=5", "--habits", "receipts", "mistakes", "both sides", "wrong file"], set()),
        (["--first-years", "--years=2", "--habits", "mistakes", "two treasurers"], {"open totals"}),
    ],
)
def test_books_of_the_previous_release_keep_their_figures_except_for_a_surplus_reversal(tmp_path, arguments, changed):
    run_release(PREVIOUS_RELEASE, [f"--save={tmp_path}", *arguments])
    books = sorted(tmp_path.glob("*.json"))
    assert books
    assert {name for book in books for name in check_figures(book)} == changed


def play_with_restores(seed, manner, habits):
    with default_rules("folkmoot/9"):
        co_op = CoOp({})
    outcome = play_year(invent_history(seed, habits), manner, co_op, Restores(co_op, seed))
    assert co_op.copies
    return outcome


@pytest.mark.parametrize("seed", repetitions(range(30), quick=0, long=1))
def test_a_year_with_restores_keeps_the_laws(seed):
    assert play_with_restores(seed, list(TREASURERS)[seed % 3], draw_habits(seed) if seed else HABITS).broken == {}


@pytest.mark.parametrize(
    "fault", repetitions([planted_faults.overlook_twins, planted_faults.overlook_renamed_references], quick=0, long=1)
)
def test_a_year_with_restores_finds_a_planted_fault(fault):
    with fault():
        outcome = play_with_restores(0, "truthful", ["typed", "refunds"])
    assert "restored" in outcome.broken


def test_importing_again_changes_a_book_only_if_its_entries_are_overlooked(monkeypatch):
    history = invent_history(1, HABITS)
    comparisons = {}
    co_op = CoOp(comparisons)
    play_year(history, "truthful", co_op)
    assert dict(import_again(history, co_op)) == {}
    comparisons.clear()
    monkeypatch.setattr(Book, "marks", lambda _: {})
    monkeypatch.setattr(BankBook, "list_known_movements", lambda *_: [])
    assert "again" in dict(import_again(history, co_op))


def test_importing_again_changes_no_right_book_of_version_0_4_0(tmp_path):
    habits = ["--habits", "overlap", "divided", "fee", "cash"]
    run_release(VERSION_0_4_0, ["--years=3", "--treasurers=truthful", f"--save={tmp_path}", *habits])
    books = sorted(tmp_path.glob("*.json"))
    assert books
    assert [broken for book in books if (broken := check_book(book))] == []
