"""Make a member's next answer to a motion follow all her earlier ones, so that one answer settles any that crossed."""

from collections.abc import Iterable

from msgspec.structs import replace

from folkmoot.views.queries.last_answers import MAX_NAMED_ANSWERS, list_last_answers
from folkmoot.views.queries.motions.assent_history import (
    build_choice_key,
    get_effect,
    list_answers,
    list_question_motions,
    select_last,
    select_standing,
)
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def follow_last_answers(
    council: Council, plan: AgreeingAnswer, me: bytes, rivals: Iterable[bytes] = ()
) -> AgreeingAnswer:
    """Add a member's last answers to a plan. If they have crossed, let her also repeat the one that stands.

    rivals: the motions for other answers to the same question.
    """
    ids = list(map(parse_operation_id, plan.motions))
    motions = {*rivals, *(one for id in ids for one in list_question_motions(council, id))}
    answers = list_answers(council, sorted(motions), me)
    after = list_last_answers(council, {one.id for one in answers})[:MAX_NAMED_ANSWERS]
    plan = replace(plan, after=list(map(format_operation_id, after)))
    last = select_last(council, answers)
    standing = select_standing(council, answers)
    if plan.given and not council.charter.behaviour.decisions_in_sequence:  # A withdrawal then ends only one assent.
        own = (format_operation_id(one.id) for one in standing if one.motion in ids)
        plan = replace(plan, crossed=[id for id in own if id not in plan.given])
    undecided = [id for id in ids if id in council.pending().motions]
    if len({one.value for one in last}) < 2 or not undecided or any(map(council.passed, undecided)):
        return plan
    choice = build_choice_key(get_effect(council, undecided[0]))
    others = [format_operation_id(one.id) for one in standing if one.choice != choice]
    is_standing = len(others) < len(standing)
    return replace(
        plan,
        assent=plan.assent or [format_operation_id(id) for id in undecided[:1] if is_standing],
        back=list(dict.fromkeys([*plan.back, *others])),
        crossed=plan.crossed
        if is_standing
        else [format_operation_id(one.id) for one in last if one.value == choice][:1],
    )
