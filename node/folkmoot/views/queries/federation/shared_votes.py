"""Add up a member council's tally for those above it, who see totals and never single lists."""

from fractions import Fraction
from itertools import accumulate
from typing import Any

from folkmoot.formats.documents.tally_size import list_units, measure_tally
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.elections import NO_ONE, NONE_OF_THEM
from folkmoot.formats.parsing.opened_ballots import list_candidates
from folkmoot.views.schemas.answer_totals import Measure
from folkmoot.views.schemas.tallies import SharedTotal, SharedVote
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.elections import BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.light_client.tally import SEAT_UNITS
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def build_shared_vote(ballot: Ballot, question: BallotQuestion, vote: Instruction | None) -> SharedVote | None:
    """Return what may be shown of a council's vote in a ballot. None unless it is a tally.

    question: with its options as they are to be shown.
    """
    if vote is None or not vote.is_tally:
        return None
    size = measure_tally(vote)
    # A candidate must not be able to read how each commune rated her.
    if list_candidates(ballot.body) or ballot.body.question.options[-1] in (NO_ONE, NONE_OF_THEM):
        return SharedVote(size.number, size.of_councils)
    measure, totals = _add_up(question, list_units(vote))
    if size.of_councils and measure != "median":
        figures = [float(round(Fraction(total, SEAT_UNITS), 2)) for total in totals]
    else:
        figures = list(map(float, totals))
    options = map(SharedTotal, question.options, figures)
    return SharedVote(size.number, size.of_councils, measure, sorted(options, key=lambda one: -one.total))


def _add_up(question: BallotQuestion, lists: list[tuple[int, Any]]) -> tuple[Measure, list[int]]:
    """Return what is added up, and the total of each option. lists: valid choices, each after its weight."""
    options = range(len(question.options))
    if question.rule == "majority-judgement/1":
        return "median", [_find_median([(choice[one] or 0, weight) for weight, choice in lists]) for one in options]
    totals = [0] * len(options)
    for weight, choice in lists:
        for option, support in _map_support(question, choice).items():
            totals[option] += weight * support
    takes = get_rule(question).takes
    if takes is ScoreElection or _has_points(question):
        return "points", totals
    return "first places" if takes is RankedElection else "answers", totals


def _has_points(question: BallotQuestion) -> bool:
    return question.rule == "equal-shares-points/1"


def _map_support(question: BallotQuestion, choice: Any) -> dict[int, int]:
    takes = get_rule(question).takes
    if takes is ScoreElection:
        return {option: grade or 0 for option, grade in enumerate(choice)}
    if takes is BudgetElection:
        return {option: points if _has_points(question) else 1 for option, points in choice if points}
    return dict.fromkeys(choice[0] if takes is RankedElection else choice, 1)


def _find_median(grades: list[tuple[int, int]]) -> int:
    """Return the lower median of grades, each of which comes before its weight."""
    ordered = sorted(grades)
    sums = list(accumulate(weight for _, weight in ordered))
    return next(grade for (grade, _), below in zip(ordered, sums, strict=True) if 2 * below >= sums[-1])
