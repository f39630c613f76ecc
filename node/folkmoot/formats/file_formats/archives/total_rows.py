"""Recognize the row with sums that people add below a table."""

from collections.abc import Sequence
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

_TOTALS: Final = parse_phrases(
    "total | totals | sum | grand total | summe | gesamt | insgesamt | somme | totale | suma | razem | totaal | المجموع"
)


def is_total_row(row: Sequence[str]) -> bool:
    """Return whether the only word in a row is one such as `Total`, and all other cells are numbers or empty."""
    words = [cell for cell in row if any(map(str.isalpha, cell))]
    return len(words) == 1 and normalize_words(words[0]) in _TOTALS
