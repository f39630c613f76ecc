"""The time that tellers require of a vote above a middle tier, so that the communes below can answer it (10.2).

A *middle tier* is a member council that has member councils itself. Times are in seconds.
"""

from ...ids import Membership
from ..charter import FEDERATION_NOTICE, TIERS_NOTICE
from ..core import CoreCouncil
from ..epoch.state import EpochState
from ..federation.carried_epochs import CarriedEpochPool
from ..federation.waiting_effects import has_to_wait
from ..operations.ballot_effects import read_effect
from ..operations.ballots import OpenBallot
from ..operations.kinds import Adopt, CharterChange, Effect, Elect
from ..operations.seats import ElectDelegates, Instruct, Recall
from ..voting.ballot import Ballot
from ..voting.ballot_terms import get_notice_period

__all__ = ["BallotEffect", "compute_ballot_notice", "compute_shortest_vote", "needs_tiers_notice", "waits_for_tiers"]

BallotEffect = Effect | Elect | ElectDelegates | None


def waits_for_tiers(council: CoreCouncil, effect: BallotEffect = None) -> bool:
    """Return whether a vote of all members with this effect has to last `TIERS_NOTICE`.

    A charter with less than the usual notice has chosen speed, so nothing is required of its votes.
    """
    if council.charter.durations.notice < FEDERATION_NOTICE:
        return False
    return _has_middle_tier(council) and not _is_exempt(council.head, effect)


def needs_tiers_notice(council: CoreCouncil, body: OpenBallot) -> bool:
    """Return whether a ballot has to last `TIERS_NOTICE`. Endorsements and the votes of committees never do."""
    return not (body.endorses or body.committee) and waits_for_tiers(council, read_effect(body.effect))


def compute_shortest_vote(council: CoreCouncil, effect: BallotEffect = None) -> int:
    """Return the least time that tellers require of a new vote of all members with this effect."""
    return max(get_notice_period(effect, council.charter), TIERS_NOTICE if waits_for_tiers(council, effect) else 0)


def compute_ballot_notice(council: CoreCouncil, ballot: Ballot) -> int:
    """Return the least time that must be left of a ballot when a teller accepts it."""
    return max(ballot.notice, TIERS_NOTICE if needs_tiers_notice(council, ballot.body) else 0)


def _has_middle_tier(council: CoreCouncil) -> bool:
    """Return whether a member council with a vote has a seat in the last list of members that it has shown.

    A new list alone causes no epoch here, so the copied epochs that wait for one count too.
    """
    head = council.head
    for seat, applied in head.seats.items():
        waiting = council.pending().carried.get(seat, CarriedEpochPool()).onwards(applied, head.believed.get(seat))
        latest = waiting[-1][0] if waiting else applied
        if latest.has_seats and head.members[Membership(seat)].has_vote:
            return True
    return False


def _is_exempt(state: EpochState, effect: BallotEffect) -> bool:
    """Return whether an effect waits for the communes' approval, or really instructs or recalls a delegate.

    An opener can attach an effect that changes nothing to any title, so its kind alone is not enough.
    """
    match effect:
        case None | Elect():
            return False
        case Instruct():
            return effect.parent in state.parents
        case Recall():
            return effect.parent in state.mandates and effect.person in dict(state.mandates[effect.parent].delegates)
        case Adopt() | CharterChange() | ElectDelegates():
            return state.refers
    return has_to_wait(state, effect, by_ballot=True)
