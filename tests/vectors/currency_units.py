"""Build the test vectors of the number of decimal places in amounts of money."""

from typing import Any

from folkmoot_protocol.council.units import get_decimal_places

__all__ = ["currencies_vector"]

_CURRENCIES = (
    "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF BHD IQD JOD KWD LYD OMR TND "
    "CHF COP CZK DKK EUR GBP HUF IDR INR MGA MRU MXN PLN SEK TRY TWD USD ZAR ZZZ"
)


def currencies_vector() -> dict[str, Any]:
    """Return the vector of currencies: all without two decimal places, some with two, and some invalid codes."""
    return {
        "what": "How many places an amount of money has after the point (chapter 5); `null` for a unit that is no money.",
        "digits": {
            unit: get_decimal_places(unit) for unit in [*_CURRENCIES.split(), "min", "eur", "EURO", "E2R", "ÄÖÜ", "AU"]
        },
    }
