"""Find content in office files that their extracted text leaves out, and that members may not be meant to read."""

import re
from io import BytesIO
from typing import Final
from zipfile import ZipFile

from folkmoot.formats.file_formats.spreadsheets.zip_files import read_parts
from folkmoot.support.zip_errors import ZIP_ERRORS
from folkmoot_protocol.errors import Malformed

_UNREADABLE: Final[tuple[type[Exception], ...]] = (Malformed, *ZIP_ERRORS)
_MAX_BYTES: Final = 32 << 20
_HIDDEN_PART: Final = re.compile(r"xl/(?:comments|threadedComments/)|Versions/")
"""Matches the names of the parts with a workbook's comments, and with earlier versions of a document."""
_SEARCHED_PART: Final = re.compile(
    r"word/(?:document|footnotes|endnotes|header|footer|styles)\d*\.xml|xl/(?:workbook|worksheets/[^/]+)\.xml"
    r"|(?:content|styles)\.xml"
)
_HIDDEN_MARKUP: Final = re.compile(
    rb"<\w{1,20}:(?:commentReference|delText|moveFrom|annotation|deletion|hidden-text|hidden-paragraph)[\s/>]"
    rb"|<\w{1,20}:vanish(?:\s*/?>|\s+\w{1,20}:val=[\"'](?:1|true|on))"
    rb"|\sstate=[\"'](?:hidden|veryHidden)|\s(?:table:display=[\"']false|text:display=[\"'](?:none|condition))"
    rb"|<(?:\w{1,20}:)?col\s[^<>]{0,300}?\bhidden=[\"'](?:1|true)"
    rb"|<table:table-column\s[^<>]{0,300}?:visibility=[\"'](?:collapse|filter)"
)
_HIDDEN_HTML: Final = re.compile(
    rb"<[a-z]\w{0,20}(?=\s)[^<>]{0,500}?(?:display\s{0,9}:\s{0,9}none|\shidden(?:[=>]|\s+(?:>|\w+=)))", re.IGNORECASE
)
_PDF_COMMENT: Final = re.compile(rb"/Subtype\s*/(?:Text|FreeText|Popup|FileAttachment)\b")


def has_hidden_content(data: bytes) -> bool:
    """Return whether a file has comments, tracked deletions, hidden text, hidden sheets or columns,
    or earlier versions.

    True also if an office file is too large or too damaged to tell. In a PDF, only comments that are not compressed are
    found.
    """
    if data.startswith(b"%PDF"):
        return bool(_PDF_COMMENT.search(data))
    if not data.startswith(b"PK"):
        return bool(_HIDDEN_HTML.search(data))
    try:
        with ZipFile(BytesIO(data)) as archive:
            if any(map(_HIDDEN_PART.match, archive.namelist())):
                return True
            parts = [part for part in archive.infolist() if _SEARCHED_PART.fullmatch(part.filename)]
            contents = read_parts(archive, parts, _MAX_BYTES, Malformed("archive.size", "The file is too large."))
            return any(map(_HIDDEN_MARKUP.search, contents))
    except _UNREADABLE:
        return True
