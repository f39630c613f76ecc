"""The bodies (fields) of operations about joint orders: what can be ordered, who wants how much, what was ordered, and
what arrived.
"""

from typing import Annotated, Final

import msgspec

from .base import Body, Bytes32, Index, Time

__all__ = [
    "MAX_ORDER_PEOPLE",
    "ORDER_BODIES",
    "ORDER_KINDS",
    "Article",
    "Came",
    "OpenOrder",
    "Prolong",
    "Send",
    "Wants",
]

MAX_ORDER_PEOPLE: Final = 60
"""The highest number of people who can take part in one order."""

Count = Annotated[int, msgspec.Meta(ge=0, le=2000)]
Price = Annotated[int, msgspec.Meta(ge=0, le=1_000_000_000)]

Article = tuple[
    Annotated[str, msgspec.Meta(min_length=1, max_length=100)],
    Annotated[str, msgspec.Meta(max_length=20)],
    Price,
    Annotated[int, msgspec.Meta(ge=1, le=2000)],
    Count,
]
"""An article that can be ordered: its name, its unit, the price of a pack, the number of pieces in a pack, and the
lowest number of pieces that the supplier delivers.
"""


class OpenOrder(Body, frozen=True):
    """`order.open`: articles that members can order together until a deadline. Its author places the order.

    Prices are in the smallest unit of the currency `money`.
    """

    title: Index
    until: Time
    money: Annotated[str, msgspec.Meta(pattern="^[A-Z]{3}$")]
    articles: Annotated[list[Article], msgspec.Meta(min_length=1, max_length=100)]
    text: Index | None = None


class Prolong(Body, frozen=True):
    """`order.longer`: the member who opened a group order gives the others until `until` to say what they want."""

    order: Bytes32
    until: Time


class Wants(Body, frozen=True):
    """`order.say`: a member says how much she wants from a group order.

    wants: `[index of the article, pieces that she wants, pieces that she would take at most]` for each article.
    """

    order: Bytes32
    wants: Annotated[list[tuple[Annotated[int, msgspec.Meta(ge=0, le=99)], Count, Count]], msgspec.Meta(max_length=100)]


class Send(Body, frozen=True):
    """`order.sent`: the member who opened a group order has placed it with the supplier.

    says: the ids of the members' requests (`order.say`) that she included.
    besides: extra costs on the invoice, such as delivery.
    """

    order: Bytes32
    says: Annotated[list[Bytes32], msgspec.Meta(max_length=MAX_ORDER_PEOPLE)]
    besides: Price = 0


class Came(Body, frozen=True):
    """`order.came`: reports the articles of a group order that did not arrive as ordered.

    came: `[index of the article, pieces that arrived, what the invoice charges for them]` for each such article.
    besides: extra costs on the invoice, such as delivery. This replaces the amount in `order.sent`.
    """

    order: Bytes32
    came: Annotated[
        list[tuple[Annotated[int, msgspec.Meta(ge=0, le=99)], Annotated[int, msgspec.Meta(ge=0, le=200_000)], Price]],
        msgspec.Meta(max_length=100),
    ]
    besides: Price = 0


ORDER_KINDS: Final[dict[str, type[Body]]] = {
    "order.open": OpenOrder,
    "order.longer": Prolong,
    "order.say": Wants,
    "order.sent": Send,
    "order.came": Came,
}

ORDER_BODIES: Final = (OpenOrder, Prolong, Wants, Send, Came)
