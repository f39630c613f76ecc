"""Apply members' own acts to the next epoch, within the limits that keep one member from filling it (7.12)."""

from collections import Counter
from dataclasses import replace
from typing import Final

from ...ids import Membership
from ..operations.kinds import Absent, EnrolDevice, EnrolProgram, Leave, Return, RevokeDevice
from .draft import MAX_EFFECTS, EpochDraft
from .own_acts import apply_own_act
from .postponed_acts import PostponedActs
from .record import EpochState, GoverningOperation

__all__ = ["MAX_ACTS_EACH", "ActQueue"]

MAX_ACTS_EACH: Final = 8
"""The maximum number of changes of one kind that a member can make to their own status in one epoch.

This stops one member from filling an epoch. Revocations of devices and leaving are exempt. The member's later changes
are postponed too, since an earlier operation could otherwise bring back a node that they have revoked.
"""


class ActQueue:
    """The own acts that are applied to `draft`, and those that have to wait."""

    def __init__(self, draft: EpochDraft) -> None:
        self._draft = draft
        self._postponed_acts = PostponedActs(draft.previous.acts)
        self._barred: set[tuple[Membership, bytes]] = set()  # In addition to those of the latest epoch.
        self._acts: Counter[tuple[Membership, type]] = Counter()
        self._postponed_members: set[Membership] = set()  # Their further acts wait for the next epoch.

    def add(self, fact: GoverningOperation) -> None:
        """Apply an act, or postpone it."""
        if self._must_wait(fact):
            self._postponed_acts.add(fact)
        else:
            self._apply_own_act(fact)

    def retry(self) -> None:
        """Apply the postponed acts that no longer have to wait."""
        for fact, is_delayed in self._postponed_acts.take(self._must_wait):
            if is_delayed:
                self._draft.delayed.add(fact.id)
            self._apply_own_act(fact)

    def complete_state(self) -> EpochState:
        """Return the draft's state with the postponed acts and the barred devices."""
        barred = self._draft.previous.barred | self._barred if self._barred else self._draft.previous.barred
        return replace(self._draft.state, acts=self._postponed_acts.freeze(), barred=barred)

    def _must_wait(self, fact: GoverningOperation) -> bool:
        """Return whether an act is postponed. If it exceeds `MAX_ACTS_EACH`, so are the member's later ones."""
        member = fact.membership
        assert member is not None
        is_exempt = isinstance(fact.body, RevokeDevice | Leave)
        is_on_hold = self._draft.state.forming and isinstance(fact.body, Absent | Return)
        if not is_exempt and self._acts[member, type(fact.body)] == MAX_ACTS_EACH:
            self._postponed_members.add(member)
        return is_on_hold or self._draft.size >= MAX_EFFECTS or (not is_exempt and member in self._postponed_members)

    def _apply_own_act(self, fact: GoverningOperation) -> None:
        body, member = fact.body, fact.membership
        assert member is not None
        if isinstance(body, EnrolDevice | EnrolProgram):
            key = body.membership, body.device
            if key in self._barred or key in self._draft.previous.barred:
                return
        if isinstance(body, Leave) and len(self._draft.state.members) == 2:
            self._draft.absorb_passive()  # Earlier choices must not count as those of the only member.
        state, effect = apply_own_act(self._draft.state, fact)
        if state.barred:  # Left in the state, all would be copied for each further one.
            self._barred |= state.barred
            state = replace(state, barred=frozenset())
        self._draft.state = state
        if effect is not None:
            self._acts[member, type(body)] += 1
            self._draft.record_decision({**effect, "reason": fact.id}, fact.id)
