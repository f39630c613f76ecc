"""Find out since when this node has failed to reach a council's tellers. One that was not tried has not failed."""

from typing import Final

import trio

from folkmoot.engine.context import NodeContext
from folkmoot.engine.p2p.group_move import list_former_servers
from folkmoot.engine.p2p.peer_contacts import CHECK_SECONDS
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.queries.group_moves import has_lost_its_server
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.time_units import DAY_MS

SILENCE_MS: Final = DAY_MS
"""The time in ms after which an offline teller can be replaced. A computer that is only off at night is not replaced.
"""
_PATIENCE_SECONDS: Final = 10.0


def list_untried_nodes(local: NodeContext) -> set[bytes]:
    """Return the unconnected peers that may still answer. The server from which a council has moved here never will."""
    untried = local.network.list_untried_peers()
    return untried - list_former_servers(local.service) if untried else untried


def list_reachable_nodes(local: NodeContext) -> set[bytes]:
    """Return this node, the connected ones, and those that no attempt has failed to reach."""
    return {local.service.node} | local.network.list_connected_peers() | list_untried_nodes(local)


def list_lost_tellers(local: NodeContext, council: Council) -> set[bytes]:
    """Return the nodes of all of a council's tellers if this node has failed to reach each. Otherwise it is empty."""
    nodes = {teller.node for teller in council.head.tellers}
    if not nodes.isdisjoint(list_reachable_nodes(local)):
        return set()
    # A teller that this node has not dialled, as just after a start, is not lost yet.
    failed = {one.peer for one in local.network.list_known_peers() if one.problem is not None}
    return nodes if nodes <= failed else set()


def check_tellers(local: NodeContext, council: Council) -> set[bytes]:
    """Wake a council's resting tellers, unless that was just done. Return the nodes whose answer is awaited."""
    nodes = {teller.node for teller in council.head.tellers}
    local.network.check_resting_peers(nodes, CHECK_SECONDS)
    return nodes & local.network.list_awaited_peers()


async def wait_for_tellers(local: NodeContext, *councils: Council) -> None:
    """Call `check_tellers`, and wait some seconds at most for the answers."""
    awaited = {node for council in councils for node in check_tellers(local, council)}
    with trio.move_on_after(_PATIENCE_SECONDS):
        while awaited & local.network.list_awaited_peers():
            await local.service.changed.wait()


def get_last_seen(local: NodeContext, council: Council) -> dict[bytes, int | None]:
    """Return when each teller was last reached, in ms, by its key. None for those that can be reached now.

    A resting teller that was not seen for a day is woken, so that a later call can report its loss.
    """
    local.network.check_resting_peers([teller.node for teller in council.head.tellers], SILENCE_MS / 1000)
    seen = {peer.peer: peer.seen for peer in local.network.list_known_peers()}
    reachable = list_reachable_nodes(local) - local.service.peer_branches.list_refusing_peers(council.id)
    offline = {teller.node for teller in council.head.tellers} - reachable
    if not offline:
        return dict.fromkeys((teller.node for teller in council.head.tellers), None)
    latest = signed_at(local.service, council, council.branch.links[-1].operation)
    return {
        teller.node: (seen.get(teller.node) or latest) if teller.node in offline else None
        for teller in council.head.tellers
    }


def find_silence_start(local: NodeContext, council: Council) -> int | None:
    """Return since when (ms) too few of a council's tellers have been reachable.

    None if enough are reachable now, or if the outage has lasted less than a day. This grace period does not apply to a
    subgroup that has moved to this computer with its council.
    """
    last_seen = get_last_seen(local, council)
    lacking = council.head.charter.profile().q - sum(seen_at is None for seen_at in last_seen.values())
    if lacking <= 0:
        return None
    since = sorted((seen_at for seen_at in last_seen.values() if seen_at is not None), reverse=True)[lacking - 1]
    is_silent = local.clock() - since >= SILENCE_MS or has_lost_its_server(local.service, council)
    # A teller whose clock was never set dates its epochs before the founding.
    return max(since, min(council.time_of(council.id), local.clock())) if is_silent else None
