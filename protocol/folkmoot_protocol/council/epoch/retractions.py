"""Handle withdrawn proposals and invitations, and erased texts, under version `folkmoot/3` of the rules.

A withdrawal stops a decision only if it was known when the decision was made, or when the ballot was opened. So an
author cannot single-handedly undo what everyone is voting on or has just decided.
"""

from collections.abc import Mapping
from dataclasses import replace

from ...ids import Membership
from ...log.causal_order import CausalOrder
from ..epoch_entry import EpochEntry
from ..operations.kinds import Admit, Adopt, Choose, Erasure, Invite, Uninvite, WithdrawProposal
from .door import Permit
from .effects import apply_permitted
from .record import EpochState, GoverningOperation

__all__ = ["Retractions", "can_withdraw_invitation"]


def can_withdraw_invitation(
    state: EpochState, invitation: bytes, inviter: Membership | None, member: Membership | None
) -> bool:
    """Return whether a member's withdrawal of an invitation has an effect.

    Under rules with a door, only its author's has, unless she has left or decided the admission alone as the founder.
    """
    if not state.charter.behaviour.one_door or inviter == member or inviter not in state.members:
        return True
    return invitation in state.invitations and state.invitations[invitation].decided


class Retractions:
    """The withdrawals of proposals, invitations and texts that the next epoch has to take into account.

    known: the earlier withdrawals: (type, id) of what was withdrawn -> the operations that withdrew it.
    notice: tells which operations build on which.
    """

    def __init__(self, known: Mapping[tuple[str, bytes], tuple[bytes, ...]], notice: CausalOrder) -> None:
        self._earlier = known
        self._notice = notice
        self._added: dict[tuple[str, bytes], list[bytes]] = {}
        self._inviters: dict[bytes, Membership | None] = {}  # Of new invitations, which the state may still lack.

    @property
    def known(self) -> dict[tuple[str, bytes], tuple[bytes, ...]]:
        """The earlier withdrawals together with the new ones."""
        return {**self._earlier, **{key: self._list_operations(key) for key in self._added}}

    def _list_operations(self, key: tuple[str, bytes]) -> tuple[bytes, ...]:
        return (*self._earlier.get(key, ()), *self._added.get(key, ()))

    def note(self, state: EpochState, fact: GoverningOperation) -> bool:
        """Record an operation if it withdraws a proposal or an invitation, or erases a text. Ignore all others.

        Return False for a withdrawal that has no effect, and True in every other case.
        """
        body = fact.body
        if isinstance(body, WithdrawProposal):
            if body.proposal in state.adopted:
                return False  # An adopted text cannot be withdrawn.
            self._add("proposal", body.proposal, fact.id)
        elif isinstance(body, Invite | Choose):
            self._inviters[fact.id] = fact.membership
        elif isinstance(body, Uninvite):
            known = state.invitations.get(body.invitation)
            inviter = self._inviters.get(body.invitation) if known is None else known.inviter
            if not can_withdraw_invitation(state, body.invitation, inviter, fact.membership):
                return False
            self._add("invitation", body.invitation, fact.id)
        elif isinstance(body, Erasure):
            self._add("text", body.operation, fact.id)
        return True

    def _add(self, kind: str, target: bytes, operation: bytes) -> None:
        self._added.setdefault((kind, target), []).append(operation)

    def _is_unknown_retraction(self, kind: str, target: bytes, decision_id: bytes) -> bool:
        """Return whether a proposal, invitation or text was withdrawn without the deciding members knowing of it.

        kind: `proposal`, `invitation` or `text`.
        target: its id.
        decision_id: the operation that completed the decision, or the ballot that asked about it.
        """
        retractions = self._list_operations((kind, target))
        return bool(retractions) and not self._notice.known(decision_id, retractions)

    def apply_permitted(
        self, state: EpochState, number: int, permit: Permit, decided: bytes, *, spared: bool = False
    ) -> tuple[EpochState, EpochEntry]:
        """Apply a change that has passed the door, such as admitting someone, to the council's state.

        The change applies even if its proposal or invitation was withdrawn, provided that those who decided did not
        know that. Return the new state, and the description of the change that goes into the record of the next epoch.

        number: the number of that epoch.
        decided: the operation that completed the decision: the last supporter's signature under a motion, or the
            ballot.
        spared: whether the proposed text stayed readable although its author erased it.
        """
        effect = permit.effect
        if isinstance(effect, Adopt):
            after, entry = apply_permitted(self._restore_text(state, effect, decided, spared), number, permit)
            return replace(after, own_erased=state.own_erased), entry
        if isinstance(effect, Admit) and effect.request in state.requests:
            invitation = state.requests[effect.request][0]
            if self._is_unknown_retraction("invitation", invitation, decided):
                return _apply_admission(state, number, permit, invitation)
        return apply_permitted(state, number, permit)

    def _restore_text(self, state: EpochState, effect: Adopt, decision_id: bytes, spared: bool) -> EpochState:
        """Return `state` without the withdrawal and the erasure of a text, as far as they cannot stop its adoption."""
        own_erased = state.own_erased
        if effect.proposal in state.adopted or self._is_unknown_retraction("proposal", effect.proposal, decision_id):
            state = replace(state, withdrawn=state.withdrawn - {effect.proposal})
        if spared and self._is_unknown_retraction("text", effect.version, decision_id):
            state = replace(state, own_erased=frozenset(erased for erased in own_erased if erased[0] != effect.version))
        return state


def _apply_admission(
    state: EpochState, number: int, permit: Permit, invitation: bytes
) -> tuple[EpochState, EpochEntry]:
    """Admit an applicant whose invitation was withdrawn without the knowledge of the members who decided on it.

    The invitation stays withdrawn for everyone else. Return the council's new state, and the description of the
    admission that goes into the record of its next epoch.

    number: the number of that epoch.
    """
    original = state.invitations[invitation]
    state = replace(state, invitations={**state.invitations, invitation: replace(original, withdrawn=False)})
    state, record = apply_permitted(state, number, permit)
    used = replace(state.invitations[invitation], withdrawn=original.withdrawn)
    return replace(state, invitations={**state.invitations, invitation: used}), record
