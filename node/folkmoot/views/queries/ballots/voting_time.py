"""Work out from deadlines and closes whether the tellers still take votes. Views ask `find_standing` instead."""

from collections.abc import Iterable
from typing import NamedTuple

from folkmoot.engine.councils.attendance import is_count_delayed
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.endorsement_ballots import list_answer_chain
from folkmoot.views.queries.ballots.revoked_devices import list_revoked_devices
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.early_close import VOTE_CHANGE_PERIOD, has_every_answer, may_end_early
from folkmoot_protocol.council.teller_tasks.proposed_closes import get_overtime
from folkmoot_protocol.council.teller_tasks.settled_endorsements import find_usual_end, list_settling_reports
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.time_units import DAY_MS


class VotingEnd(NamedTuple):
    """When voting is meant to end, and when it ends even if a sole teller has not closed it, ms.

    The time between the two is the overtime.
    """

    deadline: int
    latest_end: int


def get_voting_end(ballot: Ballot, now: int) -> VotingEnd:
    """Return the end of a ballot's current attempt."""
    deadline = ballot.get_end(ballot.current, now)
    return VotingEnd(deadline, deadline + get_overtime(ballot))


def combine_ends(ends: Iterable[VotingEnd]) -> VotingEnd:
    """Return the end for an answer that has to count in several ballots, of which there is at least one."""
    deadlines, latest_ends = zip(*ends, strict=True)
    return VotingEnd(min(deadlines), min(latest_ends))


def has_stopped(ballot: Ballot) -> bool:
    """Return whether so many tellers have closed that a new vote could be left out, however honest the others are.

    `determine_outcome` counts a vote that more than f of q closes list, so that takes q - f closes. Those that did not
    attend can only lead to an extension, unless too few tellers are left to list the vote.
    """
    if ballot.final is not None:
        return True
    profile = ballot.profile
    closes = ballot.current.closes.values()
    closed = {close.teller for close in closes}
    attended = {close.teller for close in closes if close.attended or not profile.f}
    return len(attended) >= profile.q - profile.f or profile.n - len(closed) <= profile.f


def risks_lapse(ballot: Ballot) -> bool:
    """Return whether a ballot is in its last extension, in which one new vote could leave it without any result."""
    return bool(ballot.profile.f) and ballot.current.number > _count_open_extensions(ballot)


def is_called_off(ballot: Ballot) -> bool:
    """Return whether a majority has asked to withdraw a ballot. A teller would get that before any new vote."""
    if ballot.drawn or not ballot.withdrawals:
        return False
    # The opener's request alone is not certain to succeed, since a vote may have reached the tellers first.
    asking = {request.who for request in ballot.withdrawals.values()}
    return any(2 * len(asking & roll.keys()) > len(roll) for roll in ballot.list_withdrawing_rolls())


def may_be_extended(ballot: Ballot) -> bool:
    """Return whether the current attempt can still end in an extension that takes votes."""
    if is_called_off(ballot):
        return False
    attended = {close.teller for close in ballot.current.closes.values() if close.attended}
    return ballot.current.number < _count_open_extensions(ballot) and len(attended) <= 2 * ballot.profile.f


def _count_open_extensions(ballot: Ballot) -> int:
    """Return how many extensions of a ballot can take votes.

    A teller that sleeps through an extension's end only attends if it has missed no vote, and without it the last one
    lapses. That is no risk if f is 0, since the ballot is then counted anyway, or if all voters are in one room.
    """
    extensions = ballot.charter.durations.extensions
    if ballot.endorsing or not ballot.charter.behaviour.timely_votes_always_count:
        return extensions
    if not ballot.profile.f:
        return min(1, extensions)
    return extensions if ballot.drawn or ballot.assembly is not None else max(0, extensions - 1)


def is_result_far(ballot: Ballot, now: int) -> bool:
    """Return whether a ballot that takes no more votes is not about to get a result."""
    closes = ballot.current.closes.values()
    if may_be_extended(ballot) and not all(close.attended for close in closes):
        return True
    # The remaining tellers may only close at the deadline.
    lacks_closes = now < ballot.current.deadline and len({close.teller for close in closes}) < ballot.profile.q
    return lacks_closes or is_count_delayed(ballot, now)


def is_stuck(council: Council, ballot: Ballot, now: int) -> bool:
    """Return whether a closed ballot's result is a day overdue, and the same question would now get other tellers.

    False for endorsements, lots and an assembly's items, which members cannot simply open again.
    """
    if ballot.endorsing or ballot.drawn or isinstance(ballot, ItemBallot) or is_called_off(ballot):
        return False
    present = {teller.key for teller in council.head.tellers}
    return now >= ballot.get_end(ballot.current, now) + DAY_MS and not present.issuperset(ballot.counting)


def find_answer_limit(service: CouncilSource, ballot: Ballot) -> VotingEnd | None:
    """Return until when an answer in an endorsement counts. None if it or a vote that it leads to has stopped."""
    chain = list_answer_chain(service.councils, ballot)
    now = service.earliest_clock()
    if not chain or any(map(has_stopped, chain)):
        return None
    limit = combine_ends(_find_expected_end(service.councils[one.council], one, now) for one in chain)
    return limit if now < limit.latest_end else None


def _find_expected_end(council: Council, ballot: Ballot, now: int) -> VotingEnd:
    """Do as `get_voting_end`, but a settled endorsement is due at its usual end, unless that has passed."""
    voting = get_voting_end(ballot, now)
    usual_end = find_usual_end(council, ballot)
    if usual_end is not None and now < usual_end and is_settled(council, ballot):
        return voting._replace(deadline=usual_end)
    return voting


def is_settled(council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot is a long endorsement whose result the silent councils can no longer change."""
    return find_usual_end(council, ballot) is not None and list_settling_reports(council, ballot) is not None


def is_ending_early(council: Council, ballot: Ballot, now: int) -> bool:
    """Return whether the tellers wait for no further answer, and will close before the deadline.

    The log cannot tell when: each teller counts ten minutes from the last vote's arrival, and only while it is on.
    """
    votes = ballot.list_votes() if may_end_early(ballot) else ()
    if len(votes) < max(1, 0 if ballot.endorsing else len(ballot.roll)):
        return False
    if not has_every_answer(council, ballot, list_revoked_devices(council, ballot).keys(), now):
        return False
    return max(map(council.time_of, votes)) + VOTE_CHANGE_PERIOD < ballot.current.deadline
