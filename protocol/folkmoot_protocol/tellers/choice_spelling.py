"""Give one spelling to the choices that a counting rule treats alike."""

from typing import Any

from ..counting.elections import BudgetElection, RankedElection, ScoreElection
from ..counting.rules import CountingRule, find_rule
from .ballot_question import check_choice
from .question_fields import BallotQuestion

__all__ = ["is_same_choice", "normalize_choice"]


def normalize_choice(question: BallotQuestion, choice: Any) -> Any:
    """Return the one spelling of a valid choice: 0 for a missing grade, ties in ascending order, points only where they
    count, and a last place for the only option that a ranking leaves out.
    """
    rule = find_rule(question.rule)
    assert isinstance(rule, CountingRule), "a valid choice has a known rule"
    if rule.takes is ScoreElection:
        return [grade or 0 for grade in choice]
    if rule.takes is RankedElection:
        return _normalize_ranking(question, choice)
    if rule.takes is BudgetElection:
        has_points = "points" in rule.name
        return [[option, points if has_points else 1] for option, points in choice if points]
    return choice


def _normalize_ranking(question: BallotQuestion, ranking: list[list[int]]) -> list[list[int]]:
    tiers = [sorted(tier) for tier in ranking]
    if not tiers or question.rule.startswith("schulze-"):  # Schulze's method does not rank an omitted option last.
        return tiers
    unranked = set(range(len(question.options))).difference(*tiers)
    return [*tiers, list(unranked)] if len(unranked) == 1 else tiers


def is_same_choice(question: BallotQuestion, first: Any, second: Any) -> bool:
    """Return whether two unchecked choices are equal, or are valid and only differ in spelling."""
    if first == second:
        return True
    if any(check_choice(question, choice) is not None for choice in (first, second)):
        return False
    return bool(normalize_choice(question, first) == normalize_choice(question, second))
