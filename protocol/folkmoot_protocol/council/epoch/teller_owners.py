"""The owners of tellers. A teller continues as before when its owner leaves, is removed, or no longer lists its node.

This decides what is shown, and which nodes are sent texts: nothing that nodes agree on follows from it.
"""

from collections.abc import Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from ...ids import Membership
from ..membership.roll import Teller
from .branch import BranchEpoch
from .state import EpochState, list_carriers

__all__ = [
    "FormerOwner",
    "find_former_owner",
    "is_founders_teller",
    "list_disowned_tellers",
    "list_owned_tellers",
    "list_text_readers",
]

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


def is_founders_teller(head: EpochState, links: Sequence[BranchEpoch], node: bytes) -> bool:
    """Return whether a federation still counts only on the computer of its founder, who has handed over.

    False if that computer belongs to a member council.
    """
    if not head.seats or [teller.node for teller in head.tellers] != [node] or node in head.carriers():
        return False
    former = find_former_owner(links, node)
    return former is not None and former.by == "leave" and former.whose in links[0].members


def list_disowned_tellers(head: EpochState, links: Sequence[BranchEpoch]) -> set[bytes]:
    """Return the nodes of the tellers whose member council has left, or no longer has these nodes."""
    owned = head.carriers().union(*(member.nodes for member in head.members.values()))
    unowned = {teller.node for teller in head.tellers} - owned
    if not unowned:
        return unowned
    # Reading the seats of every epoch would be slow. A teller becomes a council's when one of the two arrives.
    arrivals = (
        link
        for previous, link in pairwise(links)
        if link.tellers != previous.tellers or len(link.seats) > len(previous.seats)
    )
    return unowned & list_carriers(head.gone).union(*(list_carriers(link.seats) for link in arrivals))


def list_text_readers(head: EpochState, links: Sequence[BranchEpoch]) -> set[bytes]:
    """Return the nodes that the roll of a council that is not public entitles to what members write.

    Any other node that gets the log *only counts*: a teller that was replaced, or whose owner is gone.

    head: the council's latest state.
    links: all its epochs, the latest one last.
    """
    tellers = {teller.node for teller in head.tellers} - list_disowned_tellers(head, links)
    readers = {node for node in tellers if not _is_abandoned(head, links, node)}
    if head.charter.visibility == "seats":
        readers |= head.carriers()
    return readers.union(*(member.nodes for member in head.members.values()))


def _is_abandoned(head: EpochState, links: Sequence[BranchEpoch], node: bytes) -> bool:
    former = find_former_owner(links, node)
    if former is None:
        return False
    # A federation starts when its founder leaves, and her computer is meant to go on.
    is_handed_over = former.by == "leave" and node in head.carriers()
    return not (is_handed_over or is_founders_teller(head, links, node))
