"""Date a ballot by its tellers' clocks, since its opener can sign it with any date."""

from typing import Final
from weakref import WeakKeyDictionary

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot

_TIMES: Final = WeakKeyDictionary[Ballot, tuple[tuple[bytes, ...], int]]()
"""An accepted ballot -> its acceptances, and their time. Each new result makes a federation date all ballots again."""


def find_acceptance_time(council: Council, ballot: Ballot) -> int | None:
    """Return when a quorum of tellers accepted a ballot, in ms, or None if none has.

    It is the median of their clocks, so a minority cannot move it beyond the times that the others give.
    """
    ids = tuple(ballot.accepts)
    if (known := _TIMES.get(ballot)) is not None and known[0] == ids:
        return known[1]
    if not ballot.accepted():
        return None
    times = {teller: council.time_of(id) for id, (teller, _) in sorted(ballot.accepts.items())}
    median = sorted(times.values())[(len(times) - 1) // 2]
    _TIMES[ballot] = ids, median
    return median
