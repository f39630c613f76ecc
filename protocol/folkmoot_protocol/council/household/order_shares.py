"""Split a group order: how many pieces each member gets, and what each pays.

Only whole packs are ordered, and the payments add up to the invoice. Each piece that fills the last pack goes to one of
the members who would take more: the one whose extra pieces have cost least so far in this order. If even that does not
fill the pack, one pack fewer is ordered, and the largest shares are reduced first. The same applies if fewer pieces
arrived than were ordered, except that the shares of members who have left since are reduced before all others.
"""

from collections.abc import Collection, Hashable, Mapping, Sequence
from fractions import Fraction
from types import MappingProxyType
from typing import NamedTuple, TypeVar

from ..operations.orders import Article

__all__ = ["OrderShares", "compute_order_shares", "split_amount"]

Who = TypeVar("Who", bound=Hashable)


class OrderShares(NamedTuple):
    """The pieces that each person gets in a group order, and the cost. Money is in the smallest unit of the currency.

    packs: the number of packs of each article.
    gets: person -> the number of pieces of each article.
    pays: person -> their total cost.
    whole: the total of the invoice.
    """

    packs: list[int]
    gets: dict[bytes, list[int]]
    pays: dict[bytes, int]
    whole: int


def split_amount(amount: int, weights: Mapping[Who, int]) -> dict[Who, int]:
    """Split an amount by weights, exactly to the last coin.

    The remainder goes to those whose parts were rounded down the most. Ties are broken by the order of `weights`.
    """
    total = sum(weights.values())
    if not total:
        return dict.fromkeys(weights, 0)
    shares = {key: divmod(amount * weight, total) for key, weight in weights.items()}
    remainder = amount - sum(part for part, _ in shares.values())
    rounded_up = set(sorted(shares, key=lambda key: -shares[key][1])[:remainder])
    return {key: part + (key in rounded_up) for key, (part, _) in shares.items()}


def compute_order_shares(
    articles: Sequence[Article],
    wishes: Mapping[bytes, Mapping[int, tuple[int, int]]],
    besides: int = 0,
    delivered: Mapping[int, tuple[int, int]] = MappingProxyType({}),
    gone: Collection[bytes] = (),
) -> OrderShares:
    """Return who gets what and pays what. Every node computes the same.

    wishes: person -> the position of an article -> (the wanted number of pieces, the maximum that they would take).
    besides: the costs on the invoice in addition to the articles.
    delivered: the position of an article -> (how many pieces arrived, what they cost together). Articles that it
        leaves out arrived as ordered.
    gone: people who have left, whose shares are reduced first if fewer pieces arrived.
    """
    people = sorted(wishes)
    gets = {person: [0] * len(articles) for person in people}
    extra_costs = dict.fromkeys(people, Fraction(0))
    """The value of what each person takes beyond what they want."""
    packs = [0] * len(articles)
    cost = dict.fromkeys(people, 0)
    for index in sorted(range(len(articles)), key=lambda i: (-Fraction(articles[i][2], articles[i][3]), i)):
        *_, price, pack_size, minimum = articles[index]
        row = {person: wishes[person][index] for person in people if index in wishes[person]}
        allotted = _fill_packs(row, pack_size, minimum, Fraction(price, pack_size), extra_costs)
        packs[index] = sum(allotted.values()) // pack_size
        pieces, costs = delivered.get(index, (sum(allotted.values()), packs[index] * price))
        _reduce_shares(allotted, sum(allotted.values()) - pieces, gone)
        for person, number in allotted.items():
            gets[person][index] = number
        for person, part in split_amount(costs, allotted).items():
            cost[person] += part
    weights = cost if any(cost.values()) else {person: sum(counts) for person, counts in gets.items()}
    for person, part in split_amount(besides, weights).items():
        cost[person] += part
    return OrderShares(packs, gets, cost, sum(cost.values()))


def _fill_packs(
    wishes: Mapping[bytes, tuple[int, int]],
    pack_size: int,
    minimum: int,
    price: Fraction,
    extra_costs: dict[bytes, Fraction],
) -> dict[bytes, int]:
    """Return how many pieces of one article each person gets in a group order, so that only whole packs are ordered.

    wishes: person -> (the wanted number of pieces, the maximum that they would take).
    minimum: the smallest number of pieces that the supplier sells.
    price: the price of one piece.
    extra_costs: person -> the cost of the pieces that they take beyond what they want. It is updated in place.
    """
    shares = {person: wants for person, (wants, _) in wishes.items()}
    wanted = sum(shares.values())
    acceptable = sum(maximum for _, maximum in wishes.values())
    total = -(-max(wanted, minimum if wanted else 0) // pack_size) * pack_size
    if total > acceptable:
        total = wanted // pack_size * pack_size
        total = total if total >= minimum else 0
    if not total:
        return dict.fromkeys(shares, 0)
    limits = {person: maximum - wants for person, (wants, maximum) in wishes.items()}
    if price:
        people = sorted(shares, key=lambda person: (extra_costs[person] % price, person))
        starts = {person: extra_costs[person] // price for person in people}
    else:  # Free pieces raise no one's costs, so each person takes all that they would before the next begins.
        people = sorted(shares, key=lambda person: (extra_costs[person], person))
        starts = {person: rank * total for rank, person in enumerate(people)}
    for person, number in _deal_in_rounds(total - wanted, starts, limits).items():
        shares[person] += number
        extra_costs[person] += number * price
    _reduce_shares(shares, wanted - total)
    return shares


def _reduce_shares(shares: dict[bytes, int], pieces: int, first: Collection[bytes] = ()) -> None:
    """Reduce the members' shares of an article by `pieces` in total, one by one from the largest remaining share.

    shares: person -> their number of pieces. It is updated in place.
    first: people who lose all their pieces before anyone else loses one.
    """
    largest = max(shares.values(), default=0)
    starts = {person: (0 if person in first else largest) - shares[person] for person in sorted(shares)}
    for person, number in _deal_in_rounds(pieces, starts, shares).items():
        shares[person] -= number


def _deal_in_rounds(pieces: int, starts: Mapping[bytes, int], limits: Mapping[bytes, int]) -> dict[bytes, int]:
    """Return how many pieces each person gets if they are dealt in rounds of one for each person.

    The last round is found by bisection, because one member can order hundreds of thousands of pieces.

    starts: person -> the first round in which they take part, in the order of dealing.
    limits: person -> the most pieces that they take. These must add up to at least `pieces`.
    """
    if pieces <= 0:
        return {}

    def deal_before(end: int) -> dict[bytes, int]:
        return {person: min(max(end - start, 0), limits[person]) for person, start in starts.items()}

    last = min(starts.values())
    too_late = max(starts.values()) + pieces
    while too_late - last > 1:  # `bisect` cannot index this many rounds on a 32-bit computer.
        middle = (last + too_late) // 2
        if sum(deal_before(middle).values()) < pieces:
            last = middle
        else:
            too_late = middle
    dealt = deal_before(last)
    takers = [person for person, number in deal_before(last + 1).items() if number > dealt[person]]
    for person in takers[: pieces - sum(dealt.values())]:
        dealt[person] += 1
    return dealt
