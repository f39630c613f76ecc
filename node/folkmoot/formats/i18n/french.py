"""Rules of French beyond translation: words that are shortened before a vowel, and spaces before punctuation."""

import re
from collections.abc import Mapping
from typing import Final

from folkmoot.support.unicode_forms import normalize

_ELIDABLE: Final = re.compile(r"\b([Dd]|[Qq]u|[Jj]usqu)e (?=%\((\w+)\)s)")
"""The pattern of `de`, `que` or `jusque` before a placeholder for a name."""
_NARROW_SPACES: Final = re.compile(r" (?=[?!;])")
_WIDE_SPACES: Final = re.compile(r" (?=[:»])|(?<=«) ")


def fix_spaces(text: str) -> str:
    """Replace the spaces before `?` and similar signs with non-breaking ones."""
    return _WIDE_SPACES.sub("\u00a0", _NARROW_SPACES.sub("\u202f", text))


def elide_vowels(text: str, values: Mapping[str, object]) -> str:
    """Replace `de %(name)s` with `d’%(name)s` if the value of that placeholder begins with a vowel."""
    return _ELIDABLE.sub(lambda match: f"{match[1]}’" if _begins_with_vowel(values.get(match[2])) else match[0], text)


def _begins_with_vowel(value: object) -> bool:
    return normalize("NFKD", str(value))[:1].casefold() in tuple("aeiouœ")
