"""When each member council last answered its federation, and which ones seem dormant.

A commune whose own ballot failed sends no answer, so dissent looks like absence. A seat is therefore only called quiet
if its delegate is silent too.
"""

from collections import Counter
from collections.abc import Iterator
from heapq import nlargest
from typing import Final, NamedTuple

from node.api.queries.cache import cached_by_results
from node.api.queries.members.margin import QUIET_MS, find_last_signature
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership

_MISSED_QUESTIONS: Final = 3
_IGNORED_MS: Final = 30 * 86_400_000


class _Answers(NamedTuple):
    """For each seat, when ballots were opened, in ms.

    answered: the latest that it answered.
    asked: the third latest that asked it and has a result, unless it has answered since.
    """

    answered: dict[bytes, int]
    asked: dict[bytes, int]


def _iterate_answering_seats(ballot: Ballot) -> Iterator[bytes]:
    yield from (cast.voter for cast in ballot.casts.values() if not ballot.endorsing)
    yield from (seat for seat, one in ballot.obedience().items() if one.point.instruction is not None)


@cached_by_results
def _read_results(parent: Council) -> dict[bool, _Answers]:
    """Read the communes' ballots (True) apart from the delegates' (False), since one question can have both."""
    found, missed = {True: _Answers({}, {}), False: _Answers({}, {})}, Counter[tuple[bytes, bool]]()
    counted = (one for one in parent.box.ballots.values() if one.certified and not one.drawn)
    for ballot in sorted(counted if parent.head.seats else (), key=lambda one: -parent.time_of(one.id)):
        (answered, asked), time = found[ballot.endorsing], parent.time_of(ballot.id)
        if answered.keys() >= parent.head.seats.keys():
            continue
        for seat in _iterate_answering_seats(ballot):
            answered.setdefault(seat, time)
        for seat in ballot.roll.keys() - answered.keys():
            missed[seat, ballot.endorsing] += 1
            if missed[seat, ballot.endorsing] == _MISSED_QUESTIONS:
                asked[seat] = time
    return found


def map_last_answers(parent: Council) -> dict[bytes, int]:
    """Map each seat that has ever answered a ballot to the time (ms) when the latest such ballot was opened."""
    answers = [pair for one in _read_results(parent).values() for pair in one.answered.items()]
    for ballot in parent.box.running.values():
        answers += [(seat, parent.time_of(ballot.id)) for seat in _iterate_answering_seats(ballot)]
    return dict(sorted(answers))


def list_missing_seats(parent: Council) -> frozenset[bytes]:
    """Return the seats whose members gave no answer to the last three endorsements, whatever their delegates did."""
    running = (one for one in parent.box.running.values() if one.endorsing)
    return frozenset(_read_results(parent)[True].asked).difference(*map(_iterate_answering_seats, running))


def list_quiet_seats(parent: Council, now: int) -> frozenset[bytes]:
    """Return the seats that have missed three counted ballots since they answered, signed, or chose a delegate.

    With too few delegates, nothing gets as far as a ballot. So after six months of silence, it is enough that three
    motions have been open for a month, or that the seat has had no delegate all that time.
    """
    answered, results, quiet = map_last_answers(parent), _read_results(parent).values(), set[bytes]()
    moved = map(parent.time_of, parent.pending().motions)
    ignored = nlargest(_MISSED_QUESTIONS, (one for one in moved if now - one > _IGNORED_MS))
    for seat, link in parent.head.seats.items():
        mandate, member = link.mandates.get(parent.id), parent.head.members[Membership(seat)]
        since, until = (0, 0) if mandate is None else (mandate.since, mandate.until)
        heard = max(answered.get(seat, 0), find_last_signature(parent, member), parent.time_of(seat), since)
        has_ignored = len(ignored) == _MISSED_QUESTIONS and heard < ignored[-1]
        is_dormant = now - heard >= QUIET_MS and (has_ignored or now - until >= QUIET_MS)
        if is_dormant or any(heard < one.asked.get(seat, 0) for one in results):
            quiet.add(seat)
    return frozenset(quiet)
