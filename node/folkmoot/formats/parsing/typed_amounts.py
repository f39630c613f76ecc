"""Read amounts as people write them, such as `£2,500` or `Fr. 24.50`, in forms, commands and files.

Only `split_amount` decides where the currency ends and the number begins.
"""

import re
from collections.abc import Iterable
from fractions import Fraction
from typing import Final, NamedTuple

from folkmoot.support.currency_names import (
    has_currency_sign,
    identify_currency,
    is_currency_name,
    list_meant_currencies,
)
from folkmoot.support.text_files import is_ambiguous, normalize_digits, parse_number, suggest_readings
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.units import get_decimal_places

_MAX_LENGTH: Final = 100
_DIRECTION_MARKS: Final = re.compile("[\u200e\u200f\u061c\u2066-\u2069]")
_PARTS: Final = re.compile(
    r"(?P<before>[^0-9]*?)(?P<point>[.,]?)(?P<digits>[0-9](?:[0-9.,'\u2019 ]*[0-9])?)"
    r"(?:[.,](?P<dash>[-\u2013\u2014]{0,2}))?(?P<after>[^0-9]*)"
)
_SPACED_THOUSANDS: Final = re.compile(r"\d{1,3}(?:[ '\u2019]\d{3})+(?:[.,]\d{1,3})?", re.ASCII)
_THOUSANDS_MARKED: Final = re.compile(r"\d{1,3}(?:(?:,\d{2})*(?:,\d{3})+(?:\.\d*)?|(?:\.\d{3})+(?:,\d*)?)", re.ASCII)
_SIGNS_BEFORE_CENTS: Final = ("$", "£", "€")
"""The signs after which people leave out the zero, as in `$.50`."""


class TypedAmount(NamedTuple):
    """A number as it was typed, and the text on each side, such as a currency or a unit. Both can be empty."""

    before: str
    number: str
    after: str

    @property
    def names(self) -> list[str]:
        """The sides that are not empty."""
        return [name for name in (self.before, self.after) if name]

    def remove_thousands_mark(self, currency: str | None = None) -> str:
        """Return the number without a separator that the place of the currency shows to mark thousands.

        `2,500` alone has two readings. Pages print `£2,500`, `2.500 €` and `₺2.500` only for thousands. `DT 2,500`
        keeps its separator, since dinars have three decimals.

        currency: the code of the amount's currency, if it is known.
        """
        codes = [currency] if currency else [code for name in self.names for code in list_meant_currencies(name)]
        if not is_ambiguous(self.number) or any(get_decimal_places(code) == 3 for code in codes):
            return self.number
        if is_currency_name(self.before):
            separator = "." if identify_currency(self.before, "TRY") == "TRY" else ","
            return self.number.replace(separator, "")
        is_point_clear = has_currency_sign(self.after) or self.after.casefold() in ("euro", "tl")
        return self.number.replace(".", "") if is_point_clear else self.number


def split_amount(text: str) -> TypedAmount | None:
    """Return the parts of a text with one number, in the digits 0 to 9.

    Return None for any other text, and if it is unclear where the number begins, as in `USD.50`.
    """
    plain = _normalize(text)
    match = _PARTS.fullmatch(plain) if len(plain) <= _MAX_LENGTH else None
    if match is None:
        return None
    before = match["before"]
    number = match["digits"]
    if match["dash"] and is_ambiguous(number):
        number = re.sub("[.,]", "", number)  # In `1.250,-`, the dash stands for the decimals.
    if not match["point"] or not before or before.endswith((" ", *_SIGNS_BEFORE_CENTS)):
        number = match["point"] + number
    elif match["point"] == "." and _is_full_stop(before, number):
        before += "."
    else:
        return None
    return TypedAmount(before.strip(), number, match["after"].strip())


def _normalize(text: str) -> str:
    return collapse_spaces(normalize_digits(_DIRECTION_MARKS.sub("", text)))


def _is_full_stop(name: str, number: str) -> bool:
    """Return whether the dot between a name and a number can only end the name, as in `Rs.50` and `INR.500`."""
    codes = list_meant_currencies(name)
    places = max((get_decimal_places(code) or 0 for code in codes), default=2)
    can_be_decimals = number.isdecimal() and len(number) <= places
    is_abbreviation = (name[-1].isalpha() or name[-1] == "/") and name.upper() not in codes
    return not can_be_decimals or (is_abbreviation and places < 3)


def remove_currency(text: str) -> str:
    """Return the number in an amount that names a currency: `2500` for `£2,500`. Return other texts unchanged."""
    parts = split_amount(text)
    has_currency = parts is not None and parts.names and all(map(is_currency_name, parts.names))
    return parts.remove_thousands_mark() if parts and has_currency else text


def parse_money(text: str, point: str | None = None) -> int | Fraction | None:
    """Parse an amount as people write it: ``1 250,50``, ``€1,250.50``, ``1.250,50 EUR``, ``CHF 1'250.-``.

    Returns None if it is not one, and also for ``12.000`` and ``12,000``, which mean twelve or twelve thousand.
    ``point`` is the decimal separator, if other cells of the table show it.
    """
    text = _strip_currency(text)
    if is_ambiguous(text):
        if point is None:
            return None
        text = text.replace("." if point == "," else ",", "")
    return parse_number(text)


def find_decimal_point(texts: Iterable[str]) -> str | None:
    """Return the decimal separator, `.` or `,`, of the amounts in `texts`. None if it is unclear or both are used."""
    points = set()
    for text in texts:
        parts = split_amount(text.lstrip("+-\u2212( "))
        number = parts.number if parts else ""
        separators = re.findall("[.,]", number)
        if len(separators) == 1 and not is_ambiguous(number):
            points.add(separators[0])
        elif len(set(separators)) > 1:
            points.add(separators[-1])
        elif len(separators) > 1:  # A repeated separator groups thousands.
            points.add("," if separators[0] == "." else ".")
    return points.pop() if len(points) == 1 else None


def suggest_money_format(text: str, example: str) -> str:
    """Suggest how to rewrite an amount (`text`) that `parse_money` rejected, for use in an error message.

    An ambiguous amount such as ``12,345`` gives both of its readings. Anything else gives `example`.

    example: an amount in the right form.
    """
    text = _strip_currency(text)
    return suggest_readings(text) if is_ambiguous(text) else example


def _strip_currency(text: str) -> str:
    """Remove the currency and the thousands separators from an amount: `€1,250.50` becomes `1250.50`.

    A single point or comma, as in `1,250`, is kept, since it could be the decimal separator.
    """
    parts = split_amount(text)
    if parts is None or not all(map(is_currency_name, parts.names)):
        return _normalize(text)
    number = parts.number
    if _SPACED_THOUSANDS.fullmatch(number):
        number = re.sub(r"[ '\u2019]", "", number)
    separators = re.findall("[.,]", number)
    if len(separators) > 1 and _THOUSANDS_MARKED.fullmatch(number):
        # The last separator is the decimal one, unless all are the same.
        whole_part = number if len(set(separators)) == 1 else number[: number.rindex(separators[-1])]
        return re.sub("[.,]", "", whole_part) + number[len(whole_part) :]
    return number
