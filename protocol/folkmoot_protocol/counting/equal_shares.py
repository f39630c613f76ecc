"""The Method of Equal Shares: voters pay for the projects that they support from equal shares of the money.

``equal-shares-cost/1``          a project is worth its cost to everyone who supports it
``equal-shares-cardinality/1``   a project is worth 1 to everyone who supports it
``equal-shares-points/1``        a project is worth the points that a ballot gives it

The money is shared out equally (by weight) among all who voted, whatever they voted for.
A project can be bought when its supporters together still have its cost. They share it so
that no one pays more than ``rho`` for each unit of what it is worth to her: those who have
less pay all they have left. The project with the smallest rho is bought next, until no
supporters can pay for theirs (Peters, Pierczyński, Skowron 2021, "Proportional Participatory
Budgeting with Additive Utilities", arXiv 2008.13276). There is no completion: money that no
group can spend together is left over. `equal_shares_completions` has the rules that spend it.

To support a project is to give it more than 0 points. A project that costs nothing is
bought at once if it is worth anything to anyone, which by cost it never is.

Projects with the same rho are a tie only if they may affect each other, because someone with
money left supports both. Otherwise each is bought in turn, and their order does not matter.
"""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction
from typing import TypeAlias

from .elections import ApprovalElection, BudgetElection, Project, Result
from .equal_shares_budgets import BudgetSpending, VoterBudgets
from .ties import LISTED_ORDER, Decider, Draws, add_all_outcomes

__all__ = [
    "EqualSharesRound",
    "Purchase",
    "Shortfall",
    "buy_projects",
    "convert_to_budget",
    "equal_shares_cardinality",
    "equal_shares_cost",
    "equal_shares_points",
    "list_shortfalls",
    "value_by_cost",
    "value_by_number",
    "value_by_points",
]


@dataclass(frozen=True, slots=True)
class Purchase:
    """A project that its supporters paid for from their shares of the budget, in the Method of Equal Shares.

    ``rho``: the price of one unit of utility (what the project is worth to a voter).
    ``price``: the most that a supporter of weight 1 paid.
    ``paying``: the total weight of the supporters who still had money before the purchase.
    ``drained``: the total weight of the supporters who spent the last of their money on it.
    ``left``: the money that all voters together have afterwards.
    """

    project: int
    rho: Fraction
    price: Fraction
    paying: Fraction
    drained: Fraction
    left: Fraction


@dataclass(frozen=True, slots=True)
class Shortfall:
    """A project that the Method of Equal Shares did not fund, and how much money its supporters had left for it.

    ``supporters``: the total voting weight of those who support it.
    ``funds``: what remained of their shares of the budget at the end of the count.
    """

    project: int
    supporters: Fraction
    funds: Fraction


EqualSharesRound: TypeAlias = Purchase | Shortfall
"""One step of a result of the Method of Equal Shares. The purchases come first, in order, then the projects that were
not bought, in the order of the list.
"""


def value_by_cost(election: BudgetElection) -> VoterBudgets:
    """Prepare the voters for the Method of Equal Shares, with each project worth its cost to each of its supporters."""
    costs = [project.cost for project in election.projects]
    return VoterBudgets(election, lambda project, points: costs[project] if points > 0 else 0)


def value_by_number(election: BudgetElection) -> VoterBudgets:
    """Prepare the voters for the Method of Equal Shares, with each project worth 1 to each of its supporters."""
    return VoterBudgets(election, lambda _, points: 1 if points > 0 else 0)


def value_by_points(election: BudgetElection) -> VoterBudgets:
    """Prepare the voters for the Method of Equal Shares, with each project worth to a voter the points she gave it."""
    return VoterBudgets(election, lambda _, points: points)


def equal_shares_cost(
    election: BudgetElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
) -> Result[EqualSharesRound]:
    """Choose the projects to fund from a budget by the Method of Equal Shares (rule ``equal-shares-cost/1``).

    A voter's benefit is the money spent on projects that she supports.

    decider: breaks the ties that the rule leaves open.
    all_ties: whether to list every other result to which these ties could have led.
    """
    return _count_rule("equal-shares-cost/1", value_by_cost(election), decider, all_ties)


def equal_shares_cardinality(
    election: BudgetElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
) -> Result[EqualSharesRound]:
    """Choose the projects to fund from a budget by the Method of Equal Shares (rule ``equal-shares-cardinality/1``).

    A voter's benefit is how many of the funded projects she supports.

    decider: breaks the ties that the rule leaves open.
    all_ties: whether to list every other result to which these ties could have led.
    """
    return _count_rule("equal-shares-cardinality/1", value_by_number(election), decider, all_ties)


def equal_shares_points(
    election: BudgetElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
) -> Result[EqualSharesRound]:
    """Choose the projects to fund from a budget by the Method of Equal Shares (rule ``equal-shares-points/1``).

    A voter's benefit is the points that she gave to the funded projects.

    decider: breaks the ties that the rule leaves open.
    all_ties: whether to list every other result to which these ties could have led.
    """
    return _count_rule("equal-shares-points/1", value_by_points(election), decider, all_ties)


def convert_to_budget(election: ApprovalElection) -> BudgetElection:
    """Return an election of several seats as a budget: every candidate costs 1, and the seats are the money.

    The projects' ids are the candidates' numbers, because two candidates may have the same name.
    """
    projects = tuple(Project(str(number), 1, name) for number, name in enumerate(election.candidates))
    voters = tuple((weight, tuple((c, 1) for c in sorted(approved))) for weight, approved in election.ballots)
    return BudgetElection(projects, election.seats, voters, election.title)


def buy_projects(spending: BudgetSpending, draws: Draws) -> list[Purchase]:
    """Fund projects by the Method of Equal Shares until no more are affordable, and return the purchases in order.

    Supporters pay for a project from their shares of the budget. Each round buys the project with the lowest price for
    one unit of what it is worth to them.

    spending: the voters' money, which is changed.
    draws: decides ties.
    """
    purses = spending.purses
    bought: list[Purchase] = []

    def state() -> tuple[frozenset[int], tuple[int, ...]]:
        return frozenset(purchase.project for purchase in bought), spending.state()

    while offers := spending.best():
        tied = {offer.project: offer for offer in spending.rivals(offers)}
        chosen = tied[draws.pick(tied, round=len(bought), purpose="elect", favours=True, state=state)]
        rho = spending.rho(chosen)
        paying, drained = spending.buy(chosen)
        bought.append(
            Purchase(
                chosen.project,
                rho,
                rho * purses.dearest(chosen.project),
                purses.weight_of(paying),
                purses.weight_of(drained),
                spending.left(),
            )
        )
    return bought


def list_shortfalls(purses: VoterBudgets, spending: BudgetSpending, elected: tuple[int, ...]) -> tuple[Shortfall, ...]:
    """Return, for each unfunded project, its supporters' total voting weight and their unspent share of the budget.

    purses: the voters, and which projects they support.
    spending: the money that each voter has left after a count by the Method of Equal Shares.
    elected: the projects that were funded.
    """
    return tuple(
        Shortfall(project, purses.weight_of(groups), spending.left(groups))
        for project, groups in enumerate(purses.supporters)
        if project not in elected
    )


def _count_rule(rule: str, purses: VoterBudgets, decider: Decider, all_ties: bool) -> Result[EqualSharesRound]:
    def count(decider: Decider) -> Result[EqualSharesRound]:
        draws = Draws(decider)
        spending = BudgetSpending(purses)
        bought = buy_projects(spending, draws)
        elected = tuple(purchase.project for purchase in bought)
        shortfalls = list_shortfalls(purses, spending, elected)
        return Result(rule, elected, (), (*bought, *shortfalls), draws.ties)

    result = count(decider)
    return add_all_outcomes(count, result) if all_ties else result
