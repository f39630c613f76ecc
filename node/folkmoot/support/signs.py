"""Find the signs in a name that carry meaning, such as those in `-3 %` and `👎`, as opposed to its punctuation."""

import re
import unicodedata
from typing import Final

from folkmoot.support.unicode_forms import normalize

_DASHES: Final = dict.fromkeys(map(ord, "\u2010\u2011\u2012\u2013\u2014\u2212"), "-")
_SKIN_TONES: Final = "\U0001f3fb\U0001f3fc\U0001f3fd\U0001f3fe\U0001f3ff"
_OTHER_SIGNS: Final = frozenset(f"%‰\u066a#*{_SKIN_TONES}")
"""Signs that are not in Unicode's categories of mathematical, currency and other symbols."""
_MINUS: Final = re.compile(r"-(?=[^\w.,]{0,3}[.,]?\d)|(?<=\w)-(?!\w)")
"""A dash before a number, or at the end of a word, as in `-€5` and `A-`. Between words, it is punctuation."""
_NUMBER_SEPARATOR: Final = re.compile(r"(?<!\w)[.,](?=\d)|(?<=\d)[.,:/\u2044\u066b](?=\d)")


def list_signs(text: str) -> set[str]:
    """Return the symbols, emoji and minus signs in a text."""
    plain = normalize_signs(text)
    return {plain[index] for index in _find_signs(plain)}


def spell_out_signs(text: str) -> str:
    """Replace each sign, and each separator in a number, with a word of its own: `+3` becomes ` sign43 3`.

    Texts that differ in these then still differ when only their words are compared.
    """
    plain = normalize_signs(text)
    indexes = _find_signs(plain) | {match.start() for match in _NUMBER_SEPARATOR.finditer(plain)}
    return "".join(f" sign{ord(char)} " if index in indexes else char for index, char in enumerate(plain))


def normalize_signs(text: str) -> str:
    """Return `text` with the plain form of each sign, and `-` for each kind of dash."""
    return normalize("NFKC", text).translate(_DASHES)


def _find_signs(text: str) -> set[int]:
    symbols = {
        index
        for index, char in enumerate(text)
        if char in _OTHER_SIGNS or unicodedata.category(char) in ("Sm", "Sc", "So")
    }
    return symbols | {match.start() for match in _MINUS.finditer(text)}
