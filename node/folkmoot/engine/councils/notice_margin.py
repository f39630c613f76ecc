"""The time that a new ballot is given to reach its tellers.

Tellers measure the charter's notice from when a ballot reaches them, since its opener could backdate it.
"""

from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.core import CoreCouncil
from folkmoot_protocol.council.teller_tasks.tiers_notice import BallotEffect, compute_shortest_vote
from folkmoot_protocol.time_units import DAY_SECONDS


def get_notice_margin(charter: Charter) -> int:
    """Return the seconds to add to a notice period: a day if there are several tellers, since some may be off."""
    return DAY_SECONDS if charter.profile().n > 1 else 0


def compute_safe_span(council: CoreCouncil, effect: BallotEffect) -> int:
    """Return the seconds that a new vote of all members needs: its shortest time, and the margin."""
    return compute_shortest_vote(council, effect) + get_notice_margin(council.charter)
