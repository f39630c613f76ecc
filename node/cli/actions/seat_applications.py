"""Submit another council's application for a seat (a council's place in another council) to one's own council."""

from typing import TYPE_CHECKING

from node.api.schemas.seats import ApplicationAnswer, SeatsAnswer
from node.cli.actions.seats import get_seats, pick_application
from node.cli.actions.signing import Signer
from node.errors import Refused
from node.name_matching import find_by_name

if TYPE_CHECKING:
    from protocol.council.federation.epochs_to_carry import ApplicationParts


def submit_application(signer: Signer, paper: "ApplicationParts", letter: str | None = None) -> ApplicationAnswer:
    """Submit another council's application (`paper`) to become a member of the signer's council, and return it.

    If it was submitted before, return the earlier one.

    letter: a few words to the members who decide.
    """
    from protocol.ids import format_operation_id
    from protocol.log.operation import decode_envelope

    child = format_operation_id(decode_envelope(paper.founding).operation.id)
    before = get_seats(signer.client, signer.council.council)
    if any(seat.council == child for seat in before.seats):
        raise Refused("seat-there", f"That council already has a seat in {signer.council.name}.")
    said = next((one.application for one in before.applications if one.council == child and one.belongs), None)
    if said is None:
        said = last = signer.sign("seat.apply", founding=paper.founding, epochs=paper.epochs[0], letter=letter)
        for part in paper.epochs[1:]:
            last = signer.sign("seat.carry", seat=said, epochs=part, after=last)
    every = get_seats(signer.client, signer.council.council).applications
    return next(one for one in every if one.application == said)


def pick_submitted_application(signer: Signer, given: str) -> ApplicationAnswer:
    """Return another council's application to become a member of the signer's council.

    If the applicant's node has only sent it to this node so far, submit it to the signer's council first.

    given: the applying council's name or id, as the user typed it.
    """
    from node.serialization.seat_application import read_application

    answer: SeatsAnswer = get_seats(signer.client, signer.council.council)
    found = find_by_name(answer.arrived, given, lambda one: [one.name], lambda one: [one.council])
    if len(found) != 1 or find_by_name(answer.applications, given, lambda one: [one.name], lambda one: [one.council]):
        return pick_application(answer, given)
    paper = b"".join(signer.client.read(f"{signer.path}/arrived/{found[0].council}"))
    return submit_application(signer, read_application(paper))
