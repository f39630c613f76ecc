"""Make characters visible that a reader could not see otherwise."""

import re
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final
from unicodedata import bidirectional, category

from node.texts.text_diff import DiffPart

_CONTROLS: Final = "\x00-\x08\x0b-\x1f\x7f-\x9f\u202d\u202e"
"""Control characters, and the two that reverse the text after them: someone could sign 50 and show 05."""
_CONTROL: Final = re.compile(f"[{_CONTROLS}]")
_MISLEADING: Final = re.compile(f"[{_CONTROLS}\u061c\u200f\u202b\u2067]")
"""Also the characters that begin right-to-left text, which turn "20 30" into "30 20"."""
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

    Right-to-left marks stay if the paragraph has right-to-left letters, since Arabic and Hebrew need them.
    """
    return build_revealer(paragraph)(paragraph)


def build_revealer(paragraph: str) -> Callable[[str], str]:
    """Return a function that does the work of `reveal_controls` for any part of a paragraph."""
    if not _MISLEADING.search(paragraph):
        return str
    is_right_to_left = any(char.isalpha() and bidirectional(char) in ("R", "AL") for char in set(paragraph))
    return partial((_CONTROL if is_right_to_left else _MISLEADING).sub, lambda match: format_code_point(match[0]))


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
    """Return whether a text has nothing but spaces, controls, accents without a letter and other invisible characters."""
    return all(category(char) in ("Cc", "Cf", "Mn", "Me", "Zs", "Zl", "Zp") or _BLANK.match(char) for char in text)
