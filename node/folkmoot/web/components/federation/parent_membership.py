"""Helpers for pages about councils whose members are other councils.

They check whether a person can leave such a council to its member councils, and encode the consents of delegates.
"""

import json
from collections.abc import Iterator, Sequence

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.queries.federation.federation_start import can_start
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.web.visits import Visit
from folkmoot_protocol.light_client.mandate import Delegate


def can_leave_to_communes(visit: Visit) -> bool:
    """Return whether the reader can leave a council of councils, and hand it over to its member councils.

    The reader has to be an individual member, and not a delegate. At least one member council needs a delegate, so that
    the council can continue without the reader.
    """
    members = visit.council.head.members
    has_delegate = any(member.seat is not None and member.devices for member in members.values())
    return has_delegate and members[visit.me].seat is None


def find_unused_seat(visit: Visit) -> str | None:
    """Return the name of the member council whose delegate the reader is, if she is also a member in person.

    The pages then act only for her own membership, so the others may wait for her as a delegate without her knowing.
    """
    head = visit.council.head
    if head.members[visit.me].seat is None:
        for seat, link in head.seats.items():
            if find_acting_person(visit.council, seat, visit.service.clock()) == visit.person:
                return visit.names.council(link.council)
    return None


def list_founder_notices(visit: Visit) -> Iterator[tuple[str, str, str]]:
    """Yield `(sentence, address, link text)` for each federation that the reader has yet to start or to hand over.

    A start or an unused seat holds others up, so it is mentioned in all of her councils.
    """
    language = visit.names.language
    for council, me in visit.hall.list_device_memberships(visit.device):
        if not is_common_council(council):
            continue
        there = Visit(visit.hall, visit.browser, council, me, visit.device)
        name = collapse_spaces(council.charter.name)
        address = f"{there.path}/communes"
        if can_start(visit.service, council):
            words = language.gettext("%(name)s has not started yet.", name=name)
            yield words, address, language.gettext("Who wants to join")
        elif (commune := find_unused_seat(there)) is not None:
            words = language.gettext(
                "Until you hand over, you cannot answer in %(council)s as %(name)s’s delegate.",
                council=name,
                name=commune,
            )
            yield words, address, language.gettext("Take a look")
        elif council is visit.council and can_leave_to_communes(visit):
            words = language.gettext("You have set this up. Hand over to the communes now?")
            yield words, address, language.gettext("Hand over to them")


def encode_delegates(delegates: Sequence[Delegate]) -> str:
    """Return, as JSON, the signed consents of people who agreed to be our delegates or substitutes in a parent council.

    A phone needs them to propose the same people again.
    """
    return json.dumps(
        [{name: getattr(delegate, name).hex() for name in delegate.__struct_fields__} for delegate in delegates]
    )
