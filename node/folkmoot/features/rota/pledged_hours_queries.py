"""Read how many hours of work members pledged for a period, which is the basis for planning that period's shifts."""

from collections.abc import Mapping
from datetime import date
from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.rota.task_durations_queries import get_usual_minutes
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.formats.parsing.pledges import PledgeQuestion, read_pledge_question
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes, list_pledge_totals, read_choice
from folkmoot.views.queries.cache import cached_by_proposals_and_ballots
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.rota_draft import DEFAULT_TASK_MINUTES, PromisedWork, list_task_days
from folkmoot_protocol.council.operations.rota import MAX_LIST_DAYS
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership

_HOUR: Final = 60
_QUESTION_CACHE: "WeakKeyDictionary[Ballot, PledgeQuestion | None]" = WeakKeyDictionary()
"""The pledge question of each ballot, which never changes."""


def list_hours_ballots(council: Council) -> list[tuple[Ballot, PledgeQuestion, tuple[date, date]]]:
    """List the ballots that ask members to pledge hours, sorted by deadline.

    Each comes with its question, and with the first and last day of the period. Secret ballots are left out, because no
    one knows who gives how much. So are periods that no rota can cover.
    """
    return [
        (council.ballot_box.ballots[id], question, days) for _, id, question, days in _list_hours_questions(council)
    ]


@cached_by_proposals_and_ballots
def _list_hours_questions(council: Council) -> list[tuple[int, bytes, PledgeQuestion, tuple[date, date]]]:
    rows = []
    for ballot in council.ballot_box.ballots.values():
        if ballot not in _QUESTION_CACHE:
            _QUESTION_CACHE[ballot] = (
                None if ballot.secret else read_pledge_question(get_ballot_question(ballot.body, ballot.charter))
            )
        question = _QUESTION_CACHE[ballot]
        if question is None or question.days is None or len(question.needs) != 1:
            continue
        first, last = question.days
        # A ballot can name thousands of years, and planning visits every day.
        if (last - first).days < MAX_LIST_DAYS:
            rows.append((ballot.body.deadline, ballot.id, question, question.days))
    return sorted(rows)


def count_pledged_hours(
    council: Council, ballot: Ballot, question: PledgeQuestion, task_minutes: Mapping[str, int] | None = None
) -> PromisedWork | None:
    """Return how much each current member has pledged to work in a period, or None until the ballot is counted.

    In the ballot, each member pledges a low, a medium and a high amount. The lowest level whose total covers the need
    applies to everyone, or the highest level if none does.

    task_minutes: task -> how many minutes it takes, for callers that make or check a list of shifts.
    """
    totals = list_pledge_totals(ballot)
    if not totals:
        return None
    level = 2 if totals[0].enough is None else totals[0].enough
    parts: dict[Membership, int] = {}
    for vote in (find_counted_votes(ballot) or {}).values():
        if vote.voter not in council.head.members:
            continue
        choice = read_choice(ballot, vote)
        if isinstance(choice, list):
            parts[Membership(vote.voter)] = question.to_amounts(choice)[0][level]
    return _add_unpledged_hours(council, question.days, PromisedWork(parts, totals[0].short), task_minutes or {})


def _add_unpledged_hours(
    council: Council, days: tuple[date, date] | None, pledged: PromisedWork, task_minutes: Mapping[str, int]
) -> PromisedWork:
    """Return `pledged` with its shortfall: how many hours the period's tasks need beyond those that were pledged.

    The pledges themselves stay unchanged, since members never work longer than they pledged.

    days: the first and the last day of the period; None if it is not known.
    task_minutes: task -> its duration.
    """
    if days is None:
        return pledged._replace(long=task_minutes)
    first = days[0]
    day_count = (days[1] - days[0]).days + 1
    minutes = sum(
        task.people * len(list(list_task_days(task, first, day_count))) * task_minutes.get(name, DEFAULT_TASK_MINUTES)
        for name, task in council.rota.tasks().items()
    )
    return pledged._replace(short=max(0, -(-minutes // _HOUR) - sum(pledged.parts.values())), long=task_minutes)


def find_pledged_hours(service: CouncilSource, council: Council, first: date, last: date) -> PromisedWork | None:
    """Return the hours of work that members pledged for exactly the days from `first` to `last`.

    They come from the latest counted ballot that asked for them. None if there is no such ballot.
    """
    counts = (
        count_pledged_hours(council, ballot, question)
        for ballot, question, days in reversed(list_hours_ballots(council))
        if days == (first, last)
    )
    latest = next((count for count in counts if count is not None), None)
    return (
        None
        if latest is None
        else _add_unpledged_hours(council, (first, last), latest, get_usual_minutes(service, council))
    )
