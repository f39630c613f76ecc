"""Reveal the invisible marks with which a page could show 109 where 901 is signed.

A finished page mixes members' words with our own sentences, amounts and dates, which need such marks too. So a mark is
judged by what stands around it. `static/base/direction_marks.js` has the same rule for what scripts write.

A gap is all that stands between two letters.
"""

import re
from collections.abc import Iterator
from typing import Final

from folkmoot.formats.texts.invisible import FLAG, format_code_point

_CONTROLS: Final = "\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u202d\u202e\U000e0000-\U000e007f"
_MARKS: Final = "\u061c\u200e\u200f\u202a-\u202c\u2066-\u2069"
_RIGHT_MARKS: Final = "\u061c\u200f\u202b\u2067"
_NOT_LETTER: Final = r"[\W\d_\u115f\u1160\u3164\uffa0]"
"""The four Hangul fillers count as letters in Unicode, but have no shape."""

CONTROL_OR_MARK: Final = re.compile(f"[{_CONTROLS}{_MARKS}]")
"""A text without a match has nothing to reveal."""
_CONTROL: Final = re.compile(f"({FLAG})|[{_CONTROLS}]")
_MARK: Final = re.compile(f"[{_MARKS}]")
_RIGHT_LETTER: Final = re.compile(
    r"[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\U00010800-\U00010fff\U0001e800-\U0001efff](?<![\W\d])"
)
_GAP: Final = re.compile(f"{_NOT_LETTER}+")
_NUMBER: Final = re.compile(r"\d+(?:[.,:/٫٬]\d+)*")
_INSIDE_NUMBER: Final = re.compile(rf"\d(?:(?![\d \n%€$£]){_NOT_LETTER})+(?=\d)")
_ARABIC_DATE: Final = re.compile(r"\d\d?\u200f/\d\d?\u200f/\d{4}")
_WINDOWS_DATE_OR_TIME: Final = re.compile(
    r"\u200e?[0-9]{1,4}(?:\u200e?[/.-]\u200e?[0-9]{1,4}){2}"
    r"|(?:\u200e[0-9]{1,2}, )?\u200e[0-9]{4}"  # the day and year after a month's name
    r"|\u200f\u200e(?=[0-9]{1,2}[:.][0-9]{2})"
)
"""As Windows copies them. Without their marks, they are shown as if they had been typed."""
_USUAL_FORMS: Final = (
    r"\u2068(?!(?:[^\w\u200e\u200f\u2068\u2069]|[\d_])+(?:\u2069|$))",  # isolated words
    r"\u200e(?=\u2068)",  # a sentence that begins with them
    r"[\u202c\u2069]",  # the end of an isolated or embedded part
    rf"[\u202b\u2067](?={_RIGHT_LETTER.pattern})",  # pasted Arabic or Hebrew
    r"[\u200e\u202a\u2066](?=[-+−]\d)",  # a signed number, or a telephone number
    r"\u200e[%٪]\u200e",
)
_ARABIC_FORMS: Final = (
    r"\u200f(?=\u2068)",
    r"\u200f(?=\u200e?[-+−]?\d[\d.,٫٬]*\xa0[A-Za-z$£¥\u0e3f\u20a0-\u20c0\u0621-\u064a])",  # an amount of money
)
_USUAL: Final = {"ltr": re.compile("|".join(_USUAL_FORMS)), "rtl": re.compile("|".join(_USUAL_FORMS + _ARABIC_FORMS))}
"""The ordinary uses of marks, by the direction of the page."""


def reveal_marks(text: str, direction: str = "ltr", *, is_among_right: bool = False) -> str:
    """Replace control characters, and the direction marks that could mislead, with their code points.

    The marks of a pasted date or time are left out instead.

    direction: that of the page's language.
    is_among_right: whether the text is part of a paragraph that has right-to-left letters.
    """
    if not CONTROL_OR_MARK.search(text):
        return text
    text = _WINDOWS_DATE_OR_TIME.sub(lambda pasted: _MARK.sub("", pasted[0]), text)
    has_right = is_among_right or bool(_RIGHT_LETTER.search(text))
    places = set(_find_misleading(text, direction, has_right))
    if places:
        text = _MARK.sub(lambda mark: format_code_point(mark[0]) if mark.start() in places else mark[0], text)
    return _CONTROL.sub(lambda control: control[1] or format_code_point(control[0]), text)


def _find_misleading(text: str, direction: str, has_right: bool) -> Iterator[int]:
    """Yield the positions of marks that split a number, could swap numbers, or turn left-to-right text around."""
    is_mixed = has_right or direction == "rtl"
    dates = _find_marks(_ARABIC_DATE, text) if is_mixed else set()
    yield from _find_marks(_INSIDE_NUMBER, text) - dates
    unusual = _find_marks(_MARK, text) - _find_marks(_USUAL[direction], text) - dates
    if not has_right:
        yield from (place for place in unusual if text[place] in _RIGHT_MARKS)
    if is_mixed and unusual:
        for gap in _GAP.finditer(text):
            if len(_NUMBER.findall(gap[0])) > 1 and not _keeps_direction(gap):
                yield from unusual.intersection(range(*gap.span()))


def _find_marks(pattern: re.Pattern[str], text: str) -> set[int]:
    """Return the positions of the marks inside a pattern's matches."""
    return {mark.start() for found in pattern.finditer(text) for mark in _MARK.finditer(text, *found.span())}


def _keeps_direction(gap: re.Match[str]) -> bool:
    """Return whether a gap's marks only repeat the direction that a right-to-left letter has given it."""
    letter = gap.start() - 1 if gap.start() else gap.end()
    return set(_MARK.findall(gap[0])) == {"\u200f"} and bool(_RIGHT_LETTER.match(gap.string, letter))
