"""Tests: a file that version 0.4.0 misread is not recorded again now that it is read rightly."""

from collections.abc import Iterable

import pytest

from folkmoot.features.accounts.opening_debts import list_opening_debts
from folkmoot.formats.file_formats.accounts.bank_file import mark_payments, read_bank_file
from folkmoot.formats.file_formats.accounts.bank_statement import Payment
from folkmoot.formats.file_formats.accounts.expense_app_file import ImportedBalances, read_expense_file
from folkmoot_protocol.errors import Malformed
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import Desk, new_desk, places


def record(payments: Iterable[Payment]) -> Desk:
    """Return a council that has imported these payments."""
    desk = new_desk()
    for payment, mark in mark_payments(payments):
        lines = [("ours", b"", payment.amount), ("place", b"bank", -payment.amount)]
        desk.sign(
            "book.entry", day=payment.day, unit="EUR", lines=lines, text=f"{payment.who}\n{payment.text}", mark=mark
        )
    return desk


def check_recorded(desk: Desk, data: bytes) -> None:
    before = places(desk)
    for _ in range(2):
        assert [line for line in desk.compare(data, "bank").lines if line.entry is None] == []
        desk.write(data)
        assert places(desk) == before


def write_mt940(days: str, before: int = 0) -> bytes:
    lines = [Line(f"2024-{day}", 5000, "Maria Novak", "rent") for day in days.split()]
    return write_statement("mt940", lines, before).replace(b":61:2402290229", b":61:240229")


@pytest.mark.parametrize("days", ["02-29", "02-03 02-29", "02-28 02-29 02-29", "02-03 02-29 03-04", "02-29 03-04"])
def test_a_payment_that_was_recorded_for_28_february_is_known_on_the_29th(days: str) -> None:
    data = write_mt940(days)
    check_recorded(record(read_bank_file(data.replace(b":61:240229", b":61:240228")).payments), data)


@pytest.mark.parametrize(("days", "before"), [("02-29", 5000), ("02-28 02-29", 0)])
def test_a_further_payment_on_29_february_is_not_skipped(days: str, before: int) -> None:
    desk = record(read_bank_file(write_mt940("02-28")).payments)
    (line,) = desk.compare(write_mt940(days, before), "bank").lines
    assert (line.day, line.entry) == ("2024-02-29", None)


RENTS = [Line(f"2025-0{month}-14", 5000, who, "rent") for month in (1, 2, 3) for who in ("Maria Novak", "Otto Ohm")]


@pytest.mark.parametrize(("kind", "misread"), [("csv", "rent"), ("csv-plain", "rent"), ("csv", "EUR"), ("csv", "")])
def test_payments_that_were_recorded_without_their_payers_are_known(kind: str, misread: str) -> None:
    desk = record(Payment(line.day, "EUR", line.amount, misread, "") for line in RENTS)
    check_recorded(desk, write_statement(kind, RENTS))


@pytest.mark.parametrize("misread", ["EUR", ""])
def test_the_treasurer_is_asked_if_neither_a_word_nor_a_balance_identifies_them(misread: str) -> None:
    desk = record(Payment(line.day, "EUR", line.amount, misread, "") for line in RENTS)
    lines = desk.compare(write_statement("csv-plain", RENTS), "bank").lines
    assert [bool(line.entry or line.doubt) for line in lines] == [True] * len(RENTS)


def test_debts_are_known_after_a_name_is_spelt_as_advised() -> None:
    members = {"René": "a", "Ada": "b"}
    (recorded,) = list_opening_debts(ImportedBalances({"EUR": {"René": 300, "Ada": -300}}), members)
    text = "who,how much,for whom\nRené,1,Ada\nRene,2,Ada\n"
    with pytest.raises(Malformed, match="write 'René' everywhere"):
        read_expense_file(text.encode(), "EUR")
    corrected = read_expense_file(text.replace("Rene", "René").encode(), "EUR")
    assert list_opening_debts(corrected, members, [recorded.mark]) == []
