"""Compare texts for searches, without regard to case, accents and other marks that people leave out when they type."""

import unicodedata
from bisect import bisect_right
from itertools import accumulate
from typing import Final

from node.name_matching import normalized_name

_OPTIONAL_MARKS: Final = frozenset((1, 7, *range(10, 37), *range(200, 241)))
"""Unicode combining classes of marks that people often omit: accents, the nukta, and Arabic and Hebrew vowels.

The others change the word, for example in Hindi, Japanese and Thai.
"""
_SIMILAR_LETTERS: Final = str.maketrans(
    {
        "ø": "o",
        "ł": "l",
        "đ": "d",
        "ħ": "h",
        "ı": "i",
        "æ": "ae",
        "œ": "oe",
        **dict(zip("ٱىیکة", "اييكه", strict=True)),
        **dict(zip("ךםןףץ", "כמנפצ", strict=True)),
        **dict.fromkeys(("\N{ARABIC TATWEEL}", *map(chr, range(0xFE00, 0xFE10))), ""),
    }
)
"""Variants of letters that Unicode does not split into a letter and a mark -> the letters that they match.

Characters that only change how others are drawn match nothing.
"""
_MAX_CACHED_LETTERS: Final = 1 << 15


class _SearchLetters(dict[int, str]):
    """A table for `str.translate` with the search form of each character, which is computed when first needed."""

    def __missing__(self, code: int) -> str:
        decomposed = unicodedata.normalize("NFKD", chr(code))
        kept = "".join(char for char in decomposed if unicodedata.combining(char) not in _OPTIONAL_MARKS)
        digits = "".join(str(unicodedata.decimal(char, char)) for char in kept)
        # Case folding also turns the Greek final sigma into the ordinary one.
        normalized = " " if digits.isspace() else normalized_name(digits).translate(_SIMILAR_LETTERS)
        if len(self) < _MAX_CACHED_LETTERS:
            self[code] = normalized
        return normalized


_LETTERS: Final = _SearchLetters()


def normalize_for_search(text: str) -> str:
    """Return `text` in lower case, without accents and similar optional marks, and with one space between words."""
    letters = text.lower() if text.isascii() else unicodedata.normalize("NFC", text).translate(_LETTERS)
    return " ".join(letters.split())


def find_word(text: str, word: str) -> tuple[int, int] | None:
    """Return where the first match of a word begins and ends in a text, with the marks on its letters, or None.

    text: in Unicode's composed form (NFC).
    word: a single word from `normalize_for_search`.
    """
    start = (text.lower() if text.isascii() else text.translate(_LETTERS)).find(word)
    if start < 0:
        return None
    if text.isascii():
        return start, start + len(word)
    ends = list(accumulate(len(_LETTERS[ord(letter)]) for letter in text))
    last = bisect_right(ends, start + len(word) - 1)
    return bisect_right(ends, start), bisect_right(ends, ends[last])
