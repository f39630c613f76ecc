"""Find the device to which each of a member's nodes belongs, so that a lost computer stops reading as well as signing.

The rules keep the two rights apart: a node stays listed when its device is revoked, or its owner gets new keys. Only
the owner can sign `node.revoke`.
"""

from typing import NamedTuple

from folkmoot.engine.councils.node_listings import get_node_listings
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot.views.schemas.news import OwnNodeAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import RevokeNodeEntry
from folkmoot_protocol.ids import Membership, format_did_key, format_node_key, format_operation_id


def list_own_nodes(council: Council, me: bytes, here: bytes) -> list[OwnNodeAnswer]:
    """List the nodes of a member, each with its device. Empty for a seat or a former member.

    here: the key of the node that answers.
    """
    head = council.head
    links = council.branch.links
    member = head.members.get(Membership(me))
    if member is None or member.seat is not None:
        return []
    listings = get_node_listings(council)
    answers = []
    for node in sorted(member.nodes):
        listing = listings.by_member[me][node]
        keys = {listing.signer, listing.device}
        ends = [one.until for key in keys if (one := council.standings.at(key, listing.epoch)) and one.until]
        if not ends and not keys <= member.devices:
            ends = [listing.epoch]
        answers.append(
            OwnNodeAnswer(
                peer=format_node_key(node),
                device=format_did_key(listing.device),
                since=council.time_of(links[listing.epoch].operation),
                orphaned=council.time_of(links[max(ends)].operation) if ends and node != here else None,
                counts=any(node == teller.node for teller in (*head.tellers, *head.former)),
                shared=listings.owner_counts[node] > 1,
                personal=node != here and node in listings.personal,
            )
        )
    return answers


def list_personal_nodes(council: Council, me: bytes, here: bytes, epoch: int) -> list[bytes]:
    """List a member's nodes that she last listed in `epoch` or before, and that may be removed without asking.

    They are not shared, never were tellers, and are not `here`, the node that she uses or that serves her pages.
    """
    member = council.head.members.get(Membership(me))
    if member is None or member.seat is not None:
        return []
    listings = get_node_listings(council)
    personal = (node for node in sorted(member.nodes) if node != here and node in listings.personal)
    return [node for node in personal if listings.by_member[me][node].epoch <= epoch]


class NewKeys(NamedTuple):
    """The epoch in which a member got new keys, and the device that came with them."""

    epoch: int
    device: bytes


@cached_by_epochs
def map_latest_rekeys(council: Council) -> dict[bytes, NewKeys]:
    """Map each membership that has ever got new keys to the latest ones."""
    return {
        entry["membership"]: NewKeys(link.number, entry["device"])
        for link in council.branch.links
        for entry in link.effects
        if entry["kind"] == "rekey"
    }


@cached_by_epochs
def list_members_with_orphans(council: Council) -> list[Membership]:
    """List the members who have a node whose device was removed."""
    return [
        id for id in council.head.members if any(one.orphaned is not None for one in list_own_nodes(council, id, b""))
    ]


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
