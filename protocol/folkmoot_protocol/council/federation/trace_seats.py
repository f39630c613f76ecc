"""Add to a parent's part of a trace the epoch that shows whose seat cast a delegate's vote."""

from msgspec.structs import replace

from ...errors import Refusal
from ...light_client.epoch_record import read_record
from ...light_client.trace import TraceStep
from ...light_client.trace_leg import MAX_EPOCHS, TraceLeg, read_traced_council
from ...log.operation import decode_envelope
from ..core import CoreCouncil
from .trace_legs import LoadEnvelope

__all__ = ["add_seat_epoch"]


def add_seat_epoch(
    parent: CoreCouncil, load: LoadEnvelope, leg: TraceLeg, step: TraceStep, vote_envelope: bytes
) -> TraceLeg:
    """Return `leg` with the epoch that admitted the seat for which a delegate voted.

    It is returned unchanged if it has that epoch already, or if the epoch would prove nothing or make the leg invalid.

    leg, step: the parent's part of a trace, and what it proves.
    vote_envelope: the envelope of the delegate's vote, which counted in `step`.
    """
    seat, _ = step.voices[decode_envelope(vote_envelope).operation.id]
    listed = {epoch.fields.number for epoch in step.line.epochs}
    links = (link for link in parent.branch.links[: step.last_number + 1] if link.number not in listed)
    admissions = (
        link for link in links for effect in link.effects if effect["kind"] == "seat" and effect["seat"] == seat
    )
    admission = next(admissions, None)
    if admission is None or len(leg.epochs) == MAX_EPOCHS:
        return leg
    envelope = load(admission.operation)
    row = envelope.get_content("record"), envelope.get_content("signatures"), None
    longer = replace(leg, epochs=sorted([*leg.epochs, row], key=lambda one: read_record(one[0]).number))
    # A leg from another node can belong to a history that this log does not have.
    return leg if isinstance(read_traced_council(longer), Refusal) else longer
