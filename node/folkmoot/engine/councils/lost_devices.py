"""Find devices that a council has removed, so that this node refuses them and their computers in its groups too.

A group's log lists a lost phone until one of the group's members confirms the new one, which can take days.
"""

from collections.abc import Mapping
from itertools import pairwise
from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.node_listings import get_node_listings
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council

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

    A key that only the group lists, such as a program's, is lost once its owner has new keys in all their councils.
    """
    if not group.charter.chooses:
        return False
    ordinary = [council for council in councils.values() if not council.charter.chooses]
    return any(has_revoked(council, device) for council in ordinary) or _has_replaced_owner(ordinary, group, device)


def _has_replaced_owner(councils: list[Council], group: Council, key: bytes) -> bool:
    """Return whether a group lists a device or a program under a person's key that is replaced in all their councils.

    One council is not enough: any former device of a person can found one in their name, and replace their key there.
    """
    if any(council.standings.at(key, council.head.number) is not None for council in councils):
        return False
    person = _find_owner(group, key)
    if not any(person in _get_replaced_persons(council) for council in councils):
        return False
    return not any(person in council.head.persons() for council in councils)


def _find_owner(group: Council, key: bytes) -> bytes | None:
    """Return the key of the person under whom a group lists a device or a program, or None."""
    if (program := group.head.programs.get(key)) is not None:
        return group.head.members[program.membership].person
    return next((member.person for member in group.head.members.values() if key in member.devices), None)


def _get_replaced_persons(council: Council) -> frozenset[bytes]:
    def collect() -> frozenset[bytes]:
        effects = (effect for link in council.branch.links for effect in link.effects)
        return frozenset(effect["replaces"] for effect in effects if effect["kind"] == "rekey")

    return _REPLACED_PERSONS.setdefault(council, CachedValue()).of((council.head,), collect)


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
