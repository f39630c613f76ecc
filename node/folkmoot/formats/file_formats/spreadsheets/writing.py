"""Write tables as .xlsx, which all spreadsheets open alike in every country, or as .csv for programs."""

import io
from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from decimal import Decimal
from typing import Final
from xml.sax.saxutils import escape
from zipfile import ZIP_DEFLATED, ZipFile

from folkmoot.support.csv_files import Cell, write_csv
from folkmoot.support.text_files import make_printable

__all__ = ["Cell", "write_csv", "write_xlsx"]

_MAIN_NAMESPACE: Final = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
_OFFICE_NAMESPACE: Final = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_PACKAGE_NAMESPACE: Final = "http://schemas.openxmlformats.org/package/2006"
_CONTENT_TYPE: Final = "application/vnd.openxmlformats-officedocument.spreadsheetml"
_MAX_CELL_LENGTH: Final = 32_767
"""The longest text in a cell. A spreadsheet reports a file with a longer one as damaged."""
_DAY_ZERO: Final = date(1899, 12, 30).toordinal()
"""The date that spreadsheets store as the number 0, counted in days as Python does."""
_PLAIN, _HEADING, _DAY, _WHOLE, _CENTS = range(5)
"""Indexes of the formats in `_STYLES`."""
_STYLES: Final = (
    f'<styleSheet xmlns="{_MAIN_NAMESPACE}"><fonts count="2"><font><sz val="11"/><name val="Calibri"/></font>'
    '<font><b/><sz val="11"/><name val="Calibri"/></font></fonts>'
    '<fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>'
    '<borders count="1"><border/></borders><cellStyleXfs count="1"><xf/></cellStyleXfs>'
    '<cellXfs count="5"><xf/><xf fontId="1" applyFont="1"/><xf numFmtId="14" applyNumberFormat="1"/>'
    '<xf numFmtId="1" applyNumberFormat="1"/><xf numFmtId="4" applyNumberFormat="1"/></cellXfs>'
    '<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>'
)
_FILE_PARTS: Final = {
    "[Content_Types].xml": f'<Types xmlns="{_PACKAGE_NAMESPACE}/content-types">'
    '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
    f'<Override PartName="/xl/workbook.xml" ContentType="{_CONTENT_TYPE}.sheet.main+xml"/>'
    f'<Override PartName="/xl/styles.xml" ContentType="{_CONTENT_TYPE}.styles+xml"/>'
    f'<Override PartName="/xl/worksheets/sheet1.xml" ContentType="{_CONTENT_TYPE}.worksheet+xml"/></Types>',
    "_rels/.rels": f'<Relationships xmlns="{_PACKAGE_NAMESPACE}/relationships">'
    f'<Relationship Id="r1" Type="{_OFFICE_NAMESPACE}/officeDocument" Target="xl/workbook.xml"/></Relationships>',
    "xl/workbook.xml": f'<workbook xmlns="{_MAIN_NAMESPACE}" xmlns:r="{_OFFICE_NAMESPACE}">'
    '<sheets><sheet name="1" sheetId="1" r:id="r1"/></sheets></workbook>',
    "xl/_rels/workbook.xml.rels": f'<Relationships xmlns="{_PACKAGE_NAMESPACE}/relationships">'
    f'<Relationship Id="r1" Type="{_OFFICE_NAMESPACE}/worksheet" Target="worksheets/sheet1.xml"/>'
    f'<Relationship Id="r2" Type="{_OFFICE_NAMESPACE}/styles" Target="styles.xml"/></Relationships>',
    "xl/styles.xml": _STYLES,
}


def write_xlsx(rows: Iterable[Sequence[Cell]]) -> bytes:
    """Return the rows as a spreadsheet with one sheet.

    The first row has the headings and stays visible. Texts, numbers and dates keep their types.
    """
    data = io.BytesIO()
    with ZipFile(data, "w", ZIP_DEFLATED, compresslevel=1) as file:
        for name, text in _FILE_PARTS.items():
            file.writestr(name, text)
        file.writestr("xl/worksheets/sheet1.xml", "".join(_format_sheet(rows)))
    return data.getvalue()


def _format_sheet(rows: Iterable[Sequence[Cell]]) -> Iterator[str]:
    yield f'<worksheet xmlns="{_MAIN_NAMESPACE}"><sheetViews><sheetView workbookViewId="0">'
    yield '<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>'
    yield '<sheetFormatPr defaultRowHeight="15" defaultColWidth="16"/><sheetData>'
    for number, row in enumerate(rows):
        yield f"<row>{''.join(_format_xml_cell(cell, _PLAIN if number else _HEADING) for cell in row)}</row>"
    yield "</sheetData></worksheet>"


def _format_xml_cell(cell: Cell, style: int) -> str:
    if isinstance(cell, str):
        return (
            f'<c s="{style}" t="inlineStr"><is><t>{escape(make_printable(cell)[:_MAX_CELL_LENGTH])}</t></is></c>'
            if cell
            else "<c/>"
        )
    if isinstance(cell, date):
        return f'<c s="{_DAY}"><v>{cell.toordinal() - _DAY_ZERO}</v></c>'
    exponent = cell.as_tuple().exponent if isinstance(cell, Decimal) else 0
    if exponent == 0:
        style = _WHOLE
    elif exponent == -2:
        style = _CENTS
    else:
        style = _PLAIN
    return f'<c s="{style}"><v>{cell}</v></c>'
