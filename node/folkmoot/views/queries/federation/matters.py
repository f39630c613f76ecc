"""Matters: subjects on which councils let their parent councils decide, and the councils that such a decision binds."""

from collections.abc import Mapping
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.schemas.endorsements import HandedAnswer, MatterAnswer, MattersAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.matters import list_bound_seats
from folkmoot_protocol.ids import format_operation_id


class MatterPeriod(NamedTuple):
    """A time during which a parent council could decide on a subject (`matter`) for this council.

    since, until: when the subject was handed up and taken back, ms. `until` is None while it lasts.
    """

    parent: bytes
    matter: str
    since: int
    until: int | None = None


@cached_by_epochs
def list_matter_periods(council: Council) -> list[MatterPeriod]:
    """List the periods during which a council let a parent council decide on a subject (matter), the earliest first.

    Leaving a parent council ends all periods with that parent.
    """
    periods: list[MatterPeriod] = []
    ongoing: dict[tuple[bytes, str], int] = {}  # (parent, matter) -> index in `periods`
    for link in council.branch.links:
        for effect in link.effects:
            if effect["kind"] not in ("hand-up", "part"):
                continue
            parent = effect["parent"]
            time = council.time_of(link.operation)
            if effect["kind"] == "hand-up" and effect["handed"]:
                ongoing[parent, effect["matter"]] = len(periods)
                periods.append(MatterPeriod(parent, effect["matter"], time))
                continue
            for key in [key for key in ongoing if key == (parent, effect.get("matter", key[1]))]:
                index = ongoing.pop(key)
                periods[index] = periods[index]._replace(until=time)
    return periods


@cached_by_epochs
def group_seats_by_matter(council: Council) -> Mapping[str, list[bytes]]:
    """Map each subject (matter) on which member councils let this council decide to the ids of those councils.

    The subjects are in alphabetical order.
    """
    groups: dict[str, list[bytes]] = {}
    for link in council.head.seats.values():
        for parent, matter in link.matters:
            if parent == council.id:
                groups.setdefault(matter, []).append(link.council)
    return {matter: groups[matter] for matter in sorted(groups, key=lambda matter: (matter.casefold(), matter))}


@cached_by_epochs
def group_texts_by_matter(council: Council) -> Mapping[str, list[bytes]]:
    """Map each subject (matter), such as `transport`, to the council's texts in force on it.

    Each text is given as the id of its adopted version, the latest first.
    """
    texts = [text for text in map(council.head.in_force, council.head.adopted) if text is not None and text.matter]
    groups: dict[str, list[bytes]] = {}
    for text in sorted(texts, key=lambda text: (-text.epoch, text.version)):
        groups.setdefault(text.matter, []).append(text.version)
    return groups


def build_matters(service: CouncilSource, council: Council) -> MattersAnswer:
    """Return the matters that a council has delegated to its parents, and those that its member councils
    delegated to it.

    A matter is a subject on which the parent may then decide.
    """
    names = PeopleNames(service, council)
    head = council.head
    return MattersAnswer(
        handed=sorted(
            [
                HandedAnswer(
                    matter=matter,
                    parent=format_operation_id(parent),
                    parent_name=names.council(parent),
                    heard=is_known_to_parent(service, council, parent, matter),
                )
                for parent, matter in head.matters
            ],
            key=lambda row: (row.parent_name.casefold(), row.parent, row.matter.casefold(), row.matter),
        ),
        here=[
            MatterAnswer(matter=matter, councils=list_bound_councils(council, names, matter))
            for matter in group_seats_by_matter(council)
        ],
        councils=list_bound_councils(council, names, ""),
    )


def list_bound_councils(council: Council, names: PeopleNames, matter: str) -> list[str]:
    """Return the sorted names of the member councils that are bound by this council's texts on a subject (`matter`).

    These are the councils that let this one decide on the subject, or all if `matter` is empty.
    """
    links = [council.head.seats[seat] for seat in list_bound_seats(council.head, matter)]
    return sorted((names.council(link.council) for link in links), key=str.casefold)


def is_bound_by(council: Council, parent: bytes, matter: str) -> bool:
    """Return whether a parent council's texts on a subject (`matter`) bind a council.

    They do if the council has delegated the subject to that parent, or if `matter` is empty.
    """
    return not matter or (parent, matter) in council.head.matters


def is_known_to_parent(service: CouncilSource, council: Council, parent: bytes, matter: str) -> bool | None:
    """Return whether a parent council's log shows that this council lets it decide on a subject (`matter`).

    None if this node does not have that log, or this council has no seat in it.
    """
    parent_council = service.councils.get(parent)
    seat = None if parent_council is None else find_seat(parent_council, council.id)
    if parent_council is None or seat is None:
        return None
    return (parent, matter) in parent_council.head.seats[seat].matters
