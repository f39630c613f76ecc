"""Compute the next epoch under the rules `folkmoot/1` and `/2`. All later rules use `decision_sequence.py`.

Everything is checked against the roll and the charter of the previous epoch. The next epoch applies everything that
was decided in its past, in a fixed order:

1. members' own acts: revocations, departures and enrolments of devices, then changes of nodes and absences in the order
   in which earlier epochs and this one first included them;
2. the epochs that were copied into the log from the councils with a seat in this one;
3. ballots whose result the tellers signed, by id;
4. motions whose supporters meet the charter's exact threshold, by the class of their effect, then by the number of
   supporters, then by id;
5. motions that lapse because they are too old.

A decision takes effect at most once. If it no longer fits what it was to change, it lapses, and the epoch records why.
A motion that is too old has no effect any more, however many assents arrive later.
"""

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from .. import lapse_reasons
from ..epoch_entry import EpochEntry, add_cause
from ..federation.seats import absorb_carried_epochs
from ..operations.kinds import Absent, EnrolDevice, Leave, Return, RevokeDevice
from .committees import apply_committee_decision
from .conclusion import conclude_epoch
from .door import permit_under_first_rules
from .effects import apply_permitted
from .motions import FORMING_EFFECTS, is_stale, limit_motions, list_due_motions
from .own_acts import apply_own_act
from .record import ComposedEpoch, Decision, EpochState, GoverningOperation, LapsedEffect

__all__ = ["MAX_ACTS", "MAX_DECISIONS", "compose_epoch"]

MAX_ACTS: Final = 48
"""The maximum number of changes to members' own status, such as leaving, in one epoch. The rest wait for the next."""
MAX_DECISIONS: Final = 32
"""The maximum number of ballots with a signed result that one epoch applies. The rest wait for the next."""

# Revocations come first, so that a revoked device cannot act once more in the same epoch.
_ACT_ORDER: Final[dict[type, int]] = {RevokeDevice: 0, Leave: 1, EnrolDevice: 2}


def compose_epoch(previous: EpochState, absorbed: EpochState, basis: Iterable[bytes]) -> ComposedEpoch | None:
    """Return the record of the next epoch, or None if it would decide nothing.

    Raises `UnknownRules` if it would adopt a charter with rules that this program does not know.

    absorbed: the state that `absorb_operations` returns for `previous` and the new operations that the epoch includes.
    basis: the ids of the operations on which it builds.
    """
    state = absorbed
    effects: list[EpochEntry] = []
    # The sort is stable: acts of equal rank keep their order, so that causes precede their consequences.
    acts = sorted(absorbed.acts, key=lambda fact: _ACT_ORDER.get(type(fact.body), len(_ACT_ORDER)))
    deferred_acts: list[GoverningOperation] = []
    for fact in acts:
        if len(effects) == MAX_ACTS or (previous.forming and isinstance(fact.body, Absent | Return)):
            deferred_acts.append(fact)
            continue
        state, effect = apply_own_act(state, fact)
        if effect is not None:
            effects.append(add_cause(effect, reason=fact.id))
    state = replace(state, acts=tuple(deferred_acts))
    state, carried, is_urgent = absorb_carried_epochs(state)
    effects.extend(carried)
    for ballot, (certificate, decision) in sorted(absorbed.decisions.items())[:MAX_DECISIONS]:
        rest = {k: v for k, v in state.decisions.items() if k != ballot}
        accepted = {k: v for k, v in state.accepted.items() if k != ballot}
        state = replace(state, decisions=rest, decided=state.decided | {ballot}, accepted=accepted)
        state, effect = _apply_decision(state, previous, decision)
        # An instruction's entry keeps the id of the other council's ballot. `record` still identifies this ballot.
        named_ballot = effect.get("ballot", ballot)
        effects.append(add_cause(effect, ballot=named_ballot, record=decision.record, reason=certificate))
    for motion, count in limit_motions(list_due_motions(absorbed)):
        state = replace(state, motions={k: v for k, v in state.motions.items() if k != motion.id})
        try:
            state, effect = apply_permitted(state, previous.number + 1, permit_under_first_rules(motion.effect))
        except LapsedEffect as lapse:
            effect = {"kind": "lapse", "why": str(lapse)}
        effects.append(add_cause(effect, reason=motion.id, assents=list(count.assents)))
    if len(effects) == len(carried) and not is_urgent:
        return None
    expired = [motion.id for motion in state.motions.values() if is_stale(previous, motion)]
    return conclude_epoch(previous, basis, state, effects, expired)


def _apply_decision(state: EpochState, previous: EpochState, decision: Decision) -> tuple[EpochState, EpochEntry]:
    """Apply the change that follows from a ballot's signed result, such as an admission, if it is still possible.

    Return the new state, and the change's entry for the council's signed record: its `kind` is "lapse" if it is no
    longer possible, and "decision" if the ballot has none.
    """
    if decision.opened < previous.replaced:
        return state, {"kind": "lapse", "why": lapse_reasons.TELLERS_REPLACED}
    if decision.effect is None and decision.committee is None:
        return state, {"kind": "decision"}
    if previous.forming and not isinstance(decision.effect, FORMING_EFFECTS):
        return state, {"kind": "lapse", "why": lapse_reasons.COUNCIL_FORMING}
    try:
        if decision.committee is not None:
            return apply_committee_decision(state, decision.ballot, decision.committee, decision.opened)
        assert decision.effect is not None
        return apply_permitted(state, previous.number + 1, permit_under_first_rules(decision.effect))
    except LapsedEffect as lapse:
        return state, {"kind": "lapse", "why": str(lapse)}
