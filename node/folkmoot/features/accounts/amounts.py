"""Parse and format amounts of money. They are stored as whole numbers of the smallest coin, never as floats."""

from collections.abc import Sequence
from fractions import Fraction
from functools import cache
from typing import Final, Literal, NamedTuple

from folkmoot.formats.i18n.currencies import to_decimal
from folkmoot.formats.i18n.languages import list_languages
from folkmoot.formats.parsing.typed_amounts import TypedAmount, parse_money, split_amount
from folkmoot.support.currency_names import has_currency_sign, identify_currency, is_currency_name
from folkmoot.support.text_files import is_ambiguous
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.units import get_decimal_places

MAX_AMOUNT: Final = 10**12
"""The largest amount accepted, in the smallest coin. More than this is a typing error."""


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
    """Parse an amount such as `12.34`, `12,34`, `1.250,00 €`, `£2,500`, `1200 Euro` or `CHF 20`.

    unit: the currency, if the text does not name one, or uses a name such as `$` that several share.
    """
    parts = split_amount(typed)
    if parts is not None and unit is not None:
        parts = TypedAmount(_replace_sign(parts.before, unit), parts.number, _replace_sign(parts.after, unit))
    if parts is None or parts.before == parts.after != "" or not all(map(_may_be_currency, parts.names)):
        return UnclearAmount("amount", typed)
    if parts.names:
        unit = _find_currency(parts, unit)
    places = None if unit is None else get_decimal_places(unit)
    if unit is None or places is None:
        return UnclearAmount("unit", typed)
    value = _parse_number(parts.remove_thousands_mark(unit), places)
    if isinstance(value, UnclearAmount):
        return value._replace(typed=typed)
    amount = value * 10**places
    if amount.denominator != 1:
        return UnclearAmount("small", typed, (format_amount(int(amount), unit),) if amount > 1 else ())
    return Money(int(amount), unit) if amount <= MAX_AMOUNT else UnclearAmount("amount", typed)


def _replace_sign(name: str, unit: str) -> str:
    """Return `unit` for a rare sign that pages print for it, such as `F CFA`. Return other names unchanged."""
    is_printed = name and not is_currency_name(name) and name in _list_printed_signs(unit)
    return unit if is_printed else name


def _list_printed_signs(unit: str) -> set[str]:
    """Return the signs that pages print for a currency in any language, with plain spaces and no direction marks."""
    from babel.numbers import get_currency_symbol

    signs = (get_currency_symbol(unit, code) for code in list_languages())
    return {collapse_spaces(sign.replace("\u200f", "")) for sign in signs}


def _may_be_currency(name: str) -> bool:
    """Return whether a text beside a number is a currency, or a word that may be meant as one."""
    is_sign = has_currency_sign(name) and name.replace(" ", "") == name and name[0] not in "-\u2212("
    return is_currency_name(name) or is_sign or (name.isalpha() and len(name) >= 3)


def _find_currency(parts: TypedAmount, expected: str | None) -> str | None:
    """Return the one currency that both sides of an amount name, as in `$20 CAD`, or None."""
    # Babel is only used to detect typing errors. The protocol defines the number of decimal places.
    from babel.numbers import is_currency

    codes = {name: name.upper() for name in parts.names if is_currency(name.upper())}
    expected = next(iter(codes.values()), expected)
    found = {codes.get(name) or identify_currency(name, expected) for name in parts.names}
    return found.pop() if len(found) == 1 else None


def _parse_number(number: str, places: int) -> Fraction | UnclearAmount:
    value = parse_money(number)
    if value is not None:
        return Fraction(value)
    if not is_ambiguous(number):
        return UnclearAmount("amount", number)
    # Yen have no decimals, so digits after the separator are thousands. Dinars have three, and are written with all of
    # them.
    before, after = number.replace(",", ".").split(".")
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
