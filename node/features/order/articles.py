"""Parse and validate the goods (articles) that members can buy together from a supplier in a group order.

Names, prices and pack sizes that a member types or copies from a spreadsheet become the protocol's `Article` tuples.
"""

from collections.abc import Iterable
from typing import Final, Literal, NamedTuple

from node.accounting.amounts import Money, UnclearAmount, format_amount, parse_amount
from node.spreadsheets.text_files import normalize_digits, parse_whole_number
from protocol.council.operations.orders import Article

MAX_ARTICLES: Final = 100
"""The maximum number of articles in an order."""
MAX_PIECES: Final = 2000
"""The maximum number of pieces in a pack, and also the maximum that one person can want."""
_MAX_NAME: Final = 100
_MAX_UNIT: Final = 20
_MAX_PRICE: Final = 10**9


class TypedArticle(NamedTuple):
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


def parse_articles(typed: Iterable[TypedArticle], money: str | None) -> tuple[str, list[Article]] | ArticleProblem:
    """Return the currency of an order and its articles, or what is wrong with them.

    typed: the articles as someone typed them. Rows without a name are left out.
    money: the currency of prices that do not name one. If all prices name the same currency, the order uses that.
    """
    rows = [one._replace(name=" ".join(one.name.split())) for one in typed if one.name.strip()]
    if not 1 <= len(rows) <= MAX_ARTICLES:
        return ArticleProblem("many" if rows else "none")
    named = {
        price.unit if isinstance(price, Money) else None for price in (parse_amount(one.price, None) for one in rows)
    }
    found, names, unit = list[Article](), set[str](), (named.pop() if len(named) == 1 else None) or money
    for one in rows:
        price = parse_amount(one.price, unit)
        if isinstance(price, UnclearAmount):
            return ArticleProblem("price", one.name, price)
        if price.unit != (unit or price.unit):
            return ArticleProblem("money", one.name)
        unit = price.unit
        pack, least = (_parse_count(text, usual) for text, usual in ((one.pack, 1), (one.least, 0)))
        counted = " ".join(one.unit.split())
        wrong: tuple[tuple[Literal["name", "twice", "price", "pack", "unit", "least"], bool], ...] = (
            ("name", len(one.name) > _MAX_NAME),
            ("twice", one.name.casefold() in names),
            ("price", price.amount > _MAX_PRICE),
            ("pack", pack is None or not 1 <= pack <= MAX_PIECES),
            ("unit", len(counted) > _MAX_UNIT),
            ("least", least is None or least > MAX_PIECES),
        )
        for rule, is_so in wrong:
            if is_so:
                return ArticleProblem(rule, one.name, UnclearAmount("amount", one.price) if rule == "price" else None)
        names.add(one.name.casefold())
        found.append((one.name, counted, price.amount, pack or 1, least or 0))
    assert unit is not None
    return unit, found


def format_article(name: str, unit: str, price: int, pack: int, least: int, money: str) -> TypedArticle:
    """Convert a product (article) of an earlier group order back into input texts, to prefill a new order.

    price: that of a pack, in the smallest coin of the currency `money`.
    pack: the pieces in a pack.
    least: the smallest number of pieces that the supplier sends.
    """
    numbers = ("" if number == usual else str(number) for number, usual in ((pack, 1), (least, 0)))
    return TypedArticle(name, format_amount(price, money), next(numbers), unit, next(numbers))


def _parse_count(text: str, usual: int) -> int | None:
    return parse_whole_number(normalize_digits(text.strip())) if text.strip() else usual
