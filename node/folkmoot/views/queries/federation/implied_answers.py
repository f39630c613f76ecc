"""The answer to a question that goes with endorsing the delegates' motion on it, or with a yes in our own ballot.

A commune's older answers would otherwise count above, and overrule what its members have just approved.
"""

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.passed_questions import list_tellers_answers, read_instruction
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.lead_conditions import does_lead_count
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.federation.answer_delivery import list_receiving_ballots
from folkmoot.views.queries.federation.councils_above import find_direct_ballot
from folkmoot.views.queries.federation.late_answers import find_closed_question
from folkmoot.views.queries.federation.list_routes import find_question_route
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.standing_answers import is_answer
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


def find_implied_answer(service: CouncilSource, endorsement: Ballot) -> Instruct | None:
    """Return what a member signs together with her yes to an endorsement, or None if that is nothing.

    endorsement: the ballot or relay in which her council's parent asks.
    """
    parent = service.councils[endorsement.council]
    asked = find_asked_effect(service, parent, endorsement)
    effect = None if asked is None else asked.sheet.effect
    if not isinstance(effect, Instruct):
        return None
    # A lead counts in every ballot on the answer, whoever opened it.
    list_ballots = list_instructing_ballots if parent.charter.behaviour.leads_count else list_tellers_answers
    if not any(takes_votes(service, parent, one) for one in list_ballots(parent, effect.ballot)):
        return None
    return Instruct(parent.id, effect.ballot, effect.split, effect.allowed)


def is_approval_of_answer(service: CouncilSource, home: Council, signed: object) -> bool:
    """Return whether `signed` is a commune's reply to the delegates' proposed answer to a vote above.

    No ballot is opened on that: a hidden or offline vote would leave a member's earlier answer to overrule it.
    """
    if not isinstance(signed, Instruct) or home.head.seats:
        return False
    parent = service.councils.get(signed.parent)
    if parent is None or (ballot := parent.ballot_box.ballots.get(signed.ballot)) is None:
        return False
    asked = find_asked_effect(service, parent, ballot)
    return asked is not None and isinstance(asked.sheet.effect, Instruct)


def find_answer_with(service: CouncilSource, signed: object) -> Instruct | None:
    """Return the answer that goes with supporting the effect `signed`. None unless that is a yes to an endorsement."""
    if not isinstance(signed, Instruct) or signed.split != [(1, 1, "yes")]:
        return None
    parent = service.councils.get(signed.parent)
    ballot = None if parent is None else parent.ballot_box.ballots.get(signed.ballot)
    return None if ballot is None else find_implied_answer(service, ballot)


def find_own_seat_answer(service: CouncilSource, home: Council, signed: object) -> Instruct | None:
    """Return the same answer for the commune's own seat, if `signed` answers that vote through a middle tier.

    Where several parents take its lists, each answer leads to that for the one before, and so to all.
    """
    if not isinstance(signed, Instruct):
        return None
    route = find_question_route(service, home, signed.ballot)
    parents: list[bytes] = [] if route is None else [one.id for one in route.parents]
    if signed.parent in parents[1:]:
        return Instruct(parents[parents.index(signed.parent) - 1], signed.ballot, signed.split, signed.allowed)
    ballot = find_direct_ballot(service, home, signed.ballot)
    if ballot is None or ballot.council == signed.parent:
        return None
    return Instruct(ballot.council, ballot.id, signed.split, signed.allowed)


def find_answer_in_vote(service: CouncilSource, ballot: Ballot, choice: object) -> Instruct | None:
    """Return the answer that a member signs with her vote in a commune's ballot on it, or None.

    Only the noes in such a ballot count towards a lead by themselves. An answer is public, so a hidden or secret yes
    signs none.
    """
    effect = read_instruction(ballot)
    home = service.councils[ballot.council]
    if choice not in ("yes", "agree") or ballot.secret or ballot.body.hidden:
        return None
    if effect is None or not is_answer(home.head, effect) or (parent := service.councils.get(effect.parent)) is None:
        return None
    if find_closed_question(home, effect) is not None:
        return None  # The answer would be refused, and the vote with it.
    running = (one for one in list_receiving_ballots(parent, effect.ballot) if takes_votes(service, parent, one))
    return effect if any(does_lead_count(service, home, one) for one in running) else None


def find_approved_answer(service: CouncilSource, ballot: Ballot, choice: object) -> Instruct | None:
    """Return the delegates' answer that a vote in a commune's ballot approves. None for a hidden or secret vote."""
    if choice not in ("yes", "agree") or ballot.secret or ballot.body.hidden:
        return None
    if service.councils[ballot.council].head.seats:  # Delegates answer a question by their votes in its own ballots.
        return None
    return find_answer_with(service, read_instruction(ballot))


def add_implied_answer(service: CouncilSource, home: Council, signed: object, plan: AgreeingAnswer) -> AgreeingAnswer:
    """Return the plan for the effect `signed`, with the answer that goes with it."""
    implied = find_answer_with(service, signed) or find_own_seat_answer(service, home, signed)
    return plan if implied is None else replace(plan, implied=encode(implied.data()))
