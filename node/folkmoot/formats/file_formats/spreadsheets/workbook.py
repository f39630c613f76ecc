"""Read the sheets of a spreadsheet file, ``.xlsx`` or ``.ods``, with size limits.

Such a file is an archive of XML. A few hundred bytes can expand to gigabytes, in the archive or as a single cell at the
far end of a sheet, so both are measured before the library that reads cells gets them.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime, time
from io import BytesIO
from typing import Any, NoReturn
from xml.parsers import expat
from zipfile import ZipFile

from folkmoot.support.unicode_forms import normalize
from folkmoot.support.zip_errors import ZIP_ERRORS
from folkmoot_protocol.errors import Malformed

from .hidden_columns import find_hidden_columns
from .text_tables import MAX_CELLS, Row, clean_cell, collect_rows
from .zip_files import read_parts

MAX_UNPACKED_BYTES = 64 * 2**20
"""The limit for all unpacked parts of a file together, in bytes. A hundred thousand ballots take a third of it."""

_KEPT_PARTS = (".xml", ".rels", "mimetype")


def read_sheets(data: bytes, *, hidden_columns: bool = True) -> list[tuple[str, list[Row]]]:
    """Return the name and the rows of each sheet that is visible and not empty.

    Raises `Malformed` if the file is too large, protected by a password or not a spreadsheet.

    hidden_columns: whether they are read. If not, their cells are empty.
    """
    from python_calamine import CalamineError, PasswordError, SheetVisibleEnum, load_workbook

    checked = _repack_checked(data)
    sheets: list[tuple[str, list[Row]]] = []
    try:
        hidden = {} if hidden_columns else find_hidden_columns(checked)
    except (expat.ExpatError, LookupError, ValueError):  # The last two are for encodings that expat does not have.
        _raise_damaged()
    checked.seek(0)
    try:
        with load_workbook(checked) as book:
            for index, metadata in enumerate(book.sheets_metadata):
                if metadata.visible is not SheetVisibleEnum.Visible:
                    continue
                sheet = book.get_sheet_by_index(index)
                rows = collect_rows(_list_rows(sheet, hidden.get(metadata.name, 0)))
                if rows:
                    sheets.append((metadata.name, rows))
    except PasswordError:
        raise Malformed("workbook.locked", "The file is protected by a password. Save a copy without one.") from None
    except CalamineError:
        _raise_damaged()
    if not sheets:
        raise Malformed("workbook.empty", "All sheets in the file are empty. Check that it was saved.")
    return sheets


def _list_rows(sheet: Any, hidden: int) -> Iterator[Row]:
    for number, row in enumerate(sheet.to_python(skip_empty_area=False), 1):
        yield number, ["" if hidden >> column & 1 else _format_cell(cell) for column, cell in enumerate(row)]


def _format_cell(cell: object) -> str:
    """Convert the value of a spreadsheet cell to text, such as `1` for 1.0, `TRUE` for True, or an ISO date."""
    if isinstance(cell, bool):
        return "TRUE" if cell else "FALSE"
    if isinstance(cell, float):
        return format(cell, ".15g")
    if isinstance(cell, datetime | date | time):
        return cell.isoformat()
    return clean_cell(normalize("NFC", str(cell)))


def _raise_damaged() -> NoReturn:
    raise Malformed(
        "workbook.damaged",
        "The file is damaged, or is not an .xlsx or .ods file. Open it and save it again, or save it as .csv.",
    )


def _repack_checked(data: bytes) -> BytesIO:
    """Check the size of a spreadsheet file's content, and return a file with only the parts that were checked.

    Raises `Malformed` if it is too large, damaged or protected by a password.
    """
    if data.startswith(b"\xd0\xcf\x11\xe0"):
        raise Malformed(
            "workbook.old",
            "The file is protected by a password, or has the old .xls format. Save it as .xlsx without a password.",
        )
    packed = BytesIO()
    size_error = Malformed(
        "workbook.size",
        f"The file unpacks to more than {MAX_UNPACKED_BYTES // 2**20} MB. Save the sheet that you need as .csv.",
    )
    try:
        with ZipFile(BytesIO(data)) as source, ZipFile(packed, "w") as target:
            parts = [part for part in source.infolist() if part.filename.endswith(_KEPT_PARTS)]
            for part, content in zip(parts, read_parts(source, parts, MAX_UNPACKED_BYTES, size_error), strict=True):
                if part.filename.startswith("xl/worksheets/") or part.filename == "content.xml":
                    _SheetExtent().check_size(content)
                target.writestr(part.filename, content)
    except ZIP_ERRORS:
        _raise_damaged()
    packed.seek(0)
    return packed


class _SheetExtent:
    """Measures up to which row and column a sheet has cells that are not empty."""

    def __init__(self) -> None:
        self._rows = 0  # The number of rows above the current one.
        self._repeat = 1  # How often the current row is repeated.
        self._columns = 0  # The number of columns before the current cell.
        self._width = 0
        self._cell = (0, 0)

    def check_size(self, content: bytes) -> None:
        """Raise `Malformed` if a sheet is too large, or its XML has a DOCTYPE, which real spreadsheets never have.

        content: the XML of the sheet.
        """
        parser = expat.ParserCreate()
        parser.StartElementHandler = self._handle_start_tag
        parser.EndElementHandler = self._handle_end_tag
        parser.StartDoctypeDeclHandler = _reject_doctype
        try:
            parser.Parse(content, True)
        except expat.ExpatError:
            _raise_damaged()

    def _handle_start_tag(self, name: str, attributes: dict[str, str]) -> None:
        tag = name.rpartition(":")[2]
        if tag == "c":  # A cell in .xlsx, such as <c r="B7"><v>.
            letters = attributes.get("r", "").rstrip("0123456789")
            number = attributes.get("r", "")[len(letters) :]
            column = 0
            for letter in letters[:4]:
                column = column * 26 + ord(letter.upper()) - 64
            self._cell = (int(number[:9] or 0) or self._rows, column or self._columns + 1)
            self._columns = self._cell[1]
        elif tag in ("v", "is"):
            self._check_extent(*self._cell)
        elif tag == "row":
            self._rows = int(attributes.get("r", "0")[:9] or 0) or self._rows + 1
            self._columns = 0
        elif tag == "table":
            self._rows = self._width = 0
        elif tag == "table-row":
            self._repeat = _get_repeat_count(attributes, "rows")
            self._columns = 0
        elif tag in ("table-cell", "covered-table-cell"):
            self._columns += _get_repeat_count(attributes, "columns")
            if any(key.endswith(":value-type") for key in attributes):
                self._check_extent(self._rows + self._repeat, self._columns)
        elif tag == "p":
            self._check_extent(self._rows + self._repeat, self._columns)

    def _handle_end_tag(self, name: str) -> None:
        if name.endswith(":table-row"):
            self._rows += self._repeat

    def _check_extent(self, row: int, column: int) -> None:
        self._width = max(self._width, column)
        if row * self._width > MAX_CELLS:
            raise Malformed(
                "workbook.extent",
                f"A sheet is too large: it extends to row {row:,} and column {self._width:,}. "
                "Delete the cells far away from the table, or save it as .csv.",
            )


def _get_repeat_count(attributes: dict[str, str], axis: str) -> int:
    count = next((value for key, value in attributes.items() if key.endswith(f":number-{axis}-repeated")), "1")
    return int(count[:9] or 1)


def _reject_doctype(*_: object) -> None:
    _raise_damaged()
