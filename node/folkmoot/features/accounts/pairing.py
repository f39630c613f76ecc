"""Pair records of payments one to one, so that no entry stands for two of many equal payments."""

from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterable
from typing import TypeVar

L = TypeVar("L", bound=Hashable)
R = TypeVar("R", bound=Hashable)


def pair_off(
    pairs: dict[L, R],
    left: Iterable[tuple[L, Hashable]],
    right: Iterable[tuple[R, Hashable]],
    accepts: Callable[[L, R], bool] = lambda _left, _right: True,
) -> list[L]:
    """Give each free left item the first free right item that has its key, and return the left items that got one.

    Call it once for each kind of evidence, the strongest first.

    pairs: the pairs so far, to which the new ones are added.
    left, right: items with their keys. An item is repeated for each of its keys.
    accepts: a further condition for a pair.
    """
    used = set(pairs.values())
    queues = defaultdict[Hashable, deque[R]](deque)
    for candidate, key in right:
        queues[key].append(candidate)
    paired = list[L]()
    for item, key in left:
        if item in pairs or key not in queues:
            continue
        queue = queues[key]
        while queue and queue[0] in used:
            queue.popleft()
        for candidate in queue:
            if candidate not in used and accepts(item, candidate):
                pairs[item] = candidate
                used.add(candidate)
                paired.append(item)
                break
    return paired
