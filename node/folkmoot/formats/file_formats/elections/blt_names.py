"""Read the names of the candidates and the title, which are below the ballots of a BLT file.

Each name has a line, whose position is the candidate's number. A blank or missing line must not renumber the others.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from folkmoot.support.text_files import raise_file_error, shorten_text

_QUOTED = re.compile(r'"((?:[^"\\]|\\.|"")*)"')
_CURLY = re.compile(r"[\u201c\u201d\u201e](.*)[\u201c\u201d]")
_NUMBERED = re.compile(r"#\s*ALTERNATIVE NAME (\d{1,5}):\s*(.*)", re.IGNORECASE)
_REMARK = re.compile(r"\s#\s+(?!\d)")
_MAX_REMARKS = 3
"""The highest number of lines that are usual below the title, such as a source and a comment."""


class _Row(NamedTuple):
    """A line in the part of a BLT file that names the candidates.

    line: the line number.
    strings: the strings on the line, such as a name and a party.
    blank: how many blank lines precede it.
    """

    line: int
    strings: list[str]
    blank: int = 0


def read_names(lines: list[str], start: int, count: int) -> tuple[tuple[str, ...], str, tuple[str, ...]]:
    """Parse the end of a BLT ballot file into `(candidates' names, election title, notes for the user)`.

    Raises `Malformed` if a name is missing, or may be missing.

    start: the number of the first line after the ballots, counted from 1.
    count: the number of candidates.
    """
    rows: list[_Row] = []
    numbered: dict[int, str] = {}
    comment_line = 0
    blank = 0
    notes: list[str] = []
    for number in range(start, len(lines) + 1):
        line = lines[number - 1].strip()
        if match := _NUMBERED.fullmatch(line):
            numbered[int(match[1])] = match[2].strip()
        elif line.startswith("#"):
            if len(rows) < count and re.match(r"#+\w", line):
                comment_line = comment_line or number
        elif line:
            rows.append(_Row(number, _split_strings(number, line, notes), blank))
            blank = 0
        else:
            blank += 1
    if numbered:
        rows = [_Row(start, [numbered[c]]) for c in range(1, count + 1) if c in numbered] + rows
    elif rows:
        _check_blank_lines(rows, count)
    # A second string on a line is a party, unless there are too few lines, or only the title is missing.
    if len(rows) < count or (count == 2 and [len(row.strings) for row in rows] == [2, 1]):
        rows = [_Row(row.line, [text]) for row in rows for text in row.strings]
    if comment_line and len(rows) <= count:
        raise_file_error(
            comment_line,
            "blt.names",
            "a line that begins with # is a comment. If it is a name, put it in quotation marks.",
        )
    if len(rows) < count:
        raise_file_error(
            len(lines), "blt.names", f"the file ends after {len(rows)} of {count} candidates' names; add the others."
        )
    for number, row in enumerate(rows[:count], 1):
        if not row.strings[0]:
            raise_file_error(row.line, "blt.names", f"candidate {number} has an empty name; write one.")
    names = tuple(_join_party(row.strings) for row in rows[:count])
    if len(rows) == count:
        if not numbered:
            notes.append(
                f"The file has no title: its last line, '{shorten_text(names[-1])}', was read as the name of candidate {count}."
            )
        return names, "", tuple(notes)
    if len(rows) > count + 1 + _MAX_REMARKS:
        first = rows[count + 1].line
        last = rows[-1].line
        notes.append(
            f"Lines {first} to {last}, below the title, were read as remarks. "
            f"If they are candidates, correct their number, {count}, on the first line."
        )
    return names, " ".join(rows[count].strings), tuple(notes)


def _check_blank_lines(rows: list[_Row], count: int) -> None:
    """Raise `Malformed` for a blank line that may be in place of a candidate's name.

    If there are equally many blank lines between all names, they are only spacing.

    count: the number of candidates.
    """
    gaps = [row.blank for row in rows[1:count]]
    if rows[0].blank and len(rows) == count:
        raise_file_error(
            rows[0].line - 1, "blt.names", "the line is blank; write the name of candidate 1, or delete the line."
        )
    if not any(gaps):
        return
    evenly_spaced = len(rows) > count and len({*gaps, rows[count].blank}) == 1
    if not evenly_spaced:
        index = gaps.index(max(gaps)) + 1
        row = rows[index]
        raise_file_error(
            row.line - row.blank,
            "blt.names",
            f"the line is blank; if candidate {index + 1} belongs there, write the name; otherwise, delete the line.",
        )


def _join_party(strings: list[str]) -> str:
    rest = " ".join(text for text in strings[1:] if text)
    return f"{strings[0]} ({rest})" if rest else strings[0]


def _split_strings(number: int, line: str, notes: list[str]) -> list[str]:
    if not line.startswith('"'):
        return [_read_unquoted_name(number, line, notes)]
    strings: list[str] = []
    position = 0
    while position < len(line) and line[position] == '"':
        match = _QUOTED.match(line, position)
        if match is None:
            raise_file_error(number, "blt.quotes", "a quotation mark is not closed. Close it.")
        strings.append(re.sub(r'\\(.)|"(")', lambda m: m[1] or m[2], match[1]).strip())
        position = match.end()
        while position < len(line) and line[position] in " \t,":
            position += 1
    if position < len(line) and line[position] != "#":
        raise_file_error(
            number,
            "blt.quotes",
            f"'{shorten_text(line[position:])}' comes after the closing quotation mark. Put it inside.",
        )
    return strings


def _read_unquoted_name(number: int, line: str, notes: list[str]) -> str:
    """Read a candidate's name from a line of a BLT file on which it is not in straight quotation marks.

    A trailing comment or comma is removed, and so are curly quotation marks.

    The # belongs to the name in ``Stall #2`` and ``Stall # 2``, but not in ``Ann # the chair``.

    number: the line number.
    notes: the list to which a note for the user is added if a part of the line is taken for a comment.
    """
    remark = _REMARK.search(line)
    name = (line[: remark.start()] if remark else line).strip().rstrip(",").rstrip()
    if remark:
        notes.append(
            f"Line {number}: what follows {shorten_text(name)} was read as a comment, because it begins with a #."
        )
    if curly := _CURLY.fullmatch(name):
        return curly[1].strip()
    return name
