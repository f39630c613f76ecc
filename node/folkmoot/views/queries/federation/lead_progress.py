"""Say whether a member's answer counts above through a lead or a tally, as long as her council has not decided it."""

from typing import Final

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.ballots.vote_progress import build_instruction_progress
from folkmoot.views.queries.federation.answer_delivery import find_delivery
from folkmoot.views.queries.federation.instructions import map_sent_leads
from folkmoot.views.queries.federation.late_answers import ClosedQuestion, find_closed_question
from folkmoot.views.queries.federation.list_routes import ListRoute, find_answer_route
from folkmoot.views.queries.federation.tally_standing import build_tally_standing, find_recorded_tally, find_tally_state
from folkmoot.views.queries.federation.tier_ballots import needs_delegates_vote
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.standing_answers import is_answer
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.light_client.tally import Tally

_ARRIVED: Final = ProgressAnswer.done("This answer has reached the federation.")
_ON_ITS_WAY: Final = ProgressAnswer.pending("This answer is in the tally, which is on its way to the federation.")
_LEFT_OUT: Final = ProgressAnswer.failed("without-effect", "This answer is not in the tally.")
_NEEDS_VOTE: Final = ProgressAnswer.failed("without-effect", "Only a vote of the delegates can decide this answer.")


def build_answer_progress(service: CouncilSource, council: Council, effect: object) -> ProgressAnswer | None:
    """Return whether the answer in a motion's `effect` has reached the parent, in a tally or as a lead. Else None."""
    if needs_delegates_vote(service, council, effect):
        return _NEEDS_VOTE
    route = find_answer_route(service, council, effect)
    state = find_tally_state(service, route) if route is not None and route.is_tallied else None
    if route is None and (closed := find_closed_question(council, effect)) is not None:
        assert isinstance(effect, Instruct)
        return _follow_unseen_tally(service, council, closed, encode(effect.split[0][2]))
    if route is None or state in (None, "decided", "none"):
        return _build_lead_progress(service, council, effect)
    assert isinstance(effect, Instruct)
    if state == "recorded":
        return _follow_tally(service, route, encode(effect.split[0][2]))
    lead = _build_lead_progress(service, council, effect)
    if lead is not None and lead.state == "done":
        return _ARRIVED  # It counts even if no tally follows.
    return ProgressAnswer.pending(f"This answer waits for the tally. {build_tally_standing(service, route).summary}")


def _follow_tally(service: CouncilSource, route: ListRoute, choice: bytes) -> ProgressAnswer:
    """Return the progress of an encoded answer once a tally is recorded. A middle tier counts until the vote ends."""
    tally = find_recorded_tally(route)
    assert tally is not None
    is_running = takes_votes(service, route.origin, route.ballot)
    if choice not in tally.parts and route.home.head.seats and is_running:
        return ProgressAnswer.pending("This answer is not in the tally so far.")
    if choice not in tally.parts:
        return _LEFT_OUT
    if _has_arrived(route.parents[0], route.home, tally):
        return _ARRIVED
    if is_running:
        return _ON_ITS_WAY
    return ProgressAnswer.failed("late", "This answer is in the tally, which did not reach the federation in time.")


def _follow_unseen_tally(
    service: CouncilSource, home: Council, closed: ClosedQuestion, choice: bytes
) -> ProgressAnswer:
    """Do as `_follow_tally` without the log of the council that asks."""
    if choice not in closed.tally.parts:
        return _LEFT_OUT
    parent = service.councils.get(closed.key[0])
    return _ARRIVED if parent is not None and _has_arrived(parent, home, closed.tally) else _ON_ITS_WAY


def _has_arrived(parent: Council, home: Council, tally: Tally) -> bool:
    return any(link.council == home.id and link.number >= tally.number for link in parent.head.seats.values())


def _build_lead_progress(service: CouncilSource, council: Council, effect: object) -> ProgressAnswer | None:
    """Return whether the answer in a motion's `effect` has reached the parent as a lead, and counts there.

    None if it is no answer, has never led, has lost its lead, or if leads do not count in that ballot.
    """
    if not isinstance(effect, Instruct) or not is_answer(council.head, effect):
        return None
    question = effect.parent, effect.ballot
    choice = encode(effect.split[0][2])
    for epoch, entry in reversed(list_entries(council, "lead")):
        if entry["kind"] != "lead" or (entry["parent"], entry["ballot"]) != question:
            continue
        if "choice" not in entry or encode(entry["choice"]) != choice:
            continue
        delivery = find_delivery(service, council, epoch, entry)
        lead = map_sent_leads(council).get(question)
        is_leading = lead is not None and lead.number == epoch and encode(lead.choices[0]) == choice
        if delivery is None and effect.parent not in service.councils:
            return build_instruction_progress(service, council, epoch, entry) if is_leading else None
        if delivery is not None and (is_leading or delivery.state == "counted"):
            return build_instruction_progress(service, council, epoch, entry)
        return None
    return None
