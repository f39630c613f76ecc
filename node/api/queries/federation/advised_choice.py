"""Add up members' answers by option, and find the one vote that comes closest to them, under every counting rule."""

from collections import Counter
from collections.abc import Sequence
from fractions import Fraction
from statistics import median_low
from typing import Any, Final, NamedTuple

from node.api.schemas.answer_totals import Measure
from node.parsing.ballot_question import get_rule, has_unnamed_last
from node.parsing.elections import is_election, read_ticks
from protocol.codec import decode, encode
from protocol.counting.elections import BudgetElection, RankedElection, ScoreElection
from protocol.errors import Refusal
from protocol.tellers.ballot_question import BallotQuestion, check_choice, tally_votes

MIN_POINTS: Final = 10
"""The lowest number of points that each voter distributes. With more options than that, it is one for each.

All voters distribute the same number, so that no one counts more by using larger numbers.
"""


class Advice(NamedTuple):
    """The fields of `AnswerTotals` that follow from the answers alone. totals: in the order of the options."""

    measure: Measure
    totals: list[int]
    choice: Any
    is_tied: bool = False


def normalize_choice(question: BallotQuestion, choice: Any) -> Any:
    """Return a choice in a form in which equal answers are equal. None if it is not a valid vote."""
    rule, size = get_rule(question), len(question.options)
    if check_choice(question, choice) is not None:
        return None
    if is_election(question) and choice and read_ticks(choice, size) is None:
        return None
    if rule.takes is RankedElection:
        return [sorted(tier) for tier in choice]
    if rule.takes is not BudgetElection:
        return choice
    if "points" in rule.name:
        return _scale_points([dict(choice).get(option, 0) for option in range(size)])
    return sorted([option, 1] for option, points in choice if points)


def compute_advice(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Add up normalized choices, each with the same weight. One that more than half of them share is the advice.

    seed: breaks ties, so that all computers give the same advice.
    """
    rule = get_rule(question)
    if rule.answers:
        return _add_answers(rule.answers, choices)
    if is_election(question):
        advice = _add_candidates(len(question.options) - 1, [one for one in choices if one])
    elif rule.takes is RankedElection:
        advice = _add_rankings(question, choices, seed)
    elif rule.takes is ScoreElection:
        advice = _add_grades(question, choices)
    elif "points" in rule.name:
        points = [sum(dict(one).get(option, 0) for one in choices) for option in range(len(question.options))]
        advice = Advice("points", points, _scale_points(points))
    else:
        advice = _add_ticks(question, choices, seed)
    for common, number in Counter(encode(one) for one in choices if one or not is_election(question)).most_common(1):
        if 2 * number > len(choices):
            return advice._replace(choice=decode(common, len(common)), is_tied=False)
    return advice if choices else advice._replace(choice=None, is_tied=False)


def _add_answers(answers: Sequence[str], choices: Sequence[Any]) -> Advice:
    counts = Counter(one for one in choices if one != "abstain") or Counter(choices)
    best = [one for one, number in counts.items() if number == max(counts.values())]
    return Advice("answers", [choices.count(one) for one in answers], best[0] if len(best) == 1 else None)


def _add_candidates(candidates: int, choices: Sequence[Any]) -> Advice:
    """Tick the candidates with more yes than no. choices: without abstentions."""
    totals = [sum(option in one[0] for one in choices) for option in range(candidates)]
    ticked = [option for option, total in enumerate(totals) if 2 * total > len(choices)]
    tiers = [ticked, [candidates], [option for option in range(candidates) if option not in ticked]]
    return Advice("answers", totals, [tier for tier in tiers if tier and choices])


def _add_ticks(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Tick what would win among these members, what has the most ticks, and what more than half of them ticked."""
    is_budget = get_rule(question).takes is BudgetElection
    counts = Counter(tick[0] if is_budget else tick for one in choices for tick in one)
    totals = [counts[option] for option in range(len(question.options))]
    last_winner = sorted(totals, reverse=True)[: 1 if is_budget else question.seats][-1]
    enough = min(last_winner, len(choices) // 2 + 1)
    result = _count(question, choices, seed) if is_budget else {}
    ticked = [option for option in sorted(counts) if counts[option] >= enough or option in result.get("elected", ())]
    is_tied = bool(result.get("ties")) and any(counts[one] in map(counts.get, ticked) for one in counts.keys() - ticked)
    return Advice("answers", totals, [[option, 1] for option in ticked] if is_budget else ticked, is_tied)


def _add_rankings(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Rank the options as a count among these members would. Like the form, allow a tie only for the last place."""
    firsts = [sum(option in one[0] for one in choices if one) for option in range(len(question.options))]
    named, result = {option for one in choices for tier in one for option in tier}, _count(question, choices, seed)
    tiers = [kept for tier in result.get("ranking", ()) if (kept := sorted(named.intersection(tier)))]
    if len(tiers) > 1 and len(tiers[-1]) > 1:
        tiers.pop()
    order = [option for tier in tiers for option in sorted(tier, key=lambda one: one not in result["elected"])]
    rest = [option for option in range(len(firsts)) if option not in order]
    last = [rest] if order and rest and has_unnamed_last(get_rule(question)) else []
    is_tied = len(order) > len(tiers) or (bool(result.get("ties")) and len({firsts[one] for one in order}) < len(order))
    return Advice("first places", firsts, [*([option] for option in order), *last], is_tied)


def _add_grades(question: BallotQuestion, choices: Sequence[Any]) -> Advice:
    """Give each option its median grade under majority judgement, and otherwise its rounded mean."""
    grades = [[one[option] or 0 for one in choices] or [0] for option in range(len(question.options))]
    if question.rule.startswith("majority-judgement/"):
        medians = [median_low(given) for given in grades]
        return Advice("median", medians, medians)
    means = [int(Fraction(sum(given), len(given)) + Fraction(1, 2)) for given in grades]
    return Advice("points", [sum(given) for given in grades], means)


def _scale_points(points: Sequence[int]) -> list[list[int]]:
    """Return the vote that shares one voter's points in these proportions, by the largest remainders."""
    limit, total = max(MIN_POINTS, len(points)), sum(points)
    if not total:
        return []
    shares = [one * limit // total for one in points]
    for option in sorted(range(len(points)), key=lambda one: -(points[one] * limit % total))[: limit - sum(shares)]:
        shares[option] += 1
    return [[option, share] for option, share in enumerate(shares) if share]


def _count(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> dict[str, Any]:
    result = tally_votes(question, [(1, one) for one in choices], len(choices), len(choices), seed)
    return {} if isinstance(result, Refusal) else result
