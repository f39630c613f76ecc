"""API response types for group orders (joint purchases): an order, its articles, and each member's share."""

import msgspec

from folkmoot.features.accounts.schemas import SilenceAnswer
from folkmoot.features.money.schemas import EntryState, GivenAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class ArticleAnswer(Answer, frozen=True):
    """A product in a group order, with its price, its pack size, and how much of it members want."""

    name: str
    unit: str
    """The unit in which the article is counted, such as `kg`. Empty for pieces."""
    price: int
    """The price of a whole pack, in the smallest coin of the order's currency."""
    pack: int
    least: int
    """The smallest number of pieces that the supplier sends."""
    packs: int
    """The number of packs that were ordered, or that would be ordered now."""
    wanted: int
    """The number of pieces that people want."""
    pieces: int
    """The number of pieces that people get: the content of the ordered packs, or what arrived."""
    cost: int
    """The total price of the pieces that people get, in the smallest coin of the order's currency."""
    missing: int
    """The number of additional pieces that someone would have to take to fill another pack.

    0 if everyone gets what they want, or if the order was placed.
    """


class PartAnswer(Answer, frozen=True, kw_only=True, omit_defaults=True):
    """One member's share of a group order: the articles that they want and get, and the amount that they pay.

    It can change until the order is placed.
    """

    # The name in the API's schema, since another answer has the same class name.
    __qualname__ = "orders_PartAnswer"

    who: PersonAnswer
    said: str
    """The id of the operation with which the member last said what they want. `order.sent` lists these ids."""
    wants: list[tuple[int, int, int]]
    """The index of the article, how many pieces are wanted, and how many would be taken at most."""
    gets: list[int]
    """The number of pieces of each article that the member gets."""
    pays: int
    """The amount that the member pays, in the smallest coin of the order's currency. All shares add up to `whole`."""
    entry: str | None
    """The id of the entry that records the member's share of the bill. Null if there is none."""
    state: EntryState | None
    """The state of `entry`. Null if there is no entry."""
    silence: SilenceAnswer | None = None
    """How long members can object, if the entry counts without being confirmed. Left out otherwise."""


class OrderAnswer(Answer, frozen=True, kw_only=True, omit_defaults=True):
    """A purchase that several members make together, with its articles, everyone's share, and the state of its bill."""

    order: str
    title: str | None
    text: str | None
    by: PersonAnswer
    """The person who opened the order and places it."""
    until: int
    money: str
    """The currency code, such as `EUR`."""
    articles: list[ArticleAnswer]
    parts: list[PartAnswer]
    whole: int
    """The total price of the order, in the smallest coin of its currency."""
    besides: int
    """The part of the total price that is not for articles, but for something like the delivery."""
    sent: bool
    """True if the order was placed. No one can then change what they want."""
    came: bool
    """True if the delivery or its price was different from the order."""
    bill: str | None
    """The id of the recorded bill. Null if there is none."""
    left: list[GivenAnswer]
    """The shares that are not recorded in the accounts yet, once the order was placed.

    The payer's own share is the rest of the bill.
    """
    back: bool = False
    """True if no one will place the order: it was cancelled, or the person who opened it has left.

    Left out if false.
    """
    gone: list[str] = msgspec.field(default_factory=list)
    """The names of people who wanted something and have left.

    What they wanted is not ordered, or stays with the person who placed the order. Left out if empty.
    """
    by_left: bool = False
    """True if the person who placed the order has left since. Left out if false."""
    late: list[str]
    """Members whose last change does not count, because the order was placed already, or because it was full."""
    twice: list[str]
    """The ids of the entries of a duplicate bill, which was recorded at the same moment. They should be undone."""
