"""Small .docx, .odt and PDF files for tests."""

from tests.support.files.workbooks import build_zip

__all__ = ["DOCX_LIST", "DOCX_NUMBERING", "ODT_LIST", "ODT_LIST_STYLE", "build_docx", "build_odt", "build_pdf"]

_WORD = 'xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"'

DOCX_NUMBERING = (
    '<w:abstractNum w:abstractNumId="0">'
    '<w:lvl w:ilvl="0"><w:start w:val="4"/><w:numFmt w:val="decimal"/><w:lvlText w:val="§ %1"/></w:lvl>'
    '<w:lvl w:ilvl="1"><w:start w:val="1"/><w:numFmt w:val="lowerLetter"/><w:lvlText w:val="%1.%2)"/></w:lvl>'
    '</w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>'
    '<w:num w:numId="2"><w:abstractNumId w:val="0"/><w:lvlOverride w:ilvl="0"><w:startOverride w:val="1"/></w:lvlOverride></w:num>'
)
DOCX_LIST = "".join(
    f'<w:p><w:pPr><w:numPr><w:ilvl w:val="{level}"/><w:numId w:val="{id}"/></w:numPr></w:pPr><w:r><w:t>{text}</w:t></w:r></w:p>'
    for id, level, text in ((1, 0, "Roof"), (1, 1, "Tiles"), (1, 1, "Zinc"), (0, 0, "Break"), (1, 0, "Door"), (1, 1, "Lock"), (2, 0, "Pets"))
)  # fmt: skip
ODT_LIST_STYLE = (
    '<text:list-style style:name="L">'
    '<text:list-level-style-number text:level="1" style:num-prefix="§ " style:num-format="1" text:start-value="4"/>'
    '<text:list-level-style-number text:level="2" style:num-suffix=")" style:num-format="a" text:display-levels="2"/>'
    "</text:list-style>"
)
ODT_LIST = (
    '<text:list xml:id="a" text:style-name="L"><text:list-item><text:p>Roof</text:p><text:list>'
    "<text:list-item><text:p>Tiles</text:p></text:list-item><text:list-item><text:p>Zinc</text:p></text:list-item>"
    "</text:list></text:list-item></text:list><text:p>Break</text:p>"
    '<text:list text:continue-list="a" text:style-name="L"><text:list-item><text:p>Door</text:p>'
    "<text:list><text:list-item><text:p>Lock</text:p></text:list-item></text:list></text:list-item>"
    '<text:list-item text:start-value="1"><text:p>Pets</text:p></text:list-item></text:list>'
)


def build_docx(body: str, **parts: str) -> bytes:
    """Return a .docx file. parts: the XML inside other parts, such as `styles`."""
    files = {f"word/{name}.xml": f"<w:{name} {_WORD}>{xml}</w:{name}>" for name, xml in parts.items()}
    document = f"<w:document {_WORD}><w:body>{body}</w:body></w:document>"
    return build_zip({"[Content_Types].xml": "<Types/>", "word/document.xml": document, **files})


def build_odt(body: str, styles: str = "") -> bytes:
    """Return an .odt file."""
    return build_zip(
        {
            "mimetype": "application/vnd.oasis.opendocument.text",
            "content.xml": f"<office:document-content><office:body>{body}</office:body></office:document-content>",
            "styles.xml": f"<office:document-styles><office:styles>{styles}</office:styles></office:document-styles>",
        }
    )


def build_pdf(rows: list[list[str]]) -> bytes:
    """Return a PDF with one page, on which the cells of these rows are aligned in columns."""
    text = "".join(
        f"BT /F1 12 Tf {72 + 150 * column} {700 - 14 * line} Td ({cell}) Tj ET\n"
        for line, row in enumerate(rows)
        for column, cell in enumerate(row)
    )
    return (
        "%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n"
        "3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents 4 0 R/Resources<</Font<</F1 5 0 R>>>>>>endobj\n"
        f"4 0 obj<</Length {len(text)}>>stream\n{text}endstream endobj\n"
        "5 0 obj<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF"
    ).encode()
