"""Order operations by when other members learned of them, and find out which operations build on which.

The `(depth, id)` order can be gamed: an author makes an operation look early by letting it build only on old ones. But
no one can choose alone when another member first builds on it. So each operation is placed where others learned of it.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import Final

from .dag import Dag

__all__ = ["CausalOrder", "GrowingOrder"]

_NEVER: Final = 1 << 62
"""A depth that no operation has. It stands for operations on which no one has built, which come last."""
_MAX_REMEMBERED: Final = 64
"""The number of operations whose descendants are remembered. Each can take memory in proportion to the log."""


class CausalOrder:
    """Determines the order in which members learned of the new operations that an epoch would include.

    rows: these operations, in `(depth, id)` order.
    member: returns the member who wrote a row, or None if its author is a teller or an applicant, whose operations make
        no difference to the order of others.
    ending: returns whether a row withdraws something.
    """

    def __init__(
        self,
        dag: Dag,
        rows: Sequence[int],
        member: Callable[[int], Hashable | None],
        ending: Callable[[int], bool] = lambda row: False,
    ) -> None:
        self._dag = dag
        self._rows = rows
        self._member = member
        self._ending = ending
        self._noticed_depth: dict[int, int] = {}
        self._descends: dict[int, dict[int, bool]] = {}

    def order(self) -> list[int]:
        """Return the operations' rows (numbers in the log) in the order in which other members learned of them.

        The sort key is the smallest depth at which a member other than the author built on an operation. Each row still
        comes after those on which it builds. Where this depth is equal, or no one has built on them, withdrawals and
        what they build on come first, then `(depth, id)` decides.
        """
        dag = self._dag
        member = self._member
        urgent = {row for row in self._rows if self._ending(row)}
        noticed = self._noticed_depth = dict.fromkeys(self._rows, _NEVER)
        # Of the operations that build on a row, keep the smallest depth for two members. One of them is not the row's
        # author.
        followers: dict[int, list[tuple[int, Hashable]]] = {row: [] for row in self._rows}
        for row in reversed(self._rows):
            author = member(row)
            depth = dag.depth[row]
            depths = [at for at, who in followers[row] if who != author]
            noticed[row] = min([noticed[row], *depths])
            inherited = followers.pop(row) if author is None else [(depth, author), *followers.pop(row)]
            for dep in dag.deps(row):
                if dep in noticed:
                    noticed[dep] = min(noticed[dep], noticed[row])
                    if row in urgent:
                        urgent.add(dep)
                    followers[dep] = _select_first_two([*followers[dep], *inherited])
        return sorted(self._rows, key=lambda row: (noticed[row], row not in urgent, dag.depth[row], dag.ids[row]))

    def settled(self, rows: Iterable[int]) -> int:
        """Return the greatest depth in the log at which a new operation could still change the order of `rows`.

        Operations that are deeper (later in the graph) cannot. Call `order` first.

        rows: operations, by their numbers in the log.
        """
        return max([self._noticed_depth[row] for row in rows], default=-1)

    def knows(self, operation: bytes, earlier: bytes) -> bool:
        """Return whether `earlier` is `operation` itself or one of its ancestors in the log. Both are operation ids."""
        return bool(self.known(operation, [earlier]))

    def follows(self, operation: bytes, earlier: bytes) -> bool:
        """Return whether an operation is `earlier` or builds on it, directly or not, like `knows`.

        This is faster for many operations and one `earlier`, since it remembers the answer for each row that it visits.
        """
        dag = self._dag
        row = dag.rows[operation]
        other = dag.rows[earlier]
        if dag.absorbed[other] <= dag.epoch[row]:
            return True
        if other not in self._descends and len(self._descends) == _MAX_REMEMBERED:
            self._descends.popitem()
        descends = self._descends.setdefault(other, {other: True})
        todo = [row]
        while todo:
            later = todo.pop()
            if later not in descends:
                deps = dag.deps(later) if dag.depth[later] > dag.depth[other] else ()
                if unknown := [dep for dep in deps if dep not in descends]:
                    todo += [later, *unknown]
                else:
                    descends[later] = any(descends[dep] for dep in deps)
        return descends[row]

    def known(self, operation: bytes, earlier: Iterable[bytes]) -> set[bytes]:
        """Return the ids in `earlier` that are `operation` itself or its ancestors in the log."""
        dag = self._dag
        row = dag.rows[operation]
        ids_by_row = {dag.rows[id]: id for id in earlier}
        # Everything that an epoch absorbed is in the past of all operations that build on this epoch.
        known = {id for other, id in ids_by_row.items() if dag.absorbed[other] <= dag.epoch[row]}
        return known | {
            dag.ids[other] for other in dag.past_among([row], ids_by_row.keys() - {dag.rows[id] for id in known})
        }


class GrowingOrder:
    """Tells whether new operations only add to the end of a `CausalOrder` of the whole log, without sorting it again.

    Operations that each build on all others form a chain, which comes last. Only two of them can reorder what is before
    the chain: the first by a member, who learns of it, and the first withdrawal, which makes all of it urgent.

    member, ending: as in `CausalOrder`.
    """

    def __init__(self, dag: Dag, member: Callable[[int], Hashable | None], ending: Callable[[int], bool]) -> None:
        self._dag = dag
        self._member = member
        self._ending = ending
        self._heads = {dag.rows[id] for id in dag.heads()}
        self._has_member = self._has_ending = False
        self._last_author: Hashable | None = None
        self.settled = _NEVER
        """What `CausalOrder.settled` returns for the watched rows. The caller sets it whenever it has sorted them."""

    def add(self, row: int, *, is_watched: bool) -> bool:
        """Record the log's next kept row. Return whether it certainly comes last, and the others keep their order."""
        self._heads.difference_update(self._dag.deps(row))
        self._heads.add(row)
        if len(self._heads) > 1:
            self._has_member = self._has_ending = False
            return False
        author = self._member(row)
        before = (self._has_member, self._has_ending)
        if is_watched:
            self.settled = _NEVER
        elif author not in (None, self._last_author):
            self.settled = min(self.settled, self._dag.depth[row])
        self._last_author = author
        self._has_member |= author is not None
        self._has_ending |= self._ending(row)
        return before == (self._has_member, self._has_ending)


def _select_first_two(pairs: list[tuple[int, Hashable]]) -> list[tuple[int, Hashable]]:
    """Return the two `(depth in the log, member)` pairs with the smallest depths that belong to different members.

    The pairs say when members built on an operation. Two suffice to find the first member who is not its author.
    """
    min_depths: dict[Hashable, int] = {}
    for depth, member in pairs:
        if depth < min_depths.get(member, _NEVER):
            min_depths[member] = depth
    return sorted(((depth, member) for member, depth in min_depths.items()), key=lambda pair: pair[0])[:2]
