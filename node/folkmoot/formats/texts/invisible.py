"""Make characters visible that a reader could not see otherwise."""

import re
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final
from unicodedata import bidirectional, category

from folkmoot.formats.texts.text_diff import DiffPart

_CONTROLS: Final = "\x00-\x08\x0b-\x1f\x7f-\x9f\u202b\u202d\u202e\u2067\U000e0000-\U000e007f"
"""Control characters, tags, which can spell a hidden sentence, and those with which someone could sign 50
and show 05.
"""
FLAG: Final = "\U0001f3f4\U000e0067\U000e0062[\U000e0061-\U000e007a]{3}\U000e007f"
"""The flags of England, Scotland and Wales, which are written with tags."""
_MARKS: Final = "\u061c\u200e\u200f\u202a\u2066\u2068"
"""Other characters that set a direction. They can turn "20 30" into "30 20"."""
_CONTROL: Final = re.compile(f"({FLAG})|[{_CONTROLS}]")
_CONTROL_OR_RIGHT_MARK: Final = re.compile(f"({FLAG})|[{_CONTROLS}\u061c\u200f]")
_CONTROL_OR_MARK: Final = re.compile(f"({FLAG})|[{_CONTROLS}{_MARKS}]")
_WITHOUT_LETTERS: Final = re.compile(r"[\W\d_]{3,}")
_NUMBER: Final = re.compile(r"\d+(?:[.,:/٫٬]\d+)*")
_UNUSUAL: Final = re.compile(r"[^\w\t\n -~]|[\u115f\u1160\u3164\uffa0]")
_BLANK: Final = re.compile(
    "[\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\u2800\u3164\ufe00-\ufe0f\uffa0\U000e0000-\U000e0fff]"
)
"""Characters without a shape that Unicode counts as letters, marks or symbols."""
_JOINERS: Final = "\u200c\u200d\ufe0f"
"""Invisible characters that are part of ordinary spelling in Persian, in Indian scripts and in emoji."""
_WITHOUT_JOINERS: Final = str.maketrans("", "", _JOINERS)
_SPACE_MARKS: Final = str.maketrans({" ": "·", "\t": "→", "\n": "¶"})


def format_code_point(char: str) -> str:
    """Return a character's number as `[U+202E]`."""
    return f"[U+{ord(char):04X}]"


def reveal_controls(paragraph: str) -> str:
    """Replace characters that would vanish or reorder digits with their code points.

    Arabic and Hebrew need direction marks, so these stay there, unless one stands with several numbers.
    """
    return build_revealer(paragraph)(paragraph)


def build_revealer(paragraph: str) -> Callable[[str], str]:
    """Return a function that does the work of `reveal_controls` for any part of a paragraph."""
    if paragraph.isprintable() or not _CONTROL_OR_MARK.search(paragraph):
        return str
    pattern = _CONTROL_OR_RIGHT_MARK
    if any(char.isalpha() and bidirectional(char) in ("R", "AL") for char in set(paragraph)):
        marked = filter(_CONTROL_OR_MARK.search, _WITHOUT_LETTERS.findall(paragraph))
        pattern = _CONTROL_OR_MARK if any(len(_NUMBER.findall(run)) > 1 for run in marked) else _CONTROL
    return partial(pattern.sub, lambda match: match[1] or format_code_point(match[0]))


def reveal_invisible(text: str, *, joiners: bool = False) -> str:
    """Replace all invisible characters, except spaces, tabs and line breaks, with their code points.

    joiners: also replace joiners where they may be ordinary spelling.
    """

    def reveal(match: re.Match[str]) -> str:
        char = match[0]
        if char in _JOINERS and not joiners and not text[match.start() - 1 : match.start()].isascii():
            return char
        return format_code_point(char) if category(char) in ("Cc", "Cf", "Zs") or _BLANK.match(char) else char

    return _UNUSUAL.sub(reveal, text)


def reveal_passage(text: str, *, joiners: bool = False) -> str:
    """Return a removed or added passage with its invisible characters, and with `¶` at its line breaks.

    If it is only white space, a space is `·` and a tab is `→`.
    """
    shown = reveal_invisible(text, joiners=joiners)
    return shown.translate(_SPACE_MARKS) if text.isspace() else shown.replace("\n", "¶\n")


def differs_only_in_joiners(parts: Sequence[DiffPart], index: int) -> bool:
    """Return whether a changed passage equals the one that it replaces, or that replaces it, apart from joiners."""
    kind, text = parts[index]
    other = index + 1 if kind == "gone" else index - 1
    counterpart = parts[other][1] if 0 <= other < len(parts) and parts[other][0] != "same" else ""
    return text.translate(_WITHOUT_JOINERS) == counterpart.translate(_WITHOUT_JOINERS)


def is_invisible(text: str) -> bool:
    """Return whether a text has nothing but spaces, controls, accents without a letter
    and other invisible characters.
    """
    return all(category(char) in ("Cc", "Cf", "Mn", "Me", "Zs", "Zl", "Zp") or _BLANK.match(char) for char in text)
