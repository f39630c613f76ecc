"""Work out who can read a council, for every page, letter and command that says so."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.hosted_room import HostedRoom
from folkmoot.engine.home.phone_access import find_phone_access
from folkmoot.views.messages.readers import Readers
from folkmoot_protocol.council.council import Council


def find_readers(
    service: CouncilSource, council: Council, config: Config | None, room: HostedRoom | None = None
) -> Readers:
    """Return who can read a council besides its members.

    config: this node's. Without it, a proxy in front of its pages is left out.
    room: set if this node runs on a host. To other nodes, the host is a teller like any other.
    """
    head = council.head
    outside = head.listed().difference(*(member.nodes for member in head.members.values()))
    if room is not None:
        outside.discard(service.node)
    return Readers(
        visibility=head.charter.visibility,
        host=None if room is None else room.host.name,
        has_outside_teller=bool(outside),
        has_seats=bool(head.seats),
        has_proxy=config is not None and find_phone_access(config) == "proxy",
    )
