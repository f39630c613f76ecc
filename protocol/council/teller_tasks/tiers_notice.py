"""The time that tellers require of a vote above a middle tier, so that the communes below can answer it (10.2).

A *middle tier* is a member council that has member councils itself. Times are in seconds.
"""

from typing import Final

from ...ids import Membership
from ...time_units import DAY_SECONDS
from ..charter import FEDERATION_NOTICE
from ..epoch.state import EpochState
from ..federation.waiting_effects import has_to_wait
from ..operations.ballot_effects import read_effect
from ..operations.ballots import OpenBallot
from ..operations.kinds import Adopt, CharterChange, Effect, Elect
from ..operations.seats import ElectDelegates, Instruct, Recall
from ..voting.ballot import Ballot
from ..voting.ballot_terms import get_notice_period

__all__ = [
    "TIERS_NOTICE",
    "BallotEffect",
    "compute_ballot_notice",
    "compute_shortest_vote",
    "needs_tiers_notice",
    "waits_for_tiers",
]

TIERS_NOTICE: Final = 5 * DAY_SECONDS
"""The time for a vote to pass one middle tier with the usual notice, and half a day for it to come down.

Lists of members show no deeper tier. With more, a week's vote would be declined by a teller that was off for a night.
"""
BallotEffect = Effect | Elect | ElectDelegates | None


def waits_for_tiers(state: EpochState, effect: BallotEffect = None) -> bool:
    """Return whether a vote of all members with this effect has to last `TIERS_NOTICE`.

    A charter with less than the usual notice has chosen speed, so nothing is required of its votes.
    """
    if state.charter.durations.notice < FEDERATION_NOTICE:
        return False
    has_tiers = any(link.has_seats and state.members[Membership(seat)].has_vote for seat, link in state.seats.items())
    return has_tiers and not _is_exempt(state, effect)


def needs_tiers_notice(state: EpochState, body: OpenBallot) -> bool:
    """Return whether a ballot has to last `TIERS_NOTICE`. Endorsements and the votes of committees never do."""
    return not (body.endorses or body.committee) and waits_for_tiers(state, read_effect(body.effect))


def compute_shortest_vote(state: EpochState, effect: BallotEffect = None) -> int:
    """Return the least time that tellers require of a new vote of all members with this effect."""
    return max(get_notice_period(effect, state.charter), TIERS_NOTICE if waits_for_tiers(state, effect) else 0)


def compute_ballot_notice(state: EpochState, ballot: Ballot) -> int:
    """Return the least time that must be left of a ballot when a teller accepts it."""
    return max(ballot.notice, TIERS_NOTICE if needs_tiers_notice(state, ballot.body) else 0)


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
