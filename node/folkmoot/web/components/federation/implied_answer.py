"""Plan what a phone signs together with a yes to a proposed answer (implied_answer.js)."""

from msgspec.structs import replace

from folkmoot.views.queries.federation.implied_answers import (
    find_answer_in_vote,
    find_answer_with,
    find_approved_answer,
    find_own_seat_answer,
)
from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot.views.schemas.mandates import TellingAnswer
from folkmoot.web.seen_terms import list_unread_motions
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import parse_operation_id


def plan_implied_answer(visit: Visit, signed: Instruct, seen: str) -> TellingAnswer | None:
    """Return the steps for the answer that goes with `signed`, or None. seen: the keys of what the form showed."""
    return _plan_answer(visit, find_answer_with(visit.service, signed), seen)


def plan_own_seat_answer(visit: Visit, signed: Instruct, seen: str) -> TellingAnswer | None:
    """Do as `plan_implied_answer` for the commune's own seat in a vote that `signed` answers through a middle tier."""
    return _plan_answer(visit, find_own_seat_answer(visit.service, visit.council, signed), seen)


def plan_voted_answer(visit: Visit, ballot: str) -> TellingAnswer | None:
    """Return the steps for the answer that goes with a yes in one of this council's ballots, or None."""
    found = visit.council.ballot_box.ballots.get(parse_operation_id(ballot))
    if found is None or visit.me not in visit.council.head.list_voters():
        return None
    answer = find_answer_in_vote(visit.service, found, "yes")
    plan = None if answer is None else _plan_answer(visit, replace(answer, why=""), "")
    approved = _plan_answer(visit, find_approved_answer(visit.service, found, "yes"), "")
    return plan if approved is None else replace(plan or TellingAnswer([], None, [], []), implied=approved)


def _plan_answer(visit: Visit, implied: Instruct | None, seen: str) -> TellingAnswer | None:
    if implied is None:
        return None
    plan = build_motion_plan(visit.council, implied, visit.me)
    if unread := list_unread_motions(visit.council, plan.assent, seen):
        plan = build_motion_plan(visit.council, implied, visit.me, unread=unread)
    return TellingAnswer(plan.assent, plan.effect, plan.back, plan.after)
