"""Parse amounts of money in the cells of a table. Other cells show how to read an ambiguous one such as `1.234`."""

import re
from collections.abc import Iterable
from fractions import Fraction
from typing import Final

from folkmoot.formats.parsing.typed_amounts import find_decimal_point, parse_money, suggest_money_format
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot.support.white_space import collapse_spaces

_NEGATIVE_AMOUNT: Final = re.compile(
    r"\((?P<in>.*)\)|[-\u2212\u2013\uff0d]\s*(?P<after>.*)|(?P<before>.*\d)\s*[-\u2212\u2013]"
)
"""Matches negative amounts: `-5`, `(5)` and `5-`, but not `5,-`, which means five."""
_CURRENCY_FIRST: Final = re.compile(r"(?P<money>[^\W\d_]{1,4}|[^\w\s.,()+-])\s*(?P<rest>[-\u2212\u2013].*)")


class AmountReader:
    """Parses the amounts of money in one table.

    cells: sample amounts, which show whether the table uses decimal points or commas. If several programs wrote the
        table, pass only the part that one of them wrote.
    """

    def __init__(self, cells: Iterable[str]) -> None:
        self._point = find_decimal_point(cells)

    def read(self, cell: str, line: int) -> Fraction | None:
        """Return the amount in a cell, which can be negative, or None if the cell is not an amount.

        Raises `Malformed` for ``1.234`` if no other cell shows what it means.

        line: the cell's line, for this error.
        """
        text = collapse_spaces(cell).removeprefix("'").lstrip("+ ")
        text = text.removesuffix("+").rstrip() or text  # Some banks put the sign at the end, even a plus.
        if match := _CURRENCY_FIRST.fullmatch(text):
            text = f"{match['rest']} {match['money']}"
        minus = _NEGATIVE_AMOUNT.fullmatch(text)
        if minus is not None:
            text = next(filter(None, minus.groups()), "")
        if re.search(r"\d/", text):
            return None  # The cell is a date.
        value = parse_money(text, self._point)
        if value is not None:
            return Fraction(-value if minus else value)
        if parse_money(text, ".") is not None:
            raise_file_error(
                line,
                "table.amount",
                f"'{shorten_text(cell)}' can be read as two different amounts. Write {suggest_money_format(text, '')}.",
                cell,
            )
        return None
