"""Tests of reading a group's old minutes, tables of decisions and lists of members, in common file formats."""

import shutil
from collections.abc import Sequence
from io import BytesIO
from zipfile import ZipFile

import pytest

from folkmoot.formats.file_formats.archives.document_dates import find_day
from folkmoot.formats.file_formats.archives.pdf_text import split_aligned
from folkmoot.formats.file_formats.archives.reader import read_source
from folkmoot.formats.file_formats.archives.source import Source
from folkmoot_protocol.errors import Malformed
from tests.support.files.office_documents import build_pdf
from tests.support.files.workbooks import build_ods, build_xlsx, build_zip, ods_sheet, xlsx_sheet
from tests.support.harness.table_tests import for_each_row

WORD = 'xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"'
DOCX = build_zip(
    {
        "[Content_Types].xml": "<Types/>",
        "word/document.xml": f"<w:document {WORD}><w:body><w:p><w:r><w:t>Minutes of 3 May 2019</w:t></w:r></w:p>"
        "<w:p><w:pPr><w:numPr><w:numId w:val='1'/></w:numPr></w:pPr><w:r><w:t>The roof</w:t></w:r><w:del><w:r><w:delText>never</w:delText></w:r></w:del><w:r><w:tab/><w:t>is new.</w:t></w:r></w:p>"
        "<w:tbl><w:tr><w:tc><w:p><w:r><w:t>Ana</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>yes</w:t></w:r></w:p></w:tc></w:tr></w:tbl>"
        "</w:body></w:document>",
    }
)
ODT = build_zip(
    {
        "mimetype": "application/vnd.oasis.opendocument.text",
        "content.xml": '<o:body xmlns:o="o" xmlns:t="t"><t:h>Protokoll 12.03.1987</t:h><t:list><t:list-item><t:p>Das<t:s t:c="2"/>Dach<t:line-break/>ist neu.</t:p></t:list-item></t:list>'
        "<o:annotation><t:p>psst</t:p></o:annotation></o:body>",
    }
)


def read_files(**files: bytes) -> Source:
    return read_source([(name.replace("__", "/").replace("_", "."), data) for name, data in files.items()])


def summarize_entries(source: Source) -> list[tuple[str, str | None, str]]:
    return [(entry.title, entry.day, entry.posts[0].text) for group in source.groups for entry in group.entries]


def test_minutes_are_read_from_documents_of_all_kinds() -> None:
    assert summarize_entries(read_files(may_docx=DOCX)) == [
        ("may", "2019-05-03", "Minutes of 3 May 2019\n- The roof is new.\nAna | yes")
    ]
    assert summarize_entries(read_files(old_odt=ODT)) == [
        ("old", "1987-03-12", "Protokoll 12.03.1987\n- Das  Dach\nist neu.")
    ]
    html = "<html><head><title>x</title></head><body><h1>Réunion</h1><p>Le toit.</p></body></html>".encode()
    assert summarize_entries(read_files(a_html=html)) == [("a", None, "Réunion\n\nLe toit.")]


@pytest.mark.long
@pytest.mark.skipif(shutil.which("pdftotext") is None, reason="poppler-utils is not installed")
def test_minutes_are_read_from_a_pdf() -> None:
    assert summarize_entries(read_files(may_pdf=build_pdf([["The roof is new."]]))) == [
        ("may", None, "The roof is new.")
    ]
    with pytest.raises(Malformed, match="no text"):
        read_files(may_pdf=b"%PDF-1.4 damaged")


@pytest.mark.long
@pytest.mark.skipif(shutil.which("pdftotext") is None, reason="poppler-utils is not installed")
def test_table_in_a_pdf_keeps_its_rows_and_columns() -> None:
    pdf = build_pdf(
        [["Item", "In", "Out"], ["Fees", "90", ""], ["Paint", "", "35"], [], [], ["We work 2-"], ["4 hours."]]
    )
    text = summarize_entries(read_files(a_pdf=pdf))[0][2]
    (is_aligned, table), prose = split_aligned(text)
    head, fees, paint = table.split("\n")
    assert (is_aligned, fees.split(), paint.split()) == (True, ["Fees", "90"], ["Paint", "35"])
    assert (fees.index("90"), paint.index("35")) == (head.index("In"), head.index("Out"))
    assert prose == (False, "We work 2-\n4 hours.")


def test_a_folder_is_read_as_one_file() -> None:
    data = BytesIO()
    with ZipFile(data, "w") as archive:
        for name, content in {
            "Minutes/2020-01-02 Café.txt": "Second",
            "Minutes/2019/1.2.2019.txt": "First",
            "Minutes/photo.jpg": b"\xff\xd8\xff\xe0\0\x10JFIF",
            "Minutes/old.doc": b"\xd0\xcf\x11\xe0old",
            "Minutes/may.docx": DOCX,
            "Minutes/~$may.docx": b"lock",
            "__MACOSX/Minutes/._a.txt": b"\0\5",
            "Minutes/.DS_Store": b"\0",
            "Minutes/empty.txt": b"",
            "Minutes/2018/": b"",
            "?": b"no name",
        }.items():
            archive.writestr(name, content)
        archive.getinfo("?").filename = ""
    source = read_source([("Our minutes.zip", data.getvalue())])
    assert source.title == "Our minutes"
    assert [one[:2] for one in summarize_entries(source)] == [("1.2.2019", "2019-02-01"), ("may", "2019-05-03"), ("2020-01-02 Café", "2020-01-02")]  # fmt: skip
    assert source.unread == ["Minutes/photo.jpg", "Minutes/old.doc", "Minutes/empty.txt"]


ROWS = [["Date", "Decision", "Votes"], ["2019-05-03", "New roof", "12 yes"], ["", "New door", "9 yes"], ["2020-01-01", "", ""], ["2020-02-02", "Garden", ""]]  # fmt: skip
DECISIONS = [("New roof", "2019-05-03", "Votes: 12 yes"), ("New door", "2019-05-03", "Votes: 9 yes"), ("Garden", "2020-02-02", "")]  # fmt: skip


def encode_csv(rows: Sequence[Sequence[str]], delimiter: str = ";") -> bytes:
    return "\n".join(delimiter.join(row) for row in rows).encode()


def test_a_table_of_decisions_is_read_however_it_was_saved() -> None:
    sources = [
        read_files(a_csv=encode_csv(ROWS)),
        read_files(a_csv=encode_csv([["Decisions of our house"], [], *ROWS], ",")),
        read_files(a_csv=b"\xef\xbb\xbf" + encode_csv(ROWS, "\t").replace(b"\n", b"\r\n")),
        read_files(a_xlsx=build_xlsx(xlsx_sheet(ROWS))),
        read_files(a_ods=build_ods(ods_sheet(ROWS))),
    ]
    for source in sources:
        assert [row for row in summarize_entries(source) if row[0] != "2020-01-01"] == DECISIONS


@for_each_row(
    "text, title",
    [
        ["Datum;Beschluss\n3.5.2019;Das Dach wird neu", "Das Dach wird neu"],
        ["Tagesordnungspunkt;Wann\nDas Dach wird neu;03.05.2019", "Das Dach wird neu"],
        ["03/05/2019,We get a new roof\n13/05/2019,We get a new door", "We get a new roof"],
    ],
)
def test_table_is_read_with_headings_in_any_language_or_none(text: str, title: str) -> None:
    assert summarize_entries(read_files(a_csv=text.encode()))[0][:2] == (title, "2019-05-03")


@for_each_row(
    "text",
    [
        "No,Date,Decision,Cost\n1,43588,A new roof,43600",
        "No,Cost,Decision,Date\n1,43600,A new roof,43588",
        "No,Date,Decision,Cost\n1,2019-05-03,A new roof,900\nTotal,,,900",
        "No,Date,Decision,Cost\n,,,€\n1,2019-05-03,A new roof,900",
        "Details,,,Money\nNo,Date,Decision,Cost\n1,2019-05-03,A new roof,900",
    ],
)
def test_sum_and_unit_rows_are_skipped_and_serial_dates_are_read(text: str) -> None:
    assert [one[:2] for one in summarize_entries(read_files(a_csv=text.encode()))] == [("A new roof", "2019-05-03")]


@for_each_row(
    "text",
    [
        "Motion;Decision\nA new roof;Carried unanimously\nA cat;Lost 3 to 9",
        "Beschluss;Antrag\nangenommen;A new roof\nnicht angenommen;A cat",
        "Decision ID;Summary\nD-2019-01;A new roof\nD-2019-02;A cat",
        "Beschluss Nr.;Beschluss\n1/19;A new roof\n2/19;A cat",
        "Resolution;Wording\nResolution 1;A new roof\nResolution 2;A cat",
        "Decision maker;Motion by;Subject\nThe board;Ana Lima;A new roof\nAll of us;Ben Ost;A cat",
        "Decision;Topic\nkyllä;A new roof\nei;A cat\nkyllä;A dog",
        "Topic;Decision\nHouse;A new roof\nPets;No cats in the kitchen",
    ],
)
def test_decision_is_named_after_its_content(text: str) -> None:
    assert summarize_entries(read_files(a_csv=text.encode()))[0][0] == "A new roof"


@for_each_row(
    "name, text, day",
    [
        ["2019-05-03 minutes.txt", "", "2019-05-03"],
        ["Protokoll_20190503.odt", "", "2019-05-03"],
        ["Protokoll 3. Mai 2019.odt", "", "2019-05-03"],
        ["minutes.txt", "House meeting\n\nMay 3, 2019, 8 pm", "2019-05-03"],
        ["minutes.txt", "3/4/2019", None],
        ["a.txt", "Meeting of Friday the 3rd of May 2019\n1. The minutes of 5 April 2019", "2019-05-03"],
        ["a.txt", "May 3rd, 2019\nPay by June 1, 2019", "2019-05-03"],
        ["a.txt", "Réunion du 1er mai 2019\nPayer avant le 5 juin 2019", "2019-05-01"],
        ["a.txt", "Acta del 1.º de mayo de 2019", "2019-05-01"],
        ["a.txt", "Sitzung am 3. 5. 2019\nFrist: 01.06.2019", "2019-05-03"],
        ["a.txt", "3. Mai 2019\nFrist: 01.06.2019", "2019-05-03"],
        ["a.txt", "Meeting of 3/5/2019\nPay by 25/6/2019", "2019-05-03"],
        ["a.txt", "Last meeting: 5 April 2019\nDate: 3 May 2019", "2019-05-03"],
        ["a.txt", "Meeting of 3 May 2019, next one on 7 June 2019", "2019-05-03"],
        ["a.txt", "Meeting of 3/5/2019\nPay by 7 June 2019", None],
        ["a.txt", "Meeting of 05-23-2019\nPay by 7 June 2019", None],
        ["a.txt", "Meeting on 3 May\nPay by 7 June 2019", None],
        ["a.txt", "Meeting, May 2019\nPay by 7 June 2019", None],
        ["a.txt", "House meeting\n1. Pay by 7 June 2019", None],
        ["a.txt", "House meeting\nThe minutes of 5 April 2019 were approved.", None],
        ["a.txt", "Rowing club, founded 4 June 1961\nMinutes of 3 May 2019", None],
        ["a.txt", "Printed on 7 June 2020\nDate: 3 May 2019", "2019-05-03"],
        ["flat 12-13.txt", "Call 555-0123-22", None],
    ],
)
def test_date_of_minutes_is_found_in_the_file_name_or_first_lines(name: str, text: str, day: str | None) -> None:
    assert find_day(name, text) == day
