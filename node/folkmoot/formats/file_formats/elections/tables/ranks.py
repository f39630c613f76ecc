"""Parse ranks as people write them: ``1``, ``1st``, ``2nd choice``, ``Erstwahl``, ``premier choix``, ``الخيار ٢``."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, split_joined_words

from .ordinal_words import CARDINALS, CHOICE_WORDS, FILLER_WORDS, LAST_WORDS, ORDINALS

MAX_PLACE = 1000
"""The highest number that can be a place. A higher one is a year or a house number."""

_TOKEN = re.compile(r"([0-9]+)(st|nd|rd|th|er|re|ere|eme|e|a|o|ste|te|de|inci|nci|uncu|ncu)?(?![^\W_])|[^\W_]+")
_WORD_AND_NUMBER = re.compile(r"([^\W\d_]+)([0-9]+)|([0-9]+)([^\W\d_]+)")
_CHINESE_ORDINAL = re.compile(r"第 *(\d+|[一二三四五六七八九十])")
_NUMERALS = "一二三四五六七八九十"
_OUT_OF = re.compile(r"(\d+[a-z]{0,4}) (?:of|von|sur|de|di|van|z|av|af|من) \d+")


class _Token(NamedTuple):
    """A word in a column heading or a cell.

    number: its numeric value, or None if it is not a number.
    ordinal: whether it is an ordinal such as ``second``, and so can only be a rank.
    """

    word: str
    number: int | None = None
    ordinal: bool = False


@lru_cache(10_000)
def _split_tokens(text: str) -> tuple[_Token, ...]:
    words = _CHINESE_ORDINAL.sub(_format_numeral, normalize_words(split_joined_words(text)))
    tokens: list[_Token] = []
    for match in _TOKEN.finditer(_OUT_OF.sub(r"\1", words)):
        if match[1] is None and match[0] in CARDINALS and tokens and tokens[-1].word in CHOICE_WORDS:
            tokens.append(_Token(match[0], CARDINALS[match[0]]))
        elif match[1] is None:
            tokens += _split_word(match[0])
        else:
            number = int(match[1]) if len(match[1]) < 6 else 0
            tokens.append(
                _Token(match[0], number, match[2] is not None) if 0 < number <= MAX_PLACE else _Token(match[0])
            )
    return tuple(tokens)


def _format_numeral(match: re.Match[str]) -> str:
    number = match[1] if match[1].isdecimal() else _NUMERALS.index(match[1]) + 1
    return f" {number}th "


def _split_word(word: str) -> list[_Token]:
    """Split a word that combines a rank and a term for a choice, such as ``erstwahl`` or ``rank1``, into two tokens.

    Any other word, such as ``first`` or the question code ``q1``, becomes a single token.
    """
    if word in ORDINALS:
        return [_Token(word, ORDINALS[word], ordinal=True)]
    if match := _WORD_AND_NUMBER.fullmatch(word):
        letters = match[1] or match[4]
        number = int((match[2] or match[3])[:6])
        if _is_choice_or_filler(letters) and 0 < number <= MAX_PLACE:
            return [_Token(letters), _Token(str(number), number)]
        return [_Token(word)]
    for cut in range(3, len(word) - 2):
        for ordinal, choice in ((word[:cut], word[cut:]), (word[cut:], word[:cut])):
            if ordinal in ORDINALS and choice in CHOICE_WORDS:
                return [_Token(ordinal, ORDINALS[ordinal], ordinal=True), _Token(choice)]
    return [_Token(word)]


def parse_place(text: str) -> int | None:
    """Parse a text that only names a rank: ``2nd choice`` gives 2. Return None for anything else, such as ``A 2``."""
    tokens = _split_tokens(text)
    numbers = {token.number for token in tokens if token.number is not None}
    if len(numbers) != 1 or any(token.number is None and not _is_choice_or_filler(token.word) for token in tokens):
        return None
    return numbers.pop()


def _is_choice_or_filler(word: str) -> bool:
    return word in CHOICE_WORDS or word in FILLER_WORDS


def find_contest(heading: str) -> str | None:
    """Return the words of a column heading without its rank: ``chair choice`` for ``Chair: first choice``.

    Return None if it has no number, or if its numbers count something else, as in ``Seat 2`` and ``Question 1``.
    """
    tokens = _split_tokens(heading)
    words = [token.word for token in tokens if token.number is None]
    numbers = [token for token in tokens if token.number is not None]
    if not numbers:
        return None
    is_rank = any(token.ordinal for token in numbers) or any(word in CHOICE_WORDS for word in words)
    # ``1`` is a place, but ``01.03.26`` is a day.
    if is_rank or (len(numbers) == 1 and all(word in FILLER_WORDS for word in words)):
        return " ".join(words)
    return None


def is_last_choice(heading: str) -> bool:
    """Return whether a column heading in a table of ballots means "last choice", as ``Last`` and ``Letzte Wahl`` do."""
    words = [token.word for token in _split_tokens(heading)]
    return any(word in LAST_WORDS for word in words) and (
        len(words) == 1 or any(word in CHOICE_WORDS for word in words)
    )


def list_places(headings: Sequence[str]) -> list[int] | None:
    """Return the rank that each heading names, or None unless together they are the ranks 1, 2, 3 and so on.

    Other numbers are ignored: ``Trip in 2026: 1st choice`` and ``Trip in 2026: 2nd choice`` are 1 and 2, and so are
    ``Choice 1 (45)`` and ``Choice 2 (50)``.
    """
    numbers = [[token.number for token in _split_tokens(heading) if token.number is not None] for heading in headings]
    ordinals = [[token.number for token in _split_tokens(heading) if token.ordinal] for heading in headings]
    for values in (ordinals, numbers):
        for column in zip(*values, strict=False):
            if sorted(filter(None, column)) == list(range(1, len(headings) + 1)):
                return [number for number in column if number is not None]
    if len(headings) > 1:
        shared = set.intersection(*map(set, numbers))
        unshared = [[number for number in values if number not in shared] for values in numbers]
        if unshared != numbers:
            return _list_single_numbers(unshared)
    return None


def _list_single_numbers(numbers: Sequence[Sequence[int]]) -> list[int] | None:
    """Return the ranks that column headings name, such as `[2, 1]` for `[[2], [1]]`.

    Return None unless each heading has only one distinct number, and together they are 1, 2, 3 and so on in any order.

    numbers: the numbers that were found in each heading.
    """
    ranks = [values[0] for values in numbers if len(set(values)) == 1]
    return ranks if sorted(ranks) == list(range(1, len(numbers) + 1)) else None
