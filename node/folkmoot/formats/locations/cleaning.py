"""Decide by a file's content whether it is cleaned, passes unchanged, or is refused. An unknown format is refused."""

import re
from typing import Final

from folkmoot.errors import Refused

from .embedded_files import list_encoded_files, list_pdf_streams
from .marks import has_location_marks
from .photos import is_other_photo, is_photo, strip_photo
from .unpacking import Allowance, build_refusal
from .videos import is_video, strip_video_location
from .zip_documents import replace_parts

_ZIP: Final = (b"PK\x03\x04", b"PK\x05\x06")
_PDF: Final = re.compile(rb"(?:\xef\xbb\xbf)?\s{0,99}%PDF-")
_CONTROL_CHARACTER: Final = re.compile(rb"[\0\x02\x04-\x08\x0e-\x19\x1c-\x1f]")  # Banks put 1 and 3 around MT940.
_UTF16: Final = (b"\xff\xfe", b"\xfe\xff")
_OLD_OFFICE: Final = b"\xd0\xcf\x11\xe0"
_PACKED_IN_OLD_OFFICE: Final = re.compile(rb"E\0n\0c\0r\0y\0p\0t\0e\0d\0|PK\x03\x04.{26}(?:word|xl|ppt)/", re.DOTALL)
_SEARCHABLE: Final = re.compile(
    rb"GIF8|BM|II\*\0|MM\0\*|\0\0\0\x0cjP  |\xff\x4f\xff\x51"  # pictures
    rb"|\x01\0\0\0.{36} EMF|\xd7\xcd\xc6\x9a|[\x01\x02]\0\x09\0|VCLMTF"  # drawings in office documents
    rb"|ID3|\xff[\xf2\xf3\xfa\xfb]|fLaC|RIFF.{4}WAVE|OggS.{24}(?:OpusHead|\x01vorbis)",  # sound
    re.DOTALL,
)
"""The formats that do not compress their metadata, so that a search finds a position."""
_SEARCHABLE_PART: Final = re.compile(
    r"(?:printerSettings\d*\.bin|\.(?:odttf|fntdata|ttf|otf|woff2?|DS_Store)|layout-cache)$|^__MACOSX/"
)
"""The names of fonts and settings within a ZIP file."""


def strip_location(data: bytes, *, allow_location: bool = False) -> bytes:
    """Return a file without the places where its photos and videos were taken.

    Photos and videos lose their metadata, except for the orientation. A ZIP document changes only if it has a position
    or a video, and other files never do. Raise `Refused` if a position may remain.

    allow_location: return such a file unchanged instead.
    """
    try:
        return strip_photo(data) if is_photo(data) else _clean(data, "", Allowance(), 0)
    except Refused:
        if allow_location:
            return data
        raise


def _clean(data: bytes, name: str, allowance: Allowance, depth: int) -> bytes:
    """Return a file without its positions, or raise `Refused`.

    name: its name within a ZIP file, if it is in one.
    depth: how many files enclose it.
    """
    allowance.spend(0, 0, depth)

    def clean_part(part: bytes, part_name: str = "") -> bytes:
        try:
            return _clean(part, part_name, allowance, depth + 1)
        except Refused as refused:
            if refused.rule == "file-unchecked":
                raise
            raise build_refusal() from refused  # Advice about a picture does not fit the document around it.

    if data.startswith(_ZIP):
        return replace_parts(data, allowance, clean_part)
    if is_photo(data):
        return strip_photo(data) if has_location_marks(data) else data
    if is_other_photo(data):
        raise Refused(
            "picture-place",
            "This picture may reveal to everyone where it was taken. Save it as a JPEG file first, and attach that.",
        )
    if _PDF.match(data):
        for content, is_file in list_pdf_streams(data, allowance):
            has_location = clean_part(content) != content if is_file else has_location_marks(content)
            if has_location:
                raise build_refusal()
    elif data.startswith(_UTF16) or not _CONTROL_CHARACTER.search(data):
        for content in list_encoded_files(data):
            allowance.spend(len(content), 1)
            if clean_part(content) != content:
                raise build_refusal()
    elif is_video(data):
        data = strip_video_location(data)
    elif not _is_searchable(data, name):
        raise build_refusal()
    if has_location_marks(data):
        raise build_refusal()
    return data


def _is_searchable(data: bytes, name: str) -> bool:
    if data.startswith(_OLD_OFFICE):
        return not _PACKED_IN_OLD_OFFICE.search(data)
    return bool(_SEARCHABLE.match(data) or _SEARCHABLE_PART.search(name))
