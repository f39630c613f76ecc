"""Keep other councils' applications for a seat in this node's councils, until a member enters them in the log.

A seat is a council's place in another council, its parent.
"""

from collections.abc import Callable, Mapping
from typing import Annotated, Final, Literal, NamedTuple

import msgspec

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.light_client.epoch_link import EpochLink

_MAX_APPLICATIONS: Final = 32
"""The highest number of applications for a seat in one council that are kept. The oldest ones are dropped."""
_LATEST_TIME: Final = 1 << 44
"""A time in ms, about the year 2500, up to which every system can show dates."""


class ReceivedApplication(NamedTuple):
    """A verified application by another council to become a member of a council on this node (to get a seat in it).

    link: the applicant's latest epoch.
    file_data: the whole application as a file.
    """

    link: EpochLink
    name: str
    """The name that the applying council had when it was founded."""
    file_data: bytes
    time: int
    """The time at which the application arrived, in ms since 1970."""
    epochs: CarriedEpochPool
    """Its epochs, as the log would hold them."""
    offer: TellerKeys | None = None
    """The offer to count that came with it.

    `folkmoot.engine.federation.teller_offers.list_offers` decides whether it counts.
    """


class ApplicationReport(msgspec.Struct, frozen=True):
    """What a parent's node tells an applicant about its application.

    stage: `delegates` if they have it, `asked` if the member councils are asked, or its outcome.
    epoch: the number of the parent's latest epoch on that node.
    until: the member councils' deadline, ms. None unless they can answer.
    """

    stage: Literal["delegates", "asked", "admitted", "refused", "lapsed"]
    epoch: Annotated[int, msgspec.Meta(ge=0)]
    until: Annotated[int, msgspec.Meta(ge=0, le=_LATEST_TIME)] | None = None


class DatedReport(NamedTuple):
    """A report, and when this node first got one with its stage and deadline (ms)."""

    report: ApplicationReport
    time: int


def has_left(parent: Council, child: bytes, since: int = 0) -> bool:
    """Return whether a child council's latest known epoch shows that it has left its parent.

    since: ignore epochs of the child up to this number.
    """
    links = [link for entry in parent.fold.seats.carried.values() for link in entry.links if link.council == child]
    passed = {digest for link in links for digest in (link.previous, *link.resumes)}
    last = max((link for link in links if link.digest not in passed), key=lambda link: link.number, default=None)
    return last is not None and last.number > since and parent.id not in last.parents


def was_rescued(council: Council, parent: bytes) -> bool:
    """Return whether the members have replaced a council's tellers since it joined `parent`."""
    for entry in (entry for link in reversed(council.branch.links) for entry in link.effects):
        if entry["kind"] == "join" and entry["parent"] == parent:
            break
        if entry["kind"] == "tellers" and entry.get("by") == "members":
            return True
    return False


class SeatApplications:
    """An in-memory list of applications by other councils to become members of the councils on this node.

    Such a membership is called a seat. `folkmoot.engine.federation.seat_applications` saves the applications that
    others have sent.

    on_change: called when the list changes.
    """

    def __init__(self, on_change: Callable[[], None]) -> None:
        self._applications: dict[bytes, dict[bytes, ReceivedApplication]] = {}
        self._splits: dict[tuple[bytes, bytes], bytes | None] = {}
        self._on_change = on_change
        self.offers: dict[tuple[bytes, bytes], TellerKeys | None] = {}
        """(parent, node) -> the offer to count that the node has sent itself, or None if it said that it makes none."""
        self.send_soon: Callable[[], None] = lambda: None
        """Wakes the task that sends this node's own applications and offers."""
        self.carry_soon: Callable[[bytes], None] = lambda _: None
        """Wakes the task that enters rescues in the log of the given parent council."""
        self.delivered: set[tuple[bytes, bytes]] = set()
        """`(parent, child)` for this node's applications that another node has accepted since the start."""
        self.reports: dict[tuple[bytes, bytes], DatedReport] = {}
        """(parent, child) -> how the application of one of this node's councils stands."""

    def note_report(self, parent: bytes, child: bytes, report: ApplicationReport | None, time: int) -> bool:
        """Record how the application of `child` stands, or with None forget it. Return whether that is new."""
        known = self.reports.get((parent, child))
        if report is None:
            if self.reports.pop((parent, child), None) is None:
                return False
        elif known is not None and (known.report.stage, known.report.until) == (report.stage, report.until):
            return False
        else:
            self.reports[parent, child] = DatedReport(report, time)
        self._on_change()
        return True

    def find_report(self, councils: Mapping[bytes, Council], parent: bytes, child: bytes) -> DatedReport | None:
        """Return how the application of `child` stands. None without a report, or if a seat has ended since.

        councils: those whose logs are here.
        """
        found = self.reports.get((parent, child))
        here = councils.get(parent)
        if found is None or here is None:
            return found
        seats = here.branch.seats_of(child)
        if not seats or not seats.isdisjoint(here.head.seats):
            return found
        later = here.branch.links[found.report.epoch :]
        return found if all(seats.isdisjoint(link.seats) for link in later) else None

    def note_delivery(self, parent: bytes, child: bytes) -> None:
        """Record that a node of `parent` has accepted the application of `child`."""
        self.note_split(parent, child, None)
        if (parent, child) not in self.delivered:
            self.delivered.add((parent, child))
            self._on_change()

    def note_offer(self, parent: bytes, node: bytes, offer: TellerKeys | None) -> bool:
        """Record a node's offer to count for `parent`, or that it makes none. Return whether that is new."""
        if (parent, node) in self.offers and self.offers[parent, node] == offer:
            return False
        self.offers[parent, node] = offer
        self._on_change()
        return True

    def note_split(self, parent: bytes, child: bytes, tip: bytes | None) -> None:
        """Record that an application was refused since `parent` follows the epoch `tip`, or with None,
        that it was not.
        """
        if self.find_split(parent, child) != tip:
            self._splits[parent, child] = tip
            self._on_change()

    def find_split(self, parent: bytes, child: bytes) -> bytes | None:
        """Return the digest for which this node or a peer last refused an application with `seat-split`, or None."""
        return self._splits.get((parent, child))

    def add(self, parent: bytes, application: ReceivedApplication, *, is_rescue: bool = False) -> None:
        """Keep the application `application`, by which another council asks to become a member of the council `parent`.

        Of several applications by the same council, only the one with its latest epoch is kept.
        """
        by_child = self._applications.setdefault(parent, {})
        previous = by_child.pop(application.link.council, None)
        # After a rescue, the new tellers may go on from an earlier epoch.
        if previous is not None and previous.link.number > application.link.number and not is_rescue:
            application = previous
        by_child[application.link.council] = application
        while len(by_child) > _MAX_APPLICATIONS:
            del by_child[next(iter(by_child))]
        if previous is None or (previous.link, previous.offer) != (application.link, application.offer):
            self._on_change()

    def find(self, parent: bytes, child: bytes) -> ReceivedApplication | None:
        """Return the latest application by the council `child` to `parent`, or None."""
        return self._applications.get(parent, {}).get(child)

    def list_all(self) -> list[tuple[bytes, ReceivedApplication]]:
        """Return all applications for seats in this node's councils, as (id of the parent council, application).

        The latest comes first.
        """
        pairs = [(parent, item) for parent, by_child in self._applications.items() for item in by_child.values()]
        return sorted(pairs, key=lambda pair: -pair[1].time)

    def list_waiting(self, parent: Council) -> list[ReceivedApplication]:
        """Return the applications for a seat in `parent` that no member has entered in its log, the oldest first."""
        by_child = self._applications.get(parent.id)
        if not by_child:
            return []
        seated = {link.council for link in parent.head.seats.values()}
        in_log: set[bytes] = set()
        for pool in parent.pending().carried.values():
            link = pool.begin()
            if link is not None and any(parent.id in epoch.parents for epoch, _ in pool.links.values()):
                in_log.add(link.council)
        waiting = [item for child, item in by_child.items() if child not in seated | in_log]
        return [item for item in waiting if not has_left(parent, item.link.council, item.link.number)]
