"""The owners of tellers. A teller continues as before when its owner leaves, is removed, or no longer lists its node.

This is only for display: nothing that nodes agree on follows from it.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from ...ids import Membership
from ..membership.roll import Teller
from .branch import BranchEpoch
from .state import EpochState

__all__ = ["FormerOwner", "find_former_owner", "is_only_counting", "list_owned_tellers"]

_UNLISTING_EFFECTS: Final = ("leave", "remove", "revoke-node")
"""The kinds of changes in the council after which a node is no longer listed under a member's name."""


class FormerOwner(NamedTuple):
    """The last owner of a node that no member has registered as their own any more.

    whose: that owner's membership.
    by: how the ownership ended: `leave`, `remove` or `revoke-node`.
    """

    whose: Membership
    by: str


def list_owned_tellers(head: EpochState, membership: bytes) -> list[Teller]:
    """Return the tellers that run on nodes which only this member owns, and which have no owner if the member leaves.

    head: the council's latest state.
    """
    member = head.members.get(Membership(membership))
    if member is None:
        return []
    others = {node for other in head.members.values() if other is not member for node in other.nodes}
    return [teller for teller in head.tellers if teller.node in member.nodes and teller.node not in others]


def find_former_owner(links: Sequence[BranchEpoch], node: bytes) -> FormerOwner | None:
    """Return the last member who had registered a node as their own, and how that ended.

    Returns None if the node still has an owner or never had one, such as a computer that only counts votes.

    links: the council's epochs, the latest one last.
    node: the node's key.
    """
    if any(node in member.nodes for member in links[-1].members.values()):
        return None
    for number in range(len(links) - 1, 0, -1):
        for effect in links[number].effects:
            membership = Membership(effect["membership"]) if effect["kind"] in _UNLISTING_EFFECTS else None
            member = None if membership is None else links[number - 1].members.get(membership)
            if membership is not None and member is not None and node in member.nodes:
                return FormerOwner(membership, effect["kind"])
    return None


def is_only_counting(head: EpochState, links: Sequence[BranchEpoch], node: bytes) -> bool:
    """Return whether a node gets the log only because it counts votes, since its last owner was removed or revoked it.

    A member who left voluntarily may have left the computer to the others, so that does not count.

    head: the council's latest state.
    links: all its epochs, the latest one last.
    node: the node's key.
    """
    if head.charter.visibility == "public" or (head.charter.visibility == "seats" and node in head.carriers()):
        return False
    former_owner = find_former_owner(links, node)
    return former_owner is not None and former_owner.by != "leave"
