"""Grant and end mandates: the rights of this council's delegates to vote for it in parent councils."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

import msgspec

from ...ids import Membership
from ...light_client.mandate import Delegate, Mandate, remove_delegate
from .. import lapse_reasons
from ..charter import Charter
from ..epoch.record import EpochState, LapsedEffect
from ..epoch_entry import EpochEntry
from ..operations.seats import ElectDelegates, Mandated, Recall
from .term_limits import TermHistory

__all__ = [
    "end_mandates",
    "exceeds_term_limit",
    "give_mandate",
    "has_terms_left",
    "list_eligible_delegates",
    "recall_delegate",
    "select_able_delegates",
]

Step = tuple[EpochState, EpochEntry]


def list_eligible_delegates(state: EpochState) -> dict[bytes, int | None]:
    """Map the key of each person who can be this council's delegate to the time (ms) at which that eligibility ends.

    The time is None for the council's own members, who are eligible until they leave. The delegates of its member
    councils are eligible too, so that a council that consists only of councils can find delegates.
    """
    delegates: dict[bytes, int] = {}
    for application, link in state.seats.items():
        mandate = link.mandates.get(state.council)
        if mandate is not None and state.members[Membership(application)].devices:
            person = mandate.delegates[0][0]
            delegates[person] = max(mandate.until, delegates.get(person, 0))
    return {**delegates, **{member.person: None for member in state.members.values() if member.seat is None}}


def _is_eligible_until(eligible_delegates: Mapping[bytes, int | None], person: bytes, until: int) -> bool:
    """Return whether a person can be a delegate until the time `until`, ms.

    eligible_delegates: who can be a delegate and until when, as `list_eligible_delegates` returns it.
    """
    last = eligible_delegates.get(person, -1)
    return last is None or until <= last


def select_able_delegates(state: EpochState, effect: Mandated) -> list[Delegate]:
    """Return those of a mandate's people who have consented, and are eligible for its whole term, in order."""
    eligible = list_eligible_delegates(state)
    return [
        delegate
        for delegate in effect.delegates
        if _is_eligible_until(eligible, delegate.person, effect.until) and delegate.proven(state.council, effect.parent)
    ]


def exceeds_term_limit(charter: Charter, effect: object, decided_at: int) -> bool:
    """Return whether an effect that is decided at this time (ms) gives a longer mandate than the charter allows.

    A mandate applies at once, but the rules have no clock, and measure it from a `since` that its mover chooses.
    """
    if charter.mandates is None or not isinstance(effect, Mandated | ElectDelegates):
        return False
    return effect.until - decided_at > charter.mandates.term * 1000


def _continues_term(state: EpochState, effect: Mandated, first: bytes) -> bool:
    """Return whether a mandate only changes substitutes or keys, and so begins no new term.

    first: the person who would be the delegate.
    """
    present = state.mandates.get(effect.parent)
    if present is None or not state.charter.behaviour.mandates_continue_term:
        return False
    return (present.since, present.until, present.delegates[0][0]) == (effect.since, effect.until, first)


def _advance_terms(state: EpochState, effect: Mandated, first: bytes) -> TermHistory:
    """Return the counts of terms as they are in the term that a mandate begins or continues."""
    rotation = state.rotations.get(effect.parent, TermHistory())
    return rotation if _continues_term(state, effect, first) else rotation.after()


def has_terms_left(state: EpochState, effect: Mandated, people: Sequence[bytes]) -> bool:
    """Return whether the charter's limit of terms in a row allows a mandate with the parent and times of `effect`.

    people: the delegate, and then the substitutes.
    """
    limits = state.charter.mandates
    if limits is None:
        return True
    checked = set(people)
    if _continues_term(state, effect, people[0]):
        checked -= dict(state.mandates[effect.parent].delegates).keys()
    rotation = _advance_terms(state, effect, people[0])
    return all(rotation.terms(person) <= limits.terms for person in checked)


def give_mandate(state: EpochState, number: int, effect: Mandated) -> Step:
    """Let these delegates, and no one else, represent the council in a parent council.

    Return the new state, and the change's entry for the signed record of epoch `number`. Raises `LapsedEffect` if they
    cannot be delegates.
    """
    limits = state.charter.mandates
    if effect.parent not in state.parents:
        raise LapsedEffect(lapse_reasons.NOT_A_PARENT)
    if effect.until <= effect.since:
        raise LapsedEffect(lapse_reasons.MANDATE_ENDS_BEFORE_START)
    if limits is not None and effect.until - effect.since > limits.term * 1000:
        raise LapsedEffect(lapse_reasons.MANDATE_TOO_LONG)
    delegates = select_able_delegates(state, effect)
    if not delegates or len({delegate.person for delegate in delegates}) < len(delegates):
        raise LapsedEffect(lapse_reasons.DELEGATES_INVALID)
    if not has_terms_left(state, effect, [delegate.person for delegate in delegates]):
        raise LapsedEffect(lapse_reasons.TERM_LIMIT_REACHED)
    mandate = Mandate(tuple((delegate.person, delegate.device) for delegate in delegates), effect.since, effect.until)
    record: EpochEntry = {
        "kind": "mandate",
        "parent": effect.parent,
        "delegates": [msgspec.to_builtins(delegate, builtin_types=(bytes,)) for delegate in delegates],
        "since": effect.since,
        "until": effect.until,
    }
    rotation = _advance_terms(state, effect, delegates[0].person)
    rotations = {**state.rotations, effect.parent: rotation.speaking(delegates[0].person)}
    return replace(state, mandates={**state.mandates, effect.parent: mandate}, rotations=rotations), record


def recall_delegate(state: EpochState, number: int, effect: Recall) -> Step:
    """End a person's right to represent the council in a parent council (the mandate), also as a substitute.

    Return the new state, and the change's entry for the signed record of epoch `number`. Raises `LapsedEffect` if the
    person has no mandate.
    """
    mandate = state.mandates.get(effect.parent)
    if mandate is None or effect.person not in dict(mandate.delegates):
        raise LapsedEffect(lapse_reasons.NO_MANDATE)
    record: EpochEntry = {"kind": "recall", "parent": effect.parent, "person": effect.person}
    return _remove_delegate(state, effect.parent, effect.person), record


def _remove_delegate(state: EpochState, parent: bytes, person: bytes) -> EpochState:
    """Return the council's state after removing one of its delegates to a parent council.

    The next delegate in the list, if there is one, then votes for the council.

    parent: the id of the parent council.
    person: the delegate's key.
    """
    mandates = dict(state.mandates)
    rotations = dict(state.rotations)
    remove_delegate(mandates, parent, person)
    if parent in mandates:
        rotations[parent] = rotations[parent].speaking(mandates[parent].delegates[0][0])
    return replace(state, mandates=mandates, rotations=rotations)


def end_mandates(state: EpochState) -> tuple[EpochState, list[EpochEntry]]:
    """End the mandates (rights to represent the council in a parent) of people who can no longer be delegates.

    Return the new state, and the entries for the epoch's record, from which the parent councils learn of the changes.
    """
    effects: list[EpochEntry] = []
    if not state.mandates:
        return state, effects
    eligible = list_eligible_delegates(state)
    for parent, mandate in sorted(state.mandates.items()):
        for person, _ in mandate.delegates:
            if not _is_eligible_until(eligible, person, mandate.until):
                state = _remove_delegate(state, parent, person)
                effects.append({"kind": "recall", "parent": parent, "person": person})
    return state, effects
