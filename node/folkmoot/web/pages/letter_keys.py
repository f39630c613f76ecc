"""Tell a helper's phone which keys of paper voters' letters are still needed (`static/keys/letter_keys.js`)."""

import msgspec
from litestar import post
from litestar.params import JSONBody

from folkmoot.web import hooks
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.council.epoch.own_acts import apply_own_act
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


class LetterKeysRequest(msgspec.Struct, frozen=True):
    """The membership ids of the people whose letters a helper's phone has."""

    voters: list[str]


class LetterKeysStatus(msgspec.Struct, frozen=True):
    """The facts from which a helper's phone decides which keys of letters to enrol or revoke.

    devices: the keys, in hex, of each voter who is a member, with the changes that wait for an epoch.
    assemblies: the ids of those that are not over.
    """

    devices: dict[str, list[str]]
    assemblies: list[str]


@post("/c/{council:str}/letter-keys", status_code=200, sync_to_thread=False)
def get_letter_keys_status(visit: VisitDependency, data: JSONBody[LetterKeysRequest]) -> LetterKeysStatus:
    """Return the devices of some voters on paper, and the assemblies for which their letters are still needed."""
    state = visit.council.head
    for act in visit.council.pending().acts:
        state, _ = apply_own_act(state, act)
    return LetterKeysStatus(
        devices={
            voter: sorted(device.hex() for device in member.devices)
            for voter in data.voters
            if (member := state.members.get(Membership(parse_operation_id(voter))))
        },
        assemblies=[
            format_operation_id(id) for id in hooks.list_current_assemblies.collect(visit.service.faults, visit)
        ],
    )


ROUTES = [get_letter_keys_status]
