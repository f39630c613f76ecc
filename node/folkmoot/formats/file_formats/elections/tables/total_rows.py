"""Recognize the rows of totals below a table of votes by their cells, whatever word they begin with.

A *figure* is what such a row says about a column, such as its sum, its mean or its number of ticks. A row whose figures
could as well be a ballot stays one: counting the means or the medians once more does not change them.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from fractions import Fraction

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.support.text_files import normalize_digits, parse_number, raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import Weight

from .cell_marks import parse_mark
from .column_groups import is_weight_heading
from .other_columns import MAX_ROWS, find_scale
from .yes_no_words import Tick, is_blank, parse_tick

_POLL_TOTALS = re.compile(r"\d+:\d+:\d+")
"""Doodle's numbers of the answers yes, "if need be" and no."""
_DECIMALS = re.compile(r"[.,](\d+)")
_MAX_FOOT_ROWS = 8
"""The number of last rows in which totals are searched."""
_MIN_BALLOTS = 3
"""With fewer ballots, their highest grade says little about the scale."""


def split_totals(headings: list[str], rows: list[Row]) -> tuple[list[Row], list[Row]]:
    """Split the rows below the headings into the votes, and the totals and remarks that follow them.

    Call this before the columns are classified, since totals would be mistaken for votes there.
    """
    weights = next((column for column, heading in enumerate(headings) if is_weight_heading(heading)), None)
    for start in range(max(1, len(rows) - _MAX_FOOT_ROWS), len(rows)):
        above = rows[:start]
        first, *others = (row for _, row in rows[start:])
        if _is_total(first, above, weights) and all(_may_follow_totals(row, above, weights) for row in others):
            return above, rows[start:]
    return rows, []


def check_totals(rows: list[Row], totals: list[Row], columns: Sequence[int], *, has_grades: bool) -> None:
    """Raise `Malformed` if the first total may be a ballot, or if one of the last ballots may be a wrong total.

    rows, totals: the result of `split_totals`.
    columns: the indexes of the columns with votes.
    has_grades: whether the user has said that the numbers are grades.
    """
    for line, row in totals[:1]:
        cells = [cell for column, cell in enumerate(row) if column in columns and cell]
        if cells and not any(_POLL_TOTALS.fullmatch(cell) or _parse_figure(cell) is not None for cell in cells):
            raise_file_error(
                line,
                "table.total",
                f"'{shorten_text(cells[0])}' may be a vote, or begin a row of totals. If it is a vote, move it to the top; if not, delete it.",
            )
    if has_grades:
        return
    for index in range(max(_MIN_BALLOTS, len(rows) - _MAX_FOOT_ROWS), len(rows)):
        line, row = rows[index]
        if _outweighs(row, rows[:index], columns):
            raise_file_error(
                line,
                "table.total",
                "these numbers are far higher than those above, but are not their sums. If they are totals, delete the line. If they "
                "are grades, add --ballots grades.",
            )


def _is_total(row: list[str], above: list[Row], weights: int | None) -> bool:
    """Return whether a row has figures of the rows above, which a voter would not have written."""
    for column, cell in enumerate(row):
        if _POLL_TOTALS.fullmatch(cell) and all(map(parse_tick, _count_cells(above, column))):
            return True
    return _has_figures(row, above, weights) and _is_unlike_ballots(row, above)


def _may_follow_totals(row: list[str], above: list[Row], weights: int | None) -> bool:
    """Return whether a row has further figures, is a remark, or has only words below a table of marks."""
    if sum(map(bool, row)) == 1 or _has_figures(row, above, weights):
        return True
    return not _has_marks(row) and all(_has_marks(ballot) for _, ballot in above[:_MIN_BALLOTS])


def _has_marks(row: list[str]) -> bool:
    return any(parse_mark(cell) is not None for cell in row)


def _has_figures(row: list[str], above: list[Row], weights: int | None) -> bool:
    """Return whether all numbers of a row are the same figure of their columns, apart from rounding.

    weights: the column that says how many ballots a row stands for, if there is one.
    """
    numbers = _list_numbers(row)
    texts = {column: cell for column, cell in enumerate(row) if column not in numbers and not is_blank(cell)}
    # One number proves little, so the row may only have a label beside it, which no voter has chosen.
    if len(numbers) < 2 and (len(texts) > 1 or any(cell in other for cell in texts.values() for _, other in above)):
        return False
    shared: set[str] | None = None
    for column, number in numbers.items():
        figures = _compute_figures(_count_cells(above, column), len(above))
        if weights is not None:
            figures["weighted sum"] = figures["sum"] if column == weights else _add_weighted(above, column, weights)
        fitting = {name for name, figure in figures.items() if _is_rounded(figure, number, row[column])}
        shared = fitting if shared is None else shared & fitting
        if not shared:
            return False
    # Rows that are numbered from 0 have the number of rows above them too.
    is_row_number = len(numbers) == 1 and any(_parse_cells(_count_cells(above, column)) for column in numbers)
    return bool((shared or set()) - ({"answers", "rows"} if is_row_number else set()))


def _is_rounded(figure: Weight, number: Weight, cell: str) -> bool:
    """Return whether `number`, as `cell` spells it, is `figure`. Only decimals and percentages can be rounded."""
    decimals = _DECIMALS.search(cell)
    if decimals is None and not cell.endswith("%"):
        return figure == number
    unit = Fraction(1, 10 ** len(decimals[1] if decimals else ""))
    if cell.endswith("%"):
        unit /= 100
    return number - unit < figure < number + unit


def _compute_figures(cells: Counter[str], rows: int) -> dict[str, Weight]:
    """Return the figures of a column by their names.

    cells: how often each text occurs in it, without empty cells.
    """
    ticks: Counter[Tick | None] = Counter()
    for cell, count in cells.items():
        ticks[parse_tick(cell)] += count
    numbers = _parse_cells(cells)
    total = ticks[Tick.YES] + _add_up(numbers)
    if not numbers and ticks[None]:
        total = cells.total()  # Some programs write an option's name for a tick.
    ordered = sorted(numbers.elements()) or [0]
    return {
        "sum": total,
        "sum with maybe": total + ticks[Tick.MAYBE],
        "sum with half of maybe": total + Fraction(ticks[Tick.MAYBE], 2),
        "maybe": ticks[Tick.MAYBE],
        "no": ticks[Tick.NO],
        "answers": cells.total(),
        "rows": rows,
        "mean": Fraction(total, rows),
        "mean of answers": Fraction(total, cells.total() or 1),
        "median": Fraction(ordered[len(ordered) // 2] + ordered[(len(ordered) - 1) // 2], 2),
    }


def _is_unlike_ballots(row: list[str], above: list[Row]) -> bool:
    """Return whether a row has numbers below words, the first decimals, or a number above the scale."""
    numbers = _list_numbers(row)
    cells = sum((_count_cells(above, column) for column in numbers), Counter[str]())
    given = _parse_cells(cells)
    if not given:
        # One number below an empty column can be the only vote for a candidate.
        return any(numbers.values()) and any(
            number > 1 or _count_cells(above, column) for column, number in numbers.items()
        )
    if len(numbers) > 1 and _has_decimals(row[column] for column in numbers) and not _has_decimals(cells):
        return True
    scale = max(given) if len(numbers) > 1 and _shows_scale(given, above) else find_scale([[*given]])
    return max(numbers.values()) > (scale or 0)


def _shows_scale(given: Iterable[Weight], rows: list[Row]) -> bool:
    """Return whether no ballot is likely to exceed the given numbers: there are enough, or they are ticks or places."""
    if len(rows) >= _MIN_BALLOTS or max(given) == 1:
        return True
    sums = {sum(_list_numbers(row).values()) for _, row in rows}
    return len(sums) < len(rows)


def _outweighs(row: list[str], above: list[Row], columns: Sequence[int]) -> bool:
    """Return whether a row is beyond the scale of the rows above, and gives nearly as much as they do together."""
    numbers = {column: number for column, number in _list_numbers(row).items() if column in columns}
    if len(numbers) < 2:
        return False
    scale = find_scale([[*_parse_cells(_count_cells(above[:MAX_ROWS], column))] for column in numbers])
    if scale is None or max(numbers.values()) <= scale:
        return False
    total = sum(_add_up(_parse_cells(_count_cells(above, column))) for column in numbers)
    return sum(numbers.values()) * 4 >= total * 3


def _has_decimals(cells: Iterable[str]) -> bool:
    return any(map(_DECIMALS.search, cells))


def _add_up(numbers: Mapping[Weight, int]) -> Weight:
    return sum(number * count for number, count in numbers.items())


def _add_weighted(rows: list[Row], column: int, weights: int) -> Weight:
    """Return the sum of a column's ticks or numbers, each multiplied by its row's weight."""
    total: Weight = 0
    for _, row in rows:
        if max(column, weights) < len(row):
            value = 1 if parse_tick(row[column]) is Tick.YES else _parse_figure(row[column])
            total += (value or 0) * (_parse_figure(row[weights]) or 0)
    return total


def _count_cells(rows: list[Row], column: int) -> Counter[str]:
    cells = Counter(row[column] for _, row in rows if column < len(row))
    return Counter({cell: count for cell, count in cells.items() if not is_blank(cell)})


def _parse_cells(cells: Counter[str]) -> Counter[Weight]:
    """Return how often each number occurs among the cells."""
    numbers: Counter[Weight] = Counter()
    for cell, count in cells.items():
        if (number := _parse_figure(cell)) is not None:
            numbers[number] += count
    return numbers


def _list_numbers(row: list[str]) -> dict[int, Weight]:
    """Return the index of each cell with a number -> that number."""
    return {column: number for column, cell in enumerate(row) if (number := _parse_figure(cell)) is not None}


def _parse_figure(cell: str) -> Weight | None:
    number = parse_number(normalize_digits(cell.removesuffix("%").rstrip()))
    return Fraction(number, 100) if number is not None and cell.endswith("%") else number
