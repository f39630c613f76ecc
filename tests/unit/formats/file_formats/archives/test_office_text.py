"""Tests that the text of a .docx or .odt file says what the document says."""

import re
from io import BytesIO
from random import Random
from zipfile import ZipFile

import pytest

from folkmoot.formats.file_formats.archives.documents import read_document
from folkmoot.formats.file_formats.archives.hidden_content import has_hidden_content
from folkmoot.formats.file_formats.archives.reader import read_source
from folkmoot_protocol.errors import Malformed
from tests.support.files.office_documents import (
    DOCX_LIST,
    DOCX_NUMBERING,
    ODT_LIST,
    ODT_LIST_STYLE,
    build_docx,
    build_odt,
)
from tests.support.files.workbooks import build_ods, build_xlsx, build_zip, ods_sheet, xlsx_sheet
from tests.support.harness.table_tests import for_each_row

DOCX_STYLES = (
    '<w:style w:styleId="Gone"><w:rPr><w:strike/></w:rPr></w:style>'
    '<w:style w:styleId="Old"><w:basedOn w:val="Gone"/></w:style>'
    '<w:style w:styleId="Item"><w:pPr><w:numPr><w:numId w:val="1"/></w:numPr></w:pPr></w:style>'
)
ODT_STYLES = "".join(
    f'<style:style style:name="{name}" style:family="text" style:parent-style-name="{parent}"><style:text-properties {properties}/></style:style>'
    for name, parent, properties in (
        ("Gone", "", 'style:text-line-through-style="solid"'),
        ("Old", "Gone", ""),
        ("Back", "", 'style:text-line-through-style="none"'),
        ("Up", "", 'style:text-position="super 58%"'),
        ("Ticks", "", 'style:font-name="Wingdings1"'),
        ("Hidden", "", 'text:display="none"'),
    )
) + '<text:outline-style><text:outline-level-style text:level="1" style:num-format="I" style:num-suffix="."/></text:outline-style>'  # fmt: skip


def read_text(data: bytes) -> str:
    return read_document("a", data).posts[0].text


def run(text: str, settings: str = "") -> str:
    return f"<w:r><w:rPr>{settings}</w:rPr><w:t>{text}</w:t></w:r>"


def span(text: str, style: str) -> str:
    return f'<text:span text:style-name="{style}">{text}</text:span>'


DOCX_CASES = [
    (run("is ") + run("no", "<w:strike/>") + run("t ", "<w:dstrike/>") + run("so", '<w:strike w:val="0"/>'), "is ~~not~~ so"),
    (run("40", '<w:rStyle w:val="Old"/>') + run("60"), "~~40~~60"),
    ('<w:pPr><w:pStyle w:val="Gone"/></w:pPr>' + run("All of it"), "~~All of it~~"),
    ('<w:pPr><w:pStyle w:val="Item"/><w:tabs><w:tab/></w:tabs></w:pPr>' + run("Roof"), "§ 4 Roof"),
    (run("a", "<w:rPrChange><w:rPr><w:strike/></w:rPr></w:rPrChange>") + run("b", "<w:vanish/>"), "a"),
    (run("5") + "<w:r><w:noBreakHyphen/></w:r>" + run("7") + "<w:r><w:ptab/></w:r>" + run("9"), "5-7 9"),
    ('<w:sym w:font="Wingdings" w:char="F0FB"/><w:sym w:font="Symbol" w:char="F02D"/><w:sym w:font="Wingdings" w:char="F021"/>', "✗−\ufffd"),
    (run("þ", '<w:rFonts w:ascii="Wingdings"/>') + '<w:checkBox><w:default w:val="0"/><w:checked/></w:checkBox>', "☑☒"),
    (run("9") + run("2", '<w:vertAlign w:val="superscript"/>') + '<w:r><w:footnoteReference w:id="7"/></w:r>', "9²[1]\n\n[1] Net"),
    (run("1") + "<m:f><m:num><m:r><m:t>2</m:t></m:r></m:num><m:den><m:r><m:t>3</m:t></m:r></m:den></m:f>", "1(2/3)"),
    ('<w:ddList><w:result w:val="1"/><w:listEntry w:val="carried"/><w:listEntry w:val="lost"/></w:ddList>', "lost"),
    (f"<mc:Choice>{run('Box')}</mc:Choice><mc:Fallback>{run('Box')}</mc:Fallback>", "Box"),
    (f'<w:tr><w:tc><w:tcPr><w:gridSpan w:val="2"/></w:tcPr>{run("Sum")}</w:tc><w:tc>{run("9")}</w:tc></w:tr>', "Sum |  | 9"),
]  # fmt: skip
ODT_CASES = [
    (f"<text:p>is {span('not ' + span('so', 'Back'), 'Old')}</text:p>", "is ~~not~~ so"),
    (f"<text:p>9{span('2', 'Up')} {span('ü', 'Ticks')}{span('psst', 'Hidden')}</text:p>", "9² ✓"),
    ("<text:p>40<text:note><text:note-citation>1</text:note-citation><text:note-body><text:p>Net</text:p></text:note-body></text:note> €</text:p>", "40[1] €\n\n[1] Net"),
    ('<text:p>a</text:p><text:p><text:hidden-paragraph text:is-hidden="true"/>b</text:p><text:p><text:hidden-paragraph/>c</text:p>', "a\nc"),
    ('<text:section text:display="condition" text:is-hidden="true"><text:p>a</text:p></text:section><text:p>b</text:p>', "b"),
    ('<form:checkbox form:id="a" form:label="Lost" form:current-state="checked"/><form:checkbox form:id="b"/><text:p><draw:control draw:control="b"/> <draw:control draw:control="a"/></text:p>', "☐ ☒ Lost"),
    ("<text:h>Roof</text:h><text:h>Door</text:h>", "I. Roof\nII. Door"),
    ('<table:table-row><table:table-cell><text:p>Sum</text:p></table:table-cell><table:covered-table-cell/><table:table-cell table:number-columns-repeated="2"><text:p>9</text:p></table:table-cell></table:table-row>', "Sum |  | 9 | 9"),
]  # fmt: skip


def build_styled_docx(body: str) -> bytes:
    note = f'<w:footnote w:id="7"><w:p>{run("Net")}</w:p></w:footnote>'
    return build_docx(body, styles=DOCX_STYLES, numbering=DOCX_NUMBERING, footnotes=note)


@for_each_row("xml, text", DOCX_CASES)
def test_formatting_with_a_meaning_is_kept_from_word(xml: str, text: str) -> None:
    assert read_text(build_styled_docx(f"<w:p>{xml}</w:p>")) == text


@for_each_row("xml, text", ODT_CASES)
def test_formatting_with_a_meaning_is_kept_from_opendocument(xml: str, text: str) -> None:
    assert read_text(build_odt(xml, ODT_STYLES)) == text


def test_items_have_the_numbers_that_the_document_shows() -> None:
    expected = "§ 4 Roof\n  4.a) Tiles\n  4.b) Zinc\nBreak\n§ 5 Door\n  5.a) Lock\n§ 1 Pets"
    assert read_text(build_docx(DOCX_LIST, numbering=DOCX_NUMBERING)) == expected
    assert read_text(build_odt(ODT_LIST, ODT_LIST_STYLE)) == expected


def test_content_that_the_text_leaves_out_is_found() -> None:
    sheet = xlsx_sheet([["a"]])
    for data in (
        build_docx("<w:del><w:r><w:delText>a</w:delText></w:r></w:del>"),
        build_docx(run("a", "<w:vanish/>")),
        build_odt("<office:annotation><text:p>a</text:p></office:annotation>"),
        build_odt('<text:section text:display="condition"/>'),
        build_xlsx(sheet, sheet, hidden=(1,)),
        b'<p>a <span style="display: none">b</span>',
        b"<p hidden>a</p>",
    ):
        assert has_hidden_content(data)
    for data in (
        build_docx(run("a", '<w:vanish w:val="0"/>')),
        build_odt(ODT_LIST),
        build_xlsx(sheet),
        b"<p title='a hidden cost'>",
    ):
        assert not has_hidden_content(data)


def test_hidden_columns_of_a_table_are_left_out() -> None:
    rows = [["Decision", "In arrears", "Phone", "Vote"], ["Send a reminder", "Uma", "555", "5 to 1"]]
    with ZipFile(BytesIO(build_xlsx(xlsx_sheet(rows)))) as plain:
        parts = {name: plain.read(name).decode() for name in plain.namelist()}
    columns = '<cols><col min="1" max="1" hidden="0"/><col min="2" max="3" hidden="1"/></cols><sheetData>'
    xlsx = build_zip({name: xml.replace("<sheetData>", columns) for name, xml in parts.items()})
    hidden = '<table:table-column/><table:table-column table:number-columns-repeated="2" table:visibility="collapse"/>'
    for name, data in (("a.xlsx", xlsx), ("a.ods", build_ods(hidden + ods_sheet(rows)))):
        (entry,) = read_source([(name, data)]).groups[0].entries
        assert (entry.title, entry.posts[0].text) == ("Send a reminder", "Vote: 5 to 1")
        assert has_hidden_content(data)


def test_document_that_is_too_deep_is_refused() -> None:
    with pytest.raises(Malformed, match="too long"):
        read_text(build_docx("<w:p>" * 2000 + "</w:p>" * 2000))


def test_any_values_of_attributes_give_a_text() -> None:
    chance = Random(1)
    values = ["", "0", "1", "9", "-1", "999999", "D800", "%9%%0%", "Old", "L", "true", "²"]

    def change(xml: str) -> str:
        return re.sub('"[^"]*"', lambda old: f'"{chance.choice(values)}"' if chance.random() < 0.3 else old[0], xml)

    docx, odt = ("".join(xml for xml, _ in cases) for cases in (DOCX_CASES, ODT_CASES))
    for _ in range(60):
        for data in (
            build_docx(change(DOCX_LIST + docx), styles=change(DOCX_STYLES), numbering=change(DOCX_NUMBERING)),
            build_odt(change(ODT_LIST + odt), change(ODT_LIST_STYLE + ODT_STYLES)),
        ):
            text = read_text(data)
            assert "Zinc" in text
            assert len(text.encode()) < 2000
