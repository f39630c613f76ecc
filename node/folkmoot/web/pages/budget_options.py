"""Parse the options of a budget question, each with its cost, as people type them on a page."""

from typing import Annotated, Any, Final

import msgspec
from litestar import Response, post
from litestar.params import JSONBody

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.costs import (
    CostProblem,
    find_total_row,
    find_typed_currency,
    has_several_currencies,
    parse_whole_cost,
    split_cost,
)
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.queries.ballots.budget_currency import find_missing_currency
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import VisitDependency

_FAULT_MESSAGES: Final = {
    "none": gettext_noop("Write the cost after each answer, such as “%(typed)s = 300”."),
    "begin": gettext_noop("Where does the amount start in “%(typed)s”? Write = before it."),
    "several": gettext_noop(
        "What does “%(typed)s” cost in all? Write = and then one amount, such as “3 benches = 450”."
    ),
    "ways": gettext_noop("“%(typed)s” could mean two different amounts. Write it without dots or commas: %(instead)s."),
    "cents": gettext_noop(
        "“%(typed)s” includes cents, and this vote takes whole amounts. Round them all, or write them all in cents, like %(instead)s."
    ),
    "amount": gettext_noop("“%(typed)s” is not a clear amount. Write a whole number, such as 1500."),
}


class BudgetInput(msgspec.Struct, frozen=True):
    """The unparsed form input for a budget vote: the options, each with its cost, and the total to distribute."""

    options: Annotated[list[str], msgspec.Meta(max_length=200)]
    budget: str
    title: str = ""


class ParsedBudget(msgspec.Struct, frozen=True):
    """The parsed options, costs and total of a `BudgetInput`, ready for a ballot's question.

    dear: an option that costs more than the whole budget, which may be a mistake.
    currency: that of the amounts. A ballot has no field for it, so the page adds it to the title.
    """

    options: list[str]
    costs: list[int]
    budget: int
    dear: str | None
    currency: str | None


def parse_budget(typed: BudgetInput, language: Language) -> ParsedBudget | str:
    """Parse the options and the budget that someone typed.

    Return a sentence that says what to type instead if they are unclear.
    """
    names = []
    costs = []
    amounts = [typed.budget]
    for line in typed.options:
        parts = split_cost(line)
        cost = parts if isinstance(parts, CostProblem) else parse_whole_cost(parts[1])
        if isinstance(cost, CostProblem):
            return _describe_fault(cost, language)
        names.append(parts[0])
        costs.append(cost)
        amounts.append(parts[1])
    if total := find_total_row(names, costs):
        return language.gettext(
            "“%(typed)s” looks like a total. Remove that line, or rename it if it is a project.", typed=total
        )
    if not typed.budget.strip():
        return language.gettext("Say how much there is to spend.")
    budget = parse_whole_cost(typed.budget)
    if isinstance(budget, CostProblem):
        return _describe_fault(budget, language)
    if has_several_currencies(amounts):
        return language.gettext("These amounts are in different currencies. Write them all in one.")
    too_costly = next((name for name, cost in zip(names, costs, strict=True) if cost > budget), None)
    return ParsedBudget(names, costs, budget, too_costly, find_typed_currency(amounts))


def _describe_fault(fault: CostProblem, language: Language) -> str:
    return language.gettext(_FAULT_MESSAGES[fault.rule], typed=collapse_spaces(fault.typed), instead=fault.suggestion)


@post("/c/{council:str}/priced", status_code=200, sync_to_thread=False)
def read_budget(visit: VisitDependency, data: JSONBody[BudgetInput]) -> Response[Any]:
    """Parse the options and the total that were typed for a budget vote. Respond with 400 if an amount is unclear."""
    parsed = parse_budget(data, get_reader(visit).language)
    if isinstance(parsed, str):
        return Response({"rule": "amount", "message": parsed}, status_code=400)
    currency = parsed.currency or find_missing_currency(visit.service, visit.council, data.title)
    return Response(msgspec.structs.replace(parsed, currency=currency))


ROUTES = [read_budget]
