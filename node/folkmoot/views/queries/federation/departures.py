"""Find when a council left a parent council. Its members keep the outcomes up to then, and learn no later ones."""

from typing import NamedTuple

from folkmoot.engine.councils.history_index import fold_epochs, get_epoch_time
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch


class FollowedTier(NamedTuple):
    """A council above, and the `child` that answers or answered there for the reader.

    until: when the reader's council stopped being part of it, in ms; None if it has not.
    """

    council: Council
    child: Council
    until: int | None


def list_all_parents(child: Council) -> list[bytes]:
    """List the ids of a council's present and former parents."""
    return sorted({*child.head.parents, *_index_partings(child)})


def has_had_seat(parent: Council, child: Council) -> bool:
    """Return whether `child` has or had a seat. Deciding to join gives it none."""
    return child.id in _index_last_seats(parent)


def has_lost_seat(service: CouncilSource, child: Council, parent_id: bytes) -> bool:
    """Return whether the parent's log is here, and shows that `child` had a seat and has none now."""
    parent = service.councils.get(parent_id)
    if parent is None or not has_had_seat(parent, child):
        return False
    return _index_last_seats(parent)[child.id] < parent.head.number


def find_departure(service: CouncilSource, child: Council, parent_id: bytes) -> int | None:
    """Return when a council decided to leave a parent or lost its seat there, whichever came first (ms), or None."""
    times = list[int]()
    if parent_id not in child.head.parents and parent_id in _index_partings(child):
        times.append(date_epoch(child, _index_partings(child)[parent_id]))
    if has_lost_seat(service, child, parent_id):
        parent = service.councils[parent_id]
        times.append(date_epoch(parent, _index_last_seats(parent)[child.id] + 1))
    return min(times, default=None)


def find_last_departure(child: Council) -> int | None:
    """Return when a council left its last parent (ms). None if it has one, or never had."""
    partings = () if child.head.parents else _index_partings(child).values()
    return date_epoch(child, max(partings)) if partings else None


def list_followed_tiers(service: CouncilSource, home: Council) -> list[FollowedTier]:
    """List the councils whose questions the members of `home` may follow, or could until they left. Nearest first."""
    parents = _list_parent_tiers(service, home)
    higher = [
        tier._replace(until=get_earliest(tier.until, parent.until))
        for parent in parents
        for tier in _list_parent_tiers(service, parent.council)
        if tier.council is not home and shares_debate(tier.council)
    ]
    return [*parents, *higher]


def get_earliest(*departures: int | None) -> int | None:
    """Return the first of these departures, or None if none has happened."""
    return min((one for one in departures if one is not None), default=None)


def is_before_departure(time: int, departure: int | None) -> bool:
    """Return whether something happened while the council was a member. The decision that removed it did."""
    return departure is None or time <= departure


def date_epoch(council: Council, number: int) -> int:
    """Return an epoch's time, but none before its decisions: a teller's slow clock must not take outcomes away."""
    reasons = [council.time_of(entry.get("reason", b"")) for entry in council.branch.links[number].effects]
    return max([get_epoch_time(council, number), *reasons])


def _list_parent_tiers(service: CouncilSource, child: Council) -> list[FollowedTier]:
    parents = (service.councils[id] for id in list_all_parents(child) if id in service.councils)
    return [
        FollowedTier(one, child, find_departure(service, child, one.id)) for one in parents if has_had_seat(one, child)
    ]


def _add_partings(epochs: dict[bytes, int], _: Council, link: BranchEpoch) -> None:
    epochs.update((entry["parent"], link.number) for entry in link.effects if entry["kind"] == "part")


def _add_seats(epochs: dict[bytes, int], _: Council, link: BranchEpoch) -> None:
    epochs.update((seat.council, link.number) for seat in link.seats.values())


_index_partings = fold_epochs(dict[bytes, int], _add_partings)
"""A parent's id -> the last epoch in which the council decided to leave it."""
_index_last_seats = fold_epochs(dict[bytes, int], _add_seats)
"""A member council's id -> the last epoch in which it had a seat."""
