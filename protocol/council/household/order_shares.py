"""The shares of an order: who gets how much, and pays how much. Only whole packs are ordered, and all payments add up
to the invoice.

Each piece that fills the last pack goes to one of the members who would take more: the one whose extra pieces have cost
least so far in this order. If even that fills no pack, there is one pack fewer, and those who have the most go without
a piece first. The same applies if fewer pieces arrived than were ordered, but members who have left since go without
first.
"""

from collections.abc import Collection, Hashable, Mapping, Sequence
from fractions import Fraction
from heapq import heapify, heappop, heappush
from types import MappingProxyType
from typing import NamedTuple, TypeVar

from ..operations.orders import Article

__all__ = ["OrderShares", "compute_order_shares", "split_amount"]

Who = TypeVar("Who", bound=Hashable)


class OrderShares(NamedTuple):
    """The pieces that each person gets in a group order, and her cost. Money is in the smallest unit of the currency.

    packs: the number of packs of each article.
    gets: person -> the number of pieces of each article.
    pays: person -> what she pays for all of it.
    whole: the total of the invoice.
    """

    packs: list[int]
    gets: dict[bytes, list[int]]
    pays: dict[bytes, int]
    whole: int


def split_amount(amount: int, weights: Mapping[Who, int]) -> dict[Who, int]:
    """Split an amount by weights, exactly to the last coin.

    The odd coins go to those whose parts were rounded down the most. Equals keep their order.
    """
    whole = sum(weights.values())
    if not whole:
        return dict.fromkeys(weights, 0)
    found = {who: divmod(amount * weight, whole) for who, weight in weights.items()}
    odd = amount - sum(part for part, _ in found.values())
    first = set(sorted(found, key=lambda who: -found[who][1])[:odd])
    return {who: part + (who in first) for who, (part, _) in found.items()}


def compute_order_shares(
    articles: Sequence[Article],
    wishes: Mapping[bytes, Mapping[int, tuple[int, int]]],
    besides: int = 0,
    came: Mapping[int, tuple[int, int]] = MappingProxyType({}),
    gone: Collection[bytes] = (),
) -> OrderShares:
    """Return who gets what and pays what. Every node computes the same.

    wishes: person -> the position of an article -> (how many pieces she wants, how many she would take at most).
    besides: the costs on the invoice in addition to the articles.
    came: the position of an article -> (how many pieces arrived, what they cost together). Articles that it leaves out
        arrived as ordered.
    gone: people who have left, who go without first if fewer pieces arrived.
    """
    people = sorted(wishes)
    gets = {who: [0] * len(articles) for who in people}
    more = dict.fromkeys(people, Fraction(0))
    """The value of what each person takes beyond what she wants."""
    packs = [0] * len(articles)
    cost = dict.fromkeys(people, 0)
    for place in sorted(range(len(articles)), key=lambda one: (-Fraction(articles[one][2], articles[one][3]), one)):
        *_, price, pack, least = articles[place]
        row = {who: wishes[who][place] for who in people if place in wishes[who]}
        given = _fill_packs(row, pack, least, Fraction(price, pack), more)
        packs[place] = sum(given.values()) // pack
        pieces, costs = came.get(place, (sum(given.values()), packs[place] * price))
        _reduce_shares(given, sum(given.values()) - pieces, gone)
        for who, number in given.items():
            gets[who][place] = number
        for who, part in split_amount(costs, given).items():
            cost[who] += part
    weights = cost if any(cost.values()) else {who: sum(counts) for who, counts in gets.items()}
    for who, part in split_amount(besides, weights).items():
        cost[who] += part
    return OrderShares(packs, gets, cost, sum(cost.values()))


def _fill_packs(
    wishes: Mapping[bytes, tuple[int, int]],
    pack_size: int,
    minimum: int,
    price: Fraction,
    extra_costs: dict[bytes, Fraction],
) -> dict[bytes, int]:
    """Return how many pieces of one article each person gets in a group order, so that only whole packs are ordered.

    wishes: person -> (how many pieces she wants, how many she would take at most).
    minimum: the smallest number of pieces that the supplier sells.
    price: the price of one piece.
    extra_costs: person -> the cost of the pieces that she takes beyond what she wants. It is updated in place.
    """
    gets = {who: wants for who, (wants, _) in wishes.items()}
    wanted, would = sum(gets.values()), sum(most for _, most in wishes.values())
    whole = -(-max(wanted, minimum if wanted else 0) // pack_size) * pack_size
    if whole > would:
        whole = wanted // pack_size * pack_size
        whole = whole if whole >= minimum else 0
    if not whole:
        return dict.fromkeys(gets, 0)
    would_take = [(extra_costs[who], who) for who in gets if gets[who] < wishes[who][1]]
    heapify(would_take)
    for _ in range(wanted, whole):
        _, who = heappop(would_take)
        gets[who] += 1
        extra_costs[who] += price
        if gets[who] < wishes[who][1]:
            heappush(would_take, (extra_costs[who], who))
    _reduce_shares(gets, wanted - whole)
    return gets


def _reduce_shares(gets: dict[bytes, int], pieces: int, first: Collection[bytes] = ()) -> None:
    """Reduce the members' shares of an article by `pieces` in total, one by one from the largest remaining share.

    gets: person -> how many pieces she gets. It is updated in place.
    first: people who lose all their pieces before anyone else loses one.
    """
    most = [(who not in first or not number, -number, who) for who, number in gets.items()]
    heapify(most)
    for _ in range(pieces):
        late, number, who = heappop(most)
        gets[who] -= 1
        heappush(most, (late or number == -1, number + 1, who))
