"""Date a ballot by its tellers' clocks, since its opener can sign it with any date."""

from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot


def find_acceptance_time(council: Council, ballot: Ballot) -> int | None:
    """Return when a quorum of tellers accepted a ballot, in ms, or None if none has.

    It is the median of their clocks, so a minority cannot move it beyond the times that the others give.
    """
    if not ballot.accepted():
        return None
    times = {teller: council.time_of(id) for id, (teller, _) in sorted(ballot.accepts.items())}
    return sorted(times.values())[(len(times) - 1) // 2]
