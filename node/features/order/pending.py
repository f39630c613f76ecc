"""The open steps of group orders that members are reminded of, such as placing an order and splitting its bill."""

from collections.abc import Iterator
from typing import Final

from node.api.messages.attachments import attachment_text
from node.features.order.messages import TOO_LATE
from node.features.order.queries import is_billed, list_active_orders, list_participants, list_unbilled_amounts
from node.i18n.languages import gettext_noop
from node.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from protocol.council.household.orders import Order
from protocol.ids import format_operation_id

_DAY: Final = 86_400_000  # ms
_WEEK: Final = 7 * _DAY
_SHOWN_AFTER_END: Final = 14 * _DAY
"""The time during which participants are informed that the person who would have placed the order has left, in ms."""
_YEAR: Final = 365 * _DAY
"""The time during which someone is reminded to record who pays what, in ms.

Members who leave within this time are reminded that this record is missing.
"""


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    for one in list_active_orders(council):
        title, wants = attachment_text(snapshot.service, council, one.id, one.terms.title), list_participants(one)
        found, by = PendingItem(format_operation_id(one.id), title=title), snapshot.members & {one.by}
        missed = [
            ActionRequest("missed", [member], time, one.by, fresh=True)
            for member, said in one.late.items()
            if member != one.by
            and not snapshot.has_passed((time := max(said.time, one.sent.time if one.sent else 0)) + _WEEK)
        ]
        if one.sent is not None:
            owes = by and not snapshot.has_passed(_get_sent_time(one) + _YEAR) and list_unbilled_amounts(council, one)
            bill = [ActionRequest("bill", by, _get_sent_time(one), one.by)] if owes else []
            # Someone who left and returned can record the bill, but sign nothing about the order itself.
            came = NO_MEMBERS if is_billed(council, one) else by & {council.membership_of(one.id)}
            can = {"book.bill": by, "order.came": came} if owes else {}
            if bill or missed:
                yield found._replace(requests=(*bill, *missed), until=None if owes else snapshot.now + _WEEK, can=can)
        elif by:
            over = snapshot.has_passed(one.until)
            can = {"order.sent": by, "order.longer": by, "order.say": snapshot.members}
            found = found._replace(can=can, undoable={"order.open": by})
            if not wants and snapshot.has_passed(one.until + _SHOWN_AFTER_END):
                yield found._replace(is_optional=True)
                continue
            asks = [ActionRequest("order", by, one.until, one.by)] if over and wants else []
            if not over:
                asks = [ActionRequest("offered", snapshot.members - by - wants, one.time, one.by, fresh=True)]
            until = None if over and wants else one.until if not over else one.until + _SHOWN_AFTER_END
            yield found._replace(requests=(*asks, *missed), until=until)
        elif not snapshot.has_passed(one.until + _SHOWN_AFTER_END):
            ask = ActionRequest("unordered", wants, one.until, one.by)
            yield found._replace(
                requests=(ask, *missed), until=one.until + _SHOWN_AFTER_END, can={"order.open": snapshot.members}
            )


def _get_sent_time(one: Order) -> int:
    """Return when a group order was placed with the supplier, in ms.

    The result is never earlier than a member's request for goods, even if the clock of the person who placed the order
    was wrong.
    """
    return max(one.time, one.sent.time if one.sent else 0, *(said.time for said in one.wants.values()))


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for one in list_active_orders(snapshot.council):
        called = attachment_text(snapshot.service, snapshot.council, one.id, one.terms.title) or ""
        page, wants = f"orders/{format_operation_id(one.id)}", list_participants(one)
        if one.sent is None:
            if wants:
                yield Responsibility(
                    one.by, gettext_noop("You are ordering this for everyone: %(words)s"), page, called
                )
            for member in wants - {one.by} if one.by in snapshot.members else ():
                yield Responsibility(
                    member, gettext_noop("You asked for something from this order: %(words)s"), page, called
                )
        elif not snapshot.has_passed(_get_sent_time(one) + _YEAR) and (
            owes := list_unbilled_amounts(snapshot.council, one)
        ):
            yield Responsibility(
                one.by, gettext_noop("You ordered this, and no one has paid you yet: %(words)s"), page, called
            )
            for member, amount in owes.items() if one.by in snapshot.members else ():
                part = f"{called} ({snapshot.names.language.money(amount, one.terms.money)})"
                yield Responsibility(
                    member,
                    gettext_noop("This was ordered for you, and your share of the cost is not recorded yet: %(words)s"),
                    page,
                    part,
                )


FEATURE: Final = Feature(
    list_items=_list_pending_items,
    list_responsibilities=_list_responsibilities,
    item_kinds={
        "order": ItemKind(6, gettext_noop("Time is up. Place the order now, or keep it open for longer."), ("look",), "orders/{id}", "moot order sent {id}"),
        "offered": ItemKind(6, gettext_noop("%(name)s is ordering this. You can join %(until)s."), ("look",), "orders/{id}", "moot order show {id}"),
        "bill": ItemKind(6, gettext_noop("You have placed this order. Record who pays what."), ("look",), "orders/{id}", "moot order bill {id}"),
        "unordered": ItemKind(6, gettext_noop("%(name)s has left, and no one else can place this order. If you still want it, open a new one."), ("look",), "orders?like={id}#offer", "moot order show {id}"),
        "missed": ItemKind(6, TOO_LATE, ("look",), "orders/{id}", "moot order show {id}"),
    },
    undo_operations={"order.open": "order.sent", "order.say": "order.say", "order.sent": "", "order.longer": "", "book.bill": "book.sign"},
)  # fmt: skip
