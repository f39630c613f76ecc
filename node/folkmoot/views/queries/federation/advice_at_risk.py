"""Find the advice of a council's members that its delegate's vote would not carry, on the last day of that vote."""

from typing import Literal, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.advised_choice import normalize_choice
from folkmoot.views.queries.federation.answer_totals import build_answer_totals
from folkmoot.views.queries.federation.answer_windows import find_voting_seat
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot
from folkmoot.views.queries.federation.list_routes import find_tally_route
from folkmoot.views.queries.federation.seat_votes import SeatVotes
from folkmoot.views.queries.federation.tally_standing import is_tally_expected
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.time_units import DAY_MS

RiskState = Literal["no delegate", "no vote", "overtaken", "overruled"]
"""Why the advice would be lost.

`overtaken`: her vote differs from the advice, which has changed since she voted.
`overruled`: her vote differs from the advice, which was the same when she voted.
"""


class AdviceRisk(NamedTuple):
    """Advice that is lost if a ballot above ends as it stands.

    delegate: her name; None for the state `no delegate`.
    end: that of the ballot, ms.
    """

    state: RiskState
    totals: AnswerTotals
    delegate: str | None
    end: int


def compute_last_day(end: int) -> int:
    """Return the first moment at which less than a day is left until `end`. Both are in ms."""
    return end - DAY_MS + 1


def find_advice_risk(service: CouncilSource, home: Council, ballot: Ballot) -> AdviceRisk | None:
    """Return how the advice of `home` would be lost in a ballot in which it has a vote.

    None unless that ballot is open and in its last day, the answers add up to an advice, and the delegate is free.
    """
    top = service.councils[ballot.council]
    standing = find_standing(service, top, ballot)
    if standing.phase != "open" or service.clock() < compute_last_day(standing.end):
        return None
    seat = find_voting_seat(home, ballot)
    if seat is None or seat not in top.head.members or is_helper_ballot(service, top, ballot):
        return None
    if (route := find_tally_route(service, home, ballot)) is not None and is_tally_expected(service, route):
        return None
    names = PeopleNames(service, top)
    seats = SeatVotes(service, top, ballot, names)
    if seats.find_instructions(seat).binding is not None:
        return None
    totals = build_answer_totals(service, home, ballot)
    if totals is None or totals.choice is None:
        return None
    delegate = seats.build(seat, ballot.own(seat)).delegate
    state: RiskState
    if totals.voted_at is None:
        state = "no delegate" if delegate is None else "no vote"
    elif normalize_choice(build_shown_question(names, ballot), totals.voted) == totals.choice:
        return None
    else:
        state = "overruled" if totals.earlier == totals.choice else "overtaken"
    return AdviceRisk(state, totals, delegate, standing.end)
