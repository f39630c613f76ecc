"""Removals that a phone signs without a press, because their owner has already asked for them.

These are a member's old nodes after new keys, and lost devices whose owner has no other device in this council.
"""

from typing import Final

import msgspec
from litestar import post
from litestar.params import JSONBody

from folkmoot.engine.councils.lost_devices import has_revoked, is_lost_in_group
from folkmoot.views.queries.members.answering_devices import list_answering_devices
from folkmoot.views.queries.members.signed_operations import map_old_nodes
from folkmoot.views.schemas import Accepted
from folkmoot.web.auth.request_bodies import parse_hex
from folkmoot.web.visits import AccessDenied, Hall, Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.own_acts import is_revocation_signed
from folkmoot_protocol.council.operations.members import RevokeDevice
from folkmoot_protocol.ids import Membership, parse_did_key, parse_operation_id

_FACT_PREFIX: Final = "lost devices "


class LostDevice(msgspec.Struct, frozen=True):
    """A lost device, and its owner's signature (hex) that revokes it in another of her councils or groups."""

    council: str
    device: str
    grant: str


class DueRemovals(msgspec.Struct, frozen=True):
    """The keys of the nodes to remove, and the membership, key and grant of each device to revoke, all in hex."""

    nodes: list[str]
    devices: list[tuple[str, str, str]]


def find_due_removals(visit: Visit) -> DueRemovals | None:
    """Return what the reader's phone has to remove from the council, or None if there is nothing."""
    old = map_old_nodes(visit.service, visit.council, visit.me)
    nodes = [node.hex() for node, device in old.items() if device == visit.device]
    reported = (*_list_confirmed_reports(visit.hall, visit.council), *_list_replaced_phones(visit.hall, visit.council))
    devices = [
        (one.membership.hex(), one.device.hex(), one.grant.hex()) for one in _select_listed(visit.council, reported)
    ]
    return DueRemovals(nodes, devices) if nodes or devices else None


def _list_confirmed_reports(hall: Hall, council: Council) -> list[RevokeDevice]:
    """List the reported devices that another council or group has removed. Stolen words alone must remove nothing."""
    councils = hall.service.councils.values()
    return [one for one in _load_reports(hall, council) if any(has_revoked(other, one.device) for other in councils)]


def _list_replaced_phones(hall: Hall, group: Council) -> list[RevokeDevice]:
    """List the phones that a council has replaced, while their successors still wait in this group."""
    return [
        RevokeDevice(phone.membership, lost.device, lost.grant)
        for phone in hall.new_phones.list_waiting(group)
        for lost in phone.lost
        if is_lost_in_group(hall.service.councils, group, lost.device)
    ]


def _select_listed(council: Council, revocations: tuple[RevokeDevice, ...]) -> list[RevokeDevice]:
    """Return one valid revocation for each device that the next epoch would still list."""
    selected = {}
    for one in revocations:
        member = council.coming().members.get(Membership(one.membership))
        if member is not None and one.device in member.devices and is_revocation_signed(council.id, member.person, one):
            selected[one.device] = one
    return list(selected.values())


def _load_reports(hall: Hall, council: Council) -> list[RevokeDevice]:
    stored = hall.service.load_fact(_FACT_PREFIX + council.id.hex())
    return msgspec.json.decode(stored, type=list[RevokeDevice]) if stored else []


@post("/c/{council:str}/removals", status_code=200, sync_to_thread=False)
def list_due_removals(visit: VisitDependency) -> DueRemovals:
    """List what this phone has to remove from the council now."""
    return find_due_removals(visit) or DueRemovals([], [])


@post("/c/{council:str}/removals/early", status_code=200, sync_to_thread=False)
def list_early_removals(visit: VisitDependency) -> list[str]:
    """List the keys (hex) of the reader's devices whose removal would still cancel an answer of hers."""
    return sorted(key.hex() for key in list_answering_devices(visit.service, visit.council, visit.me))


@post("/c/{council:str}/lost", status_code=200, sync_to_thread=False)
def report_lost_device(visit: VisitDependency, data: JSONBody[LostDevice]) -> Accepted:
    """Store a revocation for another of the reader's councils, until a phone that can sign there publishes it."""
    memberships = {council.id: (council, me) for council, me in visit.hall.list_person_memberships(visit.person)}
    found = memberships.get(parse_operation_id(data.council))
    if found is None:
        raise AccessDenied
    council, me = found
    revocation = RevokeDevice(me, parse_did_key(data.device), parse_hex(data.grant))
    if not is_revocation_signed(council.id, visit.person, revocation):
        raise AccessDenied
    reports = _select_listed(council, (*_load_reports(visit.hall, council), revocation))
    visit.hall.local.service.save_fact(_FACT_PREFIX + council.id.hex(), msgspec.json.encode(reports))
    visit.hall.service.signal_change()
    return Accepted()
