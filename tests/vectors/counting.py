"""Build the test vectors of counts by every voting rule: a question, the votes, and the exact bytes of the result."""

from fractions import Fraction
from random import Random
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice, check_question, tally_votes
from tests.support.councils.small_councils import seed

__all__ = ["counting_vector", "long_lots_vector", "random_counts"]

_QUESTIONS: list[tuple[str, dict[str, Any]]] = [
    ("majority-simple/1", {}),
    ("majority-simple/1", {"quorum": ["more_than", 1, 2]}),
    ("majority-absolute/1", {}),
    ("majority-qualified/1", {"threshold": ["at_least", 2, 3], "base": "cast"}),
    ("majority-qualified/1", {"threshold": ["more_than", 1, 2], "base": "roll"}),
    ("consent/1", {}),
    ("consent/1", {"block": "share", "block_threshold": ["at_least", 1, 4]}),
    ("consent/1", {"block": "refers"}),
    ("consent/1", {"block": "disagrees", "threshold": ["at_least", 3, 4], "quorum": ["at_least", 1, 2]}),
]
_NAMES = ["Ash", "Birch", "Cedar", "Däle", "Elm", "Fir", "水"]


def _draw_weight(rng: Random, is_weighted: bool) -> Fraction:
    return Fraction(rng.randrange(7), rng.randrange(1, 5)) if is_weighted else Fraction(1)


def _draw_ranking(rng: Random, options: int) -> list[list[int]]:
    order = rng.sample(range(options), options)
    tiers: list[list[int]] = []
    for option in order[: rng.randrange(options + 1)]:
        if tiers and rng.random() < 0.2:
            tiers[-1] = sorted([*tiers[-1], option])
        else:
            tiers.append([option])
    return tiers


def _draw_choice(rule: str, rng: Random, question: BallotQuestion) -> Any:
    takes, options = COUNTING_RULES[rule].takes.__name__, len(question.options)
    if takes == "QuestionElection":
        return rng.choice(COUNTING_RULES[rule].answers)
    if takes == "RankedElection":
        return _draw_ranking(rng, options)
    if takes == "ApprovalElection":
        return [option for option in range(options) if rng.random() < 0.5]
    if takes == "ScoreElection":
        return [rng.choice([None, 0, 1, 2, 3]) for _ in range(options)]
    limit = 4 if "points" in rule else 2
    return [[option, rng.randrange(1, limit)] for option in range(options) if rng.random() < 0.5]


def _list_questions() -> list[tuple[BallotQuestion, int, bool]]:
    """Return questions for the counts, each with the number of votes to draw and whether these have
    different weights.
    """
    questions = [
        (BallotQuestion(rule, [], 1, settings), 9, n % 2 == 1) for n, (rule, settings) in enumerate(_QUESTIONS)
    ]
    options = _NAMES[:5]
    for rule in sorted(COUNTING_RULES):
        takes = COUNTING_RULES[rule].takes.__name__
        if takes in ("RankedElection", "ApprovalElection"):
            seats = (1, 1, 1) if rule == "irv/1" else (1, 2, 3)
            questions += [
                (BallotQuestion(rule, options, n, {}), votes, n == 3)
                for n, votes in zip(seats, (4, 30, 17), strict=True)
            ]
        elif takes == "ScoreElection":
            questions += [(BallotQuestion(rule, options, n, {"best": 3}), 4 * n, n == 3) for n in (1, 2, 3)]
        elif takes == "BudgetElection":
            costs: dict[str, Any] = {"budget": 1000, "costs": [300, 300, 450, 200, 700]}
            questions += [(BallotQuestion(rule, options, 1, costs), votes, votes == 11) for votes in (4, 12, 11)]
            if "add1" in rule:
                finer = {"budget": 10_000, "costs": [cost * 10 + 1 for cost in costs["costs"]]}
                questions.append((BallotQuestion(rule, options, 1, finer), 12, False))
        if rule.startswith("schulze"):
            questions += [
                (BallotQuestion(rule, options, 1, {"status_quo": 4}), 12, False),
                (BallotQuestion(rule, options, 2, {"status_quo": 0, "threshold": ["at_least", 2, 3]}), 12, True),
            ]
    thirds = {"classes": ["a", "b", "ü"] * 2, "shares": [["ü", 1, 3], ["a", 1, 3], ["b", 1, 3]]}
    questions += [(BallotQuestion("sortition/1", _NAMES, seats, {}), 0, False) for seats in (1, 3, 7)]
    questions += [(BallotQuestion("sortition/1", _NAMES[:6], seats, thirds), 0, False) for seats in (2, 3, 4)]
    # Whole numbers on both sides of 2^63, above which results contain them as text.
    huge: dict[str, Any] = {"budget": 2**64 - 1, "costs": [2**62, 2**63 - 1, 2**63]}
    questions.append((BallotQuestion("equal-shares-cost/1", options[:3], 1, huge), 2, False))
    return questions


def _build_random_case(
    question: BallotQuestion, votes: int, is_weighted: bool, rng: Random, tie_seed: bytes
) -> dict[str, Any]:
    """Return the vector entry for one count of `votes` random votes."""
    assert check_question(question, 10) is None, question
    cast = [
        (_draw_weight(rng, is_weighted), _draw_choice(question.rule, rng, question))
        for _ in range(0 if COUNTING_RULES[question.rule].takes is Pool else votes)
    ]
    return _count(question, cast, tie_seed)


def _count(question: BallotQuestion, cast: list[tuple[Fraction, Any]], tie_seed: bytes) -> dict[str, Any]:
    """Return the vector entry for one count of these votes, each a weight and a choice."""
    assert all(check_choice(question, choice) is None for _, choice in cast)
    roll = sum((weight for weight, _ in cast), Fraction(0)) + 1
    result = tally_votes(question, cast, roll, len(cast) + 1, tie_seed)
    assert not isinstance(result, Refusal), (question, result)
    return {
        "question": {
            "rule": question.rule,
            "options": list(question.options),
            "seats": question.seats,
            "settings": question.settings,
        },
        "votes": [[str(weight), choice] for weight, choice in cast],
        "roll": str(roll),
        "seed": tie_seed.hex(),
        "result": result,
        "digest": digest(encode(result)).hex(),
    }


def random_counts(number: int) -> dict[str, Any]:
    """Return one random count by each voting rule, different for every `number`."""
    cases = []
    for index, (question, _, _) in enumerate(_list_questions()):
        rng = Random(f"{number} {index}")
        if "costs" in question.settings:
            costs = [rng.randrange(40) for _ in question.options]
            settings = {"budget": rng.randrange(1, 60), "costs": costs}
            question = BallotQuestion(question.rule, question.options, question.seats, settings)
        tie_seed = seed("at random", number, index)
        cases.append(_build_random_case(question, rng.randrange(40), rng.random() < 0.5, rng, tie_seed))
    return {"counts": cases}


def counting_vector() -> dict[str, Any]:
    """Return the test vector with counts by each voting rule."""
    cases = [
        _build_random_case(question, votes, is_weighted, Random(number), seed("lots", number))
        for number, (question, votes, is_weighted) in enumerate(_list_questions())
    ]
    many = BallotQuestion("irv/1", tuple(map(str, range(100))), 1, {})
    votes = [(Fraction(10**9 + option, 7), [[option]]) for option in range(100)]
    cases.append(_count(many, votes, seed("lots")))
    assert list(cases[-1]["result"]["rounds"][0]) == ["digest"], "the rounds are too long for a result"
    settings: Any
    for settings, answers in (
        ({"quorum": ["at_least", 3, 4]}, ["agree", "agree"]),
        ({"block": "share", "block_threshold": ["at_least", 1, 3]}, ["agree", "agree", "block"]),
        ({"block": "refers"}, ["agree", "disagree", "agree"]),
    ):
        question = BallotQuestion("consent/1", [], 1, settings)
        cases.append(_count(question, [(Fraction(1), answer) for answer in answers], seed("lots")))
    assert {case["question"]["rule"] for case in cases} == set(COUNTING_RULES)
    return {
        "what": "Counts by every rule (chapter 10): a question, votes with their weight, the weight of everybody on the roll, the seed of lots; and the result as plain data, with the digest of its encoding.",
        "counts": cases,
    }


def long_lots_vector() -> dict[str, Any]:
    """Return the test vector with a count whose lots are too long for a result.

    One voter wants 90 equal projects, and each purchase takes a lot. As `add1` gives everyone more money, five other
    voters can afford their own project, one after the other. Each of these is bought first, so that all lots move to
    the next round, and are listed again.
    """
    costs = [1] * 90 + [210, 220, 230, 240, 250]
    question = BallotQuestion(
        "equal-shares-cost-add1/1", tuple(map(str, range(95))), 1, {"budget": 2000, "costs": costs}
    )
    votes = [(Fraction(1), [[project, 1] for project in range(90)]), (Fraction(9), [])]
    votes += [(Fraction(2), [[project, 1]]) for project in range(90, 95)]
    case = _count(question, votes, seed("long lots"))
    assert list(case["result"]["ties"]["lots"][0]) == ["digest"], "the lots are too long for a result"
    return {
        "what": "A count whose lots are replaced by their digest (10.4), in the form of counting.json.",
        "counts": [case],
    }
