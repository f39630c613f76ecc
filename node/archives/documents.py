"""Read the text of documents, such as minutes: .docx, .odt, .pdf, .html, .md and .txt."""

import re
from io import BytesIO
from pathlib import PurePosixPath
from typing import Final, NoReturn
from xml.parsers import expat
from zipfile import ZipFile

from node.spreadsheets.dates import DateReader
from node.spreadsheets.text_files import split_lines
from node.spreadsheets.zip_files import ZIP_ERRORS, read_parts
from protocol.errors import Malformed

from .entry import ArchivedPost, ArchiveEntry, shorten_title
from .html_text import convert_html, convert_markdown
from .pdf_text import read_pdf

_MAX_DOCUMENT_BYTES: Final = 32 << 20
_DATE: Final = re.compile(
    r"(?<!\d)(?:\d{4}[-_. ]\d{1,2}[-_. ]\d{1,2}|(?:19|20)\d{6}|\d{1,2}[-_.]\d{1,2}[-_.](?:\d{4}|\d{2})"
    r"|\d{1,2}/\d{1,2}/\d{4}|\d{1,2}\.?[ _-](?:de )?[^\W\d_]{3,12}\.?[ _-](?:de )?\d{4}|[^\W\d_]{3,12} \d{1,2}, ?\d{4})(?!\d)"
)
_FIRST_LINES: Final = 12
"""The number of non-empty lines at the start of a document that are searched for its date."""
_HIDDEN_ELEMENTS: Final = frozenset(
    [
        "annotation",
        "del",
        "delInstrText",
        "delText",
        "instrText",
        "moveFrom",
        "notes-configuration",
        "sequence-decls",
        "tracked-changes",
    ]
)
"""Elements with text that the reader of a document does not see, or that was deleted from it."""
_UNSUPPORTED_MAGIC: Final = (b"\xd0\xcf\x11\xe0", b"{\\rtf")
"""The first bytes of legacy Word (.doc) and RTF files, which this module cannot read."""
_LINE_ENDS: Final = frozenset(("br", "cr", "line-break"))


def read_document(name: str, data: bytes) -> ArchiveEntry | None:
    """Return a document's text as an entry for a council's archive, or None if its file type is not supported.

    Raises `Malformed` if it is damaged, or has no text.

    name: the file's path and name.
    """
    suffix = PurePosixPath(name).suffix.lower()
    if data.startswith(b"PK"):
        text = _read_office_document(data)
    elif data.startswith(b"%PDF"):
        text = read_pdf(data)
    elif data.startswith(_UNSUPPORTED_MAGIC):
        return None
    else:
        lines, _ = split_lines(data)
        text = "\n".join(lines)
        if suffix in (".html", ".htm") or re.match(r"\s*<(?:!doctype|html)\b", text, re.IGNORECASE):
            text = convert_html(text)
        elif suffix in (".md", ".markdown"):
            text = convert_markdown(text)
    if text is None:
        return None
    if not text.strip():
        raise Malformed("archive.no-text", "The document has no text.")
    title = " ".join(PurePosixPath(name).stem.replace("_", " ").split())
    return ArchiveEntry(shorten_title(title), name, [ArchivedPost(text.strip("\n"), time=find_day(name, text) or "")])


def find_day(name: str, text: str) -> str | None:
    """Return the date of a document from its name or its first lines, or None if there is none, or an ambiguous one."""
    lines = [line for line in text.split("\n") if line.strip()][:_FIRST_LINES]
    for part in (PurePosixPath(name).name, *lines):
        for match in _DATE.finditer(part):
            date_text = re.sub(r"(?<=\d)[_ ](?=\d)", "-", match[0]).replace("_", " ")
            try:
                day = DateReader([date_text]).read(date_text, 1)
            except Malformed:
                continue  # A date such as 3/4/2026 is ambiguous.
            if day is not None:
                return day.isoformat()
    return None


def _read_office_document(data: bytes) -> str | None:
    """Return the text of a .docx or .odt file. None for other ZIP-based formats, such as .pptx."""
    size_error = Malformed("archive.size", "The document is too large.")
    try:
        with ZipFile(BytesIO(data)) as archive:
            names = archive.namelist()
            part = next((name for name in ("word/document.xml", "content.xml") if name in names), None)
            if part is None:
                return None
            (content,) = read_parts(archive, [archive.getinfo(part)], _MAX_DOCUMENT_BYTES, size_error)
    except ZIP_ERRORS:
        _raise_damaged()
    return _DocumentText(is_word=part.startswith("word/")).read(content)


def _raise_damaged(*_: object) -> NoReturn:
    raise Malformed("archive.damaged", "The document is damaged.")


class _DocumentText:
    """Collects the text of a document: one line for each paragraph, and ` | ` between the cells of a table.

    is_word: whether it is a .docx file. Its text is only in elements named `t`.
    """

    def __init__(self, *, is_word: bool) -> None:
        self._is_word = is_word
        self._parts: list[str] = []
        self._hidden_depth = 0
        self._text_depth = 0  # The number of open elements that contain text.
        self._cells = [0]  # For each open table, the number of cells begun in its current row.

    def read(self, content: bytes) -> str:
        """Return the text of a document.

        content: its XML.
        """
        parser = expat.ParserCreate()
        parser.buffer_text = True
        parser.StartElementHandler = self._start
        parser.EndElementHandler = self._end
        parser.CharacterDataHandler = self._write
        parser.StartDoctypeDeclHandler = _raise_damaged
        try:
            parser.Parse(content, True)
        except expat.ExpatError:
            _raise_damaged()
        return re.sub(r"\n{3,}", "\n\n", re.sub(r" +\n", "\n", "".join(self._parts)))

    def _start(self, name: str, attrs: dict[str, str]) -> None:
        kind = name.rpartition(":")[2]
        if kind in _HIDDEN_ELEMENTS or self._hidden_depth:
            self._hidden_depth += 1
        elif kind == "t" if self._is_word else kind in ("p", "h"):
            self._text_depth += 1
        elif kind == "numPr" or kind == "list-item":
            self._parts.append("- ")
        elif kind in _LINE_ENDS:
            self._parts.append("\n")
        elif kind == "tab" and (self._text_depth or not attrs):
            self._parts.append(" ")
        elif kind == "s":
            count = next((value for key, value in attrs.items() if key.endswith(":c")), "1")
            self._parts.append(" " * (int(count) if re.fullmatch("[0-9]{1,2}", count) else 1))
        elif kind in ("tbl", "table"):
            self._cells.append(0)
        elif kind in ("tr", "table-row"):
            self._cells[-1] = 0
        elif kind in ("tc", "table-cell"):
            self._parts.append("| " if self._cells[-1] else "")
            self._cells[-1] += 1

    def _end(self, name: str) -> None:
        kind = name.rpartition(":")[2]
        if self._hidden_depth:
            self._hidden_depth -= 1
            return
        if kind == "t" if self._is_word else kind in ("p", "h"):
            self._text_depth -= 1
        if kind in ("p", "h"):
            self._parts.append("\n" if len(self._cells) == 1 else " ")
        elif kind in ("tr", "table-row"):
            self._parts.append("\n")
        elif kind in ("tbl", "table") and len(self._cells) > 1:
            self._cells.pop()
            self._parts.append("\n")

    def _write(self, text: str) -> None:
        if self._text_depth and not self._hidden_depth:
            self._parts.append(text)
