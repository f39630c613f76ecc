"""Count the tiers of a federation."""

from typing import Final

from node.engine.councils.visitor_view import CouncilSource
from protocol.council.council import Council
from protocol.time_units import DAY_MS

TIER_VOTE_MS: Final = 7 * DAY_MS
"""The time that a vote needs above the second tier: a middle tier's own vote takes four and a half days of it."""


def count_tiers(service: CouncilSource, council: Council) -> int:
    """Return how many tiers a question passes from a council down to the communes, including both.

    A member council whose log is not here counts as a commune.
    """
    tiers = 1
    councils = [council] if council.head.seats else []
    while councils and tiers <= len(service.councils):  # Councils can have seats in each other.
        below = {link.council for one in councils for link in one.head.seats.values()} & service.councils.keys()
        tiers = tiers + 1
        councils = [service.councils[id] for id in below if service.councils[id].head.refers]
    return tiers


def has_middle_tier(service: CouncilSource, council: Council) -> bool:
    """Return whether the logs here show that one of a council's members is itself a federation."""
    return count_tiers(service, council) > 2
