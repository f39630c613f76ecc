"""Normalize Unicode in time that grows in proportion to the text.

Python sorts the accents on a letter by insertion, which takes most of a minute for 200,000 of them.
"""

import re
import unicodedata
from itertools import groupby
from typing import Final, Literal

_LONG_RUN: Final = re.compile(r"(?:[^\w\x00-\x7f]|[\uff9e\uff9f]){32,}")
"""Characters that may be combining marks, or decompose into nothing else, as these two half-width letters do."""


def normalize(form: Literal["NFC", "NFD", "NFKC", "NFKD"], text: str) -> str:
    """Return the same as `unicodedata.normalize`. Use it for whatever other people wrote."""
    if text.isascii():
        return text

    def sort_marks(run: re.Match[str]) -> str:
        parts = {ord(char): unicodedata.normalize("NFKD" if "K" in form else "NFD", char) for char in set(run[0])}
        decomposed = run[0].translate(parts)
        marks = set(filter(unicodedata.combining, set(decomposed)))
        if not marks:
            return decomposed
        groups = groupby(decomposed, key=marks.__contains__)
        return "".join("".join(sorted(group, key=unicodedata.combining)) for _, group in groups)

    return unicodedata.normalize(form, _LONG_RUN.sub(sort_marks, text))
