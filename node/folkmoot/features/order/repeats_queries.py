"""Leave out the orders that a log has twice, because a phone signed them again after a restore or a rescue."""

from collections import defaultdict
from collections.abc import Hashable

from folkmoot.views.queries.discussion.proposal_status import list_comment_ids
from folkmoot.views.queries.discussion.repeated_comments import MAX_COPIES, are_concurrent
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.orders import Order


def list_distinct_orders(council: Council) -> list[Order]:
    """List the orders in the log's order. A copy stays only if it has a request or other step that the rest lack."""
    groups = dict[Hashable, list[Order]]()
    for order in council.orders.all():
        groups.setdefault((order.by, order.time), []).append(order)
    repeated = [group for group in groups.values() if 1 < len(group) <= MAX_COPIES]
    if not repeated:
        return list(council.orders.all())
    steps = _map_steps(council)
    copies = set[bytes]()
    for group in repeated:
        for order in group:
            comments = (council.discussion.remarks[id] for id in list_comment_ids(council, [order.id]))
            steps[order.id].update((one.author, one.time) for one in comments)
        for order in reversed(group):
            others = (one for one in group if one is not order and one.id not in copies and one.terms == order.terms)
            alike = (one for one in others if council.erased(one.id) == council.erased(order.id))
            if any(steps[order.id] <= steps[one.id] and are_concurrent(council, order.id, one.id) for one in alike):
                copies.add(order.id)
    return [order for order in council.orders.all() if order.id not in copies]


def _map_steps(council: Council) -> defaultdict[bytes | None, set[Hashable]]:
    """Return each order's id -> who did what about it and when, which stays the same if it is signed again."""
    steps = defaultdict[bytes | None, set[Hashable]](set)
    for one in council.orders.operations.values():
        steps[getattr(one.body, "order", None)].add((one.author, one.time, type(one.body)))
    return steps
