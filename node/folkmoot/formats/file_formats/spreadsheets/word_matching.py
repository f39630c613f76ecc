"""Compare the words in tables without regard to case, accents and punctuation."""

from __future__ import annotations

import unicodedata
from functools import lru_cache

from folkmoot.support.name_matching import split_words
from folkmoot.support.spellings import SIMILAR_LETTERS, simplify_spelling
from folkmoot.support.unicode_forms import normalize

_ACCENTS = frozenset((*range(27, 36), 202, 220, 230))
"""Unicode combining classes of accents on Latin, Greek and Cyrillic letters, and of Arabic vowels and hamza."""


@lru_cache(20_000)
def normalize_words(text: str) -> str:
    """Return ``text`` in lower case, without accents and punctuation: ``E-Mail-Adresse`` becomes ``e mail adresse``."""
    return " ".join(split_words(normalize("NFKD", simplify_spelling(text))))


def remove_accents(text: str) -> str:
    """Return ``text`` in lower case, without the accents that people often omit.

    Marks that turn a letter into a different one are kept.
    """
    letters = normalize("NFD", text.casefold().translate(SIMILAR_LETTERS))
    return normalize("NFC", "".join(c for c in letters if unicodedata.combining(c) not in _ACCENTS))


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
