"""Turn a wholesaler's price list into articles: what one pack of each is, and what it costs.

If it is unclear whether the prices are for a pack or a piece, whether tax has to be added or a discount subtracted,
return each interpretation, so that the user can choose.
"""

from collections.abc import Iterable, Sequence
from decimal import ROUND_HALF_UP, Decimal
from typing import Final, NamedTuple

from folkmoot.features.order.articles import ArticleInput
from folkmoot.features.order.bnn import add_bnn_headings
from folkmoot.features.order.headings import HEADINGS
from folkmoot.features.order.price_parsing import (
    ListInterpretation,
    PackSize,
    PricedArticle,
    get_pack_size,
    interpret_price_list,
)
from folkmoot.formats.file_formats.accounts.balances import find_currency
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row, parse_rows
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.text_files import raise_file_error, shorten_text, split_lines
from folkmoot_protocol.errors import Malformed

_MAX_UNIT: Final = 20
_MAX_NAME: Final = 100
_SAMPLE_ROWS: Final = 3


class InterpretationOption(NamedTuple):
    """One possible interpretation of a wholesaler's price list whose prices are ambiguous.

    price_basis: whether its prices are for a `pack` or a `piece`.
    taxed: whether tax is added to them.
    rows: the articles with the prices that follow from this, as text for the form that sets up a group order.
    lines: the number of each row's line.
    skipped_lines: the numbers of the lines without an article, or without a price in this interpretation's column.
    """

    price_basis: str
    taxed: bool
    rows: list[ArticleInput]
    lines: Sequence[int]
    skipped_lines: Sequence[int]


class PriceList(NamedTuple):
    """The articles that were read from a wholesaler's price list.

    rows: the articles according to the most likely interpretation of the prices.
    choices: all possible interpretations, such as prices for a pack or for a piece, if it is unclear which is right.
    skipped_lines: the numbers of the lines without an article, such as totals.
    """

    rows: list[ArticleInput]
    choices: Sequence[InterpretationOption] = ()
    skipped_lines: Sequence[int] = ()

    def list_samples(self) -> list[list[ArticleInput]]:
        """Return a few articles of each choice, preferring those that all have, and that show how they differ."""
        by_line = [dict(zip(choice.lines, choice.rows, strict=True)) for choice in self.choices]

        def rank(line: int) -> tuple[int, int]:
            variants = [rows[line] for rows in by_line if line in rows]
            return -len(variants), -len(set(variants))

        return [[rows[line] for line in sorted(sorted(rows, key=rank)[:_SAMPLE_ROWS])] for rows in by_line]


def parse_price_list(data: bytes, encoding: str = UTF8) -> PriceList:
    """Return the articles of a spreadsheet, or of cells that were copied from one: all rows with a name and a price.

    Columns are recognized by their headings. Without headings they are the name, the price of a pack, its content, the
    unit, and the minimum. Raises `Malformed`, which names unknown headings.
    """
    tables = list(_read_tables(data, encoding))
    for rows in tables:
        is_certain, readings = interpret_price_list(rows)
        if readings:
            currency = next((code for _, row in rows for cell in row if (code := find_currency(cell))), None)
            choices = [
                InterpretationOption(
                    reading.price_basis,
                    reading.taxed,
                    [_format_article(row, reading, currency) for row in reading.articles],
                    [row.line for row in reading.articles],
                    reading.skipped_lines,
                )
                for reading in readings
            ]
            return PriceList(choices[0].rows, () if is_certain else choices, readings[0].skipped_lines)
    for rows in tables:
        if articles := _parse_without_headings(rows):
            return PriceList(articles)
    raise Malformed(
        "orders.articles", "No row of this table has a name and a price. Write 'what' and 'price' above these columns."
    )


def _read_tables(data: bytes, encoding: str) -> Iterable[Sequence[Row]]:
    if not data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        return [add_bnn_headings(parse_rows(split_lines(data, encoding), lists=False))]
    from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets

    return [rows for _, rows in read_sheets(data)]


def _format_article(article: PricedArticle, reading: ListInterpretation, currency: str | None) -> ArticleInput:
    """Convert an article from a wholesaler's price list into a row of text for the form that sets up a group order.

    The wholesaler's article number is added to the name if it fits, as in `Oats #1001`.

    reading: how the prices in the list are interpreted.
    currency: None if it is not known.
    """
    number = f" #{article.number}" if article.number and len(article.name) + len(article.number) < _MAX_NAME - 1 else ""
    price = article.cell
    if reading.price_basis == "piece" or reading.taxed or not price:
        rounded = (Decimal(article.price.numerator) / article.price.denominator).quantize(
            Decimal("0.01"), ROUND_HALF_UP
        )
        price = f"{rounded} {currency}" if currency else str(rounded)
    return ArticleInput(article.name + number, price, *_format_pack(article.size), article.least)


def _format_pack(size: PackSize) -> tuple[str, str]:
    """Return how many pieces a pack contains, and what one piece is: `6` and `x 500 g`, or `25` and `kg`."""
    unit = f"x {size.each}" if size.each[:1].isdecimal() else size.each
    return str(size.parts) if size.parts > 1 else "", unit[:_MAX_UNIT].strip()


def _parse_without_headings(rows: Sequence[Row]) -> list[ArticleInput]:
    """Parse a price list without headings. Its columns are name, price, pieces in a pack, unit and minimum order."""
    _check_headings(rows)
    articles = list[ArticleInput]()
    empty = dict.fromkeys(HEADINGS, "")
    for _, row in rows:
        cells = empty | dict(zip(ArticleInput._fields, row, strict=False))
        if cells["name"] and any(map(str.isdecimal, cells["price"])):
            articles.append(
                ArticleInput(cells["name"], cells["price"], *_format_pack(get_pack_size(cells)), cells["least"])
            )
    return articles


def _check_headings(rows: Sequence[Row]) -> None:
    """Raise `Malformed` if a price list in which no headings were recognized seems to begin with a row of headings.

    That is a row with several cells and no digits, above rows with numbers. Reading such a list by the position of its
    columns could mistake one column for another. The error names the unknown headings.
    """
    header = [cell for cell in rows[0][1] if cell]
    is_text_only = len(header) > 1 and not any(char.isdecimal() for cell in header for char in cell)
    if is_text_only and any(len(row) > 1 and any(map(str.isdecimal, "".join(row[1:]))) for _, row in rows[1:]):
        unknown = [
            cell for cell in header if not any(normalize_words(cell) in phrases for phrases in HEADINGS.values())
        ]
        if not unknown:
            raise_file_error(
                rows[0][0],
                "orders.articles",
                "no row below these headings has a name and a price. Write 'what' and 'price' above these columns.",
            )
        names = ", ".join(f"'{shorten_text(cell)}'" for cell in unknown)
        raise_file_error(
            rows[0][0],
            "orders.headings",
            f"these headings are not recognised: {names}. Write 'what', 'price' and 'pack' above the columns.",
            ", ".join(unknown),
        )
