"""Count the tiers of a federation."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council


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
