"""Read a list of members as tables: a spreadsheet, a text, contacts from a phone, or an export of Loomio.

No row is dropped. The columns of the name and the rows to leave out are only suggestions, which the reader can change.
"""

import re
from collections.abc import Iterator, Sequence
from datetime import date
from typing import Final, Literal

import msgspec

from folkmoot.formats.file_formats.spreadsheets.html_tables import read_html_rows
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row, clean_cell, parse_rows
from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets
from folkmoot.support.text_decoding import UTF8, decode_text
from folkmoot.support.text_files import split_lines
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed

from .contacts import is_contacts, read_contacts
from .former_members import FormerMembers, has_gone_remark, is_about_former_members, is_placeholder
from .loomio import is_loomio_export, read_loomio_export
from .name_columns import (
    find_further_people,
    find_heading_row,
    find_name_columns,
    guess_name_columns,
    is_name,
    is_name_heading,
    remove_person_numbers,
)
from .total_rows import is_total_row

MAX_NAME: Final = 60
MAX_ROWS: Final = 2_000
MAX_CELLS: Final = 50_000
"""The most rows and cells in all tables of a file, since a phone has to show them. Empty columns do not count."""
_MAX_CELL: Final = 200
"""The number of characters of a cell that are read."""
_ADDRESS: Final = re.compile(r"[<(\[]?(?<![^\s,;<>()\[\]@])[^\s,;<>()\[\]@]++@[^\s,;<>()\[\]]+[>)\]]?")
_LIST_MARK: Final = re.compile(r"^\s*(?:[-*•–]|\d{1,3}[.)])\s+")

Reason = Literal["heading", "total", "gone", "repeated", "sheet"]
"""Why a row is left out: it is a title or has headings, has totals, is marked as someone who has left or died, equals
an earlier row, or is on a sheet without a heading for names while another sheet has one.
"""


class MemberRow(msgspec.Struct, frozen=True):
    """One row of a list of members.

    number: its line in the file, or the number of the contact.
    parts: what each of its `cells` adds to the name, if that column is chosen.
    left_out: why it should not get an invitation, or None.
    """

    number: int
    cells: list[str]
    parts: list[str]
    left_out: Reason | None


class MemberTable(msgspec.Struct, frozen=True):
    """A list of members as it was read.

    title: the name of its sheet, if the file has several. A table of further people, such as `Owner 2`, adds that.
    headings: one for each column, empty if it has none.
    columns: the indexes of the columns that make up the name, in its order.
    is_guess: whether any of these was chosen among several columns by its cells alone.
    """

    title: str
    headings: list[str]
    rows: list[MemberRow]
    columns: list[int]
    is_guess: bool = False


def read_member_tables(data: bytes, today: date, encoding: str = UTF8) -> list[MemberTable]:
    """Return the tables in a list of members. Raises `Malformed` if it cannot be read, is too large or has no words.

    today: people who left before this day are left out.
    """
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        sheets = read_sheets(data)
    elif is_loomio_export(data := decode_text(data, encoding).encode()):
        source = read_loomio_export(data)
        rows = [(number, [name]) for number, name in enumerate((*source.people, *source.former_people), 1)]
        return [_build_list(rows, gone_from=len(source.people))]
    else:
        lines = split_lines(data)
        if is_contacts(lines):
            return [_build_list(read_contacts(lines, encoding))]
        sheets = [("", _parse_text(lines))]
    sheets = _trim_sheets(sheets)
    by_sheet = [_build_tables(title if len(sheets) > 1 else "", rows, today) for title, rows in sheets]
    _check_size(sum(len(table.rows) for _, *further in by_sheet for table in further), 0)
    has_headings = any(_has_name_heading(main) for main, *_ in by_sheet)
    tables = list[MemberTable]()
    for main, *further in by_sheet:
        tables.append(_leave_out_sheet(main) if has_headings and not _has_name_heading(main) else main)
        tables.extend(further)
    return tables


def list_names(tables: Sequence[MemberTable]) -> list[str]:
    """Return the names in the suggested columns and rows. People with the same name are all there."""
    names = (
        " ".join(filter(None, (row.parts[column] for column in table.columns)))
        for table in tables
        for row in table.rows
        if row.left_out is None
    )
    return [name for name in names if any(map(str.isalpha, name))]


def clean_name(text: str) -> str:
    """Return a name without the bullet or number of a list and needless spaces, and without an email
    address beside it.
    """
    text = _LIST_MARK.sub("", clean_cell(text[:_MAX_CELL]))
    name = collapse_spaces(_ADDRESS.sub(" ", text)).strip(" \"',;") or text.strip(" \"',;<>")
    return name[:MAX_NAME].strip() if any(map(str.isalnum, name)) else ""


def is_plain_list(lines: Sequence[str]) -> bool:
    """Return whether each line that is not empty is clearly one person, such as `Ana Lima` or `Lima, Ana`."""
    filled = [line for line in lines if any(map(str.isalnum, line))]
    return not any(map(is_name_heading, filled[:1])) and not any(
        _has_separator(line, is_alone=len(filled) == 1)
        or not any(map(str.isalpha, line))
        or is_total_row([line])
        or is_about_former_members(line)
        or has_gone_remark(line)
        for line in filled
    )


def _has_separator(line: str, *, is_alone: bool) -> bool:
    """Return whether a line has several cells or people. The comma of `Lima, Ana` does not count in a list.

    is_alone: whether there are no other lines.
    """
    line = line.strip()
    if len(line) > _MAX_CELL or line.count("@") > 1 or "\t" in line:
        return True
    text = _LIST_MARK.sub("", _ADDRESS.sub("", line)).strip(" ,;")
    parts = [part.strip() for part in re.split("[,،]", text)]
    if re.search(r'[;؛|│]|,\S|^["<]', text):
        return True
    is_inverted = len(parts) == 2 and all(is_name(part) and not is_name_heading(part) for part in parts)
    return len(parts) > 1 and (is_alone or not is_inverted or all(" " in part for part in parts))


def _parse_text(lines: list[str]) -> list[Row]:
    """Return the rows of a text. Names that follow each other on a line each get their own row."""
    _check_size(sum(bool(line.strip(" ,;\t")) for line in lines), 0)
    whole = [(number, [clean_cell(line)]) for number, line in enumerate(lines, 1) if clean_cell(line)]
    if whole and not any(_has_separator(line, is_alone=len(whole) == 1) for line in lines):
        return whole
    rows = read_html_rows(lines) or parse_rows(
        [line.replace("،", ",").replace("؛", ";") for line in lines], lists=False
    )
    _check_size(0, sum(sum(map(bool, row)) for _, row in rows))
    names = [[clean_name(cell) for cell in row if cell] for _, row in rows]
    cells = [cell for row in names for cell in row]
    are_people = all(map(is_name, cells)) or all("@" in cell for cell in cells)
    is_table = (
        len(rows) > 1
        and len({len(row) for _, row in rows}) == 1
        and not all(" " in cell or "@" in cell for cell in cells)
    )
    if are_people and not is_table and not any(map(is_name_heading, cells)):
        return [(number, [cell]) for number, row in rows for cell in row if cell]
    return rows


def _check_size(rows: int, cells: int) -> None:
    if rows > MAX_ROWS or cells > MAX_CELLS:
        raise Malformed("people.many", f"The list has more than {MAX_ROWS:,} rows or {MAX_CELLS:,} cells.")


def _trim_sheets(sheets: list[tuple[str, list[Row]]]) -> list[tuple[str, list[Row]]]:
    """Return the sheets without empty columns, and with rows of equal length.

    Raises `Malformed` if they are too large or have no words.
    """
    used = [sorted({column for _, row in rows for column, cell in enumerate(row) if cell}) for _, rows in sheets]
    heights = [len(rows) for _, rows in sheets]
    _check_size(sum(heights), sum(height * len(columns) for height, columns in zip(heights, used, strict=True)))
    trimmed = list[tuple[str, list[Row]]]()
    for (title, rows), columns in zip(sheets, used, strict=True):
        trimmed_rows = list[Row]()
        for number, row in rows:
            cells = [row[column][:_MAX_CELL] if column < len(row) else "" for column in columns]
            trimmed_rows.append((number, cells))
        trimmed.append((title, trimmed_rows))
    if not any(char.isalpha() for _, rows in trimmed for _, row in rows for cell in row for char in cell):
        raise Malformed("people.none", "There are no names in this file.")
    return trimmed


def _build_list(rows: list[Row], gone_from: int = MAX_ROWS) -> MemberTable:
    """Return the table for rows that are all people, with the name in the first cell.

    gone_from: the index of the row with which the former members begin.
    """
    ((_, rows),) = _trim_sheets([("", rows)])
    members = [
        MemberRow(number, cells, list(map(clean_name, cells)), "gone" if index >= gone_from else None)
        for index, (number, cells) in enumerate(rows)
    ]
    return MemberTable("", [""] * len(rows[0][1]), members, [0])


def _build_tables(title: str, rows: list[Row], today: date) -> list[MemberTable]:
    """Return the table of a sheet, and then one for each further person that its rows have, such as `Owner 2`."""
    cells = [row for _, row in rows]
    heading_row = find_heading_row(cells)
    headings = [""] * len(cells[0]) if heading_row is None else cells[heading_row]
    start = 0 if heading_row is None else heading_row + 1
    parts = [list(map(clean_name, row)) for row in cells]
    known = find_name_columns(remove_person_numbers(headings), parts[start:])
    further = find_further_people(headings, parts[start:], known)
    columns = known if further else guess_name_columns(headings, parts[start:], known)
    reasons: list[Reason | None] = ["heading"] * start
    is_gone = any(map(is_about_former_members, (title, *(row[0] for row in cells[: max(0, start - 1)]))))
    name_columns = {column for person in (columns, *further) for column in person}
    reasons += _list_reasons(cells[start:], headings, name_columns, today, is_gone=is_gone)
    members = [
        MemberRow(number, row, parts[index], reasons[index])
        for index, (number, row) in enumerate(rows)
        # Unknown or single headings may be a person after all.
        if index != heading_row or not known or len(headings) == 1
    ]
    main = MemberTable(title, headings, members, columns, is_guess=columns != known and len(headings) > 1)
    tables = [main, *(_select_person(main, person) for person in further)]
    return list(map(_leave_out_marked_names, tables))


def _select_person(table: MemberTable, columns: list[int]) -> MemberTable:
    """Return a table with only these columns of a name, and the rows that have someone in them."""
    rows = list[MemberRow]()
    for row in table.rows:
        cells = [row.cells[column] for column in columns]
        if not all(map(is_placeholder, cells)):
            rows.append(MemberRow(row.number, cells, [row.parts[column] for column in columns], row.left_out))
    headings = [table.headings[column] for column in columns]
    title = ", ".join(filter(None, (table.title, *headings)))
    return MemberTable(title, headings, rows, list(range(len(columns))))


def _leave_out_marked_names(table: MemberTable) -> MemberTable:
    """Leave out the names with a remark such as `(deceased)`. It says nothing about other people in the same row."""
    rows = list[MemberRow]()
    for row in table.rows:
        is_person = row.left_out not in ("heading", "total")
        is_marked = any(has_gone_remark(row.cells[column]) for column in table.columns)
        rows.append(msgspec.structs.replace(row, left_out="gone") if is_person and is_marked else row)
    return msgspec.structs.replace(table, rows=rows)


def _list_reasons(
    rows: list[list[str]], headings: list[str], name_columns: set[int], today: date, *, is_gone: bool
) -> Iterator[Reason | None]:
    """Yield for each row below the headings why it is left out, or None.

    is_gone: whether a title says that all of them are former members.
    """
    former = FormerMembers(headings, today)
    seen = set[str]()
    for row in rows:
        filled = list(filter(None, row))
        key = "\n".join(row).casefold()
        if len(filled) == 1 and is_about_former_members(filled[0]):
            is_gone = True
            yield "heading"
        elif row == headings:
            yield "heading"
        elif is_total_row(row):
            yield "total"
        elif is_gone or former.is_gone(row, name_columns):
            yield "gone"
        else:
            yield "repeated" if key in seen else None
            seen.add(key)


def _has_name_heading(table: MemberTable) -> bool:
    headings = remove_person_numbers(table.headings)
    return any(is_name_heading(headings[column]) for column in table.columns)


def _leave_out_sheet(table: MemberTable) -> MemberTable:
    rows = [msgspec.structs.replace(row, left_out=row.left_out or "sheet") for row in table.rows]
    return msgspec.structs.replace(table, rows=rows)
