"""Whether a federation can decide now: its margin, together with what this node knows of computers and lower tiers."""

from collections.abc import Iterable, Set
from dataclasses import replace
from typing import Literal, NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.engine.federation.inner_seats import list_inner_seats
from folkmoot.views.queries.federation.federation_margin import FederationMargin, Seats, assess_federation
from folkmoot.views.queries.tellers.teller_silence import SILENCE_MS, check_tellers, get_last_seen, list_reachable_nodes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.light_client.epoch_link import EpochLink


class Verdict(NamedTuple):
    """What this node can say about a federation.

    margin: the observed one, without the seats that cannot answer at the moment.
    obstacle: why that margin alone would mislead, as in `FederationObstacle`.
    seats: those that the obstacle is about.
    is_first_contact: whether it takes tellers that this node has yet to try for the first time.
    """

    margin: FederationMargin
    obstacle: Literal["tellers", "seats", "checking", "unknown"] | None = None
    seats: Seats = frozenset()
    is_first_contact: bool = False


def list_own_tiers(local: NodeContext, homes: Iterable[Council]) -> set[bytes]:
    """Return the ids of these councils, and of all above them whose logs are here."""
    councils = local.service.councils
    reached = list(homes)
    for child in reached:
        for parent in (councils[id] for id in child.head.parents & councils.keys()):
            if parent not in reached and any(link.council == child.id for link in parent.head.seats.values()):
                reached.append(parent)
    return {one.id for one in reached}


def judge_federation(local: NodeContext, margin: FederationMargin, readable: Set[bytes]) -> Verdict:
    """Judge a federation and the tiers below it. This wakes their resting tellers, as `check_tellers` does.

    readable: the ids of the councils whose logs the reader may learn from.
    """
    council = local.service.councils[margin.state.council]
    margin = margin.observed
    awaited = check_tellers(local, council)
    needed = council.charter.profile().q
    working = {node for node, seen in get_last_seen(local, council).items() if seen is None}
    if local.service.node in working and local.teller.is_waiting_for_administrator(council.id):
        working.remove(local.service.node)

    def count_tellers(nodes: Set[bytes]) -> int:
        return sum(teller.node in nodes for teller in council.head.tellers)

    # Delegates who decide alone need no decisions from below.
    asked = margin.answering if council.charter.endorsement is not None else ()
    states = {seat: _judge_seat(local, council, margin.state.seats[seat], readable - {council.id}) for seat in asked}
    stopped, checking, unknown = (
        frozenset(seat for seat, state in states.items() if state == wanted)
        for wanted in ("stopped", "checking", "unknown")
    )
    left = _leave_out(margin, stopped)
    is_short = count_tellers(working) < needed
    if is_short and count_tellers(working | _list_new_peers(local)) < needed:
        return Verdict(left, "tellers")
    if not left.decides:
        return Verdict(left, "seats", stopped) if margin.decides else Verdict(left)
    if not _leave_out(left, unknown).decides:
        return Verdict(left, "unknown", unknown)
    if count_tellers(working - awaited) < needed or not _leave_out(left, unknown | checking).decides:
        return Verdict(left, "checking", is_first_contact=is_short)
    return Verdict(left)


def _list_new_peers(local: NodeContext) -> set[bytes]:
    """Return the peers that this node is to dial, and has neither reached nor failed to reach."""
    wanted = [one for one in local.network.list_known_peers() if one.addresses and one.needed and not one.connected]
    return {one.peer for one in wanted if one.seen is None and one.problem is None}


def _leave_out(margin: FederationMargin, seats: Seats) -> FederationMargin:
    return replace(margin, quiet=margin.quiet | seats)


def _judge_seat(
    local: NodeContext, parent: Council, link: EpochLink, readable: Set[bytes]
) -> Literal["answers", "stopped", "checking", "unknown"]:
    service = local.service
    nodes = {node for _, node in link.tellers}
    # A commune's own computer may be off at night or behind a router, but a host can always be dialled.
    if is_hosted := all(map(local.network.is_resting, nodes)):
        local.network.check_resting_peers(nodes, SILENCE_MS / 1000)
        if nodes.isdisjoint(list_reachable_nodes(local)):
            return "stopped"
    child = service.councils.get(link.council) if link.council in readable else None
    if child is None and list_inner_seats(service, parent, link):
        return "unknown"
    if child is None or (margin := assess_federation(service, child)) is None:
        return "checking" if is_hosted and nodes <= local.network.list_awaited_peers() else "answers"
    match judge_federation(local, margin, readable):
        case Verdict(obstacle="checking"):
            return "checking"
        case Verdict(obstacle="unknown"):
            return "unknown"
        case verdict:  # Below its minimum size, a federation still passes its communes' answers on.
            return "answers" if verdict.obstacle is None and verdict.margin.decides else "stopped"
