"""Read the text of documents, such as minutes: .docx, .odt, .pdf, .html, .md and .txt."""

import re
from io import BytesIO
from pathlib import PurePosixPath
from typing import Final
from zipfile import ZipFile

from folkmoot.formats.file_formats.spreadsheets.zip_files import read_parts
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.text_files import split_lines
from folkmoot.support.white_space import collapse_spaces
from folkmoot.support.zip_errors import ZIP_ERRORS
from folkmoot_protocol.errors import Malformed

from .document_dates import find_day
from .docx_text import DOCX_PARTS, read_docx
from .entry import ArchivedPost, ArchiveEntry, shorten_title
from .html_text import convert_html, convert_markdown
from .odt_text import ODT_PARTS, read_odt
from .pdf_text import read_pdf
from .xml_tree import raise_damaged

_MAX_DOCUMENT_BYTES: Final = 32 << 20
_UNSUPPORTED_MAGIC: Final = (b"\xd0\xcf\x11\xe0", b"{\\rtf")
"""The first bytes of legacy Word (.doc) and RTF files, which this module cannot read."""


def read_document(name: str, data: bytes, encoding: str = UTF8) -> ArchiveEntry | None:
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
        text = "\n".join(split_lines(data, encoding))
        if suffix in (".html", ".htm") or re.match(r"\s*<(?:!doctype|html)\b", text, re.IGNORECASE):
            text = convert_html(text)
        elif suffix in (".md", ".markdown"):
            text = convert_markdown(text)
    if text is None:
        return None
    if not text.strip():
        raise Malformed("archive.no-text", "The document has no text.")
    title = collapse_spaces(PurePosixPath(name).stem.replace("_", " "))
    notes = ("pdf",) if data.startswith(b"%PDF") else ()
    post = ArchivedPost(text.strip("\n"), time=find_day(name, text) or "", notes=notes)
    return ArchiveEntry(shorten_title(title), name, [post])


def _read_office_document(data: bytes) -> str | None:
    """Return the text of a .docx or .odt file. None for other ZIP-based formats, such as .pptx."""
    size_error = Malformed("archive.size", "The document is too large.")
    try:
        with ZipFile(BytesIO(data)) as archive:
            present = set(archive.namelist())
            wanted, read = (DOCX_PARTS, read_docx) if DOCX_PARTS[0] in present else (ODT_PARTS, read_odt)
            if wanted[0] not in present:
                return None
            names = [name for name in wanted if name in present]
            contents = list(read_parts(archive, map(archive.getinfo, names), _MAX_DOCUMENT_BYTES, size_error))
    except ZIP_ERRORS:
        raise_damaged()
    return read(dict(zip(names, contents, strict=True)))
