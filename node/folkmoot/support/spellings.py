"""The spellings that count as equal in searches, typed names, mentions and the headings of tables."""

import unicodedata
from typing import Final

from folkmoot.support.unicode_forms import normalize

_OPTIONAL_MARKS: Final = frozenset((1, 7, *range(10, 37), *range(200, 241)))
"""Unicode combining classes of marks that people often omit: accents, the nukta, and Arabic and Hebrew vowels.

The others change the word, for example in Hindi, Japanese and Thai.
"""
SIMILAR_LETTERS: Final = str.maketrans(
    {
        "ø": "o",
        "ł": "l",
        "đ": "d",
        "ħ": "h",
        "ı": "i",
        "æ": "ae",
        "œ": "oe",
        **dict(zip("ٱىیکة", "اييكه", strict=True)),
        **dict(zip("ךםןףץ", "כמנפצ", strict=True)),
        **dict.fromkeys("‘’‚ʼ׳", "'"),
        **dict.fromkeys("“”„‟«»「」『』״", '"'),
        **dict.fromkeys("‐‑‒–—−", "-"),
        **dict.fromkeys(("\N{ARABIC TATWEEL}", *map(chr, range(0xFE00, 0xFE10))), ""),
    }
)
"""Variants of letters that Unicode does not split into a letter and a mark -> the letters that they match.

So do the quotation marks, apostrophes and dashes that phones put in. Characters that only change how others are drawn
match nothing.
"""
_MAX_CACHED_LETTERS: Final = 1 << 15


class _PlainLetters(dict[int, str]):
    """A table for `str.translate` with the plain form of each character, which is computed when first needed."""

    def __missing__(self, code: int) -> str:
        decomposed = normalize("NFKD", chr(code))
        kept = "".join(char for char in decomposed if unicodedata.combining(char) not in _OPTIONAL_MARKS)
        digits = "".join(str(unicodedata.decimal(char, char)) for char in kept if unicodedata.category(char) != "Cf")
        # Case folding also turns the Greek final sigma into the ordinary one.
        folded = normalize("NFC", digits.casefold())
        normalized = " " if folded.isspace() else folded.strip().translate(SIMILAR_LETTERS)
        if len(self) < _MAX_CACHED_LETTERS:
            self[code] = normalized
        return normalized


PLAIN_LETTERS: Final = _PlainLetters()


def simplify_spelling(text: str) -> str:
    """Return `text` in lower case, with ASCII digits, and without accents and other marks that people leave out."""
    return text.lower() if text.isascii() else normalize("NFC", text).translate(PLAIN_LETTERS)
