"""Tests that an import gets the currency, the balance and the year's totals right, or says what it left out."""

import re

import pytest

from folkmoot.errors import Refused
from folkmoot.features.year.queries import get_period_sums
from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.ids import format_operation_id
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import ADA, POWER, WATER, Desk, bring, new_desk, places, type_cash
from tests.vectors.council_histories import decide

DEPOSIT = Line("2025-02-20", 30000, "Cash deposit", "", "place:till")


def import_all(desk: Desk, data: bytes, *options: str) -> None:
    payers = {line.who for line in desk.compare(data, "bank").lines}
    desk.write(data, *(f"--is={who}=ours:" for who in sorted(payers)), *options)


def sum_flows(desk: Desk, since: str = "2025-01-01", until: str = "2025-12-31") -> tuple[int, int]:
    """Return what came in and what went out, according to the report."""
    council = desk.world.council
    report = get_period_sums(desk.service, council, PeopleNames(desk.service, council), "EUR", since, until)
    return sum(row.amount for row in report.came), sum(row.amount for row in report.went)


def test_a_purchase_abroad_leaves_the_account_in_euros() -> None:
    desk = new_desk()
    import_all(
        desk,
        b"Date,Name,Amount (EUR),Original amount,Balance (EUR)\n"
        b"2025-05-02,Hosting Inc,-18.40,20.00 USD,981.60\n"
        b"2025-05-14,Maria Novak,50.00,,1031.60\n"
        b"2025-05-19,Waterworks,-31.25,,1000.35\n"
        b"2025-05-23,Otto Ohm,50.00,,1050.35\n",
    )
    assert desk.world.council.book.units() == ["EUR"]
    assert places(desk) == {"bank": 105035}


@pytest.mark.parametrize("heading", ["Balance CHF", "Total CHF", "Running total (CHF)", "CHF", "Fee (CHF)"])
def test_a_currency_that_only_another_column_names_is_kept(heading: str) -> None:
    """A line's identity includes its currency, so another reading would record the file a second time."""
    rows = ["2025-05-02,Maria Novak,50.00", "2025-05-14,Waterworks,-31.25", "2025-05-19,Otto Ohm,60.00"]
    cells = ["0.30"] * 3 if "Fee" in heading else ["1050.00", "1018.75", "1078.75"]
    table = "\n".join([f"Date,Name,Amount,{heading}", *map(",".join, zip(rows, cells, strict=True))])
    statement = read_bank_file(table.encode(), "EUR")
    assert {payment.unit for payment in (statement.choices or [statement])[0].payments} == {"CHF"}


def test_a_price_paid_abroad_does_not_decide_the_order_of_day_and_month() -> None:
    statement = read_bank_file(
        b"Date,Name,Amount,Currency,Original amount\n"
        b"02/05/2025,Hosting Ltd,-18.40,USD,14.00 GBP\n"
        b"03/05/2025,Maria Novak,50.00,USD,\n"
        b"04/05/2025,Waterworks,-31.25,USD,\n",
        "USD",
    )
    assert "2025-02-05" in {reading.payments[0].day for reading in statement.choices or [statement]}


def test_a_payment_dated_after_the_closing_balance_counts_once() -> None:
    desk = new_desk()
    import_all(
        desk,
        b":20:MAY\n:25:1001\n:60F:C250501EUR1000,00\n"
        b":61:250505C50,00NTRFNONREF\n:86:Maria Novak\n"
        b":61:250602C400,00NCHKNONREF\n:86:cheque, paid in on Friday\n"
        b":62F:C250530EUR1450,00\n-\n",
    )
    assert places(desk) == {"bank": 145000}


@pytest.mark.parametrize(
    ("kind", "lines", "options", "is_missing"),
    [
        ("csv", [WATER], (), False),
        ("csv-plain", [WATER, POWER], (), True),
        ("csv-plain", [WATER, POWER], ("--before=0",), False),
        ("camt", [WATER, POWER], (), False),
    ],
)
def test_a_first_file_says_if_the_opening_balance_is_missing(
    capsys: pytest.CaptureFixture[str], kind: str, lines: list[Line], options: tuple[str, ...], is_missing: bool
) -> None:
    import_all(new_desk(), write_statement(kind, lines, 500000), *options)
    assert ("no opening balance" in capsys.readouterr().err) == is_missing


def test_a_statement_without_payments_gets_an_answer(capsys: pytest.CaptureFixture[str]) -> None:
    quiet = re.sub(b"<Ntry>.*</Ntry>", b"", write_statement("camt", [WATER], 500000))
    import_all(new_desk(), quiet, "--before=5000")
    assert "no booked payments" in capsys.readouterr().err


def test_a_script_may_leave_out_the_name_of_the_account_that_is_called_bank() -> None:
    desk = new_desk()
    bring(desk, "camt", [WATER], 100000)
    bring(desk, "camt", [Line("2025-04-30", 100, "Interest")], 500000, "--new-place", place="savings")
    import_all(desk, write_statement("camt", [WATER, POWER], 100000))
    assert places(desk) == {"bank": 100000 + WATER.amount + POWER.amount, "savings": 500100}


def test_an_older_statement_moves_the_opening_balance_although_a_month_is_still_missing() -> None:
    desk = new_desk()
    for month, before in ((3, 98000), (1, 100000), (2, 99000)):
        bring(desk, "camt", [Line(f"2025-0{month}-10", -1000, "Waterworks")], before)
    assert places(desk) == {"bank": 97000}


def start_doubt() -> tuple[Desk, bytes]:
    """Return a council, and a statement with a gift that resembles a cash entry."""
    desk = new_desk()
    type_cash(desk, "2025-04-18", 2000, text="cake sale")
    return desk, write_statement("camt", [Line("2025-04-19", 2000, "Lena Berg"), WATER], 100000)


@pytest.mark.parametrize("choice", [(), ("--is=Lena Berg=later",), ("--is=2025-04-19 Lena Berg=later",)])
def test_a_script_succeeds_if_it_did_not_ask_to_record_a_doubtful_line(choice: tuple[str, ...]) -> None:
    desk, data = start_doubt()
    desk.write(data, "--is=Waterworks=ours:", *choice)
    assert places(desk)["bank"] == 100000 + WATER.amount


def test_a_script_that_fails_over_a_doubtful_line_records_the_rest_and_can_answer_later() -> None:
    desk, data = start_doubt()
    gift = "--is=Lena Berg=ours:gifts"
    with pytest.raises(Refused) as refused:
        desk.write(data, gift, "--is=Waterworks=ours:")
    assert refused.value.rule == "bank-open"
    assert places(desk)["bank"] == 100000 + WATER.amount
    (line,) = desk.compare(data, "bank").lines
    desk.write(data, gift, f"--another={line.mark}")
    assert places(desk) == {"till": 2000, "bank": 102000 + WATER.amount}


@pytest.mark.parametrize("lost", [0, 700])
def test_a_deposit_before_the_monthly_count_is_neither_income_nor_spending(lost: int) -> None:
    desk = new_desk()
    type_cash(desk, "2025-01-01", 10000, heading="count")
    type_cash(desk, "2025-02-03", 30000, text="cake sale")
    type_cash(desk, "2025-02-28", -30000 - lost, heading="count")
    bring(desk, "camt", [DEPOSIT], 100000)
    assert places(desk) == {"till": 10000 - lost, "bank": 130000}
    assert sum_flows(desk) == (30000, lost)


def test_a_withdrawal_before_the_monthly_count_is_neither_income_nor_spending() -> None:
    desk = new_desk()
    type_cash(desk, "2025-01-01", 10000, heading="count")
    type_cash(desk, "2025-02-28", 30000, heading="count")
    bring(desk, "camt", [DEPOSIT._replace(amount=-30000)], 100000)
    assert places(desk) == {"till": 40000, "bank": 70000}
    assert sum_flows(desk) == (0, 0)


def test_money_that_was_missing_at_a_count_stays_in_the_report_of_a_closed_year() -> None:
    """Takings of 300 were only counted, never typed. Months later, 280 are gone. Nothing went to the bank."""
    desk = new_desk()
    world = desk.world
    for day, found in (("2025-01-01", 10000), ("2025-06-30", 30000), ("2025-10-31", -28000)):
        type_cash(desk, day, found, heading="count")
    text = world.proposal(ADA)
    balances = compute_balances_digest(world.council.book.closing().balances)
    world.say(ADA, "book.close", {"on": text, "balances": balances}, (text,))
    decide(world, [ADA], {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.epoch()
    assert world.council.book.periods()
    assert sum_flows(desk) == (30000, 28000)


def test_a_pound_sign_does_not_overrule_the_currency_column() -> None:
    table = "Date,Name,Amount,Currency\n2025-05-14,Ada,-£1.50,GIP\n2025-05-15,Ben,£2.50,GIP\n"
    assert {payment.unit for payment in read_bank_file(table.encode(), "EUR").payments} == {"GIP"}


def test_a_deposit_that_is_counted_next_year_hides_no_missing_cash() -> None:
    desk = new_desk()
    for day, found in (("2025-01-01", 50000), ("2025-06-30", -5000), ("2026-01-02", -30000)):
        type_cash(desk, day, found, heading="count")
    bring(desk, "camt", [DEPOSIT._replace(day="2025-12-30")], 100000)
    assert sum_flows(desk) == (0, 5000)
    assert sum_flows(desk, until="2026-12-31") == (0, 5000)


@pytest.mark.parametrize("undone", ["count", "deposit"])
def test_undoing_a_count_or_its_deposit_hides_no_missing_cash(undone: str) -> None:
    desk = new_desk()
    type_cash(desk, "2025-01-01", 50000, heading="count")
    type_cash(desk, "2025-01-31", -5000, heading="count")
    count = type_cash(desk, "2025-02-28", -30000, heading="count")
    bring(desk, "camt", [DEPOSIT], 100000)
    deposit = next(format_operation_id(entry.id) for entry in desk.world.council.book.entries() if entry.body.mark)
    desk.undo(count if undone == "count" else deposit)
    assert sum_flows(desk) == ((0, 5000) if undone == "count" else (0, 35000))


@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_a_later_value_date_does_not_reach_into_the_next_statement(order: tuple[int, int]) -> None:
    files = [
        b":20:MAY\n:25:1001\n:60F:C250501EUR1000,00\n:61:250505C50,00NTRFNONREF\n:86:Maria Novak\n"
        b":61:250603C400,00NCHKNONREF\n:86:cheque\n:62F:C250530EUR1450,00\n-\n",
        b":20:JUNE\n:25:1001\n:60F:C250530EUR1450,00\n:61:250602D30,00NTRFNONREF\n:86:Waterworks\n"
        b":61:250610C70,00NTRFNONREF\n:86:Otto Ohm\n:62F:C250630EUR1490,00\n-\n",
    ]
    desk = new_desk()
    for index in order:
        import_all(desk, files[index])
    assert places(desk) == {"bank": 149000}
    assert [desk.compare(data, "bank").book for data in files] == [145000, 149000]
