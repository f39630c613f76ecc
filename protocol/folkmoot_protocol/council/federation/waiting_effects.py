"""Delegates only propose: an effect that binds the member councils waits until they endorse it (15.6).

It waits unexamined in `EpochState.pending`, under its digest, which is the *subject* of the endorsement. Texts and
charters, which a reviewer can hold up too, wait in `entry_into_force`.
"""

from collections.abc import Callable, Container
from dataclasses import replace
from typing import Final

from ...codec import encode
from ...ids import Digest, Membership, digest
from .. import lapse_reasons
from ..epoch.effect_subjects import list_settled_subjects, list_subjects
from ..epoch.record import EpochState, LapsedEffect
from ..epoch.state import DecidedEffect, ProposedEffect
from ..epoch_entry import EpochEntry, add_cause
from ..operations.base import Body
from ..operations.committees import Dissolve, Form, Overrule, Reform
from ..operations.kinds import Adopt, CharterChange, Erase, Office
from ..operations.reviews import Answer, Ask, Stay
from ..operations.seats import Believe, HandUp, Instruct, Join, Mandated, Recall, SeatChild, Suspend
from .adopted_texts import EndorsementReply, EndorsementResult, PendingEffect
from .endorsement_consent import is_endorsed

__all__ = ["MAX_WAITING", "apply_or_refer", "compute_subject", "has_to_wait", "release_after_join", "return_unasked"]

MAX_WAITING: Final = 64
"""The highest number of effects that wait at once. Each is at most as large as the header of an operation."""
_MAX_NESTING: Final = 8
"""An epoch's record nests an effect more deeply than its motion did, and must stay within the limit of the codec."""

Step = tuple[EpochState, EpochEntry]
Apply = Callable[[EpochState, DecidedEffect, bytes], Step]
"""Applies an effect at once. The last argument is the operation by which the members decided it."""


def compute_subject(effect: Body) -> Digest:
    """Return the digest under which an effect waits."""
    return digest(encode(effect.data()))


def has_to_wait(state: EpochState, effect: ProposedEffect | DecidedEffect, *, by_ballot: bool) -> bool:
    """Return whether a decided effect would wait in `state.pending`. False for texts and charters."""
    if not _asks_councils(state):
        return False
    match effect:
        case Adopt() | CharterChange() | EndorsementResult() | EndorsementReply():
            return False
        case Office() | Form() | Reform() | Dissolve() | Overrule() | Ask() | Stay() | Answer() | Recall():
            return False  # These bind no council.
        case Instruct():
            return not by_ballot  # In a ballot, the councils could instruct their delegates.
        case Erase():
            return state.is_version_in_force(effect.operation)
        case SeatChild():
            return not _is_being_founded(state)
        case Believe(seat, epoch) if by_ballot and state.charter.behaviour.ballots_accept_rescues:
            # Rescued councils cannot answer, so they would wait for each other for ever. During a ballot, a council
            # that was not rescued defeats an impostor by any epoch of its own.
            return seat not in state.seats or not state.carried[seat].is_rescue(epoch, state.seats[seat])
        case Suspend(suspended=False):  # If all seats are suspended, no council could be asked ever again.
            return any(state.members[Membership(seat)].has_vote for seat in state.seats)
    return True


def apply_or_refer(state: EpochState, effect: DecidedEffect, cause: bytes, apply: Apply, *, by_ballot: bool) -> Step:
    """Apply a decided effect, let it wait for the member councils, or act on their answer about one that waits.

    Return the new state, and the entry for the next epoch's record. Raises `LapsedEffect`.

    cause: the operation by which it was decided.
    """
    if isinstance(effect, EndorsementResult) and effect.subject in state.pending:
        return _apply_answer(state, effect, apply)
    is_referred = has_to_wait(state, effect, by_ballot=by_ballot)
    if is_referred and compute_subject(effect) in state.pending:
        raise LapsedEffect(lapse_reasons.SAME_DECIDED)  # The answers that the councils have given stay valid.
    # If rivals waited together, the order in which the tellers count would choose between them.
    rivals = [id for id, one in state.pending.items() if list_settled_subjects(effect) & list_subjects(one.effect)]
    state = _end_waiting(state, rivals) if rivals else state
    state, entry = _refer(state, effect, cause) if is_referred else apply(state, effect, cause)
    return state, add_cause(entry, supersedes=sorted(rivals)) if rivals else entry


def release_after_join(state: EpochState, apply: Apply) -> Step | None:
    """Apply the first endorsed effect that only waited until the joining of a parent was decided, if there is one."""
    for subject, waiting in sorted(state.pending.items()):
        if waiting.proof is not None and not _awaits_join(state, waiting.effect):
            state, entry = _apply_endorsed(state, subject, apply)
            return state, add_cause(entry, **waiting.proof)
    return None


def return_unasked(state: EpochState) -> tuple[EpochState, list[EpochEntry]]:
    """Drop all waiting effects if the last seat has gone, or the charter no longer has them endorsed.

    Return the new state, and the entries for the record. The members can then decide these effects again, alone.
    """
    if not state.pending or _asks_councils(state):
        return state, []
    why = lapse_reasons.COUNCILS_NOT_ASKED
    return replace(state, pending={}), [{"kind": "returned", "version": id, "why": why} for id in sorted(state.pending)]


def _asks_councils(state: EpochState) -> bool:
    return state.charter.behaviour.delegates_only_propose and state.refers


def _is_being_founded(state: EpochState) -> bool:
    """Return whether this epoch grants the first seats, or the federation has no text and still has its founders.

    One that is forming needs no founders.
    """
    if all(state.members[Membership(seat)].since > state.number for seat in state.seats):
        return True
    return not state.adopted and (state.forming or len(state.members) > len(state.seats))


def _refer(state: EpochState, effect: DecidedEffect, cause: bytes) -> Step:
    assert not isinstance(effect, EndorsementResult | EndorsementReply)  # These never wait.
    if _measure_nesting(effect.data()) > _MAX_NESTING:
        raise LapsedEffect(lapse_reasons.NESTED_TOO_DEEPLY)
    if len(state.pending) >= MAX_WAITING:
        raise LapsedEffect(lapse_reasons.TOO_MANY_WAITING)
    subject = compute_subject(effect)
    pending = {**state.pending, subject: PendingEffect(effect, state.number + 1, cause)}
    return replace(state, pending=pending), {"kind": "referred", "subject": subject, "effect": effect.data()}


def _measure_nesting(value: object) -> int:
    items = list(value.values()) if isinstance(value, dict) else value
    return 1 + max(map(_measure_nesting, items), default=0) if isinstance(items, list) else 0


def _apply_answer(state: EpochState, result: EndorsementResult, apply: Apply) -> Step:
    subject = result.subject
    waiting = state.pending[result.subject]
    if waiting.epoch > result.opened:
        raise LapsedEffect(lapse_reasons.TEXT_ADOPTED_AGAIN)
    if waiting.endorsed:
        raise LapsedEffect(lapse_reasons.SAME_DECIDED)
    if not is_endorsed(state, result):
        return _end_waiting(state, [subject]), {"kind": "returned", "version": subject}
    if _awaits_join(state, waiting.effect):
        pending = {**state.pending, subject: replace(waiting, proof=result.proof)}
        return replace(state, pending=pending), {"kind": "endorsed", "version": subject}
    return _apply_endorsed(state, subject, apply)


def _awaits_join(state: EpochState, effect: DecidedEffect) -> bool:
    """Return whether an effect is about a parent council whose joining still waits."""
    if not isinstance(effect, Mandated | HandUp) or effect.parent in state.parents:
        return False
    return compute_subject(Join(effect.parent)) in state.pending


def _apply_endorsed(state: EpochState, subject: bytes, apply: Apply) -> Step:
    waiting = state.pending[subject]
    state = _end_waiting(state, [subject])
    try:
        state, entry = apply(state, waiting.effect, waiting.cause)
    except LapsedEffect as lapse:
        entry = {"kind": "lapse", "why": str(lapse)}
    return state, add_cause(entry, endorsed=subject)


def _end_waiting(state: EpochState, subjects: Container[bytes]) -> EpochState:
    return replace(state, pending={id: waiting for id, waiting in state.pending.items() if id not in subjects})
