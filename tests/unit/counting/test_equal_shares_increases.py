"""Tests of Equal Shares with repeated increases of the budget.

The count skips increases that cannot change the result. The tests compare it with a full count for every increase.
"""

from collections.abc import Callable
from random import Random

import pytest

from folkmoot_protocol.counting.elections import BudgetElection, Project
from folkmoot_protocol.counting.equal_shares import buy_projects, value_by_cost, value_by_number
from folkmoot_protocol.counting.equal_shares_budgets import BudgetSpending, VoterBudgets
from folkmoot_protocol.counting.equal_shares_increases import TrackedSpending
from folkmoot_protocol.counting.ties import LISTED_ORDER, Draws

MAX_INCREASES = 400


def generate_election(rng: Random) -> BudgetElection:
    budget = rng.choice((5, 20, 100, 1_000))
    costs = [max(1, int(budget * rng.choice((rng.random(), 0.1, 0.51)))) for _ in range(rng.randint(1, 7))]
    votes = [
        (rng.choice((1, 1, 1, 2)), rng.sample(range(len(costs)), rng.randint(0, len(costs))))
        for _ in range(rng.randint(1, 9))
    ]
    return BudgetElection(
        tuple(Project(str(number), cost) for number, cost in enumerate(costs)),
        budget,
        tuple((weight, tuple((project, 1) for project in sorted(wanted))) for weight, wanted in votes),
    )


def list_bought_projects(budgets: VoterBudgets, raised: int) -> tuple[int, ...]:
    return tuple(purchase.project for purchase in buy_projects(BudgetSpending(budgets, raised), Draws(LISTED_ORDER)))


@pytest.mark.slow
@pytest.mark.parametrize("worth", [value_by_cost, pytest.param(value_by_number, marks=pytest.mark.long)])
def test_skipped_increases_change_no_result_and_save_most_counts(
    worth: Callable[[BudgetElection], VoterBudgets],
) -> None:
    rng = Random(7)
    skipped = counted = 0
    for _ in range(80):
        budgets = worth(generate_election(rng))
        wanted = {project for project, groups in enumerate(budgets.supporters) if groups}
        levels = [list_bought_projects(budgets, 0)]
        while set(levels[-1]) != wanted and len(levels) < MAX_INCREASES:
            levels.append(list_bought_projects(budgets, len(levels)))
        raised = 0
        while raised < len(levels) and set(levels[raised]) != wanted:
            spending = TrackedSpending(budgets, raised)
            assert tuple(purchase.project for purchase in buy_projects(spending, Draws(LISTED_ORDER))) == levels[raised]
            after = raised + spending.steady() + 1
            assert set(levels[raised:after]) == {levels[raised]}
            skipped += after - raised - 1
            counted += 1
            raised = after
    assert skipped > 5 * counted
