"""The next epoch while it is being computed: its state so far, and the entries of its record."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from ...codec import encode
from ...ids import Membership
from ...log.causal_order import CausalOrder
from .. import lapse_reasons
from ..epoch_entry import EpochEntry
from ..federation.mandates import end_mandates
from ..federation.waiting_effects import apply_or_refer, release_after_join, return_unasked
from ..operations.committees import prune_committees
from .door import Permit, permit_endorsed
from .effect_subjects import is_already_in_force
from .record import (
    QUIET_EFFECTS,
    EpochState,
    GoverningOperation,
    LapsedEffect,
    absorb_operations,
    assign_shares,
    prune_offices,
)
from .retractions import Retractions
from .state import DecidedEffect
from .twins import Twins

__all__ = ["MAX_EFFECTS", "MAX_EPOCH_DECISIONS", "EpochDraft"]

MAX_EPOCH_DECISIONS: Final = 96
"""The maximum number of decisions in one epoch. The rest wait for the next epoch, in order."""
MAX_EFFECTS: Final = 64 * 1024
"""The size in bytes of an epoch's encoded effects at which it takes no more decisions. The rest wait for the next."""

_JOINING_EFFECTS: Final = ("admit", "seat", "return")
"""The kinds of changes by which a member or another council's seat joins or returns."""


class EpochDraft:
    """The changes that motions, certificates and own acts have made since the latest epoch, `previous`.

    order: tells which operations knew of which.
    """

    def __init__(self, previous: EpochState, order: CausalOrder) -> None:
        self.previous = previous
        self.order = order
        self.number = previous.number + 1
        self.rules = previous.charter.behaviour
        history = previous.history
        # Postponed operations are processed one by one. Left in the state, all would be absorbed with the first.
        self.state = replace(previous, acts=(), barred=frozenset(), motions={}, history=replace(history, waiting=()))
        self.passive: list[GoverningOperation] = []  # `absorb_passive` adds these to the state.
        self.retractions = Retractions(history.taken_back, order)
        self.turns = list(history.turns)
        self.forgotten_count = history.count - len(history.turns)  # The decisions that `turns` no longer lists.
        self.twins: Twins | None = None  # It is told when motions grow too old.
        self.delayed = {fact.id for fact in history.waiting}
        self.late: dict[bytes, bytes] = {}
        self.fresh: set[Membership] = set()  # Members who join or return in this epoch only count if they agree.
        self.effects: list[EpochEntry] = []
        self.decision_count = self.size = 0
        self.needs_epoch = False

    def apply_permitted(
        self, state: EpochState, permit: Permit, cause: bytes, *, by_ballot: bool, spared: bool = False
    ) -> EpochEntry:
        """Apply an effect that has passed the door, or let it wait. Return its entry, or raise `LapsedEffect`."""

        def apply_now(current: EpochState, effect: DecidedEffect, decided: bytes) -> tuple[EpochState, EpochEntry]:
            # An endorsement applies the effect that has waited for it.
            permitted = permit if effect is permit.effect else permit_endorsed(state, effect)
            return self.retractions.apply_permitted(current, self.number, permitted, decided, spared=spared)

        self.state, entry = apply_or_refer(state, permit.effect, cause, apply_now, by_ballot=by_ballot)
        return entry

    def _apply_released(self, state: EpochState, effect: DecidedEffect, cause: bytes) -> tuple[EpochState, EpochEntry]:
        return self.retractions.apply_permitted(state, self.number, permit_endorsed(self.state, effect), cause)

    def record_decision(self, effect: EpochEntry, cause: bytes, *, is_quiet: bool = False) -> None:
        """Add a decided change to the record of the next epoch, and apply its consequences.

        People who left lose their offices, their places in committees and their mandates.

        effect: the change's entry for the record, such as an admission.
        cause: the id of the operation that completed the decision.
        is_quiet: whether one member can cause it alone, so that it must not add to the age of motions.
        """
        self.record_effects([effect])
        self.needs_epoch = True
        if cause in self.delayed:
            self.late[effect["reason"]] = cause
        if (
            effect["kind"] in _JOINING_EFFECTS
            and self.rules.newcomers_count_only_if_assenting
            and not self.previous.forming
        ):
            self.fresh.add(Membership(effect["seat"]) if effect["kind"] == "seat" else effect["membership"])
        # One member can ask for an endorsement again and again.
        is_quiet = is_quiet or (self.rules.one_door and effect["kind"] == "returned")
        if effect["kind"] not in QUIET_EFFECTS and not is_quiet:
            self.turns.append(self.number)
            if self.twins is not None:
                self.twins.set_first_young(self.find_first_young())
        state = self.state
        # Former members must be out of their offices and committees before the next decision is applied.
        committees = prune_committees(state.members, state.committees)
        state = assign_shares(replace(state, offices=prune_offices(state), committees=committees))
        state, ended = end_mandates(state)
        self.state, returned = return_unasked(state)
        self.record_effects([*ended, *returned])
        if released := release_after_join(self.state, self._apply_released):
            self.state, entry = released
            self.record_decision(entry, cause)

    def record_effects(self, effects: Sequence[EpochEntry]) -> None:
        """Add entries to the record that do not call for an epoch by themselves."""
        self.effects.extend(effects)
        self.size += sum(len(encode(effect)) for effect in effects)

    def build_lapse_record(self, lapse: LapsedEffect, effect: DecidedEffect | None) -> EpochEntry:
        """Return the entry for an effect that has lapsed."""
        return {
            "kind": "lapse",
            "why": lapse_reasons.SAME_DECIDED if is_already_in_force(self.state, effect) else str(lapse),
        }

    def absorb_passive(self) -> None:
        """Add the buffered operations that decide nothing on their own, such as invitations, to the council's state."""
        if self.passive:
            self.state = absorb_operations(self.state, self.passive)
            self.passive = []

    def is_finished(self) -> bool:
        """Return whether this epoch takes no more decisions, because it is full or the rules have changed."""
        has_other_rules = self.state.charter.behaviour != self.rules or not self.rules.decisions_in_sequence
        return self.decision_count >= MAX_EPOCH_DECISIONS or self.size >= MAX_EFFECTS or has_other_rules

    def is_author_on_roll(self, fact: GoverningOperation) -> bool:
        """Return whether an operation's author and device still belong to the council."""
        member = None if fact.membership is None else self.state.members.get(fact.membership)
        return member is not None and fact.author in member.devices

    def find_first_young(self) -> int:
        """Return the lowest `after` of a motion that is not too old."""
        return self.forgotten_count + len(self.turns) - self.state.charter.durations.motion_epochs + 1
