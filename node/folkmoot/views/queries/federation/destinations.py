"""The councils above to which a text can be proposed, and the way to each."""

from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council

HIGHEST: Final = b"\xff" * 32
"""The destination that stands for the first council on the way up that has no parent, or several."""


class _Way(NamedTuple):
    """The shortest way to a council: our own parent with which it begins, and the last council before its end."""

    first: bytes
    below: Council


def _map_ways(service: CouncilSource, home: Council) -> dict[bytes, _Way]:
    ways = dict[bytes, _Way]()
    reached = [home]
    for child in reached:
        for id in sorted(child.head.parents - ways.keys() - {home.id}):
            ways[id] = _Way(id if child is home else ways[child.id].first, child)
            if id in service.councils:
                reached.append(service.councils[id])
    return ways


def map_destinations(service: CouncilSource, home: Council) -> dict[bytes, str]:
    """Map the councils above `home` that the logs on this node mention to their names, the nearest first."""
    return {id: PeopleNames(service, way.below).council(id) for id, way in _map_ways(service, home).items()}


def find_amended_council(service: CouncilSource, home: Council, destination: bytes) -> Council | None:
    """Return the council above that has `destination` as a version of a text. None for any other destination."""
    above = (service.councils[id] for id in _map_ways(service, home) if id in service.councils)
    return next((one for one in above if destination in one.discussion.proposal_of), None)


def may_reach_higher(service: CouncilSource, home: Council) -> bool:
    """Return whether one line of councils leads up from `home`, and leaves this node's logs above its parent."""
    ways = _map_ways(service, home)
    is_line = all(len(way.below.head.parents) == 1 for way in ways.values())
    return is_line and len(ways) > 1 and [*ways][-1] not in service.councils


def is_highest(council: Council) -> bool:
    """Return whether the way to `HIGHEST` ends in this council."""
    return len(council.head.parents) != 1


def find_next_council(service: CouncilSource, home: Council, destination: bytes) -> bytes | None:
    """Return the parent of `home` through which a text reaches `destination`, or None.

    An unknown council may lie beyond the last log that is here. The nodes further up see more of the way.
    """
    if destination == HIGHEST:
        return None if is_highest(home) else min(home.head.parents)
    if (amended := find_amended_council(service, home, destination)) is not None:
        destination = amended.id
    ways = _map_ways(service, home)
    if destination in ways:
        return ways[destination].first
    unexplored = {way.first for id, way in ways.items() if id not in service.councils and way.below is not home}
    return min(unexplored) if len(unexplored) == 1 and destination not in service.councils else None
