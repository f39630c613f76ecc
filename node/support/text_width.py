"""Measure, cut and wrap text by the columns that it takes in a fixed-width font, as in a terminal."""

import re
import unicodedata
from itertools import accumulate, pairwise
from typing import Final

_ZERO_WIDTH_CATEGORIES: Final = ("Mn", "Me", "Cf")
_SOFT_HYPHEN: Final = "\u00ad"
# A sentence does not show where a command within it ends, so the rest of the line counts as part of the command.
_WORD: Final = re.compile(r"( *)(?:(['`(]?(?:moot |sudo |MOOT_[A-Z_]+=).*)|([^ ]+))")


def measure_width(text: str) -> int:
    """Return how many columns a line takes: East Asian wide letters take two, combining marks and joiners none."""
    return len(text) if text.isascii() else sum(map(_measure_letter, text))


def _measure_letter(letter: str) -> int:
    if unicodedata.category(letter) in _ZERO_WIDTH_CATEGORIES and letter != _SOFT_HYPHEN:
        return 0
    return 2 if unicodedata.east_asian_width(letter) in "WF" else 1


def pad_text(text: str, width: int) -> str:
    """Return `text` with spaces after it, so that it takes `width` columns."""
    return text + " " * (width - measure_width(text))


def cut_text(text: str, width: int) -> str:
    """Return `text`, cut with an ellipsis if it takes more than `width` columns."""
    if measure_width(text) <= width:
        return text
    return text[: sum(end < width for end in accumulate(map(_measure_letter, text)))] + "…"


def split_words(text: str) -> list[str]:
    """Split a line wherever it may be wrapped. Each part keeps the spaces before it.

    A `moot` command is one part. Chinese and Japanese have no spaces, and are split between wide letters.
    """
    words = []
    for spaces, command, word in _WORD.findall(text.rstrip(" ")):
        if word.isascii() or "/" in word:
            words.append(spaces + command + word)
            continue
        words.append(spaces + word[0])
        for previous, letter in pairwise(word):
            if _measure_letter(previous) == _measure_letter(letter) == 2 and unicodedata.category(letter) in (
                "Lo",
                "So",
            ):
                words.append(letter)
            else:
                words[-1] += letter
    return words


def wrap_text(text: str, width: int, margin: str = "") -> list[str]:
    """Wrap a line to `width` columns, and begin each further line with `margin`.

    A word, id, address or `moot` command that is wider stays whole on a line of its own, so that it can be pasted.
    """
    lines = [""]
    for word in split_words(text):
        if lines[-1] and measure_width(lines[-1] + word) > width:
            lines.append(margin + word.lstrip(" "))
        else:
            lines[-1] += word
    return lines
