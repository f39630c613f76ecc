"""Track the people whom members invited by name, so that everyone sees who has not joined yet.

Invitations expire after two weeks. The names are stored only on this node, until the people join or for a year.
"""

from typing import Final, NamedTuple

import msgspec

from folkmoot.support.name_matching import normalized_name
from folkmoot.views.queries.members.invitations import SentInvitation
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_YEAR_MS: Final = 365 * DAY_MS


class InvitedPerson(msgspec.Struct, frozen=True):
    """The name of a person whom a member invited to the council, and the time of the invitation.

    name: as the author of the invitation wrote it.
    time: when, in ms.
    """

    name: str
    time: int


class MissingPerson(NamedTuple):
    """A person who was invited by name, but has neither joined nor asked to join.

    is_valid: whether their invitation still works.
    """

    name: str
    is_valid: bool


def _get_fact_name(visit: Visit) -> str:
    return f"invited:{visit.council.id.hex()}"


def load_invited_people(visit: Visit) -> dict[str, InvitedPerson]:
    """Return the people who were invited by name, by the id of their invitation."""
    saved = visit.hall.local.service.load_fact(_get_fact_name(visit))
    return {} if saved is None else msgspec.json.decode(saved, type=dict[str, InvitedPerson])


def remember_invited_person(visit: Visit, invitation: bytes, name: str) -> None:
    """Store on this node the name of the person for whom the invitation with this id is meant.

    Records of earlier invitations for the same name are dropped, as are those older than a year.
    """
    now = visit.hall.local.clock()
    invited = {
        id: person
        for id, person in load_invited_people(visit).items()
        if now - person.time < _YEAR_MS and normalized_name(person.name) != normalized_name(name)
    }
    invited[format_operation_id(invitation)] = InvitedPerson(name, now)
    visit.hall.local.service.save_fact(_get_fact_name(visit), msgspec.json.encode(invited))


def list_known_people(visit: Visit, sent: list[SentInvitation]) -> set[str]:
    """Return the normalized names of all members, of people who asked to join, and of people
    with a valid invitation.
    """
    invited = load_invited_people(visit)
    named = (invited.get(format_operation_id(entry.invitation)) for entry in sent if entry.state == "open")
    return _list_arrived_people(visit, sent) | {normalized_name(person.name) for person in named if person is not None}


def _list_arrived_people(visit: Visit, sent: list[SentInvitation]) -> set[str]:
    members = {normalized_name(person.own_name or person.name) for person in visit.people}
    return members | {normalized_name(name) for entry in sent for name in (*entry.joined, *entry.asked)}


def list_missing_people(visit: Visit, sent: list[SentInvitation]) -> list[MissingPerson]:
    """Return the people who were invited by name and have not come yet, sorted by name.

    sent: all invitations. A person can also have joined with another one, under the same name.
    """
    by_id = {format_operation_id(entry.invitation): entry for entry in sent}
    arrived = _list_arrived_people(visit, sent)
    missing = list[MissingPerson]()
    for id, person in load_invited_people(visit).items():
        entry = by_id.get(id)
        if entry is None or entry.state in ("used", "withdrawn") or entry.joined or entry.asked:
            continue
        if normalized_name(person.name) not in arrived:
            missing.append(MissingPerson(person.name, entry.state == "open"))
    return sorted(missing, key=lambda person: person.name.casefold())


def count_places(visit: Visit) -> int:
    """Return how many people can still join under the charter, at least 1."""
    return max(1, visit.council.charter.size.max - len(visit.council.head.members))
