"""Tests of prices that people type after an answer on the page for a new vote."""

from folkmoot.formats.i18n.languages import load_language
from folkmoot.web.pages.budget_options import BudgetInput, ParsedBudget, parse_budget
from tests.support.harness.table_tests import for_each_row


@for_each_row(
    ("line", "name", "cost"),
    [
        ("A bench = 300", "A bench", 300),
        ("A bench 300", "A bench", 300),
        ("A  bench\t300 €", "A bench", 300),
        ("A bench: €1,250.00", "A bench", 1250),
        ("Ein Fahrrad 1.250,00 EUR", "Ein Fahrrad", 1250),
        ("A bike – CHF 1'250.-", "A bike", 1250),
        ("A bike CHF 300", "A bike", 300),
        ("Flat 4: lamps = 120", "Flat 4: lamps", 120),
        ("Benches, 3 x 150 = 450", "Benches, 3 x 150", 450),
        ("Health = wealth = 300", "Health = wealth", 300),
        ("Solar panels 2027\t900", "Solar panels 2027", 900),
        ("3D printer\t\t1 200,00 €", "3D printer", 1200),
        ("A bench\t€\t300", "A bench", 300),
        ("A bench: 2027", "A bench", 2027),
        ("A bench 2000", "A bench", 2000),
        ("A toolbox 300", "A toolbox", 300),
        ("Total renovation = 300", "Total renovation", 300),
        ("Party at 18:30 = 200", "Party at 18:30", 200),
        ("Paint room 12 = 1 300", "Paint room 12", 1300),
        ("مقعد ٣٠٠", "مقعد", 300),
    ],
)
def test_the_amount_after_an_answer_is_parsed_as_its_cost(line: str, name: str, cost: int) -> None:
    currency = "CHF" if "CHF" in line else "€"
    assert parse_budget(BudgetInput([line, "A lamp = 20"], f"1000 {currency}"), load_language()) == ParsedBudget(
        [name, "A lamp"], [cost, 20], 1000, name if cost > 1000 else None, currency
    )


@for_each_row(
    ("line", "budget", "currency"),
    [("A bench = 300", "1000", None), ("A bench = £300", "1000", "£"), ("A bench = 300 €", "1000 EUR", "EUR")],
)
def test_the_typed_currency_is_kept_if_all_amounts_agree(line: str, budget: str, currency: str | None) -> None:
    assert parse_budget(BudgetInput([line], budget), load_language()).currency == currency


def test_amounts_in_several_currencies_are_refused() -> None:
    assert "different currencies" in parse_budget(BudgetInput(["A bench = $300"], "1000 EUR"), load_language())


@for_each_row(
    ("line", "says"),
    [
        ("A bench", "Write the cost after each answer, such as “A bench = 300”."),
        ("300", "Write the cost after each answer"),
        ("Party at 18:30", "Write the cost after each answer"),
        ("Paint room 12 300", "Where does the amount start in “Paint room 12 300”?"),
        ("A bench = 1.200", "“1.200” could mean two different amounts. Write it without dots or commas: 1200."),
        ("A bench 1.200,50 €", "Round them all, or write them all in cents, like 120050."),
        ("A bench 1,200.50", "“1,200.50” includes cents"),
        ("A bench = 0", "“0” is not a clear amount."),
        ("= 300", "Write the cost after each answer"),
        ("Benches = 3 x 150", "“3 x 150” is not a clear amount."),
        ("Bench = 300 - 400", "“300 - 400” is not a clear amount."),
        ("Bench = 300 + delivery = 50", "“300 + delivery = 50” is not a clear amount."),
        ("Bench = 300 in 2027", "“300 in 2027” is not a clear amount."),
        ("Benches = 150 each", "“150 each” is not a clear amount."),
        ("Bench = half of 300", "“half of 300” is not a clear amount."),
        ("Benches 3 x 150", "What does “Benches 3 x 150” cost in all?"),
        ("Benches: 150 € × 3", "cost in all?"),
        ("Solar panels 2027", "What does “Solar panels 2027” cost in all?"),
        ("Benches\t3\t150 €\t450 €", "cost in all?"),
        ("3 benches at 150", "cost in all?"),
        ("Three benches @ 150", "cost in all?"),
        ("Three benches, each 150", "cost in all?"),
        ("Bench 300 - 400", "cost in all?"),
        ("Bench: 300, delivery: 50", "cost in all?"),
        ("Bench 300 € by May 2027", "cost in all?"),
        ("٣ مقاعد ١٥٠", "cost in all?"),
    ],
)
def test_an_unclear_price_is_reported_with_a_solution(line: str, says: str) -> None:
    assert says in str(parse_budget(BudgetInput([line], "1000"), load_language()))


@for_each_row(
    ("line", "is_total"),
    [
        ("Total = 500", True),
        ("TOTAL COST (EUR): 480", True),
        ("Sub-total 500", True),
        ("Gesamtsumme = 500", True),
        ("Gesamtergebnis\t500", True),
        ("إجمالي = 500", True),
        ("الإجمالي = ٥٠٠", True),
        ("Total for the yard = 500", True),
        ("Total renovation = 900", False),
        ("A swing = 500", False),
    ],
)
def test_a_row_of_totals_is_no_project(line: str, is_total: bool) -> None:
    for lines in (["A bench = 300", "A lamp = 200", line], [line, "A bench = 300", "A lamp = 200"]):
        parsed = parse_budget(BudgetInput(lines, "1000"), load_language())
        assert "looks like a total" in parsed if is_total else isinstance(parsed, ParsedBudget)
    same_price = BudgetInput(["A bench = 900", "Total renovation = 900"], "1000")
    assert isinstance(parse_budget(same_price, load_language()), ParsedBudget)


def test_a_budget_needs_an_amount_to_spend() -> None:
    assert parse_budget(BudgetInput(["A lamp = 20"], " "), load_language()) == "Say how much there is to spend."
    assert "could mean two different amounts" in str(
        parse_budget(BudgetInput(["A lamp = 20"], "1.000"), load_language())
    )
