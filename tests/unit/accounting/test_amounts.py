"""Tests of money as people type it: it is read exactly, or not at all."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.amounts import (
    MAX_AMOUNT,
    Money,
    UnclearAmount,
    format_amount,
    guess_currency,
    list_currencies,
    parse_amount,
)
from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot_protocol.council.units import get_decimal_places
from tests.support.harness.table_tests import for_each_row

UNITS = st.sampled_from(("EUR", "CHF", "JPY", "KWD", "HUF"))


@given(st.integers(0, MAX_AMOUNT), UNITS)
def test_formatted_amounts_are_parsed_unchanged(amount: int, unit: str) -> None:
    text = format_amount(amount, unit)
    assert (
        parse_amount(text, unit)
        == parse_amount(text.replace(".", ","), unit)
        == parse_amount(f"{unit} {text}", None)
        == Money(amount, unit)
    )
    assert parse_amount(load_language("en").money(amount, unit), None) == Money(amount, unit)


@given(st.integers(0, 10**7), st.sampled_from(("EUR", "GBP")), st.sampled_from(("en", "de", "fr", "es")))
def test_printed_amounts_are_read_without_their_cents(whole: int, unit: str, code: str) -> None:
    language = load_language(code)
    typed = "".join(language.money(100 * whole, unit).rsplit(f"{language.decimal_separator}00", 1))
    assert parse_amount(typed, None) == Money(100 * whole, unit)


@given(st.integers(0, MAX_AMOUNT), UNITS)
def test_every_language_formats_all_digits_of_an_amount(amount: int, unit: str) -> None:
    for code in list_languages():
        digits = [one for one in load_language(code).money(amount, unit) if one.isdecimal()]
        assert "".join(digits) == f"{amount:0{(get_decimal_places(unit) or 0) + 1}}"


@pytest.mark.parametrize(
    ("typed", "amount", "unit"),
    [
        ("12.34", 1234, "EUR"),
        ("12,34", 1234, "EUR"),
        (" 1 250,50 ", 125_050, "EUR"),
        ("1.250,00 €", 125_000, "EUR"),
        ("CHF 1'250.-", 125_000, "CHF"),
        ("30.01eur", 3001, "EUR"),
        ("٣٠٫٥", 3050, "EUR"),
        ("1200 Euro", 120_000, "EUR"),
        ("1200 TL", 120_000, "TRY"),
        ("£2,500", 250_000, "GBP"),
        ("2.500 €", 250_000, "EUR"),
        ("$20 CAD", 2000, "CAD"),
        ("12,- €", 1200, "EUR"),
    ],
)
def test_common_ways_to_type_an_amount_are_parsed(typed: str, amount: int, unit: str) -> None:
    assert parse_amount(typed, "EUR") == Money(amount, unit)


@for_each_row(
    ("typed", "unit", "rule", "instead"),
    [
        ("1.234", "EUR", "ways", ("1234", "1.23")),
        ("12.345", "EUR", "ways", ("12345", "12.34")),
        ("0.125", "EUR", "small", ("0.12",)),
        ("0.001", "EUR", "small", ()),
        ("12.5", "JPY", "small", ("12",)),
        ("12", None, "unit", ()),
        ("12 tea", "EUR", "unit", ()),
        ("$1200", "EUR", "unit", ()),
        ("5 km", "EUR", "unit", ()),
        ("£5 EUR", "EUR", "unit", ()),
        ("1200 Taler", "EUR", "unit", ()),
        ("2,500 €", "EUR", "ways", ("2500", "2.50")),
        ("-€5", "EUR", "amount", ()),
        ("supper", "EUR", "amount", ()),
        ("-5", "EUR", "amount", ()),
        ("1e3", "EUR", "amount", ()),
        ("1/3", "EUR", "amount", ()),
        ("1..2", "EUR", "amount", ()),
        ("€5 €", "EUR", "amount", ()),
        ("99999999999.99", "EUR", "amount", ()),
    ],
)
def test_an_unclear_amount_is_reported(typed: str, unit: str | None, rule: str, instead: tuple[str, ...]) -> None:
    assert parse_amount(typed, unit) == UnclearAmount(rule, typed, instead)


def test_dinars_have_three_decimal_places_and_yen_none() -> None:
    assert parse_amount("1.250", "KWD") == parse_amount("1,25", "KWD") == Money(1250, "KWD")
    assert parse_amount("1250", "JPY") == parse_amount("1.250", "JPY") == Money(1250, "JPY")


def test_money_is_formatted_for_each_language() -> None:
    formatted = {code: load_language(code).money(125_050, "EUR") for code in ("en", "de", "fr", "tr")}
    assert formatted == {"en": "€1,250.50", "de": "1.250,50\xa0€", "fr": "1\u202f250,50\xa0€", "tr": "€1.250,50"}
    assert load_language("en").money(500, "CHF") == "CHF\xa05.00"


@pytest.mark.parametrize(
    ("asked", "unit"),
    [
        ("de-AT", "EUR"),
        ("en-GB,en;q=0.9", "GBP"),
        ("tr", "TRY"),
        ("de-CH", "CHF"),
        ("", "EUR"),
        ("*", "EUR"),
        ("xx", "EUR"),
    ],
)
def test_the_countrys_currency_is_offered_first(asked: str, unit: str) -> None:
    assert guess_currency(asked) == unit
    assert unit in dict(list_currencies("en"))
