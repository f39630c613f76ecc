"""Refuse an answer, or its withdrawal, once the commune's tally is recorded. It would be accepted, and not counted.

Splitting the vote, leaving the delegate a choice, and a ballot of the commune remain possible. They take a decision,
which replaces the tally.
"""

from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.views.messages.federation.tally_terms import describe_recorded_part
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.tally_standing import find_own_tally, find_recorded_part
from folkmoot.views.queries.motions.assent_history import get_effect, group_instructions
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.standing_answers import is_answer
from folkmoot_protocol.council.operations.kinds import Assent, Move, Withdraw
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.light_client.tally import Tally


class ClosedQuestion(NamedTuple):
    """A commune's recorded tally. key: the ids of the parent and the ballot."""

    key: tuple[bytes, bytes]
    tally: Tally


def find_closed_question(council: Council, effect: object) -> ClosedQuestion | None:
    """Return the commune's tally on the question that `effect` answers with one choice, if it has recorded one."""
    if not isinstance(effect, Instruct) or council.head.seats or not is_answer(council.head, effect):
        return None
    key = effect.parent, effect.ballot
    tally = find_own_tally(council, key)
    return None if tally is None else ClosedQuestion(key, tally)


def check_late_answer(service: CouncilSource, council: Council, effect: object, member: bytes) -> Refusal | None:
    """Return why a member can neither give nor withdraw `effect` any more, and whether her list is in the tally."""
    if (closed := find_closed_question(council, effect)) is None:
        return None
    own = find_recorded_part(service, council, *closed, member)
    recorded = describe_recorded_part(len(closed.tally.counted), own, PeopleNames(service, council).language)
    return Refusal("answer-closed", f"{recorded} No answer can be given, changed or withdrawn now.")


def fit_plan_to_tally(
    service: CouncilSource, council: Council, effect: object, member: bytes, plan: AgreeingAnswer
) -> AgreeingAnswer:
    """Return a plan for `effect` without the withdrawals that would be refused. Raise `Refused` for a late answer."""
    if not isinstance(effect, Instruct):
        return plan
    if (plan.effect is not None or plan.assent) and (refusal := check_late_answer(service, council, effect, member)):
        raise Refused(refusal.rule, refusal.message)
    given = {id: _find_effect(council, Withdraw(parse_operation_id(id))) for id in plan.back}
    return replace(plan, back=[id for id, one in given.items() if find_closed_question(council, one) is None])


def check_late_operation(service: CouncilSource, council: Council, body: object, author: bytes) -> Refusal | None:
    """Return the result of `check_late_answer` for an operation's body. author: the key that signed it."""
    if not council.head.parents or not council.charter.behaviour.answers_tallied:
        return None
    effect = _find_effect(council, body)
    standing = None if effect is None else council.standings.at(author, council.head.number)
    if standing is None or standing.membership is None:
        return None
    return check_late_answer(service, council, effect, standing.membership)


def _find_effect(council: Council, body: object) -> object:
    """Return the effect that an operation supports or gives up. None for other kinds, and for an unknown motion."""
    if isinstance(body, Move):
        return body.effect
    if isinstance(body, Assent) and body.motion in council.motions:
        return get_effect(council, body.motion)
    if isinstance(body, Withdraw):
        motions = (id for ids in group_instructions(council).values() for id in ids)
        return next((get_effect(council, id) for id in motions if body.assent in council.fold.list_assents(id)), None)
    return None
