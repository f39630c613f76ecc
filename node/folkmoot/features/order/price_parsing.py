"""Parse a wholesaler's price list into articles, and work out whether its prices are per pack or per piece.

If a list has both prices, they can be told apart: the pack price is the piece price times the number of pieces.
Otherwise the user chooses an interpretation, after seeing the first rows as sentences.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction
from itertools import product
from typing import Final, NamedTuple

from folkmoot.features.order.discounts import (
    DiscountKind,
    add_surcharge,
    list_discount_kinds,
    list_surcharge_kinds,
    subtract_discount,
)
from folkmoot.features.order.headings import (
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
from folkmoot.formats.file_formats.accounts.expense_headings import TOTAL_WORDS
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import normalize_digits
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed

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


class ListInterpretation(NamedTuple):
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
    cleaned = collapse_spaces(normalize_digits(text).replace("\u00d7", "x"))
    container, _, rest = cleaned.partition(" ")
    if rest and normalize_words(container) in CONTAINER_WORDS:
        cleaned = rest
    match = _SIZE_PATTERN.fullmatch(cleaned)
    if match is None or not cleaned or (match["unit"] and normalize_words(match["unit"]) not in MEASURE_WORDS):
        return None
    unit = match["unit"] or ""
    quantity = match["much"]
    count = int(match["count"] or 1)
    if quantity is None:
        return PackSize(count, unit, count) if match["count"] or unit else None
    is_divisible = (
        quantity.isdecimal()
        and 1 < int(quantity) <= _MAX_PIECES
        and (not unit or normalize_words(unit) in DIVISIBLE_UNITS)
    )
    if count == 1 and is_divisible:
        return PackSize(int(quantity), unit, 1 if normalize_words(unit) in BULK_UNITS else int(quantity))
    if cleaned == "1":
        return PackSize(1, "", 1)
    return PackSize(count, f"{quantity} {unit}".strip(), count) if 1 <= count <= _MAX_PIECES else None


def interpret_price_list(rows: Sequence[Row]) -> tuple[bool, list[ListInterpretation]]:
    """Return a pair: whether a price list is unambiguous, and its possible interpretations, the most likely first.

    The list of interpretations is empty if no row has both a name and a price.
    """
    header_index, columns = _find_columns(rows)
    prices = [kind for kind in _PRICE_KINDS if kind in columns]
    if "name" not in columns or not prices:
        return False, []
    body = [_map_cells(line, row, columns) for line, row in rows[header_index + 1 :]]
    amounts = AmountReader(row[kind] for _, row in body for kind in prices)
    has_stock = any(_parse_stock(row["state"]) for _, row in body)
    articles = list[tuple[int, Mapping[str, str], PackSize]]()
    skipped = list[int]()
    for line, row in body:
        size = get_pack_size(row)
        words = f" {normalize_words(' '.join(row.values()))} "
        is_unavailable = (
            normalize_words(row["state"]) in NO_WORDS
            or (has_stock and _parse_stock(row["state"]) is False)
            or any(f" {word} " in words for word in UNAVAILABLE_WORDS)
        )
        has_price = any(_parse_price(amounts, row[kind]) for kind in prices)
        if row["name"] and has_price and not is_unavailable and normalize_words(row["name"]) not in TOTAL_WORDS:
            articles.append((line, row, size))
        elif any(row[kind] for kind in prices):
            skipped.append(line)
    if not articles:
        return False, []
    prices = [kind for kind in prices if any(_parse_price(amounts, row[kind]) for _, row, _ in articles)]
    is_net = bool(_list_tax_rates(articles)) and any(
        word in normalize_words(rows[header_index][1][columns[kind]]).split()
        for kind in prices
        for word in NET_PRICE_WORDS
    )
    readings = list(_match_price_columns(articles, amounts, prices))
    if prices == ["price"] and not any(row["unit"] or row["many"] for _, row, _ in articles):
        readings = readings[:1]  # Each row describes a pack, so its price is that of a pack.
    # A gap in the chosen column would leave the article free of charge.
    unpriced = {
        kind: {line for line, row, _ in articles if not _parse_price(amounts, row[kind])} for kind, _ in readings
    }
    articles = [article for article in articles if any(article[0] not in lines for lines in unpriced.values())]
    header = rows[header_index][1]
    discount_heading = header[columns["discount"]] if "discount" in columns else ""
    price_headings = [header[columns[kind]] for kind in prices]
    discounts_and_prices = [
        (row["discount"], max(_parse_price(amounts, row[kind]) for kind in prices)) for _, row, _ in articles
    ]
    discounts = list_discount_kinds(discount_heading, discounts_and_prices, price_headings, header)
    surcharges = list_surcharge_kinds(
        header[columns["surcharge"]] if "surcharge" in columns else "", [row["surcharge"] for _, row, _ in articles]
    )
    tax_choices = [True, False] if is_net else [False]
    interpretations: list[ListInterpretation] = []
    for discount, surcharge, taxed, (price, basis) in product(discounts, surcharges, tax_choices, readings):
        priced = [
            _build_priced_article(amounts, *article, price, basis, taxed, discount, surcharge)
            for article in articles
            if article[0] not in unpriced[price]
        ]
        interpretations.append(ListInterpretation(priced, basis, taxed, sorted([*skipped, *unpriced[price]])))
    return len(interpretations) == 1, interpretations


def _build_priced_article(
    amounts: AmountReader,
    line: int,
    row: Mapping[str, str],
    size: PackSize,
    column: str,
    basis: str,
    taxed: bool,
    discount: DiscountKind,
    surcharge: DiscountKind,
) -> PricedArticle:
    listed = _parse_price(amounts, row[column])
    adjusted = add_surcharge(subtract_discount(listed, row["discount"], discount), row["surcharge"], surcharge)
    pack_price = _get_pack_price(adjusted, row, size, basis, taxed)
    cell = "" if _parse_deposit(row) or adjusted != listed else row[column]
    return PricedArticle(line, row["name"], size, pack_price, cell, row["number"], row["least"])


def _match_price_columns(
    articles: Sequence[tuple[int, Mapping[str, str], PackSize]], amounts: AmountReader, price_columns: Sequence[str]
) -> Iterator[tuple[str, str]]:
    """Guess which column of a price list has the price, and whether it is per pack or per piece.

    Yield each possibility as `(column, "pack" or "piece")`, the most likely first.

    articles: the line number, the cells and the pack size of each article.
    amounts: parses numbers in the list's notation.
    price_columns: the names of the columns with prices, such as `pack price`.
    """
    if {"pack price", "piece price"} <= set(price_columns):
        prices = [
            (_parse_price(amounts, row["pack price"]), _parse_price(amounts, row["piece price"]), size)
            for _, row, size in articles
        ]
        if all(abs(pack - piece * size.pieces) * 100 <= size.pieces for pack, piece, size in prices if pack and piece):
            yield "pack price", "pack"  # Differences of up to a cent per piece are due to rounding.
            return
    has_multipacks = any(size.pieces > 1 for _, _, size in articles)
    for column in price_columns:
        readings = [(column, "pack")] if column != "piece price" or not has_multipacks else []
        if has_multipacks and column != "pack price":
            readings.append((column, "piece"))
        # A list that gives the size of one piece usually gives the price per piece too.
        yield from reversed(readings) if any(row["unit"] for _, row, _ in articles) else readings
        if column == "pack price" or not has_multipacks:
            return


def _get_pack_price(price: Fraction, row: Mapping[str, str], size: PackSize, basis: str, taxed: bool) -> Fraction:
    """Return the price of a pack, including its deposit.

    price: the price in the list, with its discount and surcharge.
    row: the cells of the article.
    basis: whether that price is for a `pack` or a `piece`.
    taxed: whether tax has to be added.
    """
    net_price = (price + _parse_deposit(row)) * (size.pieces if basis == "piece" else 1)
    return net_price * (100 + ((_parse_tax_rate(row) if taxed else None) or Fraction())) / 100


def _parse_price(amounts: AmountReader, cell: str) -> Fraction:
    try:
        return amounts.read(cell, 0) or Fraction()
    except Malformed:
        return Fraction()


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


def _list_tax_rates(articles: Iterable[tuple[int, Mapping[str, str], PackSize]]) -> set[Fraction]:
    return {rate for _, row, _ in articles if (rate := _parse_tax_rate(row))}


def get_pack_size(row: Mapping[str, str]) -> PackSize:
    """Return the pack size of one article in a price list, such as 6 x 500 g.

    A word such as `bucket` counts as one piece.

    row: the article's cells, keyed by the kind of their column. This reads `pack` (the size of the pack), `unit` (the
        size of one piece) and `many` (the number of pieces).
    """
    pack = parse_pack_size(_remove_zero_decimals(row["pack"]))
    piece = parse_pack_size(row["unit"])
    count = parse_pack_size(_remove_zero_decimals(row["many"]))
    if row["pack"] and pack is None:
        return PackSize(1, row["pack"], 1)
    if pack is not None and pack.each[-1:].isdecimal() and row["unit"]:
        # The size, such as `2.5` or `6 x 500`, lacks its unit.
        separator = " x " if row["unit"][0].isdecimal() else " "
        pack = pack._replace(each=f"{pack.each}{separator}{row['unit']}")
    if pack is not None and (pack.each or not row["unit"]):
        if pack.pieces > 1 or count is None or count.parts == 1 or not row["pack"]:
            return pack
        # The size is that of one piece, and another column has the number of pieces.
        return PackSize(count.parts, pack.each if pack.parts == 1 else row["pack"], count.parts)
    pieces = (pack or count or PackSize(1, "", 1)).parts
    if pieces == 1 and piece is not None:
        return piece
    return PackSize(pieces, row["unit"], pieces)


def _remove_zero_decimals(cell: str) -> str:
    """Return `25` for a spreadsheet's `25.00`. `1.000` stays, since it can be a thousand."""
    return re.sub(r"^(\d+)[.,]00?$", r"\1", cell)


def _map_cells(line: int, row: Sequence[str], columns: Mapping[str, int]) -> tuple[int, Mapping[str, str]]:
    cells = {
        kind: collapse_spaces(row[columns[kind]]) if columns.get(kind, len(row)) < len(row) else ""
        for kind in (*HEADINGS, _MEASURE)
    }
    measure = cells.pop(_MEASURE)
    if cells["unit"] and not any(map(str.isalpha, cells["unit"])):
        cells["unit"] = f"{cells['unit']} {measure}".strip()
    return line, cells


def _find_columns(rows: Sequence[Row]) -> tuple[int, dict[str, int]]:
    """Find the headings of a price list: the first row that has one for a name and one for a price.

    Return the index of this row, and a mapping from what a column contains, such as `name`, to its index. The mapping
    is empty if there is no such row.
    """
    for index, (_, row) in enumerate(rows):
        filled = [
            sum(column < len(below) and bool(below[column]) for _, below in rows[index + 1 :])
            for column in range(len(row))
        ]
        columns: dict[str, int] = {}
        unknown = list[int]()
        ordered = _find_ordered_columns(row, rows[index + 1 :])
        ranks = [rank_price_heading(cell, row) for cell in row]
        for column, cell in enumerate(row):
            if column in ordered:
                continue
            words = normalize_words(cell)
            price = " ".join(word for word in words.split() if word not in PRICE_QUALIFIERS)
            kind = next((kind for kind, phrases in HEADINGS.items() if {words, price} & phrases), None)
            if "#" in cell:
                kind = "number"
            best_filled = filled[columns[kind]] if kind in columns else -1
            # Prefer the fuller column, since one that is nearly empty is meant for the customer to fill in.
            is_better = (
                kind in _PRICE_KINDS and 0 <= best_filled <= filled[column] and ranks[column] > ranks[columns[kind]]
            )
            if kind is not None and (best_filled < 0 or is_better or filled[column] >= max(2 * best_filled, 1)):
                columns[kind] = column
            elif words in HEADINGS["unit"]:
                columns.setdefault(_MEASURE, column)
            elif kind is None and cell:
                unknown.append(column)
        for column in unknown:
            if (kind := guess_column_kind(row[column])) is not None:
                other = columns.setdefault(kind, column)
                if kind in _PRICE_KINDS and filled[other] <= filled[column] and ranks[column] > ranks[other]:
                    columns[kind] = column
        if "name" in columns and columns.keys() & {"price", "pack price", "piece price"}:
            return index, columns | _find_columns_by_numbers(rows[index + 1 :], columns, unknown)
    return 0, {}


def _find_ordered_columns(header: Sequence[str], rows: Sequence[Row]) -> set[int]:
    """Return the indexes of the columns with the number of ordered packs or with their total price.

    Only orders and invoices have them.

    header: the headings.
    rows: the rows below them.
    """
    headings = [normalize_words(cell) for cell in header]
    totals = {index for index, words in enumerate(headings) if words in LINE_TOTAL_WORDS}
    if not totals:
        return set()
    sizes = [index for index, words in enumerate(headings) if words in HEADINGS["pack"] | HEADINGS["many"]]
    prices: set[int] = set()
    for index, words in enumerate(headings):
        if index in totals:
            continue
        if guess_column_kind(words) or any(words in HEADINGS[kind] for kind in _PRICE_KINDS):
            prices.add(index)
    columns = [_parse_column(rows, index) for index in range(len(header))]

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
    rows = [row for row in zip(counts, prices, totals, strict=True) if all(row)]
    return bool(rows) and all(
        count.denominator == 1 and abs(count * price - total) * 100 < 1 for count, price, total in rows
    )


def _find_columns_by_numbers(rows: Sequence[Row], known: Mapping[str, int], unknown: Sequence[int]) -> dict[str, int]:
    """Identify columns from their values: the pack price is the piece price times the number of pieces.

    Return a dict that maps `piece price`, `many` and `pack price` to column indexes. Empty if no three columns fit.

    known: the same kind of dict for the columns with known headings.
    unknown: the indexes of the other columns.
    """
    prices = {known[kind] for kind in ("price", "pack price", "piece price") if kind in known}
    counts = {known[kind] for kind in ("pack", "many") if kind in known}
    columns = {index: _parse_column(rows, index) for index in {*prices, *counts, *unknown}}
    for piece in (prices | set(unknown)) - counts:
        for many in (counts | set(unknown)) - prices:
            for pack in (prices | set(unknown)) - counts:
                if len({piece, many, pack}) == 3 and prices & {piece, pack}:
                    triples = [
                        row for row in zip(columns[piece], columns[many], columns[pack], strict=True) if all(row)
                    ]
                    if (
                        triples
                        and any(count > 1 for _, count, _ in triples)
                        and all(
                            count.denominator == 1 and abs(piece_price * count - pack_price) * 100 <= count
                            for piece_price, count, pack_price in triples
                        )
                        and len(triples) * 2 > sum(map(bool, columns[pack]))
                    ):
                        return {"piece price": piece, "many": many, "pack price": pack}
    return {}


def _parse_column(rows: Sequence[Row], column: int) -> list[Fraction]:
    """Return the numbers in a column, with 0 for cells without a number."""
    cells = [row[column] if column < len(row) else "" for _, row in rows]
    amounts = AmountReader(cells)
    return [_parse_price(amounts, cell) for cell in cells]
