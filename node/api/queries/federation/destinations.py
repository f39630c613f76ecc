"""The councils above to which a text can be proposed, and the way to each."""

from typing import NamedTuple

from node.api.messages.people import PeopleNames
from node.councils.visitor_view import CouncilSource
from protocol.council.council import Council


class _Way(NamedTuple):
    """The shortest way to a council: our own parent with which it begins, and the last council before its end."""

    first: bytes
    below: Council


def _map_ways(service: CouncilSource, home: Council) -> dict[bytes, _Way]:
    ways, reached = dict[bytes, _Way](), [home]
    for child in reached:
        for id in sorted(child.head.parents - ways.keys() - {home.id}):
            ways[id] = _Way(id if child is home else ways[child.id].first, child)
            if id in service.councils:
                reached.append(service.councils[id])
    return ways


def map_destinations(service: CouncilSource, home: Council) -> dict[bytes, str]:
    """Map the councils above `home` that the logs on this node mention to their names, the nearest first."""
    return {id: PeopleNames(service, way.below).council(id) for id, way in _map_ways(service, home).items()}


def find_next_council(service: CouncilSource, home: Council, destination: bytes) -> bytes | None:
    """Return the parent of `home` through which a text reaches `destination`, or None.

    An unknown council may lie beyond the last log that is here. The nodes further up see more of the way.
    """
    ways = _map_ways(service, home)
    if destination in ways:
        return ways[destination].first
    unexplored = {way.first for id, way in ways.items() if id not in service.councils and way.below is not home}
    return min(unexplored) if len(unexplored) == 1 and destination not in service.councils else None
