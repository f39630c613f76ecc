"""Parse and format amounts of money. They are stored as whole numbers of the smallest coin, never as floats."""

import re
from collections.abc import Sequence
from fractions import Fraction
from functools import cache
from typing import Final, Literal, NamedTuple

from node.i18n.currencies import CURRENCY_SIGNS, to_decimal
from node.support.text_files import normalize_digits, parse_money
from protocol.council.units import get_decimal_places

MAX_AMOUNT: Final = 10**12
"""The largest amount accepted, in the smallest coin. More than this is a typing error."""
_AMOUNT_WITH_CURRENCY: Final = re.compile(r"([^\W\d_]{3}|[€£₺₹₴₪₫₩])?\s*([\d.,].*?)\s*([^\W\d_]{3}|[€£₺₹₴₪₫₩])?")
_NUMBER_CHARACTERS: Final = re.compile(r"[\d.,' \u2019\u00a0\u202f\u2013\u2014-]+", re.ASCII)
_AMBIGUOUS_NUMBER: Final = re.compile(r"(\d{1,3})[.,](\d{3})", re.ASCII)


class Money(NamedTuple):
    """An amount in the smallest coin of a currency, such as `1234, "EUR"`."""

    amount: int
    unit: str


class UnclearAmount(NamedTuple):
    """An amount of money that could not be parsed, with the reason.

    rule: `ways` if it could mean two different amounts, `small` if the currency has no coin that small, `unit` if the
        currency is unknown, `amount` if it is not an amount.
    typed: the text as it was typed.
    suggestions: what to type instead, if that is known.
    """

    rule: Literal["ways", "small", "unit", "amount"]
    typed: str
    suggestions: tuple[str, ...] = ()


def format_amount(amount: int, unit: str) -> str:
    """Format an amount in a currency's smallest coin as a plain decimal number: `12.34` for `1234, "EUR"`.

    This is for programs and spreadsheets.
    """
    return f"{to_decimal(amount, unit):f}"


def parse_amount(typed: str, unit: str | None) -> Money | UnclearAmount:
    """Parse an amount such as `12.34`, `12,34`, `1.250,00 €` or `CHF 20`.

    unit: the currency, if the text does not name one.
    """
    # Babel is only used to detect typing errors. The protocol defines the number of decimal places.
    from babel.numbers import is_currency

    text = " ".join(normalize_digits(typed).split())
    match = _AMOUNT_WITH_CURRENCY.fullmatch(text)
    if match is None or (match[1] and match[3]) or not _NUMBER_CHARACTERS.fullmatch(match[2]):
        return UnclearAmount("amount", typed)
    currency = match[1] or match[3]
    if currency:
        unit = CURRENCY_SIGNS.get(currency, currency.upper())
        if not is_currency(unit):
            return UnclearAmount("unit", typed)
    places = None if unit is None else get_decimal_places(unit)
    if unit is None or places is None:
        return UnclearAmount("unit", typed)
    value = _parse_number(match[2], places)
    if isinstance(value, UnclearAmount):
        return value._replace(typed=typed)
    amount = value * 10**places
    if amount.denominator != 1:
        return UnclearAmount("small", typed, (format_amount(int(amount), unit),) if amount > 1 else ())
    return Money(int(amount), unit) if amount <= MAX_AMOUNT else UnclearAmount("amount", typed)


def _parse_number(number: str, places: int) -> Fraction | UnclearAmount:
    ambiguous = _AMBIGUOUS_NUMBER.fullmatch(number)
    value = parse_money(number)
    if value is not None:
        return Fraction(value)
    if ambiguous is None:
        return UnclearAmount("amount", number)
    # Yen have no decimals, so digits after the separator are thousands. Dinars have three, and are written with all of
    # them.
    before, after = ambiguous.groups()
    if places in (0, len(after)):
        return Fraction(int(before + after), 10**places)
    return UnclearAmount("ways", number, (before + after, f"{before}.{after[:places]}"))


@cache
def list_currencies(language: str) -> Sequence[tuple[str, str]]:
    """Return the currencies in use today, each with its three-letter code and its name in a language."""
    from babel import Locale
    from babel.core import get_global

    names = Locale.parse(language).currencies
    codes = {
        code
        for currencies in get_global("territory_currencies").values()
        for code, _, end, is_tender in currencies
        if is_tender and end is None
    }
    return tuple(sorted(((code, names.get(code, code)) for code in codes), key=lambda currency: currency[1].casefold()))


def guess_currency(accept_language: str) -> str:
    """Return the currency to suggest to a browser, by the country of its `Accept-Language` header, such as `de-AT`."""
    from babel import Locale, UnknownLocaleError
    from babel.core import get_global
    from babel.numbers import get_territory_currencies

    try:
        locale = Locale.parse(accept_language.partition(",")[0].partition(";")[0].strip(), sep="-")
    except (ValueError, UnknownLocaleError):
        return "EUR"
    country = locale.territory or get_global("likely_subtags").get(locale.language, "").rpartition("_")[2]
    return next(iter(get_territory_currencies(country)), "EUR")
