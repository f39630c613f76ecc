"""Tests of parsing the articles of a group order, typed or copied from a spreadsheet, and of their delivery."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.amounts import format_amount
from folkmoot.features.order.articles import MAX_ARTICLES, ArticleInput, ArticleProblem, format_article, parse_articles
from folkmoot.features.order.delivery import OrderedArticle, compute_cost, list_delivery_differences


@pytest.mark.parametrize(
    ("row", "rule"),
    [
        (ArticleInput("Tea", "1.000"), "price"),
        (ArticleInput("Tea", ""), "price"),
        (ArticleInput("Tea", "20000000"), "price"),
        (ArticleInput("Tea", "5 CHF"), "money"),
        (ArticleInput("Tea", "5", "0"), "pack"),
        (ArticleInput("Tea", "5", "2001"), "pack"),
        (ArticleInput("Tea", "5", "two"), "pack"),
        (ArticleInput("Tea", "5", "2.5"), "pack"),
        (ArticleInput("Tea", "5", "2.5", "500 g"), "pack"),
        (ArticleInput("Tea", "5", "1,500", "g"), "pack"),
        (ArticleInput("Tea", "5", "", "", "2001"), "least"),
        (ArticleInput("Tea", "5", "", "k" * 21), "unit"),
        (ArticleInput("T" * 101, "5"), "name"),
        (ArticleInput(" OIL", "5"), "twice"),
    ],
)
def test_each_limit_names_the_article_that_is_over_it(row: ArticleInput, rule: str) -> None:
    parsed = parse_articles([ArticleInput("Oil", "9"), row], "EUR")
    assert isinstance(parsed, ArticleProblem)
    assert (parsed.rule, parsed.name) == (rule, row.name.strip())


def test_an_order_uses_another_currency_if_all_its_prices_name_it() -> None:
    rows = [ArticleInput("Oil", "9 CHF"), ArticleInput("Tea", "CHF 5")]
    assert parse_articles(rows, "EUR") == ("CHF", [("Oil", "", 900, 1, 0), ("Tea", "", 500, 1, 0)])
    assert parse_articles([*rows, ArticleInput("Salt", "1")], "EUR") == ArticleProblem("money", "Oil")


def test_order_has_between_one_and_a_hundred_articles() -> None:
    rows = [ArticleInput(f"Tea {number}", "1") for number in range(MAX_ARTICLES + 1)]
    assert parse_articles(rows, "EUR") == ArticleProblem("many")
    assert parse_articles([ArticleInput(" ", "5")], "EUR") == ArticleProblem("none")
    parsed = parse_articles([*rows[:MAX_ARTICLES], ArticleInput("", "x")], "EUR")
    assert not isinstance(parsed, ArticleProblem)
    assert len(parsed[1]) == MAX_ARTICLES


@given(st.integers(0, 10**9), st.integers(1, 2000), st.integers(0, 2000), st.sampled_from(["EUR", "JPY", "KWD"]))
def test_the_articles_of_an_earlier_order_are_offered_again_as_they_were(
    price: int, pack: int, least: int, money: str
) -> None:
    again = format_article("Flour", "kg", price, pack, least, money)
    assert parse_articles([again], money) == (money, [("Flour", "kg", price, pack, least)])
    assert again.price == format_amount(price, money)


def test_articles_delivered_as_ordered_are_not_listed() -> None:
    flour, oil = OrderedArticle(2749, 25, 1), OrderedArticle(900, 1, 4)
    assert list_delivery_differences([flour, oil], {0: (25, None), 1: (None, 3600)}) == []
    assert list_delivery_differences([flour, oil], {1: (3, None), 0: (None, 2800)}) == [(0, 25, 2800), (1, 3, 2700)]
    assert list_delivery_differences([flour, oil], {0: (0, 2749)}) == [(0, 0, 0)], "what did not come costs nothing"
    assert compute_cost(flour, 24) == 2639, "26.3904 to the nearest cent"
