"""Weigh motions and ballots against the latest decisions on their subjects, from the rules `folkmoot/3` on.

Of two decisions about one subject, the later one wins if its authors knew of the other. If neither knew of the other,
the one with more supporters wins.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from ...ids import Membership
from ...log.causal_order import CausalOrder
from .decision_history import SettledSubject
from .effect_subjects import EffectSubject, list_settled_subjects, list_subjects
from .motions import MotionCount
from .record import EpochState
from .state import DecidedEffect, ProposedEffect

__all__ = ["RivalDecisions", "count_against_rivals"]


class RivalDecisions:
    """The latest decision on each subject, while the next epoch is computed.

    settled: those of the latest epoch. They are copied.
    """

    def __init__(self, settled: Mapping[EffectSubject, SettledSubject], order: CausalOrder) -> None:
        self.settled = dict(settled)
        self._order = order

    def list_decisions(self, effect: ProposedEffect | DecidedEffect) -> Iterator[SettledSubject]:
        """Yield the latest decisions on the subjects of an effect."""
        return (self.settled[subject] for subject in list_subjects(effect) if subject in self.settled)

    def support_motion(self, motion: bytes, member: Membership) -> None:
        """Add a supporter to the decision that the motion with this id made."""
        for subject, last in self.settled.items():
            if last.motion == motion:
                self.settled[subject] = replace(last, people=last.people | {member})

    def support_effect(self, effect: ProposedEffect | DecidedEffect, encoded: bytes, member: Membership) -> None:
        """Add a supporter to the decisions that had this effect, whose normalized form is `encoded`."""
        for subject in list_settled_subjects(effect):
            last = self.settled.get(subject)
            if last is not None and last.wish == encoded:
                self.settled[subject] = replace(last, people=last.people | {member})

    def list_unbeaten(
        self, state: EpochState, effect: ProposedEffect | DecidedEffect, supporters: int
    ) -> Iterator[tuple[bytes, int]]:
        """Yield the decisions on an effect's subjects that have at least so many supporters.

        Each is the id of the operation that completed it, and the number of its supporters.
        """
        counts = ((last.by, _count_supporters(state, last)) for last in self.list_decisions(effect))
        return ((by, count) for by, count in counts if count >= supporters)

    def is_ballot_outvoted(
        self, state: EpochState, ballot: bytes, voters: int, effect: ProposedEffect | DecidedEffect, encoded: bytes
    ) -> bool:
        """Return whether a conflicting decision, made after a ballot opened, overrides the ballot's result.

        It does if it has at least as many supporters as the ballot has voters. If two ballots have the same number of
        votes, the one that was opened with knowledge of the other wins, whichever ended first.

        encoded: the normalized form of the effect that the ballot would have.
        """
        for last in self.list_decisions(effect):
            if not last.overrides_ballots or last.wish == encoded or self._order.knows(ballot, last.by):
                continue
            is_later = last.motion in state.decided and self._order.knows(ballot, last.motion)
            if voters + is_later <= _count_supporters(state, last):
                return True
        return False


def _count_supporters(state: EpochState, decision: SettledSubject) -> int:
    """Return how many people support a decision. From the rules `folkmoot/4` on, those who have left do not count."""
    if state.charter.behaviour.supporters_must_be_members:
        return len(decision.people & state.members.keys())
    return len(decision.people)


def count_against_rivals(count: MotionCount, rivals: Iterable[tuple[int, MotionCount]]) -> MotionCount:
    """Return a motion's count with the number of supporters that it needs to override competing decisions too.

    If that would be more than there are, only the assents that knew of the decision are counted.

    rivals: for each such decision, the number of its supporters, and the count of the assents that knew of it.
    """
    needed = count.needed
    unaware = frozenset[Membership]()
    for supporters, informed in rivals:
        enough = min(supporters + 1, len(count.yes) + informed.needed - len(informed.yes))
        if enough > max(count.needed, len(count.yes)):
            needed = max(needed, enough)
            unaware = unaware | (count.yes - informed.yes)
            if enough > count.of:
                return replace(informed, unaware=unaware)
    return replace(count, needed=needed, met=False, lacks_shares=False, unaware=unaware) if unaware else count
