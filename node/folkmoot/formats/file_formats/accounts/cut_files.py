"""Refuse bank statements that are cut off, as after a broken download. Their last amount may have lost digits."""

import re
from collections.abc import Sequence
from typing import Final, NoReturn

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot_protocol.errors import Malformed

_WITH_CENTS: Final = re.compile(r".*\d([.,])\d\d")
_NUMBER_START: Final = re.compile(r"[-+]?[\d.,' ]+")
_ONE_DECIMAL: Final = re.compile(r"[-+]?\d+[.,]\d")
_DATE: Final = re.compile(r"\d{1,4}([./ -])\w{1,9}\1\d{1,4}")
COMPARED_ROWS: Final = 20
"""The number of rows at the end of a table that show how it writes amounts."""
_MIN_ROWS: Final = 2


def raise_cut_file() -> NoReturn:
    """Raise `Malformed` for a file whose end is missing."""
    raise Malformed(
        "bank.cut",
        "The file seems to be cut off before its end. Download it from your bank again. If it is a CSV or QIF file and nothing is missing, add an empty line at its end.",
    )


def share_cents_format(amounts: Sequence[str]) -> bool:
    """Return whether all amounts end with the same separator and two digits. False if there are none."""
    separators = {match[1] if (match := _WITH_CENTS.fullmatch(amount)) else None for amount in amounts}
    return len(separators) == 1 and None not in separators


def check_last_row(rows: Sequence[Row]) -> None:
    """Raise `Malformed` if the last cell of a table lacks the cents that all payments above it have.

    rows: the end of a text that has no final line break or quotation mark.
    """
    dated = [row for _, row in rows if any(map(_DATE.match, row))]
    if not dated or dated[-1] is not rows[-1][1]:
        return
    *earlier, last = dated
    if any(_ONE_DECIMAL.fullmatch(cell) for row in earlier for cell in row):
        return  # This table leaves out trailing zeros.
    column = len(last) - 1
    above = [row[column] for row in earlier if column < len(row) and row[column]]
    if len(above) < _MIN_ROWS or not _NUMBER_START.fullmatch(last[column]):
        return
    if share_cents_format(above) and not share_cents_format([*above, last[column]]):
        raise_cut_file()
