"""The door's check of an endorsement, which counts today's member councils instead of today's members."""

from ...ids import Membership
from .. import lapse_reasons
from ..epoch.consent import Consent
from ..epoch.state import EpochState
from ..operations.seats import Believe
from .adopted_texts import EndorsementReply, EndorsementResult
from .waiting_effects import is_endorsed

__all__ = ["find_endorsement_fault"]


def find_endorsement_fault(state: EpochState, effect: EndorsementResult | EndorsementReply, consent: Consent) -> str:
    """Return why too few of the councils that an effect would bind today were asked or agreed, or an empty string."""
    matter, is_given, waiting = "", effect.given, None
    if isinstance(effect, EndorsementResult):
        matter, waiting = state.waiting().get(effect.subject, ""), state.pending.get(effect.subject)
        is_given = is_given if waiting is None else is_endorsed(state, waiting.effect, effect)
    bound = {
        who
        for who, member in state.list_voters().items()
        if member.seat is not None and (not matter or (state.council, matter) in state.seats[who].matters)
    }
    if bound and 2 * len(bound & consent.asked) <= len(bound):
        return lapse_reasons.TOO_FEW_ASKED
    if waiting is not None and isinstance(waiting.effect, Believe):
        bound.discard(Membership(waiting.effect.seat))  # That council cannot be heard yet.
    is_enough = not is_given or not bound or 2 * len(bound & consent.signers.keys()) > len(bound)
    return "" if is_enough else lapse_reasons.TOO_FEW_AGREED
