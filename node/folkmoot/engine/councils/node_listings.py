"""Find which device listed each of the members' nodes, and which of these nodes are personal computers."""

from collections import Counter, defaultdict
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EnrolDeviceEntry, EpochEntry

_SAME_COMMAND_MS: Final = 60_000


class Listing(NamedTuple):
    """How a node was last listed: in which epoch, by which device, and which device is probably on its computer."""

    epoch: int
    signer: bytes
    device: bytes


class NodeListings:
    """The nodes that a council's members have or had, as of its latest epoch."""

    def __init__(self, council: Council) -> None:
        self.by_member: Final = _map_listings(council)
        owned = {(id, node) for id, member in council.head.members.items() for node in member.nodes}
        self.owner_counts: Final = Counter(node for _, node in owned)
        self.personal: Final[dict[bytes, set[bytes]]] = {}
        """Each node that is not shared, and never was a teller -> the devices that listed it, or are on it."""
        # The log does not say which nodes serve pages, but a hall nearly always began as the teller.
        tellers = {teller.node for link in council.branch.links for teller in link.tellers}
        for member, listings in self.by_member.items():
            for node, listing in listings.items():
                other_owners = self.owner_counts[node] - ((member, node) in owned)
                if node not in tellers and not other_owners:
                    self.personal.setdefault(node, set()).update((listing.signer, listing.device))


_CACHE: Final = WeakKeyDictionary[Council, CachedValue[NodeListings]]()


def get_node_listings(council: Council) -> NodeListings:
    """Return a council's listings, which are computed once for each epoch."""
    return _CACHE.setdefault(council, CachedValue()).of((council.head,), lambda: NodeListings(council))


def _map_listings(council: Council) -> dict[bytes, dict[bytes, Listing]]:
    """Map each membership to the latest listing of each node that it ever had."""
    listings = defaultdict[bytes, dict[bytes, Listing]](dict)
    enrolments = defaultdict[bytes, list[EnrolDeviceEntry]](list)
    if council.founded.node is not None:
        listings[council.id][council.founded.node] = Listing(0, council.founding.author, council.founding.author)
    for link in council.branch.links[1:]:
        for entry in link.effects:
            member = link.members.get(entry["membership"]) if "membership" in entry else None
            if member is None or member.seat is not None:
                continue
            own = listings[member.membership]
            if entry["kind"] == "admit":
                own |= dict.fromkeys(member.nodes, Listing(link.number, entry["device"], entry["device"]))
            elif entry["kind"] == "enrol-device":
                enrolments[member.membership].append(entry)
            elif entry["kind"] == "enrol-node":
                signer = _get_signer(council, entry)
                added = None if entry["node"] in own else _find_companion(council, entry, enrolments[member.membership])
                own[entry["node"]] = Listing(link.number, signer, added or signer)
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
