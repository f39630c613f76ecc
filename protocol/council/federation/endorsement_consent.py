"""The door's check of an endorsement, which counts today's member councils instead of today's members."""

from .. import lapse_reasons
from ..epoch.consent import Consent
from ..epoch.state import EpochState
from ..operations.kinds import Remove
from ..operations.seats import Believe, Suspend
from .adopted_texts import EndorsementReply, EndorsementResult
from .matters import list_bound_seats

__all__ = ["find_concerned_seat", "find_endorsement_fault", "is_endorsed"]


def find_endorsement_fault(state: EpochState, effect: EndorsementResult | EndorsementReply, consent: Consent) -> str:
    """Return why too few of the councils that an effect would bind today were asked or agreed, or an empty string."""
    matter, is_given, unheard = "", effect.given, None
    if isinstance(effect, EndorsementResult):
        if effect.subject not in state.waiting():
            return ""  # It lapses with a reason that says more.
        matter, is_given = state.waiting()[effect.subject], is_endorsed(state, effect)
        unheard = _find_unheard_seat(state, effect.subject)
    bound = list_bound_seats(state, matter).intersection(state.list_voters())
    if 2 * len(bound & consent.asked) <= len(bound):
        return lapse_reasons.TOO_FEW_ASKED
    heard = bound - {unheard}
    is_too_few = is_given and heard and 2 * len(heard.intersection(consent.signers)) <= len(heard)
    return lapse_reasons.TOO_FEW_AGREED if is_too_few else ""


def is_endorsed(state: EpochState, result: EndorsementResult) -> bool:
    """Return whether enough councils agreed. A dead or lying council cannot block a decision about its own seat."""
    seat, rules = find_concerned_seat(state, result.subject), state.charter.endorsement
    if seat is None or rules is None:
        return result.given
    yes, others = len(result.yes - {seat}), len(result.asked - {seat})
    if yes == others and seat == _find_unheard_seat(state, result.subject):
        return True
    return (yes == others or rules.threshold.met(yes, others)) and 2 * len(result.yes) > len(result.asked)


def find_concerned_seat(state: EpochState, subject: bytes) -> bytes | None:
    """Return the present seat that a waiting effect would remove, suspend, restore or believe, or None."""
    match state.pending[subject].effect if subject in state.pending else None:
        case Remove(membership=seat) | Suspend(seat=seat) | Believe(seat=seat) if seat in state.seats:
            return seat
    return None


def _find_unheard_seat(state: EpochState, subject: bytes) -> bytes | None:
    """Return the seat that cannot answer until this waiting effect has made the council believe its new tellers."""
    waiting = state.pending.get(subject)
    return waiting.effect.seat if waiting is not None and isinstance(waiting.effect, Believe) else None
