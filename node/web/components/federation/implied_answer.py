"""Plan what a phone signs together with a yes to the delegates' proposed answer (implied_answer.js)."""

from node.views.queries.federation.implied_answers import find_answer_with
from node.views.queries.motions.motion_drafts import build_motion_plan
from node.views.schemas.mandates import TellingAnswer
from node.web.seen_terms import list_unread_motions
from node.web.visits import Visit
from protocol.council.operations.seats import Instruct


def plan_implied_answer(visit: Visit, signed: Instruct, seen: str) -> TellingAnswer | None:
    """Return the steps for the answer that goes with `signed`, or None. seen: the keys of what the form showed."""
    implied = find_answer_with(visit.service, signed)
    if implied is None:
        return None
    plan = build_motion_plan(visit.council, implied, visit.me)
    if unread := list_unread_motions(visit.council, plan.assent, seen):
        plan = build_motion_plan(visit.council, implied, visit.me, unread=unread)
    return TellingAnswer(plan.assent, plan.effect, plan.back, plan.after)
