"""Sign the node's plan for starting a federation, as one batch."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

import msgspec

from folkmoot.client.enrolment import build_departure
from folkmoot.client.seat_motions import submit_arrived
from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.messages.rule_versions import describe_outdated_applicant
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.federation_start import StartApplicant, StartPlan
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.council.operations.seats import SeatChild
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets


def get_start_plan(signer: MemberSigner, councils: Sequence[str] = ()) -> StartPlan:
    """Return the plan for starting with the councils that have these ids, or without ids, with all that can."""
    return signer.client.get(f"{signer.path}/start", StartPlan, only=",".join(councils) or None)


def describe_obstacle(applicant: StartApplicant) -> str:
    """Say why an applicant cannot get a seat, and what helps."""
    if applicant.obstacle == "program":
        return describe_outdated_applicant(applicant.name)
    return f"The members of {applicant.name} have replaced its counting computer more than once. They first have to agree to this: moot seat resume --after {parse_operation_id(applicant.council).hex()}"


def check_start_plan(plan: StartPlan, councils: Sequence[str], *, without_unreachable: bool) -> None:
    """Raise `Refused` if a plan cannot be carried out, or leaves out a named council or an unreachable teller."""
    for applicant in plan.applicants:
        if applicant.council in councils and not applicant.chosen:
            raise Refused("start-applicant", describe_obstacle(applicant))
    if plan.obstacle is not None:
        count = sum(one.chosen for one in plan.applicants)
        raise Refused(
            "start-size", f"This federation starts with {plan.minimum} to {plan.maximum} councils, not with {count}."
        )
    if plan.unreachable and not without_unreachable:
        names = ", ".join(plan.unreachable)
        raise Refused("start-unreachable", f"These councils offer a counting computer that is not connected: {names}.")


def list_start_motions(plan: StartPlan) -> list[Move]:
    """Return the plan's motions, in the order in which they are signed."""
    effects = (decode(bytes.fromhex(effect), MAX_ENVELOPE) for effect in plan.effects)
    return [msgspec.convert({"effect": effect}, Move, builtin_types=(bytes,)) for effect in effects]


def sign_start(signer: MemberSigner, keys: "Secrets", shown: StartPlan) -> str:
    """Carry out a plan, and return the id of its last operation, the founder's departure.

    The applications are entered in the log first, which decides nothing. Raise `Refused` if the plan has changed.
    """
    chosen = [one for one in shown.applicants if one.chosen]
    for applicant in chosen:
        if applicant.application is None:
            submit_arrived(signer, applicant.council)
    plan = get_start_plan(signer, [one.council for one in chosen])
    if plan.terms != shown.terms:
        raise Refused("start-changed", "Nothing was started, because the plan has changed. Check it, and start again.")
    steps = [
        ("motion.move", move, [move.effect.application] if isinstance(move.effect, SeatChild) else [])
        for move in list_start_motions(plan)
    ]
    batch = signer.build_chain([*steps, ("member.leave", build_departure(signer, keys), [])])
    signer.client.send(f"{signer.path}/start", encode([envelope.encode() for envelope in batch]), Accepted)
    ids = [format_operation_id(envelope.operation.id) for envelope in batch]
    for id in ids:
        signer.note_submitted(id)
    return ids[-1]
