"""Work out what the discounts and surcharges in a wholesaler's price list can mean, and apply them."""

import re
import unicodedata
from collections.abc import Sequence
from fractions import Fraction
from typing import Final, Literal

from folkmoot.features.order.headings import guess_column_kind, rank_price_heading
from folkmoot.formats.file_formats.accounts.balances import find_currency
from folkmoot.support.text_files import normalize_digits

DiscountKind = Literal["percent", "share", "amount", "none"]
"""How to read a discount: in per cent, as a part of 1 (which is how spreadsheets store per cent), as money,
or not at all.
"""

_NUMBER: Final = re.compile(r"\d{1,9}(?:[.,]\d{1,9})?")
_PERCENTAGE: Final = re.compile(rf"({_NUMBER.pattern})\s*[%٪]|%\s*({_NUMBER.pattern})")


def list_discount_kinds(
    heading: str, cells: Sequence[tuple[str, Fraction]], price_headings: Sequence[str], header: Sequence[str]
) -> list[DiscountKind]:
    """Return the possible ways to read the discounts of a price list, the most likely first.

    heading: the heading of the column of discounts.
    cells: each article's cell in that column, with its price.
    price_headings: the headings of the columns from which the prices are taken.
    header: the headings of all columns.
    """
    filled = [(cell, number, price) for cell, price in cells if (number := _parse_number(cell))]
    rank = max(rank_price_heading(text, header) for text in price_headings)
    other_prices = [
        text for text in header if text not in price_headings and "price" in (guess_column_kind(text) or "")
    ]
    has_list_price = any(rank_price_heading(text, header) < 0 for text in other_prices)
    if not filled or rank > 0 or (rank == 0 and has_list_price):
        return ["none"]  # The prices are those after the discount.
    possible = [
        kind
        for kind in _list_kinds(heading, [cell for cell, _, _ in filled])
        if all(subtract_discount(price, cell, kind) >= 0 for cell, _, price in filled)
    ]
    has_conditions = any(len(_NUMBER.findall(cell)) > 1 for cell, _, _ in filled)
    return possible if possible and rank < 0 and not has_conditions else [*possible, "none"]


def list_surcharge_kinds(heading: str, cells: Sequence[str]) -> list[DiscountKind]:
    """Return the possible ways to read a column of surcharges. They may always be included already, or not apply."""
    filled = [cell for cell in cells if _parse_number(cell)]
    return [*_list_kinds(heading, filled), "none"] if filled else ["none"]


def _list_kinds(heading: str, cells: Sequence[str]) -> list[DiscountKind]:
    are_shares = all(_parse_number(cell) < 1 for cell in cells)
    if any(_PERCENTAGE.search(normalize_digits(cell)) for cell in cells):
        return ["percent"]
    if "%" in heading:
        return ["share", "percent"] if are_shares else ["percent"]
    if any(map(_is_money, (*heading.split(), *cells))):
        return ["amount"]
    return ["share" if are_shares else "percent", "amount"]


def add_surcharge(price: Fraction, cell: str, kind: DiscountKind) -> Fraction:
    """Return a price with the surcharge in `cell`, which is read like a discount."""
    return 2 * price - subtract_discount(price, cell, kind)


def subtract_discount(price: Fraction, cell: str, kind: DiscountKind) -> Fraction:
    """Return a price after the discount in `cell`. A cell that is clearly in per cent or money is read as such."""
    if kind == "none":
        return price
    number = _parse_number(cell)
    if kind == "amount" or (_is_money(cell) and not _PERCENTAGE.search(normalize_digits(cell))):
        return price - number
    return price * (1 - (number if kind == "share" else number / 100))


def _is_money(text: str) -> bool:
    return any(unicodedata.category(char) == "Sc" for char in text) or find_currency(text.strip("()[]")) is not None


def _parse_number(cell: str) -> Fraction:
    """Return the percentage in a cell, otherwise its first number, otherwise 0. A minus sign makes no difference."""
    text = normalize_digits(cell)
    percentage = _PERCENTAGE.search(text)
    match = _NUMBER.search(percentage[0] if percentage else text)
    return Fraction(match[0].replace(",", ".")) if match else Fraction()
