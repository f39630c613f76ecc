"""Settings that the protocol accepts in any ballot, but that only some counting rules read, such as `budget`.

Nodes have to agree on which ballots are valid, so a log can have a ballot with such a setting. It is refused when a
ballot is drafted, and left out when one is described.
"""

from typing import Final

from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.formats.parsing.pledges import parse_pledge_settings, read_pledge_question
from folkmoot_protocol.counting.elections import BudgetElection, QuestionElection, ScoreElection
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_READ_BY: Final[dict[str, type]] = {
    "budget": BudgetElection,
    "costs": BudgetElection,
    "best": ScoreElection,
    "classes": Pool,
    "shares": Pool,
}
"""A setting -> the type of election whose rules read it."""
_ADVICE: Final[dict[type, str]] = {
    BudgetElection: "To share out money, choose the rule equal-shares-cost-add1-utilitarian.",
    ScoreElection: "To let voters give grades, choose the rule score.",
    Pool: "To draw lots in classes, choose the rule sortition.",
}


def _list_ignored_settings(question: BallotQuestion) -> list[str]:
    takes = COUNTING_RULES[question.rule].takes
    return [name for name, reader in _READ_BY.items() if name in question.settings and reader is not takes]


def _ignores_seats(question: BallotQuestion) -> bool:
    return COUNTING_RULES[question.rule].takes in (QuestionElection, BudgetElection)


def _is_survey(question: BallotQuestion) -> bool:
    """Return whether a question has the form of `build_survey_question`, which keeps the survey's id in `classes`."""
    classes = question.settings.get("classes")
    has_id = question.settings.keys() == {"best", "classes"} and isinstance(classes, list) and len(classes) == 1
    return has_id and question.rule == "majority-judgement/1" and question.seats == len(question.options)


def check_settings_are_used(question: BallotQuestion) -> None:
    """Raise `Refused` if a new ballot has a setting, or a number of seats, that its rule would ignore.

    Pledge rounds and surveys pass, since they keep their own data in these settings. So does an unknown rule, which
    `check_question` refuses.
    """
    if question.rule not in COUNTING_RULES or parse_pledge_settings(question) is not None or _is_survey(question):
        return
    if ignored := _list_ignored_settings(question):
        name = ignored[0]
        raise Refused(
            "ballot-setting",
            f"The rule {question.rule} would ignore the setting '{name}'. {_ADVICE[_READ_BY[name]]} Otherwise leave the setting out.",
        )
    if question.seats > 1 and _ignores_seats(question):
        raise Refused("ballot-setting", f"The rule {question.rule} would ignore the number of seats. Leave it out.")


def drop_ignored_settings(question: BallotQuestion) -> BallotQuestion:
    """Return a question without the settings and seats that its rule ignores. A `PledgeRound` keeps its own."""
    if read_pledge_question(question) is not None:
        return question
    ignored = _list_ignored_settings(question)
    settings = {name: value for name, value in question.settings.items() if name not in ignored}
    return replace(question, settings=settings, seats=1 if _ignores_seats(question) else question.seats)
