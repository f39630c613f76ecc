"""When each member council last answered its federation, and which ones seem dormant.

A commune whose own ballot failed sends no answer, so dissent looks like absence. A seat is therefore only called quiet
if its delegate is silent too.
"""

from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from folkmoot.views.queries.ballots.acceptance_time import find_acceptance_time
from folkmoot.views.queries.cache import cached_by_results
from folkmoot.views.queries.members.margin import QUIET_MS, find_last_signature
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS

_MISSED_QUESTIONS: Final = 3
_IGNORED_MS: Final = 30 * DAY_MS


class _Answers(NamedTuple):
    """For each seat, when the tellers accepted ballots that have a result, in ms.

    answered: the latest that it answered.
    missed: those that have asked it since, and in which more than one seat had a part.
    ignored: all that have asked it since, including those that one delegate can bring about alone.
    """

    answered: dict[bytes, int]
    missed: dict[bytes, list[int]]
    ignored: dict[bytes, list[int]]


def _iterate_answering_seats(ballot: Ballot) -> Iterator[bytes]:
    yield from (cast.voter for cast in ballot.casts.values() if not ballot.endorsing)
    yield from (seat for seat, one in ballot.obedience().items() if one.point.instruction is not None)


def _date_ballots(parent: Council, ballots: Iterable[Ballot]) -> list[tuple[int, Ballot]]:
    """List the accepted ones of these ballots with their times, the latest first."""
    dated = [(time, one) for one in ballots if (time := find_acceptance_time(parent, one)) is not None]
    return sorted(dated, key=lambda pair: (-pair[0], pair[1].id))


@cached_by_results
def _read_results(parent: Council) -> dict[bool, _Answers]:
    """Read the communes' ballots (True) apart from the delegates' (False), since one question can have both."""
    found = {True: _Answers({}, {}, {}), False: _Answers({}, {}, {})}
    counted = (one for one in parent.ballot_box.ballots.values() if one.certificates and not one.drawn)
    dated = _date_ballots(parent, counted if parent.head.seats else ())
    # The first endorsement of a subject follows a decision of the delegates. Any one of them can ask again.
    first = {ballot.body.endorses: ballot for _, ballot in dated if ballot.endorsing}
    for time, ballot in dated:
        answered, missed, ignored = found[ballot.endorsing]
        if answered.keys() >= parent.head.seats.keys():
            continue
        answering = set(_iterate_answering_seats(ballot))
        for seat in answering:
            answered.setdefault(seat, time)
        for seat in ballot.roll.keys() - answered.keys():
            ignored.setdefault(seat, []).append(time)
            if len(answering) > 1 or first.get(ballot.body.endorses) is ballot:
                missed.setdefault(seat, []).append(time)
    return found


def map_last_answers(parent: Council) -> dict[bytes, int]:
    """Map each seat that has ever answered a ballot to the time (ms) when the latest such ballot was accepted."""
    answers = [pair for one in _read_results(parent).values() for pair in one.answered.items()]
    for time, ballot in _date_ballots(parent, parent.ballot_box.running.values()):
        answers += [(seat, time) for seat in _iterate_answering_seats(ballot)]
    return dict(sorted(answers))


def list_missing_seats(parent: Council) -> frozenset[bytes]:
    """Return the seats whose members gave no answer to the last three endorsements, whatever their delegates did."""
    running = (one for one in parent.ballot_box.running.values() if one.endorsing)
    missing = (seat for seat, times in _read_results(parent)[True].missed.items() if len(times) >= _MISSED_QUESTIONS)
    return frozenset(missing).difference(*map(_iterate_answering_seats, running))


def _are_overdue(questions: Iterable[int], heard: int, now: int) -> bool:
    """Return whether three questions were asked after `heard`, the first of them over a month ago.
    All are times in ms.
    """
    unanswered = [time for time in questions if heard < time <= now]
    return len(unanswered) >= _MISSED_QUESTIONS and now - min(unanswered) > _IGNORED_MS


def list_quiet_seats(parent: Council, now: int) -> frozenset[bytes]:
    """Return the seats that have missed three ballots, and for a month have not answered, signed, or chosen a delegate.

    With too few delegates, questions find no second supporter. So after six months of silence, any three ballots or
    open motions are enough, or that the seat has had no delegate all that time.
    """
    answered = map_last_answers(parent)
    results = _read_results(parent).values()
    quiet = set[bytes]()
    moved = list(map(parent.time_of, parent.pending().motions))
    for seat, link in parent.head.seats.items():
        mandate = link.mandates.get(parent.id)
        member = parent.head.members[Membership(seat)]
        since, until = (0, 0) if mandate is None else (mandate.since, mandate.until)
        heard = max(answered.get(seat, 0), find_last_signature(parent, member, now), since)
        questions = [one.missed.get(seat, []) for one in results]
        if now - heard >= QUIET_MS:
            questions = [moved + one.ignored.get(seat, []) for one in results]
        if now - max(heard, until) >= QUIET_MS or any(_are_overdue(one, heard, now) for one in questions):
            quiet.add(seat)
    return frozenset(quiet)
