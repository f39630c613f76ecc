"""What ends every epoch, after its decisions: old motions lapse, mandates end, and endorsed texts come into force."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from .. import lapse_reasons
from ..epoch_entry import EpochEntry
from ..federation.entry_into_force import release_endorsed
from ..federation.mandates import end_mandates
from ..federation.reviews import apply_second_readings, suspend_reviewer
from ..federation.waiting_effects import return_unasked
from .record import ComposedEpoch, EpochState, seal_epoch

__all__ = ["MAX_LAPSES", "conclude_epoch"]

MAX_LAPSES: Final = 200
"""The maximum number of motions that lapse in one epoch because they are too old. The rest wait for the next."""


def conclude_epoch(
    previous: EpochState, basis: Iterable[bytes], state: EpochState, effects: list[EpochEntry], old: list[bytes]
) -> ComposedEpoch:
    """Finish the next epoch after its decisions were applied, and return its record.

    previous: the state of the latest epoch.
    basis: the ids of the operations on which the new epoch builds.
    state: the council's state after the decisions.
    effects: the changes that they made, as entries for the record.
    old: the ids of the motions that have expired. At most `MAX_LAPSES` of them are dropped in one epoch.
    """
    lapsed = sorted(old)[:MAX_LAPSES]
    effects.extend({"kind": "lapse", "why": lapse_reasons.TOO_OLD, "reason": motion} for motion in lapsed)
    state = replace(state, motions={k: v for k, v in state.motions.items() if k not in lapsed})
    if previous.charter.behaviour.leads_count:
        state = replace(state, had_leads_count=True)
    state, ended = end_mandates(state)
    state, second_readings = apply_second_readings(suspend_reviewer(state), previous.number + 1)
    state, released = release_endorsed(state, previous.number + 1)
    state, returned = return_unasked(state)
    return seal_epoch(previous, basis, [*effects, *ended, *second_readings, *released, *returned], state)
