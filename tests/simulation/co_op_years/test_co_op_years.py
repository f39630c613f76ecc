"""Each payment of a year counts once, or the treasurer is told that it was left open."""

import pytest

from node.features.year.bank_book_queries import BankBook
from protocol.council.accounting.book import Book
from tests.support.councils.small_councils import default_rules
from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import covered_by, repetitions

from . import planted_faults
from .closings import play_year_end
from .co_op import CoOp
from .history import HABITS, draw_habits, invent_history
from .releases import VERSION_0_4_0, check_book, run_release
from .restores import Restores
from .treasurers import TREASURERS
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
    [
        (planted_faults.take_the_banks_day_for_the_cash, "totals"),
        (planted_faults.forget_second_entries, "right"),
        (planted_faults.report_transfers, "closed"),
        (planted_faults.skip_the_first_day_of_a_period, "halves"),
        (planted_faults.ignore_the_last_day, "next"),
    ],
)
def test_a_law_of_the_years_end_finds_a_planted_fault(fault, law):
    with fault():
        assert law in play_year_end(YearEnd(1, ())).broken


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
