"""Leave out the orders that a log has twice, because a phone signed them again after a restore or a rescue."""

from collections.abc import Hashable

from folkmoot.views.queries.discussion.proposal_status import list_comment_ids
from folkmoot.views.queries.discussion.repeated_comments import MAX_COPIES, may_be_copies
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.orders import Order


def list_distinct_orders(council: Council) -> list[Order]:
    """List the orders in the log's order. A copy stays only if it has a request or other step that the rest lack."""
    groups = dict[Hashable, list[Order]]()
    for order in council.orders.all():
        groups.setdefault((order.by, order.time), []).append(order)
    copies = set[bytes]()
    for group in groups.values():
        if not 1 < len(group) <= MAX_COPIES:
            continue
        steps = {order.id: _list_steps(council, order) for order in group}
        for order in reversed(group):
            others = (one for one in group if one is not order and one.id not in copies and one.terms == order.terms)
            if any(steps[order.id] <= steps[one.id] and may_be_copies(council, order.id, one.id) for one in others):
                copies.add(order.id)
    return [order for order in council.orders.all() if order.id not in copies]


def _list_steps(council: Council, order: Order) -> set[Hashable]:
    """Return who did what about an order and when, which stays the same if it is signed again."""
    steps = [one for one in council.orders.operations.values() if getattr(one.body, "order", None) == order.id]
    comments = [council.discussion.remarks[id] for id in list_comment_ids(council, [order.id])]
    return {*((one.author, one.time, type(one.body)) for one in steps), *((one.author, one.time) for one in comments)}
