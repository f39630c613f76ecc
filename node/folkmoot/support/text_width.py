"""Measure, cut and wrap text by the columns that it takes in a fixed-width font, as in a terminal."""

import os
import re
import sys
import unicodedata
from itertools import pairwise
from typing import Final, TextIO

from folkmoot.support.command_spans import find_command_end

_WORD: Final = re.compile(r" *([^ ]+)")
_PATH_OR_LINK: Final = re.compile(r"^[!-~]*[/\\]|://")
_MIN_MARGIN: Final = 2


def terminal_width(stream: TextIO | None = None) -> int:
    """Return how many columns a stream has, by default stdout. A pipe or a terminal of unknown size has no limit."""
    stream = stream or sys.stdout
    if not stream.isatty():
        return sys.maxsize
    chosen = os.environ.get("COLUMNS", "")
    if chosen.isdecimal() and int(chosen):
        return int(chosen)
    try:
        return os.get_terminal_size(stream.fileno()).columns or sys.maxsize
    except OSError:
        return sys.maxsize


def measure_width(text: str) -> int:
    """Return how many columns a line takes: East Asian wide letters and emoji take two, combining marks none."""
    if text.isascii():
        return len(text)
    import wcwidth  # It is slow to load, and most output is ASCII.

    return wcwidth.width(text, control_codes="ignore")


def pad_text(text: str, width: int) -> str:
    """Return `text` with spaces after it, so that it takes `width` columns."""
    return text + " " * (width - measure_width(text))


def cut_text(text: str, width: int) -> str:
    """Return `text`, cut with an ellipsis if it takes more than `width` columns."""
    if measure_width(text) <= width:
        return text
    import wcwidth

    return wcwidth.clip(text, 0, max(0, width - 1), fillchar="", control_codes="ignore") + "…"


def split_words(text: str) -> list[str]:
    """Split a line wherever it may be wrapped. Each part keeps the spaces before it.

    A command is one part. Chinese and Japanese have no spaces, and are split between wide letters.
    """
    text = text.rstrip(" ")
    end = 0
    words = []
    while word := _WORD.match(text, end):
        command_end = find_command_end(text, word.start(1))
        end = command_end or word.end()
        if command_end or word[1].isascii() or _PATH_OR_LINK.search(word[1]):
            words.append(text[word.start() : end])
            continue
        words.append(text[word.start() : word.start(1) + 1])
        for previous, letter in pairwise(word[1]):
            if _can_break_between(previous, letter):
                words.append(letter)
            else:
                words[-1] += letter
    return words


def _can_break_between(previous: str, letter: str) -> bool:
    is_korean = "\uac00" <= letter <= "\ud7a3"  # wide, but written with spaces
    is_wide = measure_width(previous) == measure_width(letter) == 2
    return is_wide and not is_korean and unicodedata.category(letter) in ("Lo", "So")


def wrap_text(text: str, width: int, margin: str = "") -> list[str]:
    """Wrap a line to `width` columns, and begin each further line with `margin`.

    A word, id, address or command that is wider stays whole on a line of its own, so that it can be pasted. It gets a
    smaller margin if it then fits.
    """
    lines = [""]
    for word in split_words(text):
        if lines[-1] and measure_width(lines[-1] + word) > width:
            word = word.lstrip(" ")
            room = width - measure_width(word)
            lines.append((margin[:room] if room >= _MIN_MARGIN else margin) + word)
        else:
            lines[-1] += word
    return lines
