"""Add up members' answers by option, and find the one vote that comes closest to them, under every counting rule."""

from collections import Counter
from collections.abc import Sequence
from fractions import Fraction
from statistics import median_low
from typing import Any, Final, Literal, NamedTuple, cast

from msgspec.structs import replace

from folkmoot.formats.parsing import choice as spelling
from folkmoot.formats.parsing.ballot_question import get_rule, has_unnamed_last
from folkmoot.formats.parsing.elections import is_election, read_ticks
from folkmoot.views.schemas.answer_totals import Measure
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.counting.elections import BudgetElection, QuestionElection, RankedElection, ScoreElection
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice, tally_votes

MIN_POINTS: Final = 10
"""The lowest number of points that each voter distributes. With more options than that, it is one for each.

All voters distribute the same number, so that no one counts more by using larger numbers.
"""

_Ticks = list[int]
"""The approved options. An option is its position in the question."""
_Grades = list[int]
"""A grade for each option."""
_Ranking = list[list[int]]
"""Tiers of equally ranked options, the best first."""
_Points = list[list[int]]
"""`[option, points]` for each supported project of a budget. A tick is one point."""
Choice = str | _Ticks | _Grades | _Ranking | _Points
"""A valid vote. A string is an answer such as `yes`."""

_Shape = Literal["answer", "ticks", "grades", "ranking", "projects", "points"]
_SHAPES: Final[dict[type, _Shape]] = {
    QuestionElection: "answer",
    ScoreElection: "grades",
    RankedElection: "ranking",
    BudgetElection: "projects",
}
_POINTS_RULE: Final = "equal-shares-points/1"
_MEDIAN_RULE: Final = "majority-judgement/1"
_RULES_WITHOUT_COMPLETION: Final = {
    "equal-shares-cost-add1/1": "equal-shares-cost/1",
    "equal-shares-cost-utilitarian/1": "equal-shares-cost/1",
    "equal-shares-cost-add1-utilitarian/1": "equal-shares-cost/1",
    "equal-shares-cardinality-add1/1": "equal-shares-cardinality/1",
    "equal-shares-cardinality-utilitarian/1": "equal-shares-cardinality/1",
    "equal-shares-cardinality-add1-utilitarian/1": "equal-shares-cardinality/1",
}
"""A rule that spends leftover money -> the same rule without that step."""


class Advice(NamedTuple):
    """The fields of `AnswerTotals` that follow from the answers alone. totals: in the order of the options."""

    measure: Measure
    totals: list[int]
    choice: Choice | None
    is_tied: bool = False


def _get_shape(question: BallotQuestion) -> _Shape:
    """Return what voters give under the question's rule, which determines the type of a `Choice`."""
    if question.rule == _POINTS_RULE:
        return "points"
    return _SHAPES.get(get_rule(question).takes, "ticks")


def normalize_choice(question: BallotQuestion, choice: Any) -> Choice | None:
    """Return an unchecked choice in a form in which equal answers are equal. None if it is not a valid vote."""
    size = len(question.options)
    if check_choice(question, choice) is not None:
        return None
    if is_election(question) and choice and read_ticks(choice, size) is None:
        return None
    if _get_shape(question) == "points":
        return _scale_points([dict(choice).get(option, 0) for option in range(size)])
    return cast("Choice", spelling.normalize_choice(question, choice))


def compute_advice(question: BallotQuestion, choices: Sequence[Choice], seed: bytes) -> Advice:
    """Add up normalized choices, each with the same weight.

    One that more than half of them share is the advice, if it keeps their winners ahead of the other options.

    seed: breaks ties, so that all computers give the same advice.
    """
    advice = _add_choices(question, choices, seed)
    if _get_shape(question) == "answer":
        return advice
    if not choices:
        return advice._replace(choice=None, is_tied=False)
    shared = _find_majority_choice(choices)
    if shared is None or (is_election(question) and not shared):  # In an election, an empty choice abstains.
        return advice
    assert advice.choice is not None
    is_unanimous = all(choice == shared for choice in choices)
    if is_unanimous or _keeps_lead(question, shared, advice.choice):
        return advice._replace(choice=shared, is_tied=False)
    return advice


def _add_choices(question: BallotQuestion, choices: Sequence[Any], seed: bytes) -> Advice:
    """Pass the choices to the function for their type, which `normalize_choice` has checked."""
    shape = _get_shape(question)
    if shape == "answer":
        return _add_answers(get_rule(question).answers, choices)
    if is_election(question):
        return _add_candidates(question, [choice for choice in choices if choice])
    match shape:
        case "ticks":
            return _add_ticks(question, choices)
        case "grades":
            return _add_grades(question, choices, seed)
        case "ranking":
            return _add_rankings(question, choices, seed)
        case "projects":
            return _add_projects(question, choices, seed)
        case "points":
            return _add_points(question, choices)


def _find_majority_choice(choices: Sequence[Choice]) -> Choice | None:
    """Return the choice that more than half share, or None. choices: at least one."""
    encoded, number = Counter(encode(choice) for choice in choices).most_common(1)[0]
    if 2 * number <= len(choices):
        return None
    return cast("Choice", decode(encoded, len(encoded)))


def _list_leaders(support: Sequence[int], seats: int) -> list[int]:
    """List the options that have support and would fill the seats, with any that are tied for the last one."""
    enough = max(1, sorted(support, reverse=True)[:seats][-1])
    return [option for option, total in enumerate(support) if total >= enough]


def _keeps_lead(question: BallotQuestion, choice: Choice, advised: Choice) -> bool:
    """Return whether a choice puts the winners of the `advised` one above all other options.

    A budget has no such order, and neither has a choice that supports nothing.
    """
    if not choice or _get_shape(question) in ("projects", "points"):
        return True
    support = _rate_options(question, choice)
    winners = _list_leaders(_rate_options(question, advised), question.seats)
    losers = set(range(len(support))).difference(winners)
    return all(support[winner] > support[loser] for winner in winners for loser in losers)


def _rate_options(question: BallotQuestion, choice: Choice) -> list[int]:
    """Return how much a ranking, or a vote of grades or ticks, supports each option. 0 is not at all."""
    match _get_shape(question):
        case "grades":
            return cast("_Grades", choice)
        case "ranking":
            tiers = cast("_Ranking", choice)
        case _:
            tiers = [cast("_Ticks", choice)]
    support = {option: len(tiers) - place for place, tier in enumerate(tiers) for option in tier}
    return [support.get(option, 0) for option in range(len(question.options))]


def _add_answers(answers: Sequence[str], choices: Sequence[str]) -> Advice:
    """Advise the most frequent answer, and nothing in a tie. Abstentions only count if everyone abstains."""
    totals = [choices.count(answer) for answer in answers]
    counts = Counter(choice for choice in choices if choice != "abstain") or Counter(choices)
    best = [answer for answer, number in counts.items() if number == max(counts.values())]
    return Advice("answers", totals, best[0] if len(best) == 1 else None)


def _add_ticks(question: BallotQuestion, choices: Sequence[_Ticks]) -> Advice:
    totals = [sum(option in ticks for ticks in choices) for option in range(len(question.options))]
    return Advice("answers", totals, _list_leaders(totals, question.seats))


def _add_points(question: BallotQuestion, choices: Sequence[_Points]) -> Advice:
    totals = [0] * len(question.options)
    for choice in choices:
        for option, points in choice:
            totals[option] += points
    return Advice("points", totals, _scale_points(totals))


def _add_candidates(question: BallotQuestion, choices: Sequence[_Ranking]) -> Advice:
    """Tick the candidates whom these members would elect. choices: without abstentions."""
    no_one = len(question.options) - 1  # A tick ranks a candidate above this last option.
    candidates = range(no_one)
    totals = [sum(option in ranking[0] for ranking in choices) for option in candidates]
    tiers: _Ranking = []
    if choices:
        ticked = [option for option in _list_leaders(totals, question.seats) if 2 * totals[option] > len(choices)]
        unticked = [option for option in candidates if option not in ticked]
        tiers = [tier for tier in (ticked, [no_one], unticked) if tier]
    return Advice("answers", totals, tiers)


def _add_projects(question: BallotQuestion, choices: Sequence[_Points], seed: bytes) -> Advice:
    """Tick what has the most ticks, what more than half ticked, and what its supporters' equal shares pay for.

    The rule's way of spending leftover money is left out. It can fund what one member wants, and a tick would give that
    the whole council's weight.
    """
    counts = Counter(option for one in choices for option, _ in one)
    totals = [counts[option] for option in range(len(question.options))]
    enough = min(max(totals), len(choices) // 2 + 1)
    plain_rule = _RULES_WITHOUT_COMPLETION.get(question.rule, question.rule)
    result = _count(replace(question, rule=plain_rule), choices, seed)
    ticked = [option for option in sorted(counts) if counts[option] >= enough or option in result.get("elected", ())]
    # A tie in the count only matters if it may have separated projects with the same number of ticks.
    ticked_totals = {counts[option] for option in ticked}
    unticked_totals = {counts[option] for option in counts if option not in ticked}
    is_tied = bool(result.get("ties")) and not ticked_totals.isdisjoint(unticked_totals)
    choice: _Points = [[option, 1] for option in ticked]
    return Advice("answers", totals, choice, is_tied)


def _add_rankings(question: BallotQuestion, choices: Sequence[_Ranking], seed: bytes) -> Advice:
    """Rank the options as a count among these members would. Like the form, allow a tie only for the last place."""
    options = range(len(question.options))
    first_tiers = [ranking[0] for ranking in choices if ranking]
    first_places = [sum(option in tier for tier in first_tiers) for option in options]
    result = _count(question, choices, seed)
    tiers = _rank_named_options(question, choices, result, seed)
    if len(tiers) > 1 and len(tiers[-1]) > 1:
        tiers.pop()  # Options that share the last place stay unranked.

    order: list[int] = []
    for tier in tiers:
        order += [option for option in tier if option in result["elected"]]
        order += [option for option in tier if option not in result["elected"]]
    choice: _Ranking = [[option] for option in order]
    unranked = [option for option in options if option not in order]
    if order and unranked and has_unnamed_last(get_rule(question)):
        choice.append(unranked)

    separates_equals = any(len(tier) > 1 for tier in tiers)
    has_equal_first_places = len({first_places[option] for option in order}) < len(order)
    rests_on_tiebreak = bool(result.get("ties")) and has_equal_first_places
    return Advice("first places", first_places, choice, is_tied=separates_equals or rests_on_tiebreak)


def _rank_named_options(
    question: BallotQuestion, choices: Sequence[_Ranking], result: dict[str, Any], seed: bytes
) -> _Ranking:
    """Return the ranking that follows from the count's `result`, without the options that no one ranked."""
    ranking = result.get("ranking", ())
    is_runoff = not has_unnamed_last(get_rule(question))
    if result and is_runoff:
        ranking = _rank_losers_by_pairs(question, choices, result["elected"], seed)
    named = {option for choice in choices for tier in choice for option in tier}
    tiers = [sorted(named.intersection(tier)) for tier in ranking]
    return [tier for tier in tiers if tier]


def _rank_losers_by_pairs(
    question: BallotQuestion, choices: Sequence[_Ranking], elected: Sequence[int], seed: bytes
) -> _Ranking:
    """Return the winners of a runoff, followed by the others in the order of Schulze's method.

    The order of exclusion would not do: the last to be excluded can be the one whom most members rank last.
    """
    options = set(range(len(question.options)))
    complete: list[_Ranking] = []
    for choice in choices:
        unranked = sorted(options.difference(*choice))
        complete.append([tier for tier in (*choice, unranked) if tier])
    result = _count(BallotQuestion("schulze-winning/1", question.options), complete, seed)
    losers = ([option for option in tier if option not in elected] for tier in result.get("ranking", ()))
    return [*([option] for option in elected), *losers]


def _add_grades(question: BallotQuestion, choices: Sequence[_Grades], seed: bytes) -> Advice:
    """Give each option its median grade under majority judgement, and otherwise its rounded mean."""
    grades = [[one[option] for one in choices] or [0] for option in range(len(question.options))]
    result = _count(question, choices, seed)
    winners = {option for tier in result.get("ranking", ()) if set(tier) & set(result["elected"]) for option in tier}
    if question.rule == _MEDIAN_RULE:
        medians = [median_low(given) for given in grades]
        return Advice("median", medians, _put_ahead(question, winners, medians))
    means = [int(Fraction(sum(given), len(given)) + Fraction(1, 2)) for given in grades]
    return Advice("points", [sum(given) for given in grades], _put_ahead(question, winners, means))


def _put_ahead(question: BallotQuestion, winners: set[int], grades: _Grades) -> _Grades:
    """Where winners and losers have the same grade, raise the winners by one, or lower the losers if it is the best."""
    lowest = min((grades[option] for option in winners), default=0)
    level = {option for option, grade in enumerate(grades) if grade == lowest}
    if not winners or level <= winners:
        return grades
    if lowest < question.settings["best"]:
        return [grade + 1 if option in level & winners else grade for option, grade in enumerate(grades)]
    return [grade - 1 if option in level - winners else grade for option, grade in enumerate(grades)]


def _scale_points(points: Sequence[int]) -> _Points:
    """Return the vote that shares one voter's points in these proportions, by the largest remainders."""
    limit = max(MIN_POINTS, len(points))
    total = sum(points)
    if not total:
        return []
    shares = [one * limit // total for one in points]
    by_remainder = sorted(range(len(points)), key=lambda option: -(points[option] * limit % total))
    left_over = limit - sum(shares)
    for option in by_remainder[:left_over]:
        shares[option] += 1
    return [[option, share] for option, share in enumerate(shares) if share]


def _count(question: BallotQuestion, choices: Sequence[Choice], seed: bytes) -> dict[str, Any]:
    """Return the result of a count among these choices. Empty if the rule refuses to count them."""
    result = tally_votes(question, [(1, one) for one in choices], len(choices), len(choices), seed)
    return {} if isinstance(result, Refusal) else result
