"""A federation's communes, computers and upper tier, as its page shows them.

Nothing here reads what happens inside a commune, so a shared host shows what a separate computer would.
"""

from collections.abc import Iterator
from typing import NamedTuple

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.views.messages.people import PeopleNames, find_name_at_home
from folkmoot.views.queries.federation.councils_above import list_paths
from folkmoot.views.queries.federation.federation_state import map_seat_tellers
from folkmoot.views.queries.federation.quiet_seats import list_quiet_seats
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.web.components.federation.federation_picture import PictureCommune, UpperTier
from folkmoot.web.components.tellers.tellers import TellerStatus, list_teller_status
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id


class SeatRow(NamedTuple):
    """A member council. reviews: whether it only asks questions about decisions."""

    commune: PictureCommune
    is_suspended: bool
    reviews: bool


class Counting(NamedTuple):
    """How many of a federation's tellers there are, and are needed, and those that this computer cannot reach."""

    total: int
    needed: int
    absent: list[TellerStatus]


class TierRow(NamedTuple):
    """A council in which the federation has a seat.

    tier: None if its log is not here, or is not for the reader.
    sender: the name of the commune from which the federation's delegate comes; empty if from none.
    until: the end of that delegate's term in ms; None if there is no delegate.
    """

    id: str
    name: str
    tier: UpperTier | None
    delegate: str = ""
    sender: str = ""
    until: int | None = None


def describe_counting(visit: Visit, parent: Council) -> Counting:
    """Return the state of a federation's tellers, as seen from this computer."""
    tellers = list_teller_status(visit.hall.local, parent, PeopleNames(visit.service, parent))
    return Counting(len(tellers), parent.charter.profile().q, [one for one in tellers if not one.reached])


def list_seat_rows(visit: Visit, parent: Council, child: Council | None = None) -> list[SeatRow]:
    """List a federation's member councils by name. Ours is `child`, the reader's, or the one that she represents."""
    names = PeopleNames(visit.service, parent)
    quiet = list_quiet_seats(parent, visit.service.clock())
    ours = visit.me if parent is visit.council else find_seat(parent, (child or visit.council).id)
    tellers = map_seat_tellers(visit.hall.local, parent)
    rows = []
    for seat, link in parent.head.seats.items():
        commune = _describe_seat(visit, parent, names, seat)
        status = parent.head.members[Membership(seat)].seat
        check = parent.charter.check
        person = find_acting_person(parent, seat, visit.service.clock())
        commune = commune._replace(delegate=None if person is None else names.introduce_delegate(person, link.council))
        rows.append(
            SeatRow(
                commune._replace(is_ours=seat == ours, is_quiet=seat in quiet, teller=tellers.get(seat)),
                is_suspended=status is not None and status.suspended,
                reviews=check is not None and check.id == link.council,
            )
        )
    return sorted(rows, key=lambda row: row.commune.name.casefold())


def _describe_seat(visit: Visit, parent: Council, names: PeopleNames, seat: bytes) -> PictureCommune:
    link = parent.head.seats[seat]
    member = parent.head.members[Membership(seat)]
    speaks = bool(member.devices) and member.seat is not None and member.seat.speaks(visit.service.clock())
    return PictureCommune(names.council(link.council), link.people or 0, has_delegate=speaks)


def list_upper_tiers(visit: Visit, parent: Council) -> Iterator[TierRow]:
    """Yield the councils that a federation has joined, except those known not to have given it a seat."""
    service = visit.service
    names = PeopleNames(visit.service, parent)
    for id in sorted(parent.head.parents):
        top = service.councils.get(id)
        mandate = parent.head.mandates.get(id)
        tier = None
        if top is not None and (parent is visit.council or shares_debate(top)):
            if (own_seat := find_seat(top, parent.id)) is None:
                continue
            top_names = PeopleNames(service, top)
            districts = {seat: _describe_seat(visit, top, top_names, seat) for seat in top.head.seats}
            others = sorted((one for seat, one in districts.items() if seat != own_seat), key=lambda one: one.name)
            tier = UpperTier(names.council(id), sum(one.people for one in districts.values()), others)
            mandate = mandate if districts[own_seat].has_delegate else None
        row = TierRow(format_operation_id(id), names.council(id), tier)
        if mandate is None or mandate.until < service.clock():
            yield row
            continue
        person = mandate.delegates[0][0]
        senders = (
            names.council(link.council)
            for link in parent.head.seats.values()
            if parent.id in link.mandates and person in dict(link.mandates[parent.id].delegates)
        )
        name = find_name_at_home(service, person) or names.introduce_delegate(person, None) or names.key_holder(person)
        yield row._replace(delegate=name, sender=next(senders, ""), until=mandate.until)


def find_upper_tier(visit: Visit, id: bytes) -> tuple[Council, TierRow] | None:
    """Return the federation through which the reader's council belongs to the council `id`, and its row for that.

    None if there is none, or if no federation lies in between.
    """
    if id == visit.council.id or id in visit.council.head.parents:
        return None
    parents = (path[0] for path in list_paths(visit.service, visit.council) if id in path[0].head.parents)
    rows = ((parent, row) for parent in parents for row in list_upper_tiers(visit, parent))
    return next((one for one in rows if one[1].id == format_operation_id(id)), None)
