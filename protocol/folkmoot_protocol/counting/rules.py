"""All counting rules by their versioned names.

A ballot pins a rule's name and its settings. A version never changes its meaning: a different way of counting is
another rule. `count_election` refuses everything that the rule does not accept and gives a reason, so that a ballot can
be checked before anyone votes in it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from types import MappingProxyType
from typing import Any, Final

from ..errors import Malformed, Refusal
from ..text import quote
from . import consent as consent_rule
from . import majority
from .approval import approval, score
from .elections import ApprovalElection, BudgetElection, QuestionElection, RankedElection, Result, ScoreElection
from .equal_shares import equal_shares_cardinality, equal_shares_cost, equal_shares_points
from .equal_shares_completions import (
    equal_shares_cardinality_add1,
    equal_shares_cardinality_add1_utilitarian,
    equal_shares_cardinality_utilitarian,
    equal_shares_cost_add1,
    equal_shares_cost_add1_utilitarian,
    equal_shares_cost_utilitarian,
)
from .irv import instant_run_off
from .majority_judgement import majority_judgement
from .schulze import schulze_margins, schulze_winning
from .sortition import Pool, sortition
from .stv import stv_scottish

__all__ = ["COUNTING_RULES", "CountingRule", "count_election", "find_rule"]


@dataclass(frozen=True, slots=True)
class CountingRule:
    """A method of counting votes, such as ``irv/1`` (instant run-off).

    ``name``: its name with its version.
    ``takes``: the type of election that it counts.
    ``count``: the function that counts one.
    ``settings``: the keyword arguments that ``count_election`` accepts for it.
    ``required``: the settings that must be given.
    ``answers``: the possible answers, such as yes and no. It is empty if voters choose among candidates.
    """

    name: str
    title: str
    takes: type[RankedElection | ApprovalElection | ScoreElection | QuestionElection | BudgetElection | Pool]
    count: Callable[..., Result[Any]]
    settings: frozenset[str]
    required: frozenset[str] = frozenset()
    answers: tuple[str, ...] = ()


_TIES: Final = frozenset({"decider", "all_ties"})
_SCHULZE: Final = _TIES | {"status_quo", "threshold"}


def _index_by_name(rules: Iterable[CountingRule]) -> Mapping[str, CountingRule]:
    return MappingProxyType({rule.name: rule for rule in sorted(rules, key=lambda rule: rule.name)})


COUNTING_RULES: Final[Mapping[str, CountingRule]] = _index_by_name(
    (
        CountingRule(
            "majority-simple/1",
            "more yes than no",
            QuestionElection,
            majority.simple_majority,
            frozenset({"quorum"}),
            answers=majority.ANSWERS,
        ),
        CountingRule(
            "majority-absolute/1",
            "yes from more than half of the roll",
            QuestionElection,
            majority.absolute_majority,
            frozenset({"quorum"}),
            answers=majority.ANSWERS,
        ),
        CountingRule(
            "majority-qualified/1",
            "yes from a stated share",
            QuestionElection,
            majority.qualified_majority,
            frozenset({"quorum", "threshold", "base"}),
            required=frozenset({"threshold"}),
            answers=majority.ANSWERS,
        ),
        CountingRule(
            "consent/1",
            "agree, abstain, disagree or block",
            QuestionElection,
            consent_rule.consent,
            frozenset({"quorum", "threshold", "block", "block_threshold"}),
            answers=consent_rule.ANSWERS,
        ),
        CountingRule("approval/1", "most approvals", ApprovalElection, approval, _TIES),
        CountingRule("score/1", "greatest sum of grades", ScoreElection, score, _TIES),
        CountingRule("majority-judgement/1", "best median grade", ScoreElection, majority_judgement, _TIES),
        CountingRule(
            "schulze-winning/1", "strongest chains by winning votes", RankedElection, schulze_winning, _SCHULZE
        ),
        CountingRule("schulze-margins/1", "strongest chains by margins", RankedElection, schulze_margins, _SCHULZE),
        CountingRule("irv/1", "instant run-off", RankedElection, instant_run_off, _TIES),
        CountingRule("stv-scottish/1", "single transferable vote of Scottish law", RankedElection, stv_scottish, _TIES),
        CountingRule("equal-shares-cost/1", "equal shares, worth by cost", BudgetElection, equal_shares_cost, _TIES),
        CountingRule(
            "equal-shares-cardinality/1",
            "equal shares, every project worth the same",
            BudgetElection,
            equal_shares_cardinality,
            _TIES,
        ),
        CountingRule(
            "equal-shares-points/1", "equal shares, worth by points", BudgetElection, equal_shares_points, _TIES
        ),
        CountingRule(
            "equal-shares-cost-add1/1",
            "equal shares, worth by cost, shares raised until the money is spent",
            BudgetElection,
            equal_shares_cost_add1,
            _TIES,
        ),
        CountingRule(
            "equal-shares-cost-utilitarian/1",
            "equal shares, worth by cost, the rest to what is worth most for its money",
            BudgetElection,
            equal_shares_cost_utilitarian,
            _TIES,
        ),
        CountingRule(
            "equal-shares-cost-add1-utilitarian/1",
            "equal shares, worth by cost, shares raised, then the rest to what is worth most",
            BudgetElection,
            equal_shares_cost_add1_utilitarian,
            _TIES,
        ),
        CountingRule(
            "equal-shares-cardinality-add1/1",
            "equal shares, every project worth the same, shares raised until the money is spent",
            BudgetElection,
            equal_shares_cardinality_add1,
            _TIES,
        ),
        CountingRule(
            "equal-shares-cardinality-utilitarian/1",
            "equal shares, every project worth the same, the rest to what is worth most for its money",
            BudgetElection,
            equal_shares_cardinality_utilitarian,
            _TIES,
        ),
        CountingRule(
            "equal-shares-cardinality-add1-utilitarian/1",
            "equal shares, every project worth the same, shares raised, then the rest to what is worth most",
            BudgetElection,
            equal_shares_cardinality_add1_utilitarian,
            _TIES,
        ),
        CountingRule(
            "sortition/1", "by lot, in shares", Pool, sortition, frozenset({"seed"}), required=frozenset({"seed"})
        ),
    )
)


def find_rule(name: str) -> CountingRule | Refusal:
    """Return the counting rule with a versioned name such as ``irv/1``, or a `Refusal` if there is none.

    The refusal has the code ``counting.rule``.
    """
    rule = COUNTING_RULES.get(name)
    if rule is None:
        return Refusal(
            "counting.rule", f"There is no counting rule {quote(name)}; the rules are {', '.join(COUNTING_RULES)}."
        )
    return rule


def count_election(name: str, election: object, **settings: object) -> Result[Any] | Refusal:
    """Count ``election`` by the rule ``name``.

    Returns a refusal that names the rule broken: for an unknown rule (``counting.rule``), an election of another kind
    (``counting.election``), an unknown or missing setting (``counting.setting``), and any election or setting that the
    rule does not accept.
    """
    rule = find_rule(name)
    if isinstance(rule, Refusal):
        return rule
    if not isinstance(election, rule.takes):
        type_name = type(election).__name__
        return Refusal("counting.election", f"{name} counts a {rule.takes.__name__}, not a {type_name}.")
    unknown = sorted(settings.keys() - rule.settings)
    if unknown:
        known = ", ".join(sorted(rule.settings))
        return Refusal("counting.setting", f"{name} has no setting {quote(unknown[0])}; its settings are {known}.")
    missing = sorted(rule.required - settings.keys())
    if missing:
        return Refusal("counting.setting", f"{name} needs the setting {quote(missing[0])}.")
    try:
        return rule.count(election, **settings)
    except Malformed as fault:
        return Refusal(fault.rule, fault.message)
