"""Count the voters who chose none of a ballot's options, and find the winners that no one chose."""

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from folkmoot.formats.documents.result_explanation import get_median_marks
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.views.schemas.ballots import UnwantedLine
from folkmoot_protocol.council.federation.seat_votes import SplitChoice
from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def count_unwanted(question: BallotQuestion, result: Mapping[str, Any], choices: Iterable[Any]) -> UnwantedLine | None:
    """Compare a signed result with the counted choices. None if every voter chose something, and someone each winner.

    Also None where an empty answer means something else: in elections by ticks, pledges, and grades without a winner.
    """
    if get_rule(question).takes not in (ApprovalElection, BudgetElection, RankedElection, ScoreElection):
        return None
    if not result or is_election(question) or read_pledge_question(question) or get_median_marks(question, result):
        return None
    votes = [_read_chosen(question, choice) for choice in choices]
    support = Counter(option for vote in votes for option in vote)
    voters = votes.count(set())
    winners = [question.options[one] for one in result["elected"] if not support[one]]
    if not votes or not (voters or winners):
        return None
    most = max((support[one] for one in result["elected"]), default=0)
    return UnwantedLine(voters=voters, outnumber=voters > most, winners=winners)


def _read_chosen(question: BallotQuestion, choice: Any) -> set[int]:
    """Return the options that a vote ticks, ranks, or gives more than 0."""
    if isinstance(choice, SplitChoice):
        return {option for _, part in choice.parts for option in _read_chosen(question, part)}
    if not choice:
        return set()
    takes = get_rule(question).takes
    if takes is RankedElection:
        ranked = {option for tier in choice for option in tier}
        # The form lets everything that was not ranked share the last place.
        has_rest = len(ranked) == len(question.options) and len(choice[-1]) > 1
        return ranked - set(choice[-1]) if has_rest else ranked
    if takes is ScoreElection:
        return {option for option, mark in enumerate(choice) if mark}
    if takes is BudgetElection:
        return {option for option, points in choice if points}
    return set(choice)
