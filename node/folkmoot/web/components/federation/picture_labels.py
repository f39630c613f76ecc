"""Fit names into a picture. SVG neither wraps nor shortens text, and the node does not know the reader's font."""

import unicodedata
from collections.abc import Sequence
from typing import Final

from folkmoot.support.unicode_forms import normalize

_FONTS: Final = ((14, ""), (12, "small"), (11, "tiny"))
"""Font sizes in pixels, with their classes in 9-federation.css."""
_SHORT_BEGINNING: Final = 4
"""After a shared beginning of up to this many letters, enough of the rest still fits."""


def estimate_width(text: str, size: float) -> float:
    """Return about how wide a text is in a bold system font of this size, erring on the wide side."""
    return size * sum(map(_estimate_letter, normalize("NFKD", text)))


def _estimate_letter(letter: str) -> float:
    if unicodedata.combining(letter):
        return 0
    if unicodedata.east_asian_width(letter) in "WF":
        return 1.25
    if letter in "mwMW@%æœÆŒжмфшщыюЖМФШЩЫЮسشصض—":
        return 1
    if letter in " .,:;!'’iıjlIا":
        return 0.33
    if letter in "frt-()":
        return 0.46
    return 0.76 if letter.isupper() else 0.64


def shorten(text: str, width: float, size: float) -> str:
    """Return the text if it fits into `width` at this font size, or else its beginning and an ellipsis."""
    if estimate_width(text, size) <= width:
        return text
    end = 1
    while estimate_width(f"{text[: end + 1]}…", size) <= width:
        end += 1
    return f"{text[:end].rstrip()}…"


def wrap_name(name: str, width: float) -> list[tuple[str, str]]:
    """Return a name as one or two lines for a circle that is `width` wide, each with the class of its font size."""
    for size, font in _FONTS:
        if estimate_width(name, size) <= width:
            return [(name, font)]
    size, font = _FONTS[-1]
    first, _, rest = name.replace("-", "- ", 0 if " " in name else 1).partition(" ")
    if not rest:
        return [(shorten(name, width, size), font)]
    return [(shorten(first, width - 6, size), font), (shorten(rest, width, size), font)]


def omit_shared_words(names: Sequence[str]) -> list[str]:
    """Drop the first words of long names that begin alike, which could not be told apart once they are shortened."""
    split = [name.split() for name in names]
    shortened = []
    for name, words in zip(names, split, strict=True):
        shared = 0
        while shared + 1 < len(words) and sum(other[: shared + 1] == words[: shared + 1] for other in split) > 1:
            shared += 1
        is_long = len(" ".join(words[:shared])) > _SHORT_BEGINNING
        shortened.append("…" + " ".join(words[shared:]) if is_long else name)
    return shortened
