"""Check the name that a delegate gives a federation."""

import unicodedata
from typing import Final

from folkmoot.support.white_space import collapse_spaces

MAX_NAME_LENGTH: Final = 40
_CATEGORIES: Final = frozenset({"Lu", "Ll", "Lt", "Lo", "Mn", "Mc", "Nd"})
_SIGNS: Final = frozenset(" -.'\u2019\u00b7\u30fb\u02bb\u02bc\u30fc\u3005\u200c\u200d")
"""What names need beside letters and digits. None of these can imitate a bracket, a quotation or a list."""
_BLANK_LETTERS: Final = frozenset("\u115f\u1160\u3164\uffa0")


def parse_delegate_name(text: str) -> str | None:
    """Return a name with single spaces, or None unless it can be shown in front of a delegate's role."""
    name = collapse_spaces(text)
    if len(name) > MAX_NAME_LENGTH or ".." in name or not _BLANK_LETTERS.isdisjoint(name):
        return None
    categories = {unicodedata.category(letter) for letter in name if letter not in _SIGNS}
    has_letter = any(category.startswith("L") for category in categories)
    return name if has_letter and categories <= _CATEGORIES else None
