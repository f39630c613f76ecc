"""The door's check of an endorsement, which counts today's member councils instead of today's members."""

from msgspec import structs

from .. import lapse_reasons
from ..epoch.consent import Consent
from ..epoch.state import EpochState
from ..operations.kinds import Remove
from ..operations.seats import Believe, Suspend
from .adopted_texts import EndorsementReply, EndorsementResult
from .matters import list_bound_seats

__all__ = ["find_concerned_seat", "find_endorsement_fault", "is_endorsed"]


def find_endorsement_fault(state: EpochState, effect: EndorsementResult | EndorsementReply, consent: Consent) -> str:
    """Return why a result is not the answer of the councils that it would bind today, or an empty string."""
    matter = ""
    is_given = effect.given
    unheard = None
    if isinstance(effect, EndorsementResult):
        if effect.subject not in state.waiting():
            return ""  # It lapses with a reason that says more.
        matter = state.waiting()[effect.subject]
        is_given = is_endorsed(state, effect)
        unheard = _find_unheard_seat(state, effect.subject)
    bound = list_bound_seats(state, matter).intersection(state.list_voters())
    if 2 * len(bound & consent.asked) <= len(bound):
        return lapse_reasons.TOO_FEW_ASKED
    heard = bound - {unheard}
    if is_given and heard and 2 * len(heard.intersection(consent.signers)) <= len(heard):
        return lapse_reasons.TOO_FEW_AGREED
    return _find_recount_fault(state, effect, consent, bound, is_given)


def _find_recount_fault(
    state: EpochState,
    effect: EndorsementResult | EndorsementReply,
    consent: Consent,
    bound: frozenset[bytes],
    is_given: bool,
) -> str:
    """Return the reason for a lapse if a yes misses today's threshold, or if only silence would undo a relay's yes."""
    rules = state.charter.endorsement
    if rules is None or not state.charter.behaviour.delegates_only_propose:
        return ""
    people: dict[bytes, int] = {who: one.seat.people or 1 for who, one in state.members.items() if one.seat is not None}

    def is_enough(seats: frozenset[bytes], *, by_people: bool) -> bool:
        part, whole = (sum(people[seat] for seat in group) for group in (seats, bound))
        return rules.threshold.met(len(seats), len(bound)) and (not by_people or rules.threshold.met(part, whole))

    yes = bound.intersection(consent.signers)
    if is_given:
        # If the right councils were asked, people who have joined or left them since do not overturn the count.
        is_met = is_enough(yes, by_people=bound != consent.asked)
        if isinstance(effect, EndorsementResult):
            is_met = is_endorsed(state, structs.replace(effect, given=is_met, yes=yes, asked=bound))
        return "" if is_met else lapse_reasons.TOO_FEW_AGREED
    follows_yes = isinstance(effect, EndorsementReply) and state.relayed.get((effect.parent, effect.ballot))
    silent = bound - (consent.voted - effect.leads)  # A few members must not undo what their councils have decided.
    return lapse_reasons.COUNCILS_ANSWERED if follows_yes and is_enough(yes | silent, by_people=True) else ""


def is_endorsed(state: EpochState, result: EndorsementResult) -> bool:
    """Return whether enough councils agreed. A dead or lying council cannot block a decision about its own seat."""
    seat = find_concerned_seat(state, result.subject)
    rules = state.charter.endorsement
    if seat is None or rules is None:
        return result.given
    yes = len(result.yes - {seat})
    others = len(result.asked - {seat})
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
