"""Build the passes with which a member's confirmed computer lists its node and fetches the logs of their councils."""

from folkmoot.engine.serialization.invitation_ticket import TICKET_VERSION, get_ticket_version
from folkmoot.engine.serialization.key_offers import DevicePass
from folkmoot.errors import Refused
from folkmoot.views.queries.councils import list_invitation_addresses
from folkmoot.web.visits import Hall


def list_passes(hall: Hall, device: bytes) -> list[DevicePass]:
    """Return a pass for each council that lists the device and is not about to remove it, with groups last.

    Parent councils need none, since every node of a member council fetches them. Raises `Refused` if none of a
    council's nodes has an address.
    """
    passes = []
    for council, membership in hall.list_device_memberships(device):
        member = council.coming().members.get(membership)
        if member is None or member.seat is not None or device not in member.devices:
            continue
        nodes = list_invitation_addresses(hall.service, council, hall.local.network)
        if not nodes:
            raise Refused(
                "pass-addresses", "None of the council's computers can be reached from yours. Try again later."
            )
        operation = council.branch.links[-1].operation
        depth = council.dag.depth[council.dag.rows[operation]]
        newer = get_ticket_version(council.charter.rules) - TICKET_VERSION
        passes.append(DevicePass(council.id, council.charter.name, membership, device, operation, depth, nodes, newer))
    return passes


def is_expected(hall: Hall, device: bytes) -> bool:
    """Return whether a device waits for a member to confirm it, or for the tellers to record that."""
    members = (member for council in hall.service.councils.values() for member in council.coming().members.values())
    return hall.find_returning_member(device) is not None or any(device in member.devices for member in members)
