"""Whether a federation can still decide, how many communes it can lose, and which repairs could pass.

"Can" means: if all who still answer agree. Only the federation's log is read, so every node gives the same answer.
"""

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final, Literal

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.referrals import may_ballot_accept
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.queries.federation.quiet_seats import list_missing_seats, list_quiet_seats
from folkmoot.views.queries.federation.unheard_seats import list_believable_epochs
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import can_decide_while_forming
from folkmoot_protocol.council.epoch.state import EpochState
from folkmoot_protocol.council.operations.kinds import CharterChange, Remove
from folkmoot_protocol.council.operations.seats import Believe, Suspend
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_shortest_vote
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES
from folkmoot_protocol.time_units import DAY_SECONDS

Seats = frozenset[bytes]
SeatDecision = Believe | Suspend | Remove | CharterChange

_EXTRA_DAYS: Final = 2
"""Added to the notice, which only begins when the tellers get the ballot."""


@dataclass(frozen=True)
class FederationMargin:
    """A federation's seats that have a vote, by whether they answer.

    quiet: those that seem dormant. This is only evidence: they can come back.
    unheard: those whose answers do not count until their new tellers are believed.
    speaking: those with a delegate in office.
    missing: others whose members have not answered lately. They may have voted no, so they are expected to answer.
    rescued: the unheard ones whose new tellers a ballot accepts without an endorsement.
    """

    state: EpochState
    voting: Seats
    quiet: Seats
    unheard: Seats
    speaking: Seats
    missing: Seats
    rescued: Seats = frozenset()

    @property
    def observed(self) -> "FederationMargin":
        """The margin if the missing seats go on giving no answer."""
        return replace(self, quiet=self.quiet | self.missing, missing=frozenset())

    @property
    def at_best(self) -> "FederationMargin":
        """The margin if the quiet seats come back. Silence is only evidence, so this decides what is offered."""
        return replace(self, quiet=frozenset())

    @property
    def answering(self) -> Seats:
        """The seats from which a yes can be expected, and would count."""
        return self.voting - self.quiet - self.unheard

    @cached_property
    def in_person(self) -> frozenset[bytes]:
        """The members with a vote who are people, not councils."""
        return frozenset(self.state.list_voters().keys() - self.state.seats.keys())

    @property
    def needed(self) -> int:
        """How many seats an ordinary decision takes, if they have enough people."""
        rule = self.state.charter.endorsement
        total = len(self.voting)
        if rule is None:
            return max(0, self._count_needed_delegates("adoption") - len(self.in_person))
        return max(rule.threshold.needed(total), total // 2 + 1)

    @property
    def decides(self) -> bool:
        """Whether enough seats answer for an ordinary decision, or for a yes to a parent's question.

        Only the latter is possible while `missing_members` is positive.
        """
        rule = self.state.charter.endorsement
        yes = self.answering
        if rule is None:
            return self.has_delegates("adoption")
        return len(yes) >= self.needed and rule.threshold.met(self.count_people(yes), self.count_people(self.voting))

    @property
    def missing_members(self) -> int:
        """How many more members it needs before its own ordinary decisions are accepted."""
        return self.state.charter.size.min - len(self.state.members) if self.state.forming else 0

    @property
    def spare(self) -> int:
        """How many more seats can fall silent, even the largest. Negative if ordinary decisions fail already."""
        if not self.decides:
            return min(-1, len(self.answering) - self.needed)
        largest = sorted(self.answering, key=lambda seat: -(self.state.seats[seat].people or 1))

        def fails_without(count: int) -> bool:
            return not replace(self, quiet=self.quiet.union(largest[:count])).decides

        # Losing a further seat never helps, so the first failure can be found by bisection.
        return bisect_left(range(1, len(largest) + 1), True, key=fails_without)

    @property
    def repairs(self) -> list[bytes]:
        """The unheard seats to believe and the quiet ones to suspend, in an order in which each can pass."""
        return [seat for seat, _ in self._iterate_repairs()]

    @property
    def lock(self) -> Literal["unheard", "quiet"] | None:
        """Why no repair leads to decisions again, or None. `quiet` ends if the quiet seats return,
        `unheard` does not.
        """
        if self._recovers():
            return None
        return "quiet" if self.at_best._recovers() else "unheard"

    def is_locked_by_rescue(self, seats: Seats, by_ballot: Seats = frozenset()) -> bool:
        """Return whether the federation works, but would be locked if these seats replaced their tellers
        by signatures.

        by_ballot: those of them whose new tellers a ballot would accept. A rescue that loses an epoch needs more.
        """
        unheard = self.unheard | (seats & self.voting - self.quiet)
        rescued = replace(self, unheard=unheard, rescued=self.rescued | (by_ballot & unheard))
        return self._recovers() and not rescued._recovers()

    def count_people(self, seats: Seats) -> int:
        """Return the weight of these seats in an endorsement."""
        return sum(self.state.seats[seat].people or 1 for seat in seats)

    def has_delegates(self, matter: str) -> bool:
        """Return whether a ballot of the delegates can pass. An unheard seat keeps its delegate,
        but gets no new one.
        """
        seats = self.answering | (self.unheard & self.speaking)
        return len(seats) + len(self.in_person) >= self._count_needed_delegates(matter)

    def can_decide_on(self, seat: bytes, *, believes: bool) -> bool:
        """Return whether a decision about this seat can pass in any way."""
        return self._can_endorse(seat, believes=believes) or (believes and self._can_vote_on_rescue(seat))

    def needs_rescue_ballot(self, seat: bytes) -> bool:
        """Return whether a ballot can accept this seat's new tellers, while too few answer to endorse a motion."""
        return self._can_vote_on_rescue(seat) and not self._can_endorse(seat, believes=True)

    def _can_vote_on_rescue(self, seat: bytes) -> bool:
        if seat not in self.rescued or self.state.forming:
            return False
        charter = self.state.charter
        voters = len(self.voting) + len(self.in_person)
        # Unless the tellers tolerate a liar, the share for admissions also holds in a ballot.
        tolerates_liar = TELLER_PROFILES[self.state.profile].f > 0
        signatures = 0 if tolerates_liar else charter.thresholds["admission"].needed(voters)
        needed = max(charter.ballots.quorum.needed(voters), voters // 2 + 1, signatures)
        return len(self.answering | (self.unheard & self.speaking)) + len(self.in_person) >= needed

    def _can_endorse(self, seat: bytes, *, believes: bool) -> bool:
        """Return whether a decision about this seat can pass, as `endorsement_consent.is_endorsed` counts."""
        charter = self.state.charter
        if not self.has_delegates("admission" if believes else "removal"):
            return False
        if charter.endorsement is None or not charter.behaviour.delegates_only_propose:
            return True
        yes = len(self.answering - {seat})
        others = len(self.voting - {seat})
        if yes == others and believes:
            return True
        is_met = yes == others or charter.endorsement.threshold.met(yes, others)
        return is_met and 2 * len(self.answering) > len(self.voting)

    def _count_needed_delegates(self, matter: str) -> int:
        charter = self.state.charter
        voters = len(self.voting) + len(self.in_person)
        by_motion = charter.thresholds[matter].needed(voters)
        by_ballot = charter.ballots.quorum.needed(voters)
        return min(by_motion, max(by_ballot, 1 if matter == "adoption" else voters // 2 + 1))

    def _iterate_repairs(self) -> Iterator[tuple[bytes, "FederationMargin"]]:
        """Yield each repair with the margin after it. A belief is never harder than a suspension,
        so those come first, beginning with the ones that need no endorsement.
        """
        margin = self
        for seat in (*sorted(self.rescued), *sorted(self.unheard - self.rescued), *sorted(self.quiet)):
            if margin.can_decide_on(seat, believes=seat in self.unheard):
                voting = margin.voting - (self.quiet & {seat})
                margin = replace(margin, voting=voting, quiet=margin.quiet - {seat}, unheard=margin.unheard - {seat})
                yield seat, margin

    def _recovers(self) -> bool:
        return self.decides or any(margin.decides for _, margin in self._iterate_repairs())


def assess_federation(service: CouncilSource, parent: Council, present: bytes = b"") -> FederationMargin | None:
    """Return a federation's margin, or None if no seat has a vote.

    present: a seat that is known not to be dormant, because its delegate is asking.
    """
    head = parent.head
    now = service.clock()
    voters = head.list_voters() if head.seats else {}
    if not (voting := frozenset(head.seats.keys() & voters.keys())):
        return None
    beliefs = [Believe(seat, epoch) for seat in voting for epoch in list_believable_epochs(parent, seat)]
    unheard = frozenset[bytes](one.seat for one in beliefs)
    rescued = frozenset[bytes](one.seat for one in beliefs if may_ballot_accept(parent, one))
    speaking = frozenset(id for id, one in voters.items() if one.devices and one.seat and one.seat.speaks(now))
    quiet = (voting & list_quiet_seats(parent, now)) - unheard - {present}
    missing = (voting & list_missing_seats(parent)) - unheard - quiet if head.refers else frozenset()
    return FederationMargin(head, voting, quiet, unheard, speaking, missing, rescued)


def takes_rescue_ballot(parent: Council, margin: FederationMargin | None, effect: SeatDecision) -> bool:
    """Return whether an effect accepts a rescue that a ballot can accept, and that too few are left to endorse."""
    if margin is None or not isinstance(effect, Believe):
        return False
    return margin.needs_rescue_ballot(effect.seat) and may_ballot_accept(parent, effect)


def suggest_ballot_days(parent: Council, effect: SeatDecision) -> int:
    """Return how many days a ballot on an effect should last."""
    return compute_shortest_vote(parent, effect) // DAY_SECONDS + _EXTRA_DAYS


def find_way(parent: Council, margin: FederationMargin, effect: SeatDecision) -> Literal["motion", "ballot"] | None:
    """Return how the delegates can get an effect decided, or None if it would fail even with the quiet seats.

    A ballot takes longer, but needs fewer delegates, counts the seat concerned, and lets communes without one instruct.
    It can also accept a rescue without an endorsement.
    """
    if takes_rescue_ballot(parent, margin, effect):
        return "ballot"
    head = parent.head
    seat = b""
    if isinstance(effect, CharterChange):
        can_pass = margin.decides and margin.has_delegates("charter")
    else:
        seat = effect.membership if isinstance(effect, Remove) else effect.seat
        # A ballot may accept another of the seat's epochs, which does not help this one.
        can_pass = replace(margin, rescued=frozenset()).can_decide_on(seat, believes=isinstance(effect, Believe))
    if not can_pass and margin.quiet:
        return find_way(parent, margin.at_best, effect)
    if not can_pass or (isinstance(effect, Remove) and len(head.members) <= parent.charter.size.min):
        return None
    signers = (margin.speaking - margin.quiet - {seat}) | margin.in_person
    has_signers = len(signers) >= preview_assent_count(parent, effect).needed
    if head.forming:  # It can open no ballot.
        return "motion" if has_signers and can_decide_while_forming(parent.charter, effect) else None
    return "motion" if has_signers else "ballot"
