"""Decide whether a teller may sign and publish operations again after its disk was restored from an old copy.

It has forgotten what it signed since the copy was made, and could contradict that. So it first has to get those
operations back from enough peers.
"""

from collections.abc import Collection
from dataclasses import dataclass

from ..charter import TELLER_PROFILES
from ..epoch.record import EpochState

__all__ = ["MissingPeers", "find_missing_peers", "is_recovered"]


@dataclass(frozen=True, slots=True)
class MissingPeers:
    """The peers with which a teller that was restored from a backup has to sync before it publishes operations again.

    They may have operations that it signed after the backup. It needs the data of `count` more of the peers in `nodes`,
    and of `tellers` more of those in `teller_nodes`.
    """

    count: int
    nodes: frozenset[bytes]
    tellers: int
    teller_nodes: frozenset[bytes]


def find_missing_peers(state: EpochState, node: bytes, heard: Collection[bytes]) -> MissingPeers:
    """Return the peers whose data `node` still needs before a teller that runs on it can publish again.

    An old copy of its disk was restored, so the teller's latest operations have to come back from others. They matter
    if others have built on them, which takes a quorum. Among any n - q + f + 1 other tellers there are at least f + 1
    members of that quorum, and so an honest one. (There are n tellers, of whom q are a quorum and f may be dishonest.)
    Every teller also asks half of the other nodes, since a sole teller has no other tellers to ask.

    heard: the nodes whose data it has received since.
    """
    profile = TELLER_PROFILES[state.profile]
    others = state.listed() - {node}
    tellers = {teller.node for teller in state.tellers if teller.node != node}
    needed = min(len(tellers), profile.n - profile.q + profile.f + 1)
    return MissingPeers(
        max(0, (len(others) + 1) // 2 - len(others.intersection(heard))),
        frozenset(others.difference(heard)),
        max(0, needed - len(tellers.intersection(heard))),
        frozenset(tellers.difference(heard)),
    )


def is_recovered(state: EpochState, node: bytes, heard: Collection[bytes]) -> bool:
    """Return whether a teller that was restored from an old backup has synced with enough peers to publish again.

    By then, the operations that it signed after the backup must have come back to it.

    node: the key of the teller's node.
    heard: the nodes whose data it has received since the restore.
    """
    missing = find_missing_peers(state, node, heard)
    return not missing.count and not missing.tellers
