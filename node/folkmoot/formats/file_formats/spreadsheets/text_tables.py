"""Read the rows and cells of text tables, with commas, semicolons or tabs between the cells.

Tables drawn with lines between the cells, as in mails, are read too.
"""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import islice

from folkmoot.support.csv_files import unescape_cell
from folkmoot.support.text_files import raise_file_error
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed

Row = tuple[int, list[str]]
"""The number of the line where a row begins, and its cells without surrounding space."""

MAX_CELLS = 5_000_000
"""The largest number of cells in a table. It is enough for a hundred thousand voters and fifty columns."""

_MAX_ROWS = 2**20
_MAX_COLUMNS = 2**14
"""The largest numbers of rows and columns that a spreadsheet can have."""

_SEPARATORS = (",", ";", "\t")
_VERTICAL_LINE = re.compile("[|│┃║]")
_HORIZONTAL_LINE = re.compile("[\\s|│┃║+:=\\-\u2013\u2014\u2500-\u257f]+")
"""A line of a drawn table that only separates rows."""
_INVISIBLE_CHARACTERS = dict.fromkeys(
    [0x00AD, 0x200B, 0x200E, 0x200F, *range(0x202A, 0x202F), 0x2060, *range(0x2066, 0x206A), 0xFEFF]
)
_SAMPLE_LINES = 100
"""The number of lines that is enough to find the separator between cells."""


def parse_rows(lines: list[str], *, lists: bool = True) -> list[Row]:
    """Parse the lines of a CSV or drawn table into its non-empty rows, as `(line number, cells)`.

    Raises `Malformed` if quotation marks are not closed.

    lists: whether the table can be a single column whose cells have several names, separated by semicolons.
    """
    separator = None
    start = next((number for number, line in enumerate(lines) if line.strip()), None)
    if len(lines) > _MAX_ROWS:
        raise Malformed(
            "table.size", f"There are {len(lines):,} lines, more than a spreadsheet can have. Keep only the table."
        )
    if start is None:
        raise Malformed("table.empty", "The table is empty. Check that it was saved or copied completely.")
    # A first line such as `sep=;` is Excel's way to declare the separator.
    if lines[start].casefold().strip('" ').startswith("sep=") and len(lines[start].strip('" ')) == 5:
        separator = lines[start].strip('" ')[4]
        lines = [*lines[:start], "", *lines[start + 1 :]]
    rows = collect_rows(
        _parse_drawn_rows(lines)
        if separator is None and _is_drawn(lines[start:])
        else _parse_csv_rows(lines, separator or _find_separator(lines))
    )
    if not rows:
        raise Malformed("table.empty", "The table has no text. Check that it was saved or copied completely.")
    if lists and separator is None and _is_one_column(rows):
        return [(number, [line.strip()]) for number, line in enumerate(lines, 1) if line.strip()]
    return rows


def _is_drawn(lines: list[str]) -> bool:
    """Return whether a table is drawn with characters such as | between its cells and - between its rows."""
    filled = [line for line in lines[:_SAMPLE_LINES] if line.strip()]
    rows = [line for line in filled if not _HORIZONTAL_LINE.fullmatch(line)]
    has_rule = any(len(line.strip()) > 2 and _HORIZONTAL_LINE.fullmatch(line) for line in filled)
    return has_rule and sum(bool(_VERTICAL_LINE.search(line)) for line in rows) > max(1, len(rows) // 2)


def _parse_drawn_rows(lines: list[str]) -> Iterator[Row]:
    """Yield (line number, cells) for each row of a text table that is drawn with lines, such as `| Ann | 12 |`.

    Horizontal lines, and the text above and below the table, are left out.
    """
    rows = [
        (number, _VERTICAL_LINE.split(line))
        for number, line in enumerate(lines, 1)
        if _VERTICAL_LINE.search(line) and not _HORIZONTAL_LINE.fullmatch(line)
    ]
    # If all rows begin or end with a line, that is the border of the table, with nothing outside of it.
    has_left_border, has_right_border = (not any(cells[index].strip() for _, cells in rows) for index in (0, -1))
    for number, cells in rows:
        yield number, [clean_cell(cell) for cell in cells[has_left_border : len(cells) - has_right_border]]


def _is_one_column(rows: list[Row]) -> bool:
    """Return whether rows that were split into cells are really one column of lists of names, under one heading.

    An example is ``Who?``, then ``Ann;Bo`` and ``Bo;Cy``. The test is that the first row has a single cell, and that a
    word of the second row occurs again in a different column. In a real table under a title, the second row has the
    headings, which do not recur in other columns.
    """
    if len(rows) < 3 or len(rows[0][1]) > 1 or len(rows[1][1]) < 2:
        return False
    first = {cell: column for column, cell in enumerate(rows[1][1]) if any(map(str.isalpha, cell))}
    return any(first.get(cell, column) != column for _, row in rows[2:] for column, cell in enumerate(row))


def collect_rows(rows: Iterable[Row]) -> list[Row]:
    """Return the rows that are not empty. Raises `Malformed` if there are more cells than `MAX_CELLS`."""
    kept: list[Row] = []
    cells = 0
    for number, row in rows:
        cells += len(row)
        if cells > MAX_CELLS:
            raise Malformed(
                "table.size", f"There are more than {MAX_CELLS:,} cells, which is too many. Keep only the table."
            )
        if any(row):
            kept.append((number, row))
    return kept


def _parse_csv_rows(lines: Iterable[str], separator: str) -> Iterator[Row]:
    reader = csv.reader((line + "\n" for line in lines), delimiter=separator, strict=True, skipinitialspace=True)
    while True:
        start = reader.line_num + 1
        try:
            row = next(reader)
        except StopIteration:
            return
        except csv.Error:
            raise_file_error(
                start,
                "table.quotes",
                "the quotation marks in this line do not close at the end of a cell. Correct them.",
            )
        if len(row) > _MAX_COLUMNS:
            raise_file_error(
                start,
                "table.size",
                f"this line has {len(row):,} cells, more than a spreadsheet can have. Keep only the table.",
            )
        yield start, [clean_cell(cell) for cell in row]


def clean_cell(cell: str) -> str:
    """Return a cell without invisible characters and needless spaces. Its line breaks stay.

    ``="007"`` becomes ``007``: programs write that so that a spreadsheet does not convert a text to a number.
    Likewise, ``'+5% rent`` loses the apostrophe that kept it from becoming a formula.
    """
    cell = cell.translate(_INVISIBLE_CHARACTERS)
    if cell.startswith('="') and cell.endswith('"'):
        cell = cell[2:-1]
    return unescape_cell("\n".join(collapse_spaces(line) for line in cell.split("\n")).strip())


def _find_separator(lines: list[str]) -> str:
    """Guess whether commas, semicolons or tabs separate the cells of a CSV text, and return that character.

    It is the one that splits the most rows into the same number of cells, including the heading. Tabs win if they split
    every row that is examined.
    """
    best_score = (False, 0.0, 0)
    best = _SEPARATORS[0]
    for separator in _SEPARATORS:
        widths: list[int] = []
        try:
            for _, row in _parse_csv_rows(islice(lines, _SAMPLE_LINES), separator):
                if any(row):
                    widths.append(len(row))
        except Malformed as error:
            # The last of these lines may be in the middle of a cell.
            if error.rule != "table.quotes":
                raise
        if not widths:
            continue
        if separator == "\t" and min(widths) > 1:
            # The text was copied from a spreadsheet: no one types a tab into a cell, but amounts contain commas.
            return separator
        width, count = Counter(widths).most_common(1)[0]
        score = (width > 1, count / len(widths), width)
        if score > best_score:
            best_score = score
            best = separator
    return best
