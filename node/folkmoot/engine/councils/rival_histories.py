"""Find the member councils and applicants of which a parent's log has contradictory histories.

A fork is a set of epochs that follow the same one. A restored backup causes one, and so does a forgery. The log cannot
show which history is real, so the result does not depend on which was carried last.
"""

from collections import defaultdict
from typing import NamedTuple

from folkmoot.engine.councils.history_index import get_epoch_time
from folkmoot.engine.councils.lost_epochs import index_carried_epochs, walk_back
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership

_Fork = dict[bytes, int]
"""The digest of each epoch -> the number of the parent's epoch that first absorbed it, as in `Dag.absorbed`."""


class RivalHistories(NamedTuple):
    """A council that has more than one history in its parent's log.

    seat: its membership; None for an applicant.
    applications: its pending applications; empty once it has a seat.
    precedes_seat: whether giving the seat chooses, or chose, between the histories.
    time: when the parent's tellers recorded the last rival, or the seat if that was later, in ms. None until then.
        A forger could backdate her own operation.
    """

    child: bytes
    seat: bytes | None
    applications: list[bytes]
    precedes_seat: bool
    time: int | None


def list_rival_histories(parent: Council) -> list[RivalHistories]:
    """List the seated and applying councils with rival histories, even if these came with different applications."""
    found = (_assess_forks(parent, child, forks) for child, forks in sorted(_index_forks(parent).items()))
    return [one for one in found if one is not None]


def _index_forks(parent: Council) -> dict[bytes, list[_Fork]]:
    """Map the id of each council that has forks to these."""
    successors = defaultdict[tuple[bytes, bytes], _Fork](dict)
    for id, carried in parent.fold.seats.carried.items():
        absorbed = parent.dag.absorbed[parent.dag.rows[id]]
        for link in carried.links:
            epochs = successors[link.council, link.previous]
            epochs[link.digest] = min(absorbed, epochs.get(link.digest, absorbed))
    forks = defaultdict[bytes, list[_Fork]](list)
    for (child, _), epochs in successors.items():
        if len(epochs) > 1:
            forks[child].append(epochs)
    return forks


def _assess_forks(parent: Council, child: bytes, forks: list[_Fork]) -> RivalHistories | None:
    """Return None if the council neither has nor asks for a seat, or has repaired all its forks."""
    seat = next((seat for seat, link in parent.head.seats.items() if link.council == child), None)
    if seat is None:
        starts = {id: pool.begin() for id, pool in parent.pending().carried.items()}
        applications = sorted(id for id, start in starts.items() if start is not None and start.council == child)
        if not applications:
            return None
        return RivalHistories(child, None, applications, precedes_seat=True, time=_find_time(parent, forks, 0))
    since = parent.head.members[Membership(seat)].since
    first_number = parent.branch.links[since].seats[seat].number
    links = index_carried_epochs(parent, child)
    # A forger can also resume the real history, so that does not settle to whom the seat was given.
    early = [fork for fork in forks if links[min(fork)].number <= first_number]
    given_up: set[bytes] = set()
    for link in links.values():
        if link.resumes:
            kept = {one.digest for one in walk_back(links, link.digest)}
            given_up.update(one.digest for end in link.resumes for one in walk_back(links, end, kept))
    unsettled = early + [fork for fork in forks if len(fork.keys() - given_up) > 1]
    if not unsettled:
        return None
    return RivalHistories(child, seat, [], precedes_seat=bool(early), time=_find_time(parent, unsettled, since))


def _find_time(parent: Council, forks: list[_Fork], since: int) -> int | None:
    """Return the time of the parent's first epoch, from the number `since` on, that has absorbed all these forks."""
    number = max(since, *(max(fork.values()) for fork in forks))
    if number > parent.head.number:
        return None
    return get_epoch_time(parent, number)
