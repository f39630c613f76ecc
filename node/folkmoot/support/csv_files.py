"""Write CSV files in which no text can become a spreadsheet's formula, and get such texts back."""

import csv
import io
import re
from collections.abc import Iterable, Sequence
from datetime import date
from decimal import Decimal
from typing import Final

from folkmoot.support.white_space import collapse_spaces

Cell = str | int | Decimal | date

_FORMULA: Final = r"""(?=['"]*[=+\-@＝＋－＠])"""
"""The start of a formula. Some spreadsheets also accept the full-width signs of East Asian keyboards.

A spreadsheet may drop quotation marks before it. Apostrophes count too, so that exactly one can be removed again.
"""
_ESCAPE: Final = re.compile(rf"(?<![^;,])'{_FORMULA}")


def write_csv(rows: Iterable[Sequence[Cell]], point: str = ".") -> bytes:
    """Return the rows as CSV in UTF-8, with the byte order mark that Excel needs to recognize it.

    point: the decimal separator. With `,` the cells are separated by semicolons, as spreadsheets in those countries
        expect; they would read 1.234 as more than a thousand.
    """
    out = io.StringIO()
    separator = "," if point == "." else ";"
    table = csv.writer(out, delimiter=separator, lineterminator="\r\n")
    table.writerows([_format_cell(cell, point, separator) for cell in row] for row in rows)
    return out.getvalue().encode("utf-8-sig")


def _format_cell(cell: Cell, point: str, separator: str) -> Cell:
    if isinstance(cell, str):
        return escape_cell(cell, separator)
    return f"{cell:f}".replace(".", point) if isinstance(cell, Decimal) else cell


def escape_cell(text: str, separator: str = ",") -> str:
    """Return `text` on one line, with `'` before anything that a spreadsheet could run as a formula.

    separator: the one between the file's cells. A spreadsheet that expects the other one ends a cell there, even within
        quotation marks.
    """
    cell_ends = ";" if separator == "," else ";,"
    return re.sub(rf"(?<![^{cell_ends}]){_FORMULA}", "'", collapse_spaces(text))


def unescape_cell(text: str) -> str:
    """Remove the apostrophes that `escape_cell` adds."""
    return _ESCAPE.sub("", text) if "'" in text else text
