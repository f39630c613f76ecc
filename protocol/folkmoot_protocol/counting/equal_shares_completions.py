"""Rules that spend the money that the Method of Equal Shares leaves over.

``equal-shares-cost-add1/1``               everyone's share is raised by 1 as long as it helps
``equal-shares-cost-utilitarian/1``        the projects that are worth most for their money are added
``equal-shares-cost-add1-utilitarian/1``   first the raise, then the additions
``equal-shares-cardinality-...``           the same, where every project is worth 1

*Add 1*: the method is counted again with one unit of money more for each voter (of weight
1), and again, until nothing more fits into the budget, or the purchases would cost more than the
budget: then the previous count is valid. The same tie is decided once for all these counts, and
counts in which nothing can change are skipped (`equal_shares_increases`). *Utilitarian*: of the projects that still
fit, the one that is worth most to all for its cost is added, and so on; by cost that is the one
with the most supporters. Both as in https://equalshares.net/implementation/completion.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable
from dataclasses import dataclass
from fractions import Fraction
from functools import partial
from typing import Final, Protocol, TypeAlias

from .elections import BudgetElection, Result
from .equal_shares import Purchase, Shortfall, buy_projects, list_shortfalls, value_by_cost, value_by_number
from .equal_shares_budgets import VoterBudgets
from .equal_shares_increases import TrackedSpending
from .ties import LISTED_ORDER, Decider, Draws, add_all_outcomes

__all__ = [
    "AddedProject",
    "CompletedRound",
    "CompletedRule",
    "RaisedShares",
    "equal_shares_cardinality_add1",
    "equal_shares_cardinality_add1_utilitarian",
    "equal_shares_cardinality_utilitarian",
    "equal_shares_cost_add1",
    "equal_shares_cost_add1_utilitarian",
    "equal_shares_cost_utilitarian",
]

# Each count may itself run the method a hundred times, once for each raise that changes something.
_MOST_COUNTS: Final = 1_000


@dataclass(frozen=True, slots=True)
class RaisedShares:
    """A step in the result of the Method of Equal Shares: each voter got more than her equal share of the budget.

    ``by``: the extra money for a voter of weight 1, added before anything was bought so that less is left unspent.
    """

    by: int


@dataclass(frozen=True, slots=True)
class AddedProject:
    """A project that was added with the money that the Method of Equal Shares left over.

    ``value``: what it is worth to all voters together, for each unit of its cost. ``left``: the money that is left
    after it.
    """

    project: int
    value: Fraction
    left: Fraction


CompletedRound: TypeAlias = RaisedShares | Purchase | AddedProject | Shortfall
"""One step of a result: the raise of the shares (if any), a purchase, an added project, or those not bought."""


class CompletedRule(Protocol):
    """The type of a function that chooses projects by the Method of Equal Shares, then spends the leftover money."""

    def __call__(
        self, election: BudgetElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
    ) -> Result[CompletedRound]: ...


def _build_rule(
    name: str, build_budgets: Callable[[BudgetElection], VoterBudgets], *, add_one: bool, utilitarian: bool
) -> CompletedRule:
    def rule(
        election: BudgetElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
    ) -> Result[CompletedRound]:
        purses = build_budgets(election)

        def count(decider: Decider) -> Result[CompletedRound]:
            draws = _RememberedDraws(decider) if add_one else Draws(decider)
            run = _raise_shares(purses, draws) if add_one else _buy_with_raise(purses, draws, 0)
            added = _add_best_projects(purses, run.elected, draws) if utilitarian else ()
            elected = run.elected + added
            rounds = (
                *((RaisedShares(run.raised),) if run.raised else ()),
                *run.bought,
                *_list_additions(purses, run.elected, added),
                *list_shortfalls(purses, run.spending, elected),
            )
            return Result(name, elected, (), rounds, draws.ties)

        result = count(decider)
        return add_all_outcomes(count, result, _MOST_COUNTS) if all_ties else result

    return rule


class _RememberedDraws(Draws):
    """Decides a tie only once, even if it occurs in several runs with raised shares."""

    __slots__ = ("_answers",)

    def __init__(self, decider: Decider) -> None:
        super().__init__(decider)
        self._answers: dict[tuple[int, str, tuple[int, ...]], int] = {}

    def pick(
        self, among: Iterable[int], *, round: int, purpose: str, favours: bool, state: Callable[[], Hashable]
    ) -> int:
        """Like `Draws.pick`, but always return the same project for the same tie."""
        tied = tuple(sorted(among))
        key = (round, purpose, tied)
        if key not in self._answers:

            def full_state() -> Hashable:
                return state(), frozenset(self._answers.items())

            chosen = super().pick(tied, round=round, purpose=purpose, favours=favours, state=full_state)
            if len(tied) == 1:
                return chosen
            self._answers[key] = chosen
        return self._answers[key]


@dataclass(frozen=True, slots=True)
class _Run:
    """One run of the method, in which each voter of weight 1 got ``raised`` in addition to her share."""

    raised: int
    bought: tuple[Purchase, ...]
    spending: TrackedSpending

    @property
    def elected(self) -> tuple[int, ...]:
        return tuple(purchase.project for purchase in self.bought)


def _buy_with_raise(purses: VoterBudgets, draws: Draws, raised: int) -> _Run:
    spending = TrackedSpending(purses, raised)
    return _Run(raised, tuple(buy_projects(spending, draws)), spending)


def _raise_shares(purses: VoterBudgets, draws: Draws) -> _Run:
    # Without raised shares, the purchases cannot exceed the budget.
    run = _buy_with_raise(purses, draws, 0)
    while _list_affordable(purses, run.elected):
        safe_raise = run.spending.steady()
        next_run = _buy_with_raise(purses, draws, run.raised + safe_raise + 1)
        if _compute_remainder(purses, next_run.elected) < 0:
            return _buy_with_raise(purses, draws, run.raised + safe_raise) if safe_raise else run
        run = next_run
    return run


def _add_best_projects(purses: VoterBudgets, elected: tuple[int, ...], draws: Draws) -> tuple[int, ...]:
    added: tuple[int, ...] = ()
    while tied := _find_best_projects(purses, elected + added):
        state: Callable[[], Hashable] = partial(frozenset, elected + added)
        added += (draws.pick(tied, round=len(elected + added), purpose="complete", favours=True, state=state),)
    return added


def _compute_remainder(purses: VoterBudgets, elected: Collection[int]) -> int:
    return purses.budget - sum(purses.costs[p] for p in elected)


def _list_affordable(voters: VoterBudgets, elected: Collection[int]) -> list[int]:
    """Return the unelected projects that have supporters and fit into what the elected ones leave of the budget."""
    remainder = _compute_remainder(voters, elected)
    return [p for p, cost in enumerate(voters.costs) if cost <= remainder and voters.supporters[p] and p not in elected]


def _find_best_projects(voters: VoterBudgets, elected: Collection[int]) -> tuple[int, ...]:
    """Return the affordable projects that are worth most for their money.

    If there is enough money for all of them, return only the first, since the others can still be added after it.
    """
    affordable = _list_affordable(voters, elected)
    values = {p: voters.value(p) for p in affordable}
    tied = tuple(p for p in affordable if values[p] == max(values.values()))
    return tied[:1] if sum(voters.costs[p] for p in tied) <= _compute_remainder(voters, elected) else tied


def _list_additions(purses: VoterBudgets, elected: tuple[int, ...], added: tuple[int, ...]) -> tuple[AddedProject, ...]:
    remainder = _compute_remainder(purses, elected)
    rounds: list[AddedProject] = []
    for project in added:
        remainder -= purses.costs[project]
        rounds.append(AddedProject(project, purses.value(project), Fraction(remainder, purses.scale)))
    return tuple(rounds)


equal_shares_cost_add1: Final = _build_rule("equal-shares-cost-add1/1", value_by_cost, add_one=True, utilitarian=False)
equal_shares_cost_utilitarian: Final = _build_rule(
    "equal-shares-cost-utilitarian/1", value_by_cost, add_one=False, utilitarian=True
)
equal_shares_cost_add1_utilitarian: Final = _build_rule(
    "equal-shares-cost-add1-utilitarian/1", value_by_cost, add_one=True, utilitarian=True
)
equal_shares_cardinality_add1: Final = _build_rule(
    "equal-shares-cardinality-add1/1", value_by_number, add_one=True, utilitarian=False
)
equal_shares_cardinality_utilitarian: Final = _build_rule(
    "equal-shares-cardinality-utilitarian/1", value_by_number, add_one=False, utilitarian=True
)
equal_shares_cardinality_add1_utilitarian: Final = _build_rule(
    "equal-shares-cardinality-add1-utilitarian/1", value_by_number, add_one=True, utilitarian=True
)
