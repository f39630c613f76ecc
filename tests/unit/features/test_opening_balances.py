"""Tests that a bank account gets one opening balance, from its oldest file or from the treasurer."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.features.accounts.schemas import YearAnswer
from folkmoot.features.year.queries import get_period_sums
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.ids import format_operation_id
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import ADA, bring, new_desk, places
from tests.support.accounts.treasury import Treasury
from tests.support.nodes.homes import run_in_thread
from tests.vectors.council_histories import decide

JANUARY = [Line("2026-01-05", 40000, "Town grant", "first part"), Line("2026-01-20", -3100, "Waterworks", "water")]
FEBRUARY = [Line("2026-02-05", 25000, "Town grant", "second part"), Line("2026-02-20", -2700, "Waterworks", "water")]
MARCH = [Line("2026-03-05", 11000, "Town grant", "third part"), Line("2026-03-20", -2900, "Waterworks", "water")]


@pytest.fixture
def ana(tmp_path: Path) -> Iterator[Treasury]:
    """The treasurer of a council of one."""
    with run_in_thread(tmp_path / "ana") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", "--reason", "few")
        yield Treasury(node.home, tmp_path)


def test_a_true_answer_about_the_balance_before_a_later_file_adds_no_money(ana: Treasury) -> None:
    ana.bring("csv-plain", JANUARY, 0, "--before", "0")
    ana.bring("csv-plain", FEBRUARY, 0, "--before", "369")
    assert ana.places()["bank"] == 59200


def test_a_forgotten_month_is_noticed_in_an_account_that_began_empty(ana: Treasury) -> None:
    ana.bring("camt", JANUARY, 0)
    answer = ana.preview(ana.bring("camt", MARCH, 59200))
    assert answer["book"] != answer["balance"], "February is missing, but the accounts are said to match the bank"
    ana.bring("camt", FEBRUARY, 36900)
    assert ana.places() == {"bank": 67300}


def test_a_payment_that_was_left_for_later_counts_once(ana: Treasury) -> None:
    ana.bring("camt", [JANUARY[0]._replace(account="later"), JANUARY[1]], 0)
    ana.bring("camt", FEBRUARY, 36900)
    ana.bring("camt", JANUARY, 0)
    assert ana.places() == {"bank": 59200}


def test_an_older_statement_does_not_change_what_is_at_the_bank_today(ana: Treasury) -> None:
    ana.bring("csv-plain", FEBRUARY, 0, "--before", "1369")
    assert ana.places() == {"bank": 159200}
    ana.bring("csv-plain", JANUARY, 0, "--before", "1000")
    assert ana.places() == {"bank": 159200}


def test_a_corrected_opening_balance_is_not_income(ana: Treasury) -> None:
    ana.bring("csv-plain", JANUARY, 0, "--before", "100")  # A zero was forgotten.
    (opening,) = [one for one in ana.home.moot("till", "list", "--json").json["moves"] if one["sort"] == "counted"]
    ana.moot("year", "undo", opening["entry"])
    ana.bring("csv-plain", JANUARY, 0, "--before", "1000")
    report = ana.report()
    assert report["end"] == 136900
    assert (report["start"], sum(one["amount"] for one in report["came"])) == (100000, 40000)


def test_leaving_out_the_name_of_the_account_does_not_double_its_money(ana: Treasury) -> None:
    ana.bring("camt", JANUARY, 500000, "--place", "current")
    ana.bring("camt", FEBRUARY, 536900)
    assert ana.report()["end"] == 536900


@pytest.mark.parametrize("before", [100000, 0, -1250, -36900])
@pytest.mark.parametrize("kind", ["camt", "csv-plain"])
def test_older_months_move_the_opening_balance(kind: str, before: int) -> None:
    desk = new_desk()
    for lines, start in ((MARCH, before + 59200), (JANUARY, before), (FEBRUARY, before + 36900), (JANUARY, before)):
        options = [f"--before={start / 100:.2f}"] if kind == "csv-plain" else []
        bring(desk, kind, lines, start, *options)
    council = desk.world.council
    report = get_period_sums(desk.service, council, PeopleNames(desk.service, council), "EUR", None)
    assert (report.start, report.end) == (before, before + 67300)


def test_older_lines_move_the_opening_balance_and_ask_for_no_second_one(ana: Treasury) -> None:
    ana.bring("camt", FEBRUARY, 136900)
    answer = ana.preview(ana.save("camt", JANUARY, 100000))
    assert (answer["first"], answer["before"], answer["moves_to"]) == (None, None, JANUARY[0].day)


def test_older_lines_wait_for_the_balance_before_them(ana: Treasury) -> None:
    ana.bring("camt", FEBRUARY, 136900)
    done = ana.moot("year", "bank", ana.save("csv-plain", JANUARY), "--write", "--json")
    assert done.err.count("Left open:") == 2
    assert "add --before" in done.err
    assert ana.places() == {"bank": 159200}


@pytest.mark.parametrize(("kind", "place"), [("csv-plain", "bnak"), ("camt", "bnak"), ("camt", "current")])
def test_a_wrong_name_starts_no_further_account(kind: str, place: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Without a balance, the name is the only evidence. That stops a person at a terminal, but not a script."""
    monkeypatch.setattr("folkmoot.features.year.bank_command.is_at_terminal", lambda *_, **__: kind == "csv-plain")
    desk = new_desk()
    bring(desk, "camt", JANUARY, 100000)
    bring(desk, kind, FEBRUARY, 136900, place=place)
    assert places(desk) == {"bank": 136900}
    bring(desk, kind, FEBRUARY, 136900, "--new-place", place=place)
    assert place in places(desk)


def test_another_accounts_file_does_not_replace_the_opening_balance() -> None:
    desk = new_desk()
    bring(desk, "camt", JANUARY, 100000)
    savings = [Line(day, 120, "Valley Bank", "interest") for day in ("2026-01-02", "2026-03-31")]
    bring(desk, "camt", savings, 700000)
    assert places(desk) == {"bank": 137140}


def test_a_monthly_fee_that_both_accounts_pay_does_not_suggest_the_wrong_account() -> None:
    desk = new_desk()
    fees = [Line(f"2026-0{month}-26", -590, "Valley Bank", "account fee") for month in (1, 2, 3)]
    bring(desk, "camt", [*JANUARY, *fees], 100000)
    gift = Line("2026-01-08", 2500, "Solar club", "gift")
    assert desk.compare(write_statement("camt", [gift, *fees], 7000), "savings").resembles is None
    assert desk.compare(write_statement("camt", [*JANUARY, *fees], 7000), "savings").resembles == "bank"


@pytest.mark.parametrize("change", ["older month", "undone", "left out"])
def test_the_next_report_begins_where_the_closed_year_ended(change: str) -> None:
    desk = new_desk()
    world = desk.world

    def build_report() -> YearAnswer:
        return get_period_sums(desk.service, world.council, PeopleNames(desk.service, world.council), "EUR", None)

    bring(desk, "csv-plain" if change == "left out" else "camt", FEBRUARY, 136900)
    closed = build_report()
    text = world.proposal(ADA)
    balances = compute_balances_digest(world.council.book.closing().balances)
    world.say(ADA, "book.close", {"on": text, "balances": balances}, (text,))
    decide(world, [ADA], {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.epoch()
    assert len(world.council.book.periods()) == 1
    if change == "undone":
        desk.undo(format_operation_id(world.council.book.entries()[0].id))
    confirmation = ["--new-number"] if change == "left out" else []  # That account seems to have begun at zero.
    bring(desk, "camt", JANUARY, 100000, *confirmation)
    report = build_report()
    assert (report.start, report.end) == (closed.end, 159200)
