"""What a member has to sign in order to support a change. Pages, commands and programs all ask here."""

from collections.abc import Collection
from typing import Any

from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.formats.parsing.choice import normalize_choice
from folkmoot.views.messages.federation.referrals import list_referrals
from folkmoot.views.messages.json_data import effect_data, get_spelling, is_same_effect
from folkmoot.views.queries.federation.instructions import list_instruction_motions, own_instruction
from folkmoot.views.queries.members.invitations import list_choices_to_withdraw
from folkmoot.views.queries.motions.assent_history import group_instructions
from folkmoot.views.queries.motions.later_answers import follow_last_answers
from folkmoot.views.queries.motions.other_devices import allow_for_other_devices
from folkmoot.views.queries.motions.riders import compute_riders_key, list_riders
from folkmoot.views.queries.motions.twins import list_covered_motions, list_own_assents
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot.views.schemas.mandates import TellingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.committees import Overrule
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Effect, Erase, Move
from folkmoot_protocol.council.operations.seats import Instruct, Join, Mandated, Recall, SeatChild
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.ballot_question import check_choice


def build_motion_plan(
    council: Council, effect: Effect, me: bytes, now: int = 0, unread: Collection[str] = ()
) -> AgreeingAnswer:
    """Return the operations with which the member `me` supports `effect`.

    The member agrees to all motions for it, or starts one, and withdraws from rival instructions. If it is in force,
    only the withdrawals remain, and `motions` has those that decided it, the latest first.

    now: the time in ms, to leave out motions that have expired.
    unread: the ids of motions to leave out, because the member has not seen their reasons.
    """
    rivals = group_instructions(council).get((effect.parent, effect.ballot), []) if isinstance(effect, Instruct) else []
    plan = follow_last_answers(council, _list_missing_steps(council, effect, me, now, unread), me, rivals)
    plan = allow_for_other_devices(council, plan, effect, me)
    return (
        replace(plan, riders=compute_riders_key(list_riders(council, effect.version)))
        if isinstance(effect, Adopt)
        else plan
    )


def _list_missing_steps(
    council: Council, effect: Effect, me: bytes, now: int, unread: Collection[str]
) -> AgreeingAnswer:
    wanted = effect_data(effect.data())
    rivals = list_instruction_motions(council, effect.ballot, effect.parent) if isinstance(effect, Instruct) else []
    own = [id for one in rivals if not _is_same(one.effect, effect) for id in list_own_assents(council, one, me)]
    back = list(map(format_operation_id, own))
    if _is_in_force(council, effect):
        return AgreeingAnswer(_list_deciding_motions(council, effect), [], None, [], [], back)
    same = [one for one in _list_open_motions(council, effect, now) if format_operation_id(one.id) not in unread]
    for one in () if same else list_referrals(council):
        if one.end is None and one.reason in council.motions and is_same_effect(effect_data(one.effect), wanted):
            return AgreeingAnswer([format_operation_id(one.reason)], [], None, [], [], back)
    if not same:
        needs = [format_operation_id(id) for id in _list_needs(effect)]
        return AgreeingAnswer([], [], wanted, needs, [], back, choices=list_choices_to_withdraw(council, effect))
    exact_first = sorted(same, key=lambda one: one.effect != effect)  # Of several with enough support, the first wins.
    unsigned = [format_operation_id(one.id) for one in exact_first if me not in council.count(one).done]
    if isinstance(effect, Join | Mandated | SeatChild | Recall | Instruct) and any(
        council.passed(one.id) for one in same
    ):
        unsigned = []  # It is as good as in force.
    return AgreeingAnswer([format_operation_id(one.id) for one in same], unsigned, None, [], [], back)


def _list_needs(effect: Effect) -> list[bytes]:
    """Return the operations that a motion for `effect` has to name among its deps."""
    match effect:
        case (
            Admit(request=id)
            | Adopt(version=id)
            | Erase(operation=id)
            | SeatChild(application=id)
            | Overrule(ballot=id)
        ):
            return [id]
        case _:
            return []


def _is_same(first: Effect, second: Effect) -> bool:
    return type(first) is type(second) and is_same_effect(effect_data(first.data()), effect_data(second.data()))


def _list_open_motions(council: Council, effect: Effect, now: int) -> list[Motion]:
    """List the open motions for `effect`, the best supported first.

    Those that spell a name differently from the first are left out, since both could take effect.
    """
    same = list_covered_motions(council, effect, now)
    return [one for one in same if get_spelling(one.effect.data()) == get_spelling(same[0].effect.data())]


def _list_deciding_motions(council: Council, effect: Effect) -> list[str]:
    """List the ids of the motions by which the council has decided `effect`, the latest first."""
    decided: list[tuple[int, str]] = []
    for motion, (epoch, entry) in council.settled.items():
        if entry["kind"] == "lapse" or motion not in council.motions:
            continue
        body = council.motions[motion].body
        if isinstance(body, Move) and _is_same(body.effect, effect):
            decided.append((epoch, format_operation_id(motion)))
    return [id for _, id in sorted(decided, reverse=True)]


def _is_in_force(council: Council, effect: Effect) -> bool:
    if isinstance(effect, Instruct) and (told := own_instruction(council, effect.parent, effect.ballot)):
        split = [(share.numerator, share.denominator, choice) for share, choice in told.split]
        return _is_same(Instruct(effect.parent, effect.ballot, split, list(told.allowed)), effect)
    if isinstance(effect, Mandated) and (mandate := council.head.mandates.get(effect.parent)):
        # Once more than a hundredth of the term has passed, the same motion renews it.
        return (
            mandate.delegates == tuple((one.person, one.device) for one in effect.delegates)
            and _is_same(Mandated(effect.parent, effect.delegates, mandate.since, mandate.until), effect)
            and effect.until - mandate.until <= (effect.until - effect.since) // 100
        )
    if isinstance(effect, Recall):
        mandate = council.head.mandates.get(effect.parent)
        serves = mandate is not None and effect.person in dict(mandate.delegates)
        return not serves and bool(_list_deciding_motions(council, effect))
    if isinstance(effect, SeatChild):
        return effect.application in council.head.seats
    return isinstance(effect, Join) and effect.parent in council.head.parents


def build_instruction(ballot: Ballot, choice: Any, why: str = "") -> Instruct:
    """Return the instruction to vote for `choice` in a ballot of a parent. Raise `Refused` for an invalid choice."""
    if (error := check_choice(ballot.body.question, choice)) is not None:
        raise Refused(error.rule, error.message)
    return Instruct(ballot.council, ballot.id, [(1, 1, normalize_choice(ballot.body.question, choice))], why=why)


def build_instruction_plan(
    council: Council, effect: Instruct, me: bytes, unread: Collection[str] = ()
) -> TellingAnswer:
    """Return the operations that the member `me` signs to support an instruction.

    The member agrees to all motions for its choice, whatever their reasons, or starts one. Any agreement to motions
    for other choices is withdrawn. If the council has already decided on this choice, only the withdrawals remain.

    unread: as for `build_motion_plan`.
    """
    plan = build_motion_plan(council, effect, me, unread=unread)
    return TellingAnswer(plan.assent, plan.effect, plan.back, plan.after)
