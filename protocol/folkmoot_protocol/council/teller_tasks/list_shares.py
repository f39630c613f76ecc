"""Select the votes and standpoints that fit into a teller's list, so that no signer can crowd out another."""

from collections.abc import Iterable, Sequence
from itertools import groupby

from ...ids import Membership
from ...tellers.ballot_close import CastVote
from ..federation.seat_votes import Standpoint
from ..voting.ballot import Ballot

__all__ = ["select_casts", "select_reports"]


def select_casts(ballot: Ballot, casts: Iterable[CastVote], limit: int) -> list[bytes]:
    """Return the ids of at most `limit` votes of each voter.

    A voter's devices take turns, since those of a seat belong to different delegates.

    casts: in order of arrival, which decides before `folkmoot/4`. Later rules leave out replaced votes first.
    """
    by_voter: dict[Membership, list[CastVote]] = {}
    for cast in casts:
        by_voter.setdefault(ballot.place(Membership(cast.voter)), []).append(cast)
    listed_ids: list[bytes] = []
    for own in by_voter.values():
        if len(own) <= limit:
            listed_ids += [cast.id for cast in own]
            continue
        by_device: dict[bytes, list[bytes]] = {}
        for cast in own if ballot.electorate is None else ballot.electorate.sort_votes(own):
            by_device.setdefault(cast.device, []).append(cast.id)
        listed_ids += _interleave(by_device.values())[:limit]
    return listed_ids


def select_reports(reports: Iterable[tuple[bytes, Standpoint]], limit: int) -> list[bytes]:
    """Return the ids of one report each for at most `limit` standpoints of each seat.

    Those that change the instruction or the delegate come first, the newest first. A delegate can cause any number of
    others, and send different ones to each teller.

    reports: each `seat.tell` with what it reports. Of those for one standpoint, the first is used.
    """
    first_reports: dict[bytes, bytes] = {}
    by_seat: dict[Membership, list[Standpoint]] = {}
    for id, point in reports:
        if point.id not in first_reports:
            first_reports[point.id] = id
            by_seat.setdefault(point.seat, []).append(point)
    listed_ids: list[bytes] = []
    for points in by_seat.values():
        points.sort(key=lambda point: (point.rank, point.number))
        unchanged = groupby(points, key=lambda point: (point.device, point.instruction))
        runs = [[first_reports[point.id] for point in run] for _, run in unchanged]
        listed_ids += _interleave(reversed(runs))[:limit]
    return listed_ids


def _interleave(queues: Iterable[Sequence[bytes]]) -> list[bytes]:
    """Return the first id of each queue, then the second of each, and so on."""
    places = [(place, id) for queue in queues for place, id in enumerate(queue)]
    return [id for _, id in sorted(places, key=lambda entry: entry[0])]
