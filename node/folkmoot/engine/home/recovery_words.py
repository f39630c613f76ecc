"""Convert a person's key to 24 recovery words (BIP 39), which contain the 32-byte seed and a checksum, and back.

`node/folkmoot/web/static/keys/recovery_words.js` does the same for the pages.
"""

import re
import unicodedata
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from hashlib import sha256
from itertools import product
from math import prod
from typing import Final, NamedTuple

from mnemonic import Mnemonic

from folkmoot.errors import Refused

LANGUAGES = tuple(sorted(Mnemonic.list_languages()))
"""The languages that have a list of recovery words."""
WORD_COUNT = 24
"""The number of recovery words for a key's seed of 32 bytes."""

_LIST_LENGTH: Final = 2048
"""The number of words in a word list."""
_PREFIX_LENGTH: Final = 4
"""The number of letters that are enough to identify a word."""
_MAX_COMBINATIONS: Final = 4096
"""The maximum number of combinations to try if words were shortened too much.

In Turkish and Russian, four letters can stand for two words.
"""
_MAX_NAMED_WORDS: Final = 3
"""The maximum number of wrong words that an error message names."""
# A Chinese word is one character, and people write them without spaces.
_WORD_OR_NUMBER: Final = re.compile(r"[\u4e00-\u9fff]|[^\W\d_\u4e00-\u9fff]+|\d+")


def seed_to_words(seed: bytes, language: str = "english") -> str:
    """Encode the 32-byte seed of a person's key as 24 recovery words (BIP 39), in one string.

    language: one of `LANGUAGES`. Raises `Refused` for any other.
    """
    return _compose_letters(Mnemonic(_select_languages(language)[0]).to_mnemonic(seed))


def seed_to_numbers(seed: bytes) -> list[int]:
    """Return the 24 recovery words that encode a key's seed as numbers: their positions in the word list, 1 to 2048.

    The numbers are the same in every language.
    """
    bits = int.from_bytes(seed + sha256(seed).digest()[:1])
    return [(bits >> 11 * index) % _LIST_LENGTH + 1 for index in reversed(range(WORD_COUNT))]


def words_to_seed(words: str, language: str | None = None) -> bytes:
    """Return the 32-byte seed that the typed recovery words encode.

    Capitals, missing accents, words shortened to four letters, other text around them, and numbers instead of words are
    accepted. Raises `Refused` with the words that are wrong, and what they may have been.

    language: the language of the words, or None to detect it.
    """
    lists = {name: _load_word_list(name) for name in _select_languages(language)}
    typed, detected = _read_phrase(words, language)
    if len(typed) != WORD_COUNT:
        raise Refused(
            "words-count",
            f"A key has {WORD_COUNT} recovery words, but you entered {len(typed)}. Enter all of them, in order.",
        )
    seeds = {seed for word_list in lists.values() for seed in _list_possible_seeds(typed, word_list)}
    if len(seeds) == 1:
        return seeds.pop()
    if seeds:
        raise Refused(
            "words-ambiguous", "These recovery words are valid in more than one language. Choose one with --language."
        )
    raise _build_typing_error(typed, detected)


def check_words(words: str, language: str | None = None) -> list[tuple[str, bool]]:
    """Return each word that `words_to_seed` reads in a text, and whether it is in the word list."""
    typed, word_list = _read_phrase(words, language)
    return [(_compose_letters(word), bool(_find_positions(word, word_list))) for word in typed]


def _read_phrase(text: str, language: str | None) -> "tuple[list[str], _WordList]":
    """Return the words without a heading, and the list that has most of them, or the English one in doubt."""
    typed = split_words(text)
    lists = {name: _load_word_list(name) for name in _select_languages(language)}
    detected = max(
        lists, key=lambda name: (sum(bool(_find_positions(word, lists[name])) for word in typed), name == "english")
    )
    return _remove_heading(typed, lists[detected]), lists[detected]


def split_words(text: str) -> list[str]:
    """Return the recovery words in what someone typed, without their numbers and other characters.

    If there are only numbers, return these, since they can replace the words.
    """
    items = _WORD_OR_NUMBER.findall(_normalize(text.replace("\u200b", " ")))
    numbers = items[::2]
    rest = items[1::2]
    # Numbered words may have been written in columns, so sort them by their numbers.
    if len(numbers) == len(rest) and all(map(str.isdecimal, numbers)):
        ordered = sorted(zip(map(int, numbers), rest, strict=True))
        if [number for number, _ in ordered] == list(range(1, len(rest) + 1)):
            return [word for _, word in ordered]
    return [item for item in items if not item.isdecimal()] or items


def _normalize(text: str) -> str:
    """Return a text in lower case and without accents, so that it is the same however it was typed.

    The Turkish dotless "i" becomes an ordinary one.
    """
    decomposed = unicodedata.normalize("NFKD", text).lower()
    return "".join(char for char in decomposed if unicodedata.category(char) not in ("Mn", "Cf")).replace("ı", "i")


def _compose_letters(word: str) -> str:
    """Return a word in which each letter with an accent, and each Korean syllable, is a single character.

    The word lists store the parts as separate characters.
    """
    return unicodedata.normalize("NFC", word)


def _select_languages(language: str | None) -> tuple[str, ...]:
    if language is None:
        return LANGUAGES
    if language not in LANGUAGES:
        raise Refused(
            "words-language", f"There is no word list in {language!r}. Choose one of: {', '.join(LANGUAGES)}."
        )
    return (language,)


class _WordList(NamedTuple):
    """The recovery words of a language.

    display_words: the words as they are displayed.
    plain: the same words in lower case and without accents, for comparing.
    positions_by_prefix: the first letters of words -> the positions of all words that begin with them.
    """

    display_words: Sequence[str]
    plain: Sequence[str]
    positions_by_prefix: Mapping[str, Sequence[int]]


@cache
def _load_word_list(language: str) -> _WordList:
    shown = Mnemonic(language).wordlist
    plain = [_normalize(word) for word in shown]
    by_prefix = defaultdict[str, list[int]](list)
    for index, word in enumerate(plain):
        by_prefix[word[:_PREFIX_LENGTH]].append(index)
    return _WordList([_compose_letters(word) for word in shown], plain, dict(by_prefix))


def _find_positions(typed_word: str, word_list: _WordList) -> list[int]:
    """Return the positions in the word list that a typed word can mean, an exact match first.

    There are several if it was shortened too much, and none if it is wrong.
    """
    if typed_word.isdecimal():
        return [int(typed_word) - 1] if 1 <= int(typed_word) <= _LIST_LENGTH else []
    matches = [
        index
        for index in word_list.positions_by_prefix.get(typed_word[:_PREFIX_LENGTH], ())
        if word_list.plain[index].startswith(typed_word)
    ]
    return sorted(matches, key=lambda index: word_list.plain[index] != typed_word)


def _remove_heading(typed_words: list[str], word_list: _WordList) -> list[str]:
    """Return the typed words without a heading before them or a line after them, such as "My recovery phrase:"."""
    extra = len(typed_words) - WORD_COUNT
    for heading, rest in (
        ((typed_words[:extra], typed_words[extra:]), (typed_words[WORD_COUNT:], typed_words[:WORD_COUNT]))
        if extra > 0
        else ()
    ):
        if not all(_find_positions(word, word_list) for word in heading):
            return rest
    return typed_words


def _decode_seed(indexes: Sequence[int]) -> bytes | None:
    """Return the seed that 24 recovery words encode, or None if the checksum is wrong.

    indexes: the index of each word in the word list.
    """
    bits = 0
    for index in indexes:
        bits = bits << 11 | index
    seed = (bits >> 8).to_bytes(32)
    return seed if sha256(seed).digest()[0] == bits & 0xFF else None


def _list_possible_seeds(typed_words: Sequence[str], word_list: _WordList) -> list[bytes]:
    """Return the key seeds with a valid checksum that the typed recovery words can encode.

    There can only be several if words were shortened, so that they match more than one word in the list.
    """
    candidates = [_find_positions(word, word_list) for word in typed_words]
    if not all(candidates):
        return []
    best = _decode_seed([indexes[0] for indexes in candidates])
    if best or prod(map(len, candidates)) > _MAX_COMBINATIONS:
        return [best] if best else []
    return [seed for indexes in product(*candidates) if (seed := _decode_seed(indexes))]


class _Guess(NamedTuple):
    distance: int
    rest: int
    word: int


def _list_checksum_matches(indexes: Sequence[int | None]) -> list[int]:
    """Return the indexes of the words that give a correct checksum in place of the one unknown word, which is None."""
    matches: list[int] = []
    for candidate in range(_LIST_LENGTH):
        completed = [candidate if index is None else index for index in indexes]
        if _decode_seed(completed):
            matches.append(candidate)
    return matches


def _build_typing_error(typed_words: Sequence[str], word_list: _WordList) -> Refused:
    """Return the error for mistyped recovery words, which names the wrong words and suggests corrections."""
    indexes = [next(iter(_find_positions(word, word_list)), None) for word in typed_words]
    wrong = [position for position, index in enumerate(indexes) if index is None]
    if not wrong:
        message = "All words are in the list, but together they are not a key: one is wrong, or two are swapped."
        return Refused(
            "words-checksum",
            " ".join([message, *_suggest_corrections(typed_words, [known or 0 for known in indexes], word_list)]),
        )
    if 2 * len(wrong) > WORD_COUNT:
        return Refused(
            "words-unknown",
            "Most of these words are not in any list. If a browser translated them when they were written down, enter the English words.",
        )
    sentences = []
    for position in wrong[:_MAX_NAMED_WORDS]:
        typed = typed_words[position]
        candidates: Sequence[int] = range(_LIST_LENGTH)
        if len(wrong) == 1:  # The checksum excludes most words.
            candidates = _list_checksum_matches(indexes)
        guess = min(
            (_rate_guess(typed, word_list.plain[candidate], candidate) for candidate in candidates), default=None
        )
        is_likely = guess is not None and not typed.isdecimal() and 2 * guess.distance <= len(typed)
        unknown = f"Word {position + 1}, {_compose_letters(typed)!r}, is not in the word list"
        sentences.append(
            f"{unknown}: do you mean {word_list.display_words[guess.word]!r}?"
            if guess and is_likely
            else f"{unknown}. Check your paper again."
        )
    return Refused("words-unknown", " ".join(sentences))


def _suggest_corrections(typed_words: Sequence[str], positions: list[int], word_list: _WordList) -> Iterator[str]:
    """Yield hints such as "Are words 3 and 4 swapped?" for recovery words whose checksum is wrong.

    Each names one mistake that would explain it: two adjacent words were swapped, or one letter is wrong.

    positions: the index of each typed word in the word list.
    """
    for first in range(WORD_COUNT - 1):
        swapped = [*positions[:first], positions[first + 1], positions[first], *positions[first + 2 :]]
        if positions[first] != positions[first + 1] and _decode_seed(swapped):
            yield f"Are words {first + 1} and {first + 2} swapped?"
    for position, typed in enumerate(typed_words):
        for index, word in enumerate(word_list.plain):
            if abs(len(word) - len(typed)) > 1 or typed.isdecimal() or index == positions[position]:
                continue
            if _count_typing_errors(typed, word) == 1 and _decode_seed(
                [*positions[:position], index, *positions[position + 1 :]]
            ):
                yield f"Is word {position + 1} {word_list.display_words[index]!r}, and not {word_list.display_words[positions[position]]!r}?"


def _rate_guess(typed_word: str, word: str, index: int) -> _Guess:
    """Return a sort key for `word` as a correction of the mistyped word `typed_word`. More likely words sort first.

    Words are compared by the typing errors that turn the word or its beginning into `typed_word`, then by those for the
    whole word, then by `index`.

    index: the position of `word` in the list of recovery words.
    """
    errors = _count_typing_errors(typed_word, word)
    return _Guess(min(errors, _count_typing_errors(typed_word, word[: len(typed_word)])), errors, index)


def _count_typing_errors(typed_word: str, word: str) -> int:
    """Return how many typing errors turn one word into the other.

    An error is a letter that is wrong, missing, added, or swapped with the next one.
    """
    previous: list[int] = []
    row = list(range(len(word) + 1))
    for i, letter in enumerate(typed_word, 1):
        before_previous = previous
        previous = row
        row = [i]
        for j, wanted in enumerate(word, 1):
            best = min(previous[j] + 1, row[-1] + 1, previous[j - 1] + (letter != wanted))
            if i > 1 and j > 1 and letter == word[j - 2] and typed_word[i - 2] == wanted:
                best = min(best, before_previous[j - 2] + 1)
            row.append(best)
    return row[-1]
