"""Tell that nothing was decided since the latest epoch, without ordering the operations.

Until the first decision, the roll and the charter are those of that epoch. So while every motion has fewer signers than
it needs there, no order decides anything. Signers are only ever added, so concurrent operations cost nothing extra.
Whatever could change a lead counts as a possible decision.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Final

from ...ids import Membership
from ..federation.seats import absorb_carried_epochs
from ..operations.kinds import Assent, Effect, Erasure, Invite, Move, Request, Uninvite, Withdraw, WithdrawProposal
from .leading_answers import causes_count
from .motions import count_assents
from .state import BallotAcceptance, EffectVote, EpochState, GoverningOperation, Motion
from .twins import compute_twin_key

__all__ = ["SignerTally"]

_NEVER_DECIDING: Final = (BallotAcceptance, Erasure, Invite, Request, Uninvite, WithdrawProposal)


class SignerTally:
    """The members who ever signed each open motion or one of its twins, in the epoch `head` and the later `facts`."""

    def __init__(self, head: EpochState, facts: Iterable[GoverningOperation]) -> None:
        head, carried, needs_epoch = absorb_carried_epochs(head)  # Every epoch begins with this step.
        self.may_decide = bool(head.history.waiting or head.acts or carried or needs_epoch)
        """False if the next epoch certainly has no effects."""
        self._head = head
        self._motions: dict[bytes, tuple[bytes, Effect]] = {}  # The twin key and the effect of each.
        self._signers: dict[bytes, set[Membership | None]] = defaultdict(set)
        self._needed: dict[bytes, int] = {}
        self._unknown_motions: set[bytes] = set()  # Assents to them were not counted.
        for id, motion in head.motions.items():
            key = motion.twin_key or compute_twin_key(motion.effect)
            self._motions[id] = key, motion.effect
            self._signers[key].update(member for member, _ in motion.assents.values())
        for fact in facts:
            self.add(fact)

    def add(self, fact: GoverningOperation) -> None:
        """Count an operation. The order does not matter."""
        body = fact.body
        if isinstance(body, Move):
            self.may_decide |= fact.id in self._unknown_motions
            self._motions[fact.id] = compute_twin_key(body.effect), body.effect
            self._add_signer(fact.id, fact.membership)
        elif isinstance(body, Assent):
            self._add_signer(body.motion, fact.membership)
        elif isinstance(body, Withdraw):  # It can change a lead.
            self.may_decide |= self._head.charter.behaviour.answers_lead or bool(self._head.leads)
        elif isinstance(body, EffectVote):
            self.may_decide |= causes_count(self._head, body.effect)
        else:
            self.may_decide |= type(body) not in _NEVER_DECIDING

    def _add_signer(self, motion: bytes, member: Membership | None) -> None:
        if self.may_decide or motion not in self._motions:
            self._unknown_motions.add(motion)
            return
        key, effect = self._motions[motion]
        if key not in self._needed:  # Assents of absent members can only raise this number.
            self._needed[key] = count_assents(self._head, Motion(motion, self._head.number, effect, {})).needed
        self._signers[key].add(member)
        self.may_decide = len(self._signers[key]) >= self._needed[key] or causes_count(self._head, effect)
