"""The 24 recovery words in the forms in which people type them, for tests of the pages and the terminal."""

import base64
import unicodedata
from typing import Final

from folkmoot.engine.home.recovery_words import LANGUAGES, seed_to_numbers, seed_to_words

SEED: Final = bytes(range(32, 64))
WORDS: Final = seed_to_words(SEED).split()


def to_plain_capitals(text: str) -> str:
    """Return recovery words in capitals without accents, as many people write on paper."""
    return "".join(char for char in unicodedata.normalize("NFD", text.upper()) if not unicodedata.combining(char))


def reveals_key(sent: bytes, seed: bytes) -> bool:
    """Return whether `sent` contains a secret key: as it is, in hex, in base64, or as its recovery words."""
    forms = [seed, seed.hex().encode(), seed_to_words(seed).encode()]
    for start in range(3):  # The key can begin anywhere in a longer base64 text.
        forms += [encode(seed[start : start + 30]) for encode in (base64.b64encode, base64.urlsafe_b64encode)]
    return any(form in sent for form in forms)


def _replace_word(position: int, word: str) -> str:
    return " ".join([*WORDS[: position - 1], word, *WORDS[position:]])


_ARABIC_DIGITS: Final = str.maketrans("0123456789", "٠١٢٣٤٥٦٧٨٩")

RIGHT: Final[dict[str, str]] = {
    "commas": ", ".join(WORDS),
    "quotation marks": "".join(f'"{word}"\n' for word in WORDS),
    "brackets": "\n".join(f"{place}) {word.title()}" for place, word in enumerate(WORDS, 1)),
    "figures of Arabic": " ".join(f"{place}{word}".translate(_ARABIC_DIGITS) for place, word in enumerate(WORDS, 1)),
    "columns": "\n".join(f"{row}. {WORDS[row - 1]}\t{row + 12}. {WORDS[row + 11]}" for row in range(1, 13)),
    "a heading": f"\ufeffMy recovery phrase: {' '.join(WORDS)}.",
    "a line below": f"{' '.join(WORDS)}\nKeep it safe!",
    "numbers": " ".join(map(str, seed_to_numbers(SEED))),
    "numbers in order": "\n".join(f"{place}: {one}" for place, one in enumerate(seed_to_numbers(SEED), 1)),
    **{language: seed_to_words(SEED, language) for language in LANGUAGES},
    **{f"{language}, bare": to_plain_capitals(seed_to_words(SEED, language)) for language in LANGUAGES},
    **{
        f"{language}, four letters": " ".join(w[:4] for w in seed_to_words(SEED, language).split())
        for language in LANGUAGES
    },
    "Chinese without spaces": seed_to_words(SEED, "chinese_simplified").replace(" ", ""),
}
"""Valid inputs, all of which stand for `SEED`, the key to which the 24 recovery words belong."""

WRONG: Final[dict[str, tuple[str, ...]]] = {
    _replace_word(5, f"{WORDS[4][:-2]}{WORDS[4][-1]}{WORDS[4][-2]}"): ("Word 5", WORDS[4]),
    _replace_word(24, f"{WORDS[23]}e"): ("Word 24", WORDS[23]),
    _replace_word(3, "Łódź"): ("Word 3", "łodz"),
    " ".join([WORDS[1], WORDS[0], *WORDS[2:]]): ("words 1 and 2 swapped",),
    " ".join(WORDS[1:]): ("23",),
    "haus baum auto wasser feuer katze hund buch tisch stuhl lampe fenster tuer garten blume vogel fisch stein berg fluss brot "
    "milch zucker salz": ("Most of these words are not in any list", "enter the English words"),
}
"""Wrong input of the 24 recovery words -> the parts that its error message must contain."""
