"""The money that voters have left while equal shares of a budget are being spent, computed exactly and fast.

All arithmetic is on integers. A voter's balance (purse) is a whole multiple of ``1/unit``. A purchase multiplies the
unit by the part of its price's denominator that the unit lacks.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from fractions import Fraction
from heapq import heappop, heappush
from math import gcd, lcm

from .elections import BudgetElection, Weight

__all__ = ["BudgetSpending", "ProjectOffer", "VoterBudgets"]

# The number of fractional bits in an approximate price, which only determines which offers to compute first.
_PRECISION = 64
Utility = Callable[[int, Weight], Weight]
"""A function that returns what a project is worth to a voter, given its number and the points that she gave it."""


class VoterBudgets:
    """The voters in a participatory budget and what each project is worth to them, scaled to integers.

    Voters who value all projects alike pay the same in every round, so they form one group with one purse. Below, g is
    a group and p a project. Costs and the budget are in units of ``1/scale``.

    ``weights``: ``weights[g]`` is a group's voting weight, in units of ``1/ones``.
    ``supporters``: ``supporters[p]`` are the groups to whom the project is worth anything.
    ``worth``: ``worth[p]`` has what it is worth to each of these groups, in units of ``base[p]/grain``. All are 1 if it
        is worth the same to all.
    ``total``: ``total[p]`` is the sum of ``worth[p]``, weighted by the groups' weights.
    """

    __slots__ = (
        "base",
        "budget",
        "costs",
        "grain",
        "ones",
        "scale",
        "spread",
        "supporters",
        "total",
        "weights",
        "worth",
    )

    def __init__(self, election: BudgetElection, utility: Utility) -> None:
        groups: dict[tuple[tuple[int, Weight], ...], Weight] = {}
        for weight, support in election.voters:
            if weight == 0:
                continue
            worth = tuple((p, u) for p, u in ((p, utility(p, points)) for p, points in support) if u > 0)
            groups[worth] = groups.get(worth, 0) + weight
        self.ones = _find_common_denominator(groups.values())
        self.weights = [int(weight * self.ones) for weight in groups.values()]
        self.scale = _find_common_denominator((election.budget, *(project.cost for project in election.projects)))
        self.budget = int(election.budget * self.scale)
        self.costs = [int(project.cost * self.scale) for project in election.projects]
        self.grain = _find_common_denominator(u for worth in groups for _, u in worth)
        self.supporters: list[list[int]] = [[] for _ in self.costs]
        self.worth: list[list[int]] = [[] for _ in self.costs]
        for group, worth in enumerate(groups):
            for project, u in worth:
                self.supporters[project].append(group)
                self.worth[project].append(int(u * self.grain))
        self.base = [gcd(*us) for us in self.worth]
        # Small numbers here keep the numbers in the purses small over many purchases.
        self.worth = [[u // base for u in us] for base, us in zip(self.base, self.worth, strict=True)]
        self.total = [
            sum(self.weights[g] * u for g, u in zip(groups, us, strict=True))
            for groups, us in zip(self.supporters, self.worth, strict=True)
        ]
        # With a common multiple of a project's worths, money/worth becomes a whole number to sort by.
        self.spread = [lcm(*us) for us in self.worth]

    def weight_of(self, groups: Iterable[int]) -> Fraction:
        """Return the total voting weight of ``groups``, the indexes of groups of voters who vote alike."""
        return Fraction(sum(self.weights[g] for g in groups), self.ones)

    def value(self, project: int) -> Fraction:
        """Return a project's value for money: its total utility to all voters, divided by its cost (which is not 0)."""
        return Fraction(
            self.total[project] * self.base[project] * self.scale, self.ones * self.grain * self.costs[project]
        )

    def dearest(self, project: int) -> Fraction:
        """Return what a project is worth to the voters who value it most."""
        return Fraction(max(self.worth[project]) * self.base[project], self.grain)


@dataclass(frozen=True, slots=True)
class ProjectOffer:
    """The price at which a project's supporters can buy it now, in the Method of Equal Shares, as integer fractions.

    A voter of weight 1 pays ``need / many``, in the units of `BudgetSpending`, for each `VoterBudgets.base` of utility
    that the project has for her. ``need / parts`` is proportional to the price of one unit of utility, and can be
    compared between projects and between purchases.
    """

    project: int
    need: int
    many: int
    parts: int

    def against(self, other: ProjectOffer) -> int:
        """Compare the prices of two projects per unit of utility.

        Return a negative number if this one is cheaper, 0 if both are equal, and a positive number otherwise.
        """
        return self.need * other.parts - other.need * self.parts


class BudgetSpending:
    """The money that voters have left while projects are bought one by one, in the Method of Equal Shares.

    purses: the voters, in groups that value all projects alike and therefore share one purse.
    raised: how much was added to the initial share of each voter of weight 1.
    """

    __slots__ = ("_bought", "_bounds", "money", "purses", "raised", "unit")

    def __init__(self, purses: VoterBudgets, raised: int = 0) -> None:
        self.purses = purses
        self.raised = raised
        share = Fraction(purses.budget, sum(purses.weights) or 1)
        raise_ = Fraction(purses.scale, purses.ones)
        self.unit = lcm(share.denominator, raise_.denominator)
        self.money = [int((share + raised * raise_) * self.unit)] * len(purses.weights)
        # A price never falls while purses empty, so the last known price is a lower bound.
        self._bounds = [(0, p) for p, groups in enumerate(purses.supporters) if groups]
        self._bought: set[int] = set()

    def state(self) -> tuple[int, ...]:
        """Return the numbers that determine how the Method of Equal Shares goes on, for comparing two partial counts.

        These are the extra money that each voter got at the start, a common denominator, and the numerator of the money
        left to a voter in each group, in lowest terms.
        """
        common = gcd(self.unit, *self.money)
        return (self.raised, self.unit // common, *(m // common for m in self.money))

    def left(self, groups: Iterable[int] | None = None) -> Fraction:
        """Return how much of their shares of the budget the voters in ``groups`` have not spent yet, in total.

        ``groups``: the indexes of groups of voters who value all projects alike, or None for all voters.
        """
        weights = self.purses.weights
        money = self.money
        chosen = range(len(money)) if groups is None else groups
        return Fraction(sum(weights[g] * money[g] for g in chosen), self.unit * self.purses.scale)

    def rho(self, offer: ProjectOffer) -> Fraction:
        """Return rho, the price that a voter of weight 1 pays for one unit of utility from the offered project.

        The Method of Equal Shares buys the project with the lowest rho first.
        """
        return Fraction(offer.need * self.purses.grain * self.purses.ones, offer.parts * self.purses.scale)

    def best(self) -> list[ProjectOffer]:
        """Return the affordable projects that are cheapest per unit of utility, with their prices, in project order.

        The list is empty if no project's supporters can afford it.
        """
        offers: list[ProjectOffer] = []
        kept_entries: list[tuple[int, int]] = []
        lowest = 0
        while self._bounds and (not offers or self._bounds[0][0] <= lowest):
            _, project = heappop(self._bounds)
            offer = None if project in self._bought else self.offer(project)
            if offer is None:
                continue
            # The bound is rounded down, so an offer with an equal bound may still be cheaper.
            bound = (offer.need << _PRECISION) // offer.parts
            kept_entries.append((bound, project))
            comparison = offer.against(offers[0]) if offers else -1
            if comparison < 0:
                offers = [offer]
                lowest = bound
            elif comparison == 0:
                offers.append(offer)
        for entry in kept_entries:
            heappush(self._bounds, entry)
        return sorted(offers, key=lambda offer: offer.project)

    def rivals(self, offers: list[ProjectOffer]) -> list[ProjectOffer]:
        """Return the first of ``offers`` (projects with their prices) and those that compete with it for voters' money.

        Two projects compete if a voter with money left supports both, or if a chain of such projects connects them. The
        remaining offers can be bought before or after these with the same result.
        """
        if offers[0].need == 0:
            return offers[:1]
        unconnected = {
            offer.project: {g for g in self.purses.supporters[offer.project] if self.money[g]} for offer in offers
        }
        chain = [offers[0].project]
        payers = unconnected.pop(chain[0])
        while connected := [project for project, groups in unconnected.items() if not payers.isdisjoint(groups)]:
            for project in connected:
                payers |= unconnected.pop(project)
            chain += connected
        return [offer for offer in offers if offer.project in chain]

    def buy(self, offer: ProjectOffer) -> tuple[list[int], list[int]]:
        """Buy a project with its supporters' money, and return ``(groups that paid, groups that spent all they had)``.

        A group is the index of a set of voters who value all projects alike.
        """
        common = gcd(offer.need, offer.many)
        return self._pay(offer.project, offer.need // common, offer.many // common)

    def _pay(self, project: int, numerator: int, denominator: int) -> tuple[list[int], list[int]]:
        purses = self.purses
        money = self.money
        self._bought.add(project)
        if denominator > 1:
            self.unit *= denominator
            self.money = money = [m * denominator for m in money]
        paying_groups: list[int] = []
        drained_groups: list[int] = []
        for group, worth in zip(purses.supporters[project], purses.worth[project], strict=True):
            before = money[group]
            if before:
                after = before - numerator * worth
                paying_groups.append(group)
                if after > 0:
                    money[group] = after
                else:
                    money[group] = 0
                    drained_groups.append(group)
        return paying_groups, drained_groups

    def offer(self, project: int) -> ProjectOffer | None:
        """Return the price at which a project's supporters can buy it with what is left of their shares of the budget.

        None if they have less money together than the project costs.
        """
        purses = self.purses
        money = self.money
        weights = self.purses.weights
        spread = purses.spread[project]
        # Combine purses with the same money for the same worth, and start with the poorest: (money, worth, weight).
        if spread == 1:
            amounts: dict[int, int] = {}
            for group in purses.supporters[project]:
                amount = money[group]
                amounts[amount] = amounts.get(amount, 0) + weights[group]
            poorest = [(amount, 1, weight) for amount, weight in sorted(amounts.items())]
        else:
            balances: dict[tuple[int, int], int] = {}
            for group, worth in zip(purses.supporters[project], purses.worth[project], strict=True):
                key = (money[group], worth)
                balances[key] = balances.get(key, 0) + weights[group]
            poorest = [(amount, worth, weight) for (amount, worth), weight in balances.items()]
            poorest.sort(key=lambda item: item[0] * (spread // item[1]))
        need = purses.costs[project] * self.unit
        many = purses.total[project]
        for amount, worth, weight in poorest:
            if need * worth <= amount * many:
                return ProjectOffer(project, need, many, many * purses.base[project] * self.unit)
            # Those who cannot pay as much as the others give all they have, and the others share the rest.
            need -= amount * weight
            many -= worth * weight
        return None


def _find_common_denominator(values: Iterable[Weight]) -> int:
    return lcm(*(value.denominator for value in values))
