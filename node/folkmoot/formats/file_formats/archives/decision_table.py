"""Read a table of past decisions: each row is one decision, whatever the columns are called."""

import re
from collections import Counter
from collections.abc import Sequence
from datetime import date, timedelta
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.name_matching import normalized_name
from folkmoot_protocol.errors import Malformed

from .entry import ArchivedPost, ArchiveEntry, shorten_title
from .total_rows import is_total_row

_TITLE_HEADINGS: Final = (
    *("title", "titel", "titre", "título", "titolo", "tytuł"),
    *("decision", "decisions", "beschluss", "beschlüsse", "décision", "decisión", "decisione", "decyzja", "resolution"),
    *("motion", "proposal", "antrag", "proposition", "propuesta", "proposta", "wniosek"),
    *("subject", "betreff", "thema", "sujet", "objet", "asunto", "oggetto", "temat", "topic", "tema", "what", "was"),
)
"""The headings, in several languages, of the column that says what was decided, the most likely first."""
_OTHER_HEADINGS: Final = parse_phrases("""
    id | no | nr | num | number | nummer | numero | ref | reference | code | type | typ | art | tipo | category | kategorie | status | state |
    by | von | par | por | maker | makers | author | owner | body | result | outcome | ergebnis | resultat | resultado | date | datum | fecha | link | url
""")
"""Words by which a heading such as `Decision ID` or `Motion by` is not about the decision's content."""
_VERDICT: Final = re.compile(
    r"(?:(?:not|nicht|non|no|motion|antrag|unanimously|einstimmig|mehrheitlich) )*"
    r"(?:carried|lost|passed|failed|approved|rejected|adopted|accepted|agreed|defeated|declined|denied|deferred|postponed"
    r"|tabled|withdrawn|noted|pending|yes|no|angenommen|abgelehnt|beschlossen|vertagt|zuruckgezogen|genehmigt|zugestimmt|ja"
    r"|nein|(?:adopte|rejete|approuve|refuse|reporte|accepte)e?|oui|non|(?:aprobad|rechazad|aplazad|approvat|respint)[ao]|si"
    r"|kabul|ret|reddedildi|aangenomen|verworpen|przyjet[aoy]|odrzucon[aoy])"
    r"(?: \d.*| (?:unanimously|einstimmig|edildi|(?:by|with|as|without|nem|mit|bei|a|par|por|con) .*))?"
)
"""Matches a cell that says only how a vote ended, such as `Carried` or `Lost 3 to 9`, after `normalize_words`."""
_DATE_HEADINGS: Final = parse_phrases("date | day | when | datum | tag | wann | fecha | data | jour | التاريخ")
"""The headings of a column in which numbers are days, as spreadsheets store them."""
_DAY_ZERO: Final = date(1899, 12, 30)
_DAY_NUMBERS: Final = range(20_000, 73_000)
"""The numbers by which spreadsheets store the days from 1954 to 2099."""
_DATE_SHARE: Final = 0.5
"""The share of the cells in a column that have to be dates if it has the dates of the decisions."""


def read_decisions(name: str, rows: Sequence[Row]) -> list[ArchiveEntry]:
    """Return an archive entry for each row of a table of past decisions.

    Rows above the headings, such as a title, are skipped. If dates are ascending or descending, a row without one has
    the date of the row above it, since people enter the date of a meeting once. Raises `Malformed` if there are only
    headings.

    name: the name of the file and the sheet.
    """
    dates = DateReader(cell for _, row in rows for cell in row)
    width = max(len(row) for _, row in rows)
    table = [(number, [*row, *[""] * (width - len(row))]) for number, row in rows]
    headings = _find_headings(table, dates)
    body = [(number, row) for number, row in table if headings is None or number > headings[0]]
    if body and is_total_row(body[-1][1]):
        body.pop()
    if not body:
        raise Malformed("archive.rows", "The table has headings, but no rows below them.")
    names = headings[1] if headings else [""] * len(body[0][1])
    days = [
        [_read_day(dates, cell, number) or _read_day_number(name, cell) for name, cell in zip(names, row, strict=True)]
        for number, row in body
    ]
    date_column = _find_date_column(body, days)
    title_column = _find_title_column(body, names, date_column)
    row_days = [row[date_column] for row in days] if date_column is not None else [None] * len(body)
    entries = list[ArchiveEntry]()
    seen = Counter[str]()
    for (_, row), day in zip(body, _repeat_days(row_days), strict=True):
        title = row[title_column] or next((cell for i, cell in enumerate(row) if cell and i != date_column), "")
        if not any(map(str.isalnum, title)):  # The row is empty, or only has units.
            continue
        others = list[str]()
        for column, cell in enumerate(row):
            is_title = column == title_column or cell == title
            is_date = column == date_column and day is not None
            if cell and not is_title and not is_date:
                others.append(f"{names[column]}: {cell}" if names[column] else cell)
        short_title = shorten_title(title)
        text = "\n".join([title, *others] if short_title != title else others)
        source = f"{name}: {normalized_name(title)[:200]} {day or ''}"
        seen[source] += 1
        source = source if seen[source] == 1 else f"{source} {seen[source]}"
        entries.append(ArchiveEntry(short_title, source, [ArchivedPost(text, time=day.isoformat() if day else "")]))
    return entries


def _find_headings(rows: Sequence[Row], dates: DateReader) -> Row | None:
    """Return a table's header row, or None if it has none.

    The header is the first row with several filled cells, unless that row looks like data (it has a date or a number).
    If that row only has group titles above the real headings, the next row is returned.
    """
    number, row = next((item for item in rows if sum(map(bool, item[1])) > 1), rows[0])
    below = next((item for item in rows if item[0] > number), None)
    if below is not None and sum(map(bool, below[1])) > sum(map(bool, row)) and _has_only_headings(below[1]):
        return below
    if any(normalized_name(cell) in _TITLE_HEADINGS for cell in row):
        return number, row
    is_data = any(_read_day(dates, cell, number) or cell.replace(".", "").isdigit() for cell in row)
    return None if is_data or len(rows) == 1 or sum(map(bool, row)) == 1 else (number, row)


def _has_only_headings(row: Sequence[str]) -> bool:
    return any(normalized_name(cell) in _TITLE_HEADINGS for cell in row) and not any(map(str.isdigit, "".join(row)))


def _read_day_number(heading: str, cell: str) -> date | None:
    """Convert a spreadsheet's serial day number, such as `44259`, to a date.

    Return None unless the cell is such a number and the column's `heading` has a word for a date.
    """
    if not (len(cell) == 5 and cell.isdecimal() and int(cell) in _DAY_NUMBERS):
        return None
    return None if _DATE_HEADINGS.isdisjoint(normalize_words(heading).split()) else _DAY_ZERO + timedelta(int(cell))


def _read_day(dates: DateReader, cell: str, number: int) -> date | None:
    try:
        return dates.read(cell, number) if cell else None
    except Malformed:
        return None  # A date such as 3/4/2026 is ambiguous, so the cell stays in the text.


def _find_date_column(body: Sequence[Row], days: Sequence[Sequence[date | None]]) -> int | None:
    """Return the index of the first column that mostly contains dates, or None.

    body: the rows below the headings.
    days: for each row, the date in each of its cells, or None.
    """
    for column in range(len(days[0])):
        filled = sum(bool(row[column]) for _, row in body)
        if filled and sum(row[column] is not None for row in days) > _DATE_SHARE * filled:
            return column
    return None


def _find_title_column(body: Sequence[Row], names: Sequence[str], date_column: int | None) -> int:
    """Return the index of the column that says what was decided.

    The column is recognized by its heading. Otherwise it is the first one that mostly contains words. Columns with
    reference numbers or verdicts are taken only if there is no other.

    body: the rows below the headings.
    names: the headings.
    date_column: the index of the column with the dates, or None.
    """
    others = [column for column in range(len(names)) if column != date_column] or [0]
    others = [column for column in others if _is_descriptive([row[column] for _, row in body])] or others
    words = {column: normalize_words(names[column]).split() for column in others}
    others = [column for column in others if _OTHER_HEADINGS.isdisjoint(words[column])] or others
    named = [column for wanted in _TITLE_HEADINGS for column in others if normalize_words(wanted) in words[column]]
    if named:  # In any language, a column that repeats a few short values has verdicts or categories.
        return min(named, key=lambda column: _is_repetitive([row[column] for _, row in body]))
    others = [column for column in others if not _is_repetitive([row[column] for _, row in body])] or others

    def count_words(column: int) -> int:
        return sum(" " in row[column] and any(map(str.isalpha, row[column])) for _, row in body)

    return next((column for column in others if 2 * count_words(column) > len(body)), max(others, key=count_words))


def _is_descriptive(cells: Sequence[str]) -> bool:
    """Return whether most cells of a column say more than a verdict, or a reference such as `B-2023/4`."""
    filled = [normalize_words(cell[:200]) for cell in cells if cell]
    numbered = [cell for cell in filled if any(map(str.isdigit, cell))]
    stems = Counter(" ".join(re.findall(r"[^\W\d_]+", cell)) for cell in numbered)
    references = sum(count for stem, count in stems.items() if _is_prefix(stem, count, len(filled)))
    verdicts = sum(bool(_VERDICT.fullmatch(cell)) for cell in filled)
    return 2 * max(references, verdicts) < len(filled)


def _is_prefix(stem: str, count: int, total: int) -> bool:
    """Return whether the letters that `count` of `total` cells have beside their digits are those of a reference."""
    if stem.isascii() and all(len(word) <= 3 for word in stem.split()):
        return True
    return " " not in stem and count == total > 1


def _is_repetitive(cells: Sequence[str]) -> bool:
    filled = [cell.casefold() for cell in cells if cell]
    return all(len(cell.split()) <= 2 for cell in filled) and 3 * len(set(filled)) <= 2 * len(filled)


def _repeat_days(days: Sequence[date | None]) -> list[date | None]:
    """Return a table's column of dates with each gap filled in from the row above.

    People often enter the date of a meeting only for its first decision. The gaps stay unless the dates are in
    ascending or descending order.
    """
    known = [day for day in days if day is not None]
    if known != sorted(known) and known != sorted(known, reverse=True):
        return list(days)
    filled = list[date | None]()
    last = None
    for day in days:
        last = day or last
        filled.append(last)
    return filled
