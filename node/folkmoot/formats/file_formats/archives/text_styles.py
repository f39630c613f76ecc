"""Keep formatting that changes the meaning of a text in plain text: struck-out words, raised digits, ticks, numbers."""

import re
from typing import Final, NamedTuple

from folkmoot.support.white_space import collapse_spaces

_STRIKE_START = "\ufdd0"
_STRIKE_END = "\ufdd1"
"""Unicode noncharacters that surround struck-out text until `finish_text` has joined its pieces."""
_STRIKE_MARK: Final = re.compile(f"([{_STRIKE_START}{_STRIKE_END}])")
_RAISED: Final = str.maketrans("0123456789", "⁰¹²³⁴⁵⁶⁷⁸⁹")
_LOWERED: Final = str.maketrans("0123456789", "₀₁₂₃₄₅₆₇₈₉")
_SYMBOL_FONTS: Final = {
    "wingdings": dict(
        zip(
            b"\xfb\xfc\xfd\xfe\x6f\x70\x71\x72\xa8\x78\x4a\x4b\x4c\x43\x44\xdf\xe0\xe7\xe8\xef\xf0\xd8\x6c\x6e\x9f\xa7",
            "✗✓☒☑☐☐☐☐☐☒☺😐☹👍👎←→←→⇦⇨➢●■•▪",
            strict=True,
        )
    ),
    "wingdings 2": dict(zip(b"\x4f\x50\x51\x52\x53\x54\xa3\x2a", "✗✓☒☑☒☒☐☐", strict=True)),
    "webdings": dict(zip(b"\x61\x72\x63", "✓✗☐", strict=True)),
    "symbol": {
        **{code: chr(code) for code in b"!#%&()+,./0123456789:;<=>?[]_{|}"},
        **dict(
            zip(
                b"\x2d\xa3\xb3\xb1\xb4\xb8\xb9\xbb\xb0\xb7\xae\xac\xde\xd6\xa0\x6d\x44\x53",
                "−≤≥±×÷≠≈°•→←⇒√€μΔΣ",
                strict=True,
            )
        ),
    },
}
"""Fonts that have pictures in the place of letters -> the code of each common picture -> its Unicode character."""
_SYMBOL_AREA: Final = range(0xF000, 0xF100)
"""The private characters that office programs also use for the codes of such fonts."""
_ROMAN: Final = tuple(
    zip(
        (1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1),
        ["m", "cm", "d", "cd", "c", "xc", "l", "xl", "x", "ix", "v", "iv", "i"],
        strict=True,
    )
)
MAX_LABEL: Final = 40
"""The most characters in the label of a list item. A label is stored once, but repeated for every item."""


class TextStyle(NamedTuple):
    """The formatting of a piece of text.

    position: `super` for raised text, `sub` for lowered text.
    """

    is_struck: bool = False
    is_hidden: bool = False
    position: str = ""
    font: str = ""

    def apply(self, text: str) -> str:
        """Return a text in this style, for `finish_text`. Unknown pictures of a symbol font become U+FFFD."""
        if self.is_hidden or not text:
            return ""
        if (symbols := _SYMBOL_FONTS.get(self.font.lower())) is not None:
            text = "".join(_convert_symbol(character, symbols) for character in text)
        if self.position in ("super", "sub"):
            text = text.translate(_RAISED if self.position == "super" else _LOWERED)
        return f"{_STRIKE_START}{text}{_STRIKE_END}" if self.is_struck else text


def _convert_symbol(character: str, symbols: dict[int, str]) -> str:
    code = ord(character)
    if character in " \t\n" or (code > 0xFF and code not in _SYMBOL_AREA):
        return character
    return " " if code & 0xFF == 0x20 else symbols.get(code & 0xFF, "\ufffd")


def finish_text(text: str) -> str:
    """Put `~~` around the struck-out words of each line, and remove spaces at the ends of lines."""
    parts = []
    depth = 0
    for part in _STRIKE_MARK.split(text.replace(_STRIKE_END + _STRIKE_START, "")):
        if part in (_STRIKE_START, _STRIKE_END):
            depth = max(0, depth + (1 if part == _STRIKE_START else -1))
        else:
            parts.append("\n".join(map(_mark_line, part.split("\n"))) if depth else part)
    return re.sub(r"\n{3,}", "\n\n", "\n".join(line.rstrip() for line in "".join(parts).split("\n")))


def _mark_line(line: str) -> str:
    words = line.strip()
    return line.replace(words, f"~~{words}~~", 1) if words else line


def format_number(number: int, style: str) -> str:
    """Return the number of a list item in a style that is named after its first number: `a`, `A`, `i`, `I` or `01`.

    Other styles, and numbers that a style cannot show, give digits.
    """
    if style in ("a", "A") and 0 < number <= 26 * 5:
        return chr(ord(style) + (number - 1) % 26) * ((number + 25) // 26)
    if style in ("i", "I") and 0 < number < 4000:
        letters = ""
        for value, symbol in _ROMAN:
            repeats, number = divmod(number, value)
            letters += symbol * repeats
        return letters if style == "i" else letters.upper()
    return f"{number:02}" if style == "01" else str(number)


def format_row(cells: list[str]) -> str:
    """Return a row of a table as one line, with ` | ` between its cells."""
    return " | ".join(collapse_spaces(cell) for cell in cells) + "\n"
