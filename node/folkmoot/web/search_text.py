"""Compare texts for searches, without regard to case, accents and other marks that people leave out when they type."""

import re
import unicodedata
from bisect import bisect_right
from itertools import accumulate
from typing import Final

from folkmoot.support.spellings import PLAIN_LETTERS, simplify_spelling
from folkmoot.support.white_space import collapse_spaces

_PHRASE: Final = re.compile(r'(?<![a-zא-ת])"([^"]*)"')
"""Words in quotation marks. The same mark within a word, as in Hebrew abbreviations, does not begin a phrase."""
_WORD_BREAK: Final = re.compile(r"[ ;、。،]|,(?!\d)")
_MEANINGFUL_SIGNS: Final = "#%&§"


def normalize_for_search(text: str) -> str:
    """Return `text` in lower case, without accents and similar optional marks, and with one space between words."""
    return collapse_spaces(simplify_spelling(text))


def parse_query(query: str) -> list[str]:
    """Return the normalized terms that a text must contain: each phrase in quotation marks, and each other word.

    Punctuation around a term is left out, unless the query has nothing else.
    """
    normalized = normalize_for_search(query)
    terms = list[str]()
    for position, part in enumerate(_PHRASE.split(normalized)):
        terms += [part] if position % 2 else _WORD_BREAK.split(part)
    return [term for term in map(_strip_punctuation, terms) if term] or normalized.split()


def _strip_punctuation(term: str) -> str:
    signs = [char for char in term if unicodedata.category(char)[0] == "P" and char not in _MEANINGFUL_SIGNS]
    return term.strip("".join([" ", *signs]))


def find_word(text: str, word: str) -> tuple[int, int] | None:
    """Return where the first match of a word begins and ends in a text, with the marks on its letters, or None.

    text: in Unicode's composed form (NFC).
    word: a term from `parse_query`.
    """
    start = (text.lower() if text.isascii() else text.translate(PLAIN_LETTERS)).find(word)
    if start < 0:
        return None
    if text.isascii():
        return start, start + len(word)
    ends = list(accumulate(len(PLAIN_LETTERS[ord(letter)]) for letter in text))
    last = bisect_right(ends, start + len(word) - 1)
    return bisect_right(ends, start), bisect_right(ends, ends[last])
