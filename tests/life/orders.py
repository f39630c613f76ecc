"""Group orders of simulated communes, with which members buy something together."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.order import queries
from folkmoot_protocol.council.operations.orders import Wants
from folkmoot_protocol.ids import parse_operation_id
from tests.life.commune import DAY, Commune, ImpossibleAction
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction, PlannedMember

__all__ = ["OrdersFeature"]


def offer(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """starts a group order of rice"""
    articles = [["Rice", "kg", 1000, 1 + how % 3, 0]]
    body = {"title": 0, "until": c.world.clock + 3 * DAY + DAY // 4, "money": "EUR", "articles": articles}
    return c.say(who, "order.open", body, texts=("Rice",))


def join(c: Commune, who: str, on: bytes, how: int) -> None:
    """orders a part of a group order"""
    want(c, who, on, how)


def want(c: Commune, who: str, on: bytes, how: int) -> None:
    """changes the amount that they order"""
    c.say(who, "order.say", {"order": on, "wants": [[0, 1 + how % 4, 6]]}, on)


def want_none(c: Commune, who: str, on: bytes, _: int) -> None:
    """cancels their part of the order"""
    c.say(who, "order.say", {"order": on, "wants": []}, on)


def send(c: Commune, who: str, on: bytes, _: int) -> None:
    """has sent the order"""
    order = queries.get_order(c.shelf, c.council, on)
    says = [parse_operation_id(part.said) for part in order.parts if part.wants]
    c.say(who, "order.sent", {"order": on, "says": says}, on, *says)


def drop(c: Commune, who: str, on: bytes, _: int) -> None:
    """cancels the group order"""
    c.say(who, "order.sent", {"order": on, "says": []}, on)


def prolong(c: Commune, who: str, on: bytes, how: int) -> None:
    """extends the group order"""
    c.say(who, "order.longer", {"order": on, "until": c.world.clock + DAY * (1 + how % 3)}, on)


def came(c: Commune, who: str, on: bytes, _: int) -> None:
    """records that only a part of the order arrived"""
    if any(one.state for one in queries.get_order(c.shelf, c.council, on).parts):
        raise ImpossibleAction("the bill is written")
    c.say(who, "order.came", {"order": on, "came": [[0, 2, 2000]]}, on)


def bill(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """records who pays how much of the order"""
    order, me = queries.get_order(c.shelf, c.council, on), c.member(who)
    if not order.left or me is None:
        raise ImpossibleAction("nothing is left")
    day = c.day.isoformat()
    bill = c.say(who, "book.bill", {"day": day, "unit": order.money, "paid": order.whole, "by": me, "on": on}, on)
    for share in order.left:
        whom = parse_operation_id(share.whom)
        lines = sorted([["member", me, share.amount], ["member", whom, -share.amount]])
        c.say(who, "book.entry", {"day": day, "unit": order.money, "lines": lines, "on": bill}, bill)
    return bill


def bill_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws the bill"""
    on = next((one.body.on or on for one in c.council.book.bills() if one.id == on), on)
    order = queries.get_order(c.shelf, c.council, on)
    entries = [parse_operation_id(one.entry) for one in order.parts if one.entry is not None]
    if any(one.state == "counts" for one in order.parts) or not entries:
        raise ImpossibleAction("somebody has said yes")
    c.say(who, "book.sign", {"entries": entries, "no": True}, *entries)


class OrdersFeature(Feature):
    """The simulated group orders: members start, join, extend, send and cancel them, and share the bill."""

    of = ("folkmoot.features.order.pending",)
    usual = (
        "Ada offer; Ben join 1; Cyd join 1; Ada a_day - 3; Ada prolong 1; Ada send 1; Ada came 1; Ada bill 1; Ben yes 8; Cyd yes 8",
    )

    back: ClassVar[Mapping[Deed, Deed]] = {offer: drop, join: want_none, bill: bill_back}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        me = c.member(who)
        yield OfferedAction(offer, often=2)
        for order in c.council.orders.all():
            if order.sent is None:
                if me in order.wants:
                    yield OfferedAction(want, order.id)
                    yield OfferedAction(want_none, order.id)
                else:
                    yield OfferedAction(join, order.id, 4)
                if order.by == me:
                    yield OfferedAction(drop, order.id)
                    yield OfferedAction(prolong, order.id)
                    if order.wants:
                        yield OfferedAction(send, order.id, 3)
            elif (shown := queries.get_order(c.shelf, c.council, order.id)).left and me == parse_operation_id(
                shown.by.membership or ""
            ):
                yield OfferedAction(bill, order.id, 4)
                if order.by == me:
                    yield OfferedAction(came, order.id)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for order in c.council.orders.all():
            here = {c.member(name) for name in c.here()}
            wanted = [wish for who, wish in order.wants.items() if isinstance(wish.body, Wants) and wish.body.wants and who in here]  # fmt: skip
            if order.sent is None and wanted and (order.by in here or order.until > c.world.clock):
                yield ExpectedItem(frozenset({order.id}), f"the order that {c.called(order.by)} opened")
            elif (
                order.sent is not None
                and (shown := queries.get_order(c.shelf, c.council, order.id)).left
                and not shown.by_left
            ):
                yield ExpectedItem(frozenset({order.id}), f"who pays what of what {c.called(order.by)} ordered")

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for order in c.council.orders.all():
            shown = queries.get_order(c.shelf, c.council, order.id)
            for part in shown.parts if order.sent is None else ():
                if any(part.gets):
                    yield PlannedMember(
                        parse_operation_id(part.who.membership), f"{sum(part.gets)} kg would be ordered for them"
                    )
