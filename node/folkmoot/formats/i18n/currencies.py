"""The signs and decimal places of currencies."""

from decimal import Decimal
from typing import Final

from folkmoot_protocol.council.units import get_decimal_places

CURRENCY_SIGNS: Final = {"€": "EUR", "£": "GBP", "₺": "TRY", "₹": "INR", "₴": "UAH", "₪": "ILS", "₫": "VND", "₩": "KRW"}
"""Currency signs that belong to one currency only. Dollars, crowns and francs are used by many countries."""


def to_decimal(amount: int, unit: str) -> Decimal:
    """Return an amount exactly, with as many decimal places as its unit has: `12.34` for 1234 cents."""
    return Decimal(amount).scaleb(-(get_decimal_places(unit) or 0))
