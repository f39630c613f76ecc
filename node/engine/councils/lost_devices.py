"""Find devices that a council has removed, so that this node refuses them and their computers in its groups too.

A group's log lists a lost phone until one of the group's members confirms the new one, which can take days.
"""

from collections.abc import Mapping
from itertools import pairwise
from typing import Final
from weakref import WeakKeyDictionary

from node.engine.councils.node_listings import get_node_listings
from protocol.council.cached_value import CachedValue
from protocol.council.council import Council

_LOST_NODES: Final = WeakKeyDictionary[Council, CachedValue[frozenset[bytes]]]()
_REPLACED_PERSONS: Final = WeakKeyDictionary[Council, CachedValue[frozenset[bytes]]]()


def list_lost_nodes(councils: Mapping[bytes, Council], group: Council) -> frozenset[bytes]:
    """Return the personal computers that lost devices added to a group, even if it has removed them since.

    Empty for an ordinary council.
    """
    if not group.charter.chooses or not (personal := get_node_listings(group).personal):
        return frozenset()

    def select_lost() -> frozenset[bytes]:
        return frozenset(
            node for node, devices in personal.items() if any(is_lost_in_group(councils, group, one) for one in devices)
        )

    heads = [council.head for council in councils.values() if not council.charter.chooses]
    return _LOST_NODES.setdefault(group, CachedValue()).of((group.head, len(heads), *heads), select_lost)


def is_lost_in_group(councils: Mapping[bytes, Council], group: Council, device: bytes) -> bool:
    """Return whether `group` is a group, and an ordinary council on this node has removed the device as lost.

    A key that only the group lists, such as a program's, is lost once the council has replaced its owner's keys.
    """
    return group.charter.chooses and any(
        has_revoked(council, device) or _has_replaced_owner(council, group, device)
        for council in councils.values()
        if not council.charter.chooses
    )


def _has_replaced_owner(council: Council, group: Council, key: bytes) -> bool:
    """Return whether a group lists a device or a program under a person's key that the council has replaced."""
    cached = _REPLACED_PERSONS.setdefault(council, CachedValue())
    replaced = cached.of((council.head,), lambda: _list_replaced_persons(council))
    if not replaced or council.standings.at(key, council.head.number) is not None:
        return False
    if (program := group.head.programs.get(key)) is not None:
        return group.head.members[program.membership].person in replaced
    return any(key in member.devices and member.person in replaced for member in group.head.members.values())


def _list_replaced_persons(council: Council) -> frozenset[bytes]:
    effects = (effect for link in council.branch.links for effect in link.effects)
    replaced = frozenset(effect["replaces"] for effect in effects if effect["kind"] == "rekey")
    return replaced.difference(council.head.persons())


def has_revoked(council: Council, device: bytes) -> bool:
    """Return whether a device was revoked in a council, or replaced together with its owner's keys.

    False if its owner has only left the council or was removed from it, since they then stay in their groups.
    """
    head = council.head
    if device not in head.devices_ever or any(device in member.devices for member in head.members.values()):
        return False
    for link, before in pairwise(reversed(council.branch.links)):
        for effect in link.effects:
            if effect["kind"] == "revoke-device" and effect["device"] == device:
                return True
            owner = before.members.get(effect["membership"]) if effect["kind"] == "rekey" else None
            if owner is not None and device in owner.devices:
                return True
    return False
