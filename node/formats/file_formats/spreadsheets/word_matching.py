"""Compare the words in tables without regard to case, accents and punctuation."""

from __future__ import annotations

import unicodedata
from functools import lru_cache

from node.support.name_matching import split_words
from node.support.text_files import normalize_digits

_SIMILAR_LETTERS = str.maketrans({"ø": "o", "ł": "l", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe", "ـ": "", "ى": "ي"})
"""Letters that are not composed of a letter and an accent -> the letters that people use instead."""
_ACCENTS = frozenset((*range(27, 36), 202, 220, 230))
"""Unicode combining classes of accents on Latin, Greek and Cyrillic letters, and of Arabic vowels and hamza."""

_OPTIONAL_MARKS = frozenset((1, 7, *range(10, 37), *range(200, 241)))
"""Unicode combining classes of marks that people often omit: accents, and Arabic and Hebrew vowels.

The others change the word, for example in Hindi and Thai.
"""


@lru_cache(20_000)
def normalize_words(text: str) -> str:
    """Return ``text`` in lower case, without accents and punctuation: ``E-Mail-Adresse`` becomes ``e mail adresse``."""
    letters = unicodedata.normalize("NFKD", text.casefold().translate(_SIMILAR_LETTERS))
    if not letters.isascii():
        letters = normalize_digits("".join(c for c in letters if unicodedata.combining(c) not in _OPTIONAL_MARKS))
    return " ".join(split_words(letters))


def remove_accents(text: str) -> str:
    """Return ``text`` in lower case, without the accents that people often omit.

    Marks that turn a letter into a different one are kept.
    """
    letters = unicodedata.normalize("NFD", text.casefold().translate(_SIMILAR_LETTERS))
    return unicodedata.normalize("NFC", "".join(c for c in letters if unicodedata.combining(c) not in _ACCENTS))


def split_joined_words(text: str) -> str:
    """Split identifiers such as ``pollID`` and ``RowNumber`` into words."""
    result = text[:1]
    for before, letter, after in zip(text, text[1:], f"{text[2:]} ", strict=False):
        starts_word = letter.isupper() and (before.islower() or (before.isupper() and after.islower()))
        result += f" {letter}" if starts_word else letter
    return result


def parse_phrases(text: str) -> frozenset[str]:
    """Return the phrases in a text, separated by |, each in lower case, without accents and punctuation."""
    return frozenset(filter(None, map(normalize_words, text.split("|"))))
