"""Who in a council can answer a ballot above it, and until when. Pages, commands and messages all ask here."""

from typing import NamedTuple

from folkmoot.engine.councils.history_index import list_endorsements_about
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.lead_conditions import does_lead_count
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.answer_ballots import find_deciding_ballot, list_answer_ballots
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.list_routes import ListRoute, find_list_route
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tally_standing import (
    compute_lead_deadline,
    compute_tally_deadline,
    find_tally_state,
)
from folkmoot.views.queries.federation.tier_ballots import TierQuestion, find_tier_question
from folkmoot.views.schemas.endorsements import AnswerTime
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership


class AnswerWindow(NamedTuple):
    """A council's present chance to answer a ballot above it.

    ballot: the one that its members answer.
    members: those whose answers count, whether or not they have given one.
    end: their deadline, ms.
    latest_end: when the overtime after it is over, ms.
    all_answered: whether it ends early, because all councils have answered.
    tier: the question, if the answers pass through a middle tier's ballots.
    route: the way of the members' lists, if they or a tier above send a tally.
    """

    ballot: Ballot
    members: frozenset[bytes]
    end: int
    latest_end: int
    all_answered: bool
    tier: TierQuestion | None = None
    route: ListRoute | None = None

    @property
    def time(self) -> AnswerTime:
        """Its end, for the API."""
        return AnswerTime(self.end, self.all_answered)


def find_answer_window(service: CouncilSource, home: Council, ballot: Ballot) -> AnswerWindow | None:
    """Return who in `home` can answer a ballot of a council above, and until when. None if no one can now.

    Also None for a vote that tellers pass down, which need not be here: see passed_questions.py.
    """
    if (route := find_list_route(service, home, ballot)) is not None and (route.is_tallied or not route.is_direct):
        return _find_list_window(service, route)
    if not ballot.endorsing and _is_passed(service, home, ballot):
        return None
    if not ballot.endorsing and (tier := find_tier_question(service, home, ballot.id)) is not None:
        return find_tier_window(home, tier)
    asking = [ballot] if ballot.council in home.head.parents else list_own_relays(service, home, ballot)
    windows = (_find_direct_window(service, home, one) for one in asking)
    return next(filter(None, windows), None)


def _find_list_window(service: CouncilSource, route: ListRoute) -> AnswerWindow | None:
    standing = find_standing(service, route.origin, route.ballot)
    if not standing.takes_votes:
        return None
    if route.is_tallied:
        end = compute_tally_deadline(service, route, find_tally_state(service, route))
    elif service.clock() < route.closing:
        end = route.closing  # The delegate then has time to read their advice.
    else:
        end = compute_lead_deadline(standing.end, service.clock())
    if end is None:
        return None
    return AnswerWindow(route.ballot, _list_voters(route.home), end, standing.latest_end, False, route=route)


def _is_passed(service: CouncilSource, home: Council, ballot: Ballot) -> bool:
    question = find_passed_question(service, home, ballot.id)
    return question is not None and question.has_vote


def find_tier_window(home: Council, tier: TierQuestion) -> AnswerWindow | None:
    """Return the result of `find_answer_window` for a vote above a middle tier."""
    if not tier.is_open:
        return None
    seats = _list_voting_seats(tier)
    if home is tier.middle:
        return AnswerWindow(tier.above, seats, tier.deadline, tier.latest_end, tier.standing.all_answered, tier)
    if find_seat(tier.middle, home.id) not in seats:
        return None
    # Members normally leave their delegate time to follow them. Latecomers and those who insist have as long
    # as she has.
    is_late = tier.service.clock() >= tier.communes_deadline
    end = tier.deadline if is_late or tier.list_contrary(home) else tier.communes_deadline
    return AnswerWindow(tier.above, _list_voters(home), end, tier.latest_end, tier.standing.all_answered, tier)


def list_own_relays(service: CouncilSource, home: Council, ballot: Ballot) -> list[Ballot]:
    """List the ballots by which `home` or its parents pass an endorsement on to their member councils."""
    here = {home.id, *home.head.parents} & service.councils.keys()
    return [relay for id in sorted(here) for relay in list_endorsements_about(service.councils[id], ballot.id)]


def find_voting_seat(home: Council, ballot: Ballot) -> Membership | None:
    """Return the membership with which a council votes in a ballot. None if it has no vote there."""
    return next((id for id, one in ballot.roll.items() if one.seat and one.person == home.id), None)


def _find_direct_window(service: CouncilSource, home: Council, ballot: Ballot) -> AnswerWindow | None:
    parent = service.councils[ballot.council]
    if ballot.drawn or ballot.body.hidden:
        return None
    if find_voting_seat(home, ballot) not in parent.head.members:
        return None  # Before `folkmoot/4`, a council that was removed stays on the ballot's roll.
    if ballot.endorsing and home.head.refers:
        return None  # Its member councils answer instead.
    if is_helper_ballot(service, parent, ballot):
        return None  # Members answer the original question.
    standing = find_standing(service, parent, ballot)
    if not standing.takes_votes:
        return None
    end = standing.end
    latest_end = standing.latest_end
    if does_lead_count(service, home, ballot):
        end = compute_lead_deadline(end, service.clock())
    elif ballot.endorsing and own_instruction(home, parent.id, ballot.id) is None:
        own_vote = find_deciding_ballot(service, home, ballot, list_answer_ballots(service, home, ballot))
        if own_vote is not None:
            own_standing = find_standing(service, home, own_vote)
            end = min(end, own_standing.end)
            latest_end = min(latest_end, own_standing.latest_end)
    return AnswerWindow(ballot, _list_voters(home), end, latest_end, standing.all_answered)


def _list_voting_seats(tier: TierQuestion) -> frozenset[bytes]:
    """Return the middle tier's members who have a vote in its ballots, or would have in the first one."""
    if not tier.running:
        return _list_voters(tier.middle)
    asked = frozenset[bytes]().union(*(one.ballot.roll for one in tier.running))
    return asked.intersection(tier.middle.head.members)


def _list_voters(council: Council) -> frozenset[bytes]:
    return frozenset(id for id, member in council.head.members.items() if member.has_vote)
