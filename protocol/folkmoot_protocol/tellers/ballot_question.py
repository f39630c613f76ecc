"""The question of a ballot, and how its votes become a result by one of the counting rules.

A choice is plain data, whose form depends on the rule:

| the rule takes      | a choice is                                                     |
|----------------------|----------------------------------------------------------------|
| a question          | one of the rule's answers, as text: `"yes"`                     |
| approvals           | option numbers, ascending: `[0, 2]`                             |
| grades              | one grade or null for each option: `[5, null, 0]`               |
| rankings            | tiers of option numbers, best first: `[[2], [0, 1]]`            |
| a budget            | `[project number, points]` pairs, ascending: `[[0, 1], [3, 1]]` |
| a pool (`sortition`) | none: no one votes, lots are drawn                             |
"""

from collections.abc import Iterable, Sequence
from fractions import Fraction
from typing import Any, Final

from ..codec import encode
from ..counting.elections import (
    ApprovalElection,
    BudgetElection,
    Project,
    QuestionElection,
    RankedElection,
    Result,
    ScoreElection,
    Weight,
)
from ..counting.majority import tally_answers
from ..counting.plain_data import PlainData, to_plain_data
from ..counting.rules import CountingRule, count_election, find_rule
from ..counting.sortition import Pool
from ..counting.thresholds import at_least, more_than
from ..counting.ties import ByLot
from ..errors import Malformed, Refusal
from ..ids import digest
from ..text import format_integer, quote
from .question_fields import BallotQuestion

__all__ = ["BallotQuestion", "Vote", "check_choice", "check_question", "is_result_adopted", "tally_votes"]

Vote = tuple[Weight, Any]
"""A vote that is ready to be counted: its weight, and the choice."""

_THRESHOLD_SETTINGS: Final = ("quorum", "threshold", "block_threshold")
_CHOICE_SETTINGS: Final = {"base": ("decided", "cast", "roll"), "block": ("stops", "share", "refers", "disagrees")}
_ELECTION_SETTINGS: Final = ("best", "budget", "costs", "classes", "shares")
"""The settings of a question that describe the election. All others are arguments of the counting rule."""
MAX_RESULT: Final = 48 * 1024
"""The largest size of a ballot's result together with the rounds of the count, in bytes.

The record of a larger one has the digest of the rounds and, if necessary, that of the lots.
"""


def _read_threshold(value: Any) -> Any:
    if (
        not isinstance(value, list)
        or len(value) != 3
        or value[0] not in ("at_least", "more_than")
        or type(value[1]) is not int
        or type(value[2]) is not int
    ):
        raise Malformed("question-threshold", 'a threshold is written ["at_least", a, b] or ["more_than", a, b].')
    return (at_least if value[0] == "at_least" else more_than)(value[1], value[2])


def _read_settings(question: BallotQuestion, rule: CountingRule, seed: bytes) -> dict[str, Any]:
    settings: dict[str, Any] = {}
    for name, value in question.settings.items():
        if name in _ELECTION_SETTINGS:
            continue
        if name in _THRESHOLD_SETTINGS:
            settings[name] = _read_threshold(value)
        elif name in _CHOICE_SETTINGS:
            if value not in _CHOICE_SETTINGS[name]:
                raise Malformed(
                    "question-setting",
                    f"the setting {quote(name)} has to be one of {', '.join(_CHOICE_SETTINGS[name])}.",
                )
            settings[name] = value
        elif name == "status_quo":
            settings[name] = _get_whole_number(question.settings, name)
        else:
            raise Malformed("question-setting", f"a ballot has no setting {quote(name)}.")
    if "decider" in rule.settings:
        settings["decider"] = ByLot(seed)
    if "seed" in rule.settings:
        settings["seed"] = seed
    return settings


def _build_election(
    question: BallotQuestion, rule: CountingRule, votes: Sequence[Vote], roll: Weight, people: int
) -> Any:
    options = tuple(question.options)
    election_type = rule.takes
    settings = question.settings
    if election_type is QuestionElection:
        if options:
            raise Malformed(
                "question-options", f"{rule.name} counts answers to one question, which cannot have options."
            )
        for _, choice in votes:
            if not isinstance(choice, str):
                raise Malformed("choice", f"answer one of {', '.join(rule.answers)}.")
        return QuestionElection(tuple(votes), roll, people)
    if election_type is RankedElection:
        rankings = [
            (weight, tuple(tuple(_check_numbers(tier)) for tier in _check_list(choice))) for weight, choice in votes
        ]
        return RankedElection(options, tuple(rankings), question.seats)
    if election_type is ApprovalElection:
        approvals = []
        for weight, choice in votes:
            numbers = _check_numbers(choice)
            if sorted(set(numbers)) != numbers:
                raise Malformed("choice", "approve each option at most once, in ascending order.")
            approvals.append((weight, frozenset(numbers)))
        return ApprovalElection(options, tuple(approvals), question.seats)
    if election_type is ScoreElection:
        grades = [(weight, tuple(_check_grade(grade) for grade in _check_list(choice))) for weight, choice in votes]
        return ScoreElection(options, tuple(grades), _get_whole_number(settings, "best"), question.seats)
    if election_type is BudgetElection:
        costs = _check_numbers(settings.get("costs"))
        if len(costs) != len(options):
            raise Malformed("question-costs", "the setting `costs` has to give a whole number for each option.")
        projects = tuple(
            Project(str(index), cost, name) for index, (name, cost) in enumerate(zip(options, costs, strict=True))
        )
        support = [(weight, tuple(_check_pair(pair) for pair in _check_list(choice))) for weight, choice in votes]
        return BudgetElection(projects, _get_whole_number(settings, "budget"), tuple(support))
    if votes:
        raise Malformed("choice", "no one votes in this ballot: lots are drawn.")
    return _build_pool(
        options, question.seats, _check_texts(settings.get("classes", [])), _read_shares(settings.get("shares", []))
    )


def _build_pool(
    options: tuple[str, ...], seats: int, classes: tuple[str, ...], shares: tuple[tuple[str, Fraction], ...]
) -> Pool:
    """Return the people from whom a sortition draws.

    Raises `Malformed` unless every class has enough people for all the seats that any lot could give it.

    options: the people.
    classes: the class of each.
    shares: the share of the seats for each class.
    """
    pool = Pool(options, seats, classes, shares)
    for name, share in shares:
        max_seats = -(-share * seats // 1)
        people = classes.count(name)
        if people < max_seats:
            raise Malformed(
                "sortition.class", f"the class {quote(name)} has only {people} people, but could get {max_seats} seats."
            )
    return pool


def _check_list(value: Any) -> list[Any]:
    if not isinstance(value, list):
        raise Malformed("choice", "the choice has to be a list.")
    return value


def _check_numbers(value: Any) -> list[int]:
    numbers = _check_list(value)
    if not all(type(number) is int for number in numbers):
        raise Malformed("choice", "options have to be named by their numbers, from 0.")
    return numbers


def _check_pair(value: Any) -> tuple[int, int]:
    pair = _check_numbers(value)
    if len(pair) != 2:
        raise Malformed("choice", "a project has to be given with its number and points.")
    return pair[0], pair[1]


def _check_grade(value: Any) -> int | None:
    if value is not None and type(value) is not int:
        raise Malformed("choice", "a grade has to be a whole number or null.")
    return value


def _check_texts(value: Any) -> tuple[str, ...]:
    if not isinstance(value, list) or not all(isinstance(item, str) for item in value):
        raise Malformed("question-setting", "the setting `classes` has to name the class of each option.")
    return tuple(value)


def _read_shares(value: Any) -> tuple[tuple[str, Fraction], ...]:
    shares = []
    for item in value if isinstance(value, list) else [value]:
        if not isinstance(item, list) or len(item) != 3 or not isinstance(item[0], str):
            raise Malformed(
                "question-setting", "the setting `shares` has to be a list of [class, a, b], for a/b of the seats."
            )
        _, a, b = item
        if type(a) is not int or type(b) is not int or b < 1:
            raise Malformed("question-setting", "a share of the seats has to be a fraction a/b of whole numbers.")
        shares.append((item[0], Fraction(a, b)))
    return tuple(shares)


def _get_whole_number(settings: dict[str, Any], name: str) -> int:
    value = settings.get(name)
    if type(value) is not int:
        raise Malformed("question-setting", f"this rule needs the setting {quote(name)}, a whole number.")
    return value


def tally_votes(
    question: BallotQuestion, votes: Iterable[Vote], roll: Weight, people: int, seed: bytes
) -> dict[str, PlainData] | Refusal:
    """Count the votes. Return the result as plain data, or a refusal if the question or the votes are not valid.

    The result explains every round of the count. If it exceeds `MAX_RESULT` bytes, the rounds are replaced by their
    digest. If it is still too long, so are the tie-breaks.

    roll: the total weight of everyone entitled to vote.
    people: their number.
    seed: the random seed for drawing lots.
    """
    result = _count_votes(question, votes, roll, people, seed)
    if isinstance(result, Refusal):
        return result
    data: dict[str, Any] = {name: _convert_large_numbers(value) for name, value in to_plain_data(result).items()}  # type: ignore[union-attr]  # of a record
    if len(encode(data)) > MAX_RESULT:
        data["rounds"] = _build_digest_item(data["rounds"])
        if len(encode(data)) > MAX_RESULT:
            data["ties"]["lots"] = _build_digest_item(data["ties"]["lots"])
    return data


def _build_digest_item(items: list[PlainData]) -> list[PlainData]:
    return [{"digest": digest(encode(items)).hex()}]


def _count_votes(
    question: BallotQuestion, votes: Iterable[Vote], roll: Weight, people: int, seed: bytes
) -> Result[Any] | Refusal:
    rule = find_rule(question.rule)
    if isinstance(rule, Refusal):
        return rule
    try:
        election = _build_election(question, rule, tuple(votes), roll, people)
        return count_election(question.rule, election, **_read_settings(question, rule, seed))
    except Malformed as fault:
        return Refusal(fault.rule, fault.message)


def _convert_large_numbers(value: PlainData) -> PlainData:
    """Return a copy of the value in which integers outside the signed 64-bit range are replaced
    by their decimal text.
    """
    if isinstance(value, list):
        return [_convert_large_numbers(item) for item in value]
    if isinstance(value, dict):
        return {name: _convert_large_numbers(item) for name, item in value.items()}
    return format_integer(value) if isinstance(value, int) and not -(1 << 63) <= value < 1 << 63 else value


def check_question(question: BallotQuestion, people: int) -> Refusal | None:
    """Return why a question is not valid, or None if it is.

    This counts the question without any votes, which reveals every fault in its settings.

    people: how many people may vote.
    """
    result = _count_votes(question, (), people, people, b"")
    return result if isinstance(result, Refusal) else None


def check_choice(question: BallotQuestion, choice: Any) -> Refusal | None:
    """Return why the counting rule of a question does not accept this choice, or None if it does.

    This only checks the form, and counts nothing. It is for `check_question` to find the faults of the question.
    """
    rule = find_rule(question.rule)
    if isinstance(rule, Refusal):
        return rule
    if isinstance(choice, str) and choice in rule.answers:
        return None
    try:
        election = _build_election(question, rule, ((1, choice),), 1, 1)
        if isinstance(election, QuestionElection):
            tally_answers(election, rule.answers)
    except Malformed as fault:
        return Refusal(fault.rule, fault.message)
    return None


def is_result_adopted(result: dict[str, PlainData]) -> bool:
    """Return whether a ballot's result has a winner: an option was elected, or a yes-or-no question passed."""
    return bool(result["elected"])
