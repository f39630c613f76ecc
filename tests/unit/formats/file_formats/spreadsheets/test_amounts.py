from fractions import Fraction

import pytest

from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row


@for_each_row(
    ("cell", "value"),
    [
        ("12,50", Fraction(25, 2)),
        ("-12.50", Fraction(-25, 2)),
        ("−12,50 €", Fraction(-25, 2)),
        ("€ -12,50", Fraction(-25, 2)),
        ("(12.50)", Fraction(-25, 2)),
        ("12,50-", Fraction(-25, 2)),
        ("+1.250,00 EUR", 1250),
        ("'-5", -5),
        ("1 250,5", Fraction(2501, 2)),
        ("CHF 1'250.-", 1250),
        ("١٢٫٥٠", Fraction(25, 2)),
        ("１２．５０", Fraction(25, 2)),
        ("", None),
        ("-", None),
        ("free", None),
        ("24/12", None),
    ],
)
def test_common_amount_formats_are_parsed(cell: str, value: Fraction | None) -> None:
    assert AmountReader([]).read(cell, 1) == value


def test_other_cells_determine_the_decimal_separator() -> None:
    assert AmountReader(["12,50", "1.234"]).read("1.234", 1) == 1234
    assert AmountReader(["12.50", "-1.234"]).read("-1.234", 1) == Fraction(-1234, 1000)
    assert AmountReader(["1.234.567"]).read("1,234", 1) == Fraction(1234, 1000)


@pytest.mark.parametrize("others", [[], ["12,50", "12.50"], ["7"]])
def test_ambiguous_amount_is_refused(others: list[str]) -> None:
    with pytest.raises(
        Malformed, match=r"Line 3: '1\.234' can be read as two different amounts. Write 1234 or 1\.2340"
    ):
        AmountReader([*others, "1.234"]).read("1.234", 3)
