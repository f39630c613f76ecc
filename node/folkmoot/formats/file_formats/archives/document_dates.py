"""Find the date of a document, such as minutes. No date is better than the date of another meeting."""

import re
from pathlib import PurePosixPath
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot.formats.file_formats.spreadsheets.month_names import find_month
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import normalize_digits
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed

_FIRST_LINES: Final = 12
"""The number of non-empty lines at the start of a document that are searched for its date."""
_MAX_CHARACTERS: Final = 20_000
_ORDINAL: Final = re.compile(r"(?<=\d)(?:st|nd|rd|th|er|ᵉʳ|ste|de|\.?[º°ª])(?![^\W_])", re.IGNORECASE)
_FILLER: Final = re.compile(r"\b(?:day of|of|the|del?)\s", re.IGNORECASE)
_WORD: Final = r"[^\W\d_]{3,12}"
_DATE: Final = re.compile(
    r"(?<!\d)(?:\d{4}[-_./ ]\d{1,2}[-_./ ]\d{1,2}|(?:19|20)\d{6}|\d{1,2}[-_./]\d{1,2}[-_./](?:\d{4}|\d{2})"
    r"|\d{1,2}\. ?\d{1,2}\. ?\d{4}|\d{4} ?[年년] ?\d{1,2} ?[月월] ?\d{1,2}"
    rf"|\d{{1,2}}\.?[ _/-]?(?P<second>{_WORD})\.?,?[ _/-]?\d{{4}}|(?<![^\W\d_])(?P<first>{_WORD})\.?[ _]\d{{1,2}}(?:, ?|[ _])\d{{4}})(?!\d)"
)
_PARTIAL_DATE: Final = re.compile(
    rf"(?<![\d.])\d{{1,2}}\.? (?P<second>{_WORD})\b|\b(?P<first>{_WORD})\.? \d|(?<![\d.])\d{{1,2}}\.\d{{1,2}}\.(?!\d)|\b\d{{1,2}}/\d{{1,2}}\b"
)
"""Matches what may be a date without a year or without a day, such as `14 March`."""
_LABEL: Final = re.compile(
    r"\W*(?:meeting date|date of meeting|date|datum|fecha|data|tarih|التاريخ) ?[:|]", re.IGNORECASE
)
_LIST_ITEM: Final = re.compile(
    r"(?:[-•*§]|(?:top|item) \d|\(?(?:\d{1,2}(?:\.\d{1,2})*|[a-z]|[ivx]{1,4})[.)] )", re.IGNORECASE
)
_OTHER_MEETING: Final = re.compile(
    r"\b(?:previous|last|next|approv|accepted|adopted|letzte|vorige|nachste|genehmig|precedent|dernier|prochain|approb"
    r"|approuv|anterior|proxim|aprob|aprueb|onceki|sonraki"
    r"|founded|established|printed|gegrundet|gedruckt|einladung vom|fondee?\b|imprime|fundad|impreso)"
)
"""Matches words in a line that is likely about another meeting, or about when the group or the copy was made."""


def find_day(name: str, text: str) -> str | None:
    """Return the date in a document's name, in a line such as `Date: …`, or else the first date in its first lines.

    None if that date is incomplete or ambiguous, or seems to be about something else. A later date is never taken
    instead, since it is usually that of an earlier meeting or of a deadline.
    """
    stem = _simplify(PurePosixPath(name).name)
    lines = [_simplify(line) for line in text[:_MAX_CHARACTERS].split("\n") if line.strip()]
    dates = DateReader(match[0] for line in (stem, *lines) for match in _list_dates(line))
    for match in _list_dates(stem):
        if day := _read_date(dates, match):
            return day
    lines = lines[:_FIRST_LINES]
    for line in (*filter(_LABEL.match, lines), *lines):
        if not (matches := _list_dates(line)):
            if _has_partial_date(line):
                return None
            continue
        before = line[: matches[0].start()]
        context = before if len(matches) > 1 else line
        if _LIST_ITEM.match(before) or _has_partial_date(before) or _OTHER_MEETING.search(normalize_words(context)):
            return None
        return _read_date(dates, matches[0])
    return None


def _simplify(line: str) -> str:
    """Remove the words around the numbers of a date: `the 14th of March` becomes `14 March`."""
    return _FILLER.sub("", _ORDINAL.sub("", collapse_spaces(normalize_digits(line))))


def _list_dates(line: str) -> list[re.Match[str]]:
    dates = list[re.Match[str]]()
    for match in _DATE.finditer(line):
        word = match["first"] or match["second"]
        if not word or find_month(word):
            dates.append(match)
    return dates


def _has_partial_date(line: str) -> bool:
    for start in re.finditer(r"\b\w", line):  # Matches can overlap, as in `on 14 March`.
        if match := _PARTIAL_DATE.match(line, start.start()):
            word = match["first"] or match["second"]
            # Short words in lower case are the abbreviations of months in too many languages.
            if not word or (find_month(word) and (len(word) > 3 or word.istitle() or word == "mai")):
                return True
    return False


def _read_date(dates: DateReader, match: re.Match[str]) -> str | None:
    text = re.sub(r"(?<=\d)[_ ](?=\d)", " " if match["first"] else "-", match[0]).replace("_", " ")
    try:
        day = dates.read(re.sub(r",(?=\d)", ", ", text), 1)
    except Malformed:
        return None  # A date such as 3/4/2026 is ambiguous.
    return None if day is None else day.isoformat()
