"""Helpers for pages about councils whose members are other councils.

They check whether a person can leave such a council to its member councils, and encode the consents of delegates.
"""

import json
from collections.abc import Sequence

from node.web.visits import Visit
from protocol.light_client.mandate import Delegate


def can_leave_to_communes(visit: Visit) -> bool:
    """Return whether the reader can leave a council of councils, and hand it over to its member councils.

    The reader has to be an individual member, and not a delegate. At least one member council needs a delegate, so that
    the council can continue without the reader.
    """
    members = visit.council.head.members
    has_delegate = any(member.seat is not None and member.devices for member in members.values())
    return has_delegate and members[visit.me].seat is None


def encode_delegates(delegates: Sequence[Delegate]) -> str:
    """Return, as JSON, the signed consents of people who agreed to be our delegates or substitutes in a parent council.

    A phone needs them to propose the same people again.
    """
    return json.dumps(
        [{name: getattr(delegate, name).hex() for name in delegate.__struct_fields__} for delegate in delegates]
    )
