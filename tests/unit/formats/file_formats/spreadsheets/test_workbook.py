from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from folkmoot.formats.file_formats.spreadsheets import workbook
from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets
from folkmoot_protocol.errors import Malformed
from tests.support.files.workbooks import build_ods, build_xlsx, build_zip, ods_sheet, xlsx_sheet
from tests.support.harness.table_tests import for_each_row

ROWS: list[list[str | float]] = [["Ann", "Bo & Cy"], ["", ""], [1, 2.5], ["  two   words ", ""]]
READ = [(1, ["Ann", "Bo & Cy"]), (3, ["1", "2.5"]), (4, ["two words", ""])]
ONE_CELL = '<table:table-cell office:value-type="string"{}><text:p>Ann</text:p></table:table-cell>'


@pytest.mark.parametrize("data", [build_xlsx(xlsx_sheet(ROWS)), build_ods(ods_sheet(ROWS))], ids=["xlsx", "ods"])
def test_cells_are_read_as_displayed(data: bytes) -> None:
    assert read_sheets(data) == [("Sheet1", READ)]


def test_empty_and_hidden_sheets_are_skipped() -> None:
    data = build_xlsx(xlsx_sheet([]), xlsx_sheet(ROWS), xlsx_sheet([["secret"]]), xlsx_sheet([["more"]]), hidden=(3,))
    assert [name for name, _ in read_sheets(data)] == ["Sheet2", "Sheet4"]


@for_each_row(
    ("data", "rule"),
    [
        (
            build_xlsx('<row r="1"><c r="A1"><v>1</v></c></row><row r="1048576"><c r="XFD1048576"><v>2</v></c></row>'),
            "extent",
        ),
        (build_xlsx('<row r="900000"><c><v>1</v></c><c r="Z900000"><v>1</v></c></row>'), "extent"),
        (
            build_ods(
                f'<table:table-row table:number-rows-repeated="999999999">{ONE_CELL.format("")}</table:table-row>'
            ),
            "extent",
        ),
        (
            build_ods(
                '<table:table-row table:number-rows-repeated="1000000"><table:table-cell/></table:table-row><table:table-row>'
                + ONE_CELL.format(' table:number-columns-repeated="9999"')
                + "</table:table-row>"
            ),
            "extent",
        ),
        (build_xlsx("", before='<!DOCTYPE w [<!ENTITY a SYSTEM "file:///etc/hostname">]>'), "damaged"),
        (build_xlsx('<row r="1"><c r="A1"><v>1</v>'), "damaged"),
        (build_xlsx(xlsx_sheet([])), "empty"),
        (build_zip({"notes.xml": "<notes/>"}), "damaged"),
        (b"PK\x03\x04 and nothing more", "damaged"),
        (b"no archive", "damaged"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(600), "old"),
    ],
)
def test_unsafe_workbooks_are_refused_before_the_library_reads_them(data: bytes, rule: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_sheets(data)
    assert fault.value.rule == f"workbook.{rule}"
    assert ". " in fault.value.message, "a second sentence says what to do"


def test_formatted_empty_cells_are_ignored() -> None:
    far = '<row r="1"><c r="A1"><v>1</v></c><c r="XFD1" s="3"/></row><row r="1048576"><c r="XFD1048576" s="3"/></row>'
    assert read_sheets(build_xlsx(far)) == [("Sheet1", [(1, ["1"])])]


def test_a_workbook_that_unpacks_to_too_much_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    data = build_xlsx(xlsx_sheet([["Ann" * 9000]]))
    assert len(data) < 9000
    monkeypatch.setattr(workbook, "MAX_UNPACKED_BYTES", 20_000)
    with pytest.raises(Malformed, match="unpacks to more than"):
        read_sheets(data)


def test_zip_entry_larger_than_declared_is_refused() -> None:
    data = BytesIO()
    with ZipFile(data, "w", ZIP_DEFLATED) as file:
        file.writestr("content.xml", "x" * 5000)
    real_size, false_size = (5000).to_bytes(4, "little"), (50).to_bytes(4, "little")
    with pytest.raises(Malformed, match="damaged"):
        read_sheets(data.getvalue().replace(real_size, false_size))


def test_pictures_are_never_unpacked(monkeypatch: pytest.MonkeyPatch) -> None:
    data = BytesIO(build_xlsx(xlsx_sheet(ROWS)))
    with ZipFile(data, "a", ZIP_DEFLATED) as file:
        file.writestr("xl/media/hall.png", bytes(300_000))
    monkeypatch.setattr(workbook, "MAX_UNPACKED_BYTES", 100_000)
    assert read_sheets(data.getvalue()) == [("Sheet1", READ)]
