"""Keep other councils' applications for a seat in this node's councils, until a member enters them in the log.

A seat is a council's place in another council.
"""

from collections.abc import Callable
from typing import Final, NamedTuple

from protocol.council.council import Council
from protocol.light_client.epoch_link import EpochLink

_MAX_APPLICATIONS: Final = 32
"""The highest number of applications for a seat in one council that are kept. The oldest ones are dropped.

A seat is a council's place in another council.
"""


class ReceivedApplication(NamedTuple):
    """A verified application by another council to become a member of a council on this node (to get a seat in it).

    link: the applicant's latest epoch (a numbered, signed state).
    file_data: the whole application as a file.
    """

    link: EpochLink
    name: str
    """The name that the applying council had when it was founded."""
    file_data: bytes
    time: int
    """The time at which the application arrived, in ms since 1970."""


def has_left(parent: Council, child: bytes, since: int = 0) -> bool:
    """Return whether a child council's latest known epoch (a numbered, signed state) shows that it has left its parent.

    since: ignore epochs of the child up to this number.
    """
    told = [link for one in parent.fold.seats.carried.values() for link in one.links if link.council == child]
    last = max(told, key=lambda link: link.number, default=None)
    return last is not None and last.number > since and parent.id not in last.parents


class SeatApplications:
    """An in-memory list of applications by other councils to become members of the councils on this node.

    Such a membership is called a seat. `node.federation.seat_applications` saves the applications that others have
    sent.

    changed: called when the list changes.
    """

    def __init__(self, changed: Callable[[], None]) -> None:
        self._kept: dict[bytes, dict[bytes, ReceivedApplication]] = {}
        self._changed = changed

    def add(self, parent: bytes, one: ReceivedApplication) -> None:
        """Keep the application `one`, by which another council asks to become a member of the council `parent`.

        Of several applications by the same council, only the one with its latest signed state is kept.
        """
        kept = self._kept.setdefault(parent, {})
        before = kept.pop(one.link.council, None)
        if before is not None and before.link.number > one.link.number:
            one = before
        kept[one.link.council] = one
        while len(kept) > _MAX_APPLICATIONS:
            del kept[next(iter(kept))]
        if before is None or before.link != one.link:
            self._changed()

    def list_all(self) -> list[tuple[bytes, ReceivedApplication]]:
        """Return all applications for seats in this node's councils, as (id of the parent council, application).

        The latest comes first. A seat is a council's place in another council, its parent.
        """
        kept = [(parent, one) for parent, some in self._kept.items() for one in some.values()]
        return sorted(kept, key=lambda each: -each[1].time)

    def list_waiting(self, parent: Council) -> list[ReceivedApplication]:
        """Return the applications for a seat in `parent` that no member has entered in its log, the oldest first.

        A seat is a council's place in another council.
        """
        kept = self._kept.get(parent.id)
        if not kept:
            return []
        sitting = {link.council for link in parent.head.seats.values()}
        asked = {
            link.council
            for pool in parent.pending().carried.values()
            if (link := pool.begin()) is not None and any(parent.id in one.parents for one, _ in pool.links.values())
        }
        found = [one for child, one in kept.items() if child not in sitting | asked]
        return [one for one in found if not has_left(parent, one.link.council, one.link.number)]
