"""Convert a person's key to 24 recovery words (BIP 39), which contain the 32-byte seed and a checksum, and back.

`node/web/static/recovery_words.js` does the same for the pages.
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

from node.errors import Refused

LANGUAGES = tuple(sorted(Mnemonic.list_languages()))
"""The languages that have a list of recovery words."""
WORD_COUNT = 24
"""The number of recovery words for a key's seed of 32 bytes."""

_LIST_LENGTH: Final = 2048  # words in a list
_PREFIX_LENGTH: Final = 4  # letters that are enough to identify a word
_MAX_COMBINATIONS: Final = (
    4096  # combinations to try if words were shortened too much: in Turkish and Russian four letters can mean two words
)
_MAX_NAMED_WORDS: Final = 3  # wrong words that a message names
# A Chinese word is one character, and people write them without spaces.
_WORD_OR_NUMBER: Final = re.compile(r"[\u4e00-\u9fff]|[^\W\d_\u4e00-\u9fff]+|\d+")


def seed_to_words(seed: bytes, language: str = "english") -> str:
    """Return the 24 words for `seed` (32 bytes), in one of `LANGUAGES`. Raises `Refused` for another language."""
    return _compose_letters(Mnemonic(_select_languages(language)[0]).to_mnemonic(seed))


def seed_to_numbers(seed: bytes) -> list[int]:
    """Return the 24 recovery words that encode a key's seed as numbers: their positions in the word list, 1 to 2048.

    The numbers are the same in every language.
    """
    bits = int.from_bytes(seed + sha256(seed).digest()[:1])
    return [(bits >> 11 * place) % _LIST_LENGTH + 1 for place in reversed(range(WORD_COUNT))]


def words_to_seed(words: str, language: str | None = None) -> bytes:
    """Return the 32-byte seed that the typed recovery words encode.

    Capitals, missing accents, words shortened to four letters, other text around them, and numbers instead of words are
    accepted. Raises `Refused` with the words that are wrong, and what they may have been.

    language: the language of the words, or None to detect it.
    """
    given = split_words(words)
    lists = {name: _load_word_list(name) for name in _select_languages(language)}
    # The intended language is that of most words, or English if that is not clear.
    meant = max(
        lists, key=lambda name: (sum(bool(_find_positions(one, lists[name])) for one in given), name == "english")
    )
    given = _remove_heading(given, lists[meant])
    if len(given) != WORD_COUNT:
        raise Refused(
            "words-count", f"These are {len(given)} words, but a key has {WORD_COUNT}. Enter all of them, in order."
        )
    seeds = {seed for known in lists.values() for seed in _list_possible_seeds(given, known)}
    if len(seeds) == 1:
        return seeds.pop()
    if seeds:
        raise Refused("words-ambiguous", "These words are a key in two languages. Choose one with --language.")
    raise _build_typing_error(given, lists[meant])


def split_words(text: str) -> list[str]:
    """Return the recovery words in what someone typed, without their numbers and other characters.

    If there are only numbers, return these, since they can replace the words.
    """
    items = _WORD_OR_NUMBER.findall(_normalize(text.replace("\u200b", " ")))
    places, rest = items[::2], items[1::2]
    # If each word has its number before it, they may also be in columns.
    if len(places) == len(rest) and all(map(str.isdecimal, places)):
        ordered = sorted(zip(map(int, places), rest, strict=True))
        if [place for place, _ in ordered] == list(range(1, len(rest) + 1)):
            return [one for _, one in ordered]
    return [one for one in items if not one.isdecimal()] or items


def _normalize(text: str) -> str:
    """Return a text in lower case and without accents, so that it is the same however it was typed.

    The Turkish dotless "i" becomes an ordinary one.
    """
    apart = unicodedata.normalize("NFKD", text).lower()
    return "".join(letter for letter in apart if unicodedata.category(letter) not in ("Mn", "Cf")).replace("ı", "i")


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

    shown: the words as they are displayed.
    plain: the same words in lower case and without accents, for comparing.
    begun: the first letters of words -> the positions of all words that begin with them.
    """

    shown: Sequence[str]
    plain: Sequence[str]
    begun: Mapping[str, Sequence[int]]


@cache
def _load_word_list(language: str) -> _WordList:
    shown = Mnemonic(language).wordlist
    plain, begun = [_normalize(word) for word in shown], defaultdict[str, list[int]](list)
    for place, word in enumerate(plain):
        begun[word[:_PREFIX_LENGTH]].append(place)
    return _WordList([_compose_letters(word) for word in shown], plain, dict(begun))


def _find_positions(typed: str, word_list: _WordList) -> list[int]:
    """Return the positions in the word list that a typed word can mean, an exact match first.

    There are several if it was shortened too much, and none if it is wrong.
    """
    if typed.isdecimal():
        return [int(typed) - 1] if 1 <= int(typed) <= _LIST_LENGTH else []
    found = [
        place for place in word_list.begun.get(typed[:_PREFIX_LENGTH], ()) if word_list.plain[place].startswith(typed)
    ]
    return sorted(found, key=lambda place: word_list.plain[place] != typed)


def _remove_heading(typed_words: list[str], word_list: _WordList) -> list[str]:
    """Return the typed words without a heading before them or a line after them, such as "My recovery phrase:"."""
    more = len(typed_words) - WORD_COUNT
    for heading, rest in (
        ((typed_words[:more], typed_words[more:]), (typed_words[WORD_COUNT:], typed_words[:WORD_COUNT]))
        if more > 0
        else ()
    ):
        if not all(_find_positions(one, word_list) for one in heading):
            return rest
    return typed_words


def _decode_seed(places: Sequence[int]) -> bytes | None:
    """Return the seed that 24 recovery words encode, or None if the checksum is wrong.

    places: the index of each word in the word list.
    """
    bits = 0
    for place in places:
        bits = bits << 11 | place
    seed = (bits >> 8).to_bytes(32)
    return seed if sha256(seed).digest()[0] == bits & 0xFF else None


def _list_possible_seeds(typed_words: Sequence[str], word_list: _WordList) -> list[bytes]:
    """Return the seeds that the typed words can mean. If they are not shortened, that is at most one."""
    found = [_find_positions(one, word_list) for one in typed_words]
    if not all(found):
        return []
    whole = _decode_seed([places[0] for places in found])
    if whole or prod(map(len, found)) > _MAX_COMBINATIONS:
        return [whole] if whole else []
    return [seed for places in product(*found) if (seed := _decode_seed(places))]


class _Guess(NamedTuple):
    far: int
    rest: int
    word: int


def _build_typing_error(typed_words: Sequence[str], word_list: _WordList) -> Refused:
    """Return an error that names the wrong words, and what they may have been."""
    places = [next(iter(_find_positions(one, word_list)), None) for one in typed_words]
    wrong = [position for position, place in enumerate(places) if place is None]
    if not wrong:
        together = "All words are in the list, but together they are not a key: one is wrong, or two are swapped."
        return Refused(
            "words-checksum",
            " ".join([together, *_list_possible_slips(typed_words, [one or 0 for one in places], word_list)]),
        )
    if 2 * len(wrong) > WORD_COUNT:
        return Refused(
            "words-unknown",
            "Most of these words are not in any list. If a browser translated them when they were written down, enter the English words.",
        )
    told = []
    for position in wrong[:_MAX_NAMED_WORDS]:
        typed = typed_words[position]
        fitting: Sequence[int] = range(_LIST_LENGTH)
        if len(wrong) == 1:  # the checksum excludes most words
            fitting = [one for one in fitting if _decode_seed([one if place is None else place for place in places])]
        guess = min((_rate_guess(typed, word_list.plain[one], one) for one in fitting), default=None)
        likely = guess is not None and not typed.isdecimal() and 2 * guess.far <= len(typed)
        unknown = f"Word {position + 1}, {_compose_letters(typed)!r}, is not in the word list"
        told.append(
            f"{unknown}: do you mean {word_list.shown[guess.word]!r}?"
            if guess and likely
            else f"{unknown}. Check your paper again."
        )
    return Refused("words-unknown", " ".join(told))


def _list_possible_slips(typed_words: Sequence[str], positions: list[int], word_list: _WordList) -> Iterator[str]:
    """Yield hints such as "Are words 3 and 4 swapped?" for recovery words whose checksum is wrong.

    Each names one mistake that would explain it: two adjacent words were swapped, or one letter is wrong.

    positions: the index of each typed word in the word list.
    """
    for first in range(WORD_COUNT - 1):
        swapped = [*positions[:first], positions[first + 1], positions[first], *positions[first + 2 :]]
        if positions[first] != positions[first + 1] and _decode_seed(swapped):
            yield f"Are words {first + 1} and {first + 2} swapped?"
    for position, typed in enumerate(typed_words):
        for place, word in enumerate(word_list.plain):
            if abs(len(word) - len(typed)) > 1 or typed.isdecimal() or place == positions[position]:
                continue
            if _count_typing_errors(typed, word) == 1 and _decode_seed(
                [*positions[:position], place, *positions[position + 1 :]]
            ):
                yield f"Is word {position + 1} {word_list.shown[place]!r}, and not {word_list.shown[positions[position]]!r}?"


def _rate_guess(typed: str, word: str, place: int) -> _Guess:
    """Return a sort key for `word` as a correction of the mistyped word `typed`. More likely words sort first.

    Words are compared by the typing errors that turn the word or its beginning into `typed`, then by those for the
    whole word, then by `place`.

    place: the position of `word` in the list of recovery words.
    """
    whole = _count_typing_errors(typed, word)
    return _Guess(min(whole, _count_typing_errors(typed, word[: len(typed)])), whole, place)


def _count_typing_errors(one: str, other: str) -> int:
    """Return how many typing errors turn one word into the other.

    An error is a letter that is wrong, missing, added, or swapped with the next one.
    """
    before: list[int] = []
    row = list(range(len(other) + 1))
    for at, letter in enumerate(one, 1):
        last, before, row = before, row, [at]
        for place, wanted in enumerate(other, 1):
            best = min(before[place] + 1, row[-1] + 1, before[place - 1] + (letter != wanted))
            if at > 1 and place > 1 and letter == other[place - 2] and one[at - 2] == wanted:
                best = min(best, last[place - 2] + 1)
            row.append(best)
    return row[-1]
