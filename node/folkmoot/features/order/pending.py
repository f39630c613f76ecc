"""The open steps of group orders that members are reminded of, such as placing an order and splitting its bill."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.order.messages import TOO_LATE
from folkmoot.features.order.queries import is_billed, list_active_orders, list_participants, list_unbilled_amounts
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot.views.queries.news_times import find_last_arrived, get_arrival
from folkmoot_protocol.council.household.orders import Order
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_WEEK: Final = 7 * DAY_MS
_SHOWN_AFTER_END: Final = 14 * DAY_MS
"""The time during which participants are informed that the person who would have placed the order has left, in ms."""
_YEAR: Final = 365 * DAY_MS
"""The time during which someone is reminded to record who pays what, in ms.

Members who leave within this time are reminded that this record is missing.
"""


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    for order in list_active_orders(council):
        title = title_text(snapshot.service, council, order.id, order.terms.title)
        participants = list_participants(order)
        item = PendingItem(format_operation_id(order.id), title=title)
        organizer = snapshot.members & {order.by}
        missed: list[ActionRequest] = []
        for member, request in order.late.items():
            cause = find_last_arrived(snapshot.service, council, (request.id, (order.sent or request).id))
            if member != order.by and not snapshot.has_passed(get_arrival(snapshot.service, council, cause) + _WEEK):
                missed.append(ActionRequest("missed", [member], council.time_of(cause), order.by, fresh=True))
        if order.sent is not None:
            unbilled = (
                organizer
                and not snapshot.has_passed(_get_sent_time(order) + _YEAR)
                and list_unbilled_amounts(council, order)
            )
            bill_requests = [ActionRequest("bill", organizer, _get_sent_time(order), order.by)] if unbilled else []
            # Someone who left and returned can record the bill, but sign nothing about the order itself.
            delivery_recorders = (
                NO_MEMBERS if is_billed(council, order) else organizer & {council.membership_of(order.id)}
            )
            can = {"book.bill": organizer, "order.came": delivery_recorders} if unbilled else {}
            if bill_requests or missed:
                yield item._replace(
                    requests=(*bill_requests, *missed), until=None if unbilled else snapshot.now + _WEEK, can=can
                )
        elif organizer:
            is_over = snapshot.has_passed(order.until)
            can = {"order.sent": organizer, "order.longer": organizer, "order.say": snapshot.members}
            item = item._replace(can=can, undoable={"order.open": organizer})
            if not participants and snapshot.has_passed(order.until + _SHOWN_AFTER_END):
                yield item._replace(is_optional=True)
                continue
            until: int | None
            if not is_over:
                undecided = snapshot.members - organizer - participants
                requests = [ActionRequest("offered", undecided, order.time, order.by, fresh=True)]
                until = order.until
            elif participants:
                requests = [ActionRequest("order", organizer, order.until, order.by)]
                until = None
            else:
                requests = []
                until = order.until + _SHOWN_AFTER_END
            yield item._replace(requests=(*requests, *missed), until=until)
        elif not snapshot.has_passed(order.until + _SHOWN_AFTER_END):
            notice = ActionRequest("unordered", participants, order.until, order.by)
            yield item._replace(
                requests=(notice, *missed), until=order.until + _SHOWN_AFTER_END, can={"order.open": snapshot.members}
            )


def _get_sent_time(order: Order) -> int:
    """Return when a group order was placed with the supplier, in ms.

    The result is never earlier than a member's request for goods, even if the clock of the person who placed the order
    was wrong.
    """
    return max(order.time, order.sent.time if order.sent else 0, *(request.time for request in order.wants.values()))


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for order in list_active_orders(snapshot.council):
        title = title_text(snapshot.service, snapshot.council, order.id, order.terms.title) or ""
        page = f"orders/{format_operation_id(order.id)}"
        participants = list_participants(order)
        if order.sent is None:
            if participants:
                yield Responsibility(
                    order.by, gettext_noop("You are ordering this for everyone: %(words)s"), page, title
                )
            for member in participants - {order.by} if order.by in snapshot.members else ():
                yield Responsibility(
                    member, gettext_noop("You asked for something from this order: %(words)s"), page, title
                )
        elif not snapshot.has_passed(_get_sent_time(order) + _YEAR) and (
            unbilled := list_unbilled_amounts(snapshot.council, order)
        ):
            yield Responsibility(
                order.by, gettext_noop("You ordered this, and no one has paid you yet: %(words)s"), page, title
            )
            for member, amount in unbilled.items() if order.by in snapshot.members else ():
                label = f"{title} ({snapshot.names.language.money(amount, order.terms.money)})"
                yield Responsibility(
                    member,
                    gettext_noop("This was ordered for you, and your share of the cost is not recorded yet: %(words)s"),
                    page,
                    label,
                )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        item_kinds={
            "order": ItemKind(
                6,
                gettext_noop("Time is up. Place the order now, or keep it open for longer."),
                ("look",),
                "orders/{id}",
                "moot order sent {id}",
            ),
            "offered": ItemKind(
                6,
                gettext_noop("%(name)s is ordering this. You can join %(until)s."),
                ("look",),
                "orders/{id}",
                "moot order show {id}",
            ),
            "bill": ItemKind(
                6,
                gettext_noop("You have placed this order. Record who pays what."),
                ("look",),
                "orders/{id}",
                "moot order bill {id}",
            ),
            "unordered": ItemKind(
                6,
                gettext_noop(
                    "%(name)s has left, and no one else can place this order. If you still want it, open a new one."
                ),
                ("look",),
                "orders?like={id}#offer",
                "moot order show {id}",
            ),
            "missed": ItemKind(6, TOO_LATE, ("look",), "orders/{id}", "moot order show {id}"),
        },
        undo_operations={
            "order.open": "order.sent",
            "order.say": "order.say",
            "order.sent": "",
            "order.longer": "",
            "book.bill": "book.sign",
        },
    )
)
