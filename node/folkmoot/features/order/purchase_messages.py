"""Write what to order as a table for the wholesaler: whole packs, with the wholesaler's article numbers."""

import re
from collections.abc import Iterator
from decimal import Decimal
from typing import Final

from folkmoot.features.order.schemas import OrderAnswer
from folkmoot.features.order.units import add_unit
from folkmoot.formats.file_formats.spreadsheets.writing import Cell, write_csv, write_xlsx
from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.council.units import get_decimal_places

FILE_TYPES: Final = {
    ".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    ".csv": "text/csv; charset=utf-8",
}
"""File name extension -> media type."""
_NUMBER_PATTERN: Final = re.compile(r"(.+\S)\s+#(\S+)")


def split_article_number(name: str) -> tuple[str, str]:
    """Split `Oats #1001` into the name and the article number, which can be empty."""
    match = _NUMBER_PATTERN.fullmatch(name)
    return (match[1], match[2]) if match else (name, "")


def describe_ordered_packs(order: OrderAnswer, language: Language) -> list[str]:
    """Describe each article that is ordered, such as `2 packs: Oats #1001, 3 kg`."""
    lines = []
    for article in order.articles:
        if article.packs:
            packs = language.ngettext(
                "%(number)s pack", "%(number)s packs", article.packs, number=language.number(article.packs)
            )
            size = add_unit(language.number(article.pack), article.unit) if article.pack > 1 or article.unit else ""
            lines.append(
                language.gettext(
                    "%(packs)s: %(goods)s", packs=packs, goods=language.join_parts(filter(None, (article.name, size)))
                )
            )
    return lines


def build_purchase_file(order: OrderAnswer, extension: str, language: Language) -> bytes:
    """Return a group order as a spreadsheet for the wholesaler: each article with its number of packs and price.

    extension: the file format, `.csv` or `.xlsx`.
    """
    return (
        write_csv(_build_rows(order, language), language.decimal_separator)
        if extension == ".csv"
        else write_xlsx(_build_rows(order, language))
    )


def _build_rows(order: OrderAnswer, language: Language) -> Iterator[list[Cell]]:
    yield [
        language.gettext("Product code"),
        language.gettext("Item"),
        language.gettext("Packs"),
        language.gettext("Pack size"),
        language.gettext("Price per pack"),
        language.gettext("Total"),
    ]
    cent = Decimal(10) ** -(get_decimal_places(order.money) or 0)
    for article in order.articles:
        if article.packs:
            name, number = split_article_number(article.name)
            size = add_unit(str(article.pack), article.unit, times="x")  # as in wholesalers' own lists
            yield [number, name, article.packs, size, article.price * cent, article.packs * article.price * cent]
