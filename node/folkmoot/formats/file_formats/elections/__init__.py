"""Read election files of other programs. `read_election` chooses the reader by the file's format."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from folkmoot.support.text_decoding import UTF8
from folkmoot.support.text_files import load_bytes, split_lines
from folkmoot_protocol.errors import Malformed

from .abif import is_abif, read_abif
from .blt import read_blt
from .condorcet_format import read_cvotes
from .election_file import ElectionFile
from .pabulib import is_pabulib, read_pabulib
from .preflib import read_preflib

if TYPE_CHECKING:
    from .tables.cell_marks import BallotKind
    from .tables.comma_lists import Separator

__all__ = [
    "SUFFIXES",
    "ElectionFile",
    "read_abif",
    "read_blt",
    "read_cvotes",
    "read_election",
    "read_pabulib",
    "read_preflib",
]

_TEXT_SUFFIXES = (".csv", ".tsv", ".txt")
_WORKBOOK_SUFFIXES = (".xlsx", ".xlsm", ".ods")
SUFFIXES = (
    ".blt",
    ".soc",
    ".soi",
    ".toc",
    ".toi",
    ".cat",
    ".cvotes",
    ".abif",
    ".pb",
    *_TEXT_SUFFIXES,
    *_WORKBOOK_SUFFIXES,
)
"""The file extensions that can be read."""

_UNSAVED_TERMS = re.compile(r"# This file lacks: ([a-z, ]{1,200})")
_TABLE_OPTIONS_ERROR = "--question, --ballots and --separator are only for spreadsheets. Leave them out."


def read_election(
    path: Path,
    *,
    question: str | None = None,
    ballots: BallotKind | None = None,
    separator: Separator | None = None,
    encoding: str = UTF8,
) -> ElectionFile:
    """Return the election in ``path``. Its extension determines the format.

    For tables, ``question`` is a part of the headings of the columns to count. ``ballots`` says what the cells
    contain, and ``separator`` what is between the names in a cell, if that is not clear. Raises `Malformed` with a
    sentence for the user, and `OSError` if the file cannot be opened.
    """
    suffix = path.suffix.casefold()
    if suffix not in (*SUFFIXES, ".xls"):
        raise Malformed(
            "file.format",
            f"{path.name} is not a supported election file. Its name must end with one of {', '.join(SUFFIXES)}.",
        )
    data = load_bytes(path)
    if suffix in (*_WORKBOOK_SUFFIXES, ".xls") or data.startswith(b"PK\x03\x04"):
        return _read_workbook(data, question, ballots, separator)
    lines = split_lines(data, encoding)
    if suffix in _TEXT_SUFFIXES:
        suffix = _guess_suffix(lines) or suffix
    if suffix in _TEXT_SUFFIXES and not is_pabulib(lines):
        from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows

        from .tables.election import read_table

        file = read_table(parse_rows(lines), question=question, ballots=ballots, separator=separator)
    elif (question, ballots, separator) != (None, None, None):
        raise Malformed("file.options", _TABLE_OPTIONS_ERROR)
    else:
        file = _read_text_format(suffix, lines)
    return replace(file, notes=(*file.notes, *_note_unsaved_terms(lines)))


def _note_unsaved_terms(lines: list[str]) -> list[str]:
    """Repeat the comment at the end of a file in which `moot ballot votes` says what it could not save."""
    last = next((line.strip() for line in reversed(lines) if line.strip()), "")
    if (match := _UNSAVED_TERMS.fullmatch(last)) is None:
        return []
    return [
        f"This file lacks settings of its vote: {match[1]}. So this count can have another result than the vote. To "
        "check the vote, ask for its certificate."
    ]


def _read_text_format(suffix: str, lines: list[str]) -> ElectionFile:
    if suffix == ".blt":
        return read_blt(lines)
    if suffix == ".cvotes":
        return read_cvotes(lines)
    if suffix == ".abif":
        return read_abif(lines)
    if suffix in (".pb", *_TEXT_SUFFIXES):
        return read_pabulib(lines)
    return read_preflib(lines, categories=suffix == ".cat")


def _guess_suffix(lines: list[str]) -> str | None:
    """Guess the format of an election file from its lines, and return that format's extension, such as ``.blt``.

    Return None if no format is recognized: the file is then taken for a table. Some programs and authorities use
    ``.txt`` or ``.csv`` for any format.
    """
    first = next((line.strip() for line in lines if line.strip()), "")
    if re.fullmatch(r"\d+ +\d+[,;\t ]*(#.*)?", first):
        return ".blt"
    if re.match(r"# *(FILE NAME|TITLE|NUMBER ALTERNATIVES|ALTERNATIVE NAME)", first):
        return ".soc"
    if first.startswith("#/"):
        return ".cvotes"
    return ".abif" if is_abif(lines) else None


def _read_workbook(
    data: bytes, question: str | None, ballots: BallotKind | None, separator: Separator | None
) -> ElectionFile:
    """Return the election in a spreadsheet file, from the first sheet that has one."""
    from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets

    from .tables.election import read_table

    sheets = read_sheets(data)
    errors: list[Malformed] = []
    for name, rows in sheets:
        lines = [";".join('"' + cell.replace('"', '""') + '"' if cell else "" for cell in row) for _, row in rows]
        try:
            file = (
                read_pabulib(lines)
                if is_pabulib(lines)
                else read_table(rows, question=question, ballots=ballots, separator=separator)
            )
        except Malformed as error:
            # Another sheet may have the votes if this one has none.
            if error.rule not in ("table.columns", "table.question"):
                raise
            errors.append(error)
            continue
        if len(sheets) == 1:
            return file
        return replace(file, notes=(f"The sheet '{name}' was read, of {len(sheets)}.", *file.notes))
    raise errors[0]
