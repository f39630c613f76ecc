"""Refuse a bank's table that would be misread in every way that can be offered, and name the cause."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from folkmoot.formats.file_formats.accounts.bank_headings import INCOMING_WORDS, OUTGOING_WORDS, PENDING_WORDS
from folkmoot.formats.file_formats.accounts.payment_grid import PaymentGrid, is_amount, is_day
from folkmoot.formats.file_formats.accounts.table_readings import AmountLayout, is_incoming_word
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.text_files import raise_file_error, shorten_text

_NEUTRAL: Final = "neutral"
"""Wise's direction for money that moves between the owner's own currencies or jars."""
_LIST_LETTERS: Final = frozenset({"a", "b"})
"""Directions in Turkish, which elsewhere number houses or groups."""
_LONE_MARKS: Final = ({"", "cr"}, {"", "dr"})
_OTHER_HEADINGS: Final = parse_phrases(
    "title | titel | salutation | anrede | method | payment method | paid by | card type | zahlungsart | zahlungsweise"
)
"""Headings below which `Dr` is a doctor, and `Credit` or `Debit` a way to pay."""
_UNBOOKED_WORDS: Final = PENDING_WORDS | parse_phrases(
    "scheduled | upcoming | standing orders | next date | next payment | vorgemerkte | daueraufträge"
)
"""Words in the title or headings of a part that lists payments which are not booked."""
_AMOUNT_KINDS: Final = ("amount", "in", "out")
_TEXT_KINDS: Final = ("who", "payer", "payee", "called", "text", "more")


def check_directions(grid: PaymentGrid, layout: AmountLayout) -> None:
    """Raise `Malformed` if amounts have no signs, and the column for their direction does not give it in each row.

    layout: the most likely one.
    """
    amounts = grid.figures[layout.amount]
    if layout.outgoing is not None or min(amounts) < 0:
        return
    if grid.has_heading(layout.amount, "in") != grid.has_heading(layout.amount, "out") and grid.blank_columns:
        return  # Separate columns give the direction, although one of them is empty in this file.
    if all(row[layout.amount].startswith("+") for _, row in grid.rows if layout.amount < len(row)):
        return
    sign = layout.sign
    if sign is not None and _NEUTRAL not in grid.signs[sign] and is_incoming_word(grid.signs[sign], layout.plus):
        return
    for column in range(max(len(row) for _, row in grid.rows)):
        if column in grid.figures or column in grid.day_columns:
            continue
        if column < len(grid.header) and normalize_words(grid.header[column]) in _OTHER_HEADINGS:
            continue
        cells = [(line, row[column] if column < len(row) else "") for line, row in grid.rows]
        words = [normalize_words(cell) or cell for _, cell in cells]
        paid = {word for word, amount in zip(words, amounts, strict=True) if amount}
        third = _find_third_direction(words)
        if third != _NEUTRAL and any(_agrees_with(signs, words) for signs in grid.signs.values()):
            continue
        if third == "" or (paid in _LONE_MARKS and abs(column - layout.amount) == 1):
            line, cell = next((line, cell) for line, cell in cells if cell)
            raise_file_error(
                line,
                "bank.signs",
                f"only some rows say whether money came in or went out, as '{shorten_text(cell)}' does here. Put a minus before each amount that went out. If you have imported this file before, undo those entries first.",
                cell,
            )
        if third is not None:
            line, cell = cells[words.index(third)]
            raise_file_error(
                line,
                "bank.direction",
                f"'{shorten_text(cell)}' cannot be read as money that came in or went out. If all the money in this table came in, just delete this column. Otherwise use the word that other rows have for that, or delete the row if the money stayed in this account. If you have imported this file with wrong signs before, undo those entries first.",
                cell,
            )


def _agrees_with(signs: Sequence[str], words: Sequence[str]) -> bool:
    """Return whether `signs` has one value wherever `words` says in, and another wherever it says out."""
    incoming = {sign for sign, word in zip(signs, words, strict=True) if word in INCOMING_WORDS}
    outgoing = {sign for sign, word in zip(signs, words, strict=True) if word in OUTGOING_WORDS}
    return len(incoming) == len(outgoing) == 1 and incoming != outgoing


def _find_third_direction(words: Sequence[str]) -> str | None:
    """Return the first word in a column of directions that is neither its usual word for in, nor that for out.

    Returns None if there is none, or if the column is not one of directions.
    """
    common = [word for word, _ in Counter(words).most_common() if word not in _LIST_LETTERS]
    incoming = [word for word in common if word in INCOMING_WORDS]
    outgoing = [word for word in common if word in OUTGOING_WORDS]
    usual = {*incoming[:1], *outgoing[:1]}
    if usual and set(words) - usual == {_NEUTRAL}:
        return _NEUTRAL
    if not incoming or not outgoing or sum(word in usual for word in words) * 2 <= len(words):
        return None
    return next((word for word in words if word not in usual), None)


def check_sections(rows: Sequence[Row], grid: PaymentGrid) -> None:
    """Raise `Malformed` if the headings change within a table, so that `grid` lacks a payment or misplaces its amount.

    rows: all rows of the file.
    """
    read_rows = dict(grid.rows)
    headers = {line: row for line, row in rows if line not in read_rows and _is_header(replace(grid, header=row))}
    first = next(iter(headers.values()), None)
    change = next((line for line, row in headers.items() if row != first), None)
    if change is None:
        return
    read_kinds = {column: _list_kinds(grid, column) for column in grid.figures if not grid.has_heading(column, "after")}
    titles = {line: above for (_, above), (line, _) in pairwise(rows) if sum(map(bool, above)) == 1}
    own_kinds = dict[int, list[str]]()
    is_unbooked = False
    for line, row in rows:
        if line in headers:
            own_kinds = dict(_list_amount_columns(replace(grid, header=row)))
            is_unbooked = _announces_unbooked([*titles.get(line, ()), *row])
            continue
        if is_unbooked and line not in read_rows:
            continue
        read = dict(enumerate(read_rows.get(line, ())))
        for cell, kinds in ((row[column], kinds) for column, kinds in own_kinds.items() if column < len(row)):
            is_read = any(read.get(column) == cell and found in (kinds, []) for column, found in read_kinds.items())
            if cell and not is_read and is_amount(cell) and any(map(is_day, row)):
                raise_file_error(
                    change,
                    "bank.sections",
                    "the column headings change here. Save each part in a file of its own, with its headings. If you have imported this file before, undo those entries first.",
                )


def _announces_unbooked(cells: Sequence[str]) -> bool:
    return any(f" {phrase} " in f" {normalize_words(cell)} " for cell in cells for phrase in _UNBOOKED_WORDS)


def _is_header(grid: PaymentGrid) -> bool:
    """Return whether `grid.header` heads payments. A summary has amounts too, but no names or purposes."""
    has_texts = any(grid.has_heading(column, kind) for column in range(len(grid.header)) for kind in _TEXT_KINDS)
    return has_texts and any(_list_amount_columns(grid))


def _list_amount_columns(grid: PaymentGrid) -> Iterator[tuple[int, list[str]]]:
    for column in range(len(grid.header)):
        if kinds := _list_kinds(grid, column):
            yield column, kinds


def _list_kinds(grid: PaymentGrid, column: int) -> list[str]:
    return [kind for kind in _AMOUNT_KINDS if grid.has_heading(column, kind)]
