"""Limit the accents that are stacked on one letter, which would otherwise be drawn over the lines around it."""

import re
from collections import Counter
from functools import cache
from typing import Final
from unicodedata import category, combining

_MARKS: Final = ("Mn", "Me")
_MAX_MARKS: Final = 6
"""The most marks on one letter. Hebrew with cantillation needs five."""
_MAX_IN_ONE_PLACE: Final = 2
"""The most marks with the same combining class, which says where they are drawn. Vietnamese has two above a letter."""
_MAX_UNPLACED: Final = 4
"""The most marks without a combining class, such as the vowel signs and the stacked letters of Tibetan."""


def limit_stacked_marks(html: str) -> str:
    """Return a page without the marks that no spelling needs. Attributes stay unchanged, since scripts sign them.

    html: has `<` and `>` only as the ends of tags.
    """
    position = 0
    in_tag = False

    def limit(run: re.Match[str]) -> str:
        nonlocal position, in_tag
        opened, closed = (html.rfind(char, position, run.start()) for char in "<>")
        position = run.end()
        in_tag = in_tag if opened == closed else opened > closed
        return run[0] if in_tag else _limit_run(run[0])

    return _compile_runs().sub(limit, html)


def _limit_run(run: str) -> str:
    kept = list[str]()
    counts = Counter[int]()
    for char in run:
        if category(char) in _MARKS:
            place = combining(char)
            if counts[place] >= (_MAX_IN_ONE_PLACE if place else _MAX_UNPLACED) or counts.total() >= _MAX_MARKS:
                continue
            if not place and kept[-1:] == [char]:  # No spelling repeats a vowel sign.
                continue
            counts[place] += 1
        elif category(char) != "Cf":  # Marks stack across invisible characters.
            counts.clear()
        kept.append(char)
    return "".join(kept)


@cache
def _compile_runs() -> re.Pattern[str]:
    """Return a pattern for runs that may have too many marks. It takes all characters above U+FFFF, which is faster."""
    marks = "".join(char for char in map(chr, range(0x300, 0x10000)) if category(char) in (*_MARKS, "Cf"))
    return re.compile(f"[{marks}\U00010000-\U0010ffff]{{{_MAX_IN_ONE_PLACE + 1},}}")
