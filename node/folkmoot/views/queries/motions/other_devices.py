"""Plan an answer to a ballot above for a member who may have answered on another device, unseen by this node."""

from msgspec.structs import replace

from folkmoot.views.queries.motions.assent_history import get_effect, group_instructions, list_answers, select_standing
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.standing_answers import is_answer
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


def has_several_devices(council: Council, me: bytes) -> bool:
    """Return whether a member has more than one device, including one that waits for its epoch."""
    member = council.coming().members.get(Membership(me))
    return member is not None and len(member.devices) > 1


def allow_for_other_devices(council: Council, plan: AgreeingAnswer, effect: object, me: bytes) -> AgreeingAnswer:
    """Return a plan for `effect` with which no answer from another device of the member prevails unnoticed.

    A repeated answer is signed again, so that it crosses any other. Plans for other effects stay as they are.
    """
    if not isinstance(effect, Instruct) or not has_several_devices(council, me):
        return plan
    if plan.effect is None and not plan.assent:
        plan = replace(plan, assent=_list_answered_motions(council, plan, me)[:1])
    if plan.effect is None and not plan.assent:
        return plan
    # A withdrawal would also end the earlier answer's repetition on another device, which may be her last word.
    replaced = _list_replaced_answers(council, effect, plan, me)
    return replace(plan, back=[id for id in plan.back if id not in replaced])


def _list_answered_motions(council: Council, plan: AgreeingAnswer, me: bytes) -> list[str]:
    """List the plan's motions in which the member's assent stands. Empty once one of them is as good as decided."""
    motions = [id for id in map(parse_operation_id, plan.motions) if id in council.pending().motions]
    if any(map(council.passed, motions)):
        return []
    return [format_operation_id(one.motion) for one in select_standing(council, list_answers(council, motions, me))]


def _list_replaced_answers(council: Council, effect: Instruct, plan: AgreeingAnswer, me: bytes) -> set[str]:
    """Return the member's assents that a new answer ends by itself (docs/protocol.md, 7.13)."""
    state = council.coming()
    if not plan.back or state.seats or not is_answer(state, effect):
        return set()
    answers = list_answers(council, group_instructions(council)[effect.parent, effect.ballot], me)
    return {format_operation_id(one.id) for one in answers if is_answer(state, get_effect(council, one.motion))}
