"""Read the files that a member wants to import into a council's archive of old discussions and decisions.

They can be exports of Loomio, tables of decisions, documents, and ZIP files with these.
"""

import gzip
import re
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from io import BytesIO
from pathlib import PurePosixPath
from types import MappingProxyType
from typing import Final
from zipfile import ZipFile, ZipInfo

import msgspec

from folkmoot.errors import Refused
from folkmoot.formats.file_formats.spreadsheets.html_tables import read_html_rows
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows
from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets
from folkmoot.formats.file_formats.spreadsheets.zip_files import read_parts
from folkmoot.formats.locations.cleaning import strip_location
from folkmoot.support.text_decoding import UTF8, EncodingPreview, UnknownEncoding, check_shared_encoding, decode_text
from folkmoot.support.text_files import split_lines
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot.support.zip_errors import ZIP_ERRORS
from folkmoot_protocol.errors import Malformed

from .decision_table import read_decisions
from .documents import read_document
from .entry import ArchiveEntry
from .hidden_content import has_hidden_content
from .loomio import is_loomio_export, read_loomio_export
from .loomio_table import is_loomio_table, read_loomio_table, refuse_converted_export
from .source import Source, SourceFile, SourceGroup

MAX_SOURCE_BYTES: Final = 64 << 20
"""The maximum size of all files together, after unpacking."""
_MAX_ENTRY_BYTES: Final = 2 * MAX_SOURCE_BYTES
_POST_OVERHEAD: Final = 200
"""The bytes that a post takes in memory apart from its texts."""
_MAX_FILES: Final = 10_000
_TABLE_SUFFIXES: Final = (".csv", ".tsv", ".tab")
_SHEET_SUFFIXES: Final = (".xlsx", ".ods", ".xlsm")
_JUNK_FILE: Final = re.compile(r"(?:^|/)(?:$|__MACOSX/|\.|~\$|\._|Thumbs\.db$|desktop\.ini$)", re.IGNORECASE)
"""Matches folders, empty names, and the hidden, lock and metadata files that programs create next to documents."""

File = tuple[str, bytes]
"""A file's name, possibly with folders, and its content."""


class UnknownEncodings(Malformed):
    """Raised if files need a choice of encoding. Each gets its own, since they may come from different computers.

    files: a file's position among the unpacked files -> its name and its previews. The names in a ZIP have a choice
        of their own, at the ZIP's position among the given files, counted from -1 downwards.
    """

    def __init__(self, files: Mapping[int, tuple[str, Sequence[EncodingPreview]]]) -> None:
        super().__init__("file.encoding", "Some files are not UTF-8 text. Name the encoding of each.")
        self.files = files

    def __reduce__(self) -> tuple[type["UnknownEncodings"], tuple[object]]:
        return UnknownEncodings, (self.files,)


def read_source(files: Sequence[File], encodings: Mapping[int, str] = MappingProxyType({})) -> Source:
    """Read the discussions, decisions and documents in these files, for importing them into a council's archive.

    The result also names the files that could not be read. Raises `Malformed` if none can be read, if they exceed
    `MAX_SOURCE_BYTES` after unpacking, or if a compressed file is damaged or contains too many files.

    encodings: the answers to `UnknownEncodings`.
    """
    source = Source()
    documents = list[tuple[ArchiveEntry, SourceFile]]()
    parts = list(_unpack_files(files, encodings))
    bytes_left = MAX_SOURCE_BYTES
    undecoded = dict[int, tuple[str, Sequence[EncodingPreview]]]()
    for position, (name, data) in enumerate(parts):
        bytes_left -= len(data)
        if bytes_left < 0:
            raise _build_size_error()
        try:
            content = _read_file(name, data, encodings.get(position, UTF8))
        except Malformed as error:
            if isinstance(error, UnknownEncoding) and error.previews:
                undecoded[position] = (name, error.previews)
            elif len(parts) == 1 or error.rule == "archive.size":
                raise
            content = None
        if content is None:
            source.unread.append(name)
        elif isinstance(content, Source):
            source.title = source.title or content.title
            source.groups += content.groups
            source.people += [name for name in content.people if name not in source.people]
            source.left_out += content.left_out
            source.is_privacy_unknown |= content.is_privacy_unknown
        else:
            file = _build_source_file(name, data)
            documents += [(entry, file) for entry in content]
    if undecoded:
        raise UnknownEncodings(undecoded)
    if documents:
        documents.sort(key=lambda item: item[0].day or "9999")  # Entries of the same day keep their order.
        origins = {index: file for index, (_, file) in enumerate(documents)}
        source.groups.append(SourceGroup("", entries=[entry for entry, _ in documents], files=origins))
    if not source.groups:
        raise Malformed(
            "archive.unread",
            "None of these files can be read. Save documents as .docx, .odt or .pdf, and tables as .xlsx, .ods or .csv.",
        )
    _check_entry_size(source)
    source.title = source.title or _choose_title(files)
    return source


def _build_source_file(name: str, data: bytes) -> SourceFile:
    """Return a file as it can be kept: without the places where its photos were taken, if they can be removed."""
    file = SourceFile(name, data, _is_table(name, data), has_hidden_content(data), may_have_location=False)
    try:
        return replace(file, data=strip_location(data))
    except Refused:
        return replace(file, may_have_location=True)


def _check_entry_size(source: Source) -> None:
    """Raise `Malformed` if the entries are too large together. A small file can put the same text into each of them."""
    size = 0
    for group in source.groups:
        for entry in group.entries:
            size += len(msgspec.json.encode(entry)) + _POST_OVERHEAD * len(entry.posts)
            if size > _MAX_ENTRY_BYTES:
                raise _build_size_error()


def _build_size_error() -> Malformed:
    message = f"The files have more than {MAX_SOURCE_BYTES >> 20} MB together. Import fewer files at a time."
    return Malformed("archive.size", message)


def _choose_title(files: Sequence[File]) -> str:
    """Return a name for an archive: that of its only file without the extension, or empty for several files."""
    names = [PurePosixPath(name) for name, _ in files]
    if len(names) == 1:
        return collapse_spaces(names[0].name.partition(".")[0].replace("_", " "))
    return ""


def _unpack_files(files: Sequence[File], encodings: Mapping[int, str]) -> Iterator[File]:
    """Yield the files, with gzip files decompressed and ZIP archives replaced by the files in them."""
    for number, (name, data) in enumerate(files, 1):
        if data.startswith(b"\x1f\x8b"):
            yield name.removesuffix(".gz"), _decompress(data)
        elif data.startswith(b"PK") and (parts := _list_parts(data)) is not None:
            try:
                names = _decode_names(parts, encodings.get(-number, UTF8))
            except UnknownEncoding as error:
                raise UnknownEncodings({-number: (name, error.previews)}) from None
            yield from zip(names, _read_zip(data, parts), strict=True)
        else:
            yield name, data


def _decompress(data: bytes) -> bytes:
    try:
        with gzip.open(BytesIO(data)) as stream:
            unpacked = stream.read(MAX_SOURCE_BYTES + 1)
    except (OSError, EOFError, zlib.error):
        raise Malformed("archive.damaged", "The file is damaged. Download or save it again.") from None
    if len(unpacked) > MAX_SOURCE_BYTES:
        raise _build_size_error()
    return unpacked


def _list_parts(data: bytes) -> list[ZipInfo] | None:
    """Return the files in a ZIP archive, or None if the ZIP is itself a document, such as a `.docx` or `.ods` file."""
    try:
        with ZipFile(BytesIO(data)) as archive:
            parts = [part for part in archive.infolist() if not _JUNK_FILE.search(part.filename)]
    except ZIP_ERRORS:
        raise Malformed("archive.damaged", "The file is damaged. Download or save it again.") from None
    names = {part.filename for part in parts}
    if names & {"[Content_Types].xml", "mimetype"}:
        return None
    if len(parts) > _MAX_FILES:
        raise Malformed(
            "archive.size", f"The file contains more than {_MAX_FILES:,} files. Import fewer files at a time."
        )
    return parts


def _read_zip(data: bytes, parts: Sequence[ZipInfo]) -> Iterator[bytes]:
    try:
        with ZipFile(BytesIO(data)) as archive:
            yield from read_parts(archive, parts, MAX_SOURCE_BYTES, _build_size_error())
    except ZIP_ERRORS:
        raise Malformed(
            "archive.locked", "The file is damaged, or protected by a password. Save it again without one."
        ) from None


def _decode_names(parts: Sequence[ZipInfo], encoding: str) -> list[str]:
    """Return the names of the files in a ZIP, which become titles. Raise as `decode_text` does."""
    names = [part.filename.encode(UTF8 if _has_unicode_name(part) else "cp437") for part in parts]
    check_shared_encoding(names, encoding)
    return [normalize("NFC", decode_text(name, encoding)) for name in names]


def _has_unicode_name(part: ZipInfo) -> bool:
    """Return whether a flag or an extra field gives the name as UTF-8. `zipfile` reads all other names as cp437."""
    return bool(part.flag_bits & 0x800) or part.filename != part.orig_filename


def _is_workbook(name: str, data: bytes) -> bool:
    is_ods = data.startswith(b"PK") and b"spreadsheet" in data[:100]
    return is_ods or PurePosixPath(name).suffix.lower() in _SHEET_SUFFIXES


def _is_table(name: str, data: bytes) -> bool:
    return _is_workbook(name, data) or PurePosixPath(name).suffix.lower() in _TABLE_SUFFIXES


def _read_file(name: str, data: bytes, encoding: str) -> Source | list[ArchiveEntry] | None:
    """Return a `Source` for an export of Loomio, or the archive entries in a table of decisions or a document.

    Return None if the file's type cannot be read. Raises `Malformed` if the file is empty, or is other JSON.
    """
    suffix = PurePosixPath(name).suffix.lower()
    if not data.strip():
        raise Malformed("file.empty", "The file is empty. Check that it was saved or copied completely.")
    if suffix in (".json", ".jsonl", ".txt") and not data.startswith((b"PK\x03\x04", b"%PDF")):
        data = decode_text(data, encoding).encode()
    if is_loomio_export(data):
        return read_loomio_export(data)
    if _is_workbook(name, data):
        entries = list[ArchiveEntry]()
        for sheet, rows in read_sheets(data, hidden_columns=False):
            refuse_converted_export(row[0] for _, row in rows if row)
            entries += read_decisions(f"{name} {sheet}", rows)
        return entries
    if suffix in _TABLE_SUFFIXES:
        lines = split_lines(data, encoding)
        if is_loomio_table(lines):
            return read_loomio_table(lines)
        rows = read_html_rows(lines) or parse_rows(lines, lists=False)
        refuse_converted_export(row[0] for _, row in rows if row)
        return read_decisions(name, rows)
    if suffix == ".json":
        raise Malformed("archive.json", "This is not a Loomio export. In Loomio, choose “Export group data” as JSON.")
    entry = read_document(name, data, encoding)
    if entry is None:
        return None
    refuse_converted_export(entry.posts[0].text.split("\n"))
    return [entry]
