"""Compare and format text with the same result on every version of Python.

Python's own methods follow the Unicode version of the interpreter, and its settings.
These functions follow Unicode 14.0.
"""

import re
from bisect import bisect_right
from functools import cache
from itertools import groupby
from typing import Final, NamedTuple

from . import unicode_tables

__all__ = ["compose", "fold_case", "format_integer", "is_blank", "join_lines", "quote", "replace_unprintable", "trim"]

_WHITE_SPACE: Final = (
    "\t\n\v\f\r\x1c\x1d\x1e\x1f \x85\xa0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a"
    "\u2028\u2029\u202f\u205f\u3000"
)
_FIRST_SYLLABLE: Final = 0xAC00
# The Korean letters that compose into syllables by a formula (section 3.12 of the Unicode Standard).
_LEADING: Final = range(0x1100, 0x1113)
_VOWELS: Final = range(0x1161, 0x1176)
_TRAILING: Final = range(0x11A8, 0x11C3)
_SYLLABLES_PER_VOWEL: Final = len(_TRAILING) + 1
_OPEN_SYLLABLES: Final = range(
    _FIRST_SYLLABLE, _FIRST_SYLLABLE + len(_LEADING) * len(_VOWELS) * _SYLLABLES_PER_VOWEL, _SYLLABLES_PER_VOWEL
)
"""The Korean syllables without a trailing consonant."""
_BLOCK_DIGITS: Final = 600
"""A number of digits that `str` converts under every setting of `sys.set_int_max_str_digits`."""
_BLOCK: Final[int] = 10**_BLOCK_DIGITS


class _NormalizationTables(NamedTuple):
    """The tables of normalization form C.

    decompositions: a code point -> its full canonical decomposition.
    classes: a character -> its canonical combining class, if that is not 0.
    composites: two characters -> the one that they compose into.
    """

    decompositions: dict[int, str]
    classes: dict[str, int]
    composites: dict[str, str]


def _parse_table(table: str) -> list[list[int]]:
    return [[int(number, 16) for number in entry.split(":")] for entry in re.findall("[0-9A-F:]+", table)]


def _parse_mapping(table: str) -> dict[int, str]:
    return {code: "".join(map(chr, parts)) for code, *parts in _parse_table(table)}


@cache
def _load_normalization() -> _NormalizationTables:
    composites = _parse_mapping(unicode_tables.COMPOSITES)
    decompositions = composites | _parse_mapping(unicode_tables.OTHER_DECOMPOSITIONS)
    for code, parts in decompositions.items():
        while (deeper := parts.translate(decompositions)) != parts:
            parts = decompositions[code] = deeper
    classes = {chr(code): value for code, value in _parse_table(unicode_tables.COMBINING_CLASSES)}
    return _NormalizationTables(decompositions, classes, {parts: chr(code) for code, parts in composites.items()})


@cache
def _load_case_foldings() -> dict[int, str]:
    return _parse_mapping(unicode_tables.CASE_FOLDINGS)


@cache
def _load_printable_bounds() -> list[int]:
    return [bound for bounds in _parse_table(unicode_tables.PRINTABLE) for bound in bounds]


def trim(text: str) -> str:
    """Return `text` without white space at either end."""
    return text.strip(_WHITE_SPACE)


def is_blank(text: str) -> bool:
    """Return whether `text` is empty or has only white space."""
    return not text.strip(_WHITE_SPACE)


def join_lines(text: str) -> str:
    """Return `text` on one line, with one space between its words and none at its ends."""
    return re.sub(f"[{_WHITE_SPACE}]+", " ", trim(text))


def fold_case(text: str) -> str:
    """Return the full case folding of `text`, which is the same for texts that differ only in capitalization."""
    return text.translate(_load_case_foldings())


def compose(text: str) -> str:
    """Return `text` in normalization form C (Unicode Standard Annex 15), in which letters and accents are composed."""
    if text.isascii():
        return text
    decompositions, classes, composites = _load_normalization()
    result: list[str] = []
    starter = None  # The index in `result` of the last character of class 0.
    # Korean syllables stay as they are: decomposing them would only give the same syllables again.
    for is_mark, run in groupby(text.translate(decompositions), classes.__contains__):
        for char in sorted(run, key=classes.__getitem__) if is_mark else run:
            # A mark in between blocks the composition, unless its class is lower.
            if starter is not None and (starter == len(result) - 1 or classes[result[-1]] < classes.get(char, 0)):
                composite = composites.get(result[starter] + char) or _compose_syllable(result[starter], char)
                if composite:
                    result[starter] = composite
                    continue
            if not is_mark:
                starter = len(result)
            result.append(char)
    return "".join(result)


def _compose_syllable(first: str, second: str) -> str | None:
    """Return the Korean syllable that two characters compose into, or None."""
    start = ord(first)
    end = ord(second)
    if end in _VOWELS and start in _LEADING:
        return chr(_OPEN_SYLLABLES[_LEADING.index(start) * len(_VOWELS) + _VOWELS.index(end)])
    if end in _TRAILING and start in _OPEN_SYLLABLES:
        return chr(start + 1 + _TRAILING.index(end))
    return None


def _is_printable(char: str) -> bool:
    return bisect_right(_load_printable_bounds(), ord(char)) % 2 == 1


def replace_unprintable(text: str, replacement: str) -> str:
    """Return `text` with `replacement` for each control, format or unassigned character, and for unusual spaces."""
    return re.sub("[^ -~]", lambda match: match[0] if _is_printable(match[0]) else replacement, text)


def quote(value: object) -> str:
    """Return a value as a Python literal for a message. The printable characters of a text are not escaped."""
    if not isinstance(value, str):
        return ascii(value)
    return re.sub(r"\\(?:\\|x(..)|u(....)|U(........))", _unescape_printable, ascii(value))


def _unescape_printable(escape: re.Match[str]) -> str:
    digits = escape[1] or escape[2] or escape[3]
    return char if digits and _is_printable(char := chr(int(digits, 16))) else escape[0]


def format_integer(number: int) -> str:
    """Return the decimal text of an integer of any size. `str` raises `ValueError` beyond a number of digits."""
    rest = abs(number)
    blocks = list[str]()
    while rest >= _BLOCK:
        rest, block = divmod(rest, _BLOCK)
        blocks.append(str(block).zfill(_BLOCK_DIGITS))
    return "-" * (number < 0) + str(rest) + "".join(reversed(blocks))
