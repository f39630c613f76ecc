"""Group orders: what is offered, who wants how much, what was ordered, and what arrived. The order in which these
operations arrive does not matter.
"""

from dataclasses import dataclass, field

from ...errors import Refusal
from ...ids import Membership
from ..discussion.threads import Threads
from ..operations.orders import MAX_ORDER_PEOPLE, ORDER_BODIES, Came, OpenOrder, Prolong, Send, Wants
from .order_shares import OrderShares, compute_order_shares

__all__ = ["Order", "OrderBody", "OrderOperation", "Orders"]

OrderBody = OpenOrder | Prolong | Wants | Send | Came


@dataclass(frozen=True, slots=True)
class OrderOperation:
    """A signed operation about a group order, in which members buy something together: for example, one that opens the
    order or says what a member wants. `time` is by its author's clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: OrderBody


@dataclass(frozen=True, slots=True)
class Order:
    """A group order: a purchase that several members make together.

    terms: the fields of the operation that opened it, with the articles on offer.
    until: its deadline, ms.
    wants: member -> the operation that says how much they order.
    sent: the operation that says that the order was placed with the supplier, or None.
    delivery: the operation that reports articles that did not arrive as ordered, or None.
    late: member -> their last request, if it does not count because the order was already placed or had the maximum
        number of people.
    """

    id: bytes
    by: Membership
    time: int
    terms: OpenOrder
    until: int
    wants: dict[Membership, OrderOperation]
    sent: OrderOperation | None
    delivery: OrderOperation | None = None
    late: dict[Membership, OrderOperation] = field(default_factory=dict)
    _parts: dict[frozenset[bytes], OrderShares] = field(default_factory=dict, init=False, repr=False, compare=False)

    @property
    def besides(self) -> int:
        """The extra costs on the order's invoice, such as delivery, in the smallest unit of the currency."""
        last = self.delivery or self.sent
        return last.body.besides if last is not None and isinstance(last.body, Came | Send) else 0

    def parts(self, gone: frozenset[bytes] = frozenset()) -> OrderShares:
        """Return each member's goods and costs in this group order. Do not change the result.

        If the order is still open, the result is what it would be if it were placed now.

        gone: former members. If fewer pieces arrived than were ordered, their shares are cut first.
        """
        if gone not in self._parts:
            self._parts[gone] = self._compute_shares(gone)
        return self._parts[gone]

    def _compute_shares(self, gone: frozenset[bytes]) -> OrderShares:
        wishes: dict[bytes, dict[int, tuple[int, int]]] = {
            member: {index: (wanted, maximum) for index, wanted, maximum in _get_wants(request)}
            for member, request in self.wants.items()
        }
        rows = self.delivery.body.came if self.delivery is not None and isinstance(self.delivery.body, Came) else ()
        delivered = {index: (pieces, cost) for index, pieces, cost in rows}
        return compute_order_shares(self.terms.articles, wishes, self.besides, delivered, gone)


class Orders(Threads[OrderBody, OrderOperation, Order]):
    """The group orders of one council: purchases that several members make together."""

    sorts = ORDER_BODIES
    record = OrderOperation

    def judge(
        self, body: OrderBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation about a group order would have no effect, or None if it is valid.

        For example, only the member who opened an order can place it.

        deps: the ids of the operations on which it directly builds.
        owner: ignored, since only shift lists need it (`Rota.judge`).
        """
        if isinstance(body, OpenOrder):
            return None
        opening = self.operations.get(body.order) if body.order in deps else None
        if opening is None or not isinstance(opening.body, OpenOrder):
            return Refusal("order", "it does not refer to an order among its deps.")
        if isinstance(body, Wants):
            return _judge_wants(body, len(opening.body.articles))
        if opening.author != author:
            return Refusal("order-by", "only the person who opened an order can place it, or keep it open for longer.")
        if isinstance(body, Send):
            return self._judge_sent(body, deps)
        if isinstance(body, Came):
            return _judge_indexes([index for index, _, _ in body.came], len(opening.body.articles))
        return None

    def _judge_sent(self, body: Send, deps: tuple[bytes, ...]) -> Refusal | None:
        listed = [self.operations.get(id) if id in deps else None for id in body.says]
        requests = [
            entry for entry in listed if entry and isinstance(entry.body, Wants) and entry.body.order == body.order
        ]
        if len(requests) < len(listed) or len({request.author for request in requests}) < len(requests):
            return Refusal("order-says", "it has to list one entry of each person for this order, all among its deps.")
        return None

    def add(self, operation: OrderOperation) -> None:
        """Apply an operation, such as a member's request for goods, to the group order that it opens or refers to.

        operation: one that `judge` has found valid.
        """
        super().add(operation)

    def discard(self, operation: bytes) -> None:
        """Remove the operation with this id from its group order, because the council's log no longer keeps it."""
        super().discard(operation)

    def all(self) -> list[Order]:
        """Return all of the council's group orders, in the log's order. Do not change the result."""
        return self._every.of((self.changes,), self._list_results)

    def _get_thread_id(self, operation: OrderOperation) -> bytes:
        return operation.id if isinstance(operation.body, OpenOrder) else operation.body.order

    def _build_result(self, words: list[OrderOperation]) -> Order:
        """Compute the state of a group order from its operations.

        Once the order is placed with the supplier, members' later requests do not change it, so all see the same.

        words: all operations about the order, beginning with the one that opened it.
        """
        first, *others = words
        assert isinstance(first.body, OpenOrder)
        until = first.body.until
        requests = dict[Membership, OrderOperation]()
        send_operation: OrderOperation | None = None
        delivery: OrderOperation | None = None
        for operation in others:
            if isinstance(operation.body, Prolong):
                until = max(until, operation.body.until)
            elif isinstance(operation.body, Wants):
                requests[operation.author] = operation
            elif isinstance(operation.body, Send):
                send_operation = send_operation or operation
            else:
                delivery = None if send_operation is None else operation
        if send_operation is None:
            joined = [member for member, operation in requests.items() if _get_wants(operation)]
            wants = {
                member: operation for member, operation in requests.items() if member not in joined[MAX_ORDER_PEOPLE:]
            }
        else:
            assert isinstance(send_operation.body, Send)
            wants = {
                request.author: request
                for id in send_operation.body.says
                if (request := self.operations.get(id)) is not None
            }
        late = {
            member: operation
            for member, operation in requests.items()
            if _get_wants(operation) != _get_wants(wants.get(member))
        }
        return Order(first.id, first.author, first.time, first.body, until, wants, send_operation, delivery, late)


def _get_wants(request: OrderOperation | None) -> list[tuple[int, int, int]]:
    return request.body.wants if request is not None and isinstance(request.body, Wants) else []


def _judge_wants(body: Wants, article_count: int) -> Refusal | None:
    refusal = _judge_indexes([index for index, _, _ in body.wants], article_count)
    if refusal is None and any(maximum < wants for _, wants, maximum in body.wants):
        return Refusal("order-most", "your maximum cannot be less than the amount that you want.")
    return refusal


def _judge_indexes(indexes: list[int], article_count: int) -> Refusal | None:
    if indexes != sorted(set(indexes)) or (indexes and indexes[-1] >= article_count):
        return Refusal("order-articles", "it has to list articles of this order in ascending order, each once.")
    return None
