"""Find how a commune's answers stand (leads.py) from the id of a question, or from a motion that answers it."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.lead_conditions import get_lead_question
from folkmoot.views.queries.federation.answer_delivery import list_receiving_ballots
from folkmoot.views.queries.federation.leads import build_answer_standing
from folkmoot.views.queries.federation.list_routes import find_question_route
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.standing_answers import is_answer
from folkmoot_protocol.council.operations.seats import Instruct


def find_question_standing(
    service: CouncilSource, home: Council, question: bytes, member: bytes | None = None
) -> AnswerStanding | None:
    """Return `build_answer_standing` for the id of a parent's ballot, or of a vote that reaches `home` through one.

    None also if no ballot on this node receives answers to that question.
    """
    if (route := find_question_route(service, home, question)) is not None and route.is_tallied:
        return build_answer_standing(service, home, route.ballot, member)
    parents = (service.councils[id] for id in sorted(home.head.parents & service.councils.keys()))
    ballots = (one for parent in parents for one in list_receiving_ballots(parent, question))
    standings = [build_answer_standing(service, home, one) for one in ballots if get_lead_question(one) == question]
    return max(filter(None, standings), key=lambda one: (one.counts, one.deadline is not None), default=None)


def find_motion_standing(service: CouncilSource, home: Council, effect: object) -> AnswerStanding | None:
    """Return how the answers stand if a motion's `effect` is one of them, and a lead or a tally counts. Else None."""
    if not isinstance(effect, Instruct) or not is_answer(home.head, effect):
        return None
    standing = find_question_standing(service, home, effect.ballot)
    return standing if standing is not None and standing.counts else None
