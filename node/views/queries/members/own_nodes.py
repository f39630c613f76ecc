"""Find the device to which each of a member's nodes belongs, so that a lost computer stops reading as well as signing.

The rules keep the two rights apart: a node stays listed when its device is revoked, or its owner gets new keys. Only
the owner can sign `node.revoke`.
"""

from collections import Counter, defaultdict
from typing import Final, NamedTuple

from node.views.queries.cache import cached_by_epochs
from node.views.schemas.news import OwnNodeAnswer
from protocol.council.council import Council
from protocol.council.epoch_entry import EnrolDeviceEntry, EpochEntry, RevokeNodeEntry
from protocol.ids import Membership, format_did_key, format_node_key, format_operation_id

_SAME_COMMAND_MS: Final = 60_000


class _Listing(NamedTuple):
    """How a node was last listed: in which epoch, by which device, and which device is probably on its computer."""

    epoch: int
    signer: bytes
    device: bytes


def list_own_nodes(council: Council, me: bytes, here: bytes) -> list[OwnNodeAnswer]:
    """List the nodes of a member, each with its device. Empty for a seat or a former member.

    here: the key of the node that answers.
    """
    head = council.head
    links = council.branch.links
    member = head.members.get(Membership(me))
    if member is None or member.seat is not None:
        return []
    answers = []
    for node in sorted(member.nodes):
        listing = _map_listings(council)[me][node]
        keys = {listing.signer, listing.device}
        ends = [one.until for key in keys if (one := council.standings.at(key, listing.epoch)) and one.until]
        if not ends and not keys <= member.devices:
            ends = [listing.epoch]
        is_shared = _count_owners(council)[node] > 1
        answers.append(
            OwnNodeAnswer(
                peer=format_node_key(node),
                device=format_did_key(listing.device),
                since=council.time_of(links[listing.epoch].operation),
                orphaned=council.time_of(links[max(ends)].operation) if ends and node != here else None,
                counts=any(node == teller.node for teller in (*head.tellers, *head.former)),
                shared=is_shared,
                # The log does not say which nodes serve pages, but a hall nearly always began as the teller.
                personal=not (node == here or is_shared or node in _list_teller_nodes(council)),
            )
        )
    return answers


@cached_by_epochs
def list_members_with_orphans(council: Council) -> list[Membership]:
    """List the members who have a node whose device was removed."""
    return [
        id for id in council.head.members if any(one.orphaned is not None for one in list_own_nodes(council, id, b""))
    ]


@cached_by_epochs
def _count_owners(council: Council) -> Counter[bytes]:
    return Counter(node for member in council.head.members.values() for node in member.nodes)


def map_node_removals(council: Council, me: bytes) -> dict[str, str]:
    """Map the id of each node that a member has removed to that of her last `node.revoke` for it."""
    return {
        format_node_key(one["node"]): format_operation_id(one["reason"])
        for one in _list_removals(council)
        if one["membership"] == me
    }


@cached_by_epochs
def _list_removals(council: Council) -> list[RevokeNodeEntry]:
    return [entry for link in council.branch.links for entry in link.effects if entry["kind"] == "revoke-node"]


@cached_by_epochs
def _list_teller_nodes(council: Council) -> set[bytes]:
    return {teller.node for link in council.branch.links for teller in link.tellers}


@cached_by_epochs
def _map_listings(council: Council) -> dict[bytes, dict[bytes, _Listing]]:
    """Map each membership to the latest listing of each node that it ever had."""
    listings = defaultdict[bytes, dict[bytes, _Listing]](dict)
    enrolments = defaultdict[bytes, list[EnrolDeviceEntry]](list)
    if council.founded.node is not None:
        listings[council.id][council.founded.node] = _Listing(0, council.founding.author, council.founding.author)
    for link in council.branch.links[1:]:
        for entry in link.effects:
            member = link.members.get(entry["membership"]) if "membership" in entry else None
            if member is None or member.seat is not None:
                continue
            own = listings[member.membership]
            if entry["kind"] == "admit":
                own |= dict.fromkeys(member.nodes, _Listing(link.number, entry["device"], entry["device"]))
            elif entry["kind"] == "enrol-device":
                enrolments[member.membership].append(entry)
            elif entry["kind"] == "enrol-node":
                signer = _get_signer(council, entry)
                added = None if entry["node"] in own else _find_companion(council, entry, enrolments[member.membership])
                own[entry["node"]] = _Listing(link.number, signer, added or signer)
            elif entry["kind"] == "rekey":
                # `moot motion rekey --to` proposes a key on the same computer.
                signer = _get_signer(council, entry)
                own |= {node: one._replace(device=entry["device"]) for node, one in own.items() if one.device == signer}
    return listings


def _find_companion(council: Council, listing: EpochEntry, enrolments: list[EnrolDeviceEntry]) -> bytes | None:
    """Return the device that a node's signer enrolled just before it, as `moot device enrol` does
    for a new computer.
    """
    time = council.time_of(listing["reason"])
    signer = _get_signer(council, listing)
    gaps = [
        (gap, one["device"])
        for one in enrolments
        if _get_signer(council, one) == signer
        and 0 <= (gap := time - council.time_of(one["reason"])) <= _SAME_COMMAND_MS
    ]
    return min(gaps)[1] if gaps else None


def _get_signer(council: Council, entry: EpochEntry) -> bytes:
    return council.standings.all[council.dag.standing[council.dag.rows[entry["reason"]]]].key
