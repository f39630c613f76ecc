"""When each member council last answered its federation, and which ones seem dormant.

A commune whose own ballot failed sends no answer, so dissent looks like absence. A seat is therefore only called quiet
if its delegate is silent too.
"""

from collections.abc import Iterator
from heapq import nlargest
from typing import Final, NamedTuple

from node.api.queries.cache import cached_by_results
from node.api.queries.margin import QUIET_MS, find_last_signature
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership

_MISSED_QUESTIONS: Final = 3
_IGNORED_MS: Final = 30 * 86_400_000


class _CountedBallots(NamedTuple):
    """For each seat, when the ballots that have a result were opened, in ms.

    answered: the latest that it answered.
    asked: the third latest that asked it. A seat that was asked less often has no entry.
    """

    answered: dict[bytes, int]
    asked: dict[bytes, int]


def _iterate_answering_seats(ballot: Ballot) -> Iterator[bytes]:
    yield from (cast.voter for cast in ballot.casts.values())
    yield from (seat for seat, one in ballot.obedience().items() if one.point.instruction is not None)


@cached_by_results
def _read_counted_ballots(parent: Council) -> _CountedBallots:
    found, times = _CountedBallots({}, {}), dict[tuple[bytes, bool], list[int]]()
    counted = (one for one in parent.box.ballots.values() if one.certified and not one.drawn)
    for ballot in sorted(counted if parent.head.seats else (), key=lambda one: -parent.time_of(one.id)):
        time = parent.time_of(ballot.id)
        for seat in _iterate_answering_seats(ballot):
            found.answered.setdefault(seat, time)
        for seat in ballot.roll:
            # The delegates' ballot and the communes' ballot may be about the same question, so they are not added up.
            times.setdefault((seat, ballot.endorsing), []).append(time)
            if len(times[seat, ballot.endorsing]) == _MISSED_QUESTIONS:
                found.asked.setdefault(seat, time)
        if found.answered.keys() >= parent.head.seats.keys():
            break
    return found


def map_last_answers(parent: Council) -> dict[bytes, int]:
    """Map each seat that has ever answered a ballot to the time (ms) when the latest such ballot was opened."""
    answered = dict(_read_counted_ballots(parent).answered)
    for ballot in parent.box.running.values():
        for seat in _iterate_answering_seats(ballot):
            answered[seat] = max(answered.get(seat, 0), parent.time_of(ballot.id))
    return answered


def list_quiet_seats(parent: Council, now: int) -> frozenset[bytes]:
    """Return the seats that have missed three counted ballots since they answered, signed, or chose a delegate.

    With too few delegates, nothing gets as far as a ballot. So after six months of silence, three motions that have
    been open for a month count too.
    """
    answered, asked, quiet = map_last_answers(parent), _read_counted_ballots(parent).asked, set[bytes]()
    moved = map(parent.time_of, parent.pending().motions)
    ignored = nlargest(_MISSED_QUESTIONS, (one for one in moved if now - one > _IGNORED_MS))
    for seat, link in parent.head.seats.items():
        mandate, signed = (
            link.mandates.get(parent.id),
            find_last_signature(parent, parent.head.members[Membership(seat)]),
        )
        heard = max(answered.get(seat, 0), signed, 0 if mandate is None else mandate.since)
        has_ignored = now - heard >= QUIET_MS and len(ignored) == _MISSED_QUESTIONS and heard < ignored[-1]
        if heard < asked.get(seat, 0) or has_ignored:
            quiet.add(seat)
    return frozenset(quiet)
