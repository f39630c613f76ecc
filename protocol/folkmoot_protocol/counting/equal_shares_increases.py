"""Compute how far the voters' shares of a budget can be raised before the Method of Equal Shares buys other projects.

As long as the same projects are bought in the same order and the same voters spend their last money, each voter's money
and each price are linear functions of the raise. So `TrackedSpending` stores a slope with each amount. Every condition
that keeps the count the same is then a linear function that has to stay above 0, and the first one to reach 0 is the
limit.

The price of a project that is not bought yet is not linear, but has a linear lower bound: those who spend their last
money at the present price pay no more than that at any price, so the others pay at least the rest. Money only falls and
prices only rise, so such a bound is valid for the rest of the count.
"""

from __future__ import annotations

from math import gcd
from typing import NamedTuple

from .equal_shares_budgets import BudgetSpending, ProjectOffer, VoterBudgets

__all__ = ["TrackedSpending"]


class _PriceLine(NamedTuple):
    """A project's price per unit of utility, as a function of the extra money ``t`` in each voter's share
    of the budget.

    The price is ``(need + gain * t) / parts``: ``need / parts`` is the price now, and ``gain / parts`` is its slope.
    """

    need: int
    gain: int
    parts: int


class TrackedSpending(BudgetSpending):
    """Spends a budget by the Method of Equal Shares, and tracks how much more money each voter could get
    without changing what is bought.

    Ties must be decided consistently: the same tie always the same way.
    """

    __slots__ = ("_lines", "_offers", "_slopes", "_stable_raise")

    def __init__(self, purses: VoterBudgets, raised: int = 0) -> None:
        super().__init__(purses, raised)
        self._slopes = [purses.scale * self.unit // purses.ones] * len(purses.weights)
        self._stable_raise = (purses.budget + sum(purses.costs)) * purses.ones
        self._lines = {project: _PriceLine(0, 0, 1) for project, groups in enumerate(purses.supporters) if groups}
        self._offers: dict[int, ProjectOffer | None] = {}

    def steady(self) -> int:
        """Return how many more units of money each voter could get without changing the purchases or their order.

        Call this after the last purchase.
        """
        for project in self._lines:
            self._keep_unaffordable(project)
        return self._stable_raise

    def offer(self, project: int) -> ProjectOffer | None:
        """Return the price at which a project's supporters can buy it now, or None if they cannot afford it."""
        if project not in self._offers:
            self._offers[project] = super().offer(project)
        return self._offers[project]

    def buy(self, offer: ProjectOffer) -> tuple[list[int], list[int]]:
        """Buy a project, and deduct its price from its supporters' money.

        Return the indices of the groups of voters that paid, and of those among them that have no money left.
        """
        line = self._build_price_line(offer)
        del self._lines[offer.project]
        if self._stable_raise:
            self._keep_spending_all(offer, line)
            for project in list(self._lines):
                self._keep_more_expensive(project, line)
        self._offers.clear()
        if not self._stable_raise:
            return super().buy(offer)
        common = gcd(offer.need, offer.many, line.gain)
        many = offer.many // common
        gain = line.gain // common
        paying, drained = self._pay(offer.project, offer.need // common, many)
        self._slopes = [rise * many for rise in self._slopes]
        for group, worth in zip(self.purses.supporters[offer.project], self.purses.worth[offer.project], strict=True):
            self._slopes[group] = self._slopes[group] - gain * worth if self.money[group] else 0
        return paying, drained

    def _build_price_line(self, offer: ProjectOffer) -> _PriceLine:
        purses = self.purses
        project = offer.project
        gain = 0
        for group, worth in zip(purses.supporters[project], purses.worth[project], strict=True):
            if self.money[group] * offer.many < offer.need * worth:
                gain -= self._slopes[group] * purses.weights[group]
        return _PriceLine(offer.need, gain, offer.parts)

    def _keep_positive(self, value: int, slope: int) -> None:
        """Lower `_stable_raise`, if necessary, so that ``value + slope * t`` stays above 0 for every ``t`` up to it.

        `_stable_raise` is how much each voter's share of the budget could be raised without changing which projects are
        bought, and ``t`` is such a raise. If ``value`` is 0, no raise is allowed.
        """
        if value == 0:
            self._stable_raise = 0
        elif value + slope * self._stable_raise <= 0:
            self._stable_raise = (value - 1) // -slope

    def _keep_spending_all(self, offer: ProjectOffer, price: _PriceLine) -> None:
        """Lower `_stable_raise`, if necessary, so that voters who spend their last money on a project still would.

        `_stable_raise` is the extra money that each voter could get without changing which projects the Method of Equal
        Shares buys. Voters who keep some money need no limit: extra money only leaves them more.

        offer: the project that is bought.
        price: its price, as a function of that extra money.
        """
        purses = self.purses
        project = offer.project
        for group, worth in zip(purses.supporters[project], purses.worth[project], strict=True):
            surplus = self.money[group] * offer.many - offer.need * worth
            if surplus <= 0 < self.money[group]:
                self._keep_positive(-surplus, price.gain * worth - self._slopes[group] * offer.many)

    def _keep_more_expensive(self, project: int, bought: _PriceLine) -> None:
        """Lower `_stable_raise`, if necessary, so that ``project`` stays at least as expensive as the one just bought.

        `_stable_raise` is the extra money that each voter could get without changing which projects the Method of Equal
        Shares buys, or their order. The method buys the cheapest project first.

        bought: the price of the project just bought, as a function of that extra money.
        """
        gap, slope = _compare_prices(self._lines[project], bought)
        if gap > 0 and gap + slope * self._stable_raise > 0:
            return
        offer = self.offer(project)
        if offer is None:
            # Its supporters have too little now, and will not have more later.
            self._keep_unaffordable(project)
            del self._lines[project]
            return
        self._lines[project] = line = self._build_price_line(offer)
        gap, slope = _compare_prices(line, bought)
        if gap or slope:
            self._keep_positive(gap, slope)
        else:
            self._keep_spending_all(offer, line)

    def _keep_unaffordable(self, project: int) -> None:
        """Lower `_stable_raise`, if necessary, so that a project's supporters would still be unable to afford it.

        `_stable_raise` is the extra money that each voter could get without changing which projects the Method of Equal
        Shares buys.
        """
        purses = self.purses
        groups = self.purses.supporters[project]
        funds = sum(purses.weights[group] * self.money[group] for group in groups)
        slope = sum(purses.weights[group] * self._slopes[group] for group in groups)
        self._keep_positive(purses.costs[project] * self.unit - funds, -slope)


def _compare_prices(line: _PriceLine, other: _PriceLine) -> tuple[int, int]:
    """Return `(value at 0, slope)` of ``line - other``, two prices that are linear in the extra money per voter.

    Both numbers are scaled by the same positive factor.
    """
    return (line.need * other.parts - other.need * line.parts, line.gain * other.parts - other.gain * line.parts)
