"""The units of a council's accounts: minutes, and currencies by their three letters.

Amounts are whole numbers of the smallest unit.
"""

from functools import lru_cache
from typing import Final

__all__ = ["MINUTES", "get_decimal_places", "is_money"]

MINUTES: Final = "min"
"""The unit in which hours are recorded, which is minutes."""
_WITHOUT_DECIMALS: Final = frozenset(
    ["BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "VND", "VUV", "XAF", "XOF", "XPF"]
)
_WITH_THREE_DECIMALS: Final = frozenset(["BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND"])


@lru_cache(maxsize=64)  # This is called for each accounting entry.
def is_money(unit: str) -> bool:
    """Return whether a unit is three capital letters, like the code of a currency: `EUR`.

    The function does not check whether this currency exists.
    """
    return len(unit) == 3 and all("A" <= letter <= "Z" for letter in unit)


def get_decimal_places(unit: str) -> int | None:
    """Return how many decimal places a currency has, or None if this is not a currency.

    This must never change, since amounts that were signed before would then be wrong by a factor such as 100. So the
    number does not come from a library or a browser.
    """
    if not is_money(unit):
        return None
    if unit in _WITHOUT_DECIMALS:
        return 0
    if unit in _WITH_THREE_DECIMALS:
        return 3
    return 2
