"""Measure counts by the Method of Equal Shares for growing budgets, with each of its rules.

The raw reference, in the same run on the same ballots, is a plain implementation of the method: a separate purse for
each voter, in `fractions.Fraction`, and a price for every project in every round. `ratio` is its time over that of the
count: how many times faster the count is.
"""

from __future__ import annotations

from collections.abc import Callable
from fractions import Fraction
from functools import partial
from random import Random
from time import perf_counter
from typing import Any

from folkmoot_protocol.counting.elections import BudgetElection, Project, Result
from folkmoot_protocol.counting.equal_shares import equal_shares_cardinality, equal_shares_cost, equal_shares_points
from folkmoot_protocol.counting.equal_shares_completions import equal_shares_cost_add1, equal_shares_cost_utilitarian

__all__ = ["run", "table"]

_RULES: tuple[Callable[[BudgetElection], Result[Any]], ...] = (
    equal_shares_cost,
    equal_shares_cardinality,
    equal_shares_points,
    equal_shares_cost_utilitarian,
    equal_shares_cost_add1,
)


def run(quick: bool) -> dict[str, Any]:
    """Return the times to count budgets, in ms, the best of three.

    quick: count a hundred voters and ten projects, once.
    """
    times = 1 if quick else 3
    sizes = ((100, 10),) if quick else ((300, 20), (1_000, 30), (3_000, 50))
    growth = []
    for voters, projects in sizes:
        budget = _budget(voters, projects)
        counted, result = _best(partial(equal_shares_cost, budget), times)
        plain, expected = _best(partial(_count_naively, budget), 1)
        assert set(result.elected) == expected, "two counts of one budget differ"
        growth.append(
            {
                "voters": voters,
                "projects": projects,
                "bought": len(expected),
                "ms": _ms(counted),
                "raw_ms": _ms(plain),
                "ratio": round(plain / counted, 1),
            }
        )
    voters, projects = sizes[-1]
    budget = _budget(voters, projects)
    rules = {}
    for rule in _RULES:
        seconds, result = _best(partial(rule, budget), times)
        rules[result.rule] = _ms(seconds)
    return {"growth": growth, "rules": {"voters": voters, "projects": projects, "ms": rules}}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text, with one line for each size, then one for each rule."""
    lines = [f"{'voters':>8}{'projects':>10}{'bought':>8}{'count ms':>10}{'plain ms':>10}{'ratio':>8}"]
    for row in result["growth"]:
        lines.append(
            f"{row['voters']:>8}{row['projects']:>10}{row['bought']:>8}{row['ms']:>10.1f}{row['raw_ms']:>10.1f}{row['ratio']:>8.1f}"
        )
    rules = result["rules"]
    lines += ["", f"{rules['voters']} voters, {rules['projects']} projects"]
    lines += [f"  {name:<36}{ms:>10.1f} ms" for name, ms in rules["ms"].items()]
    return "\n".join(lines)


def _ms(seconds: float) -> float:
    return round(seconds * 1e3, 3)


def _best(work: Callable[[], Any], times: int) -> tuple[float, Any]:
    best, result = float("inf"), None
    for _ in range(times):
        start = perf_counter()
        result = work()
        best = min(best, perf_counter() - start)
    return best, result


def _budget(voters: int, projects: int) -> BudgetElection:
    """Return an election with money for about a quarter of the projects.

    Everyone gives points to about eight of them.
    """
    rng = Random(f"{voters} voters")
    listed = tuple(Project(f"project {number}", rng.randint(1_000, 80_000)) for number in range(projects))
    cast = []
    for _ in range(voters):
        supported = sorted(rng.sample(range(projects), rng.randint(1, min(projects, 15))))
        cast.append((1, tuple((project, rng.randint(1, 9)) for project in supported)))
    return BudgetElection(listed, sum(project.cost for project in listed) // 4, tuple(cast))


def _count_naively(election: BudgetElection) -> set[int]:
    """Return the projects that `equal-shares-cost` buys, computed by a plain implementation. Ties go to the first
    project, as in the count.
    """
    share = Fraction(election.budget) / len(election.voters)
    purses = [share] * len(election.voters)
    supporters: dict[int, list[int]] = {project: [] for project in range(len(election.projects))}
    for voter, (_, support) in enumerate(election.voters):
        for project, _ in support:
            supporters[project].append(voter)
    bought: set[int] = set()
    while True:
        best: tuple[Fraction, int, Fraction] | None = None
        for project, group in supporters.items():
            cost = Fraction(election.projects[project].cost)
            if project in bought or sum(purses[voter] for voter in group) < cost:
                continue
            rest, payers = cost, len(group)
            for purse in sorted(purses[voter] for voter in group):
                if purse * payers >= rest:
                    break
                rest -= purse
                payers -= 1
            price = rest / payers
            if best is None or price / cost < best[0]:
                best = (price / cost, project, price)
        if best is None:
            return bought
        _, project, price = best
        bought.add(project)
        for voter in supporters[project]:
            purses[voter] -= min(purses[voter], price)
