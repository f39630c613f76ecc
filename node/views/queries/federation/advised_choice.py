"""Add up members' answers by option, and find the one vote that comes closest to them, under every counting rule."""

from collections import Counter
from collections.abc import Sequence
from fractions import Fraction
from statistics import median_low
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from node.formats.parsing.ballot_question import get_rule, has_unnamed_last
from node.formats.parsing.elections import is_election, read_ticks
from node.views.schemas.answer_totals import Measure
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
    rule = get_rule(question)
    size = len(question.options)
    if check_choice(question, choice) is not None:
        return None
    if is_election(question) and choice and read_ticks(choice, size) is None:
        return None
    if rule.takes is RankedElection:
        return [sorted(tier) for tier in choice]
    if rule.takes is ScoreElection:
        return [grade or 0 for grade in choice]
    if rule.takes is not BudgetElection:
        return choice
    if "points" in rule.name:
        return _scale_points([dict(choice).get(option, 0) for option in range(size)])
    return sorted([option, 1] for option, points in choice if points)


def compute_advice(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Add up normalized choices, each with the same weight.

    One that more than half of them share is the advice, if it keeps their winners ahead of the other options.

    seed: breaks ties, so that all computers give the same advice.
    """
    rule = get_rule(question)
    if rule.answers:
        return _add_answers(rule.answers, choices)
    if is_election(question):
        advice = _add_candidates(question, [one for one in choices if one])
    elif rule.takes is RankedElection:
        advice = _add_rankings(question, choices, seed)
    elif rule.takes is ScoreElection:
        advice = _add_grades(question, choices, seed)
    elif "points" in rule.name:
        points = [sum(dict(one).get(option, 0) for one in choices) for option in range(len(question.options))]
        advice = Advice("points", points, _scale_points(points))
    elif rule.takes is BudgetElection:
        advice = _add_projects(question, choices, seed)
    else:
        ticks = [sum(option in one for one in choices) for option in range(len(question.options))]
        advice = Advice("answers", ticks, _list_leaders(ticks, question.seats))
    for common, number in Counter(encode(one) for one in choices if one or not is_election(question)).most_common(1):
        shared = decode(common, len(common))
        if number == len(choices) or (2 * number > len(choices) and _keeps_lead(question, shared, advice.choice)):
            return advice._replace(choice=shared, is_tied=False)
    return advice if choices else advice._replace(choice=None, is_tied=False)


def _list_leaders(support: Sequence[int], seats: int) -> list[int]:
    """List the options that have support and would fill the seats, with any that are tied for the last one."""
    enough = max(1, sorted(support, reverse=True)[:seats][-1])
    return [option for option, total in enumerate(support) if total >= enough]


def _keeps_lead(question: BallotQuestion, choice: Any, advised: Any) -> bool:
    """Return whether a choice puts the winners of the `advised` one above all other options.

    A budget has no such order, and neither has a choice that supports nothing.
    """
    if not choice or get_rule(question).takes is BudgetElection:
        return True
    support, winners = _rate_options(question, choice), _list_leaders(_rate_options(question, advised), question.seats)
    losers = set(range(len(support))).difference(winners)
    return all(support[winner] > support[loser] for winner in winners for loser in losers)


def _rate_options(question: BallotQuestion, choice: Any) -> list[int]:
    """Return how much a ranking, or a vote of grades or ticks, supports each option. 0 is not at all."""
    takes = get_rule(question).takes
    options = range(len(question.options))
    if takes is ScoreElection:
        return list(choice)
    tiers = choice if takes is RankedElection else [choice]
    support = {option: len(tiers) - place for place, tier in enumerate(tiers) for option in tier}
    return [support.get(option, 0) for option in options]


def _add_answers(answers: Sequence[str], choices: Sequence[Any]) -> Advice:
    counts = Counter(one for one in choices if one != "abstain") or Counter(choices)
    best = [one for one, number in counts.items() if number == max(counts.values())]
    return Advice("answers", [choices.count(one) for one in answers], best[0] if len(best) == 1 else None)


def _add_candidates(question: BallotQuestion, choices: Sequence[Any]) -> Advice:
    """Tick the candidates whom these members would elect. choices: without abstentions."""
    candidates = len(question.options) - 1
    totals = [sum(option in one[0] for one in choices) for option in range(candidates)]
    ticked = [option for option in _list_leaders(totals, question.seats) if 2 * totals[option] > len(choices)]
    tiers = [ticked, [candidates], [option for option in range(candidates) if option not in ticked]]
    return Advice("answers", totals, [tier for tier in tiers if tier and choices])


def _add_projects(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Tick what has the most ticks, what more than half ticked, and what its supporters' equal shares pay for.

    The rule's way of spending leftover money is left out. It can fund what one member wants, and a tick would give that
    the whole council's weight.
    """
    counts = Counter(option for one in choices for option, _ in one)
    totals = [counts[option] for option in range(len(question.options))]
    enough = min(max(totals), len(choices) // 2 + 1)
    plain_rule = question.rule.replace("-add1", "").replace("-utilitarian", "")
    result = _count(replace(question, rule=plain_rule), choices, seed)
    ticked = [option for option in sorted(counts) if counts[option] >= enough or option in result.get("elected", ())]
    is_tied = bool(result.get("ties")) and any(counts[one] in map(counts.get, ticked) for one in counts.keys() - ticked)
    return Advice("answers", totals, [[option, 1] for option in ticked], is_tied)


def _add_rankings(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Rank the options as a count among these members would. Like the form, allow a tie only for the last place."""
    firsts = [sum(option in one[0] for one in choices if one) for option in range(len(question.options))]
    named = {option for one in choices for tier in one for option in tier}
    result = _count(question, choices, seed)
    ranking = result.get("ranking", ())
    if result and not has_unnamed_last(get_rule(question)):
        ranking = _rank_losers_by_pairs(question, choices, result["elected"], seed)
    tiers = [kept for tier in ranking if (kept := sorted(named.intersection(tier)))]
    if len(tiers) > 1 and len(tiers[-1]) > 1:
        tiers.pop()
    order = [option for tier in tiers for option in sorted(tier, key=lambda one: one not in result["elected"])]
    rest = [option for option in range(len(firsts)) if option not in order]
    last = [rest] if order and rest and has_unnamed_last(get_rule(question)) else []
    is_tied = len(order) > len(tiers) or (bool(result.get("ties")) and len({firsts[one] for one in order}) < len(order))
    return Advice("first places", firsts, [*([option] for option in order), *last], is_tied)


def _rank_losers_by_pairs(
    question: BallotQuestion, choices: Sequence[Any], elected: Sequence[int], seed: bytes
) -> list[list[int]]:
    """Return the winners of a runoff, followed by the others in the order of Schulze's method.

    The order of exclusion would not do: the last to be excluded can be the one whom most members rank last.
    """
    options = set(range(len(question.options)))
    rankings = [[*one, sorted(options.difference(*one))] for one in choices]
    by_pairs = BallotQuestion("schulze-winning/1", question.options)
    result = _count(by_pairs, [[tier for tier in one if tier] for one in rankings], seed)
    losers = ([option for option in tier if option not in elected] for tier in result.get("ranking", ()))
    return [*([option] for option in elected), *losers]


def _add_grades(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Give each option its median grade under majority judgement, and otherwise its rounded mean."""
    grades = [[one[option] for one in choices] or [0] for option in range(len(question.options))]
    result = _count(question, choices, seed)
    winners = {option for tier in result.get("ranking", ()) if set(tier) & set(result["elected"]) for option in tier}
    if question.rule.startswith("majority-judgement/"):
        medians = [median_low(given) for given in grades]
        return Advice("median", medians, _put_ahead(question, winners, medians))
    means = [int(Fraction(sum(given), len(given)) + Fraction(1, 2)) for given in grades]
    return Advice("points", [sum(given) for given in grades], _put_ahead(question, winners, means))


def _put_ahead(question: BallotQuestion, winners: set[int], grades: list[int]) -> list[int]:
    """Where winners and losers have the same grade, raise the winners by one, or lower the losers if it is the best."""
    lowest = min((grades[option] for option in winners), default=0)
    level = {option for option, grade in enumerate(grades) if grade == lowest}
    if not winners or level <= winners:
        return grades
    if lowest < question.settings["best"]:
        return [grade + 1 if option in level & winners else grade for option, grade in enumerate(grades)]
    return [grade - 1 if option in level - winners else grade for option, grade in enumerate(grades)]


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
