"""Track the people whom members invited by name, so that everyone sees who has not joined yet.

Invitations expire after two weeks. The names are stored only on this node, until the people join or for a year.
"""

from typing import Final, NamedTuple

import msgspec

from node.api.queries.invitations import SentInvitation
from node.name_matching import normalized_name
from node.web.visits import Visit
from protocol.ids import format_operation_id

_YEAR_MS: Final = 365 * 86_400_000


class InvitedPerson(msgspec.Struct, frozen=True):
    """A person who was invited.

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
    kept = {
        id: one
        for id, one in load_invited_people(visit).items()
        if now - one.time < _YEAR_MS and normalized_name(one.name) != normalized_name(name)
    }
    kept[format_operation_id(invitation)] = InvitedPerson(name, now)
    visit.hall.local.service.save_fact(_get_fact_name(visit), msgspec.json.encode(kept))


def list_known_people(visit: Visit, sent: list[SentInvitation]) -> set[str]:
    """Return the normalized names of all members, of people who asked to join, and of people with a valid invitation."""
    invited = load_invited_people(visit)
    named = (invited.get(format_operation_id(one.invitation)) for one in sent if one.state == "open")
    return _list_arrived_people(visit, sent) | {normalized_name(one.name) for one in named if one is not None}


def _list_arrived_people(visit: Visit, sent: list[SentInvitation]) -> set[str]:
    here = {normalized_name(one.own_name or one.name) for one in visit.people}
    return here | {normalized_name(name) for one in sent for name in (*one.joined, *one.asked)}


def list_missing_people(visit: Visit, sent: list[SentInvitation]) -> list[MissingPerson]:
    """Return the people who were invited by name and have not come yet, sorted by name.

    sent: all invitations. A person can also have joined with another one, under the same name.
    """
    states = {format_operation_id(one.invitation): one for one in sent}
    here, missing = _list_arrived_people(visit, sent), list[MissingPerson]()
    for id, person in load_invited_people(visit).items():
        one = states.get(id)
        if one is None or one.state in ("used", "withdrawn") or one.joined or one.asked:
            continue
        if normalized_name(person.name) not in here:
            missing.append(MissingPerson(person.name, one.state == "open"))
    return sorted(missing, key=lambda one: one.name.casefold())
