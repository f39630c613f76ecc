"""Split a typed amount, such as `£2,500` or `1200 Euro`, into its number and the words around it."""

import re
from typing import Final, NamedTuple

from node.support.currency_names import has_currency_sign, identify_currency, is_currency_name
from node.support.text_files import is_ambiguous, normalize_digits

_MAX_LENGTH: Final = 100
_DIRECTION_MARKS: Final = re.compile("[\u200e\u200f\u061c\u2066-\u2069]")
_PARTS: Final = re.compile(
    r"((?:[^0-9.,]+(?:\.(?= ))?)?)([.,]?[0-9](?:[0-9.,'\u2019 ]*[0-9])?(?:[.,][-\u2013\u2014]{0,2})?)([^0-9]*)"
)


class TypedAmount(NamedTuple):
    """A number as it was typed, and the text on each side, such as a currency or a unit. Both can be empty."""

    before: str
    number: str
    after: str

    @property
    def names(self) -> list[str]:
        """The sides that are not empty."""
        return [name for name in (self.before, self.after) if name]

    @property
    def clear_number(self) -> str:
        """The number without a separator that the place of the currency shows to mark thousands.

        `2,500` alone has two readings. Pages print `£2,500`, `2.500 €` and `₺2.500` only for thousands.
        """
        if not is_ambiguous(self.number):
            return self.number
        if is_currency_name(self.before):
            separator = "." if identify_currency(self.before, "TRY") == "TRY" else ","
            return self.number.replace(separator, "")
        is_point_clear = has_currency_sign(self.after) or self.after.casefold() in ("euro", "tl")
        return self.number.replace(".", "") if is_point_clear else self.number


def split_amount(text: str) -> TypedAmount | None:
    """Return the parts of a text with one number, in the digits 0 to 9. Return None for any other text."""
    plain = " ".join(normalize_digits(_DIRECTION_MARKS.sub("", text)).split())
    match = _PARTS.fullmatch(plain) if len(plain) <= _MAX_LENGTH else None
    return None if match is None else TypedAmount(match[1].strip(), match[2], match[3].strip())


def remove_currency(text: str) -> str:
    """Return the number in an amount that names a currency: `2500` for `£2,500`. Return other texts unchanged."""
    parts = split_amount(text)
    has_currency = parts is not None and parts.names and all(map(is_currency_name, parts.names))
    return parts.clear_number if parts and has_currency else text
