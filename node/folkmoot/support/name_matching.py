"""Find the items that a typed name can refer to: councils, people, texts, ballots and options."""

import re
import unicodedata
from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache
from typing import Final, TypeVar

from folkmoot.support.signs import list_signs, spell_out_signs
from folkmoot.support.spellings import simplify_spelling
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces

_T = TypeVar("_T")
LATEST_WORDS: Final = ("last", "latest", "the last one", "the latest")
"""The words with which people name the newest item of its kind."""
_ID_PREFIXES: Final = ("bafyrei", "did:key:", "z6Mk")
"""The prefixes of ids and keys."""
_PUNCTUATION: Final = str.maketrans("\u2018\u2019\u02bc\u201c\u201d\u201e\u2010\u2011\u2013\u2014", "'''\"\"\"----")
"""Characters that phones and word processors use in place of those on the keyboard."""
_DIGRAPHS: Final = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue", "ø": "oe", "å": "aa"})
_VOWEL_POINTS: Final = range(10, 36)
"""Unicode combining classes of the vowel marks of Hebrew and Arabic, which ordinary spelling leaves out."""
_MIN_ID_LENGTH: Final = 4
"""The fewest characters of an id, after its prefix, that no word matches by chance."""
_MAX_CACHED_LENGTH: Final = 100
"""The longest text whose normalized form is cached, in characters. Most titles are shorter."""
_VARIATION_SELECTORS: Final = frozenset(map(chr, range(0xFE00, 0xFE10)))
"""Characters that select the style in which another one is drawn."""


def normalized_name(text: str) -> str:
    """Return `text` in the form in which names are compared.

    Letters are composed and without capitals, there is one space between words, and invisible characters are removed.
    """
    return _normalize_cached(text) if len(text) <= _MAX_CACHED_LENGTH else _normalize(text)


def _normalize(text: str) -> str:
    if text.isascii():
        return collapse_spaces(text.casefold())
    text = "".join(letter for letter in text if unicodedata.category(letter) != "Cf")
    plain = normalize("NFC", text).translate(_PUNCTUATION).casefold()
    return collapse_spaces(normalize("NFC", plain))


_normalize_cached: Final = lru_cache(1 << 14)(_normalize)
"""The version of `_normalize` that caches its results, since names and titles are compared again and again."""


def is_vowel_sign(letter: str) -> bool:
    r"""Return whether a character is a mark that belongs to the letter before it, such as the vowels of Hindi and Thai.

    `\w` does not match these.
    """
    return unicodedata.category(letter) in ("Mn", "Mc") and letter not in _VARIATION_SELECTORS


def split_words(text: str) -> list[str]:
    """Return the words and numbers of a text, without the characters between them."""
    if text.isascii():
        return re.findall(r"[^\W_]+", text)
    chars = list[str]()
    is_in_word = False
    for letter in text:
        is_in_word = letter.isalnum() or (is_in_word and is_vowel_sign(letter))
        chars.append(letter if is_in_word else " ")
    return "".join(chars).split()


def list_spellings(text: str) -> frozenset[str]:
    """Return simplified spellings of a text, as people type it without accents and punctuation.

    For example, `Tür "grün"?` is typed as `tur grun` or `tuer gruen`.
    """
    normalized = normalized_name(text)
    return frozenset(
        " ".join(split_words(normalize("NFKD", simplify_spelling(variant))))
        for variant in (normalized, normalized.translate(_DIGRAPHS))
    )


def is_copied_id(query: str) -> bool:
    """Return whether a typed text looks like an id or a key: it begins with `bafyrei`, `did:key:` or `z6Mk`.

    It also needs more than seven characters. Such a text is looked up as an id, even if a member has chosen it as a
    name.
    """
    return len(query) > len(_ID_PREFIXES[0]) and query.startswith(_ID_PREFIXES)


def match_whole_names(items: Sequence[_T], query: str, names: Callable[[_T], Iterable[str | None]]) -> list[_T]:
    """Return the items that have exactly the name `query`.

    A match on a more important name hides matches on less important ones. A match letter for letter, including
    capitals, hides those that only match after normalization.

    names: returns all names of an item, the most important first.
    """
    wanted = normalized_name(query)
    candidates = [(item, [normalized_name(name or "") for name in names(item)]) for item in items]
    for rank in range(max((len(item_names) for _, item_names in candidates), default=0)):
        matches = [item for item, item_names in candidates if wanted and item_names[rank : rank + 1] == [wanted]]
        literal = normalize("NFC", query).strip()
        exact = [item for item in matches if normalize("NFC", list(names(item))[rank] or "").strip() == literal]
        if matches:
            return exact or matches
    return []


def find_by_name(
    items: Sequence[_T],
    query: str,
    names: Callable[[_T], Iterable[str | None]],
    ids: Callable[[_T], Iterable[str]] = lambda _: (),
) -> list[_T]:
    """Return the `items` that the typed text `query` can mean: one, several that match equally well, or none.

    A copied id or key has priority. Otherwise someone could take another's place by using it as a name. Next come whole
    names, beginnings of names, beginnings of words in names, and ids without the prefix that all ids share. Names with
    another spelling come last, but a beginning does not hide them: `Andre` can mean both André and Andrea.

    names, ids: functions that return the names and the ids of an item.
    """
    if is_copied_id(query):
        return _select_by_id(items, query, ids)
    wanted = normalized_name(query)
    if not wanted:
        return []
    candidates = [(item, [normalized_name(name) for name in names(item) if name]) for item in items]
    if exact := [item for item, item_names in candidates if wanted in item_names]:
        return match_whole_names(exact, query, names)

    def select_by_name(is_match: Callable[[str], bool]) -> list[_T]:
        return [item for item, item_names in candidates if any(map(is_match, item_names))]

    begun = select_by_name(lambda name: name.startswith(wanted))
    begun = begun or select_by_name(lambda name: f" {wanted}" in f" {name}")
    if begun:
        found = set(map(id, begun))
        if any(_has_words(name, wanted) for item, item_names in candidates if id(item) in found for name in item_names):
            rivals = select_by_name(lambda name: _is_respelled_name(name, wanted))
        else:
            rivals = select_by_name(lambda name: has_respelled_words(name, wanted))
        found.update(map(id, rivals))
        return [item for item in items if id(item) in found]
    if by_id := _select_by_id(items, query.strip(), ids):
        return by_id
    return select_by_name(lambda name: _is_spelled_alike(name, wanted))


def find_by_title(
    items: Sequence[_T],
    query: str,
    titles: Callable[[_T], Iterable[str | None]],
    ids: Callable[[_T], Iterable[str]] = lambda _: (),
) -> list[_T]:
    """Do what `find_by_name` does, except that the first words of a title count no more than its other words."""
    best = find_by_name(items, query, titles, ids)
    if is_copied_id(query) or all(any(is_whole_title(title, query) for title in titles(item)) for item in best):
        return best
    found = set(map(id, best))
    matches: list[_T] = []
    for item in items:
        is_best = id(item) in found
        if is_best or any(_is_spelled_alike(title or "", query) for title in titles(item)):
            matches.append(item)
    return matches


def is_whole_title(title: str | None, query: str) -> bool:
    """Return whether `query` has all the words of `title`, whatever their case and punctuation, and no other sign."""
    has_same_words = split_words(normalized_name(title or "")) == split_words(normalized_name(query))
    return has_same_words and list_signs(query) <= list_signs(title or "")


def is_named_in_full(query: str, names: Iterable[str], ids: Iterable[str]) -> bool:
    """Return whether `query` is one of these names or the beginning of one of these ids, so that nothing is guessed.

    Capitals and punctuation may differ. Words, accents and signs may not: `Rent 3` is not `Rent -3 %`.
    """
    typed = query.strip()
    is_id = is_copied_id(typed) or (len(typed) >= _MIN_ID_LENGTH and not _ID_PREFIXES[0].startswith(typed))
    if is_id and any(_has_id_prefix(id, typed) for id in ids):
        return True
    return any(_list_terms(name) == _list_terms(query) for name in names)


def _list_terms(text: str) -> list[str]:
    """Return the words and signs of a name. One that has only punctuation is a single term."""
    normalized = normalized_name(text)
    letters = "".join(char for char in normalized if unicodedata.combining(char) not in _VOWEL_POINTS)
    return split_words(spell_out_signs(letters)) or [normalized]


def has_respelled_words(name: str, query: str) -> bool:
    """Return whether `query` is whole words of `name`, typed without their accents or without a sign before the name.

    Both have to be normalized with `normalized_name`.
    """
    if _has_words(name, query):
        words = split_words(query)
        is_found = split_words(name)[: len(words)] == words
    else:
        is_found = any(_has_words(form, typed) for form in list_spellings(name) for typed in list_spellings(query))
    return is_found and list_signs(query) <= list_signs(name)


def _is_respelled_name(name: str, query: str) -> bool:
    return bool(list_spellings(name) & list_spellings(query)) and has_respelled_words(name, query)


def _has_words(name: str, query: str) -> bool:
    wanted = " ".join(split_words(query))
    words = " ".join(split_words(name))
    return bool(wanted) and f" {wanted} " in f" {words} "


def _is_spelled_alike(name: str, query: str) -> bool:
    """Return whether `name`, or a word in it, begins with `query` when accents and punctuation are disregarded.

    For example, both `mul` and `muel` match `Anna Müller`. A sign that was typed counts: `-3 %` does not match `+3 %`.
    """
    is_alike = any(
        query_form and f" {query_form}" in f" {name_form}"
        for query_form in list_spellings(query)
        for name_form in list_spellings(name)
    )
    return is_alike and list_signs(query) <= list_signs(name)


def _select_by_id(items: Sequence[_T], query: str, ids: Callable[[_T], Iterable[str]]) -> list[_T]:
    return [item for item in items if any(_has_id_prefix(id, query) for id in ids(item))]


def _has_id_prefix(id: str, query: str) -> bool:
    """Return whether the typed text `query` is the beginning of `id`, an id or a public key.

    It may leave out the `bafyrei` with which ids begin, or the `did:key:` of keys. For a key it needs more than four
    characters.
    """
    bare = id.removeprefix("did:key:")
    if bare != id or id.startswith("z6Mk"):
        # Nearly all keys begin alike, so these few letters identify no one.
        return len(query) > len("z6Mk") and (id.startswith(query) or bare.startswith(query))
    return id.startswith(query) or id.removeprefix("bafyrei").startswith(query)
