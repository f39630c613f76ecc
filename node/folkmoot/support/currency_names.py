"""The signs and words that people write for currencies. Every reader of amounts uses these."""

import unicodedata
from typing import Final

_NAMES: Final = {
    "AED": "dh dirham dirhams درهم د.إ",
    "ALL": "lek",
    "AMD": "",
    "ARS": "$ peso pesos $ar",
    "AUD": "$ a$ au$ $au dollar dollars",
    "AZN": "",
    "BAM": "km",
    "BDT": "tk",
    "BGN": "лв",
    "BHD": "dinar dinars دينار د.ب",
    "BOB": "bs",
    "BRL": "r$",
    "BYN": "",
    "CAD": "$ ca$ c$ $ca dollar dollars",
    "CHF": "fr sfr franken franc francs",
    "CLP": "$ peso pesos $cl",
    "CNY": "¥ cn¥ rmb yuan 元",
    "COP": "$ peso pesos $co",
    "CRC": "",
    "CZK": "kč",
    "DKK": "kr kroner kronen",
    "DOP": "$ rd$ peso pesos",
    "DZD": "da dinar dinars دينار د.ج",
    "EGP": "pound pounds جنيه ج.م",
    "EUR": "€ euro euros avro يورو",
    "GBP": "£ £gb uk£ pound pounds pfund sterlin sterling جنيه",
    "GEL": "",
    "GHS": "",
    "GTQ": "",
    "HKD": "$ hk$ dollar dollars",
    "HRK": "kn",
    "HUF": "ft forint",
    "IDR": "rp",
    "ILS": "₪ nis",
    "INR": "₹ rs rupee rupees",
    "IQD": "dinar dinars دينار د.ع",
    "ISK": "kr",
    "JOD": "dinar dinars دينار د.أ",
    "JPY": "¥ jp¥ yen 円",
    "KES": "ksh",
    "KRW": "₩ 원",
    "KWD": "dinar dinars دينار د.ك",
    "KZT": "",
    "LBP": "lira pound pounds ليرة ل.ل £lb",
    "LKR": "rs rupee rupees",
    "MAD": "dh dirham dirhams درهم د.م",
    "MDL": "lei",
    "MKD": "ден",
    "MUR": "rs rupee rupees",
    "MXN": "$ mx$ peso pesos $mx",
    "MYR": "rm",
    "NGN": "₦",
    "NOK": "kr kroner kronen",
    "NPR": "rs rupee rupees",
    "NZD": "$ nz$ dollar dollars $nz",
    "OMR": "ريال ر.ع",
    "PEN": "s/",
    "PHP": "₱ peso pesos",
    "PKR": "rs rupee rupees",
    "PLN": "zł",
    "PYG": "",
    "QAR": "ريال ر.ق",
    "RON": "lei",
    "RSD": "din дин",
    "RUB": "₽ руб р",
    "SAR": "sr ريال ر.س",
    "SEK": "kr kronor kronen",
    "SGD": "$ s$ dollar dollars $sg",
    "THB": "฿",
    "TND": "dt dinar dinars دينار د.ت",
    "TRY": "₺ tl lira ليرة",
    "TWD": "$ nt$ dollar dollars",
    "TZS": "tsh",
    "UAH": "₴ грн",
    "UGX": "ush",
    "USD": "$ us$ $us dollar dollars dólar dólares dolar دولار",
    "UYU": "$ peso pesos $uy",
    "UZS": "",
    "VND": "₫ đ",
    "XAF": "cfa fcfa franc francs",
    "XOF": "cfa fcfa franc francs",
    "ZAR": "r rand",
}
"""A currency's code -> its other names, in lower case."""
_PLAIN_WORDS: Final = frozenset(
    ("euro", "euros", "avro", "يورو", "tl", "zł", "kč", "sfr", "franken", "yen", "sterling")
)
"""The words that mean one currency anywhere. Others, such as `km` or `pounds`, do so only where it is expected."""


def _fold_name(name: str) -> str:
    return name.strip().rstrip(".").casefold()


def _index_names() -> dict[str, frozenset[str]]:
    index: dict[str, frozenset[str]] = {}
    for code, names in _NAMES.items():
        for name in (code.casefold(), *names.split()):
            index[name] = index.get(name, frozenset()) | {code}
    return index


_CODES: Final = _index_names()


def list_meant_currencies(name: str) -> frozenset[str]:
    """Return the codes of all currencies that a sign, word or common code can mean."""
    return _CODES.get(_fold_name(name), frozenset())


def has_currency_sign(text: str) -> bool:
    """Return whether a text contains a sign such as € or $."""
    return any(unicodedata.category(character) == "Sc" for character in text)


def is_currency_name(name: str) -> bool:
    """Return whether a text is the sign, word or common code of some currency."""
    folded = _fold_name(name)
    return folded in _CODES or (len(folded) == 1 and has_currency_sign(folded))


def identify_currency(name: str, expected: str | None) -> str | None:
    """Return the code of the currency that a name means, or None if that is unknown or open to doubt.

    expected: the code of the currency in use, which settles names such as `$` or `kr`.
    """
    codes = list_meant_currencies(name)
    if expected in codes:
        return expected
    is_plain = has_currency_sign(name) or _fold_name(name) in _PLAIN_WORDS
    return min(codes) if len(codes) == 1 and is_plain else None
