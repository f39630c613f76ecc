"""Tell when a teller has to ask for the members' answers to a question from above to be counted again (7.14).

These are duties, so a later release can change them. The node knows which questions are open above, and signs.
"""

from typing import Final

from ...time_units import DAY_MS
from ..core import CoreCouncil
from ..voting.ballot import Ballot
from .proposed_closes import ATTENDANCE_PERIOD, get_latest_end

__all__ = ["can_still_count", "compute_closing_time", "compute_recount_delay", "is_recount_due", "is_tally_due"]

_SHORTEST_DELAY: Final = 1_000


def compute_closing_time(council: CoreCouncil, ballot: Ballot) -> int:
    """Return until when the members below can answer a ballot of `council` with lists, in ms.

    Its length is taken from its tellers. The opener's own time could move the closing time beyond the deadline, and
    only serves until enough of them have accepted it.
    """
    accepted: dict[bytes, int] = {}
    for id, (teller, _) in ballot.accepts.items():
        accepted[teller] = min(council.time_of(id), accepted.get(teller, council.time_of(id)))
    start = min(sorted(accepted.values())[ballot.profile.f :], default=council.time_of(ballot.id))
    length = ballot.body.deadline - start
    return ballot.body.deadline - min(DAY_MS, length // 4)


def compute_recount_delay(deadline: int, now: int) -> int:
    """Return how long a teller lets operations arrive that are on their way at the time `now`, in ms."""
    return max(_SHORTEST_DELAY, min(ATTENDANCE_PERIOD, (deadline - now) // 4))


def can_still_count(ballot: Ballot, now: int) -> bool:
    """Return whether a running ballot above can still take a council's answer, if need be in overtime."""
    return now < ballot.current.deadline or (now < get_latest_end(ballot) and not ballot.current.closes)


def is_recount_due(council: CoreCouncil, parent: bytes, ballot: bytes) -> bool:
    """Return whether a count would change the lead on a question, or has to keep its answers from growing too old."""
    return council.charter.behaviour.tellers_recount and council.fold.unabsorbed.preview().needs_recount(parent, ballot)


def is_tally_due(council: CoreCouncil, parent: bytes, ballot: bytes, teller: bytes) -> bool:
    """Return whether the teller with this key has to ask for the tally of a question whose closing time has passed."""
    if not council.charter.behaviour.answers_tallied:
        return False
    preview = council.fold.unabsorbed.preview()
    return not preview.is_request_waiting(parent, ballot, teller) and preview.has_new_tally(parent, ballot)
