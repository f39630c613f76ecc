"""Property tests: what the program prints reads back as the same value, and no sign or digit is lost on the way."""

import random
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from fractions import Fraction

import pytest

from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import Money, list_currencies, parse_amount
from folkmoot.features.plan.amounts import parse_amount as parse_plan_amount
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot.formats.parsing.choice import format_choice, parse_choice
from folkmoot.formats.parsing.costs import CostProblem, parse_whole_cost, split_cost
from folkmoot.formats.parsing.natural_dates import parse_time
from folkmoot.formats.parsing.whole_amounts import parse_needs
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.tellers.question_fields import BallotQuestion

WORDS = {"en": "Rent", "de": "Größe", "fr": "Café", "es": "Año", "tr": "Işık", "ar": "إيجار"}
CHANGES = (
    ("+3 %", "-3 %", "\u22123 €", "3 %", "+4 %", "+3 €", "+30 %", "±3 %"),
    ("👍 now", "👎 now", "👍🏽 now", "now", "👍👍 now"),
    ("1.5 kg", "15 kg", "1-5 kg", "1/5 kg", "1 5 kg", "1,2 kg", ".5 kg", "5 kg"),
    ("<5 km", "≥5 km", "5 km", "<6 km", "<٧ km"),
    ("A+ only", "A- only", "A only"),
    ("100", "10", "1000", "100.5"),
)
"""Groups of texts that differ from each other in a sign, a digit or an emoji."""
PLAINER_FORMS = {
    "3 %": ("+3 %", "±3 %"),
    "now": ("👍 now", "👎 now", "👍🏽 now", "👍👍 now"),
    "👍 now": ("👍🏽 now", "👍👍 now"),
    "1 5 kg": ("1-5 kg", "1/5 kg"),
    "5 km": ("<5 km", "≥5 km"),
    "A only": ("A+ only",),
}
"""Texts in `CHANGES` that only leave something out -> the options that they choose."""


def read_or_none(read: Callable[..., object], *arguments: object) -> object:
    try:
        return read(*arguments)
    except (Refused, Malformed):
        return None


def read_everywhere(typed: str, unit: str) -> list[object]:
    """Return the whole units that the accounts, a table, a plan, a cost and a need read, each None if it refuses."""
    money = parse_amount(typed, unit)
    planned = read_or_none(parse_plan_amount, typed, f"Budget ({unit})", load_language())
    cost = parse_whole_cost(typed)
    needs = read_or_none(parse_needs, [typed])
    return [
        Fraction(money.amount, parse_amount("1", unit).amount) if isinstance(money, Money) else None,
        read_or_none(AmountReader([]).read, typed, 1),
        planned and Fraction(planned, 100),
        cost if isinstance(cost, int) else None,
        needs and needs[0][1],
    ]


@pytest.mark.parametrize("code", list_languages())
def test_a_printed_amount_reads_back_in_every_currency(code: str) -> None:
    rng = random.Random(code)
    for unit, _ in list_currencies("en"):
        for digits in (2, 4, 7, 10):
            amount = rng.randrange(10 ** (digits - 1), 10**digits)
            printed = load_language(code).money(amount, unit)
            assert parse_amount(printed, unit) == Money(amount, unit), printed
            assert len(set(read_everywhere(printed, unit)) - {None}) == 1, printed


@pytest.mark.parametrize(
    ("name", "unit"), [("Rs.", "INR"), ("Fr.", "CHF"), ("kr.", "DKK"), ("S/.", "PEN"), ("Tk.", "BDT")]
)
def test_a_full_stop_belongs_to_the_currency_before_it(name: str, unit: str) -> None:
    for amount in (5, 50, 500, 1200):
        for typed in (f"{name}{amount}", f"{name} {amount}", f"{name}{amount}.-"):
            assert read_everywhere(typed, unit) == [amount] * 5, typed
            assert split_cost(f"Bench = {typed}") == split_cost(f"Bench {typed}") == ("Bench", typed)


@pytest.mark.parametrize(
    ("typed", "unit", "readings"),
    [
        ("DT 2,500", "TND", [Fraction(5, 2), None, None, None, None]),
        ("1.250,- DT", "TND", [1250] * 5),
        ("$.50", "USD", [Fraction(1, 2)] * 3 + [None] * 2),
        ("INR.500", "INR", [500] * 5),
        ("USD.50", "USD", [None] * 5),
        ("KWD.500", "KWD", [None] * 5),
        ("Rs,500", "INR", [None] * 5),
    ],
)
def test_a_doubtful_separator_is_read_in_one_way_or_refused(typed: str, unit: str, readings: list) -> None:
    assert read_everywhere(typed, unit) == readings


def test_a_word_that_resembles_a_currency_stays_in_the_name_of_a_cost() -> None:
    assert split_cost("Red pen 5") == ("Red pen", "5")
    assert split_cost("Bench PEN 5") == ("Bench", "PEN 5")


def test_one_of_several_numbers_is_never_taken_for_the_cost() -> None:
    rng = random.Random(0)
    for _ in range(200):
        separator = rng.choice([" ", " = ", ": ", " - ", "\t"])
        between = rng.choice([" x ", "×", " * ", " + ", " - ", "-", " to ", " or ", " € at ", ", tax: ", " (", " à "])
        line = f"Bench{separator}{rng.randrange(1, 999)}{between}{rng.randrange(1, 999)}{rng.choice(['', ' €'])}"
        parts = split_cost(line)
        assert isinstance(parts, CostProblem) or isinstance(parse_whole_cost(parts[1]), CostProblem), line


@pytest.mark.parametrize("code", list_languages())
def test_a_printed_date_reads_back_or_is_refused(code: str) -> None:
    rng = random.Random(code)
    language = load_language(code, UTC)
    now = datetime(2026, 12, 20, 14, 5, tzinfo=UTC)
    read = 0
    for hour in range(24):
        for minute in (0, 30):
            day = now + timedelta(days=rng.choice((1, rng.randrange(2, 7), rng.randrange(7, 500))))
            meant = day.replace(hour=hour, minute=minute)
            for write in (language.until, language.until_date, language.format_end):
                printed = write(int(meant.timestamp() * 1000), int(now.timestamp() * 1000))
                found = read_or_none(parse_time, printed, now.replace(tzinfo=None))
                assert found in (None, meant.replace(tzinfo=None)), printed
                read += found is not None
    assert read >= 40


@pytest.mark.parametrize("rule", ["approval/1", "irv/1"])
@pytest.mark.parametrize("code", list_languages())
def test_a_printed_option_reads_back_but_not_with_another_sign_digit_or_emoji(code: str, rule: str) -> None:
    chosen = [0] if rule == "approval/1" else [[0]]
    for group in CHANGES:
        for form in ("{}", f"{WORDS.get(code, code)} {{}}"):
            for name in map(form.format, group):
                question = BallotQuestion(rule, [name, "Later"])
                assert parse_choice(question, format_choice(question, chosen)) == chosen
                for typed in group:
                    fits = name in map(form.format, (typed, *PLAINER_FORMS.get(typed, ())))
                    found = read_or_none(parse_choice, question, form.format(typed))
                    assert found == (chosen if fits else None), (name, typed)


def test_an_option_is_found_with_other_case_accents_or_punctuation() -> None:
    question = BallotQuestion("approval/1", ["Tür „grün“ \u22123 %", "100 € each", "❤\ufe0f Café", "‼", "19:00"])
    typed = ("tuer gruen -3%", "100", "❤ cafe", "?", "19")
    assert [read_or_none(parse_choice, question, text) for text in typed] == [[0], [1], [2], None, [4]]
