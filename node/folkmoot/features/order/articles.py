"""Parse and validate the goods (articles) that members can buy together from a supplier in a group order.

Names, prices and pack sizes that a member types or copies from a spreadsheet become the protocol's `Article` tuples.
"""

import re
from collections.abc import Iterable
from typing import Final, Literal, NamedTuple

from folkmoot.features.accounts.amounts import Money, UnclearAmount, format_amount, parse_amount
from folkmoot.support.text_files import normalize_digits, parse_whole_number
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.operations.orders import Article

MAX_ARTICLES: Final = 100
"""The maximum number of articles in an order."""
MAX_PIECES: Final = 2000
"""The maximum number of pieces in a pack, and also the maximum that one person can want."""
_MAX_NAME: Final = 100
_FRACTION: Final = re.compile(r"[0-9]+[.,٫](?:[1-9]0?|[0-9][1-9])|0[.,٫](?!000)[0-9]{3}")
"""A number that is clearly not whole. `1,500` could also be fifteen hundred."""
_MAX_UNIT: Final = 20
_MAX_PRICE: Final = 10**9


class ArticleInput(NamedTuple):
    """A product that members can buy in a group order, as the unparsed texts that a member typed for it.

    pack: how many pieces a pack contains, empty for one.
    least: how many pieces the supplier sends at least.
    """

    name: str
    price: str
    pack: str = ""
    unit: str = ""
    least: str = ""


class ArticleProblem(NamedTuple):
    """A validation error in the list of products (articles) that a member entered to open a group order.

    rule: `none` and `many` for no articles or more than `MAX_ARTICLES`; `name` and `unit` for texts that are too long;
        `twice` for two articles with one name; `money` for two currencies; `price`, `pack` and `least` for an invalid
        number in that field.
    name: the article concerned.
    price: why its price could not be parsed.
    """

    rule: Literal["none", "many", "name", "twice", "price", "money", "pack", "unit", "least"]
    name: str = ""
    price: UnclearAmount | None = None


def parse_articles(typed: Iterable[ArticleInput], money: str | None) -> tuple[str, list[Article]] | ArticleProblem:
    """Return the currency of an order and its articles, or what is wrong with them.

    typed: the articles as someone typed them. Rows without a name are left out.
    money: the currency of prices that do not name one. If all prices name the same currency, the order uses that.
    """
    rows = [row._replace(name=collapse_spaces(row.name)) for row in typed if row.name.strip()]
    if not 1 <= len(rows) <= MAX_ARTICLES:
        return ArticleProblem("many" if rows else "none")
    currencies = {
        price.unit if isinstance(price, Money) else None for price in (parse_amount(row.price, None) for row in rows)
    }
    articles = list[Article]()
    names = set[str]()
    unit = (currencies.pop() if len(currencies) == 1 else None) or money
    for row in rows:
        price = parse_amount(row.price, unit)
        if isinstance(price, UnclearAmount):
            return ArticleProblem("price", row.name, price)
        if price.unit != (unit or price.unit):
            return ArticleProblem("money", row.name)
        unit = price.unit
        pack, piece_unit = _parse_pack(row)
        least = _parse_count(row.least, 0)
        checks: tuple[tuple[Literal["name", "twice", "price", "pack", "unit", "least"], bool], ...] = (
            ("name", len(row.name) > _MAX_NAME),
            ("twice", row.name.casefold() in names),
            ("price", price.amount > _MAX_PRICE),
            ("pack", pack is None or not 1 <= pack <= MAX_PIECES),
            ("unit", len(piece_unit) > _MAX_UNIT),
            ("least", least is None or least > MAX_PIECES),
        )
        for rule, failed in checks:
            if failed:
                return ArticleProblem(rule, row.name, UnclearAmount("amount", row.price) if rule == "price" else None)
        names.add(row.name.casefold())
        articles.append((row.name, piece_unit, price.amount, pack or 1, least or 0))
    assert unit is not None
    return unit, articles


def format_article(name: str, unit: str, price: int, pack: int, least: int, money: str) -> ArticleInput:
    """Convert a product (article) of an earlier group order back into input texts, to prefill a new order.

    price: that of a pack, in the smallest coin of the currency `money`.
    pack: the pieces in a pack.
    least: the smallest number of pieces that the supplier sends.
    """
    numbers = ("" if number == default else str(number) for number, default in ((pack, 1), (least, 0)))
    return ArticleInput(name, format_amount(price, money), next(numbers), unit, next(numbers))


def _parse_pack(row: ArticleInput) -> tuple[int | None, str]:
    """Return the number of pieces in a pack, or None if it is unclear, and their unit.

    Only whole pieces are shared out, so a pack of 2.5 kg is one piece, as in an imported list.
    """
    size = row.pack.strip()
    unit = collapse_spaces(row.unit)
    is_measure = bool(unit) and not any(map(str.isnumeric, unit))
    if is_measure and _FRACTION.fullmatch(normalize_digits(size)):
        return 1, f"{size} {unit}"
    return _parse_count(size, 1), unit


def _parse_count(text: str, default: int) -> int | None:
    return parse_whole_number(normalize_digits(text.strip())) if text.strip() else default
