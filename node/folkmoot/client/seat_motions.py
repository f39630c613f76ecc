"""Enter other councils' applications in the log of a common council, and plan their seats."""

from collections.abc import Callable, Sequence

from folkmoot.client.delegation import sign_application
from folkmoot.client.motions import MotionPlan, check_unattended, plan_motion, support
from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.messages.rule_versions import describe_outdated_applicant
from folkmoot.views.schemas.seats import ApplicationAnswer, SeatsAnswer
from folkmoot_protocol.council.operations.seats import ApplicationParts, SeatChild
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def submit_application(
    signer: MemberSigner,
    parts: ApplicationParts,
    letter: str | None = None,
    on_signed: Callable[[], None] = lambda: None,
) -> ApplicationAnswer:
    """Submit another council's application (`parts`) to become a member of the signer's council, and return it.

    If it was submitted before, return the earlier one, unless the council had a seat.

    letter: a few words to the members who decide.
    on_signed: called after signing, before the application is read back.
    """
    from folkmoot_protocol.log.operation import decode_envelope

    child = format_operation_id(decode_envelope(parts.founding).operation.id)
    before = signer.client.get(f"{signer.path}/seats", SeatsAnswer)
    if any(seat.council == child for seat in before.seats):
        raise Refused("seat-there", f"That council already has a seat in {signer.council.name}.")
    earlier = [entry for entry in before.applications if entry.council == child and entry.belongs]
    # An earlier application may be on the very chain that this one gives up.
    application_id = earlier[0].application if earlier and not earlier[0].had_seat else None
    if application_id is None:
        application_id = sign_application(signer, parts, letter)
        on_signed()
    applications = signer.client.get(f"{signer.path}/seats", SeatsAnswer).applications
    same_council = (entry for entry in applications if entry.council == child)
    return max(same_council, key=lambda entry: entry.application == application_id)


def submit_arrived(
    signer: MemberSigner, council: str, on_signed: Callable[[], None] = lambda: None
) -> ApplicationAnswer:
    """Do what `submit_application` does, with the application that a council has sent to this node."""
    from folkmoot.engine.serialization.seat_application import read_application

    data = b"".join(signer.client.read(f"{signer.path}/arrived/{council}"))
    return submit_application(signer, read_application(data), None, on_signed)


def plan_seat(signer: MemberSigner, application: str) -> MotionPlan:
    """Plan the agreement to the application with this id. Raise `Refused` if its council cannot get a seat."""
    return plan_motion(signer, SeatChild(parse_operation_id(application)))


def seat_councils(signer: MemberSigner, councils: Sequence[str], reason: str | None) -> list[str]:
    """Do what `Program.seat` describes."""
    seats = signer.client.get(f"{signer.path}/seats", SeatsAnswer)
    arrived = {one.council: one for one in seats.arrived}
    known = {one.council: one.application for one in seats.applications if one.council not in arrived}
    known |= {one.council: one.application for one in seats.applications if one.belongs}
    known |= {one.council: one.seat for one in seats.seats}
    new = [council for council in dict.fromkeys(councils) if council not in known]
    for council in new:
        parse_operation_id(council)
        if council not in arrived:
            raise Refused(
                "application-none",
                f"No application of {council} has arrived. It is sent once that council has decided to join, and has a delegate.",
            )
        if arrived[council].lacks:
            raise Refused("seat-program", describe_outdated_applicant(arrived[council].name))
    plans = {council: plan_seat(signer, known[council]) for council in councils if council in known}
    check_unattended(signer, list(plans.values()), reason)
    plans |= {council: plan_seat(signer, submit_arrived(signer, council).application) for council in new}
    motions = dict(zip(plans, support(signer, list(plans.values()), reason), strict=True))
    return [motions[council] for council in councils]
