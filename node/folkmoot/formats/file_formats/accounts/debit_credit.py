"""Read amounts that are followed by a word for their direction, such as `12.50 Dr` or `7,90 H`."""

import re
from collections.abc import Sequence
from typing import Final

_AMOUNT_WITH_SIDE: Final = re.compile(r"(?P<amount>[^A-Za-z]*\d)\s*(?P<side>dr|cr|db|dt|kt|d|c|s|h)\.?", re.IGNORECASE)
_SIDE_WORDS: Final = (({"dr", "db"}, {"cr"}), ({"dt"}, {"kt"}), ({"d"}, {"c"}), ({"s"}, {"h"}))
"""Words for outgoing and for incoming money, in pairs."""


def apply_signs(cells: Sequence[str]) -> Sequence[str]:
    """Return the cells of a column with a minus before outgoing amounts, in place of words such as `Dr`.

    If only incoming amounts have a word, those without one are outgoing.
    """
    matches = [_AMOUNT_WITH_SIDE.fullmatch(cell) for cell in cells]
    sides = {match["side"].casefold() for match in matches if match}
    out_words = next(
        (out_words for out_words, in_words in _SIDE_WORDS if sides and sides <= out_words | in_words), None
    )
    if out_words is None:
        return cells
    is_unmarked_outgoing = not sides & out_words and all(
        match or not cell.lstrip().startswith(("-", "(")) for match, cell in zip(matches, cells, strict=True)
    )
    signed = list[str]()
    for match, cell in zip(matches, cells, strict=True):
        if match is None:
            signed.append(_add_minus(cell, is_unmarked_outgoing))
        else:
            signed.append(_add_minus(match["amount"], match["side"].casefold() in out_words))
    return signed


def _add_minus(amount: str, is_outgoing: bool) -> str:
    return f"-{amount.strip()}" if is_outgoing and any(map(str.isdigit, amount)) else amount.strip()
