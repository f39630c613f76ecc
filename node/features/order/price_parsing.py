"""Parse a wholesaler's price list into articles, and work out whether its prices are per pack or per piece.

If a list has both prices, they can be told apart: the pack price is the piece price times the number of pieces.
Otherwise the user chooses an interpretation, after seeing the first rows as sentences.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction
from typing import Final, NamedTuple

from node.accounting.importers.expense_headings import TOTAL_WORDS
from node.features.order.headings import (
    BULK_UNITS,
    CONTAINER_WORDS,
    DIVISIBLE_UNITS,
    HEADINGS,
    LINE_TOTAL_WORDS,
    MEASURE_WORDS,
    NET_PRICE_WORDS,
    NO_WORDS,
    PRICE_QUALIFIERS,
    UNAVAILABLE_WORDS,
    guess_column_kind,
    rank_price_heading,
)
from node.spreadsheets.amounts import AmountReader
from node.spreadsheets.text_files import normalize_digits
from node.spreadsheets.text_tables import Row
from node.spreadsheets.word_matching import normalize_words
from protocol.errors import Malformed

_SIZE_PATTERN: Final = re.compile(
    r"(?:(?P<count>\d{1,4})\s*(?:[x×*/]|(?:st|stk|stück|pcs|pieces)\.?\s*(?:à|a|je|x)?)\s*)?(?P<much>\d{1,5}(?:[.,]\d{1,3})?)?\s*(?P<unit>[^\W\d]*)\.?",
    re.IGNORECASE,
)
_MAX_PIECES: Final = 2000
_STOCK_PATTERN: Final = re.compile(r"(-?)\s*(\d[\d.,]*)\s*([^\W\d]*)\.?")
_PRICE_KINDS: Final = ("pack price", "piece price", "price")
_MEASURE: Final = "measure"
"""The name under which `_find_columns` returns a second column for the size of one piece.

Some lists have the number and the unit in separate columns, such as `25` and `lb`.
"""


class PackSize(NamedTuple):
    """The size of a pack, such as `6 x 500 g`.

    parts, each: a count and what it counts, such as (6, `500 g`) for `6 x 500 g`, (25, `kg`) for `25 kg`, and (1, `2.5
        kg`) for `2.5 kg`.
    pieces: how many separately priced items the pack contains. A sack of 25 kg is one piece.
    """

    parts: int
    each: str
    pieces: int


class PricedArticle(NamedTuple):
    """An article from a price list, with the size and the price of one pack.

    cell: the text of the price cell, empty if `price` had to be calculated.
    number: the wholesaler's article number.
    least: the minimum order quantity, as written in the list.
    """

    line: int
    name: str
    size: PackSize
    price: Fraction
    cell: str = ""
    number: str = ""
    least: str = ""


class ListReading(NamedTuple):
    """One possible interpretation of a wholesaler's price list, with the articles that result from it.

    price_basis: whether the list's prices are for a `pack` or a `piece`.
    taxed: whether tax was added to them.
    skipped_lines: the numbers of the lines that have no article.
    """

    articles: list[PricedArticle]
    price_basis: str
    taxed: bool
    skipped_lines: list[int]


def parse_pack_size(text: str) -> PackSize | None:
    """Parse a pack size from a wholesaler's price list, such as `6 x 500 g` or `25 kg`.

    Return None if the text is something else, such as an article's name.
    """
    words = " ".join(normalize_digits(text).replace("\u00d7", "x").split())
    holder, _, rest = words.partition(" ")
    if rest and normalize_words(holder) in CONTAINER_WORDS:
        words = rest
    match = _SIZE_PATTERN.fullmatch(words)
    if match is None or not words or (match["unit"] and normalize_words(match["unit"]) not in MEASURE_WORDS):
        return None
    unit, much, count = match["unit"] or "", match["much"], int(match["count"] or 1)
    if much is None:
        return PackSize(count, unit, count) if match["count"] or unit else None
    whole = much.isdecimal() and 1 < int(much) <= _MAX_PIECES and (not unit or normalize_words(unit) in DIVISIBLE_UNITS)
    if count == 1 and whole:
        return PackSize(int(much), unit, 1 if normalize_words(unit) in BULK_UNITS else int(much))
    if words == "1":
        return PackSize(1, "", 1)
    return PackSize(count, f"{much} {unit}".strip(), count) if 1 <= count <= _MAX_PIECES else None


def interpret_price_list(rows: Sequence[Row]) -> tuple[bool, list[ListReading]]:
    """Return a pair: whether a price list is unambiguous, and its possible interpretations, the most likely first.

    The list of interpretations is empty if no row has both a name and a price.
    """
    place, columns = _find_columns(rows)
    prices = [one for one in _PRICE_KINDS if one in columns]
    if "name" not in columns or not prices:
        return False, []
    body = [_map_cells(line, row, columns) for line, row in rows[place + 1 :]]
    if not _has_list_prices(rows[place][1], columns, prices):
        body = [(line, {**row, "discount": ""}) for line, row in body]  # the discount was already subtracted
    figures = AmountReader(row[one] for _, row in body for one in prices)
    stocked = any(_parse_stock(row["state"]) for _, row in body)
    kept, left = list[tuple[int, Mapping[str, str], PackSize]](), list[int]()
    for line, row in body:
        size = get_pack_size(row)
        words = f" {normalize_words(' '.join(row.values()))} "
        gone = (
            normalize_words(row["state"]) in NO_WORDS
            or (stocked and _parse_stock(row["state"]) is False)
            or any(f" {word} " in words for word in UNAVAILABLE_WORDS)
        )
        priced = any(_parse_price(figures, row[one]) for one in prices)
        if row["name"] and priced and not gone and normalize_words(row["name"]) not in TOTAL_WORDS:
            kept.append((line, row, size))
        elif any(row[one] for one in prices):
            left.append(line)
    if not kept:
        return False, []
    net = bool(_list_tax_rates(kept)) and any(
        word in normalize_words(rows[place][1][columns[one]]).split() for one in prices for word in NET_PRICE_WORDS
    )
    ways = list(_match_price_columns(kept, figures, prices))
    if prices == ["price"] and not any(row["unit"] or row["many"] for _, row, _ in kept):
        ways = ways[:1]  # each row is about a pack, and so is its price
    return len(ways) == 1 and not net, [
        ListReading([_build_priced_article(figures, *one, price, of, taxed) for one in kept], of, taxed, left)
        for taxed in ((True, False) if net else (False,))
        for price, of in ways
    ]


def _build_priced_article(
    figures: AmountReader, line: int, row: Mapping[str, str], size: PackSize, price: str, of: str, taxed: bool
) -> PricedArticle:
    whole = _get_pack_price(figures, row, size, price, of, taxed)
    cell = "" if _parse_deposit(row) or _parse_discount(row) else row[price]
    return PricedArticle(line, row["name"], size, whole, cell, row["number"], row["least"])


def _match_price_columns(
    articles: Sequence[tuple[int, Mapping[str, str], PackSize]], amounts: AmountReader, price_columns: Sequence[str]
) -> Iterator[tuple[str, str]]:
    """Yield the possible interpretations of a list's prices as (column, `pack` or `piece`), the most likely first.

    articles: the line number, the cells and the pack size of each article.
    amounts: parses numbers in the list's notation.
    """
    if {"pack price", "piece price"} <= set(price_columns):
        both = [
            (_parse_price(amounts, row["pack price"]), _parse_price(amounts, row["piece price"]), size)
            for _, row, size in articles
        ]
        if all(abs(pack - piece * size.pieces) * 100 <= size.pieces for pack, piece, size in both if pack and piece):
            yield "pack price", "pack"  # the remaining differences are half a cent per piece
            return
    several = any(size.pieces > 1 for _, _, size in articles)
    for one in price_columns:
        ways = [(one, "pack")] if one != "piece price" or not several else []
        if several and one != "pack price":
            ways.append((one, "piece"))
        # A list with the size of one piece usually has the price of one, too.
        yield from reversed(ways) if any(row["unit"] for _, row, _ in articles) else ways
        if one == "pack price" or not several:
            return


def _get_pack_price(
    amounts: AmountReader, row: Mapping[str, str], size: PackSize, column: str, basis: str, taxed: bool
) -> Fraction:
    """Return the price of a pack after the discount, including its deposit.

    amounts: parses numbers in the list's notation.
    row: the cells of the article.
    column: the name of the price column.
    basis: whether that price is for a `pack` or a `piece`.
    taxed: whether tax has to be added.
    """
    paid = _parse_price(amounts, row[column]) * (100 - _parse_discount(row)) / 100
    found = (paid + _parse_deposit(row)) * (size.pieces if basis == "piece" else 1)
    return found * (100 + ((_parse_tax_rate(row) if taxed else None) or Fraction())) / 100


def _parse_price(figures: AmountReader, cell: str) -> Fraction:
    try:
        return figures.read(cell, 0) or Fraction()
    except Malformed:
        return Fraction()


def _has_list_prices(header: Sequence[str], columns: Mapping[str, int], prices: Sequence[str]) -> bool:
    """Return whether all prices are list prices, from which a discount in another column still has to be subtracted.

    header: the headings of all columns.
    columns: the kind of each column, such as `discount` -> its index.
    prices: the keys of `columns` that stand for prices.
    """
    return (
        "discount" in columns
        and "%" in header[columns["discount"]]
        and all(rank_price_heading(header[columns[one]], header) < 0 for one in prices)
    )


def _parse_discount(row: Mapping[str, str]) -> Fraction:
    """Return the discount on an article in percent, such as 10 for `10 %`.

    row: the article's cells, keyed by the kind of their column, such as `discount`.
    """
    return _parse_price(AmountReader(["0.5"]), row["discount"].rstrip("% "))


def _parse_deposit(row: Mapping[str, str]) -> Fraction:
    return _parse_price(AmountReader(["0.5"]), row["deposit"])


def _parse_stock(cell: str) -> bool | None:
    """Return whether a cell says that an article is in stock, by a number such as `12 kg`. None for other texts."""
    match = _STOCK_PATTERN.fullmatch(normalize_digits(cell))
    if match is None or (match[3] and normalize_words(match[3]) not in MEASURE_WORDS):
        return None
    return not match[1] and any(digit in "123456789" for digit in match[2])


def _parse_tax_rate(row: Mapping[str, str]) -> Fraction | None:
    return AmountReader(["0.5"]).read(row["tax"].rstrip("% "), 0) if any(map(str.isdecimal, row["tax"])) else None


def _list_tax_rates(kept: Iterable[tuple[int, Mapping[str, str], PackSize]]) -> set[Fraction]:
    return {rate for _, row, _ in kept if (rate := _parse_tax_rate(row))}


def get_pack_size(row: Mapping[str, str]) -> PackSize:
    """Return the pack size of one article in a price list, such as 6 x 500 g.

    A word such as `bucket` counts as one piece.

    row: the article's cells, keyed by the kind of their column. This reads `pack` (the size of the pack), `unit` (the
        size of one piece) and `many` (the number of pieces).
    """
    whole, each, many = parse_pack_size(row["pack"]), parse_pack_size(row["unit"]), parse_pack_size(row["many"])
    if row["pack"] and whole is None:
        return PackSize(1, row["pack"], 1)
    if whole is not None and (whole.each or not row["unit"]):
        if whole.pieces > 1 or many is None or many.parts == 1 or not row["pack"]:
            return whole
        # The size is that of one piece, and another column has the number of pieces.
        return PackSize(many.parts, whole.each if whole.parts == 1 else row["pack"], many.parts)
    pieces = (whole or many or PackSize(1, "", 1)).parts
    if pieces == 1 and each is not None:
        return each
    return PackSize(pieces, row["unit"], pieces)


def _map_cells(line: int, row: Sequence[str], columns: Mapping[str, int]) -> tuple[int, Mapping[str, str]]:
    found = {
        sort: " ".join(row[columns[sort]].split()) if columns.get(sort, len(row)) < len(row) else ""
        for sort in (*HEADINGS, _MEASURE)
    }
    measure = found.pop(_MEASURE)
    if found["unit"] and not any(map(str.isalpha, found["unit"])):
        found["unit"] = f"{found['unit']} {measure}".strip()
    return line, found


def _find_columns(rows: Sequence[Row]) -> tuple[int, dict[str, int]]:
    """Find the headings of a price list: the first row that has one for a name and one for a price.

    Return the index of this row, and a mapping from what a column contains, such as `name`, to its index. The mapping
    is empty if there is no such row.
    """
    for place, (_, row) in enumerate(rows):
        filled = [
            sum(column < len(below) and bool(below[column]) for _, below in rows[place + 1 :])
            for column in range(len(row))
        ]
        found: dict[str, int] = {}
        others = list[int]()
        ordered = _find_ordered_columns(row, rows[place + 1 :])
        ranks = [rank_price_heading(cell, row) for cell in row]
        for column, cell in enumerate(row):
            if column in ordered:
                continue
            words = normalize_words(cell)
            price = " ".join(word for word in words.split() if word not in PRICE_QUALIFIERS)
            sort = next((sort for sort, called in HEADINGS.items() if {words, price} & called), None)
            if "#" in cell:
                sort = "number"
            there = filled[found[sort]] if sort in found else -1
            # A column that is nearly empty is to be filled in by the customer.
            better = sort in _PRICE_KINDS and 0 <= there <= filled[column] and ranks[column] > ranks[found[sort]]
            if sort is not None and (there < 0 or better or filled[column] >= max(2 * there, 1)):
                found[sort] = column
            elif words in HEADINGS["unit"]:
                found.setdefault(_MEASURE, column)
            elif sort is None and cell:
                others.append(column)
        for column in others:
            if (sort := guess_column_kind(row[column])) is not None:
                other = found.setdefault(sort, column)
                if sort in _PRICE_KINDS and filled[other] <= filled[column] and ranks[column] > ranks[other]:
                    found[sort] = column
        if "name" in found and found.keys() & {"price", "pack price", "piece price"}:
            return place, found | _find_columns_by_numbers(rows[place + 1 :], found, others)
    return 0, {}


def _find_ordered_columns(header: Sequence[str], rows: Sequence[Row]) -> set[int]:
    """Return the indexes of the columns with the number of ordered packs or with their total price.

    Only orders and invoices have them.

    header: the headings.
    rows: the rows below them.
    """
    called = [normalize_words(cell) for cell in header]
    totals = {one for one, words in enumerate(called) if words in LINE_TOTAL_WORDS}
    if not totals:
        return set()
    sizes = [one for one, words in enumerate(called) if words in HEADINGS["pack"] | HEADINGS["many"]]
    prices = {
        one
        for one, words in enumerate(called)
        if one not in totals and (guess_column_kind(words) or any(words in HEADINGS[kind] for kind in _PRICE_KINDS))
    }
    columns = [_parse_column(rows, one) for one in range(len(header))]

    def is_count(column: int) -> bool:
        return any(
            _are_products(columns[column], columns[price], columns[total]) for price in prices for total in totals
        )

    # A single column that may be the size of a pack is treated as such.
    counts = set(range(len(header))) - totals - prices - set(sizes if len(sizes) == 1 else ())
    return totals | set(filter(is_count, counts))


def _are_products(counts: Sequence[Fraction], prices: Sequence[Fraction], totals: Sequence[Fraction]) -> bool:
    """Return whether, in every row, the count is a whole number and count times price equals the total, to the cent.

    Rows that lack one of the three numbers are ignored, but at least one row has to be complete.
    """
    some = [one for one in zip(counts, prices, totals, strict=True) if all(one)]
    return bool(some) and all(
        count.denominator == 1 and abs(count * price - total) * 100 < 1 for count, price, total in some
    )


def _find_columns_by_numbers(rows: Sequence[Row], known: Mapping[str, int], unknown: Sequence[int]) -> dict[str, int]:
    """Identify columns from their values, using that the pack price is the piece price times the number of pieces.

    Return a dict that maps `piece price`, `many` and `pack price` to column indexes. Empty if no three columns fit.

    known: the same kind of dict for the columns with known headings.
    unknown: the indexes of the other columns.
    """
    prices = {known[one] for one in ("price", "pack price", "piece price") if one in known}
    counts = {known[one] for one in ("pack", "many") if one in known}
    columns = {one: _parse_column(rows, one) for one in {*prices, *counts, *unknown}}
    for piece in (prices | set(unknown)) - counts:
        for many in (counts | set(unknown)) - prices:
            for pack in (prices | set(unknown)) - counts:
                if len({piece, many, pack}) == 3 and prices & {piece, pack}:
                    some = [one for one in zip(columns[piece], columns[many], columns[pack], strict=True) if all(one)]
                    if (
                        some
                        and any(count > 1 for _, count, _ in some)
                        and all(count.denominator == 1 and abs(a * count - c) * 100 <= count for a, count, c in some)
                        and len(some) * 2 > sum(map(bool, columns[pack]))
                    ):
                        return {"piece price": piece, "many": many, "pack price": pack}
    return {}


def _parse_column(rows: Sequence[Row], column: int) -> list[Fraction]:
    """Return the numbers in a column, with 0 for cells without a number."""
    cells = [row[column] if column < len(row) else "" for _, row in rows]
    figures = AmountReader(cells)
    return [_parse_price(figures, cell) for cell in cells]
