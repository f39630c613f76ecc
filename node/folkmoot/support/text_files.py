"""Split files into lines, with size limits, and parse numbers as people write them.

All readers of files start here, so that a wrong encoding, a picture or a file of several gigabytes is rejected in one
place.
"""

from __future__ import annotations

import re
import unicodedata
from fractions import Fraction
from pathlib import Path
from typing import NoReturn

from folkmoot.support.text_decoding import UTF8, decode_text
from folkmoot.support.unicode_forms import normalize
from folkmoot_protocol.errors import Malformed

MAX_BYTES = 256 * 2**20
"""The largest file that is read, in bytes. It is ten times as large as the largest public election files."""

_WHOLE_NUMBER = re.compile(r"\d{1,15}", re.ASCII)
_AMOUNT = re.compile(r"(?:(\d{1,15})(?:[.,](\d{0,30}))?|[.,](\d{1,30}))(?:[eE]([+-]?\d{1,2}))?", re.ASCII)
_AMBIGUOUS_NUMBER = re.compile(r"[1-9]\d{0,2}[.,]\d{3}", re.ASCII)
_RATIO = re.compile(r"(\d{1,15})/(\d{1,15})", re.ASCII)
_ARABIC_SEPARATORS = str.maketrans({"\u066b": ".", "\u066c": ",", "\uff0e": ".", "\uff0c": ","})
"""The Arabic decimal point and thousands separator, and the full-width ones of East Asian keyboards."""
_LINE_END = re.compile(r"\r\n|\n|\r")


def load_bytes(path: Path) -> bytes:
    """Return the content of a file. Raises `Malformed` if it is empty or too large."""
    with path.open("rb") as file:
        data = file.read(MAX_BYTES + 1)
    if len(data) > MAX_BYTES:
        raise Malformed(
            "file.size", f"The file is larger than {MAX_BYTES // 2**20} MB. Check that it is the right file."
        )
    if not data.strip():
        raise Malformed("file.empty", "The file is empty. Check that it was saved or copied completely.")
    return data


def split_lines(data: bytes, encoding: str = UTF8) -> list[str]:
    """Return the lines of a text, without line ends. `encoding` and the errors are those of `decode_text`.

    Lines end at LF, CRLF or CR only, since a name may contain any other character. Text that looks the same becomes the
    same: accents are composed, and non-breaking spaces become normal ones.
    """
    text = normalize("NFC", decode_text(data, encoding))
    return split_exact_lines(text.replace("\u00a0", " ").replace("\u202f", " "))


def split_exact_lines(text: str) -> list[str]:
    """Return the lines of a text without normalizing its characters, for content that programs read."""
    return _strip_code_fence(_LINE_END.split(text))


def _strip_code_fence(lines: list[str]) -> list[str]:
    """Empty the two lines with three backticks that chat programs add around a file. Other lines keep their numbers."""
    filled = [number for number, line in enumerate(lines) if line.strip()]
    if len(filled) > 1 and lines[filled[0]].startswith("```") and lines[filled[-1]].strip() == "```":
        lines[filled[0]] = lines[filled[-1]] = ""
    return lines


class LineError(Malformed):
    """Raised when a line of a file cannot be parsed.

    line: its number, counted from 1; 0 if no single line is at fault.
    cell: the cell with the problem, if it is a single one.
    """

    def __init__(self, line: int, rule: str, message: str, cell: str = "") -> None:
        super().__init__(rule, f"Line {line}: {message}" if line else message[:1].upper() + message[1:])
        self.line = line
        self.cell = cell

    def __reduce__(self) -> tuple[type[LineError], tuple[int, str, str, str]]:
        return LineError, (self.line, self.rule, self.message.removeprefix(f"Line {self.line}: "), self.cell)


def raise_file_error(line: int, rule: str, message: str, cell: str = "") -> NoReturn:
    """Raise `LineError` for ``line``, counted from 1.

    rule: a short name of the problem, for programs.
    message: a sentence for the user.
    cell: the cell that cannot be read, if it is a single one.
    """
    raise LineError(line, rule, message, shorten_text(cell))


def make_printable(text: str) -> str:
    """Return ``text`` on one line, without control characters that a terminal or a picture would interpret."""
    if text.isprintable():
        return text
    # The two joiners are needed in Persian words and many emoji.
    return "".join(c if c.isprintable() or c in "\u200c\u200d" else " " for c in text)


def shorten_text(text: str) -> str:
    """Return a text from a file for use in a message: printable, and at most 40 characters long."""
    text = make_printable(text)
    return text if len(text) <= 40 else text[:39] + "…"


def normalize_digits(text: str) -> str:
    """Convert the digits of other scripts, such as Arabic, and Arabic number separators in ``text`` to ASCII."""
    if text.isascii():
        return text
    return "".join(str(unicodedata.decimal(c)) if c.isdecimal() else c for c in text.translate(_ARABIC_SEPARATORS))


def parse_whole_number(text: str) -> int | None:
    """Parse ``text`` as a whole number of at most 15 digits. Return None if it is not one."""
    return int(text) if _WHOLE_NUMBER.fullmatch(text) else None


def parse_number(text: str) -> int | Fraction | None:
    """Return a number of 0 or more exactly, such as ``12``, ``12.50``, ``12,50``, ``1.25e1`` or ``1/3``, or None.

    A whole number is an ``int``, however it was written.
    """
    if _WHOLE_NUMBER.fullmatch(text):
        return int(text)
    if match := _AMOUNT.fullmatch(text):
        integer, fraction, bare_fraction, exponent = match.groups()
        digits = fraction or bare_fraction or ""
        value = Fraction(int((integer or "0") + digits), 10 ** len(digits))
        if exponent:
            value *= Fraction(10) ** int(exponent)
    elif (match := _RATIO.fullmatch(text)) and int(match[2]):
        value = Fraction(int(match[1]), int(match[2]))
    else:
        return None
    return value.numerator if value.denominator == 1 else value


def is_ambiguous(text: str) -> bool:
    """Return whether the separator in ``12.345`` or ``12,345`` may mean thousands or decimals."""
    return _AMBIGUOUS_NUMBER.fullmatch(text) is not None


def suggest_readings(text: str) -> str:
    """Return advice for an ambiguous amount: ``12,345`` gives ``12345 or 12.3450, whichever is meant``."""
    before, _, after = text.replace(",", ".").partition(".")
    return f"{before}{after} or {before}.{after}0, whichever is meant"
