"""Find the options that a voter can mean by a text, which may be shorter than their names or spelled differently."""

import re
import unicodedata
from collections import Counter
from collections.abc import Sequence

from folkmoot.support.name_matching import has_respelled_words, list_spellings, split_words
from folkmoot.support.signs import list_signs, normalize_signs, spell_out_signs

_ANSWER_WORDS = re.compile(r"yes|no|all|none|ja|nein|alle|oui|non|tous|s[ií]|todos|evet|hayır|hepsi|نعم|لا")
"""Answers in their own right, which do not abbreviate other words."""
_NEGATIONS = ("not", "none", "nobody", "nothing", "nope")
_INSIDE_NUMBER = re.compile(r"(?<=\d)(?![.,:]00?(?!\d))(?:[.,:/']?\d| \d{3}(?!\d))|(?<=\d[.,:/'])\d")
"""Matches at a position at which a number goes on, unless only with zeros, as `19` does in `19:00`."""
_TIME_OR_DATE = re.compile(r"\d+(?::\d\d)+|\d\d?\.\d\d ?(?:uhr|h|[ap]m)\b|\d+([./])\d\d?\1\d*|\d\d+/\d+")
_MINUS = re.compile(r"(?<!\w)-(?=(?:[^\w\s] ?)?\d)|^-(?=\W*\d)|-(?= ?[\d.,]+ ?%)|(?<=\w)-(?!\w)")
"""A dash that is no hyphen, unlike those in `COVID-19` and `Friday - 2 April`."""
_RANGE_DASH = re.compile(r"(?<=\d) ?- ?(?=[^\w\s]?\d)")
_RANGE_CURRENCY = re.compile(r"(?<=\d-)[^\w\s.,-]|(?<=\d)[^\w\s.,-](?=-)")
_DATE = re.compile(r"(?<!\d)(?:\d+([-./])\d\d?\1\d+|\d\d?\.\d\d?\.|\d\d+/\d)")
_DIGITS = re.compile(r"((?<=\d)[-.,:/'\u2044\u066b]|(?<!\w)[.,]|)(\d+)")
"""A group of digits, after the character that joins it to the rest of its number, if any."""
_JOINERS = str.maketrans(",:'\u066b\u2044", "..../")


def match_options(wanted: str, names: Sequence[str]) -> list[int]:
    """Return the indexes of the options that a text can mean. Both have to be normalized with `normalized_name`.

    Case, accents and punctuation may differ, and signs may be left out. Digits, a minus and any typed sign must match.
    """
    begun = [name for name in names if _is_beginning(wanted, name)]
    spellings = list_spellings(spell_out_signs(wanted)) - {""}
    alike = [name for name in names if spellings & list_spellings(spell_out_signs(name))]
    alike = alike or [name for name in names if _is_plainer_form(wanted, name)]
    if begun and all(_cuts_word(wanted, name) for name in begun):
        alike += [name for name in names if has_respelled_words(name, wanted)]
    matches = {*begun, *alike} or {name for name in names if _is_shortened_time(wanted, name)}
    return [index for index, name in enumerate(names) if name in matches]


def _is_beginning(text: str, name: str) -> bool:
    """Return whether `text` abbreviates `name`. `10` does not abbreviate `100 euros`, nor `no` `november`."""
    if not text or not name.startswith(text) or _INSIDE_NUMBER.match(name, len(text)):
        return False
    if _ANSWER_WORDS.fullmatch(text):
        return split_words(name)[0] in (text, *_NEGATIONS)
    return True


def _cuts_word(beginning: str, name: str) -> bool:
    return name[len(beginning) :][:1].isalnum()


def _is_shortened_time(text: str, name: str) -> bool:
    """Return whether `text` begins `name`, and ends after a whole part of a time or date, as `19` does in `19:30`."""
    if not name.startswith(text) or (text[-1:].isdecimal() and _cuts_word(text, name)):
        return False
    return any(match.start() < len(text) < match.end() for match in _TIME_OR_DATE.finditer(name))


def _is_plainer_form(text: str, name: str) -> bool:
    """Return whether `text` has the words and numbers of `name`, and no sign that `name` lacks."""
    # The length is bounded because locating many signs takes quadratic time.
    if len(text) > 4 * len(name) or not (list_spellings(text) - {""}) & list_spellings(name):
        return False
    text = _RANGE_DASH.sub("-", normalize_signs(text))
    name = _RANGE_DASH.sub("-", normalize_signs(name))
    if "-" in list_signs(text) - list_signs(name) and list_signs(name) & {"+", "±"}:
        return False
    return (
        _count_signs(text) <= _count_signs(name)
        and _locate_minuses(text) == _locate_minuses(name)
        and _has_same_numbers(text, name)
    )


def _count_signs(text: str) -> Counter[tuple[str, int]]:
    """Count the signs other than dashes and fraction bars, each with the number of words before it if that matters.

    It does in `👍 tea 👎 coffee` and `x < 5`, but not for a currency or for a single emoji.
    """
    signs = list_signs(text) - {"-", "\u2044"}
    counts: Counter[tuple[str, int]] = Counter()
    emoji = {sign for sign in signs if unicodedata.category(sign) == "So"}
    for index, char in enumerate(text):
        if char in signs:
            counts[char, -1] += 1
            if unicodedata.category(char) == "Sm" or (char in emoji and len(emoji) > 1):
                counts[char, len(split_words(text[:index]))] += 1
    return counts


def _locate_minuses(text: str) -> list[int]:
    """Return the number of words before each minus sign."""
    text = _RANGE_DASH.sub(" ", text)
    return [len(split_words(text[: match.start()])) for match in _MINUS.finditer(text)]


def _has_same_numbers(text: str, name: str) -> bool:
    """Return whether equal digits form the same numbers: `19.30` is `19:30`, but `1-5` and `1/5` are not `1.5`."""
    text = _RANGE_CURRENCY.sub("", text)
    name = _RANGE_CURRENCY.sub("", name)
    if _DATE.search(text) or _DATE.search(name):
        return True
    for (typed, digits), (written, _) in zip(_DIGITS.findall(text), _DIGITS.findall(name), strict=False):
        if typed != written and ":" in (typed, written) and len(digits) != 2:
            return False
        joiners = {typed.translate(_JOINERS), written.translate(_JOINERS)}
        is_left_out = not typed and written in ("-", "/", ":")
        is_thousands = joiners == {"", "."} and len(digits) == 3
        is_period = joiners == {"-", "/"} and len(digits) > 1
        if len(joiners) > 1 and not (is_left_out or is_thousands or is_period):
            return False
    return True
