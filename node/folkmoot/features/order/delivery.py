"""Calculate which articles of a group order arrived in another quantity or at another price than was ordered."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple


class OrderedArticle(NamedTuple):
    """An article that was ordered.

    price: of a pack, in the smallest coin.
    pack: pieces in a pack.
    packs: how many packs were ordered.
    """

    price: int
    pack: int
    packs: int


def compute_cost(article: OrderedArticle, pieces: int) -> int:
    """Return the price of a number of pieces of an article, in the smallest coin.

    It is calculated from the price of a pack, and rounded.
    """
    return (2 * article.price * pieces + article.pack) // (2 * article.pack)


def list_delivery_differences(
    ordered: Sequence[OrderedArticle], delivered: Mapping[int, tuple[int | None, int | None]]
) -> list[tuple[int, int, int]]:
    """Return (index, pieces delivered, total cost) for each article that did not arrive as ordered.

    These are the rows of the operation `order.came`, which records a delivery.

    delivered: the index of an article -> how many pieces arrived, and their total cost. None stands for the ordered
        quantity or the regular price.
    """
    differences = []
    for index, (arrived, paid) in sorted(delivered.items()):
        article = ordered[index]
        ordered_pieces = article.pack * article.packs
        pieces = ordered_pieces if arrived is None else arrived
        cost = compute_cost(article, pieces) if paid is None or not pieces else paid
        if (pieces, cost) != (ordered_pieces, article.price * article.packs):
            differences.append((index, pieces, cost))
    return differences
