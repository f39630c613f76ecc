"""Tests of accounting entries that concern the common fund, and their effect on it."""

from folkmoot.features.accounts.common_fund import (
    COUNT_HEADING,
    TILL,
    FundMovement,
    Pot,
    find_movement,
    list_pots,
    make_entry_lines,
)
from folkmoot_protocol.council.operations.accounts import Entry
from tests.support.harness.table_tests import for_each_row

ADA, ALL, KITCHEN, CASH = ("member", b"a" * 32), ("ours", b""), ("ours", b"kitchen"), ("place", TILL)


def make_entry(
    up: tuple[str, bytes], down: tuple[str, bytes], amount: int = 500, unit: str = "EUR", **more: object
) -> Entry:
    return Entry("2027-03-01", unit, make_entry_lines(up, down, amount), **more)


@for_each_row(
    ("up", "down", "said"),
    [
        (ADA, KITCHEN, FundMovement("bought", ADA[1], 500, "kitchen")),
        (CASH, ADA, FundMovement("back", ADA[1], 500)),
        (ADA, CASH, FundMovement("lent", ADA[1], 500)),
        (ALL, CASH, FundMovement("in", None, 500)),
        (CASH, KITCHEN, FundMovement("out", None, 500, "kitchen")),
        (KITCHEN, ALL, FundMovement("apart", None, 500, "kitchen")),
        (ALL, ADA, FundMovement("other", ADA[1], 500)),
        (("home", b"flat 07"), CASH, FundMovement("other", None, 500)),
    ],
)
def test_each_entry_is_classified_as_a_fund_movement(
    up: tuple[str, bytes], down: tuple[str, bytes], said: FundMovement
) -> None:
    assert find_movement(make_entry(up, down)) == said


def test_entries_outside_the_common_fund_are_left_out() -> None:
    assert find_movement(make_entry(ADA, ("member", b"b" * 32))) is None
    assert find_movement(make_entry(ADA, ALL, unit="min")) is None


def test_a_count_of_the_cash_records_the_difference() -> None:
    assert find_movement(make_entry(ALL, CASH, heading=COUNT_HEADING)) == FundMovement("counted", None, 500)
    assert find_movement(make_entry(CASH, ALL, heading=COUNT_HEADING)) == FundMovement("counted", None, -500)


def test_an_earmarked_amount_is_found_in_any_spelling() -> None:
    seeds, vote = ("ours", b"Seeds"), b"v" * 32
    entries = [
        make_entry(("ours", b"seeds"), ALL, 2000, on=vote),
        make_entry(ADA, seeds, 1500),
        make_entry(CASH, seeds, 1300),
    ]
    assert list_pots(entries) == [Pot("Seeds", 2000, 2800, [vote])]
