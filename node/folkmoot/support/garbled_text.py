"""Judge whether a text was read in the wrong encoding, by the shapes of its words."""

import re
import unicodedata
from collections.abc import Iterable
from itertools import pairwise
from typing import Final

_WORD: Final = re.compile(r"[A-Za-z\x80-\U0010ffff]+")
_JOINERS: Final = "\N{NO-BREAK SPACE}\N{SOFT HYPHEN}’‘´–—·…،؛؟、。，（）"
"""What people write between two letters."""
_DEBRIS: Final = re.compile(r"[\u2500-\u259f]|\w[\u201a„†‡]|[™÷]\w|[À-ÿ]{5}")
"""The lines and blocks of DOS, signs on the wrong side of a letter, and another script read as accented letters."""
_MIN_GARBLED_SHARE: Final = 1 / 3
"""A wrong encoding spoils many words. An honest text has a few odd ones, such as a brand with a capital inside."""


def is_garbled(texts: Iterable[str]) -> bool:
    """Return whether many of the words that are not ASCII look misread, such as `J”rg`, `RenÚe` or `Jцrg`."""
    words = {word for text in texts for word in _WORD.findall(text) if not word.isascii()}
    odd = sum(map(_is_odd, words))
    return odd > 0 and odd >= _MIN_GARBLED_SHARE * len(words)


def _is_odd(word: str) -> bool:
    letters = [index for index, character in enumerate(word) if character.isalpha()]
    inner = word[letters[0] : letters[-1]] if letters else ""
    has_symbol = any(unicodedata.category(one)[0] not in "LM" and one not in _JOINERS for one in inner)
    return has_symbol or bool(_DEBRIS.search(word)) or any(_is_odd_pair(*pair) for pair in pairwise(word))


def _is_odd_pair(first: str, second: str) -> bool:
    """Return whether a small letter is followed by one of another script, or by a capital that is not ASCII.

    Banks write `MüLLER` and `STRAßE`, and mix Latin capitals with the Greek or Cyrillic ones that look alike.
    """
    if unicodedata.category(first) != "Ll":
        return False
    if unicodedata.category(second) == "Ll":
        return _get_script(first) != _get_script(second)
    return second.isupper() and not second.isascii()


def _get_script(letter: str) -> str:
    return unicodedata.name(letter).partition(" ")[0]
